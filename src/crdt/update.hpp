// Updates without a document: what an update holds, decoded and bounded, before anybody lets it
// near a document.
//
// A room decodes, judges and only then applies (docs/internals/architecture.md, "validate before
// apply"); `Doc::apply` takes the decoded form, so nothing is parsed twice.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "crdt/id.hpp"
#include "crdt/struct.hpp"

namespace syncline::crdt {

/// Yjs's two encodings of the same structs: 1 field after field, 2 in columns (smaller, and what
/// Yjs itself keeps; on Yjs's own wire only 1 is sent).
enum class UpdateFormat : std::uint8_t { kV1 = 1, kV2 = 2 };

/// A decoded update. Structs of a client are ascending and without gaps (a hole is a Skip).
struct Update {
  ClientMap<std::vector<Struct>> structs;
  DeleteSet deletes;

  bool empty() const { return structs.empty() && deletes.empty(); }
};

/// Decodes a v1 update completely; kMalformed names the offset, kTooLarge a limit (tuning.hpp).
/// Memory grows with what is decoded, never with a declared count.
Result<Update> decode_update_v1(ByteView bytes);
/// A few bytes of v2 may hold many structs; they count against the limits as they are read.
Result<Update> decode_update_v2(ByteView bytes);
Bytes encode_update_v1(const Update& update);
Bytes encode_update_v2(const Update& update);

/// One update that holds what all of them hold, without a document (Yjs's mergeUpdates: overlaps
/// are cut, holes become Skips, nothing is collected).
Result<Bytes> merge_updates_v1(std::span<const Bytes> updates);
Result<Bytes> merge_updates_v2(std::span<const Bytes> updates);
/// What of `update` a document at `since` lacks (Yjs's diffUpdate).
Result<Bytes> diff_update_v1(ByteView update, const StateVector& since);
Result<Bytes> diff_update_v2(ByteView update, const StateVector& since);
/// The same update in the other format (Yjs's convertUpdateFormat). What embeds and formats say
/// becomes a value, or JSON text, which cannot say all that a value can.
Result<Bytes> convert_update_v1_to_v2(ByteView update);
Result<Bytes> convert_update_v2_to_v1(ByteView update);
/// For each client of an update the clocks at which its structs begin and end (Yjs's
/// parseUpdateMeta).
struct UpdateMeta {
  StateVector from;
  StateVector to;
};
Result<UpdateMeta> parse_update_meta_v1(ByteView update);
Result<UpdateMeta> parse_update_meta_v2(ByteView update);
/// Yjs's encodeStateVectorFromUpdate.
StateVector state_vector_of(const Update& update);

}  // namespace syncline::crdt
