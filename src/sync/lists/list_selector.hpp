// ListSelector: which objects a list has, and what it shows of them.
#pragma once

#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "access/sight.hpp"
#include "query/coverage.hpp"
#include "query/query.hpp"
#include "sync/lists/paths.hpp"
#include "syncline/list_result.hpp"

namespace syncline::sync {

/// Error: kMalformed.
Result<void> check_list_limit(std::uint64_t limit);

/// Value type.
struct ListSelector {
  /// The limit of a kept list that has all matches.
  static constexpr std::uint64_t kAll = std::numeric_limits<std::uint64_t>::max();

  /// `identity` is the syncer's. Errors: kMalformed.
  static Result<ListSelector> parse(const std::string& glob, const WatchListOptions& options,
                                    std::string_view identity);
  /// Reads a `key`, or its decoded form. Errors: kMalformed.
  static Result<ListSelector> from_key(const Value& key, std::string_view identity = {});

  bool has_url(const std::string& url) const;
  bool searches() const { return query.search.has_words(); }
  /// Whether the hub sorts it by `query`. A plain list has its entries with errors among the
  /// others.
  bool is_query() const;

  /// Names the list in the data file: the `any` of its glob and options, as they were given.
  std::string key;
  query::Scope scope;
  std::vector<std::string> only;
  /// Those of the query, as a request has them.
  Value options;
  std::uint64_t limit = 0;
  bool keeps = false;
  query::Query query;
  access::Selection searched;
  /// The paths that `where` and `order` read; those, and the others that an entry's value has.
  Paths attributes;
  Paths paths;
};

}  // namespace syncline::sync
