// What the senders of requests share: places in an object, list entries and unexpected replies.
#pragma once

#include <string>

#include "base/result.hpp"
#include "bus/message.hpp"

namespace syncline::bus {

/// Where in an object `read` and `edit` look (docs/reference/protocol.md).
struct Place {
  std::string root = "data";
  /// "map", "array", "text" or "xml"; empty: as it is.
  std::string kind;
  /// A JSON pointer, for read.
  std::string pointer;
};
/// A place as people write it: `root` is NAME or NAME:KIND, empty for the object's own tree.
/// kMalformed.
Result<Place> read_place(const std::string& root, std::string pointer);

/// An object of a list() as people read it: its URL, then what is known of it.
Value listed(const bus::Entry& entry);

/// The error for a reply that does not answer its request.
Error unexpected(const Body& body);

/// The error of a call whose method was not run in time.
inline Error missed_deadline() {
  return {Code::kTimeout, "deadline", "the method was not run because its deadline had passed"};
}

}  // namespace syncline::bus
