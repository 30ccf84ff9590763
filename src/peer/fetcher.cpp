#include "peer/fetcher.hpp"

#include <utility>

namespace syncline::peer {

Fetcher::Fetcher(Context& context, Objects& objects, Links& links, Ask ask)
    : context_(context), objects_(objects), ask_(std::move(ask)) {
  objects.observe([this](Object& object, const Change&) { check(object.id()); });
  links.watch({.on_message = [this](const PublicKey&, const Message& message) {
    if (const auto* have = std::get_if<Have>(&message)) on_have(*have);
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
  return !fetches_.contains(id) && is_usable(objects_.find(id));
}

void Fetcher::fetch(const std::string& url, Done<> done) {
  const ObjectId id = object_id(context_.crypto, url);
  const auto [place, is_new] = fetches_.try_emplace(id);
  Fetch& fetch = place->second;
  fetch.waiters.push_back(std::move(done));
  if (!is_new) return;
  fetch.url = url;
  fetch.wanted = objects_.want(url);
  fetch.patience = ask_(url).value_or(Duration{});
  check(id);
}

void Fetcher::on_have(const Have& have) {
  if (!have.complete || fetches_.empty()) return;
  const auto found = fetches_.find(object_id(context_.crypto, have.url));
  if (found == fetches_.end() || found->second.expected) return;
  std::set<Hash>& expected = found->second.expected.emplace(have.tips.begin(), have.tips.end());
  expected.insert(have.controls.begin(), have.controls.end());
  check(found->first);
}

void Fetcher::check(const ObjectId& id) {
  const auto found = fetches_.find(id);
  if (found == fetches_.end()) return;
  Fetch& fetch = found->second;
  const Object* const object = objects_.find(id);
  if (fetch.expected && object != nullptr)
    std::erase_if(*fetch.expected, [&](const Hash& hash) { return object->ledger().knows(hash); });
  Duration wait = fetch.patience;
  if (fetch.expected && !fetch.expected->empty()) {
    wait = tuning::kFetchStall;
  } else if (is_usable(object)) {
    const bool complete = fetch.expected && object->ledger().missing().empty();
    wait = complete ? Duration{} : tuning::kFetchQuiet;
  }
  fetch.timer = context_.executor.after(wait, [this, id] { finish(id); });
}

void Fetcher::finish(ObjectId id) {
  Fetch fetch = std::move(fetches_.extract(id).mapped());
  fetch.wanted.reset();
  Result<void> result;
  if (!is_usable(objects_.find(id))) {
    const std::string remedy =
        fetch.patience == Duration{}
            ? "this peer has no other to ask: start it with --connect, --pub or --lan"
            : "no peer in reach offers it: its owner must invite " + identity_of(context_.self());
    result = Error(Code::kNotFound, fetch.url + " is not here, and " + remedy);
  }
  for (const Done<>& done : fetch.waiters) done(result);
}

}  // namespace syncline::peer
