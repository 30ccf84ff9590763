// JsonForm: how a syncer's values cross the C API, with or without the option exact_values.
#pragma once

#include <memory>

#include "arguments.hpp"
#include "encoding/tagged_bytes.hpp"
#include "write_back.hpp"

namespace syncline::c {

struct JsonForm {
  bool is_exact = false;
  /// Set unless `is_exact`.
  std::shared_ptr<ShownKinds> shown;

  /// Throws as parsed(), and kMalformed for an invalid tag.
  Value read(const char* json, const char* name = "json") const {
    return untagged(parsed(json, name));
  }
  Value untagged(Value value) const {
    if (is_exact) encoding::untag_bytes(value, encoding::Tags::kBytesAndBigInts).or_throw();
    if (shown) shown->restore(value);
    return value;
  }
  /// Returns the value whose JSON the program gets.
  Value tagged(Value value) const {
    if (is_exact) encoding::tag_bytes(value, encoding::Tags::kBytesAndBigInts);
    if (shown) shown->note(value);
    return value;
  }
};

}  // namespace syncline::c
