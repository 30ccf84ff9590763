// Resources: the subschemas that $id and the anchor keywords name, for $ref to find.
//
// A resource is the root schema or a subschema with an $id. References resolve against the resource
// that contains them. Nothing is fetched: a reference to another document is an error.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"
#include "schema/work.hpp"
#include "syncline/value.hpp"

namespace syncline::schema {

/// Holds pointers into the schema, which must outlive it. Error messages continue a sentence whose
/// subject is the keyword.
class Resources {
 public:
  using Index = std::size_t;
  static constexpr Index kRoot = 0;

  explicit Resources(const Value& root);

  /// Registers the `id` of `schema`, which lies in `parent`. Returns the resource that contains the
  /// keywords of `schema`. A fragment in `id` is an anchor, as in draft-07.
  Result<Index> add_id(Index parent, const Value& schema, std::string_view id);
  Result<void> add_anchor(Index resource, const Value& schema, const std::string& name);
  /// The empty name stands for $recursiveAnchor.
  Result<void> add_dynamic_anchor(Index resource, const Value& schema, const std::string& name);

  struct Target {
    const Value* schema = nullptr;
    /// A JSON pointer that remains to be followed from `schema`.
    std::string pointer = {};
  };
  Result<Target> find(Index from, std::string_view reference);
  /// The same for $dynamicRef and $recursiveRef. kMalformed if the target would depend on the path
  /// that validation takes.
  Result<Target> find_dynamic(Index from, std::string_view reference);

 private:
  using Anchors = std::map<std::string, const Value*, std::less<>>;
  struct Resource {
    const Value* schema = nullptr;
    std::string uri = {};
    Index parent = kRoot;
    /// A different schema has the same URI.
    bool ambiguous = false;
    Anchors anchors = {};
    Anchors dynamic_anchors = {};
  };
  struct Location {
    Index resource = kRoot;
    std::string fragment = {};
  };

  Result<Location> locate(Index from, std::string_view reference);
  Result<Target> target_at(const Location& location) const;
  Result<std::string> resolve(Index base, std::string_view reference);
  Result<bool> same(const Value& a, const Value& b);
  Result<void> charge(std::size_t bytes);

  std::vector<Resource> resources_;
  std::map<std::string, Index> by_uri_;
  std::map<std::string, std::size_t> dynamic_anchor_counts_;
  Work work_{kReferenceBytes};
};

}  // namespace syncline::schema
