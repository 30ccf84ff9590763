#include "host/quota_gate.hpp"

#include <algorithm>

#include "bus/codec.hpp"
#include "bus/files.hpp"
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

std::size_t part_bytes(const bus::Message& message) {
  const auto* const file = std::get_if<bus::File>(&message.body);
  return file != nullptr && file->bytes ? file->bytes->size() : 0;
}

/// Whether `request` is a file request with `op` that names the upload of `part`.
bool applies_to_part(const bus::Message& request, const char* op, const bus::Message& part) {
  const auto* const file = std::get_if<bus::File>(&request.body);
  return file != nullptr && file->op == op && request.to == part.to &&
         (file->file.empty() || file->file == std::get<bus::File>(part.body).file);
}

/// The content of a `begin` is there only to be paid for. FileRequests writes it afterwards.
bus::Message for_room(bus::Message part) {
  auto& file = std::get<bus::File>(part.body);
  if (file.op == bus::file_op::kBegin) file.bytes = nullptr;
  return part;
}

Duration quota_pause(const QuotaExceeded& exceeded) {
  return std::clamp(exceeded.wait, tuning::kQuotaWaitLeast, tuning::kQuotaWaitMost);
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
  } else if (std::holds_alternative<bus::Edit>(body) ||
             std::holds_alternative<bus::SetSchema>(body)) {
    cost[kUpdates] = 1;
    cost[kBytes] = bus::encode(body).size();
  } else if (const auto* history = std::get_if<bus::History>(&body)) {
    cost[kUpdates] = history->op == "revert" ? 1 : 0;
  }
  return cost;
}

std::optional<QuotaExceeded> QuotaGate::spend(const bus::Message& message, const Cost& cost) {
  if (cost == Cost{}) return std::nullopt;
  const Duration now = ports_.clock.now();
  // The bus checks a request.
  if (std::holds_alternative<bus::Update>(message.body))
    if (auto exceeded = ports_.quotas->check_tenant(message.identity, message.to, false, now))
      return exceeded;
  return ports_.quotas->spend(message.identity, cost, now);
}

std::optional<QuotaExceeded> QuotaGate::spend_upload(const bus::Message& part) {
  return ports_.quotas->spend_upload(part.identity, part.to, part_bytes(part), ports_.clock.now());
}

void QuotaGate::send(bus::Message message) {
  if (goes_with_parts(message)) return send_part(std::move(message));
  drop_aborted_parts(message);
  const Quotas* const quotas = ports_.quotas;
  const bool limited =
      queue_ || (quotas != nullptr && (quotas->enabled() || quotas->limits_tenants()));
  if (!limited || may_overtake(message.body)) return ports_.bus.send(std::move(message));
  const Cost cost = cost_of(message.body);
  message.unpaid_bytes = cost[kBytes];
  // Updates are delayed. Requests are rejected.
  const bool may_wait = std::holds_alternative<bus::Update>(message.body);
  if (may_wait && queue_ && (cost != Cost{} || queue_->objects.contains(message.to)))
    return push({std::move(message), cost});

  const std::optional<QuotaExceeded> exceeded = spend(message, cost);
  if (!exceeded) {
    const bool waits = queue_ && queue_->objects.contains(message.to);
    return waits ? push({std::move(message), {}}) : ports_.bus.send(std::move(message));
  }
  count(*exceeded);
  if (!may_wait) return ports_.bus.refuse(message, exceeded->error);
  push({std::move(message), cost});
  wait(*exceeded);
}

void QuotaGate::push(Held held) {
  if (!queue_) queue_ = std::make_unique<Queue>();
  ++queue_->objects[held.message.to];
  queue_->bytes += held_bytes(held.message);
  queue_->messages.push_back(std::move(held));
  throttle();
}

QuotaGate::Held QuotaGate::pop() {
  Held held = queue_->messages.pop_front();
  if (--queue_->objects.at(held.message.to) == 0) queue_->objects.erase(held.message.to);
  queue_->bytes -= held_bytes(held.message);
  throttle();
  if (queue_->messages.empty()) queue_.reset();
  return held;
}

