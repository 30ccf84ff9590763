#include "sync/offline/stored_requests.hpp"

#include <algorithm>
#include <utility>

#include "bus/files.hpp"
#include "bus/grants.hpp"
#include "bus/incarnation.hpp"
#include "sync/offline/row_fields.hpp"
#include "sync/status_watch.hpp"

namespace syncline::sync {
namespace {

using State = StoredRequest::State;

bool may_succeed_later(const Error& error) {
  const Code code = error.code();
  return code == Code::kTimeout || code == Code::kTooFast || code == Code::kUnauthenticated ||
         static_cast<int>(code) >= static_cast<int>(Code::kInternal);
}

/// Whether the hub has no object at the URL. Without a grant, it may still have one.
bool is_absent(const Error& error) {
  return error.code() == Code::kGone ||
         (error.code() == Code::kNotFound && error.reason() != bus::kNoGrant);
}

bool is_target(const StoredRequest::Target& target, const Value& description) {
  return target.empty() || target.base == bus::base_of(text_in(description, "incarnation")) ||
         (target.created_ms != 0 && target.created_ms == number_in(description, "created_ms"));
}

bus::File file_request(const StoredRequest& request, const char* op) {
  return {.url = request.url, .op = op, .file = text_in(request.file, "file")};
}

std::uint64_t size_of(const StoredRequest& request) {
  return static_cast<std::uint64_t>(number_in(request.file, "size"));
}

}  // namespace

// ---- the queue ----

bool StoredRequests::is_unsent(std::uint64_t id) const {
  const StoredRequest* const request = store_.find(id);
  // A file that is being attached counts, and one that is being downloaded does not.
  return request != nullptr && (request->state == State::kUnsent ||
                                (request->state == State::kIncomplete && !request->proof.empty()));
}

std::set<std::string> StoredRequests::unsent_urls() const {
  std::set<std::string> urls;
  for (const auto& [id, request] : store_.all())
    if (is_unsent(id)) urls.insert(request.url);
  return urls;
}

std::size_t StoredRequests::unsent_count() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      store_.all(), [this](const auto& one) { return is_unsent(one.first); }));
}

bool StoredRequests::has_unsent(const std::string& url) const {
  return std::ranges::any_of(store_.of(url),
                             [this](const auto* one) { return is_unsent(one->id); });
}

bool StoredRequests::has_deletion(const std::string& url) const {
  return std::ranges::any_of(store_.of(url), [](const StoredRequest* one) {
    return one->is_deletion() && one->state == State::kUnsent;
  });
}

Handle StoredRequests::mark_leaving(const std::string& url) {
  const auto mark = leaving_.insert(url);
  changed(url);
  return Handle(scope_.bind([this, url, mark] {
    leaving_.erase(mark);
    changed(url);
  }));
}

std::vector<RejectedEdit> StoredRequests::rejected() const {
  std::vector<RejectedEdit> all;
  for (const auto& [id, request] : store_.all())
    if (request.state == State::kRejected)
      all.push_back({.url = request.url,
                     .id = id,
                     .why = *request.rejection,
                     .time_ms = request.rejected_ms,
                     .kind = request.is_deletion() ? RejectedEdit::Kind::kDeletion
                                                   : RejectedEdit::Kind::kFile,
                     .file = request.file});
  return all;
}

void StoredRequests::add(StoredRequest request, Finished done) {
  request.state = State::kUnsent;
  const std::string url = request.url;
  const std::uint64_t id = store_.put(std::move(request));
  saving_.insert(id);
  changed(url);
  store_.save(scope_.bind([this, id, url, done = std::move(done)](const Result<void>& saved) {
    saving_.erase(id);
    saved.ok() ? changed(url) : cancel(id);
    done(saved);
  }));
}

