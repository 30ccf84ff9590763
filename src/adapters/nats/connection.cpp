#include "adapters/nats/connection.hpp"

#include <nats/nats.h>

#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <mutex>
#include <optional>
#include <set>

#include "adapters/nats/tls_tunnel.hpp"
#include "base/log.hpp"
#include "cluster/broker.hpp"
#include "cluster/tuning.hpp"

namespace syncline::adapters {
namespace {

using Socket = std::shared_ptr<natsConnection>;

/// A server gets so many pings within the timeout. If it misses them all, the next server is tried.
constexpr int kPingsMissedMax = 2;
constexpr auto kRedialDelay = std::chrono::milliseconds(500);
/// A chunk, its header, and the URL in an index entry.
constexpr std::int64_t kPayloadBytesMin = cluster::kChunkBytes + (16 << 10);

/// The last error of this thread, without the source position that nats.c puts before it.
std::string describe_status(natsStatus status) {
  const char* const last = nats_GetLastError(nullptr);
  std::string text = last != nullptr ? last : "";
  if (const std::size_t end = text.find("): "); text.starts_with('(') && end != std::string::npos)
    text.erase(0, end + 3);
  return text.empty() ? natsStatus_GetText(status) : text;
}

std::uint64_t number_in_header(natsMsg* message, const char* name) {
  const char* value = nullptr;
  const bool found = natsMsgHeader_Get(message, name, &value) == NATS_OK;
  return found ? std::strtoull(value, nullptr, 10) : 0;
}

NatsMessage convert_message(natsMsg* message) {
  const std::string_view subject = natsMsg_GetSubject(message);
  const char* header = nullptr;
  const std::string_view stored =
      natsMsgHeader_Get(message, "Nats-Subject", &header) == NATS_OK ? header : "";
  const ByteView bytes =
      view_of({natsMsg_GetData(message), static_cast<std::size_t>(natsMsg_GetDataLength(message))});
  return {.tag = std::string(subject.substr(subject.rfind('.') + 1)),
          .bytes = Bytes(bytes.begin(), bytes.end()),
          .status = number_in_header(message, "Status"),
          .sequence = number_in_header(message, "Nats-Sequence"),
          .last_sequence = number_in_header(message, "Nats-Last-Sequence"),
          .pending = number_in_header(message, "Nats-Num-Pending"),
          .stored_tag = std::string(stored.substr(stored.rfind('.') + 1))};
}

/// Such as a missing permission. The server keeps the connection open.
void log_server_error(natsConnection* connection, natsSubscription*, natsStatus status, void*) {
  const char* text = nullptr;
  natsConnection_GetLastError(connection, &text);
  log::error("cluster", std::string("NATS reports: ") +
                            (text != nullptr && *text != 0 ? text : natsStatus_GetText(status)));
}

bool uses_tls(const NatsOptions& options, const NatsServer& server) {
  return server.tls || !options.ca_file.empty() || !options.certificate_file.empty();
}

natsStatus set_credentials(natsOptions* target, const NatsOptions& options,
                           const NatsServer& server) {
  natsStatus status = NATS_OK;
  if (!server.password.empty())
    status = natsOptions_SetUserInfo(target, server.user.c_str(), server.password.c_str());
  else if (!server.user.empty())
    status = natsOptions_SetToken(target, server.user.c_str());
  if (status == NATS_OK && !options.credentials_file.empty())
    status =
        natsOptions_SetUserCredentialsFromFiles(target, options.credentials_file.c_str(), nullptr);
  return status;
}

natsStatus set_tls(natsOptions* target, const NatsOptions& options) {
  natsStatus status = natsOptions_SetSecure(target, true);
  if (status == NATS_OK && !options.ca_file.empty())
    status = natsOptions_LoadCATrustedCertificates(target, options.ca_file.c_str());
  if (status == NATS_OK && !options.certificate_file.empty())
    status = natsOptions_LoadCertificatesChain(target, options.certificate_file.c_str(),
                                               options.key_file.c_str());
  return status;
}

/// The reason of the error if the server closed the connection without an explanation.
constexpr const char* kHungUp = "hung_up";

/// The error's code is kUnavailable if the server did not answer, and kDenied if it did.
/// `tunnel` may be null.
Result<Socket> connect_to(const NatsOptions& options, const NatsServer& server,
                          const std::shared_ptr<TlsTunnel>& tunnel) {
  natsOptions* made = nullptr;
  natsStatus status = natsOptions_Create(&made);
  const std::unique_ptr<natsOptions, void (*)(natsOptions*)> settings(made, natsOptions_Destroy);
  if (status == NATS_OK) {
    natsOptions_SetName(made, (tunnel ? "syncline " + tunnel->password() : "syncline").c_str());
    natsOptions_SetAllowReconnect(made, false);
    natsOptions_SetTimeout(made, options.timeout.count());
    natsOptions_SetPingInterval(made, options.timeout.count() / kPingsMissedMax);
    natsOptions_SetMaxPingsOut(made, kPingsMissedMax);
    natsOptions_SetWriteDeadline(made, options.timeout.count());
    // Otherwise a flusher thread delays each message by a millisecond.
    natsOptions_SetSendAsap(made, true);
    natsOptions_SetErrorHandler(made, log_server_error, nullptr);
    status = natsOptions_SetURL(
        made, ("nats://" + (tunnel ? tunnel->address() : server.address)).c_str());
  }
  if (status == NATS_OK) status = set_credentials(made, options, server);
  if (status == NATS_OK && !tunnel && uses_tls(options, server)) status = set_tls(made, options);
  natsConnection* connection = nullptr;
  if (status == NATS_OK) status = natsConnection_Connect(&connection, made);

  const std::string where = "NATS at " + server.address;
  if (status == NATS_NO_SERVER || status == NATS_TIMEOUT)
    return Error(Code::kUnavailable, "cannot reach " + where);
  if (status == NATS_CONNECTION_CLOSED || status == NATS_IO_ERROR)
    return Error(Code::kDenied, kHungUp,
                 "cannot connect to " + where + ": " + describe_status(status));
  if (status == NATS_CONNECTION_AUTH_FAILED)
    return Error(Code::kDenied, where +
                                    " rejects the credentials: check the user and password or "
                                    "token in --cluster, or --cluster-credentials");
  if (status != NATS_OK)
    return Error(Code::kDenied, "cannot connect to " + where + ": " + describe_status(status));
  Socket socket(connection, [tunnel](natsConnection* closed) { natsConnection_Destroy(closed); });
  if (natsConnection_GetMaxPayload(connection) < kPayloadBytesMin)
    return Error(Code::kDenied, where + " has too small a max_payload: set it to 1MB or more");
  return socket;
}

Result<Socket> connect_with_tls_first(const NatsOptions& options, const NatsServer& server) {
  auto tunnel = TlsTunnel::open(options, server, options.timeout);
  if (tunnel.ok()) return connect_to(options, server, *std::move(tunnel));
  const Error& error = tunnel.error();
  return Error(error.code(), std::string(error.reason()),
               error.code() == Code::kUnavailable
                   ? "cannot reach NATS at " + server.address
                   : "cannot connect to NATS at " + server.address + ": " + error.message());
}

}  // namespace

/// The executor's side.
struct NatsConnection::State {
  Events events;
  Socket socket = {};
  /// Why there is no socket.
  std::optional<Error> failure = {};
};

/// The side of the connecting thread and of the threads of nats.c.
class NatsConnection::Dialer {
 public:
  Dialer(Executor& executor, NatsOptions options, std::string subject, std::weak_ptr<State> state)
      : executor_(executor),
        options_(std::move(options)),
        subject_(std::move(subject)),
        state_(std::move(state)) {}

