// Writing structs that are not in a document: updates that were decoded, cut, merged.
#include "base/check.hpp"
#include "crdt/update_codec.hpp"
#include "crdt/wire.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt::wire {

template <typename Encoder>
void write_boxed(Encoder& out, StructKind kind, const Content& content) {
  if (kind == StructKind::kBinary) return out.bytes(content.bytes);
  if (kind == StructKind::kDoc) {
    out.string(content.text);
    return out.any(content.values[0]);
  }
  if (kind == StructKind::kFormat) out.key(content.text);
  out.json(content);
}

template <typename Encoder>
void write_content(Encoder& out, const StructView& item) {
  const std::string_view content = item.bytes.content;
  switch (item.kind) {
    case StructKind::kGC:
    case StructKind::kDeleted:
      return out.length(item.length);
    case StructKind::kSkip:
      return out.rest().var_uint(item.length);
    case StructKind::kString:
      return out.string(content, item.length);
    case StructKind::kAny:
      out.length(item.length);
      return out.rest().raw(view_of(content));
    case StructKind::kBinary:
      return out.bytes(view_of(content));
    case StructKind::kType:
      out.type_kind(item.type);
      if (item.type == TypeKind::kXmlElement || item.type == TypeKind::kXmlHook) out.key(content);
      return;
    case StructKind::kJson:
      out.length(item.length);
      for (encoding::Reader texts(view_of(content)); !texts.at_end();)
        out.string(text_of(texts.var_bytes()));
      return;
    case StructKind::kEmbed:
    case StructKind::kFormat:
    case StructKind::kDoc:
      if (item.unpacked != nullptr) return write_boxed(out, item.kind, *item.unpacked);
      return write_boxed(out, item.kind, unpack_content(item.kind, content));
  }
}

namespace {

/// Writes what precedes an item's content.
template <typename Encoder>
void write_item_header(Encoder& out, const StructView& item, KeyBit key_bit) {
  const bool has_key = key_bit == KeyBit::kKeep ? item.has_key : item.bytes.key.has_value();
  auto info = static_cast<std::uint8_t>(item.kind);
  if (item.origin) info |= kHasOrigin;
  if (item.right_origin) info |= kHasRightOrigin;
  if (has_key) info |= kHasKey;
  out.info(info);
  if (item.origin) out.left_id(*item.origin);
  if (item.right_origin) out.right_id(*item.right_origin);
  if (item.origin || item.right_origin) return;
  SYNCLINE_CHECK(item.holder || item.bytes.root, "an item without origins has a parent");
  out.parent_is_root(!item.holder);
  item.holder ? out.left_id(*item.holder) : out.string(*item.bytes.root);
  if (item.bytes.key) out.string(*item.bytes.key);
}

bool is_sequence_of_values(const Struct& item) {
  return item.kind == StructKind::kAny || item.kind == StructKind::kJson;
}

/// Returns how many bytes the first `count` packed values of a struct take.
std::size_t bytes_of_values(const Struct& item, std::uint64_t count) {
  encoding::Reader reader = encoding::Reader::of_own(view_of(item.text()));
  for (; count > 0; --count) {
    if (item.kind == StructKind::kAny) {
      reader.skip_any();
    } else {
      reader.var_bytes();
    }
  }
  return reader.position();
}

}  // namespace

void drop_front(Struct& item, std::uint64_t count) {
  if (item.is_item()) item.origin = ID{item.id.client, item.id.clock + count - 1};
  if (item.kind == StructKind::kString) {
    bool inside = false;
    encoding::utf16_offset(item.text(), count, &inside);
    std::string rest = encoding::utf16_split(item.text(), count).second;
    // As when a document splits an item: both halves of a pair become U+FFFD.
    if (inside) rest = "\xEF\xBF\xBD" + encoding::utf16_split(rest, 1).second;
    item.set_text(rest);
  } else if (is_sequence_of_values(item)) {
    item.set_text(item.text().substr(bytes_of_values(item, count)));
  }
  item.id.clock += count;
  item.length -= count;
}

void drop_back(Struct& item, std::uint64_t count) {
  item.length -= count;
  if (item.kind == StructKind::kString) {
    item.set_text(encoding::utf16_split(item.text(), item.length).first);
  } else if (is_sequence_of_values(item)) {
    item.set_text(item.text().substr(0, bytes_of_values(item, item.length)));
  }
}

void forget_implied(std::vector<Struct>& structs) {
  for (Struct& item : structs) {
    if (!item.origin && !item.right_origin) continue;
    item.holder.reset();
    if (item.root() || item.key()) item.payload = Payload({.content = item.text()});
  }
}

template <typename Encoder>
void SectionWriter<Encoder>::write(const StructView& item) {
  if (sections_.empty() || sections_.back().client != item.id.client) {
    sections_.push_back({item.id.client, 0, out_.rest().size()});
    out_.client(item.id.client);
    out_.rest().var_uint(item.id.clock);
  }
  if (item.is_item()) {
    write_item_header(out_, item, key_bit_);
  } else {
    out_.info(static_cast<std::uint8_t>(item.kind));
  }
  write_content(out_, item);
  ++sections_.back().structs;
}

template <typename Encoder>
void SectionWriter<Encoder>::finish_structs() {
  const Bytes written = std::exchange(out_.rest(), {}).take();
  const ByteView bytes(written);
  encoding::Writer& rest = out_.rest();
  // Growing again for a short delete set would copy everything once more.
  constexpr std::size_t kSpareBytes = 64;
  rest.reserve(written.size() + (sections_.size() + 1) * encoding::kVarUintMax + kSpareBytes);
  rest.var_uint(sections_.size());
  for (std::size_t i = 0; i < sections_.size(); ++i) {
    const std::size_t end = i + 1 < sections_.size() ? sections_[i + 1].begin : written.size();
    rest.var_uint(sections_[i].structs);
    rest.raw(bytes.subspan(sections_[i].begin, end - sections_[i].begin));
  }
}

template <typename Encoder>
Bytes SectionWriter<Encoder>::finish(const DeleteSet::ByClient& deletes) {
  finish_structs();
  out_.deletes(deletes);
  return out_.finish();
}

template void write_content(UpdateEncoderV1&, const StructView&);
template void write_boxed(UpdateEncoderV1&, StructKind, const Content&);
template void write_boxed(UpdateEncoderV2&, StructKind, const Content&);
template class SectionWriter<UpdateEncoderV1>;
template class SectionWriter<UpdateEncoderV2>;

Bytes write_update(UpdateFormat format, const std::vector<Struct>& structs,
                   const DeleteSet::ByClient& deletes) {
  const auto write = [&](auto sections) {
    for (const Struct& item : structs) sections.write(item);
    return sections.finish(deletes);
  };
  if (format == UpdateFormat::kV2) return write(SectionWriter<UpdateEncoderV2>(KeyBit::kLose));
  return write(SectionWriter<UpdateEncoderV1>(KeyBit::kLose));
}

}  // namespace syncline::crdt::wire
