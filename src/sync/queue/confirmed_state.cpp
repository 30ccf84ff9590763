#include "sync/queue/confirmed_state.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "encoding/lib0.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {

void ConfirmedState::reset(SharedBytes state) {
  *this = {};
  if (!state) return;
  base_bytes_ = state->size();
  base_.push_back(std::move(state));
}

void ConfirmedState::restore(const Kept& kept) {
  *this = {};
  folded_ = kept.folded;
  base_bytes_ = folded_ ? folded_->size() : 0;
  base_ = kept.base;
  for (const SharedBytes& update : base_) base_bytes_ += update->size();
}

void ConfirmedState::add(ByteView update) {
  std::array<std::uint8_t, encoding::kVarUintMax> length{};
  const std::uint8_t* const end = encoding::put_var_uint(length.data(), update.size());
  for (const std::uint8_t* byte = length.data(); byte != end; ++byte) tail_.push_back(*byte);
  tail_.insert(tail_.end(), update.begin(), update.end());
}

void ConfirmedState::shorten(const crdt::Doc& doc, std::uint64_t made, std::uint64_t settled) {
  if (!snapshot_ && tail_.size() > std::max(tuning::kConfirmedTailBytes, 2 * base_bytes_))
    snapshot_ = {share(doc.encode_state_as_update_v1()), made, tail_.size()};
  if (!snapshot_ || settled < snapshot_->made) return;
  Bytes rest(tail_.begin() + static_cast<std::ptrdiff_t>(snapshot_->tail_bytes), tail_.end());
  reset(snapshot_->state);
  tail_ = std::move(rest);
}

Kept ConfirmedState::kept() const {
  Kept kept{.folded = folded_, .base = base_};
  for (encoding::Reader reader(tail_); !reader.at_end();) {
    const ByteView update = reader.var_bytes();
    kept.base.push_back(share(Bytes(update.begin(), update.end())));
  }
  return kept;
}

}  // namespace syncline::sync
