#include "content/list_plan.hpp"

#include <algorithm>
#include <iterator>
#include <map>

#include "content/content_node.hpp"
#include "content/grid_match.hpp"
#include "content/tuning.hpp"
#include "crdt/inspect.hpp"

namespace syncline::content {
namespace {

bool is_one_value(const Value& value) {
  return !value.is_object() && (!value.is_array() || is_tuple(value));
}

class ListPlanner {
 public:
  ListPlanner(const ListAssignment& assignment, const Writer& writer)
      : given_(assignment), writer_(writer), wanted_(assignment.wanted) {
    if (given_.seen.json != nullptr && given_.seen.json->is_array())
      read_ = given_.seen.json->items();
  }

  ListPlan run() && {
    trim();
    plan_.removed.assign(plan_.stored.size(), !given_.seen.has_baseline);
    plan_.steps.resize(wanted_.size());
    if (given_.grain == Grain::kIndexes) {
      for (std::size_t i = 0; i < std::min(wanted_.size(), plan_.stored.size()); ++i)
        take(i, {StepKind::kRevise, i});
      return std::move(plan_);
    }
    if (!is_fine(given_.grain)) return std::move(plan_);
    list_stored();
    if (given_.seen.has_baseline || !given_.ids.empty()) {
      const std::vector<ID> ids = element_ids(given_.list);
      for (std::size_t i = 0; i < stored_.size() && plan_.first + i < ids.size(); ++i)
        stored_[i].id = ids[plan_.first + i];
    }
    given_.seen.has_baseline ? match_through_baseline() : match_directly();
    return std::move(plan_);
  }

 private:
  /// Leaves out the start and end that are equal everywhere. Most assignments change little.
  void trim() {
    std::span<const Element> all = given_.equal.elements();
    const std::vector<Element> listed_now =
        all.empty() ? Array(given_.list).elements() : std::vector<Element>();
    if (all.empty()) all = listed_now;
    const bool has_read = given_.seen.has_baseline;
    const bool may_trim = given_.ids.empty() && given_.grain != Grain::kReplace;
    const std::size_t most =
        may_trim ? std::min({all.size(), wanted_.size(), has_read ? read_.size() : all.size()}) : 0;
    const auto is_equal = [&](std::size_t stored, std::size_t wanted, std::size_t read) {
      return (given_.equal.has(wanted, stored) ||
              shows(all[stored], wanted_[wanted], given_.likeness)) &&
             (!has_read || read_[read] == wanted_[wanted]);
    };
    std::size_t first = 0;
    std::size_t last = 0;
    while (first < most && is_equal(first, first, first)) ++first;
    while (first + last < most &&
           is_equal(all.size() - 1 - last, wanted_.size() - 1 - last, read_.size() - 1 - last))
      ++last;
    others_.reserve(first + last);
    for (const Value& other : wanted_.first(first)) others_.push_back(&other);
    for (const Value& other : wanted_.last(last)) others_.push_back(&other);
    const auto middle = [&](auto whole) {
      return whole.subspan(first, whole.size() - first - last);
    };
    std::ranges::copy(middle(all), std::back_inserter(plan_.stored));
    plan_.first = first;
    wanted_ = middle(wanted_);
    if (has_read) read_ = middle(read_);
  }

  void list_stored() {
    values_.reserve(plan_.stored.size());
    for (std::size_t i = 0; i < plan_.stored.size(); ++i) {
      const Element& element = plan_.stored[i];
      const bool is_wanted = i < wanted_.size() && &given_.shape == &Shape::value() &&
                             given_.equal.has(plan_.first + i, plan_.first + i);
      stored_.push_back(
          {.value = is_wanted ? &wanted_[i] : &values_.emplace_back(value_of(element)),
           .is_plain = std::holds_alternative<Value>(element)});
    }
  }

  GridMatch match(std::span<const Listed> from, std::span<const Listed> to) const {
    if (given_.grain == Grain::kNoGrids)
      return {match_records(from, to, others_), std::vector<bool>(to.size())};
    // Among peers, two replacements of a point would both stay.
    const bool replaces = writer_.replaces_once() && !writer_.has_path_rules();
    return match_grid(from, to, others_,
                      replaces ? SimilarPoints::kReplaced : SimilarPoints::kEdited);
  }

