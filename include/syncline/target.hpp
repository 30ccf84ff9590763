// Target: what a Node, LiveText or LiveXml refers to. Not part of the API.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "syncline/path.hpp"

namespace syncline {

namespace object {
class Anchor;
class LiveObject;
}  // namespace object

namespace detail {

struct Target {
  std::shared_ptr<object::LiveObject> object;
  /// Lives as long as `object`.
  const std::string* root = nullptr;
  /// With an anchor, its first steps are those of the time at which that was made.
  Path path;
  /// Null unless it follows list elements or records.
  std::shared_ptr<object::Anchor> anchor = {};
};

/// Adds a key as an object stores it: what is not UTF-8 becomes U+FFFD.
void append_any_key(Path& path, std::string_view key);
inline void append_key(Path& path, std::string_view key) {
  for (const char byte : key)
    if ((byte & 0x80) != 0) return append_any_key(path, key);
  path.emplace_back(std::in_place_type<std::string>, key);
}

}  // namespace detail
}  // namespace syncline
