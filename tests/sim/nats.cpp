#include "sim/nats.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/callback_scope.hpp"
#include "cluster/records.hpp"
#include "storage/contents.hpp"

namespace syncline::sim {

using cluster::StreamEntry;
using cluster::Topic;

class Nats::Client final : public cluster::Broker {
 public:
  Client(Nats& nats, simulation::Node& node, std::string inbox)
      : nats_(nats), node_(node), inbox_(std::move(inbox)) {
    nats_.inboxes_[inbox_] = this;
  }
  ~Client() override { nats_.inboxes_.erase(inbox_); }

  bool starting() const override { return false; }
  Result<void> status() const override { return {}; }
  void prepare(std::vector<cluster::StreamSpec>, cluster::Done<void> done) override {
    request<void>([] { return Result<void>(); }, std::move(done));
  }
  void check(const cluster::StreamSpec& stream, cluster::Done<cluster::StreamUsage> done) override {
    request<cluster::StreamUsage>(
        [&nats = nats_, name = stream.name]() -> Result<cluster::StreamUsage> {
          if (nats.missing.contains(name)) return Error(Code::kNotFound, name + " is missing");
          return cluster::StreamUsage{bytes_in(nats.streams_[name])};
        },
        std::move(done));
  }
  void measure_free_space(cluster::Done<std::optional<std::uint64_t>> done) override {
    request<std::optional<std::uint64_t>>(
        [&nats = nats_]() -> std::optional<std::uint64_t> {
          if (!nats.bytes_max) return std::nullopt;
          return *nats.bytes_max - nats.bytes_stored();
        },
        std::move(done));
  }
  std::string digest(std::string_view text) const override { return Nats::digest(text); }

  void append(const Topic& topic, ByteView bytes, const cluster::AppendOptions& options,
              cluster::Done<std::uint64_t> done) override {
    const auto apply = [&nats = nats_, topic, copy = Bytes(bytes.begin(), bytes.end()), options] {
      return nats.append(topic, copy, options);
    };
    if (!nats_.holds || !nats_.holds(topic)) return request<std::uint64_t>(apply, std::move(done));
    nats_.held_.emplace_back([apply] { (void)apply(); });
    time_out(std::make_shared<cluster::Done<std::uint64_t>>(std::move(done)));
  }

  void last(const Topic& topic, cluster::Done<std::optional<StreamEntry>> done) override {
    request<std::optional<StreamEntry>>(
        [&nats = nats_, topic] {
          std::vector<StreamEntry> all = nats.select(topic, 0);
          return all.empty() ? std::nullopt : std::optional(std::move(all.back()));
        },
        std::move(done));
  }

  void read(const Topic& topic, std::uint64_t from,
            cluster::Done<cluster::EntryBatch> done) override {
    request<cluster::EntryBatch>(
        [&nats = nats_, topic, from] {
          simulation::SeededRandom& random = nats.world_.random();
          cluster::EntryBatch batch{nats.select(topic, from)};
          const std::size_t size = batch.entries.size();
          // A replica that lags has a prefix of a log.
          if (topic.key != Topic::kAll && random.chance(0.2)) {
            batch.entries.resize(random.below(size + 1));
          } else if (size > 1 && random.chance(0.2)) {
            batch.entries.resize(1 + random.below(size - 1));
            batch.more = true;
          }
          return batch;
        },
        std::move(done));
  }

  void purge(const Topic& topic, std::uint64_t below, cluster::Done<void> done) override {
    request<void>(
        [&nats = nats_, topic, below] {
          Entries& entries = nats.entries(topic);
          entries.erase(entries.begin(), entries.lower_bound(below));
          return Result<void>();
        },
        std::move(done));
  }

  void send(const std::string& inbox, ByteView bytes) override {
    nats_.carry(node_, [&nats = nats_, inbox, copy = Bytes(bytes.begin(), bytes.end())] {
      const auto found = nats.inboxes_.find(inbox);
      if (found == nats.inboxes_.end() || nats.cut.contains(&found->second->node_)) return;
      Client* const to = found->second;
      to->node_.post(to->scope_.bind([to, copy] { to->receiver_ ? to->receiver_(copy) : void(); }));
    });
  }
  void set_receiver(std::function<void(ByteView)> receiver) override {
    receiver_ = std::move(receiver);
  }

