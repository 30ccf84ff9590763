#include "object/difference.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "content/text_difference.hpp"
#include "content/typed_form.hpp"
#include "content/writer.hpp"
#include "crdt/inspect.hpp"
#include "crdt/unchanged.hpp"
#include "encoding/utf16.hpp"
#include "object/records.hpp"
#include "object/resume/record_marks.hpp"
#include "object/resume/removed_elements.hpp"
#include "object/roots.hpp"

namespace syncline::object {
namespace {

using content::type_in;
using crdt::SharedType;
using crdt::TypeKind;

/// A run of list elements.
struct ListRun {
  Value::Array items;

  void append(const Value& item) { items.push_back(item); }
  static std::size_t size_of(const Value&) { return 1; }
  std::size_t size() const { return items.size(); }
  Value value() && { return std::move(items); }
};

/// A run of characters. An embed is U+FFFC followed by its JSON, so that different ones differ.
struct TextRun {
  std::string text;

  static bool is_embed(const std::string& unit) {
    return unit.starts_with(content::kEmbedCharacter);
  }
  void append(const std::string& unit) { text += is_embed(unit) ? content::kEmbedCharacter : unit; }
  static std::size_t size_of(const std::string& unit) {
    return is_embed(unit) ? 1 : encoding::utf16_length(unit);
  }
  std::size_t size() const { return encoding::utf16_length(text); }
  Value value() && { return std::move(text); }
};

/// A run of code units, given by their IDs.
struct IdRun {
  std::size_t length = 0;

