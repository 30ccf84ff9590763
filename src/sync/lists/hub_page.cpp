#include "sync/lists/hub_page.hpp"

#include <algorithm>
#include <utility>

#include "sync/lists/list_messages.hpp"
#include "sync/offline/row_fields.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {

bus::BucketSums HubPage::sums_of(const Rows& rows) {
  const std::size_t buckets =
      std::min((rows.size() + tuning::kEntriesPerBucket - 1) / tuning::kEntriesPerBucket,
               bus::kListBucketsMax);
  bus::BucketSums sums{Bytes(buckets * sizeof(bus::EntryHash))};
  for (const auto& [url, row] : rows) {
    if (!row->hash) return {};
    sums.add(*row->hash);
  }
  return sums;
}

std::vector<std::string> HubPage::apply(const bus::ListChanged& change, const Rows& had) {
  const Rows before = is_whole(change) ? std::exchange(rows, {}) : Rows();
  if (const bus::BucketSums sums = sums_of(had);
      sums.size() > 0 && change.summary.find("buckets") != nullptr) {
    const Bytes replaced = bytes_in(change.summary, "buckets");
    for (const auto& [url, row] : had)
      if (std::ranges::count(replaced, sums.bucket_of(*row->hash)) == 0) rows.emplace(url, row);
  }
  std::vector<std::string> urls = change.removed;
  for (const std::string& url : change.removed) rows.erase(url);
  const Bytes hashes = bytes_in(change.summary, "hashes");
  const bool has_hashes = hashes.size() == change.entries.size() * sizeof(bus::EntryHash);
  for (std::size_t at = 0; at < change.entries.size(); ++at) {
    Row row{entry_from(change.entries[at]), std::nullopt};
    if (has_hashes)
      std::ranges::copy(
          ByteView(hashes).subspan(at * sizeof(bus::EntryHash), sizeof(bus::EntryHash)),
          row.hash.emplace().begin());
    urls.push_back(row.entry.url);
    rows[urls.back()] = std::make_shared<const Row>(std::move(row));
  }
  for (const auto& [url, row] : before)
    if (!rows.contains(url)) urls.push_back(url);
  more = change.more;
  total = total_in(change);
  return urls;
}

const ListEntry* HubPage::find(const std::string& url) const {
  const auto found = rows.find(url);
  return found == rows.end() ? nullptr : &found->second->entry;
}

}  // namespace syncline::sync
