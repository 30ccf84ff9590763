// Replaces an identity by a random alias in all that a hub has recorded about one object.
//
// A first pass only searches, so that the clients of other objects stay subscribed. The second one
// replaces each key in one write, so a repeated request finishes an interrupted one.
#include <algorithm>

#include "room/gate.hpp"
#include "room/history/history.hpp"
#include "stored/credits.hpp"
#include "stored/read_head.hpp"
#include "table/tasks/task.hpp"

namespace syncline::table {
namespace {

struct Alias {
  std::string from;
  std::string to;

  /// Returns whether it has changed `name`.
  bool apply(std::string& name) const {
    if (name != from) return false;
    name = to;
    return true;
  }
};

void erase_in_head(stored::Head& head, const Alias& alias, bool lifts_kick) {
  std::vector<stored::Invited> members = head.invited.entries();
  std::size_t dropped = std::erase_if(
      members, [&](const stored::Invited& one) { return one.identity == alias.from; });
  for (stored::Invited& one : members) alias.apply(one.from);
  head.invited = stored::InvitedList(std::move(members));
  if (lifts_kick) dropped += head.kicked.erase(alias.from);
  if (dropped > 0) ++head.epoch;
  if (head.offered && (head.offered->to == alias.from || head.offered->from == alias.from))
    head.offered.reset();
  std::erase_if(head.declined, [&](const stored::Declined& one) {
    return one.to == alias.from || one.by == alias.from;
  });
  head.kept.erase(alias.from);
  head.holders.rename(alias.from, alias.to);
  head.outbox.rename(alias.from, alias.to);
  // A deleted object cannot be transferred.
  if (head.deleted_ms) alias.apply(head.owner);
}

/// The places that only a decision about the object's rights can clear.
Value::Array remains_in(const stored::Head& head, const std::string& identity) {
  Value::Array places;
  if (head.owner == identity) places.emplace_back("owner");
  if (head.rules.print().to_json().find(Value(identity).to_json()) != std::string::npos)
    places.emplace_back("rules");
  if (head.kicked.contains(identity)) places.emplace_back("kick");
  return places;
}

/// Whether the snapshot or the log names the identity.
Result<bool> is_logged(const storage::Stored& stored, const stored::Head& head,
                       const Alias& alias) {
  std::vector<ByteView> snapshots{stored.snapshot};
  bool expects_snapshot = head.is_compacted() && stored.upto <= head.base_seq;
  for (const storage::Record& record : stored.tail) {
    if (record.author == alias.from) return true;
    if (record.seq > head.base_seq && std::exchange(expects_snapshot, false))
      snapshots.emplace_back(record.bytes);
    if (stored::note_in(record.bytes) == stored::HistoryNote::kBaseline)
      snapshots.push_back(ByteView(record.bytes).subspan(stored::kNotePrefixBytes));
    if (!stored::Credits::is_record(record.bytes)) continue;
    SYNCLINE_TRY_ASSIGN(credits, stored::Credits::decode(record.bytes));
    if (credits.names(alias.from)) return true;
  }
  for (const ByteView snapshot : snapshots) {
    SYNCLINE_TRY_ASSIGN(renamed, stored::rename_in_snapshot(snapshot, alias.from, alias.to));
    if (renamed) return true;
  }
  return false;
}

/// Returns nullopt if `changes` lack the identity.
Result<std::optional<Bytes>> rename_in_segment(ByteView changes, const Alias& alias) {
  stored::RecentChanges copy({}, {});
  bool is_found = false;
  Result<std::optional<Bytes>> snapshot = std::optional<Bytes>();
  SYNCLINE_TRY(stored::scan_changes(changes, 0, [&](stored::HistoryChange change, std::uint64_t) {
    const bool is_update = change.kind == stored::HistoryChange::Kind::kUpdate;
    snapshot =
        stored::rename_in_snapshot(is_update ? ByteView() : change.bytes, alias.from, alias.to);
    if (!snapshot.ok()) return false;
    is_found = is_found || *snapshot || change.by == alias.from;
    if (*snapshot) change.bytes = **snapshot;
    if (change.by == alias.from) change.by = alias.to;
    copy.add(0, change);
    return true;
  }));
  if (!snapshot.ok() || !is_found) return snapshot;
  return std::optional(Bytes(copy.bytes().begin(), copy.bytes().end()));
}

/// Returns the records that replace a part of a history; none if it lacks the identity.
Result<std::vector<storage::Record>> rename_in_part(const std::string& key, storage::Stored stored,
                                                    const Alias& alias) {
  // The earlier records of an interrupted write may name anyone.
  bool is_changed = stored.tail.size() > 1;
  SYNCLINE_TRY_ASSIGN(part, stored::HistoryPart::decode(std::move(stored)));
  if (!part) return std::vector<storage::Record>();
  for (auto& [version, named] : part->index.names) is_changed |= alias.apply(named.by);
  SYNCLINE_TRY_ASSIGN(content,
                      part->label.kind == stored::HistoryLabel::Kind::kSegment
                          ? rename_in_segment(part->content, alias)
                          : stored::rename_in_snapshot(part->content, alias.from, alias.to));
  if (!content && !is_changed) return std::vector<storage::Record>();
  if (content) part->content = *std::move(content);
  return std::move(*part).records(key);
}

/// What replaces an object's log.
struct Folded {
  stored::ObjectState state;
  Bytes snapshot = {};
};

Result<Folded> fold_with_alias(const storage::Stored& stored, const Alias& alias, Random& random,
                               stored::MemoryBudget* memory) {
  SYNCLINE_TRY_ASSIGN(state, stored::load_state(stored, random, memory));
  state.authorship.rename(alias.from, alias.to);
  state.head.holders.rename(alias.from, alias.to);
  Bytes snapshot = stored::encode_snapshot(state);
  state.guard.reset();
  state.doc.reset();
  return Folded{std::move(state), std::move(snapshot)};
}

class IdentityErasure final : public RequestTask {
 public:
  using RequestTask::RequestTask;