  void append(crdt::ID) { ++length; }
  static std::size_t size_of(crdt::ID) { return 1; }
};

void append_characters(std::vector<std::string>& units, const std::string& text) {
  for (std::size_t at = 0; at < text.size(); at += units.back().size())
    units.push_back(text.substr(at, encoding::decode_at(text, at).bytes));
}

std::vector<std::string> units_of(const TextDelta& content) {
  std::vector<std::string> units;
  for (const TextOperation& run : content) {
    if (run.insert.is_string()) {
      append_characters(units, run.insert.string());
    } else {
      units.push_back(std::string(content::kEmbedCharacter) + run.insert.to_json());
    }
  }
  return units;
}

/// Returns the attributes of each UTF-16 code unit.
std::vector<const Value*> attributes_by_unit(const TextDelta& content) {
  std::vector<const Value*> units;
  for (const TextOperation& run : content)
    units.insert(units.end(), content::inserted_length(run), &run.attributes);
  return units;
}

/// Returns the attributes that turn `from` into `to`, or null if they are equal.
Value attribute_changes(const Value& from, const Value& to) {
  Value::Object changed;
  if (from.is_object())
    for (const auto& [name, value] : from.members())
      if (to.find(name) == nullptr) changed.emplace_back(name, nullptr);
  if (to.is_object())
    for (const auto& [name, value] : to.members())
      if (const Value* old = from.find(name); old == nullptr || *old != value)
        changed.emplace_back(name, value);
  return changed.empty() ? Value() : Value(std::move(changed));
}

/// Whether a type of `doc` is a live text or XML, or has one inside.
bool holds_text(const crdt::Doc& doc, const crdt::TypeView& type, int depth) {
  constexpr int kDepthMax = 64;
  if (depth > kDepthMax) return false;
  if (type.kind != TypeKind::kArray && type.kind != TypeKind::kMap) return true;
  bool found = false;
  crdt::each_value(doc, type, [&](const crdt::UnitView& unit) {
    const bool is_shown = unit.key.has_value() == (type.kind == TypeKind::kMap);
    found = found || (is_shown && unit.kind == crdt::StructKind::kType &&
                      holds_text(doc, {.holder = unit.id, .kind = unit.type}, depth + 1));
  });
  return found;
}

/// Whether the JSON form of `element` hides a live text or XML.
bool holds_text(const crdt::Element& element) {
  const SharedType* const type = type_in(element);
  if (type == nullptr) return false;
  crdt::TypeView view{.root = type->root_name(), .kind = type->kind()};
  if (type->parent() != nullptr) view.holder = type->id();
  return holds_text(type->doc(), view, 0);
}

/// Returns the indexes of the shared types that are in both lists under one ID, ascending.
std::vector<std::pair<std::size_t, std::size_t>> common_types(
    const std::vector<crdt::Element>& from, const std::vector<crdt::Element>& to) {
  const auto have_one_kind = [](const SharedType& a, const SharedType& b) {
    return a.kind() == b.kind() && a.node_name() == b.node_name();
  };
  std::vector<std::pair<std::size_t, std::size_t>> common;
  // An equal beginning needs no index.
  std::size_t first = 0;
  for (; first < std::min(from.size(), to.size()); ++first) {
    const SharedType* const old = type_in(from[first]);
    const SharedType* const type = type_in(to[first]);
    if (old == nullptr || type == nullptr || old->id() != type->id()) break;
    if (have_one_kind(*old, *type)) common.emplace_back(first, first);
  }
  std::map<crdt::ID, std::size_t> indexes;
  for (std::size_t i = first; i < from.size(); ++i)
    if (const SharedType* type = type_in(from[i])) indexes.emplace(type->id(), i);
  for (std::size_t i = first; i < to.size(); ++i) {
    const SharedType* const type = type_in(to[i]);
    const auto found = type != nullptr ? indexes.find(type->id()) : indexes.end();
    if (found == indexes.end() || (!common.empty() && found->second <= common.back().first))
      continue;
    if (have_one_kind(*type_in(from[found->second]), *type)) common.emplace_back(found->second, i);
  }
  return common;
}

Value::Array json_of_all(std::span<const crdt::Element> elements) {
  Value::Array items;
  for (const crdt::Element& element : elements) items.push_back(to_json(element));
  return items;
}

/// Returns the indexes of the plain elements that are in both lists. Their values alone would not
/// tell which of two equal ones was removed.
std::vector<std::pair<std::size_t, std::size_t>> common_values(crdt::Array from, crdt::Array to) {
  std::map<crdt::ID, std::size_t> indexes;
  for (const crdt::ID id : content::element_ids(from.type())) indexes.emplace(id, indexes.size());
  const std::vector<crdt::ID> ids = content::element_ids(to.type());
  const std::vector<crdt::Element> before = from.elements();
  const std::vector<crdt::Element> after = to.elements();
  std::vector<std::pair<std::size_t, std::size_t>> common;
  for (std::size_t j = 0; j < ids.size(); ++j) {
    const auto found = indexes.find(ids[j]);
    if (found == indexes.end() || (!common.empty() && found->second <= common.back().first))
      continue;
    const auto* const was = std::get_if<Value>(&before[found->second]);
    const auto* const is = std::get_if<Value>(&after[j]);
    if (was != nullptr && is != nullptr && *was == *is) common.emplace_back(found->second, j);
  }
  return common;
}

/// `list` has the elements that its `splices` insert.
void note_inserted(std::span<Write> splices, crdt::Array list) {
  if (splices.empty()) return;
  const std::vector<crdt::ID> ids = content::element_ids(list.type());
  if (ids.size() != list.size()) return;  // A list with text, as Yjs 14 makes them.
  for (Write& splice : splices) {
    const auto own = std::span(ids).subspan(splice.index, splice.inserted.items().size());
    splice.origin.inserted.assign(own.begin(), own.end());
  }
}

bool have_same_json(const crdt::Element& a, const crdt::Element& b) {
  const SharedType* const from = type_in(a);
  const SharedType* const to = type_in(b);
  return (from != nullptr && to != nullptr && crdt::is_unchanged(*from, *to)) ||
         to_json(a) == to_json(b);
}

/// Removes the common prefix from both, and then the common suffix. Returns that prefix.
template <typename Unit>
std::span<const Unit> trim_equal_ends(std::span<const Unit>& a, std::span<const Unit>& b,
                                      const auto& equal) {
  const std::span<const Unit> prefix(a.begin(), std::ranges::mismatch(a, b, equal).in1);
  a = a.subspan(prefix.size());
  b = b.subspan(prefix.size());
  while (!a.empty() && !b.empty() && equal(a.back(), b.back())) {
    a = a.first(a.size() - 1);
    b = b.first(b.size() - 1);
  }
  return prefix;
}

class Comparison {
 public:
  Comparison(Detail detail, std::string_view root, IsGone is_gone = {}, MayDiffer may_differ = {})
      : detail_(detail),
        root_(root),
        is_gone_(std::move(is_gone)),
        may_differ_(std::move(may_differ)) {}

