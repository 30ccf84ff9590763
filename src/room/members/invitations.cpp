#include "room/members/invitations.hpp"

#include <string_view>
#include <utility>

#include "access/identity.hpp"
#include "room/tuning.hpp"
#include "stored/head.hpp"

namespace syncline::room {
namespace {

/// Whose it is.
const std::string& sender_of(const Notice& notice) {
  const auto* no = std::get_if<bus::Declined>(&notice);
  if (no != nullptr) return no->by;
  const auto* offer = std::get_if<bus::Offer>(&notice);
  return offer != nullptr ? offer->from : std::get<bus::Invitation>(notice).from;
}

}  // namespace

bus::Body body_of(const Notice& notice) {
  return std::visit([](const auto& body) -> bus::Body { return body; }, notice);
}

const std::string& url_of(const Notice& notice) {
  return std::visit([](const auto& body) -> const std::string& { return body.url; }, notice);
}

std::vector<std::pair<std::string, Notice>> notices_of(const stored::Head& head) {
  std::vector<std::pair<std::string, Notice>> notices;
  for (const stored::Invited& one : head.invited)
    if (one.pending)
      notices.emplace_back(one.identity, bus::Invitation{.url = head.url, .from = one.from});
  if (head.offered) notices.emplace_back(head.offered->to, head.offer());
  for (const stored::Declined& one : head.declined) notices.emplace_back(one.to, head.told(one));
  return notices;
}

void Invitations::session_began(const bus::Message& hello) {
  sessions_[hello.identity].insert_or_assign(hello.from, hello.token);
}

void Invitations::session_ended(const bus::Message& farewell) {
  const auto found = sessions_.find(farewell.identity);
  if (found == sessions_.end()) return;
  found->second.erase(farewell.from);
  if (found->second.empty()) sessions_.erase(found);
}

std::vector<bus::Address> Invitations::sessions_of(const std::string& identity,
                                                   const std::string& url) const {
  std::vector<bus::Address> out;
  const auto [first, end] = identity == kEverySession
                                ? std::pair(sessions_.begin(), sessions_.end())
                                : sessions_.equal_range(identity);
  for (auto found = first; found != end; ++found)
    for (const auto& [session, token] : found->second)
      if (access::role_on(token.get(), url) != access::Role::kNone) out.push_back(session);
  return out;
}

bool Invitations::add(const std::string& identity, const Notice& notice) {
  return waiting_[identity].insert_or_assign(key(notice), notice).second;
}

void Invitations::remove(const std::string& identity, const Notice& notice) {
  const auto found = waiting_.find(identity);
  if (found == waiting_.end()) return;
  found->second.erase(key(notice));
  if (found->second.empty()) waiting_.erase(found);
}

std::vector<Notice> Invitations::waiting_for(const std::string& identity,
                                             std::int64_t now_ms) const {
  std::vector<Notice> out;
  if (identity != kEverySession) out = waiting_for(std::string(kEverySession), now_ms);
  const auto found = waiting_.find(identity);
  if (found == waiting_.end()) return out;
  std::map<std::string_view, std::size_t> told;
  for (const auto& [key, notice] : found->second) {
    const auto* offer = std::get_if<bus::Offer>(&notice);
    if (offer != nullptr && std::cmp_less_equal(offer->until_ms, now_ms)) continue;
    if (++told[sender_of(notice)] <= kNoticesOfOne) out.push_back(notice);
  }
  return out;
}

Invitations::Key Invitations::key(const Notice& notice) {
  const auto* no = std::get_if<bus::Declined>(&notice);
  return {url_of(notice), notice.index(), no == nullptr ? "" : no->what + " " + no->by};
}

}  // namespace syncline::room
