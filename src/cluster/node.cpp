#include "cluster/node.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/log.hpp"
#include "cluster/balancer.hpp"
#include "host/host.hpp"
#include "host/webhooks.hpp"
#include "stored/object_state.hpp"

namespace syncline::cluster {

std::string draw_process_name(Random& random) { return stored::draw_incarnation(random); }

Node::Node(Executor& executor, const Clock& clock, std::unique_ptr<Broker> broker,
           const Endpoint& where)
    : executor_(executor),
      clock_(clock),
      broker_(std::move(broker)),
      process_(where.hub),
      streams_(executor, clock, *broker_, where.inbox()),
      storage_(streams_, {.is_alive = [this](const std::string& hub,
                                             Done<bool> done) { is_alive(hub, std::move(done)); },
                          .holds_lease = [this] { return holds_lease(); },
                          .health = [this] { return health(); }}),
      full_streams_(*broker_),
      reserve_(clock, *broker_, [this](const Result<std::uint64_t>& space) { share_space(space); }),
      stream_watch_(clock, *broker_,
                    [this](const StreamUsages& usages) { reserve_.update(usages); }) {}

Handle Node::attach(host::Host& host) {
  host_ = &host;
  if (stored::MemoryBudget* const memory = host.rooms().ports().memory) {
    // The entries from NATS are one more copy.
    storage_.set_check_snapshot(
        [memory](std::uint64_t bytes) { return memory->check_read(bytes + bytes / 2); });
  }
  peers_.emplace(host.rooms().ports(), *broker_, [this](const HubRecord& record) {
    if (membership_) membership_->apply(record);
  });
  router_.emplace(host.rooms(), storage_, *peers_);
  const auto on_full = [this](const std::string& stream, std::size_t bytes, const Error& error) {
    post(0, [=](Node& first) { first.full_streams_.add(stream, bytes, error); });
  };
  streams_.set_on_full(on_full);
  streams_.set_allowance(0);
  streams_.set_file_space({.allowance = 0});
  streams_.set_on_used_up([this] { post(0, [](Node& first) { first.stream_watch_.check(); }); });
  if (host.bus().shard() == 0) {
    membership_.emplace(clock_, *broker_, process_, host.bus().shards(),
                        [this](const std::shared_ptr<const View>& view) { publish(view); });
    membership_->set_on_full(on_full);
    loads_.resize(host.bus().shards());
  }
  tick_timer_ = executor_.after(kTick, [this] { tick(); });
  return Handle([this] {
    for (Handle* const timer : {&tick_timer_, &refresh_timer_, &drain_timer_}) timer->reset();
    streams_.cancel();
    membership_.reset();
    router_.reset();
    peers_.reset();
  });
}

void Node::post(std::size_t shard, std::function<void(Node&)> task) {
  host_->post(shard, [task = std::move(task)](host::Host& host) {
    task(static_cast<Node&>(*host.cluster()));
  });
}

void Node::tick() {
  tick_timer_ = executor_.after(kTick, [this] { tick(); });
  router_->tick();
  // Without a connection, a stalled link is this hub's own fault.
  for (const std::string& hub : peers_->tick())
    if (broker_->status().ok())
      post(0, [hub](Node& first) { first.membership_->expel(hub, "does not confirm messages"); });
  if (const std::size_t load = host_->rooms().loaded(); std::exchange(reported_load_, load) != load)
    post(0, [load, shard = host_->bus().shard()](Node& first) { first.loads_[shard] = load; });
  if (!membership_) return;
  balance();
  membership_->tick();
  full_streams_.probe(clock_.now());
  stream_watch_.tick(!view_->self.empty());
  if (!view_->self.empty()) log_changes_.tick();
  log_health();
}

void Node::share_space(const Result<std::uint64_t>& space) {
  const std::size_t shards = host_->bus().shards();
  std::size_t threads = shards;
  for (const auto& [hub, count] : view_->hubs) threads += count;
  Result<std::uint64_t> allowance = space;
  // Half, because the sizes of the streams lack the appends that are on their way.
  if (allowance.ok()) *allowance = *allowance / (2 * threads) + 1;
  FileSpace files = reserve_.file_space();
  files.allowance = files.allowance / (2 * threads) + 1;
  for (std::size_t shard = 0; shard < shards; ++shard)
    post(shard, [allowance, files](Node& node) {
      node.streams_.set_allowance(allowance);
      node.streams_.set_file_space(files);
    });
}

void Node::balance() {
  const std::size_t load = std::accumulate(loads_.begin(), loads_.end(), std::size_t{0});
  membership_->set_load(load);
  if (clock_.now() < balance_at_ || !health().ok()) return;
  const std::optional<MoveBatch> batch = next_move_batch(*view_, load);
  if (!batch) return;
  balance_at_ = clock_.now() + kMoveEvery;
  // Each thread gives in proportion to its load.
  std::size_t seen = host_->rooms().ports().random.next() % load;
  for (std::size_t shard = 0; shard < loads_.size(); ++shard) {
    seen += loads_[shard] * batch->objects;
    if (const std::size_t count = seen / load; count > 0)
      post(shard, [hub = batch->hub, count](Node& node) { node.move_objects(hub, count); });
    seen %= load;
  }
}

void Node::publish(const std::shared_ptr<const View>& view) {
  const std::shared_ptr<const View> before = std::exchange(published_, view);
  const bool hubs_changed = view->self != before->self || view->hubs != before->hubs;
  for (std::size_t shard = 0; shard < host_->bus().shards(); ++shard) {
    post(shard, [view, hubs_changed](Node& node) {
      if (std::exchange(node.view_, view)->self != view->self) node.log_changes_.reset();
      node.router_->set_view(view);
      if (table::LiveLists* const lists = node.host_->live_lists();
          lists != nullptr && hubs_changed)
        lists->cluster_changed(std::bind_front(&LogChanges::find, &node.log_changes_));
    });
  }
  if (view->self.empty()) return;
  for (const auto& [hub, threads] : view->hubs)
    if (!before->hubs.contains(hub)) peers_->announce(hub, {view->self, host_->bus().shards()});
  // Notices are lost if their hub dies, or does not know this one yet.
  const auto is_gone = [&](const auto& hub) { return view->gone.contains(hub.first); };
  if (view->self != before->self || std::ranges::any_of(before->hubs, is_gone))
    refresh_timer_ = executor_.after(2 * kRenewEvery, [this] {
      host_->directory()->refresh();
      host_->webhooks().recover();
      host_->file_sweep()->start();
    });
}

void Node::is_alive(const std::string& hub, Done<bool> done) {
  if (view_->hubs.contains(hub)) return done(true);
  if (view_->gone.contains(hub) || hub.starts_with(process_)) return done(false);
  streams_.last({kHubsStream, hub},
                [done = std::move(done)](const Result<std::optional<StreamEntry>>& newest) {
                  if (!newest.ok()) return done(newest.error());
                  if (!*newest) return done(false);
                  const Result<HubRecord> record = decode_hub((*newest)->bytes);
                  record.ok() ? done(record->threads > 0) : done(fault(record.error().message()));
                });
}

void Node::claim(const std::string& url, Done<bool> done) {
  storage_.locate(
      url, {}, [this, url, done = std::move(done)](const Result<std::optional<Endpoint>>& owner) {
        owner.ok() ? done(storage_.owns(url)) : done(owner.error());
      });
}

Result<void> Node::health() const {
  SYNCLINE_TRY(broker_->status());
  if (view_->failure) return *view_->failure;
  if (is_joining()) return fault("this hub is joining its cluster");
  SYNCLINE_TRY(full_streams_.status());
  if (!holds_lease())
    return fault("this hub cannot renew its lease: JetStream has no quorum, or is overloaded");
  SYNCLINE_TRY(stream_watch_.status());
  return reserve_.status();
}

void Node::log_health() {
  if ((is_joining() && !view_->failure) || on_left_) return;
  const Result<void> state = health();
  const std::string line = state.ok() ? "ready as hub " + view_->self : state.error().message();
  if (line == std::exchange(logged_health_, line)) return;
  state.ok() ? log::info("cluster", line) : log::error("cluster", "not ready: " + line);
}

host::ClusterCounters Node::counters() const {
  return {.hubs = view_->self.empty() ? 0 : view_->hubs.size() + 1,
          .objects_owned = storage_.objects_owned(),
          .takeovers = storage_.takeovers(),
          .moves = storage_.moves(),
          .messages_forwarded = peers_->messages_sent(),
          .frames_sent = peers_->frames_sent(),
          .appends = streams_.append_durations()};
}

// ---- leaving ----

void Node::leave(std::function<void()> done) {
  on_left_ = std::move(done);
  if (!view_->self.empty()) storage_.remove_blank_claims();
  drain(clock_.now() + kDrainTimeout);
}

void Node::drain(Duration deadline) {
  drain_timer_ = executor_.after(kTick / 10, [this, deadline] {
    const bool idle = router_->idle() && streams_.idle() && peers_->drained();
    if (!idle && clock_.now() < deadline) return drain(deadline);
    post(0, [](Node& first) { first.drained(); });
    if (!membership_) on_left_();
  });
}

void Node::drained() {
  if (++threads_drained_ < host_->bus().shards()) return;
  membership_->leave([this, view = published_] {
    for (const auto& [hub, threads] : view->hubs) peers_->announce(hub, {view->self, 0});
    on_left_();
  });
}

}  // namespace syncline::cluster
