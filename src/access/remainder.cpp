// What is left of an update when part of it is refused. Refused units keep their clocks: their
// author's next structs come right after them.
//
// A refused list or text item stays where it is, deleted, so that what was made beside it finds its
// place. A refused map value becomes a GC, since a deleted one would be the key's last value and
// remove the one before it; and then everything that depends on it would be a GC too, and is
// refused with it. So does what stands in a root that the document does not have, which would be
// made for it, name and all.
#include <algorithm>
#include <utility>

#include "access/touches.hpp"
#include "crdt/inspect.hpp"

namespace syncline::access {
namespace {

using crdt::ID;
using crdt::StructKind;

/// What of a set is not in another. Removing many ranges one by one would move the rest each time.
crdt::IdSet difference(const crdt::IdSet& set, const crdt::IdSet& gone) {
  crdt::IdSet::ByClient left = set.ranges();
  for (const auto& [client, cuts] : gone.ranges()) {
    const auto found = left.find(client);
    if (found == left.end()) continue;
    std::vector<crdt::IdSet::Range> kept;
    auto cut = cuts.begin();
    for (const crdt::IdSet::Range& range : found->second) {
      crdt::Clock from = range.clock;
      while (cut != cuts.end() && cut->clock < range.end()) {
        if (cut->clock > from) kept.push_back({from, cut->clock - from});
        from = std::clamp(cut->end(), from, range.end());
        if (from == range.end()) break;  // The next range may lose something to it too.
        ++cut;
      }
      if (from < range.end()) kept.push_back({from, range.end() - from});
    }
    found->second = std::move(kept);
    if (found->second.empty()) left.erase(found);
  }
  return crdt::IdSet::of_sorted(std::move(left));
}

class Sieve {
 public:
  Sieve(const crdt::Update& update, const Touches& touches, std::vector<bool> refuse,
        const crdt::IdSet& refused_before)
      : update_(update),
        touches_(touches),
        refuse_(std::move(refuse)),
        refused_before_(refused_before),
        fates_(touches.structs.size()) {
    for (std::size_t i = 0; i < touches.structs.size(); ++i)
      by_client_[touches.structs[i].from->id.client].push_back(i);
  }

  Remainder run() {
    sift();
    Remainder out;
    out.update = update_;
    for (std::size_t i = 0; i < fates_.size(); ++i)
      if (fates_[i] != Fate::kKept) replace(i, out);
    crdt::IdSet::ByClient cut;
    for (std::size_t i = 0; i < refuse_.size(); ++i) {
      if (!refuse_[i]) continue;
      for (const crdt::IdRange& range : touches_.touches[i].deletes)
        cut[range.client].push_back({range.clock, range.length});
    }
    out.cut = crdt::IdSet::of(std::move(cut));
    out.update.deletes = difference(out.update.deletes, out.cut);
    out.correctable = out.correctable && out.cut.empty();
    return out;
  }

 private:
  enum class Fate : std::uint8_t { kKept, kDeleted, kCollected };

  std::optional<std::size_t> find(ID unit) const {
    const auto found = by_client_.find(unit.client);
    if (found == by_client_.end()) return std::nullopt;
    const auto after = std::ranges::upper_bound(
        found->second, unit.clock, {}, [this](std::size_t i) { return touches_.structs[i].begin; });
    if (after == found->second.begin()) return std::nullopt;
    return *std::prev(after);
  }

  /// Whether it would be a GC because of something that is refused, now or before.
  bool depends_on_refused(const NewStruct& added) const {
    // A room has something in the place of all that it refused; should it lack that, it still is
    // refused.
    if (!added.gc && added.from->kind != StructKind::kDeleted &&
        !refused_before_
             .intersection({added.from->id.client, added.begin, added.end() - added.begin})
             .empty())
      return true;
    if (added.gc)
      return added.from->is_item() && std::ranges::any_of(added.needs, [this](ID unit) {
               const auto fresh = find(unit);
               return fresh ? fates_[*fresh] != Fate::kKept : refused_before_.contains(unit);
             });
    if (added.holder)
      if (const auto fresh = find(*added.holder); fresh && fates_[*fresh] != Fate::kKept)
        return true;
    return std::ranges::any_of(added.needs, [this](ID unit) {
      const auto fresh = find(unit);
      return fresh && fates_[*fresh] == Fate::kCollected;
    });
  }

  /// Decides about each struct. A key that is refused in part is refused whole, so the fate of what
  /// came before can still get worse, and that of all that depends on it.
  void sift() {
    for (std::size_t i = 0; i < fates_.size(); ++i) decide(i);
    if (again_.empty()) return;
    std::vector<std::vector<std::size_t>> dependents(fates_.size());
    for (std::size_t i = 0; i < fates_.size(); ++i) {
      const NewStruct& added = touches_.structs[i];
      for (const ID unit : added.needs)
        if (const auto fresh = find(unit)) dependents[*fresh].push_back(i);
      if (added.holder)
        if (const auto fresh = find(*added.holder)) dependents[*fresh].push_back(i);
    }
    while (!again_.empty()) {
      const std::size_t i = again_.back();
      again_.pop_back();
      if (decide(i)) again_.insert(again_.end(), dependents[i].begin(), dependents[i].end());
    }
  }

  /// Whether the fate of a struct is another than before.
  bool decide(std::size_t index) {
    const NewStruct& added = touches_.structs[index];
    const bool depends = depends_on_refused(added);
    const bool touched = added.touch != kNoTouch && refuse_[added.touch];
    const Fate fate = depends || (touched && added.vanishes) ? Fate::kCollected
                      : touched                              ? Fate::kDeleted
                                                             : Fate::kKept;
    if (depends && !touched && added.touch != kNoTouch && touches_.touches[added.touch].entry) {
      refuse_[added.touch] = true;
      const std::vector<std::size_t>& all = touches_.touches[added.touch].structs;
      again_.insert(again_.end(), all.begin(), all.end());
    }
    return std::exchange(fates_[index], fate) != fate;
  }

  void replace(std::size_t index, Remainder& out) const {
    const NewStruct& added = touches_.structs[index];
    const crdt::ClientId client = added.from->id.client;
    out.refused.add(client, added.begin, added.end() - added.begin);
    const auto place = added.from - update_.structs.at(client).data();
    crdt::Struct& item = out.update.structs.at(client)[static_cast<std::size_t>(place)];
    if (fates_[index] == Fate::kDeleted) {
      item.set_text({});
      item.kind = StructKind::kDeleted;
      return;
    }
    item = {.id = item.id, .length = item.length};
    // Deleting it there does not undo what it replaced, and what comes next to it is lost, unless
    // all that it stands in goes.
    const auto holder = added.holder ? find(*added.holder) : std::nullopt;
    if (!holder || fates_[*holder] == Fate::kKept) out.correctable = false;
  }

  const crdt::Update& update_;
  const Touches& touches_;
  std::vector<bool> refuse_;
  const crdt::IdSet& refused_before_;
  std::vector<Fate> fates_;
  std::map<crdt::ClientId, std::vector<std::size_t>> by_client_;
  /// To be decided about anew.
  std::vector<std::size_t> again_;
};

}  // namespace

Remainder without(const crdt::Update& update, const Touches& touches, std::vector<bool> refuse,
                  const crdt::IdSet& refused_before) {
  return Sieve(update, touches, std::move(refuse), refused_before).run();
}

}  // namespace syncline::access
