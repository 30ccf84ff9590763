// Authorizer: gives messages the role that the application's backend grants on their object.
//
// It sees the messages of one thread's sessions and REST calls. If a sender's token has no grant
// for the object, it holds the message, asks the backend, and passes the message on with a token
// that has one more grant. So rooms, here or on another hub, check it like any other.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "bus/bus.hpp"
#include "host/authorization_backend.hpp"
#include "host/subdocument_grants.hpp"

namespace syncline::host {

/// Idle until it is configured. Identity. Thread: the executor of its bus.
class Authorizer final : private bus::Interceptor {
 public:
  /// The references must outlive it.
  Authorizer(Executor& executor, const Clock& clock, Random& random, bus::Bus& bus,
             AuthorizationBackend::AskFirstThread ask_first)
      : executor_(executor),
        clock_(clock),
        bus_(bus),
        backend_(executor, clock, random, std::move(ask_first)) {}
  ~Authorizer() override;
  Authorizer(const Authorizer&) = delete;
  Authorizer& operator=(const Authorizer&) = delete;

  /// See AuthorizationBackend::configure(). Subscriptions follow at their next check. REQUIRES:
  /// with settings, the bus has no other interceptor.
  void configure(std::optional<AuthorizationSettings> settings, transport::HttpClient* http,
                 webhook::HmacSha256 hmac);
  bool enabled() const { return backend_.enabled(); }
  AuthorizationBackend& backend() { return backend_; }

 private:
  using SharedToken = std::shared_ptr<const access::Token>;
  using Answer = AuthorizationBackend::Answer;
  /// A sender's address, and an object's URL.
  using Key = std::pair<bus::Address, std::string>;

  /// A subscription that rests on the backend's answer, which is checked again when it expires.
  struct Subscription {
    std::string identity;
    bool plain = false;
    access::Role role = access::Role::kNone;
    /// The sender's own token, and the same with the role.
    SharedToken own;
    SharedToken extended;
    Handle timer = {};
  };

  bus::Address unalias(bus::Address url) const override { return url; }
  bool intercept(bus::Message& message) override;
  /// Returns true if it has taken the message.
  bool authorize(bus::Message& message);
  /// Returns false if the message was rejected.
  bool apply(const Answer& answer, bus::Message& message);
  void hold(const Key& key, bus::Message message);
  void pass_subscribed(const Key& key, Subscription& subscription, bus::Message& message);
  void schedule_check(const Key& key, Duration at);
  void checked(const Key& key, const Answer& answer);

  Executor& executor_;
  const Clock& clock_;
  bus::Bus& bus_;
  AuthorizationBackend backend_;
  SubdocumentGrants subdocuments_{bus_, backend_};
  bool installed_ = false;
  /// Messages that wait for the backend, in their order.
  std::map<Key, std::vector<bus::Message>> held_;
  std::map<Key, Subscription> subscriptions_;
};

}  // namespace syncline::host
