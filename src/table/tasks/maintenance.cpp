#include "table/tasks/maintenance.hpp"

#include <algorithm>
#include <utility>

#include "bus/maintenance.hpp"
#include "encoding/json.hpp"
#include "room/services.hpp"
#include "table/tasks/task.hpp"

namespace syncline::table {
namespace {

/// The grant overrides the object's rules. On a hub without tokens, the sender has none yet.
bus::Message deletion_by_operator(bus::Message message) {
  message.body = bus::Delete{.request = bus::request_of(message.body), .url = message.to};
  message.token = std::make_shared<const access::Token>(
      access::Token{.grants = {{"**", access::Role::kAdmin}}, .groups = {}, .roles = {}});
  return message;
}

}  // namespace

Result<void> authorize_operator(const room::Ports& ports, const bus::Message& message) {
  if (ports.replicator != nullptr)
    return Error(Code::kMalformed, "unsupported",
                 "a peer cannot restore objects, erase identities or have tenants");
  const access::Grant everything{"**", access::Role::kAdmin};
  if (!message.token || std::ranges::count(message.token->grants, everything) > 0) return {};
  return Error(Code::kDenied, "denied",
               message.identity + " is no operator of this hub: that needs the grant **=admin");
}

Value argument(const bus::Message& message, std::string_view name) {
  const Value& all = std::get<bus::Maintain>(message.body).arguments;
  const Value* const found = all.is_object() ? all.find(name) : nullptr;
  return found != nullptr ? *found : Value();
}

std::string text_argument(const bus::Message& message, std::string_view name) {
  const Value value = argument(message, name);
  return value.is_string() ? value.string() : std::string();
}

void Maintenance::receive(const bus::Message& message) {
  using namespace bus::maintenance_op;
  if (const Result<void> allowed = authorize_operator(ports_, message); !allowed.ok())
    return ports_.bus.refuse(message, allowed.error());
  const TaskContext context{ports_, locks_, message.to};
  const std::string& op = std::get<bus::Maintain>(message.body).op;
  if (op == kDelete) return ports_.bus.send(deletion_by_operator(message));
  if (op == kEraseIdentity) return enqueue(message, identity_erasure(context, message));
  if (op == kRestoreBegin || op == kRestoreCommit)
    return enqueue(message, object_restore(context, message));
  if (op == kRestoreTombstone) return enqueue(message, tombstone_restore(context, message));
  if (op == kPurge) return enqueue(message, tombstone_purge(context, message));
  if (op == kRestorePut) return enqueue(message, attachment_restore(context, message));
  ports_.bus.refuse(message, {Code::kMalformed,
                              "unknown maintenance operation " + encoding::write_json_short(op)});
}

void Maintenance::receive(const room::RoomServices& room, const bus::Message& message) {
  const TaskContext context{ports_, locks_, message.to};
  if (bus::is_maintenance(message.body, bus::maintenance_op::kUsage)) {
    if (!room.gate.sight(message.identity, message.token.get()))
      return enqueue(message, usage_report(context, message, room.state));
    return room.refuse(message, {Code::kDenied, room::kPartialRead,
                                 message.identity + " may read only a part of " + room.url() +
                                     ", and its usage covers all of it"});
  }
  bus::Message deletion = message;
  deletion.body = bus::Delete{};
  if (const Result<void> allowed = room.gate.judge(deletion); !allowed.ok())
    return room.refuse(message, allowed.error(), room.gate.rule(deletion));
  enqueue(message, history_erasure(context, message, room.state.head.origin()));
}

void Maintenance::enqueue(const bus::Message& message, std::shared_ptr<Task> task) {
  auto& queue = tasks_[message.to];
  if (queue.size() >= room::kWaitingMessages)
    return ports_.bus.refuse(message, {Code::kUnavailable, "busy",
                                       "too many requests wait for " + message.to + "; try again"});
  queue.push_back(std::move(task));
  // In a later turn, because the task may close the room that has called.
  if (queue.size() == 1)
    ports_.executor.post(scope_.bind([this, url = message.to] { start_next(url); }));
}

void Maintenance::start_next(const std::string& url) {
  tasks_.at(url).front()->run(scope_.bind([this, url] {
    tasks_.at(url).pop_front();
    tasks_.at(url).empty() ? void(tasks_.erase(url)) : start_next(url);
  }));
}

}  // namespace syncline::table
