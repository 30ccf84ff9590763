// How JSON trees map to shared types: finding places, comparing, and the edits of a tree.
#include "content/tree.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "content/assignment_records.hpp"
#include "content/diff.hpp"
#include "content/errors.hpp"
#include "content/place_errors.hpp"
#include "content/rich_values.hpp"
#include "content/sequence_edit.hpp"
#include "content/typed_form.hpp"
#include "content/value_checks.hpp"
#include "encoding/tuning.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

const std::string kEnd = "-";

}  // namespace

std::optional<std::size_t> index_of(const Step& step, std::size_t size) {
  if (const auto* index = std::get_if<std::size_t>(&step)) return *index;
  const std::string& text = std::get<std::string>(step);
  if (text == kEnd) return size;
  if (text.empty() || (text.size() > 1 && text.front() == '0')) return std::nullopt;
  std::size_t index = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), index);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return index;
}

namespace {

// ---- values ------------------------------------------------------------------------------------

/// Whether it can be stored as it is, in lists too.
bool fits_anywhere(const Value& value) {
  return value.is_null() || value.is_bool() || value.is_number();
}

/// `path` is as it was afterwards, unless there is an error.
Result<Value> checked(const Value& value, Path& path, bool in_list) {
  SYNCLINE_TRY(check_storable(value, path, in_list));
  return wire_value(value);
}

/// Makes `change` in `plain`, which is the value at the first `depth` steps of its path.
void apply_to_plain(const Change& change, std::size_t depth, Value& plain) {
  const bool splices = change.type == Change::Type::kSplice;
  Value* at = &plain;
  for (; depth + (splices ? 0 : 1) < change.path.size(); ++depth)
    at = std::visit([&](const auto& step) { return &(*at)[step]; }, change.path[depth]);
  if (splices) {
    const auto first = at->items().begin() + static_cast<std::ptrdiff_t>(change.index);
    const Value::Array& inserted = change.inserted.items();
    at->items().insert(at->items().erase(first, first + std::ssize(change.removed.items())),
                       inserted.begin(), inserted.end());
  } else if (const auto* index = std::get_if<std::size_t>(&change.path.back())) {
    (*at)[*index] = *change.new_value;
  } else if (const std::string& key = std::get<std::string>(change.path.back()); change.new_value) {
    at->set(key, *change.new_value);
  } else {
    std::erase_if(at->members(), [&](const Value::Member& member) { return member.first == key; });
  }
}

NewType new_text(std::string text) {
  NewType type;
  type.kind = TypeKind::kText;
  type.text = std::move(text);
  return type;
}

}  // namespace

std::optional<std::size_t> size_of_list(const Element& element) {
  if (is_type(element, TypeKind::kArray)) return Array(*type_in(element)).size();
  const auto* plain = std::get_if<Value>(&element);
  return plain != nullptr && plain->is_array() ? std::optional(plain->items().size())
                                               : std::nullopt;
}

Path to_path(std::vector<std::string> tokens) {
  return {std::make_move_iterator(tokens.begin()), std::make_move_iterator(tokens.end())};
}

SharedType* Found::type(TypeKind kind) const {
  return is_type(element, kind) ? type_in(element) : nullptr;
}

SharedType* Found::type() const { return type_in(element); }

const std::string* Found::string() const {
  const auto* const plain = std::get_if<Value>(&element);
  return found() && plain != nullptr && plain->is_string() ? &plain->string() : nullptr;
}

/// A place that a value can be put into: a member of a map or an element of a list.
struct Tree::Slot {
  Path above;  ///< the holder's
  /// Null inside a plain value.
  SharedType* holder = nullptr;
  Step step;  ///< what the holder calls the place
  std::optional<Element> old;
  bool append = false;  ///< the place after the last of a list, asked for as such

  bool in_list() const { return std::holds_alternative<std::size_t>(step); }
  const std::string& key() const { return std::get<std::string>(step); }
  std::size_t index() const { return std::get<std::size_t>(step); }
  Path path() const {
    Path whole = above;
    whole.push_back(step);
    return whole;
  }
};

