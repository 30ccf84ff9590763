// The fields that several formats of this layer share.
#pragma once

#include <algorithm>
#include <array>
#include <vector>

#include "encoding/lib0.hpp"
#include "peer/object/entry.hpp"
#include "ssb/address.hpp"

namespace syncline::peer {

/// Returns zeros if the reader fails.
template <typename Array>
Array read_array(encoding::Reader& in) {
  Array array{};
  std::ranges::copy(in.raw(array.size()), array.begin());
  return array;
}

/// Reads a count, then that many items. Fails the reader if the count exceeds `count_max`.
/// REQUIRES: `read_item` consumes at least one byte.
template <typename Read>
auto read_list(encoding::Reader& in, std::size_t count_max, Read read_item) {
  std::vector<decltype(read_item(in))> items;
  const std::uint64_t count = in.var_uint();
  if (count > std::min(count_max, in.left())) in.fail("a list has too many items");
  while (items.size() < count && !in.failed()) items.push_back(read_item(in));
  return items;
}

template <typename Items, typename Write>
void write_list(encoding::Writer& out, const Items& items, Write write_item) {
  out.var_uint(items.size());
  for (const auto& item : items) write_item(out, item);
}

template <typename Arrays>
void write_arrays(encoding::Writer& out, const Arrays& arrays) {
  out.var_uint(arrays.size());
  for (const auto& array : arrays) out.raw(array);
}

inline void write_position(encoding::Writer& out, const Position& position) {
  out.raw(position.log.grant);
  out.raw(position.log.session);
  out.var_uint(position.sequence);
}

inline Position read_position(encoding::Reader& in) {
  const Position position{{read_array<Hash>(in), read_array<decltype(LogId::session)>(in)},
                          in.var_uint()};
  if (position.sequence == 0) in.fail("a sequence number is 0");
  return position;
}

inline void write_address(encoding::Writer& out, const ssb::Address& address) {
  out.var_string(address.to_string());
}

inline ssb::Address read_address(encoding::Reader& in) {
  Result<ssb::Address> address = ssb::parse_address(in.var_string());
  if (!address.ok()) in.fail("invalid address");
  return address.ok() ? std::move(*address) : ssb::Address();
}

}  // namespace syncline::peer