 private:
  Step start() override {
    SYNCLINE_TRY_ASSIGN(identity, bus::identity_url(text_argument(message(), "identity")));
    if (access::is_anonymous(identity))
      return Error(Code::kMalformed, "the anonymous identity cannot be erased");
    alias_ = {identity, "hyperty://erased.invalid/" + stored::draw_incarnation(ports().random)};
    return load(url(), [this](storage::Stored stored) -> Step {
      if (stored.head.empty()) return room::missing(url());
      SYNCLINE_TRY_ASSIGN(head, stored::read_head(url(), stored.head));
      stored_ = std::move(stored);
      before_ = head;
      head_ = std::move(head);
      return visit_head();
    });
  }

  Step visit_head() {
    if (!head_.restoring.empty())
      return Error(Code::kConflict, url() + " is being restored: finish that first");
    erase_in_head(head_, alias_, flag("lift_kicks"));
    if (!head_.parent || head_.owner != alias_.from) return visit_log();
    // A subdocument stores its parent's owner only when it is written.
    return load_head(head_.parent->url, [this](const stored::Head& parent) {
      if (parent.origin() == head_.parent && !access::is_anonymous(parent.owner))
        head_.owner = parent.owner;
      return visit_log();
    });
  }

  Step visit_log() {
    if (!is_locked()) {
      SYNCLINE_TRY_ASSIGN(is_found, is_logged(std::exchange(stored_, {}), head_, alias_));
      return is_found || head_ != before_ ? end_search() : visit_files();
    }
    if (head_.deleted_ms) {
      folded_.state.seq = stored::last_seq(stored_);
      return replace_log();
    }
    return compute<Folded>(
        [stored = std::move(stored_), alias = alias_, memory = ports().memory](Random& random) {
          return fold_with_alias(stored, alias, random, memory);
        },
        [this](Folded folded) {
          folded_ = std::move(folded);
          return archive_log();
        });
  }

  /// Moves the versions in the log to the archive, where they can be rewritten.
  Step archive_log() {
    if (!head_.history || head_.history->spans.empty()) return replace_log();
    const stored::RecentChanges::Cut cut = folded_.state.recent->cut();
    history_.emplace(ports(), head_.origin(), *folded_.state.recent);
    history_->archive(cut, cut.seq == folded_.state.seq ? share(folded_.snapshot) : nullptr,
                      then(Next<>([this, cut] {
                        history_.reset();
                        cut.mark_archived(*head_.history);
                        return replace_log();
                      })));
    return {};
  }

  Step replace_log() {
    const std::uint64_t seq = folded_.state.seq;
    return append({head_record(head_, seq)}, [this, seq] {
      replace_notices(before_, head_);
      return fold(seq, std::move(folded_.snapshot), seq, [this] {
        if (folded_.state.changed_ms == 0 || folded_.state.seq == head_.base_seq)
          return visit_files();
        return append({stored::time_record(folded_.state)}, [this] { return visit_files(); });
      });
    });
  }

  Step visit_files() {
    if (head_.deleted_ms) {
      // A crash may have interrupted the deletion.
      if (!flag("dry_run")) stored::erase_attachments(ports().storage, head_);
      return report(is_locked());
    }
    return list_files(head_, [this](stored::FileStore::Records files) {
      Records records;
      for (auto& [id, file] : files) {
        // Closing the room has started the erasure of the incomplete ones.
        if (alias_.apply(file.by) && (file.complete || !is_locked()))
          records.push_back({.object = stored::FileKey{head_.origin().incarnation, id}.record(),
                             .kind = storage::RecordKind::kReset,
                             .bytes = file.encode()});
      }
      return replace(std::move(records), [this] {
        return list_history(head_, [this](Keys parts) {
          parts_ = std::move(parts);
          return visit_history();
        });
      });
    });
  }

  Step visit_history() {
    if (parts_.empty()) return report(is_locked());
    const std::string key = std::move(parts_.back().object);
    parts_.pop_back();
    return load(key, [this, key](storage::Stored stored) {
      return compute<Records>(
          [key, stored = std::move(stored), alias = alias_](Random&) mutable {
            return rename_in_part(key, std::move(stored), alias);
          },
          [this](Records records) {
            return replace(std::move(records), [this] { return visit_history(); });
          });
    });
  }

  /// Stores `records` in the second pass. In the first, any of them ends the search.
  Step replace(Records records, Next<> next) {
    return is_locked() || records.empty() ? append(std::move(records), std::move(next))
                                          : end_search();
  }

  Step end_search() {
    return flag("dry_run") ? report(true) : lock([this] { return start(); });
  }

  Step report(bool is_changed) {
    // Also without a change: the name may be left from a deleted object, or an interrupted run.
    if (!flag("dry_run")) ports().storage.scrub(storage::Scrub::kAuthors);
    return finish(Value::object(
        {{"url", url()}, {"changed", is_changed}, {"remains", remains_in(head_, alias_.from)}}));
  }

  Alias alias_;
  storage::Stored stored_;
  stored::Head before_;
  stored::Head head_;
  Folded folded_;
  std::optional<room::History> history_;
  /// Those that this pass has yet to visit.
  Keys parts_;
};

}  // namespace

std::shared_ptr<Task> identity_erasure(const TaskContext& context, const bus::Message& message) {
  return std::make_shared<IdentityErasure>(context, message);
}

}  // namespace syncline::table
