#include "ssb/ebt_sources.hpp"

#include <tuple>

namespace syncline::ssb {

void EbtSources::review(const LogId& log) {
  if (EbtSession* source = source_of(log); source != nullptr && usable(*source, log)) {
    prefer_author(log, *source);
  } else {
    set_source(log, nullptr);
    set_source(log, candidate(log));
  }
  if (candidate(log) == nullptr) {
    if (contested_.erase(log) > 0) on_progress(log);
    return;
  }
  contested_.insert(log);
  if (!timer_)
    timer_ = context_.node.environment().executor.after(tuning::kStallPeriod,
                                                        [this] { check_stalls(); });
}

void EbtSources::on_progress(const LogId& log) {
  if (const auto found = sources_.find(log); found != sources_.end())
    found->second.stalled_periods = 0;
}

std::vector<LogId> EbtSources::remove(const EbtSession& session) {
  std::vector<LogId> orphans;
  for (const auto& [log, source] : sources_)
    if (source.session == &session) orphans.push_back(log);
  for (const LogId& log : orphans) sources_.erase(log);
  return orphans;
}

Sequence EbtSources::held(const LogId& log) const {
  const auto found = context_.lengths.find(log);
  return found == context_.lengths.end() ? 0 : found->second.held;
}

EbtSession* EbtSources::source_of(const LogId& log) const {
  const auto found = sources_.find(log);
  return found == sources_.end() ? nullptr : found->second.session;
}

bool EbtSources::usable(EbtSession& session, const LogId& log) const {
  const Link* link = session.find(log);
  return link != nullptr && link->remote && !link->rejected &&
         context_.logs.wants(session.peer(), log);
}

EbtSession* EbtSources::candidate(const LogId& log) const {
  const Sequence length = held(log);
  EbtSession* best = nullptr;
  std::tuple<bool, bool, Sequence> best_rank;
  for (const auto& [peer, session] : sessions_) {
    const Link* link = session->find(log);
    if (link == nullptr || link->pulling || link->remote.value_or(0) <= length) continue;
    if (!usable(*session, log)) continue;
    const std::tuple rank(!link->stalled, context_.logs.is_author(peer, log), *link->remote);
    if (best != nullptr && rank <= best_rank) continue;
    best = session.get();
    best_rank = rank;
  }
  return best;
}

void EbtSources::prefer_author(const LogId& log, EbtSession& source) {
  // A change in the middle of a catch-up would fetch the entries in flight twice.
  const Sequence length = held(log);
  if (source.find(log)->remote > length || context_.logs.is_author(source.peer(), log)) return;
  for (const auto& [peer, session] : sessions_) {
    const Link* link = session->find(log);
    if (link != nullptr && !link->replaced && context_.logs.is_author(peer, log) &&
        usable(*session, log))
      return set_source(log, session.get());
  }
}

void EbtSources::set_source(const LogId& log, EbtSession* session) {
  if (EbtSession* previous = source_of(log)) {
    previous->find(log)->pulling = false;
    previous->restate(log);
    sources_.erase(log);
  }
  if (session == nullptr) return;
  session->find(log)->pulling = true;
  session->restate(log);
  sources_.emplace(log, Source{session});
}

void EbtSources::check_stalls() {
  timer_.reset();
  for (const auto& entry : sessions_) entry.second->count_period();
  for (const LogId& log : std::set<LogId>(contested_)) {
    check_stall(log);
    review(log);
  }
  flush_();
}

void EbtSources::check_stall(const LogId& log) {
  const auto found = sources_.find(log);
  EbtSession* next = candidate(log);
  if (found == sources_.end() || next == nullptr) return;
  Source& source = found->second;
  Link& link = *source.session->find(log);

  const bool announced = link.remote > held(log);
  int periods_max = tuning::kBehindPeriodsMax;
  if (announced && !link.stalled) {
    const bool silent = source.session->silent_periods() >= tuning::kSilentPeriodsMax;
    periods_max = silent ? tuning::kSilentPeriodsMax : tuning::kBusyPeriodsMax;
  }
  // A neighbour that announces entries which it never sends must not keep winning.
  if (next->find(log)->stalled) periods_max = tuning::kBusyPeriodsMax;
  if (++source.stalled_periods < periods_max) return;

  link.stalled = announced;
  link.replaced = true;
  set_source(log, next);
}

}  // namespace syncline::ssb
