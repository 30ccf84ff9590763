#include "adapters/openssl/jwks_cache.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

#include "adapters/openssl/tuning.hpp"
#include "base/ascii.hpp"
#include "base/log.hpp"
#include "encoding/text_input.hpp"

namespace syncline::adapters {
namespace {

Result<KeySet> keys_in(const Result<transport::Response>& response) {
  if (!response.ok()) return response.error();
  if (const int status = response->status; status != 200)
    return Error(Code::kUnavailable,
                 "HTTP status " + std::to_string(status) +
                     (status / 100 == 3 ? "; set auth.jwks_url to the redirect's target" : ""));
  const Result<Value> json = encoding::parse_json_input(text_of(*response->body));
  if (!json.ok())
    return Error(Code::kMalformed, "the response is not JSON: " + json.error().message());
  if (json->find("jwks_uri") != nullptr)
    return Error(Code::kMalformed,
                 "the response is a discovery document; set auth.jwks_url to its jwks_uri");
  // A secret that can be downloaded proves nothing.
  return KeySet::parse(*json, KeySet::Secrets::kSkipped);
}

/// Returns the max-age of Cache-Control, within our bounds.
Duration freshness(const transport::Headers& headers) {
  constexpr std::string_view kMaxAge = "max-age=";
  for (const std::string_view directive : headers.tokens("Cache-Control")) {
    if (!to_lower(directive).starts_with(kMaxAge)) continue;
    std::uint32_t seconds = 0;
    const std::string_view digits = directive.substr(kMaxAge.size());
    if (std::from_chars(digits.data(), digits.data() + digits.size(), seconds).ec == std::errc())
      return std::clamp<Duration>(std::chrono::seconds(seconds), tuning::kKeysFreshMin,
                                  tuning::kKeysFreshMax);
  }
  return tuning::kKeysFreshDefault;
}

/// For the log: a query may hold an API key.
std::string without_query(const std::string& url) { return url.substr(0, url.find('?')); }

}  // namespace

void JwksCache::set_url(std::string url) {
  if (url != url_) failure_.clear();
  url_ = std::move(url);
  missing_.clear();
  if (!url_.empty()) return fetch();
  request_.reset();
  timer_.reset();
  planned_.reset();
  fetched_ = {};
  on_fetched_(fetched_);
  answer_waiters();
}

void JwksCache::find(const std::string& id, std::function<void()> done) {
  const auto missing = missing_.find(id);
  if (url_.empty() || fetched_.keys.has_id(id) ||
      (missing != missing_.end() && clock_.now() < missing->second))
    return done();
  wait({id, std::move(done)});
}

void JwksCache::wait(Waiter waiter) {
  if (waiting_.size() >= tuning::kKeyWaitersMax) return waiter.done();
  if (!request_) {
    const Duration allowed =
        std::max(last_start_ + tuning::kFetchSpacing,
                 budget_full_ - (tuning::kFetchBurst - 1) * tuning::kFetchRefill);
    fetch_by(allowed);
    if (*planned_ - clock_.now() > tuning::kFetchWaitMax) std::exchange(waiter.done, nullptr)();
  }
  // One answered waiter is enough to charge the planned fetch to the budget.
  if (waiter.done || waiting_.empty()) waiting_.push_back(std::move(waiter));
}

void JwksCache::fetch_by(Duration time) {
  if (planned_ && *planned_ <= time) return;
  planned_ = time;
  timer_ = executor_.after(std::max(time - clock_.now(), Duration{0}), [this] { fetch(); });
}

void JwksCache::fetch() {
  timer_.reset();
  planned_.reset();
  last_start_ = clock_.now();
  for (Waiter& waiter : std::exchange(waiting_, {})) served_.push_back(std::move(waiter));
  request_ = http_.send(
      {.url = url_, .headers = {{"Accept", "application/json"}}, .timeout = tuning::kFetchTimeout},
      [this](const Result<transport::Response>& response) { finish(response); });
}

void JwksCache::finish(const Result<transport::Response>& response) {
  request_.release();
  Result<KeySet> keys = keys_in(response);
  const Duration pause =
      keys.ok() ? accept(*std::move(keys), response->headers) : fail(keys.error().message());
  fetch_by(clock_.now() + pause);
  on_fetched_(fetched_);
  answer_waiters();
}

Duration JwksCache::accept(KeySet keys, const transport::Headers& headers) {
  const bool changed = !keys.includes(fetched_.keys) || !fetched_.keys.includes(keys);
  log::write(changed || !fetched_.current ? log::Level::kInfo : log::Level::kDebug, "auth",
             "fetched " + std::to_string(keys.keys().size()) +
                 (keys.keys().size() == 1 ? " key from " : " keys from ") + without_query(url_));
  for (const std::string& line : keys.skipped())
    if (std::ranges::find(fetched_.keys.skipped(), line) == fetched_.keys.skipped().end())
      log::warning("auth", without_query(url_) + ": " + line);
  fetched_ = {.keys = std::move(keys), .current = true};
  failure_.clear();
  backoff_.reset();
  return freshness(headers);
}

Duration JwksCache::fail(const std::string& why) {
  if (std::exchange(failure_, why) != why)
    log::warning("auth", "cannot fetch keys from " + without_query(url_) + ": " + why +
                             (fetched_.keys.empty() ? "; retrying" : "; keeping the cached keys"));
  fetched_.current = false;
  return backoff_.next();
}

void JwksCache::answer_waiters() {
  const Duration now = clock_.now();
  const auto is_found = [this](const Waiter& waiter) { return fetched_.keys.has_id(waiter.id); };
  if (!served_.empty() && std::ranges::none_of(served_, is_found))
    budget_full_ = std::clamp<Duration>(budget_full_ + tuning::kFetchRefill,
                                        last_start_ + tuning::kFetchRefill,
                                        last_start_ + tuning::kFetchBurst * tuning::kFetchRefill);
  std::erase_if(missing_, [now](const auto& entry) { return entry.second <= now; });
  for (const Waiter& waiter : std::exchange(served_, {})) {
    if (fetched_.current && !is_found(waiter)) missing_[waiter.id] = now + tuning::kFetchRefill;
    if (waiter.done) waiter.done();
  }
  // The provider may have published these keys after it answered.
  for (Waiter& waiter : std::exchange(waiting_, {})) {
    if (!waiter.done) continue;
    fetched_.current ? find(waiter.id, std::move(waiter.done)) : waiter.done();
  }
}

}  // namespace syncline::adapters
