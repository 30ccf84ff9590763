#include "room/files/files.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "bus/files.hpp"
#include "bus/tenants.hpp"
#include "room/deletion_request.hpp"
#include "room/files/file_rules.hpp"
#include "room/files/space_wait.hpp"
#include "room/replication.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

namespace file_op = bus::file_op;

std::size_t bytes_in(const bus::File& request) { return request.bytes ? request.bytes->size() : 0; }

Value reference_to(const std::string& file, const stored::FileRecord& record) {
  return file_reference(file, record.size, record.type);
}

}  // namespace

// ---- requests ----

const bus::File& Files::request_of(Call call) const {
  return std::get<bus::File>(open_.at(call).message.body);
}

template <typename T, typename Next>
stored::FileStore::Done<T> Files::in_turn(Next next) {
  return scope_.bind([this, next = std::move(next)](Result<T> result) {
    room_.jobs.when_free(scope_.bind([next, result = std::move(result)] { next(result); }));
  });
}

void Files::reply(Call call, bus::Body body) {
  room_.send(open_.at(call).message.from, std::move(body));
  open_.erase(call);
}

void Files::reply_value(Call call, Value value) {
  reply(call, bus::ValueReply{.request = request_of(call).request, .value = std::move(value)});
}

void Files::reject(Call call, const Error& error) {
  if (auto& description = open_.at(call).description) return reply(call, *std::move(description));
  room_.refuse(open_.at(call).message, error);
  open_.erase(call);
}

void Files::receive(const bus::Message& message) {
  if (const Result<void> allowed = room_.gate.judge_with_data(message, *room_.state.doc);
      !allowed.ok())
    return room_.refuse(message, allowed.error());
  if (!room_.state.head.durable)
    return room_.refuse(message,
                        Error(Code::kMalformed, "unsupported",
                              room_.url() + " cannot have files: only a durable object can"));
  const std::size_t bytes = bytes_in(std::get<bus::File>(message.body));
  room_.ports.backlog->add(bytes);
  const Call call = ++last_call_;
  open_.emplace(
      call,
      Open{message, Handle([backlog = room_.ports.backlog, bytes] { backlog->remove(bytes); })});
  dispatch_when_loaded(call);
}

void Files::send_with_totals(const bus::Message& message, bus::ValueReply description) {
  open_.emplace(++last_call_,
                Open{.message = message, .counted = {}, .description = std::move(description)});
  dispatch_when_loaded(last_call_);
}

void Files::dispatch_when_loaded(Call call) {
  is_loaded_ = is_loaded_ || !room_.state.head.has_files;
  if (is_loaded_) return dispatch(call);
  if (open_.size() == 1) load_records();
}

void Files::dispatch(Call call) {
  if (auto& description = open_.at(call).description) {
    const Replicator::FileTotals totals = room_.log.replicated()
                                              ? room_.ports.replicator->file_totals(room_.url())
                                              : Replicator::FileTotals{files_.size(), file_bytes_};
    description->value.set("files", totals.files);
    description->value.set("file_bytes", totals.bytes);
    return reply(call, *std::move(description));
  }
  const bus::File& request = request_of(call);
  if (request.op == file_op::kBegin) return begin(call);
  if (request.op == file_op::kAttach) return attach(call);
  if (request.op == file_op::kWrite || request.op == file_op::kFinish) return enqueue(call);
  if (request.op == file_op::kAbort) return abort_uploads(call);
  if (request.op == file_op::kList) return list(call);
  const auto found = files_.find(request.file);
  if (found == files_.end()) return reject(call, no_such_file(room_.url()));
  if (request.op == file_op::kRead) return read(call, found->second);
  if (request.op == file_op::kDelete) return remove(call, found->second);
  reply_value(call, reference_to(found->first, found->second));
}

bool Files::is_deleting() const {
  return std::ranges::any_of(
      open_, [](const auto& open) { return is_deletion_request(open.second.message); });
}

void Files::abort() {
  scope_.cancel();
  for (const auto& [file, upload] : std::exchange(uploads_, {})) store_.erase(file);
  const Error why = room_.ended();
  for (const auto& [call, open] : std::exchange(open_, {}))
    room_.subscribers.send(open.message.from,
                           bus::Refused{.request = bus::request_of(open.message.body),
                                        .code = why.code(),
                                        .reason = std::string(why.reason()),
                                        .message = why.message(),
                                        .rule = {}});
}

// ---- loading ----

