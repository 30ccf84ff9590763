// Membership: renews this hub's lease, watches the other hubs, and evicts those that fall silent.
//
// Each hub has one key in the hubs stream. Renewal and eviction are both compare-and-set on that
// key, so a hub that renewed in time is never evicted, and an evicted hub never renews. Leases
// compare durations on one machine; clocks need not agree.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "cluster/broker.hpp"
#include "cluster/records.hpp"
#include "cluster/streams.hpp"

namespace syncline::cluster {

/// The cluster as one hub sees it. Immutable, so all threads share it.
struct View {
  /// This hub's id; empty while it is not a member.
  std::string self;
  /// No other hub owns an object of this one before this time.
  Duration lease_end{0};
  /// The other live hubs, and their numbers of threads.
  std::map<std::string, std::size_t> hubs;
  /// The loads of those whose stored record has been read.
  std::map<std::string, HubLoad> loads;
  /// Hubs that have left or were evicted recently.
  std::set<std::string> gone;
  /// Why this hub is not a member; nullopt while joining may still succeed at once.
  std::optional<Error> failure;
  /// The stored record of one of `hubs` is that of release 0.7.
  bool has_hub_of_0_7 = false;
};

/// One for each hub. Thread: the executor of its broker.
class Membership {
 public:
  using OnView = std::function<void(std::shared_ptr<const View>)>;

  /// The references must outlive it. `process`: the random part of this hub's ids.
  Membership(const Clock& clock, Broker& broker, std::string process, std::size_t threads,
             OnView on_view);

  /// Call it every kTick.
  void tick();
  /// Sets the number of objects that the next renewal reports.
  void set_load(std::size_t objects) { load_ = objects; }
  void set_on_full(Streams::OnFull on_full) { on_full_ = std::move(on_full); }
  /// Applies a record that another hub has sent ahead of the next poll.
  void apply(const HubRecord& record) { apply(record, 0); }
  /// Evicts `hub` even if it renews its lease. `fault` continues its name in the log.
  void expel(const std::string& hub, const std::string& fault);
  /// Ends the membership for good, then calls `done`, possibly at once.
  void leave(std::function<void()> done);

 private:
  struct Other {
    std::size_t threads = 0;
    /// Of its newest record, and when that was first seen.
    std::uint64_t sequence = 0;
    Duration seen_at{0};
    bool evicting = false;
    std::optional<HubLoad> load = {};
    bool is_of_0_7 = false;
  };

  void join();
  /// Goes on with register_id(), unless a hub of a release before 0.7 is alive.
  void check_releases(std::uint64_t from);
  void register_id();
  Bytes own_record(const std::string& id) const;
  /// Appends to the key of `hub`, and reports a full stream.
  void append(const std::string& hub, const Bytes& record, std::optional<std::uint64_t> expected,
              Done<std::uint64_t> done);
  void fail_join(const Error& error);
  void renew();
  void renewed(std::uint64_t sequence, Duration sent_at);
  void poll();
  void evict(const std::string& hub, std::optional<std::uint64_t> expected);
  /// Reads the record of `hub` from the leader, applies it, and calls `done`.
  void look_up(const std::string& hub, std::function<void()> done);
  void apply(const HubRecord& record, std::uint64_t sequence);
  void end(std::optional<Error> failure);
  void publish();

  const Clock& clock_;
  Broker& broker_;
  const std::string process_;
  const std::size_t threads_;
  const OnView on_view_;
  Streams::OnFull on_full_;
  std::size_t load_ = 0;

  std::string self_;
  Duration joined_at_{0};
  std::uint64_t attempts_ = 0;
  /// Ids of this hub that others may still take for alive.
  std::vector<std::string> former_;
  std::optional<Error> failure_;
  bool left_ = false;
  /// The newest record of a hub before 0.7 that an attempt to join has seen, and since when.
  struct {
    std::string hub;
    std::uint64_t sequence = 0;
    Duration seen_at{0};
  } outdated_;

  /// A join or a renewal is in flight.
  bool writing_ = false;
  Duration write_at_{0};
  std::uint64_t sequence_ = 0;
  /// When the last successful renewal was sent.
  Duration renewed_at_{0};
  Duration healthy_since_{0};
  std::string renewal_error_;

  bool polling_ = false;
  Duration poll_at_{0};
  std::uint64_t polled_upto_ = 0;
  std::map<std::string, Other> others_;
  /// With the time at which that became known.
  std::map<std::string, Duration> gone_;
  CallbackScope scope_;
};

}  // namespace syncline::cluster