Tree::Tree(SharedType& root, Changes* records, Gate gate, Writer writer)
    : root_(&root), records_(records), gate_(std::move(gate)), writer_(writer) {}

// ---- reading -----------------------------------------------------------------------------------

namespace {

/// One step down; what it found replaces `found`.
void enter(Found& found, const Step& step) {
  const auto missing = [&] { found.outcome = Found::Outcome::kMissing; };
  const auto go = [&](Step met, Element element, SharedType* holder) {
    found.path.push_back(std::move(met));
    found.holder = holder;
    found.element = std::move(element);
  };
  const auto* key = std::get_if<std::string>(&step);
  const auto* plain = std::get_if<Value>(&found.element);
  if (SharedType* map = found.type(TypeKind::kMap); map != nullptr && key != nullptr) {
    std::string name = encoding::to_wire_utf8(*key);
    std::optional<Element> member = Map(*map).get(name);
    return member ? go(std::move(name), *std::move(member), map) : missing();
  }
  if (SharedType* list = found.type(TypeKind::kArray)) {
    const std::size_t size = Array(*list).size();
    if (const auto index = index_of(step, size))
      return *index < size ? go(*index, Array(*list).get(*index), list) : missing();
  }
  if (plain != nullptr && plain->is_object() && key != nullptr) {
    const Value* member = plain->find(*key);
    return member != nullptr ? go(*key, Value(*member), nullptr) : missing();
  }
  if (plain != nullptr && plain->is_array()) {
    const std::size_t size = plain->items().size();
    if (const auto index = index_of(step, size))
      return *index < size ? go(*index, Value(plain->items()[*index]), nullptr) : missing();
  }
  if (found.type(TypeKind::kUntyped) != nullptr) return missing();
  found.outcome = Found::Outcome::kWrongKind;
}

}  // namespace

Found Tree::find(const Path& path) const { return follow(path); }

Found Tree::follow(std::span<const Step> path) const {
  Found found;
  found.element = root_;
  found.path.reserve(path.size());
  for (const Step& step : path) {
    enter(found, step);
    if (!found.found()) break;
  }
  return found;
}

Result<Found> Tree::require(const Path& path) const {
  Found found = find(path);
  if (!found.found()) return nowhere(found, path);
  return found;
}

Result<Value> Tree::get(const Path& path) const {
  SYNCLINE_TRY_ASSIGN(found, require(path));
  return to_json(found.element);
}

SharedSource Tree::source_at(const Path& path, const MoveLog* log) const {
  const Found found = find(path);
  if (!found.found()) return nullptr;
  const auto* const plain = std::get_if<Value>(&found.element);
  const bool is_element = found.holder != nullptr && found.holder->kind() == TypeKind::kArray;
  if (plain != nullptr && !is_element) return nullptr;
  if (found.type(TypeKind::kUntyped) != nullptr) return nullptr;
  if (!is_element) return read_source(found.element, std::nullopt, log);
  return read_source(found.element,
                     element_id(*found.holder, std::get<std::size_t>(found.path.back())), log);
}

/// Finds the place that a path names, without having to move it: this is done for every change.
Result<void> Tree::reach(const Path& path, Slot& slot) const {
  Found parent = follow(std::span(path).first(path.size() - 1));
  if (!parent.found()) return nowhere(parent, path);
  const Step& step = path.back();
  slot.holder = type_in(parent.element);
  const auto* const plain = std::get_if<Value>(&parent.element);
  const bool is_map =
      parent.type(TypeKind::kMap) != nullptr || (plain != nullptr && plain->is_object());
  if (is_map && std::holds_alternative<std::string>(step)) {
    slot.above = std::move(parent.path);
    slot.step = encoding::to_wire_utf8(std::get<std::string>(step));
    if (plain == nullptr) {
      slot.old = Map(*slot.holder).get(slot.key());
    } else if (const Value* member = plain->find(slot.key())) {
      slot.old = *member;
    }
    return {};
  }
  if (const std::optional<std::size_t> size = size_of_list(parent.element)) {
    if (const auto index = index_of(step, *size)) {
      if (*index < *size)
        slot.old = plain != nullptr ? plain->items()[*index] : Array(*slot.holder).get(*index);
      slot.append = step == Step(kEnd);
      slot.above = std::move(parent.path);
      slot.step = *index;
      return {};
    }
  }
  parent.outcome = Found::Outcome::kWrongKind;
  return nowhere(parent, path);
}

