#include "peer/gossip/inventory.hpp"

#include "ssb/clock_summary.hpp"
#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

/// The first 48 bits, which take the place of a log's length in the tree.
Sequence number_of(const Digest& digest) {
  Sequence number = 0;
  for (const std::uint8_t byte : ByteView(digest).first(6)) number = number << 8 | byte;
  return number;
}

}  // namespace

Have have_of(const Object& object, bool complete) {
  const Ledger& ledger = object.ledger();
  Have have{object.url(), complete};
  if (complete) have.controls.assign(ledger.controls().begin(), ledger.controls().end());
  for (const Hash& tip : ledger.tips()) {
    if (have.tips.size() == tuning::kTipsMax) break;
    have.tips.push_back(tip);
  }
  return have;
}

Inventory::Inventory(Context& context, Objects& objects, Links& links)
    : context_(context), objects_(objects), links_(links) {
  links.watch({.on_open = [this](const PublicKey& neighbour) { on_open(neighbour); },
               .on_message = [this](const PublicKey& neighbour,
                                    const Message& message) { on_message(neighbour, message); },
               .on_closed = [this](const PublicKey& neighbour) { rounds_.erase(neighbour); }});
}

void Inventory::on_open(const PublicKey& neighbour) {
  if (context_.self() < neighbour) compare(neighbour, nullptr);
}

void Inventory::on_message(const PublicKey& neighbour, const Message& message) {
  if (const auto* list = std::get_if<List>(&message)) {
    compare(neighbour, *list);
  } else if (const auto* buckets = std::get_if<Buckets>(&message)) {
    // Each round costs a pass over all objects. An honest peer sends at most two for each depth.
    if (++rounds_[neighbour] <= 2 * (ssb::tuning::kSummaryDepthMax + 1))
      compare(neighbour, &buckets->summary);
  }
}

Digest Inventory::digest_of(const Object& object) const {
  return ssb::to_array<sizeof(Digest)>(
      context_.crypto.blake2b(encode_message(have_of(object, true))));
}

List Inventory::list_for(const PublicKey& neighbour) const {
  List list;
  for (const auto& [id, object] : objects_.all())
    if (links_.offers(neighbour, *object) && list.objects.size() < tuning::kItemsMax)
      list.objects.push_back({id, digest_of(*object)});
  return list;
}

void Inventory::compare(const PublicKey& neighbour, const List& theirs) {
  std::map<ObjectId, Digest> digests;
  for (const List::Item& item : theirs.objects) digests.emplace(item.object, item.digest);
  for (const auto& [id, object] : objects_.all()) {
    if (!links_.offers(neighbour, *object)) continue;
    const auto found = digests.find(id);
    if (found == digests.end() || found->second != digest_of(*object))
      links_.send(neighbour, have_of(*object, true));
  }
}

void Inventory::compare(const PublicKey& neighbour, const ssb::Summary* theirs) {
  const List list = list_for(neighbour);
  std::vector<ssb::LogId> ids;
  ids.reserve(list.objects.size());
  std::vector<ssb::ClockSummary::Entry> entries;
  entries.reserve(list.objects.size());
  for (const List::Item& item : list.objects)
    entries.push_back({&ids.emplace_back(text_of(item.object)), number_of(item.digest)});
  const ssb::ClockSummary tree(context_.crypto, entries);
  if (theirs == nullptr) return links_.send(neighbour, Buckets{tree.opening()});
  const ssb::ClockSummary::Answer answer = tree.answer(*theirs);
  for (const ssb::LogId* id : answer.listed)
    links_.send(neighbour,
                have_of(*objects_.find(ssb::to_array<sizeof(ObjectId)>(view_of(*id))), true));
  for (const ssb::Summary& reply : answer.replies) links_.send(neighbour, Buckets{reply});
}

}  // namespace syncline::peer
