#include "webhook/dispatcher.hpp"

#include <algorithm>
#include <utility>

namespace syncline::webhook {

void Dispatcher::configure(const std::vector<Receiver>& receivers, Outlet outlet) {
  std::vector<std::unique_ptr<Sender>> before = std::exchange(senders_, {});
  for (const Receiver& receiver : receivers) {
    const auto kept = std::ranges::find_if(
        before, [&](const auto& sender) { return sender && sender->receiver().id == receiver.id; });
    senders_.push_back(kept != before.end() ? std::move(*kept) : std::make_unique<Sender>(ports_));
    senders_.back()->configure(receiver, outlet);
  }
}

bool Dispatcher::record(const std::string& url, stored::EventKind kind, const std::string& author,
                        stored::EventOutbox& outbox) {
  bool changed = false;
  for (const auto& sender : senders_) {
    if (!sender->receiver().wants(url, kind)) continue;
    if (outbox.add(sender->receiver().id, kind, author, ports_.clock.wall_ms(), ports_.random))
      changed = true;
    sender->add(url, kind);
  }
  return changed;
}

bool Dispatcher::misses(const std::string& url, const stored::EventOutbox& outbox) const {
  return std::ranges::any_of(senders_, [&](const auto& sender) {
    return outbox.front(sender->receiver().id) != nullptr && !sender->knows(url);
  });
}

void Dispatcher::adopt(const std::string& url, const stored::EventOutbox& outbox) {
  for (const auto& sender : senders_)
    if (outbox.front(sender->receiver().id) != nullptr) sender->adopt(url);
}

void Dispatcher::pause(stored::ReceiverId receiver, Duration until) {
  for (const auto& sender : senders_)
    if (sender->receiver().id == receiver) sender->pause(until);
}

std::vector<Counters> Dispatcher::counters() const {
  std::vector<Counters> all;
  for (const auto& sender : senders_) all.push_back(sender->counters());
  return all;
}

}  // namespace syncline::webhook