  /// REQUIRES: both have one kind.
  Writes compare(SharedType& from, SharedType& to) && {
    if (detail_ == Detail::kRestorable) marker_.emplace(from);
    types(from, to);
    for (Write& change : changes_) change.root = root_;
    return std::move(changes_);
  }

 private:
  /// Whether a difference between the two lies within them, as opposed to being another value.
  bool comparable(const crdt::Element& a, const crdt::Element& b) const {
    const SharedType* const from = type_in(a);
    const SharedType* const to = type_in(b);
    if (from == nullptr || to == nullptr || from->kind() != to->kind()) return false;
    if (is_xml(to->kind())) return detail_ != Detail::kJson && from->node_name() == to->node_name();
    return to->kind() != TypeKind::kXmlHook;
  }

  void types(SharedType& from, SharedType& to) {
    const TypeKind kind = to.kind();
    if (kind == TypeKind::kMap || is_xml(kind)) maps(crdt::Map(from), crdt::Map(to));
    if (kind == TypeKind::kArray) lists(crdt::Array(from), crdt::Array(to));
    if (content::has_xml_children(kind)) children(crdt::Array(from), crdt::Array(to));
    if (content::is_text(kind)) texts(crdt::Text(from), crdt::Text(to));
  }

  bool is_compared(const crdt::Element& from, const crdt::Element& to) const {
    return may_differ_ ? may_differ_(type_in(from)->id())
                       : !crdt::is_unchanged(*type_in(from), *type_in(to));
  }

  void descend(Step step, const crdt::Element& from, const crdt::Element& to) {
    if (!is_compared(from, to)) return;
    const std::size_t first = changes_.size();
    path_.push_back(std::move(step));
    types(*type_in(from), *type_in(to));
    if (marker_ && changes_.size() > first)
      add_context(std::span(changes_).subspan(first), *type_in(from));
    path_.pop_back();
  }

  /// Notes what it takes to repeat `changes` in a copy of `type`, which is at `path_`.
  void add_context(std::span<Write> changes, SharedType& type) {
    for (Write& change : changes)
      if (!change.origin.container) change.origin.container = type.id();
    const TypeKind holder = type.parent()->kind();
    if (is_xml(holder)) return;
    const bool is_gone = is_gone_ && is_gone_(type.id());
    if (holder != TypeKind::kArray && type.kind() != TypeKind::kMap)
      for (Write& change : changes)
        change.notes.sequences.insert(change.notes.sequences.begin(),
                                      {path_.size(), type.id(), is_gone});
    const auto is_index = [](const Step& step) {
      return std::holds_alternative<std::size_t>(step);
    };
    const bool is_text = type.kind() != TypeKind::kMap && type.kind() != TypeKind::kArray;
    if (is_text && (is_gone || std::ranges::any_of(path_, is_index)))
      changes.front().notes.text.base = {changes.front().path.size() - path_.size(),
                                         content::to_typed(&type)};
    if (holder == TypeKind::kArray || type.kind() == TypeKind::kMap) {
      marker_->mark(changes, type, path_.size(), is_gone);
    } else if (is_gone && (path_.size() == 1 || !is_gone_(type.parent()->id()))) {
      RecordMarker::mark_removed_member(changes, type, path_.size());
    }
  }

