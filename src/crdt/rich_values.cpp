#include "crdt/rich_values.hpp"

#include <algorithm>
#include <array>

#include "crdt/engine.hpp"
#include "crdt/tuning.hpp"
#include "encoding/json.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {
namespace {

constexpr const char* kTypeMember = "$type";

/// The name of a kind and the members that hold its keys and its elements.
struct TypedForm {
  TypeKind kind;
  std::string_view name;
  std::string_view keys;
  std::string_view elements;
};
constexpr std::array<TypedForm, 7> kTypedForms{{
    {TypeKind::kMap, "map", "entries", ""},
    {TypeKind::kArray, "array", "", "values"},
    {TypeKind::kText, "text", "attributes", ""},
    {TypeKind::kXmlText, "xml-text", "attributes", ""},
    {TypeKind::kXmlElement, "xml-element", "attributes", "children"},
    {TypeKind::kXmlFragment, "xml-fragment", "", "children"},
    {TypeKind::kXmlHook, "xml-hook", "entries", ""},
}};

Value typed_at(const Element& element, int depth);

TextDelta delta_at(const std::vector<TextPart>& parts, int depth) {
  TextDelta delta;
  std::string run;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto string_at = [&](std::size_t at) -> const Value* {
      const auto* value = at < parts.size() ? std::get_if<Value>(&parts[at].content) : nullptr;
      return value != nullptr && value->is_string() ? value : nullptr;
    };
    const Value& attributes = parts[i].attributes;
    if (string_at(i) == nullptr) {
      delta.push_back({.insert = typed_at(parts[i].content, depth + 1), .attributes = attributes});
      continue;
    }
    run += string_at(i)->string();
    if (string_at(i + 1) == nullptr || parts[i + 1].attributes != attributes)
      delta.push_back({.insert = std::exchange(run, {}), .attributes = attributes});
  }
  return delta;
}

Value typed_at(const Element& element, int depth) {
  if (const auto* plain = std::get_if<Value>(&element)) {
    if (plain->find(kTypeMember) == nullptr) return *plain;
    return Value::object({{kTypeMember, "value"}, {"value", *plain}});
  }
  if (const auto* subdoc = std::get_if<Boxed<Subdoc>>(&element))
    return Value::object(
        {{kTypeMember, "doc"}, {"guid", (**subdoc).guid}, {"options", (**subdoc).options}});
  SharedType& type = *std::get<SharedType*>(element);
  const auto form = std::ranges::find(kTypedForms, type.kind(), &TypedForm::kind);
  // One level of types takes up to three levels of JSON.
  if (form == kTypedForms.end() || depth > tuning::kJsonDepthMax / 4) return Value::object();
  Value::Object typed{{kTypeMember, form->name}};
  if (!type.node_name().empty()) typed.emplace_back("name", type.node_name());
  if (!form->keys.empty()) {
    const Map map(type);
    Value::Object entries;
    for (const std::string& key : map.keys())
      entries.emplace_back(key, typed_at(*map.get(key), depth + 1));
    if (!entries.empty()) typed.emplace_back(form->keys, std::move(entries));
  }
  if (!form->elements.empty()) {
    Value::Array elements;
    for (const Element& one : Array(type).elements()) elements.push_back(typed_at(one, depth + 1));
    typed.emplace_back(form->elements, std::move(elements));
  }
  if (is_text(type.kind()))
    typed.emplace_back("delta", delta_to_value(delta_at(Text(type).delta(), depth)));
  return typed;
}

/// Throws kSchema or kMalformed.
Input read_typed(const Value& typed) {
  const Value* const name = typed.find(kTypeMember);
  if (name == nullptr) return typed;
  if (*name == "value") return typed["value"];
  if (*name == "doc") return Subdoc{.guid = typed["guid"].string(), .options = typed["options"]};
  const auto form = std::ranges::find(kTypedForms, name->string(), &TypedForm::name);
  if (form == kTypedForms.end()) detail::throw_wrong_kind(*name, "the name of a shared type");
  NewType made;
  made.kind = form->kind;
  if (form->kind == TypeKind::kXmlElement || form->kind == TypeKind::kXmlHook)
    made.name = encoding::to_wire_utf8(typed["name"].string());
  if (const Value* entries = form->keys.empty() ? nullptr : typed.find(form->keys))
    for (const auto& [key, entry] : entries->members())
      made.entries.emplace_back(encoding::to_wire_utf8(key), read_typed(entry));
  if (const Value* elements = form->elements.empty() ? nullptr : typed.find(form->elements))
    for (const Value& one : elements->items()) made.values.push_back(read_typed(one));
  if (const Value* delta = is_text(form->kind) ? typed.find("delta") : nullptr) {
    const TextDelta content = checked_delta(delta_from_value(*delta)).take_or_throw();
    if (!std::ranges::all_of(content, inserted_length))
      detail::throw_wrong_kind(*delta, "a delta with only inserts");
    made.delta = to_engine_delta(content).take_or_throw();
  }
  return made;
}

/// Formats and embeds travel as JSON text.
Result<Value> through_json(const Value& value) {
  Result<Value> read = encoding::parse_json(encoding::to_wire_utf8(value.to_json()));
  if (read.ok()) return read;
  return Error(Code::kSchema, "formats and embeds must be JSON: " + read.error().message());
}

}  // namespace