Result<Found> Tree::require_node(const Path& path) const {
  Found found = find(path);
  while (found.outcome == Found::Outcome::kWrongKind) {
    SharedType* const parent = found.type();
    if (parent == nullptr || !has_xml_children(parent->kind())) break;
    const Array children(*parent);
    const auto index = index_of(path[found.path.size()], children.size());
    if (!index) break;
    if (*index >= children.size()) {
      found.outcome = Found::Outcome::kMissing;
      break;
    }
    found.element = children.get(*index);
    found.path.emplace_back(*index);
    if (found.path.size() == path.size()) found.outcome = Found::Outcome::kFound;
  }
  if (!found.found()) return nowhere(found, path);
  return found;
}

Result<Found> Tree::require_text(const Path& path) const {
  SYNCLINE_TRY_ASSIGN(found, require_node(path));
  if (found.type(TypeKind::kText) != nullptr || found.type(TypeKind::kXmlText) != nullptr)
    return found;
  return wrong_kind(found.path, found.element, "a live text");
}

// ---- members and elements ----------------------------------------------------------------------

Result<void> Tree::set(const Path& path, const Value& value) {
  if (!path.empty() && overwrite(path, value)) return {};
  return set(path, value, {});
}

Result<void> Tree::set(const Path& path, const Value& value, const AssignOptions& options) {
  Slot slot;
  if (!path.empty()) SYNCLINE_TRY(reach(path, slot));
  Path at = path.empty() ? path : slot.path();
  SharedType* const type = path.empty() ? root_ : slot.old ? type_in(*slot.old) : nullptr;
  const EqualParts compared(options.equal == nullptr ? type : nullptr, value, options.grain);
  const EqualParts& equal = options.equal != nullptr ? *options.equal : compared;
  SYNCLINE_TRY(check_storable(value, at, !path.empty() && slot.in_list(), equal));
  // A large value is not copied only to be compared.
  if (type != nullptr && is_wire_value(value, equal))
    return assign(path.empty() ? nullptr : &slot, value, options, equal);
  Value stored = wire_value(value);
  if (path.empty()) return assign(nullptr, stored, options, {});
  if (slot.in_list() && !slot.old) {
    const Found list = find(slot.above);
    if (slot.append) return splice(list, slot.index(), 0, {std::move(stored)}, options.sources);
    return past_the_end(slot.above, *size_of_list(list.element),
                        "nothing at index " + std::to_string(slot.index()) +
                            " to replace; push_back (\"-\" in a pointer) appends");
  }
  if (slot.holder == nullptr) {
    Change change{.type = slot.old ? Change::Type::kUpdate : Change::Type::kAdd,
                  .path = std::move(at)};
    if (slot.old) change.old_value = std::get<Value>(*std::move(slot.old));
    const bool keeps_unseen = slot.old && options.grain != Grain::kReplace;
    const Value* const base = options.is_draft ? &options.baseline->json : nullptr;
    change.new_value = keeps_unseen ? overlay_changes(*change.old_value, base, stored,
                                                      *options.shape, options.likeness)
                                    : stored;
    return change.old_value == change.new_value ? Result<void>() : edit_plain(std::move(change));
  }
  const bool is_scalar = !stored.is_object() && !stored.is_array() && options.sources.empty() &&
                         (!slot.old || std::holds_alternative<Value>(*slot.old));
  return is_scalar ? set_scalar(std::move(slot), std::move(stored))
                   : assign(&slot, stored, options, {});
}

