#include "room/files/file_sweep.hpp"

#include <memory>

#include "bus/files.hpp"
#include "room/files/file_store.hpp"
#include "storage/attachment_keys.hpp"

namespace syncline::room {

void FileSweep::start() {
  if (ports_.replicator != nullptr) return;
  scope_.cancel();
  pause_.reset();
  objects_.clear();
  scan({});
}

void FileSweep::scan(const std::string& after) {
  const auto on_page = [this](const Result<std::vector<storage::ListEntry>>& page) {
    if (!page.ok()) return visit_next();
    for (const storage::ListEntry& entry : *page) {
      const auto record = FileRecord::decode(entry.head);
      if (!record.ok() || !*record) continue;
      FileKey key = FileKey::parse(entry.object);
      std::vector<std::string>& incomplete = objects_[{(*record)->url, key.incarnation}];
      if (!(*record)->complete) incomplete.push_back(std::move(key.file));
    }
    page->size() == kListEntries ? scan(page->back().object) : visit_next();
  };
  ports_.storage.list(std::string(storage::kFileRecordPrefix) + "**", after, kListEntries,
                      scope_.bind(on_page));
}

void FileSweep::visit_next() {
  if (objects_.empty()) {
    pause_ = ports_.executor.after(kFileSweepPause, [this] { start(); });
    return;
  }
  const auto on_head = [this](const Result<std::vector<storage::ListEntry>>& heads) {
    const auto object = objects_.extract(objects_.begin());
    if (heads.ok() && !heads->empty())
      if (const Result<Head> head = Head::decode(heads->front().head); head.ok())
        visit(object.key(), object.mapped(), *head);
    visit_next();
  };
  // A list reads heads alone, and a URL is a glob that matches itself.
  ports_.storage.list(objects_.begin()->first.url, {}, 1, scope_.bind(on_head));
}

void FileSweep::visit(const Origin& object, const std::vector<std::string>& incomplete,
                      const Head& head) const {
  if (head.deleted_ms || head.origin() != object)
    return FileStore(ports_.storage, object).erase_all();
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

}  // namespace syncline::room
