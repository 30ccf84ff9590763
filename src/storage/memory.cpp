#include "storage/memory.hpp"

#include <utility>

#include "base/glob.hpp"

namespace syncline::storage {

MemoryStorage::MemoryStorage(Executor& executor) : executor_(executor) {}

MemoryStorage::~MemoryStorage() { pending_->close(); }

Ticket MemoryStorage::append(std::vector<Record> records,
                             std::function<void(Result<Ticket>)> on_durable) {
  const std::uint64_t generation = pending_->generation();
  const Ticket ticket = pending_->add(std::move(on_durable));
  const std::weak_ptr<PendingAppends> pending = pending_;
  if (failed_generation_ == generation) return ticket;  // goes with the failure that is on its way
  if (failure_) {
    failed_generation_ = generation;
    executor_.post([pending, generation, error = *failure_] {
      if (const auto alive = pending.lock()) alive->failed(generation, error);
    });
    return ticket;
  }
  contents_.append(records);
  for (const ListEntry& head : heads_in(records)) journal_.add(head);
  executor_.post([pending, ticket] {
    if (const auto alive = pending.lock()) alive->durable_upto(ticket);
  });
  return ticket;
}

void MemoryStorage::load(const std::string& object,
                         std::function<void(Result<std::optional<Stored>>)> done) {
  answer(std::move(done), Result<std::optional<Stored>>(contents_.load(object)));
}

void MemoryStorage::fold(const std::string& object, std::uint64_t upto, Bytes snapshot,
                         std::uint64_t keep_from, std::function<void(Result<void>)> done) {
  if (failed_generation_ == pending_->generation())
    return answer(std::move(done), Result<void>(fold_after_failure(object)));
  answer(std::move(done), contents_.fold(object, upto, std::move(snapshot), keep_from));
}

void MemoryStorage::list(const std::string& glob, const std::string& after, std::size_t limit,
                         std::function<void(Result<std::vector<ListEntry>>)> done) {
  answer(std::move(done), Result<std::vector<ListEntry>>(contents_.list(glob, after, limit)));
}

void MemoryStorage::measure(const std::string& glob, const std::string& after, std::size_t limit,
                            std::function<void(Result<std::vector<ListEntry>>)> done) {
  answer(std::move(done), Result<std::vector<ListEntry>>(contents_.measure(glob, after, limit)));
}

void MemoryStorage::take_changes(std::function<void(Result<HeadChanges>)> done) {
  answer(std::move(done), Result<HeadChanges>(journal_.take()));
}

void MemoryStorage::list_among(std::vector<std::string> objects, const std::string& glob,
                               std::size_t limit,
                               std::function<void(Result<std::vector<ListEntry>>)> done) {
  std::vector<ListEntry> found;
  for (const std::string& object : objects)
    if (found.size() < limit && glob_match(glob, object))
      for (ListEntry& entry : contents_.list(object, {}, 1)) found.push_back(std::move(entry));
  answer(std::move(done), Result<std::vector<ListEntry>>(std::move(found)));
}

template <typename Done, typename Answer>
void MemoryStorage::answer(Done done, Answer result) {
  executor_.post([alive = std::weak_ptr<PendingAppends>(pending_), done = std::move(done),
                  result = std::move(result)]() mutable {
    if (const auto locked = alive.lock()) done(std::move(result));
  });
}

}  // namespace syncline::storage