/// A number, or the like, in the place of another, where only maps lead there, as most changes are:
/// all that set() would do, without a second look at anything. False: nothing was done.
bool Tree::overwrite(const Path& path, const Value& value) const {
  const bool as_it_is =
      fits_anywhere(value) || (value.is_string() && encoding::is_utf8(value.string()));
  if (gate_ || !as_it_is || path.size() > encoding::kMaxDepth) return false;
  SharedType* map = root_;
  Value old;
  for (const Step& step : path) {
    const auto* key = std::get_if<std::string>(&step);
    if (key == nullptr || map == nullptr || map->kind() != TypeKind::kMap) return false;
    if (&step != &path.back()) {
      map = Map(*map).type_at(*key);
    } else if (!Map(*map).overwrite(*key, value, old)) {
      // An undo history needs the old value, so the engine cannot reuse its place.
      if (!fits_anywhere(value)) return false;
      std::optional<Element> found = Map(*map).get(*key);
      Value* const plain = found ? std::get_if<Value>(&*found) : nullptr;
      if (plain == nullptr || *plain == value) return false;
      old = std::move(*plain);
      writer_.set(Map(*map), *key, value);
    }
  }
  if (Change* const made = record(Change::Type::kUpdate)) {
    made->path = path;
    made->old_value = std::move(old);
    made->new_value = value;
  }
  return true;
}

/// A scalar where nothing or a plain value is needs no diff.
Result<void> Tree::set_scalar(Slot&& slot, Value&& value) {
  if (slot.old && std::get<Value>(*slot.old) == value) return {};
  SYNCLINE_TRY(put(slot, value));
  if (Change* const made = record(slot.old ? Change::Type::kUpdate : Change::Type::kAdd)) {
    made->path = std::move(slot.above);
    made->path.push_back(std::move(slot.step));
    if (slot.old) made->old_value = std::get<Value>(*std::move(slot.old));
    made->new_value = std::move(value);
  }
  return {};
}

/// Stores, over what is there.
Result<void> Tree::put(const Slot& slot, Input&& input) {
  if (gate_) SYNCLINE_TRY(ask(slot));
  if (slot.in_list()) {
    writer_.replace(Array(*slot.holder), slot.index(), std::move(input));
  } else {
    writer_.set(Map(*slot.holder), slot.key(), std::move(input));
  }
  return {};
}

/// `slot` is null for the root. REQUIRES: `value` is checked.
static bool is_other_string_over_xml(const Element& stored, const Value& value) {
  const SharedType* const type = type_in(stored);
  return value.is_string() && type != nullptr &&
         (has_xml_children(type->kind()) || type->kind() == TypeKind::kXmlText) &&
         to_json(stored) != value;
}

