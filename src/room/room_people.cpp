// Who is asked to come to an object, who is sent away, and who owns it.
#include <algorithm>
#include <utility>

#include "bus/address.hpp"
#include "room/room.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

/// An identity that can be asked something.
Result<std::string> somebody(const std::string& text, const char* what) {
  SYNCLINE_TRY_ASSIGN(identity, bus::identity_url(text));
  if (access::is_anonymous(identity))
    return Error(Code::kMalformed, std::string("anonymous sessions cannot ") + what);
  return identity;
}

}  // namespace

void Room::announce(const std::string& identity, Notice notice) {
  log_.outputs().push(ActionOutput{
      [this, identity, notice = std::move(notice)] { events_.on_notice(identity, notice); }});
}

void Room::announce_over(const std::string& identity, Notice notice) {
  log_.outputs().push(ActionOutput{
      [this, identity, notice = std::move(notice)] { events_.on_notice_over(identity, notice); }});
}

void Room::invite(const bus::Message& message, const bus::Invite& request) {
  const Result<std::string> identity = somebody(request.identity, "be invited");
  if (!identity.ok()) return refuse(message, identity.error());
  const Result<void> listed = enlist({*identity, message.identity, true});
  if (!listed.ok()) return refuse(message, listed.error());
  const auto no = forget_declined(bus::kInvitation, *identity);
  log_head(message.identity);
  announce_forgotten(no);
  announce(*identity, bus::Invitation{.url = url(), .from = message.identity});
  // Rules may name the invited: what sessions may write can have become more.
  rights_changed(message);
  say(message.from, bus::Done{.request = request.request});
}

Result<void> Room::enlist(const Invited& invited) {
  Head& head = state_.head;
  const bool known = head.find_invited(invited.identity) != nullptr;
  if (!known) SYNCLINE_TRY(check_invited(head.all_invited(), url(), 1));
  head.leave_parent();
  std::erase_if(head.invited, [&](const Invited& one) { return one.identity == invited.identity; });
  head.invited.push_back(invited);
  head.kicked.erase(invited.identity);
  return {};
}

void Room::kick(const bus::Message& message, const bus::Kick& request) {
  const Result<std::string> identity =
      somebody(request.identity, "be kicked: change the access rules instead");
  if (!identity.ok()) return refuse(message, identity.error());
  Head& head = state_.head;
  if (*identity == head.owner)
    return refuse(message, Error(Code::kConflict, "owner",
                                 *identity + " owns " + url() + ": transfer ownership first"));
  if (head.all_kicked().size() >= kKicked || request.reason.size() > kReasonBytes)
    return refuse(message,
                  Error(Code::kTooLarge, "an object can ban at most " + std::to_string(kKicked) +
                                             " identities, each with a reason of at most " +
                                             std::to_string(kReasonBytes) + " bytes"));
  head.leave_parent();
  if (head.offered && (head.offered->to == *identity || head.offered->from == *identity))
    replace_offer(std::nullopt, message.identity);
  head.kicked.insert_or_assign(*identity, request.reason);
  uninvite(*identity, message);
  say(message.from, bus::Done{.request = request.request});
}

// ---- ownership ----------------------------------------------------------------------------------

void Room::transfer(const bus::Message& message, const bus::Transfer& request) {
  Head& head = state_.head;
  const auto done = [&] { say(message.from, bus::Done{.request = request.request}); };
  if (const Result<void> expected = expect_epoch(request.if_epoch); !expected.ok())
    return refuse(message, expected.error());
  if (request.to.empty()) {
    if (head.offered) replace_offer(std::nullopt, message.identity);
    return done();
  }
  const Result<std::string> to = somebody(request.to, "own objects");
  if (!to.ok()) return refuse(message, to.error());
  if (*to == head.owner) return done();
  if (request.at_once) {
    const Result<void> given = give_to(*to, request.leave, message.identity);
    if (!given.ok()) return refuse(message, given.error());
    done();
    return rights_changed(message);
  }
  const std::int64_t now = ports_.clock.wall_ms();
  if (head.is_on_offer(now)) {
    const bool same = head.offered->to == *to;
    if (same && head.offered->leave == request.leave) return done();
    if (!same)
      return refuse(message, Error(Code::kConflict, "pending",
                                   url() + " is already offered to " + head.offered->to +
                                       ": withdraw that offer first, or wait for the answer"));
  }
  // Who offers it decides about it: what it has from its parent does not change meanwhile.
  head.leave_parent();
  const auto no = forget_declined(bus::kOwnership, *to);
  replace_offer(Offered{*to, message.identity, now + kOfferedForMs, request.leave},
                message.identity);
  announce_forgotten(no);
  announce(*to, head.offer());
  done();
}

