#include "peer/recovery/sync_check.hpp"

#include <utility>

namespace syncline::peer {
namespace {

constexpr Duration kSyncPollPeriod = std::chrono::milliseconds(50);

}  // namespace

SyncCheck::SyncCheck(Context& context, Network network, const Object& object,
                     std::set<PublicKey> excluded, Done<> done)
    : context_(context),
      network_(network),
      object_(object),
      excluded_(std::move(excluded)),
      done_(std::move(done)),
      started_(context.clock.now()),
      progressed_at_(started_),
      timer_(context.executor.after({}, [this] { poll(); })) {}

void SyncCheck::ask(const PublicKey& key) {
  ssb::Connection* const connection = network_.node.find(key);
  if (connection == nullptr) return;
  network_.links.send(key, Ask{object_.id()});
  asked_[key].barrier = connection->call("whoami", {}, [this, key](const Result<Value>& answer) {
    answer.ok() ? asked_.at(key).barrier.reset() : void(asked_.erase(PublicKey(key)));
  });
}

void SyncCheck::receive(const PublicKey& neighbour, const Have& have) {
  const auto found = asked_.find(neighbour);
  if (found == asked_.end() || !have.complete || have.url != object_.url()) return;
  found->second.expected = {have.tips.begin(), have.tips.end()};
  found->second.expected.insert(have.controls.begin(), have.controls.end());
}

std::optional<ssb::Address> SyncCheck::absent_relay() const {
  const Membership& membership = object_.membership();
  // A writer keeps the edits that it has by itself.
  for (const ssb::Address& address : network_.dialer.addresses())
    if (network_.links.trusts(address.key, object_) && !asked_.contains(address.key) &&
        network_.node.find(address.key) == nullptr && !excluded_.contains(address.key) &&
        membership.role_of(address.key) == Role::kNone && !membership.is_former(address.key))
      return address;
  return std::nullopt;
}

void SyncCheck::poll() {
  const Links& links = network_.links;
  const Duration now = context_.clock.now();
  std::erase_if(asked_, [&](const auto& one) { return !links.is_open(one.first); });
  for (const PublicKey& key : links.neighbours())
    if (links.may_hold(key, object_) && !excluded_.contains(key) && !asked_.contains(key)) ask(key);
  bool waits = !object_.ready() || (!asked_.empty() && !object_.ledger().missing().empty());
  std::uint64_t bytes = 0;
  for (auto& [key, neighbour] : asked_) {
    std::erase_if(neighbour.expected, [&](const Hash& one) { return object_.ledger().knows(one); });
    waits = waits || neighbour.barrier || !neighbour.expected.empty();
    bytes += links.bytes_received(key);
  }
  for (const ssb::Connection* connection : network_.node.connections())
    waits = waits || links.awaits_hello(connection->peer());
  if (bytes < bytes_received_ || bytes >= bytes_received_ + tuning::kFetchProgressBytes) {
    bytes_received_ = bytes;
    progressed_at_ = now;
  }
  const std::optional<ssb::Address> absent = absent_relay();
  if (!waits && !absent) return done_({});
  if (waits ? now - progressed_at_ < tuning::kFetchStall
            : now - started_ < tuning::kRelayPatience) {
    timer_ = context_.executor.after(kSyncPollPeriod, [this] { poll(); });
    return;
  }
  done_(Error(
      Code::kUnavailable, "not_synced",
      (waits ? "a peer has not sent all changes of " + object_.url()
             : absent->endpoint() + " is out of reach, and may have changes of " + object_.url()) +
          "; try again, or use `force` to drop those that the removed members made"));
}

}  // namespace syncline::peer
