// Ledger: the entries of one object, and which of them make up its state.
//
// A data entry *counts* if it lies within its log's limit (Membership::limit), or if a revocation
// or a counting entry names it. It is *applied* once it counts, its key is known, and its parents
// are applied or covered by a checkpoint. Both depend only on the set of entries, so peers with the
// same entries have the same state. A ledger does no cryptography and no I/O.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "peer/object/pruning.hpp"

namespace syncline::peer {

/// The logs whose length has changed.
struct LogChanges {
  std::vector<Position> grown;
  std::vector<Position> cut;
};

/// Movable. After add(), add_key() or drop(), only those, find() and membership() may be called
/// until settle().
class Ledger {
 public:
  /// While `holder` cannot write, the ledger keeps a reserve (see find_reserve()). A writer needs
  /// none, since it keeps a checkpoint in force by naming it. A co-owner keeps one, in order to
  /// tell its rejected edits from the rest of its void checkpoint.
  explicit Ledger(const PublicKey& founder, std::optional<PublicKey> holder = std::nullopt,
                  std::string url = {})
      : membership_(founder, std::move(url)), holder_(holder) {}
  Ledger(Ledger&&) = default;
  Ledger& operator=(Ledger&&) = default;

  /// Ignores an entry that is here already. REQUIRES: it is authentic, and of this object or its
  /// household.
  void add(Entry entry);
  /// Declares that payloads under `key` can be read.
  void add_key(KeyId key);
  /// See Membership::keep_after_deletion(). REQUIRES: the next entry is the deletion.
  void keep_after_deletion(std::map<LogId, Sequence> sent) {
    membership_.keep_after_deletion(std::move(sent));
  }
  /// Removes a data entry or checkpoint that does not count.
  void drop(const Hash& hash);
  /// Remembers an outdated checkpoint that was not added, so that it is not requested again.
  void ignore(const Hash& hash);
  /// Evaluates all entries again if that is needed, and prunes those that a checkpoint covers.
  void settle();

  const Membership& membership() const { return membership_; }
  /// Null if the entry is not held. Entries stay in place until settle().
  const Entry* find(const Hash& hash) const;
  /// Returns one of the entries at `position`, or null.
  const Entry* find(const Position& position) const;
  /// True if the entry is held, covered or ignored.
  bool knows(const Hash& hash) const {
    return nodes_.contains(hash) || coverage_.covers(hash) || ignored_.contains(hash);
  }
  /// Whether to request a control entry. An outdated checkpoint may cover a missing entry.
  bool lacks(const Hash& control) const {
    return missing_.empty() ? !knows(control) : !nodes_.contains(control);
  }
  /// Whether a data entry or checkpoint would count if it were added.
  bool would_count(const Entry& entry) const;
  /// Whether a checkpoint holds the content at the entry's position.
  bool is_passed(const Data& data) const { return peer::is_passed(data, coverage_, membership_); }
  /// True if the successor of a data entry is held, which proves that the entry is authentic.
  bool has_successor(const Entry& entry) const;

  /// The number of entries, from the first, that are pruned or held within the log's limit.
  Sequence length(const LogId& log) const;
  std::vector<LogId> logs() const;
  const std::set<Hash>& controls() const { return controls_; }
  /// The counting data entries that are not named.
  const std::set<Hash>& tips() const { return tips_; }
  /// The entries that count because they are named, but are not here.
  const std::set<Hash>& missing() const { return missing_; }
  /// All held entries, control entries first, and then the reserve.
  std::vector<const Entry*> entries() const;
  std::size_t bytes() const { return bytes_; }
  std::size_t data_entries() const { return nodes_.size() - controls_.size(); }
  std::size_t data_bytes() const { return data_bytes_; }
  std::size_t checkpoint_bytes() const;
  /// The held data entries of `author` that do not count, each log in order. Before them come the
  /// void checkpoints that have replaced such entries.
  std::vector<const Entry*> uncounted(const PublicKey& author) const;

