// The commands of `syncline`: what each is told (arguments*.cpp read it from the command line) and
// what it answers (docs/reference/cli.md is the contract).
//
// A command returns its exit status. It throws Usage for arguments that cannot be meant, before it
// connects to anything, and Error for what was refused or failed; main() says both in one line.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace syncline::command {

inline constexpr int kDone = 0;
inline constexpr int kFailed = 1;
inline constexpr int kWrongUsage = 2;

/// Arguments that cannot be meant: status 2.
struct Usage {
  std::string message;
};

/// Who asks which hub.
struct Caller {
  std::string hub;
  std::string identity;
  std::string token;
  /// A data file to work on, hub or no hub; empty: the hub is asked.
  std::string data = {};
  bool identity_given = false;
  std::string proxy = {};
  /// Each is "NAME: VALUE".
  std::vector<std::string> headers = {};
  std::optional<std::string> data_key_file = {};
};

/// What a command that reads or writes in an object is told. `pointer` is a JSON pointer; `root` is
/// NAME or NAME:KIND; `as` is the format of an editor's document, if any, and `editor` its schema.
struct Location {
  std::string object;
  std::string pointer;
  std::string root;
  std::string as = {};
  std::string editor = {};
  /// Whether JSON has bytes as {"$bytes": "BASE64"}.
  bool base64 = false;
};

/// The `--cluster` options. The last four are paths.
struct ClusterAccess {
  std::optional<std::string> servers;
  std::optional<std::string> name;
  std::string credentials;
  std::string ca;
  std::string certificate;
  std::string key;
  /// `servers` comes from --cluster, not from the environment.
  bool named = false;
  /// The command line names a data directory or a file.
  bool data_named = false;
};

struct Hub {
  std::string listen;
  std::string data;
  std::vector<std::string> origins;
  std::string config;
  std::string auth;
  std::optional<std::string> threads;
  ClusterAccess cluster;
  /// Both or neither.
  std::optional<std::string> tls_cert;
  std::optional<std::string> tls_key;
  std::string log_level = "info";
  std::string log_format = "text";
  bool allow_proxy = false;
  bool no_compression = false;
  bool check_config = false;
};
struct Peer {
  std::string listen;
  std::string data;
  std::vector<std::string> origins;
  std::string gossip;
  std::vector<std::string> connect;
  std::vector<std::string> pubs;
  bool lan = false;
  bool relay = false;
  std::vector<std::string> allow;
  std::size_t quota_mib = 256;
  std::string network;
  std::vector<std::string> announce;
  bool offline = false;
  std::optional<std::string> tls_cert;
  std::optional<std::string> tls_key;
};
struct Found {
  Caller caller;
  std::string path;
  std::string content = "{}";
  std::vector<std::string> owners;
  /// Empty: a new one. "-" reads standard input.
  std::string code;
  bool household = false;
  bool json = false;
};
struct Recover {
  Caller caller;
  std::string object;
  std::string code = "-";
  std::vector<std::string> remove;
  std::vector<std::string> owners;
  bool deletes = false;
  bool force = false;
};
struct Drop {
  Caller caller;
  std::string object;
  bool force = false;
};
struct Peers {
  Caller caller;
  bool json = false;
  /// An object whose changes another peer has to store first.
  std::string wait;
  std::string timeout = "30s";
};
struct Tickets {
  Caller caller;
  std::string object;
  std::string cancel;
  bool json = false;
};
struct FeedReset {
  Caller caller;
};
struct Join {
  Caller caller;
  /// A pasted ticket may have become several words.
  std::vector<std::string> ticket;
};
struct FeedPublish {
  Caller caller;
  std::string content;
};
struct FeedRead {
  Caller caller;
  std::string feed;
};
/// `data`: a hub's data directory, or a database file.
struct Check {
  std::string data;
  bool repair = false;
  bool json = false;
  ClusterAccess cluster;
};
struct Backup {
  std::string file;
  std::string data;
  ClusterAccess cluster;
  std::optional<std::string> only;
};
struct Restore {
  std::string file;
  std::string data;
  ClusterAccess cluster;
  /// Sends the matching objects to the running hub of `caller`.
  std::optional<std::string> only;
  Caller caller;
  bool replace = false;
  bool rights = false;
  bool dry_run = false;
};
struct EraseIdentity {
  Caller caller;
  std::string identity;
  bool dry_run = false;
  bool lift_kicks = false;
  bool json = false;
};
struct Tenants {
  Caller caller;
  bool json = false;
};
struct DeleteTenant {
  Caller caller;
  std::string name;
  bool dry_run = false;
};
struct Purge {
  Caller caller;
  std::string glob;
  bool dry_run = false;
};
/// Mints a token for hubs that have the key in `auth`.
struct Token {
  std::string identity;
  std::vector<std::string> grants;
  std::string ttl;
  std::string auth;
};
struct Demo {
  std::string listen;
  std::string data;
  bool cluster = false;
  bool headless = false;
  bool peers = false;
};
/// The second hyperty of `demo --headless`, in a process of its own. Hidden.
struct DemoPartner {
  std::string hub;
};
struct Create {
  Caller caller;
  std::string object;
  std::string data;
  std::optional<std::string> access;
  std::string schema;
  std::string min_app_version = "0";
  std::vector<std::string> invite;
  std::vector<std::string> members;
  bool no_typed = false;
  bool base64 = false;
};
struct Get {
  Caller caller;
  Location location;
  /// A version, a time or a name.
  std::optional<std::string> at;
  bool json = false;
};
struct Set {
  Caller caller;
  Location location;
  /// Missing if only one argument follows the URL. With --as, that one is the value.
  std::optional<std::string> value;
  bool replace = false;
  bool text = false;
  bool no_typed = false;
  /// The file with the value as the caller had read it.
  std::optional<std::string> base = {};
};
struct Edit {
  Caller caller;
  Location location;
  std::string operations;
  bool no_typed = false;
};
struct Delete {
  Caller caller;
  Location location;
  bool whole = true;  ///< no pointer was given: the object itself
};
struct Watch {
  Caller caller;
  Location location;
};
struct List {
  Caller caller;
  std::string glob;
  bool json = false;
  bool usage = false;
  bool watch = false;
  std::vector<std::string> only;
  std::string after;
  std::optional<std::uint64_t> limit;
  std::optional<std::string> where;
  std::vector<std::string> order;
  std::optional<std::string> search;
  std::vector<std::string> search_in;
  bool versions = false;
  bool count = false;

