#include "sync/pending_creation.hpp"

#include "crdt/update.hpp"
#include "sync/trees.hpp"

namespace syncline::sync {

PendingCreation::PendingCreation(Creation creation, SharedBytes first, bool may_be_sent)
    : state_(may_be_sent ? State::kSent : State::kUnsent),
      creation_(std::move(creation)),
      first_(std::move(first)) {}

std::optional<Creation> PendingCreation::to_keep() const {
  return state_ == State::kNone ? std::nullopt : std::optional(creation_);
}

bool PendingCreation::began_like(const crdt::Doc& remote) const {
  return remote.state_vector().covers(crdt::state_vector_of(decoded(*first_)));
}

bus::Create PendingCreation::send(const std::string& url, const Value* schema) {
  state_ = State::kSent;
  creation_.is_unsent = false;
  return {.url = url,
          .nonce = creation_.nonce,
          .schema = schema != nullptr ? *schema : Value(),
          .access = creation_.access,
          .state = *first_,
          .invite = creation_.invite,
          .durable = creation_.durable};
}

SharedBytes PendingCreation::join() {
  state_ = State::kJoining;
  return std::exchange(first_, nullptr);
}

void PendingCreation::reopen(SharedBytes first) {
  state_ = State::kSent;
  first_ = std::move(first);
}

}  // namespace syncline::sync