void Room::take_over(const bus::Message& message, const bus::TakeOver& request) {
  const bool again = message.identity == state_.head.owner;
  if (!again) {
    const Result<void> given =
        give_to(message.identity, state_.head.offered->leave, message.identity);
    if (!given.ok()) return refuse(message, given.error());
  }
  say(message.from, bus::Done{.request = request.request});
  if (!again) rights_changed(message);
}

Result<void> Room::give_to(const std::string& identity, bool leave, const std::string& author) {
  Head& head = state_.head;
  const bool owned = !access::is_anonymous(head.owner);
  if (owned && !leave) SYNCLINE_TRY(enlist({head.owner, identity, false}));
  head.leave_parent();
  if (owned && leave) {
    std::erase_if(head.invited, [&](const Invited& one) { return one.identity == head.owner; });
    announce_over(head.owner, bus::Invitation{.url = url()});
  }
  head.owner = identity;
  head.kicked.erase(identity);
  ++head.epoch;
  replace_offer(std::nullopt, author);
  return {};
}

/// Whom the old one was made to is told nothing: taking over fails from here on.
void Room::replace_offer(std::optional<Offered> offered, const std::string& author) {
  const std::optional<Offered> before = std::exchange(state_.head.offered, std::move(offered));
  log_head(author);
  if (before) announce_over(before->to, bus::Offer{.url = url()});
}

void Room::decline(const bus::Message& message, const bus::Decline& request) {
  Head& head = state_.head;
  const std::string& by = message.identity;
  if (request.reason.size() > kReasonBytes)
    return refuse(message, Error(Code::kTooLarge, "a reason can have at most " +
                                                      std::to_string(kReasonBytes) + " bytes"));
  const bool ownership = request.what == bus::kOwnership;
  if (!ownership && request.what != bus::kInvitation)
    return refuse(message,
                  Error(Code::kMalformed,
                        "\"" + request.what +
                            "\" cannot be declined: expected \"ownership\" or \"invitation\""));
  const Invited* const invited = head.find_invited(by);
  std::string asked_by;
  if (ownership && head.offered && head.offered->to == by) asked_by = head.offered->from;
  if (!ownership && invited != nullptr && invited->pending) asked_by = invited->from;
  if (!asked_by.empty()) {
    std::optional<Declined> oldest;
    if (head.declined.size() >= kDeclined)
      oldest = forget_declined(head.declined.front().what, head.declined.front().by);
    const Declined declined{asked_by, request.what, by, request.reason};
    head.declined.push_back(declined);
    ownership ? replace_offer(std::nullopt, by) : uninvite(by, message);
    announce_forgotten(oldest);
    announce(asked_by, head.told(declined));
  }
  say(message.from, bus::Done{.request = request.request});
}

void Room::heard(const bus::Message& message, const bus::Heard& request) {
  const bool theirs = std::ranges::any_of(state_.head.declined, [&](const Declined& one) {
    return one.to == message.identity && one.what == request.what && one.by == request.by;
  });
  if (theirs) {
    const auto no = forget_declined(request.what, request.by);
    log_head(message.identity);
    announce_forgotten(no);
  }
  say(message.from, bus::Done{.request = request.request});
}

std::optional<Declined> Room::forget_declined(std::string_view what, const std::string& by) {
  Head& head = state_.head;
  const auto found = std::ranges::find_if(
      head.declined, [&](const Declined& one) { return one.what == what && one.by == by; });
  if (found == head.declined.end()) return std::nullopt;
  Declined no = std::move(*found);
  head.declined.erase(found);
  return no;
}

void Room::announce_forgotten(const std::optional<Declined>& no) {
  if (no) announce_over(no->to, state_.head.told(*no));
}

void Room::uninvite(const std::string& identity, const bus::Message& message) {
  std::erase_if(state_.head.invited, [&](const Invited& one) { return one.identity == identity; });
  log_head(message.identity);
  announce_over(identity, bus::Invitation{.url = url()});
  rights_changed(message);
}

}  // namespace syncline::room
