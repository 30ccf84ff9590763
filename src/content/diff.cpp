#include "content/diff.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/check.hpp"
#include "content/errors.hpp"
#include "content/move_log.hpp"
#include "content/record_match.hpp"
#include "content/rich_values.hpp"
#include "content/sequence_edit.hpp"
#include "content/tree.hpp"
#include "content/typed_form.hpp"
#include "crdt/inspect.hpp"

namespace syncline::content {
namespace {

using Touch = TreeTouch::Kind;

const Value* plain_member(Wanted wanted, std::string_view name) {
  return wanted.node != nullptr ? wanted.node->plain_entry(name) : wanted.json->find(name);
}

/// Compares the first of `names` that both have as a string or number. False if there is none.
bool differs_in(std::span<const std::string_view> names, SharedType& stored, Wanted wanted) {
  for (const std::string_view name : names) {
    const Value* const theirs = plain_member(wanted, name);
    if (theirs == nullptr || (!theirs->is_string() && !theirs->is_number())) continue;
    if (const std::optional<Element> ours = Map(stored).get(name))
      return !shows(*ours, *theirs, Likeness::kExact);
  }
  return false;
}

/// Whether a member that holds `stored` gets `wanted` as one value.
bool is_replaced_whole(const Element& stored, Wanted wanted, Seen seen, const Writer& writer) {
  if (is_type(stored, TypeKind::kMap)) return differs_in(kKeyMembers, *type_in(stored), wanted);
  if (!is_type(stored, TypeKind::kArray) || wanted.json == nullptr || !wanted.element_ids.empty() ||
      !is_tuple(*wanted.json, *wanted.shape) ||
      Array(*type_in(stored)).size() != wanted.json->items().size())
    return false;
  const Value now = project(to_json(stored), *wanted.shape);
  return now != *wanted.json && is_other_tuple(seen.json != nullptr ? *seen.json : now,
                                               *wanted.json, *wanted.shape, writer.replaces_once());
}

/// Whether the writer left a value as it read it.
bool is_unchanged(Wanted wanted, Seen seen) {
  return wanted.json != nullptr && seen.json != nullptr &&
         project(*seen.json, *wanted.shape) == *wanted.json;
}

/// Whether a struct has only its default for a member that it did not read. Writing that could
/// overwrite the value that another client gives the member.
bool is_unread_default(const Map& map, const std::string& key, const Value& value,
                       const Shape& shape, Seen seen, const Writer& writer) {
  const Value* const fallback = shape.fallback(key);
  if (fallback == nullptr || *fallback != value) return false;
  if (!seen.has_baseline) return !map.has(key);
  return seen.json == nullptr && !(!writer.is_draft() && map.has(key) &&
                                   map.type().doc().writes_under(map.entry_id(key)->client));
}

/// Whether the writer edited a container that it had read, as opposed to writing another value.
bool is_edited_container(Wanted wanted, Seen seen) {
  if (wanted.json == nullptr || seen.json == nullptr || wanted.json->kind() != seen.json->kind())
    return false;
  return wanted.json->is_object()
             ? !has_other_key(*seen.json, *wanted.json)
             : wanted.json->is_array() && !is_tuple(*wanted.json, *wanted.shape);
}

bool has_distinct_elements(SharedType& list) {
  std::set<std::uint64_t> seen;
  return std::ranges::all_of(Array(list).elements(), [&](const Element& element) {
    return seen.insert(hash_value(to_json(element))).second;
  });
}

/// Whether `value` is a few numbers without an ID, like [1, 2] or {"x": 1, "y": 2}.
bool is_point(const Value& value) {
  if (!value.is_object()) return is_tuple(value);
  Value::Array members;
  for (const auto& [name, member] : value.members()) members.push_back(member);
  return !RecordKey::of(value) && is_tuple(Value(std::move(members)));
}

}  // namespace

Path Diff::Place::path() const {
  Path whole = holder.path();
  whole.push_back(step);
  return whole;
}

// ---- values ------------------------------------------------------------------------------------

Result<bool> Diff::revise(const Element& stored, Wanted wanted, Seen seen, const Place& place) {
  if (wanted.node != nullptr) return revise_as_node(stored, *wanted.node);
  const Value& json = *wanted.json;
  SharedType* const type = type_in(stored);
  if (grain_ == Grain::kReplace && (type != nullptr || json.is_object() || json.is_array()))
    return false;
  if (wanted.shape->round_trip != nullptr && wanted.shape->round_trip(to_json(stored)) == json)
    return true;
  if (names_kind(json, writer_.typed_forms()) && !has_type_member(stored)) {
    SYNCLINE_TRY_ASSIGN(node, read_typed(json, {.path = place.path()}));
    prepare_comparison(nodes_.emplace_back(std::move(node)), likeness_);
    return revise_as_node(stored, nodes_.back());
  }
  if (const auto* plain = std::get_if<Value>(&stored))
    return *plain == json || *plain == overlay(*plain, json, *wanted.shape, likeness_);
  const TypeKind kind = type != nullptr ? type->kind() : TypeKind::kUntyped;
  const bool is_map = kind == TypeKind::kMap || kind == TypeKind::kXmlHook;
  const bool is_container =
      (is_map && json.is_object()) || (kind == TypeKind::kArray && json.is_array());
  if (is_container && is_map && differs_in(kKindMembers, *type, wanted)) return false;
  if (is_container || (kind == TypeKind::kText && json.is_string())) {
    SYNCLINE_TRY(plan_content(*type, wanted, seen));
    return true;
  }
  const bool is_xml = has_xml_children(kind) || kind == TypeKind::kXmlText;
  if (!(type == nullptr ? json.is_object() : is_xml && json.is_string())) return false;
  if (to_json(stored) == json || is_unchanged(wanted, seen)) return true;
  return invalid_at(
      place.path(),
      std::string(is_xml ? "XML" : "a subdocument") +
          " is stored here, and JSON cannot edit it: use the typed form, or replace it");
}

Result<bool> Diff::revise_as_node(const Element& stored, const ContentNode& wanted) {
  SharedType* const type = type_in(stored);
  if (type == nullptr) return can_become(read_content(stored).value(), wanted, likeness_);
  if (!wanted.is(type->kind()) || wanted.text != type->node_name() ||
      differs_in(kKindMembers, *type, Wanted(wanted)))
    return false;
  SYNCLINE_TRY(plan_content(*type, Wanted(wanted), {}));
  return true;
}

Result<void> Diff::plan_content(SharedType& type, Wanted wanted, Seen seen) {
  if (wanted.node == nullptr) {
    if (wanted.json->is_object()) return plan_members(type, wanted, seen);
    if (wanted.json->is_array()) return plan_elements(type, wanted, seen);
    plan_text(type, wanted.json->string(), seen);
    return {};
  }
  if (is_plain_list(type) && is_plain_list(*wanted.node)) {
    SYNCLINE_TRY(plan_elements(type, wanted, {}));
  } else if (Array(type).size() > 0 || !wanted.node->children.empty()) {
    SYNCLINE_TRY_ASSIGN(stored, read_content(type));
    prepare_comparison(nodes_.emplace_back(std::move(stored)), likeness_);
    SYNCLINE_TRY(plan_children(nodes_.back(), *wanted.node));
  }
  return plan_members(type, wanted, {});
}

Result<Diff::Insertion> Diff::insertion(Wanted wanted, std::span<const Element> models,
                                        const Place& place) {
  if (wanted.node != nullptr) return Insertion{input_of(*wanted.node), wanted.node};
  if (copier_ != nullptr) {
    SYNCLINE_TRY_ASSIGN(copy,
                        copier_->copy_for(*wanted.json, *wanted.shape, grain_ != Grain::kReplace));
    if (copy) {
      const Copy& kept = copies_.emplace_back(*std::move(copy));
      note_copies(kept, place);
      return Insertion{.input = input_of(kept.content), .copy = &kept};
    }
    if (wanted.json->is_object() || wanted.json->is_array()) inserted_.push_back(wanted.json);
  }
  if (grain_ == Grain::kReplace) models = {};
  Path step{place.step};
  Result<Input> input = stored_like(*wanted.json, models, step, writer_.typed_forms());
  if (input.ok()) return Insertion{*std::move(input)};
  // Finding the path takes a search in each ancestor, so it is done only now.
  Path path = place.path();
  return stored_like(*wanted.json, models, path, writer_.typed_forms()).error();
}

Result<Diff::Insertion> Diff::replacement(const Element& stored, Wanted wanted, Seen seen,
                                          const Place& place) {
  const auto* const plain = std::get_if<Value>(&stored);
  if (plain == nullptr || wanted.json == nullptr || grain_ == Grain::kReplace ||
      has_other_key(*plain, *wanted.json) ||
      (copier_ != nullptr && copier_->has_source(*wanted.json)))
    return insertion(wanted, {&stored, 1}, place);
  const Value* const base = writer_.is_draft() ? seen.json : nullptr;
  const Value merged = overlay_changes(*plain, base, *wanted.json, *wanted.shape, likeness_);
  Result<Insertion> made = insertion(Wanted(merged), {&stored, 1}, place);
  if (!inserted_.empty() && inserted_.back() == &merged) inserted_.pop_back();
  return made;
}

// ---- maps --------------------------------------------------------------------------------------

Result<void> Diff::plan_member(Map map, const std::string& key, Wanted wanted, Seen seen) {
  const std::optional<Element> stored = map.get(key);
  const Place place{map.type(), key};
  const bool is_whole = stored && is_replaced_whole(*stored, wanted, seen, writer_);
  if (stored && !is_whole) {
    SYNCLINE_TRY_ASSIGN(stays, revise(*stored, wanted, seen, place));
    if (stays) return {};
  }
  if (seen.json != nullptr) {
    const bool by_us = stored ? seen.is_own_write(writer_, map.type().doc(), map.entry_id(key))
                              : writer_.has_removed(seen.id());
    // As if both were concurrent: an edit goes with the container that it was made in.
    const auto* const plain = stored ? std::get_if<Value>(&*stored) : nullptr;
    const bool is_scalar = plain != nullptr && !plain->is_object() && !plain->is_array();
    const bool is_gone = (!stored || is_whole || is_scalar) && is_edited_container(wanted, seen);
    if (!by_us && (is_gone || is_unchanged(wanted, seen))) return {};
  }
  const bool needs_models = !stored && wanted.json != nullptr;
  const std::vector<Element> models =
      needs_models ? models_in(map, key, *wanted.json) : std::vector<Element>();
  SYNCLINE_TRY_ASSIGN(
      made, stored ? replacement(*stored, wanted, seen, place) : insertion(wanted, models, place));
  touches_.push_back(
      {.kind = stored ? Touch::kChange : Touch::kAdd, .type = &map.type(), .key = key});
  edits_.emplace_back([this, map, key, made = std::move(made)]() mutable {
    writer_.set(map, key, std::move(made.input));
    complete(made, map.type().doc(), [&] { return *map.entry_id(key); });
  });
  return {};
}

Result<void> Diff::plan_members(SharedType& type, Wanted wanted, Seen seen) {
  const Map map(type);
  const SeenMembers read(seen);
  // Counted on the way, while each entry is in the processor's cache.
  std::size_t stored_count = 0;
  if (wanted.node != nullptr) {
    for (const ContentNode& entry : wanted.node->entries) {
      if (map.has(entry.key)) ++stored_count;
      SYNCLINE_TRY(plan_member(map, entry.key, Wanted(entry), {}));
    }
  } else {
    const EqualParts::InContainer equal = equal_in(type, wanted);
    std::size_t index = 0;
    for (const auto& [key, member] : wanted.json->members()) {
      const bool is_stored = equal.has(index++);
      if (is_stored || map.has(key)) ++stored_count;
      if (is_stored && !seen.has_baseline) continue;
      if (is_unread_default(map, key, member, *wanted.shape, read[key], writer_)) continue;
      Seen part = read[key];
      // The writer has edited a default, and another client has stored the member since.
      if (part.has_baseline && part.json == nullptr && (member.is_object() || member.is_array()) &&
          map.has(key))
        part.json = wanted.shape->fallback(key);
      SYNCLINE_TRY(plan_member(map, key, Wanted(member, *wanted.shape->member(key)), part));
    }
  }
  if (stored_count == map.size()) return {};

  std::set<std::string_view> names;
  if (wanted.node != nullptr) {
    for (const ContentNode& entry : wanted.node->entries) names.insert(entry.key);
  } else {
    for (const auto& [key, member] : wanted.json->members()) names.insert(names.end(), key);
  }
  for (std::string& key : map.keys()) {
    if (names.contains(key)) continue;
    const Element stored = *map.get(key);
    if (is_unseen(key, std::get_if<Value>(&stored), *wanted.shape, likeness_)) continue;
    const Value* const saw = read[key].json;
    const bool is_unread =
        seen.has_baseline && (saw == nullptr || is_unseen(key, saw, *wanted.shape, likeness_));
    if (is_unread && !seen.is_own_write(writer_, type.doc(), map.entry_id(key))) continue;
    touches_.push_back({.kind = Touch::kRemove, .type = &type, .key = key});
    edits_.emplace_back([this, map, key = std::move(key)] { writer_.remove(map, key); });
  }
  return {};
}

// ---- lists -------------------------------------------------------------------------------------

Result<void> Diff::plan_element(Array list, std::size_t index, Wanted wanted, Seen seen,
                                bool is_same_record) {
  const Element stored = list.get(index);
  const bool is_record = is_type(stored, TypeKind::kMap) || is_type(stored, TypeKind::kArray);
  const bool is_other =
      is_type(stored, TypeKind::kMap) && differs_in(kKeyMembers, *type_in(stored), wanted);
  const bool may_stay =
      !is_record || !is_fine(grain_) || names_kind(*wanted.json, writer_.typed_forms()) ||
      (is_same_record && !is_other) || continues_element(list, index, *wanted.json, *wanted.shape);
  const bool carries_members = wanted.shape->kind == Shape::Kind::kStruct && !is_other;
  if (!may_stay && !carries_members) return plan_replacement(list, index, wanted, seen);
  SYNCLINE_TRY_ASSIGN(stays, revise(stored, wanted, seen, {list.type(), index}));
  if (!stays) return plan_replacement(list, index, wanted, seen);
  if (!may_stay) plan_replacement(list, index, Insertion{.moved = type_in(stored)});
  return {};
}

Result<void> Diff::plan_replacement(Array list, std::size_t index, Wanted wanted, Seen seen) {
  SYNCLINE_TRY_ASSIGN(made, replacement(list.get(index), wanted, seen, {list.type(), index}));
  plan_replacement(list, index, std::move(made));
  return {};
}

void Diff::plan_replacement(Array list, std::size_t index, Insertion made) {
  touches_.push_back({.kind = Touch::kRemove, .type = &list.type(), .index = index, .count = 1});
  touches_.push_back({.kind = Touch::kAdd, .type = &list.type()});
  edits_.emplace_back([this, writer = writer_, list, index, made = std::move(made)]() mutable {
    copy_moved(made);
    writer.replace(list, index, std::move(made.input));
    complete(made, list.type().doc(), [&] { return element_id(list.type(), index); });
  });
}

/// REQUIRES: `wanted`, the list and what was read of it have one length.
Result<void> Diff::plan_by_index(Array list, Wanted wanted, Seen seen) {
  for (std::size_t i = 0; i < list.size(); ++i) {
    const Wanted item(wanted.json->items()[i], wanted.shape->element());
    const Seen part = seen.json != nullptr ? seen.at(i, seen.json->items()[i]) : Seen();
    SYNCLINE_TRY_ASSIGN(stays, revise(list.get(i), item, part, {list.type(), i}));
    if (!stays && !is_unchanged(item, part)) SYNCLINE_TRY(plan_replacement(list, i, item, part));
  }
  return {};
}

template <typename Plan>
auto Diff::exempting(bool is_exempt, const Plan& plan) {
  has_matched_grid_ = has_matched_grid_ || is_exempt;
  const Writer outer = std::exchange(writer_, is_exempt ? writer_.exempt() : writer_);
  auto planned = plan();
  writer_ = outer;
  return planned;
}

Result<void> Diff::plan_elements(SharedType& type, Wanted wanted, Seen seen) {
  const auto has_length = [&](const Value* json) {
    return json != nullptr && json->is_array() && json->items().size() == Array(type).size();
  };
  if (has_length(wanted.json) && wanted.shape->is_fixed && is_fine(grain_) &&
      (seen.json == nullptr || has_length(seen.json)))
    return plan_by_index(Array(type), wanted, seen);
  std::vector<Value> values;
  std::vector<std::optional<ID>> ids(wanted.element_ids.begin(), wanted.element_ids.end());
  if (wanted.node != nullptr) {
    for (const ContentNode& child : wanted.node->children) {
      values.push_back(json_of(child));
      ids.push_back(child.id);
    }
  }
  const std::span<const Value> items = wanted.node != nullptr ? values : wanted.json->items();
  const ListPlan plan = plan_list({type, items, ids, wanted.shape->element(), seen, grain_,
                                   likeness_, wanted.node != nullptr, equal_in(type, wanted)},
                                  writer_);
  return exempting(plan.is_redrawn,
                   [&] { return plan_steps(type, plan, wanted, items, !ids.empty()); });
}

Result<void> Diff::plan_steps(SharedType& type, const ListPlan& plan, Wanted wanted,
                              std::span<const Value> items, bool has_ids) {
  const Shape& shape = wanted.shape->element();
  const EqualParts::InContainer equal = equal_in(type, wanted);
  note_moves(type, plan, wanted, items);
  // Equal numbers say nothing about a move, unless the writer has named them or only reorders.
  const bool moves_numbers = has_ids || plan.is_permutation();
  const Array list(type);
  std::map<std::size_t, Splice> splices;  // by the index at which they end
  std::size_t next = plan.first + plan.stored.size();
  for (std::size_t n = plan.steps.size(); n-- > 0;) {
    const std::size_t index = plan.first + n;
    const Wanted item =
        wanted.node != nullptr ? Wanted(wanted.node->children[index]) : Wanted(items[index], shape);
    const ListPlan::Step& step = plan.steps[n];
    if (step.kind != StepKind::kRevise || step.seen.has_baseline ||
        !equal.has(index, plan.first + step.from)) {
      SYNCLINE_TRY_ASSIGN(made, exempting(step.is_found_row, [&] {
                            return plan_step(list, plan, n, item, next, moves_numbers);
                          }));
      if (made) splices[next].insertions.push_back(*std::move(made));
    }
    if (step.kind == StepKind::kRevise || step.kind == StepKind::kReplace)
      next = plan.first + step.from;
  }
  std::size_t end = plan.first + plan.stored.size();
  for (std::size_t i = plan.stored.size(); i-- > 0;) {
    if (plan.removed[i]) {
      ++splices[end].count;
    } else {
      end = plan.first + i;
    }
  }
  plan_splices(list, std::move(splices));
  return {};
}

void Diff::note_moves(SharedType& list, const ListPlan& plan, Wanted wanted,
                      std::span<const Value> items) {
  if (writer_.is_exempt()) planned_moves_.exempt(list);
  if (!writer_.has_strict_lists() || !is_fine(grain_)) return;
  const bool is_position = wanted.json != nullptr && is_tuple(*wanted.json, *wanted.shape);
  const bool is_permutation = plan.is_permutation();
  bool has_match = false;
  for (std::size_t n = 0; n < plan.steps.size(); ++n) {
    const Value& item = items[plan.first + n];
    if (plan.steps[n].kind == StepKind::kInsert && item.is_string())
      planned_moves_.note_string(list, item.string());
    if (plan.steps[n].kind != StepKind::kMove) continue;
    const bool is_named = !wanted.element_ids.empty() && wanted.element_ids[plan.first + n];
    if (is_named) planned_moves_.note_reordering(list);
    // A sliding window may gain at one end the number that it drops at the other.
    const std::size_t from = plan.steps[n].from;
    const bool slides = std::max(from, n) - std::min(from, n) + 1 == items.size();
    has_match |= item.is_object() || item.is_array()
                     ? !is_point(item)
                     : item.is_string() || (is_permutation && !slides);
  }
  // In a position, or where elements repeat, a new one may equal an old one by chance.
  if (has_match && !is_position && has_distinct_elements(list))
    planned_moves_.note_reordering(list);
}

void Diff::note_copies(const Copy& copy, const Place& place) {
  if (!writer_.has_strict_lists() || !is_fine(grain_)) return;
  const auto* const index = std::get_if<std::size_t>(&place.step);
  for (const Copy::Part& part : copy.parts) {
    const std::optional<ID> source = part.source->element;
    const Step& step = part.path.empty() ? place.step : part.path.back();
    if (!source || part.source->log != writer_.moves() ||
        !std::holds_alternative<std::size_t>(step))
      continue;
    const bool stays = index != nullptr && *index < Array(place.holder).size() &&
                       element_id(place.holder, *index) == *source;
    if (!stays) planned_moves_.note_copy(*source);
  }
}

/// Returns the element to insert before the index `next`, if any.
Result<std::optional<Diff::Insertion>> Diff::plan_step(Array list, const ListPlan& plan,
                                                       std::size_t n, Wanted wanted,
                                                       std::size_t next, bool moves_numbers) {
  using Planned = std::optional<Insertion>;
  const ListPlan::Step& step = plan.steps[n];
  const Place place{list.type(), plan.first + n};
  if (step.kind == StepKind::kSkip) return Planned();
  if (step.kind == StepKind::kInsert) {
    const std::vector<Element> models =
        wanted.json != nullptr ? models_in(list, next, *wanted.json) : std::vector<Element>();
    SYNCLINE_TRY_ASSIGN(made, insertion(wanted, models, place));
    return Planned(std::move(made));
  }
  const Element& stored = plan.stored[step.from];
  const std::size_t index = plan.first + step.from;
  const std::size_t touches = touches_.size();
  // The new version of a point gets the members that a struct does not have.
  const bool carries_members = step.kind == StepKind::kReplace &&
                               wanted.shape->kind == Shape::Kind::kStruct &&
                               is_type(stored, TypeKind::kMap);
  bool stays = false;
  // A string edits the live text at its position.
  if (step.kind != StepKind::kReplace || carries_members ||
      (wanted.json != nullptr && !wanted.json->is_array() && !wanted.json->is_object())) {
    SYNCLINE_TRY_ASSIGN(revised, revise(stored, wanted, step.seen, place));
    stays = revised ||
            (step.kind == StepKind::kRevise && is_unchanged(wanted, step.seen) &&
             !step.seen.is_own_write(writer_, list.type().doc(), element_id(list.type(), index)));
  }
  if (step.kind != StepKind::kMove && step.kind != StepKind::kCarry) {
    if (!stays) SYNCLINE_TRY(plan_replacement(list, index, wanted, step.seen));
    if (stays && carries_members && wanted.json->is_object())
      plan_replacement(list, index, Insertion{.moved = type_in(stored)});
    return Planned();
  }
  Result<Insertion> made = !stays ? replacement(stored, wanted, step.seen, place)
                           : type_in(stored) != nullptr
                               ? Insertion{.moved = type_in(stored)}
                               : Insertion{.input = input_of(read_content(stored).value())};
  if (!made.ok()) return made.error();
  const auto* const plain = std::get_if<Value>(&stored);
  const bool is_known = plain == nullptr || moves_numbers || plain->is_string() ||
                        plain->is_object() || plain->is_array();
  if (step.kind == StepKind::kMove && is_known) {
    made->from = element_id(list.type(), index);
    made->is_equal = stays && touches_.size() == touches;
  }
  return Planned(*std::move(made));
}

/// `splices` are keyed by the index at which they end, and have their insertions in reverse.
void Diff::plan_splices(Array list, std::map<std::size_t, Splice> splices) {
  std::size_t removed = 0;
  std::size_t inserted = 0;
  std::size_t moved = 0;
  for (const auto& [end, splice] : splices) {
    removed += splice.count;
    inserted += splice.insertions.size();
    for (const Insertion& made : splice.insertions) moved += made.is_equal ? 1 : 0;
  }
  for (const auto& [end, splice] : splices) {
    if (splice.count > 0)
      touches_.push_back({.kind = Touch::kRemove,
                          .type = &list.type(),
                          .index = end - splice.count,
                          .count = splice.count,
                          .is_move = moved == removed});
    if (!splice.insertions.empty()) touches_.push_back({.kind = Touch::kAdd, .type = &list.type()});
  }
  if (splices.empty()) return;
  if (removed > 0 && inserted > 0) edits_.emplace_back([this] { writer_.note_replacement(); });
  edits_.emplace_back([this, writer = writer_, list, splices = std::move(splices)]() mutable {
    for (auto& [end, splice] : splices)
      for (Insertion& made : splice.insertions) copy_moved(made);
    for (auto at = splices.rbegin(); at != splices.rend(); ++at) {
      auto& [count, insertions] = at->second;
      std::ranges::reverse(insertions);
      std::vector<Input> inputs;
      for (Insertion& made : insertions) inputs.push_back(std::move(made.input));
      const std::size_t index = at->first - count;
      writer.splice(list, index, count, std::move(inputs));
      for (std::size_t i = 0; i < insertions.size(); ++i)
        complete(insertions[i], list.type().doc(),
                 [&] { return element_id(list.type(), index + i); });
    }
  });
}

/// Reads a moved element, which has its edits by now.
void Diff::copy_moved(Insertion& made) {
  if (made.moved == nullptr) return;
  SharedSource source = read_source(made.moved, made.from, writer_.moves());
  if (source)
    made.copy = &copies_.emplace_back(Copy{source->content, {{{}, source, true, made.is_equal}}});
  made.input = source ? input_of(source->content) : shared(made.moved->to_json());
}

void Diff::complete(const Insertion& made, Doc& doc, FunctionRef<ID()> id) const {
  if (made.content != nullptr) fill(crdt::live_type_at(doc, id()), *made.content);
  if (made.copy != nullptr) made.copy->complete(doc, id(), writer_);
  if (MoveLog* const log = writer_.moves(); log != nullptr && made.from)
    log->note_copy({.content = {}, .element = made.from, .log = log, .edit = log->edit()}, doc,
                   id(), false, made.is_equal);
}

// ---- texts and XML -----------------------------------------------------------------------------

void Diff::plan_text(SharedType& text, const std::string& wanted, Seen seen) {
  std::string before = Text(text).string();
  const bool has_read = seen.json != nullptr && seen.json->is_string();
  std::string after = seen.has_baseline
                          ? merge_strings(has_read ? seen.json->string() : "", wanted, before)
                          : wanted;
  if (after == before) return;
  touches_.push_back({.kind = Touch::kChange, .type = &text});
  edits_.emplace_back([this, &text, before = std::move(before), after = std::move(after)] {
    Changes* const records =
        records_texts_ ? &texts_.emplace_back(&text, TextRecords{before, {}}).second.changes
                       : nullptr;
    SYNCLINE_CHECK(Tree(text, records).assign_text({}, after).ok(), "a text takes any string");
  });
}

Result<void> Diff::plan_children(const ContentNode& stored, const ContentNode& wanted) {
  if (stored.children.empty() && wanted.children.empty()) return {};
  SharedType& type = *stored.sources.front();
  if (is_plain_list(type) && is_plain_list(wanted)) return plan_elements(type, Wanted(wanted), {});
  // Like the editors, empty a paragraph's only text, so that concurrent typing in it survives.
  if (likeness_ == Likeness::kEditorTree && wanted.children.empty() &&
      stored.children.size() == 1 && stored.children.front().is(TypeKind::kXmlText))
    return plan_children(stored.children.front(), wanted);
  SequenceEdit edit(stored, wanted, likeness_);
  for (const auto& [from, to] : edit.kept()) {
    SYNCLINE_TRY(plan_children(*from, *to));
    SYNCLINE_TRY(plan_members(*from->sources.front(), Wanted(*to), {}));
  }
  if (edit.empty()) return {};
  touches_.push_back({.kind = Touch::kChange, .type = &type});
  edits_.emplace_back([edit = std::move(edit)] { edit.apply(); });
  return {};
}

void Diff::apply(Doc& doc, RecordsByText* records) {
  if (edits_.empty()) return;
  records_texts_ = records != nullptr;
  doc.transact([&](Transaction&) {
    for (const auto& edit : edits_) edit();
    for (auto& [text, changes] : texts_)
      if (!text->deleted()) records->emplace(text->path(), std::move(changes));
  });
}

}  // namespace syncline::content