bool StoredRequests::resume(const std::string& url, std::uint64_t id) {
  const StoredRequest* const found = store_.find(id);
  if (found == nullptr || found->url != url || found->state != State::kRejected) return false;
  StoredRequest request = *found;
  request.state = State::kUnsent;
  request.rejection.reset();
  request.awaits_creation = false;
  // A file goes to the object that has the URL now.
  if (!request.is_deletion()) request.target = {};
  store_.put(std::move(request));
  if (has_deletion(url)) ports_.copies.shelve(url, deleted_error(url));
  changed(url);
  return true;
}

bool StoredRequests::discard(const std::string& url, std::uint64_t id) {
  const StoredRequest* const found = store_.find(id);
  if (found == nullptr || found->url != url || found->state != State::kRejected) return false;
  cancel(id);
  return true;
}

void StoredRequests::cancel(std::uint64_t id) {
  const StoredRequest* const found = store_.find(id);
  if (found == nullptr) return;
  const std::string url = found->url;
  attempts_.erase(id);
  store_.remove(id);
  changed(url);
}

void StoredRequests::cancel_if(const std::string& url,
                               FunctionRef<bool(const StoredRequest&)> is_meant) {
  for (const StoredRequest* const request : store_.of(url))
    if (is_meant(*request)) cancel(request->id);
}

void StoredRequests::changed(const std::string& url) {
  hooks_.on_changed(url);
  ports_.status.note_write();
  send_later();
}

// ---- waits ----

void StoredRequests::flush(Finished done) {
  Flush flush{{}, std::move(done)};
  for (const auto& [id, request] : store_.all())
    if (is_unsent(id)) flush.ids.push_back(id);
  if (flush.ids.empty()) return flush.done({});
  flushes_.push_back(std::move(flush));
  send_later();
}

void StoredRequests::await_deletion(const std::string& url, std::function<void()> done) {
  const auto is_paused = [this](const StoredRequest* one) {
    return attempts_.contains(one->id) && attempts_.at(one->id).pause;
  };
  const bool is_on_its_way =
      has_deletion(url) && ports_.context.up() && std::ranges::none_of(store_.of(url), is_paused);
  if (!is_on_its_way && !leaving_.contains(url)) return done();
  deletion_waits_.emplace(url, std::move(done));
}

void StoredRequests::finish_waits() {
  const auto is_awaited = [this](std::uint64_t id) {
    if (!is_unsent(id)) return false;
    const auto replica = ports_.copies.replica(store_.find(id)->url);
    return replica == nullptr || replica->confirmed() || !replica->resolver().held();
  };
  for (Flush& flush : std::exchange(flushes_, {})) {
    while (!flush.ids.empty() && !is_awaited(flush.ids.back())) flush.ids.pop_back();
    flush.ids.empty() ? flush.done({}) : flushes_.push_back(std::move(flush));
  }
  for (auto& [url, done] : std::exchange(deletion_waits_, {})) await_deletion(url, std::move(done));
}

void StoredRequests::fail_waits(const Error& why) {
  for (const Flush& flush : std::exchange(flushes_, {})) flush.done(why);
  for (const auto& [url, done] : std::exchange(deletion_waits_, {})) done();
}

void StoredRequests::close(const Error& why) {
  scope_.close();
  attempts_.clear();
  fail_waits(why);
}

// ---- copies ----

void StoredRequests::on_up() {
  std::erase_if(attempts_, [](const auto& attempt) { return attempt.second.number == 0; });
  if (!store_.all().empty()) send_later();
}

void StoredRequests::on_settled(const Replica& replica) {
  if (store_.all().empty()) return;
  for (const StoredRequest* const found : store_.of(replica.url())) {
    if (!is_unsent(found->id)) continue;
    send_later();
    if (!found->awaits_creation || !replica.confirmed() || replica.incarnation().empty()) continue;
    StoredRequest request = *found;
    request.awaits_creation = false;
    request.target.base = bus::base_of(replica.incarnation());
    store_.put(std::move(request));
  }
}