  /// Compares the members of maps, or the attributes of XML nodes.
  void maps(crdt::Map from, crdt::Map to) {
    std::vector<std::string> keys = from.keys();
    for (std::string& key : to.keys())
      if (!from.has(key)) keys.push_back(std::move(key));
    std::ranges::sort(keys);
    const bool xml = is_xml(to.type().kind());
    std::vector<std::string> within;
    for (std::string& key : keys) {
      const std::optional<crdt::Element> before = from.get(key);
      const std::optional<crdt::Element> after = to.get(key);
      if (!xml && before && after && comparable(*before, *after)) {
        within.push_back(std::move(key));
        continue;
      }
      Write change(change_at(below(path_, key), Change::Type::kUpdate));
      if (before) change.old_value = xml ? content::to_typed(*before) : to_json(*before);
      if (after) change.new_value = xml ? content::to_typed(*after) : to_json(*after);
      if (change.old_value == change.new_value) continue;
      if (!before) change.type = Change::Type::kAdd;
      if (!after) change.type = Change::Type::kDelete;
      change.rich = xml;
      if (xml) anchor(change, from.type(), 0);
      if (!xml && after && detail_ == Detail::kRestorable && holds_text(*after))
        change.notes.typed = content::to_typed(*after);
      changes_.push_back(std::move(change));
    }
    for (const std::string& key : within) descend(key, *from.get(key), *to.get(key));
  }

  void lists(crdt::Array from, crdt::Array to) {
    if (detail_ == Detail::kRestorable) return records(from, to);
    const std::vector<crdt::Element> old_elements = from.elements();
    const std::vector<crdt::Element> elements = to.elements();
    element_splices(old_elements, elements, 0);
    if (detail_ == Detail::kJson || !holds_text(&to.type())) return;
    // Elements with equal JSON may still differ in their formats.
    for (const auto& [i, j] : common_types(old_elements, elements))
      if (holds_text(elements[j]) && have_same_json(old_elements[i], elements[j]))
        descend(j, old_elements[i], elements[j]);
  }

  /// Matches list elements by their IDs. Reapplying an edit of one must not replace the record,
  /// which would drop other clients' edits in it.
  void records(crdt::Array from, crdt::Array to) {
    const std::vector<crdt::Element> old_elements = from.elements();
    const std::vector<crdt::Element> elements = to.elements();
    auto common = common_types(old_elements, elements);
    std::erase_if(common, [&](const auto& pair) {
      return !comparable(old_elements[pair.first], elements[pair.second]);
    });
    const std::size_t first = changes_.size();
    std::size_t i = 0;
    std::size_t j = 0;
    const auto kept = common.empty() ? common_values(from, to) : common;
    for (const auto& [next_i, next_j] : kept) {
      if (i < next_i || j < next_j)
        element_splices(std::span(old_elements).subspan(i, next_i - i),
                        std::span(elements).subspan(j, next_j - j), j);
      i = next_i + 1;
      j = next_j + 1;
    }
    element_splices(std::span(old_elements).subspan(i), std::span(elements).subspan(j), j);
    if (changes_.size() > first && holds_text(&to.type())) {
      for (Write& splice : std::span(changes_).subspan(first)) {
        Value::Array typed;
        for (std::size_t n = 0; n < splice.inserted.items().size(); ++n)
          typed.push_back(content::to_typed(elements[splice.index + n]));
        splice.notes.typed = std::move(typed);
      }
    }
    note_removed(std::span(changes_).subspan(first), from);
    note_inserted(std::span(changes_).subspan(first), to);
    for (const auto& [old_index, index] : common) {
      const crdt::Element& before = old_elements[old_index];
      const crdt::Element& after = elements[index];
      if (is_compared(before, after) && (to_json(before) != to_json(after) || holds_text(after)))
        descend(index, before, after);
    }
  }

  /// Matches XML children by their IDs, so that an edit inside a paragraph is not a new paragraph.
  void children(crdt::Array from, crdt::Array to) {
    const std::vector<crdt::Element> before = from.elements();
    const std::vector<crdt::Element> after = to.elements();
    auto common = common_types(before, after);
    common.emplace_back(before.size(), after.size());
    std::size_t i = 0;
    std::size_t j = 0;
    for (const auto& [next_i, next_j] : common) {
      const std::size_t old_index = i;
      const std::size_t index = j;
      Value::Array removed;
      Value::Array inserted;
      for (; i < next_i; ++i) removed.push_back(content::to_typed(before[i]));
      for (; j < next_j; ++j) inserted.push_back(content::to_typed(after[j]));
      if (splice(index, std::move(removed), std::move(inserted))) {
        changes_.back().rich = true;
        anchor(changes_.back(), from.type(), old_index);
        note_bound(changes_.back(), to.type());
      }
      ++i;
      ++j;
    }
    common.pop_back();
    for (const auto& [old_index, index] : common) descend(index, before[old_index], after[index]);
  }

