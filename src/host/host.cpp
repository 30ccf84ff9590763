#include "host/host.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "bus/address.hpp"
#include "host/hocuspocus.hpp"
#include "host/sync_api_session.hpp"
#include "host/tuning.hpp"
#include "host/y_session.hpp"

namespace syncline::host {

Host::Host(Executor& executor, Clock& clock, Random& random, storage::Storage& storage,
           HostOptions options)
    : executor_(executor),
      random_(random),
      uploads_{.frame_bytes_max = std::max(tuning::kUploadPerObjectByte * options.object_bytes,
                                           transport::tuning::kMessageBytesMax)},
      rejections_(executor, "sync"),
      brake_(executor, clock),
      rooms_({.executor = executor,
              .clock = clock,
              .random = random,
              .storage = storage,
              .bus = bus_,
              .counters = counters_,
              .policy = options.policy,
              .object_bytes = options.object_bytes,
              .backlog = backlog_,
              .workers = options.workers}),
      ports_{.executor = executor,
             .clock = clock,
             .bus = bus_,
             .gate = gate_,
             .verifier = options.verifier ? *options.verifier : local_,
             .frames = frames_,
             .backlog = *backlog_,
             .uploads = uploads_,
             .rejections = rejections_,
             .handshake = options.handshake,
             .stalled = options.stalled} {}

Host::~Host() = default;

void Host::accept(std::unique_ptr<transport::Connection> connection, access::Claim outside) {
  if (shutting_down_) return connection->close(transport::kCloseRestart, "shutting down");
  const SessionId id = ++last_session_;
  const std::string name = std::to_string(random_.next()) + "-" + std::to_string(random_.next());
  auto session = std::make_unique<SyncApiSession>(
      ports_, address_of(id), name, std::move(outside), std::move(connection),
      SyncApiSession::Events{
          .on_returned = [this, id](const std::string& before) { cut(before, *sessions_.at(id)); },
          .on_ended =
              [this, id, name] {
                named_.erase(name);
                destroy_later(id);
              }});
  named_.emplace(name, session.get());
  sessions_.emplace(id, std::move(session));
}

void Host::cut(const std::string& name, const Session& back) {
  const auto found = named_.find(name);
  if (found == named_.end() || found->second == &back) return;
  if (found->second->who().identity == back.who().identity) found->second->cut();
}

YSession* Host::accept_y(std::unique_ptr<transport::Connection> connection, YRequest request) {
  // Hocuspocus providers back off by themselves.
  if (!request.is_hocuspocus())
    connection = brake_.wrap(std::move(connection), request.url + ' ' + request.claim.identity +
                                                        ' ' + request.claim.token);
  const auto refuse = [&](std::uint16_t code, const std::string& why) {
    connection->close(code, why.substr(0, 100));
    return nullptr;
  };
  if (shutting_down_) return refuse(transport::kCloseRestart, "shutting down");
  const Result<access::Verified> who = ports_.verifier.verify(request.claim);
  if (!who.ok()) {
    const std::string& why = who.error().message();
    rejections_.warning(
        why, request.url + ": rejected a Yjs client (" + connection->peer() + "): " + why);
    return refuse(who.error().code() == Code::kMalformed ? 4400 : 4401, why);
  }
  connection->let_in();
  const SessionId id = ++last_session_;
  auto session =
      std::make_unique<YSession>(ports_, address_of(id), std::move(request), *who,
                                 std::move(connection), [this, id] { destroy_later(id); });
  YSession* const opened = session.get();
  sessions_[id] = std::move(session);
  return opened;
}

void Host::accept_hocuspocus(std::unique_ptr<transport::Connection> connection,
                             access::Claim outside) {
  if (shutting_down_) return connection->close(transport::kCloseRestart, "shutting down");
  const SessionId id = ++last_session_;
  sessions_[id] = std::make_unique<HocuspocusSocket>(
      ports_, std::move(outside), std::move(connection),
      [this](auto line, YRequest request) { return accept_y(std::move(line), std::move(request)); },
      [this, id] { destroy_later(id); });
}

void Host::destroy_later(SessionId id) {
  later([this, id] {
    sessions_.erase(id);
    finish_if_down();
  });
}

void Host::verify_again() {
  for (const auto& [id, session] : sessions_) {
    const access::Verified& who = session->who();
    if (who.token != nullptr && !ports_.verifier.verify({.identity = {}, .token = who.proof}).ok())
      session->close(4401, "the token is not valid any more");
  }
}

void Host::shutdown(std::function<void()> done) {
  shutting_down_ = true;
  on_shut_down_ = std::move(done);
  timeout_ = executor_.after(tuning::kShutdownTimeout, [this] { finish(); });
  rooms_.close([this, alive = std::weak_ptr(alive_)] {
    if (alive.expired()) return;
    rooms_closed_ = true;
    for (const auto& [id, session] : sessions_)
      session->close(transport::kCloseRestart, "shutting down");
    later([this] { finish_if_down(); });
  });
}

void Host::finish_if_down() {
  if (rooms_closed_ && sessions_.empty()) finish();
}

void Host::finish() {
  timeout_.reset();
  if (const auto done = std::exchange(on_shut_down_, nullptr)) done();
}

void Host::later(std::function<void()> task) {
  executor_.post([alive = std::weak_ptr(alive_), task = std::move(task)] {
    if (!alive.expired()) task();
  });
}

}  // namespace syncline::host
