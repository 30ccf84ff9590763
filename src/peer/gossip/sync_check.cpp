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

std::optional<std::string> SyncCheck::awaited_peer(Check& check) const {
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
  std::optional<std::string> awaited;
  for (auto& [key, neighbour] : check.asked) {
    for (auto one = neighbour.expected.begin(); one != neighbour.expected.end();)
      one = is_complete(*one) ? neighbour.expected.erase(one) : std::next(one);
    if (neighbour.barrier || !neighbour.expected.empty()) awaited = identity_of(key);
  }
  for (const ssb::Connection* connection : network_.node.connections())
    if (const PublicKey& key = connection->peer();
        network_.links.awaits_hello(key) && !check.options.excluded.contains(key))
      awaited = identity_of(key);
  return check.object.ready() ? awaited : "this peer's disk";
}

std::vector<ssb::Address> SyncCheck::absent_relays(const Object& object,
                                                   const std::set<PublicKey>& excluded) const {
  const Membership& membership = object.membership();
  std::vector<ssb::Address> absent = network_.dialer.addresses();
  // A writer keeps the edits that it has by itself.
  std::erase_if(absent, [&](const ssb::Address& address) {
    const PublicKey& key = address.key;
    return !network_.links.trusts(key, object) || network_.node.find(key) != nullptr ||
           excluded.contains(key) || membership.role_of(key) != Role::kNone ||
           membership.is_former(key);
  });
  return absent;
}

std::optional<std::string> SyncCheck::missing_source(const Object& household) const {
  if (const auto absent = absent_relays(household, {}); !absent.empty())
    return absent.front().endpoint() + " is out of reach";
  const Links& links = network_.links;
  // The members always include the founder and this peer.
  if (household.membership().members().size() <= 2 ||
      std::ranges::any_of(links.neighbours(), [&](const PublicKey& key) {
        return !links.is_visit(key) && links.offers(key, household);
      }))
    return std::nullopt;
  return "no relay or member is in reach";
}

void SyncCheck::poll_after(Checks::iterator check, Duration delay) {
  check->timer = context_.executor.after(delay, [this, check] { poll(check); });
}

void SyncCheck::poll(Checks::iterator check) {
  const Links& links = network_.links;
  const SyncOptions& options = check->options;
  const Duration now = context_.clock.now();
  // A neighbour that is removed meanwhile delivers nothing more.
  std::erase_if(check->asked,
                [&](const auto& one) { return !links.may_hold(one.first, check->object); });
  // One that hears of its demotion withdraws the edits that it has announced, so it is asked again.
  if (now - check->progressed_at >= tuning::kFetchQuiet &&
      !std::exchange(check->has_asked_again, true))
    std::erase_if(check->asked, [](const auto& one) { return !one.second.barrier; });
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
  const std::vector<ssb::Address> absent = absent_relays(check->object, options.excluded);
  std::string fault;
  bool may_pass = now - check->started < tuning::kRelayPatience;
  if (const std::optional<std::string> awaited = awaited_peer(*check)) {
    fault = *awaited + " has not delivered all changes of " + url;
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