void Files::load_records() {
  files_.clear();
  file_bytes_ = unsettled_ = 0;
  store_.list(in_turn<stored::FileStore::Records>(
      [this](const Result<stored::FileStore::Records>& records) {
        if (!records.ok()) return finish_loading(records.error());
        for (const auto& [file, record] : *records)
          record.complete ? add_file(file, record) : settle(file);
        if (unsettled_ == 0) finish_loading({});
      }));
}

void Files::settle(const std::string& file) {
  using Loaded = std::optional<stored::FileRecord>;
  ++unsettled_;
  store_.load(file, in_turn<Loaded>([this, file](const Result<Loaded>& record) {
                if (!record.ok()) return finish_loading(record.error());
                if (*record)
                  (*record)->complete ? add_file(file, **record)
                                      : store_.erase(file, nullptr, mark_erasing(file));
                if (--unsettled_ == 0) finish_loading({});
              }));
}

void Files::add_file(const std::string& file, stored::FileRecord record) {
  file_bytes_ += record.size;
  files_.emplace(file, std::move(record));
}

void Files::finish_loading(const Result<void>& loaded) {
  is_loaded_ = loaded.ok();
  if (!is_loaded_) scope_.cancel();
  std::vector<Call> waiting;
  waiting.reserve(open_.size());
  for (const auto& [call, open] : open_) waiting.push_back(call);
  for (const Call call : waiting) is_loaded_ ? dispatch(call) : reject(call, loaded.error());
}

// ---- uploads ----

void Files::begin(Call call) {
  const bus::Message& message = open_.at(call).message;
  const bus::File& request = request_of(call);
  const Result<std::string> type = bus::media_type(request.type);
  if (!type.ok()) return reject(call, type.error());
  const auto check = [this, call] {
    return open_.contains(call) ? check_space(request_of(call).size, nullptr) : Result<void>();
  };
  const Result<void> fits = check();
  if (lacks_space(fits))
    return await_space(room_, scope_, check, [this, call](const Result<void>& checked) {
      if (!open_.contains(call)) return;
      if (room_.life != Life::kOpen) return reject(call, room_.ended());
      checked.ok() ? dispatch(call) : reject(call, checked.error());
    });
  // An attached file waits on its device, as edits do.
  if (!fits.ok())
    return reject(call,
                  request.op == file_op::kAttach ? bus::as_delay(fits.error()) : fits.error());
  Upload upload{.session = message.from,
                .record = {.url = room_.url(), .type = *type, .by = message.identity},
                .announced_bytes = request.size,
                .calls = {call}};
  std::string file = request.file;
  if (request.op == file_op::kAttach) {
    upload.digest.emplace(room_.ports.sha256);
    upload.promised_digest.assign(request.bytes->begin() + bus::kFileSaltBytes,
                                  request.bytes->end());
  } else {
    file = stored::draw_incarnation(room_.ports.random);
    file += stored::draw_incarnation(room_.ports.random);
  }
  reserve_for_tenant(upload);
  uploads_.emplace(file, std::move(upload));
  // The deletion of the object looks for files only if the head says so.
  if (!std::exchange(room_.state.head.has_files, true)) room_.log_head(message.identity);
  room_.when_durable(scope_.bind([this, file] {
    if (uploads_.contains(file)) store_next(file);
  }));
}

void Files::attach(Call call) {
  const bus::File& request = request_of(call);
  if (const Result<void> valid = check_attached_id(room_.ports.sha256, request); !valid.ok())
    return reject(call, valid.error());
  if (const auto found = files_.find(request.file); found != files_.end()) {
    Value reference = reference_to(found->first, found->second);
    reference.set("complete", true);
    return reply_value(call, std::move(reference));
  }
  if (erasing_->contains(request.file))
    return reject(call, interrupted_upload(room_.url(), "an earlier attempt is being erased"));
  const auto found = uploads_.find(request.file);
  if (found == uploads_.end()) return begin(call);
  found->second.session = open_.at(call).message.from;
  enqueue(call);
}

void Files::enqueue(Call call) {
  const std::string file = request_of(call).file;
  const auto found = uploads_.find(file);
  if (found == uploads_.end() || found->second.session != open_.at(call).message.from)
    return reject(call, interrupted_upload(room_.url(), "the hub does not know it"));
  found->second.calls.push_back(call);
  if (found->second.calls.size() == 1) store_next(file);
}

