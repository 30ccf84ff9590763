// The wire layout of every message: its type number, its name, and its fields in order.
//
// One table, read three ways: the encoder writes the fields, the decoder reads them, and tests and
// tools print them by name. docs/reference/protocol.md says the same in words. A frame is the type,
// the request id (0 where the message has none), then these fields. Numbers are never reused.
#pragma once

#include "bus/edit_operations.hpp"
#include "bus/message.hpp"

namespace syncline::bus {

/// `kType` 0: bus only, has no bytes.
template <typename M>
struct Layout;

// `fields(io, m)` calls io("name", field) once a field, in wire order; it works for const and
// mutable messages alike.
#define SYNCLINE_LAYOUT(Message, type, wire_name)   \
  template <>                                       \
  struct Layout<Message> {                          \
    static constexpr std::uint64_t kType = type;    \
    static constexpr const char* kName = wire_name; \
    static void fields(auto& io, auto& m);          \
  };                                                \
  void Layout<Message>::fields([[maybe_unused]] auto& io, [[maybe_unused]] auto& m)

// To the room; presence, event, ping and pong travel both ways.

SYNCLINE_LAYOUT(Hello, 1, "hello") {
  io("version", m.version);
  io("token", m.token);
  io("identity", m.identity);
  io("session", m.session);
  io("features", m.features);
}
SYNCLINE_LAYOUT(Create, 2, "create") {
  io("url", m.url);
  io("nonce", m.nonce);
  io("schema", m.schema);
  io("access", m.access);
  io("state", m.state);
  io("invite", m.invite);
  io("durable", m.durable);
}
SYNCLINE_LAYOUT(Invite, 3, "invite") {
  io("url", m.url);
  io("identity", m.identity);
}
SYNCLINE_LAYOUT(Subscribe, 4, "subscribe") {
  io("url", m.url);
  io("since", m.since);
  io("state_vector", m.state_vector);
  io("live", m.live);
}
SYNCLINE_LAYOUT(Update, 5, "update") {
  io("channel", m.channel);
  io("sequence", m.sequence);
  io("relayed", m.relayed);
  io("update", m.update);
}
SYNCLINE_LAYOUT(Presence, 6, "presence") {
  io("channel", m.channel);
  io("awareness", m.awareness);
}
SYNCLINE_LAYOUT(Event, 7, "event") {
  io("channel", m.channel);
  io("name", m.name);
  io("value", m.value);
  io("by", m.by);
}
SYNCLINE_LAYOUT(Read, 8, "read") {
  io("url", m.url);
  io("root", m.root);
  io("kind", m.kind);
  io("pointer", m.pointer);
}
SYNCLINE_LAYOUT(Describe, 9, "describe") { io("url", m.url); }
SYNCLINE_LAYOUT(List, 10, "list") {
  io("glob", m.glob);
  io("after", m.after);
  io("limit", m.limit);
}
SYNCLINE_LAYOUT(Edit, 11, "edit") {
  io("url", m.url);
  io("root", m.root);
  io("kind", m.kind);
  io("ops", m.ops);
}
SYNCLINE_LAYOUT(Unsubscribe, 12, "unsubscribe") { io("channel", m.channel); }
SYNCLINE_LAYOUT(Delete, 13, "delete") { io("url", m.url); }
SYNCLINE_LAYOUT(Ping, 14, "ping") { io("nonce", m.nonce); }
SYNCLINE_LAYOUT(Pong, 15, "pong") { io("nonce", m.nonce); }
SYNCLINE_LAYOUT(SetAccess, 16, "set_access") {
  io("url", m.url);
  io("access", m.access);
  io("if_epoch", m.if_epoch);
}
SYNCLINE_LAYOUT(Transfer, 17, "transfer") {
  io("url", m.url);
  io("to", m.to);
  io("at_once", m.at_once);
  io("leave", m.leave);
  io("if_epoch", m.if_epoch);
}
SYNCLINE_LAYOUT(TakeOver, 18, "take_over") { io("url", m.url); }
SYNCLINE_LAYOUT(Decline, 19, "decline") {
  io("url", m.url);
  io("what", m.what);
  io("reason", m.reason);
}
SYNCLINE_LAYOUT(Kick, 20, "kick") {
  io("url", m.url);
  io("identity", m.identity);
  io("reason", m.reason);
}
SYNCLINE_LAYOUT(HandleActions, 21, "handle") {
  io("channel", m.channel);
  io("actions", m.actions);
}
SYNCLINE_LAYOUT(Answer, 22, "answer") {
  io("channel", m.channel);
  io("question", m.question);
  io("ok", m.ok);
  io("value", m.value);
  io("code", m.code);
  io("reason", m.reason);
  io("message", m.message);
}
SYNCLINE_LAYOUT(Execute, 23, "execute") {
  io("url", m.url);
  io("method", m.method);
  io("parameters", m.parameters);
}
SYNCLINE_LAYOUT(Heard, 24, "heard") {
  io("url", m.url);
  io("what", m.what);
  io("by", m.by);
}
SYNCLINE_LAYOUT(Compact, 25, "compact") {
  io("url", m.url);
  io("mode", m.mode);
}
SYNCLINE_LAYOUT(IdMapRequest, 26, "id_map") {
  io("url", m.url);
  io("incarnation", m.incarnation);
}
SYNCLINE_LAYOUT(History, 27, "history") {
  io("url", m.url);
  io("op", m.op);
  io("arguments", m.arguments);
}
SYNCLINE_LAYOUT(Inspect, 28, "inspect") {
  io("url", m.url);
  io("op", m.op);
  io("arguments", m.arguments);
}

SYNCLINE_LAYOUT(WatchList, 57, "watch_list") {
  io("list", m.list);
  io("glob", m.glob);
  io("after", m.after);
  io("limit", m.limit);
  io("only", m.only);
}
SYNCLINE_LAYOUT(UnwatchList, 58, "unwatch_list") { io("list", m.list); }
SYNCLINE_LAYOUT(File, 61, "file") {
  io("url", m.url);
  io("op", m.op);
  io("file", m.file);
  io("offset", m.offset);
  io("size", m.size);
  io("media_type", m.type);
  io("bytes", m.bytes);
}
SYNCLINE_LAYOUT(SetMember, 65, "set_member") {
  io("url", m.url);
  io("identity", m.identity);
  io("role", m.role);
  io("remove", m.remove);
}
SYNCLINE_LAYOUT(Maintain, 66, "maintain") {
  io("url", m.url);
  io("op", m.op);
  io("arguments", m.arguments);
  io("bytes", m.bytes);
}

SYNCLINE_LAYOUT(Flow, 0, "flow") {}
SYNCLINE_LAYOUT(Internal, 0, "internal") {}
SYNCLINE_LAYOUT(Lacks, 0, "lacks") {}
SYNCLINE_LAYOUT(Unknown, 0, "unknown") {}

// From the room.

SYNCLINE_LAYOUT(Welcome, 32, "welcome") {
  io("identity", m.identity);
  io("session", m.session);
  io("limits", m.limits);
  io("features", m.features);
}
SYNCLINE_LAYOUT(Refused, 33, "refused") {
  io("code", m.code);
  io("reason", m.reason);
  io("message", m.message);
  io("rule", m.rule);
}
SYNCLINE_LAYOUT(Created, 34, "created") {
  io("channel", m.channel);
  io("epoch", m.epoch);
  io("access", m.access);
  io("owner", m.owner);
  io("position", m.position);
}
SYNCLINE_LAYOUT(Provisional, 35, "provisional") {}
SYNCLINE_LAYOUT(Subscribed, 36, "subscribed") {
  io("channel", m.channel);
  io("access", m.access);
  io("owner", m.owner);
  io("epoch", m.epoch);
  io("position", m.position);
  io("may_write", m.may_write);
  io("state_vector", m.state_vector);
  io("complete", m.complete);
  io("durable", m.durable);
  io("missing", m.missing);
  io("schema", m.schema);
}
SYNCLINE_LAYOUT(Current, 37, "current") {
  io("channel", m.channel);
  io("seq", m.seq);
}
SYNCLINE_LAYOUT(Ack, 38, "ack") {
  io("channel", m.channel);
  io("upto", m.upto);
  io("durable", m.durable);
  io("first", m.first);
  io("seq", m.seq);
  io("epoch", m.epoch);
}
SYNCLINE_LAYOUT(UpdateRefused, 39, "update_refused") {
  io("channel", m.channel);
  io("sequence", m.sequence);
  io("code", m.code);
  io("reason", m.reason);
  io("message", m.message);
  io("rule", m.rule);
  io("paths", m.paths);
  io("correction", m.correction);
  io("deletes", m.deletes);
  io("epoch", m.epoch);
}
SYNCLINE_LAYOUT(Updated, 40, "updated") {
  io("channel", m.channel);
  io("first", m.first);
  io("seq", m.seq);
  io("epoch", m.epoch);
  io("parts", m.parts);
}
SYNCLINE_LAYOUT(Changed, 41, "changed") {
  io("channel", m.channel);
  io("epoch", m.epoch);
  io("owner", m.owner);
  io("access", m.access);
  io("may_write", m.may_write);
}
SYNCLINE_LAYOUT(Invitation, 42, "invitation") {
  io("url", m.url);
  io("from", m.from);
  io("schema", m.schema);
  io("summary", m.summary);
}
SYNCLINE_LAYOUT(ValueReply, 43, "value") { io("value", m.value); }
SYNCLINE_LAYOUT(Entries, 44, "entries") { io("entries", m.entries); }
SYNCLINE_LAYOUT(Done, 45, "done") {}
SYNCLINE_LAYOUT(Unsubscribed, 46, "unsubscribed") {
  io("channel", m.channel);
  io("code", m.code);
  io("reason", m.reason);
}
SYNCLINE_LAYOUT(Deleted, 47, "deleted") {
  io("channel", m.channel);
  io("url", m.url);
}
SYNCLINE_LAYOUT(Offer, 48, "offer") {
  io("url", m.url);
  io("from", m.from);
  io("until_ms", m.until_ms);
}
SYNCLINE_LAYOUT(Declined, 49, "declined") {
  io("url", m.url);
  io("what", m.what);
  io("by", m.by);
  io("reason", m.reason);
}
SYNCLINE_LAYOUT(Asked, 50, "asked") {
  io("channel", m.channel);
  io("question", m.question);
  io("action", m.action);
  io("by", m.by);
  io("value", m.value);
}
SYNCLINE_LAYOUT(Piece, 51, "piece") {
  io("last", m.last);
  io("bytes", m.bytes);
}
SYNCLINE_LAYOUT(ListChanged, 59, "list_changed") {
  io("list", m.list);
  io("entries", m.entries);
  io("removed", m.removed);
  io("more", m.more);
}
SYNCLINE_LAYOUT(ListEnded, 60, "list_ended") {
  io("list", m.list);
  io("code", m.code);
  io("reason", m.reason);
  io("message", m.message);
}
SYNCLINE_LAYOUT(FilePart, 62, "file_part") { io("bytes", m.bytes); }

// A type gets no further fields. So a message whose newest field is set has a type of its own.

template <typename M>
struct Extended;

SYNCLINE_LAYOUT(Extended<Update>, 29, "tentative_update") {
  Layout<Update>::fields(io, m);
  io("tentative", m.tentative);
}
SYNCLINE_LAYOUT(Extended<Execute>, 30, "timed_execute") {
  Layout<Execute>::fields(io, m);
  io("deadline_ms", m.deadline_ms);
}
SYNCLINE_LAYOUT(Extended<Subscribe>, 31, "partial_subscribe") {
  Layout<Subscribe>::fields(io, m);
  io("only", m.only);
}
SYNCLINE_LAYOUT(Extended<Asked>, 52, "timed_asked") {
  Layout<Asked>::fields(io, m);
  io("deadline_ms", m.deadline_ms);
}
SYNCLINE_LAYOUT(Extended<Pong>, 53, "timed_pong") {
  Layout<Pong>::fields(io, m);
  io("time_ms", m.time_ms);
}
/// An Update with `whole` set.
struct WholeUpdate;
SYNCLINE_LAYOUT(WholeUpdate, 54, "whole_update") { Layout<Extended<Update>>::fields(io, m); }
SYNCLINE_LAYOUT(Extended<Done>, 55, "done_with_warnings") { io("warnings", m.warnings); }
SYNCLINE_LAYOUT(Extended<Subscribed>, 63, "subscribed_to_part") {
  Layout<Subscribed>::fields(io, m);
  io("read_paths", m.read_paths);
}
SYNCLINE_LAYOUT(Extended<WatchList>, 67, "watch_query") {
  Layout<WatchList>::fields(io, m);
  io("options", m.options);
}
SYNCLINE_LAYOUT(Extended<ListChanged>, 68, "query_changed") {
  Layout<ListChanged>::fields(io, m);
  io("summary", m.summary);
}
/// Operations with their members `from` and `base`. A missing base travels as undefined.
template <typename Ops>
struct FullOps {
  Ops& ops;
};
SYNCLINE_LAYOUT(Extended<Edit>, 56, "conditional_edit") {
  io("url", m.url);
  io("root", m.root);
  io("kind", m.kind);
  FullOps<std::remove_reference_t<decltype((m.ops))>> ops{m.ops};
  io("ops", ops);
}
SYNCLINE_LAYOUT(SetSchema, 64, "set_schema") {
  io("url", m.url);
  io("schema", m.schema);
  FullOps<std::remove_reference_t<decltype((m.ops))>> ops{m.ops};
  io("ops", ops);
  io("min_app_version", m.min_app_version);
  io("if_epoch", m.if_epoch);
  io("dry_run", m.dry_run);
  io("once", m.once);
}

inline bool is_extended(const Edit& m) { return is_conditional(m.ops); }
inline bool is_extended(const Update& m) { return m.tentative != nullptr; }
inline bool is_extended(const Execute& m) { return m.deadline_ms != 0; }
inline bool is_extended(const Subscribe& m) { return !m.only.is_null(); }
inline bool is_extended(const Asked& m) { return m.deadline_ms != 0; }
inline bool is_extended(const Pong& m) { return m.time_ms != 0; }
inline bool is_extended(const Subscribed& m) { return !m.read_paths.empty(); }
inline bool is_extended(const WatchList& m) { return !m.options.is_null(); }
inline bool is_extended(const ListChanged& m) { return !m.summary.is_null(); }
inline bool is_extended(const Done& m) { return !m.warnings.empty(); }

template <typename M>
concept Extensible = requires(const M& message) { is_extended(message); };

#undef SYNCLINE_LAYOUT

}  // namespace syncline::bus
