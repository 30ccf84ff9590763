#include "bus/files.hpp"

#include <algorithm>

namespace syncline::bus {

Result<std::string> media_type(const std::string& type) {
  if (type.empty()) return std::string("application/octet-stream");
  const auto is_printable = [](char c) { return c >= ' ' && c <= '~'; };
  if (type.size() > kMediaTypeBytes || !std::ranges::all_of(type, is_printable) ||
      type.find('/') == std::string::npos)
    return Error(Code::kMalformed,
                 "invalid media type: expected TYPE/SUBTYPE, such as image/jpeg, in at most " +
                     std::to_string(kMediaTypeBytes) + " ASCII characters");
  return type;
}

}  // namespace syncline::bus
