#include "peer/gossip/sync_check.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {
namespace {

constexpr Duration kSyncPollPeriod = std::chrono::milliseconds(50);

}  // namespace

SyncCheck::SyncCheck(Context& context, const Objects& objects, const ChildIntake& children,
                     Network network)
    : context_(context), objects_(objects), children_(children), network_(network) {
  network.links.watch({.on_message = [this](const PublicKey& neighbour, const Message& message) {
    for (Check& check : checks_) receive(check, neighbour, message);
  }});
}

void SyncCheck::start(const Object& object, SyncOptions options, Done<> done) {
  network_.dialer.retry_failed();
  poll_after(checks_.insert(checks_.end(),
                            {object, std::move(options), std::move(done), context_.clock.now()}),
             {});
}

void SyncCheck::ask(Checks::iterator check, const PublicKey& key) {
  ssb::Connection* const connection = network_.node.find(key);
  if (connection == nullptr) return;
  // The answer to an empty list is a Have for each object that the neighbour offers.
  const Object& object = check->object;
  network_.links.send(key, object.membership().is_household() ? Message(List{}) : Ask{object.id()});
  check->asked[key].barrier =
      connection->call("whoami", {}, [this, check, key](const Result<Value>& answer) {
        if (answer.ok()) poll_after(check, {});
        answer.ok() ? check->asked.at(key).barrier.reset()
                    : void(check->asked.erase(PublicKey(key)));
      });
}

void SyncCheck::receive(Check& check, const PublicKey& neighbour, const Message& message) {
  const auto asked = check.asked.find(neighbour);
  if (asked == check.asked.end()) return;
  std::map<std::string, Expected>& expected = asked->second.expected;
  if (const auto* entries = std::get_if<Entries>(&message)) {
    if (const auto found = expected.find(entries->url); found != expected.end())
      found->second.is_answered = true;
  } else if (const auto* have = std::get_if<Have>(&message); have != nullptr && have->complete) {
    const Object& object = check.object;
    const bool is_covered = have->url == object.url() || (object.membership().is_household() &&
                                                          is_under(have->url, object.url()));
    if (!is_covered || expected.size() >= tuning::kItemsMax) return;
    Expected& announced = expected[have->url] = {{have->tips.begin(), have->tips.end()}};
    announced.hashes.insert(have->controls.begin(), have->controls.end());
  }
}

bool SyncCheck::awaits_entries(Check& check) const {
  const auto is_complete = [this](auto& announced) {
    auto& [url, expected] = announced;
    const Object* const object = objects_.find(url);
    if (object != nullptr && !object->ready()) return false;
    if (object == nullptr || !object->membership().created())
      return expected.is_answered || !children_.accepts(url);
    std::erase_if(expected.hashes, [&](const Hash& one) { return object->ledger().knows(one); });
    return object->membership().deleted() ||
           (expected.hashes.empty() && object->ledger().missing().empty());
  };
  bool waits = !check.object.ready();
  for (auto& [key, neighbour] : check.asked) {
    for (auto one = neighbour.expected.begin(); one != neighbour.expected.end();)
      one = is_complete(*one) ? neighbour.expected.erase(one) : std::next(one);
    waits = waits || neighbour.barrier || !neighbour.expected.empty();
  }
  return waits ||
         std::ranges::any_of(network_.node.connections(), [&](const ssb::Connection* connection) {
           return network_.links.awaits_hello(connection->peer()) &&
                  !check.options.excluded.contains(connection->peer());
         });
}

std::vector<ssb::Address> SyncCheck::absent_relays(const Check& check) const {
  const Membership& membership = check.object.membership();
  std::vector<ssb::Address> absent = network_.dialer.addresses();
  // A writer keeps the edits that it has by itself.
  std::erase_if(absent, [&](const ssb::Address& address) {
    const PublicKey& key = address.key;
    return !network_.links.trusts(key, check.object) || check.asked.contains(key) ||
           network_.node.find(key) != nullptr || check.options.excluded.contains(key) ||
           membership.role_of(key) != Role::kNone || membership.is_former(key);
  });
  return absent;
}

void SyncCheck::poll_after(Checks::iterator check, Duration delay) {
  check->timer = context_.executor.after(delay, [this, check] { poll(check); });
}

void SyncCheck::poll(Checks::iterator check) {
  const Links& links = network_.links;
  const SyncOptions& options = check->options;
  const Duration now = context_.clock.now();
  std::erase_if(check->asked, [&](const auto& one) { return !links.is_open(one.first); });
  std::uint64_t bytes = 0;
  for (const PublicKey& key : links.neighbours()) {
    if (!links.may_hold(key, check->object) || options.excluded.contains(key)) continue;
    if (!check->asked.contains(key)) ask(check, key);
    bytes += links.bytes_received(key);
  }
  if (bytes < check->bytes_received ||
      bytes >= check->bytes_received + tuning::kFetchProgressBytes) {
    check->bytes_received = bytes;
    check->progressed_at = now;
  }
  const std::string& url = check->object.url();
  const std::vector<ssb::Address> absent = absent_relays(*check);
  std::string fault;
  bool may_pass = now - check->started < tuning::kRelayPatience;
  if (awaits_entries(*check)) {
    fault = "a peer has not sent all changes of " + url;
    may_pass = now - check->progressed_at < tuning::kFetchStall;
  } else if (!absent.empty()) {
    fault = absent.front().endpoint() + " is out of reach, and may have changes of " + url;
    const auto is_tried = [&](const auto& one) { return network_.dialer.is_first_attempt(one); };
    may_pass = may_pass && (!options.is_hurried || std::ranges::any_of(absent, is_tried));
  } else if (options.needs_source && check->asked.empty()) {
    fault = "no relay or member of " + url + " is in reach";
  }
  if (!fault.empty() && may_pass && (!options.limit || now - check->started < *options.limit))
    return poll_after(check, kSyncPollPeriod);
  const Done<> done = std::move(check->done);
  checks_.erase(check);
  done(fault.empty() ? Result<void>() : Error(Code::kUnavailable, "not_synced", fault));
}

}  // namespace syncline::peer
