#include "stored/head.hpp"

#include <algorithm>

#include "access/policy.hpp"
#include "stored/object_state.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {
namespace {

using encoding::Reader;

/// 1 had no offers of ownership, and nobody was kicked; 2 no offers of an owner who leaves, and
/// forgot who said no; 3 forgot what was deleted before; 4 knew of no subdocuments; 5 forgot whose
/// refused values replaced others; 6 forgot which requests had made deleted objects.
constexpr std::uint64_t kPlainFormat = 7;
/// Adds `auto_compact`. Only objects that use compaction have it, so older versions read the
/// others.
constexpr std::uint64_t kCompactionFormat = 8;
/// Adds `outbox`. Only objects with undelivered events have it.
constexpr std::uint64_t kOutboxFormat = 9;
/// Adds `history`. Only objects that have one have it.
constexpr std::uint64_t kHistoryFormat = 10;
/// Adds `templates`, and a flag before `history`. Only objects with templates have it.
constexpr std::uint64_t kTemplatesFormat = 11;
/// Adds nothing. Only objects whose rules hide parts or name `self` have it, so that older versions
/// refuse to open them.
constexpr std::uint64_t kPartialFormat = 12;
/// Adds `has_credits`. Only objects with that flag have it, and those with rules of version 2,
/// which older versions must refuse to open.
constexpr std::uint64_t kCreditsFormat = 13;
/// Adds `has_files`. Only objects with that flag have it: older versions would not erase their
/// files.
constexpr std::uint64_t kFilesFormat = 14;
/// Adds nothing. Only objects whose rules have `new` or `delete_file` have it. Older versions would
/// take them for damaged, and let a `create` replace them.
constexpr std::uint64_t kNewValueFormat = 15;
/// Adds `min_app_version` and the roles of members. Only objects with either have it, and those
/// whose rules name a role.
constexpr std::uint64_t kApplicationFormat = 16;
/// Adds `restoring` and `restored`. Only objects with either have it.
constexpr std::uint64_t kRestoreFormat = 17;
/// Adds nothing. Only objects with a group among their members have it: older versions would ignore
/// a rule that denies something to the group's role.
constexpr std::uint64_t kGroupsFormat = 18;
constexpr std::uint64_t kFormat = kGroupsFormat;

bool needs_new_value_format(const access::Rule& rule) {
  return rule.tests_new() || rule.actions.contains(access::Action::kDeleteFile);
}

bool needs_partial_format(const access::Rule& rule) {
  return rule.reads_part() || rule.asks(access::Who::Kind::kSelf);
}

bool names_group(const access::Rules& rules) {
  return std::ranges::any_of(
      rules.rules(), [](const access::Rule& rule) { return rule.asks(access::Who::Kind::kGroup); });
}

bool has_role(const Invited& member) { return !member.role.empty(); }

/// Milliseconds since 1970 fit a varUint; clocks set before then are recorded as 1970.
std::uint64_t from_ms(std::int64_t ms) { return ms < 0 ? 0 : static_cast<std::uint64_t>(ms); }
std::int64_t to_ms(std::uint64_t ms) { return static_cast<std::int64_t>(ms); }

bool read_flag(Reader& reader) {
  const std::uint8_t byte = reader.u8();
  if (byte > 1) reader.fail("a flag is neither 0 nor 1");
  return byte == 1;
}

}  // namespace

access::Subject Head::subject(std::string_view identity, const access::Token* token,
                              const access::Policy* policy) const {
  access::Subject out;
  out.identity = identity;
  // Where there are no tokens everybody is believed, and what nobody owns is everybody's who has a
  // name: nobody else could delete it.
  const bool unowned = token == nullptr && access::is_anonymous(owner);
  out.owner = !access::is_anonymous(identity) && (identity == owner || unowned);
  if (const Invited* const member = find_invited(identity)) {
    out.invited = true;
    out.member_role = member->role;
  }
  for (const Invited* const group : all_invited().groups_of(identity, token, policy)) {
    out.invited = true;
    if (has_role(*group) && std::ranges::count(out.group_roles, group->role) == 0)
      out.group_roles.push_back(group->role);
  }
  out.grant = access::role_on(token, url);
  if (token != nullptr) {
    // A token may have hundreds, and each update asks.
    if (names_group(rules) || (policy != nullptr && names_group(policy->rules())))
      out.groups = token->groups;
    out.roles = token->roles;
  }
  // An administrator cannot be sent away.
  if (find_kicked(out.identity) != nullptr && out.grant != access::Role::kAdmin)
    out.grant = access::Role::kNone;
  return out;
}

