#include "content/rich_values.hpp"

#include <algorithm>

#include "content/stored_kind.hpp"
#include "content/typed_form.hpp"
#include "crdt/engine.hpp"
#include "encoding/json.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

/// Formats and embeds travel as JSON text.
Result<Value> through_json(const Value& value) {
  Result<Value> read = encoding::parse_json(wire_value(value).to_json());
  if (read.ok()) return read;
  return Error(Code::kSchema, "formats and embeds must be JSON: " + read.error().message());
}

}  // namespace

bool has_formats(const SharedType& text) { return state_of(text).has_formats; }

std::optional<std::size_t> find_in(const Text& text, std::string_view needle, std::size_t from) {
  if (from > text.size()) return std::nullopt;
  const std::string rest = text.slice(from, text.size() - from);
  const std::size_t offset = rest.find(encoding::to_wire_utf8(needle));
  if (offset == std::string::npos) return std::nullopt;
  return from + encoding::utf16_length(std::string_view(rest).substr(0, offset));
}

TextDelta to_text_delta(const std::vector<TextPart>& parts) {
  TextDelta delta;
  std::string run;
  for (std::size_t i = 0; i < parts.size(); ++i) {
    const auto string_at = [&](std::size_t at) -> const Value* {
      const auto* value = at < parts.size() ? std::get_if<Value>(&parts[at].content) : nullptr;
      return value != nullptr && value->is_string() ? value : nullptr;
    };
    const Value& attributes = parts[i].attributes;
    if (string_at(i) == nullptr) {
      delta.push_back({.insert = to_typed(parts[i].content), .attributes = attributes});
      continue;
    }
    run += string_at(i)->string();
    if (string_at(i + 1) == nullptr || parts[i + 1].attributes != attributes)
      delta.push_back({.insert = std::exchange(run, {}), .attributes = attributes});
  }
  return delta;
}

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

}  // namespace syncline::content