void Files::store_next(const std::string& file) {
  Upload& upload = uploads_.at(file);
  upload.timeout.reset();
  stored::FileRecord& record = upload.record;
  const bus::File& request = request_of(upload.calls.front());
  const auto done =
      in_turn<void>([this, file](const Result<void>& result) { stored(file, result); });
  if (request.op == file_op::kBegin || request.op == file_op::kAttach)
    return store_.store(file, record, done);
  const auto check = [this, file, call = upload.calls.front()] {
    return uploads_.contains(file) ? check_write(uploads_.at(file), request_of(call))
                                   : Result<void>();
  };
  const Result<void> valid = check();
  if (lacks_space(valid))
    return await_space(room_, scope_, check, [this, file](const Result<void>& checked) {
      if (uploads_.contains(file))
        checked.ok() ? store_next(file) : end_upload(file, checked.error());
    });
  if (!valid.ok()) return end_upload(file, valid.error());
  if (request.op == file_op::kWrite) {
    store_.store_part(file, record.parts(), *request.bytes, done);
    record.size += request.bytes->size();
    reserve_for_tenant(upload);
    if (upload.digest) upload.digest->add(*request.bytes);
    return;
  }
  if (upload.digest && upload.digest->value() != upload.promised_digest)
    return end_upload(file, {Code::kMalformed, "wrong_content",
                             "the uploaded bytes are not those that the file's ID stands for"});
  record.complete = true;
  record.created_ms = room_.ports.clock.wall_ms();
  store_.store(file, record, done);
}

Result<void> Files::check_write(const Upload& upload, const bus::File& request) const {
  const std::uint64_t size = upload.record.size;
  SYNCLINE_TRY(check_upload_step(request, size));
  return request.op == file_op::kFinish ? Result<void>()
                                        : check_space(size + bytes_in(request), &upload);
}

Result<void> Files::check_space(std::uint64_t bytes, const Upload* except) const {
  std::uint64_t total = file_bytes_ + bytes;
  std::uint64_t expected = 0;
  for (const auto& [file, upload] : uploads_) {
    if (&upload == except) continue;
    const std::uint64_t size = upload.reserved_bytes();
    total += size;
    expected += size - upload.record.size;
  }
  SYNCLINE_TRY(check_file_bytes(room_.ports.files, room_.url(), bytes, total));
  if (except == nullptr)
    SYNCLINE_TRY(check_file_counts(room_.url(), files_.size(), uploads_.size()));
  const std::uint64_t reserved = except != nullptr ? except->reserved_bytes() : 0;
  if (const auto& tenant = room_.state.tenant;
      tenant && (except == nullptr || bytes > reserved) &&
      !tenant->has_space_for_upload(except != nullptr ? bytes - reserved
                                                      : bytes + stored::Tenant::kFileBytes))
    return tenant->refuse(stored::Tenant::kTotalBytes);
  // Uploads that have begun come first, or all of them could fail halfway.
  return store_.check_space(except == nullptr ? bytes + expected : bytes - except->record.size);
}

void Files::reserve_for_tenant(Upload& upload) const {
  const std::shared_ptr<stored::Tenant>& tenant = room_.state.tenant;
  if (!tenant) return;
  const auto bytes =
      static_cast<std::int64_t>(upload.reserved_bytes() + stored::Tenant::kFileBytes);
  tenant->add_uploading(bytes);
  upload.reservation = Handle([tenant, bytes] { tenant->add_uploading(-bytes); });
}

void Files::stored(const std::string& file, const Result<void>& result) {
  const auto found = uploads_.find(file);
  if (found == uploads_.end()) return;
  if (!result.ok()) return end_upload(file, result.error());
  Upload& upload = found->second;
  const Call call = upload.calls.front();
  upload.calls.pop_front();
  if (request_of(call).op == file_op::kWrite)
    reply(call, bus::Done{.request = request_of(call).request});
  else
    reply_value(call, reference_to(file, upload.record));
  if (upload.record.complete) {
    for (const Call late : upload.calls)
      reject(late, interrupted_upload(room_.url(), "it was finished"));
    if (const auto& tenant = room_.state.tenant)
      tenant->add(stored::Tenant::kTotalBytes,
                  static_cast<std::int64_t>(upload.record.size + stored::Tenant::kFileBytes));
    add_file(file, std::move(upload.record));
    uploads_.erase(found);
  } else if (!upload.calls.empty()) {
    store_next(file);
  } else {
    upload.timeout = room_.jobs.after(kUploadPause, [this, file] {
      if (uploads_.contains(file))
        end_upload(file, interrupted_upload(room_.url(), "it timed out"));
    });
  }
}

