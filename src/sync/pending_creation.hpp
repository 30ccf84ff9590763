// PendingCreation: the state of an object that was made locally, until a room has it.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "bus/creation_access.hpp"
#include "bus/message.hpp"
#include "crdt/doc.hpp"
#include "sync/queue/kept.hpp"

namespace syncline::sync {

/// Value type.
class PendingCreation {
 public:
  /// The replica follows a room.
  PendingCreation() = default;
  /// `may_be_sent`: an earlier run may have sent the request.
  PendingCreation(Creation creation, SharedBytes first, bool may_be_sent);

  /// Whether the hub is still to be asked to create the object.
  bool is_open() const { return state_ == State::kUnsent || state_ == State::kSent; }
  /// Whether the hub may have the request already.
  bool was_sent() const { return state_ == State::kSent; }
  /// Whether no run has sent it. A crash just after sending can leave this wrong, so only the
  /// decision to cancel it may depend on it.
  bool is_cancellable() const { return is_open() && creation_.is_unsent; }
  /// Whether the content is becoming an edit of an existing object, whose room has not answered.
  bool is_joining() const { return state_ == State::kJoining; }
  /// What the data file keeps. It stays while joining, so that the next run decides again.
  std::optional<Creation> to_keep() const;

  // Each of these REQUIRES: is_open().
  /// The object's initial state.
  const SharedBytes& first() const { return first_; }
  /// Whether any object at the URL will do, as for Copies::open().
  bool merges() const { return creation_.merges(); }
  bool must_exist() const { return creation_.must_exist(); }
  std::int64_t time_ms() const { return creation_.time_ms(); }
  /// Whether it is of an open() that must not merge into a room that is open to all.
  bool restricts() const { return merges() && bus::restricts(creation_.access); }
  /// Lets the later edits go to an object with another initial state. This is not stored.
  void take_any() { takes_any_ = true; }
  bool takes_any() const { return takes_any_; }
  /// Whether merging into `remote` would add only the later edits.
  bool began_like(const crdt::Doc& remote) const;
  /// Returns the request, and counts it as sent.
  bus::Create send(const std::string& url, const Value* schema);
  /// Notes the state of the document before a conflict decision replaces its content.
  void set_replaced(SharedBytes state) { replaced_ = std::move(state); }

  /// Starts joining, and returns the initial state. REQUIRES: is_open().
  SharedBytes join();
  /// Returns the state of set_replaced() once, or null.
  SharedBytes take_replaced() { return std::exchange(replaced_, nullptr); }
  /// Goes back to creating, with the initial state `first`. REQUIRES: it has been joining.
  void reopen(SharedBytes first);

 private:
  enum class State { kNone, kUnsent, kSent, kJoining };

  State state_ = State::kNone;
  Creation creation_;
  SharedBytes first_;
  SharedBytes replaced_;
  bool takes_any_ = false;
};

}  // namespace syncline::sync
