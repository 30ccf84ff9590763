#include "sync/syncer.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "bus/grants.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

Error too_large(const std::string& url) {
  return {Code::kTooLarge,
          (url.empty() ? "the request" : url + ": the change") +
              " exceeds the hub's message size limit: split it into smaller writes"};
}

Error offline_for_files(const Error& why) {
  return {Code::kUnavailable, "offline", "files need a connection to the hub: " + why.message()};
}

bool is_storage_error(const bus::Body& body) {
  const auto says_so = [](const auto* one) { return one != nullptr && one->reason == "storage"; };
  return says_so(std::get_if<bus::Unsubscribed>(&body)) ||
         says_so(std::get_if<bus::UpdateRefused>(&body)) ||
         says_so(std::get_if<bus::Refused>(&body));
}

/// What a host answers that does not want the message.
bus::Body refusal_of(const bus::Body& body, const Error& why) {
  const std::string reason(why.reason());
  if (const auto* update = std::get_if<bus::Update>(&body))
    return bus::UpdateRefused{.channel = update->channel,
                              .sequence = update->sequence,
                              .code = why.code(),
                              .reason = reason,
                              .message = why.message()};
  return bus::Refused{.request = bus::request_of(body),
                      .code = why.code(),
                      .reason = reason,
                      .message = why.message(),
                      .rule = {}};
}

/// Calls `done` once each of `left` is subscribed or has failed, or the link is down. It waits for
/// one at a time, since `flushes` visits all that wait.
void await_each(Flushes& flushes, const Link& link,
                const std::shared_ptr<std::vector<std::shared_ptr<Replica>>>& left,
                Done<void> done) {
  for (; link.up() && !left->empty(); left->pop_back()) {
    const std::shared_ptr<Replica> replica = left->back();
    if (const Result<bool> in_step = replica->in_step(0); !in_step.ok() || *in_step) continue;
    left->pop_back();
    auto next = [&flushes, &link, left, done = std::move(done)](const Result<void>&) {
      await_each(flushes, link, left, done);
    };
    return flushes.add(
        {.url = replica->url(), .replica = replica, .made = 0, .done = std::move(next)});
  }
  done({});
}

}  // namespace

Syncer::Syncer(Executor& executor, Clock& clock, Random& random, transport::Connector& connector,
               Options options)
    : executor_(executor),
      clock_(clock),
      random_(random),
      options_(std::move(options)),
      store_(options_.storage == nullptr
                 ? nullptr
                 : std::make_unique<ReplicaStore>(
                       JournalPorts{executor, clock, *options_.storage, options_.storage_hooks},
                       options_.load_on_demand)),
      session_(executor, clock, random, connector, options_.link, *this,
               {.send = std::bind_front(&Syncer::send_request, this),
                .awaited_creation = std::bind_front(&Copies::awaited_creation, &copies_)}),
      copies_({options_, *this, session_, store_.get(), flushes_, talks_, local_, status_}),
      talks_(*this, clock),
      flushes_(executor, session_),
      transfers_(executor, std::bind_front(&Syncer::request_file, this)),
      memory_(executor),
      local_({.context = *this,
              .session = session_,
              .copies = copies_,
              .storage = {executor, clock, store_ ? *options_.storage : memory_,
                          options_.storage_hooks, !store_},
              .options = options_,
              .status = status_},
             transfers_),
      status_(executor, options_, copies_, rejected_entries_, local_.requests()),
      lists_(executor, local_),
      holds_(session_, copies_),
      calls_(*this, session_, copies_),
      rejected_work_(*this, session_, copies_, local_.requests(), status_),
      sign_out_(clock, session_, copies_, local_, rejected_work_) {
  copies_.start();
}

Syncer::~Syncer() {
  session_.scope().close();
  session_.link().stop();
  copies_.detach();
  const Error ended(Code::kUnavailable, "the syncer was destroyed");
  local_.close(ended);
  lists_.close(ended);
  transfers_.fail_all(ended);
  session_.requests().fail_all(ended);
  flushes_.close(ended);
  copies_.fail_all(ended);
  session_.end_attempt_waits();
}

Talk& Syncer::talk(const std::string& url) {
  const auto known = copies_.replica(url);
  return talks_.get(url, known ? known->channel() : 0);
}

