// Chooses the neighbour that pushes each log, and replaces it when it stalls.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>

#include "ssb/ebt_session.hpp"

namespace syncline::ssb {

using EbtSessions = std::map<PublicKey, std::unique_ptr<EbtSession>>;

/// Queues its requests on the sessions. Thread: the node's executor.
class EbtSources {
 public:
  /// `flush` sends the requests that a timer has queued.
  EbtSources(const EbtSession::Context& context, const EbtSessions& sessions,
             std::function<void()> flush)
      : context_(context), sessions_(sessions), flush_(std::move(flush)) {}

  /// Reconsiders the source after any change to the log or its links.
  void review(const LogId& log);
  /// Records that the log has grown.
  void on_progress(const LogId& log);
  /// Forgets a session that is about to end, and returns the logs that need a review.
  std::vector<LogId> remove(const EbtSession& session);
  /// Null if the log has no source.
  EbtSession* source_of(const LogId& log) const;

 private:
  struct Source {
    EbtSession* session = nullptr;
    /// The periods without progress in which another neighbour was ahead.
    int stalled_periods = 0;
  };

  Sequence held(const LogId& log) const;
  bool usable(EbtSession& session, const LogId& log) const;
  /// The best neighbour, other than the source, that has entries which we lack.
  EbtSession* candidate(const LogId& log) const;
  void prefer_author(const LogId& log, EbtSession& source);
  void set_source(const LogId& log, EbtSession* session);
  void check_stalls();
  void check_stall(const LogId& log);

  const EbtSession::Context context_;
  const EbtSessions& sessions_;
  const std::function<void()> flush_;
  std::map<LogId, Source> sources_;
  /// The logs that have a source and a candidate.
  std::set<LogId> contested_;
  Handle timer_;
};

}  // namespace syncline::ssb
