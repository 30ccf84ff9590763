#include "room/members/subscribers.hpp"

#include <algorithm>
#include <utility>

#include "crdt/update_stream.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

bool is_blank(std::span<const stored::TailEntry> batch, const Member& member) {
  return std::ranges::all_of(batch, [&](const stored::TailEntry& entry) {
    const stored::MaskedUpdate* const masked = entry.masked_for(member.sight.get());
    return masked != nullptr && masked->is_blank;
  });
}

/// Makes one part of each run of blank ones, which name no author and have only GC structs.
std::vector<bus::Part> with_blanks_joined(std::vector<bus::Part> parts) {
  const auto says_something = [](const bus::Part& part) {
    bool has_items = false;
    const auto note = [&](const crdt::StructView& one) { has_items = has_items || one.is_item(); };
    return !part.by.empty() || !crdt::each_struct(*part.update, note).ok() || has_items;
  };
  std::vector<bus::Part> joined;
  for (auto part = parts.begin(); part != parts.end();) {
    const auto end = std::find_if(part, parts.end(), says_something);
    if (end - part < 2) {
      joined.push_back(std::move(*part++));
      continue;
    }
    crdt::IdSet units;
    crdt::IdSet deletes;
    for (; part != end; ++part)
      deletes.add(crdt::each_struct(*part->update, [&](const crdt::StructView& gc) {
                    units.add(gc.id.client, gc.id.clock, gc.length);
                  }).value());
    crdt::Update update{.structs = {}, .deletes = std::move(deletes)};
    for (const auto& [client, ranges] : units.ranges()) {
      std::vector<crdt::Struct>& structs = update.structs[client];
      for (const crdt::IdSet::Range& range : ranges) {
        // The member's own updates may lie between.
        if (const crdt::Clock from =
                structs.empty() ? 0 : structs.back().id.clock + structs.back().length;
            from > 0)
          structs.push_back({{client, from}, range.clock - from, crdt::StructKind::kSkip});
        structs.push_back({.id = {client, range.clock}, .length = range.length});
      }
    }
    joined.push_back({{}, share(crdt::encode_update_v1(update))});
  }
  return joined;
}

}  // namespace

Subscribers::Subscribers(const stored::ObjectState& state)
    : state_(state),
      released_(state.seq),
      delivered_(state.seq),
      released_epoch_(state.head.epoch) {}

Member& Subscribers::add(const bus::Message& message) {
  Member& member = members_[message.from];
  member.id = ++last_id_;
  member.session = message.from;
  member.identity = message.identity;
  member.token = message.token;
  member.plain = message.plain;
  member.app_version = message.app_version;
  member.epoch = state_.head.epoch;
  by_id_.emplace(member.id, &member);
  return member;
}

void Subscribers::remove(const Member& member) {
  by_id_.erase(member.id);
  members_.erase(members_.find(member.session));
}

void Subscribers::remove_all(const bus::Body& farewell) {
  by_id_.clear();
  for (const auto& [session, member] : std::exchange(members_, {}))
    if (member.active || member.write_only) send(session, farewell);
}

Member* Subscribers::find(const bus::Address& session) {
  const auto found = members_.find(session);
  return found == members_.end() ? nullptr : &found->second;
}

Member* Subscribers::find(stored::MemberId id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : found->second;
}

void Subscribers::acknowledge(const ChangeOutput& change) {
  if (change.seq != 0) released_ = change.seq;
  Member* const author = find(change.author);
  if (author == nullptr || change.sequence == 0) return;
  author->acks.done(change.sequence);
  schedule_ack(*author);
}

void Subscribers::skip_rejected(stored::MemberId author, std::uint64_t sequence) {
  Member* const member = find(author);
  if (member == nullptr) return;
  member->acks.done(sequence);
  if (member->acks.upto() > sequence) schedule_ack(*member);
}

void Subscribers::schedule_ack(Member& member) {
  if (!std::exchange(member.ack_due, true)) acks_due_.push_back(member.id);
}

void Subscribers::deliver() {
  if (delivered_ != released_) fan_out(std::exchange(delivered_, released_));
  send_acks();
}

