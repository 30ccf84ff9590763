#include "cluster/envelope.hpp"

#include <memory>
#include <type_traits>
#include <utility>

#include "access/identity.hpp"
#include "access/policy.hpp"
#include "bus/address.hpp"
#include "bus/codec.hpp"
#include "bus/precondition.hpp"
#include "encoding/lib0.hpp"
#include "storage/storage.hpp"
#include "table/internal.hpp"

namespace syncline::cluster {
namespace {

/// A hub that knows no groups would ignore what the rules deny them. So it gets rules that allow
/// nothing, and the real ones are in the appendix.
const access::Rules& rules_for_any_hub(const stored::Heritage& rights) {
  static const access::Policy& without_rules = *new access::Policy();
  return rights.invited.group_count() > 0 ? without_rules.rules() : rights.rules;
}
access::Rules& rules_for_any_hub(stored::Heritage& rights) { return rights.rules; }

enum class BodyKind : std::uint8_t { kFrame, kFlow, kLacks, kPresenceQuery, kInternal };

template <typename T, typename... Kinds>
constexpr bool is_any = (std::is_same_v<std::remove_const_t<T>, Kinds> || ...);

/// Calls `io` with the fields of a struct, in their encoded order. Fields are only ever added with
/// a new kFormat.
template <typename Io, typename T>
void fields(Io& io, T& m) {
  if constexpr (is_any<T, access::Grant>) {
    io(m.object, m.role);
  } else if constexpr (is_any<T, access::Token>) {
    io(m.grants, m.groups, m.roles);
  } else if constexpr (is_any<T, bus::VersionSet>) {
    io(m.any, m.versions);
  } else if constexpr (is_any<T, bus::Precondition>) {
    io(m.if_match, m.if_none_match);
  } else if constexpr (is_any<T, bus::Message>) {
    io(m.from, m.to, m.recipients, m.identity, m.token, m.plain, m.precondition);
  } else if constexpr (is_any<T, bus::Entry>) {
    io(m.url, m.about);
  } else if constexpr (is_any<T, bus::Invitation>) {
    io(m.url, m.from, m.schema, m.summary);
  } else if constexpr (is_any<T, bus::Offer>) {
    io(m.url, m.from, m.until_ms);
  } else if constexpr (is_any<T, bus::Declined>) {
    io(m.url, m.what, m.by, m.reason);
  } else if constexpr (is_any<T, stored::Origin>) {
    io(m.url, m.incarnation);
  } else if constexpr (is_any<T, stored::Invited>) {
    io(m.identity, m.from, m.pending);
  } else if constexpr (is_any<T, stored::Heritage>) {
    io(m.owner, rules_for_any_hub(m), m.invited, m.kicked);
  } else if constexpr (is_any<T, table::Naming>) {
    io(m.parent, m.rights, m.by.identity, m.by.token);
  } else if constexpr (is_any<T, table::NoticeAdded, table::NoticeRemoved>) {
    io(m.identity, m.notice);
  } else if constexpr (is_any<T, table::ListVolatile>) {
    io(m.listing, m.glob, m.after, m.identity, m.token);
  } else if constexpr (is_any<T, table::VolatileListed>) {
    io(m.listing, m.entries);
  } else if constexpr (is_any<T, table::SubdocumentsNamed>) {
    io(m.urls, m.naming);
  } else if constexpr (is_any<T, table::WatchRights, table::UnwatchRights>) {
    io(m.parent);
  } else if constexpr (is_any<T, table::WatchTopic>) {
    io(m.topic, m.glob, m.only);
  } else if constexpr (is_any<T, table::UnwatchTopic>) {
    io(m.topic);
  } else if constexpr (is_any<T, table::TopicChanged>) {
    io(m.topic, m.url, m.depends_on_time);
  } else if constexpr (is_any<T, table::ReadUnloaded>) {
    // It never leaves its hub.
  } else {
    static_assert(is_any<T, table::ParentRights>);
    io(m.parent, m.rights);
  }
}

/// Calls `io` with the fields of `body` that its frame lacks.
template <typename Io, typename Body>
void bus_only_fields(Io& io, Body& body) {
  if (auto* const subscribe = std::get_if<bus::Subscribe>(&body)) io(subscribe->create_open);
  if (auto* const read = std::get_if<bus::Read>(&body)) io(read->as_json_text);
  if (auto* const reply = std::get_if<bus::ValueReply>(&body)) io(reply->version);
  if (auto* const done = std::get_if<bus::Done>(&body)) io(done->version);
}

/// A value to decode into. Result has no default constructor.
template <typename T>
T blank() {
  if constexpr (is_any<T, table::VolatileListed>)
    return {0, std::vector<bus::Entry>()};
  else if constexpr (is_any<T, table::ParentRights>)
    return {{}, std::shared_ptr<const stored::Heritage>()};
  else
    return T{};
}

class FieldWriter {
 public:
  void operator()(const auto&... field) { (put(field), ...); }

