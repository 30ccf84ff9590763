#include "content/likeness.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>

#include "base/fnv.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

/// A format as it is compared.
struct ShownFormat {
  ShownFormat(const Value::Member& format, Likeness likeness)
      : name(format.first), value(&format.second) {
    static const Value kNoAttributes = Value::object();
    if (likeness != Likeness::kEditorTree) return;
    name = mark_type(name);
    if (value->is_bool() && value->boolean()) value = &kNoAttributes;
  }
  std::uint64_t hash() const { return combine_hashes(fnv1a_64(name), hash_value(*value)); }

  std::string_view name;
  const Value* value;
};

std::uint64_t hash_formats(const Value& formats, Likeness likeness) {
  std::uint64_t hash = 0;
  if (formats.is_object())
    for (const Value::Member& format : formats.members())
      hash += ShownFormat(format, likeness).hash();
  return hash;
}

/// The members of `formats` that have no counterpart in `others`.
std::vector<const Value::Member*> formats_without(const Value& formats, const Value& others,
                                                  Likeness likeness) {
  std::vector<const Value::Member*> rest;
  if (!formats.is_object()) return rest;
  std::multimap<std::uint64_t, ShownFormat> known;
  if (others.is_object())
    for (const Value::Member& other : others.members()) {
      const ShownFormat shown(other, likeness);
      known.emplace(shown.hash(), shown);
    }
  for (const Value::Member& format : formats.members()) {
    const ShownFormat shown(format, likeness);
    const auto [first, last] = known.equal_range(shown.hash());
    const bool found = std::any_of(first, last, [&](const auto& other) {
      return other.second.name == shown.name &&
             values_alike(*other.second.value, *shown.value, likeness);
    });
    if (!found) rest.push_back(&format);
  }
  return rest;
}

bool is_null_in_json(const Value& value) {
  return value.is_null() || value.is_undefined() ||
         (value.is_number() && !std::isfinite(value.number()));
}

/// Whether `stored` has the digits of each BigInt in `given`, at the same place.
bool has_bigints_of(const Value& stored, const Value& given) {
  if (given.kind() == Value::Kind::kBigInt) return stored.to_json() == given.to_json();
  if (given.is_array() && stored.is_array())
    return std::ranges::equal(stored.items(), given.items(), has_bigints_of);
  if (!given.is_object() || !stored.is_object()) return true;
  std::map<std::string_view, const Value*> members;
  for (const auto& [name, member] : stored.members()) members[name] = &member;
  return std::ranges::all_of(given.members(), [&](const Value::Member& member) {
    const auto found = members.find(member.first);
    return found == members.end() || has_bigints_of(*found->second, member.second);
  });
}

void join_adjacent_texts(std::vector<ContentNode>& children) {
  const auto both_texts = [](const ContentNode& a, const ContentNode& b) {
    return a.is(TypeKind::kXmlText) && b.is(TypeKind::kXmlText);
  };
  if (std::ranges::adjacent_find(children, both_texts) == children.end()) return;
  std::vector<ContentNode> joined;
  for (ContentNode& child : children) {
    if (joined.empty() || !both_texts(joined.back(), child)) {
      joined.push_back(std::move(child));
      continue;
    }
    ContentNode& text = joined.back();
    text.sources.insert(text.sources.end(), child.sources.begin(), child.sources.end());
    for (ContentNode& run : child.children) text.append(std::move(run));
  }
  children = std::move(joined);
}

}  // namespace

std::string_view mark_type(std::string_view format_name) {
  constexpr std::size_t kSuffixBytes = 10;
  constexpr std::string_view kBase64 =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
  if (format_name.size() <= kSuffixBytes) return format_name;
  const std::string_view suffix = format_name.substr(format_name.size() - kSuffixBytes);
  const bool hashed =
      suffix.starts_with("--") && suffix.find_first_not_of(kBase64, 2) == std::string_view::npos;
  return hashed ? format_name.substr(0, format_name.size() - kSuffixBytes) : format_name;
}

std::uint64_t combine_hashes(std::uint64_t first, std::uint64_t second) {
  return mix_bits((first + 1) * 0x9e3779b97f4a7c15 + second);
}