  /// Whether it has an option that a plain list lacks.
  bool is_query() const {
    return !only.empty() || !after.empty() || limit || where || !order.empty() || search ||
           versions || count;
  }
};
struct Upload {
  Caller caller;
  std::string object;
  std::string file;
  std::string type;
};
struct Download {
  Caller caller;
  std::string object;
  std::string file;
  std::string output = "-";
};
struct Files {
  Caller caller;
  std::string object;
  std::optional<std::string> remove;
  bool unused = false;
  std::string older_than = "7d";
  bool json = false;
};
struct Info {
  Caller caller;
  std::string object;
  bool json = false;
};
struct Compact {
  Caller caller;
  std::string object;
  /// "on" or "off"; empty compacts the object now.
  std::string automatic;
  bool erase_history = false;
  bool json = false;
};
struct SetSchema {
  Caller caller;
  std::string glob;
  std::string file;
  std::optional<std::string> operations;
  std::optional<std::string> min_app_version;
  bool only_older = false;
  bool dry_run = false;
};
struct Log {
  Caller caller;
  std::string object;
  std::optional<std::string> last;
  bool named = false;
  bool json = false;
};
struct Revert {
  Caller caller;
  std::string object;
  std::optional<std::string> at;
  std::vector<std::string> only;
  bool json = false;
};
struct NameVersion {
  Caller caller;
  std::string object;
  std::string name;
  std::optional<std::string> at;
  bool remove = false;
  bool json = false;
};
struct Export {
  Caller caller;
  std::optional<std::string> at;
  std::string object;
  std::string root;
  std::string as;
  std::string format;
  std::string output;
};
struct Import {
  Caller caller;
  /// The kind of a collection of documents. `object` is then its path.
  std::optional<std::string> from;
  std::string object;
  std::string file;
  std::string format;
  std::string access;
  bool literal_names = false;
  bool typed = false;
};
struct Invite {
  Caller caller;
  std::string object;
  std::string identity;
  /// These three are for peer:// objects.
  std::string role;
  bool ticket = false;
  std::string expires;
};
struct SetMember {
  Caller caller;
  std::string object;
  std::string identity;
  std::optional<std::string> role;
  bool remove = false;
};
struct Kick {
  Caller caller;
  std::string object;
  std::string identity;
  std::string reason;
};
struct Transfer {
  Caller caller;
  std::string object;
  std::string to;
  bool at_once = false;
  bool leave = false;
  bool take_back = false;
};
/// Takes over what the caller was offered, or comes to what it was invited to.
struct Accept {
  Caller caller;
  std::string object;
};
/// Says no to what the caller was offered, or else invited to.
struct Decline {
  Caller caller;
  std::string object;
  std::string reason;
};
struct Access {
  Caller caller;
  std::string object;
  std::string access;
};
struct Execute {
  Caller caller;
  std::string object;
  std::string method;
  std::string parameters = "null";
};
struct Event {
  Caller caller;
  std::string object;
  std::string name;
  std::string value = "null";
};
/// What a file of rules says about one act; asks no hub.
struct PolicyCheck {
  std::string rules;
  std::string identity;
  std::string action;
  std::string object;
  std::string path;
  std::string root;
  std::string owner;
  std::string creator;
  std::vector<std::string> groups;
  std::vector<std::string> roles;
  std::vector<std::string> grants;
  std::string config;
  std::string schema;
  std::string at;
  std::string data;
  std::string value;
  bool invited = false;
  std::string member_role;
  bool exists = false;
  bool json = false;
};
/// Lists what waits for a decision in a data file, or decides it.
struct Rejected {
  Caller caller;
  std::string object;
  std::optional<std::uint64_t> id;
  bool resume = false;
  bool discard = false;
  /// What becomes of an object made offline whose URL was taken: one with the other, or this URL.
  bool merge = false;
  std::string rename;
};
struct Engine {};
struct BenchEngine {
  std::string trace;
  std::string job;
  int repeat = 5;
  bool json = false;
};