  void run() {
    while (!stopping()) {
      if (const std::optional<Error> failure = try_each_server()) report(*failure);
      std::unique_lock lock(mutex_);
      changed_.wait_for(lock, kRedialDelay, [this] { return stopping_; });
    }
    nats_ReleaseThreadMemory();
  }

  void stop() {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
  }

 private:
  bool stopping() {
    const std::lock_guard lock(mutex_);
    return stopping_;
  }

  template <typename Task>
  void post(Task task) {
    executor_.post([weak = state_, task = std::move(task)]() mutable {
      if (const auto state = weak.lock()) task(*state);
    });
  }

  void report(const Error& error) {
    post([failure = cluster::fault(error.message())](State& state) {
      state.failure = failure;
      if (std::exchange(state.socket, nullptr)) state.events.on_lost();
    });
  }

  /// A server with `handshake_first` stays silent until the client starts TLS. Either side may give
  /// up first.
  Result<Socket> dial(const NatsServer& server) {
    std::optional<Error> hung_up;
    if (!tls_first_.contains(server.address)) {
      Result<Socket> socket = connect_to(options_, server, nullptr);
      if (socket.ok() || !uses_tls(options_, server)) return socket;
      if (socket.error().reason() == kHungUp) hung_up = socket.error();
      if (!hung_up && socket.error().code() != Code::kUnavailable) return socket;
    }
    Result<Socket> socket = connect_with_tls_first(options_, server);
    if (socket.ok()) {
      tls_first_.insert(server.address);
      return socket;
    }
    tls_first_.erase(server.address);
    if (socket.error().reason() == kInvalidCertificate) return socket;
    return hung_up.value_or(socket.error());
  }

