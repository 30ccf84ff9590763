#include "peer/gossip/want_server.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {
namespace {

/// Returns the predecessor of `entry` if that is held, and log gossip does not carry it.
const Entry* unlisted_predecessor(const Ledger& ledger, const Entry& entry) {
  const Data* const data = entry.as<Data>();
  if (data == nullptr || data->sequence == 1) return nullptr;
  if (data->sequence - 1 <= ledger.length(data->log) && !ledger.is_passed(*data)) return nullptr;
  return ledger.find(data->parents.front());
}

}  // namespace

void Answer::add(const Entry& entry) {
  for (const Entry* next = &entry; next != nullptr && added_.insert(next->hash).second;
       next = next->issuer() ? object_.find_sendable(next->issuer()->grant) : nullptr) {
    entries_.push_back(next->bytes);
    bytes_ += next->size;
  }
}

WantServer::WantServer(Objects& objects, Links& links) : objects_(objects), links_(links) {
  links.watch({.on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* want = std::get_if<Want>(&message)) enqueue(neighbour, *want);
                     if (const auto* want = std::get_if<WantParts>(&message))
                       enqueue(neighbour, *want);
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

void WantServer::enqueue(const PublicKey& neighbour, const WantParts& want) {
  std::deque<Transfer>& transfers = queues_[neighbour].transfers;
  std::erase_if(transfers, [&](const Transfer& earlier) { return earlier.want.hash == want.hash; });
  if (transfers.size() < tuning::kDownloadsMax) transfers.push_back({want});
  serve(neighbour);
}

void WantServer::serve(const PublicKey& neighbour) {
  const auto found = queues_.find(neighbour);
  if (found == queues_.end()) return;
  Queue& queue = found->second;
  while (!queue.wants.empty() || !queue.transfers.empty()) {
    if (links_.congested(neighbour)) return;
    if (Object* waiting =
            queue.wants.empty() ? serve_part(neighbour, queue) : serve_want(neighbour, queue))
      return waiting->with_payloads([this, neighbour] { serve(neighbour); });
  }
  queues_.erase(found);
}

Object* WantServer::serve_want(const PublicKey& neighbour, Queue& queue) {
  Want& want = queue.wants.front();
  Object* const object = objects_.find(want.object);
  queue.hashes -= want.hashes.size();
  if (object == nullptr || !links_.offers(neighbour, *object)) want.hashes.clear();
  const bool waits = !want.hashes.empty() && !answer(neighbour, *object, want.hashes);
  queue.hashes += want.hashes.size();
  if (want.hashes.empty()) queue.wants.pop_front();
  return waits ? object : nullptr;
}

Object* WantServer::serve_part(const PublicKey& neighbour, Queue& queue) {
  auto& [want, bytes] = queue.transfers.front();
  Object* const object = objects_.find(want.object);
  if (object == nullptr || !links_.offers(neighbour, *object)) {
    bytes = nullptr;
  } else if (const Entry* entry = object->find_sendable(want.hash); entry != nullptr && !bytes) {
    if (!entry->has_payload()) return object;
    bytes = entry->bytes;
  }
  const ByteView whole = bytes ? ByteView(*bytes) : ByteView();
  const ByteView rest = whole.subspan(std::min<std::uint64_t>(want.offset, whole.size()));
  const ByteView part = rest.first(std::min(rest.size(), tuning::kPartBytes));
  links_.send(neighbour, Part{want.hash, want.offset, {part.begin(), part.end()}});
  want.offset += part.size();
  if (part.size() == rest.size()) queue.transfers.pop_front();
  return nullptr;
}

bool WantServer::answer(const PublicKey& neighbour, Object& object, std::vector<Hash>& hashes) {
  const bool takes_parts = !links_.is_visit(neighbour);
  Answer whole(object);
  std::vector<Offer> offers;
  const auto is_full = [&] { return whole.bytes() >= tuning::kAnswerBytes; };
  std::size_t left = hashes.size();
  for (; left > 0 && !is_full(); --left) {
    const Entry* entry = object.find_sendable(hashes[left - 1]);
    for (std::size_t run = 0; entry != nullptr && run <= tuning::kPredecessorsMax; ++run) {
      if (takes_parts && entry->size > tuning::kWholeEntryBytesMax) {
        if (run == 0) offers.push_back({object.url(), entry->hash, entry->size});
        break;
      }
      if (!entry->has_payload()) return false;
      whole.add(*entry);
      entry = is_full() ? nullptr : unlisted_predecessor(object.ledger(), *entry);
    }
  }
  hashes.resize(left);
  if (!whole.entries().empty())
    links_.send(neighbour, Entries{object.url(), pack_entries(whole.entries())});
  for (const Offer& offer : offers) links_.send(neighbour, offer);
  return true;
}

}  // namespace syncline::peer
