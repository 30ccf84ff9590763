// Adds up what an object, its history and its files take in the storage.
#include "stored/history/archive.hpp"
#include "table/tasks/task.hpp"

namespace syncline::table {
namespace {

class UsageReport final : public RequestTask {
 public:
  UsageReport(const TaskContext& context, const bus::Message& message,
              const stored::ObjectState& state)
      : RequestTask(context, message),
        head_(state.head),
        changed_ms_(state.changed_ms),
        stored_bytes_(
            state.stored ? head_.encode().size() + state.snapshot_bytes + state.unfolded_bytes : 0),
        history_bytes_(state.recent ? state.recent->bytes().size() : 0) {}

 private:
  Step start() override {
    if (head_.history) unread_.push_back(stored::kIndexSlot);
    return measure_history();
  }

  Step measure_history() {
    if (unread_.empty())
      return list_files(head_, [this](const auto& files) { return report(files); });
    const std::string key = stored::history_key(head_.origin().incarnation, unread_.back());
    unread_.pop_back();
    return load(key, [this](storage::Stored stored) -> Step {
      SYNCLINE_TRY_ASSIGN(part, stored::HistoryPart::decode(std::move(stored)));
      if (!part) return measure_history();
      history_bytes_ += part->content.size();
      for (const auto& [slot, bytes] : part->index.sizes) history_bytes_ += bytes;
      for (const stored::HistorySlot slot : part->index.slots())
        if (slot != stored::kIndexSlot && !part->index.sizes.contains(slot))
          unread_.push_back(slot);
      return measure_history();
    });
  }

  Step report(const stored::FileStore::Records& files) {
    std::uint64_t file_bytes = 0;
    for (const auto& [id, file] : files) file_bytes += file.complete ? file.size : 0;
    return finish(Value::object({{"stored_bytes", stored_bytes_},
                                 {"history_bytes", history_bytes_},
                                 {"file_bytes", file_bytes},
                                 {"changed_ms", changed_ms_ > 0 ? Value(changed_ms_) : Value()}}));
  }

  const stored::Head head_;
  const std::int64_t changed_ms_;
  const std::uint64_t stored_bytes_;
  std::uint64_t history_bytes_;
  /// The index, and then the parts whose sizes it lacks.
  std::vector<stored::HistorySlot> unread_;
};

}  // namespace

std::shared_ptr<Task> usage_report(const TaskContext& context, const bus::Message& message,
                                   const stored::ObjectState& state) {
  return std::make_shared<UsageReport>(context, message, state);
}

}  // namespace syncline::table