  void texts(crdt::Text from, crdt::Text to) {
    if (detail_ != Detail::kJson) {
      const TextDelta before = content::to_text_delta(from.delta());
      const TextDelta after = content::to_text_delta(to.delta());
      if (before == after) return;
      if (content::is_rich(before) || content::is_rich(after) || root_ != kDataRoot ||
          is_xml(to.type().kind()))
        return rich_texts(from.type(), to.type(), before, after);
    }
    const std::size_t first = changes_.size();
    if (!splices_by_id(from, to)) splices_by_characters(from, to);
    std::size_t added = 0;
    std::size_t removed = 0;
    for (Write& splice : std::span(changes_).subspan(first)) {
      anchor(splice, from.type(), splice.index + removed - added, &TextNotes::plain_anchor);
      note_bound(splice, to.type());
      added += encoding::utf16_length(splice.inserted.string());
      removed += encoding::utf16_length(splice.removed.string());
    }
  }

  void splices_by_characters(crdt::Text from, crdt::Text to) {
    const content::TextDifference change =
        content::difference(from.slice(0, from.size()), to.slice(0, to.size()));
    std::vector<std::string> removed;
    std::vector<std::string> inserted;
    append_characters(removed, change.removed);
    append_characters(inserted, change.inserted);
    splices<TextRun, std::string>(change.index, removed, inserted);
  }

  /// Emits the restorable splices of a text that has only gained or only lost IDs, or returns
  /// false. By characters, "cold " before "check" would look like "old c" inside that word.
  bool splices_by_id(crdt::Text from, crdt::Text to) {
    if (detail_ != Detail::kRestorable || from.size() == to.size()) return false;
    const bool grows = from.size() < to.size();
    const crdt::Text longer = grows ? to : from;
    const crdt::Text shorter = grows ? from : to;
    std::vector<std::pair<std::size_t, IdRun>> runs;
    if (!are_within<IdRun, crdt::ID>(content::element_ids(shorter.type()),
                                     content::element_ids(longer.type()), runs))
      return false;
    // After a compaction, equal IDs may stand for different characters.
    std::string common;
    std::size_t end = 0;
    for (const auto& [at, run] : runs) {
      common += longer.slice(end, at - end);
      end = at + run.length;
    }
    if (common + longer.slice(end, longer.size() - end) != shorter.slice(0, shorter.size()))
      return false;
    std::size_t passed = 0;
    for (const auto& [at, run] : runs) {
      const std::string characters = longer.slice(at, run.length);
      grows ? add_splice(at, "", characters) : add_splice(at - passed, characters, "");
      passed += run.length;
    }
    return true;
  }

  /// Emits the splices with their formats, and then the format changes of the units that stay.
  void rich_texts(SharedType& from, SharedType& to, const TextDelta& before,
                  const TextDelta& after) {
    const std::size_t first = changes_.size();
    if (!splices_by_id(crdt::Text(from), crdt::Text(to)))
      unit_splices(units_of(before), units_of(after));
    const std::vector<const Value*> old_formats = attributes_by_unit(before);
    const std::vector<const Value*> formats = attributes_by_unit(after);
    Writes restyled;
    std::size_t i = 0;
    std::size_t j = 0;
    const auto keep_until = [&](std::size_t end) {
      while (j < end) {
        std::size_t length = 1;
        while (j + length < end && old_formats[i + length] == old_formats[i] &&
               formats[j + length] == formats[j])
          ++length;
        if (Value changed = attribute_changes(*old_formats[i], *formats[j]); !changed.is_null()) {
          Write& change = restyled.emplace_back(change_at(path_, Change::Type::kFormat));
          change.index = j;
          change.delta = {{.retain = length, .attributes = std::move(changed)}};
          change.rich = true;
          anchor(change, from, i);
        }
        i += length;
        j += length;
      }
    };
    for (Write& change : std::span(changes_).subspan(first)) {
      keep_until(change.index);
      const std::size_t length = encoding::utf16_length(change.inserted.string());
      if (TextDelta inserted = content::slice(after, j, length); content::is_rich(inserted))
        change.delta = std::move(inserted);
      change.rich = is_xml(from.kind()) || change.removed == change.inserted;
      anchor(change, from, i);
      note_bound(change, to);
      i += encoding::utf16_length(change.removed.string());
      j += length;
    }
    keep_until(formats.size());
    std::ranges::move(restyled, std::back_inserter(changes_));
  }

