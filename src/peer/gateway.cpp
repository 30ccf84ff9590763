#include "peer/gateway.hpp"

#include <algorithm>
#include <utility>

#include "bus/creation_access.hpp"
#include "peer/parameters.hpp"
#include "peer/replies.hpp"
#include "room/gate.hpp"
#include "table/table.hpp"

namespace syncline::peer {
namespace {

Error unsupported(const std::string& feature, const std::string& advice) {
  return {Code::kMalformed, "unsupported",
          "a peer:// object does not support " + feature + ": " + advice};
}

Error unsupported_rules() {
  return unsupported("access rules", "use `syncline invite URL IDENTITY --role ROLE`");
}

Error unsupported_schemas() {
  return unsupported("schemas", "concurrent valid edits could merge into an invalid state");
}

Result<void> check_update_size(std::size_t bytes) {
  if (bytes <= tuning::kUpdateBytesMax) return {};
  return Error(Code::kTooLarge, "the update has " + std::to_string(bytes) +
                                    " bytes, but a peer:// object takes at most " +
                                    std::to_string(tuning::kUpdateBytesMax) + " at once");
}

/// Rejects the requests whose effect depends on an order, which peers do not agree on.
Result<void> check_supported(const bus::Body& body) {
  if (std::holds_alternative<bus::SetAccess>(body)) return unsupported_rules();
  if (std::holds_alternative<bus::SetSchema>(body)) return unsupported_schemas();
  if (std::holds_alternative<bus::Maintain>(body))
    return unsupported("maintenance", "each peer stores its own copy of the signed changes");
  if (std::holds_alternative<bus::SetMember>(body))
    return unsupported("the roles of a hub", "use `syncline invite --role` and `syncline kick`");
  if (std::holds_alternative<bus::Transfer>(body) || std::holds_alternative<bus::TakeOver>(body))
    return unsupported("transfers", "its URL names its owner; export it and import it elsewhere");
  if (const auto* compact = std::get_if<bus::Compact>(&body);
      compact != nullptr && compact->mode != bus::Compact::kAutoOff)
    return unsupported("compaction", "it changes all ids, which offline peers still build on");
  if (const auto* history = std::get_if<bus::History>(&body))
    return Error(Code::kConflict, "no_history",
                 history->url + " has no history: only durable objects of a hub can have one");
  if (const auto* edit = std::get_if<bus::Edit>(&body); edit != nullptr && edit->import)
    return check_update_size(edit->import->size());
  const auto* const update = std::get_if<bus::Update>(&body);
  return check_update_size(update != nullptr && update->update ? update->update->size() : 0);
}

/// Whether a deletion can mean nothing but the local copy.
bool is_only_a_copy(const Object& object, const PublicKey& self) {
  const Membership& membership = object.membership();
  return object.damaged() || membership.is_former(self) ||
         (membership.deleted() && !membership.erased());
}

}  // namespace

bus::Bus& Gateway::bus() const { return context_.rooms->ports().bus; }

bool Gateway::intercept(bus::Message& message) {
  if (auto* list = std::get_if<bus::List>(&message.body)) list->glob = unalias(list->glob);
  if (!message.to.starts_with(kScheme)) return false;
  if (const auto* request = std::get_if<bus::Execute>(&message.body);
      request != nullptr && message.to == kCommandUrl) {
    if (kicks_.is_idle() ||
        !kicks_.hold(unalias(text_parameter(request->parameters, "url")), message))
      run_command(message, *request);
    return true;
  }
  message.to = unalias(std::move(message.to));
  if (std::string* url = bus::url_in(message.body)) *url = message.to;
  message.identity = identity_;
  if (!kicks_.is_idle() && kicks_.hold(message.to, message)) return true;
  const Result<bool> handled = handle(message);
  if (!handled.ok()) bus().refuse(message, handled.error());
  return !handled.ok() || *handled;
}

Result<bool> Gateway::handle(bus::Message& message) {
  SYNCLINE_TRY(check_supported(message.body));
  if (const auto* subscribe = std::get_if<bus::Subscribe>(&message.body);
      subscribe != nullptr && subscribe->only.is_array())
    context_.rejections.warning(
        message.to + "only",
        message.to + ": `only` is ignored, because a partial subscription needs a hub");
  // The other messages concern a subscription, whose object is here.
  if (bus::request_of(message.body) == 0) return false;
  SYNCLINE_TRY_ASSIGN(owner, owner_of(message.to));
  if (const auto* create = std::get_if<bus::Create>(&message.body)) {
    SYNCLINE_TRY(check_create(*create, owner));
    return false;
  }
  if (auto* subscribe = std::get_if<bus::Subscribe>(&message.body)) subscribe->create_open = false;
  Object* const object = objects_.find(message.to);
  if (const auto* decline = std::get_if<bus::Decline>(&message.body);
      decline != nullptr && invitations_.all().contains(message.to)) {
    const Done<> done = reply_to(context_, message);
    decline->what == bus::kInvitation ? invitations_.ignore(message.to, done) : done({});
    return true;
  }
  invitations_.close(message.to);
  const auto* const file = std::get_if<bus::File>(&message.body);
  const bool is_deletion = std::holds_alternative<bus::Delete>(message.body) && object != nullptr;
  const bool needs_object = !(is_deletion && is_only_a_copy(*object, context_.self())) &&
                            (file == nullptr || file->op != bus::file_op::kAbort);
  if (needs_object && owner != context_.self() && !fetcher_.is_here(message.to)) {
    SYNCLINE_TRY(hold(message));
  } else if (is_deletion) {
    return remove(message, *object);
  } else if (file != nullptr) {
    SYNCLINE_TRY(files_.receive(message, object));
  } else if (const auto* invite = std::get_if<bus::Invite>(&message.body)) {
    SYNCLINE_TRY(change_member(message, invite->identity, Role::kReader));
  } else if (const auto* kick = std::get_if<bus::Kick>(&message.body)) {
    SYNCLINE_TRY(change_member(message, kick->identity, Role::kNone));
  } else {
    return false;
  }
  return true;
}

Result<bool> Gateway::remove(const bus::Message& message, Object& object) {
  if (is_only_a_copy(object, context_.self())) {
    if (!object.damaged()) SYNCLINE_TRY(households_.check_has_no_children(object));
    // A damaged copy is fetched again, and may have the only copy of a file.
    const bool keeps_files = object.damaged().has_value();
    object.discard(room::ReplicaEnd::kReload,
                   [this, &object, keeps_files,
                    done = reply_to(context_, message)](const Result<void>& dropped) {
                     if (dropped.ok() && !keeps_files) catalog_.forget_all(object.id());
                     done(dropped);
                   });
    return true;
  }
  if (object.membership().founder() == context_.self() || object.membership().deleted())
    return false;
  return Error(Code::kDenied, "only the founder of " + message.to + " can delete it");
}

Result<void> Gateway::check_creator(const bus::Create& request, const PublicKey& owner) const {
  const std::string& url = request.url;
  const Object* const household = households_.above(url);
  if (household == nullptr && owner == context_.self()) return {};
  if (household == nullptr)
    return Error(Code::kDenied, "cannot create " + url +
                                    ": it has another peer's key; use peer://self/PATH, or open "
                                    "its household first");
  SYNCLINE_TRY(households_.check_may_add(*household));
  if (!request.invite.empty() || request.access == Value("private"))
    return Error(Code::kConflict, "household",
                 "all members of " + household->url() + " read " + url +
                     ", so it cannot be private or have invitations");
  const Object* const known = objects_.find(url);
  if (settings_.ignored.contains(url) && (known == nullptr || !known->membership().created()))
    return Error(Code::kConflict, "exists", url + " exists already");
  return {};
}

Result<void> Gateway::check_create(const bus::Create& request, const PublicKey& owner) const {
  SYNCLINE_TRY(check_creator(request, owner));
  if (const Object* object = objects_.find(request.url); object && object->membership().deleted())
    return Error(Code::kGone, request.url +
                                  " was deleted, and other peers may remember that: choose "
                                  "another path");
  if (bus::minimum_in(request.access) != nullptr)
    return unsupported("a minimum app version", "only a hub can turn a program away");
  if (bus::members_in(request.access) != nullptr)
    return unsupported("the roles of a hub", "use `syncline invite --role`");
  if (request.access != Value("owner") && request.access != Value("private"))
    return unsupported_rules();
  if (!request.schema.is_null() && !request.schema.is_undefined()) return unsupported_schemas();
  if (!request.durable) return unsupported("durable = false", "its entries are always stored");
  for (const std::string& identity : request.invite) SYNCLINE_TRY(parse_identity(identity));
  return check_update_size(request.state.size());
}

Result<void> Gateway::hold(const bus::Message& message) {
  if (held_ >= tuning::kHeldRequestsMax)
    return Error(Code::kUnavailable, "busy", "too many requests wait for objects; try again");
  // It would start another fetch after the one that its subscription waited for has failed.
  if (std::holds_alternative<bus::Unsubscribe>(message.body) && !fetcher_.is_fetching(message.to))
    return room::unsubscribed(message.to);
  ++held_;
  fetcher_.fetch(message.to, [this, message,
                              progress = prolong(context_, message)](const Result<void>& fetched) {
    progress->reset();
    --held_;
    fetched.ok() ? bus().send(message) : bus().refuse(message, fetched.error());
  });
  return {};
}

Result<void> Gateway::change_member(const bus::Message& message, const std::string& identity,
                                    Role role) {
  SYNCLINE_TRY_ASSIGN(member, parse_identity(identity));
  Object* const object = objects_.find(message.to);
  if (object == nullptr) return room::missing(message.to);
  if (role == Role::kNone) return kicks_.start(message, *object, member);
  // An invitation without a role takes no right away.
  SYNCLINE_TRY(object->set_role(member, std::max(role, object->membership().role_of(member))));
  object->when_stored(reply_to(context_, message));
  return {};
}

void Gateway::run_command(const bus::Message& message, const bus::Execute& request) {
  execute_(
      request.method, request.parameters,
      [this, message, progress = prolong(context_, message)](Result<Value> result) {
        progress->reset();
        if (!result.ok()) return bus().refuse(message, result.error());
        bus().send({.from = message.to,
                    .to = message.from,
                    .body = bus::ValueReply{bus::request_of(message.body), std::move(*result)}});
      });
}

}  // namespace syncline::peer
