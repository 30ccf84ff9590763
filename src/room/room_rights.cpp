// What a room does when rules, people or the time change the rights of its members and
// subdocuments.
#include <set>
#include <utility>

#include "access/warnings.hpp"
#include "room/room.hpp"

namespace syncline::room {

void Room::set_access(const bus::Message& message, const bus::SetAccess& request) {
  const Result<PeopleChange> change = change_rules(
      state_.head, {message.identity, ports_.clock.wall_ms(), ports_.policy}, request, *state_.doc);
  if (change.ok() && !jobs_.is_large())
    access::log_data_warnings(url(), state_.head.rules, *state_.doc);
  finish_change(message, change);
}

void Room::finish_change(const bus::Message& message, const Result<PeopleChange>& change) {
  if (!change.ok()) return services_.refuse(message, change.error());
  if (change->changed) services_.log_head(message.identity);
  for (const PeopleChange::Announcement& announcement : change->notices) announce(announcement);
  if (change->rights == PeopleChange::Rights::kBeforeReply) rights_changed(message);
  services_.send(message.from, bus::Done{.request = bus::request_of(message.body)});
  if (change->rights == PeopleChange::Rights::kAfterReply) rights_changed(message);
}

void Room::announce(PeopleChange::Announcement announcement) {
  services_.when_durable([this, told = std::move(announcement)] {
    told.is_over ? events_.on_notice_over(told.identity, told.notice)
                 : events_.on_notice(told.identity, told.notice);
  });
}

void Room::admit(const bus::Message& message) {
  // The sender may have been kicked, or denied by new rules, while the owner decided.
  if (const Result<void> asks = gate_.ask(message); !asks.ok())
    return services_.refuse(message, asks.error(), gate_.rule(message));
  // An invitation makes the permission last.
  const Result<void> listed =
      add_invited(state_.head, {message.identity, state_.head.owner, false});
  if (!listed.ok()) return services_.refuse(message, listed.error());
  note_membership_change(state_.head, ports_.policy);
  services_.log_head(state_.head.owner);
  rights_changed(message);
  subscribe(message, std::get<bus::Subscribe>(message.body));
}

void Room::replace_rights(const stored::Heritage& rights) {
  stored::Head& head = state_.head;
  const bool same = rights == stored::Heritage{head.owner, head.rules, head.invited, head.kicked};
  if (life_ != Life::kOpen || same) return;
  head.rules = rights.rules;
  head.invited = rights.invited;
  head.kicked = rights.kicked;
  ++head.epoch;
  services_.log_head(head.owner);
  renew_rights();
}

void Room::policy_changed() {
  when_free([this] {
    history_.reconfigure();
    state_.set_tenant(ports_.tenant_of(url()));
    if (life_ == Life::kOpen) renew_rights();
  });
}

void Room::renew_token(const bus::Message& message) {
  Member* const member = subscribers_.find(message.from);
  if (member == nullptr || !member->token || !message.token) return;
  const bool same_grants = *member->token == *message.token;
  member->token = message.token;
  if (!same_grants) renew_rights();
}

void Room::rights_changed(const bus::Message& message) {
  heritage_.reset();
  list_notices_.entry_changed();
  renew_rights();
  events_.on_rights(*this);
  if (std::exchange(public_, state_.head.is_public()) && !public_)
    share_rights_with_all(message.token);
}

void Room::renew_rights() {
  const stored::Head& head = state_.head;
  for (auto& [session, member] : subscribers_) {
    const access::Verdict before = member.verdict.verdict;
    member.verdict = gate_.write_verdict(member.identity, member.token.get());
    const access::Verdict now = member.verdict.verdict;
    if (member.write_only) {
      // The client subscribes again, and the gate decides.
      end_subscription(member, {.reason = bus::kViewChanged});
      continue;
    }
    if (!gate_.may(access::Action::kSubscribe, member.identity, member.token.get())) {
      shut_out(member);
      continue;
    }
    if (end_if_view_changed(member)) continue;
    if (now != before || member.epoch != head.epoch)
      services_.send(session, bus::Changed{.epoch = head.epoch,
                                           .owner = head.owner,
                                           .access = head.rules.print(),
                                           .may_write = std::string(access::name(now))});
    // What it typed before is judged by the rules now in force: it is asked for it.
    const bool wider =
        now != access::Verdict::kNone && (now != before || now == access::Verdict::kByPath);
    if (member.plain && wider && (now != before || member.epoch != head.epoch))
      services_.send(session, bus::Lacks{.state_vector = state_.doc->state_vector().encode()});
    member.epoch = head.epoch;
  }
  calls_.drop_former_owners();
  watch_the_clock();
}

void Room::shut_out(const Member& member) {
  const std::string* const kicked = state_.head.find_kicked(member.identity);
  end_subscription(member, {.code = Code::kDenied,
                            .reason = kicked == nullptr ? "denied"
                                      : kicked->empty() ? "kicked"
                                                        : "kicked: " + *kicked});
}

bool Room::end_if_view_changed(const Member& member) {
  const auto now = gate_.sight(member.identity, member.token.get(),
                               member.sight ? member.sight->selection() : access::Selection());
  if (now && member.sight ? now->key() == member.sight->key() : now == member.sight) return false;
  // A client that takes no partial copies learns that when it subscribes again.
  end_subscription(member, member.plain
                               ? bus::Unsubscribed{.code = Code::kDenied, .reason = kPartialRead}
                               : bus::Unsubscribed{.reason = bus::kViewChanged});
  return true;
}

/// The member stays until the cause is durable, so it gets all earlier changes and no later one.
void Room::end_subscription(const Member& member, bus::Unsubscribed farewell) {
  log_.outputs().push(ActionOutput{
      [this, session = member.session, id = member.id, farewell = std::move(farewell)] {
        if (subscribers_.find(id) == nullptr) return;
        subscribers_.send(session, farewell);
        leave(session);
      }});
}

void Room::watch_the_clock() {
  const bool timed = state_.head.rules.depends_on_time() ||
                     (ports_.policy != nullptr && ports_.policy->rules().depends_on_time());
  if (!timed || subscribers_.empty()) return clock_watch_.reset();
  if (clock_watch_) return;
  const std::int64_t now = ports_.clock.wall_ms();
  clock_watch_ = jobs_.after(std::chrono::milliseconds(access::next_minute(now) - now), [this] {
    clock_watch_.reset();
    if (life_ == Life::kOpen) renew_rights();
  });
}

// ---- subdocuments -------------------------------------------------------------------------------

void Room::share_rights(const std::vector<std::string>& urls, const Namer& by) {
  if (state_.head.is_public() || log_.replicated()) return;
  if (std::exchange(state_.head.is_childless, false)) log_.mark_head_changed();
  events_.on_subdocuments(*this, urls, by);
}

void Room::share_rights_with_all(const std::shared_ptr<const access::Token>& token) {
  std::set<std::string> named;
  for (const crdt::Subdoc& one : state_.doc->subdocs()) {
    const auto author = state_.authorship.author_of(one.id);
    const auto url = room_of_subdocument(one.guid, this->url(), token.get());
    if (!url || !named.insert(*url).second) continue;
    if (std::exchange(state_.head.is_childless, false)) services_.log_head({});
    events_.on_subdocuments(*this, {*url}, {std::string(author.value_or("")), token});
  }
}

std::shared_ptr<const stored::Heritage> Room::heritage() const {
  if (!heritage_) heritage_ = state_.head.for_subdocuments();
  return heritage_;
}

bool Room::follow(const stored::Origin& parent, std::shared_ptr<const stored::Heritage> rights,
                  const Namer& by) {
  SYNCLINE_CHECK(turns_ > 0 && !jobs_.running(), "follow() is called inside when_free()");
  // A public room with only the namer's content may still follow: a client connects with the outer
  // and the inner document at once, and the inner one may be faster.
  if (life_ != Life::kOpen || !state_.head.is_public() || !state_.authorship.is_all_of(by.identity))
    return false;
  state_.head.parent = parent;
  public_ = false;
  take_rights(std::move(rights));
  // A later turn handles its own subdocuments, so that a long chain does not recurse.
  jobs_.post([this, token = by.token] {
    when_free([this, token] {
      if (life_ == Life::kOpen) share_rights_with_all(token);
    });
  });
  return true;
}

void Room::inherit(const stored::Origin& parent, std::shared_ptr<const stored::Heritage> rights) {
  when_free([this, parent, rights = std::move(rights)] {
    stored::Head& head = state_.head;
    if (life_ != Life::kOpen || head.parent != parent) return;
    const bool same = head.heritage && *head.heritage == *rights;
    same ? head.inherit(rights) : take_rights(rights);
  });
}

void Room::take_rights(std::shared_ptr<const stored::Heritage> rights) {
  heritage_.reset();
  list_notices_.entry_changed();
  state_.head.inherit(std::move(rights));
  ++state_.head.epoch;
  services_.log_head(state_.head.owner);
  renew_rights();
}

}  // namespace syncline::room
