// JsonForm: how a syncer's values cross the C API, with or without the option exact_values.
#pragma once

#include "arguments.hpp"
#include "encoding/tagged_bytes.hpp"

namespace syncline::c {

struct JsonForm {
  bool is_exact = false;

  /// Throws as parsed(), and kMalformed for an invalid tag.
  Value read(const char* json, const char* name = "json") const {
    return untagged(parsed(json, name));
  }
  Value untagged(Value value) const {
    if (is_exact) encoding::untag_bytes(value, encoding::Tags::kBytesAndBigInts).or_throw();
    return value;
  }
  /// Returns the value whose JSON the program gets.
  Value tagged(Value value) const {
    if (is_exact) encoding::tag_bytes(value, encoding::Tags::kBytesAndBigInts);
    return value;
  }
};

}  // namespace syncline::c
