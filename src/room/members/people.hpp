// The requests that change who may use an object: invitations, roles, kicks, ownership and rules.
//
// Each edits the head and returns what the room must do about it. An error leaves the head as it
// was.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "room/members/invitations.hpp"
#include "stored/head.hpp"

namespace syncline::room {

struct PeopleChange {
  struct Announcement {
    std::string identity;
    Notice notice;
    /// The notice is withdrawn.
    bool is_over = false;
  };
  /// Whether the subscribers' rights may differ now, and when they are told.
  enum class Rights { kSame, kBeforeReply, kAfterReply };

  /// Whether the head must be logged. The notices are sent once it is durable.
  bool changed = false;
  Rights rights = Rights::kSame;
  std::vector<Announcement> notices = {};
};

struct Requester {
  const std::string& identity;
  std::int64_t now_ms = 0;
  /// The hub's groups and roles; may be null.
  const access::Policy* policy = nullptr;
};

Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::Invite& request);
Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::SetMember& request);
Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::Kick& request);
Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::Transfer& request);
/// REQUIRES: the object is offered to `by`, or is theirs already.
Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::TakeOver& request);
Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::Decline& request);
Result<PeopleChange> change_people(stored::Head& head, const Requester& by,
                                   const bus::Heard& request);
Result<PeopleChange> change_rules(stored::Head& head, const Requester& by,
                                  const bus::SetAccess& request, const crdt::Doc& doc);

/// Whether `identity` may remove itself without the right `administer`. Error: kDenied.
Result<void> check_leaving(const stored::Head& head, const std::string& identity,
                           const access::Token* token, const access::Policy* policy);
/// Adds an identity to the list of invited, and lifts its ban. It keeps the role that it has.
/// Error: kTooLarge.
Result<void> add_invited(stored::Head& head, stored::Invited invited);
/// Names the first member whose role has no effect.
std::optional<std::string> unknown_role_warning(const stored::Head& head,
                                                const access::Policy* policy);
/// Call it when a member has come or gone. If the object or the hub uses roles, it raises the
/// epoch, so that all subscribers are notified.
void note_membership_change(stored::Head& head, const access::Policy* policy);

}  // namespace syncline::room
