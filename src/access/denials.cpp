#include "access/denials.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <ranges>

#include "access/effects.hpp"
#include "access/identity_lists.hpp"
#include "access/new_values.hpp"
#include "access/tuning.hpp"

namespace syncline::access {
namespace {

using crdt::ID;
using crdt::TypeView;
using crdt::UnitView;
using Answer = Effects::Answer;
using Way = PathVerdict::Way;

/// Finds the positions in lists, as they are once the deletions of an update are made.
class Gaps {
 public:
  struct Position {
    /// The next element that stays.
    std::optional<ID> gap;
    /// Falls towards that element.
    std::size_t distance = 0;
  };

  Gaps(const crdt::Doc& doc, const crdt::DeleteSet& deletes) : doc_(doc), deletes_(deletes) {}

  /// Returns the position behind `unit`, or at the start of the list.
  Position behind(const TypeView& list, std::optional<ID> unit) {
    std::vector<ID> passed;
    Position found;
    for (std::optional<ID> at = crdt::unit_after(doc_, list, unit); at;) {
      const auto known = before_.find(*at);
      const UnitView view = *crdt::unit_at(doc_, *at);
      if (known != before_.end() || !(view.deleted || deletes_.contains(*at))) {
        found = known != before_.end() ? known->second : Position{at};
        break;
      }
      passed.push_back(*at);
      at = crdt::unit_after(doc_, list, view.deleted ? ID{at->client, view.end() - 1} : *at);
    }
    for (const ID id : passed | std::views::reverse) {
      ++found.distance;
      before_.emplace(id, found);
    }
    return found;
  }

 private:
  const crdt::Doc& doc_;
  const crdt::DeleteSet& deletes_;
  /// The positions before units that do not stay.
  std::map<ID, Position> before_;
};

/// The elements that an update removes from one list, or inserts.
class ListSide {
 public:
  void add(Effects::Element element, std::size_t touch, Gaps::Position position) {
    element.gap = position.gap;
    entries_.push_back({std::move(element), touch, position.distance});
  }
  /// Returns the elements in the order of the list, within each gap.
  std::vector<Effects::Element> sorted() {
    std::ranges::stable_sort(entries_, std::greater(), &Entry::distance);
    std::vector<Effects::Element> elements;
    elements.reserve(entries_.size());
    for (Entry& entry : entries_) elements.push_back(std::move(entry.element));
    return elements;
  }
  /// By the index in sorted().
  std::size_t touch_of(std::size_t index) const { return entries_[index].touch; }

 private:
  struct Entry {
    Effects::Element element;
    std::size_t touch = 0;
    std::size_t distance = 0;
  };
  std::vector<Entry> entries_;
};

class DenialSearch {
 public:
  DenialSearch(const JudgedUpdate& judged, const Touches& touches)
      : judged_(judged),
        touches_(touches.touches),
        structs_(touches.structs),
        effects_(judged.verdict, judged.authors, judged.compares),
        new_values_(judged.update, touches),
        gaps_(judged.doc, judged.update.deletes),
        found_(touches_.size()) {}

  std::vector<std::optional<DeniedTouch>> run() && {
    std::map<std::pair<std::string_view, std::optional<ID>>, std::vector<std::size_t>> lists;
    for (std::size_t i = 0; i < touches_.size(); ++i) {
      const Touch& touch = touches_[i];
      if (touch.entry) {
        note(i, touch.node, judge_entry(touch));
      } else if (!touch.node.step) {
        judge_text(i);
      } else {
        lists[{touch.node.type.root, touch.node.type.holder}].push_back(i);
      }
    }
    for (const auto& [list, touches] : lists) judge_list(touches);
    for (std::size_t i = 0; i < touches_.size() && !new_values_.is_complete(); ++i)
      note(i, touches_[i].node, Denial{.action = Action::kAdd});
    return std::move(found_);
  }

 private:
  /// `node`: where the steps of `answer` start.
  void note(std::size_t touch, const Node& node, const Answer& answer) {
    if (!answer || found_[touch]) return;
    Place place = place_of(judged_.doc, node);
    place.steps.insert(place.steps.end(), answer->steps.rbegin(), answer->steps.rend());
    found_[touch] = {std::move(place), answer->action, answer->ruling};
  }

  /// Ways that start from the same one share what `at:` has found.
  const Way& way_into_root(std::string_view root) {
    const auto [known, is_new] = roots_.try_emplace(root);
    if (is_new) {
      known->second = judged_.verdict.way_into(root, &judged_.doc);
      ways_size_ += 1 + known->second.size();
    }
    return known->second;
  }

  Way way_into(TypeView type) {
    if (ways_size_ > kWaysKept) {
      ways_.clear();
      roots_.clear();
      ways_size_ = 0;
    }
    std::vector<UnitView> holders;
    for (; type.holder && !ways_.contains(*type.holder); type = holders.back().parent)
      holders.push_back(*crdt::unit_at(judged_.doc, *type.holder));
    Way way = type.holder ? ways_.at(*type.holder) : way_into_root(type.root);
    for (const UnitView& held : holders | std::views::reverse) {
      judged_.verdict.go(
          way, {.key = std::string(held.key.value_or("*")), .element = !held.key, .item = held.id},
          judged_.verdict.reads_data() ? Stored::at(judged_.doc, held.id) : Stored());
      ways_.emplace(held.id, way);
      ways_size_ += 1 + way.size();
    }
    return way;
  }

