#include "sync/transfers.hpp"

#include <algorithm>

#include "bus/files.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

namespace file_op = bus::file_op;

template <typename Reply>
Result<Reply> file_reply(Result<Answer> answer) {
  if (!answer.ok() && answer.error().reason() == "unknown_message")
    return Error(Code::kMalformed, "unknown_message", "the hub does not support files: upgrade it");
  return expect<Reply>(std::move(answer));
}

}  // namespace

Result<std::string> file_id(const Value& file) {
  const Value* const id = file.is_object() ? file.find("file") : &file;
  if (id != nullptr && id->is_string() && !id->string().empty()) return id->string();
  return Error(Code::kMalformed,
               "invalid file: expected the result of an upload, or its member \"file\"");
}

Transfers::Id Transfers::start(Transfer transfer) {
  transfers_.emplace(++last_id_, std::make_shared<Running>(Running{std::move(transfer)}));
  start_waiting();
  return last_id_;
}

void Transfers::start_waiting() {
  std::size_t place = 0;
  for (const auto& [id, running] : transfers_) {
    if (++place > tuning::kTransfersAtOnce) return;
    if (!std::exchange(running->is_started, true))
      running->transfer.read ? begin_upload(id) : begin_download(id);
  }
}

Transfers::Running* Transfers::find(Id id) {
  const auto found = transfers_.find(id);
  return found == transfers_.end() ? nullptr : found->second.get();
}

template <typename Reply, typename Next>
void Transfers::ask(Id id, bus::File request, Next next) {
  request.url = find(id)->transfer.url;
  request.file = find(id)->transfer.file;
  request_(std::move(request),
           scope_.bind([this, id, next = std::move(next)](Result<Answer> answer) {
             Running* const running = find(id);
             if (running == nullptr) return;
             Result<Reply> reply = file_reply<Reply>(std::move(answer));
             reply.ok() ? next(*running, *std::move(reply)) : end(id, reply.error());
           }));
}

bool Transfers::cancel(Id id) {
  const Running* const running = find(id);
  if (running == nullptr || running->is_finishing) return false;
  end(id, Error(Code::kUnavailable, Withdrawal::kCancelled, "the transfer was cancelled"));
  return true;
}

void Transfers::fail_all(const Error& why) {
  for (const auto& [id, running] : std::exchange(transfers_, {})) running->transfer.done(why);
}

void Transfers::end(Id id, Result<Value> result) {
  const std::shared_ptr<Running> running = std::move(transfers_.extract(id).mapped());
  const Transfer& transfer = running->transfer;
  if (!result.ok() && transfer.read && !transfer.file.empty())
    abort_upload(transfer.url, transfer.file);
  executor_.post(scope_.bind([this] { start_waiting(); }));
  transfer.done(std::move(result));
}

void Transfers::report_progress(Id id) {
  // The callback may end the transfer.
  const std::shared_ptr<Running> running = transfers_.at(id);
  const Transfer& transfer = running->transfer;
  if (transfer.on_progress)
    transfer.on_progress({running->finished, std::max(transfer.size, running->finished)});
}

// ---- uploads ----

void Transfers::abort_upload(const std::string& url, const std::string& file) {
  request_({.url = url, .op = file_op::kAbort, .file = file}, [](const Result<Answer>&) {});
}

void Transfers::begin_upload(Id id) {
  const Transfer& transfer = find(id)->transfer;
  request_(
      {.url = transfer.url, .op = file_op::kBegin, .size = transfer.size, .type = transfer.type},
      scope_.bind([this, id, url = transfer.url](Result<Answer> answer) {
        const Result<bus::ValueReply> begun = file_reply<bus::ValueReply>(std::move(answer));
        const Result<std::string> file = begun.ok() ? file_id(begun->value) : begun.error();
        Running* const running = find(id);
        if (running == nullptr && file.ok()) abort_upload(url, *file);
        if (running == nullptr) return;
        if (!file.ok()) return end(id, file.error());
        running->transfer.file = *file;
        send_parts(id);
      }));
}

