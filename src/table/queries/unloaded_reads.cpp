#include "table/queries/unloaded_reads.hpp"

#include <utility>

#include "bus/address.hpp"
#include "room/lists/stored_row.hpp"
#include "table/internal.hpp"

namespace syncline::table {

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
  std::vector<std::string> urls;
  for (const UnloadedBatch::Object& object : batch->objects)
    if (may_read_(object.url, object.takes_loaded)) urls.push_back(object.url);
  const auto answer = [this, batch](Result<storage::SmallPage> page) {
    // After an error, the rooms report it.
    if (page.ok()) take(*batch, *std::move(page));
    send_internal(ports_.bus, bus::Address(bus::kLists), ReadUnloaded{batch});
  };
  if (urls.empty()) return answer(storage::SmallPage());
  ports_.storage.row_store()->read_small(std::move(urls), scope_.bind(answer));
}

void UnloadedReader::take(UnloadedBatch& batch, storage::SmallPage page) const {
  storage::SmallPage rows{.objects = {}, .as_of = page.as_of};
  auto next = batch.objects.begin();
  for (storage::SmallObject& found : page.objects) {
    while (next->url != found.url) ++next;
    UnloadedBatch::Object& object = *next++;
    if (room::hash_of_head(found.stored.head) != object.head_hash) continue;
    auto read = room::read_unloaded(found.stored, *batch.query, ports_.random, ports_.memory);
    if (!read) continue;
    object.row = std::move(read->row);
    if (object.needs_row)
      rows.objects.push_back({std::move(found.url), {}, std::move(read->stored_row), found.id});
  }
  if (!rows.objects.empty()) ports_.storage.row_store()->store_rows(std::move(rows));
}

}  // namespace syncline::table
