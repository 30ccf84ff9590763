#include "peer/commands.hpp"

#include <algorithm>
#include <utility>

#include "bus/address.hpp"
#include "encoding/json.hpp"
#include "peer/object/role_change.hpp"
#include "peer/object/undone_edits.hpp"
#include "peer/parameters.hpp"
#include "peer/status.hpp"
#include "room/gate.hpp"
#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

/// Returns nothing if no role is given.
Result<std::optional<Role>> role_parameter(const Value& parameters) {
  const std::string text = text_parameter(parameters, "role");
  if (text.empty()) return {std::nullopt};
  for (const Role role : {Role::kReader, Role::kWriter, Role::kOwner})
    if (text == name(role)) return {role};
  return Error(Code::kMalformed, "invalid role " + encoding::write_json_short(text) +
                                     ": expected reader, writer or owner");
}

/// Reads a number of seconds. Returns nothing if there is none.
Result<std::optional<std::chrono::milliseconds>> time_parameter(const Value& parameters,
                                                                const std::string& name) {
  constexpr double kCentury = 100 * 365.25 * 86'400;
  const Value* const value = parameters.find(name);
  if (value == nullptr || value->is_null()) return {std::nullopt};
  if (!value->is_number() || !(value->number() > 0 && value->number() <= kCentury))
    return Error(Code::kMalformed, "invalid " + name + ": expected a positive number of seconds");
  return {
      std::chrono::ceil<std::chrono::milliseconds>(std::chrono::duration<double>(value->number()))};
}

/// Returns a callback that passes on `value` or the error.
Done<> answer_with(Value value, const Done<Value>& done) {
  return [value = std::move(value), done](const Result<void>& result) {
    done(result.ok() ? Result<Value>(value) : result.error());
  };
}

/// Returns a callback for each of `count` steps. `done` gets the first error, or else the last
/// success.
Done<> after_all(std::size_t count, Done<> done) {
  return [left = std::make_shared<std::size_t>(count),
          done = std::move(done)](const Result<void>& step) {
    if (*left == 0) return;
    *left = step.ok() ? *left - 1 : 0;
    if (*left == 0) done(step);
  };
}

}  // namespace

void Commands::execute(const std::string& method, const Value& parameters,
                       const Done<Value>& done) {
  using Method = Result<void> (Commands::*)(const Value&, const Done<Value>&);
  static constexpr std::pair<std::string_view, Method> kMethods[] = {
      {"status", &Commands::status},
      {"invite", &Commands::invite},
      {"ticket", &Commands::issue_ticket},
      {"tickets", &Commands::list_tickets},
      {"cancel", &Commands::cancel_ticket},
      {"join", &Commands::join},
      {"found", &Commands::found},
      {"recover", &Commands::recover},
      {"shared_url", &Commands::shared_url},
      {"drop_copy", &Commands::drop_copy},
      {"wait", &Commands::wait},
      {"wait_received", &Commands::wait_received},
      {"rejected", &Commands::rejected},
      {"lost", &Commands::lost},
      {"export", &Commands::export_copy},
      {"publish", &Commands::publish},
      {"read", &Commands::read_feed},
      {"reset_feed", &Commands::reset_feed}};
  std::string names;
  for (const auto& [name, run] : kMethods) {
    names.append(names.empty() ? "" : ", ").append(name);
    if (name != method) continue;
    if (const Result<void> started = (this->*run)(parameters, done); !started.ok())
      done(started.error());
    return;
  }
  done(Error(Code::kMalformed, "unknown peer command " + encoding::write_json_short(method) +
                                   ": expected one of " + names));
}

Result<std::string> Commands::url_in(const Value& parameters) const {
  SYNCLINE_TRY_ASSIGN(canonical, bus::object_url(text_parameter(parameters, "url")));
  std::string url = resolve_self(canonical, peer_.context.self());
  SYNCLINE_TRY(owner_of(url));
  return url;
}

Result<Object*> Commands::object_in(const Value& parameters) const {
  SYNCLINE_TRY_ASSIGN(url, url_in(parameters));
  Object* const object = peer_.objects.find(url);
  if (object != nullptr && !object->ready())
    return Error(Code::kUnavailable, "storage", url + " cannot be read now: see the peer's log");
  if (object == nullptr || !object->membership().created()) return room::missing(url);
  return object;
}