void StoredRequests::on_ended(const Replica& replica) {
  if (replica.awaits_upgrade()) return;
  const std::string& url = replica.url();
  cancel_if(url, [](const StoredRequest& one) { return one.state == State::kKept; });
  // A request with a target finds out itself whether its object is still there.
  for (const StoredRequest* const request : store_.of(url))
    if (request->awaits_creation && request->state == State::kUnsent && !leaving_.contains(url))
      reject(*request, *replica.ended());
}

void StoredRequests::on_renamed(const std::string& from, const std::string& to) {
  for (const StoredRequest* const found : store_.of(from)) {
    if (!found->awaits_creation) continue;
    StoredRequest request = *found;
    request.url = to;
    store_.put(std::move(request));
  }
  changed(to);
}

// ---- sending ----

bool StoredRequests::must_wait(const StoredRequest& request) const {
  if (request.is_deletion()) return false;
  const auto replica = ports_.copies.replica(request.url);
  return is_leaving(request.url) || (replica != nullptr && !replica->ended() &&
                                     (!replica->confirmed() || request.awaits_creation));
}

void StoredRequests::send_later() {
  if (std::exchange(is_send_posted_, true)) return;
  ports_.context.executor().post(scope_.bind([this] {
    is_send_posted_ = false;
    send_next();
    finish_waits();
  }));
}

void StoredRequests::send_next() {
  if (!ports_.context.up()) return;
  std::size_t uploads = 0;
  std::size_t deletions = 0;
  const auto count_of = [&](const StoredRequest& request) -> std::size_t& {
    return request.is_deletion() ? deletions : uploads;
  };
  for (const auto& [id, attempt] : attempts_)
    if (attempt.number != 0) ++count_of(*store_.find(id));
  for (const auto& [id, request] : store_.all()) {
    const std::size_t most =
        request.is_deletion() ? tuning::kStoredDeletionsAtOnce : tuning::kStoredUploadsAtOnce;
    const auto attempt = attempts_.find(id);
    if (request.state != State::kUnsent || count_of(request) >= most || saving_.contains(id) ||
        (attempt != attempts_.end() && (attempt->second.number != 0 || attempt->second.pause)) ||
        must_wait(request))
      continue;
    ++count_of(request);
    start(id);
  }
}

template <typename T, typename Next>
std::function<void(Result<T>)> StoredRequests::step(std::uint64_t id, Next next) {
  return scope_.bind([this, id, number = attempts_.at(id).number, next](Result<T> result) {
    const auto attempt = attempts_.find(id);
    if (attempt != attempts_.end() && attempt->second.number == number)
      next(StoredRequest(*store_.find(id)), std::move(result));
  });
}

void StoredRequests::start(std::uint64_t id) {
  attempts_[id].number = ++last_attempt_;
  ports_.context.request(
      bus::Describe{.url = store_.find(id)->url}, Repeat::kNo,
      step<Answer>(id, [this](const StoredRequest& request, Result<Answer> answer) {
        described(request, expect<bus::ValueReply>(std::move(answer)));
      }));
}

void StoredRequests::described(const StoredRequest& request, const Result<bus::ValueReply>& about) {
  if (!about.ok()) return failed(request, about.error());
  const bool is_there = is_target(request.target, about->value);
  if (!request.is_deletion())
    return is_there ? upload(request)
                    : failed(request, {Code::kGone, "recreated",
                                       "another object has the URL " + request.url});
  if (!is_there) return deleted(request, true);
  ports_.context.request(
      bus::Delete{.url = request.url}, Repeat::kNo,
      step<Answer>(request.id, [this](const StoredRequest& sent, const Result<Answer>& answer) {
        answer.ok() ? deleted(sent, false) : failed(sent, answer.error());
      }));
}

void StoredRequests::upload(const StoredRequest& request) {
  bus::File attach = file_request(request, bus::file_op::kAttach);
  attach.size = size_of(request);
  attach.type = text_in(request.file, "type");
  attach.bytes = share(Bytes(request.proof));
  const auto answered = [this](const StoredRequest& sent, Result<Answer> answer) {
    const Result<bus::ValueReply> stored = expect<bus::ValueReply>(std::move(answer));
    if (!stored.ok()) return failed(sent, stored.error());
    if (flag_in(stored->value, "complete")) return uploaded(sent);
    upload_from(sent, static_cast<std::uint64_t>(number_in(stored->value, "size")));
  };
  ports_.context.request(std::move(attach), Repeat::kNo, step<Answer>(request.id, answered));
}

