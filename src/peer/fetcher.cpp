#include "peer/fetcher.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {

Fetcher::Fetcher(Context& context, Objects& objects, Settings& settings, Links& links,
                 ssb::Node& node, Sources sources)
    : context_(context),
      objects_(objects),
      settings_(settings),
      links_(links),
      node_(node),
      sources_(std::move(sources)) {
  objects.observe([this](Object& object, const Change&) { check(object.id()); });
  links.watch({.on_message = [this](const PublicKey& neighbour, const Message& message) {
    if (const auto* have = std::get_if<Have>(&message)) on_have(neighbour, *have);
  }});
}

bool Fetcher::is_usable(const Object* object) const {
  if (object == nullptr) return false;
  const Membership& membership = object->membership();
  // A room reports the faults of the store.
  return !object->ready() || (membership.created() && (object->role() != Role::kNone ||
                                                       membership.is_former(context_.self())));
}

bool Fetcher::is_here(const std::string& url) const {
  const ObjectId id = object_id(context_.crypto, url);
  return !fetches_.contains(id) && !settings_.incomplete.contains(url) &&
         is_usable(objects_.find(id));
}

void Fetcher::fetch(const std::string& url, Done<> done) {
  const ObjectId id = object_id(context_.crypto, url);
  const auto [place, is_new] = fetches_.try_emplace(id);
  Fetch& fetch = place->second;
  fetch.waiters.push_back(std::move(done));
  if (!is_new) return;
  fetch.url = url;
  fetch.wanted = objects_.want(url);
  fetch.patience = sources_.ask(url).value_or(Duration{});
  for (const PublicKey& neighbour : links_.neighbours()) await_answer(fetch, neighbour);
  check(id);
}

void Fetcher::expect(const std::string& url, const PublicKey& neighbour) {
  const ObjectId id = object_id(context_.crypto, url);
  links_.send(neighbour, Ask{id});
  if (const auto found = fetches_.find(id); found != fetches_.end())
    return found->second.given_up.clear();
  if (context_.options.relay) return;
  Fetch& fetch = fetches_[id];
  fetch.url = url;
  fetch.patience = tuning::kFetchTimeout;
  record_later(fetch);
  await_answer(fetch, neighbour);
  check(id);
}

void Fetcher::give_up_on(const std::string& url, const PublicKey& neighbour) {
  const auto found = fetches_.find(object_id(context_.crypto, url));
  if (found == fetches_.end()) return;
  Fetch& fetch = found->second;
  fetch.given_up.insert(neighbour);
  if (fetch.source != neighbour) return;
  fetch.source.reset();
  fetch.expected.clear();
  fetch.record.reset();
  if (settings_.incomplete.erase(url) > 0) settings_.save_later();
  check(found->first);
}

void Fetcher::record_later(Fetch& fetch) {
  fetch.record = context_.executor.after(tuning::kFetchRecordDelay, [this, url = fetch.url] {
    if (settings_.incomplete.insert(url).second) settings_.save_later();
  });
}

void Fetcher::await_answer(Fetch& fetch, const PublicKey& neighbour) {
  if (ssb::Connection* connection = node_.find(neighbour))
    fetch.unanswered[neighbour] = connection->call(
        "whoami", {},
        [&fetch, neighbour](const Result<Value>&) { fetch.unanswered.erase(neighbour); });
}

void Fetcher::on_have(const PublicKey& neighbour, const Have& have) {
  if (!have.complete || fetches_.empty()) return;
  const auto found = fetches_.find(object_id(context_.crypto, have.url));
  if (found == fetches_.end()) return;
  Fetch& fetch = found->second;
  if (fetch.given_up.contains(neighbour)) return;
  if (fetch.source && fetch.source != neighbour && links_.is_open(*fetch.source)) return;
  if (!fetch.source && !is_usable(objects_.find(found->first))) record_later(fetch);
  fetch.source = neighbour;
  fetch.asked_at = context_.clock.now();
  fetch.expected = {have.tips.begin(), have.tips.end()};
  fetch.expected.insert(have.controls.begin(), have.controls.end());
  check(found->first);
}

