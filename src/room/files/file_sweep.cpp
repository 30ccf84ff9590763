#include "room/files/file_sweep.hpp"

#include <memory>
#include <vector>

#include "bus/files.hpp"
#include "room/files/file_store.hpp"
#include "storage/attachment_keys.hpp"

namespace syncline::room {

void FileSweep::start() {
  if (ports_.replicator != nullptr) return;
  scope_.cancel();
  objects_.clear();
  scan({});
}

void FileSweep::scan(const std::string& after) {
  ports_.storage.list(std::string(storage::kFileRecordPrefix) + "**", after, kListEntries,
                      scope_.bind([this](const Result<std::vector<storage::ListEntry>>& page) {
                        if (!page.ok()) return;
                        for (const storage::ListEntry& key : *page) {
                          const auto record = FileRecord::decode(key.head);
                          if (!record.ok() || !*record) continue;
                          objects_[{(*record)->url, FileKey::parse(key.object).incarnation}] |=
                              !(*record)->complete;
                        }
                        page->size() == kListEntries ? scan(page->back().object) : visit_next();
                      }));
}

void FileSweep::visit_next() {
  if (objects_.empty()) return;
  // A list reads heads alone, and a URL is a glob that matches itself.
  ports_.storage.list(objects_.begin()->first.url, {}, 1,
                      scope_.bind([this](const Result<std::vector<storage::ListEntry>>& heads) {
                        const auto object = objects_.extract(objects_.begin());
                        if (heads.ok() && !heads->empty())
                          if (const Result<Head> head = Head::decode(heads->front().head);
                              head.ok())
                            visit(object.key(), object.mapped(), *head);
                        visit_next();
                      }));
}

void FileSweep::visit(const Origin& object, bool has_incomplete, const Head& head) const {
  if (head.deleted_ms || head.origin() != object)
    return FileStore(ports_.storage, object).erase_all();
  if (!has_incomplete) return;
  // Only the room knows which uploads go on. It erases the others when it loads the records.
  ports_.bus.send(
      {.from = "sweep:",
       .to = object.url,
       .token = std::make_shared<const access::Token>(
           access::Token{{{object.url, access::Role::kAdmin}}, {}, {}}),
       .body = bus::File{.request = 1, .url = object.url, .op = bus::file_op::kDescribe}});
}

}  // namespace syncline::room
