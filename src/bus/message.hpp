// The messages of the sync-api, as values. docs/reference/protocol.md tells the story of each;
// codec.hpp their bytes.
//
// On the wire an object is named by a channel number; on the bus by its address. Sessions
// translate: `channel` means nothing outside the session that handed it out, and rooms leave it 0.
// What never travels on a wire says so ("bus only").
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "syncline/edit.hpp"
#include "syncline/value.hpp"

namespace syncline::access {
struct Token;
}

namespace syncline::bus {

/// Pairs a request with its one final reply; unique per session, from 1. 0: wants no reply.
using RequestId = std::uint64_t;
using Channel = std::uint64_t;

/// One author's share of a batch of updates. `by` is empty where nobody can tell (a state-vector
/// diff).
struct Part {
  std::string by;
  SharedBytes update;
};

/// Where a replica stopped following an object.
struct Position {
  std::string incarnation;
  std::uint64_t seq = 0;
  friend bool operator==(const Position&, const Position&) = default;
};

/// One operation that the room makes under its own client ID. edit_operations.cpp lists them.
using EditOp = EditOperation;

// ---- to the room ----

/// The feature of whoever takes Piece.
inline constexpr std::string_view kPieces = "pieces";
/// The feature of a client that accepts the deadline in Asked and the time in Pong.
inline constexpr std::string_view kDeadlines = "deadlines";
/// The feature of a client that accepts warnings in Done.
inline constexpr std::string_view kWarnings = "warnings";
/// The feature of a client that accepts partial copies, and of a host that accepts `only`.
inline constexpr std::string_view kPartial = "partial";
/// The feature of a client that accepts `read_paths` in Subscribed.
inline constexpr std::string_view kReadPaths = "read_paths";
/// The reason why a subscription ends or fails when its copy has another part than it would get
/// now.
inline constexpr const char* kViewChanged = "view_changed";
struct Hello {
  RequestId request = 0;
  std::uint64_t version = 1;
  std::string token;
  std::string identity;
  std::string session;
  std::vector<std::string> features;
};
struct Create {
  RequestId request = 0;
  std::string url;
  std::string nonce;  ///< the same nonce again gets the same answer, not 409
  Value schema;
  Value access = "owner";  ///< a preset's name or a rule set
  Bytes state;             ///< update v1; empty: an empty object
  std::vector<std::string> invite;
  bool durable = true;
  /// Not on the wire. The session dates its creations in their order; 0 leaves that to the table.
  std::int64_t created_ms = 0;
};
struct Invite {
  RequestId request = 0;
  std::string url;
  std::string identity;
};
/// Invites an identity with a role, changes its role, or removes it without a ban.
struct SetMember {
  RequestId request = 0;
  std::string url;
  std::string identity;
  Value role = {};  ///< null: none
  bool remove = false;
};
struct Subscribe {
  RequestId request = 0;
  std::string url;
  std::optional<Position> since;
  Bytes state_vector;
  bool live = true;  ///< false: one answer, no updates after it
  /// Bus only: an object that does not exist is made, `open` for all, as plain Yjs clients expect.
  bool create_open = false;
  /// The paths to send (access/sight.hpp); null: all.
  Value only = {};
  /// Bus only: the session has the feature kPartial.
  bool takes_partial = false;
};
/// The reason for rejecting an update whose tentative creation has a rival.
inline constexpr const char* kCreatedMeanwhile = "created_meanwhile";
/// The reason for rejecting a move whose source is gone or has changed.
inline constexpr const char* kMovedMeanwhile = "moved_meanwhile";
struct Update {
  Channel channel = 0;
  std::uint64_t sequence = 0;  ///< counts this session's updates on this channel, from 1
  SharedBytes update;
  bool relayed = false;  ///< part of a step 2: others' structs may be in it
  /// An encoded set of the units that yield to a rival (crdt/tentative.hpp), which its
  /// declared moves may follow; null: none.
  SharedBytes tentative = nullptr;
  /// The room applies all of the update or none. Ignored if `relayed`.
  bool whole = false;
};
struct Presence {
  Channel channel = 0;
  SharedBytes awareness;  ///< y-protocols' awareness update
};
/// To the room with a request id: whether it went out is answered.
struct Event {
  RequestId request = 0;
  Channel channel = 0;
  std::string name;
  Value value;
  std::string by;  ///< set by the room
  /// Bus only: the sender is not subscribed, but needs the right to.
  bool standalone = false;
};
struct Read {
  RequestId request = 0;
  std::string url;
  std::string root = "data";
  std::string kind;  ///< of the root: "map", "array", "text", "xml"; empty: as it is
  std::string pointer;
  /// Bus only: the reply's value is a string with the JSON text, which the room makes on a worker.
  bool as_json_text = false;
};
/// Asks for facts about an object: owner, access, sizes, state vector, subscribers, roots.
struct Describe {
  RequestId request = 0;
  std::string url;
};
struct List {
  RequestId request = 0;
  std::string glob;
  std::string after;
  std::uint64_t limit = 1000;
};
struct Edit {
  RequestId request = 0;
  std::string url;
  std::string root = "data";
  std::string kind = "map";
  std::vector<EditOp> ops;
  /// Bus only: an update (v1) to merge instead. The reply is then a ValueReply, which is true if
  /// pending structs were left out.
  SharedBytes import = nullptr;
};
/// Ends a subscription. A session that ends sends one to every room it is in, with request 0.
struct Unsubscribe {
  RequestId request = 0;
  Channel channel = 0;
};
struct Delete {
  RequestId request = 0;
  std::string url;
};
/// Gives an object another rule set.
struct SetAccess {
  RequestId request = 0;
  std::string url;
  Value access;                ///< a preset's name or a rule set
  std::uint64_t if_epoch = 0;  ///< only if the object has this epoch; 0: whatever it has
};
/// Changes an object's schema and content in one step. Answered with a ValueReply.
struct SetSchema {
  RequestId request = 0;
  std::string url;
  Value schema = {};  ///< null: none
  std::vector<EditOp> ops = {};
  Value min_app_version = {};  ///< null: unchanged
  std::uint64_t if_epoch = 0;  ///< as in SetAccess
  bool dry_run = false;
  /// Skips `ops` if the object has this schema already.
  bool once = false;
};
/// The reason why a subscription ends after SetSchema. The next one brings the new schema.
inline constexpr const char* kSchemaChanged = "schema_changed";
/// Offers an object to another owner, who hears an Offer and answers with TakeOver or Decline.
struct Transfer {
  RequestId request = 0;
  std::string url;
  std::string to;  ///< an identity; empty: takes back what was offered
  /// The object changes hands without anybody being asked: for whoever may administer it.
  bool at_once = false;
  /// The old owner does not stay among the invited.
  bool leave = false;
  std::uint64_t if_epoch = 0;  ///< as in SetAccess
};
/// Accepts the ownership that the caller was offered.
struct TakeOver {
  RequestId request = 0;
  std::string url;
};
/// Says no to what the caller was asked. What nobody asked is declined, too: nothing changes.
struct Decline {
  RequestId request = 0;
  std::string url;
  std::string what;    ///< kOwnership or kInvitation
  std::string reason;  ///< for whoever asked
};
inline constexpr std::string_view kOwnership = "ownership";
inline constexpr std::string_view kInvitation = "invitation";
/// The caller took note of a Declined, and need not be told again.
struct Heard {
  RequestId request = 0;
  std::string url;
  std::string what;
  std::string by;
};
/// Ends an identity's subscriptions and its invitation, and keeps it out until it is invited again.
struct Kick {
  RequestId request = 0;
  std::string url;
  std::string identity;
  std::string reason;  ///< for people; they are told
};
/// What this session answers in its object's name, in place of what it said before: "subscribe",
/// "execute:METHOD". Counts while its identity owns the object.
struct HandleActions {
  RequestId request = 0;
  Channel channel = 0;
  std::vector<std::string> actions;
};
/// The answer to Asked: `value`, or the error it failed with.
struct Answer {
  Channel channel = 0;
  std::uint64_t question = 0;
  bool ok = false;
  Value value;
  Code code = Code::kDenied;
  std::string reason;
  std::string message;
};
/// Has a method carried out by whoever handles it for the object.
struct Execute {
  RequestId request = 0;
  std::string url;
  std::string method;
  Value parameters;
  /// When the method must have started, on the host's clock; 0 for no limit.
  std::uint64_t deadline_ms = 0;
};
/// Rewrites an object to the size of its content, or turns automatic compaction on or off.
struct Compact {
  static constexpr std::uint64_t kNow = 0;
  static constexpr std::uint64_t kAutoOn = 1;
  static constexpr std::uint64_t kAutoOff = 2;