Result<void> Tree::assign(const Slot* slot, const Value& value, const AssignOptions& options,
                          const EqualParts& equal) {
  const TypeKind kind = root_->kind();
  const bool fits_root = (kind == TypeKind::kMap && value.is_object()) ||
                         (kind == TypeKind::kArray && value.is_array()) ||
                         (kind == TypeKind::kText && value.is_string());
  if (slot == nullptr && !fits_root) return wrong_kind({}, root_, describe_new(value));
  const bool discards_xml = slot != nullptr && slot->old && options.baseline == nullptr &&
                            is_other_string_over_xml(*slot->old, value);
  const Grain grain = discards_xml ? Grain::kReplace : options.grain;
  Wanted wanted(value, *options.shape);
  if (is_fine(options.grain)) wanted.element_ids = options.element_ids;
  const Seen seen = Seen::of(is_fine(options.grain) ? options.baseline : nullptr);
  Copier copier(writer_, options.likeness);
  copier.add(value, options.sources);
  std::optional<Diff> planned;
  const auto plan = [&] {
    Diff& diff = planned.emplace(options.is_draft ? writer_.of_draft() : writer_, grain,
                                 options.likeness, &copier, &equal);
    return slot == nullptr   ? diff.plan_content(*root_, wanted, seen)
           : slot->in_list() ? diff.plan_element(Array(*slot->holder), slot->index(), wanted, seen,
                                                 options.is_same_record)
                             : diff.plan_member(Map(*slot->holder), slot->key(), wanted, seen);
  };
  // Only the whole plan shows a record that changes its list. It may fit no model in the new one.
  const Result<void> first = plan();
  SharedType* const stored = slot == nullptr ? root_ : slot->old ? type_in(*slot->old) : nullptr;
  const bool has_pairs =
      grain != Grain::kReplace && stored != nullptr &&
      (first.ok() ? copier.pair_records(planned->touches(), planned->inserted(), seen.json)
                  : copier.pair_records(*stored, value, seen.json));
  SYNCLINE_TRY(has_pairs ? plan() : first);
  Diff& diff = *planned;
  SYNCLINE_TRY(diff.check_order());
  if (slot != nullptr && slot->in_list() && !diff.touches().empty() &&
      may_begin_swap(writer_, value, options.sources))
    return reordering_error(to_pointer(slot->above));
  for (const TreeTouch& touch : diff.touches()) {
    const Result<void> allowed = ask(touch);
    if (allowed.ok()) continue;
    if (diff.has_matched_grid()) {
      AssignOptions plainer = options;
      plainer.grain = Grain::kNoGrids;
      return assign(slot, value, plainer, equal).ok() ? Result<void>() : allowed;
    }
    // A coarser write has no baseline, and would undo the changes of others.
    if (options.is_draft || !is_fine(options.grain) || options.shape->kind == Shape::Kind::kValue)
      return allowed.error();
    AssignOptions coarser = options;
    coarser.grain = Grain::kIndexes;
    return assign(slot, value, coarser, equal).ok() ? Result<void>() : allowed;
  }
  if (slot != nullptr && !slot->old && !options.is_same_record && options.sources.empty() &&
      !diff.touches().empty())
    SYNCLINE_TRY(ask_to_insert(slot->above, slot->step, value));
  if (records_ == nullptr || diff.touches().empty()) {
    diff.apply(root_->doc());
    return {};
  }
  const Path path = slot != nullptr ? slot->path() : Path();
  const auto read = [&] {
    const Found found = find(path);
    return found.found() ? std::optional(to_json(found.element)) : std::nullopt;
  };
  const std::optional<Value> before = read();
  RecordsByText texts;
  std::optional<Value> after;
  root_->doc().transact([&](Transaction&) {
    diff.apply(root_->doc(), &texts);
    after = read();
  });
  record_assignment(path,
                    {before ? &*before : nullptr, after ? &*after : nullptr, &value, options.shape},
                    std::move(texts), *records_);
  return {};
}

/// Makes a change inside a plain value, which Yjs can only store again as a whole.
Result<void> Tree::edit_plain(Change change) {
  Path outermost = change.path;
  Slot slot;
  for (;; outermost.pop_back()) {
    slot = {};
    SYNCLINE_TRY(reach(outermost, slot));
    if (slot.holder != nullptr) break;
  }
  Value plain = std::get<Value>(*slot.old);
  apply_to_plain(change, outermost.size(), plain);
  const Value& old = std::get<Value>(*slot.old);
  SYNCLINE_TRY(check_plain(plain, &old, outermost, writer_.typed_forms()));
  SYNCLINE_TRY(put(slot, std::move(plain)));
  if (records_ != nullptr) records_->push_back(std::move(change));
  return {};
}

Result<void> Tree::remove(const Path& path) {
  if (path.empty())
    return Error(Code::kSchema, "the top of the object cannot be removed; delete the object");
  const Found found = find(path);
  if (!found.found()) return {};
  if (const auto* index = std::get_if<std::size_t>(&found.path.back()))
    return splice(follow(std::span(found.path).first(found.path.size() - 1)), *index, 1, {});
  Change change{.type = Change::Type::kDelete, .path = found.path};
  if (records_ != nullptr) change.old_value = to_json(found.element);
  if (found.holder == nullptr) return edit_plain(std::move(change));
  const std::string& key = std::get<std::string>(found.path.back());
  SYNCLINE_TRY(ask({.kind = TreeTouch::Kind::kRemove, .type = found.holder, .key = key}));
  writer_.remove(Map(*found.holder), key);
  if (records_ != nullptr) records_->push_back(std::move(change));
  return {};
}

