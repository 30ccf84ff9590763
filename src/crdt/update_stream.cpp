#include "crdt/update_stream.hpp"

#include <map>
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
  constexpr std::size_t kMarginMax = std::size_t{16} << 20;
  out.reserve(update.size() + std::min(update.size(), kMarginMax));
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

/// Writes structs in the order of an update, with a Skip for each run that is left out.
class Piece {
 public:
  std::size_t bytes() const { return bytes_; }

  void add(const Struct& item, std::size_t bytes) {
    if (next_ && next_->client == item.id.client && next_->clock < item.id.clock)
      out_.write(StructView{
          .id = *next_, .length = item.id.clock - next_->clock, .kind = StructKind::kSkip});
    out_.write(item);
    next_ = ID{item.id.client, item.id.clock + item.length};
    bytes_ += bytes;
  }

  Bytes finish(const DeleteSet::ByClient& deletes) { return out_.finish(deletes); }

 private:
  wire::SectionWriter<wire::UpdateEncoderV1> out_{wire::KeyBit::kKeep};
  std::optional<ID> next_;
  std::size_t bytes_ = 0;
};

class PendingPieces {
 public:
  /// `firsts`: the first clock of each client in the update.
  PendingPieces(std::map<ClientId, Clock> firsts, std::size_t piece_bytes)
      : firsts_(std::move(firsts)), piece_bytes_(piece_bytes) {}

  void add(Struct& item) {
    const bool first = firsts_.at(item.id.client) == item.id.clock;
    const bool independent =
        !is_here(item.origin) && !is_here(item.right_origin) && !is_here(item.holder);
    std::size_t bytes = wire_size(item);
    // The last piece has to hold many structs, so those are made small.
    if (bytes > (first || independent ? kLastStructBytes : piece_bytes_)) {
      if (std::optional<Struct> front = take_half(item)) {
        add(*front);
        return add(item);
      }
    }
    if (first || (independent && fits_last(item, bytes))) return last_.add(item, bytes);
    if (piece_.bytes() > 0 && piece_.bytes() + bytes > piece_bytes_) end_piece();
    piece_.add(item, bytes);
  }

  std::vector<Bytes> finish(const DeleteSet::ByClient& deletes) {
    if (piece_.bytes() > 0) end_piece();
    pieces_.push_back(last_.finish(deletes));
    return std::move(pieces_);
  }

 private:
  static constexpr std::size_t kLastStructBytes = 64;

  bool is_here(const OptionalId& id) const {
    if (!id) return false;
    const auto found = firsts_.find(id->client);
    return found != firsts_.end() && id->clock >= found->second;
  }

  /// A map entry that is applied early shows one value, but a list's start releases the whole list.
  /// So half of the last piece is reserved for the latter.
  bool fits_last(const Struct& item, std::size_t bytes) const {
    if (item.is_item() && !item.key()) return last_.bytes() < 2 * piece_bytes_;
    return last_.bytes() + bytes <= piece_bytes_;
  }

  void end_piece() { pieces_.push_back(std::exchange(piece_, {}).finish({})); }

  const std::map<ClientId, Clock> firsts_;
  const std::size_t piece_bytes_;
  Piece last_;
  Piece piece_;
  std::vector<Bytes> pieces_;
};

}  // namespace

Result<DeleteSet> each_struct(ByteView update, FunctionRef<void(const StructView&)> visit) {
  SYNCLINE_TRY_ASSIGN(deletes,
                      stream_structs<wire::UpdateDecoderV1>(update, wire::Bounds::kOwn, visit));
  return DeleteSet::of(std::move(deletes));
}

struct StructWriter::Output {
  wire::SectionWriter<wire::UpdateEncoderV1> sections{wire::KeyBit::kKeep};
};

StructWriter::StructWriter() : out_(std::make_unique<Output>()) {}
StructWriter::~StructWriter() = default;

void StructWriter::write(const StructView& item) {
  const bool is_gc = item.kind == StructKind::kGC;
  if (!is_gc || item.id != ID{gc_.client, gc_.clock + gc_.length}) write_gc();
  if (!is_gc) return out_->sections.write(item);
  if (gc_.length == 0) gc_ = {item.id.client, item.id.clock, 0};
  gc_.length += item.length;
}

void StructWriter::write_gc() {
  if (gc_.length == 0) return;
  out_->sections.write(StructView{.id = {gc_.client, gc_.clock}, .length = gc_.length});
  gc_ = {};
}

Bytes StructWriter::finish(const DeleteSet& deletes) {
  write_gc();
  return out_->sections.finish(deletes.ranges());
}

Result<std::vector<Bytes>> split_into_pending_pieces(ByteView update, std::size_t piece_bytes) {
  std::map<ClientId, Clock> firsts;
  const auto note = [&firsts](const StructView& item) {
    firsts.try_emplace(item.id.client, item.id.clock);
  };
  SYNCLINE_TRY(stream_structs<wire::UpdateDecoderV1>(update, wire::Bounds::kOwn, note));
  PendingPieces pieces(std::move(firsts), piece_bytes);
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