std::map<std::string, std::size_t> Syncer::unacknowledged() const {
  std::map<std::string, std::size_t> counts;
  for (const auto& replica : copies_.replicas())
    if (const std::size_t count = replica->live()->unacknowledged())
      counts.emplace(replica->url(), count);
  for (const std::string& url : local_.requests().unsent_urls()) ++counts[url];
  return counts;
}

void Syncer::flush(Done<void> done) {
  for (const auto& replica : copies_.replicas())
    if (replica->has_unsent()) replica->ask_for_grant();
  if (session_.hopeless() != nullptr && local_.requests().unsent_count() > 0)
    return session_.fail_later(done, *session_.hopeless());
  // A rejected deletion brings its copy's edits back, so these come second.
  local_.requests().flush(on_success([this, done] { flushes_.add(copies_, done); }, done));
}

// ---- the link ----

void Syncer::reconnect(Done<void> done) {
  const auto await_rights = [this, done] {
    const auto left = std::make_shared<std::vector<std::shared_ptr<Replica>>>();
    for (const auto& replica : copies_.replicas()) {
      replica->ask_for_grant();
      left->push_back(replica);
    }
    await_each(flushes_, session_.link(), left, done);
  };
  const auto start = [this, await_rights, done] {
    if (session_.ended() != nullptr) return done(*session_.ended());
    if (std::ranges::any_of(copies_.replicas(), &Replica::lacks_grant))
      grant_timer_ = executor_.after(tuning::kCachedDenial, [this] {
        for (const auto& replica : copies_.replicas()) replica->ask_for_grant();
      });
    session_.link().reconnect(on_success(await_rights, done));
  };
  copies_.when_ready(on_success(start, std::move(done)));
}

void Syncer::on_up(const bus::Welcome& welcome) {
  trace(true, bus::Hello{});
  trace(false, welcome);
  session_.set_down(std::nullopt);
  if (store_) store_->note_subject(session_.link().subject());
  if (options_.hooks.on_connection) options_.hooks.on_connection(nullptr);
  session_.requests().on_up();
  copies_.on_up();
  lists_.sources().on_up();
  local_.requests().on_up();
  session_.end_attempt_waits();
  flushes_.finish_later();
}

void Syncer::on_down(const Error& why, bool final) {
  channels_.clear();
  talks_.on_down();
  for (const auto& replica : copies_.replicas()) replica->on_down();
  if (final) session_.set_ended(why);
  session_.set_down(why);
  flushes_.on_down();
  copies_.on_down();
  if (options_.hooks.on_connection) options_.hooks.on_connection(&why);
  lists_.sources().on_down(why);
  const bool is_hopeless = session_.hopeless() != nullptr;
  const bool waits = !is_hopeless && options_.wait_for_host;
  transfers_.fail_all(waits ? offline_for_files(why) : why);
  waits ? session_.requests().on_down(why) : session_.requests().fail_all(why);
  if (is_hopeless) local_.requests().fail_waits(why);
  session_.end_attempt_waits();
}

void Syncer::on_sent() {
  for (const auto& [url, waiting] : std::exchange(held_back_, {})) {
    if (const auto replica = waiting.lock()) replica->pump();
  }
}

void Syncer::on_body(bus::Body body) {
  trace(false, body);
  status_.touch();
  if (const auto* invitation = std::get_if<bus::Invitation>(&body)) {
    if (options_.hooks.on_invitation) options_.hooks.on_invitation(*invitation);
    return;
  }
  if (const auto* offer = std::get_if<bus::Offer>(&body)) {
    if (options_.hooks.on_offer) options_.hooks.on_offer(*offer);
    return;
  }
  if (const auto* declined = std::get_if<bus::Declined>(&body)) {
    if (options_.hooks.on_declined) options_.hooks.on_declined(*declined);
    return;
  }
  if (lists_.sources().receive(body)) return;
  if (is_storage_error(body)) flushes_.on_storage_error(url_of(body));
  const bus::RequestId id = bus::request_of(body);
  if (const auto* notice = std::get_if<bus::Refused>(&body);
      notice != nullptr && id == 0 && notice->code == Code::kTooFast) {
    const SyncerHooks& hooks = options_.hooks;
    if (hooks.on_throttled)
      return hooks.on_throttled({notice->code, notice->reason, notice->message});
    hooks.on_warning ? hooks.on_warning(notice->message) : log::warning("sync", notice->message);
  } else if (id == 0) {
    to_replica(body);
  } else if (std::holds_alternative<bus::Provisional>(body)) {
    session_.requests().prolong(id);
  } else {
    on_answer(std::move(body));
  }
}

