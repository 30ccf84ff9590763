// Routing, run to completion: what is sent while a message is being delivered waits in the queue,
// so a receiver sees one message at a time and order per sender and address is kept.
#include "bus/bus.hpp"

#include <algorithm>
#include <charconv>
#include <type_traits>
#include <utility>

#include "bus/address.hpp"

namespace syncline::bus {
namespace {

template <typename M, typename... Kinds>
constexpr bool is_one_of = (std::is_same_v<M, Kinds> || ...);

/// Asks an address to do something, with a reply to come.
bool is_request(const Body& body) {
  return std::visit(
      [](const auto& message) {
        using M = std::decay_t<decltype(message)>;
        if constexpr (ObjectRequest<M> || is_one_of<M, Hello, List, WatchList>) {
          return true;
        } else if constexpr (is_one_of<M, Unsubscribe, Event, HandleActions, Unknown>) {
          return message.request != 0;
        } else {
          return false;
        }
      },
      body);
}

/// Whether the sender hears when it is refused. Replies and fan-out are not: an answer to an answer
/// would go round in circles.
bool wants_answer(const Body& body) {
  return is_request(body) || std::holds_alternative<Update>(body) ||
         std::holds_alternative<Presence>(body) || std::holds_alternative<Event>(body);
}

Error nobody_at(const Message& message) {
  if (std::holds_alternative<Update>(message.body))
    return {Code::kUnavailable, "unsubscribed",
            "this session is not subscribed to " + message.to + ": subscribe again"};
  return {Code::kNotFound, "no recipient at " + message.to};
}

}  // namespace

Handle Bus::attach(Address address, const Gate& gate, Receiver receiver, SharedReceiver shared) {
  auto attached =
      std::make_shared<const Attached>(Attached{&gate, std::move(receiver), std::move(shared)});
  const bool added = attached_.emplace(address, std::move(attached)).second;
  SYNCLINE_CHECK(added, "an address is attached to the bus twice");
  return Handle([this, address = std::move(address)] { attached_.erase(address); });
}

bool Bus::attached(const Address& address) const { return attached_.contains(address); }

void Bus::set_resolver(Receiver resolver) {
  resolver_ = resolver ? std::make_shared<Receiver>(std::move(resolver)) : nullptr;
}

std::size_t Bus::shard_of(const Address& address) const {
  if (shards_ == 1 || is_remote(address)) return shard_;
  if (is_object(address)) return shard_of_object(address, shards_);
  std::size_t number = 0;
  std::from_chars(address.data() + (address.find(':') + 1), address.data() + address.size(),
                  number);
  return number % shards_;
}

Address Bus::local_address(std::string_view kind, std::uint64_t number) const {
  return std::string(kind) + ':' + std::to_string(number * shards_ + shard_);
}

void Bus::release_object_messages() {
  holding_ = false;
  for (Message& message : std::exchange(held_, {})) send(std::move(message));
}

void Bus::send(Message message) {
  if (delivering_) return queue_.push_back(std::move(message));
  delivering_ = true;
  deliver(std::move(message));
  // Adding to a deque leaves its first element in place.
  for (; !queue_.empty(); queue_.pop_front()) deliver(std::move(queue_.front()));
  delivering_ = false;
}

void Bus::deliver(Message&& message) {
  if (!message.recipients.empty()) return deliver_to_each(std::move(message));
  const RequestId request = monitor_ != nullptr ? request_of(message.body) : 0;
  if (request >= Monitor::kFirstNumber) monitor_->routing(message);
  if (interceptor_ != nullptr && interceptor_->intercept(message)) return;
  if (const std::uint64_t bytes = std::exchange(message.unpaid_bytes, 0); bytes > 0 && meter_)
    if (const Result<void> paid = meter_(message, bytes); !paid.ok())
      return refuse(message, paid.error());
  if (holding_ && is_object(message.to) && shard_of(message.to) == shard_)
    return held_.push_back(std::move(message));
  if (gateway_ != nullptr && shard_of(message.to) == shard_ && gateway_->take(message)) return;
  if (monitor_ != nullptr && is_request(message.body) &&
      (is_object(message.to) || message.to == kRooms) && shard_of(message.to) == shard_)
    monitor_->delivering(message);
  const auto found = attached_.find(message.to);
  if (found == attached_.end()) {
    if (const std::size_t shard = shard_of(message.to); shard != shard_) {
      if (router_) router_(shard, std::move(message));
      return;
    }
    // The copy keeps the resolver alive when it replaces itself.
    if (const auto resolver = resolver_; resolver && is_request(message.body)) {
      (*resolver)(std::move(message));
    } else {
      refuse(message, nobody_at(message), {});
    }
    return;
  }
  if (Result<void> passed = found->second->gate->pass(message); !passed.ok()) {
    refuse(message, passed.error(), found->second->gate->rule(message));
    return;
  }
  // The copy keeps the receiver alive when it detaches itself.
  const std::shared_ptr<const Attached> attached = found->second;
  attached->receiver(std::move(message));
}

void Bus::route_recipients(Message& message) {
  std::vector<std::vector<Address>> by_shard(shards_);
  for (Address& recipient : std::exchange(message.recipients, {}))
    by_shard[shard_of(recipient)].push_back(std::move(recipient));
  for (std::size_t shard = 0; shard < shards_; ++shard) {
    if (shard == shard_ || by_shard[shard].empty() || !router_) continue;
    Message copy = message;
    copy.recipients = std::move(by_shard[shard]);
    router_(shard, std::move(copy));
  }
  message.recipients = std::move(by_shard[shard_]);
}

void Bus::deliver_to_each(Message&& message) {
  if (gateway_ != nullptr) gateway_->take_recipients(message);
  const auto crosses = [this](const Address& address) { return shard_of(address) != shard_; };
  if (message.recipients.size() == 1 && crosses(message.recipients.front()) && router_) {
    const std::size_t shard = shard_of(message.recipients.front());
    return router_(shard, std::move(message));
  }
  if (shards_ > 1 && std::ranges::any_of(message.recipients, crosses)) route_recipients(message);
  for (const Address& recipient : std::exchange(message.recipients, {})) {
    const auto found = attached_.find(recipient);
    if (found == attached_.end()) continue;
    message.to = recipient;
    const std::shared_ptr<const Attached> attached = found->second;
    if (!attached->gate->pass(message).ok()) continue;
    attached->shared ? attached->shared(message) : attached->receiver(Message(message));
  }
}

void Bus::refuse(const Message& message, const Error& error, std::string rule) {
  if (!wants_answer(message.body)) return;
  Message answer{
      .from = message.to, .to = message.from, .identity = {}, .plain = false, .body = {}};
  if (const Update* update = std::get_if<Update>(&message.body)) {
    answer.body = UpdateRefused{.channel = update->channel,
                                .sequence = update->sequence,
                                .code = error.code(),
                                .reason = std::string(error.reason()),
                                .message = error.message(),
                                .rule = std::move(rule)};
  } else {
    answer.body = Refused{.request = request_of(message.body),
                          .code = error.code(),
                          .reason = std::string(error.reason()),
                          .message = error.message(),
                          .rule = std::move(rule)};
  }
  send(std::move(answer));
}

}  // namespace syncline::bus
