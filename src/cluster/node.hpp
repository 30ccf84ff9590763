// Node: one thread's part of a hub in a cluster. It owns that thread's broker, storage and router.
// The node of the first thread also runs the membership, and passes its views to the others.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster/cluster_storage.hpp"
#include "cluster/full_streams.hpp"
#include "cluster/log_changes.hpp"
#include "cluster/membership.hpp"
#include "cluster/peers.hpp"
#include "cluster/reserve.hpp"
#include "cluster/router.hpp"
#include "cluster/stream_watch.hpp"
#include "host/cluster_member.hpp"

namespace syncline::cluster {

/// A random name for one run of a program, without a "-".
std::string draw_process_name(Random& random);

/// Thread: its executor.
class Node final : public host::ClusterMember {
 public:
  /// `where`: the process name, which all nodes of a hub share, and the thread. `broker` must
  /// receive at its inbox. The references must outlive the node.
  Node(Executor& executor, const Clock& clock, std::unique_ptr<Broker> broker,
       const Endpoint& where);

  storage::Storage& storage() override { return storage_; }
  Handle attach(host::Host& host) override;
  void leave(std::function<void()> done) override;
  void claim(const std::string& url, Done<bool> done) override;
  host::ClusterCounters counters() const override;

  /// Empty while this hub is not a member.
  const std::string& hub_id() const { return view_->self; }
  /// See Router::move_objects().
  void move_objects(const std::string& hub, std::size_t count) {
    router_->move_objects(hub, count);
  }

 private:
  /// Runs `task` on the node of thread `shard`.
  void post(std::size_t shard, std::function<void(Node&)> task);
  void tick();
  /// Takes a view from the membership. First thread only.
  void publish(const std::shared_ptr<const View>& view);
  /// Gives each thread its part of the space that is left. First thread only.
  void share_space(const Result<std::uint64_t>& space);
  /// Hands a batch of objects to a new hub, if one needs them. First thread only.
  void balance();
  bool is_joining() const { return view_->self.empty() || (membership_ && !reserve_.measured()); }
  bool holds_lease() const { return clock_.now() < view_->lease_end; }
  void is_alive(const std::string& hub, Done<bool> done);
  Result<void> health() const;
  void log_health();
  void drain(Duration deadline);
  /// Counts the threads that have drained, and leaves after the last. First thread only.
  void drained();

  Executor& executor_;
  const Clock& clock_;
  const std::unique_ptr<Broker> broker_;
  const std::string process_;
  Streams streams_;
  ClusterStorage storage_;
  /// The next six are used on the first thread only.
  FullStreams full_streams_;
  Reserve reserve_;
  StreamWatch stream_watch_;
  LogChanges log_changes_{streams_, clock_};
  /// The objects in memory on each thread.
  std::vector<std::size_t> loads_;
  Duration balance_at_{0};
  std::shared_ptr<const View> view_ = std::make_shared<View>();

  host::Host* host_ = nullptr;
  std::optional<Peers> peers_;
  std::optional<Router> router_;
  std::optional<Membership> membership_;
  /// The view that was published last; `view_` follows in a later turn.
  std::shared_ptr<const View> published_ = view_;
  /// The last load that this thread has reported.
  std::size_t reported_load_ = 0;
  Handle tick_timer_;
  Handle refresh_timer_;
  Handle drain_timer_;
  std::string logged_health_;
  std::size_t threads_drained_ = 0;
  std::function<void()> on_left_;
};

}  // namespace syncline::cluster