std::string_view schema_name(const Value& schema) {
  const Value* const name = schema.is_object() ? schema.find("$id") : &schema;
  return name != nullptr && name->is_string() ? name->string() : std::string_view();
}

access::Circumstances Head::circumstances(std::int64_t now_ms, const access::Policy* policy) const {
  access::Circumstances now{.now_ms = now_ms, .schema = {}, .hub = policy};
  now.schema = schema_name(schema);
  return now;
}

Result<void> Head::check_epoch(std::uint64_t expected) const {
  if (expected == 0 || expected == epoch) return {};
  return Error(Code::kConflict, "epoch",
               url + " has epoch " + std::to_string(epoch) + ", not " + std::to_string(expected));
}

bool Head::is_public() const {
  return access::is_anonymous(owner) && rules == access::Rules::open() && invited.empty() &&
         kicked.empty() && !offered && !parent;
}

void Head::succeed(const Head& tombstone) {
  outbox = tombstone.outbox;
  buried = tombstone.buried;
  buried_nonces = tombstone.buried_nonces;
  buried_nonces.push_back(tombstone.nonce);
  if (buried_nonces.size() > kBuriedNonces) buried_nonces.erase(buried_nonces.begin());
}

bool Head::record_event(EventRecorder* recorder, EventKind kind, const std::string& author) {
  return recorder != nullptr && durable && recorder->record(url, kind, author, outbox);
}

void Head::reincarnate(Random& random) {
  incarnation = std::string(bus::base_of(incarnation)) + "." +
                std::to_string(bus::compactions_of(incarnation) + 1) + "." +
                draw_incarnation(random).substr(0, 8);
  refused = {};
  kept.clear();
}

bool Head::was_restored_after(std::string_view earlier) const {
  return restored && bus::compactions_of(earlier) < bus::compactions_of(restored->result);
}

bool Head::buries(const std::string& create_nonce) const {
  if (create_nonce.empty()) return false;
  return (deleted_ms && create_nonce == nonce) ||
         std::ranges::count(buried_nonces, create_nonce) > 0;
}

std::shared_ptr<const Heritage> Head::for_subdocuments() const {
  if (heritage) return heritage;
  // A subdocument sends no invitations of its own.
  std::vector<Invited> members = invited.entries();
  for (Invited& one : members) one.pending = false;
  return std::make_shared<const Heritage>(
      Heritage{owner, rules.for_subdocuments(), InvitedList(std::move(members)), kicked});
}

void Head::inherit(std::shared_ptr<const Heritage> rights) {
  owner = rights->owner;
  rules = rights->rules;
  invited = {};
  kicked.clear();
  heritage = std::move(rights);
}

void Head::leave_parent() {
  parent.reset();
  if (const auto rights = std::exchange(heritage, nullptr)) {
    invited = rights->invited;
    kicked = rights->kicked;
  }
}

const std::string* Head::find_kicked(const std::string& identity) const {
  const auto found = all_kicked().find(identity);
  return found == all_kicked().end() ? nullptr : &found->second;
}

bus::Offer Head::offer() const {
  return {.url = url, .from = offered->from, .until_ms = from_ms(offered->until_ms)};
}

bus::Declined Head::told(const Declined& no) const {
  return {.url = url, .what = no.what, .by = no.by, .reason = no.reason};
}

