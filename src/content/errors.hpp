// Errors that name a place in a document.
#pragma once

#include <algorithm>
#include <initializer_list>
#include <string>

#include "encoding/json.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {

/// kSchema: "at /content/2: WHY".
inline Error invalid_at(const Path& path, const std::string& why) {
  constexpr std::size_t kPathBytesMax = 200;
  const std::string pointer = encoding::to_wire_utf8(to_pointer(path).substr(0, kPathBytesMax));
  return {Code::kSchema, (path.empty() ? "" : "at " + pointer + ": ") + why};
}

inline Error expected_at(const Path& path, const std::string& wanted, const Value& found) {
  return invalid_at(path, "expected " + wanted + ", found " + encoding::write_json_short(found));
}

/// Fails for a member that is not `known`, which would otherwise be lost without notice.
inline Result<void> check_members(const Value& object, const Path& path,
                                  std::initializer_list<std::string_view> known) {
  for (const auto& [name, value] : object.members()) {
    if (std::ranges::find(known, name) != known.end()) continue;
    std::string names;
    for (const std::string_view one : known) names.append(names.empty() ? "" : ", ").append(one);
    return invalid_at(
        path, "unknown member " + encoding::write_json_short(name) + ": expected only " + names);
  }
  return {};
}

/// Adds steps to a path until the end of a scope.
class PathScope {
 public:
  PathScope(Path& path, std::initializer_list<Step> steps) : path_(path), size_(path.size()) {
    path.insert(path.end(), steps);
  }
  ~PathScope() { path_.resize(size_); }
  PathScope(const PathScope&) = delete;
  PathScope& operator=(const PathScope&) = delete;

 private:
  Path& path_;
  std::size_t size_;
};

}  // namespace syncline::content
