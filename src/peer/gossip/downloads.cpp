#include "peer/gossip/downloads.hpp"

#include <utility>

#include "base/log.hpp"

namespace syncline::peer {

Downloads::Downloads(Context& context, Objects& objects, Links& links, OnEntry on_entry)
    : context_(context), objects_(objects), links_(links), on_entry_(std::move(on_entry)) {
  links.watch({.on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* offer = std::get_if<Offer>(&message))
                       receive(neighbour, *offer);
                     if (const auto* part = std::get_if<Part>(&message)) receive(neighbour, *part);
                   },
               .on_closed = [this](const PublicKey& neighbour) { on_closed(neighbour); }});
  // The entry may come through a pub or inside a checkpoint instead.
  objects.observe([this](Object&, const Change&) {
    std::erase_if(downloads_, [this](const auto& download) {
      return !download.second.source && !is_needed(download.second.url, download.first);
    });
  });
}

bool Downloads::is_needed(const std::string& url, const Hash& hash) const {
  const Object* const object = objects_.find(url);
  if (object == nullptr) return objects_.accepts(url);
  return objects_.accepts(url) && !object->membership().deleted() && object->ledger().lacks(hash);
}

void Downloads::receive(const PublicKey& neighbour, const Offer& offer) {
  if (offer.size == 0 || offer.size > tuning::kEntryBytesMax)
    return objects_.report(offer.url, neighbour, {Code::kTooLarge, "an offer has an invalid size"});
  if (!is_needed(offer.url, offer.hash) || !objects_.has_room(offer.url, offer.size, neighbour))
    return;
  if (downloads_.size() >= tuning::kDownloadsMax && !downloads_.contains(offer.hash)) return;
  Download& download = downloads_[offer.hash];
  const Duration now = context_.clock.now();
  // A neighbour sends one entry at a time, so waiting for it says nothing.
  if (download.source == neighbour ||
      (download.source && now - download.progressed_at < tuning::kPartTimeout))
    return;
  if (download.url != offer.url || download.size != offer.size)
    download = {offer.url, static_cast<std::size_t>(offer.size)};
  download.source = neighbour;
  download.requested = false;
  download.progressed_at = download.logged_at = now;
  start_waiting();
}

void Downloads::start_waiting() {
  std::size_t reserved = 0;
  for (const auto& [hash, download] : downloads_)
    if (download.requested) reserved += download.size;
  for (auto& [hash, download] : downloads_) {
    if (!download.source || download.requested ||
        reserved + download.size > tuning::kDownloadBytesMax)
      continue;
    reserved += download.size;
    download.requested = true;
    links_.send(*download.source, WantParts{object_id(context_.crypto, download.url), hash,
                                            download.received.size()});
  }
  // Interrupted downloads get the memory that is left.
  std::erase_if(downloads_, [&](const auto& entry) {
    const Download& download = entry.second;
    if (download.source) return false;
    reserved += download.received.size();
    return download.received.empty() || reserved > tuning::kDownloadBytesMax;
  });
}

void Downloads::receive(const PublicKey& neighbour, const Part& part) {
  const auto found = downloads_.find(part.hash);
  if (found == downloads_.end()) return;
  Download& download = found->second;
  if (download.source != neighbour || part.offset != download.received.size()) return;
  if (part.bytes.empty()) {
    downloads_.erase(found);
    return start_waiting();
  }
  download.received.insert(download.received.end(), part.bytes.begin(), part.bytes.end());
  if (download.received.size() >= download.size) return finish(neighbour, part.hash);
  download.progressed_at = context_.clock.now();
  if (download.progressed_at - download.logged_at < tuning::kProgressPeriod) return;
  download.logged_at = download.progressed_at;
  log::info("peer", download.url + ": downloaded " + std::to_string(download.received.size()) +
                        " of " + std::to_string(download.size) + " bytes");
}

void Downloads::finish(const PublicKey& neighbour, const Hash& hash) {
  const Download download = std::move(downloads_.extract(hash).mapped());
  start_waiting();
  Result<Entry> entry = decode_entry(context_.crypto, download.received);
  if (!entry.ok()) return objects_.report(download.url, neighbour, entry.error());
  on_entry_(neighbour, download.url, std::move(*entry));
}

void Downloads::on_closed(const PublicKey& neighbour) {
  std::map<ObjectId, const Object*> interrupted;
  for (auto& [hash, download] : downloads_) {
    if (download.source != neighbour) continue;
    download.source.reset();
    download.requested = false;
    if (const Object* object = objects_.find(download.url)) interrupted[object->id()] = object;
  }
  start_waiting();
  for (const auto& [id, object] : interrupted)
    for (const PublicKey& other : links_.neighbours())
      if (links_.may_hold(other, *object)) links_.send(other, Ask{id});
}

}  // namespace syncline::peer