  encoding::Writer writer;

 private:
  void put(std::uint64_t number) { writer.var_uint(number); }
  void put(bool flag) { writer.u8(flag ? 1 : 0); }
  void put(BodyKind kind) { writer.u8(static_cast<std::uint8_t>(kind)); }
  void put(access::Role role) { writer.u8(static_cast<std::uint8_t>(role)); }
  void put(const std::string& text) { writer.var_bytes(view_of(text)); }
  void put(const Bytes& bytes) { writer.var_bytes(bytes); }
  void put(const Value& value) { writer.any(value); }
  void put(const access::Rules& rules) { writer.any(rules.print()); }
  void put(const stored::InvitedList& list) { put(list.entries()); }
  void put(const std::map<std::string, std::string>& map) {
    writer.var_uint(map.size());
    for (const auto& [key, value] : map) (*this)(key, value);
  }
  template <typename T>
  void put(const std::vector<T>& list) {
    writer.var_uint(list.size());
    for (const T& item : list) put(item);
  }
  template <typename T>
  void put(const std::optional<T>& value) {
    put(value.has_value());
    if (value) put(*value);
  }
  template <typename T>
  void put(const std::shared_ptr<const T>& value) {
    put(value != nullptr);
    if (value) put(*value);
  }
  template <typename T>
  void put(const Result<T>& result) {
    put(result.ok());
    if (result.ok()) return put(*result);
    const Error& error = result.error();
    (*this)(static_cast<std::uint64_t>(error.code()), std::string(error.reason()), error.message());
  }
  template <typename... Kinds>
  void put(const std::variant<Kinds...>& value) {
    writer.var_uint(value.index());
    std::visit([this](const auto& one) { this->put(one); }, value);
  }
  template <typename T>
  void put(const T& value) {
    fields(*this, value);
  }
};

/// After a failure the remaining fields stay empty.
class FieldReader {
 public:
  explicit FieldReader(ByteView bytes) : reader(bytes) {}

  void operator()(auto&... field) { (get(field), ...); }

  template <typename T>
  T next() {
    T value = blank<T>();
    get(value);
    return value;
  }

  encoding::Reader reader;

 private:
  void get(std::uint64_t& number) { number = reader.var_uint(); }
  void get(bool& flag) { flag = reader.u8() != 0; }
  void get(BodyKind& kind) { kind = static_cast<BodyKind>(reader.u8()); }
  void get(access::Role& role) { role = static_cast<access::Role>(reader.u8()); }
  void get(std::string& text) { text = text_of(reader.var_bytes()); }
  void get(Bytes& bytes) {
    const ByteView view = reader.var_bytes();
    bytes.assign(view.begin(), view.end());
  }
  void get(Value& value) { value = reader.any(); }
  void get(access::Rules& rules) {
    Result<access::Rules> parsed = access::Rules::parse_printed(reader.any());
    if (!parsed.ok()) return reader.fail("invalid access rules");
    rules = *std::move(parsed);
  }
  void get(stored::InvitedList& list) {
    list = stored::InvitedList(next<std::vector<stored::Invited>>());
  }
  void get(std::map<std::string, std::string>& map) {
    for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left)
      get(map[next<std::string>()]);
  }
  template <typename T>
  void get(std::vector<T>& list) {
    for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left)
      list.push_back(next<T>());
  }
  template <typename T>
  void get(std::optional<T>& value) {
    if (next<bool>()) value = next<T>();
  }
  template <typename T>
  void get(std::shared_ptr<const T>& value) {
    if (next<bool>()) value = std::make_shared<const T>(next<T>());
  }
  template <typename T>
  void get(Result<T>& result) {
    if (next<bool>()) return void(result = next<T>());
    const Code code = code_from(static_cast<int>(next<std::uint64_t>() % 1000));
    const auto reason = next<std::string>();
    result = Error(code, reason, next<std::string>());
  }
  template <typename... Kinds>
  void get(std::variant<Kinds...>& value) {
    const std::uint64_t index = reader.var_uint();
    if (index >= sizeof...(Kinds)) return reader.fail("unknown kind of message");
    std::uint64_t each = 0;
    ((each++ == index ? void(value.template emplace<Kinds>(next<Kinds>())) : void()), ...);
  }
  template <typename T>
  void get(T& value) {
    fields(*this, value);
  }
};

