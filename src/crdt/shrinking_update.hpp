// The update of a stored state, which frees its values as they are read. Loading a document
// therefore does not hold them twice.
#pragma once

#include "crdt/stored_state.hpp"
#include "encoding/lib0.hpp"
#include "encoding/text_arena.hpp"

namespace syncline::crdt {

class ShrinkingUpdate {
 public:
  /// A smaller update is not worth it.
  static constexpr std::size_t kBytesMin = std::size_t{4} << 20;

  explicit ShrinkingUpdate(const StoredState& stored);

  /// What to make the decoder of format 2 with.
  ByteView start() const { return columns_.empty() ? view_of(rest_.view()) : ByteView(columns_); }
  /// Gives that decoder's rest() its bytes. `reader` must outlive the calls of release().
  void attach(encoding::Reader& reader);
  /// May free what the reader has passed, which invalidates the views that it has returned.
  void release();

 private:
  void keep_from(std::size_t offset);

  /// Empty if they are most of the update. `rest_` then has all of it, and keeps it.
  Bytes columns_;
  encoding::TextArena rest_;
  encoding::Reader* reader_ = nullptr;
};

}  // namespace syncline::crdt
