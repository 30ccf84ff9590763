// The contents of items: slices of a client's arenas, or boxes for the rare kinds.
//
// Splitting inside a surrogate pair gives U+FFFD on both sides, as Yjs does, so that no document
// holds half a character. Those six bytes do not fit where the four of the pair were, so the
// shorter part moves to the arena's end (the shorter one: however often a text is split, each byte
// is copied log n times); slices that are no longer adjacent are copied together when they merge.
#include <algorithm>

#include "base/check.hpp"
#include "crdt/struct_store.hpp"
#include "crdt/tuning.hpp"
#include "encoding/json.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {

namespace {

constexpr std::string_view kReplacement = "\xEF\xBF\xBD";

/// The surrogate that the last or first three bytes of WTF-8 text stand for; 0 for anything else.
char32_t lone_surrogate(std::string_view text, bool last) {
  if (text.size() < 3) return 0;
  const std::string_view three = last ? text.substr(text.size() - 3) : text.substr(0, 3);
  const auto a = static_cast<unsigned char>(three[0]);
  const auto b = static_cast<unsigned char>(three[1]);
  const auto c = static_cast<unsigned char>(three[2]);
  if (a != 0xed || b < 0xa0) return 0;
  return 0xd000U | ((b & 0x3fU) << 6) | (c & 0x3fU);
}

bool countable(StructKind kind) {
  return kind != StructKind::kDeleted && kind != StructKind::kFormat;
}

}  // namespace

void StructStore::set_values(Item& item, std::span<const Value> values) {
  Client& client = clients_[item.client()];
  item.kind = StructKind::kAny;
  item.countable = true;
  item.set_length(values.size());
  item.set_content(client.values.size());
  for (const Value& value : values) client.values.push_back(value);
}

void StructStore::set_content(Item& item, StructKind kind, std::uint64_t length,
                              Content&& content) {
  item.kind = kind;
  item.set_length(length);
  item.countable = countable(kind);
  switch (kind) {
    case StructKind::kString:
      return set_string(item, content.text);
    case StructKind::kAny:
      return set_values(item, content.values);
    case StructKind::kJson: {
      Client& client = clients_[item.client()];
      item.set_content(client.values.size());
      for (const std::string& json : content.json) client.values.push_back(json);
      return;
    }
    case StructKind::kEmbed:
    case StructKind::kFormat:
      if (!content.value) {
        content.value =
            std::make_shared<const Value>(encoding::parse_json(content.json[0]).value());
      }
      [[fallthrough]];
    case StructKind::kBinary:
    case StructKind::kDoc: {
      Pool<Content>& boxes = boxes_.make();
      const Ref box = boxes.take();
      boxes[box] = std::move(content);
      item.set_content(box);
      return;
    }
    case StructKind::kGC:
    case StructKind::kDeleted:
    case StructKind::kType:
    case StructKind::kSkip:
      return;
  }
}

void StructStore::set_content(Item& item, const StructView& from) {
  const std::string_view packed = from.bytes.content;
  switch (from.kind) {
    case StructKind::kString:
      return set_string(item, packed);
    case StructKind::kAny: {
      encoding::PackedValues& values = clients_[item.client()].values;
      item.set_content(values.size());
      values.append_encoded(view_of(packed), from.length);
      break;
    }
    case StructKind::kJson:
    case StructKind::kBinary:
    case StructKind::kEmbed:
    case StructKind::kFormat:
    case StructKind::kDoc:
      return set_content(
          item, from.kind, from.length,
          from.unpacked != nullptr ? std::move(*from.unpacked) : unpack_content(from.kind, packed));
    case StructKind::kGC:
    case StructKind::kDeleted:
    case StructKind::kType:
    case StructKind::kSkip:
      break;
  }
  item.kind = from.kind;
  item.set_length(from.length);
  item.countable = from.is_item() && countable(from.kind);
}

void StructStore::set_json(Item& item, StructKind kind, std::string key,
                           std::shared_ptr<const Value> value) {
  static const auto null = std::make_shared<const Value>();
  Content content;
  content.text = std::move(key);
  if (value == nullptr) value = null;
  content.value = std::move(value);
  set_content(item, kind, 1, std::move(content));
}

void StructStore::move_text(Item& item, std::uint64_t units, std::string_view text) {
  Client& client = clients_[item.client()];
  item.set_content(client.text.size());
  item.set_length(units, text.size());
  client.text.append(text);
  client.text_in_order = false;
}

void StructStore::split_content(Item& left, Item& right, std::uint64_t offset) {
  const std::uint64_t rest = left.length() - offset;
  if (left.kind != StructKind::kString || left.ascii) {
    const bool sliced = left.kind == StructKind::kAny || left.kind == StructKind::kJson ||
                        left.kind == StructKind::kString;
    if (sliced) right.set_content(left.content() + offset);
    right.set_length(rest);
    return left.set_length(offset);
  }

  const std::string_view whole = text(left);
  bool inside = false;
  const std::size_t cut = encoding::nearest_utf16_offset(whole, offset, left.length(), inside);
  if (inside) return split_pair(left, right, offset, cut);
  // Yjs looks only at the unit before the cut: also a half that was alone takes the unit after it
  // along.
  if (cut < whole.size() &&
      encoding::is_high_surrogate(lone_surrogate(whole.substr(0, cut), true))) {
    auto [before, after] = encoding::utf16_split(whole, offset);
    before.replace(before.size() - 3, 3, kReplacement);
    after = std::string(kReplacement) + encoding::utf16_split(after, 1).second;
    clients_[left.client()].text_wasted += whole.size();
    move_text(left, offset, before);
    return move_text(right, rest, after);
  }
  right.set_content(left.content() + cut);
  right.set_length(rest, whole.size() - cut);
  left.set_length(offset, cut);
  // One letter of another kind does not make all parts of a long text slow.
  left.ascii = cut == offset;
  right.ascii = whole.size() - cut == rest;
}

