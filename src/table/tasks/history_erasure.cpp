// Compacts an object, and erases its log and all its versions in the same append.
#include <algorithm>
#include <iterator>

#include "room/gate.hpp"
#include "stored/history/archive.hpp"
#include "stored/read_head.hpp"
#include "table/tasks/rewrite.hpp"
#include "table/tasks/task.hpp"

namespace syncline::table {
namespace {

class HistoryErasure final : public RequestTask {
 public:
  HistoryErasure(const TaskContext& context, const bus::Message& message, stored::Origin object)
      : RequestTask(context, message), object_(std::move(object)) {}

 private:
  Step start() override {
    return lock(
        [this] { return load(url(), [this](auto stored) { return rewrite(std::move(stored)); }); });
  }

  Step rewrite(storage::Stored stored) {
    if (stored.head.empty()) return room::missing(url());
    SYNCLINE_TRY_ASSIGN(head, stored::read_head(url(), stored.head));
    if (head.deleted_ms || head.origin() != object_)
      return Error(Code::kGone, url() + " was deleted");
    const RewriteOptions options{message().identity, ports().clock.wall_ms(), ports().object_bytes,
                                 ports().memory};
    return compute<Rewritten>(
        [stored = std::move(stored), options](Random& random) {
          return without_history(stored, options, random);
        },
        [this](Rewritten rewritten) {
          result_ = std::move(rewritten);
          return list_history(result_.head, [this](const Keys& parts) { return store(parts); });
        });
  }

  Step store(const Keys& parts) {
    Records records = stored::erasing_records(parts);
    if (result_.head.history)
      std::ranges::move(stored::HistoryPart().records(
                            stored::history_key(object_.incarnation, stored::kIndexSlot)),
                        std::back_inserter(records));
    records.push_back({.object = url(), .kind = storage::RecordKind::kReset});
    std::ranges::move(result_.records, std::back_inserter(records));
    records.push_back(head_record(result_.head, result_.head.base_seq + 1));
    return append(std::move(records), [this] {
      ++ports().counters.compactions;
      ports().storage.scrub(storage::Scrub::kContent);
      return finish(Value::object(
          {{"bytes_before", result_.bytes_before}, {"bytes_after", result_.bytes_after}}));
    });
  }

  const stored::Origin object_;
  Rewritten result_;
};

}  // namespace

std::shared_ptr<Task> history_erasure(const TaskContext& context, const bus::Message& message,
                                      stored::Origin object) {
  return std::make_shared<HistoryErasure>(context, message, std::move(object));
}

}  // namespace syncline::table
