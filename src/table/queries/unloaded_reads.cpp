#include "table/queries/unloaded_reads.hpp"

#include <numeric>
#include <utility>

#include "bus/address.hpp"
#include "room/lists/stored_row.hpp"
#include "table/internal.hpp"

namespace syncline::table {

std::size_t hash_of_head(ByteView head) { return std::hash<std::string_view>()(text_of(head)); }

bool UnloadedReads::is_possible() const {
  return ports_.storage.row_store() != nullptr && ports_.replicator == nullptr &&
         ports_.bus.gateway() == nullptr;
}

void UnloadedReads::read(std::size_t shard, UnloadedBatch batch, Done done) {
  waiting_.emplace(batch.number = ++last_number_, std::move(done));
  send_internal(ports_.bus, table_address(shard),
                ReadUnloaded{std::make_shared<UnloadedBatch>(std::move(batch))});
}

void UnloadedReads::receive(const std::shared_ptr<UnloadedBatch>& batch) {
  if (auto waiting = waiting_.extract(batch->number))
    ports_.executor.post([done = std::move(waiting.mapped()), batch] { done(*batch); });
}

void UnloadedReader::read(const std::shared_ptr<UnloadedBatch>& batch) {
  std::vector<std::size_t> all(batch->objects.size());
  std::iota(all.begin(), all.end(), std::size_t{0});
  read(batch, std::move(all), true);
}

void UnloadedReader::read(const std::shared_ptr<UnloadedBatch>& batch,
                          std::vector<std::size_t> wanted, bool takes_rows) {
  std::erase_if(wanted, [&](std::size_t at) { return is_open_(batch->objects[at].url); });
  if (wanted.empty())
    return send_internal(ports_.bus, bus::Address(bus::kLists), ReadUnloaded{batch});
  std::vector<std::string> urls;
  urls.reserve(wanted.size());
  for (const std::size_t at : wanted) urls.push_back(batch->objects[at].url);
  ports_.storage.row_store()->read_small(
      std::move(urls), takes_rows,
      scope_.bind([this, batch, wanted = std::move(wanted)](Result<storage::SmallPage> page) {
        // After an error, the rooms report it.
        read(batch, page.ok() ? take(*batch, wanted, *std::move(page)) : std::vector<std::size_t>(),
             false);
      }));
}

std::vector<std::size_t> UnloadedReader::take(UnloadedBatch& batch,
                                              const std::vector<std::size_t>& wanted,
                                              storage::SmallPage page) const {
  std::vector<std::size_t> left;
  storage::SmallPage rows{.objects = {}, .as_of = page.as_of};
  auto at = wanted.begin();
  for (storage::SmallObject& found : page.objects) {
    while (batch.objects[*at].url != found.url) ++at;
    const std::size_t index = *at++;
    UnloadedBatch::Object& object = batch.objects[index];
    if (hash_of_head(found.stored.head) != object.head_hash) continue;
    if (!found.row.empty()) {
      object.row = room::read_stored_row(found.row, *batch.query);
      object.is_from_stored_row = object.row.has_value();
      if (!object.row) left.push_back(index);
    } else if (auto read =
                   room::read_unloaded(found.stored, *batch.query, ports_.random, ports_.memory)) {
      object.row = std::move(read->row);
      rows.objects.push_back({std::move(found.url), std::move(read->stored_row), {}, found.id});
    }
  }
  if (!rows.objects.empty()) ports_.storage.row_store()->store_rows(std::move(rows));
  return left;
}

}  // namespace syncline::table
