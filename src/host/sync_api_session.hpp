// SyncApiSession: the host's side of one sync-api connection (docs/reference/protocol.md). It turns
// frames into messages on the bus, and messages for its address into frames.
//
// Here a connection becomes an identity: what is on the bus in its name was checked here, and
// nothing of it was taken from a later frame. And here URLs become channel numbers.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "host/file_requests.hpp"
#include "host/intake.hpp"
#include "host/quota_gate.hpp"
#include "host/session.hpp"

namespace syncline::host {

class SyncApiSession final : public Session, private transport::ConnectionEvents {
 public:
  struct Events {
    /// Whoever says hello had the session of this name before.
    std::function<void(const std::string& name)> on_returned;
    /// Nothing more comes or goes; to be destroyed, in a turn of its own.
    std::function<void()> on_ended;
  };

  /// `name`: what the other side, and nobody else, knows the session by. `outside`: what is known
  /// of the other side before it says hello (a token or identity in the URL); what hello says goes
  /// before.
  SyncApiSession(const SessionPorts& ports, bus::Address address, std::string name,
                 access::Claim outside, std::unique_ptr<transport::Connection> connection,
                 Events events);
  ~SyncApiSession() override;

  void close(std::uint16_t code, const std::string& reason) override;
  /// Ends it at once: nothing that still arrives is taken.
  void cut();
  /// Stops reading, and keeps the session's messages off the bus until release_messages().
  void hold_messages();
  void release_messages();
  const access::Verified& who() const override { return who_; }
  bool has_revoked_links() const { return files_.links().any_revoked(); }

 private:
  struct Following {
    std::string url;
    std::uint64_t next_sequence = 1;
  };
  /// A request on its way through the bus.
  struct Asked {
    enum class Kind { kOther, kFollow, kUnsubscribe };
    Kind kind = Kind::kOther;
    std::string url;
    Handle progress = {};
  };

  void on_message(ByteView message) override;
  void on_part() override;
  void on_drained() override { outlet_.drained(); }
  void on_closed(const transport::Close& close) override;

  void greet(bus::Body body);
  /// Counts the connection against its identity's quota, or refuses the hello and closes.
  bool admit(bus::RequestId hello);
  void greet_again(const bus::Hello& hello);
  access::Claim claim_in(const bus::Hello& hello) const;
  /// Returns true if the token's key has to be fetched. Reading then pauses until `hello` has been
  /// answered.
  bool wait_for_key(const bus::Hello& hello);
  void welcome(bus::RequestId request);
  void take_piece(const bus::Piece& piece);
  /// `bytes`: the size of its frame.
  void take(bus::Body body, std::size_t bytes);
  void take_update(bus::Update update);
  void take_on_channel(bus::Channel channel, bus::Body body);
  void take_unsubscribe(const bus::Unsubscribe& unsubscribe);
  void ask(std::string to, Asked::Kind kind, bus::Body body);
  void ask_object(bus::Body body, Asked::Kind kind);
  /// Keeps the client from timing the request out while the room works on it.
  void report_progress(bus::RequestId request, Duration until);
  void post(const std::string& to, bus::Body body);
  /// Whether we keep up, for those who tell us something.
  void tell_flow(bool congested);
  void send(const bus::Body& body);
  void send(const FrameCache::Frame& frame);
  /// Sends a large state in pieces that refer to the room's buffer.
  void send_subscribed(bus::Subscribed subscribed);
  void refuse(bus::RequestId request, const Error& error);
  void fail(const std::string& why);
  void log_rejection(const std::string& what, const std::string& why);

  void deliver(bus::Message message);
  /// Sends an Updated or Presence message from the frame cache; passes others on to deliver().
  void deliver_shared(const bus::Message& message);
  void deliver_answer(bus::Message message);
  void deliver_news(bus::Message message);
  void deliver_late_refusal(bus::Message message);
  void deliver_to_nobody(const bus::Message& message);
  void leave(const std::string& url);
  bus::Channel open_channel(const std::string& url);
  void end_channel(const std::string& url);
  void end();

  const SessionPorts& ports_;
  const bus::Address address_;
  const std::string name_;
  const access::Claim outside_;
  const Events events_;
  std::unique_ptr<transport::Connection> connection_;
  Intake intake_;
  QuotaGate quota_;
  Outlet outlet_;
  Upload upload_;
  Handle upload_timer_;
  Expiry expiry_;
  Handle attached_;
  Handle hello_timer_;
  Handle key_wait_;

  access::Verified who_;
  bool holding_ = false;
  std::vector<bus::Message> held_;
  bool greeted_ = false;
  /// It puts pieces of frames together.
  bool takes_pieces_ = false;
  bool takes_deadlines_ = false;
  bool takes_partial_ = false;
  bool takes_stamps_ = false;
  std::int64_t last_created_ms_ = 0;
  std::uint64_t app_version_ = 0;
  bool takes_warnings_ = false;
  bool takes_read_paths_ = false;
  bool takes_lost_grants_ = false;
  bool has_lists_ = false;
  bool closed_ = false;
  /// When it was told last that its message is coming.
  Duration told_{0};
  std::unordered_map<bus::Channel, Following> channels_;
  std::unordered_map<std::string, bus::Channel> channel_of_;
  /// By URL: the channels that the client has left after sending updates, and has not replaced.
  std::unordered_map<std::string, bus::Channel> left_channels_;
  bus::Channel last_channel_ = 0;
  FileRequests files_;
  std::unordered_map<bus::RequestId, Asked> asked_;
  bus::RequestId last_request_ = 0;
};

}  // namespace syncline::host
