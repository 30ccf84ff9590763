// OwnFeed: compares this peer's classic feed with the copies of its pubs.
//
// After a restore a pub has more messages, and appending before they are here would fork the feed.
#pragma once

#include <functional>
#include <map>
#include <optional>

#include "base/backoff.hpp"
#include "peer/context.hpp"
#include "peer/network/dialer.hpp"
#include "ssb/classic.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class OwnFeed {
 public:
  enum class State {
    kOffline,
    /// A pub may have newer messages.
    kUnknown,
    kCurrent,
    /// All connected pubs hold another branch.
    kForked,
  };
  /// Gets a pub, and the number of own messages that it holds.
  using OnHeld = std::function<void(ssb::Connection&, ssb::Sequence)>;

  OwnFeed(Context& context, ssb::Node& node, ssb::Classic& classic, const Dialer& dialer)
      : context_(context), node_(node), classic_(classic), dialer_(dialer) {}

  /// Starts comparing with all pubs of the dialer. Call it again after adding one. REQUIRES: the
  /// feeds are loaded, and the own one is followed.
  void start(OnHeld on_held);
  State state() const;
  /// Asks the pubs again soon, and then less and less often until they hold the whole feed.
  void check_soon();
  /// Replaces the own branch by that of a pub. Errors: kConflict unless the feed has forked, and
  /// those of ssb::Feeds::reset().
  void reset(Done<> done);

 private:
  struct Pub {
    std::optional<ssb::RemoteFeed> copy = {};
    /// When it turned out not to serve createHistoryStream.
    std::optional<Duration> failed_at = {};
    Handle comparing = {};
    Handle timer = {};
    Backoff pause{tuning::kPubCheckFirst, tuning::kPubCheckMost};
  };

  void compare(const PublicKey& key);
  void compared(const PublicKey& key, const Result<ssb::RemoteFeed>& copy);
  void schedule(const PublicKey& key);
  bool is_current(const PublicKey& key, const Pub& pub) const;
  ssb::Sequence length() const { return classic_.feeds().sequence(context_.self()); }

  Context& context_;
  ssb::Node& node_;
  ssb::Classic& classic_;
  const Dialer& dialer_;
  OnHeld on_held_;
  Duration started_at_{};
  Duration grown_at_{};
  /// The pubs that are connected.
  std::map<PublicKey, Pub> pubs_;
  Handle watching_;
  Handle observing_;
};

}  // namespace syncline::peer
