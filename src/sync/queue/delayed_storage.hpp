// DelayedStorage: joins the appends of an interval into one, since each commit writes whole pages.
#pragma once

#include <memory>
#include <utility>

#include "base/executor.hpp"
#include "storage/pending_appends.hpp"
#include "storage/storage.hpp"

namespace syncline::sync {

/// Appends keep their order across objects, so a crash leaves a prefix of them. Every other call,
/// and the destructor, flushes first. Thread: the executor.
class DelayedStorage final : public storage::Storage {
 public:
  /// REQUIRES: a failed append of `inner` takes those of all objects with it.
  DelayedStorage(std::unique_ptr<Storage> inner, Executor& executor, Duration interval)
      : inner_(std::move(inner)), executor_(executor), interval_(interval) {}
  ~DelayedStorage() override {
    flush();
    pending_->close();
  }

  /// Passes the waiting appends on now.
  void flush();

  storage::Ticket append(std::vector<storage::Record> records,
                         std::function<void(Result<storage::Ticket>)> on_durable) override;
  void load(const std::string& object,
            std::function<void(Result<std::optional<storage::Stored>>)> done) override;
  void fold(const std::string& object, std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from,
            std::function<void(Result<void>)> done) override;
  void list(const std::string& glob, const std::string& after, std::size_t limit,
            std::function<void(Result<std::vector<storage::ListEntry>>)> done) override;
  bool has_space_for_file(std::uint64_t bytes) const override {
    return inner_->has_space_for_file(bytes);
  }

 private:
  const std::unique_ptr<Storage> inner_;
  Executor& executor_;
  const Duration interval_;
  std::vector<storage::Record> waiting_;
  /// Set while an append waits.
  Handle timer_;
  const std::shared_ptr<storage::PendingAppends> pending_ =
      std::make_shared<storage::PendingAppends>();
  storage::Ticket issued_ = 0;
};

}  // namespace syncline::sync
