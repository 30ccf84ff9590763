#include "room/write/schema_changes.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "access/touches.hpp"
#include "bus/app_version.hpp"
#include "bus/edit_operations.hpp"
#include "object/live_object.hpp"
#include "room/write/operations.hpp"
#include "room/write/precondition.hpp"

namespace syncline::room {
namespace {

/// The removed containers that a result names. The others are counted.
constexpr std::size_t kNamedRemovals = 10;

/// The client IDs of migrations. Programs may use smaller ones as constants.
constexpr crdt::ClientId kFirstLowClient = 1024;
constexpr crdt::ClientId kLowClients = crdt::ClientId{1} << 18;

/// Of two concurrent values of a member, that with the higher client ID wins. A client's is a
/// random 32-bit number, so with a low one a migration does not replace what a user has written
/// offline.
void write_under_low_client(const stored::ObjectState& state) {
  crdt::Doc& doc = *state.doc;
  if (doc.client() < 2 * kLowClients) return;
  crdt::ClientId client = kFirstLowClient + doc.client() % kLowClients;
  while (crdt::clock_of(doc, client) > 0 || state.is_retired(client)) ++client;
  doc.set_client(client);
}

bool tests_schema_name(const access::Policy* policy) {
  return policy != nullptr &&
         std::ranges::any_of(policy->rules().rules(), [](const access::Rule& rule) {
           return rule.when && rule.when->asks_schema();
         });
}

/// Returns a warning for each map, list or text that `update` would remove from the object.
std::vector<std::string> removal_warnings(const crdt::Update& update,
                                          const stored::ObjectState& state) {
  const crdt::Doc& doc = *state.doc;
  std::set<std::string> paths;
  crdt::all_parts(doc, update.deletes, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit == nullptr || unit->kind != crdt::StructKind::kType) return true;
    if (unit->parent.holder && update.deletes.contains(*unit->parent.holder)) return true;
    const access::Step step{.key = std::string(unit->key.value_or("")), .element = !unit->key};
    paths.insert(access::place_of(doc, {unit->parent, step}).print());
    return true;
  });
  std::vector<std::string> warnings;
  for (const std::string& path : paths) {
    if (warnings.size() == kNamedRemovals) {
      warnings.push_back("the operations remove " + std::to_string(paths.size() - kNamedRemovals) +
                         " more containers");
      break;
    }
    warnings.push_back("the operations remove the container " + path +
                       ": unsent edits inside it are reported to their authors as rejected, but "
                       "Yjs clients and earlier releases can lose them");
  }
  return warnings;
}

/// Explains how to split the operations of a migration, if `error` asks for that.
Error with_remedy(const Error& error) {
  if (!error.message().ends_with("split it into several edits")) return error;
  return {error.code(), std::string(error.reason()),
          error.message() +
              ". For a migration, set a schema that allows both forms, edit in batches, and then "
              "set the strict schema"};
}

Result<void> check_content(const schema::Schema& schema, crdt::Doc& doc, const std::string& url,
                           std::uint64_t memory_max) {
  SYNCLINE_TRY(crdt::check_root_kind(doc, object::kDataRoot, crdt::TypeKind::kMap));
  SYNCLINE_TRY_ASSIGN(root, doc.root(object::kDataRoot, crdt::TypeKind::kMap));
  SYNCLINE_TRY(check_json_size(root, memory_max, content::kValueCosts));
  return object::check(schema, root->to_json(), url);
}

}  // namespace

struct SchemaChanges::Plan {
  Value schema;
  std::uint64_t min_app_version = 0;
  bus::Edit edit = {};
  bool is_dry_run = false;
  bool changes_head = false;
  /// Set by rehearse().
  bool changes_content = false;
  std::vector<std::string> warnings = {};
};

void SchemaChanges::receive(const bus::Message& message, const bus::SetSchema& request) {
  Result<Plan> planned = plan_for(message, request);
  if (!planned.ok()) return room_.refuse(message, planned.error());
  if (!planned->changes_head && planned->edit.ops.empty()) return finish(message, *planned);
  const auto plan = std::make_shared<Plan>(*std::move(planned));
  const stored::MemoryShare& memory = *room_.state.memory;
  room_.jobs.expect(2 * memory.read_bytes());
  // Always on a worker: the size of a schema says little about the time that it takes.
  writes_.run_request(
      true, message,
      [this, plan, &memory](const bus::Message&, const Writer& writer) -> Result<Write> {
        const Result<Handle> copy = memory.claim_copy();
        if (!copy.ok()) return copy.error();
        Result<Write> write = memory.convert(
            room_.ports.conversion_bytes, memory.read_bytes(),
            [&](std::uint64_t memory_max) { return rehearse(*plan, writer, memory_max); });
        if (write.ok() || plan->edit.ops.empty()) return write;
        return with_remedy(write.error());
      },
      [this, plan](const bus::Message& asked, const Result<Write>& write) {
        if (!writes_.reply_failure(asked, write)) finish(asked, *plan);
      },
      [this, plan] {
        if (plan->changes_head) change_head(*plan);
      });
}