bool has_formats(const SharedType& text) { return state_of(text).has_formats; }

std::optional<std::size_t> find_in(const Text& text, std::string_view needle, std::size_t from) {
  if (from > text.size()) return std::nullopt;
  const std::string rest = text.slice(from, text.size() - from);
  const std::size_t offset = rest.find(needle);
  if (offset == std::string::npos) return std::nullopt;
  return from + encoding::utf16_length(std::string_view(rest).substr(0, offset));
}

Value to_typed(const Element& element) { return typed_at(element, 0); }

Result<Input> from_typed(const Value& typed) try {
  return read_typed(typed);
} catch (const Error& error) {
  return Error(Code::kSchema, "invalid shared type: " + error.message());
}

TextDelta to_text_delta(const std::vector<TextPart>& parts) { return delta_at(parts, 0); }

std::size_t inserted_length(const TextOperation& operation) {
  if (operation.insert.is_string()) return encoding::utf16_length(operation.insert.string());
  return operation.insert.is_null() ? 0 : 1;
}

std::string inserted_string(const TextDelta& delta) {
  std::string text;
  for (const TextOperation& operation : delta) {
    if (operation.insert.is_string()) {
      text += operation.insert.string();
    } else if (!operation.insert.is_null()) {
      text += kEmbedCharacter;
    }
  }
  return text;
}

bool is_rich(const TextDelta& delta) {
  return std::ranges::any_of(delta, [](const TextOperation& operation) {
    return !operation.attributes.is_null() ||
           !(operation.insert.is_null() || operation.insert.is_string());
  });
}

TextDelta slice(const TextDelta& content, std::size_t index, std::size_t length) {
  TextDelta part;
  for (const TextOperation& run : content) {
    if (length == 0) break;
    const std::size_t units = inserted_length(run);
    const std::size_t skipped = std::min(index, units);
    const std::size_t taken = std::min(length, units - skipped);
    index -= skipped;
    length -= taken;
    if (taken == 0) continue;
    part.push_back(run);
    if (taken == units) continue;
    const std::string rest = encoding::utf16_split(run.insert.string(), skipped).second;
    part.back().insert = encoding::utf16_split(rest, taken).first;
  }
  return part;
}

Result<Value> checked_attributes(const Value& attributes) {
  if (attributes.is_null()) return Value();
  if (!attributes.is_object())
    return Error(Code::kSchema, "formats must be an object such as {{\"bold\", true}}, not " +
                                    encoding::write_json_short(attributes));
  SYNCLINE_TRY_ASSIGN(sent, through_json(attributes));
  return sent.members().empty() ? Value() : std::move(sent);
}

Result<TextDelta> checked_delta(const TextDelta& delta) {
  TextDelta checked;
  for (const TextOperation& operation : delta) {
    const int set =
        int{!operation.insert.is_null()} + int{operation.retain > 0} + int{operation.erase > 0};
    if (set > 1)
      return Error(Code::kSchema,
                   "a delta operation may set only one of insert, retain and "
                   "erase: " +
                       encoding::write_json_short(delta_to_value({operation})));
    if (set == 0 || operation.insert == "") continue;
    SYNCLINE_TRY_ASSIGN(attributes, checked_attributes(operation.attributes));
    TextOperation made{.retain = operation.retain, .erase = operation.erase};
    if (operation.erase == 0) made.attributes = std::move(attributes);
    if (operation.insert.is_string()) {
      made.insert = encoding::to_wire_utf8(operation.insert.string());
    } else if (!operation.insert.is_null()) {
      SYNCLINE_TRY_ASSIGN(embed, through_json(operation.insert));
      if (embed.is_null()) return Error(Code::kSchema, "an embed cannot be NaN or infinite");
      made.insert = std::move(embed);
    }
    if (!made.insert.is_null() && made.attributes.is_object()) {
      // Inserted units have no format that null could remove.
      std::erase_if(made.attributes.members(),
                    [](const Value::Member& member) { return member.second.is_null(); });
      if (made.attributes.members().empty()) made.attributes = Value();
    }
    checked.push_back(std::move(made));
  }
  return checked;
}

Result<Delta> to_engine_delta(const TextDelta& delta) {
  Delta converted;
  for (const TextOperation& operation : delta) {
    if (operation.retain > 0) {
      converted.push_back(TextOp::retained(operation.retain, operation.attributes));
    } else if (operation.erase > 0) {
      converted.push_back(TextOp::deleted(operation.erase));
    } else {
      SYNCLINE_TRY_ASSIGN(content, from_typed(operation.insert));
      const auto* plain = std::get_if<Value>(&content.content);
      const bool unwrapped = plain != nullptr && *plain != operation.insert;
      if (std::holds_alternative<Boxed<Subdoc>>(content.content) ||
          (unwrapped && !plain->is_object()))
        return Error(Code::kSchema,
                     "a text cannot embed " + encoding::write_json_short(operation.insert));
      converted.push_back(TextOp::inserted(std::move(content), operation.attributes));
    }
  }
  return converted;
}

}  // namespace syncline::crdt
