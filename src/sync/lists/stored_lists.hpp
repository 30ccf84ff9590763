// StoredLists: the last known pages of local-first lists. One table has a head for each list, by
// its query, and each list has a table with its entries.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sync/lists/hub_page.hpp"
#include "sync/offline/record_table.hpp"

namespace syncline::sync {

/// Identity. Thread: the executor.
class StoredLists {
 public:
  /// The entries of one list, in memory while some caller holds them.
  using Table = std::shared_ptr<RecordTable>;

  explicit StoredLists(const JournalPorts& ports)
      : ports_(ports), heads_(ports, "syncline:lists") {}

  /// Names the stored page of a list.
  static std::string key_of(const std::string& glob, const WatchListOptions& options);

  /// Errors: as RecordTable::read().
  void read(Finished done) { heads_.read(std::move(done)); }
  /// Calls back in a later turn with the table of a list, which it makes if there is none. The
  /// oldest list of that kind may have to go.
  void open(const std::string& key, bool keeps, std::function<void(Result<Table>)> done);
  /// Fills `page`, and returns when it was current. Returns nullopt if the hub has never sent it.
  std::optional<std::int64_t> restore(const std::string& key, const RecordTable& table,
                                      HubPage& page) const;
  /// Notes that `page` is current, and stores its entries at `urls`.
  void write(const std::string& key, RecordTable& table, const HubPage& page,
             const std::vector<std::string>& urls);
  /// Deletes a list unless it is open. Calls back when that is durable.
  void remove(const std::string& key, Finished done);

  /// Calls `visit` for each list, the latest first, and then `done`. With `only_kept`, it skips the
  /// others.
  void visit(bool only_kept, std::function<void(const RecordTable&)> visit, Finished done);

 private:
  struct Loading {
    Table table;
    std::vector<std::function<void(Result<Table>)>> waiting;
  };

  /// The latest first.
  std::vector<std::string> keys(std::optional<bool> keeps) const;
  void load(const std::string& key, std::function<void(Result<Table>)> done);
  void visit_rest(std::vector<std::string> left, std::function<void(const RecordTable&)> visit,
                  Finished done);
  void erase(const std::string& key);

  const JournalPorts ports_;
  RecordTable heads_;
  std::map<std::string, std::weak_ptr<RecordTable>> tables_;
  std::map<std::string, Loading> loading_;
  CallbackScope scope_;
};

}  // namespace syncline::sync