Result<SchemaChanges::Plan> SchemaChanges::plan_for(const bus::Message& message,
                                                    const bus::SetSchema& request) const {
  const stored::Head& head = room_.state.head;
  Plan plan{.schema = request.schema.is_undefined() ? Value() : request.schema,
            .min_app_version = head.min_app_version,
            .is_dry_run = request.dry_run};
  if (!request.min_app_version.is_null()) {
    SYNCLINE_TRY_ASSIGN(minimum, bus::read_min_app_version(request.min_app_version));
    plan.min_app_version = minimum;
  }
  const bool has_schema = plan.schema == head.schema;
  plan.changes_head = !has_schema || plan.min_app_version != head.min_app_version;
  if (!has_schema || !request.once) {
    plan.edit.ops = request.ops;
  } else if (plan.changes_head && !request.ops.empty()) {
    // This is no repetition, so the operations may never have run.
    plan.warnings.emplace_back(
        "the operations were skipped, because the object has this schema already; if its content "
        "still needs them, run them with `syncline edit`");
  }
  SYNCLINE_TRY(authorize(message, plan));
  SYNCLINE_TRY(head.check_epoch(request.if_epoch));
  if (plan.min_app_version > 0 && plan.min_app_version < head.min_app_version)
    return Error(Code::kConflict, "newer_version",
                 room_.url() + " has the minimum version " + std::to_string(head.min_app_version) +
                     ", so this migration is outdated; to lower the minimum, first set it to 0");
  return plan;
}

Result<void> SchemaChanges::authorize(const bus::Message& message, const Plan& plan) const {
  const access::Token* const token = message.token.get();
  // Whether a schema fits would reveal the content.
  const bool reads = room_.gate.may(access::Action::kRead, message.identity, token);
  if (!reads || room_.gate.sight(message.identity, token))
    return Error(Code::kDenied, reads ? kPartialRead : "denied",
                 message.identity + " may not change the schema of " + room_.url() +
                     ": that needs the right to read all of it");
  if (stored::schema_name(plan.schema) != stored::schema_name(room_.state.head.schema) &&
      tests_schema_name(room_.ports.policy) &&
      access::role_on(token, room_.url()) != access::Role::kAdmin)
    return Error(Code::kDenied, "denied",
                 message.identity + " may not change the schema's $id of " + room_.url() +
                     ": a hub-wide rule tests it, so that needs the grant admin");
  if (std::ranges::none_of(plan.edit.ops, bus::may_write)) return {};
  return room_.gate.judge_as_write(message, *room_.state.doc);
}

Result<Write> SchemaChanges::rehearse(Plan& plan, const Writer& writer,
                                      std::uint64_t memory_max) const {
  const stored::ObjectState& state = room_.state;
  std::unique_ptr<object::SchemaGuard> guard;
  if (!plan.schema.is_null()) {
    SYNCLINE_TRY_ASSIGN(compiled, schema::Schema::compile(plan.schema));
    for (const std::string& warning : compiled.warnings())
      plan.warnings.push_back("schema: " + warning);
    guard = std::make_unique<object::SchemaGuard>(std::move(compiled));
  }

  if (!plan.edit.ops.empty() && !plan.is_dry_run) write_under_low_client(state);
  const std::unique_ptr<crdt::Doc> copy = copy_of(*state.doc);
  Result<Bytes> made =
      plan.edit.ops.empty() ? Bytes() : apply_edit(*copy, plan.edit, {.memory_max = memory_max});
  if (!made.ok()) return made.error();
  plan.changes_content = !made->empty();
  Result<Write> write = Write{.judgement = {}};
  if (plan.changes_content) {
    write = write_of_edit(plan.edit, writer, true, state, memory_max);
    if (!write.ok() || write->judgement.refusal) return write;
    SYNCLINE_TRY_ASSIGN(update, crdt::decode_update_v1(*made));
    std::ranges::move(removal_warnings(update, state), std::back_inserter(plan.warnings));
  }
  if (guard) SYNCLINE_TRY(check_content(guard->schema(), *copy, room_.url(), memory_max));
  if (plan.is_dry_run) return Write::unchanged();
  // Unlike its copy, the document may have opened the empty root as another kind.
  if (guard) SYNCLINE_TRY(state.doc->root(object::kDataRoot, crdt::TypeKind::kMap));
  write->new_guard = std::move(guard);
  return write;
}

void SchemaChanges::change_head(const Plan& plan) {
  stored::Head& head = room_.state.head;
  head.schema = plan.schema;
  head.min_app_version = plan.min_app_version;
  ++head.epoch;
  room_.log.mark_head_changed();
  // Only a new subscription brings the schema, which a client needs before the update. A Yjs client
  // needs none, and stays unless it is too old.
  for (auto& [session, member] : room_.subscribers) {
    if (member.plain && member.app_version >= head.min_app_version) continue;
    member.outdated = true;
    writes_.drop_pending(member);
    hooks_.end_subscription(
        member, member.plain
                    ? bus::Unsubscribed{.code = Code::kDenied, .reason = bus::kUpgradeRequired}
                    : bus::Unsubscribed{.reason = bus::kSchemaChanged});
  }
}

void SchemaChanges::finish(const bus::Message& message, const Plan& plan) {
  const stored::ObjectState& state = room_.state;
  if (plan.changes_head && !plan.is_dry_run) {
    room_.release_epoch();
    hooks_.rights_changed(message);
  }
  Value result = Value::object({{"changed", plan.changes_head || plan.changes_content},
                                {"epoch", state.head.epoch},
                                {"warnings", plan.warnings}});
  room_.send(message.from,
             bus::ValueReply{bus::request_of(message.body), std::move(result), version_of(state)});
}

}  // namespace syncline::room