Bytes Head::encode() const {
  encoding::Writer writer;
  std::uint64_t format = auto_compact || is_compacted() ? kCompactionFormat : kPlainFormat;
  if (!outbox.empty()) format = kOutboxFormat;
  if (history) format = kHistoryFormat;
  if (!templates.empty()) format = kTemplatesFormat;
  if (std::ranges::any_of(rules.rules(), needs_partial_format)) format = kPartialFormat;
  if (has_credits || rules.version() > 1) format = kCreditsFormat;
  if (has_files) format = kFilesFormat;
  if (std::ranges::any_of(rules.rules(), needs_new_value_format)) format = kNewValueFormat;
  if (min_app_version > 0 || rules.names_member() || std::ranges::any_of(invited, has_role))
    format = kApplicationFormat;
  if (!restoring.empty() || restored) format = kRestoreFormat;
  if (invited.group_count() > 0) format = kGroupsFormat;
  writer.var_uint(format);
  writer.var_string(url);
  writer.var_string(owner);
  writer.any((parent ? access::Rules::closed() : rules).print());
  writer.var_uint(epoch);
  writer.var_string(incarnation);
  writer.var_uint(from_ms(created_ms));
  writer.any(schema);
  writer.var_string(nonce);
  writer.var_uint(invited.size());
  for (const Invited& one : invited) {
    writer.var_string(one.identity);
    writer.var_string(one.from);
    writer.u8(one.pending ? 1 : 0);
    if (format >= kApplicationFormat) writer.var_string(one.role);
  }
  writer.u8(durable ? 1 : 0);
  writer.var_uint(base_seq);
  refused.write_v1(writer);
  holders.write_fresh(writer);
  writer.u8(deleted_ms ? 1 : 0);
  if (deleted_ms) writer.var_uint(from_ms(*deleted_ms));
  writer.u8(offered ? 1 : 0);
  if (offered) {
    writer.var_string(offered->to);
    writer.var_string(offered->from);
    writer.var_uint(from_ms(offered->until_ms));
    writer.u8(offered->leave ? 1 : 0);
  }
  writer.var_uint(kicked.size());
  for (const auto& [identity, reason] : kicked) {
    writer.var_string(identity);
    writer.var_string(reason);
  }
  writer.var_uint(declined.size());
  for (const Declined& one : declined) {
    writer.var_string(one.to);
    writer.var_string(one.what);
    writer.var_string(one.by);
    writer.var_string(one.reason);
  }
  crdt::StateVector marked = buried;
  if (is_childless) marked.set(kChildlessMark, 1);
  writer.var_bytes(marked.encode());
  writer.u8(parent ? 1 : 0);
  if (parent) {
    writer.var_string(parent->url);
    writer.var_string(parent->incarnation);
  }
  writer.var_uint(kept.size());
  for (const auto& [identity, values] : kept) {
    writer.var_string(identity);
    values.write_v1(writer);
  }
  writer.var_uint(buried_nonces.size());
  for (const std::string& one : buried_nonces) writer.var_string(one);
  if (format >= kCompactionFormat) writer.u8(auto_compact ? 1 : 0);
  if (format >= kOutboxFormat) outbox.write(writer);
  if (format >= kTemplatesFormat) writer.u8(history ? 1 : 0);
  if (history) history->write(writer);
  if (format >= kTemplatesFormat) templates.write(writer);
  if (format >= kCreditsFormat) writer.u8(has_credits ? 1 : 0);
  if (format >= kFilesFormat) writer.u8(has_files ? 1 : 0);
  if (format >= kApplicationFormat) writer.var_uint(min_app_version);
  if (format >= kRestoreFormat) {
    writer.var_string(restoring);
    writer.var_string(restored ? restored->backup + " " + restored->result : "");
  }
  return writer.take();
}

bool Head::may_have_events(ByteView bytes) { return Reader(bytes).var_uint() >= kOutboxFormat; }