/// What takes the place of a frame that cannot be decoded, such as one with too deep a value.
bus::Body substitute_for(ByteView frame, const bus::Address& to, const Error& error) {
  const std::uint64_t type = encoding::Reader(frame).var_uint();
  const bus::RequestId request = bus::request_in(frame);
  if (bus::is_object(to)) return bus::Unknown{.type = type, .request = request};
  return bus::Refused{.request = request,
                      .code = Code::kInternal,
                      .reason = storage::kClusterFault,
                      .message = "another hub sent an unreadable reply: " + error.message(),
                      .rule = {}};
}

// An appendix holds further bus-only fields. A hub of 0.7 expects them behind the others.

void write_appendix(FieldWriter& out, const bus::Body& body) {
  if (const auto* edit = std::get_if<bus::Edit>(&body); edit && edit->import) out(*edit->import);
  if (const auto* event = std::get_if<bus::Event>(&body); event && event->standalone) out(true);
  if (const auto* subscribe = std::get_if<bus::Subscribe>(&body)) out(subscribe->takes_partial);
}

/// Whether the sender's app version follows the appendix.
bool has_app_version(const bus::Body& body) {
  return std::holds_alternative<bus::Subscribe>(body) || std::holds_alternative<bus::Create>(body);
}

void read_appendix(FieldReader& in, bus::Body& body) {
  if (auto* update = std::get_if<bus::Update>(&body)) {
    update->tentative = share(in.next<Bytes>());
    if (!in.reader.at_end()) in(update->whole);
  }
  if (auto* edit = std::get_if<bus::Edit>(&body)) edit->import = share(in.next<Bytes>());
  if (auto* event = std::get_if<bus::Event>(&body)) in(event->standalone);
  if (auto* subscribe = std::get_if<bus::Subscribe>(&body)) in(subscribe->takes_partial);
  if (auto* done = std::get_if<bus::Done>(&body)) in(done->warnings);
  if (auto* subscribed = std::get_if<bus::Subscribed>(&body)) in(subscribed->read_paths);
}

/// Writes the roles of the members in `rights`, which may be null, and the rules if one is a group.
void member_roles(FieldWriter& out, const std::shared_ptr<const stored::Heritage>& rights) {
  if (!rights) return;
  for (const stored::Invited& member : rights->invited) out(member.role);
  if (rights->invited.group_count() > 0) out(rights->rules);
}

/// Reads them.
void member_roles(FieldReader& in, std::shared_ptr<const stored::Heritage>& rights) {
  if (!rights) return;
  std::vector<stored::Invited> members = rights->invited.entries();
  for (stored::Invited& member : members) in(member.role);
  const access::Rules rules =
      rights->invited.group_count() > 0 ? in.next<access::Rules>() : rights->rules;
  rights = std::make_shared<const stored::Heritage>(stored::Heritage{
      rights->owner, rules, stored::InvitedList(std::move(members)), rights->kicked});
}

void member_roles(FieldWriter& out, const std::shared_ptr<const table::Naming>& naming) {
  if (naming) member_roles(out, naming->rights);
}

void member_roles(FieldReader& in, std::shared_ptr<const table::Naming>& naming) {
  if (!naming) return;
  table::Naming complete = *naming;
  member_roles(in, complete.rights);
  naming = std::make_shared<const table::Naming>(std::move(complete));
}