std::uint64_t hash_value(const Value& value) {
  if (is_null_in_json(value)) return static_cast<std::uint64_t>(Value::Kind::kNull);
  auto hash = static_cast<std::uint64_t>(value.kind());
  if (value.is_string()) return combine_hashes(hash, fnv1a_64(value.string()));
  if (value.is_bool()) return combine_hashes(hash, value.boolean() ? 1 : 0);
  // Adding zero turns -0 into 0.
  if (value.is_number())
    return combine_hashes(hash, std::bit_cast<std::uint64_t>(value.number() + 0.0));
  if (value.kind() == Value::Kind::kBinary) return fnv1a_64(text_of(value.binary()));
  if (value.kind() == Value::Kind::kBigInt) return static_cast<std::uint64_t>(value.bigint().value);
  if (value.is_array())
    for (const Value& item : value.items()) hash = combine_hashes(hash, hash_value(item));
  if (value.is_object())
    for (const auto& [name, member] : value.members())
      if (!member.is_undefined()) hash += combine_hashes(fnv1a_64(name), hash_value(member));
  return hash;
}

Value as_json(const Value& value) {
  if (is_null_in_json(value)) return {};
  if (value.is_number() && value.number() == 0) return 0;  // also for -0
  if (value.is_string()) return encoding::to_wire_utf8(value.string());
  if (value.is_array()) {
    Value::Array items;
    for (const Value& item : value.items()) items.push_back(as_json(item));
    return items;
  }
  if (value.is_object()) {
    Value::Object members;
    for (const auto& [name, member] : value.members())
      if (!member.is_undefined())
        members.emplace_back(encoding::to_wire_utf8(name), as_json(member));
    return members;
  }
  if (value.kind() == Value::Kind::kBigInt) return static_cast<double>(value.bigint().value);
  return value.kind() == Value::Kind::kBinary ? Value::parse(value.to_json()) : value;
}

bool values_alike(const Value& a, const Value& b, Likeness likeness) {
  if (a == b || likeness == Likeness::kExact) return a == b;
  if (a.is_undefined() || b.is_undefined())
    return likeness == Likeness::kEditorTree && is_null_in_json(a) && is_null_in_json(b);
  // `a` is stored and `b` is given. A reader may have rounded a stored BigInt, but a given one is
  // exact.
  return as_json(a) == as_json(b) && has_bigints_of(a, b);
}

void prepare_comparison(ContentNode& node, Likeness likeness) {
  if (likeness == Likeness::kEditorTree) join_adjacent_texts(node.children);
  std::uint64_t hash = combine_hashes(fnv1a_64(node.text), static_cast<std::uint64_t>(node.type));
  if (node.kind != ContentNode::Kind::kSubdoc) hash = combine_hashes(hash, hash_value(node.value));
  for (ContentNode& entry : node.entries) {
    prepare_comparison(entry, likeness);
    if (entry.kind != ContentNode::Kind::kValue || !is_blank(entry.value, likeness))
      hash += combine_hashes(fnv1a_64(entry.key), entry.hash);
  }
  // Runs whose formats are alike, but not equal, must hash as one run.
  for (ContentNode& child : node.children) {
    const std::uint64_t formats = hash_formats(child.formats, likeness);
    if (child.kind == ContentNode::Kind::kCharacters) {
      for (const char byte : child.text)
        hash = combine_hashes(hash, formats + static_cast<unsigned char>(byte));
      continue;
    }
    prepare_comparison(child, likeness);
    if (!is_blank_child(child, likeness)) hash = combine_hashes(hash, child.hash + formats);
  }
  node.hash = hash;
}

bool can_become(const ContentNode& from, const ContentNode& to, Likeness likeness) {
  if (from.kind != to.kind || from.type != to.type || from.text != to.text) return false;
  for (const std::string_view member : kKindMembers) {
    const Value* const before = from.plain_entry(member);
    const Value* const after = to.plain_entry(member);
    if (before != nullptr && after != nullptr && *before != *after) return false;
  }
  return from.kind == ContentNode::Kind::kSubdoc || values_alike(from.value, to.value, likeness);
}

bool is_blank(const Value& member, Likeness likeness) {
  if (likeness == Likeness::kExact) return false;
  return member.is_undefined() || (is_null_in_json(member) && likeness == Likeness::kEditorTree);
}

bool is_blank_child(const ContentNode& child, Likeness likeness) {
  return likeness == Likeness::kEditorTree && child.is(TypeKind::kXmlText) &&
         child.children.empty();
}

Value format_changes(const Value& from, const Value& to, Likeness likeness) {
  if (from == to) return {};
  std::map<std::string_view, Value> changes;
  for (const Value::Member* removed : formats_without(from, to, likeness))
    changes[removed->first] = Value();
  for (const Value::Member* added : formats_without(to, from, likeness))
    changes[added->first] = added->second;
  return changes.empty() ? Value() : Value(changes);
}

}  // namespace syncline::content
