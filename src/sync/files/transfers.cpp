#include "sync/files/transfers.hpp"

#include <algorithm>

#include "bus/files.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

namespace file_op = bus::file_op;

constexpr TransferWindow::Limits kPartWindow = {
    .narrow = bus::kFilePartBytes, .wide = tuning::kFilePartsAtOnce * bus::kFilePartBytes};

bool is_small_file(const Transfer& transfer) {
  return transfer.size > 0 && transfer.size < bus::kFilePartBytes;
}

/// What a transfer's request counts in the window of small files.
std::size_t small_file_weight(const Transfer& transfer) {
  const auto bytes = static_cast<std::size_t>(is_small_file(transfer) ? transfer.size : 0);
  return std::max(bytes, tuning::kFileRequestBytes);
}

}  // namespace

Result<std::string> file_id(const Value& file) {
  const Value* const id = file.is_object() ? file.find("file") : &file;
  if (id != nullptr && id->is_string() && !id->string().empty()) return id->string();
  return Error(Code::kMalformed,
               "invalid file: expected the result of an upload, or its member \"file\"");
}

std::optional<std::uint64_t> file_size(const Value& file) {
  const Value* const size = file.is_object() ? file.find("size") : nullptr;
  if (size != nullptr && size->is_number() && size->number() >= 0 && size->number() < 0x1p53)
    return static_cast<std::uint64_t>(size->number());
  return std::nullopt;
}

Transfers::Direction::Direction(Executor& executor, std::size_t at_once)
    : turns(executor, {at_once, at_once}),
      parts(executor, kPartWindow),
      small_files(executor, kPartWindow) {}

Transfers::Transfers(Executor& executor, Request request)
    : request_(std::move(request)),
      uploads_(executor, tuning::kUploadsAtOnce),
      downloads_(executor, tuning::kDownloadsAtOnce) {}

Transfers::Id Transfers::start(Transfer transfer) {
  const Id id = ++last_id_;
  transfers_.emplace(id, std::make_shared<Running>(Running{std::move(transfer)}));
  find(id)->transfer.read ? start_upload(id) : start_download(id);
  return id;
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
             Result<Reply> reply = expect<Reply>(std::move(answer));
             reply.ok() ? next(*running, *std::move(reply)) : end(id, reply.error());
           }));
}

