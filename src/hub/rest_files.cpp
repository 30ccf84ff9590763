#include "hub/rest_files.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <memory>
#include <optional>
#include <utility>

#include "base/ascii.hpp"
#include "base/url_text.hpp"
#include "bus/files.hpp"
#include "encoding/json.hpp"
#include "hub/etag.hpp"
#include "hub/responses.hpp"
#include "hub/tuning.hpp"

namespace syncline::hub {
namespace {

/// The bytes from `begin` up to `end`.
struct ByteRange {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;
};

/// Reads the parts of a range from the room, each when the connection has space for it.
class RestDownload final : public transport::BodyStream {
 public:
  RestDownload(const RestCall& call, bus::File read, ByteRange range)
      : executor_(call.ports().executor),
        room_(call.open_transfer()),
        read_(std::move(read)),
        range_(range) {}

  void read(Done done) override {
    read_.offset = range_.begin - range_.begin % bus::kFilePartBytes;
    timeout_ = executor_.after(tuning::kErrandTimeout,
                               [done] { done(Error(Code::kTimeout, "the room did not answer")); });
    room_->send(read_, nullptr, [this, done = std::move(done)](const Result<bus::Body>& reply) {
      timeout_.reset();
      done(slice_of(reply));
    });
  }

 private:
  Result<transport::Slice> slice_of(const Result<bus::Body>& reply) {
    if (!reply.ok()) return reply.error();
    const auto* const part = std::get_if<bus::FilePart>(&*reply);
    const auto skipped = static_cast<std::size_t>(range_.begin - read_.offset);
    if (part == nullptr || part->bytes->size() < skipped) return bus::unexpected(*reply);
    const auto size = static_cast<std::size_t>(
        std::min<std::uint64_t>(part->bytes->size() - skipped, range_.end - range_.begin));
    range_.begin += size;
    return transport::Slice(part->bytes, ByteView(*part->bytes).subspan(skipped, size));
  }