  /// The applied entries that no applied entry names.
  const std::set<Hash>& frontier() const { return frontier_; }
  /// The applied entries in an order that depends only on their set: the checkpoints, then always
  /// the entry with the lowest hash among those whose parents are done.
  std::vector<const Entry*> applied() const;
  /// The content of a checkpoint of the current state, without its key. It takes over the earlier
  /// fingerprints unless there are more than `fingerprints_max`.
  Checkpoint summarize(std::size_t fingerprints_max) const;
  /// True if an entry continues a log whose last entry the checkpoints have forgotten. Peers of
  /// version 0.2 cannot apply it until a checkpoint covers it.
  bool has_unlinked() const { return has_unlinked_; }
  /// The revoked grants under which entries beyond the cut are applied, by member.
  std::map<PublicKey, std::vector<Hash>> kept_beyond_cuts() const;
  /// A revocation of `grants` that keeps all applied entries and all valid control entries.
  Revoke cut(const PublicKey& member, std::vector<Hash> grants) const;

  /// Returns the entries that were applied since the last call, parents first. They are *shown*
  /// from then on.
  std::vector<const Entry*> take_applied();
  /// What take_applied() would return.
  std::vector<const Entry*> unshown() const;
  /// The shown entries that are no longer applied, without those that others of them name.
  std::vector<Hash> retracted() const;
  /// Marks all retracted entries as not shown.
  void forget_retracted();
  LogChanges take_log_changes();
  /// Returns whether entries were dropped since the last call.
  bool take_pruned() { return std::exchange(pruned_, false); }
  /// Returns whether shown entries were dropped that no fingerprint proves to be in a checkpoint.
  bool take_unproven() { return std::exchange(unproven_, false); }

  /// Drops the large payloads that no room still has to receive. Returns whether there were any.
  bool evict_payloads();
  /// Puts the payload of a held entry back.
  void restore_payload(const Entry& entry);

 private:
  struct Node {
    Entry entry;
    bool counts = false;
    bool applied = false;
    bool shown = false;
    /// The parents before this one are applied or covered.
    std::size_t next_parent = 0;
  };
  struct Log {
    /// The position up to which checkpoints cover the log.
    Sequence base = 0;
    Sequence length = 0;
    Sequence reported = 0;
    std::multimap<Sequence, const Node*> entries;
  };

  bool within_limit(const Data& data) const;
  /// The parents that have to be applied or covered first.
  std::span<const Hash> awaited_parents(const Entry& entry) const;
  void prune();
  /// Takes an entry out of `nodes_`. It still counts in `bytes_`.
  Entry extract(const Hash& hash);
  void count_heads(const Revoke& revoke);
  void index_logs();
  void extend(const LogId& id, Log& log);
  /// Makes the entry count, and with it all that it names.
  void count(const Hash& hash);
  /// Applies the entry if it is ready, and then those that have waited for it.
  void try_apply(Node& first);

  Membership membership_;
  std::optional<PublicKey> holder_;
  std::map<Hash, Node> nodes_;
  /// Pruned entries that are still stored.
  std::map<Hash, Entry> reserve_;
  std::set<Hash> controls_;
  std::set<KeyId> keys_;
  bool stale_ = false;
  std::set<Hash> ignored_;
  bool pruned_ = false;
  bool unproven_ = false;
  std::size_t bytes_ = 0;
  std::size_t data_bytes_ = 0;

  // All of the following is derived from the above.
  Coverage coverage_;
  std::set<Hash> outdated_;
  bool has_unlinked_ = false;
  std::set<Hash> kept_beyond_cuts_;
  std::map<LogId, Log> logs_;
  std::set<LogId> changed_logs_;
  std::set<Hash> tips_;
  std::set<Hash> missing_;
  std::set<Hash> frontier_;
  /// By the parent that they wait for.
  std::multimap<Hash, Node*> waiting_;
  std::vector<Node*> unshown_;
  /// The shown entries that settle() did not apply again.
  std::vector<Node*> unapplied_;
};

}  // namespace syncline::peer
