// Syncer: the participant's side of the sync-api, without threads, sockets or clocks of its own:
// the façade, the simulator and the command hand them in.
//
// It always talks to a host through a connection: to a hub's over a WebSocket, to its own over a
// loopback.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "storage/memory.hpp"
#include "sync/copies/holds.hpp"
#include "sync/files/transfers.hpp"
#include "sync/hub_calls.hpp"
#include "sync/lists/watched_lists.hpp"
#include "sync/offline/local_work.hpp"
#include "sync/rejected_work.hpp"
#include "sync/sign_out.hpp"
#include "sync/status_watch.hpp"
#include "sync/talks.hpp"

namespace syncline::sync {

/// Hears of every message, for message sequence charts: its name as docs/reference/protocol.md has
/// it, and the object it is about, where it is about one.
using MessageTrace =
    std::function<void(bool sent, std::string_view message, const std::string& url)>;

/// Wires the parts, and dispatches the host's messages to them.
/// Identity. Thread: its executor; every callback comes from a task of it, never from inside the
/// call that asked.
class Syncer final : private LinkEvents, private ReplicaContext {
 public:
  /// All must outlive the syncer.
  Syncer(Executor& executor, Clock& clock, Random& random, transport::Connector& connector,
         Options options);
  /// Ends all objects; open requests get kUnavailable, from inside.
  ~Syncer() override;
  Syncer(const Syncer&) = delete;
  Syncer& operator=(const Syncer&) = delete;

  const std::string& identity() const override { return options_.link.identity; }
  bool connected() const { return up(); }

  Session& session() { return session_; }
  Copies& copies() { return copies_; }
  Holds& holds() { return holds_; }
  HubCalls& calls() { return calls_; }
  RejectedWork& rejected_work() { return rejected_work_; }
  SignOut& sign_out() { return sign_out_; }
  WatchedLists& lists() { return lists_; }
  Attachments& attachments() { return local_.attachments(); }
  StatusWatch& status() { return status_; }
  /// Its calls fail at once while the host is out of reach: kUnavailable "offline".
  Transfers& transfers() { return transfers_; }
  /// Events, presence and questions of an object. `url` is canonical; it need not be followed yet.
  /// Without listeners, handlers or presence, it ends with the object's copy.
  Talk& talk(const std::string& url);

  /// From here on, `trace` hears of the messages; an empty one ends that.
  void trace_messages(MessageTrace trace) { message_trace_ = std::move(trace); }
  /// Returns the number of unacknowledged local changes of each object that has some.
  std::map<std::string, std::size_t> unacknowledged() const;
  /// Waits until every local change made so far is settled: acknowledged (durable, where the object
  /// is), refused, which on_rejected told, or waiting for a decision (rejected()). Errors: why the
  /// host does not want this syncer; kNotFound, once all else is settled, where it does not know an
  /// object that was written here.
  void flush(Done<void> done);
  /// For a host in this process, whose storage stands in for the syncer's. As flush(), but fails
  /// with kInternal "storage" instead of waiting for a disk that rejects writes.
  void save_at_host(Done<void> done) { flushes_.add_save(copies_, std::move(done)); }
  /// As Link::reconnect(), and then waits until each copy has its new rights.
  void reconnect(Done<void> done);

 private:
  // LinkEvents
  void on_up(const bus::Welcome& welcome) override;
  void on_body(bus::Body body) override;
  void on_sent() override;
  bool has_unrepeatable_request() const override { return session_.requests().has_unrepeatable(); }
  void on_down(const Error& why, bool final) override;

  // ReplicaContext
  Executor& executor() override { return executor_; }
  Random& random() override { return random_; }
  access::Role role_on(const std::string& url) const override {
    return access::role_on(session_.link().grants(), url);
  }
  bool up() const override { return session_.link().up(); }
  bool busy() const override { return session_.link().busy(); }
  bool may_send(Replica& replica) override;
  Duration now() const override { return clock_.now(); }
  const Options& options() const override { return options_; }
  void send(const bus::Body& body) override;
  void request(bus::Body body, Repeat repeat, Requests::Done done) override {
    session_.request(std::move(body), repeat, std::move(done));
  }
  void give_up_connection(const std::string& why) override;
  void on_open(Replica& replica, bus::Channel channel) override;
  void on_close(bus::Channel channel) override;
  void on_queued(Replica& replica) override;
  void on_settled(Replica& replica) override;
  void on_rejected(Replica& replica, const Error& error) override;
  void on_violation(Replica& replica, const Error& error) override;
  void on_ended(Replica& replica) override;
  std::int64_t wall_ms() const override { return clock_.wall_ms(); }
  bool follows(const std::string& url) const override { return copies_.replica(url) != nullptr; }
  bool has_copy(const std::string& url) const override { return copies_.has_copy(url); }
  const Error* damaged(const std::string& url) const override { return copies_.damaged(url); }
  std::shared_ptr<Journal> journal(const std::string& url) override { return store_->journal(url); }
  void on_created(Replica& replica) override { copies_.on_created(replica); }
  bool on_not_created(Replica& replica, const Error& error) override {
    return copies_.on_not_created(replica, error);
  }
  RejectedEntries& rejected_entries() override { return rejected_entries_; }
  void on_renamed(Replica& replica, const std::string& from) override;

  void send_request(const bus::Body& body);
  void request_file(bus::File request, Requests::Done done);
  void on_answer(bus::Body body);
  void to_replica(const bus::Body& body);
  void trace(bool sent, const bus::Body& body) const;
  std::string url_of(const bus::Body& body) const;

  Executor& executor_;
  Clock& clock_;
  Random& random_;
  const Options options_;
  /// Null without a storage.
  const std::unique_ptr<ReplicaStore> store_;
  RejectedEntries rejected_entries_;
  Session session_;
  Copies copies_;
  Talks talks_;
  Flushes flushes_;
  Transfers transfers_;
  /// Holds the attached files if there is no storage.
  storage::MemoryStorage memory_;
  LocalWork local_;
  StatusWatch status_;
  WatchedLists lists_;
  Holds holds_;
  HubCalls calls_;
  RejectedWork rejected_work_;
  SignOut sign_out_;

  std::unordered_map<bus::Channel, std::weak_ptr<Replica>> channels_;
  /// The replicas that had to wait for the connection, by URL.
  std::map<std::string, std::weak_ptr<Replica>> held_back_;
  /// Set while their updates go out ahead of a message that must not overtake them.
  bool is_releasing_ = false;
  /// Repeats the questions of reconnect() about lost grants once.
  Handle grant_timer_;
  MessageTrace message_trace_;
};

}  // namespace syncline::sync
