#include "peer/kicks.hpp"

#include <utility>

#include "peer/object/role_change.hpp"
#include "peer/replies.hpp"
#include "table/table.hpp"

namespace syncline::peer {

Result<void> Kicks::start(const bus::Message& request, Object& object, const PublicKey& member) {
  if (!object.ready()) return object.set_role(member, Role::kNone);
  SYNCLINE_TRY(
      check_role_change(object.url(), object.membership(), context_.self(), member, Role::kNone));
  waiting_.try_emplace(object.url());
  sync_.start(object, {.excluded = {member}, .limit = tuning::kKickPatience, .is_hurried = true},
              [this, request, &object, member,
               progress = prolong(context_, request)](const Result<void>& synced) {
                progress->reset();
                finish(request, object, member, synced);
              });
  return {};
}

bool Kicks::hold(const std::string& url, const bus::Message& message) {
  auto found = waiting_.find(url);
  if (const Object* const household = households_.above(url); household && found == waiting_.end())
    found = waiting_.find(household->url());
  if (found == waiting_.end()) return false;
  found->second.push_back(
      {message, bus::request_of(message.body) != 0 ? prolong(context_, message) : nullptr});
  return true;
}

void Kicks::finish(const bus::Message& request, Object& object, const PublicKey& member,
                   const Result<void>& synced) {
  auto waiting = waiting_.extract(object.url());
  const Done<> done = reply_to(context_, request);
  const Result<void> kicked = households_.set_role(object, member, Role::kNone);
  if (kicked.ok() && !synced.ok() && object.membership().has_been_writer(member))
    context_.warnings.raise({"kick", object.url() + " " + identity_of(member)},
                            identity_of(member) + " was kicked although " +
                                synced.error().message() +
                                "; its edits that only a relay has are lost");
  kicked.ok() ? object.when_stored(done) : done(kicked);
  for (Held& held : waiting.mapped()) {
    held.progress.reset();
    context_.rooms->ports().bus.send(std::move(held.message));
  }
}

}  // namespace syncline::peer
