// Bytes in JSON as {"$bytes": "BASE64"}. An object whose only member is named "$bytes", "$$bytes"
// and so on gains one "$", so that every value comes back as it was.
#pragma once

#include "base/result.hpp"
#include "syncline/value.hpp"

namespace syncline::encoding {

/// Replaces the bytes in `value`, at any depth, by their tagged form.
void tag_bytes(Value& value);
/// The reverse. Errors: kMalformed for invalid base64.
Result<void> untag_bytes(Value& value);

}  // namespace syncline::encoding
