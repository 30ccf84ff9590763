#include "access/grant_pattern.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "access/claims.hpp"
#include "access/tuning.hpp"
#include "base/url_text.hpp"
#include "bus/address.hpp"

namespace syncline::access {
namespace {

constexpr std::string_view kSubjectPlaceholder = "{sub}";
constexpr std::string_view kClaimPlaceholder = "{claim:";
/// Stands for a placeholder while the glob is made canonical. Only in a path is it encoded.
constexpr char kStandIn = '\x01';
constexpr std::string_view kEncodedStandIn = "%01";

std::vector<std::string> split_at_stand_ins(std::string_view glob) {
  std::vector<std::string> parts;
  for (std::size_t end = 0; end != std::string_view::npos;) {
    end = glob.find(kEncodedStandIn);
    parts.emplace_back(glob.substr(0, end));
    if (end != std::string_view::npos) glob.remove_prefix(end + kEncodedStandIn.size());
  }
  return parts;
}

/// Returns the values in `claim` that fit into one segment of a path, percent-encoded.
std::vector<std::string> segments_in(const Value* claim) {
  std::vector<std::string> segments;
  const auto add = [&segments](const Value& value) {
    const std::optional<std::string> text = text_of_claim(value);
    // Object URLs do not tell "%2F" from "/".
    if (text && !text->empty() && text->find('/') == std::string::npos)
      segments.push_back(percent_encode(*text));
  };
  if (claim == nullptr) return segments;
  if (!claim->is_array()) {
    add(*claim);
  } else {
    for (const Value& item : claim->items()) add(item);
  }
  return segments;
}

}  // namespace

Result<GrantPattern> GrantPattern::parse(std::string_view text) {
  GrantPattern pattern;
  std::string plain;
  while (!text.empty()) {
    if (!text.starts_with(kSubjectPlaceholder) && !text.starts_with(kClaimPlaceholder)) {
      plain += text.front();
      text.remove_prefix(1);
      continue;
    }
    const std::size_t end = text.find('}');
    if (end == std::string_view::npos || end == kClaimPlaceholder.size())
      return Error(Code::kMalformed, "invalid placeholder: expected {sub} or {claim:NAME}");
    const std::size_t name = std::min(kClaimPlaceholder.size(), end);
    pattern.placeholders_.push_back({std::string(text.substr(name, end - name))});
    plain += kStandIn;
    text.remove_prefix(end + 1);
  }
  SYNCLINE_TRY_ASSIGN(glob, bus::named_glob(plain));
  if (pattern.placeholders_.empty()) {
    pattern.start_ = std::move(glob);
    return pattern;
  }
  std::vector<std::string> parts = split_at_stand_ins(glob);
  // The scheme and the authority ignore case, so two tenants could share them.
  if (parts.size() != pattern.placeholders_.size() + 1)
    return Error(Code::kMalformed, "a placeholder must stand in the path or the room name");
  for (std::size_t i = 1; i < parts.size(); ++i) {
    const std::string_view before =
        std::string_view(parts[i - 1]).substr(parts[i - 1].rfind('/') + 1);
    const std::string_view after = std::string_view(parts[i]).substr(0, parts[i].find('/'));
    const bool meets_next = i + 1 < parts.size() && after.size() == parts[i].size();
    if (meets_next || before.find('*') != before.npos || after.find('*') != after.npos)
      return Error(Code::kMalformed,
                   "a placeholder shares its segment with a wildcard or another placeholder, so "
                   "\"acme\" could reach the objects of \"acme2\": put a slash between them");
    if (parts[i - 1].ends_with("**/"))
      return Error(Code::kMalformed,
                   "a placeholder follows **, so its value could match any folder of another user");
  }
  pattern.start_ = std::move(parts.front());
  for (std::size_t i = 1; i < parts.size(); ++i)
    pattern.placeholders_[i - 1].then = std::move(parts[i]);
  return pattern;
}

Result<std::vector<std::string>> GrantPattern::expand(std::string_view subject,
                                                      const Value& claims) const {
  const Value subject_claim(subject);
  std::vector<std::string> globs{start_};
  for (const Placeholder& placeholder : placeholders_) {
    const std::vector<std::string> segments = segments_in(
        placeholder.claim.empty() ? &subject_claim : find_claim(claims, placeholder.claim));
    if (globs.size() * segments.size() > kExpandedGrantsMax)
      return Error(Code::kUnauthenticated, "the token's claim \"" + placeholder.claim +
                                               "\" would give it more than " +
                                               std::to_string(kExpandedGrantsMax) + " grants");
    for (const std::string& start : std::exchange(globs, {}))
      for (const std::string& segment : segments)
        globs.push_back(std::string(start).append(segment).append(placeholder.then));
  }
  return globs;
}

void GrantPattern::copy_claims_for(std::string_view url, const Value& claims, Value& to) const {
  for (const Placeholder& placeholder : placeholders_) {
    if (placeholder.claim.empty()) continue;
    std::vector<std::string> segments = segments_in(find_claim(claims, placeholder.claim));
    // A renewed token may list the same values in another order.
    std::ranges::sort(segments);
    Value::Array values;
    for (const std::string& segment : segments)
      if (url.find(segment) != std::string_view::npos)
        values.emplace_back(bus::percent_decode(segment).value());
    if (!values.empty()) to.set(placeholder.claim, std::move(values));
  }
}

}  // namespace syncline::access
