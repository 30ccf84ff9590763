#include "ssb/invite_redemption.hpp"

#include "ssb/keys.hpp"
#include "ssb/rpc_message.hpp"

namespace syncline::ssb {

InviteRedemption::InviteRedemption(const Node& invited, const Invite& invite,
                                   std::function<void(const Result<Outcome>&)> done)
    : pub_(invite.pub),
      done_(std::move(done)),
      guest_(invited.environment(), {.keys = invited.environment().crypto.key_pair(invite.seed),
                                     .network_key = invited.options().network_key}) {
  const Value request = Value::object({{"feed", feed_id(invited.options().keys.public_key)}});
  watch_ = guest_.watch({.on_connected = [this, request](Connection& connection) {
    dial_.reset();
    call_ = connection.call("invite.use", Value::Array(1, request),
                            [this](const Result<Value>& answer) { on_answer(answer); });
  }});
  dial_ = guest_.dial(pub_, [this](const Error& error) {
    finish(Error(error.code(),
                 "cannot connect to the pub at " + pub_.endpoint() + ": " + error.message()));
  });
  timer_ = guest_.environment().executor.after(tuning::kInviteTimeout, [this] {
    finish(Error(Code::kTimeout, "the pub at " + pub_.endpoint() + " did not answer in time"));
  });
}

void InviteRedemption::on_answer(const Result<Value>& answer) {
  if (answer.ok()) return finish(Outcome::kFollowed);
  const Error& error = answer.error();
  if (guest_.find(pub_.key) == nullptr) return finish(error);
  if (error.message() == "already following") return finish(Outcome::kFollowedBefore);
  // A stock pub hides the method from a key that is not a valid invite.
  finish(Error(Code::kDenied, "the pub rejected the invite: " + (error.reason() == kUnknownMethod
                                                                     ? "it is used up or unknown"
                                                                     : error.message())));
}

void InviteRedemption::finish(const Result<Outcome>& outcome) {
  watch_.reset();
  dial_.reset();
  call_.reset();
  if (Connection* connection = guest_.find(pub_.key)) connection->close("the invite is answered");
  timer_ = guest_.environment().executor.after(
      Duration(0), [done = std::move(done_), outcome] { done(outcome); });
}

}  // namespace syncline::ssb
