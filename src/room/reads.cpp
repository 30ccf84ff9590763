#include "room/reads.hpp"

#include <algorithm>
#include <utility>

#include "access/mask.hpp"
#include "access/warnings.hpp"
#include "content/budget.hpp"
#include "crdt/rewrite.hpp"
#include "room/files/files.hpp"
#include "room/inspection.hpp"
#include "room/lists/list_entry.hpp"
#include "room/members/people.hpp"
#include "room/request_copy.hpp"
#include "room/visible_hub_rules.hpp"
#include "room/write/edits.hpp"
#include "room/write/precondition.hpp"

namespace syncline::room {
namespace {

/// Whether `incarnation` is of another object at this URL, which the hub has never deleted. Objects
/// in memory and those of peers change their incarnation without a loss.
bool has_lost(const stored::Head& head, std::string_view incarnation) {
  return bus::base_of(incarnation) != bus::base_of(head.incarnation) &&
         head.buried_nonces.empty() && head.durable && !head.url.starts_with("peer://");
}

struct Extent {
  std::size_t bytes = 0;
  std::size_t content_bytes = 0;
  Value roots;
  access::Warnings data_warnings = {};
};

/// The hub-wide rules are the operator's configuration, so owning an object does not reveal them.
Result<Value> hub_rules_for(const bus::Message& message, const RoomServices& room) {
  if (message.token && access::role_on(message.token.get(), room.url()) != access::Role::kAdmin)
    return Error(Code::kDenied, "denied",
                 message.identity + " may not list the hub-wide rules: that needs the grant admin");
  return VisibleHubRules(room.state.head, message, room.gate.circumstances()).expand();
}

/// Returns null unless the sender of `request` may administer the object.
Value kicks_for(const bus::Message& request, const RoomServices& room) {
  if (!room.gate.may(access::Action::kAdminister, request.identity, request.token.get())) return {};
  Value::Array kicks;
  for (const auto& [identity, reason] : room.state.head.all_kicked())
    kicks.push_back(Value::object({{"identity", identity}, {"reason", reason}}));
  return kicks;
}

/// Describes the object as the sender of `request` sees it.
Value description_of(const RoomServices& room, const bus::Message& request, Extent extent,
                     bool has_history) {
  const stored::Head& head = room.state.head;
  Value::Object clocks;
  const crdt::StateVector state_vector = room.state.doc->state_vector();
  for (const auto& [client, clock] : state_vector.clocks())
    clocks.emplace_back(std::to_string(client), clock);
  Value::Array invited;
  Value::Array members;
  for (const stored::Invited& one : head.all_invited()) {
    if (!access::is_group(one.identity)) invited.emplace_back(one.identity);
    members.push_back(Value::object(
        {{"identity", one.identity}, {"role", one.role.empty() ? Value() : Value(one.role)}}));
  }
  Value::Array declined;
  for (const stored::Declined& one : head.declined)
    if (one.to == request.identity)
      declined.push_back(
          Value::object({{"by", one.by}, {"what", one.what}, {"reason", one.reason}}));
  const bool offered = head.is_on_offer(room.ports.clock.wall_ms());
  Value out = Value::object({{"url", head.url},
                             {"owner", head.owner},
                             {"access", head.rules.print()},
                             {"parent", head.parent ? Value(head.parent->url) : Value()},
                             {"epoch", head.epoch},
                             {"incarnation", head.incarnation},
                             {"seq", room.state.seq},
                             {"durable", head.durable},
                             {"schema", head.schema},
                             {"min_app_version", head.min_app_version},
                             {"created_ms", head.created_ms},
                             {"invited", std::move(invited)},
                             {"members", std::move(members)},
                             {"kicked", kicks_for(request, room)},
                             {"offered_to", offered ? Value(head.offered->to) : Value()},
                             {"declined", std::move(declined)},
                             {"subscribers", room.subscribers.size()},
                             {"bytes", extent.bytes},
                             {"content_bytes", std::min(extent.content_bytes, extent.bytes)},
                             {"files", Value()},
                             {"file_bytes", Value()},
                             {"auto_compact", head.auto_compact},
                             {"history", has_history},
                             {"state_vector", std::move(clocks)},
                             {"roots", std::move(extent.roots)}});
  access::Warnings warnings = access::warnings_of(head.rules, room.ports.policy);
  warnings.insert(warnings.end(), extent.data_warnings.begin(), extent.data_warnings.end());
  // The roles of peers need no rule.
  if (const auto typo = unknown_role_warning(head, room.ports.policy);
      typo && !head.url.starts_with("peer://"))
    warnings.push_back(*typo);
  if (!warnings.empty()) out.set("warnings", Value::Array(warnings.begin(), warnings.end()));
  return out;
}

Result<Value> read_as(const access::Sight* sight, const stored::ObjectState& state,
                      const bus::Read& read, std::uint64_t memory_max) {
  if (sight == nullptr) return read_reply(*state.doc, read, memory_max);
  if (const auto copy = PathCopy::of(state, sight, {read.root, read.kind, read.pointer})) {
    bus::Read inside = read;
    inside.pointer = copy->pointer();
    Result<Value> value = read_reply(copy->doc(), inside, memory_max);
    if (value.ok() || copy->has_same_errors()) return value;
  }
  return read_reply(*visible_copy(state, *sight), read, memory_max);
}

/// The sizes of the whole object would reveal hidden values.
Extent visible_extent(const stored::ObjectState& state, const access::Sight& sight) {
  const std::unique_ptr<crdt::Doc> copy = visible_copy(state, sight);
  return {.bytes = copy->encode_state_as_update_v1().size(),
          .content_bytes = crdt::usage_of(*copy).content_bytes,
          .roots = describe_roots(*copy)};
}

}  // namespace

void Reads::reply(const bus::Message& request, Result<Value> value, std::string version) const {
  if (!value.ok()) return room_.refuse(request, value.error());
  room_.send(request.from, bus::ValueReply{.request = bus::request_of(request.body),
                                           .value = *std::move(value),
                                           .version = std::move(version)});
}

void Reads::read(const bus::Message& message) {
  const auto read_within = [this, sight = sight_of(message)](std::uint64_t memory_max) {
    return [this, sight, memory_max](const bus::Message& request) {
      return read_as(sight.get(), room_.state, std::get<bus::Read>(request.body), memory_max);
    };
  };
  const auto answer = [this](const bus::Message& request, Result<Value> value) {
    reply(request, std::move(value), version_of(room_.state));
  };
  const std::uint64_t memory_max = room_.ports.conversion_bytes;
  if (!room_.jobs.is_large()) {
    Result<Value> quick = read_within(std::min(kQuickReadBytes, memory_max))(message);
    if (quick.ok() || quick.error().reason() != content::kConversionTooLarge)
      return answer(message, std::move(quick));
  }
  stored::MemoryShare& memory = *room_.state.memory;
  room_.jobs.expect(memory.read_bytes());
  const auto read = [&memory, memory_max, read_within](const bus::Message& request) {
    return memory.convert(memory_max, memory.read_bytes(),
                          [&](std::uint64_t allowed) { return read_within(allowed)(request); });
  };
  room_.jobs.run(true, message, read, answer);
}

void Reads::describe(const bus::Message& message, bool has_history, Files& files) {
  room_.jobs.run(
      room_.jobs.is_large(), message,
      [this, sight = sight_of(message), rules = room_.state.head.rules](const bus::Message&) {
        if (sight) return visible_extent(room_.state, *sight);
        return Extent{.bytes = encoded_.is_current(room_.state)
                                   ? encoded_.size()
                                   : crdt::encoded_size(*room_.state.doc),
                      .content_bytes = crdt::usage_of(*room_.state.doc).content_bytes,
                      .roots = describe_roots(*room_.state.doc),
                      .data_warnings = access::data_warnings_of(rules, *room_.state.doc)};
      },
      [this, has_history, &files](const bus::Message& request, Extent extent) {
        bus::ValueReply description{
            .request = bus::request_of(request.body),
            .value = description_of(room_, request, std::move(extent), has_history),
            .version = version_of(room_.state)};
        // The totals would reveal the files at hidden paths.
        if (sight_of(request)) return room_.send(request.from, std::move(description));
        files.send_with_totals(request, std::move(description));
      });
}

void Reads::id_map(const bus::Message& message, const bus::IdMapRequest& request) {
  room_.jobs.run(
      room_.jobs.is_large(), message,
      [&state = room_.state, from = request.incarnation](const bus::Message&) {
        Value map = state.compactions.id_map_reply(from, state.head.incarnation);
        if (state.head.was_restored_after(from)) map.set("rolled_back", true);
        if (has_lost(state.head, from)) map.set("lost", true);
        return map;
      },
      [this](const bus::Message& asked, Value map) { reply(asked, std::move(map)); });
}

void Reads::inspect(const bus::Message& message, const bus::Inspect& request,
                    const Presence& presence) {
  if (request.op == kListEntryOp) return answer_list_entry(room_, message, request.arguments);
  if (request.op == "hub_rules") return reply(message, hub_rules_for(message, room_));
  const Result<Inspection> asked = Inspection::parse(request);
  if (!asked.ok()) return reply(message, asked.error());
  if (asked->topic == Inspection::Topic::kRules)
    return reply(message, room_.state.head.rules.expand());
  const std::string& caller = message.identity;
  const bool administers = room_.gate.may(access::Action::kAdminister, caller, message.token.get());
  if (asked->topic == Inspection::Topic::kSubscribers)
    return reply(message, list_subscribers(room_.subscribers, &presence, caller, administers));
  if (!administers && asked->is_hypothetical(caller))
    return reply(message, Error(Code::kDenied, "denied",
                                caller + " may check only its own rights on " + room_.url() +
                                    ": another identity or token needs the right to administer"));
  room_.jobs.run(
      room_.jobs.is_large(), message,
      [this, root = asked->root, path = asked->path,
       sight = sight_of(message)](const bus::Message&) {
        return read_visible(room_.state, sight.get(), [&](const crdt::Doc& doc) {
          return access::Target::find(doc, root, path);
        });
      },
      [this, check = *asked](const bus::Message& to, const Result<access::Target>& target) {
        if (!target.ok()) return reply(to, target.error());
        reply(to, check_access(room_.state, room_.gate.circumstances(), to, check, *target,
                               !sight_of(to)));
      });
}

Result<std::shared_ptr<const access::Sight>> Reads::sight_of_subscriber(
    const bus::Message& message, const crdt::StateVector& theirs) const {
  const auto& request = std::get<bus::Subscribe>(message.body);
  SYNCLINE_TRY_ASSIGN(selection, access::parse_selection(request.only));
  // Every peer has the whole object anyway.
  if (room_.log.replicated()) selection.reset();
  auto sight = room_.gate.sight(message.identity, message.token.get(), std::move(selection));
  if (sight && !request.takes_partial)
    return Error(Code::kDenied, kPartialRead,
                 message.identity + " may read only a part of " + room_.url() +
                     ", and this client or export needs all of it: use a Syncline client that "
                     "supports partial copies");
  if (!theirs.empty() && access::view_of_copy(theirs) != access::mark_of(sight.get()))
    return other_view(room_.url(), bus::kViewChanged);
  return sight;
}

std::vector<bus::Part> Reads::missing(const crdt::StateVector& theirs,
                                      std::optional<std::uint64_t> after,
                                      const access::Sight* sight) {
  if (sight == nullptr) return all_missing(theirs, after);
  access::Mask mask(*sight, *room_.state.doc, room_.state.authorship);
  if (!after && theirs.empty())
    if (std::optional<Bytes> small = mask.small_state()) return {{{}, share(*std::move(small))}};
  std::vector<bus::Part> parts = all_missing(theirs, after);
  for (bus::Part& part : parts) part.update = share(mask.apply(*part.update).update);
  return parts;
}

std::vector<bus::Part> Reads::all_missing(const crdt::StateVector& theirs,
                                          std::optional<std::uint64_t> after) {
  const stored::ObjectState& state = room_.state;
  if (!after && theirs.empty()) return {{{}, whole_state()}};
  if (!after) return {{{}, share(state.doc->encode_state_as_update_v1(theirs))}};
  std::vector<bus::Part> parts = state.tail.parts(*after, state.seq);
  for (bus::Part& part : parts)
    part.update = stored::without_deleted(std::move(part.update), *state.doc);
  return parts;
}

void Reads::keep_whole_state() {
  if (!encoded_.empty()) timer_ = room_.jobs.after(kKeptStateFor, [this] { drop_whole_state(); });
}

}  // namespace syncline::room
