// An object's entry in a list, and a room's answer when a live list asks for it.
#pragma once

#include <string>
#include <vector>

#include "access/sight.hpp"
#include "bus/list_hashes.hpp"
#include "room/ports.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

struct RoomServices;

/// Appends the object of `head` to `entries` if it exists and the caller may read it.
void add_entry(const stored::Head& head, const std::string& identity, const access::Token* token,
               const Ports& ports, std::vector<bus::Entry>& entries);

using bus::kListEntryOp;
/// The `op` of the bus::Inspect request for a query (query_row.hpp).
inline constexpr const char* kQueryRowOp = "row";

inline bool asks_for_list_entry(const bus::Message& message) {
  const auto* const inspect = std::get_if<bus::Inspect>(&message.body);
  return inspect != nullptr && (inspect->op == kListEntryOp || inspect->op == kQueryRowOp);
}

/// Returns what a list has about the room's object. Error: kNotFound if no list of the sender of
/// `message` shows it.
Result<Value> about_for_list(const RoomServices& room, const bus::Message& message);

/// Adds the members `stamp` and `changed_ms`. `whole` is the caller's sight without a selection.
void add_stamp(Value& about, const stored::ObjectState& state, const access::Sight* whole);

/// Error: kTooLarge if `value`, which is of the object at `url`, is too much for an entry.
Result<void> check_entry_size(const std::string& url, const Result<Value>& value);

/// Answers with what a list has about the object, and the member `value`. The gate has checked
/// `read`. REQUIRES: as JobQueue::run().
void answer_list_entry(const RoomServices& room, const bus::Message& message, const Value& only);

/// Gives `about` an empty `value`, and the member `error`.
void set_entry_error(Value& about, const Error& error);

}  // namespace syncline::room
