#include "webhook/sender.hpp"

#include <algorithm>
#include <utility>

#include "base/backoff.hpp"
#include "storage/storage.hpp"
#include "webhook/retry_after.hpp"

namespace syncline::webhook {

using Retries = Schedule::Retries;

void Sender::configure(Receiver receiver, Outlet outlet) {
  receiver_ = std::move(receiver);
  outlet_ = outlet;
  failed_objects_ = pauses_ = 0;
  retries_from_ = paused_until_ = Duration{0};
  schedule_.set_debounce(receiver_.debounce, receiver_.max_wait);
  schedule_.retry_now();
  set_timer();
}

void Sender::add(const std::string& url, stored::EventKind kind) {
  if (kind == stored::EventKind::kChanged)
    schedule_.add_change(url, ports_.clock.now());
  else
    schedule_.add_sealed(url);
  set_timer();
}

void Sender::adopt(const std::string& url) {
  if (knows(url)) return;
  schedule_.add_sealed(url);
  set_timer();
}

bool Sender::has_retry_capacity() const {
  const auto retries = std::ranges::count_if(
      active_, [this](const auto& delivery) { return schedule_.failures(delivery.first) > 0; });
  return retries == 0 || (pauses_ == 0 && std::cmp_less(retries, outlet_.concurrency / 2));
}

void Sender::set_timer() {
  if (!has_capacity()) return;
  std::optional<Duration> due = schedule_.next_due(Retries::kNo);
  if (const auto retry = schedule_.next_due(Retries::kYes); retry != due && has_retry_capacity())
    due = std::min(due.value_or(Duration::max()), retries_from_);
  if (!due) return;
  const Duration at = std::max(*due, paused_until_);
  if (timer_ && timer_at_ <= at) return;
  timer_at_ = at;
  timer_ = ports_.executor.after(std::max(at - ports_.clock.now(), Duration{0}), [this] {
    timer_.reset();
    start_due();
  });
}

void Sender::start_due() {
  const Duration now = ports_.clock.now();
  while (now >= paused_until_ && has_capacity()) {
    const bool retries = now >= retries_from_ && has_retry_capacity();
    const std::optional<std::string> url =
        schedule_.take(now, retries ? Retries::kYes : Retries::kNo);
    if (!url) break;
    seal(*url);
  }
  set_timer();
}

void Sender::edit_outbox(const std::string& url, const stored::OutboxEdit& edit, Step next) {
  const auto alive = scope_.watch();
  ports_.outboxes.edit(
      url, [alive, edit](stored::EventOutbox& outbox) { return !alive.expired() && edit(outbox); },
      [this, alive, url, next](const Result<void>& stored) {
        if (alive.expired()) return;
        if (stored.ok()) return (this->*next)(url);
        // A cluster logs its own faults.
        if (stored.error().reason() != storage::kClusterFault)
          log_.warning(url, url + ": cannot access its webhook events, will retry: " +
                                stored.error().message());
        retry(url);
      });
}

// ---- the steps of a delivery ----

void Sender::seal(const std::string& url) {
  active_.try_emplace(url);
  const auto edit = [this, url](stored::EventOutbox& outbox) {
    const bool sealed = outbox.seal_front(receiver_.id, ports_.random);
    if (sealed) schedule_.sealed(url);
    const stored::OutboxEvent* const event = outbox.front(receiver_.id);
    if (event == nullptr) schedule_.set_next(url, nullptr);
    active_.at(url).event = event != nullptr ? std::optional(*event) : std::nullopt;
    return sealed;
  };
  edit_outbox(url, edit, &Sender::post);
}

void Sender::post(const std::string& url) {
  Delivery& delivery = active_.at(url);
  if (!delivery.event) return finish(url);
  delivery.request = outlet_.http->send(
      make_request(receiver_, url, *delivery.event, ports_.clock.wall_ms(), outlet_.hmac),
      [this, url](const Result<transport::Response>& response) { on_response(url, response); });
}

void Sender::on_response(const std::string& url, const Result<transport::Response>& response) {
  active_.at(url).request.release();
  if (response.ok() && response->status / 100 == 2) {
    ++deliveries_;
    failed_objects_ = pauses_ = 0;
    retries_from_ = Duration{0};
    return remove_event(url);
  }
  ++failures_;
  const std::string cause =
      response.ok() ? "status " + std::to_string(response->status) : response.error().message();
  // The message of an error may contain a duration, and would then never repeat.
  log_.warning(response.ok() ? cause : std::string(response.error().reason()),
               "delivery to webhook " + receiver_.name + " failed, will retry: " + cause);
  slow_down(url, response);
  retry(url);
}

void Sender::remove_event(const std::string& url) {
  const auto edit = [this, url, id = active_.at(url).event->id](stored::EventOutbox& outbox) {
    const bool removed = outbox.remove(id);
    schedule_.set_next(url, outbox.front(receiver_.id));
    return removed;
  };
  edit_outbox(url, edit, &Sender::finish);
}

void Sender::finish(const std::string& url) {
  schedule_.finish(url);
  active_.erase(url);
  set_timer();
}

void Sender::retry(const std::string& url) {
  schedule_.retry(url, ports_.clock.now() + back_off(schedule_.failures(url), kRetryMost));
  active_.erase(url);
  set_timer();
}

// ---- back-off ----

void Sender::slow_down(const std::string& url, const Result<transport::Response>& response) {
  const Duration now = ports_.clock.now();
  if (schedule_.failures(url) == 0) ++failed_objects_;
  // Attempts that fail together count as one pause.
  if (failed_objects_ >= kFailuresBeforePause && now >= retries_from_)
    retries_from_ = now + back_off(pauses_++, kPauseMost);
  const std::optional<Duration> wait = response.ok() ? requested_pause(*response) : std::nullopt;
  if (!wait) return;
  pause(now + *wait);
  if (ports_.share_pause) ports_.share_pause(receiver_.id, now + *wait);
}

Duration Sender::back_off(unsigned failures, Duration most) {
  return with_jitter(backoff_delay(failures, kRetryFirst, most), ports_.random);
}

}  // namespace syncline::webhook
