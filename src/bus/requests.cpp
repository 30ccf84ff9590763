#include "bus/requests.hpp"

#include <utility>

#include "encoding/utf16.hpp"
#include "syncline/path.hpp"

namespace syncline::bus {

Result<Place> read_place(const std::string& root, std::string pointer) {
  try {
    (void)parse_pointer(pointer);
  } catch (const Error& error) {
    return error;
  }
  if (!encoding::is_utf8(pointer) || !encoding::is_utf8(root))
    return Error(Code::kMalformed, "the place in the object is not UTF-8");
  Place place{.pointer = std::move(pointer)};
  if (root.empty()) return place;
  const std::size_t colon = root.rfind(':');
  place.root = root.substr(0, colon);
  if (colon == std::string::npos) return place;
  place.kind = root.substr(colon + 1);
  if (place.kind != "map" && place.kind != "array" && place.kind != "text" && place.kind != "xml")
    return Error(Code::kMalformed,
                 root + ": the kind of a root is map, array, text or xml, not " + place.kind);
  return place;
}

Value listed(const Entry& entry) {
  Value out = Value::object({{"url", entry.url}});
  if (entry.about.is_object())
    for (const auto& [name, value] : entry.about.members()) out.set(name, value);
  return out;
}

Error unexpected(const Body& body) {
  return {Code::kInternal, "the hub answered with \"" + std::string(name_of(body)) +
                               "\", which is not a valid reply to this request"};
}

}  // namespace syncline::bus