  /// Returns a stored element in the form that the wanted ones have.
  Value value_of(const Element& element) const {
    if (given_.ids.empty() || !given_.has_kinds) return project(to_json(element), given_.shape);
    const Result<ContentNode> node = read_content(element);
    return node.ok() ? json_of(*node) : to_json(element);
  }

  void take(std::size_t index, ListPlan::Step step) {
    plan_.steps[index] = step;
    if (step.kind != StepKind::kInsert)
      plan_.removed[step.from] = step.kind == StepKind::kMove || step.kind == StepKind::kCarry;
  }

  /// `old` is the value that `pairing` refers to.
  StepKind step_for(Pairing pairing, const Value& old, const Value& wanted) const {
    if (pairing.kind == Pairing::Kind::kStays) return StepKind::kRevise;
    if (pairing.kind == Pairing::Kind::kMoved) return StepKind::kMove;
    if (plan_.is_redrawn || (is_one_value(old) && is_one_value(wanted))) return StepKind::kReplace;
    // A copy gets the members that the struct does not have, but no concurrent edits.
    const bool carries_members = given_.shape.kind == Shape::Kind::kStruct && old.is_object() &&
                                 wanted.is_object() && !has_other_key(old, wanted);
    return carries_members ? StepKind::kCarry : StepKind::kInsert;
  }

  void match_directly() {
    std::vector<Listed> wanted = listed(wanted_);
    for (std::size_t j = 0; j < given_.ids.size(); ++j) wanted[j].id = given_.ids[j];
    const auto [pairings, is_found_row, is_redrawn] = match(stored_, wanted);
    plan_.is_redrawn = is_redrawn;
    for (std::size_t j = 0; j < pairings.size(); ++j) {
      const Pairing pairing = pairings[j];
      if (pairing.kind == Pairing::Kind::kNew) continue;
      const StepKind kind = step_for(pairing, *stored_[pairing.from].value, wanted_[j]);
      take(j, {kind, pairing.from, {}, is_found_row[j]});
    }
  }

  Seen seen_at(std::size_t index) const {
    return given_.seen.at(plan_.first + index, read_[index]);
  }

  /// Finds the writer's changes by comparing with what it read, and makes them on what is stored.
  void match_through_baseline() {
    std::vector<Value> projected;
    for (const Value& item : read_) projected.push_back(project(item, given_.shape));
    std::vector<Listed> read = listed(projected);
    const auto [changes, is_found_row, is_redrawn] = match(read, listed(wanted_));
    plan_.is_redrawn = is_redrawn;
    for (std::size_t i = 0; i < read.size(); ++i)
      if (const std::optional<ID> id = seen_at(i).id(); id && crdt::unit_at(given_.list.doc(), *id))
        read[i].id = id;
    const std::vector<Pairing> now = match(stored_, read).pairings;
    std::vector<bool> unread(stored_.size(), true);
    for (const Pairing pairing : now) {
      if (!pairing.is_same()) continue;
      unread[pairing.from] = false;
      plan_.removed[pairing.from] = true;
    }
    for (std::size_t j = 0; j < changes.size(); ++j) {
      if (changes[j].kind == Pairing::Kind::kNew) continue;
      const std::size_t i = changes[j].from;
      const StepKind kind = step_for(changes[j], projected[i], wanted_[j]);
      const bool both_replace =
          kind == StepKind::kReplace && now[i].kind == Pairing::Kind::kReplaces;
      if (now[i].is_same() || both_replace) {
        const std::size_t from =
            both_replace ? written_behind(read[i].id, unread).value_or(now[i].from) : now[i].from;
        if (both_replace && !unread[from]) continue;
        take(j, {kind, from, kind == StepKind::kCarry ? Seen() : seen_at(i), is_found_row[j]});
        unread[from] = false;
      } else if (changes[j].is_same() && !writer_.has_removed(seen_at(i).id())) {
        plan_.steps[j].kind = StepKind::kSkip;
      } else if (kind == StepKind::kReplace && !writer_.has_removed(read[i].id) &&
                 written_behind(read[i].id, unread)) {
        // It yields to the element in its place, as it would if that arrived later.
        plan_.steps[j].kind = StepKind::kSkip;
      }
    }
    match_unread(unread);
  }

