#include "sync/status_watch.hpp"

#include <utility>

#include "sync/tuning.hpp"

namespace syncline::sync {

SyncStatus StatusWatch::current() const {
  std::set<std::string> requested = requests_.unsent_urls();
  SyncStatus status{.rejected = rejected_.size() + requests_.rejected().size()};
  if (options_.host_work)
    for (HostWork& work : options_.host_work()) {
      if (work.undone_edits > 0) ++status.rejected;
      if (work.is_unsent) requested.insert(std::move(work.url));
    }
  status.unsent = requested.size();
  for (const auto& replica : copies_.replicas()) {
    const std::string& url = replica->url();
    // A held copy and its files wait for a decision, and not for the hub.
    if (replica->resolver().held())
      status.unsent -= requested.count(url);
    else if ((replica->has_unsent() || replica->is_missing() || !replica->confirmed()) &&
             !requested.contains(url))
      ++status.unsent;
    if (replica->resolver().undecided()) ++status.rejected;
  }
  return status;
}

void StatusWatch::report_to(std::function<void(const SyncStatus&)> listener) {
  listener_ = std::move(listener);
  post();
}

void StatusWatch::touch() {
  is_due_ = true;
  if (!pause_) post();
}

void StatusWatch::note_write() { reported_.unsent == 0 ? post() : touch(); }

void StatusWatch::post() {
  if (listener_ && !std::exchange(is_posted_, true))
    executor_.post(scope_.bind([this] { report(); }));
}

void StatusWatch::report() {
  is_due_ = is_posted_ = false;
  pause_ = executor_.after(tuning::kStatusPause, [this] {
    pause_.reset();
    if (is_due_) post();
  });
  if (options_.host_work) next_look_ = executor_.after(tuning::kHostWorkPause, [this] { touch(); });
  const SyncStatus status = reported_ = current();
  // The listener may replace itself.
  const auto listener = listener_;
  listener(status);
}

}  // namespace syncline::sync
