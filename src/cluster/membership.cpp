#include "cluster/membership.hpp"

#include <utility>

#include "base/log.hpp"
#include "bus/codec.hpp"
#include "cluster/tuning.hpp"

namespace syncline::cluster {
namespace {

constexpr const char* kOutdated = "runs a release before 0.7";

/// REQUIRES: it is a stored record, and no announcement.
bool is_outdated(const HubRecord& record) { return record.threads > 0 && record.is_short; }

}  // namespace

Membership::Membership(const Clock& clock, Broker& broker, std::string process, std::size_t threads,
                       OnView on_view)
    : clock_(clock),
      broker_(broker),
      process_(std::move(process)),
      threads_(threads),
      on_view_(std::move(on_view)) {}

void Membership::tick() {
  if (left_ || broker_.starting()) return;
  const Duration now = clock_.now();
  // A hub that was paused has had no error. Its next renewal shows whether it was evicted.
  if (!self_.empty() && now > renewed_at_ + kLease + kLeaseGrace && !renewal_error_.empty())
    end(fault(renewal_error_));
  if (!writing_ && now >= write_at_) self_.empty() ? join() : renew();
  if (self_.empty()) return;
  if (!polling_ && now >= poll_at_) poll();

  std::erase_if(gone_, [now](const auto& one) { return now > one.second + kHubRecordAge; });
  if (now > renewed_at_ + kHealthyBeforeEvicting || now < healthy_since_ + kHealthyBeforeEvicting)
    return;
  for (auto& [hub, other] : others_)
    if (now >= other.seen_at + kLease && !std::exchange(other.evicting, true))
      evict(hub, other.sequence);
}

// ---- this hub ----

void Membership::join() {
  writing_ = true;
  broker_.prepare(all_streams(), scope_.bind([this](const Result<void>& prepared) {
    if (!prepared.ok()) return fail_join(prepared.error());
    broker_.last(restore_marker(),
                 scope_.bind([this](const Result<std::optional<StreamEntry>>& marker) {
                   if (!marker.ok()) return fail_join(marker.error());
                   if (!*marker) return check_releases(1);
                   fail_join(
                       fault("a restore of this cluster is not finished: wait for it, or "
                             "repeat the same `syncline restore` to resume it"));
                 }));
  }));
}

void Membership::check_releases(std::uint64_t from) {
  broker_.read({kHubsStream, Topic::kAll}, from,
               scope_.bind([this](const Result<EntryBatch>& batch) {
                 if (!batch.ok()) return fail_join(batch.error());
                 for (const StreamEntry& entry : batch->entries)
                   if (const auto record = decode_hub(entry.bytes);
                       record && is_outdated(*record) && entry.sequence > outdated_.sequence)
                     outdated_ = {record->hub, entry.sequence, clock_.now()};
                 if (batch->more && !batch->entries.empty())
                   return check_releases(batch->entries.back().sequence + 1);
                 // A hub that was killed leaves its record, but renews it no more.
                 if (outdated_.sequence == 0 || clock_.now() >= outdated_.seen_at + kLease)
                   return register_id();
                 fail_join(fault("hub " + outdated_.hub + " " + kOutdated +
                                 ": stop it, or upgrade the cluster to 0.7 first"));
               }));
}

void Membership::register_id() {
  const std::string id = process_ + '-' + std::to_string(++attempts_);
  joined_at_ = clock_.now();
  append(id, own_record(id), 0, [this, id](const Result<std::uint64_t>& stored) {
    if (!stored.ok()) {
      if (stored.error().code() == Code::kUnavailable) former_.push_back(id);
      return fail_join(stored.error());
    }
    self_ = id;
    failure_.reset();
    polled_upto_ = 0;
    for (const std::string& former : std::exchange(former_, {})) {
      gone_.emplace(former, joined_at_);
      evict(former, std::nullopt);
    }
    renewed(*stored, joined_at_);
    poll();
  });
}

Bytes Membership::own_record(const std::string& id) const {
  return encode_hub({id, threads_, HubLoad{load_, clock_.now() < joined_at_ + kNewHubTime},
                     bus::release_feature()});
}

void Membership::append(const std::string& hub, const Bytes& record,
                        std::optional<std::uint64_t> expected, Done<std::uint64_t> done) {
  broker_.append({kHubsStream, hub}, record, {.expected = expected},
                 scope_.bind([this, bytes = record.size(),
                              done = std::move(done)](Result<std::uint64_t> stored) {
                   if (!stored.ok() && stored.error().code() == Code::kInternal && on_full_)
                     on_full_(kHubsStream, bytes, stored.error());
                   done(std::move(stored));
                 }));
}

void Membership::fail_join(const Error& error) {
  writing_ = false;
  write_at_ = clock_.now() + kRenewEvery;
  failure_ = fault(error.message());
  publish();
}

void Membership::renew() {
  writing_ = true;
  append(self_, own_record(self_), sequence_,
         [this, sent_at = clock_.now()](const Result<std::uint64_t>& stored) {
           if (stored.ok()) return renewed(*stored, sent_at);
           if (stored.error().code() == Code::kConflict)
             return look_up(self_, [this] { writing_ = false; });
           writing_ = false;
           renewal_error_ = stored.error().message();
         });
}

void Membership::renewed(std::uint64_t sequence, Duration sent_at) {
  const Duration now = clock_.now();
  if (now > renewed_at_ + kHealthyBeforeEvicting) healthy_since_ = now;
  writing_ = false;
  // Half a tick early, so that the tick at the end of the period is not missed.
  write_at_ = sent_at + kRenewEvery - kTick / 2;
  sequence_ = sequence;
  renewed_at_ = sent_at;
  renewal_error_.clear();
  publish();
}

void Membership::end(std::optional<Error> failure) {
  scope_.cancel();
  writing_ = polling_ = false;
  write_at_ = {};
  if (!self_.empty()) former_.push_back(std::exchange(self_, {}));
  others_.clear();
  failure_ = std::move(failure);
  publish();
}

void Membership::leave(std::function<void()> done) {
  const std::string id = self_;
  left_ = true;
  end(Error(Code::kUnavailable, "shutdown", "the hub is shutting down"));
  if (id.empty()) return done();
  broker_.append({kHubsStream, id}, encode_hub({id, 0}), {},
                 scope_.bind([done = std::move(done)](const Result<std::uint64_t>&) { done(); }));
}

// ---- the others ----

void Membership::poll() {
  polling_ = true;
  poll_at_ = clock_.now() + kRenewEvery / 2;
  broker_.read({kHubsStream, Topic::kAll}, polled_upto_ + 1,
               scope_.bind([this](const Result<EntryBatch>& batch) {
                 polling_ = false;
                 if (!batch.ok()) return;
                 for (const StreamEntry& entry : batch->entries) {
                   polled_upto_ = entry.sequence;
                   if (const auto record = decode_hub(entry.bytes)) apply(*record, entry.sequence);
                 }
               }));
}

void Membership::expel(const std::string& hub, const std::string& fault) {
  if (self_.empty() || gone_.contains(hub) || std::exchange(others_[hub].evicting, true)) return;
  log::warning("cluster", "hub " + hub + " " + fault + ": evicting it");
  evict(hub, std::nullopt);
}

void Membership::evict(const std::string& hub, std::optional<std::uint64_t> expected) {
  broker_.append({kHubsStream, hub}, encode_hub({hub, 0}), {.expected = expected},
                 scope_.bind([this, hub](const Result<std::uint64_t>& stored) {
                   if (stored.ok()) return apply({hub, 0}, *stored);
                   look_up(hub, [this, hub] {
                     if (const auto other = others_.find(hub); other != others_.end())
                       other->second.evicting = false;
                   });
                 }));
}

void Membership::look_up(const std::string& hub, std::function<void()> done) {
  broker_.last({kHubsStream, hub},
               scope_.bind([this, hub, done = std::move(done)](
                               const Result<std::optional<StreamEntry>>& newest) {
                 done();
                 if (!newest.ok()) return;
                 if (!*newest) return apply({hub, 0}, 0);
                 if (const auto record = decode_hub((*newest)->bytes))
                   apply(*record, (*newest)->sequence);
               }));
}

void Membership::apply(const HubRecord& record, std::uint64_t sequence) {
  if (self_.empty() || gone_.contains(record.hub)) return;
  if (record.hub == self_) {
    // This may be a renewal whose acknowledgement was lost.
    if (record.threads > 0) return void(sequence_ = std::max(sequence_, sequence));
    log::warning("cluster", "this hub was evicted: giving up its objects and joining again");
    return end(std::nullopt);
  }
  if (record.threads == 0) {
    if (others_.erase(record.hub) > 0) log::info("cluster", "hub " + record.hub + " is gone");
    gone_.emplace(record.hub, clock_.now());
    return publish();
  }
  if (sequence > 0 && is_outdated(record)) return expel(record.hub, kOutdated);
  const auto [other, added] = others_.try_emplace(record.hub);
  if (!added && sequence <= other->second.sequence) return;
  other->second = {.threads = record.threads,
                   .sequence = sequence,
                   .seen_at = clock_.now(),
                   .load = record.load,
                   .is_of_0_7 = sequence > 0 && record.release.empty()};
  if (!added) return;
  log::info("cluster", "hub " + record.hub + " is a member");
  publish();
}

void Membership::publish() {
  const auto view = std::make_shared<View>();
  view->self = self_;
  view->lease_end = renewed_at_ + kLease;
  for (const auto& [hub, other] : others_) {
    view->hubs.emplace(hub, other.threads);
    if (other.load) view->loads.emplace(hub, *other.load);
    view->has_hub_of_0_7 |= other.is_of_0_7;
  }
  for (const auto& [hub, since] : gone_) view->gone.insert(hub);
  view->failure = failure_;
  on_view_(view);
}

}  // namespace syncline::cluster
