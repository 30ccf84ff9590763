#include "room/subdocuments.hpp"

#include <algorithm>

#include "bus/address.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

bool is_subdocument(const crdt::Struct& one) { return one.kind == crdt::StructKind::kDoc; }

/// The room that a plain client opens for a subdocument; nullopt where it opens none.
std::optional<std::string> room_of(const std::string& guid, const std::string& object) {
  Result<std::string> url = bus::room_url(guid);
  if (!url.ok() || !url->starts_with("yjs://local/") || *url == object) return std::nullopt;
  return *std::move(url);
}

bool may_take(const access::Token* token, const std::string& url) {
  return access::role_on(token, url) >= access::Role::kWriter;
}

}  // namespace

std::vector<std::string> rooms_of_subdocuments(const crdt::Update& update,
                                               const std::string& object,
                                               const access::Token* token) {
  std::vector<std::string> urls;
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs) {
      if (!is_subdocument(one)) continue;
      if (auto url = room_of_subdocument(one.content().text, object, token))
        urls.push_back(*std::move(url));
    }
  std::ranges::sort(urls);
  const auto twice = std::ranges::unique(urls);
  urls.erase(twice.begin(), twice.end());
  return urls;
}

std::optional<std::string> room_of_subdocument(const std::string& guid, const std::string& object,
                                               const access::Token* token) {
  std::optional<std::string> url = room_of(guid, object);
  return url && may_take(token, *url) ? url : std::nullopt;
}

Result<void> check_subdocuments(const crdt::Update& update) {
  std::size_t count = 0;
  for (const auto& [client, structs] : update.structs)
    count += static_cast<std::size_t>(std::ranges::count_if(structs, is_subdocument));
  if (count <= kSubdocumentsAtOnce) return {};
  return Error(Code::kTooLarge, "subdocuments",
               "an update can add at most " + std::to_string(kSubdocumentsAtOnce) +
                   " subdocuments, since each gets a room; this one has " + std::to_string(count));
}

Result<void> check_room_of(const crdt::Struct& one, const std::string& object,
                           const access::Token* token) {
  if (token == nullptr || !is_subdocument(one)) return {};
  const auto url = room_of(one.content().text, object);
  if (!url || may_take(token, *url)) return {};
  return Error(Code::kDenied, "denied",
               "a subdocument in " + object + " has the room " + *url +
                   ", which the author's token does not grant write access to");
}

}  // namespace syncline::room
