#include "room/creation.hpp"

#include <algorithm>

#include "access/blind_writes.hpp"
#include "access/decide.hpp"
#include "access/initial_content.hpp"
#include "access/warnings.hpp"
#include "bus/address.hpp"
#include "bus/app_version.hpp"
#include "bus/creation_access.hpp"
#include "crdt/doc.hpp"
#include "object/live_object.hpp"
#include "object/schema_guard.hpp"
#include "room/members/people.hpp"
#include "room/subdocuments.hpp"
#include "room/tuning.hpp"
#include "room/write/placement.hpp"
#include "stored/object_state.hpp"
#include "stored/tuning.hpp"

namespace syncline::room {
namespace {

/// An object's first state has to stand alone: nothing in it waits for something else.
Result<std::optional<crdt::Update>> state_of(const Bytes& bytes) {
  if (bytes.empty()) return std::optional<crdt::Update>();
  SYNCLINE_TRY_ASSIGN(update, crdt::decode_update_v1(bytes));
  if (update.empty()) return std::optional<crdt::Update>();
  // A new object may begin with the content of a partial copy, but is not partial itself.
  access::take_view_marks(update);
  const crdt::Doc nothing({});
  if (!nothing.unmet(update).empty())
    return Error(Code::kMalformed, "the initial state depends on changes that it does not contain");
  SYNCLINE_TRY(check_placement(update, nothing));
  SYNCLINE_TRY(check_subdocuments(update));
  return std::optional(std::move(update));
}

/// Whether the schema is one, and the object would begin as it says.
Result<void> check_schema(const Value& schema, const std::optional<crdt::Update>& initial,
                          const std::string& url) {
  SYNCLINE_TRY_ASSIGN(compiled, schema::Schema::compile(schema));
  crdt::Doc doc({});
  if (initial) doc.apply(*initial);
  SYNCLINE_TRY_ASSIGN(tree, doc.root(object::kDataRoot, crdt::TypeKind::kMap));
  return object::check(compiled, tree->to_json(), url);
}

/// Refuses ineffective rules, except those that a lost object had. Its state has the mark of
/// docs/internals/decisions/0137-lost-objects.md.
Result<void> check_new_rules(const access::Rules& rules,
                             const std::optional<crdt::Update>& initial) {
  const auto is_mark = [](const auto& of) { return of.first >= crdt::ClientId{1} << 52; };
  if (initial && std::ranges::any_of(initial->structs, is_mark)) return {};
  SYNCLINE_TRY(access::refuse(access::faults_of(rules)));
  if (!initial || !access::may_name_index(rules)) return {};
  crdt::Doc doc({});
  doc.apply(*initial);
  return access::refuse(access::index_faults_of(rules, doc));
}

/// Does what `set_member` requests of the owner would do.
Result<void> add_members(stored::Head& head, const Value& members, const access::Token* token,
                         const access::Circumstances& now) {
  if (!members.is_object())
    return Error(Code::kMalformed,
                 R"(invalid "members": expected an object such as {"group:eng": "editor"})");
  if (!access::decide(head.rules, head.subject(head.owner, token, now.hub),
                      access::Action::kAdminister, {}, head.circumstances(now.now_ms, now.hub))
           .allow)
    return Error(
        Code::kDenied, "denied",
        "cannot create " + head.url + " with members: that needs the right to administer it");
  const std::uint64_t epoch = head.epoch;
  const Requester owner{.identity = head.owner, .now_ms = now.now_ms, .policy = now.hub};
  for (const auto& [identity, role] : members.members())
    SYNCLINE_TRY(change_people(
        head, owner, bus::SetMember{.url = head.url, .identity = identity, .role = role}));
  head.epoch = epoch;
  return {};
}

}  // namespace

Result<access::Rules> rules_for(const Value& access, std::string_view owner) {
  SYNCLINE_TRY_ASSIGN(rules, access::Rules::parse(access));
  SYNCLINE_TRY(rules.check_subjects());
  if (access::is_anonymous(owner) && rules == access::Rules::owner())
    return Error(Code::kUnauthenticated,
                 "an anonymous session cannot own an object, so this one would have no writer: set "
                 "an identity, or create it with access open");
  return rules;
}

Result<Creation> judge_creation(const bus::Create& request, std::string_view identity,
                                const access::Token* token, const access::Circumstances& now) {
  if (request.nonce.size() > kNonceBytes)
    return Error(Code::kMalformed,
                 "the nonce is longer than " + std::to_string(kNonceBytes) + " bytes");
  if (request.invite.size() > stored::kInvited)
    return Error(Code::kTooLarge, "an object can have at most " + std::to_string(stored::kInvited) +
                                      " invited identities");
  SYNCLINE_TRY_ASSIGN(rules, rules_for(bus::rules_in(request.access), identity));
  SYNCLINE_TRY_ASSIGN(initial, state_of(request.state));
  SYNCLINE_TRY(check_new_rules(rules, initial));
  if (initial)
    for (const auto& [client, structs] : initial->structs)
      for (const crdt::Struct& one : structs) SYNCLINE_TRY(check_room_of(one, request.url, token));
  Creation out;
  if (!request.schema.is_null() && !request.schema.is_undefined()) {
    SYNCLINE_TRY(check_schema(request.schema, initial, request.url));
    out.head.schema = request.schema;
  }
  if (const Value* const given = bus::minimum_in(request.access)) {
    SYNCLINE_TRY_ASSIGN(minimum, bus::read_min_app_version(*given));
    out.head.min_app_version = minimum;
  }
  out.head.url = request.url;
  out.head.owner = identity;
  out.head.rules = std::move(rules);
  out.head.nonce = request.nonce;
  out.head.durable = request.durable;
  for (const std::string& text : request.invite) {
    if (access::is_group(text))
      return Error(Code::kMalformed, "a group cannot be invited; make it a member instead");
    SYNCLINE_TRY_ASSIGN(invited, bus::identity_url(text));
    if (access::is_anonymous(invited))
      return Error(Code::kMalformed, "anonymous sessions cannot be invited");
    out.head.invited.set({invited, std::string(identity), true});
  }
  SYNCLINE_TRY(stored::check_invited(out.head.invited, request.url, 0));
  if (const Value* const members = bus::members_in(request.access))
    SYNCLINE_TRY(add_members(out.head, *members, token, now));
  if (initial)
    SYNCLINE_TRY(access::check_initial_content(
        *initial, out.head.rules, out.head.subject(identity, token, now.hub),
        out.head.circumstances(now.now_ms, now.hub), request.url));
  out.initial = std::move(initial);
  return out;
}

stored::Head new_head(stored::Head head, const std::string& url, std::uint64_t base_seq,
                      const Ports& ports) {
  head.url = url;
  head.incarnation = stored::draw_incarnation(ports.random);
  head.created_ms = ports.clock.wall_ms();
  head.base_seq = base_seq;
  head.is_childless = ports.replicator == nullptr;
  return head;
}

}  // namespace syncline::room
