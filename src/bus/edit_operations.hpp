// What the operations of an edit need, and their JSON form.
#pragma once

#include <span>
#include <vector>

#include "base/result.hpp"
#include "bus/message.hpp"

namespace syncline::bus {

/// The reason of the kConflict error of a failed `test`.
inline constexpr const char* kTestFailed = "test_failed";
/// The reason of the kNotFound error for a place that a conditional edit does not find.
inline constexpr const char* kNoValue = "no_value";
/// The reason of the error for an edit that may or may not have been applied.
inline constexpr const char* kUnknownOutcome = "unknown_outcome";

/// Returns the name of `op` without the suffix "_data", which turns typed forms off.
std::string_view verb_of(const EditOp& op);
/// Adds that suffix to the operations that write their value.
void disable_typed_forms(std::span<EditOp> ops);

/// Whether the operation has a source in `from`.
bool has_source(const EditOp& op);
/// Whether its result or its effect depends on a stored value, which the caller must be able to
/// read.
bool reads_value(const EditOp& op);
/// False for `test` and `get`.
bool may_write(const EditOp& op);
/// Whether the operations need a `conditional_edit` message, which released hubs reject.
bool is_conditional(std::span<const EditOp> ops);

/// Reads a list such as [{"op": "set", "pointer": "/a", "value": 1}]. Errors: kMalformed.
Result<std::vector<EditOp>> read_operations(Value list);
Error unknown_operation(const std::string& name);
/// Returns `error` with the position of the operation that caused it.
Error in_operation(std::size_t index, std::size_t count, const Error& error);

struct Edited {
  EditResult result;
  /// After a conditional edit: the number of the object's newest update, unless the caller may not
  /// read the object. Otherwise 0.
  std::uint64_t seq = 0;
};
/// Reads the answer to an edit of `count` operations. Errors: kInternal.
Result<Edited> read_edit_reply(Body reply, std::size_t count);
/// Reads the value that answers SetSchema. Errors: kInternal.
Result<SetSchemaResult> read_schema_reply(const Value& reply);

/// Whether a hub that answers an edit with `error` may have applied it.
bool may_hide_success(const Error& error);
/// Returns `cause` with the reason kUnknownOutcome.
Error unknown_outcome(const Error& cause);

}  // namespace syncline::bus