  /// Returns the `unread` element that was inserted directly behind `old`, as a replacement is.
  std::optional<std::size_t> written_behind(const std::optional<ID>& old,
                                            const std::vector<bool>& unread) {
    for (; indexed_ < stored_.size() && stored_[indexed_].id; ++indexed_) {
      const ID id = *stored_[indexed_].id;
      const crdt::Origins run = crdt::origins_at(given_.list.doc(), id);
      const std::optional<ID> origin = run.first == id ? run.origin : ID{id.client, id.clock - 1};
      if (origin && unread[indexed_]) by_origin_.emplace(*origin, indexed_);
    }
    const auto found = old ? by_origin_.find(*old) : by_origin_.end();
    return found != by_origin_.end() ? std::optional(found->second) : std::nullopt;
  }

  /// The writer may know the elements that came after the baseline from an observer.
  void match_unread(const std::vector<bool>& unread) {
    std::vector<std::size_t> added;
    std::vector<std::size_t> inserted;
    std::vector<Listed> from;
    std::vector<Listed> to;
    for (std::size_t i = 0; i < unread.size(); ++i) {
      if (!unread[i]) continue;
      plan_.removed[i] = given_.seen.is_own_write(writer_, given_.list.doc(), stored_[i].id);
      added.push_back(i);
      from.push_back(stored_[i]);
    }
    for (std::size_t j = 0; j < wanted_.size(); ++j) {
      if (plan_.steps[j].kind != StepKind::kInsert) continue;
      inserted.push_back(j);
      to.push_back({&wanted_[j]});
    }
    const std::vector<Pairing> pairings = match_records(from, to);
    for (std::size_t n = 0; n < to.size(); ++n) {
      if (!pairings[n].is_same()) continue;
      // Two new records may well be similar.
      const Value& stored = *from[pairings[n].from].value;
      if (stored == *to[n].value || has_same_key(stored, *to[n].value))
        take(inserted[n], {StepKind::kRevise, added[pairings[n].from], Seen::nothing()});
    }
  }

  const ListAssignment& given_;
  const Writer& writer_;
  ListPlan plan_;
  std::span<const Value> wanted_;
  std::span<const Value> read_;
  std::vector<const Value*> others_;
  /// The JSON of the stored elements, except those for which `stored_` lists a wanted one.
  std::vector<Value> values_;
  std::vector<Listed> stored_;
  /// Of the first `indexed_` stored elements.
  std::map<ID, std::size_t> by_origin_;
  std::size_t indexed_ = 0;
};

}  // namespace

bool ListPlan::is_permutation() const {
  const auto count = [this](StepKind kind) { return std::ranges::count(steps, kind, &Step::kind); };
  return count(StepKind::kInsert) + count(StepKind::kReplace) == 0 &&
         count(StepKind::kMove) == std::ranges::count(removed, true);
}

ListPlan plan_list(const ListAssignment& assignment, const Writer& writer) {
  return ListPlanner(assignment, writer).run();
}

bool continues_element(const Array& list, std::size_t index, const Value& json,
                       const Shape& shape) {
  const Value stored = project(to_json(list.get(index)), shape);
  if (stored == json) return true;
  const std::size_t end = std::min(list.size(), index + 1 + tuning::kNeighboursMax);
  std::vector<Value> neighbours;
  for (std::size_t i = index - std::min(index, tuning::kNeighboursMax); i < end; ++i)
    if (i != index) neighbours.push_back(to_json(list.get(i)));
  std::vector<const Value*> others;
  for (const Value& neighbour : neighbours) others.push_back(&neighbour);
  const Listed from{&stored};
  const Listed to{&json};
  return match_records({&from, 1}, {&to, 1}, others).front().is_same();
}

}  // namespace syncline::content
