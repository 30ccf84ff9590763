// Bytes in JSON as {"$bytes": "BASE64"}. An object whose only member is named "$bytes", "$$bytes"
// and so on gains one "$", so that every value comes back as it was. BigInts can be tagged
// likewise, as {"$bigint": "DIGITS"}.
#pragma once

#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::encoding {

enum class Tags { kBytes, kBytesAndBigInts };

/// Replaces the bytes in `value`, at any depth, by their tagged form.
void tag_bytes(Value& value, Tags tags = Tags::kBytes);
/// The reverse. Errors: kMalformed for invalid base64 or digits.
Result<void> untag_bytes(Value& value, Tags tags = Tags::kBytes);

}  // namespace syncline::encoding
