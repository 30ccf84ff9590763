#include "host/audit.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "base/hex.hpp"
#include "base/log.hpp"
#include "bus/address.hpp"
#include "bus/files.hpp"
#include "bus/maintenance.hpp"
#include "encoding/json.hpp"
#include "encoding/utf16.hpp"
#include "host/tuning.hpp"

namespace syncline::host {
namespace {

constexpr const char* kAuditPart = "audit";
constexpr const char* kBeginRestore = "begin_restore";
constexpr const char* kIdentityErasure = "erase_identity";

/// JSON allows these characters, but they end a line, control a terminal, or change the direction
/// of text (Unicode's Bidi_Control). Each pair is the first and the last of a range.
constexpr std::array<std::pair<char32_t, char32_t>, 5> kEscapedInAudit = {
    {{0x007f, 0x009f}, {0x061c, 0x061c}, {0x200e, 0x200f}, {0x2028, 0x202e}, {0x2066, 0x2069}}};

struct Action {
  /// Null if the request is not audited.
  const char* name = nullptr;
  std::string_view target = {};
  std::string_view role = {};
};

std::string_view text_in(const Value* value) {
  return value != nullptr && value->is_string() ? value->string() : std::string_view();
}

const Value* member_of(const Value& object, std::string_view name) {
  return object.is_object() ? object.find(name) : nullptr;
}

bool has_flag(const Value& object, std::string_view name) {
  const Value* const flag = member_of(object, name);
  return flag != nullptr && *flag == Value(true);
}

Action action_of(const bus::Delete&) { return {"delete"}; }
Action action_of(const bus::SetAccess&) { return {"set_access"}; }
Action action_of(const bus::SetSchema& set) { return {set.dry_run ? nullptr : "set_schema"}; }
Action action_of(const bus::Invite& invite) { return {"invite", invite.identity}; }
Action action_of(const bus::Kick& kick) { return {"kick", kick.identity}; }
Action action_of(const bus::TakeOver&) { return {"accept_ownership"}; }

Action action_of(const bus::SetMember& set) {
  return {set.remove ? "remove_member" : "set_member", set.identity, text_in(&set.role)};
}

Action action_of(const bus::Transfer& transfer) {
  if (transfer.to.empty()) return {"withdraw_offer"};
  return {transfer.at_once ? "transfer" : "offer_ownership", transfer.to};
}

Action action_of(const bus::File& file) {
  return {file.op == bus::file_op::kDelete ? "delete_file" : nullptr, file.file};
}

Action action_of(const bus::Compact& compact) {
  if (compact.mode == bus::Compact::kNow) return {"compact"};
  return {compact.mode == bus::Compact::kAutoOn ? "auto_compact_on" : "auto_compact_off"};
}

Action action_of(const bus::Maintain& job) {
  using namespace bus::maintenance_op;
  // This one has no dry run, and ignores the argument.
  if (job.op == kEraseHistory) return {"erase_history"};
  if (has_flag(job.arguments, "dry_run")) return {};
  if (job.op == kEraseIdentity)
    return {kIdentityErasure, text_in(member_of(job.arguments, "identity"))};
  if (job.op == kBeginTenantDeletion)
    return {"delete_tenant", text_in(member_of(job.arguments, "name"))};
  if (job.op == kPurge) return {kPurge};
  if (job.op == kRestoreTombstone) return {kRestoreTombstone};
  if (job.op == kRestoreBegin) return {kBeginRestore};
  return {job.op == kRestoreCommit ? "restore" : nullptr};
}

template <typename Other>
Action action_of(const Other&) {
  return {};
}

/// As a JSON string, so that a user's text cannot end the field or the line.
std::string audit_field(const char* name, std::string_view text) {
  if (text.empty()) return {};
  const std::string json =
      encoding::write_json(encoding::to_wire_utf8(text.substr(0, tuning::kAuditFieldBytes)));
  std::string field = std::string(" ") + name + "=";
  for (std::size_t at = 0; at < json.size();) {
    const encoding::CodePoint next = encoding::decode_at(json, at);
    const auto has_next = [&next](const auto& range) {
      return next.value >= range.first && next.value <= range.second;
    };
    if (std::ranges::any_of(kEscapedInAudit, has_next)) {
      field += "\\u" + hex_of_number(next.value, 4);
    } else {
      field.append(json, at, next.bytes);
    }
    at += next.bytes;
  }
  return field;
}

std::string audit_line(const std::string& action, std::string_view outcome,
                       const std::string& fields) {
  return "action=" + action + " outcome=" + std::string(outcome) + fields;
}

}  // namespace

Audit::Audit(Executor& executor, bus::Bus& bus)
    : executor_(executor), bus_(bus), rejections_(executor, kAuditPart) {
  bus_.set_monitor(this);
}

Audit::~Audit() {
  bus_.set_monitor(nullptr);
  for (const auto& [number, open] : open_)
    if (open.deadline) log::info(kAuditPart, audit_line(open.action, "unknown", open.fields));
}

void Audit::delivering(bus::Message& message) {
  const Action action = std::visit([](const auto& body) { return action_of(body); }, message.body);
  if (action.name == nullptr) return;
  Open& open = open_[next_number_];
  open = {.request = bus::request_of(message.body),
          .url = message.to,
          .action = action.name,
          .fields = audit_field("by", message.identity) +
                    audit_field("url", bus::is_object(message.to) ? message.to : "") +
                    audit_field("target", action.target) + audit_field("role", action.role),
          .deadline = executor_.after(tuning::kAuditWait, [&open] {
            const Handle fired = std::exchange(open.deadline, {});
            log::info(kAuditPart, audit_line(open.action, "unknown", open.fields));
          })};
  bus::set_request(message.body, next_number_++);
}

void Audit::routing(bus::Message& message) {
  const auto found = open_.find(bus::request_of(message.body));
  if (found == open_.end()) return;
  const Open& open = found->second;
  bus::set_request(message.body, open.request);
  if (std::holds_alternative<bus::Provisional>(message.body)) return;
  // A request that has waited is noted again where it is delivered, which may be another hub.
  if (message.to != open.url) log_reply(open, message.body);
  open_.erase(found);
}

void Audit::log_reply(const Open& open, const bus::Body& reply) {
  if (const auto* const refused = std::get_if<bus::Refused>(&reply)) {
    const std::string line = audit_line(open.action, refused->reason, open.fields);
    // After an error of the hub, the action may have taken effect.
    return refused->code < Code::kInternal ? rejections_.warning(line, line)
                                           : log::info(kAuditPart, line);
  }
  if (const auto* const answer = std::get_if<bus::ValueReply>(&reply)) {
    // The first step of a restore mostly only prepares the last.
    if (open.action == kBeginRestore && !has_flag(answer->value, "deletes")) return;
    // An erasure asks every object.
    if (open.action == kIdentityErasure && !has_flag(answer->value, "changed")) return;
  }
  log::info(kAuditPart, audit_line(open.action, "ok", open.fields));
}

}  // namespace syncline::host
