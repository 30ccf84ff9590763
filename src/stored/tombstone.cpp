#include "stored/tombstone.hpp"

#include "base/log.hpp"
#include "stored/files/file_store.hpp"
#include "stored/history/archive.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {

Head tombstone_of(Head head, const Writers& writers, const Deleter& by) {
  head.deleted_ms = by.now_ms;
  const auto bury = [&buried = head.buried](crdt::ClientId client, crdt::Clock clock) {
    if (buried.size() < kBuriedClients && client != kChildlessMark) buried.set(client, clock);
  };
  // The IDs of hot keys are consecutive, and come last.
  for (const auto& [client, clock] : writers.clocks.clocks())
    if (writers.clocks.get(client - 1) == 0) bury(client, clock);
  for (const crdt::ClientId client : writers.retired) bury(client, 1);
  for (const auto& [client, clock] : writers.clocks.clocks()) bury(client, clock);
  head.record_event(by.recorder, EventKind::kDeleted, by.identity);
  return head;
}

Head stripped(Head tombstone) {
  tombstone.schema = {};
  tombstone.min_app_version = 0;
  tombstone.offered.reset();
  tombstone.declined.clear();
  tombstone.kept.clear();
  tombstone.holders = {};
  if (!tombstone.is_childless) return tombstone;
  tombstone.owner.clear();
  tombstone.rules = access::Rules::closed();
  tombstone.invited = {};
  tombstone.kicked.clear();
  return tombstone;
}

void erase_content(storage::Storage& storage, const std::string& url, std::uint64_t seq,
                   int retries) {
  storage.fold(url, seq, {}, seq, [&storage, url, seq, retries](const Result<void>& done) {
    if (done.ok()) return storage.scrub(storage::Scrub::kContent);
    if (retries > 0 && done.error().code() == Code::kInternal)
      return erase_content(storage, url, seq, retries - 1);
    log::warning("room", url + ": cannot remove the content of the deleted object: " +
                             done.error().message());
  });
}

void erase_attachments(storage::Storage& storage, const Head& tombstone) {
  HistoryArchive::erase(storage, tombstone);
  if (tombstone.has_files) FileStore(storage, tombstone.origin()).erase_all();
}

void erase_restored(storage::Storage& storage, const Head& head) {
  if (head.restoring.empty()) return;
  erase_attachments(storage, {.url = head.url,
                              .incarnation = head.restoring,
                              .has_files = true,
                              .history = HistoryMark()});
}

}  // namespace syncline::stored
