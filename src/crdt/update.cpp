// Updates as values: decoded, checked, and sorted by client.
#include "crdt/update.hpp"

#include "crdt/keystroke.hpp"
#include "crdt/update_codec.hpp"
#include "crdt/wire.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {

namespace {

Update update_of(const Keystroke& keystroke) {
  Update update;
  if (keystroke.text.empty()) {
    update.deletes.add(keystroke.id.client, keystroke.id.clock, keystroke.deleted);
    return update;
  }
  Struct& item = update.structs[keystroke.id.client].emplace_back();
  item.id = keystroke.id;
  item.length = keystroke.ascii ? keystroke.text.size() : encoding::utf16_length(keystroke.text);
  item.kind = StructKind::kString;
  item.payload = Payload({.content = keystroke.text});
  item.origin = keystroke.origin;
  item.right_origin = keystroke.right_origin;
  return update;
}

template <typename Encoder>
Bytes encode(const Update& update) {
  wire::SectionWriter<Encoder> sections(wire::KeyBit::kKeep);
  for (const auto& [client, structs] : update.structs) {
    for (const Struct& item : structs) sections.write(item);
  }
  return sections.finish(update.deletes.ranges());
}

Result<UpdateMeta> parse_meta(ByteView bytes, UpdateFormat format) {
  SYNCLINE_TRY_ASSIGN(flat, wire::read_update(bytes, format));
  UpdateMeta meta;
  const Struct* last = nullptr;
  for (const Struct& item : flat.structs) {
    if (last == nullptr || last->id.client != item.id.client) {
      meta.from.set(item.id.client, item.id.clock);
    }
    meta.to.set(item.id.client, item.id.clock + item.length);
    last = &item;
  }
  return meta;
}

}  // namespace

Result<Update> decode_update_v1(ByteView bytes) {
  if (Keystroke keystroke; read_keystroke(bytes, keystroke)) return update_of(keystroke);
  return wire::read_by_client(bytes, UpdateFormat::kV1);
}
Result<Update> decode_update_v2(ByteView bytes) {
  return wire::read_by_client(bytes, UpdateFormat::kV2);
}
Bytes encode_update_v1(const Update& update) { return encode<wire::UpdateEncoderV1>(update); }
Bytes encode_update_v2(const Update& update) { return encode<wire::UpdateEncoderV2>(update); }

Result<UpdateMeta> parse_update_meta_v1(ByteView update) {
  return parse_meta(update, UpdateFormat::kV1);
}

Result<UpdateMeta> parse_update_meta_v2(ByteView update) {
  return parse_meta(update, UpdateFormat::kV2);
}

StateVector state_vector_of(const Update& update) {
  StateVector result;
  for (const auto& [client, structs] : update.structs) {
    Clock clock = 0;
    for (const Struct& item : structs) {
      if (item.kind == StructKind::kSkip || item.id.clock != clock) break;
      clock += item.length;
    }
    if (clock > 0) result.set(client, clock);
  }
  return result;
}

}  // namespace syncline::crdt
