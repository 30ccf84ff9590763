// Query: the options that filter, sort, count and search a list (docs/reference/queries.md).
#pragma once

#include <string>
#include <vector>

#include "access/conditions.hpp"
#include "query/order.hpp"
#include "query/search.hpp"

namespace syncline::query {

/// What `where` or `order` reads of an object: a pointer of map keys, `owner`, `created_ms` or
/// `changed_ms`. Value type.
class Attribute {
 public:
  /// Errors: kMalformed.
  static Result<Attribute> parse(const std::string& name);

  const std::string& name() const { return name_; }
  bool is_path() const { return !keys_.empty(); }
  const std::vector<std::string>& keys() const { return keys_; }
  /// Returns its value in the two parts of an entry; undefined if it is missing.
  const Value& in(const Value& about, const Value& value) const;

 private:
  std::string name_;
  std::vector<std::string> keys_;
};

/// Value type.
struct Query {
  /// `options` is the object of a bus::WatchList. Errors: kMalformed, which names the option.
  static Result<Query> parse(const Value& options);

  /// Cells have one value for each of these, and then the object's words if the search has any.
  std::vector<Attribute> attributes;
  access::Condition where;
  Order order;
  std::string search_text;
  Search search;
  /// Empty for the whole object.
  std::vector<std::string> search_in;
  bool has_count = false;
  bool has_versions = false;
  /// The list ends with its first answer.
  bool is_once = false;

  bool matches(Cells cells) const;
  /// Whether an edit of any path may change the result.
  bool follows_all_edits() const { return has_versions || search.has_words(); }
};

}  // namespace syncline::query
