// BulkRun: makes one request for each of many items, several at a time, and shows the progress.
//
// It keeps no state between runs. Each request must recognize work that is done, so that repeating
// the command resumes it.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "progress_bar.hpp"
#include "syncline/client.hpp"

namespace syncline::command {

/// Whether the remaining items would fail in the same way.
bool ends_bulk_run(const Error& error);

/// Thread: the command's.
class BulkRun {
 public:
  /// `noun` names one item. `hub` must outlive the run.
  BulkRun(Client& hub, std::size_t total, const std::string& noun);
  virtual ~BulkRun() = default;

  /// Prints a summary, and returns the exit status. Throws the error that ended the run early.
  int run();

 protected:
  /// Evaluates an item's answer on the command's thread.
  using Finish = std::function<Result<void>()>;
  /// Thread: the syncer's executor.
  using Report = std::function<void(Finish)>;

  /// Calls send() or fail() for an item, or returns false if it has to wait for running ones.
  virtual bool start(std::size_t index) = 0;
  /// Such as `cannot import "notes"`.
  virtual std::string failure(std::size_t index) const = 0;
  /// The summary of the items that succeeded, such as "3 created, 1 merged".
  virtual std::string successes() const = 0;
  /// Follows the count of finished items.
  virtual std::string progress_detail() const { return {}; }
  virtual void show_summary(const std::string& line) { show(line); }

  /// Runs `request` on the syncer's executor. It must lead to one call of its Report.
  void send(std::size_t index, const std::function<void(sync::Syncer&, Report)>& request);
  void fail(std::size_t index, const Error& error);
  /// Writes to standard output.
  void show(const std::string& text);
  void warn_of(const std::string& item, const std::vector<std::string>& warnings);
  Client& hub() const { return hub_; }

 private:
  using Answers = std::vector<std::pair<std::size_t, Finish>>;

  bool start_next();
  /// Waits until a request has finished, or the progress should be shown again.
  void collect();
  void retry_later(std::size_t index, const Error& limit);
  std::string summary() const;

  Client& hub_;
  const std::size_t total_;
  const std::string noun_;
  ProgressBar progress_;
  /// Thread: the syncer's executor.
  const std::shared_ptr<Answers> answers_ = std::make_shared<Answers>();

  std::deque<std::size_t> waiting_;
  std::set<std::size_t> repeated_;
  std::map<std::size_t, int> memory_failures_;
  std::size_t running_ = 0;
  /// How many requests may run. It starts again from one after a rate limit.
  std::size_t window_;
  bool limited_ = false;
  bool limit_reported_ = false;
  std::optional<Error> stopped_;
  std::size_t finished_ = 0;
  std::size_t failed_ = 0;
};

}  // namespace syncline::command
