// The bus: routes messages between addresses. A hub has one for each thread (shard). Every message
// passes the gate of the address it goes to; an address without a gate takes nothing (default
// deny). Transports end in sessions, which are addresses like others.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "bus/gateway.hpp"
#include "bus/message.hpp"
#include "bus/monitor.hpp"
#include "syncline/handle.hpp"

namespace syncline::bus {

/// Decides, before an address sees it, whether a message may pass.
class Gate {
 public:
  virtual ~Gate() = default;
  /// The error is what the sender is answered (its reason and message).
  virtual Result<void> pass(const Message& message) const = 0;
  /// Which rule refused `message`, where one did: goes into the answer.
  virtual std::string rule(const Message&) const { return {}; }
};

/// Sees every message that has one recipient, before it is routed.
class Interceptor {
 public:
  virtual ~Interceptor() = default;
  /// Returns the object that the canonical `url` is an alias of, or else `url`.
  virtual Address unalias(Address url) const = 0;
  /// May change `message`. Returns true if it has taken the message, which then is not routed.
  virtual bool intercept(Message& message) = 0;
};

/// Charges for a message that the interceptor has let pass. An error is the answer to the message.
using Meter = std::function<Result<void>(const Message& message, std::uint64_t bytes)>;

/// The shard of an object on a hub with so many shards.
inline std::size_t shard_of_object(const Address& url, std::size_t shards) {
  return std::hash<Address>{}(url) % shards;
}

/// A message has about 400 bytes, so each hop passes it by reference.
using Receiver = std::function<void(Message&&)>;
/// Takes a message that has several recipients, without copying it.
using SharedReceiver = std::function<void(const Message&)>;

/// Identity. REQUIRES: outlives its handles. Thread: one executor. Delivery is run-to-completion:
/// messages sent while one is being delivered wait their turn, so order per sender and address is
/// kept and no receiver is entered twice.
class Bus {
 public:
  using Router = std::function<void(std::size_t shard, Message&&)>;

  /// The bus of shard number `shard` of `shards`.
  explicit Bus(std::size_t shard = 0, std::size_t shards = 1) : shard_(shard), shards_(shards) {}

  std::size_t shard() const { return shard_; }
  std::size_t shards() const { return shards_; }
  /// The shard that `address` belongs to. For an object that is the hash of its URL, for "KIND:N"
  /// it is N, each modulo shards(). Other addresses belong to shard 0.
  std::size_t shard_of(const Address& address) const;
  /// An address "KIND:N" of this shard, different for each `number`.
  Address local_address(std::string_view kind, std::uint64_t number) const;
  /// Sets who takes the messages for other shards. A message with `recipients` is passed once for
  /// each shard that has some of them. Without a router they are dropped.
  void set_router(Router router) { router_ = std::move(router); }
  /// Null outside a cluster.
  void set_gateway(Gateway* gateway) { gateway_ = gateway; }
  const Gateway* gateway() const { return gateway_; }

  /// Takes messages for `address` through `gate` until the handle ends. REQUIRES: the address is
  /// free; the gate outlives the handle. Messages with `recipients` go to `shared`; without one,
  /// `receiver` gets a copy that is addressed to it alone.
  Handle attach(Address address, const Gate& gate, Receiver receiver, SharedReceiver shared = {});

  bool attached(const Address& address) const;

  /// Who gets requests for addresses that nobody attached: the room table, which loads the object,
  /// attaches its room and sends the message again. Without one they are answered kNotFound. An
  /// update never reaches it (its sender is no longer subscribed): kUnavailable "unsubscribed".
  void set_resolver(Receiver resolver);

  /// Null removes it.
  void set_interceptor(Interceptor* interceptor) { interceptor_ = interceptor; }
  /// Null removes it.
  void set_monitor(Monitor* monitor) { monitor_ = monitor; }
  /// Gets each message with `unpaid_bytes` once.
  void set_meter(Meter meter) { meter_ = std::move(meter); }
  /// The address that replies to a request for the canonical `url` come from.
  Address unalias(Address url) const {
    return interceptor_ != nullptr ? interceptor_->unalias(std::move(url)) : url;
  }

  /// Routes a message. What a gate refuses is answered to `from` (Refused, or UpdateRefused for
  /// updates), with the request id, 0 for presence and events; replies to addresses that are gone
  /// are dropped.
  void send(Message message);
  /// Answers `message` with `error`, as if a gate had refused it.
  void refuse(const Message& message, const Error& error, std::string rule = {});

  /// Queues the messages for this shard's objects until release_object_messages().
  void hold_object_messages() { holding_ = true; }
  void release_object_messages();

 private:
  void deliver(Message&& message);
  void deliver_to_each(Message&& message);
  /// Passes `message` on for the recipients of other shards, and removes them from it.
  void route_recipients(Message& message);

  struct Attached {
    const Gate* gate;
    Receiver receiver;
    SharedReceiver shared;
  };
  std::unordered_map<Address, std::shared_ptr<const Attached>> attached_;
  Gateway* gateway_ = nullptr;
  std::shared_ptr<Receiver> resolver_;
  std::size_t shard_;
  std::size_t shards_;
  Router router_;
  Interceptor* interceptor_ = nullptr;
  Monitor* monitor_ = nullptr;
  Meter meter_;
  std::deque<Message> queue_;
  std::vector<Message> held_;
  bool holding_ = false;
  bool delivering_ = false;
};

}  // namespace syncline::bus
