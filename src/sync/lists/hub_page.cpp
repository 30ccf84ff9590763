#include "sync/lists/hub_page.hpp"

#include <algorithm>
#include <utility>

#include "sync/lists/list_messages.hpp"
#include "sync/offline/row_fields.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {

bus::BucketSums sums_of(const EntryHashes& hashes) {
  const std::size_t buckets =
      std::min((hashes.size() + tuning::kEntriesPerBucket - 1) / tuning::kEntriesPerBucket,
               bus::kListBucketsMax);
  bus::BucketSums sums{Bytes(buckets * sizeof(bus::EntryHash))};
  for (const auto& [url, hash] : hashes) sums.add(hash);
  return sums;
}

std::vector<bus::EntryHash> hashes_in(const bus::ListChanged& change) {
  const Bytes bytes = bytes_in(change.summary, "hashes");
  if (bytes.size() != change.entries.size() * sizeof(bus::EntryHash)) return {};
  std::vector<bus::EntryHash> hashes(change.entries.size());
  for (std::size_t at = 0; at < hashes.size(); ++at)
    std::ranges::copy(ByteView(bytes).subspan(at * sizeof(bus::EntryHash), sizeof(bus::EntryHash)),
                      hashes[at].begin());
  return hashes;
}

std::vector<std::string> HubPage::apply(const bus::ListChanged& change, const EntryHashes& had) {
  std::vector<std::string> left = change.removed;
  if (is_whole(change)) {
    left.assign(members.begin(), members.end());
    members.clear();
  }
  if (const bus::BucketSums sums = sums_of(had);
      sums.size() > 0 && change.summary.find("buckets") != nullptr) {
    const Bytes replaced = bytes_in(change.summary, "buckets");
    for (const auto& [url, hash] : had)
      if (std::ranges::count(replaced, sums.bucket_of(hash)) == 0)
        members.insert(members.end(), url);
  }
  for (const std::string& url : change.removed) members.erase(url);
  for (const bus::Entry& entry : change.entries) members.insert(entry.url);
  more = change.more;
  total = total_in(change);
  is_following = true;
  std::erase_if(left, [this](const std::string& url) { return members.contains(url); });
  return left;
}

}  // namespace syncline::sync
