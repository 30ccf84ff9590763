#include "peer/recovery/recovery.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "bus/address.hpp"
#include "peer/object/role_change.hpp"
#include "peer/parameters.hpp"
#include "peer/recovery/founder.hpp"
#include "peer/recovery/recovery_code.hpp"
#include "room/write/edits.hpp"

namespace syncline::peer {
namespace {

/// Returns the update that gives a new object the content `data`.
Result<Bytes> first_update(const Value* data, std::int64_t now_ms) {
  if (data == nullptr || data->is_null()) return Bytes();
  if (!data->is_object()) return Error(Code::kMalformed, "invalid data: expected a JSON object");
  // The client ID falls with time. If a path is founded again, the earlier values then win.
  const auto seconds = static_cast<std::uint32_t>(now_ms / 1000);
  crdt::Doc doc({.client = std::numeric_limits<std::uint32_t>::max() - seconds});
  SYNCLINE_TRY_ASSIGN(update, room::apply_edit(doc, {.ops = {{"set", "", *data}}}));
  if (update.size() > tuning::kUpdateBytesMax)
    return Error(Code::kTooLarge, "the data is too large for one update of a peer:// object");
  return std::move(update);
}

}  // namespace

Recovery::Recovery(Context& context, Objects& objects, Settings& settings, Households& households,
                   SyncCheck::Network network, SyncCheck& sync, Fetcher& fetcher,
                   Receipts& receipts)
    : context_(context),
      objects_(objects),
      settings_(settings),
      households_(households),
      network_(network),
      sync_(sync),
      fetcher_(fetcher),
      receipts_(receipts) {
  objects.observe([this](Object& object, const Change& change) {
    if (!change.controls.empty()) look_for_second_create(object);
  });
}

Result<std::set<PublicKey>> Recovery::identities_in(const Value& parameters,
                                                    const char* name) const {
  std::set<PublicKey> keys;
  const Value* const listed = parameters.find(name);
  if (listed == nullptr || listed->is_null()) return keys;
  if (!listed->is_array() || !std::ranges::all_of(listed->items(), &Value::is_string) ||
      listed->items().size() >= tuning::kMembersMax - 1)
    return Error(Code::kMalformed,
                 "invalid " + std::string(name) + ": expected a list of fewer than 999 identities");
  for (const Value& identity : listed->items()) {
    SYNCLINE_TRY_ASSIGN(key, parse_identity(identity.string()));
    SYNCLINE_TRY(check_member_key(context_.crypto, key));
    keys.insert(key);
  }
  return keys;
}

void Recovery::note_founded(const std::string& url, Done<> done) {
  settings_.founded.insert(url);
  settings_.save(std::move(done));
}

// ---- found ----

Result<void> Recovery::found(const Value& parameters, const Done<Value>& done) {
  SYNCLINE_TRY(check_parameter_names(parameters, {"path", "data", "owners", "code", "household"}));
  SYNCLINE_TRY_ASSIGN(is_household, flag_parameter(parameters, "household"));
  const Value* const given = parameters.find("code");
  const std::string code = given != nullptr && !given->is_null()
                               ? text_parameter(parameters, "code")
                               : draw_recovery_code(context_.crypto);
  SYNCLINE_TRY_ASSIGN(keys, keys_of_recovery_code(context_.crypto, code));
  const std::string path = text_parameter(parameters, "path");
  if (path.empty() || path.find("://") != std::string::npos)
    return Error(Code::kMalformed, "invalid path: expected a name such as \"notes\", not a URL");
  SYNCLINE_TRY_ASSIGN(url,
                      bus::object_url(resolve_self(std::string(kSelf) + path, keys.public_key)));
  SYNCLINE_TRY(owner_of(url));
  SYNCLINE_TRY(check_not_nested(url, is_household));
  SYNCLINE_TRY_ASSIGN(owners, identities_in(parameters, "owners"));
  owners.insert(context_.self());
  owners.erase(keys.public_key);
  SYNCLINE_TRY_ASSIGN(update, first_update(parameters.find("data"), context_.clock.wall_ms()));
  const auto create = [this, url = url, keys = keys, owners = owners,
                       is_household = is_household]() -> Result<Object*> {
    const bool is_known = settings_.ignored.contains(url);
    Object& object = objects_.open(url);
    if (object.membership().deleted())
      return Error(Code::kGone, url + " was deleted: choose another path");
    if (is_known || !object.ready() || object.membership().created())
      return Error(Code::kConflict, "exists", url + " exists already");
    Founder founder(context_.crypto, keys, object);
    founder.create(is_household);
    for (const PublicKey& owner : owners) SYNCLINE_TRY(founder.set_role(owner, Role::kOwner));
    return &object;
  };
  const Value founded =
      Value::object({{"url", url}, {"code", code}, {"founder", identity_of(keys.public_key)}});
  note_founded(url, [create, update = std::move(update), founded, done](const Result<void>& noted) {
    const Result<Object*> object = noted.ok() ? create() : noted.error();
    if (!object.ok()) return done(object.error());
    (*object)->write({update}, [founded, done](const Result<void>& stored) {
      done(stored.ok() ? Result<Value>(founded) : stored.error());
    });
  });
  return {};
}

Result<void> Recovery::check_not_nested(const std::string& url, bool is_household) const {
  if (const Object* const household = households_.above(url))
    return Error(Code::kConflict, "household",
                 url + " lies in the household " + household->url() + ": use `create` instead");
  if (!is_household) return {};
  for (const auto& [id, object] : objects_.all())
    if (is_under(object->url(), url) && object->members_url() != url &&
        object->membership().created())
      return Error(Code::kConflict, "household",
                   object->url() + " cannot become part of a household: choose another path");
  return {};
}

void Recovery::look_for_second_create(const Object& object) const {
  const Membership& membership = object.membership();
  if (settings_.founded.contains(object.url()) &&
      membership.grants_of(membership.founder(), Role::kOwner).size() > 1)
    context_.warnings.raise({"created", object.url()},
                            object.url() +
                                " was founded twice with one code, and both were merged: the "
                                "earlier values stay where both have one");
}

// ---- recover ----

Result<void> Recovery::recover(const std::string& url, const Value& parameters,
                               const Done<Value>& done) {
  // `strict` has no effect. Clients send it for a peer of 0.7.
  SYNCLINE_TRY(check_parameter_names(
      parameters, {"url", "code", "remove", "owners", "delete", "force", "strict"}));
  SYNCLINE_TRY_ASSIGN(keys,
                      keys_of_recovery_code(context_.crypto, text_parameter(parameters, "code")));
  if (owner_of(url).value() != keys.public_key)
    return Error(Code::kDenied, "recovery_code", "this is not the recovery code of " + url);
  SYNCLINE_TRY_ASSIGN(removed, identities_in(parameters, "remove"));
  SYNCLINE_TRY_ASSIGN(owners, identities_in(parameters, "owners"));
  SYNCLINE_TRY_ASSIGN(deletes, flag_parameter(parameters, "delete"));
  SYNCLINE_TRY_ASSIGN(is_forced, flag_parameter(parameters, "force"));
  for (const PublicKey& key : removed)
    if (key == context_.self() || owners.contains(key))
      return Error(Code::kMalformed, "cannot remove " + identity_of(key) + ": it is " +
                                         (owners.contains(key) ? "named an owner" : "this peer"));
  const Object* const object = objects_.find(url);
  const bool is_here = object != nullptr && object->membership().created();
  const Object* const household =
      !is_here || object->membership().is_child() ? households_.above(url) : nullptr;
  if (household != nullptr &&
      (!deletes || !removed.empty() || !owners.empty() || household->role() == Role::kNone))
    return household_error(url, household->url());
  if (is_here && !owners.contains(context_.self())) SYNCLINE_TRY(check_own_key(*object));
  const auto attempt = attempts_.emplace(attempts_.end());
  attempt->url = url;
  attempt->keys = keys;
  attempt->removed = std::move(removed);
  attempt->owners = std::move(owners);
  attempt->deletes = deletes;
  attempt->is_forced = is_forced;
  attempt->done = done;
  const bool is_member = household != nullptr || (object && object->role() != Role::kNone);
  is_member ? fetch(attempt) : introduce(attempt);
  return {};
}

Result<void> Recovery::check_own_key(const Object& object) const {
  const PublicKey& self = context_.self();
  if (object.role() != Role::kNone || !object.membership().was_removed_by_founder(self)) return {};
  return Error(Code::kConflict, "removed_key",
               "the key " + identity_of(self) + " was removed from " + object.url() +
                   " with the code: if it may be stolen, recover on a peer with an empty data "
                   "directory; otherwise name it among the owners");
}

/// Only a member is sent the object. So this peer first gets a grant, which has no keys yet.
void Recovery::introduce(Attempts::iterator attempt) {
  const std::string& url = attempt->url;
  const Object* const object = objects_.find(url);
  const Membership unknown(attempt->keys.public_key);
  const Entry grant =
      Author(context_.crypto, attempt->keys, url)
          .grant(object != nullptr ? object->membership() : unknown, context_.self(), Role::kOwner)
          .value();
  if (object != nullptr) objects_.receive(url, {grant}, context_.self());
  const Entries entries{url, pack_entries({&grant.bytes, 1})};
  for (const PublicKey& neighbour : network_.links.neighbours())
    network_.links.send(neighbour, entries);
  // An open link may be that of a guest, which ignores the grant. So all addresses are dialed.
  attempt->introduction.emplace(network_.node, attempt->keys, network_.dialer.addresses(), entries,
                                [this, attempt] { fetch(attempt); });
}

void Recovery::fetch(Attempts::iterator attempt) {
  const auto go_on = [this, attempt](const Result<void>& noted) {
    const Result<void> waiting = noted.ok() ? await_sync(attempt) : noted;
    if (!waiting.ok()) finish(attempt, waiting.error());
  };
  fetcher_.fetch(attempt->url, [this, attempt, go_on](const Result<void>& fetched) {
    if (fetched.ok()) return note_founded(attempt->url, go_on);
    if (fetched.error().code() != Code::kNotFound) return finish(attempt, fetched.error());
    finish(attempt, Error(Code::kNotFound,
                          attempt->url + " is not here, and no peer in reach has it: start "
                                         "this peer with --connect to its relay or a member"));
  });
}

Result<Object*> Recovery::object_of(const Attempt& attempt) const {
  Object* const object = objects_.find(attempt.url);
  if (object == nullptr || !object->ready() || !object->membership().created())
    return Error(Code::kUnavailable, "storage", attempt.url + " cannot be read now; try again");
  if (object->membership().deleted()) return Error(Code::kGone, attempt.url + " was deleted");
  if (object->role() == Role::kNone)
    return Error(
        Code::kUnavailable, "not_synced",
        "this peer has just learnt that it was removed from " + attempt.url + "; try again");
  return object;
}

Result<void> Recovery::await_sync(Attempts::iterator attempt) {
  SYNCLINE_TRY_ASSIGN(object, object_of(*attempt));
  Founder(context_.crypto, attempt->keys, *object).share_keys();
  sync_.start(*object, {attempt->removed}, [this, attempt](const Result<void>& synced) {
    if (!synced.ok() && !attempt->is_forced && !attempt->removed.empty())
      return finish(attempt, Error(Code::kUnavailable, "not_synced",
                                   synced.error().message() +
                                       "; try again, or use `force` to drop those that the removed "
                                       "members made"));
    if (const Result<void> done = sign(attempt); !done.ok()) finish(attempt, done.error());
  });
  return {};
}

Result<void> Recovery::sign(Attempts::iterator attempt) {
  SYNCLINE_TRY_ASSIGN(object, object_of(*attempt));
  const Membership& membership = object->membership();
  const PublicKey& key = membership.founder();
  // A typo must not leave half a recovery.
  for (const PublicKey& member : attempt->removed)
    SYNCLINE_TRY(check_role_change(attempt->url, membership, key, member, Role::kNone));
  for (const PublicKey& member : attempt->owners)
    SYNCLINE_TRY(check_role_change(attempt->url, membership, key, member, Role::kOwner));
  Founder founder(context_.crypto, attempt->keys, *object);
  founder.share_keys();
  for (const PublicKey& member : attempt->removed)
    households_.keep_edits(*object, member, Role::kNone, attempt->keys);
  for (const PublicKey& member : attempt->removed)
    SYNCLINE_TRY(founder.set_role(member, Role::kNone));
  for (const PublicKey& member : attempt->owners)
    SYNCLINE_TRY(founder.set_role(member, Role::kOwner));
  // Without an owner on some device, nobody could invite a member or prune.
  const auto is_owner = [&](const auto& one) {
    return one.first != key && one.second == Role::kOwner;
  };
  if (!membership.is_child() && std::ranges::none_of(membership.members(), is_owner))
    SYNCLINE_TRY(founder.set_role(context_.self(), Role::kOwner));
  if (attempt->deletes) {
    for (const Object* each : households_.with_children(*object)) receipts_.waive(*each);
    founder.remove();
  }
  object->when_stored([this, attempt, object = object](const Result<void>& stored) {
    finish(attempt,
           stored.ok() ? Result<Value>(describe_members(object->membership())) : stored.error());
  });
  return {};
}

void Recovery::finish(Attempts::iterator attempt, const Result<Value>& result) {
  context_.crypto.wipe(attempt->keys.seed);
  attempt->ending = context_.executor.after({}, [this, attempt] { attempts_.erase(attempt); });
  attempt->done(result);
}

}  // namespace syncline::peer
