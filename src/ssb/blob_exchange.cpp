#include "ssb/blob_exchange.hpp"

#include "ssb/keys.hpp"

namespace syncline::ssb {
namespace {

constexpr std::string_view kWantsMethod = "blobs.createWants";
constexpr double kWant = -1;

}  // namespace

BlobExchange::BlobExchange(Node& node, storage::Storage& storage)
    : node_(node),
      store_(node.environment().crypto, storage),
      rejections_(node.environment().executor, "gossip") {
  registrations_.push_back(
      node.watch({.on_connected = [this](Connection&) { listen_to_all(); },
                  .on_disconnected = [this](Connection& it) { neighbours_.erase(it.peer()); }}));
  registrations_.push_back(node.serve_stream(
      std::string(kWantsMethod), StreamType::kSource,
      [this](Connection& connection, const Value::Array&, std::unique_ptr<Channel> channel) {
        serve_wants(neighbour(connection), std::move(channel));
      }));
  for (const char* method : {"blobs.get", "blobs.getSlice"}) {
    registrations_.push_back(node.serve_stream(
        method, StreamType::kSource,
        [this](Connection& connection, const Value::Array& args, std::unique_ptr<Channel> channel) {
          neighbour(connection).uploads.serve(args, std::move(channel));
        }));
  }
  registrations_.push_back(
      node.serve_call("blobs.has", [this](Connection&, const Value::Array& args,
                                          const Reply& reply) { serve_has(args, reply); }));
}

void BlobExchange::add(Bytes bytes, std::function<void(Result<Hash>)> done) {
  if (bytes.empty() || bytes.size() > tuning::kBlobBytesMax) {
    const Error error(bytes.empty() ? Code::kMalformed : Code::kTooLarge,
                      "invalid blob of " + std::to_string(bytes.size()) + " bytes: expected 1 to " +
                          std::to_string(tuning::kBlobBytesMax));
    return node_.environment().executor.post(
        scope_.bind([done = std::move(done), error] { done(error); }));
  }
  const Hash hash = node_.environment().crypto.sha256(bytes);
  store_.put(hash, std::move(bytes), true,
             [this, hash, done = std::move(done)](const Result<void>& stored) {
               if (!stored.ok()) return done(stored.error());
               on_stored(hash);
               for (auto& entry : neighbours_) announce(entry.second, {{hash, kWant}});
               done(hash);
             });
}

Handle BlobExchange::get(const Hash& hash, std::function<void(Result<Bytes>)> done) {
  const bool first = !waiters_.contains(hash);
  waiters_[hash].emplace(++last_waiter_, std::move(done));
  if (has(hash)) {
    read_for_waiters(hash);
  } else if (first) {
    listen_to_all();
    for (auto& entry : neighbours_) announce(entry.second, {{hash, kWant}});
  }
  return Handle([this, hash, id = last_waiter_] {
    const auto found = waiters_.find(hash);
    if (found == waiters_.end()) return;
    const auto waiter = found->second.extract(id);
    if (found->second.empty()) waiters_.erase(found);
  });
}

BlobExchange::Neighbour& BlobExchange::neighbour(Connection& connection) {
  return neighbours_.try_emplace(connection.peer(), connection, store_).first->second;
}

void BlobExchange::listen_to_all() {
  if (store_.index().empty() && waiters_.empty()) return;
  for (Connection* connection : node_.connections()) {
    Neighbour& peer = neighbour(*connection);
    if (peer.its_wants) continue;
    peer.its_wants = connection->open(kWantsMethod, StreamType::kSource, {});
    peer.its_wants->set_events(
        {.on_message = [this, &peer](const Body& body) { receive_wants(peer, body); }});
  }
}

void BlobExchange::serve_wants(Neighbour& peer, std::unique_ptr<Channel> channel) {
  peer.own_wants = std::move(channel);
  Announcements wanted;
  for (const auto& entry : waiters_) wanted[entry.first] = kWant;
  for (const auto& [hash, entry] : store_.index())
    if (entry.own) wanted[hash] = kWant;
  // A stock peer takes a stream that ends without any frame for an older protocol.
  if (wanted.empty()) peer.own_wants->send_json(Value::object());
  announce(peer, wanted);
  answer_wants(peer);
}

void BlobExchange::receive_wants(Neighbour& peer, const Body& body) {
  const Result<Value> blobs = body.to_value();
  if (!blobs.ok() || !blobs->is_object()) return peer.connection.close("invalid blob wants");
  for (const auto& [id, number] : blobs->members()) {
    const auto hash = parse_base64<32>(id, "&", ".sha256");
    if (!hash || !number.is_number()) continue;
    if (number.number() < 0) {
      if (has(*hash) || peer.wants.size() < tuning::kBlobWantsMax) peer.wants.insert(*hash);
    } else if (waiters_.contains(*hash)) {
      peer.haves.insert(*hash);
    }
  }
  answer_wants(peer);
  start_downloads();
}

void BlobExchange::announce(Neighbour& peer, const Announcements& blobs) {
  if (!peer.own_wants) return;
  Value::Object frame;
  for (const auto& [hash, number] : blobs) {
    frame.emplace_back(blob_id(hash), number);
    if (frame.size() == tuning::kItemsPerFrameMax)
      peer.own_wants->send_json(std::exchange(frame, {}));
  }
  if (!frame.empty()) peer.own_wants->send_json(std::move(frame));
}

void BlobExchange::answer_wants(Neighbour& peer) {
  if (!peer.own_wants) return;
  Announcements sizes;
  for (const Hash& hash : peer.wants)
    if (has(hash)) sizes[hash] = static_cast<double>(store_.index().at(hash).size);
  for (const auto& entry : sizes) peer.wants.erase(entry.first);
  announce(peer, sizes);
}

void BlobExchange::serve_has(const Value::Array& args, const Reply& reply) const {
  const auto is_here = [&](const Value& id) {
    const auto hash = id.is_string() ? parse_base64<32>(id.string(), "&", ".sha256") : std::nullopt;
    return Value(hash && has(*hash));
  };
  if (args.empty()) return reply(Error(Code::kMalformed, "expected a blob id"));
  if (!args[0].is_array()) return reply(is_here(args[0]));
  Value::Array answers;
  for (const Value& id : args[0].items()) answers.push_back(is_here(id));
  reply(Value(std::move(answers)));
}

void BlobExchange::start_downloads() {
  const Environment& environment = node_.environment();
  for (auto& entry : neighbours_) {
    Neighbour& peer = entry.second;
    // A neighbour whose connection is ending is still in the map.
    if (node_.find(entry.first) != &peer.connection) continue;
    std::erase_if(peer.haves, [&](const Hash& it) { return has(it) || !waiters_.contains(it); });
    for (const Hash& hash : peer.haves) {
      if (peer.downloads.size() >= tuning::kBlobTransfersMax) break;
      if (!arriving_.insert(hash).second) continue;
      peer.downloads[hash] =
          std::make_unique<BlobDownload>(environment.executor, environment.crypto, peer.connection,
                                         hash, [this, &peer, hash](Result<Bytes> bytes) {
                                           on_downloaded(peer, hash, std::move(bytes));
                                         });
    }
  }
}

void BlobExchange::on_downloaded(Neighbour& peer, Hash hash, Result<Bytes> bytes) {
  peer.downloads.erase(hash);
  peer.haves.erase(hash);
  if (bytes.ok()) {
    store_.put(hash, std::move(*bytes), false, [this, hash](const Result<void>& stored) {
      arriving_.erase(hash);
      stored.ok() ? on_stored(hash) : answer_waiters(hash, stored.error());
    });
  } else {
    arriving_.erase(hash);
    const std::string line = "cannot fetch the blob " + blob_id(hash) + " from " +
                             feed_id(peer.connection.peer()) + ": " + bytes.error().message();
    rejections_.warning(line, line);
  }
  start_downloads();
}

void BlobExchange::on_stored(const Hash& hash) {
  listen_to_all();
  for (auto& entry : neighbours_) answer_wants(entry.second);
  if (waiters_.contains(hash)) read_for_waiters(hash);
}

void BlobExchange::read_for_waiters(const Hash& hash) {
  store_.read(hash, [this, hash](const Result<Bytes>& bytes) { answer_waiters(hash, bytes); });
}

void BlobExchange::answer_waiters(const Hash& hash, const Result<Bytes>& bytes) {
  // A waiter may end other waiters, or add new ones, which get an answer of their own.
  for (const std::uint64_t newest = last_waiter_;;) {
    const auto found = waiters_.find(hash);
    if (found == waiters_.end() || found->second.begin()->first > newest) return;
    const auto waiter = found->second.extract(found->second.begin());
    if (found->second.empty()) waiters_.erase(found);
    waiter.mapped()(bytes);
  }
}

}  // namespace syncline::ssb