Result<Object*> Commands::owned_object_in(const Value& parameters) const {
  SYNCLINE_TRY_ASSIGN(url, url_in(parameters));
  Result<Object*> object = object_in(parameters);
  if (object.ok() || owner_of(url).value() == peer_.context.self()) return object;
  return Error(Code::kDenied, "only an owner of " + url + " can change its members");
}

void Commands::retry_later(std::function<void()> retry) {
  const auto handle = pending_.emplace(pending_.end());
  *handle = peer_.context.executor.after(std::chrono::milliseconds(100),
                                         [this, handle, retry = std::move(retry)] {
                                           handle->release();
                                           pending_.erase(handle);
                                           retry();
                                         });
}

Result<void> Commands::status(const Value&, const Done<Value>& done) {
  done(describe_peer(peer_));
  return {};
}

// ---- members ----

Result<void> Commands::invite(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(object, owned_object_in(parameters));
  SYNCLINE_TRY_ASSIGN(member, parse_identity(text_parameter(parameters, "identity")));
  SYNCLINE_TRY_ASSIGN(role, role_parameter(parameters));
  // An invitation without a role takes no right away.
  const Role least = std::max(Role::kReader, object->membership().role_of(member));
  SYNCLINE_TRY(peer_.households.set_role(*object, member, role.value_or(least)));
  object->when_stored(answer_with({}, done));
  return {};
}

Result<void> Commands::issue_ticket(const Value& parameters, const Done<Value>& done) {
  return issue_when_connected(parameters, peer_.context.clock.now(), done);
}

Result<void> Commands::issue_when_connected(const Value& parameters, Duration started,
                                            const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(object, owned_object_in(parameters));
  SYNCLINE_TRY_ASSIGN(given, role_parameter(parameters));
  SYNCLINE_TRY_ASSIGN(lifetime, time_parameter(parameters, "expires_in"));
  const Role role = given.value_or(Role::kReader);
  const PublicKey& self = peer_.context.self();
  SYNCLINE_TRY(check_may_grant(object->url(), object->membership(), self, role));
  const auto is_connecting = [&](const ssb::Address& address) {
    return peer_.links.trusts(address.key, *object) &&
           (peer_.dialer.is_first_attempt(address) || peer_.links.awaits_hello(address.key));
  };
  if (peer_.context.clock.now() - started < tuning::kRelayPatience &&
      std::ranges::any_of(peer_.dialer.addresses(), is_connecting)) {
    retry_later([this, parameters, started, done] {
      if (const Result<void> issued = issue_when_connected(parameters, started, done); !issued.ok())
        done(issued.error());
    });
    return {};
  }
  Ticket ticket{.url = object->url(), .issuer = self, .addresses = peer_.addresses};
  for (const ssb::Address& address : peer_.dialer.addresses())
    if (peer_.links.is_relay(address.key) && peer_.links.offers(address.key, *object))
      ticket.relays.push_back(address);
  if (peer_.context.prefers_relays && ticket.relays.empty())
    return Error(Code::kConflict, "a page's ticket needs a relay that is online and stores " +
                                      object->url() + ": pass its address in `connect`");
  if (ticket.addresses.empty() && peer_.links.neighbours().empty())
    return Error(Code::kConflict,
                 "a ticket needs a way to this peer: start it with --gossip ADDRESS:PORT or --lan, "
                 "or connect it to a relay that is online");
  peer_.tickets.issue(
      std::move(ticket), role,
      peer_.context.clock.wall_ms() + lifetime.value_or(tuning::kTicketLifetime).count(),
      [done](const Result<std::string>& text) {
        done(text.ok() ? Result<Value>(*text) : text.error());
      });
  return {};
}

Result<void> Commands::list_tickets(const Value& parameters, const Done<Value>& done) {
  const bool all = text_parameter(parameters, "url").empty();
  SYNCLINE_TRY_ASSIGN(url, all ? Result<std::string>(std::string()) : url_in(parameters));
  done(peer_.tickets.list(url));
  return {};
}

Result<void> Commands::cancel_ticket(const Value& parameters, const Done<Value>& done) {
  peer_.tickets.cancel(clean_pasted(text_parameter(parameters, "ticket")), done);
  return {};
}

