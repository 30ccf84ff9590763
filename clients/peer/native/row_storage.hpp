// RowStorage: the storage port on Rows. docs/internals/formats.md has the keys and values.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "base/executor.hpp"
#include "rows.hpp"
#include "storage/storage.hpp"

namespace syncline::browser {

/// Writes that wait together share one transaction. Thread: the executor.
class RowStorage final : public storage::Storage {
 public:
  /// `run` must exceed that of every earlier storage that has written to `rows`. The references
  /// must outlive it.
  RowStorage(Executor& executor, Rows& rows, std::uint32_t run)
      : executor_(executor), rows_(rows), run_(run) {}

  storage::Ticket append(std::vector<storage::Record> records,
                         std::function<void(Result<storage::Ticket>)> on_durable) override;
  void load(const std::string& object,
            std::function<void(Result<std::optional<storage::Stored>>)> done) override;
  void fold(const std::string& object, std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from,
            std::function<void(Result<void>)> done) override;
  void list(const std::string& glob, const std::string& after, std::size_t limit,
            std::function<void(Result<std::vector<storage::ListEntry>>)> done) override;
  /// Fails for a few seconds after a failed write. A browser does not tell when it has space again.
  Result<void> writable() const override;

 private:
  struct Listing;
  struct Fold {
    std::string object;
    std::uint64_t upto = 0;
  };
  /// A write, or else a read, which only waits for the writes before it.
  struct Call {
    std::vector<Rows::Change> changes = {};
    std::function<void(Result<void>)> on_written = {};
    /// Set until the fold has been checked against the stored one.
    std::optional<Fold> fold = {};
    std::function<void()> read = {};
  };

  void enqueue(Call call);
  void advance();
  void check_fold();
  void commit();
  void report(std::vector<Call> writes, const Result<void>& result);
  void list_page(Listing listing);

  Executor& executor_;
  Rows& rows_;
  const std::uint32_t run_;
  storage::Ticket last_ticket_ = 0;
  /// With `run_`, it orders the updates that have one seq.
  std::uint64_t updates_ = 0;
  std::deque<Call> calls_;
  /// Whether advance() is going to be called.
  bool is_busy_ = false;
  std::optional<Error> recent_failure_;
  Handle failure_timer_;
  CallbackScope scope_;
};

}  // namespace syncline::browser
