#include "host/host.hpp"

#include <algorithm>
#include <charconv>
#include <utility>
#include <vector>

#include "bus/address.hpp"
#include "host/audit.hpp"
#include "host/authorizer.hpp"
#include "host/hocuspocus.hpp"
#include "host/sync_api_session.hpp"
#include "host/tuning.hpp"
#include "host/webhooks.hpp"
#include "host/y_session.hpp"
#include "stored/memory/share.hpp"

namespace syncline::host {
namespace {

AuthorizationBackend::AskFirstThread first_thread_of(Host& host, std::size_t shard) {
  if (shard == 0) return nullptr;
  return [&host, shard](const AuthorizationQuestion& question, AuthorizationBackend::Done done) {
    host.post(0, [question, done = std::move(done), shard](Host& first) {
      first.authorizer().backend().ask(question, [&first, done, shard](const auto& answer) {
        first.post(shard, [done, answer](Host&) { done(answer); });
      });
    });
  };
}

}  // namespace

Host::Host(Executor& executor, Clock& clock, Random& random, storage::Storage& storage,
           HostOptions options)
    : executor_(executor),
      random_(random),
      rejections_(executor, "sync"),
      brake_(executor, clock),
      logins_(options.verifier ? *options.verifier : local_),
      links_(clock, options.verifier ? *options.verifier : local_, options.policy),
      bus_(options.shard, options.group ? options.group->size() : 1),
      audit_(options.audits ? std::make_unique<Audit>(executor, bus_) : nullptr),
      authorizer_(std::make_unique<Authorizer>(executor, clock, random, bus_,
                                               first_thread_of(*this, options.shard))),
      shard_(executor, *this, bus_, *backlog_,
             options.group ? options.group : std::make_shared<ShardGroup>(std::vector{&executor})),
      webhooks_(std::make_unique<Webhooks>(executor, clock, random, *this)),
      rooms_({.executor = executor,
              .clock = clock,
              .random = random,
              .storage = storage,
              .bus = bus_,
              .counters = counters_,
              .policy = options.policy,
              .history = options.history,
              .object_bytes = options.object_bytes,
              .conversion_bytes = options.conversion_bytes,
              .files = options.files,
              .backlog = backlog_,
              .workers = options.workers,
              .replicator = options.replicator,
              .recorder = &webhooks_->dispatcher(),
              .memory = options.memory,
              .sha256 = options.sha256,
              .tenants = options.tenants}),
      ports_{.executor = executor,
             .clock = clock,
             .bus = bus_,
             .gate = gate_,
             .verifier = options.verifier ? *options.verifier : local_,
             .logins = logins_,
             .links = links_,
             .frames = frames_,
             .backlog = *backlog_,
             .uploads = shard_.group().uploads(),
             .rejections = rejections_,
             .handshake = options.handshake,
             .stalled = options.stalled,
             .quotas = options.quotas} {
  internal_ports_.quotas = nullptr;
  if (options.quotas != nullptr) bus_.set_meter(std::bind_front(&Host::charge_tenant, this));
  cluster_ = options.cluster;
  if (cluster_ != nullptr) in_cluster_ = cluster_->attach(*this);
  if (options.shard != 0) return;
  if (options.quotas != nullptr) sweep_quotas();
  directory_.emplace(rooms_.ports());
  live_lists_.emplace(rooms_.ports(), *directory_);
  file_census_.emplace(rooms_.ports());
  file_sweep_.emplace(rooms_.ports());
  // A frame is held several times before a room can reject it.
  ports_.uploads.frame_bytes_max = std::max(
      stored::object_limit(tuning::kUploadPerObjectByte * options.object_bytes, options.memory),
      transport::tuning::kMessageBytesMax);
  if (stored::MemoryBudget* const memory = options.memory)
    ports_.uploads.gate = [memory](std::size_t bytes) { return memory->admit_buffer(bytes); };
}

Host::~Host() = default;

Result<void> Host::ready() const {
  if (const Result<void> writable = rooms_.writable(); !writable.ok())
    return Error(Code::kUnavailable, "storage", writable.error().message());
  return ports_.verifier.ready();
}

void Host::accept(std::unique_ptr<transport::Connection> connection, access::Claim outside) {
  accept_with(ports_, std::move(connection), std::move(outside));
}

void Host::accept_internal(std::unique_ptr<transport::Connection> connection) {
  accept_with(internal_ports_, std::move(connection), {});
}

void Host::accept_with(const SessionPorts& ports, std::unique_ptr<transport::Connection> connection,
                       access::Claim outside) {
  if (shutting_down_) return connection->close(transport::kCloseRestart, "shutting down");
  const SessionId id = ++last_session_;
  // The name begins with the shard, which a returning client's next session has to find.
  const std::string name = std::to_string(bus_.shard()) + "-" + std::to_string(random_.next()) +
                           "-" + std::to_string(random_.next());
  auto session = std::make_unique<SyncApiSession>(
      ports, address_of(id), name, std::move(outside), std::move(connection),
      SyncApiSession::Events{.on_returned =
                                 [this, id, name](const std::string& before) {
                                   if (before != name) replace(before, id);
                                 },
                             .on_ended =
                                 [this, id, name] {
                                   named_.erase(name);
                                   destroy_later(id);
                                 }});
  named_.emplace(name, session.get());
  sessions_.emplace(id, std::move(session));
}

void Host::replace(const std::string& name, SessionId id) {
  auto& session = static_cast<SyncApiSession&>(*sessions_.at(id));
  const std::string identity = session.who().identity;
  std::size_t shard = 0;
  std::from_chars(name.data(), name.data() + name.size(), shard);
  if (shard == bus_.shard() || shard >= bus_.shards()) return cut(name, identity);
  // Rooms must see the last message of the old session before the first of the new one.
  session.hold_messages();
  shard_.post(shard, [name, identity, id, home = bus_.shard()](Host& other) {
    other.cut(name, identity);
    other.shard_.post(home, [id](Host& self) {
      if (const auto found = self.sessions_.find(id); found != self.sessions_.end())
        static_cast<SyncApiSession&>(*found->second).release_messages();
    });
  });
}

void Host::cut(const std::string& name, const std::string& identity) {
  const auto found = named_.find(name);
  if (found != named_.end() && found->second->who().identity == identity) found->second->cut();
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
  const Result<access::Verified> who = verify(request.claim);
  if (!who.ok()) {
    const std::string& why = who.error().message();
    rejections_.warning(
        why, request.url + ": rejected a Yjs client (" + connection->peer() + "): " + why);
    if (who.error().code() == Code::kUnavailable) return refuse(transport::kCloseTryLater, why);
    return refuse(who.error().code() == Code::kMalformed ? 4400 : 4401, why);
  }
  Result<Handle> counted = Handle();
  if (ports_.quotas != nullptr)
    counted = ports_.quotas->connect(who->identity,
                                     request.socket != nullptr ? request.socket : connection.get(),
                                     ports_.clock.now());
  if (!counted.ok()) {
    rejections_.warning(counted.error().message(), counted.error().message());
    return refuse(transport::kCloseTryLater, counted.error().message());
  }
  connection->let_in();
  const SessionId id = ++last_session_;
  auto session =
      std::make_unique<YSession>(ports_, address_of(id), std::move(request), *who,
                                 std::move(connection), [this, id] { destroy_later(id); });
  session->keep_counted(*std::move(counted));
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

void Host::sweep_quotas() {
  ports_.quotas->sweep(ports_.clock.now());
  sweep_timer_ = executor_.after(tuning::kQuotaSweepPeriod, [this] { sweep_quotas(); });
}

Result<void> Host::charge_tenant(const bus::Message& message, std::uint64_t bytes) {
  Quotas& quotas = *ports_.quotas;
  if (!quotas.limits_tenants() ||
      access::role_on(message.token.get(), message.to) < access::Role::kWriter)
    return {};
  const Duration now = ports_.clock.now();
  const bool is_upload = std::holds_alternative<bus::File>(message.body);
  // Updates and the parts of uploads have waited at their sender.
  if (!is_upload && !std::holds_alternative<bus::Update>(message.body)) {
    if (const auto exceeded = quotas.check_tenant(message.identity, message.to, false, now)) {
      quotas.count_exceeded(exceeded->quota);
      rejections_.warning(exceeded->error.message(), exceeded->error.message());
      return exceeded->error;
    }
  }
  quotas.pay_tenant(message.identity, message.to, bytes, is_upload, now);
  return {};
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
    if (who.token == nullptr) continue;
    const Result<access::Verified> now =
        ports_.verifier.verify({.identity = {}, .token = who.proof});
    if (!now.ok() && now.error().code() != Code::kUnavailable)
      session->close(4401, "the token is not valid any more");
    else if (!now.ok() || now->identity != who.identity || *now->token != *who.token)
      session->close(transport::kCloseRestart, "the token's rights have changed: reconnect");
  }
  // Clients renew their links at each connection. Closing a session may change `named_`.
  std::vector<Session*> outdated;
  for (const auto& [name, session] : named_)
    if (session->has_revoked_links()) outdated.push_back(session);
  for (Session* const session : outdated)
    session->close(transport::kCloseRestart, "the links to files have ended: reconnect");
}

void Host::collect_statistics(std::function<void(const std::vector<HostStatistics>&)> done) {
  const std::uint64_t id = ++last_collection_;
  collections_[id] = {.shards = std::vector<HostStatistics>(bus_.shards()),
                      .done = std::move(done)};
  for (std::size_t shard = 0; shard < bus_.shards(); ++shard) {
    shard_.post(shard, [id, home = bus_.shard()](Host& other) {
      const auto send = [&other, home, id] { other.send_statistics(home, id); };
      other.file_census_ ? other.file_census_->refresh(send) : send();
    });
  }
}

void Host::send_statistics(std::size_t home, std::uint64_t id) {
  const std::size_t shard = bus_.shard();
  HostStatistics statistics{.sessions = sessions(),
                            .objects_loaded = rooms_.loaded(),
                            .counters = counters_,
                            .logins_rejected = logins_.rejected()};
  if (cluster_ != nullptr) statistics.cluster = cluster_->counters();
  statistics.webhooks = webhooks_->dispatcher().counters();
  if (const Quotas* quotas = ports_.quotas; shard == 0 && quotas != nullptr && quotas->enabled())
    statistics.quotas = quotas->counters();
  if (directory_) statistics.tenants = directory_->tenant_census().totals();
  if (statistics.tenants && ports_.quotas != nullptr)
    statistics.tenant_rate_refusals = ports_.quotas->counters().exceeded[kWrittenBytes];
  if (live_lists_) {
    statistics.list_bytes = live_lists_->list_bytes();
    statistics.query_cache_bytes = live_lists_->cached_bytes();
  }
  if (file_census_) statistics.files = file_census_->totals();
  if (shard == 0) statistics.database_bytes = rooms_.ports().storage.database_bytes();
  if (stored::MemoryBudget* const memory = rooms_.ports().memory; shard == 0 && memory != nullptr)
    statistics.memory = {.used_bytes = memory->used(),
                         .limit_bytes = memory->limit(),
                         .refused_buffers = memory->refused_buffers()};
  shard_.post(home, [id, shard, statistics](Host& self) {
    Collection& collection = self.collections_.at(id);
    collection.shards[shard] = statistics;
    if (++collection.answers < collection.shards.size()) return;
    collection.done(collection.shards);
    self.collections_.erase(id);
  });
}

void Host::shutdown(std::function<void()> done) {
  shutting_down_ = true;
  on_shut_down_ = std::move(done);
  timeout_ = executor_.after(tuning::kShutdownTimeout, [this] { finish(); });
  // Rooms get no new work until every table has the messages that earlier work caused, such as the
  // naming of a subdocument.
  bus_.hold_object_messages();
  shard_.barrier([this] { close_rooms(); });
}

void Host::close_rooms() {
  rooms_.close(scope_.bind([this] {
    // The rooms of other shards may still owe these sessions acknowledgements.
    shard_.barrier([this] {
      rooms_closed_ = true;
      for (const auto& [id, session] : sessions_)
        session->close(transport::kCloseRestart, "shutting down");
      later([this] { finish_if_down(); });
      if (cluster_ == nullptr) return;
      leaving_cluster_ = true;
      cluster_->leave([this] {
        leaving_cluster_ = false;
        finish_if_down();
      });
    });
  }));
  bus_.release_object_messages();
}

void Host::finish_if_down() {
  if (rooms_closed_ && sessions_.empty() && !leaving_cluster_) finish();
}

void Host::finish() {
  timeout_.reset();
  if (const auto done = std::exchange(on_shut_down_, nullptr)) done();
}

void Host::later(std::function<void()> task) {
  executor_.post(scope_.bind([task = std::move(task)] { task(); }));
}

}  // namespace syncline::host