Result<void> Commands::join(const Value& parameters, const Done<Value>& done) {
  if (peer_.context.is_offline)
    return Error(Code::kConflict, "offline", "this peer was started offline, so it cannot join");
  const std::string text = clean_pasted(text_parameter(parameters, "ticket"));
  if (!text.starts_with(kTicketPrefix)) return join_pub(text, done);
  SYNCLINE_TRY_ASSIGN(ticket, decode_ticket(text));
  if (ticket.issuer == peer_.context.self())
    return Error(Code::kConflict, "this peer issued the ticket: run `join` on the invitee's peer");
  if (peer_.context.prefers_relays && !ticket.relays.empty()) ticket.addresses.clear();
  // Behind a forwarded port, the issuer does not know the address that reaches it.
  for (const ssb::Address& address : peer_.dialer.addresses())
    if (address.key == ticket.issuer && std::ranges::count(ticket.addresses, address) == 0)
      ticket.addresses.push_back(address);
  peer_.joiner.redeem(
      ticket, peer_.dialer.discovers(), [this, ticket, done](const Result<Joiner::Route>& route) {
        if (!route.ok()) return done(route.error());
        remember(ticket, *route);
        peer_.settings.save([this, url = ticket.url, done](const Result<void>& saved) {
          saved.ok() ? fetch_joined(url, answer_with(url, done)) : done(saved.error());
        });
      });
  return {};
}

void Commands::fetch_joined(const std::string& url, const Done<>& done) {
  peer_.fetcher.fetch(url, [this, url, done](const Result<void>& fetched) {
    if (!fetched.ok()) return done(fetched);
    // A former member has a copy already, and its room learns of the new grant once that is stored.
    Object& object = *peer_.objects.find(url);
    if (object.ready() && object.role() == Role::kNone)
      return done(Error(Code::kUnavailable, "the ticket was accepted, but its grant to " + url +
                                                " has not arrived; try again"));
    object.when_stored(done);
  });
}

void Commands::remember(const Ticket& ticket, const Joiner::Route& route) {
  Settings& settings = peer_.settings;
  settings.joined[ticket.url].insert(ticket.relays.begin(), ticket.relays.end());
  for (const ssb::Address& relay : ticket.relays) peer_.dialer.add(relay);
  if (!route) return void(peer_.address_book.add(ticket.addresses));
  std::erase_if(settings.owners, [&](const ssb::Address& old) { return old.key == route->key; });
  settings.owners.insert(*route);
  peer_.dialer.add(*route);
}

Result<void> Commands::found(const Value& parameters, const Done<Value>& done) {
  return peer_.recovery.found(parameters, done);
}

Result<void> Commands::recover(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(url, url_in(parameters));
  peer_.invitations.close(url);
  return peer_.recovery.recover(url, parameters, done);
}

// ---- this peer's copy ----

Result<void> Commands::shared_url(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(url, url_in(parameters));
  done(Value(url));
  return {};
}

Result<void> Commands::drop_copy(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY(check_parameter_names(parameters, {"url", "force"}));
  SYNCLINE_TRY_ASSIGN(object, object_in(parameters));
  SYNCLINE_TRY_ASSIGN(is_forced, flag_parameter(parameters, "force"));
  const std::string& url = object->url();
  if (object->membership().founder() == peer_.context.self())
    return Error(Code::kConflict, "owner",
                 "this peer has founded " + url + ", so it can only delete it for all members");
  if (peer_.objects.relays(object->membership().founder()))
    return Error(Code::kConflict, "this peer relays " + url + ", and would fetch it again");
  if (object->membership().is_child() && object->role() == Role::kOwner)
    return Error(Code::kConflict, "household",
                 "an owner of " + object->members_url() +
                     " keeps all its objects; `recover --delete` deletes one for all members");
  SYNCLINE_TRY(peer_.households.check_has_no_children(*object));
  if (is_forced) {
    discard_copy(*object, true, answer_with({}, done));
    return {};
  }
  SYNCLINE_TRY(check_all_sent(*object));
  peer_.copy_check.verify(*object, [this, object = object, done](const Result<void>& verified) {
    verified.ok() ? discard_copy(*object, false, answer_with({}, done)) : done(verified.error());
  });
  return {};
}

