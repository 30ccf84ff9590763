#include "host/authorization_backend.hpp"

#include <algorithm>

#include "access/login.hpp"
#include "base/iso_time.hpp"
#include "encoding/json.hpp"
#include "room/state/object_state.hpp"

namespace syncline::host {
namespace {

Error unanswered(const std::string& why) {
  return {Code::kUnavailable, "authorization_unavailable", "cannot check the permission: " + why};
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

}  // namespace

void AuthorizationBackend::configure(std::optional<AuthorizationSettings> settings,
                                     transport::HttpClient* http, webhook::HmacSha256 hmac) {
  settings_ = std::move(settings);
  http_ = http;
  hmac_ = hmac;
  answers_.clear();
}

const AuthorizationBackend::Answer* AuthorizationBackend::find(const Question& question) const {
  const auto found = answers_.find(question);
  return found != answers_.end() && clock_.now() < found->second.expires ? &found->second : nullptr;
}

void AuthorizationBackend::ask(const Question& question, Done done) {
  if (const Answer* const cached = find(question))
    return executor_.post(
        scope_.bind([done = std::move(done), answer = *cached] { done(answer); }));
  Request& request = requests_[question];
  request.callers.push_back(std::move(done));
  if (request.callers.size() > 1) return;
  const bool too_many = ++open_[question.identity] > tuning::kQuestionsPerIdentity;
  if (settings_ && !too_many) {
    request.running = send(question);
    return;
  }
  request.running = executor_.after(Duration{0}, [this, question, too_many] {
    too_many ? finish(question, unanswered("too many checks are pending; try again"))
             : finish(question, access::Role::kNone);
  });
}

Handle AuthorizationBackend::send(const Question& question) {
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
      {room::draw_incarnation(random_), std::move(payload), now_ms}, hmac_);
  request.timeout = tuning::kAuthorizationTimeout;
  return http_->send(std::move(request),
                     [this, question](const Result<transport::Response>& response) {
                       finish(question, read(response));
                     });
}

Result<access::Role> AuthorizationBackend::read(const Result<transport::Response>& response) {
  Result<access::Role> role = response.ok() ? role_in(*response) : response.error();
  if (role.ok()) return role;
  const Error& cause = role.error();
  // The message of a network error may contain a duration, and would then never repeat.
  log_.warning(response.ok() ? cause.message() : std::string(cause.reason()),
               "auth.authorize_url failed, so access is denied: " + cause.message());
  return unanswered("the application's backend did not answer; try again");
}

void AuthorizationBackend::finish(const Question& question, Result<access::Role> role) {
  auto entry = requests_.extract(question);
  Request& request = entry.mapped();
  request.running.release();
  if (--open_.at(question.identity) == 0) open_.erase(question.identity);
  const Duration permission = settings_ ? settings_->cache : Duration{0};
  const Duration holds = !role.ok()                     ? tuning::kAuthorizationFailureCache
                         : *role == access::Role::kNone ? std::min(permission, tuning::kDenialCache)
                                                        : permission;
  const Answer answer{std::move(role), clock_.now() + holds};
  answers_.insert_or_assign(question, answer);
  if (!sweep_timer_) sweep();
  for (const Done& done : request.callers) done(answer);
}

void AuthorizationBackend::sweep() {
  std::erase_if(answers_,
                [now = clock_.now()](const auto& one) { return now >= one.second.expires; });
  sweep_timer_ = answers_.empty()
                     ? Handle()
                     : executor_.after(tuning::kAuthorizationSweep, [this] { sweep(); });
}

}  // namespace syncline::host