void StoredRequests::upload_from(const StoredRequest& request, std::uint64_t offset) {
  const bool is_last = offset >= size_of(request);
  const auto answered = [this, is_last, offset](const StoredRequest& sent,
                                                const Result<Answer>& answer) {
    if (!answer.ok()) return failed(sent, answer.error());
    is_last ? uploaded(sent) : upload_from(sent, offset + bus::kFilePartBytes);
  };
  if (is_last) {
    bus::File finish = file_request(request, bus::file_op::kFinish);
    finish.size = size_of(request);
    return ports_.context.request(std::move(finish), Repeat::kNo,
                                  step<Answer>(request.id, answered));
  }
  const auto loaded = [this, offset, answered](const StoredRequest& sent, Result<Bytes> part) {
    if (!part.ok()) return failed(sent, part.error());
    bus::File write = file_request(sent, bus::file_op::kWrite);
    write.offset = offset;
    write.bytes = share(*std::move(part));
    ports_.context.request(std::move(write), Repeat::kNo, step<Answer>(sent.id, answered));
  };
  store_.load_part(request, offset / bus::kFilePartBytes, step<Bytes>(request.id, loaded));
}

void StoredRequests::uploaded(const StoredRequest& request) {
  if (!request.keep || !ports_.copies.has_copy(request.url)) return cancel(request.id);
  attempts_.erase(request.id);
  store_.put({.id = request.id,
              .url = request.url,
              .state = State::kKept,
              .file = request.file,
              .parts = request.parts});
  changed(request.url);
}

void StoredRequests::deleted(const StoredRequest& request, bool is_spared) {
  const auto erased = [this, is_spared](const StoredRequest& sent, const Result<void>&) {
    cancel_if(sent.url,
              [](const StoredRequest& one) { return !one.is_deletion() && !one.rejection; });
    hooks_.on_deleted(sent.url, is_spared);
    cancel(sent.id);
  };
  if (!ports_.copies.is_closed(request.url)) return erased(request, {});
  ports_.copies.erase(request.url, step<void>(request.id, erased));
}

void StoredRequests::failed(const StoredRequest& request, const Error& why) {
  if (request.is_deletion() && is_absent(why)) return deleted(request, false);
  if (ports_.context.up() && !may_succeed_later(why) && !must_wait(request))
    return reject(request, why);
  Attempt& attempt = attempts_.at(request.id);
  attempt.number = 0;
  if (ports_.context.up())
    attempt.pause =
        ports_.context.executor().after(attempt.backoff.next(), [this, id = request.id] {
          attempts_.at(id).pause.reset();
          send_later();
        });
  send_later();
}

void StoredRequests::reject(StoredRequest request, const Error& why) {
  const std::string url = request.url;
  const Error error(why.code(),
                    why.reason() == bus::kNoGrant ? "not_found" : std::string(why.reason()),
                    why.message());
  const auto finish = [this, url, error](StoredRequest rejected, const Result<void>&) {
    attempts_.erase(rejected.id);
    rejected.state = State::kRejected;
    rejected.rejection = error;
    rejected.rejected_ms = ports_.context.wall_ms();
    store_.put(std::move(rejected));
    changed(url);
    ports_.context.executor().post(scope_.bind([this, url, error] {
      if (const auto& hook = ports_.options.hooks.on_rejected) hook(url, error);
    }));
  };
  // The copy returns with its edits, which a flush() then waits for.
  if (request.is_deletion() && ports_.copies.is_closed(url))
    return ports_.copies.load(url, step<void>(request.id, finish));
  finish(std::move(request), {});
}

}  // namespace syncline::sync
