// Measures a value in lib0's `any` encoding without decoding it.
#pragma once

#include <cstdint>

#include "base/function_ref.hpp"
#include "encoding/lib0.hpp"

namespace syncline::encoding {

/// Passes one value, and returns the number of values in it, including itself. Calls `on_bytes`
/// with each string, member name and binary. Invalid input ends the count, and may fail `reader`.
std::uint64_t count_any(Reader& reader, FunctionRef<void(ByteView bytes, bool is_text)> on_bytes);

}  // namespace syncline::encoding