  RequestId request = 0;
  std::string url;
  std::uint64_t mode = kNow;
};
/// Asks which IDs the units of an earlier incarnation have after the compactions since.
struct IdMapRequest {
  RequestId request = 0;
  std::string url;
  std::string incarnation;
};
/// Lists, reads, names or restores an object's versions. Answered with a ValueReply.
struct History {
  RequestId request = 0;
  std::string url;
  std::string op;
  Value arguments;
};
/// Asks for an object's subscribers, or for the rule that decides an action. Answered with a
/// ValueReply.
struct Inspect {
  RequestId request = 0;
  std::string url;
  std::string op;
  Value arguments;
};
/// Uploads, reads, lists or deletes the files of an object. files.hpp names the operations.
struct File {
  RequestId request = 0;
  std::string url;
  std::string op;
  /// The file's ID. For a list: the ID behind which it begins.
  std::string file = {};
  std::uint64_t offset = 0;
  std::uint64_t size = 0;
  std::string type = {};
  SharedBytes bytes = nullptr;
};
/// Restores, erases or measures what is stored of an object. maintenance.hpp names the operations.
/// Answered with a ValueReply.
struct Maintain {
  RequestId request = 0;
  std::string url;
  std::string op;
  Value arguments = {};
  SharedBytes bytes = nullptr;
};
/// Opens a live list, or replaces the one with this number. Answered with ListChanged.
struct WatchList {
  RequestId request = 0;
  std::uint64_t list = 0;  ///< chosen by the client
  std::string glob;
  std::string after;
  std::uint64_t limit = 0;
  std::vector<std::string> only;
  /// Those of a query (query/query.hpp), or `resize`; null for a plain list.
  Value options = {};
  /// Not on the wire. Whether the session's `hello` has asked for stamps (stamp.hpp).
  bool takes_stamps = false;
};
/// The member of WatchList::options that asks to change only the limit of the open list.
inline constexpr const char* kResizeOption = "resize";
struct UnwatchList {
  std::uint64_t list = 0;
};
struct Ping {
  std::uint64_t nonce = 0;
};
struct Pong {
  std::uint64_t nonce = 0;
  /// The host's clock, in milliseconds since 1970, or 0.
  std::uint64_t time_ms = 0;
};
/// Bus only: the session cannot take more of this object now (its connection is congested), or can
/// again. Meanwhile the room queues nothing for it; afterwards it gets one merged tail.
struct Flow {
  bool congested = false;
};
/// Bus only: from one part of a host to another. table/internal.hpp defines the content.
struct Internal {
  struct Content;
  std::shared_ptr<const Content> content;
};
/// A type this version does not know. Answered with `refused`, never ignored.
struct Unknown {
  std::uint64_t type = 0;
  RequestId request = 0;
};

// ---- from the room ----

struct Welcome {
  RequestId request = 0;
  std::string identity;
  std::string session;
  Value limits;
  std::vector<std::string> features;
};
/// The final answer to a request that failed.
struct Refused {
  RequestId request = 0;
  Code code = Code::kInternal;
  std::string reason;   ///< a stable word: "denied", "exists", "gap"
  std::string message;  ///< for people
  std::string rule;     ///< which rule decided, where one did
};
/// The reason of the kUnavailable error for a request that some hub of the cluster is too old for.
inline constexpr const char* kUpgrading = "upgrading";
struct Created {
  RequestId request = 0;
  Channel channel = 0;  ///< the creator is subscribed
  std::uint64_t epoch = 0;
  Value access;
  std::string owner;
  Position position;
};
/// The request is being worked on (the owner is asked, the object is loaded).
struct Provisional {
  RequestId request = 0;
};
struct Subscribed {
  RequestId request = 0;
  Channel channel = 0;
  Value access;
  std::string owner;
  std::uint64_t epoch = 0;
  Position position;      ///< where the object stands once `missing` is applied
  std::string may_write;  ///< "all", "none" or "paths": the verdict on this session's writes
  Bytes state_vector;     ///< of the room: what it lacks, the subscriber sends as a relayed update
  std::vector<Part> missing;
  bool complete = false;  ///< `missing` is the whole log tail since the position asked for
  bool durable = true;
  Value schema;  ///< what the object has to keep to; null: nothing
  /// The patterns of the rules that decide which parts the subscriber reads, as "ROOT:/PATTERN".
  std::vector<std::string> read_paths = {};
};
struct Current {
  Channel channel = 0;
  std::uint64_t seq = 0;
};
/// Everything of this session on this channel up to sequence `upto` that was not refused is done,
/// and durable if so. The receiver now has the object's sequence numbers `first` to `seq`, which
/// are its own; one that stands at `first - 1` or later has no gap.
struct Ack {
  Channel channel = 0;
  std::uint64_t upto = 0;
  bool durable = true;
  std::uint64_t first = 0;
  std::uint64_t seq = 0;
  std::uint64_t epoch = 0;
};
enum class Correction : std::uint8_t { kNone = 0, kDeletes = 1, kRebuild = 2 };
struct UpdateRefused {
  Channel channel = 0;
  std::uint64_t sequence = 0;
  Code code = Code::kDenied;
  std::string reason;
  std::string message;
  std::string rule;
  std::vector<std::string> paths;
  Correction correction = Correction::kNone;
  Bytes deletes;  ///< a v1 delete set: what was not taken, where the rest was
  std::uint64_t epoch = 0;
};
/// What the object's sequence numbers `first` to `seq` brought, but for what the receiver itself
/// sent (that is in its replica). A receiver that stands at `first - 1` or later has no gap.
struct Updated {
  Channel channel = 0;
  std::uint64_t seq = 0;
  std::uint64_t first = 0;
  std::uint64_t epoch = 0;
  std::vector<Part> parts;
};
struct Changed {
  Channel channel = 0;
  std::uint64_t epoch = 0;
  std::string owner;
  Value access;
  std::string may_write;
};
struct Invitation {
  std::string url;
  std::string from;
  Value schema;
  Value summary;
};
/// The receiver may own the object, until the offer ends.
struct Offer {
  std::string url;
  std::string from;
  std::uint64_t until_ms = 0;  ///< since 1970, by the room's clock
};
/// Whoever was asked said no. Goes to those who asked and are there.
struct Declined {
  std::string url;
  std::string what;
  std::string by;
  std::string reason;
};
/// A question to a session that handles it. It has 30 s to Answer.
struct Asked {
  Channel channel = 0;
  std::uint64_t question = 0;  ///< unique in the room
  std::string action;          ///< as HandleActions names it
  std::string by;
  Value value;                    ///< the parameters of a method
  std::uint64_t deadline_ms = 0;  ///< as in Execute
};
struct ValueReply {
  RequestId request = 0;
  Value value;
  std::string version = {};  ///< bus only: the version of the object that was read
};
struct Entry {
  std::string url;
  Value about;
};
struct Entries {
  RequestId request = 0;
  std::vector<Entry> entries;
  /// Bus only: the answer may change with the time of day alone.
  bool depends_on_time = false;
};
/// As the answer that opens a list it has the whole page. Later ones have what differs.
struct ListChanged {
  RequestId request = 0;
  std::uint64_t list = 0;
  /// New and changed ones. `about` also has the member `value`, and perhaps `error`.
  std::vector<Entry> entries = {};
  std::vector<std::string> removed = {};
  bool more = false;
  /// For a query, and in the answer to a resize: {"whole": BOOL, "total": N or null}. Else null.
  Value summary = {};
};
/// The host no longer follows a live list.
struct ListEnded {
  std::uint64_t list = 0;
  Code code = Code::kUnavailable;
  std::string reason;
  std::string message;
};
/// The answer to the file operation "read".
struct FilePart {
  RequestId request = 0;
  SharedBytes bytes;
};
/// Done, nothing to say.
struct Done {
  RequestId request = 0;
  std::string version = {};  ///< bus only: the object's version after an edit by a reader
  /// What the write of an editor's document could not keep as it was given.
  std::vector<std::string> warnings = {};
};
/// The reason of an UpdateRefused for a Yjs client's edit whose dependency did not arrive in time.
inline constexpr const char* kMissingDependency = "missing_dependency";

/// Bus only, to plain Yjs sessions: the room lacks what an update of theirs depends on; they send
/// sync step 1 with this state vector.
struct Lacks {
  Bytes state_vector;
};
struct Unsubscribed {
  Channel channel = 0;
  Code code = Code::kUnavailable;
  std::string reason;
};
struct Deleted {
  Channel channel = 0;
  std::string url;
};
/// A part of a frame too long to be waited for in silence: the parts up to the `last` are one.
struct Piece {
  bool last = false;
  Bytes bytes;
};

using Bodies =
    std::variant<Hello, Create, Invite, Subscribe, Update, Presence, Event, Read, Describe, List,
                 Edit, Unsubscribe, Delete, SetAccess, Transfer, TakeOver, Decline, Heard, Kick,
                 HandleActions, Answer, Execute, Ping, Pong, Flow, Internal, Unknown, Welcome,
                 Refused, Created, Provisional, Subscribed, Current, Ack, UpdateRefused, Updated,
                 Changed, Invitation, Offer, Declined, Asked, ValueReply, Entries, Done, Lacks,
                 Unsubscribed, Deleted, Piece, Compact, IdMapRequest, History, Inspect, File,
                 FilePart, WatchList, UnwatchList, ListChanged, ListEnded, SetSchema, SetMember,
                 Maintain>;

/// What a message says. Copied, moved and destroyed in message.cpp alone: compiled in each file
/// that touches a message, a variant of so many costs g++ 15 s every time.
struct Body : Bodies {
  using Bodies::Bodies;
  Body();
  Body(const Body& other);
  Body(Body&& other) noexcept;
  Body& operator=(const Body& other);
  Body& operator=(Body&& other) noexcept;
  ~Body();
};

/// Asks the room of the object that it names.
template <typename M>
concept ObjectRequest = requires(M message) {
  message.request;
  message.url;
};

/// Where messages go: an object's URL, or "session:N" for one connection.
using Address = std::string;

struct Precondition;

/// One message on the bus. `from`, `identity` and `token` are set by the session that brought it
/// in, after it checked whose they are, and never taken from the wire.
struct Message {
  Address from;
  Address to;
  std::string identity;
  /// What the sender's token grants; null on hosts without tokens. The bus only carries it.
  std::shared_ptr<const access::Token> token = {};
  /// A plain Yjs client: no channel, no corrections; refused writes close it.
  bool plain = false;
  Body body;
  /// The room rejects the request unless this holds (precondition.hpp); null: unconditional.
  std::shared_ptr<const Precondition> precondition = {};
  /// If not empty, the message is for each of these sessions, and `to` is empty. A room sends a
  /// batch of updates, awareness changes or an event to its subscribers in this way.
  std::vector<Address> recipients = {};
  /// The version that the sender's program claims. Only Subscribe and Create take it to another
  /// hub.
  std::uint64_t app_version = 0;
  /// What the sender's bus has yet to pass to its Meter.
  std::uint64_t unpaid_bytes = 0;
};

/// The request id of a body, 0 where it has none.
RequestId request_of(const Body& body);
/// Does nothing to a body that has none.
void set_request(Body& body, RequestId id);

/// Whether a client may send the body in pieces.
inline bool may_be_uploaded(const Body& body) {
  return std::holds_alternative<Update>(body) || std::holds_alternative<Create>(body) ||
         std::holds_alternative<Maintain>(body);
}

/// The object that a body names by its URL, and by its channel; null where it names none so.
const std::string* url_in(const Body& body);
std::string* url_in(Body& body);
const Channel* channel_in(const Body& body);
Channel* channel_in(Body& body);

/// The message's name as docs/reference/protocol.md has it: "subscribe", "update_refused".
std::string_view name_of(const Body& body);

}  // namespace syncline::bus