void Syncer::on_answer(bus::Body body) {
  bus::Channel opened = 0;
  Handle preloaded;
  if (const auto* subscribed = std::get_if<bus::Subscribed>(&body)) {
    opened = subscribed->channel;
    preloaded = copies_.preload(*subscribed);
  }
  if (const auto* created = std::get_if<bus::Created>(&body)) opened = created->channel;
  const auto* asked = std::get_if<bus::Subscribe>(session_.requests().find(bus::request_of(body)));
  const auto known = asked != nullptr && asked->live ? copies_.replica(asked->url) : nullptr;
  const bool displaced = known && known->listens();
  // Only replicas and stored deletions see this reason. Programs get "not_found".
  const auto* described =
      std::get_if<bus::Describe>(session_.requests().find(bus::request_of(body)));
  const bool is_own =
      known || (described != nullptr && local_.requests().has_deletion(described->url));
  if (auto* refused = std::get_if<bus::Refused>(&body); is_own && refused != nullptr &&
                                                        refused->code == Code::kNotFound &&
                                                        refused->rule == bus::kGrantRule)
    refused->reason = bus::kNoGrant;
  session_.requests().answer(std::move(body));
  // Whoever asked has given up the request, or the object, meanwhile.
  if (opened != 0 && !channels_.contains(opened)) send(bus::Unsubscribe{.channel = opened});
  // Granted or not, a subscription ends the one before without a word: also that of a copy which
  // began after it was asked for.
  if (displaced) known->refresh();
}

void Syncer::to_replica(const bus::Body& body) {
  const auto find = [this](bus::Channel channel) -> std::shared_ptr<Replica> {
    const auto found = channels_.find(channel);
    return found == channels_.end() ? nullptr : found->second.lock();
  };
  const auto hand = [&](const auto& message, auto handler) {
    const auto replica = find(message.channel);
    if (!replica) return;
    local_.copy_rows().touch(replica->url());
    ((*replica).*handler)(message);
  };
  if (const auto* updated = std::get_if<bus::Updated>(&body)) {
    hand(*updated, &Replica::on_updated);
  } else if (const auto* ack = std::get_if<bus::Ack>(&body)) {
    hand(*ack, &Replica::on_ack);
    // An undo may have waited for this answer.
    if (const auto replica = find(ack->channel);
        replica && (options_.merge_when_slow || replica->edits().outbox().in_flight() == 0))
      replica->pump();
  } else if (const auto* refused = std::get_if<bus::UpdateRefused>(&body)) {
    hand(*refused, &Replica::on_update_refused);
  } else if (const auto* current = std::get_if<bus::Current>(&body)) {
    hand(*current, &Replica::on_current);
  } else if (const auto* changed = std::get_if<bus::Changed>(&body)) {
    hand(*changed, &Replica::on_changed);
  } else if (const auto* unsubscribed = std::get_if<bus::Unsubscribed>(&body)) {
    hand(*unsubscribed, &Replica::on_unsubscribed);
  } else if (const auto* deleted = std::get_if<bus::Deleted>(&body)) {
    if (const auto replica = find(deleted->channel)) copies_.on_deleted(*replica);
  } else {
    talks_.deliver(url_of(body), body, session_.link().host_clock());
  }
}

// ---- what replicas need ----

bool Syncer::may_send(Replica& replica) {
  const bool is_slow = options_.merge_when_slow && !is_releasing_ &&
                       replica.edits().outbox().in_flight_since(clock_.now() - tuning::kSlowAck);
  if (!is_slow && session_.link().up() && session_.link().queued_bytes() < tuning::kSendAheadBytes)
    return true;
  held_back_.insert_or_assign(replica.url(), replica.weak_from_this());
  return false;
}

void Syncer::send(const bus::Body& body) {
  if (!session_.link().up()) return;
  if (options_.merge_when_slow &&
      (bus::request_of(body) != 0 || std::holds_alternative<bus::Answer>(body))) {
    is_releasing_ = true;
    on_sent();
    is_releasing_ = false;
  }
  if (session_.link().send(body)) return trace(true, body);
  if (const auto* answer = std::get_if<bus::Answer>(&body)) {
    // Whoever asked waits.
    return send(bus::Answer{.channel = answer->channel,
                            .question = answer->question,
                            .ok = false,
                            .value = {},
                            .code = Code::kTooLarge,
                            .reason = "too_large",
                            .message = "the result exceeds the hub's message size limit"});
  }
  // The host would end the connection, and hear the same on the next. So its answer is given here.
  session_.later([this, refusal = refusal_of(body, too_large(url_of(body)))] { on_body(refusal); });
}

