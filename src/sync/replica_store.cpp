#include "sync/replica_store.hpp"

#include <algorithm>
#include <utility>

#include "base/check.hpp"
#include "base/log.hpp"
#include "encoding/lib0.hpp"
#include "storage/contents.hpp"
#include "sync/copies/damaged_copy.hpp"
#include "sync/offline/record_table.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

constexpr std::uint64_t kStoreFormat = 1;

Bytes encode_owner(const StoreOwner& owner) {
  encoding::Writer writer;
  writer.var_uint(owner.subject.empty() ? kStoreFormat : kSubjectStoreFormat);
  writer.var_string(owner.identity);
  if (!owner.subject.empty()) writer.var_string(owner.subject);
  return writer.take();
}

Result<StoreOwner> decode_owner(ByteView bytes) {
  encoding::Reader reader(bytes);
  const std::uint64_t format = reader.var_uint();
  StoreOwner owner{.identity = std::string(reader.var_string())};
  if (format == kSubjectStoreFormat) owner.subject = reader.var_string();
  if (!reader.failed() && format == kEncryptedStoreFormat)
    return Error(Code::kConflict, "wrong_key",
                 "the data file is encrypted: give its key in data_key or --data-key-file");
  if (!reader.failed() && format > kSubjectStoreFormat)
    return Error(Code::kUnavailable,
                 "the data was written by a newer version of Syncline: run that version");
  if (reader.failed() || !reader.at_end())
    return Error(Code::kInternal, "storage",
                 "the data file is damaged: its identity cannot be read");
  return owner;
}

/// Programs know damage in a data file by the reason "storage".
Error load_error(const Error& error) {
  return error.reason() == storage::kDamaged ? storage::storage_error(error.message()) : error;
}

/// Lets neighbouring objects share an equal schema, since each journal holds its own.
void share_schema(Facts& facts, std::shared_ptr<const Value>& last) {
  if (!facts.schema) return;
  if (!last || *last != *facts.schema) last = facts.schema;
  facts.schema = last;
}

/// An encrypted object with damaged metadata is known only by this name.
std::string stored_name_of(const StorageHooks& hooks, const std::string& url) {
  return hooks.stored_name ? hooks.stored_name(url) : url;
}

}  // namespace

void read_owner(storage::Storage& storage,
                std::function<void(Result<std::optional<StoreOwner>>)> done) {
  storage.load(kOwnerRecord, [&storage, done = std::move(done)](
                                 Result<std::optional<storage::Stored>> stored) {
    if (!stored.ok()) return done(load_error(stored.error()));
    if (stored->has_value()) {
      Result<StoreOwner> owner = decode_owner((*stored)->head);
      if (!owner.ok()) return done(owner.error());
      return done(std::optional(std::move(*owner)));
    }
    storage.list("", "", 1, [done](const Result<std::vector<storage::ListEntry>>& entries) {
      if (!entries.ok()) return done(entries.error());
      if (entries->empty()) return done(std::optional<StoreOwner>());
      done(Error(Code::kConflict, "other_use",
                 "the data file belongs to a hub or a hosting syncer, so a client cannot use it: "
                 "choose another file"));
    });
  });
}

ReplicaStore::~ReplicaStore() {
  if (is_open_) create_index_if_wanted();
  if (!index_->is_stored()) return;
  for (const auto& [url, journal] : journals_) index(*journal);
  index_->write();
}

void ReplicaStore::open(std::string identity, Visit visit, std::function<void(Result<void>)> done,
                        Prepare prepare) {
  auto opening = std::make_shared<Opening>();
  opening->visit = std::move(visit);
  opening->done = std::move(done);
  read_owner(ports_.storage, scope_.bind([this, identity, prepare = std::move(prepare),
                                          opening](Result<std::optional<StoreOwner>> found) {
    if (!found.ok()) return opening->done(found.error());
    if (!*found)
      return write_owner({.identity = identity}, [this, opening](const Result<void>& written) {
        written.ok() ? finish(*opening) : opening->done(written);
      });
    owner_ = **found;
    if (owner_.identity != identity)
      return opening->done(Error(Code::kConflict, "other_identity",
                                 "the data file belongs to " + owner_.identity + ", not to " +
                                     identity + ": use that identity, or choose another file"));
    if (!prepare) return read_index(opening);
    prepare(scope_.bind([this, opening](const Result<void>& prepared) {
      prepared.ok() ? read_index(opening) : opening->done(prepared);
    }));
  }));
}

