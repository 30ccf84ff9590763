// What a query asks of one room, and the room's answer. Both travel as values, in bus::Inspect with
// kQueryRowOp and in bus::ValueReply.
#pragma once

#include <string>
#include <vector>

#include "query/query.hpp"
#include "room/lists/list_notices.hpp"

namespace syncline::room {

/// Returns the arguments that ask for the cells of `query`.
Value row_request(const query::Query& query);
/// The same for an object in the window, whose entry has the paths `only` as well.
Value row_request(const query::Query& query, const std::vector<std::string>& only);
/// Asks whether the cells hold for each caller whose Sight::key() is `sight`, which is empty if
/// rules hide nothing. If so, the answer may have the small fields.
void expect_sight(Value& request, const Bytes& sight);

/// Value type.
struct QueryRow {
  /// Errors: those of `reply`; kInternal if it is not a row for `query`.
  static Result<QueryRow> from(Result<bus::Body> reply, const query::Query& query);
  /// Valid while `cells` is unchanged.
  std::vector<const Value*> cell_pointers() const;

  Value::Array cells;
  /// The answer to expect_sight().
  bool is_shared = false;
  /// The entry, if it was asked for. It may have an error.
  Value about = {};
  /// Empty if it has none (small_fields.hpp).
  Bytes fields = {};
  /// The number of the object's last update; 0 if it is unknown.
  std::uint64_t seq = 0;
};

/// Answers as the sender of `message` sees the object; with bus::kUntested if one cell exceeds
/// kListValueBytes. The gate has checked `read`. REQUIRES: as JobQueue::run().
void answer_query_row(const RoomServices& room, ListNotices& notices, const bus::Message& message);

}  // namespace syncline::room