void Fetcher::check(const ObjectId& id) {
  const auto found = fetches_.find(id);
  if (found == fetches_.end()) return;
  Fetch& fetch = found->second;
  const Object* const object = objects_.find(id);
  if (object != nullptr)
    std::erase_if(fetch.expected, [&](const Hash& hash) { return object->ledger().knows(hash); });
  std::set<PublicKey> awaited = sources_.busy_pubs(id);
  Duration wait = fetch.patience;
  const bool complete = fetch.source && fetch.expected.empty() && is_usable(object) &&
                        object->ledger().missing().empty();
  if (complete) {
    wait = {};
  } else if (fetch.source) {
    wait = fetch.expected.empty() && is_usable(object) ? tuning::kFetchQuiet : tuning::kFetchStall;
    awaited.insert(*fetch.source);
    // A checkpoint may have replaced the expected entries.
    if (const Duration now = context_.clock.now(); now - fetch.asked_at >= tuning::kFetchStall) {
      fetch.asked_at = now;
      links_.send(*fetch.source, Ask{id});
    }
  } else {
    // A Reception gets only the control entries. The content follows on the next connection.
    if (is_usable(object) && !object->ledger().frontier().empty() &&
        !settings_.incomplete.contains(fetch.url))
      wait = tuning::kFetchQuiet;
    for (const auto& [neighbour, call] : fetch.unanswered) awaited.insert(neighbour);
  }
  fetch.received.clear();
  for (const PublicKey& key : awaited)
    if (const ssb::Connection* connection = node_.find(key); connection != nullptr && !complete)
      fetch.received[key] = connection->traffic().bytes_received;
  fetch.timer = context_.executor.after(wait, [this, id] { expire(id); });
}

void Fetcher::expire(const ObjectId& id) {
  const Fetch& fetch = fetches_.at(id);
  const Object* const object = objects_.find(id);
  const std::set<PublicKey> pubs = sources_.busy_pubs(id);
  const auto is_awaited = [&](const PublicKey& key) {
    // No neighbour may have an entry that is only named, so the object is shown without it.
    if (key == fetch.source)
      return !fetch.expected.empty() || object == nullptr || object->ledger().frontier().empty();
    return pubs.contains(key) || (!fetch.source && fetch.unanswered.contains(key));
  };
  const bool progresses = std::ranges::any_of(node_.connections(), [&](const ssb::Connection* one) {
    const auto before = fetch.received.find(one->peer());
    const std::uint64_t now = one->traffic().bytes_received;
    // A new connection counts from zero.
    const std::uint64_t since =
        before == fetch.received.end() || before->second > now ? 0 : before->second;
    const bool watched = before != fetch.received.end() || pubs.contains(one->peer());
    return watched && is_awaited(one->peer()) && now - since >= tuning::kFetchProgressBytes;
  });
  progresses ? check(id) : finish(id);
}

Result<void> Fetcher::outcome(const Fetch& fetch) const {
  const Object* const object = objects_.find(fetch.url);
  const bool is_empty = !is_usable(object) || object->ledger().frontier().empty();
  const bool has_ended = object != nullptr && (object->membership().deleted() ||
                                               object->membership().is_former(context_.self()));
  if (!has_ended && settings_.incomplete.contains(fetch.url) &&
      (fetch.source ? !fetch.expected.empty() : is_empty))
    return Error(Code::kUnavailable, "incomplete",
                 fetch.url +
                     " is only partly here, and no peer in reach sends the rest; its "
                     "download resumes when one does");
  if (is_usable(object)) return {};
  if (auto error = sources_.explain_absence(fetch.url, fetch.unanswered.empty())) return *error;
  const std::string remedy =
      fetch.patience == Duration{}
          ? "this peer has no other to ask: start it with --connect, --pub or --lan"
          : "no peer in reach offers it: its owner must invite " + identity_of(context_.self());
  return Error(Code::kNotFound, fetch.url + " is not here, and " + remedy);
}

void Fetcher::finish(ObjectId id) {
  Fetch fetch = std::move(fetches_.extract(id).mapped());
  fetch.wanted.reset();
  const Result<void> result = outcome(fetch);
  fetch.unanswered.clear();
  if (result.ok() && settings_.incomplete.erase(fetch.url) > 0) settings_.save_later();
  for (const Done<>& done : fetch.waiters) done(result);
}

}  // namespace syncline::peer
