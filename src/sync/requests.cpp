// Open requests by id. Callbacks may ask again, so nothing is iterated while one runs.
#include "sync/requests.hpp"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "bus/edit_operations.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

/// The answer as a result: Refused becomes the error that it is.
Result<Answer> result_of(bus::Body body, bool repeated) {
  const auto* const refused = std::get_if<bus::Refused>(&body);
  if (refused == nullptr) return Answer{.body = std::move(body), .repeated = repeated};
  return Error(refused->code, refused->reason,
               refused->reason == "unknown_message"
                   ? "the hub does not know this request: upgrade the hub"
                   : refused->message);
}

/// Replicas make these requests again on the next connection, and events are not reliable.
bool is_expendable(const bus::Body& body) {
  return std::holds_alternative<bus::Subscribe>(body) ||
         std::holds_alternative<bus::Create>(body) ||
         std::holds_alternative<bus::Unsubscribe>(body) ||
         std::holds_alternative<bus::IdMapRequest>(body) ||
         std::holds_alternative<bus::Describe>(body) || std::holds_alternative<bus::Event>(body);
}

}  // namespace

void Requests::add(bus::Body body, Repeat repeat, Done done, std::shared_ptr<Withdrawal> withdrawal,
                   const std::string& held_by) {
  Open open;
  open.body = std::move(body);
  open.repeat = repeat;
  open.done = std::move(done);
  open.held_by = held_by;
  open.withdrawal = std::move(withdrawal);
  enqueue(std::move(open));
}

void Requests::enqueue(Open request) {
  const bus::RequestId id = ++last_id_;
  Open& open = open_.emplace(id, std::move(request)).first->second;
  bus::set_request(open.body, id);
  open.bound = up_ && open.held_by.empty();
  if (!open.held_by.empty()) held_.emplace(open.held_by, id);
  if (const std::shared_ptr<Withdrawal> withdrawal = open.withdrawal) {
    open.withdrawable = Handle([withdrawal] { withdrawal->disarm(); });
    withdrawal->arm([this, id](const Error& why) { finish(id, why); });
  }
  send_next();
  if (const auto found = open_.find(id); found != open_.end() && !found->second.sent)
    arm(id, found->second, tuning::kRequestTimeout);
}

/// Each gets a new ID, since a session's IDs must increase.
void Requests::release(const std::string& url, const std::optional<Error>& failure) {
  for (auto held = held_.lower_bound(url); held != held_.end() && held->first == url;) {
    const bus::RequestId id = held->second;
    held = held_.erase(held);
    if (failure && open_.at(id).repeat != Repeat::kYes) {
      open_.at(id).timeout = executor_.after({}, [this, id, why = *failure] { finish(id, why); });
      continue;
    }
    Open open = std::move(open_.extract(id).mapped());
    open.held_by.clear();
    open.withdrawable.reset();
    enqueue(std::move(open));
  }
}

bool Requests::has_unrepeatable() const {
  return std::ranges::any_of(open_, [](const auto& entry) {
    const Open& open = entry.second;
    return open.sent && open.repeat != Repeat::kYes && !is_expendable(open.body);
  });
}

void Requests::on_up() {
  down_.reset();
  up_ = true;
  send_next();
}

void Requests::send_next() {
  while (up_ && on_their_way_ < tuning::kRequestsAtOnce) {
    const auto next = open_.lower_bound(unsent_);
    if (next == open_.end()) return;
    auto& [id, open] = *next;
    unsent_ = id + 1;
    if (!open.held_by.empty()) continue;
    open.sent = true;
    open.withdrawable.reset();
    if (++open.times_sent == 1) open.first_sent = clock_.now();
    ++on_their_way_;
    arm(id, open, tuning::kRequestTimeout);
    send_(open.body);
  }
}

bool Requests::answer(bus::Body body) {
  const bus::RequestId id = bus::request_of(body);
  const auto found = open_.find(id);
  if (found == open_.end()) return false;
  Result<Answer> result = result_of(std::move(body), found->second.times_sent > 1);
  if (!result.ok() && bus::may_hide_success(result.error())) {
    give_up(id, result.error());
  } else {
    finish(id, std::move(result));
  }
  return true;
}

