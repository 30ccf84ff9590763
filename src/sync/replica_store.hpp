// ReplicaStore: a syncer's data file: whose it is, which objects are kept in it, and their
// journals.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/callback_scope.hpp"
#include "sync/copy_index.hpp"
#include "sync/queue/journal.hpp"

namespace syncline::sync {

/// Names the record that says whose the storage is. No object has it: their URLs have an authority.
inline constexpr const char* kOwnerRecord = "syncline:replicas";
/// The format of that record in an encrypted file.
inline constexpr std::uint64_t kEncryptedStoreFormat = 2;
/// Its format if it has a subject. This is the newest one.
inline constexpr std::uint64_t kSubjectStoreFormat = 3;

struct StoreOwner {
  std::string identity;
  /// The subject_of() the last token that a hub has accepted for it, or empty.
  std::string subject = {};
};

/// The user that a storage belongs to; nullopt for one that holds nothing yet. Error:
/// {kConflict, "other_use"} for one that holds the objects of a host instead of replicas;
/// {kConflict, "wrong_key"} for an encrypted one.
void read_owner(storage::Storage& storage,
                std::function<void(Result<std::optional<StoreOwner>>)> done);

/// Identity. Thread: the executor.
class ReplicaStore {
 public:
  /// With `is_on_demand`, open() skips the copies that the file's index lists as resting, gives a
  /// file without an index one, and reads as read_kept() does with `skips_settled`.
  explicit ReplicaStore(const JournalPorts& ports, bool is_on_demand = false)
      : index_(std::make_shared<CopyIndex>(ports.storage)),
        ports_{ports.executor, ports.clock, *index_, ports.hooks},
        is_on_demand_(is_on_demand) {
    if (is_on_demand) may_rest_ = [](const std::string&) { return true; };
  }
  /// Updates the index.
  ~ReplicaStore();

  using Visit = std::function<void(const std::string& url, const Kept& kept)>;
  using Prepare = std::function<void(std::function<void(Result<void>)> next)>;
  /// Shows `visit` everything that is kept, but for what is damaged(), and makes the storage
  /// `identity`'s if it has no owner. Errors: {kConflict, "other_identity" or "other_use"}, and
  /// whatever concerns the whole storage. Call once; `done` comes in a later turn. `prepare` may be
  /// null, or runs before the first visit, once the file is known to be that identity's.
  void open(std::string identity, Visit visit, std::function<void(Result<void>)> done,
            Prepare prepare = nullptr);

  /// Gives the file an index in any case, and lets open() skip the resting copies that `may_rest`.
  void use_index(std::function<bool(const std::string& url)> may_rest) {
    if (!may_rest_) may_rest_ = std::move(may_rest);
  }

  /// Whether a copy of the object is stored, and the sorted URLs of all such objects.
  bool has_copy(const std::string& url) const;
  std::vector<std::string> copies() const;
  /// Reads a copy, in a later turn. It may turn out to be damaged(). REQUIRES: has_copy(), and one
  /// call at a time for each URL.
  void load(const std::string& url, std::function<void(Result<Kept>)> done);
  /// The storage, for writes that bypass the journals.
  storage::Storage& storage() { return *index_; }

  /// Stores the owner's subject, unless it is empty. If that fails, the next call tries again.
  void note_subject(const std::string& subject);

  /// Why what is kept of an object could not be read; nullptr where it could.
  const Error* damaged(const std::string& url) const;

  /// The object's journal, begun where there is none.
  /// REQUIRES: !damaged(), or discard_damaged_copy() has just ended; a stored copy has been read.
  std::shared_ptr<Journal> journal(const std::string& url);

  /// Calls `done` once everything written so far, for any object, would survive power loss; or with
  /// the error that keeps it from being stored now.
  void saved(std::function<void(Result<void>)> done);
  /// The same for one object.
  void saved(const std::string& url, std::function<void(Result<void>)> done);
  /// Returns Journal::seq(), or 0 if the object has not been read.
  std::uint64_t seq_of(const std::string& url) const;

 private:
  struct Opening {
    std::string after;
    /// Whether the index names all objects that have to be read.
    bool is_indexed = false;
    Visit visit;
    std::function<void(Result<void>)> done;
  };
  void write_owner(const StoreOwner& owner, std::function<void(Result<void>)> done);
  void read_index(const std::shared_ptr<Opening>& opening);
  void list_next(std::shared_ptr<Opening> opening);
  void load_next(std::shared_ptr<Opening> opening, std::vector<std::string> urls);
  void finish(const Opening& opening);
  void create_index_if_wanted();
  /// Gives a loaded object its journal, or notes its damage.
  Result<Kept> adopt(const std::string& url, Result<std::optional<storage::Stored>> stored,
                     bool skips_settled);
  const std::shared_ptr<Journal>& add(std::unique_ptr<Journal> journal);
  void index(const Journal& journal);

  const std::shared_ptr<CopyIndex> index_;
  const JournalPorts ports_;
  const bool is_on_demand_;
  /// Null unless the file is to have an index.
  std::function<bool(const std::string& url)> may_rest_;
  bool is_open_ = false;
  /// That of the last loaded object with one.
  std::shared_ptr<const Value> schema_;
  /// As it is stored.
  StoreOwner owner_;
  std::map<std::string, std::shared_ptr<Journal>> journals_;
  std::map<std::string, Error> damaged_;
  /// Storage callbacks hold a weak one.
  CallbackScope scope_;
};

}  // namespace syncline::sync