Result<void> Commands::check_all_sent(const Object& object) const {
  if (peer_.receipts.count_unsent(object) == 0 && object.undone_edits() == 0) return {};
  return Error(Code::kConflict, "unsent_edits",
               object.url() +
                   " has changes that are only on this peer: wait until they are sent, "
                   "or use `force` to lose them");
}

void Commands::discard_copy(Object& object, bool is_forced, const Done<>& done) {
  const Done<> dropped = [this, &object, done](const Result<void>& result) {
    if (result.ok()) peer_.files.forget_all(object.id());
    done(result);
  };
  const Done<> discard = [this, &object, is_forced, dropped](const Result<void>& stored) {
    // A client may have written meanwhile.
    const Result<void> allowed = stored.ok() && !is_forced ? check_all_sent(object) : stored;
    allowed.ok() ? object.discard(room::ReplicaEnd::kDeleted, dropped) : dropped(allowed);
  };
  peer_.invitations.ignore(object.url(), [&object, discard](const Result<void>& saved) {
    saved.ok() ? object.when_stored(discard) : discard(saved);
  });
}

// ---- this peer's edits ----

Result<void> Commands::wait(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(object, object_in(parameters));
  SYNCLINE_TRY_ASSIGN(timeout, time_parameter(parameters, "timeout"));
  const std::vector<Object*> objects = peer_.households.with_children(*object);
  const Done<> step = after_all(objects.size(), answer_with({}, done));
  for (Object* each : objects) {
    const auto explain = [this, each, is_child = each != object, step](const Result<void>& sent) {
      if (sent.ok() || (is_child && each->membership().erased())) return step({});
      step(sent.error().code() == Code::kTimeout ? explain_unsent(*each, sent.error())
                                                 : sent.error());
    };
    peer_.receipts.when_sent(*each, timeout ? Duration(*timeout) : tuning::kReceiptTimeout,
                             explain);
  }
  return {};
}

Error Commands::explain_unsent(const Object& object, const Error& timeout) const {
  if (const auto fault = peer_.full_relays.fault_of(object))
    return {Code::kTimeout, "changes of " + object.url() + " are not sent: " + *fault};
  for (const ssb::Address& address : peer_.dialer.addresses())
    if (const std::string fault = peer_.dialer.fault_of(address);
        !fault.empty() && peer_.links.trusts(address.key, object))
      return {Code::kTimeout,
              timeout.message() + "; cannot connect to " + address.endpoint() + ": " + fault};
  return timeout;
}

Result<void> Commands::wait_received(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY(check_parameter_names(parameters, {"url", "timeout"}));
  SYNCLINE_TRY_ASSIGN(url, url_in(parameters));
  SYNCLINE_TRY_ASSIGN(timeout, time_parameter(parameters, "timeout"));
  if (!peer_.fetcher.is_here(url) && owner_of(url).value() != peer_.context.self()) {
    peer_.fetcher.fetch(url, [this, parameters, done](const Result<void>& fetched) {
      fetched.ok() ? execute("wait_received", parameters, done) : done(fetched.error());
    });
    return {};
  }
  SYNCLINE_TRY_ASSIGN(object, object_in(parameters));
  const auto store = [this, object = object, done](const Result<void>& synced) {
    if (object->ready() && object->role() == Role::kNone)
      return done(Error(Code::kDenied, "this peer is not a member of " + object->url()));
    if (!synced.ok()) return done(synced.error());
    if (const auto fault = peer_.full_relays.fault_of(*object))
      return done(Error(Code::kUnavailable, "not_synced",
                        "changes of " + object->url() + " may be missing: " + *fault));
    const std::vector<Object*> objects = peer_.households.with_children(*object);
    const Done<> step = after_all(objects.size(), answer_with({}, done));
    for (Object* each : objects) each->when_stored(step);
  };
  peer_.sync_check.start(
      *object,
      {.limit = timeout ? Duration(*timeout) : tuning::kReceiptTimeout, .needs_source = true},
      store);
  return {};
}

