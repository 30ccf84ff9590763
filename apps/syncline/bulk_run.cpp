#include "bulk_run.hpp"

#include <algorithm>
#include <thread>

#include "forms.hpp"
#include "storage/storage.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

/// Enough that the hub stores many in one commit, and few enough to bound the memory of both sides.
constexpr std::size_t kRequestsAtOnce = 128;
/// Of one item while the hub lacks memory. All but the first are made after a pause, and alone.
constexpr int kMemoryAttempts = 3;
/// The wait after the hub reports a rate limit, or lacks memory.
constexpr std::chrono::seconds kRateLimitPause{1};

}  // namespace

bool ends_bulk_run(const Error& error) {
  // Smaller objects may still fit.
  if (error.reason() == "memory") return false;
  return error.code() == Code::kUnavailable || error.code() == Code::kTimeout ||
         error.code() == Code::kUnauthenticated || error.reason() == "unknown_message";
}

BulkRun::BulkRun(Client& hub, std::size_t total, const std::string& noun)
    : hub_(hub),
      total_(total),
      noun_(noun),
      progress_(total, noun + "s"),
      window_(kRequestsAtOnce) {
  for (std::size_t index = 0; index < total; ++index) waiting_.push_back(index);
}

int BulkRun::run() {
  while ((!waiting_.empty() && !stopped_) || running_ > 0) {
    progress_.show(finished_, progress_detail());
    while (!waiting_.empty() && !stopped_ && start_next()) waiting_.pop_front();
    if (running_ > 0) collect();
  }
  progress_.clear();
  if (stopped_ && finished_ == 0) throw Error(*stopped_);
  show_summary(summary());
  if (stopped_)
    throw Error(stopped_->code(), stopped_->message() + "; repeat the command to resume");
  return failed_ == 0 ? kDone : kFailed;
}

bool BulkRun::start_next() {
  if (limited_ && running_ == 0) {
    std::this_thread::sleep_for(kRateLimitPause);
    limited_ = false;
  }
  return !limited_ && running_ < window_ && start(waiting_.front());
}

void BulkRun::send(std::size_t index, const std::function<void(sync::Syncer&, Report)>& request) {
  ++running_;
  hub_.request([&](sync::Syncer& syncer, const sync::Done<void>& started) {
    request(syncer, [answers = answers_, index](Finish finish) {
      answers->emplace_back(index, std::move(finish));
    });
    started({});
  });
}

void BulkRun::collect() {
  hub_.runtime()->wait([this] { return !answers_->empty(); }, std::chrono::seconds(1));
  Answers answers;
  {
    const Executor::Guard guard = hub_.runtime()->enter();
    answers.swap(*answers_);
  }
  for (const auto& [index, finish] : answers) {
    --running_;
    if (const Result<void> outcome = finish(); outcome.ok()) {
      ++finished_;
      window_ = std::min(window_ + 1, kRequestsAtOnce);
    } else if (outcome.error().code() == Code::kTooFast ||
               (outcome.error().reason() == "memory" &&
                ++memory_failures_[index] < kMemoryAttempts)) {
      retry_later(index, outcome.error());
    } else if (outcome.error().reason() == storage::kClusterFault &&
               repeated_.insert(index).second) {
      // The object may have moved to another hub during its request.
      waiting_.push_back(index);
    } else if (!ends_bulk_run(outcome.error())) {
      fail(index, outcome.error());
    } else if (!stopped_) {
      stopped_ = outcome.error();
    }
  }
}

void BulkRun::retry_later(std::size_t index, const Error& limit) {
  waiting_.push_front(index);
  limited_ = true;
  window_ = 1;
  if (std::exchange(limit_reported_, true)) return;
  progress_.clear();
  note("slowing down: " + limit.message());
}

void BulkRun::fail(std::size_t index, const Error& error) {
  ++finished_;
  ++failed_;
  progress_.clear();
  complain(failure(index) + ": " + error.message());
}

void BulkRun::show(const std::string& text) {
  progress_.clear();
  print(text);
}

void BulkRun::warn_of(const std::string& item, const std::vector<std::string>& warnings) {
  progress_.clear();
  warn(item, warnings);
}

std::string BulkRun::summary() const {
  const std::size_t remaining = total_ - finished_;
  return std::to_string(total_) + " " + noun_ + (total_ == 1 ? ": " : "s: ") + successes() + ", " +
         std::to_string(failed_) + " failed" +
         (remaining > 0 ? ", " + std::to_string(remaining) + " remaining\n" : "\n");
}

}  // namespace syncline::command
