#include "room/members/presence.hpp"

#include <algorithm>

#include "access/identity.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

bool Presence::fits(const std::string& session, std::size_t bytes) const {
  const auto found = shares_.find(session);
  const bool first = found == shares_.end();
  return json_bytes_ + bytes <= kPresenceBytes &&
         (first || found->second.clients.size() < kPresenceStatesOfSession) &&
         (first ? 0 : found->second.bytes) + bytes <= kPresenceBytesOfSession;
}

void Presence::hold(crdt::ClientId client, const Entry& entry) {
  Share& share = shares_[entry.session];
  share.clients.push_back(client);
  share.bytes += entry.json.size();
  json_bytes_ += entry.json.size();
}

void Presence::release(crdt::ClientId client, const Entry& entry) {
  const auto found = shares_.find(entry.session);
  found->second.bytes -= entry.json.size();
  json_bytes_ -= entry.json.size();
  std::erase(found->second.clients, client);
  if (found->second.clients.empty()) shares_.erase(found);
}

Presence::Received Presence::receive(const std::string& session, const std::string& identity,
                                     std::span<const crdt::PresenceState> states, Duration now,
                                     Returning returning) {
  Received out;
  if (states.empty()) return out;
  const auto first = states.size() == 1 ? std::optional(states.front().client) : std::nullopt;
  const auto [mine, first_frame] = own_.try_emplace(session, first);
  // Such a client sends only its own state, whose client ID changes with a rebuild.
  if (returning == Returning::kSyncApi && first) mine->second = first;
  for (crdt::PresenceState state : states) {
    const bool own = state.client == mine->second && first_to_show(state.client, identity);
    bool raise = false;
    std::optional<Left> seen;
    if (own && first_frame && returning == Returning::kSyncApi) {
      const std::optional<Left> last = last_seen(state.client, now);
      raise = last && !state.is_null() && state.clock <= last->clock;
      if (raise) state.clock = last->clock;
    } else if (own && first_frame && returning != Returning::kNo) {
      seen = last_seen(state.client, now);
      raise = seen ? state.clock == seen->clock : returning == Returning::kLikely;
    } else if (const auto found = entries_.find(state.client); own && found != entries_.end()) {
      // The owner changed its state before it learned of the raised clock.
      const Entry& entry = found->second;
      raise = entry.raised && entry.session == session && entry.clock == state.clock &&
              entry.json != state.json;
    }
    raise = raise && !state.is_null() && state.clock > 0 && state.clock < kRaisedClockMax;
    state.clock += raise ? 1 : 0;
    out.raised = out.raised || raise;
    take(state, {state.clock, state.json, session, identity, own, now, raise}, out);
    if (seen) raise_known(state.client, seen->at, now, out);
  }
  return out;
}

void Presence::take(const crdt::PresenceState& state, const Entry& next, Received& out) {
  const auto found = entries_.find(state.client);
  if (found == entries_.end()) {
    if (is_of_another(state.client, next.identity)) return;
    const auto old = left_.find(state.client);
    if (state.is_null() || (old != left_.end() && state.clock <= old->second.clock)) return;
    if (entries_.size() >= crdt::kPresenceEntries || !fits(next.session, state.json.size())) {
      out.over_limit = true;
      return;
    }
    left_.erase(state.client);
    hold(state.client, next);
    entries_[state.client] = next;
    return out.changed.push_back(state);
  }
  Entry& entry = found->second;
  const bool held = entry.session == next.session;
  const bool claimed = next.own && !entry.own;
  const bool newer = state.clock > entry.clock;
  const bool ends = held && state.clock == entry.clock && state.is_null();
  if (!newer && !ends && !claimed) return;
  if (!held && !claimed && entry.identity != next.identity) return;
  release(state.client, entry);
  if (state.is_null()) {
    remember_left(state.client, {state.clock, next.since});
    entries_.erase(found);
  } else {
    const bool taken = fits(next.session, state.json.size());
    if (taken) entry = next;
    hold(state.client, entry);
    out.over_limit = out.over_limit || !taken;
    if (!taken) return;
  }
  out.changed.push_back(state);
}

std::optional<Presence::Left> Presence::last_seen(crdt::ClientId client, Duration now) const {
  if (const auto old = left_.find(client); old != left_.end()) return old->second;
  // The room has not noticed yet that the client's last connection is dead.
  const auto found = entries_.find(client);
  if (found != entries_.end() && found->second.own) return Left{found->second.clock, now};
  return std::nullopt;
}

void Presence::raise_known(crdt::ClientId client, Duration seen, Duration now, Received& out) {
  for (auto& [other, entry] : entries_) {
    const bool known = entry.since <= seen && now - entry.since < kPresenceFor;
    if (other == client || !entry.own || !known || entry.clock >= kRaisedClockMax) continue;
    ++entry.clock;
    entry.since = now;
    entry.raised = out.raised = true;
    out.changed.push_back({other, entry.clock, entry.json});
  }
}

std::optional<crdt::ClientId> Presence::own_id(const std::string& session) const {
  const auto found = own_.find(session);
  return found == own_.end() ? std::nullopt : found->second;
}

std::vector<crdt::PresenceState> Presence::leave(const std::string& session, Duration now) {
  std::vector<crdt::PresenceState> changed;
  own_.erase(session);
  auto share = shares_.extract(session);
  if (share.empty()) return changed;
  json_bytes_ -= share.mapped().bytes;
  std::ranges::sort(share.mapped().clients);
  for (const crdt::ClientId client : share.mapped().clients) {
    const std::uint64_t clock = entries_.extract(client).mapped().clock;
    changed.push_back({client, clock, "null"});
    remember_left(client, {clock, now});
  }
  return changed;
}

const std::string* Presence::identity_of(crdt::ClientId client) const {
  const auto found = entries_.find(client);
  return found == entries_.end() || !found->second.own ? nullptr : &found->second.identity;
}

const std::string* Presence::first_of(crdt::ClientId client) const {
  const auto found = first_.find(client);
  return found == first_.end() ? nullptr : &found->second;
}

std::vector<crdt::PresenceState> Presence::states(Duration now) const {
  std::vector<crdt::PresenceState> out;
  for (const auto& [client, entry] : entries_)
    if (now - entry.since < kPresenceFor) out.push_back({client, entry.clock, entry.json});
  return out;
}

bool Presence::first_to_show(crdt::ClientId client, const std::string& identity) {
  const bool first = first_.try_emplace(client, identity).first->second == identity;
  if (first_.size() > crdt::kPresenceEntries) first_.erase(first_.begin());
  return first;
}

bool Presence::is_of_another(crdt::ClientId client, const std::string& identity) const {
  const std::string* const first = first_of(client);
  return first != nullptr && *first != identity && !access::is_anonymous(*first);
}

void Presence::remember_left(crdt::ClientId client, Left left) {
  left_[client] = left;
  if (left_.size() > crdt::kPresenceEntries) left_.erase(left_.begin());
}

}  // namespace syncline::room
