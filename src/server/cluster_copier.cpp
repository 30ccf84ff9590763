#include "server/cluster_copier.hpp"

#include <algorithm>

#include "cluster/node.hpp"

namespace syncline::server {
namespace {

/// Objects that are copied at the same time.
constexpr std::size_t kCopiesInFlight = 16;
/// For one attempt. A dead server is noticed after 1.5 times this, which must be within kPatience.
constexpr std::chrono::seconds kCopyTimeout{8};

adapters::NatsOptions with_copy_timeout(adapters::NatsOptions nats) {
  nats.timeout = kCopyTimeout;
  return nats;
}

}  // namespace

ClusterCopier::ClusterCopier(const adapters::NatsOptions& nats)
    : self_{cluster::draw_process_name(random_), 0},
      broker_(executor_, executor_, with_copy_timeout(nats), self_.inbox()) {
  executor_.run_until([this] { return !broker_.starting(); }, Duration::max());
  broker_.status().or_throw();
  storage_.set_self(self_);
}

std::vector<storage::ListEntry> ClusterCopier::list(std::size_t limit) {
  return await<std::vector<storage::ListEntry>>(
             [&](auto done) { storage_.list({}, {}, limit, done); })
      .take_or_throw();
}

std::optional<cluster::StreamEntry> ClusterCopier::last(const cluster::Topic& topic) {
  return await<std::optional<cluster::StreamEntry>>([&](auto done) { streams_.last(topic, done); })
      .take_or_throw();
}

Result<cluster::Done<void>> ClusterCopier::begin_copy() {
  SYNCLINE_TRY(wait_for_copies(kCopiesInFlight - 1));
  ++copies_;
  return cluster::Done<void>([this](const Result<void>& copied) {
    --copies_;
    if (outcome_.ok()) outcome_ = copied;
  });
}

Result<void> ClusterCopier::wait_for_copies(std::size_t left) {
  executor_.run_until([&] { return copies_ <= (outcome_.ok() ? left : 0); }, Duration::max());
  return outcome_;
}

void store_object(storage::Storage& target, const std::string& url, storage::Stored stored,
                  Existing existing, const cluster::Done<void>& done) {
  std::vector<storage::Record> records = std::move(stored.tail);
  const std::uint64_t seq = std::max(stored.upto, records.empty() ? 0 : records.back().seq);
  if (existing == Existing::kDiscard)
    records.insert(records.begin(), {.object = url, .kind = storage::RecordKind::kReset});
  records.push_back({.object = url,
                     .seq = seq,
                     .kind = storage::RecordKind::kHead,
                     .bytes = std::move(stored.head)});
  target.append(std::move(records),
                [&target, url, done, upto = stored.upto, snapshot = std::move(stored.snapshot)](
                    const Result<storage::Ticket>& appended) mutable {
                  if (!appended.ok()) return done(appended.error());
                  upto == 0 ? done({}) : target.fold(url, upto, std::move(snapshot), 0, done);
                });
}

}  // namespace syncline::server