// ---- lists -------------------------------------------------------------------------------------

Result<void> Tree::insert(const Path& path, std::size_t index, const Value& value,
                          std::span<const SourceAt> sources) {
  const Found found = find(path);
  if (found.outcome == Found::Outcome::kMissing && found.path.size() + 1 == path.size()) {
    if (index > 0)
      return past_the_end(path, 0, "nothing to insert before at " + std::to_string(index));
    Result<void> done;
    root_->doc().transact([&](Transaction&) {
      std::vector<SourceAt> in_list;
      for (const auto& [part, source] : sources) {
        Path& steps = in_list.emplace_back(SourceAt{{std::size_t{0}}, source}).path;
        steps.insert(steps.end(), part.begin(), part.end());
      }
      done = set(path, Value::array({value}), {.sources = in_list});
      // The element is not initial content, which would yield to an equal one of a rival list.
      SharedType* const list = done.ok() ? find(path).type(TypeKind::kArray) : nullptr;
      if (list != nullptr) writer_.keep_content_of(*list);
    });
    return done;
  }
  if (!found.found()) return nowhere(found, path);
  const std::optional<std::size_t> size = size_of_list(found.element);
  if (!size) return wrong_kind(found.path, found.element, "a list");
  if (index > *size)
    return past_the_end(found.path, *size, "nothing to insert before at " + std::to_string(index));
  Path place = found.path;
  place.emplace_back(index);
  SYNCLINE_TRY_ASSIGN(stored, checked(value, place, true));
  return splice(found, index, 0, {std::move(stored)}, sources);
}

Result<void> Tree::push_back(const Path& path, const Value& value,
                             std::span<const SourceAt> sources) {
  const Found found = find(path);
  return insert(path, found.found() ? size_of_list(found.element).value_or(0) : 0, value, sources);
}

Result<void> Tree::erase(const Path& path, std::size_t index, std::size_t count) {
  const Found found = find(path);
  if (!found.found()) return nowhere(found, path);
  const std::optional<std::size_t> size = size_of_list(found.element);
  if (!size) return wrong_kind(found.path, found.element, "a list");
  if (index > *size || count > *size - index)
    return past_the_end(
        found.path, *size,
        "cannot erase " + std::to_string(count) + " from index " + std::to_string(index));
  return splice(found, index, count, {});
}

/// REQUIRES: the range is in the list, the values are checked, and there is one if it has
/// `sources`.
Result<void> Tree::splice(const Found& found, std::size_t index, std::size_t count,
                          Value::Array values, std::span<const SourceAt> sources) {
  if (count == 0 && values.empty()) return {};
  Change change{.type = Change::Type::kSplice, .path = found.path, .index = index};
  if (const auto* plain = std::get_if<Value>(&found.element)) {
    const auto removed = std::span(plain->items()).subspan(index, count);
    change.removed = Value::Array(removed.begin(), removed.end());
    change.inserted = std::move(values);
    return edit_plain(std::move(change));
  }
  const Array list(*found.type());
  std::vector<Input> inputs;
  std::vector<std::pair<std::size_t, Copy>> copies;
  for (const Value& value : values) {
    Copier copier(writer_, Likeness::kExact);
    copier.add(value, sources);
    SYNCLINE_TRY_ASSIGN(copy, copier.copy_for(value, Shape::value(), true));
    if (copy) {
      inputs.push_back(input_of(copy->content));
      copies.emplace_back(index + inputs.size() - 1, *std::move(copy));
      continue;
    }
    const PathScope scope(change.path, {index + inputs.size()});
    SYNCLINE_TRY_ASSIGN(input, stored_like(value, models_in(list, index, value), change.path,
                                           writer_.typed_forms()));
    inputs.push_back(std::move(input));
  }
  if (count > 0)
    SYNCLINE_TRY(ask(
        {.kind = TreeTouch::Kind::kRemove, .type = &list.type(), .index = index, .count = count}));
  if (!values.empty()) SYNCLINE_TRY(ask({.kind = TreeTouch::Kind::kAdd, .type = &list.type()}));
  if (count == 0 && values.size() == 1 && copies.empty())
    SYNCLINE_TRY(ask_to_insert(found.path, index, values.front()));
  const auto json_at = [&](std::size_t length) {
    Value::Array items;
    for (std::size_t i = 0; i < length && records_ != nullptr; ++i)
      items.push_back(to_json(list.get(index + i)));
    return items;
  };
  change.removed = json_at(count);
  if (copies.empty()) {
    writer_.splice(list, index, count, std::move(inputs));
  } else {
    root_->doc().transact([&](Transaction&) {
      writer_.splice(list, index, count, std::move(inputs));
      for (const auto& [at, copy] : copies)
        copy.complete(root_->doc(), element_id(list.type(), at), writer_);
    });
  }
  change.inserted = json_at(values.size());
  if (records_ != nullptr) records_->push_back(std::move(change));
  return {};
}

