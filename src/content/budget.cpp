#include "content/budget.hpp"

#include <map>
#include <utility>

#include "base/bytes.hpp"
#include "crdt/engine.hpp"
#include "crdt/format_cursor.hpp"
#include "encoding/any_count.hpp"

namespace syncline::content {
namespace {

using crdt::Item;
using crdt::StructKind;
using crdt::TypeState;

/// The wrapper of a paragraph's text is no node of an editor's document.
Size size_of_type(TypeKind kind, std::string_view name) {
  return size_of_string(name) + (kind == TypeKind::kXmlText ? Size{.values = 1} : Size{.nodes = 1});
}

/// Adds up a type and the types in it. They nest as deep as an update says, hence no recursion.
class TypeMeter {
 public:
  TypeMeter(const SharedType& type, Budget& budget)
      : waiting_{&state_of(type)}, engine_(waiting_.front()->engine), budget_(budget) {}

  bool run() && {
    while (!waiting_.empty()) {
      const TypeState& type = *waiting_.back();
      waiting_.pop_back();
      if (!spend_entries(type) || !spend_sequence(type)) return false;
    }
    return true;
  }

 private:
  bool spend_entries(const TypeState& type) {
    return type.map.each_live(engine_.store, [&](const crdt::KeyMap::Entry& entry) {
      return budget_.spend(size_of_string(engine_.key_text(entry.key)) +
                           size_of_item(engine_.store[entry.item]));
    });
  }

  bool spend_sequence(const TypeState& type) {
    std::map<std::string_view, Size> formats;
    Size all_formats;
    bool in_run = false;
    for (crdt::Ref ref = type.first; ref != crdt::kNone; ref = engine_.store[ref].right) {
      const Item& item = engine_.store[ref];
      if (item.deleted) continue;
      const bool is_text = item.kind == StructKind::kString;
      const bool goes_on = std::exchange(in_run, is_text) && is_text;
      if (item.kind == StructKind::kFormat) {
        const std::string& name = format_key(engine_.store, item);
        const crdt::SharedValue value = format_value(engine_.store, item);
        Size& format = formats[name];
        all_formats -= format;
        format = value != nullptr ? size_of_string(name) + size_of(*value) : Size();
        all_formats += format;
        continue;
      }
      Size size = size_of_item(item) + (goes_on ? Size{.bytes = all_formats.bytes} : all_formats);
      if (is_text && !goes_on) ++size.nodes;
      for (std::uint64_t i = 1; !is_text && all_formats.values > 0 && i < item.length(); ++i)
        size += all_formats;
      if (!budget_.spend(size)) return false;
    }
    return true;
  }

  Size size_of_item(const Item& item) {
    const crdt::StructStore& store = engine_.store;
    if (item.kind == StructKind::kString) return size_of_text(store.text(item));
    if (item.kind == StructKind::kAny || item.kind == StructKind::kJson)
      return size_of_packed(item);
    if (item.kind == StructKind::kEmbed) return size_of(*store.box(item).value) + Size{.nodes = 1};
    if (item.kind == StructKind::kBinary)
      return {.values = 1, .binary = store.box(item).bytes.size()};
    if (item.kind != StructKind::kType) return {.values = 1};
    const TypeState& nested = engine_.type(static_cast<crdt::TypeIndex>(item.content()));
    waiting_.push_back(&nested);
    return size_of_type(nested.type_kind, nested.node_name());
  }

  Size size_of_packed(const Item& item) {
    encoding::Writer packed;
    engine_.store.client(item.client()).values.write(packed, item.content(), item.length());
    Size size;
    const auto add_bytes = [&](ByteView bytes, bool is_text) {
      size += is_text ? size_of_string(text_of(bytes)) : Size{.binary = bytes.size()};
      // Such an item holds JSON texts.
      if (item.kind == StructKind::kJson) size.values += bytes.size() / 2;
    };
    for (encoding::Reader reader(packed.bytes()); !reader.at_end();) {
      const std::uint64_t values = encoding::count_any(reader, add_bytes);
      size.values += values;
    }
    return size;
  }

  std::vector<const TypeState*> waiting_;
  const crdt::Engine& engine_;
  Budget& budget_;
};

}  // namespace

Size& Size::operator+=(const Size& other) {
  return *this = {nodes + other.nodes, values + other.values, bytes + other.bytes,
                  words + other.words, binary + other.binary};
}

Size& Size::operator-=(const Size& other) {
  return *this = {nodes - other.nodes, values - other.values, bytes - other.bytes,
                  words - other.words, binary - other.binary};
}

Size size_of_string(std::string_view text) {
  std::uint64_t escaped = 0;
  for (const char c : text)
    if ((static_cast<unsigned char>(c) < ' ' && c != '\n') || c == '"' || c == '&' || c == '<' ||
        c == '>')
      ++escaped;
  return {.bytes = text.size() + 5 * escaped};
}

Size size_of_text(std::string_view text) {
  Size size = size_of_string(text);
  bool in_word = false;
  for (const char c : text) {
    const bool is_word = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
    const bool goes_on = is_word ? in_word : continues_character(c);
    if (!goes_on) ++size.words;
    in_word = is_word;
  }
  return size;
}

Size size_of(const Value& value) {
  Size size{.values = 1};
  if (value.is_string()) size += size_of_string(value.string());
  if (value.kind() == Value::Kind::kBinary) size.binary = value.binary().size();
  if (value.is_array())
    for (const Value& item : value.items()) size += size_of(item);
  if (value.is_object())
    for (const auto& [name, member] : value.members())
      size += size_of_string(name) + size_of(member);
  return size;
}

Size size_of(const ContentNode& node) {
  using Kind = ContentNode::Kind;
  Size size = node.kind == Kind::kType         ? size_of_type(node.type, node.text)
              : node.kind == Kind::kCharacters ? size_of_text(node.text)
                                               : size_of(node.value);
  if (node.kind == Kind::kCharacters || node.kind == Kind::kEmbed) ++size.nodes;
  size += size_of_string(node.key);
  if (!node.formats.is_null()) size += size_of(node.formats);
  for (const ContentNode& entry : node.entries) size += size_of(entry);
  for (const ContentNode& child : node.children) size += size_of(child);
  return size;
}

bool Budget::spend(const Size& size) {
  if (spent_ <= memory_max_)
    spent_ += size.nodes * costs_.nodes + size.values * costs_.values + size.bytes * costs_.bytes +
              size.words * costs_.words + size.binary * costs_.binary;
  return spent_ <= memory_max_;
}

bool Budget::spend(const SharedType& type) { return TypeMeter(type, *this).run(); }

Result<void> Budget::status() const {
  if (spent_ <= memory_max_) return {};
  return Error(Code::kTooLarge, kConversionTooLarge,
               "converting the content would take more than " + std::to_string(memory_max_ >> 20) +
                   " MiB of memory: use smaller parts or Yjs updates, or raise the hub's "
                   "limits.conversion_bytes");
}

}  // namespace syncline::content