void Subscribers::fan_out(std::uint64_t base) {
  std::size_t batch_bytes = 0;
  bool is_masked = false;
  std::span<const stored::TailEntry> batch = state_.tail.since(base);
  batch = {batch.begin(), std::ranges::upper_bound(batch, released_, {}, &stored::TailEntry::seq)};
  for (const stored::TailEntry& entry : batch) {
    batch_bytes += entry.update->size();
    is_masked = is_masked || entry.masked;
    if (Member* const author = find(entry.member)) author->batch_bytes += entry.update->size();
  }
  Withheld withheld = std::exchange(withheld_, std::nullopt).value_or(Withheld{.after = base});
  withheld.updates += batch.size();
  withheld.bytes += batch_bytes;
  const bool may_withhold = withheld.updates < kWithheldUpdates && withheld.bytes < kWithheldBytes;
  std::vector<bus::Address> recipients;
  std::vector<Member*> partial;
  for (auto& [session, member] : members_) {
    const std::size_t own_bytes = std::exchange(member.batch_bytes, 0);
    if (!member.active || member.congested) continue;
    const bool takes_echo = member.plain && own_bytes < batch_bytes && own_bytes <= kEchoBytes;
    if (member.position == base && member.told == base && (own_bytes == 0 || takes_echo) &&
        !(is_masked && member.sight)) {
      if (recipients.empty()) recipients.reserve(members_.size());
      recipients.push_back(session);
      member.position = member.told = released_;
    } else if (!member.sight || own_bytes > 0) {
      deliver_to(member);
    } else if (may_withhold && member.position >= withheld.after && is_blank(batch, member)) {
      withheld_ = withheld;
    } else if (member.position < released_) {
      partial.push_back(&member);
    }
  }
  if (!partial.empty()) fan_out_parts(partial);
  if (recipients.empty()) return;
  multicast(std::move(recipients), bus::Updated{.seq = released_,
                                                .first = base + 1,
                                                .epoch = released_epoch_,
                                                .parts = state_.tail.parts(base, released_)});
}

void Subscribers::fan_out_parts(const std::vector<Member*>& members) {
  struct Group {
    std::vector<bus::Part> parts;
    std::vector<bus::Address> recipients;
  };
  std::map<std::pair<std::uint64_t, std::vector<const Bytes*>>, Group> groups;
  for (Member* const member : members) {
    std::vector<bus::Part> parts = state_.tail.parts(std::exchange(member->position, released_),
                                                     released_, member->id, member->sight.get());
    if (parts.empty()) continue;
    std::vector<const Bytes*> updates;
    updates.reserve(parts.size());
    for (const bus::Part& part : parts) updates.push_back(part.update.get());
    Group& group = groups[{std::exchange(member->told, released_), std::move(updates)}];
    if (group.parts.empty()) group.parts = std::move(parts);
    group.recipients.push_back(member->session);
  }
  for (auto& [key, group] : groups)
    multicast(std::move(group.recipients),
              bus::Updated{.seq = released_,
                           .first = key.first + 1,
                           .epoch = released_epoch_,
                           .parts = with_blanks_joined(std::move(group.parts))});
}

void Subscribers::deliver_to(Member& member) {
  if (member.position >= released_) return;
  std::vector<bus::Part> parts =
      state_.tail.parts(member.position, released_, member.id, member.sight.get());
  member.position = released_;
  if (parts.empty()) return;
  if (member.sight) parts = with_blanks_joined(std::move(parts));
  const std::uint64_t first = std::exchange(member.told, released_) + 1;
  send(member.session,
       bus::Updated{
           .seq = released_, .first = first, .epoch = released_epoch_, .parts = std::move(parts)});
}

void Subscribers::send_acks() {
  for (const stored::MemberId id : acks_due_) {
    Member* const member = find(id);
    if (member == nullptr) continue;
    member->ack_due = false;
    if (member->acks.upto() == member->acknowledged) continue;
    member->acknowledged = member->acks.upto();
    send(member->session, bus::Ack{.upto = member->acknowledged,
                                   .durable = state_.head.durable,
                                   .first = std::exchange(member->told, member->position) + 1,
                                   .seq = member->position,
                                   .epoch = released_epoch_});
  }
  acks_due_.clear();
}

void Subscribers::activate(Member& member, std::uint64_t position) {
  member.active = true;
  member.position = member.told = position;
}

bool Subscribers::catch_up(Member& member) {
  if (member.position < released_ && !state_.tail.covers(member.position)) return false;
  member.congested = false;
  deliver_to(member);
  return true;
}

void Subscribers::catch_up(Member& member, std::uint64_t seq, SharedBytes state) {
  member.congested = false;
  send(member.session, bus::Updated{.seq = seq,
                                    .first = member.told + 1,
                                    .epoch = released_epoch_,
                                    .parts = {{{}, std::move(state)}}});
  member.position = member.told = seq;
}

void Subscribers::relay(const bus::Address& except, bus::Body body) {
  std::vector<bus::Address> recipients;
  for (const auto& [session, member] : members_)
    if (session != except && member.active && !member.congested) recipients.push_back(session);
  if (!recipients.empty()) multicast(std::move(recipients), std::move(body));
}

void Subscribers::multicast(std::vector<bus::Address> recipients, bus::Body body) {
  // The writer's acknowledgement follows.
  outbox_.reserve(2);
  outbox_.push_back(
      {.from = state_.head.url, .body = std::move(body), .recipients = std::move(recipients)});
}

void Subscribers::send(const bus::Address& to, bus::Body body) {
  outbox_.push_back({.from = state_.head.url, .to = to, .body = std::move(body)});
}

}  // namespace syncline::room
