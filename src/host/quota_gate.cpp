#include "host/quota_gate.hpp"

#include <algorithm>

#include "bus/codec.hpp"
#include "host/tuning.hpp"

namespace syncline::host {
namespace {

/// Whether `body` is independent of the updates that were sent before it.
bool may_overtake(const bus::Body& body) {
  return std::holds_alternative<bus::Presence>(body) || std::holds_alternative<bus::Flow>(body) ||
         std::holds_alternative<bus::Hello>(body);
}

/// Roughly the memory that a waiting message takes.
std::size_t held_bytes(const bus::Message& message) {
  const auto* const update = std::get_if<bus::Update>(&message.body);
  if (update != nullptr) return sizeof(message) + update->update->size();
  const bool has_frame = !std::holds_alternative<bus::Lacks>(message.body);
  return sizeof(message) + (has_frame ? bus::encode(message.body).size() : 0);
}

}  // namespace

Cost QuotaGate::cost_of(const bus::Body& body) {
  Cost cost = {};
  if (const auto* update = std::get_if<bus::Update>(&body)) {
    // A Yjs client that has nothing new answers sync step 1 with these two bytes.
    if (update->update->size() <= 2) return cost;
    cost[kCreates] = std::exchange(creating_, false) ? 1 : 0;
    cost[kUpdates] = 1;
    cost[kBytes] = update->update->size();
  } else if (const auto* create = std::get_if<bus::Create>(&body)) {
    cost[kCreates] = 1;
    cost[kBytes] = create->state.size();
  } else if (std::holds_alternative<bus::Edit>(body)) {
    cost[kUpdates] = 1;
    cost[kBytes] = bus::encode(body).size();
  } else if (const auto* file = std::get_if<bus::File>(&body)) {
    cost[kBytes] = file->bytes ? file->bytes->size() : 0;
  } else if (const auto* history = std::get_if<bus::History>(&body)) {
    cost[kUpdates] = history->op == "revert" ? 1 : 0;
  }
  return cost;
}

std::optional<QuotaExceeded> QuotaGate::spend(const std::string& identity, const Cost& cost) {
  return cost == Cost{} ? std::nullopt : ports_.quotas->spend(identity, cost, ports_.clock.now());
}

void QuotaGate::send(bus::Message message) {
  const bool limited = queue_ || (ports_.quotas != nullptr && ports_.quotas->enabled());
  if (!limited || may_overtake(message.body)) return ports_.bus.send(std::move(message));
  const Cost cost = cost_of(message.body);
  // Updates and the parts of an upload are delayed. Other requests are rejected.
  const bool may_wait = std::holds_alternative<bus::Update>(message.body) ||
                        (std::holds_alternative<bus::File>(message.body) && cost != Cost{});
  if (may_wait && queue_ && (cost != Cost{} || queue_->objects.contains(message.to)))
    return push({std::move(message), cost});

  const std::optional<QuotaExceeded> exceeded = spend(message.identity, cost);
  if (!exceeded) {
    const bool waits = queue_ && queue_->objects.contains(message.to);
    return waits ? push({std::move(message), {}}) : ports_.bus.send(std::move(message));
  }
  ports_.quotas->count_exceeded(exceeded->quota);
  ports_.rejections.warning(exceeded->error.message(), exceeded->error.message());
  if (!may_wait) return ports_.bus.refuse(message, exceeded->error);
  push({std::move(message), cost});
  wait(*exceeded);
}

void QuotaGate::push(Held held) {
  if (!queue_) queue_ = std::make_unique<Queue>();
  ++queue_->objects[held.message.to];
  queue_->bytes += held_bytes(held.message);
  queue_->messages.push_back(std::move(held));
  intake_.throttle(queue_->bytes > tuning::kQuotaHeldBytes);
}

QuotaGate::Held QuotaGate::pop() {
  Held held = queue_->messages.pop_front();
  if (--queue_->objects.at(held.message.to) == 0) queue_->objects.erase(held.message.to);
  queue_->bytes -= held_bytes(held.message);
  intake_.throttle(queue_->bytes > tuning::kQuotaHeldBytes);
  if (queue_->messages.empty()) queue_.reset();
  return held;
}

void QuotaGate::wait(const QuotaExceeded& exceeded) {
  queue_->timer = ports_.executor.after(
      std::clamp(exceeded.wait, tuning::kQuotaWaitLeast, tuning::kQuotaWaitMost),
      [this] { release_due(); });
  if (ports_.clock.now() < notify_from_) return;
  notify_from_ = ports_.clock.now() + tuning::kQuotaNoticePeriod;
  const Error& error = exceeded.error;
  notify_({error.code(), std::string(error.reason()), error.message() + ": changes are delayed"});
}

void QuotaGate::release_due() {
  while (queue_) {
    const Held& next = queue_->messages.front();
    if (const auto exceeded = spend(next.message.identity, next.cost)) return wait(*exceeded);
    ports_.bus.send(pop().message);
  }
}

void QuotaGate::flush() {
  connection_.reset();
  while (queue_) {
    Held held = pop();
    ports_.quotas->overdraw(held.message.identity, held.cost, ports_.clock.now());
    ports_.bus.send(std::move(held.message));
  }
}

std::vector<bus::Message> QuotaGate::abandon() {
  connection_.reset();
  std::vector<bus::Message> messages;
  while (queue_) messages.push_back(pop().message);
  return messages;
}

}  // namespace syncline::host