  /// Uses each server that accepts, until its connection ends. Returns the most telling error if
  /// none did.
  std::optional<Error> try_each_server() {
    std::optional<Error> failure;
    bool connected = false;
    for (const NatsServer& server : options_.servers) {
      if (stopping()) break;
      const Result<Socket> socket = dial(server);
      if (socket.ok()) {
        connected = true;
        serve(*socket);
        report(cluster::fault("lost the connection to NATS at " + server.address));
      } else if (!failure || socket.error().code() == Code::kDenied) {
        failure = socket.error();
      }
    }
    return connected ? std::nullopt : failure;
  }

  /// Returns when the connection has ended and nats.c makes no more calls.
  void serve(const Socket& socket) {
    natsSubscription* subscription = nullptr;
    if (natsConnection_Subscribe(&subscription, socket.get(), subject_.c_str(), on_message, this) !=
        NATS_OK)
      return;
    // Senders limit what they have in flight, and a dropped reply would cost a timeout.
    natsSubscription_SetPendingLimits(subscription, -1, -1);
    delivering_ = true;
    if (natsSubscription_SetOnCompleteCB(subscription, on_complete, this) == NATS_OK) {
      post([socket](State& state) {
        state.socket = socket;
        state.failure.reset();
      });
      std::unique_lock lock(mutex_);
      changed_.wait(lock, [this] { return stopping_ || !delivering_; });
      lock.unlock();
      natsConnection_Close(socket.get());
      lock.lock();
      changed_.wait(lock, [this] { return !delivering_; });
    }
    natsSubscription_Destroy(subscription);
  }

  static void on_message(natsConnection*, natsSubscription*, natsMsg* raw, void* dialer) {
    static_cast<Dialer*>(dialer)->post([message = convert_message(raw)](State& state) mutable {
      state.events.on_message(std::move(message));
    });
    natsMsg_Destroy(raw);
  }

  static void on_complete(void* dialer) {
    Dialer& self = *static_cast<Dialer*>(dialer);
    const std::lock_guard lock(self.mutex_);
    self.delivering_ = false;
    self.changed_.notify_all();
  }

  Executor& executor_;
  const NatsOptions options_;
  const std::string subject_;
  const std::weak_ptr<State> state_;
  /// The addresses of the servers that have wanted TLS first.
  std::set<std::string> tls_first_;
  std::mutex mutex_;
  std::condition_variable changed_;
  bool stopping_ = false;
  bool delivering_ = false;
};

NatsConnection::NatsConnection(Executor& executor, NatsOptions options, std::string subject,
                               Events events)
    : state_(std::make_shared<State>(State{std::move(events)})),
      dialer_(std::make_unique<Dialer>(executor, std::move(options), std::move(subject), state_)) {
  // The library would open itself at first use, but not safely from several threads.
  [[maybe_unused]] static const natsStatus opened = nats_Open(-1);
  thread_ = std::thread([this] { dialer_->run(); });
}

NatsConnection::~NatsConnection() {
  dialer_->stop();
  thread_.join();
}

bool NatsConnection::starting() const { return !state_->socket && !state_->failure; }

Result<void> NatsConnection::status() const {
  if (state_->socket) return {};
  return state_->failure.value_or(cluster::fault("connecting to NATS"));
}

Result<void> NatsConnection::publish(const std::string& subject, const std::string& reply,
                                     const Headers& headers, ByteView bytes) {
  SYNCLINE_TRY(status());
  natsMsg* message = nullptr;
  natsStatus result =
      natsMsg_Create(&message, subject.c_str(), reply.empty() ? nullptr : reply.c_str(),
                     text_of(bytes).data(), static_cast<int>(bytes.size()));
  for (const auto& [name, value] : headers)
    if (result == NATS_OK) result = natsMsgHeader_Set(message, name, value.c_str());
  if (result == NATS_OK) result = natsConnection_PublishMsg(state_->socket.get(), message);
  natsMsg_Destroy(message);
  if (result == NATS_OK) return {};
  return cluster::fault(std::string("cannot send to NATS: ") + natsStatus_GetText(result));
}

}  // namespace syncline::adapters
