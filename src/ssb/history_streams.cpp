#include "ssb/history_streams.hpp"

#include <algorithm>

#include "encoding/lib0.hpp"
#include "ssb/keys.hpp"

namespace syncline::ssb {
namespace {

constexpr std::string_view kHistoryMethod = "createHistoryStream";

bool flag_option(const Value& options, std::string_view name, bool fallback) {
  const Value* value = options.find(name);
  return value != nullptr && value->is_bool() ? value->boolean() : fallback;
}

/// A negative number, which stock clients send for "no limit", counts as absent.
std::uint64_t count_option(const Value& options, std::string_view name, std::uint64_t fallback) {
  const Value* value = options.find(name);
  if (value == nullptr || !value->is_number() || value->number() < 0) return fallback;
  return static_cast<std::uint64_t>(
      std::min(value->number(), static_cast<double>(encoding::kMaxSafeInteger)));
}

}  // namespace

HistoryStreams::HistoryStreams(Node& node, FeedStore& feeds)
    : feeds_(feeds),
      rejections_(node.environment().executor, "gossip"),
      observation_(feeds.observe([this](const Message& message) {
        for (auto next = readers_.begin(); next != readers_.end();)
          if (const auto reader = next++; reader->feed == message.author) send(reader);
      })),
      served_(node.serve_stream(
          std::string(kHistoryMethod), StreamType::kSource,
          [this](Connection&, const Value::Array& args, std::unique_ptr<Channel> channel) {
            serve(args, std::move(channel));
          })) {}

void HistoryStreams::fetch(Connection& connection) {
  for (const PublicKey& feed : feeds_.followed()) {
    const FetchId id(connection.peer(), feed);
    if (fetches_.contains(id) || !feeds_.wants(id.first, feed_id(feed))) continue;
    const Value options = Value::object({{"id", feed_id(feed)},
                                         {"seq", feeds_.sequence(feed) + 1},
                                         {"live", true},
                                         {"keys", false}});
    auto& channel = fetches_[id];
    channel = connection.open(kHistoryMethod, StreamType::kSource, Value::Array(1, options));
    channel->set_events({.on_message = [this, id](const Body& body) { receive(id, body); },
                         .on_end = [this, id](const Result<void>&) { fetches_.erase(id); }});
  }
}

void HistoryStreams::receive(FetchId id, const Body& body) {
  const auto& [peer, feed] = id;
  // Some peers mark the switch from old to live messages.
  if (text_of(body.bytes) == R"({"sync":true})") return;
  if (feeds_.wants(peer, feed_id(feed))) {
    const Result<void> received = feeds_.receive(peer, feed_id(feed), body.bytes);
    if (received.ok()) return;
    const std::string line =
        "rejected an entry from " + feed_id(peer) + ": " + received.error().message();
    rejections_.warning(line, line);
  }
  fetches_.erase(id);
}

void HistoryStreams::serve(const Value::Array& args, std::unique_ptr<Channel> channel) {
  const Value* id = args.empty() ? nullptr : args[0].find("id");
  const Result<PublicKey> feed = parse_feed_id(id && id->is_string() ? id->string() : "");
  if (!feed.ok()) return channel->fail(feed.error());

  const Value& options = args[0];
  // The first sequence is included, as in ssb-db and ssb-db2.
  Sequence first = count_option(options, "sequence", count_option(options, "seq", 1));
  if (!flag_option(options, "old", true)) first = feeds_.sequence(*feed) + 1;
  const auto reader = readers_.insert(
      readers_.end(), {.channel = std::move(channel),
                       .feed = *feed,
                       .next = std::max<Sequence>(first, 1),
                       .remaining = count_option(options, "limit", encoding::kMaxSafeInteger),
                       .live = flag_option(options, "live", false),
                       .keys = flag_option(options, "keys", true),
                       .values = flag_option(options, "values", true)});
  reader->channel->set_events(
      {.on_drained = [this, reader] { send(reader); },
       .on_end = [this, reader](const Result<void>&) { readers_.erase(reader); }});
  send(reader);
}

void HistoryStreams::send(Readers::iterator reader) {
  const Sequence last = feeds_.sequence(reader->feed);
  for (; reader->next <= last && reader->remaining > 0; ++reader->next, --reader->remaining) {
    if (reader->channel->congested()) return;
    const Message message = feeds_.message(reader->feed, reader->next);
    if (!reader->keys) {
      reader->channel->send_json(message.value);
    } else if (!reader->values) {
      reader->channel->send_json(message.id);
    } else {
      reader->channel->send_json(Value::object({{"key", message.id},
                                                {"value", message.value},
                                                {"timestamp", *message.value.find("timestamp")}}));
    }
  }
  if (!reader->live || reader->remaining == 0) readers_.erase(reader);
}

}  // namespace syncline::ssb