Result<void> Commands::rejected(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(object, object_in(parameters));
  const std::string action = text_parameter(parameters, "action");
  if (!action.empty() && action != "resume" && action != "drop")
    return Error(Code::kMalformed, "invalid action " + encoding::write_json_short(action) +
                                       ": expected resume or drop");
  // No other peer takes the new files of a member that can no longer write.
  if (action == "drop" && object->role() < Role::kWriter) peer_.receipts.waive(*object);
  if (count_undone_entries(*object, peer_.context.self()) == 0) {
    done(Value::array());
    return {};
  }
  object->with_payloads([this, object, action, parameters, done] {
    // The next commit decides whether these entries are kept or rejected.
    if (!object->ledger().retracted().empty())
      return object->when_stored([this, parameters, done](const Result<void>& stored) {
        stored.ok() ? execute("rejected", parameters, done) : done(stored.error());
      });
    UndoneEdits edits = read_undone_edits(*object, peer_.context);
    Value changes = Value::array();
    for (const syncline::Change& change : edits.changes)
      changes.items().push_back(to_value(change));
    if (action.empty()) return done(std::move(changes));
    const Result<void> replaced =
        object->replace_undone(action == "resume" ? std::move(edits.update) : Bytes());
    replaced.ok() ? object->when_stored(answer_with(std::move(changes), done))
                  : done(replaced.error());
  });
  return {};
}

Result<void> Commands::lost(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(object, object_in(parameters));
  done(object->lost_edits().list());
  return {};
}

Result<void> Commands::export_copy(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(object, object_in(parameters));
  if (object->role() == Role::kNone && !object->membership().is_former(peer_.context.self()))
    return room::missing(object->url());
  object->with_payloads([this, object, done] {
    done(Value(Value::Binary(read_undone_edits(*object, peer_.context).state)));
  });
  return {};
}

// ---- classic feeds ----

Result<void> Commands::join_pub(const std::string& text, const Done<Value>& done) {
  const Result<ssb::Invite> invite = ssb::parse_invite(text);
  if (!invite.ok())
    return Error(Code::kMalformed,
                 "invalid ticket: expected syncline:... or a Scuttlebutt pub "
                 "invite, HOST:PORT:@KEY.ed25519~SEED");
  const auto handle = pending_.emplace(pending_.end());
  *handle = peer_.classic.accept_invite(
      *invite, [this, handle, pub = invite->pub, done](const Result<void>& accepted) {
        handle->release();
        pending_.erase(handle);
        if (!accepted.ok()) return done(accepted.error());
        peer_.settings.pubs.insert(pub);
        peer_.dialer.add_pub(pub);
        peer_.carrier.start();
        peer_.settings.save(answer_with(pub.to_string(), done));
      });
  return {};
}

Result<void> Commands::publish(const Value& parameters, const Done<Value>& done) {
  publish_when_current(parameters, peer_.context.clock.now(), done);
  return {};
}

void Commands::publish_when_current(const Value& content, Duration started,
                                    const Done<Value>& done) {
  using State = OwnFeed::State;
  const State state = peer_.dialer.pubs().empty() ? State::kCurrent : peer_.own_feed.state();
  const Duration waited = peer_.context.clock.now() - started;
  if (state == State::kForked)
    return done(
        Error(Code::kConflict, "forked", "this peer's feed has forked: see `syncline peers`"));
  if (state == State::kCurrent || (state == State::kOffline && waited >= 2 * tuning::kOwnFeedQuiet))
    return peer_.classic.feeds().publish(content, [done](const Result<ssb::Message>& message) {
      done(message.ok() ? Result<Value>(message->id) : message.error());
    });
  if (waited >= 2 * tuning::kPubPatience)
    return done(Error(Code::kUnavailable, "a pub may have newer messages of this feed; try again"));
  retry_later([this, content, started, done] { publish_when_current(content, started, done); });
}

Result<void> Commands::reset_feed(const Value&, const Done<Value>& done) {
  peer_.carrier.reset_feed(answer_with({}, done));
  return {};
}

Result<void> Commands::read_feed(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY_ASSIGN(feed, ssb::parse_feed_id(text_parameter(parameters, "feed")));
  ssb::Feeds& feeds = peer_.classic.feeds();
  feeds.follow(feed);
  const Sequence held = feeds.sequence(feed);
  Sequence last = 0;
  if (const Value* after = parameters.find("after"); after && after->is_number())
    last = after->number() > 0
               ? static_cast<Sequence>(std::min(after->number(), static_cast<double>(held)))
               : 0;
  Value::Array messages;
  while (last < held && messages.size() < tuning::kFeedPage)
    messages.push_back(feeds.message(feed, ++last).value);
  done(Value(std::move(messages)));
  return {};
}

}  // namespace syncline::peer
