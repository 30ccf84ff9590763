#include "schema/uri.hpp"

#include <algorithm>
#include <vector>

#include "base/ascii.hpp"

namespace syncline::schema {
namespace {

/// Each part includes its delimiter, so an absent part is empty.
struct UriParts {
  std::string_view scheme;
  std::string_view authority;
  std::string_view path;
  std::string_view query;
};

UriParts split_uri(std::string_view text) {
  const auto take = [&](std::size_t end) {
    const std::string_view part = text.substr(0, end);
    text.remove_prefix(part.size());
    return part;
  };
  UriParts parts;
  if (const std::size_t colon = text.find(':'); colon < text.find_first_of("/?"))
    parts.scheme = take(colon + 1);
  if (text.starts_with("//")) parts.authority = take(text.find_first_of("/?", 2));
  parts.path = take(text.find('?'));
  parts.query = text;
  return parts;
}

std::string remove_dot_segments(std::string_view path) {
  const bool absolute = path.starts_with('/');
  std::vector<std::string_view> segments;
  for (std::size_t begin = absolute ? 1 : 0; begin <= path.size();) {
    const std::size_t end = std::min(path.find('/', begin), path.size());
    const std::string_view segment = path.substr(begin, end - begin);
    if (segment == ".." && !segments.empty()) segments.pop_back();
    if (segment != "." && segment != "..") {
      segments.push_back(segment);
    } else if (end == path.size()) {
      segments.emplace_back();
    }
    begin = end + 1;
  }
  std::string out;
  for (const std::string_view segment : segments) out.append("/").append(segment);
  return absolute ? out : out.substr(1);
}

}  // namespace

std::string resolve_uri(std::string_view base, std::string_view reference) {
  const UriParts from = split_uri(base);
  UriParts to = split_uri(reference);
  std::string path(to.path);
  if (to.scheme.empty() && to.authority.empty()) {
    to.authority = from.authority;
    if (path.empty()) {
      path = from.path;
      if (to.query.empty()) to.query = from.query;
    } else if (!path.starts_with('/')) {
      const bool bare_host = !from.authority.empty() && from.path.empty();
      path.insert(0, bare_host ? "/" : from.path.substr(0, from.path.rfind('/') + 1));
    }
  }
  if (to.scheme.empty()) to.scheme = from.scheme;
  return to_lower(to.scheme) + to_lower(to.authority) + remove_dot_segments(path) +
         std::string(to.query);
}

}  // namespace syncline::schema
