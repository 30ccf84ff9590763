// Removes the tombstone of a deleted object, so that its URL is as one that was never used.
#include <algorithm>

#include "stored/read_head.hpp"
#include "table/tasks/task.hpp"

namespace syncline::table {
namespace {

class Purge final : public RequestTask {
 public:
  using RequestTask::RequestTask;

 private:
  /// The lock would close the room of an object that exists.
  Step start() override {
    return load_head(url(), [this](const stored::Head& head) {
      if (!head.deleted_ms) return report(false);
      return lock([this] { return load(url(), std::bind_front(&Purge::examine, this)); });
    });
  }

  Step examine(const storage::Stored& stored) {
    if (stored.head.empty()) return report(false);
    SYNCLINE_TRY_ASSIGN(head, stored::read_head(url(), stored.head));
    if (!head.deleted_ms || !head.restoring.empty()) return report(false);
    if (!head.outbox.empty()) return refuse(not_yet("a webhook has yet to hear of its deletion"));
    // A sweep finds the files of a deleted object only by its tombstone.
    return list_files(head, [this, head](const stored::FileStore::Records& files) {
      if (files.empty()) return list_history(head, std::bind_front(&Purge::erase, this));
      stored::erase_attachments(ports().storage, head);
      return refuse(not_yet("its files are being erased"));
    });
  }

  /// The tombstone goes last.
  Step erase(Keys history) {
    Records record{{.object = history.empty() ? url() : history.back().object,
                    .kind = storage::RecordKind::kErase}};
    if (history.empty())
      return append(std::move(record), [this] {
        ports().storage.scrub(storage::Scrub::kContent);
        return report(true);
      });
    history.pop_back();
    return append(std::move(record), [this, history] { return erase(history); });
  }

  Error not_yet(const std::string& why) const {
    return {Code::kUnavailable, "busy", url() + " cannot be purged yet, since " + why};
  }
  Step report(bool is_purged) { return finish(Value::object({{"purged", is_purged}})); }
};

}  // namespace

std::shared_ptr<Task> tombstone_purge(const TaskContext& context, const bus::Message& message) {
  return std::make_shared<Purge>(context, message);
}

}  // namespace syncline::table
