#include "host/authorization_backend.hpp"

#include <algorithm>

namespace syncline::host {

void AuthorizationBackend::configure(std::optional<AuthorizationSettings> settings,
                                     transport::HttpClient* http, webhook::HmacSha256 hmac) {
  requests_.configure(std::move(settings), http, hmac);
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
  std::vector<Done>& callers = callers_[question];
  callers.push_back(std::move(done));
  if (callers.size() > 1) return;
  if (ask_first_)
    return ask_first_(question,
                      [this, question](const Answer& answer) { finish(question, answer); });
  requests_.ask(question, [this, question](const Result<access::Role>& role) {
    finish(question, {role, clock_.now() + lifetime_of(role)});
  });
}

Duration AuthorizationBackend::lifetime_of(const Result<access::Role>& role) const {
  if (!role.ok()) return tuning::kAuthorizationFailureCache;
  const Duration permission = enabled() ? requests_.settings()->cache : Duration{0};
  return *role == access::Role::kNone ? std::min(permission, tuning::kDenialCache) : permission;
}

void AuthorizationBackend::finish(const Question& question, const Answer& answer) {
  const auto callers = callers_.extract(question);
  answers_.insert_or_assign(question, answer);
  if (!sweep_timer_) sweep();
  for (const Done& done : callers.mapped()) done(answer);
}

void AuthorizationBackend::sweep() {
  std::erase_if(answers_,
                [now = clock_.now()](const auto& one) { return now >= one.second.expires; });
  sweep_timer_ = answers_.empty()
                     ? Handle()
                     : executor_.after(tuning::kAuthorizationSweep, [this] { sweep(); });
}

}  // namespace syncline::host