void Files::abort_uploads(Call call) {
  const std::string& named = request_of(call).file;
  const bus::Message& message = open_.at(call).message;
  if (!named.empty() && !uploads_.contains(named) &&
      access::role_on(message.token.get(), room_.url()) == access::Role::kAdmin)
    store_.erase_if_incomplete(named, mark_erasing(named));
  std::vector<std::string> aborted;
  // An attached file waits for its client's next connection.
  for (const auto& [file, upload] : uploads_)
    if (upload.session == message.from && (named.empty() ? !upload.digest : named == file))
      aborted.push_back(file);
  for (const std::string& file : aborted)
    end_upload(file, interrupted_upload(room_.url(), "it was aborted"));
  // The session's other uploads wait for space to begin.
  std::vector<Call> waiting;
  for (const auto& [other, open] : open_)
    if (named.empty() && other < call && open.message.from == message.from && !open.description &&
        request_of(other).op == file_op::kBegin)
      waiting.push_back(other);
  for (const Call other : waiting) reject(other, interrupted_upload(room_.url(), "it was aborted"));
  reply(call, bus::Done{.request = request_of(call).request});
}

void Files::end_upload(const std::string& file, const Error& why) {
  store_.erase(file, nullptr, mark_erasing(file));
  const auto ended = uploads_.extract(file);
  for (const Call call : ended.mapped().calls) reject(call, why);
}

std::function<void()> Files::mark_erasing(const std::string& file) {
  return [erasing = erasing_, mark = erasing_->insert(file)] { erasing->erase(mark); };
}

// ---- stored files ----

void Files::read(Call call, const stored::FileRecord& record) {
  const bus::File& request = request_of(call);
  if (const Result<void> valid = check_read_offset(request.offset, record.size); !valid.ok())
    return reject(call, valid.error());
  const std::uint64_t expected =
      std::min<std::uint64_t>(record.size - request.offset, bus::kFilePartBytes);
  const auto answer = [this, call, expected](const Result<SharedBytes>& part) {
    if (!files_.contains(request_of(call).file)) return reject(call, no_such_file(room_.url()));
    if (!part.ok()) return reject(call, part.error());
    if ((*part)->size() != expected) return reject(call, damaged_file(room_.url()));
    reply(call, bus::FilePart{.request = request_of(call).request, .bytes = *part});
  };
  store_.load_part(request.file, request.offset / bus::kFilePartBytes,
                   in_turn<SharedBytes>(answer));
}

void Files::remove(Call call, const stored::FileRecord& record) {
  const bus::Message& message = open_.at(call).message;
  const bool is_own = !access::is_anonymous(message.identity) && message.identity == record.by;
  if (!is_own && !room_.gate.may_delete_others_files(message))
    return reject(
        call,
        {Code::kDenied, "denied",
         message.identity + " may delete only its own files in " + room_.url() +
             ": the others need the right to administer, to write everywhere, or delete_file"});
  const std::string& file = request_of(call).file;
  store_.erase(file, in_turn<void>([this, call, file](const Result<void>& marked) {
                 if (!marked.ok()) return reject(call, marked.error());
                 if (const auto removed = files_.extract(file))
                   file_bytes_ -= removed.mapped().size;
                 if (const auto& tenant = room_.state.tenant) tenant->note_freed();
                 // The file is gone, even if the edits in progress fail.
                 room_.subscribers.send(open_.at(call).message.from,
                                        bus::Done{.request = request_of(call).request});
                 open_.erase(call);
               }),
               mark_erasing(file));
}

void Files::list(Call call) {
  const bus::Message& message = open_.at(call).message;
  // The IDs would reveal the files at hidden paths.
  if (room_.gate.sight(message.identity, message.token.get()))
    return reject(call, {Code::kDenied, kPartialRead,
                         message.identity + " may read only a part of " + room_.url() +
                             ", so it may not list its files"});
  Value::Array page;
  for (auto at = files_.upper_bound(request_of(call).file);
       at != files_.end() && page.size() < kListEntries; ++at) {
    Value& entry = page.emplace_back(reference_to(at->first, at->second));
    entry.set("by", at->second.by);
    entry.set("created_ms", at->second.created_ms);
  }
  reply_value(call, std::move(page));
}

}  // namespace syncline::room
