#include "peer/gossip/own_feed.hpp"

#include <algorithm>
#include <utility>

#include "ssb/keys.hpp"

namespace syncline::peer {

void OwnFeed::start(OnHeld on_held) {
  if (!watching_) started_at_ = context_.clock.now();
  on_held_ = std::move(on_held);
  watching_ = node_.watch(
      {.on_connected =
           [this](ssb::Connection& connection) {
             if (dialer_.pubs().contains(connection.peer())) compare(connection.peer());
           },
       .on_disconnected = [this](ssb::Connection& connection) { pubs_.erase(connection.peer()); }});
  observing_ = classic_.feeds().observe([this](const ssb::Message& message) {
    if (message.author != context_.self()) return;
    grown_at_ = context_.clock.now();
    check_soon();
  });
  for (const PublicKey& key : dialer_.pubs())
    if (node_.find(key) != nullptr && !pubs_.contains(key)) compare(key);
}

void OwnFeed::compare(const PublicKey& key) {
  Pub& pub = pubs_[key];
  pub.timer.reset();
  pub.comparing = classic_.compare(*node_.find(key), context_.self(),
                                   [this, key](const auto& copy) { compared(key, copy); });
}

void OwnFeed::compared(const PublicKey& key, const Result<ssb::RemoteFeed>& copy) {
  Pub& pub = pubs_.at(key);
  const Handle ended = std::move(pub.comparing);
  if (!copy.ok()) {
    if (copy.error().code() == Code::kUnavailable) return;
    if (copy.error().reason() == "unknown_method")
      return void(pub.failed_at = context_.clock.now());
    context_.rejections.warning("feed", "cannot compare the own feed with the pub " +
                                            ssb::feed_id(key) + ": " + copy.error().message());
    return schedule(key);
  }
  pub.copy = *copy;
  const Warnings::Key fault{"fork", ssb::feed_id(key)};
  if (copy->forked)
    return context_.warnings.raise(
        fault, "this peer's feed has forked: the pub " + ssb::feed_id(key) +
                   " has another message " + std::to_string(copy->length) +
                   ", and takes no edits of this peer; stop any copy of this data directory, then "
                   "run `syncline feed reset`, which publishes them again");
  context_.warnings.clear(fault);
  if (copy->length != length()) schedule(key);
  on_held_(*node_.find(key), copy->length);
}

void OwnFeed::schedule(const PublicKey& key) {
  Pub& pub = pubs_.at(key);
  pub.timer = context_.executor.after(pub.pause.next(), [this, key] { compare(key); });
}

void OwnFeed::check_soon() {
  for (auto& [key, pub] : pubs_) {
    if (pub.failed_at || pub.comparing || (pub.timer && pub.pause.failures() <= 1)) continue;
    pub.pause.reset();
    schedule(key);
  }
}

bool OwnFeed::is_current(const PublicKey& key, const Pub& pub) const {
  if (pub.copy) return pub.copy->length <= length();
  return pub.failed_at &&
         (classic_.caught_up(key, context_.self()) ||
          context_.clock.now() - std::max(*pub.failed_at, grown_at_) >= tuning::kOwnFeedQuiet);
}

OwnFeed::State OwnFeed::state() const {
  if (pubs_.empty()) return State::kOffline;
  if (pubs_.size() < dialer_.pubs().size() &&
      context_.clock.now() - started_at_ < tuning::kPubPatience)
    return State::kUnknown;
  State state = State::kForked;
  for (const auto& [key, pub] : pubs_) {
    if (pub.copy && pub.copy->forked) continue;
    if (!is_current(key, pub)) return State::kUnknown;
    state = State::kCurrent;
  }
  return state;
}

void OwnFeed::reset(Done<> done) {
  const auto forked = std::ranges::find_if(
      pubs_, [](const auto& pub) { return pub.second.copy && pub.second.copy->forked; });
  if (forked == pubs_.end())
    return done(Error(Code::kConflict, "the feed has not forked at any connected pub"));
  classic_.feeds().reset(context_.self(), forked->first,
                         [this, done = std::move(done)](const Result<void>& dropped) {
                           // A pub that has rejected a message takes no more on that connection.
                           for (auto& [key, pub] : pubs_) {
                             pub = {};
                             node_.find(key)->close("the feed was reset");
                           }
                           done(dropped);
                         });
}

}  // namespace syncline::peer