/// Calls `io` with the appendix of an internal message.
template <typename Io, typename Message>
void internal_appendix(Io& io, Message& message) {
  if (auto* const listed = std::get_if<table::VolatileListed>(&message))
    io(listed->depends_on_time);
  if (auto* const changed = std::get_if<table::TopicChanged>(&message)) io(changed->head);
  if (auto* const named = std::get_if<table::SubdocumentsNamed>(&message))
    member_roles(io, named->naming);
  if (auto* const parent = std::get_if<table::ParentRights>(&message);
      parent && parent->rights.ok())
    member_roles(io, *parent->rights);
}

bus::Body read_body(FieldReader& in, const bus::Address& to) {
  switch (in.next<BodyKind>()) {
    case BodyKind::kFlow:
      return bus::Flow{.congested = in.next<bool>()};
    case BodyKind::kLacks:
      return bus::Lacks{.state_vector = in.next<Bytes>()};
    case BodyKind::kPresenceQuery:
      return bus::Presence{};
    case BodyKind::kInternal: {
      const auto content = std::make_shared<bus::Internal::Content>();
      in(content->message);
      if (!in.reader.at_end()) internal_appendix(in, content->message);
      return bus::Internal{content};
    }
    case BodyKind::kFrame: {
      const ByteView frame = in.reader.var_bytes();
      Result<bus::Body> body = bus::decode(frame);
      if (!body.ok()) return substitute_for(frame, to, body.error());
      bus_only_fields(in, *body);
      if (!in.reader.at_end()) read_appendix(in, *body);
      return *std::move(body);
    }
  }
  in.reader.fail("unknown kind of body");
  return {};
}

}  // namespace

Bytes encode_envelope(const bus::Message& message) {
  FieldWriter out;
  out(message);
  const bus::Body& body = message.body;
  const auto* const presence = std::get_if<bus::Presence>(&body);
  if (const auto* const flow = std::get_if<bus::Flow>(&body)) {
    out(BodyKind::kFlow, flow->congested);
  } else if (const auto* const lacks = std::get_if<bus::Lacks>(&body)) {
    out(BodyKind::kLacks, lacks->state_vector);
  } else if (presence != nullptr && !presence->awareness) {
    out(BodyKind::kPresenceQuery);
  } else if (const auto* const internal = std::get_if<bus::Internal>(&body)) {
    out(BodyKind::kInternal, internal->content->message);
    internal_appendix(out, internal->content->message);
  } else if (const auto* update = std::get_if<bus::Update>(&body);
             update && (update->tentative || update->whole)) {
    // During a rolling upgrade, a hub that does not know the marks ignores them here.
    bus::Update plain = *update;
    plain.tentative = nullptr;
    plain.whole = false;
    out(BodyKind::kFrame, bus::encode(plain), update->tentative ? *update->tentative : Bytes(),
        update->whole);
  } else if (const auto* done = std::get_if<bus::Done>(&body); done && !done->warnings.empty()) {
    out(BodyKind::kFrame, bus::encode(bus::Done{.request = done->request}), done->version,
        done->warnings);
  } else if (const auto* subscribed = std::get_if<bus::Subscribed>(&body);
             subscribed && !subscribed->read_paths.empty()) {
    bus::Subscribed plain = *subscribed;
    plain.read_paths.clear();
    out(BodyKind::kFrame, bus::encode(std::move(plain)), subscribed->read_paths);
  } else {
    out(BodyKind::kFrame, bus::encode(body));
    bus_only_fields(out, body);
    write_appendix(out, body);
    if (has_app_version(body)) out(message.app_version);
    if (const auto* create = std::get_if<bus::Create>(&body))
      out(static_cast<std::uint64_t>(create->created_ms));
  }
  return out.writer.take();
}

Result<bus::Message> decode_envelope(ByteView bytes) {
  FieldReader in(bytes);
  auto message = in.next<bus::Message>();
  message.body = read_body(in, message.to);
  if (has_app_version(message.body) && !in.reader.at_end()) in(message.app_version);
  if (auto* create = std::get_if<bus::Create>(&message.body); create && !in.reader.at_end())
    create->created_ms = static_cast<std::int64_t>(in.next<std::uint64_t>());
  if (in.reader.failed()) return in.reader.error();
  return message;
}

}  // namespace syncline::cluster
