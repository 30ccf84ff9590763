// YSession: the host's side of one y-websocket connection: any Yjs client, unchanged, on one room.
//
// The protocol has neither acknowledgements nor rejections. A forbidden live update closes the
// connection. Forbidden content that the client only repeats (offline edits, a cache, another
// author's edits) is left out with a warning, because the client would send it again after every
// reconnect. Hocuspocus clients get a status for each update, and are closed only if their copy
// would stay wrong. y-sweet clients ask whether their updates are stored.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/seldom.hpp"
#include "crdt/id.hpp"
#include "host/intake.hpp"
#include "host/quota_gate.hpp"
#include "host/session.hpp"
#include "host/y_protocol.hpp"
#include "host/y_transfer.hpp"

namespace syncline::host {

/// What a plain Yjs client asked for.
struct YRequest {
  /// The object, in canonical form.
  std::string url;
  /// Whether it is made, open for all, when it does not exist: room names are, URLs are not.
  bool create = false;
  access::Claim claim = {};
  /// For clients that are told: called once for each update (or step 2) that they sent. `taken`:
  /// all of it is in the object, and stored.
  std::function<void(bool taken)> on_settled = {};
  /// For the same: whether they may write anything; when the room is open, and when it changes.
  std::function<void(bool writes)> on_rights = {};
  /// Identifies a WebSocket that carries several documents, which count as one connection.
  const void* socket = nullptr;

  bool is_hocuspocus() const { return on_settled != nullptr; }
};

class YSession final : public Session, private transport::ConnectionEvents {
 public:
  /// `on_ended`: nothing more comes or goes; to be destroyed, in a turn of its own.
  YSession(const SessionPorts& ports, bus::Address address, YRequest request, access::Verified who,
           std::unique_ptr<transport::Connection> connection, std::function<void()> on_ended);
  ~YSession() override;

  void close(std::uint16_t code, const std::string& reason) override;
  const access::Verified& who() const override { return who_; }

  /// Replaces the session's token; the new one's grants and expiry apply from now on. A token of
  /// another identity closes the connection with 1012, so that the client reconnects with it.
  void renew(access::Verified who);
  /// See QuotaGate::keep().
  void keep_counted(Handle connection) { quota_.keep(std::move(connection)); }

 private:
  /// Where the subscription stands.
  enum class State { kSilent, kSubscribing, kOpen, kEnded };

  void on_message(ByteView message) override;
  void on_part() override { uploading_at_ = ports_.clock.now(); }
  void on_drained() override { outlet_.drained(); }
  void on_closed(const transport::Close& close) override;

  void take(const y::Frame& frame);
  void take_early(const y::Frame& frame, ByteView message);
  void take_step1(ByteView state_vector);
  void take_update(ByteView update, bool step2);
  void take_check(ByteView payload);
  void has_answered();
  void answer_checks();
  void open(Bytes state_vector);
  void subscribe(Bytes state_vector, bool live);
  void post(bus::Body body);
  void tell_flow();
  void send(Bytes frame) { send(share(std::move(frame))); }
  void send(SharedBytes frame);
  void keep_alive();

  void deliver(const bus::Message& message);
  void answered(const bus::Body& answer);
  void replay_early();
  void send_state(const bus::Subscribed& subscribed, bool with_step1);
  /// Sends room::protected_marks() once for each owner, if a Yjs client could create the object
  /// with wider rights.
  void mark_copy(const Value& access, const std::string& owner);
  void learn_rights(std::string_view may_write);
  void refused(const bus::UpdateRefused& refused);
  /// Closes a client whose edits cannot be stored, so that its user does not type on.
  void miss_dependency(const bus::UpdateRefused& refused);
  /// Confirms the updates that have waited for space, which a step 2 has now brought.
  void confirm_awaiting();
  void settle_upto(std::uint64_t sequence);
  /// Tells the client and the log that a message was left out. Once per `why.reason()`.
  void warn(const Error& why);
  void notify(const Error& why);
  void log_rejection(const std::string& what, const std::string& why);
  void end_with(const Error& why);
  void end();

  const SessionPorts& ports_;
  const bus::Address address_;
  const YRequest request_;
  access::Verified who_;
  const std::function<void()> on_ended_;
  std::unique_ptr<transport::Connection> connection_;
  Intake intake_;
  QuotaGate quota_;
  Outlet outlet_;
  YTransfer transfer_;
  Expiry expiry_;
  Handle attached_;
  Handle first_step_;
  Handle alive_timer_;

  State state_ = State::kSilent;
  /// False once the connection has ended. Early writes may still wait for the room.
  bool connected_ = true;
  /// What the room was last told in a Flow message.
  bool congested_ = false;
  std::string lineage_;
  std::optional<std::string> marked_owner_;
  std::optional<bool> writes_;
  bus::RequestId last_request_ = 0;
  std::size_t open_requests_ = 0;
  std::uint64_t last_sequence_ = 0;
  std::uint64_t last_step2_ = 0;
  /// When the last part of an unfinished message arrived.
  std::optional<Duration> uploading_at_;
  /// Under which client id it writes: the first that it showed its presence under.
  std::optional<crdt::ClientId> own_id_;
  /// The client has relayed content from another source on this connection.
  bool relays_ = false;
  /// What an update repeats or relays, as opposed to the user's edit of this moment.
  enum class Repeats { kOneAuthor, kSeveralAuthors };
  /// Those of the unanswered updates that are no live edits.
  std::map<std::uint64_t, Repeats> repeats_;
  /// The client's document was empty when it came.
  bool had_nothing_ = false;
  /// Whether it has sent all that it had then. Its last check waits for that.
  bool answered_ = false;
  /// Whether the room lacks a part of what it has sent, up to `settled_`.
  bool left_out_ = false;
  /// How far the room has answered, and how far the client was told.
  std::uint64_t acknowledged_ = 0;
  std::uint64_t settled_ = 0;
  /// What most sessions never need.
  struct Rare {
    /// A y-sweet check that waits for `answered_`.
    std::optional<Bytes> early_check;
    /// What goes back once the update of that number is answered.
    std::map<std::uint64_t, Bytes> checks;
    std::set<std::string, std::less<>> warned;
    /// The rejected updates beyond `settled_`.
    std::set<std::uint64_t> refused;
    /// The updates that were left out until the tenant has space.
    std::size_t awaiting_space = 0;
  };
  Seldom<Rare> rare_;
  /// Frames that arrived before the room was open, in order.
  std::vector<Bytes> early_;
  std::size_t early_bytes_ = 0;
  bool early_writes_ = false;
  Duration sent_at_{0};
};

}  // namespace syncline::host