void Transfers::send_parts(Id id) {
  Running& running = *find(id);
  while (!running.has_read_all && running.open_parts < tuning::kFilePartsAtOnce) {
    Result<Bytes> part = running.transfer.read(bus::kFilePartBytes);
    if (!part.ok()) return end(id, part.error());
    const std::size_t bytes = part->size();
    running.has_read_all = bytes < bus::kFilePartBytes;
    if (bytes == 0) break;
    ++running.open_parts;
    ask<bus::Done>(id,
                   {.url = {},
                    .op = file_op::kWrite,
                    .offset = running.requested,
                    .bytes = share(*std::move(part))},
                   [this, id, bytes](Running& upload, const bus::Done&) {
                     --upload.open_parts;
                     upload.finished += bytes;
                     report_progress(id);
                     if (find(id) != nullptr) send_parts(id);
                   });
    running.requested += bytes;
  }
  if (running.open_parts > 0) return;
  running.is_finishing = true;
  ask<bus::ValueReply>(
      id, {.url = {}, .op = file_op::kFinish, .size = running.finished},
      [this, id](Running&, bus::ValueReply stored) { end(id, std::move(stored.value)); });
}

// ---- downloads ----

void Transfers::begin_download(Id id) {
  ask<bus::ValueReply>(id, {.url = {}, .op = file_op::kDescribe},
                       [this, id](Running& download, bus::ValueReply about) {
                         const Value* const size = about.value.find("size");
                         if (size == nullptr || !size->is_number() ||
                             !(size->number() >= 0 && size->number() < 0x1p53))
                           return end(id, bus::unexpected(about));
                         download.transfer.size = static_cast<std::uint64_t>(size->number());
                         download.about = std::move(about.value);
                         request_parts(id);
                       });
}

void Transfers::request_parts(Id id) {
  Running& running = *find(id);
  if (running.finished >= running.transfer.size) return end(id, running.about);
  for (; running.requested < running.transfer.size && running.open_parts < tuning::kFilePartsAtOnce;
       running.requested += bus::kFilePartBytes) {
    ++running.open_parts;
    ask<bus::FilePart>(
        id, {.url = {}, .op = file_op::kRead, .offset = running.requested},
        [this, id, offset = running.requested](Running& download, bus::FilePart part) {
          if (part.bytes->size() !=
              std::min<std::uint64_t>(download.transfer.size - offset, bus::kFilePartBytes))
            return end(id, bus::unexpected(part));
          download.early.emplace(offset, std::move(part.bytes));
          write_parts(id);
        });
  }
}

void Transfers::write_parts(Id id) {
  Running& running = *find(id);
  while (const auto next = running.early.extract(running.finished)) {
    if (const Result<void> written = running.transfer.write(*next.mapped()); !written.ok())
      return end(id, written.error());
    running.finished += next.mapped()->size();
    --running.open_parts;
  }
  report_progress(id);
  if (find(id) != nullptr) request_parts(id);
}

// ---- other requests ----

void Transfers::remove(const std::string& url, const std::string& file,
                       std::function<void(Result<void>)> done) {
  request_({.url = url, .op = file_op::kDelete, .file = file},
           [done = std::move(done)](Result<Answer> answer) {
             const Result<bus::Done> removed = file_reply<bus::Done>(std::move(answer));
             done(removed.ok() ? Result<void>() : removed.error());
           });
}

void Transfers::list(const std::string& url, std::vector<Value> found,
                     std::function<void(Result<std::vector<Value>>)> done) {
  const Result<std::string> after = found.empty() ? std::string() : file_id(found.back());
  if (!after.ok()) return done(after.error());
  request_(
      {.url = url, .op = file_op::kList, .file = *after},
      [this, url, found = std::move(found), done = std::move(done)](Result<Answer> answer) mutable {
        Result<bus::ValueReply> page = file_reply<bus::ValueReply>(std::move(answer));
        if (!page.ok()) return done(page.error());
        if (!page->value.is_array() || page->value.items().empty()) return done(std::move(found));
        for (Value& file : page->value.items()) found.push_back(std::move(file));
        list(url, std::move(found), std::move(done));
      });
}

}  // namespace syncline::sync