  /// Notes where `change` applies in terms of IDs, which other clients' edits do not shift.
  void anchor(
      Write& change, SharedType& from, std::size_t index,
      std::optional<crdt::RelativePosition> TextNotes::* member = &TextNotes::anchor) const {
    if (detail_ != Detail::kRestorable) return;
    const bool removes = (change.removed.is_string() && !change.removed.string().empty()) ||
                         (change.removed.is_array() && !change.removed.items().empty());
    // For compatibility, a prefix that begins like the text goes behind other clients' prefixes.
    const bool repeats_start = index == 0 && change.inserted.is_string() &&
                               crdt::Text(from).size() > 0 &&
                               change.inserted.string().starts_with(crdt::Text(from).slice(0, 1));
    const std::int64_t side =
        removes || repeats_start || change.type == Change::Type::kFormat ? 0 : -1;
    TextNotes& notes = change.notes.text;
    notes.*member = crdt::RelativePosition::at(from, index, side);
    if (change.type == Change::Type::kFormat) {
      notes.formatted = crdt::Text(from).slice(index, change.delta.front().retain);
    } else if (change.inserted.is_string() && !removes) {
      notes.right = crdt::RelativePosition::at(from, index);
    } else if (change.removed.is_string() &&
               index + encoding::utf16_length(change.removed.string()) == crdt::Text(from).size()) {
      notes.takes_end = true;
    }
  }

  /// Notes what was behind an insertion when it was made. Unlike its right neighbour in `to`, that
  /// is never a key that was typed later.
  void note_bound(Write& splice, SharedType& to) const {
    const auto length_of = [](const Value& units) {
      return units.is_string() ? encoding::utf16_length(units.string()) : units.items().size();
    };
    if (detail_ != Detail::kRestorable || length_of(splice.removed) > 0) return;
    const std::size_t end = splice.index + length_of(splice.inserted);
    const std::optional<crdt::ID> last = crdt::RelativePosition::at(to, end, -1).item;
    if (last) splice.notes.text.bound = {crdt::origins_at(to.doc(), *last).right_origin};
  }

  /// `index`: where the first element of `after` is in its list.
  void element_splices(std::span<const crdt::Element> before, std::span<const crdt::Element> after,
                       std::size_t index) {
    index += trim_equal_ends(before, after, have_same_json).size();
    splices<ListRun, Value>(index, json_of_all(before), json_of_all(after));
  }

  void unit_splices(std::span<const std::string> before, std::span<const std::string> after) {
    std::size_t index = 0;
    const std::span<const std::string> prefix = trim_equal_ends(before, after, std::equal_to());
    for (const std::string& unit : prefix) index += TextRun::size_of(unit);
    splices<TextRun, std::string>(index, before, after);
  }

  /// Whether `some` is a subsequence of `all`. `rest` gets the other runs with their indexes.
  template <typename Run, typename Unit>
  static bool are_within(std::span<const Unit> some, std::span<const Unit> all,
                         std::vector<std::pair<std::size_t, Run>>& rest) {
    std::size_t found = 0;
    std::size_t at = 0;
    bool in_run = false;
    for (const Unit& unit : all) {
      const bool same = found < some.size() && unit == some[found];
      if (!same && !in_run) rest.emplace_back(at, Run());
      if (same) {
        ++found;
      } else {
        rest.back().second.append(unit);
      }
      in_run = !same;
      at += Run::size_of(unit);
    }
    return found == some.size();
  }

