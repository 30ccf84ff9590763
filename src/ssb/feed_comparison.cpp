#include "ssb/feed_comparison.hpp"

#include <utility>

#include "ssb/keys.hpp"

namespace syncline::ssb {

FeedComparison::FeedComparison(Connection& connection, FeedStore& feeds, const PublicKey& feed,
                               std::function<void(Result<RemoteFeed>)> done)
    : connection_(connection), feeds_(feeds), feed_(feed), done_(std::move(done)) {
  request(0);
}

void FeedComparison::request(Sequence back) {
  const Sequence held = feeds_.sequence(feed_);
  const Sequence first = held > back ? held - back : 1;
  const Value options =
      Value::object({{"id", feed_id(feed_)}, {"seq", first}, {"live", false}, {"keys", false}});
  channel_ = connection_.open("createHistoryStream", StreamType::kSource, Value::Array(1, options));
  channel_->set_events({.on_message = [this](const Body& body) { receive(body); },
                        .on_end =
                            [this, first, back](const Result<void>& ended) {
                              if (!ended.ok()) return finish(ended.error());
                              if (length_ == 0 && first > 1) return request(2 * back + 1);
                              finish(RemoteFeed{.length = length_});
                            }});
}

void FeedComparison::receive(const Body& body) {
  const Result<Value> message = body.to_value();
  const Value* const position = message.ok() ? message->find("sequence") : nullptr;
  const Value* const signature = message.ok() ? message->find("signature") : nullptr;
  if (position == nullptr || signature == nullptr || !position->is_number() ||
      !(position->number() >= 1))
    return;
  if (position->number() <= static_cast<double>(feeds_.sequence(feed_))) {
    length_ = static_cast<Sequence>(position->number());
    if (*feeds_.message(feed_, length_).value.find("signature") != *signature)
      finish(RemoteFeed{.length = length_, .forked = true});
    return;
  }
  const Result<void> received = feeds_.receive(connection_.peer(), feed_id(feed_), body.bytes);
  if (!received.ok()) return finish(received.error());
  // The store has verified the position, or holds it already.
  length_ = static_cast<Sequence>(position->number());
}

void FeedComparison::finish(Result<RemoteFeed> result) {
  channel_.reset();
  std::exchange(done_, nullptr)(std::move(result));
}

}  // namespace syncline::ssb
