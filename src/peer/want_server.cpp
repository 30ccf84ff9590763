#include "peer/want_server.hpp"

#include <utility>

namespace syncline::peer {
namespace {

/// Returns the predecessor of `entry` if that is held, and log gossip does not carry it.
const Entry* unlisted_predecessor(const Ledger& ledger, const Entry& entry) {
  const Data* const data = entry.as<Data>();
  if (data == nullptr || data->sequence - 1 <= ledger.length(data->log)) return nullptr;
  return ledger.find(data->parents.front());
}

}  // namespace

WantServer::WantServer(Objects& objects, Links& links) : objects_(objects), links_(links) {
  links.watch({.on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* want = std::get_if<Want>(&message)) enqueue(neighbour, *want);
                   },
               .on_drained = [this](const PublicKey& neighbour) { serve(neighbour); },
               .on_closed = [this](const PublicKey& neighbour) { queues_.erase(neighbour); }});
  // A reload cancels the wait for payloads.
  objects.observe([this](Object&, const Change& change) {
    if (change.reloaded && !queues_.empty())
      for (const PublicKey& neighbour : links_.neighbours()) serve(neighbour);
  });
}

void WantServer::enqueue(const PublicKey& neighbour, Want want) {
  Queue& queue = queues_[neighbour];
  if (!want.hashes.empty() && queue.hashes + want.hashes.size() <= tuning::kPendingHashesMax) {
    queue.hashes += want.hashes.size();
    queue.wants.push_back(std::move(want));
  }
  serve(neighbour);
}

void WantServer::serve(const PublicKey& neighbour) {
  const auto found = queues_.find(neighbour);
  if (found == queues_.end()) return;
  Queue& queue = found->second;
  while (!queue.wants.empty()) {
    if (links_.congested(neighbour)) return;
    Want& want = queue.wants.front();
    Object* const object = objects_.find(want.object);
    queue.hashes -= want.hashes.size();
    if (object == nullptr || !links_.offers(neighbour, *object)) want.hashes.clear();
    const bool waits = !want.hashes.empty() && !answer(neighbour, *object, want.hashes);
    queue.hashes += want.hashes.size();
    if (waits) return object->with_payloads([this, neighbour] { serve(neighbour); });
    if (want.hashes.empty()) queue.wants.pop_front();
  }
  queues_.erase(found);
}

bool WantServer::answer(const PublicKey& neighbour, Object& object, std::vector<Hash>& hashes) {
  std::vector<SharedBytes> entries;
  std::size_t bytes = 0;
  std::size_t left = hashes.size();
  for (; left > 0 && bytes < tuning::kAnswerBytes; --left) {
    const Entry* entry = object.find_sendable(hashes[left - 1]);
    for (std::size_t run = 0; entry != nullptr && run <= tuning::kPredecessorsMax; ++run) {
      if (!entry->has_payload()) return false;
      entries.push_back(entry->bytes);
      bytes += entry->size;
      entry =
          bytes < tuning::kAnswerBytes ? unlisted_predecessor(object.ledger(), *entry) : nullptr;
    }
  }
  hashes.resize(left);
  if (!entries.empty()) links_.send(neighbour, Entries{object.url(), pack_entries(entries)});
  return true;
}

}  // namespace syncline::peer
