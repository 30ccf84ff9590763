// The cost of strict lists for transactions that succeed.
#include <syncline/syncline.hpp>

#include "jobs.hpp"

namespace bench {
namespace {

using syncline::DataObject;
using syncline::Value;

constexpr int kWritesInAll = 6000;
constexpr int kRun = 20;

struct Load {
  /// Makes the write `number`, in an object with `records`.
  void (*write)(const DataObject& board, int number, int records);
  int writes;
  int records;
};

Value record(int number) { return {{"id", "r" + std::to_string(number)}, {"count", 0}}; }

/// Takes turns at overwriting a field, typing, inserting a record and removing an older one.
void mixed(const DataObject& board, int number, int records) {
  switch (number % 4) {
    case 0:
      board["rows"][static_cast<std::size_t>(number % records)]["count"] = number + 1;
      return;
    case 1:
      return board["notes"].text().insert(0, "x");
    case 2:
      return board["rows"].push_back(record(records + number));
    default:
      return board["rows"].erase(0);
  }
}

/// Appends strings to a list, and then removes them at once. Strict lists must remember each, since
/// a removal and an insertion may be a move.
void log_lines(const DataObject& board, int number, int /*records*/) {
  if (number % (kRun + 1) == kRun) return board["log"].erase(0, kRun);
  board["log"].push_back("line " + std::to_string(number));
}

/// In poll mode, the host does none of its work during the measurement.
double transaction_ns(Load load, syncline::SyncerOptions options) {
  options.identity = "hyperty://example.org/ann";
  options.poll = true;
  Value::Array rows;
  for (int number = 0; number < load.records; ++number) rows.push_back(record(number));
  syncline::Syncer syncer(std::move(options));
  const DataObject board =
      syncer.create("comm://example.org/board", {{"rows", rows}, {"notes", ""}}).get();
  const double ns = cpu_ns([&] {
    for (int number = 0; number < kWritesInAll;)
      board.transact([&] {
        for (int i = 0; i < load.writes; ++i) load.write(board, number++, load.records);
      });
  });
  return ns * load.writes / kWritesInAll;
}

Job strict_lists_job(const std::string& kind, Load load) {
  return {"a transaction with strict lists, against one without: " + std::to_string(load.writes) +
              " of " + kind,
          2, [load] { return transaction_ns(load, {}); },
          [load] { return transaction_ns(load, {.strict_lists = false}); }};
}

}  // namespace

std::vector<Job> transaction_jobs() {
  std::vector<Job> jobs;
  for (const auto& [kind, write] :
       {std::pair("the mixed writes", &mixed), std::pair("the writes of strings", &log_lines)})
    for (const int writes : {1, 1000})
      jobs.push_back(strict_lists_job(kind, {write, writes, 20'000}));
  return jobs;
}

}  // namespace bench
