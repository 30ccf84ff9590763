// Uses the processor's instruction on Linux for x86-64. Elsewhere it takes eight bytes a step
// through eight tables ("slicing by eight": Kounavis and Berry, 2005), at about 1 GB/s.
#include "adapters/sqlite/crc32c.hpp"

#include <array>
#include <cstddef>
#include <cstring>

namespace syncline::adapters {
namespace {

using Tables = std::array<std::array<std::uint32_t, 256>, 8>;

constexpr Tables make_tables() {
  constexpr std::uint32_t kPolynomial = 0x82f63b78;  // reflected
  Tables tables{};
  for (std::uint32_t byte = 0; byte < 256; ++byte) {
    std::uint32_t crc = byte;
    for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1) ^ ((crc & 1) != 0 ? kPolynomial : 0);
    tables[0][byte] = crc;
  }
  for (std::size_t slice = 1; slice < 8; ++slice)
    for (std::size_t byte = 0; byte < 256; ++byte) {
      const std::uint32_t before = tables[slice - 1][byte];
      tables[slice][byte] = (before >> 8) ^ tables[0][before & 0xff];
    }
  return tables;
}

constexpr Tables kCrcTables = make_tables();

#if defined(__x86_64__) && defined(__GNUC__) && defined(__linux__)
[[gnu::target("sse4.2")]] std::size_t add_words_with_sse(std::uint32_t& crc, ByteView bytes) {
  std::uint64_t state = crc;
  std::size_t at = 0;
  for (std::uint64_t word = 0; at + sizeof(word) <= bytes.size(); at += sizeof(word)) {
    std::memcpy(&word, bytes.data() + at, sizeof(word));
    state = __builtin_ia32_crc32di(state, word);
  }
  crc = static_cast<std::uint32_t>(state);
  return at;
}

/// Adds whole words to `crc` if the processor has an instruction for that. Returns their bytes.
std::size_t add_words(std::uint32_t& crc, ByteView bytes) {
  return __builtin_cpu_supports("sse4.2") ? add_words_with_sse(crc, bytes) : 0;
}
#else
std::size_t add_words(std::uint32_t& /*crc*/, ByteView /*bytes*/) { return 0; }
#endif

}  // namespace

std::uint32_t crc32c(std::uint32_t crc, ByteView bytes) {
  crc = ~crc;
  std::size_t at = add_words(crc, bytes);
  for (; at + 8 <= bytes.size(); at += 8) {
    const std::uint32_t low =
        crc ^ (std::uint32_t{bytes[at]} | std::uint32_t{bytes[at + 1]} << 8 |
               std::uint32_t{bytes[at + 2]} << 16 | std::uint32_t{bytes[at + 3]} << 24);
    crc = kCrcTables[7][low & 0xff] ^ kCrcTables[6][(low >> 8) & 0xff] ^
          kCrcTables[5][(low >> 16) & 0xff] ^ kCrcTables[4][low >> 24] ^
          kCrcTables[3][bytes[at + 4]] ^ kCrcTables[2][bytes[at + 5]] ^
          kCrcTables[1][bytes[at + 6]] ^ kCrcTables[0][bytes[at + 7]];
  }
  for (; at < bytes.size(); ++at) crc = (crc >> 8) ^ kCrcTables[0][(crc ^ bytes[at]) & 0xff];
  return ~crc;
}

}  // namespace syncline::adapters
