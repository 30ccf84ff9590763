#include "ssb/feed_store.hpp"

#include "base/log.hpp"
#include "encoding/json.hpp"
#include "ssb/stored_names.hpp"

namespace syncline::ssb {
namespace {

/// A feed's head is this one byte. It records that the feed is followed.
constexpr std::uint8_t kFeedFormat = 1;

}  // namespace

void FeedStore::load(std::function<void(Result<void>)> done) {
  using Entries = std::vector<storage::ListEntry>;
  list_stored(storage_, kFeedPrefix,
              scope_.bind([this, done = std::move(done)](Result<Entries> listed) {
                if (!listed.ok()) return done(listed.error());
                load_next(std::make_shared<Entries>(std::move(*listed)), done);
              }));
}

void FeedStore::load_next(std::shared_ptr<std::vector<storage::ListEntry>> rest,
                          std::function<void(Result<void>)> done) {
  if (rest->empty()) return done({});
  const std::string name = std::move(rest->back().object);
  rest->pop_back();
  storage_.load(name, scope_.bind([this, name, rest, done = std::move(done)](
                                      const Result<std::optional<storage::Stored>>& stored) {
    if (!stored.ok()) return done(stored.error());
    const Result<void> restored = *stored ? restore(name, **stored) : damaged_object(name);
    restored.ok() ? load_next(rest, done) : done(restored);
  }));
}

Result<void> FeedStore::restore(const std::string& name, const storage::Stored& stored) {
  SYNCLINE_TRY_ASSIGN(key, stored_id(kFeedPrefix, name));
  if (stored.head != Bytes(1, kFeedFormat)) return damaged_object(name);
  Feed feed{.key = key, .durable = stored.tail.size(), .head_durable = true};
  for (const storage::Record& record : stored.tail) {
    const Result<Message> restored = restore_message(crypto(), text_of(record.bytes));
    if (!restored.ok() || restored->sequence != feed.tip.sequence + 1) return damaged_object(name);
    feed.tip = {restored->sequence, restored->id};
    feed.messages.emplace_back(text_of(record.bytes));
    bytes_ += record.bytes.size();
  }
  feeds_[feed_id(key)] = std::move(feed);
  events_.on_advanced(feed_id(key), stored.tail.size());
  return {};
}

void FeedStore::publish(Value content, std::function<void(Result<Message>)> done) {
  const Environment& environment = node_.environment();
  const KeyPair& keys = node_.options().keys;
  const LogId log = feed_id(keys.public_key);
  const auto own = feeds_.find(log);
  Result<Message> signed_message =
      sign_message(crypto(), keys, own == feeds_.end() ? FeedTip() : own->second.tip,
                   environment.clock.wall_ms(), std::move(content));
  if (!signed_message.ok() && !done) return;
  if (!signed_message.ok())
    return environment.executor.post(
        scope_.bind([done = std::move(done), error = signed_message.error()] { done(error); }));
  follow(keys.public_key);
  add(log, *signed_message);
  publications_.push_back({std::move(*signed_message), std::move(done)});
}

void FeedStore::follow(const PublicKey& feed) {
  const LogId log = feed_id(feed);
  if (!feeds_.try_emplace(log, Feed{.key = feed}).second) return;
  unwritten_.insert(log);
  schedule_write();
  events_.on_advanced(log, 0);
  events_.on_wants_changed();
}

std::vector<PublicKey> FeedStore::followed() const {
  std::vector<PublicKey> keys;
  for (const auto& entry : feeds_) keys.push_back(entry.second.key);
  return keys;
}

void FeedStore::reset(const PublicKey& feed, const PublicKey& source,
                      std::function<void(Result<void>)> done) {
  if (std::exchange(writing_, true))
    return node_.environment().executor.post(scope_.bind([done = std::move(done)] {
      done(Error(Code::kUnavailable, "busy", "the feeds are being stored; try again"));
    }));
  storage_.append({{.object = stored_name(kFeedPrefix, feed),
                    .kind = storage::RecordKind::kReset,
                    .bytes = Bytes(1, kFeedFormat)}},
                  scope_.bind([this, feed, source,
                               done = std::move(done)](const Result<storage::Ticket>& stored) {
                    writing_ = false;
                    schedule_write();
                    if (!stored.ok()) return done(stored.error());
                    Feed& held = feeds_.at(feed_id(feed));
                    for (const std::string& json : held.messages) bytes_ -= json.size();
                    held = {.key = feed, .head_durable = true, .only_source = source};
                    events_.on_reset(feed_id(feed), 0);
                    done({});
                    if (feed != node_.options().keys.public_key) return;
                    for (const Publication& publication : std::exchange(publications_, {}))
                      if (publication.done)
                        publication.done(Error(Code::kConflict, "the feed was reset"));
                  }));
}

Sequence FeedStore::sequence(const PublicKey& feed) const {
  const auto found = feeds_.find(feed_id(feed));
  return found == feeds_.end() ? 0 : found->second.durable;
}

Message FeedStore::message(const PublicKey& feed, Sequence position) const {
  SYNCLINE_CHECK(position >= 1 && position <= sequence(feed), "no such message in the feed");
  return *restore_message(crypto(), feeds_.at(feed_id(feed)).messages[position - 1]);
}

Handle FeedStore::observe(std::function<void(const Message&)> observer) {
  return observers_.add(std::move(observer));
}

bool FeedStore::wants(const PublicKey& peer, const LogId& log) const {
  const auto found = feeds_.find(log);
  return !resting_ && found != feeds_.end() && found->second.only_source.value_or(peer) == peer;
}

bool FeedStore::is_author(const PublicKey& peer, const LogId& log) const {
  const auto found = feeds_.find(log);
  return found != feeds_.end() && found->second.key == peer;
}

ByteView FeedStore::read(const PublicKey&, const LogId& log, Sequence position) {
  return view_of(feeds_.at(log).messages.at(position - 1));
}

Appended FeedStore::append(const PublicKey& peer, const LogId& log, Sequence,
                           std::span<const ByteView> entries) {
  Appended appended;
  for (const ByteView entry : entries) {
    if (const Result<void> received = receive(peer, log, entry); !received.ok())
      return {appended.count, received.error()};
    ++appended.count;
  }
  return appended;
}

Result<void> FeedStore::receive(const PublicKey& peer, const LogId& log, ByteView json) {
  if (json.size() > tuning::kMessageBytesMax)
    return Error(Code::kTooLarge, "a message of " + log + " is too large");
  if (bytes_ + json.size() > tuning::kFeedBytesMax)
    return Error(Code::kTooLarge, "the followed feeds have reached their limit of " +
                                      std::to_string(tuning::kFeedBytesMax >> 20) + " MiB");
  SYNCLINE_TRY_ASSIGN(value, (Body{BodyType::kJson, json}.to_value()));
  const FeedTip& tip = feeds_.at(log).tip;
  const Value* author = value.find("author");
  const Value* position = value.find("sequence");
  if (author == nullptr || *author != Value(log))
    return Error(Code::kMalformed, "expected a message of " + log);
  if (position != nullptr && position->is_number() &&
      position->number() <= static_cast<double>(tip.sequence))
    return {};
  SYNCLINE_TRY_ASSIGN(verified, verify_message(crypto(), std::move(value), tip));
  add(log, verified);
  if (unwritten_bytes_ > tuning::kUnstoredBytesMax)
    if (Connection* connection = node_.find(peer)) pauses_.push_back(connection->pause());
  return {};
}

void FeedStore::add(const LogId& log, const Message& added) {
  Feed& feed = feeds_.at(log);
  const std::size_t size = feed.messages.emplace_back(encoding::write_json(added.value)).size();
  feed.tip = {added.sequence, added.id};
  bytes_ += size;
  unwritten_bytes_ += size;
  unwritten_.insert(log);
  schedule_write();
}

void FeedStore::schedule_write() {
  if (unwritten_.empty() || std::exchange(writing_, true)) return;
  node_.environment().executor.post(scope_.bind([this] { write(); }));
}

void FeedStore::write() {
  std::vector<storage::Record> records;
  std::map<LogId, Sequence> lengths;
  for (const LogId& log : std::exchange(unwritten_, {})) {
    const Feed& feed = feeds_.at(log);
    const std::string name = stored_name(kFeedPrefix, feed.key);
    if (!feed.head_durable)
      records.push_back(
          {.object = name, .kind = storage::RecordKind::kHead, .bytes = Bytes(1, kFeedFormat)});
    for (Sequence next = feed.durable + 1; next <= feed.messages.size(); ++next) {
      const std::string& json = feed.messages[next - 1];
      records.push_back({.object = name, .seq = next, .bytes = Bytes(json.begin(), json.end())});
    }
    lengths[log] = feed.messages.size();
  }
  unwritten_bytes_ = 0;
  pauses_.clear();
  storage_.append(std::move(records),
                  scope_.bind([this, lengths](const Result<storage::Ticket>& stored) {
                    writing_ = false;
                    stored.ok() ? commit(lengths) : roll_back(stored.error());
                  }));
}

void FeedStore::commit(const std::map<LogId, Sequence>& lengths) {
  schedule_write();
  for (const auto& [log, length] : lengths) {
    Feed& feed = feeds_.at(log);
    feed.head_durable = true;
    while (feed.durable < length) {
      const Message added = message(feed.key, ++feed.durable);
      observers_.for_each([&](const auto& observer) { observer(added); });
    }
    events_.on_advanced(log, length);
  }
  const Sequence own = sequence(node_.options().keys.public_key);
  while (!publications_.empty() && publications_.front().message.sequence <= own) {
    Publication publication = std::move(publications_.front());
    publications_.pop_front();
    if (publication.done) publication.done(std::move(publication.message));
  }
}

void FeedStore::roll_back(const Error& error) {
  log::error("gossip", "cannot store feed messages: " + error.message());
  unwritten_.clear();
  unwritten_bytes_ = 0;
  pauses_.clear();
  for (auto& [id, feed] : feeds_) {
    if (!feed.head_durable) unwritten_.insert(id);
    if (feed.messages.size() == feed.durable) continue;
    for (; feed.messages.size() > feed.durable; feed.messages.pop_back())
      bytes_ -= feed.messages.back().size();
    feed.tip = {feed.durable, feed.durable == 0 ? "" : message(feed.key, feed.durable).id};
    events_.on_reset(id, feed.durable);
  }
  resting_ = node_.environment().executor.after(tuning::kStorageRest, [this] {
    resting_.reset();
    schedule_write();
    events_.on_wants_changed();
  });
  for (const Publication& publication : std::exchange(publications_, {}))
    if (publication.done) publication.done(error);
}

}  // namespace syncline::ssb