/// A deadline is on this syncer's clock until it is sent.
void Syncer::send_request(const bus::Body& body) {
  const auto* const call = std::get_if<bus::Execute>(&body);
  if (call == nullptr || call->deadline_ms == 0) return send(body);
  const Duration deadline = std::chrono::milliseconds(call->deadline_ms);
  if (clock_.now() >= deadline)
    return session_.later(
        [this, refusal = refusal_of(body, bus::missed_deadline())] { on_body(refusal); });
  bus::Execute sent = *call;
  sent.deadline_ms = session_.link().host_clock().earliest_at(deadline);
  send(sent);
}

void Syncer::request_file(bus::File request, Requests::Done done) {
  if (const Error* const down = session_.down())
    return session_.fail_later(done,
                               session_.hopeless() != nullptr ? *down : offline_for_files(*down));
  const std::string url = request.url;
  auto send = [this, request = std::move(request), done] {
    session_.request(request, Repeat::kNo, done);
  };
  copies_.once_shared(url, on_success(std::move(send), std::move(done)));
}

void Syncer::give_up_connection(const std::string& why) {
  log::warning("sync", why + "; reconnecting");
  session_.link().restart(why);
}

void Syncer::on_open(Replica& replica, bus::Channel channel) {
  held_back_.erase(replica.url());  // It sends by itself once it is ready.
  channels_[channel] = replica.weak_from_this();
  talks_.follow(replica.url(), channel);
  local_.copy_rows().touch(replica.url());
}

void Syncer::on_close(bus::Channel channel) {
  const auto node = channels_.extract(channel);
  if (node.empty()) return;
  const auto replica = node.mapped().lock();
  if (!replica) return;
  talks_.follow(replica->url(), 0);
  local_.copy_rows().touch(replica->url());
}

void Syncer::on_queued(Replica& replica) {
  status_.note_write();
  local_.copy_rows().on_edited(replica.url());
}

void Syncer::on_settled(Replica& replica) {
  local_.requests().on_settled(replica);
  local_.copy_rows().touch(replica.url());
  copies_.on_settled(replica);
  status_.touch();
}

void Syncer::on_rejected(Replica& replica, const Error& error) {
  status_.touch();
  if (options_.hooks.on_rejected) options_.hooks.on_rejected(replica.url(), error);
}

void Syncer::on_violation(Replica& replica, const Error& error) {
  if (options_.hooks.on_violation) options_.hooks.on_violation(replica.url(), error);
}

void Syncer::on_renamed(Replica& replica, const std::string& from) {
  copies_.on_renamed(replica, from);
  talks_.rename(from, replica.url());
  local_.requests().on_renamed(from, replica.url());
  local_.copy_rows().touch(from);
  local_.copy_rows().on_created(replica.url());
}

void Syncer::on_ended(Replica& replica) {
  const auto self = replica.shared_from_this();
  status_.touch();
  copies_.on_ended(replica);
  local_.on_ended(replica);
  talks_.forget(replica.url());
  replica.live()->end(*replica.ended());
  if (options_.hooks.on_ended && replica.ended())
    options_.hooks.on_ended(replica.url(), *replica.ended());
}

void Syncer::trace(bool sent, const bus::Body& body) const {
  if (message_trace_) message_trace_(sent, bus::name_of(body), url_of(body));
}

std::string Syncer::url_of(const bus::Body& body) const {
  if (const std::string* url = bus::url_in(body)) return *url;
  if (const bus::Channel* channel = bus::channel_in(body)) {
    if (const auto found = channels_.find(*channel); found != channels_.end()) {
      if (const auto replica = found->second.lock()) return replica->url();
    }
  }
  const bus::RequestId request = bus::request_of(body);
  const bus::Body* asked = request == 0 ? nullptr : session_.requests().find(request);
  const std::string* url = asked == nullptr ? nullptr : bus::url_in(*asked);
  return url == nullptr ? "" : *url;
}

}  // namespace syncline::sync
