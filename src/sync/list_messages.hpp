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
/// Returns the request that opens a list. With a `flag`, it is a query that has this option too.
bus::WatchList watch_request(std::uint64_t list, const std::string& glob,
                             const WatchListOptions& options, const char* flag = nullptr);

ListEntry entry_from(const bus::Entry& listed);
/// Whether `change` has the whole page.
bool is_whole(const bus::ListChanged& change);
std::optional<std::uint64_t> total_in(const bus::ListChanged& change);

}  // namespace syncline::sync
