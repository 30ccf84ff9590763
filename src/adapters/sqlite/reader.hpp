// The reading thread of a SqliteStorage: loads and lists, on a connection of its own, so that a
// large object being loaded does not hold up acknowledgements.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <unordered_map>
#include <vector>

#include "adapters/sqlite/calls.hpp"
#include "adapters/sqlite/database.hpp"
#include "adapters/sqlite/fresh.hpp"
#include "adapters/sqlite/object_sizes.hpp"
#include "adapters/sqlite/query_rows.hpp"
#include "adapters/sqlite/rows.hpp"
#include "adapters/sqlite/writer.hpp"

namespace syncline::adapters {

/// Answers loads, each from one state of the database that is not older than the writes called
/// before it, and lists piece by piece while no load waits. Thread: its own; the constructor and
/// destructor run on the storage's executor.
class Reader {
 public:
  /// See SqliteStorage::Options.
  using CheckSnapshot = std::function<Result<void>(std::uint64_t bytes)>;

  /// `writer` repairs the file when a read meets a damaged page; it must outlive the reader.
  static Result<std::unique_ptr<Reader>> start(Database database, Fresh& fresh, Progress& progress,
                                               Writer& writer, CheckSnapshot check_snapshot);
  /// Ends the thread. What it has not answered stays so: the callbacks are gone.
  ~Reader();

  void push(ReadCall call) { calls_.push(std::move(call)); }

 private:
  struct Statements {
    Statement object, objects;
  };
  class Transaction;

  Reader(Database database, Fresh& fresh, Progress& progress, Writer& writer)
      : database_(std::move(database)), fresh_(fresh), progress_(progress), writer_(writer) {}

  Result<void> prepare();
  void run();
  void answer(const LoadCall& call);
  void answer(const SmallCall& call);
  void answer(const RowsCall& call);
  bool go_on(ListCall& list);

  /// Calls `read`, and once more after a repair if it meets a damaged page.
  template <typename Read>
  auto with_repair(Read read) -> decltype(read());
  Result<std::optional<storage::Stored>> load(const std::string& object);
  Result<storage::Stored> load_parts(ObjectKey object, const Fresh::Object& fresh);
  Result<storage::SmallPage> read_small(const SmallCall& call);
  /// Adds the object unless it is too large, and returns its bytes.
  Result<std::size_t> add_small(storage::SmallPage& page, ObjectKey object,
                                const Fresh::Object& fresh);
  Result<bool> look_on(ListCall& call);
  Result<bool> look_among(ListCall& call);
  /// Calls `visit(object, fresh)` for those of `urls` that exist, in one transaction.
  template <typename Urls, typename Visit>
  Result<void> look_up(const Urls& urls, Visit visit);
  Result<void> add_head(ListCall& call, ObjectKey object, std::int64_t fresh_head);
  /// Adds the file, the object and the remedy to an error of Rows.
  Error explained(std::string_view object, const Error& error) const;

  Database database_;
  Fresh& fresh_;
  Progress& progress_;
  Writer& writer_;
  CheckSnapshot check_snapshot_;
  Statements statements_;
  Rows rows_;
  ObjectSizes sizes_;
  QueryRowReader query_rows_{database_};
  CallQueue<ReadCall> calls_;
  std::thread thread_;
};

}  // namespace syncline::adapters
