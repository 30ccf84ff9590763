#include "host/authorization_requests.hpp"

#include <algorithm>
#include <utility>

#include "access/login.hpp"
#include "base/backoff.hpp"
#include "base/iso_time.hpp"
#include "encoding/json.hpp"
#include "stored/object_state.hpp"
#include "webhook/retry_after.hpp"
#include "webhook/tuning.hpp"

namespace syncline::host {
namespace {

Error unanswered(const std::string& why) {
  return {Code::kUnavailable, "authorization_unavailable",
          "cannot check the permission: the application's backend " + why + "; try again"};
}

/// The error describes the response for the log.
Result<access::Role> role_in(const transport::Response& response) {
  if (response.status == 403) return access::Role::kNone;
  if (response.status != 200)
    return Error(Code::kMalformed, "status " + std::to_string(response.status));
  const Result<Value> body = encoding::parse_json(text_of(*response.body));
  const Value* const role = body.ok() ? body->find("role") : nullptr;
  for (const auto known : {access::Role::kNone, access::Role::kReader, access::Role::kWriter})
    if (role != nullptr && *role == Value(access::name(known))) return known;
  return Error(Code::kMalformed,
               R"(invalid body: expected {"role": "none", "reader" or "writer"})");
}

bool shows_overload(const Result<transport::Response>& response) {
  return !response.ok() || response->status == 429 ||
         (response->status >= 502 && response->status <= 504);
}

}  // namespace

void AuthorizationRequests::configure(std::optional<AuthorizationSettings> settings,
                                      transport::HttpClient* http, webhook::HmacSha256 hmac) {
  settings_ = std::move(settings);
  http_ = http;
  hmac_ = hmac;
  if (settings_) window_ = std::max(static_cast<double>(settings_->concurrency) / 4, 1.0);
  failures_ = pauses_ = 0;
  paused_until_ = Duration::min();
  if (!waiting_.empty()) wake_at(clock_.now());
}

void AuthorizationRequests::ask(AuthorizationQuestion question, Done done) {
  std::deque<Waiting>& queue = waiting_[question.identity];
  queue.push_back({std::move(question), std::move(done), clock_.now()});
  start_waiting();
}

void AuthorizationRequests::wake_at(Duration time) {
  if (timer_ && timer_at_ <= time) return;
  timer_at_ = time;
  timer_ = executor_.after(std::max(time - clock_.now(), Duration{0}), [this] {
    timer_.reset();
    expire_waiting();
    start_waiting();
  });
}

void AuthorizationRequests::expire_waiting() {
  const Duration earliest = std::max(clock_.now(), paused_until_);
  const auto is_late = [&](const Waiting& one) {
    return !settings_ || earliest >= one.since + tuning::kAuthorizationWaitMost ||
           earliest >= std::max(one.since, answered_at_) + tuning::kAuthorizationTimeout;
  };
  std::vector<Done> late;
  for (auto& [identity, queue] : waiting_)
    for (; !queue.empty() && is_late(queue.front()); queue.pop_front())
      late.push_back(std::move(queue.front().done));
  std::erase_if(waiting_, [](const auto& of) { return of.second.empty(); });
  if (!late.empty() && settings_ && failures_ == 0)
    log_.warning("late",
                 "auth.authorize_url cannot keep up, so access is denied: raise "
                 "auth.authorize_cache or auth.authorize_concurrency if it is healthy");
  for (const Done& done : late)
    settings_ ? done(unanswered("is overloaded or down")) : done(access::Role::kNone);
}

void AuthorizationRequests::start_waiting() {
  const Duration now = clock_.now();
  const bool is_down = failures_ >= webhook::kFailuresBeforePause;
  const std::size_t limit = is_down ? 1 : static_cast<std::size_t>(window_);
  while (settings_ && now >= paused_until_ && running_.size() < limit && !waiting_.empty()) {
    auto next = waiting_.upper_bound(last_identity_);
    if (next == waiting_.end()) next = waiting_.begin();
    last_identity_ = next->first;
    Waiting waiting = std::move(next->second.front());
    next->second.pop_front();
    if (next->second.empty()) waiting_.erase(next);
    send(std::move(waiting));
  }
  if (waiting_.empty()) return;
  const Duration look = now + tuning::kAuthorizationQueueLook;
  wake_at(paused_until_ > now ? std::min(paused_until_, look) : look);
}

void AuthorizationRequests::send(Waiting waiting) {
  const AuthorizationQuestion& question = waiting.question;
  Value data = webhook::describe_object(question.url);
  data.set("identity", question.identity);
  if (const auto subject = access::subject_of(settings_->domain, question.identity))
    data.set("subject", *subject);
  const std::int64_t now_ms = clock_.wall_ms();
  Value payload = Value::object({{"type", "object.authorize"},
                                 {"timestamp", format_iso_time(now_ms)},
                                 {"data", std::move(data)}});
  transport::OutgoingRequest request = webhook::make_signed_request(
      settings_->url, settings_->secrets,
      {stored::draw_incarnation(random_), std::move(payload), now_ms}, hmac_);
  request.timeout = tuning::kAuthorizationTimeout;
  const std::uint64_t id = ++last_id_;
  Handle handle = http_->send(
      std::move(request),
      [this, id](const Result<transport::Response>& response) { on_response(id, response); });
  running_.emplace(id, Running{std::move(waiting), clock_.now(), std::move(handle)});
}

void AuthorizationRequests::on_response(std::uint64_t id,
                                        const Result<transport::Response>& response) {
  Running running = std::move(running_.extract(id).mapped());
  running.request.release();
  const Result<access::Role> role = response.ok() ? role_in(*response) : response.error();
  role.ok() ? speed_up(running.started) : slow_down(running.started, response);
  const std::optional<Duration> pause =
      response.ok() ? webhook::requested_pause(*response) : std::nullopt;
  if (pause) {
    // Even "Retry-After: 0" must not cause a loop.
    const Duration least = with_jitter(tuning::kAuthorizationPauseFirst, random_);
    const Duration obeyed = std::min(*pause, tuning::kAuthorizationRetryAfterMost);
    paused_until_ = std::max(paused_until_, clock_.now() + obeyed + least);
    log_.warning("pause", "auth.authorize_url answered " + std::to_string(response->status) +
                              ", so its requests pause for " +
                              std::to_string(obeyed / std::chrono::seconds(1)) + " s");
    std::deque<Waiting>& queue = waiting_[running.waiting.question.identity];
    const auto place = std::ranges::upper_bound(queue, running.waiting.since, {}, &Waiting::since);
    queue.insert(place, std::move(running.waiting));
    return wake_at(clock_.now());
  }
  start_waiting();
  if (role.ok()) return running.waiting.done(role);
  const Error& cause = role.error();
  // The message of a network error may contain a duration, and would then never repeat.
  log_.warning(response.ok() ? cause.message() : std::string(cause.reason()),
               "auth.authorize_url failed, so access is denied: " + cause.message());
  running.waiting.done(unanswered("gave no valid answer"));
}

void AuthorizationRequests::speed_up(Duration started) {
  answered_at_ = clock_.now();
  failures_ = pauses_ = 0;
  // Slow answers may mean that requests queue up in the backend, and will soon time out.
  window_ += answered_at_ - started < tuning::kAuthorizationQuickAnswer ? 1 : 1 / window_;
  if (settings_) window_ = std::min(window_, static_cast<double>(settings_->concurrency));
}

void AuthorizationRequests::slow_down(Duration started,
                                      const Result<transport::Response>& response) {
  const Duration now = clock_.now();
  if (shows_overload(response) && started >= cut_at_) {
    window_ = std::max(window_ / 2, 1.0);
    cut_at_ = now + Duration{1};
  }
  // Requests that fail together count as one pause.
  if (++failures_ < webhook::kFailuresBeforePause || started < paused_until_) return;
  const Duration pause =
      backoff_delay(pauses_++, tuning::kAuthorizationPauseFirst, tuning::kAuthorizationPauseMost);
  paused_until_ = now + with_jitter(pause, random_);
}

}  // namespace syncline::host
