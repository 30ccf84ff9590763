// A sanitizer counts what is allocated, and keeps its own operator new; elsewhere ours counts.
#include "sim/heap.hpp"

#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <new>

#ifdef SYNCLINE_SANITIZED

#include <sanitizer/allocator_interface.h>

namespace {
std::size_t allocated_bytes() { return __sanitizer_get_current_allocated_bytes(); }
}  // namespace

#else

namespace {
/// Before each block, with its size.
constexpr std::size_t kHeaderBytes = alignof(std::max_align_t);
std::size_t counted_bytes = 0;
std::size_t allocated_bytes() { return counted_bytes; }
}  // namespace

[[gnu::noinline]] void* operator new(std::size_t bytes) {
  auto* const block = static_cast<std::byte*>(std::malloc(kHeaderBytes + bytes));
  if (block == nullptr) throw std::bad_alloc();
  std::memcpy(block, &bytes, sizeof bytes);
  counted_bytes += bytes;
  return block + kHeaderBytes;
}

[[gnu::noinline]] void operator delete(void* memory) noexcept {
  if (memory == nullptr) return;
  std::byte* const block = static_cast<std::byte*>(memory) - kHeaderBytes;
  std::size_t bytes = 0;
  std::memcpy(&bytes, block, sizeof bytes);
  counted_bytes -= bytes;
  std::free(block);
}

void operator delete(void* memory, std::size_t) noexcept { operator delete(memory); }

#endif

namespace syncline::sim {

std::int64_t bytes_freed_by(const std::function<void()>& end) {
  const auto before = static_cast<std::int64_t>(allocated_bytes());
  end();
  return before - static_cast<std::int64_t>(allocated_bytes());
}

}  // namespace syncline::sim