 private:
  template <typename Callback>
  void time_out(const std::shared_ptr<Callback>& done) {
    const auto fail = scope_.bind([done] {
      if (*done) std::exchange(*done, nullptr)(cluster::fault("NATS does not answer"));
    });
    node_.after(std::chrono::seconds(2), fail).release();
  }

  template <typename T>
  void request(std::function<Result<T>()> apply, cluster::Done<T> callback) {
    const auto done = std::make_shared<cluster::Done<T>>(std::move(callback));
    time_out(done);
    const std::function<void(Result<T>)> answer = scope_.bind([done](Result<T> result) {
      if (*done) std::exchange(*done, nullptr)(std::move(result));
    });
    const auto arrive = [&nats = nats_, &node = node_, apply = std::move(apply), answer] {
      if (!nats.quorum) return;
      nats.carry(node, [&node, answer, result = apply()] {
        node.post([answer, result] { answer(result); });
      });
    };
    simulation::World& world = nats_.world_;
    if (!nats_.cut.contains(&node_) && world.random().chance(nats_.lateness))
      return world.after(world.random().between(Duration{0}, std::chrono::seconds(20)), arrive);
    nats_.carry(node_, arrive);
  }

  Nats& nats_;
  simulation::Node& node_;
  const std::string inbox_;
  std::function<void(ByteView)> receiver_;
  CallbackScope scope_;
};

std::unique_ptr<cluster::Broker> Nats::connect(simulation::Node& node, const std::string& inbox) {
  for (const cluster::StreamSpec& spec : cluster::all_streams())
    streams_[spec.name].latest_only = spec.latest_only;
  return std::make_unique<Client>(*this, node, inbox);
}

std::string Nats::digest(std::string_view text) {
  return std::to_string(simulation::SeededRandom(0).fork(text).next());
}

std::size_t Nats::bytes_in(const Stream& stream) {
  std::size_t total = 0;
  for (const auto& [key, stored] : stream.keys)
    for (const auto& [sequence, bytes] : stored) total += bytes.size();
  return total;
}

std::size_t Nats::bytes_stored() const {
  std::size_t total = 0;
  for (const auto& [name, stream] : streams_) total += bytes_in(stream);
  return total;
}

void Nats::release_held() {
  holds = nullptr;
  for (const auto& apply : std::exchange(held_, {})) apply();
}

void Nats::carry(const simulation::Node& node, std::function<void()> arrive) {
  if (cut.contains(&node) || world_.random().chance(loss)) return;
  world_.after(
      world_.random().between(std::chrono::microseconds(100), std::chrono::microseconds(500)),
      std::move(arrive));
}

Result<std::uint64_t> Nats::append(const Topic& topic, const Bytes& bytes,
                                   const cluster::AppendOptions& options) {
  Stream& stream = streams_[topic.stream];
  if (const auto repeat = stream.ids.find(options.id); repeat != stream.ids.end())
    return repeat->second;
  Entries& stored = stream.keys[topic.key];
  if (options.expected && *options.expected != (stored.empty() ? 0 : stored.rbegin()->first))
    return Error(Code::kConflict, "wrong last sequence");
  if (full && !stream.latest_only) return storage::storage_error("the stream is full");
  SYNCLINE_CHECK(!bytes_max || bytes_stored() + bytes.size() <= *bytes_max, "NATS is full");
  if (stream.latest_only) stored.clear();
  stored.emplace(++stream.last, bytes);
  if (!options.id.empty()) stream.ids.emplace(options.id, stream.last);
  return stream.last;
}

std::vector<StreamEntry> Nats::select(const Topic& topic, std::uint64_t from) {
  std::vector<StreamEntry> selected;
  for (const auto& [key, stored] : streams_[topic.stream].keys)
    if (topic.key == key || topic.key == Topic::kAll)
      for (auto at = stored.lower_bound(from); at != stored.end(); ++at)
        selected.push_back({at->first, at->second, {}, key});
  std::ranges::sort(selected, {}, &StreamEntry::sequence);
  return selected;
}

}  // namespace syncline::sim
