#include "table/files/file_sweep.hpp"

#include <memory>

#include "bus/files.hpp"
#include "storage/attachment_keys.hpp"
#include "stored/files/file_store.hpp"
#include "stored/read_head.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

void FileSweep::start() {
  if (ports_.replicator != nullptr) return;
  scope_.cancel();
  pause_.reset();
  objects_.clear();
  recorded_.clear();
  orphans_.clear();
  scan({});
}

void FileSweep::scan(const std::string& after) {
  const auto on_page = [this](const Result<std::vector<storage::ListEntry>>& page) {
    if (!page.ok()) return visit_next();
    for (const storage::ListEntry& entry : *page) {
      (entry.head.empty() ? orphans_ : recorded_).insert(entry.object);
      const auto record = stored::FileRecord::decode(entry.head);
      if (!record.ok() || !*record) continue;
      stored::FileKey key = stored::FileKey::parse(entry.object);
      std::vector<std::string>& incomplete = objects_[{(*record)->url, key.incarnation}];
      if (!(*record)->complete) incomplete.push_back(std::move(key.file));
    }
    page->size() == room::kListEntries ? scan(page->back().object) : scan_parts({});
  };
  ports_.storage.list(std::string(storage::kFileRecordPrefix) + "**", after, room::kListEntries,
                      scope_.bind(on_page));
}

void FileSweep::scan_parts(const std::string& after) {
  const auto on_page = [this](const Result<std::vector<storage::ListEntry>>& page) {
    if (!page.ok()) return visit_next();
    for (const storage::ListEntry& entry : *page) {
      std::string key = stored::FileKey::parse(entry.object).record();
      if (stored::awaits_restored_record(entry.head, ports_.clock.wall_ms())) {
        orphans_.erase(key);
        recorded_.insert(std::move(key));
      } else if (!recorded_.contains(key)) {
        orphans_.insert(std::move(key));
      }
    }
    if (page->size() < room::kListEntries) return visit_next();
    // This sorts after the other parts of the same file.
    const std::string& last = page->back().object;
    scan_parts(last.substr(0, last.rfind('/')) + "/~");
  };
  ports_.storage.list(std::string(storage::kFilePartPrefix) + "**", after, room::kListEntries,
                      scope_.bind(on_page));
}

void FileSweep::erase_next_orphan() {
  if (orphans_.empty()) {
    recorded_.clear();
    pause_ = ports_.executor.after(kFileSweepPause, [this] { start(); });
    return;
  }
  const stored::FileKey key = stored::FileKey::parse(orphans_.extract(orphans_.begin()).value());
  stored::FileStore(ports_.storage, {"an unknown object", key.incarnation})
      .erase_if_orphaned(key.file, scope_.bind([this] { erase_next_orphan(); }));
}

void FileSweep::visit_next() {
  if (objects_.empty()) return erase_next_orphan();
  const auto on_head = [this](const Result<std::optional<stored::Head>>& head) {
    const auto object = objects_.extract(objects_.begin());
    if (head.ok() && *head) visit(object.key(), object.mapped(), **head);
    visit_next();
  };
  stored::read_head(ports_.storage, objects_.begin()->first.url, scope_.bind(on_head));
}

void FileSweep::visit(const stored::Origin& object, const std::vector<std::string>& incomplete,
                      const stored::Head& head) const {
  if (head.restoring == object.incarnation) return;
  if (head.deleted_ms || head.origin() != object)
    return stored::FileStore(ports_.storage, object).erase_all();
  // Only the room knows which uploads go on, and it aborts none of another session.
  access::Token admin;
  admin.grants.push_back({object.url, access::Role::kAdmin});
  for (const std::string& file : incomplete)
    ports_.bus.send(
        {.from = "sweep:",
         .to = object.url,
         .token = std::make_shared<const access::Token>(admin),
         .body =
             bus::File{.request = 1, .url = object.url, .op = bus::file_op::kAbort, .file = file}});
}

}  // namespace syncline::table