// ---- texts (their edits: tree_texts.cpp) ----------------------------------------------------

Result<void> Tree::make_text(const Path& path) {
  if (path.empty()) {
    SYNCLINE_TRY(require_text(path));
    return {};
  }
  Slot place;
  SYNCLINE_TRY(reach(path, place));
  if (place.holder == nullptr)
    return wrong_kind(place.above, find(place.above).element, "a shared map or list");
  const Handle first_use = writer_.first_use();
  if (!place.old) {
    if (place.in_list())
      return Error(Code::kNotFound, "nothing is at " + to_pointer(place.path()) +
                                        ": push_back a string first, then make it live");
    SYNCLINE_TRY(put(place, new_text("")));
    if (Change* const made = record(Change::Type::kAdd)) {
      made->path = place.path();
      made->new_value = "";
    }
    return {};
  }
  if (is_type(*place.old, TypeKind::kText)) return {};
  const auto* plain = std::get_if<Value>(&*place.old);
  if (plain == nullptr || !plain->is_string())
    return wrong_kind(place.path(), *place.old, "a text or a string");
  // The value stays what it was, so there is nothing to report.
  return put(place, new_text(encoding::to_wire_utf8(plain->string())));
}

Result<void> Tree::convert(const Path& path, Input type) {
  SYNCLINE_TRY(require(path));
  if (path.empty()) return Error(Code::kSchema, "a root cannot change its type");
  Slot place;
  SYNCLINE_TRY(reach(path, place));
  if (place.holder == nullptr)
    return wrong_kind(place.above, find(place.above).element, "a shared map or list");
  return put(place, std::move(type));
}

// ---- the gate ----------------------------------------------------------------------------------

Result<void> Tree::ask(const TreeTouch& touch) const {
  return gate_ ? gate_(touch) : Result<void>();
}

Result<void> Tree::ask(const Slot& slot) const {
  if (!slot.in_list())
    return ask({.kind = slot.old ? TreeTouch::Kind::kChange : TreeTouch::Kind::kAdd,
                .type = slot.holder,
                .key = slot.key()});
  SYNCLINE_TRY(ask(
      {.kind = TreeTouch::Kind::kRemove, .type = slot.holder, .index = slot.index(), .count = 1}));
  return ask({.kind = TreeTouch::Kind::kAdd, .type = slot.holder});
}

Result<void> Tree::ask_to_insert(const Path& holder, const Step& step, const Value& value) const {
  if (!check_insertion_ || !is_ordinary_json(value)) return {};
  Path path = holder;
  path.push_back(step);
  return check_insertion_(path, value);
}

/// A record to be filled in; nullptr: nobody wants one.
Change* Tree::record(Change::Type type) const {
  if (records_ == nullptr) return nullptr;
  return &records_->emplace_back(type);
}

}  // namespace syncline::content
