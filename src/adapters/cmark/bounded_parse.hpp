// BoundedParse: one run of cmark-gfm, within limits on memory and CPU time.
//
// The library has neither limit, copies a reference's address to each use, and is quadratic for
// several kinds of input. It does take an allocator, which can end the run.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include "base/result.hpp"

struct cmark_node;

namespace syncline::adapters {

/// Owns all memory of the library, also what its accessors allocate later. Identity. Thread: one;
/// it may have one parse at a time.
class BoundedParse {
 public:
  explicit BoundedParse(std::uint64_t memory_max);
  ~BoundedParse();
  BoundedParse(const BoundedParse&) = delete;
  BoundedParse& operator=(const BoundedParse&) = delete;

  /// Parses with tables, strikethrough and footnote_syntax(). The document lives as long as this
  /// object. Errors: kTooLarge. REQUIRES: called once.
  Result<cmark_node*> run(std::string_view markdown);

  /// The index in the Markdown's lines of the library's line `number`.
  std::size_t line_index(int number) const;

 private:
  class Run;
  const std::unique_ptr<Run> run_;
};

}  // namespace syncline::adapters
