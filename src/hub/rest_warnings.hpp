// Warnings about the rules, the schema or the Markdown in a REST request, and their form in the
// response.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "access/warnings.hpp"
#include "syncline/value.hpp"
#include "transport/http.hpp"

namespace syncline::hub {

/// Invalid rules and schemas cause no warnings: their request fails.
class RestWarnings {
 public:
  RestWarnings() = default;
  explicit RestWarnings(std::string url) : url_(std::move(url)) {}

  /// `rules` was parsed from `body` or, if `member` is given, from that member of it. `policy` may
  /// be null. Fails if the rules repeat a key, which only their text shows.
  Result<void> check_rules(const Value& rules, std::string_view body, std::string_view member,
                           const access::Policy* policy);
  void check_schema(const Value& source);
  /// Adds warnings that concern only the caller, and are not logged.
  void add_from_room(const std::vector<std::string>& warnings) {
    from_room_.insert(from_room_.end(), warnings.begin(), warnings.end());
  }
  void add(std::string warning) { others_.push_back(std::move(warning)); }

  /// If `response` is a success, adds the warnings to its headers and to the JSON body of a 201.
  /// Also logs those that the room does not find itself.
  void report(transport::Response& response) const;

 private:
  std::string url_;
  access::Warnings from_room_;
  access::Warnings others_;
};

}  // namespace syncline::hub
