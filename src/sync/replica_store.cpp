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

Bytes encode_owner(const std::string& identity) {
  encoding::Writer writer;
  writer.var_uint(kStoreFormat);
  writer.var_string(identity);
  return writer.take();
}

Result<std::string> decode_owner(ByteView bytes) {
  encoding::Reader reader(bytes);
  const std::uint64_t format = reader.var_uint();
  std::string identity(reader.var_string());
  if (!reader.failed() && format == kEncryptedStoreFormat)
    return Error(Code::kConflict, "wrong_key",
                 "the data file is encrypted: give its key in data_key or --data-key-file");
  if (!reader.failed() && format > kStoreFormat)
    return Error(Code::kUnavailable,
                 "the data was written by a newer version of Syncline: run that version");
  if (reader.failed() || !reader.at_end())
    return Error(Code::kInternal, "storage",
                 "the data file is damaged: its identity cannot be read");
  return identity;
}

/// Programs know damage in a data file by the reason "storage".
Error load_error(const Error& error) {
  return error.reason() == storage::kDamaged ? storage::storage_error(error.message()) : error;
}

/// An encrypted object with damaged metadata is known only by this name.
std::string stored_name_of(const StorageHooks& hooks, const std::string& url) {
  return hooks.stored_name ? hooks.stored_name(url) : url;
}

}  // namespace

void read_identity(storage::Storage& storage,
                   std::function<void(Result<std::optional<std::string>>)> done) {
  storage.load(kOwnerRecord, [&storage, done = std::move(done)](
                                 Result<std::optional<storage::Stored>> stored) {
    if (!stored.ok()) return done(load_error(stored.error()));
    if (stored->has_value()) {
      Result<std::string> identity = decode_owner((*stored)->head);
      if (!identity.ok()) return done(identity.error());
      return done(std::optional(std::move(*identity)));
    }
    storage.list("", "", 1, [done](const Result<std::vector<storage::ListEntry>>& entries) {
      if (!entries.ok()) return done(entries.error());
      if (entries->empty()) return done(std::optional<std::string>());
      done(Error(Code::kConflict, "other_use",
                 "the data file belongs to a hub or a hosting syncer, so a client cannot use it: "
                 "choose another file"));
    });
  });
}

void ReplicaStore::open(std::string identity, std::function<void(Result<Objects>)> done) {
  auto opening = std::make_shared<Opening>();
  opening->done = std::move(done);
  read_identity(ports_.storage, scope_.bind([this, identity,
                                             opening](Result<std::optional<std::string>> found) {
    if (!found.ok()) return opening->done(found.error());
    if (!*found) return claim(identity, opening);
    if (**found != identity)
      return opening->done(Error(Code::kConflict, "other_identity",
                                 "the data file belongs to " + **found + ", not to " + identity +
                                     ": use that identity, or choose another file"));
    list_next(opening);
  }));
}

void ReplicaStore::claim(const std::string& identity, std::shared_ptr<Opening> opening) {
  storage::Record owner{.object = kOwnerRecord,
                        .seq = 0,
                        .kind = storage::RecordKind::kHead,
                        .author = {},
                        .time_ms = ports_.clock.wall_ms(),
                        .bytes = encode_owner(identity)};
  ports_.storage.append({std::move(owner)},
                        scope_.bind([opening](const Result<storage::Ticket>& claimed) {
                          if (!claimed.ok()) return opening->done(claimed.error());
                          opening->done(Objects());
                        }));
  if (ports_.hooks.hurry) ports_.hooks.hurry();
}

void ReplicaStore::list_next(std::shared_ptr<Opening> opening) {
  ports_.storage.list(
      "", opening->after, tuning::kStoredListed,
      scope_.bind([this, opening](const Result<std::vector<storage::ListEntry>>& entries) {
        if (!entries.ok()) return opening->done(entries.error());
        if (entries->empty()) return opening->done(std::move(opening->objects));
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
        Result<Kept> kept = stored.ok() ? read_kept(**stored) : load_error(stored.error());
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
        journals_[url] = std::make_shared<Journal>(ports_, url, *kept, **stored);
        opening->objects.emplace_back(url, std::move(*kept));
        load_next(opening, urls);
      }));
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
