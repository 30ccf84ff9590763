#include "hub/etag.hpp"

#include <optional>
#include <utility>

#include "hub/responses.hpp"

namespace syncline::hub {
namespace {

enum class TagComparison { kStrong, kWeak };

Result<std::optional<bus::VersionSet>> parse_tags(const transport::Headers& headers,
                                                  std::string_view name, TagComparison comparison) {
  if (headers.count(name) == 0) return std::optional<bus::VersionSet>();
  bus::VersionSet set;
  for (const transport::Header& header : headers) {
    if (!transport::equal_nocase(header.name, name)) continue;
    if (header.value == "*") {
      set.any = true;
      continue;
    }
    // Tags may contain commas, so the list cannot be split at them.
    std::string_view rest = header.value;
    do {
      const bool weak = rest.starts_with("W/");
      if (weak) rest.remove_prefix(2);
      const std::size_t end = rest.find('"', 1);
      if (!rest.starts_with('"') || end == std::string_view::npos)
        return Error(Code::kMalformed, "invalid " + std::string(name) + " header " +
                                           quote(header.value) +
                                           ": expected * or an ETag with its double quotes");
      if (!weak || comparison == TagComparison::kWeak)
        set.versions.emplace_back(rest.substr(1, end - 1));
      rest.remove_prefix(std::min(rest.find_first_not_of(", \t", end + 1), rest.size()));
    } while (!rest.empty());
  }
  return std::optional(std::move(set));
}

}  // namespace

Result<std::shared_ptr<const bus::Precondition>> parse_precondition(
    const transport::Headers& headers) {
  SYNCLINE_TRY_ASSIGN(if_match, parse_tags(headers, "If-Match", TagComparison::kStrong));
  SYNCLINE_TRY_ASSIGN(if_none_match, parse_tags(headers, "If-None-Match", TagComparison::kWeak));
  if (!if_match && !if_none_match) return std::shared_ptr<const bus::Precondition>();
  return std::make_shared<const bus::Precondition>(
      bus::Precondition{std::move(if_match), std::move(if_none_match)});
}

transport::Response with_etag(transport::Response response, const std::string& version) {
  if (!version.empty()) response.headers.add("ETag", "\"" + version + "\"");
  return response;
}

transport::Response conditional_get(transport::Response response, const std::string& version,
                                    const bus::Precondition* precondition) {
  if (precondition == nullptr) return with_etag(std::move(response), version);
  const auto& [if_match, if_none_match] = *precondition;
  if (if_match && !if_match->any && !if_match->lists(version))
    return error_response({Code::kConflict, bus::kPreconditionFailed,
                           "If-Match failed: the ETag is now \"" + version + "\""});
  if (if_none_match && (if_none_match->any || if_none_match->lists(version)))
    return with_etag(no_content(304), version);
  return with_etag(std::move(response), version);
}

}  // namespace syncline::hub
