#include "host/authorizer.hpp"

#include <algorithm>

#include "bus/address.hpp"
#include "bus/grants.hpp"
#include "room/gate.hpp"

namespace syncline::host {
namespace {

using access::Role;

/// A canonical URL has no wildcard, so as a glob it matches only itself.
std::shared_ptr<const access::Token> with_grant(access::Token token, const std::string& url,
                                                Role role) {
  token.grants.push_back({url, role});
  return std::make_shared<const access::Token>(std::move(token));
}

bool opens_subscription(const bus::Body& body) {
  const auto* const subscribe = std::get_if<bus::Subscribe>(&body);
  return subscribe != nullptr ? subscribe->live : std::holds_alternative<bus::Create>(body);
}

}  // namespace

Authorizer::~Authorizer() {
  if (installed_) bus_.set_interceptor(nullptr);
}

void Authorizer::configure(std::optional<AuthorizationSettings> settings,
                           transport::HttpClient* http, webhook::HmacSha256 hmac) {
  backend_.configure(std::move(settings), http, hmac);
  if (enabled() && !std::exchange(installed_, true)) bus_.set_interceptor(this);
}

bool Authorizer::intercept(bus::Message& message) {
  if (subdocuments_.take_release() || !message.token || !bus::is_object(message.to) ||
      bus::is_remote(message.from) || bus_.shard_of(message.from) != bus_.shard())
    return false;
  return authorize(message) || subdocuments_.hold(message);
}

bool Authorizer::authorize(bus::Message& message) {
  if (access::role_on(message.token.get(), message.to) != Role::kNone) return false;
  const Key key{message.from, message.to};
  if (const auto waiting = held_.find(key); waiting != held_.end()) {
    waiting->second.push_back(std::move(message));
    return true;
  }
  if (const auto found = subscriptions_.find(key); found != subscriptions_.end()) {
    pass_subscribed(key, found->second, message);
    return false;
  }
  if (bus::request_of(message.body) == 0) {
    // Its subscription has ended. The client sends the update again after its next one.
    if (std::holds_alternative<bus::Update>(message.body))
      bus_.refuse(message, room::unsubscribed(message.to));
    return true;
  }
  if (std::holds_alternative<bus::Unsubscribe>(message.body)) return false;
  if (const Answer* const answer = backend_.find({message.identity, message.to}))
    return !apply(*answer, message);
  hold(key, std::move(message));
  return true;
}

void Authorizer::hold(const Key& key, bus::Message message) {
  backend_.ask({message.identity, message.to}, [this, key](const Answer& answer) {
    // The rooms' replies may cause more messages, which must stay behind these.
    while (!held_.at(key).empty()) {
      for (bus::Message& waiting : std::exchange(held_.at(key), {}))
        if (apply(answer, waiting)) bus_.send(std::move(waiting));
    }
    held_.erase(key);
  });
  held_[key].push_back(std::move(message));
}

bool Authorizer::apply(const Answer& answer, bus::Message& message) {
  if (!answer.role.ok()) {
    bus_.refuse(message, answer.role.error());
    return false;
  }
  if (*answer.role == Role::kNone) {
    bus_.refuse(message, room::seen(message).error(), room::rule_of_unseen(message));
    return false;
  }
  const Key key{message.from, message.to};
  const SharedToken own = message.token;
  message.token = with_grant(*own, message.to, *answer.role);
  if (std::holds_alternative<bus::Unsubscribe>(message.body)) subscriptions_.erase(key);
  if (!opens_subscription(message.body)) return true;
  subscriptions_.insert_or_assign(
      key, Subscription{message.identity, message.plain, *answer.role, own, message.token});
  schedule_check(key, answer.expires);
  return true;
}

void Authorizer::pass_subscribed(const Key& key, Subscription& subscription,
                                 bus::Message& message) {
  if (message.token != subscription.own) {
    subscription.own = message.token;
    subscription.extended = with_grant(*message.token, message.to, subscription.role);
  }
  message.token = subscription.extended;
  if (std::holds_alternative<bus::Unsubscribe>(message.body)) subscriptions_.erase(key);
}

void Authorizer::schedule_check(const Key& key, Duration at) {
  const Duration wait = std::max(at - clock_.now(), tuning::kAuthorizationFailureCache);
  subscriptions_.at(key).timer = executor_.after(wait, [this, key] {
    if (!bus_.attached(key.first)) return void(subscriptions_.erase(key));
    backend_.ask({subscriptions_.at(key).identity, key.second},
                 [this, key](const Answer& answer) { checked(key, answer); });
  });
}

void Authorizer::checked(const Key& key, const Answer& answer) {
  const auto found = subscriptions_.find(key);
  if (found == subscriptions_.end()) return;
  Subscription& subscription = found->second;
  const auto& [session, url] = key;
  bus::Message to_room{.from = session,
                       .to = url,
                       .identity = subscription.identity,
                       .token = subscription.extended,
                       .plain = subscription.plain,
                       .body = bus::Unsubscribe{}};
  if (!answer.role.ok() || *answer.role == Role::kNone) {
    const char* const denial = subscription.plain ? "denied" : bus::kNoGrant;
    subscriptions_.erase(found);
    bus_.send(std::move(to_room));
    // After a failure the client subscribes again, and keeps its unsent edits.
    const Error why = answer.role.ok() ? Error(Code::kDenied, denial, "") : answer.role.error();
    return bus_.send(
        {.from = url,
         .to = session,
         .body = bus::Unsubscribed{.code = why.code(), .reason = std::string(why.reason())}});
  }
  schedule_check(key, answer.expires);
  if (std::exchange(subscription.role, *answer.role) == *answer.role) return;
  to_room.token = subscription.extended = with_grant(*subscription.own, url, *answer.role);
  to_room.body = bus::Hello{};
  bus_.send(std::move(to_room));
}

}  // namespace syncline::host
