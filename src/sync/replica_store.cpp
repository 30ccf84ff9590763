#include "sync/replica_store.hpp"

#include <utility>

#include "base/log.hpp"
#include "encoding/lib0.hpp"
#include "storage/contents.hpp"
#include "sync/damaged_copy.hpp"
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

void ReplicaStore::open(std::string identity, Visit visit, std::function<void(Result<void>)> done) {
  auto opening = std::make_shared<Opening>();
  opening->visit = std::move(visit);
  opening->done = std::move(done);
  read_owner(ports_.storage, scope_.bind([this, identity,
                                          opening](Result<std::optional<StoreOwner>> found) {
    if (!found.ok()) return opening->done(found.error());
    if (!*found) return write_owner({.identity = identity}, opening->done);
    owner_ = **found;
    if (owner_.identity != identity)
      return opening->done(Error(Code::kConflict, "other_identity",
                                 "the data file belongs to " + owner_.identity + ", not to " +
                                     identity + ": use that identity, or choose another file"));
    list_next(opening);
  }));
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
        if (entries->empty()) return opening->done({});
        std::vector<std::string> urls;
        for (auto entry = entries->rbegin(); entry != entries->rend(); ++entry)
          if (entry->object != kOwnerRecord) urls.push_back(entry->object);
        opening->after = entries->back().object;
        load_next(opening, std::move(urls));
      }));
}

/// Loads the last of `urls`, then the rest.
void ReplicaStore::load_next(std::shared_ptr<Opening> opening, std::vector<std::string> urls) {
  if (urls.empty()) return list_next(opening);
  std::string url = std::move(urls.back());
  urls.pop_back();
  ports_.storage.load(
      url, scope_.bind([this, opening, url, urls](Result<std::optional<storage::Stored>> stored) {
        if (stored.ok() && !stored->has_value())
          stored = storage::storage_error(
              "the data file lists this object but cannot find it; run `syncline check FILE`");
        Result<Kept> kept =
            stored.ok() ? read_kept(**stored, skips_settled_) : load_error(stored.error());
        if (!kept.ok()) {
          std::string message = url + ": " + kept.error().message();
          if (is_damaged_copy(stored)) message += "; " + remedy_for_damage(url);
          const Error error(kept.error().code(), std::string(kept.error().reason()), message);
          // A newer version wrote it: that one has to read all of it.
          if (error.code() == Code::kUnavailable) return opening->done(error);
          log::error("sync", error.message());
          damaged_.emplace(stored_name_of(ports_.hooks, url), error);
          return load_next(opening, urls);
        }
        share_schema(kept->facts, opening->schema);
        journals_[url] = std::make_shared<Journal>(ports_, url, *kept, **stored);
        opening->visit(url, *kept);
        load_next(opening, urls);
      }));
}

bool ReplicaStore::has_copy(const std::string& url) const {
  const auto found = journals_.find(url);
  return found != journals_.end() && found->second->has_copy();
}

std::vector<std::string> ReplicaStore::copies() const {
  std::vector<std::string> urls;
  for (const auto& [url, journal] : journals_)
    if (journal->has_copy()) urls.push_back(url);
  return urls;
}

const Error* ReplicaStore::damaged(const std::string& url) const {
  const auto found = damaged_.find(stored_name_of(ports_.hooks, url));
  return found == damaged_.end() ? nullptr : &found->second;
}

std::shared_ptr<Journal> ReplicaStore::journal(const std::string& url) {
  std::shared_ptr<Journal>& journal = journals_[url];
  if (journal) return journal;
  damaged_.erase(stored_name_of(ports_.hooks, url));  // It follows discard_damaged_copy().
  journal = std::make_shared<Journal>(ports_, url);
  return journal;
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

}  // namespace syncline::sync
