#include "document.hpp"

#include <utility>

namespace syncline::python {

std::shared_ptr<Document> Document::of(const std::shared_ptr<Session>& session, DataObject object) {
  std::weak_ptr<Document>& known = session->documents[object.live().get()];
  std::shared_ptr<Document> document = known.lock();
  if (!document) known = document = std::make_shared<Document>(session, std::move(object));
  return document;
}

Document::Document(const std::shared_ptr<Session>& session, DataObject object)
    : object_(session, std::move(object)),
      replacements_(session, live().entering(live().on_replaced(
                                 [generation = generation_](const auto*) { ++*generation; }))) {}

Document::~Document() { session()->documents.erase(&live()); }

void Document::settle(FunctionRef<void()> finish) {
  const std::uint64_t before = generation();
  const Handle settling([&] {
    depth_ = 0;
    std::vector<std::function<void()>> journal = std::exchange(journal_, {});
    // A violation of the schema rolls back too.
    if (!std::exchange(has_failed_, false) && generation() == before) return;
    for (; !journal.empty(); journal.pop_back()) journal.back()();
  });
  finish();
}

void Document::batch(FunctionRef<void()> body) {
  if (depth_ > 0) return live().group_writes(body);
  depth_ = 1;
  settle([&] { live().transact(body); });
}

void Document::begin() {
  if (depth_++ > 0) return;
  transaction_guard_ = live().enter();
  live().begin_attempt();
}

void Document::end(bool has_failed) {
  has_failed_ = has_failed_ || has_failed;
  if (--depth_ > 0) return;
  const Executor::Guard guard = std::move(transaction_guard_);
  const Error failure(Code::kConflict, "rolled_back",
                      "the transaction was rolled back, because an exception left an inner one");
  try {
    settle([&] { live().end_attempt(has_failed_ ? std::make_exception_ptr(failure) : nullptr); });
  } catch (const Error&) {
    if (!has_failed) throw;
  }
}

void Document::on_roll_back(std::function<void()> undo) {
  if (may_roll_back()) journal_.push_back(std::move(undo));
}

}  // namespace syncline::python