  Executor& executor_;
  const std::unique_ptr<RoomClient> room_;
  bus::File read_;
  /// What is left to send.
  ByteRange range_;
  Handle timeout_;
};

/// Returns the largest number for more digits than fit, and nullopt for anything but digits.
std::optional<std::uint64_t> range_position(std::string_view text) {
  std::uint64_t number = std::numeric_limits<std::uint64_t>::max();
  const char* const end = text.data() + text.size();
  if (text.empty() || std::from_chars(text.data(), end, number).ptr != end) return std::nullopt;
  return number;
}

/// Reads the Range header (RFC 9110 14.2). Returns nullopt if the whole file is to be sent, as for
/// several ranges or an invalid one. The range is empty if it cannot be satisfied.
std::optional<ByteRange> requested_range(const transport::Request& request, const std::string& file,
                                         std::uint64_t size) {
  constexpr std::string_view kUnit = "bytes=";
  const std::string etag = '"' + file + '"';
  std::string_view text = request.headers.find("Range").value_or("");
  const std::size_t dash = text.find('-');
  if (request.method != "GET" || !transport::equal_nocase(text.substr(0, kUnit.size()), kUnit) ||
      dash == std::string_view::npos || request.headers.find("If-Range").value_or(etag) != etag)
    return std::nullopt;
  const auto first = range_position(text.substr(kUnit.size(), dash - kUnit.size()));
  const auto last = range_position(text.substr(dash + 1));
  if (dash == kUnit.size() && last) return ByteRange{size - std::min(*last, size), size};
  if (!first || (dash + 1 < text.size() && (!last || *last < *first))) return std::nullopt;
  return ByteRange{std::min(*first, size), last && *last < size ? *last + 1 : size};
}

/// Names the download as in RFC 6266: in UTF-8, and in plain ASCII for clients such as curl.
std::string attachment_named(const std::string& name) {
  if (name.empty()) return "attachment";
  std::string plain = name;
  for (char& c : plain)
    if (c < ' ' || c > '~' || std::string_view("\"\\/%;").find(c) != std::string_view::npos)
      c = '_';
  return "attachment; filename=\"" + plain + "\"; filename*=UTF-8''" + percent_encode(name, "");
}

/// A file never changes, but the right to read it may. Only a link says how long that lasts.
std::string file_cache_control(const RestCall& call, const RestRequest& request) {
  if (!has_link(request)) return "private, no-cache";
  const std::int64_t left_ms =
      call.caller().until_ms - call.ports().host.rooms().ports().clock.wall_ms();
  return "private, max-age=" + std::to_string(std::max<std::int64_t>(left_ms / 1000, 0)) +
         ", immutable";
}

/// Keeps a browser from running the file in the hub's origin, as a page, a script or a style sheet.
void add_file_headers(transport::Response& response, const RestRequest& request,
                      const std::string& type) {
  const std::string lower = to_lower(type);
  const bool is_code =
      lower.find("script") != std::string::npos || lower.find("css") != std::string::npos;
  response.headers.add("Content-Type", is_code ? "application/octet-stream" : type);
  response.headers.add("Content-Disposition", attachment_named(request.query("name")));
  response.headers.add("Content-Security-Policy", "sandbox; default-src 'none'");
  response.headers.add("X-Content-Type-Options", "nosniff");
  response.headers.add("Accept-Ranges", "bytes");
}

bus::File file_request(const RestRequest& request, const char* op, std::string file) {
  return {.request = RoomClient::kRequest, .url = request.url, .op = op, .file = std::move(file)};
}

transport::Response file_response(const RestCall& call, const RestRequest& request,
                                  const Value& about) {
  const std::string& file = about["file"].string();
  const auto size = about["size"].as<std::uint64_t>();
  transport::Response response = conditional_get(no_content(200), file, request.precondition.get());
  if (response.status != 412)
    response.headers.add("Cache-Control", file_cache_control(call, request));
  if (response.status != 200) return response;
  const std::optional<ByteRange> asked = requested_range(request.http, file, size);
  const ByteRange range = asked.value_or(ByteRange{0, size});
  if (asked && range.begin == range.end) {
    response = error_response(416, {Code::kMalformed, "the range is outside the file's " +
                                                          std::to_string(size) + " bytes"});
    response.headers.add("Content-Range", "bytes */" + std::to_string(size));
    return response;
  }
  if (asked) {
    response.status = 206;
    response.headers.add("Content-Range", "bytes " + std::to_string(range.begin) + "-" +
                                              std::to_string(range.end - 1) + "/" +
                                              std::to_string(size));
  }
  add_file_headers(response, request, about["type"].string());
  response.stream =
      std::make_shared<RestDownload>(call, file_request(request, bus::file_op::kRead, file), range);
  response.stream_bytes = range.end - range.begin;
  return response;
}

}  // namespace

Result<void> get_files(RestCall& call, const RestRequest& request) {
  if (request.suffix.size() <= 1) {
    call.send(file_request(request, bus::file_op::kList, request.query("after")), nullptr,
              call.on<bus::ValueReply>([&call](bus::ValueReply page) {
                call.answer(transport::Response::json(
                    200, encoding::write_json(Value::object({{"files", std::move(page.value)}}))));
              }));
    return {};
  }
  SYNCLINE_TRY(host::check_download_name(request.query("name")));
  call.send(file_request(request, bus::file_op::kDescribe, request.suffix.substr(1)), nullptr,
            call.on<bus::ValueReply>([&call, &request](const bus::ValueReply& about) {
              call.answer(file_response(call, request, about.value));
            }));
  return {};
}

Result<void> delete_file(RestCall& call, const RestRequest& request) {
  if (request.suffix.size() <= 1)
    return Error(Code::kMalformed, "missing file in the path: expected OBJECT/files/ID");
  call.send(file_request(request, bus::file_op::kDelete, request.suffix.substr(1)), nullptr,
            call.on<bus::Done>([&call](const bus::Done&) { call.answer(no_content()); }));
  return {};
}

Result<void> get_file_link(RestCall& call, const RestRequest& request) {
  if (request.suffix.size() <= 1)
    return Error(Code::kMalformed, "missing file in the path: expected OBJECT/link/ID");
  call.send(file_request(request, bus::file_op::kDescribe, request.suffix.substr(1)), nullptr,
            call.on<bus::ValueReply>([&call, &request](const bus::ValueReply&) {
              Result<Value> link = call.ports().host.links().sign(
                  call.caller(), {request.url, request.suffix.substr(1)}, request.query("name"));
              if (!link.ok()) return call.fail(link.error());
              link->set("url", request.path_prefix() + link->find("url")->string());
              call.answer(transport::Response::json(200, encoding::write_json(*link)));
            }));
  return {};
}

bool has_link(const RestRequest& request) { return request.http.query_value("link").has_value(); }

Result<access::Verified> verify_link(host::Host& host, const RestRequest& request) {
  const bool reads = request.http.method == "GET" || request.http.method == "HEAD";
  if (!reads || request.action != "files" || request.suffix.size() <= 1)
    return Error(Code::kUnauthenticated, "invalid_link",
                 "a link allows only GET and HEAD of its file");
  return host.links().verify(request.query("link"), {request.url, request.suffix.substr(1)});
}

}  // namespace syncline::hub
