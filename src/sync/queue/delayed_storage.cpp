#include "sync/queue/delayed_storage.hpp"

#include <algorithm>
#include <iterator>

namespace syncline::sync {

storage::Ticket DelayedStorage::append(std::vector<storage::Record> records,
                                       std::function<void(Result<storage::Ticket>)> on_durable) {
  std::ranges::move(records, std::back_inserter(waiting_));
  issued_ = pending_->add(std::move(on_durable));
  if (!timer_) timer_ = executor_.after(interval_, [this] { flush(); });
  return issued_;
}

void DelayedStorage::flush() {
  if (!timer_) return;
  timer_.reset();
  inner_->append(std::exchange(waiting_, {}),
                 [this, pending = pending_, upto = issued_,
                  generation = pending_->generation()](const Result<storage::Ticket>& result) {
                   if (result.ok()) return pending->durable_upto(upto);
                   if (generation != pending->generation()) return;
                   // The waiting appends fail too, or the log would have a hole.
                   waiting_.clear();
                   timer_.reset();
                   pending->failed(generation, result.error());
                 });
}

void DelayedStorage::load(const std::string& object,
                          std::function<void(Result<std::optional<storage::Stored>>)> done) {
  flush();
  inner_->load(object, std::move(done));
}

void DelayedStorage::fold(const std::string& object, std::uint64_t upto, Bytes snapshot,
                          std::uint64_t keep_from, std::function<void(Result<void>)> done) {
  flush();
  inner_->fold(object, upto, std::move(snapshot), keep_from, std::move(done));
}

void DelayedStorage::list(const std::string& glob, const std::string& after, std::size_t limit,
                          std::function<void(Result<std::vector<storage::ListEntry>>)> done) {
  flush();
  inner_->list(glob, after, limit, std::move(done));
}

}  // namespace syncline::sync
