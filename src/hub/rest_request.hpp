// A request below /api/v1, parsed: its path, query, preconditions and JSON body.
#pragma once

#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>

#include "bus/precondition.hpp"
#include "syncline/value.hpp"
#include "transport/http.hpp"

namespace syncline::stored {
class MemoryBudget;
}

namespace syncline::hub {

inline constexpr std::string_view kRestPath = "/api/v1/";

/// `/api/v1/objects[/OBJECT[/ACTION[/SUFFIX]]]`, `/api/v1/query`, or `/api/v1/tenants[/SUFFIX]`
struct RestRequest {
  /// The actions of paths that name none: the list of objects, one object, a query, and tenants.
  static constexpr std::string_view kCollection = "/";
  static constexpr std::string_view kObject = "";
  static constexpr std::string_view kQuery = "/query";
  static constexpr std::string_view kTenants = "/tenants";

  /// Errors: kMalformed, kNotFound. REQUIRES: the path starts with kRestPath.
  static Result<RestRequest> parse(transport::Request http);

  std::string query(std::string_view name, std::string otherwise = {}) const;
  /// The body, in UTF-8 or UTF-16. Integers of 64 bits stay exact, except in the top-level
  /// member `rounded`. Errors: kMalformed, kTooLarge, stored::no_memory().
  Result<Value> json(std::string_view rounded = {}) const;
  /// The text of a value in the response.
  std::string json_text(Value value) const;
  /// The body as a JSON object that has only `known` members. No body counts as `{}`.
  Result<Value> fields(std::initializer_list<std::string_view> known) const;
  /// A proxy's X-Forwarded-Prefix, without a slash at its end; empty if there is no valid one.
  std::string path_prefix() const;
  /// The path of an object as this client addresses it, including a proxy's X-Forwarded-Prefix.
  std::string location_of(const std::string& object_url) const;

  transport::Request http;
  /// Canonical; empty for the collection.
  std::string url = {};
  std::string action = {};
  /// Decoded, with its leading slash.
  std::string suffix = {};
  /// Null for an unconditional request.
  std::shared_ptr<const bus::Precondition> precondition = {};
  /// Whether the JSON of the request and the response has bytes as {"$bytes": "BASE64"}.
  bool tags_bytes = false;
  /// Null if memory is not limited.
  stored::MemoryBudget* memory = nullptr;
};

}  // namespace syncline::hub