struct BenchHub {
  std::string job;
  /// Empty: one of its own, in this process, with a store in a temporary directory.
  std::string hub;
  std::string framing = "sync-api";
  std::size_t operations = 2000;
  std::size_t in_flight = 64;
  bool json = false;
};

struct BenchHistory {
  std::string job;
  std::string workload = "text";
  std::size_t operations = 100'000;
  std::size_t rounds = 5;
  bool json = false;
};

struct BenchPeers {
  std::string job;
  /// 0: the job's default.
  std::size_t operations = 0;
  bool json = false;
};

int run(const Hub& arguments);
int run(const Peer& arguments);
int run(const Peers& arguments);
int run(const Tickets& arguments);
int run(const Join& arguments);
int run(const Found& arguments);
int run(const Recover& arguments);
int run(const Drop& arguments);
int run(const FeedReset& arguments);
int run(const FeedPublish& arguments);
int run(const FeedRead& arguments);
int run(const BenchPeers& arguments);
int run(const Check& arguments);
int run(const Backup& arguments);
int run(const Restore& arguments);
int run(const EraseIdentity& arguments);
int run(const Tenants& arguments);
int run(const DeleteTenant& arguments);
int run(const Purge& arguments);
int run(const Token& arguments);
int run(const Demo& arguments);
int run(const DemoPartner& arguments);
int run(const Create& arguments);
int run(const Get& arguments);
int run(const Set& arguments);
int run(const Edit& arguments);
int run(const Delete& arguments);
int run(const Watch& arguments);
int run(const List& arguments);
int read_list(const List& arguments);
int watch_list(const List& arguments);
int run(const Upload& arguments);
int run(const Download& arguments);
int run(const Files& arguments);
int run(const Info& arguments);
int run(const Compact& arguments);
int run(const SetSchema& arguments);
int run(const Log& arguments);
int run(const Revert& arguments);
int run(const NameVersion& arguments);
int run(const Export& arguments);
int run(const Import& arguments);
int run(const Invite& arguments);
int run(const SetMember& arguments);
int run(const Kick& arguments);
int run(const Transfer& arguments);
int run(const Accept& arguments);
int run(const Decline& arguments);
int run(const Access& arguments);
int run(const Execute& arguments);
int run(const Event& arguments);
int run(const PolicyCheck& arguments);
int run(const Rejected& arguments);
int run(const Engine& arguments);
int run(const BenchEngine& arguments);
int run(const BenchHub& arguments);
int run(const BenchHistory& arguments);

/// The command line was answered already: help, version, or a complaint.
struct Finished {
  int status = kDone;
};

using Command =
    std::variant<Finished, Hub, Peer, Peers, Tickets, Join, Found, Recover, Drop, FeedPublish,
                 FeedRead, FeedReset, BenchPeers, Check, Backup, Restore, Token, Demo, DemoPartner,
                 Create, Get, Set, Edit, Delete, Watch, List, Info, Compact, Export, Import, Invite,
                 Kick, Transfer, Accept, Decline, Access, Execute, Event, PolicyCheck, Rejected,
                 Engine, BenchEngine, BenchHub, Log, Revert, NameVersion, BenchHistory, Upload,
                 Download, Files, SetSchema, SetMember, EraseIdentity, Tenants, DeleteTenant,
                 Purge>;

/// Reads the command line and the environment. Everything of CLI11, which is slow to compile, stays
/// behind this function.
Command read_command_line(int count, char** arguments);

}  // namespace syncline::command
