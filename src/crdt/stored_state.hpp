// StoredState: a document as one piece of bytes, for the disk of a server or a local cache.
//
// What is shown comes first and costs little to read: the texts of the roots. All that a document
// needs to go on (structs, deletions, what waits) stands behind them, as an update of format 2, and
// is small because the texts need not be said twice.
//
//   01 | LZ4 frame with checksums: | state vector | roots: name, length, text | update |
//                                                           ▲                  |
//                                                           └── dictionary of ─┘ a Zstandard frame
//
// It is for whoever wrote it: others are sent updates.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "crdt/gathered_update.hpp"
#include "crdt/id.hpp"

namespace syncline::crdt {

/// What a root's list shows.
struct RootText {
  std::string_view root;
  /// Visible units, embeds and elements that are no text included.
  std::uint64_t length = 0;
  std::string_view text;
};

/// Returns the content for seal_stored_state(). `update`: the whole state in format 2.
Bytes write_stored_content(const StateVector& state, const std::vector<RootText>& texts,
                           const GatheredUpdate& update);

/// A stored state, read as far as its texts. Movable; holds no view of what it was read from.
class StoredState {
 public:
  /// All of the bytes are checked against their checksums. kMalformed for damaged ones,
  /// kUnavailable for a format that a newer version wrote.
  static Result<StoredState> read(ByteView bytes);

  const StateVector& state_vector() const { return state_vector_; }
  /// Empty for roots that are not there or have no list.
  RootText text(std::string_view root) const;
  /// The update that was stored. An error only where the bytes, checksums and all, are not from
  /// write_stored_content().
  Result<Bytes> update() const;
  /// Its size, without decompressing it.
  std::uint64_t update_bytes() const;
  /// Writes update() to `out`. False unless that has exactly its size.
  bool inflate(std::span<std::uint8_t> out) const;
  /// The size of all texts.
  std::size_t text_bytes() const { return texts_.size(); }

 private:
  Result<void> read_content();

  Bytes content_;
  StateVector state_vector_;
  /// Views of the content, as the next two.
  std::vector<RootText> roots_;
  ByteView texts_;
  ByteView update_;
};

/// The bytes of a stored state whose frame holds `content`.
Bytes seal_stored_state(Bytes content);

}  // namespace syncline::crdt