void StructStore::split_pair(Item& left, Item& right, std::uint64_t offset, std::size_t cut) {
  constexpr std::size_t kPairBytes = 4;
  Client& client = clients_[left.client()];
  encoding::TextArena& arena = client.text;
  const std::size_t begin = left.content();
  const std::size_t after = left.bytes() - cut - kPairBytes;
  const std::uint64_t rest = left.length() - offset;
  if (cut < after) {
    std::string before(arena.slice(begin, cut));
    before += kReplacement;
    arena.overwrite(begin + cut + 1, kReplacement);
    right.set_content(begin + cut + 1);
    right.set_length(rest, kReplacement.size() + after);
    client.text_wasted += cut + 1;
    move_text(left, offset, before);
  } else {
    std::string behind(kReplacement);
    behind += arena.slice(begin + cut + kPairBytes, after);
    arena.overwrite(begin + cut, kReplacement);
    left.set_length(offset, cut + kReplacement.size());
    client.text_wasted += after + 1;
    move_text(right, rest, behind);
  }
}

bool StructStore::merge_content(Item& left, Item& right) {
  if (left.kind != right.kind) return false;
  Client& client = clients_[left.client()];
  const std::uint64_t units = left.length() + right.length();
  switch (left.kind) {
    case StructKind::kGC:
    case StructKind::kDeleted:
      left.set_length(units);
      return true;
    case StructKind::kString: {
      const std::uint64_t bytes = left.bytes() + right.bytes();
      if (bytes >= kNone) return false;
      const bool pair = !left.ascii && !right.ascii &&
                        encoding::is_high_surrogate(lone_surrogate(text(left), true)) &&
                        encoding::is_low_surrogate(lone_surrogate(text(right), false));
      if (left.content() + left.bytes() == right.content() && !pair) {
        left.set_length(units, bytes);
      } else if (left.content() + left.bytes() == client.text.size() && !pair) {
        client.text.append(std::string(text(right)));
        client.text_wasted += right.bytes();
        left.set_length(units, bytes);
      } else {
        std::string joined(text(left));
        joined += text(right);
        client.text_wasted += bytes;
        move_text(left, units, pair ? encoding::to_wtf8(joined) : joined);
      }
      left.ascii = left.ascii && right.ascii;
      return true;
    }
    case StructKind::kAny:
    case StructKind::kJson: {
      if (left.content() + left.length() != right.content()) {
        const std::size_t joined = client.values.size();
        for (const Item* item : {&left, &right}) {
          client.values_wasted += client.values.bytes(item->content(), item->length());
          client.values.append(client.values, item->content(), item->length());
        }
        left.set_content(joined);
      }
      left.set_length(units);
      return true;
    }
    case StructKind::kBinary:
    case StructKind::kEmbed:
    case StructKind::kFormat:
    case StructKind::kType:
    case StructKind::kDoc:
    case StructKind::kSkip:
      break;
  }
  return false;
}

void StructStore::drop_content(Item& item, StructKind becomes) {
  Client& client = clients_[item.client()];
  switch (item.kind) {
    case StructKind::kString:
      client.text_wasted += item.bytes();
      if (client.text_wasted == client.text.size()) {
        client.text = {};
        client.text_wasted = 0;
      }
      break;
    case StructKind::kAny:
    case StructKind::kJson:
      client.values_wasted += client.values.bytes(item.content(), item.length());
      if (client.values_wasted == client.values.bytes()) {
        client.values = {};
        client.values_wasted = 0;
      }
      break;
    case StructKind::kBinary:
    case StructKind::kEmbed:
    case StructKind::kFormat:
    case StructKind::kDoc:
      boxes_.make().release(static_cast<Ref>(item.content()));
      break;
    case StructKind::kGC:
    case StructKind::kDeleted:
    case StructKind::kType:
    case StructKind::kSkip:
      break;
  }
  item.drop_content(becomes);
}

void StructStore::rewrite_text(Client& client) {
  // Slices that lie in order move together where they are; others would overwrite each other.
  const std::string copy(client.text_in_order ? std::string_view() : client.text.view());
  const std::string_view from = client.text_in_order ? client.text.view() : copy;
  std::size_t kept = 0;
  client.structs.each(client.structs.first(), [&](Ref ref) {
    if (Item& item = items_[ref]; item.kind == StructKind::kString) {
      client.text.overwrite(kept, from.substr(item.content(), item.bytes()));
      item.set_content(std::exchange(kept, kept + item.bytes()));
    }
    return true;
  });
  client.text.truncate(kept);
  client.text.shrink_to_fit(2 * kept);
  client.text_wasted = 0;
  client.text_in_order = true;
}

void StructStore::rewrite_values(Client& client) {
  encoding::PackedValues kept;
  client.structs.each(client.structs.first(), [&](Ref ref) {
    if (Item& item = items_[ref]; item.kind == StructKind::kAny || item.kind == StructKind::kJson) {
      const std::size_t first = kept.size();
      kept.append(client.values, item.content(), item.length());
      item.set_content(first);
    }
    return true;
  });
  client.values = std::move(kept);
  client.values_wasted = 0;
}

}  // namespace syncline::crdt