void ReplicaStore::read_index(const std::shared_ptr<Opening>& opening) {
  index_->read([this, opening](const Result<void>& read) {
    if (!read.ok()) return opening->done(read);
    opening->is_indexed = may_rest_ && index_->is_stored();
    if (!opening->is_indexed) return list_next(opening);
    std::vector<std::string> urls = index_->urls(CopyIndex::State::kActive);
    for (std::string& url : index_->urls(CopyIndex::State::kResting))
      if (!may_rest_(url)) urls.push_back(std::move(url));
    load_next(opening, std::move(urls));
  });
}

void ReplicaStore::finish(const Opening& opening) {
  is_open_ = true;
  create_index_if_wanted();
  index_->write();
  opening.done({});
}

void ReplicaStore::create_index_if_wanted() {
  // The URL of a damaged object may be unknown, and each start must report it.
  if (may_rest_ && !index_->is_stored() && damaged_.empty()) index_->create();
}

void ReplicaStore::note_subject(const std::string& subject) {
  if (!subject.empty() && subject != owner_.subject)
    write_owner({.identity = owner_.identity, .subject = subject}, [](const Result<void>&) {});
}

void ReplicaStore::write_owner(const StoreOwner& owner, std::function<void(Result<void>)> done) {
  storage::Record record{.object = kOwnerRecord,
                         .seq = 0,
                         .kind = storage::RecordKind::kHead,
                         .author = {},
                         .time_ms = ports_.clock.wall_ms(),
                         .bytes = encode_owner(owner)};
  ports_.storage.append(
      {std::move(record)},
      scope_.bind([this, owner, done = std::move(done)](const Result<storage::Ticket>& written) {
        if (!written.ok()) return done(written.error());
        owner_ = owner;
        done({});
      }));
  if (ports_.hooks.hurry) ports_.hooks.hurry();
}

void ReplicaStore::list_next(std::shared_ptr<Opening> opening) {
  ports_.storage.list(
      "", opening->after, tuning::kStoredListed,
      scope_.bind([this, opening](const Result<std::vector<storage::ListEntry>>& entries) {
        if (!entries.ok()) return opening->done(entries.error());
        if (entries->empty()) return finish(*opening);
        std::vector<std::string> urls;
        for (auto entry = entries->rbegin(); entry != entries->rend(); ++entry)
          if (!is_own_key(entry->object)) urls.push_back(entry->object);
        opening->after = entries->back().object;
        load_next(opening, std::move(urls));
      }));
}

/// Loads the last of `urls`, then the rest.
void ReplicaStore::load_next(std::shared_ptr<Opening> opening, std::vector<std::string> urls) {
  if (urls.empty()) return opening->is_indexed ? finish(*opening) : list_next(opening);
  const std::string url = std::move(urls.back());
  urls.pop_back();
  auto loaded = [this, opening, url,
                 urls = std::move(urls)](Result<std::optional<storage::Stored>> stored) mutable {
    const Result<Kept> kept = adopt(url, std::move(stored), is_on_demand_);
    // A newer version wrote it: that one has to read all of it.
    if (!kept.ok() && kept.error().code() == Code::kUnavailable) return opening->done(kept.error());
    if (kept.ok()) opening->visit(url, *kept);
    load_next(opening, std::move(urls));
  };
  ports_.storage.load(url, scope_.bind(std::move(loaded)));
}

Result<Kept> ReplicaStore::adopt(const std::string& url,
                                 Result<std::optional<storage::Stored>> stored,
                                 bool skips_settled) {
  if (stored.ok() && !stored->has_value())
    stored = storage::storage_error(
        "the data file lists this object but cannot find it; run `syncline check FILE`");
  Result<Kept> kept = stored.ok() ? read_kept(**stored, skips_settled) : load_error(stored.error());
  if (!kept.ok()) {
    std::string message = url + ": " + kept.error().message();
    if (is_damaged_copy(stored)) message += "; " + remedy_for_damage(url);
    Error error(kept.error().code(), std::string(kept.error().reason()), message);
    if (error.code() != Code::kUnavailable) log::error("sync", error.message());
    damaged_.emplace(stored_name_of(ports_.hooks, url), error);
    if (index_->is_resting(url)) index_->set(url, CopyIndex::State::kActive);
    return error;
  }
  share_schema(kept->facts, schema_);
  index(*add(std::make_unique<Journal>(ports_, url, *kept, **stored)));
  return kept;
}