Result<Head> Head::decode(ByteView bytes) {
  Reader reader(bytes);
  const std::uint64_t format = reader.var_uint();
  if (!reader.failed() && format > kFormat)
    return Error(Code::kUnavailable,
                 "an object was stored by a newer version of Syncline (head format " +
                     std::to_string(format) + ", this one reads up to " + std::to_string(kFormat) +
                     "): run that version");
  if (format == 0) reader.fail("invalid format 0");
  Head head;
  head.url = reader.var_string();
  head.owner = reader.var_string();
  const Value rules = reader.any();
  head.epoch = reader.var_uint();
  head.incarnation = reader.var_string();
  head.created_ms = to_ms(reader.var_uint());
  head.schema = reader.any();
  head.nonce = reader.var_string();
  std::vector<Invited> members;
  const std::uint64_t count = reader.var_uint();
  for (std::uint64_t i = 0; i < count && !reader.failed(); ++i) {
    Invited one;
    one.identity = reader.var_string();
    one.from = reader.var_string();
    one.pending = read_flag(reader);
    if (format >= kApplicationFormat) one.role = reader.var_string();
    members.push_back(std::move(one));
  }
  head.invited = InvitedList(std::move(members));
  head.durable = read_flag(reader);
  head.base_seq = reader.var_uint();
  head.refused = crdt::IdSet::read_v1(reader);
  head.holders = Holders::read(reader);
  if (read_flag(reader)) head.deleted_ms = to_ms(reader.var_uint());
  if (format > 1 && read_flag(reader)) {
    Offered& offered = head.offered.emplace();
    offered.to = reader.var_string();
    offered.from = reader.var_string();
    offered.until_ms = to_ms(reader.var_uint());
    offered.leave = format > 2 && read_flag(reader);
  }
  const std::uint64_t kicks = format > 1 ? reader.var_uint() : 0;
  for (std::uint64_t i = 0; i < kicks && !reader.failed(); ++i) {
    const std::string identity(reader.var_string());
    head.kicked.emplace(identity, reader.var_string());
  }
  const std::uint64_t noes = format > 2 ? reader.var_uint() : 0;
  for (std::uint64_t i = 0; i < noes && !reader.failed(); ++i) {
    Declined one;
    one.to = reader.var_string();
    one.what = reader.var_string();
    one.by = reader.var_string();
    one.reason = reader.var_string();
    head.declined.push_back(std::move(one));
  }
  if (format > 3) {
    const ByteView buried = reader.var_bytes();
    if (!reader.failed()) {
      SYNCLINE_TRY_ASSIGN(clocks, crdt::StateVector::decode(buried));
      head.is_childless = clocks.get(kChildlessMark) > 0;
      for (const auto& [client, clock] : clocks.clocks())
        if (client != kChildlessMark) head.buried.set(client, clock);
    }
  }
  if (format > 4 && read_flag(reader)) {
    Origin& parent = head.parent.emplace();
    parent.url = reader.var_string();
    parent.incarnation = reader.var_string();
  }
  const std::uint64_t keepers = format > 5 ? reader.var_uint() : 0;
  for (std::uint64_t i = 0; i < keepers && !reader.failed(); ++i) {
    const std::string identity(reader.var_string());
    head.kept.emplace(identity, crdt::IdSet::read_v1(reader));
  }
  const std::uint64_t nonces = format > 6 ? reader.var_uint() : 0;
  for (std::uint64_t i = 0; i < nonces && !reader.failed(); ++i)
    head.buried_nonces.emplace_back(reader.var_string());
  head.auto_compact = format > 7 && read_flag(reader);
  if (format >= kOutboxFormat) head.outbox = EventOutbox::read(reader);
  if (format >= kTemplatesFormat ? read_flag(reader) : format == kHistoryFormat)
    head.history = HistoryMark::read(reader);
  if (format >= kTemplatesFormat) head.templates = Templates::read(reader);
  if (format >= kCreditsFormat) head.has_credits = read_flag(reader);
  if (format >= kFilesFormat) head.has_files = read_flag(reader);
  if (format >= kApplicationFormat) head.min_app_version = reader.var_uint();
  if (format >= kRestoreFormat) {
    head.restoring = reader.var_string();
    if (const std::string both(reader.var_string()); !both.empty())
      head.restored = {both.substr(0, both.find(' ')), both.substr(both.find(' ') + 1)};
  }
  if (!reader.failed() && !reader.at_end()) reader.fail("bytes after the last field");
  if (reader.failed())
    return Error(Code::kMalformed,
                 "the stored object metadata is damaged: " + reader.error().message());
  SYNCLINE_TRY_ASSIGN(parsed, access::Rules::parse_printed(rules));
  head.rules = std::move(parsed);
  return head;
}

}  // namespace syncline::stored