void Requests::prolong(bus::RequestId id) {
  if (const auto found = open_.find(id); found != open_.end())
    arm(id, found->second, tuning::kProlongedTimeout);
}

const bus::Body* Requests::find(bus::RequestId id) const {
  const auto found = open_.find(id);
  return found == open_.end() ? nullptr : &found->second.body;
}

void Requests::on_down(const Error& why) {
  down_ = why;
  std::vector<bus::RequestId> lost;
  std::vector<bus::RequestId> overdue;
  for (auto& [id, open] : open_) {
    if ((open.sent || open.bound) && open.repeat != Repeat::kYes) lost.push_back(id);
    // Each connection restarts the timeout, but none may last long enough for the answer.
    if (open.sent && open.times_sent > 1 && clock_.now() - open.first_sent >= open.time)
      overdue.push_back(id);
    open.sent = open.bound = false;
  }
  up_ = false;
  on_their_way_ = 0;
  unsent_ = 0;
  for (const bus::RequestId id : lost) {
    const auto found = open_.find(id);
    const bool is_plain = found != open_.end() && found->second.repeat == Repeat::kNo;
    give_up(id,
            Error(Code::kUnavailable,
                  why.message() + (is_plain ? "; the request may still have been applied" : "")));
  }
  for (const bus::RequestId id : overdue)
    give_up(id, Error(Code::kTimeout, "no connection lasted until the answer: " + why.message()));
}

void Requests::fail_all(const Error& why) {
  std::vector<bus::RequestId> all;
  for (auto& [id, open] : open_) {
    all.push_back(id);
    open.sent = false;
  }
  down_ = why;
  up_ = false;
  on_their_way_ = 0;
  unsent_ = 0;
  for (const bus::RequestId id : all) give_up(id, why);
}

void Requests::arm(bus::RequestId id, Open& open, Duration time) {
  open.time = time;
  open.timeout = executor_.after(time, [this, id] { time_out(id); });
}

void Requests::time_out(bus::RequestId id) {
  const auto found = open_.find(id);
  if (found == open_.end()) return;
  if (found->second.sent && busy_()) return arm(id, found->second, found->second.time);
  // It waits for its turn.
  if (!found->second.sent && up_ && (found->second.held_by.empty() || busy_()))
    return arm(id, found->second, found->second.time);
  const std::string seconds =
      std::to_string(std::chrono::duration_cast<std::chrono::seconds>(found->second.time).count());
  if (!found->second.sent && up_) {
    finish(id, Error(Code::kUnavailable, "the hub did not create " + found->second.held_by +
                                             " within " + seconds + " s"));
  } else if (!found->second.sent) {
    finish(id, Error(Code::kUnavailable, "not connected for " + seconds + " s" +
                                             (down_ ? ": " + down_->message() : std::string())));
  } else {
    give_up(id, Error(Code::kTimeout, "the hub did not answer \"" +
                                          std::string(bus::name_of(found->second.body)) +
                                          "\" within " + seconds + " s"));
  }
}

void Requests::give_up(bus::RequestId id, const Error& why) {
  const auto found = open_.find(id);
  if (found == open_.end()) return;
  const bool is_unknown = found->second.repeat == Repeat::kNever && found->second.times_sent > 0;
  finish(id, is_unknown ? bus::unknown_outcome(why) : why);
}

void Requests::finish(bus::RequestId id, Result<Answer> result) {
  const auto found = open_.find(id);
  if (found == open_.end()) return;
  const Done done = std::move(found->second.done);
  if (found->second.sent) --on_their_way_;
  const auto [first, end] = held_.equal_range(found->second.held_by);
  const auto held = std::find_if(first, end, [id](const auto& one) { return one.second == id; });
  if (held != end) held_.erase(held);
  open_.erase(found);
  send_next();
  done(std::move(result));
}

}  // namespace syncline::sync
