#include "host/file_requests.hpp"

#include "bus/files.hpp"
#include "host/file_links.hpp"
#include "host/tuning.hpp"

namespace syncline::host {
namespace {

namespace file_op = bus::file_op;

ByteView data_of(const bus::File& request) {
  return request.bytes ? ByteView(*request.bytes) : ByteView();
}

}  // namespace

void FileRequests::send(bus::File request) {
  const bool is_link = request.op == file_op::kLink;
  if (!is_link && request.op != file_op::kBegin) return post(std::move(request));
  const ByteView data = data_of(request);
  if (is_link && data.size() > tuning::kDownloadNameBytes) {
    // This much is enough for the name to be rejected.
    request.bytes = share(Bytes(data.begin(), data.begin() + tuning::kDownloadNameBytes + 1));
  } else if (!is_link && (data.size() != request.size || data.size() > bus::kFilePartBytes ||
                          held_bytes_ + data.size() > tuning::kHeldFileBytes)) {
    request.bytes = nullptr;
  }
  held_bytes_ += data_of(request).size();
  open_.emplace(request.request, Open{request});
  if (is_link) {
    request.op = file_op::kDescribe;
    request.bytes = nullptr;
  }
  post(std::move(request));
}

void FileRequests::post(bus::File request, Payment payment) {
  if (request.op == file_op::kBegin) uploads_.insert(request.url);
  if (request.op == file_op::kFinish || request.op == file_op::kAbort) forget_upload(request.url);
  post_(std::move(request), payment);
}

void FileRequests::forget_upload(const std::string& url) {
  if (const auto found = uploads_.find(url); found != uploads_.end()) uploads_.erase(found);
}

std::optional<bus::Body> FileRequests::receive(bus::Body answer) {
  const auto found = open_.find(bus::request_of(answer));
  if (found == open_.end()) return answer;
  Open& open = found->second;
  if (const char* const op = advance(open, answer)) {
    open.request.op = op;
    bus::File step = open.request;
    if (step.op != file_op::kWrite) step.bytes = nullptr;
    // The room is still in its turn.
    open.next_step =
        ports_.executor.after(Duration{0}, [this, step] { post(step, Payment::kPaid); });
    return std::nullopt;
  }
  if (open.failure) answer = *open.failure;
  if (open.request.op == file_op::kLink && std::holds_alternative<bus::ValueReply>(answer))
    answer = link_reply(open.request);
  held_bytes_ -= data_of(open.request).size();
  open_.erase(found);
  return answer;
}

const char* FileRequests::advance(Open& open, const bus::Body& answer) {
  bus::File& request = open.request;
  if (request.op == file_op::kBegin) {
    const auto* const begun = std::get_if<bus::ValueReply>(&answer);
    if (begun == nullptr) forget_upload(request.url);
    if (begun == nullptr || data_of(request).empty()) return nullptr;
    request.file = begun->value["file"].string();
    return file_op::kWrite;
  }
  if (request.op != file_op::kWrite && request.op != file_op::kFinish) return nullptr;
  const auto* const refused = std::get_if<bus::Refused>(&answer);
  if (refused == nullptr) return request.op == file_op::kWrite ? file_op::kFinish : nullptr;
  // The gate may have rejected the step, and then the room still has the upload.
  if (request.op == file_op::kFinish) uploads_.insert(request.url);
  open.failure = *refused;
  return file_op::kAbort;
}

bus::Body FileRequests::link_reply(const bus::File& request) {
  const LinkedFile target{request.url, request.file};
  Result<Value> link = ports_.links.sign(caller_, target, text_of(data_of(request)));
  if (link.ok()) {
    links_.add(caller_, target, *link);
    return bus::ValueReply{.request = request.request, .value = *std::move(link)};
  }
  return bus::Refused{.request = request.request,
                      .code = link.error().code(),
                      .reason = std::string(link.error().reason()),
                      .message = link.error().message(),
                      .rule = {}};
}

void FileRequests::close(bus::RequestId last) {
  open_.clear();
  for (const std::string& url : std::exchange(uploads_, {}))
    post_({.request = ++last, .url = url, .op = file_op::kAbort}, Payment::kDue);
}

}  // namespace syncline::host
