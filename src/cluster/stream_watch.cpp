#include "cluster/stream_watch.hpp"

#include <utility>

#include "cluster/records.hpp"
#include "cluster/tuning.hpp"

namespace syncline::cluster {

StreamWatch::StreamWatch(const Clock& clock, Broker& broker,
                         std::function<void(const StreamUsages&)> on_checked)
    : clock_(clock), broker_(broker), on_checked_(std::move(on_checked)) {
  for (StreamSpec& spec : all_streams())
    if (spec.name != kHubsStream) streams_.push_back({std::move(spec)});
}

void StreamWatch::tick(bool is_member) {
  if (!is_member) {
    // Joining checks the streams.
    for (Watched& stream : streams_) stream.failure.reset();
    return;
  }
  if (clock_.now() >= check_at_) check();
}

void StreamWatch::check() {
  if (unanswered_ > 0) return;
  unanswered_ = streams_.size();
  check_at_ = clock_.now() + kStreamCheckEvery;
  for (Watched& stream : streams_)
    broker_.check(stream.spec, scope_.bind([this, &stream](const Result<StreamUsage>& usage) {
      checked(stream, usage);
      if (--unanswered_ == 0) on_checked_(usages_);
    }));
}

void StreamWatch::checked(Watched& stream, const Result<StreamUsage>& usage) {
  if (usage.ok()) {
    usages_[stream.spec.name] = *usage;
    return stream.failure.reset();
  }
  if (!stream.failure) stream.counts_from = clock_.now() + kLease;
  if (usage.error().code() == Code::kNotFound) stream.counts_from = clock_.now();
  stream.failure = fault(usage.error().message());
}

Result<void> StreamWatch::status() const {
  for (const Watched& stream : streams_)
    if (stream.failure && clock_.now() >= stream.counts_from) return *stream.failure;
  return {};
}

}  // namespace syncline::cluster
