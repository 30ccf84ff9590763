// The messages of live lists, as a syncer writes and reads them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "bus/message.hpp"
#include "syncline/list_result.hpp"

namespace syncline::sync {

/// Whether only a host with queries can serve such a list.
bool is_query(const WatchListOptions& options);
/// Returns the options of a query, as query::Query::parse() reads them.
Value query_options(const WatchListOptions& options);
/// Returns the limit that a list begins with. That of a kept list has another default.
std::uint64_t limit_of(const WatchListOptions& options);
/// Returns the request that opens a list, with the members of `further` among its options.
bus::WatchList watch_request(std::uint64_t list, const std::string& glob,
                             const WatchListOptions& options, const Value& further);

ListEntry entry_from(const bus::Entry& listed);
/// The inverse, without the excerpt.
Value listed_form(const ListEntry& entry);
/// Whether `change` has the whole page.
bool is_whole(const bus::ListChanged& change);
std::optional<std::uint64_t> total_in(const bus::ListChanged& change);

}  // namespace syncline::sync
