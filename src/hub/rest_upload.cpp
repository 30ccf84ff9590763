#include "hub/rest_upload.hpp"

#include <algorithm>
#include <charconv>
#include <memory>
#include <optional>
#include <utility>

#include "bus/files.hpp"
#include "encoding/json.hpp"
#include "hub/etag.hpp"

namespace syncline::hub {
namespace {

/// Returns the file's size if `range`, a Content-Range, covers all of it.
std::optional<std::uint64_t> whole_range_size(std::string_view range) {
  const std::string_view total = range.substr(range.rfind('/') + 1);
  if (total == "0") return 0;
  std::uint64_t size = 0;
  std::from_chars(total.data(), total.data() + total.size(), size);
  const std::string whole = "bytes 0-" + std::to_string(size - 1) + "/" + std::to_string(size);
  return transport::equal_nocase(range, whole) ? std::optional(size) : std::nullopt;
}

/// Lives as long as its call, whose RoomClient aborts an upload that was not finished.
class RestUpload {
 public:
  RestUpload(RestCall& call, const RestRequest& request) : call_(call), request_(request) {}

  void begin() {
    const transport::Headers& headers = request_.http.headers;
    bus::File begin = message(bus::file_op::kBegin);
    begin.type = headers.find("Content-Type").value_or("");
    const std::string_view length = headers.find("Content-Length").value_or("0");
    std::from_chars(length.data(), length.data() + length.size(), begin.size);
    call_.send(std::move(begin), nullptr,
               call_.on<bus::ValueReply>([this](const bus::ValueReply& begun) {
                 file_ = begun.value["file"].string();
                 fill_part();
               }));
  }

 private:
  bus::File message(const char* op) const {
    return {.request = RoomClient::kRequest, .url = request_.url, .op = op, .file = file_};
  }

  void fill_part() {
    if (call_.answered()) return;
    call_.prolong();
    const std::size_t taken = std::min(piece_.bytes.size(), bus::kFilePartBytes - part_.size());
    if (taken > 0) part_.reserve(bus::kFilePartBytes);
    part_.insert(part_.end(), piece_.bytes.begin(),
                 piece_.bytes.begin() + static_cast<std::ptrdiff_t>(taken));
    piece_.bytes = piece_.bytes.subspan(taken);
    if (part_.size() == bus::kFilePartBytes || (has_ended_ && !part_.empty())) return write_part();
    if (has_ended_) return finish();
    request_.http.stream->read(scope_.bind([this](Result<transport::Slice> piece) {
      if (!piece.ok()) return call_.fail(piece.error());
      has_ended_ = piece->bytes.empty();
      piece_ = *std::move(piece);
      fill_part();
    }));
  }

  /// Pays for the part. Returns false, and tries again later, while the caller's quota is used up.
  bool pay_quota() {
    host::Host& host = call_.ports().host;
    if (host.quotas() == nullptr) return true;
    const auto exceeded = host.quotas()->spend_upload(
        call_.caller().identity, request_.url, part_.size(), host.rooms().ports().clock.now());
    if (!exceeded) return true;
    quota_wait_ = call_.ports().executor.after(
        std::clamp(exceeded->wait, host::tuning::kQuotaWaitLeast, host::tuning::kQuotaWaitMost),
        [this] { fill_part(); });
    return false;
  }

  void write_part() {
    if (!pay_quota()) return;
    bus::File write = message(bus::file_op::kWrite);
    write.offset = size_;
    size_ += part_.size();
    call_.charge_next(part_.size());
    write.bytes = share(std::exchange(part_, {}));
    call_.send(std::move(write), nullptr,
               call_.on<bus::Done>([this](const bus::Done&) { fill_part(); }));
  }

  void finish() {
    bus::File finish = message(bus::file_op::kFinish);
    // The room rejects a body that is not as long as its Content-Range says.
    finish.size =
        whole_range_size(request_.http.headers.find("Content-Range").value_or("")).value_or(size_);
    call_.send(std::move(finish), nullptr,
               call_.on<bus::ValueReply>([this](const bus::ValueReply& stored) {
                 auto response = transport::Response::json(201, encoding::write_json(stored.value));
                 response.headers.add("Location",
                                      request_.location_of(request_.url) + "/files/" + file_);
                 call_.answer(with_etag(std::move(response), file_));
               }));
  }

  RestCall& call_;
  const RestRequest& request_;
  std::string file_;
  /// The bytes that were sent to the room.
  std::uint64_t size_ = 0;
  Bytes part_;
  /// What has arrived and is not in `part_` yet.
  transport::Slice piece_;
  bool has_ended_ = false;
  Handle quota_wait_;
  CallbackScope scope_;
};

}  // namespace

bool is_upload(const transport::Request& head) {
  // /api/v1/objects/OBJECT/files
  return head.method == "POST" && head.path.starts_with(kRestPath) &&
         head.path.ends_with("/files") && std::ranges::count(head.path, '/') == 5;
}

Result<void> upload_file(RestCall& call, const RestRequest& request) {
  if (!call.streams())
    return Error(Code::kNotFound, "no route for POST " + request.http.path +
                                      ": post to OBJECT/files, and the hub chooses the ID");
  const std::string_view type = request.http.headers.find("Content-Type").value_or("");
  if (type.starts_with("multipart/form-data"))
    return Error(Code::kMalformed,
                 "an upload is no form: send the file's bytes as the body, as with curl "
                 "--data-binary @FILE");
  if (request.http.headers.find("Content-Encoding").value_or("identity") != "identity")
    return Error(Code::kMalformed, "an upload is stored as it is sent: omit Content-Encoding");
  if (const auto range = request.http.headers.find("Content-Range");
      range && !whole_range_size(*range))
    return Error(Code::kMalformed,
                 "an upload cannot be resumed or sent in chunks: send the whole file, without "
                 "Content-Range");
  const auto upload = std::make_shared<RestUpload>(call, request);
  call.keep(upload);
  upload->begin();
  return {};
}

}  // namespace syncline::hub