template <typename Next>
void Transfers::enter(Id id, TransferWindow& window, std::size_t weight, Next next) {
  find(id)->is_waiting = true;
  window.enter(weight, [this, id, next = std::move(next)](const Slot& slot) {
    Running* const running = find(id);
    if (running == nullptr) return;
    running->is_waiting = false;
    next(*running, slot);
  });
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
    discard_upload(transfer.url, transfer.file, running->is_stored);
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

void Transfers::discard_upload(const std::string& url, const std::string& file, bool is_stored) {
  request_({.url = url, .op = is_stored ? file_op::kDelete : file_op::kAbort, .file = file},
           [](const Result<Answer>&) {});
}

void Transfers::start_upload(Id id) {
  const Transfer& transfer = find(id)->transfer;
  const bool is_small = is_small_file(transfer);
  enter(id, is_small ? uploads_.small_files : uploads_.turns,
        is_small ? small_file_weight(transfer) : 1,
        [this, id, is_small](Running& upload, const Slot& slot) {
          upload.turn = slot;
          if (!is_small) return begin_upload(id, nullptr);
          Result<Bytes> content = upload.transfer.read(bus::kFilePartBytes);
          content.ok() ? begin_upload(id, share(*std::move(content))) : end(id, content.error());
        });
}

void Transfers::begin_upload(Id id, const SharedBytes& content) {
  const Transfer& transfer = find(id)->transfer;
  const auto on_answer = [this, id, content, url = transfer.url,
                          turn = find(id)->turn](Result<Answer> answer) {
    const Result<bus::ValueReply> begun = expect<bus::ValueReply>(std::move(answer));
    const Result<std::string> file = begun.ok() ? file_id(begun->value) : begun.error();
    const bool is_stored = file.ok() && content && file_size(begun->value).value_or(0) > 0;
    Running* const upload = find(id);
    if (upload == nullptr && file.ok()) discard_upload(url, *file, is_stored);
    if (upload == nullptr) return;
    if (!file.ok()) return end(id, file.error());
    upload->transfer.file = *file;
    if (!content) return continue_upload(id);
    // A hub that holds too much content of other uploads ignores it.
    if (!is_stored) return send_part(id, content, turn);
    upload->is_stored = turn->is_answered = true;
    upload->finished = content->size();
    report_progress(id);
    if (find(id) != nullptr) end(id, begun->value);
  };
  request_({.url = transfer.url,
            .op = file_op::kBegin,
            .size = transfer.size,
            .type = transfer.type,
            .bytes = content},
           scope_.bind(on_answer));
}

void Transfers::continue_upload(Id id) {
  Running& running = *find(id);
  if (running.is_waiting) return;
  if (!running.has_read_all)
    return enter(id, uploads_.parts, bus::kFilePartBytes,
                 [this, id](Running& upload, const Slot& slot) {
                   Result<Bytes> part = upload.transfer.read(bus::kFilePartBytes);
                   part.ok() ? send_part(id, share(*std::move(part)), slot) : end(id, part.error());
                 });
  if (running.open_parts > 0) return;
  running.is_finishing = true;
  ask<bus::ValueReply>(
      id, {.url = {}, .op = file_op::kFinish, .size = running.finished},
      [this, id](Running&, bus::ValueReply stored) { end(id, std::move(stored.value)); });
}

void Transfers::send_part(Id id, const SharedBytes& part, const Slot& slot) {
  Running& running = *find(id);
  const std::size_t bytes = part->size();
  running.has_read_all = bytes < bus::kFilePartBytes;
  if (bytes == 0) return continue_upload(id);
  ++running.open_parts;
  ask<bus::Done>(id, {.url = {}, .op = file_op::kWrite, .offset = running.requested, .bytes = part},
                 [this, id, bytes, slot](Running& upload, const bus::Done&) {
                   // A short last part has occupied the window as a whole one.
                   slot->is_answered = bytes == bus::kFilePartBytes || slot == upload.turn;
                   --upload.open_parts;
                   upload.finished += bytes;
                   report_progress(id);
                   if (find(id) != nullptr) continue_upload(id);
                 });
  running.requested += bytes;
  continue_upload(id);
}

// ---- downloads ----

void Transfers::start_download(Id id) {
  const auto describe = [this, id](Running& running, const Slot& slot) {
    ask<bus::ValueReply>(id, {.url = {}, .op = file_op::kDescribe},
                         [this, id, held = slot](Running& download, bus::ValueReply about) {
                           const std::optional<std::uint64_t> size = file_size(about.value);
                           if (!size) return end(id, bus::unexpected(about));
                           download.transfer.size = *size;
                           download.about = std::move(about.value);
                           *size == 0 ? end(id, download.about) : write_parts(id);
                         });
    if (is_small_file(running.transfer)) request_part(id, slot);
  };
  enter(id, downloads_.small_files, small_file_weight(find(id)->transfer), describe);
}

void Transfers::continue_download(Id id) {
  const Running& running = *find(id);
  const Transfer& transfer = running.transfer;
  if (running.finished >= transfer.size) return end(id, running.about);
  if (running.is_waiting || running.requested >= transfer.size ||
      running.open_parts >= tuning::kFilePartsAtOnce)
    return;
  const auto request = [this, id](Running&, const Slot& slot) {
    request_part(id, slot);
    continue_download(id);
  };
  if (is_small_file(transfer))
    return enter(id, downloads_.small_files, small_file_weight(transfer), request);
  const std::uint64_t bytes =
      std::min<std::uint64_t>(transfer.size - running.requested, bus::kFilePartBytes);
  if (running.turn) return enter(id, downloads_.parts, static_cast<std::size_t>(bytes), request);
  enter(id, downloads_.turns, 1, [this, id](Running& download, const Slot& slot) {
    download.turn = slot;
    continue_download(id);
  });
}

void Transfers::request_part(Id id, const Slot& slot) {
  Running& running = *find(id);
  const std::uint64_t offset = running.requested;
  running.requested += bus::kFilePartBytes;
  ++running.open_parts;
  request_({.url = running.transfer.url,
            .op = file_op::kRead,
            .file = running.transfer.file,
            .offset = offset},
           scope_.bind([this, id, offset, slot](Result<Answer> answer) {
             Running* const download = find(id);
             if (download == nullptr) return;
             const Result<bus::FilePart> part = expect<bus::FilePart>(std::move(answer));
             slot->is_answered = part.ok();
             download->early.emplace(offset,
                                     part.ok() ? Result<SharedBytes>(part->bytes) : part.error());
             if (download->about.is_object()) write_parts(id);
           }));
}

void Transfers::write_parts(Id id) {
  Running& running = *find(id);
  const std::uint64_t before = running.finished;
  while (const auto next = running.early.extract(running.finished)) {
    if (!next.mapped().ok()) return end(id, next.mapped().error());
    const SharedBytes& part = *next.mapped();
    if (part->size() !=
        std::min<std::uint64_t>(running.transfer.size - running.finished, bus::kFilePartBytes))
      return end(id, bus::unexpected(bus::FilePart{.request = 0, .bytes = part}));
    if (const Result<void> written = running.transfer.write(*part); !written.ok())
      return end(id, written.error());
    running.finished += part->size();
    --running.open_parts;
  }
  if (running.finished > before) report_progress(id);
  if (find(id) != nullptr) continue_download(id);
}

// ---- other requests ----

void Transfers::link(const std::string& url, const std::string& file, const FileUrlOptions& options,
                     std::function<void(Result<std::string>)> done) {
  request_({.url = url,
            .op = file_op::kLink,
            .file = file,
            .bytes = share(Bytes(options.name.begin(), options.name.end()))},
           [done = std::move(done)](Result<Answer> answer) {
             const Result<bus::ValueReply> reply = expect<bus::ValueReply>(std::move(answer));
             if (!reply.ok()) return done(reply.error());
             const Value* const path = reply->value.find("url");
             if (path == nullptr || !path->is_string()) return done(bus::unexpected(*reply));
             done(path->string());
           });
}

void Transfers::remove(const std::string& url, const std::string& file,
                       std::function<void(Result<void>)> done) {
  request_({.url = url, .op = file_op::kDelete, .file = file},
           [done = std::move(done)](Result<Answer> answer) {
             const Result<bus::Done> removed = expect<bus::Done>(std::move(answer));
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
        Result<bus::ValueReply> page = expect<bus::ValueReply>(std::move(answer));
        if (!page.ok()) return done(page.error());
        if (!page->value.is_array() || page->value.items().empty()) return done(std::move(found));
        for (Value& file : page->value.items()) found.push_back(std::move(file));
        list(url, std::move(found), std::move(done));
      });
}

}  // namespace syncline::sync
