#include "transport/deflate_cache.hpp"

#include "transport/tuning.hpp"

namespace syncline::transport {

SharedBytes DeflateCache::compress(const Slice& part) {
  SharedBytes blocks = share(deflater_.compress(part.bytes));
  if (part.owner == nullptr) return blocks;
  parts_.add(part, blocks);
  if (!sweep_timer_) sweep_later();
  return blocks;
}

void DeflateCache::sweep_later() {
  sweep_timer_ = executor_.after(tuning::kDeflateSweep, [this] {
    sweep_timer_.reset();
    parts_.sweep();
    if (parts_.bytes() > 0) sweep_later();
  });
}

}  // namespace syncline::transport
