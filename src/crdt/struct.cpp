// The packed forms of a struct's names and content.
#include "crdt/struct.hpp"

#include <algorithm>

#include "base/check.hpp"
#include "encoding/json.hpp"

namespace syncline::crdt {
namespace {

/// What follows the key of a format, or begins an embed.
enum class JsonForm : std::uint8_t { kText, kValue };

std::size_t bytes_with_length(const std::optional<std::string_view>& name) {
  if (!name) return 0;
  std::size_t bytes = name->size() + 1;
  for (std::size_t size = name->size(); size > 0x7f; size >>= 7) ++bytes;
  return bytes;
}

}  // namespace

Payload::Payload(const StructBytes& parts)
    : tag_(static_cast<std::uint8_t>((parts.root ? kRoot : 0) | (parts.key ? kKey : 0))) {
  char* at =
      allocate(bytes_with_length(parts.root) + bytes_with_length(parts.key) + parts.content.size());
  const auto put = [&at](std::string_view name) {
    auto* const text = encoding::put_var_uint(reinterpret_cast<std::uint8_t*>(at), name.size());
    at = std::copy(name.begin(), name.end(), reinterpret_cast<char*>(text));
  };
  if (parts.root) put(*parts.root);
  if (parts.key) put(*parts.key);
  std::copy(parts.content.begin(), parts.content.end(), at);
}

char* Payload::allocate(std::size_t size) {
  if (size <= data_.size()) {
    tag_ |= static_cast<std::uint8_t>(size);
    return data_.data();
  }
  const Heap made{new char[size], size};
  std::memcpy(data_.data(), &made, sizeof(made));
  tag_ |= kOnHeap;
  return made.data;
}

void Payload::copy_heap() {
  const std::string_view shared = bytes();
  std::copy(shared.begin(), shared.end(), allocate(shared.size()));
}

StructBytes Payload::parts_with_names() const {
  encoding::Reader reader(view_of(bytes()));
  StructBytes parts;
  if ((tag_ & kRoot) != 0) parts.root = text_of(reader.var_bytes());
  if ((tag_ & kKey) != 0) parts.key = text_of(reader.var_bytes());
  parts.content = text_of(reader.raw(reader.left()));
  return parts;
}

void Struct::set_root(std::optional<std::string_view> name) {
  payload = Payload({name, key(), text()});
}

void Struct::set_key(std::optional<std::string_view> name) {
  payload = Payload({root(), name, text()});
}

void Struct::set_text(std::string_view packed) { payload = Payload({root(), key(), packed}); }

void Struct::set_values(const std::vector<Value>& values) {
  encoding::Writer packed;
  for (const Value& value : values) packed.any(value);
  set_text(text_of(packed.bytes()));
}

void Struct::set_content(const Content& content) {
  encoding::Writer packed;
  pack_content(kind, content, packed);
  set_text(text_of(packed.bytes()));
}

void pack_content(StructKind kind, const Content& content, encoding::Writer& out) {
  switch (kind) {
    case StructKind::kString:
    case StructKind::kType:
      return out.raw(view_of(content.text));
    case StructKind::kBinary:
      return out.raw(content.bytes);
    case StructKind::kDoc:
      out.var_bytes(view_of(content.text));
      [[fallthrough]];
    case StructKind::kAny:
      for (const Value& value : content.values) out.any(value);
      return;
    case StructKind::kJson:
      for (const std::string& json : content.json) out.var_bytes(view_of(json));
      return;
    case StructKind::kFormat:
      out.var_bytes(view_of(content.text));
      [[fallthrough]];
    case StructKind::kEmbed:
      if (content.json.empty()) {
        out.u8(static_cast<std::uint8_t>(JsonForm::kValue));
        out.any_as_it_is(json_value(content));
      } else {
        out.u8(static_cast<std::uint8_t>(JsonForm::kText));
        out.var_bytes(view_of(content.json[0]));
      }
      return;
    case StructKind::kGC:
    case StructKind::kDeleted:
    case StructKind::kSkip:
      return;
  }
}

Content unpack_content(StructKind kind, std::string_view packed) {
  encoding::Reader in = encoding::Reader::of_own(view_of(packed));
  Content content;
  switch (kind) {
    case StructKind::kString:
    case StructKind::kType:
      content.text = packed;
      break;
    case StructKind::kBinary:
      content.bytes.assign(view_of(packed).begin(), view_of(packed).end());
      break;
    case StructKind::kDoc:
      content.text = text_of(in.var_bytes());
      [[fallthrough]];
    case StructKind::kAny:
      while (!in.at_end()) content.values.push_back(in.any());
      break;
    case StructKind::kJson:
      while (!in.at_end()) content.json.emplace_back(text_of(in.var_bytes()));
      break;
    case StructKind::kFormat:
      content.text = text_of(in.var_bytes());
      [[fallthrough]];
    case StructKind::kEmbed:
      if (in.u8() == static_cast<std::uint8_t>(JsonForm::kValue)) {
        content.value = std::make_shared<const Value>(in.any());
      } else {
        content.json.emplace_back(text_of(in.var_bytes()));
      }
      break;
    case StructKind::kGC:
    case StructKind::kDeleted:
    case StructKind::kSkip:
      break;
  }
  return content;
}

Value json_value(const Content& content) {
  if (content.value) return *content.value;
  SYNCLINE_CHECK(!content.json.empty(), "an embed or a format says something");
  auto value = encoding::parse_json(content.json[0]);
  return value.ok() ? std::move(value).value() : Value();
}

}  // namespace syncline::crdt