  /// Whether the rules need the content of what is added at or below `way`.
  bool reads_added(const Way& way) const {
    return judged_.verdict.reads_data() ||
           (way.looks_below() && judged_.verdict.judges_new_members());
  }

  Answer judge_entry(const Touch& touch) {
    const Step& step = *touch.node.step;
    const Way map = way_into(touch.node.type);
    if (touch.needs.contains(Action::kAdd)) {
      std::vector<NewValues::Placed> values;
      if (reads_added(map) || set_string_of(step.key)) values = new_values_.of(touch);
      if (values.empty()) values.emplace_back();
      for (const auto& [value, after] : values)
        if (Answer answer = effects_.add(effects_.below(map, step, value), value)) return answer;
      return std::nullopt;
    }
    const Stored before = Stored::at(judged_.doc, *step.item);
    const Way way = effects_.below(map, step, before);
    if (touch.needs.contains(Action::kChange)) {
      std::vector<NewValues::Placed> values;
      if (judged_.verdict.reads_written(way) ||
          (way.looks_below() && (before.has_nodes() || reads_added(way))))
        values = new_values_.of(touch);
      if (values.empty())
        if (Answer answer = effects_.ask(way, Action::kChange)) return answer;
      for (const auto& [value, after] : values)
        if (Answer answer = effects_.replace(way, before, value)) return answer;
    }
    return touch.needs.contains(Action::kRemove) ? effects_.remove(way, before) : std::nullopt;
  }

  void judge_text(std::size_t index) {
    const Touch& touch = touches_[index];
    const Way way = way_into(touch.node.type);
    if (Answer answer = effects_.ask(way, Action::kChange)) return note(index, touch.node, answer);
    for (const ID holder : touch.holders)
      if (Answer answer = effects_.unembed(way, Stored::at(judged_.doc, holder)))
        return note(index, touch.node, answer);
    if (!reads_added(way)) return;
    std::ptrdiff_t denied = 0;
    for (const auto& [type, after] : new_values_.of(touch)) {
      const Answer answer = effects_.embed(way, type);
      note(index, touch.node, answer);
      if (answer) ++denied;
    }
    const auto is_direct = [&](std::size_t i) {
      return structs_[i].holder == touch.node.type.holder;
    };
    if (found_[index])
      found_[index]->has_allowed_insertions =
          std::ranges::count_if(touch.structs, is_direct) > denied;
  }

  /// `touches` has at most one that adds.
  void judge_list(const std::vector<std::size_t>& touches) {
    const Node list{touches_[touches.front()].node.type, std::nullopt};
    const Way way = way_into(list.type);
    const auto adds = [this](std::size_t i) { return touches_[i].needs.contains(Action::kAdd); };
    const bool may_pair = touches.size() > 1 && std::ranges::any_of(touches, adds);
    const auto position = [&](std::optional<ID> unit) {
      return may_pair ? gaps_.behind(list.type, unit) : Gaps::Position();
    };
    ListSide removed;
    ListSide added;
    for (const std::size_t i : touches) {
      if (adds(i)) {
        std::vector<NewValues::Placed> values;
        if (may_pair || reads_added(way)) values = new_values_.of(touches_[i]);
        if (values.empty()) values.emplace_back();
        for (auto& [value, after] : values) added.add({std::move(value)}, i, position(after));
      }
      for (const crdt::IdRange& range : touches_[i].deletes) {
        // The touch also has what goes along with its elements.
        if (crdt::unit_at(judged_.doc, {range.client, range.clock})->parent.holder !=
            list.type.holder)
          continue;
        for (ID id{range.client, range.clock}; id.clock < range.clock + range.length; ++id.clock)
          removed.add({.value = Stored::at(judged_.doc, id),
                       .is_reordered = judged_.reordered.contains(id)},
                      i, position(id));
      }
    }
    const Effects::ListAnswer answers = effects_.splice(way, removed.sorted(), added.sorted());
    for (std::size_t i = 0; i < answers.added.size(); ++i)
      note(added.touch_of(i), list, answers.added[i]);
    if (!answers.added.empty() && found_[added.touch_of(0)])
      found_[added.touch_of(0)]->has_allowed_insertions =
          std::ranges::any_of(answers.added, std::logical_not());
    for (std::size_t i = 0; i < answers.removed.size(); ++i)
      note(removed.touch_of(i), list, answers.removed[i]);
    const auto denied = std::ranges::find_if(touches, [this](auto i) { return !!found_[i]; });
    if (!answers.has_pairs || denied == touches.end()) return;
    for (const std::size_t i : touches)
      if (!found_[i]) found_[i] = found_[*denied];
  }

  const JudgedUpdate& judged_;
  const std::vector<Touch>& touches_;
  const std::vector<NewStruct>& structs_;
  Effects effects_;
  NewValues new_values_;
  Gaps gaps_;
  std::vector<std::optional<DeniedTouch>> found_;
  /// By the item that holds the type.
  std::map<ID, Way> ways_;
  std::map<std::string_view, Way> roots_;
  std::size_t ways_size_ = 0;  ///< of them all, for kWaysKept
};

}  // namespace

std::vector<std::optional<DeniedTouch>> find_denials(const JudgedUpdate& judged,
                                                     const Touches& touches) {
  return DenialSearch(judged, touches).run();
}

}  // namespace syncline::access
