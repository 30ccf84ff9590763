#include "sync/losses.hpp"

namespace syncline::sync {
namespace {

constexpr std::size_t kNamedUrlsMax = 3;

std::string first_urls(const std::set<std::string>& urls) {
  std::string text;
  std::size_t count = 0;
  for (const std::string& url : urls) {
    if (count == kNamedUrlsMax)
      return text + " and " + std::to_string(urls.size() - count) + " more";
    text += (count++ == 0 ? "" : ", ") + url;
  }
  return text;
}

}  // namespace

Result<void> Losses::require_none() const {
  if (!unsent.empty())
    return Error(Code::kConflict, "unsent_edits",
                 "cannot sign out: the hub lacks edits of " + first_urls(unsent) +
                     (cause.empty() ? "" : " (" + cause + ")") +
                     "; try again later, or delete them with wipe()");
  if (!rejected.empty())
    return Error(Code::kConflict, "rejected_edits",
                 "cannot sign out: edits of " + first_urls(rejected) +
                     " were rejected; resume or discard them, or delete them with wipe()");
  return {};
}

}  // namespace syncline::sync
