// Rewrites updates one struct at a time. Decoding a whole update takes about 100 bytes per struct;
// these functions need memory for their input and output only.
#pragma once

#include <memory>
#include <vector>

#include "base/function_ref.hpp"
#include "crdt/update.hpp"

namespace syncline::crdt {

/// Calls `visit` for each struct of a v1 update that the engine wrote, and returns its delete set.
Result<DeleteSet> each_struct(ByteView update, FunctionRef<void(const StructView&)> visit);

/// Writes a v1 update from structs in written order, and joins neighbouring GC structs.
class StructWriter {
 public:
  StructWriter();
  ~StructWriter();

  void write(const StructView& item);
  /// REQUIRES: called once.
  Bytes finish(const DeleteSet& deletes);

 private:
  struct Output;
  void write_gc();

  std::unique_ptr<Output> out_;
  /// The GC struct that the next one may still extend.
  IdRange gc_;
};

/// Splits a v1 update into pieces that a Yjs document applies in one transaction.
///
/// The last piece holds the delete set, and the structs that depend on nothing else in the update.
/// All others depend on those, so no implementation can apply them earlier. It also holds the first
/// struct of each client. If the independent structs do not fit, as in a large root map, the rest
/// of them go in earlier pieces: Yjs 13 holds those back for the gap in their client's clocks, but
/// Yjs 14 applies them. All this holds for a document with the state that the update was made for.
///
/// A piece has about `piece_bytes` bytes, but a single value and the delete set are never split.
Result<std::vector<Bytes>> split_into_pending_pieces(ByteView update, std::size_t piece_bytes);

/// Converts the v2 encoding of a whole object to v1. Unlike convert_update_v2_to_v1(), it accepts
/// as much as an object can hold, however short the input is. Use it for the user's own files.
Result<Bytes> convert_object_v2_to_v1(ByteView update);

/// Converts a document's own encoding of its state. The result is what that document encodes in v1.
Bytes convert_own_state_v2_to_v1(ByteView state);

/// What a v1 update holds, without its content.
struct UpdateOutline {
  /// The delete set, and one GC struct for each run of clocks that the update fills.
  Update update;
  /// About how much memory the structs that `known` lacks would take in a document.
  std::size_t bytes_added = 0;
};
/// Checks `update` as decode_update_v1() does, and fails with the same errors.
Result<UpdateOutline> outline_update_v1(ByteView update, const StateVector& known);

}  // namespace syncline::crdt