void QuotaGate::throttle() {
  intake_.throttle((queue_ && queue_->bytes > tuning::kQuotaHeldBytes) ||
                   (parts_ && parts_->bytes > tuning::kHeldFileBytes));
}

void QuotaGate::count(const QuotaExceeded& exceeded) {
  ports_.quotas->count_exceeded(exceeded.quota);
  ports_.rejections.warning(exceeded.error.message(), exceeded.error.message());
}

void QuotaGate::notify(const Error& error, const char* consequence) {
  if (ports_.clock.now() < notify_from_) return;
  notify_from_ = ports_.clock.now() + tuning::kQuotaNoticePeriod;
  notify_({error.code(), std::string(error.reason()), error.message() + ": " + consequence});
}

void QuotaGate::wait(const QuotaExceeded& exceeded) {
  queue_->timer = ports_.executor.after(quota_pause(exceeded), [this] { release_due(); });
  notify(exceeded.error, "changes are delayed");
}

void QuotaGate::release_due() {
  while (queue_) {
    const Held& next = queue_->messages.front();
    if (const auto exceeded = spend(next.message, next.cost)) return wait(*exceeded);
    ports_.bus.send(pop().message);
  }
}

void QuotaGate::flush() {
  connection_.reset();
  while (queue_) {
    Held held = pop();
    const auto [identity, url] = std::pair(held.message.identity, held.message.to);
    ports_.quotas->overdraw(identity, held.cost, ports_.clock.now());
    ports_.bus.send(std::move(held.message));
    ports_.quotas->note_tenant_overdraft(identity, url);
  }
}

std::vector<bus::Message> QuotaGate::abandon() {
  connection_.reset();
  parts_.reset();
  std::vector<bus::Message> messages;
  while (queue_) messages.push_back(pop().message);
  return messages;
}

// ---- the parts of uploads ----

bool QuotaGate::goes_with_parts(const bus::Message& message) const {
  if (part_bytes(message) > 0) return true;
  return parts_ && std::ranges::any_of(parts_->messages, [&](const bus::Message& part) {
           return applies_to_part(message, bus::file_op::kFinish, part);
         });
}

void QuotaGate::send_part(bus::Message message) {
  if (ports_.quotas == nullptr) return ports_.bus.send(for_room(std::move(message)));
  message.unpaid_bytes = part_bytes(message);
  if (!parts_) {
    const auto exceeded = spend_upload(message);
    if (!exceeded) return ports_.bus.send(for_room(std::move(message)));
    count(*exceeded);
    notify(exceeded->error, "uploads are delayed");
    parts_ = std::make_unique<Parts>();
    parts_->timer = ports_.executor.after(quota_pause(*exceeded), [this] { release_parts(); });
  }
  parts_->bytes += held_bytes(message);
  parts_->messages.push_back(std::move(message));
  throttle();
}

void QuotaGate::release_parts() {
  while (parts_ && !parts_->messages.empty()) {
    bus::Message& next = parts_->messages.front();
    if (const auto exceeded = spend_upload(next)) {
      parts_->timer = ports_.executor.after(quota_pause(*exceeded), [this] { release_parts(); });
      return notify(exceeded->error, "uploads are delayed");
    }
    bus::Message due = std::move(next);
    parts_->messages.pop_front();
    parts_->bytes -= held_bytes(due);
    ports_.bus.send(for_room(std::move(due)));
    throttle();
  }
  parts_.reset();
}

void QuotaGate::drop_aborted_parts(const bus::Message& message) {
  if (!parts_) return;
  std::list<bus::Message> aborted;
  for (auto next = parts_->messages.begin(); next != parts_->messages.end();) {
    const auto part = next++;
    if (!applies_to_part(message, bus::file_op::kAbort, *part)) continue;
    parts_->bytes -= held_bytes(*part);
    aborted.splice(aborted.end(), parts_->messages, part);
  }
  for (const bus::Message& part : aborted)
    ports_.bus.refuse(part, {Code::kUnavailable, "upload_interrupted",
                             "the upload to " + part.to + " was aborted"});
  throttle();
}

}  // namespace syncline::host
