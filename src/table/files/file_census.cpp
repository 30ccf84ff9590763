#include "table/files/file_census.hpp"

#include "storage/attachment_keys.hpp"
#include "stored/files/file_store.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

void FileCensus::refresh(std::function<void()> done) {
  if (!waiting_.empty()) return waiting_.push_back(std::move(done));
  if (is_counting_ || ports_.clock.now() < due_) return done();
  is_counting_ = true;
  waiting_.push_back(std::move(done));
  timeout_ = ports_.executor.after(kCensusWait, [this] { answer(); });
  count({}, {}, {});
}

void FileCensus::count(const std::string& after, FileTotals sum, Duration pause) {
  const auto on_page = [this, sum,
                        pause](const Result<std::vector<storage::ListEntry>>& page) mutable {
    if (page.ok()) {
      for (const storage::ListEntry& entry : *page) {
        const auto record = stored::FileRecord::decode(entry.head);
        if (!record.ok() || !*record || !(*record)->complete) continue;
        ++sum.files;
        sum.bytes += (*record)->size;
      }
      if (page->size() == room::kListEntries)
        return count(page->back().object, sum, pause + kCensusPausePerPage);
      totals_ = sum;
    }
    is_counting_ = false;
    due_ = ports_.clock.now() + pause;
    timeout_.reset();
    answer();
  };
  ports_.storage.list(std::string(storage::kFileRecordPrefix) + "**", after, room::kListEntries,
                      scope_.bind(on_page));
}

void FileCensus::answer() {
  for (const auto& done : std::exchange(waiting_, {})) done();
}

}  // namespace syncline::table
