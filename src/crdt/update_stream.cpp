#include "crdt/update_stream.hpp"

#include <optional>
#include <utility>

#include "base/check.hpp"
#include "crdt/memory_estimate.hpp"
#include "crdt/update_reader.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {
namespace {

/// The taker of an UpdateReader that passes each struct to `visit` and keeps none.
template <typename Visit>
class StructStream {
 public:
  explicit StructStream(Visit visit) : visit_(std::move(visit)) {}

  void section(ClientId /*client*/, Clock /*first*/, std::uint64_t /*structs*/,
               std::uint64_t /*likely*/) {}
  void take(const StructView& item) { visit_(item); }
  DeleteSet::ByClient& deletes() { return deletes_; }

 private:
  Visit visit_;
  DeleteSet::ByClient deletes_;
};

/// Calls `visit(const StructView&)` for each struct in written order, and returns the delete set.
template <typename Decoder, typename Visit>
Result<DeleteSet::ByClient> stream_structs(ByteView update, wire::Bounds bounds, Visit visit) {
  using Stream = StructStream<Visit>;
  Stream stream(std::move(visit));
  wire::UpdateReader<Decoder, Stream> reader(update, bounds, stream);
  SYNCLINE_TRY(reader.read());
  return std::move(stream.deletes());
}

template <typename Decoder, typename Encoder>
Result<Bytes> transcode(ByteView update, wire::Bounds bounds,
                        wire::KeyBit key_bit = wire::KeyBit::kLose) {
  wire::SectionWriter<Encoder> out(key_bit);
  out.reserve(2 * update.size());
  const auto write = [&out](const StructView& item) { out.write(item); };
  SYNCLINE_TRY_ASSIGN(deletes, stream_structs<Decoder>(update, bounds, write));
  return out.finish(deletes);
}

/// Returns about how many bytes a struct takes in a v1 update.
std::size_t wire_size(const Struct& item) {
  constexpr std::size_t kHeaderBytes = 16;
  if (!item.is_item()) return kHeaderBytes;
  wire::UpdateEncoderV1 out;
  wire::write_content(out, item.view());
  return kHeaderBytes + out.rest().size() + item.key().value_or("").size();
}

/// Removes the first half of a text or of a run of values from `item`, and returns it. Returns
/// nullopt if the struct cannot be split. Never splits a surrogate pair.
std::optional<Struct> take_half(Struct& item) {
  const bool text = item.kind == StructKind::kString;
  if (item.length < 2 || (!text && item.kind != StructKind::kAny)) return std::nullopt;
  std::uint64_t length = item.length / 2;
  if (text) {
    bool inside = false;
    encoding::utf16_offset(item.text(), length, &inside);
    if (inside && ++length == item.length) return std::nullopt;
  }
  Struct front = item;
  wire::drop_back(front, item.length - length);
  wire::drop_front(item, length);
  return front;
}

class PendingPieces {
 public:
  explicit PendingPieces(std::size_t piece_bytes) : piece_bytes_(piece_bytes) {}

  void add(Struct& item) {
    const bool first = client_ != item.id.client;
    // The last piece has one struct of every client, so those are made small.
    const std::size_t bytes_max = first ? kFirstStructBytes : piece_bytes_;
    std::size_t bytes = wire_size(item);
    if (bytes > bytes_max) {
      if (std::optional<Struct> front = take_half(item)) {
        add(*front);
        return add(item);
      }
    }
    if (first) {
      client_ = item.id.client;
      return last_.write(item);
    }
    if (bytes_ > 0 && bytes_ + bytes > piece_bytes_) end_piece();
    bytes_ += bytes;
    piece_.write(item);
  }

  std::vector<Bytes> finish(const DeleteSet::ByClient& deletes) {
    if (bytes_ > 0) end_piece();
    pieces_.push_back(last_.finish(deletes));
    return std::move(pieces_);
  }

 private:
  using Writer = wire::SectionWriter<wire::UpdateEncoderV1>;
  static constexpr std::size_t kFirstStructBytes = 64;

  void end_piece() {
    pieces_.push_back(std::exchange(piece_, Writer(wire::KeyBit::kKeep)).finish({}));
    bytes_ = 0;
  }

  const std::size_t piece_bytes_;
  std::optional<ClientId> client_;  ///< of the last struct
  Writer last_{wire::KeyBit::kKeep};
  Writer piece_{wire::KeyBit::kKeep};
  std::size_t bytes_ = 0;  ///< of `piece_`
  std::vector<Bytes> pieces_;
};

}  // namespace

Result<std::vector<Bytes>> split_into_pending_pieces(ByteView update, std::size_t piece_bytes) {
  PendingPieces pieces(piece_bytes);
  const auto add = [&pieces](const StructView& view) {
    Struct item = Struct::of(view);
    pieces.add(item);
  };
  SYNCLINE_TRY_ASSIGN(deletes,
                      stream_structs<wire::UpdateDecoderV1>(update, wire::Bounds::kOwn, add));
  return pieces.finish(deletes);
}

// A v1 update takes at least two bytes per struct, so its size bounds the work.
Result<Bytes> convert_update_v1_to_v2(ByteView update) {
  return transcode<wire::UpdateDecoderV1, wire::UpdateEncoderV2>(update, wire::Bounds::kOwn);
}

Result<Bytes> convert_update_v2_to_v1(ByteView update) {
  return transcode<wire::UpdateDecoderV2, wire::UpdateEncoderV1>(update, wire::Bounds::kWorld);
}

Result<Bytes> convert_object_v2_to_v1(ByteView update) {
  return transcode<wire::UpdateDecoderV2, wire::UpdateEncoderV1>(update, wire::Bounds::kObject);
}

Bytes convert_own_state_v2_to_v1(ByteView state) {
  Result<Bytes> converted = transcode<wire::UpdateDecoderV2, wire::UpdateEncoderV1>(
      state, wire::Bounds::kOwn, wire::KeyBit::kKeep);
  SYNCLINE_CHECK(converted.ok(), "what the engine writes can be read");
  return *std::move(converted);
}

Result<UpdateOutline> outline_update_v1(ByteView update, const StateVector& known) {
  UpdateOutline outline;
  std::optional<ID> next;
  const auto add = [&](const StructView& item) {
    std::vector<Struct>& runs = outline.update.structs[item.id.client];
    // Of a client that was written twice the later section counts.
    if (next != item.id) runs.clear();
    next = ID{item.id.client, item.id.clock + item.length};
    const StructKind kind = item.kind == StructKind::kSkip ? item.kind : StructKind::kGC;
    if (runs.empty() || runs.back().kind != kind) runs.push_back({.id = item.id, .kind = kind});
    runs.back().length += item.length;
    if (item.id.clock >= known.get(item.id.client)) outline.bytes_added += bytes_added(item);
  };
  SYNCLINE_TRY_ASSIGN(deletes,
                      stream_structs<wire::UpdateDecoderV1>(update, wire::Bounds::kWorld, add));
  outline.update.deletes = DeleteSet::of(std::move(deletes));
  return outline;
}

}  // namespace syncline::crdt
