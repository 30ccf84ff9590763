// RoomGate: every message to a room, whatever its type, is asked about here before the room sees
// it. What is not known is denied.
#pragma once

#include "access/sight.hpp"
#include "base/executor.hpp"
#include "bus/bus.hpp"
#include "room/counters.hpp"
#include "room/outputs.hpp"
#include "stored/head.hpp"

namespace syncline::room {

/// Whether the object that a message is for exists for its sender at all: where no grant of the
/// sender's token covers it, the answer is missing(), whether it is there or not. Creating takes a
/// grant of `writer` or more: kDenied.
Result<void> seen(const bus::Message& message);
/// The `rule` of the answer to a message that seen() rejects.
std::string rule_of_unseen(const bus::Message& message);
/// What is answered where there is no object.
Error missing(const std::string& url);
/// The error for a session that must be subscribed for its request.
Error unsubscribed(const std::string& url);
/// The 503 "shutdown" error.
Error shutting_down();

/// The reason for rejecting a request that needs the right to read everything.
inline constexpr const char* kPartialRead = "partial_read";

/// Asks the rules of the head in force. Whether a subscriber's update may be taken is judged by the
/// room, update by update; the gate asks whether they may (still) subscribe.
class RoomGate final : public bus::Gate {
 public:
  /// All outlive the gate; the head may change. `policy`: the hub's, or null.
  RoomGate(const stored::Head& head, const Outputs& outputs, const Clock& clock, Counters& counters,
           const access::Policy* policy)
      : head_(head), outputs_(outputs), clock_(clock), counters_(counters), policy_(policy) {}

  /// The rules that deny something may not be stored yet. Then the room asks the same question
  /// itself, so that the denial waits for what it depends on.
  Result<void> pass(const bus::Message& message) const override;
  /// Beside what the rules allow: whoever would be let in if invited may knock.
  Result<void> ask(const bus::Message& message) const;
  /// What the rules alone say. Counts the edits that they refuse.
  Result<void> judge(const bus::Message& message) const;
  /// The same, but a request that needs the right to write is also checked against the data that
  /// rules read. For the room's parts only: pass() can run while a worker changes `doc`.
  Result<void> judge_with_data(const bus::Message& message, const crdt::Doc& doc) const;
  /// As judge_with_data(), for a history request that writes.
  Result<void> judge_as_write(const bus::Message& message, const crdt::Doc& doc) const;
  /// Whether those two may read the document for `message`.
  bool reads_data(const bus::Message& message) const;
  bool may_delete_others_files(const bus::Message& message) const;
  /// Whether the sender of `message`, which is another request, may subscribe.
  Result<void> judge_as_subscriber(const bus::Message& message) const;
  std::string rule(const bus::Message& message) const override;
  /// Lets the updates of one session pass without the right to subscribe. Empty: of none.
  void pass_updates_of(bus::Address session) { write_only_ = std::move(session); }

  access::Circumstances circumstances() const;
  access::WriteVerdict write_verdict(const std::string& identity, const access::Token* token) const;
  bool may(access::Action action, const std::string& identity, const access::Token* token) const;
  /// Returns the part of the object that a reader gets; null for all of it.
  std::shared_ptr<const access::Sight> sight(const std::string& identity,
                                             const access::Token* token,
                                             access::Selection selection = {}) const;

 private:
  struct Question {
    bool known = true;     ///< a type that rooms take
    bool free = false;     ///< needs no permission
    bool offered = false;  ///< for whom ownership was offered to
    bool write = false;
    access::Action action = access::Action::kRead;
    std::string_view method = {};    ///< for kExecute
    bool or_subscribe = false;       ///< the right to subscribe is enough too
    const crdt::Doc* doc = nullptr;  ///< for `write`; null: any data may allow it
  };
  static Question file_question(const std::string& op);
  static Question question(const bus::Message& message);
  access::Decision decide(const bus::Message& message, const Question& question) const;
  Result<void> judge(const bus::Message& message, const Question& asked) const;
  bool knocks(const bus::Message& message) const;

  const stored::Head& head_;
  const Outputs& outputs_;
  const Clock& clock_;
  Counters& counters_;
  const access::Policy* const policy_;
  bus::Address write_only_;
};

}  // namespace syncline::room