const std::shared_ptr<Journal>& ReplicaStore::add(std::unique_ptr<Journal> journal) {
  std::shared_ptr<Journal>& added = journals_[journal->url()];
  // A pending task can hold a journal for longer than the store lives, and that writes to the
  // index.
  added.reset(journal.release(), [index = index_](const Journal* ended) { delete ended; });
  return added;
}

void ReplicaStore::index(const Journal& journal) {
  // A discarded object of an encrypted file may have only its stored name.
  if (journal.url().find("://") == std::string::npos) return;
  using enum CopyIndex::State;
  index_->set(journal.url(), !journal.is_at_rest() ? kActive
                             : journal.has_copy()  ? kResting
                                                   : kAbsent);
}

void ReplicaStore::load(const std::string& url, std::function<void(Result<Kept>)> done) {
  if (const auto found = journals_.find(url); found != journals_.end())
    return found->second->recall([url, done = std::move(done)](Result<Kept> kept) {
      done(kept.ok() ? std::move(kept)
                     : storage::storage_error(url + ": " + kept.error().message()));
    });
  auto loaded = [this, url, done = std::move(done)](Result<std::optional<storage::Stored>> stored) {
    // The next attempt may be able to read the disk.
    if (!stored.ok() && !is_damaged_copy(stored)) return done(stored.error());
    done(adopt(url, std::move(stored), false));
  };
  ports_.storage.load(url, scope_.bind(std::move(loaded)));
}

bool ReplicaStore::has_copy(const std::string& url) const {
  const auto found = journals_.find(url);
  return found != journals_.end() ? found->second->has_copy() : index_->is_resting(url);
}

std::vector<std::string> ReplicaStore::copies() const {
  std::vector<std::string> urls = index_->urls(CopyIndex::State::kResting);
  std::erase_if(urls, [this](const std::string& url) { return journals_.contains(url); });
  for (const auto& [url, journal] : journals_)
    if (journal->has_copy()) urls.push_back(url);
  std::ranges::sort(urls);
  return urls;
}

const Error* ReplicaStore::damaged(const std::string& url) const {
  const auto found = damaged_.find(stored_name_of(ports_.hooks, url));
  return found == damaged_.end() ? nullptr : &found->second;
}

std::shared_ptr<Journal> ReplicaStore::journal(const std::string& url) {
  if (const auto found = journals_.find(url); found != journals_.end()) return found->second;
  SYNCLINE_CHECK(!index_->is_resting(url), "a journal is begun over a copy that was not read");
  damaged_.erase(stored_name_of(ports_.hooks, url));  // It follows discard_damaged_copy().
  return add(std::make_unique<Journal>(ports_, url));
}

void ReplicaStore::saved(std::function<void(Result<void>)> done) {
  // Counts the journals that are not done; the last one to go calls back.
  const auto failure = std::make_shared<std::optional<Error>>();
  const std::shared_ptr<void> barrier(
      nullptr,
      [failure, done = std::move(done), weak = scope_.watch(), &executor = ports_.executor](void*) {
        executor.post([failure, done, weak] {
          if (!weak.expired()) done(*failure ? Result<void>(**failure) : Result<void>());
        });
      });
  for (const auto& [url, journal] : journals_) {
    if (journal->is_saved()) continue;
    journal->saved([failure, barrier](const Result<void>& saved) {
      if (!saved.ok()) *failure = saved.error();
    });
  }
}

void ReplicaStore::saved(const std::string& url, std::function<void(Result<void>)> done) {
  // In a turn of its own, since the callback may write to the journal that reports a failure.
  std::function<void(Result<void>)> report =
      scope_.bind([this, done = std::move(done)](const Result<void>& result) {
        ports_.executor.post(scope_.bind([done, result] { done(result); }));
      });
  const auto found = journals_.find(url);
  found != journals_.end() && !found->second->is_saved() ? found->second->saved(std::move(report))
                                                         : report({});
}

std::uint64_t ReplicaStore::seq_of(const std::string& url) const {
  const auto found = journals_.find(url);
  return found == journals_.end() ? 0 : found->second->seq();
}

}  // namespace syncline::sync