  template <typename Run, typename Unit>
  void splices(std::size_t index, std::span<const Unit> before, std::span<const Unit> after) {
    std::vector<std::pair<std::size_t, Run>> runs;
    if (are_within(before, after, runs)) {
      for (auto& [at, run] : runs) splice(index + at, Run().value(), std::move(run).value());
      return;
    }
    runs.clear();
    if (are_within(after, before, runs)) {
      std::size_t gone = 0;
      for (auto& [at, run] : runs) {
        const std::size_t size = run.size();
        splice(index + at - gone, std::move(run).value(), Run().value());
        gone += size;
      }
      return;
    }
    Run removed;
    Run inserted;
    for (const Unit& unit : before) removed.append(unit);
    for (const Unit& unit : after) inserted.append(unit);
    // The units differ, although two embeds look alike in a string.
    add_splice(index, std::move(removed).value(), std::move(inserted).value());
  }

  /// Returns false, and emits nothing, if nothing changes.
  bool splice(std::size_t index, Value removed, Value inserted) {
    if (removed == inserted) return false;
    add_splice(index, std::move(removed), std::move(inserted));
    return true;
  }

  void add_splice(std::size_t index, Value removed, Value inserted) {
    Write& change = changes_.emplace_back(change_at(path_, Change::Type::kSplice));
    change.index = index;
    change.removed = std::move(removed);
    change.inserted = std::move(inserted);
  }

  const Detail detail_;
  const std::string root_;
  const IsGone is_gone_;
  const MayDiffer may_differ_;
  std::optional<RecordMarker> marker_;
  Path path_;
  Writes changes_;
};

Writes compare_roots(crdt::Doc& from, crdt::Doc& to, std::string_view root, Detail detail,
                     const IsGone& is_gone, const MayDiffer& may_differ) {
  const auto kind_in = [&](const crdt::Doc& doc) {
    return root == kDataRoot ? TypeKind::kMap : crdt::kind_of_root(doc, root);
  };
  const TypeKind kind = kind_in(to) != TypeKind::kUntyped ? kind_in(to) : kind_in(from);
  if (kind == TypeKind::kUntyped) return {};
  const Result<SharedType*> after = to.root(root, kind);
  const Result<SharedType*> before =
      from.root(root, kind_in(from) != TypeKind::kUntyped ? kind_in(from) : kind);
  if (!before.ok() || !after.ok()) return {};
  if ((*before)->kind() == kind)
    return Comparison(detail, root, is_gone, may_differ).compare(**before, **after);
  Change replaced{.old_value = (*before)->to_json(), .new_value = (*after)->to_json()};
  replaced.root = root;
  return {Write(std::move(replaced))};
}

}  // namespace

Changes difference(SharedType& from, SharedType& to) {
  return to_changes(Comparison(Detail::kJson, kDataRoot).compare(from, to));
}

Changes difference(crdt::Doc& from, crdt::Doc& to, std::string_view root, Detail detail,
                   const IsGone& is_gone, const MayDiffer& may_differ) {
  return to_changes(compare_roots(from, to, root, detail, is_gone, may_differ));
}

Changes restorable_difference(crdt::Doc& from, crdt::Doc& to, const IsGone& is_gone,
                              const MayDiffer& may_differ) {
  return to_changes(restorable_writes(from, to, is_gone, may_differ));
}

Writes restorable_writes(crdt::Doc& from, crdt::Doc& to, const IsGone& is_gone,
                         const MayDiffer& may_differ) {
  std::set<std::string> roots;
  for (const crdt::Doc* doc : {&from, &to})
    for (auto& [name, kind] : doc->roots()) roots.insert(std::move(name));
  Writes changes;
  for (const std::string& root : roots)
    std::ranges::move(compare_roots(from, to, root, Detail::kRestorable, is_gone, may_differ),
                      std::back_inserter(changes));
  return changes;
}

}  // namespace syncline::object
