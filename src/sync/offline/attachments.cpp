#include "sync/offline/attachments.hpp"

#include <algorithm>
#include <utility>

#include "bus/files.hpp"
#include "bus/incarnation.hpp"
#include "sync/offline/row_fields.hpp"
#include "sync/status_watch.hpp"

namespace syncline::sync {
namespace {

using State = StoredRequest::State;

Error keep_needs_data() {
  return {Code::kMalformed, "keep needs a data file: set data, or remove keep"};
}

void report_progress(const Transfer& transfer, std::uint64_t bytes, std::uint64_t total) {
  if (transfer.on_progress) transfer.on_progress({bytes, std::max(bytes, total)});
}

}  // namespace

// ---- jobs ----

Attachments::Id Attachments::add(Transfer transfer) {
  jobs_.emplace(++last_id_, std::make_shared<Job>(Job{std::move(transfer)}));
  return last_id_;
}

Attachments::Job* Attachments::find(Id id) {
  const auto found = jobs_.find(id);
  return found == jobs_.end() ? nullptr : found->second.get();
}

template <typename Next>
Finished Attachments::then(Id id, Next next) {
  return scope_.bind([this, id, next](const Result<void>& result) {
    Job* const job = find(id);
    if (job == nullptr) return;
    if (!result.ok()) return end(id, result.error());
    if (job->request == 0 || job->is_finishing || store_.find(job->request) != nullptr)
      return next(*job);
    end(id, Error(Code::kGone, "the file's object was deleted or forgotten meanwhile"));
  });
}

void Attachments::end(Id id, Result<Value> result) {
  const auto ended = jobs_.extract(id);
  if (ended.empty()) return;
  const Job& job = *ended.mapped();
  if (job.download != 0) transfers_.cancel(job.download);
  if (job.is_storing && !result.ok()) requests_.cancel(job.request);
  job.transfer.done(std::move(result));
}

void Attachments::fail_later(Id id, const Error& why) {
  ports_.context.executor().post(scope_.bind([this, id, why] { end(id, why); }));
}

bool Attachments::cancel(Id id) {
  const Job* const job = find(id);
  if (job == nullptr || job->is_finishing) return false;
  end(id, Error(Code::kUnavailable, Withdrawal::kCancelled, "the transfer was cancelled"));
  return true;
}

void Attachments::close(const Error& why) {
  scope_.close();
  for (const auto& [id, job] : std::exchange(jobs_, {})) job->transfer.done(why);
}

// ---- attaching ----

Result<void> Attachments::check_attach(const Transfer& upload, bool keep) const {
  if (keep && !ports_.options.has_data_file()) return keep_needs_data();
  if (ports_.options.sha256 == nullptr)
    return Error(Code::kMalformed, "unsupported", "this syncer cannot attach files");
  SYNCLINE_TRY(bus::media_type(upload.type));
  const auto replica = ports_.copies.replica(upload.url);
  return replica != nullptr ? replica->may_write() : unsubscribed_error(upload.url);
}

Attachments::Id Attachments::attach(Transfer upload, bool keep) {
  const Id id = add(std::move(upload));
  Job& job = *find(id);
  if (const Result<void> allowed = check_attach(job.transfer, keep); !allowed.ok()) {
    fail_later(id, allowed.error());
    return id;
  }
  const Replica& replica = *ports_.copies.replica(job.transfer.url);
  job.digest.emplace(ports_.options.sha256);
  job.is_storing = true;
  job.request = store_.put({.url = job.transfer.url,
                            .file = Value::object(),
                            .proof = ports_.context.random().bytes(bus::kFileSaltBytes),
                            .keep = keep,
                            .awaits_creation = !replica.confirmed(),
                            .target = {std::string(bus::base_of(replica.incarnation()))}});
  ports_.status.note_write();
  ports_.context.executor().post(
      [next = then(id, [this, id](Job&) { store_next(id); })] { next({}); });
  return id;
}

void Attachments::store_next(Id id) {
  Job& job = *find(id);
  std::vector<Bytes> parts;
  bool is_last = false;
  while (!is_last && parts.size() < tuning::kStoredPartsAtOnce) {
    Result<Bytes> part = job.transfer.read(bus::kFilePartBytes);
    if (!part.ok()) return end(id, part.error());
    is_last = part->size() < bus::kFilePartBytes;
    if (part->empty()) break;
    job.digest->add(*part);
    job.bytes += part->size();
    parts.push_back(*std::move(part));
  }
  if (parts.empty()) return queue(id);
  store_.add_parts(job.request, std::move(parts),
                   then(id, [this, id, is_last](Job&) { is_last ? queue(id) : store_next(id); }));
}

void Attachments::queue(Id id) {
  Job& job = *find(id);
  StoredRequest request = *store_.find(job.request);
  if (request.awaits_creation && ports_.copies.replica(request.url) == nullptr)
    return end(id, unsubscribed_error(request.url));
  const std::string type = *bus::media_type(job.transfer.type);
  request.proof.insert(request.proof.end(), job.digest->value().begin(), job.digest->value().end());
  request.file =
      Value::object({{"file", bus::attached_file_id(ports_.options.sha256, request.proof, type)},
                     {"size", job.bytes},
                     {"type", type}});
  job.is_finishing = true;
  const Finished done = then(id, [this, id, file = request.file](Job&) { end(id, file); });
  requests_.add(std::move(request), done);
}

// ---- downloading ----

Attachments::Id Attachments::download(Transfer transfer, bool keep) {
  const Id id = add(std::move(transfer));
  Job& job = *find(id);
  const StoredRequest* const local = store_.find_file(job.transfer.url, job.transfer.file);
  if (keep && !ports_.options.has_data_file()) {
    fail_later(id, keep_needs_data());
  } else if (local != nullptr) {
    job.request = local->id;
    StoredRequest kept = *local;
    if (keep && !std::exchange(kept.keep, true)) store_.put(std::move(kept));
    ports_.context.executor().post(scope_.bind([this, id] { read_next(id); }));
  } else {
    job.is_storing = keep;
    if (keep) job.request = store_.put({.url = job.transfer.url, .file = Value::object()});
    fetch(id);
  }
  return id;
}

Attachments::Id Attachments::read_rejected(Transfer transfer, std::uint64_t request) {
  const StoredRequest* const found = store_.find(request);
  if (found != nullptr && found->state == State::kRejected && !found->is_deletion()) {
    transfer.url = found->url;
    transfer.file = text_in(found->file, "file");
    return download(std::move(transfer), false);
  }
  const Id id = add(std::move(transfer));
  fail_later(id,
             {Code::kNotFound, "there is no rejected file with the ID " + std::to_string(request)});
  return id;
}

void Attachments::read_next(Id id) {
  if (find(id) == nullptr) return;
  const StoredRequest* const request = store_.find(find(id)->request);
  // Its upload has ended meanwhile.
  if (request == nullptr) return fetch(id);
  if (find(id)->bytes >= static_cast<std::uint64_t>(number_in(request->file, "size")))
    return end(id, request->file);
  const auto loaded = [this, id,
                       size = number_in(request->file, "size")](const Result<Bytes>& part) {
    if (find(id) == nullptr) return;
    // The program's callback may end the job.
    const std::shared_ptr<Job> job = jobs_.at(id);
    const StoredRequest* const still = store_.find(job->request);
    if (!part.ok() && (still == nullptr || still->state == State::kKept)) return fetch(id);
    const Result<void> written = part.ok() ? job->transfer.write(*part) : part.error();
    if (!written.ok()) return end(id, written.error());
    job->bytes += part->size();
    report_progress(job->transfer, job->bytes, static_cast<std::uint64_t>(size));
    read_next(id);
  };
  store_.load_part(*request, find(id)->bytes / bus::kFilePartBytes, scope_.bind(loaded));
}

void Attachments::fetch(Id id) {
  Job& job = *find(id);
  Transfer transfer = job.transfer;
  // The device has served the first `job.bytes`.
  transfer.write = [this, id, skipped = job.bytes](ByteView part) mutable -> Result<void> {
    Job& writing = *find(id);
    if (skipped > 0) {
      skipped -= part.size();
      return {};
    }
    if (writing.is_storing && store_.find(writing.request) != nullptr) {
      ++writing.open_parts;
      store_.add_parts(writing.request, {Bytes(part.begin(), part.end())},
                       then(id, [this, id](Job& stored) {
                         --stored.open_parts;
                         finish_keeping(id);
                       }));
    }
    return writing.transfer.write(part);
  };
  transfer.done = scope_.bind([this, id](Result<Value> about) {
    Job* const fetched = find(id);
    if (fetched == nullptr) return;
    fetched->download = 0;
    if (!about.ok() || !fetched->is_storing) return end(id, std::move(about));
    fetched->about = *std::move(about);
    then(id, [this, id](Job&) { finish_keeping(id); })({});
  });
  job.download = transfers_.start(std::move(transfer));
}

void Attachments::finish_keeping(Id id) {
  Job& job = *find(id);
  if (job.open_parts > 0 || job.about.is_null()) return;
  StoredRequest request = *store_.find(job.request);
  // Another download has kept it meanwhile, or nothing would delete the bytes with a copy.
  if (store_.find_file(request.url, job.transfer.file) != nullptr ||
      !ports_.copies.has_copy(request.url)) {
    requests_.cancel(job.request);
    return end(id, job.about);
  }
  request.state = State::kKept;
  request.file = job.about;
  store_.put(std::move(request));
  job.is_finishing = true;
  store_.save(then(id, [this, id](Job& saved) { end(id, saved.about); }));
}

// ---- deleting ----

void Attachments::forget(const std::string& url, const std::string& file, Finished done) {
  if (const StoredRequest* const found = store_.find_file(url, file)) {
    StoredRequest request = *found;
    request.keep = false;
    request.state == State::kKept ? requests_.cancel(request.id) : void(store_.put(request));
  }
  store_.save(std::move(done));
}

void Attachments::remove(const std::string& url, const std::string& file, Finished done) {
  const StoredRequest* const found = store_.find_file(url, file);
  const bool is_unsent = found != nullptr && found->state == State::kUnsent;
  if (is_unsent) requests_.cancel(found->id);
  transfers_.remove(url, file,
                    [this, alive = scope_.watch(), url, file, is_unsent,
                     done = std::move(done)](const Result<void>& removed) {
                      // The hub has an unsent file only if its last answer was lost.
                      if (alive.expired() || (!removed.ok() && !is_unsent)) return done(removed);
                      const bool is_local = is_unsent || store_.find_file(url, file) != nullptr;
                      is_local ? forget(url, file, done) : done({});
                    });
}

}  // namespace syncline::sync
