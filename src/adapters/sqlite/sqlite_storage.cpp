#include "adapters/sqlite/sqlite_storage.hpp"

#include <filesystem>
#include <system_error>
#include <utility>

#include "adapters/sqlite/calls.hpp"
#include "adapters/sqlite/file_lock.hpp"
#include "adapters/sqlite/files.hpp"
#include "adapters/sqlite/reader.hpp"
#include "adapters/sqlite/repair.hpp"
#include "adapters/sqlite/schema.hpp"
#include "adapters/sqlite/tuning.hpp"
#include "adapters/sqlite/writer.hpp"
#include "storage/contents.hpp"

namespace syncline::adapters {

using storage::ListEntry;
using storage::Record;
using storage::Stored;
using storage::Ticket;

/// Everything behind the port. The order of the members is that of their construction: the lock is
/// given back last, and the reader ends before the writer, whose connection then closes last and
/// copies the write-ahead log back.
struct SqliteStorage::Threads {
  FileLock lock;
  std::shared_ptr<Callbacks> callbacks = std::make_shared<Callbacks>();
  Fresh fresh;
  Progress progress;
  std::unique_ptr<Writer> writer;
  std::unique_ptr<Reader> reader;
  std::uint64_t writes = 0;  ///< appends and folds called so far
  std::uint64_t calls = 0;   ///< calls so far that wait by number

  std::filesystem::path folder;

  explicit Threads(FileLock file_lock) : lock(std::move(file_lock)) {}
};

Result<std::unique_ptr<SqliteStorage>> SqliteStorage::open_file(const std::string& path,
                                                                Executor& executor,
                                                                const Options& options) {
  // One lock for one file, whatever it is called here.
  const std::string file = followed(path).string();
  SYNCLINE_TRY_ASSIGN(lock, FileLock::acquire(file + ".lock"));
  auto threads = std::make_unique<Threads>(std::move(lock));
  threads->folder = folder_of(file);
  make_private(file);
  SYNCLINE_TRY(threads->lock.extend_to(file));
  sync_directory(threads->folder);
  const SchemaOptions schema{.vfs = options.vfs,
                             .pages_max = options.pages_max,
                             .value_bytes_max = options.value_bytes_max};
  const Reporter reporter(executor, threads->callbacks);
  const auto start_writer = [&]() -> Result<std::unique_ptr<Writer>> {
    SYNCLINE_TRY_ASSIGN(database, open_for_writing(file, schema));
    return Writer::start(std::move(database), threads->fresh, threads->progress, reporter,
                         options.repairs);
  };
  Result<std::unique_ptr<Writer>> writer = start_writer();
  if (!writer.ok() && is_corruption(writer.error())) {
    SYNCLINE_TRY_ASSIGN(database, open_for_repair(file, schema));
    if (!options.repairs) return port_error(writer.error());
    SYNCLINE_TRY_ASSIGN(repaired, repair(database, RepairMode::kAutomatic));
    log_repair(file, repaired);
  }
  if (!writer.ok() && is_corruption(writer.error())) writer = start_writer();
  if (!writer.ok()) return port_error(writer.error());
  threads->writer = *std::move(writer);
  SYNCLINE_TRY_ASSIGN(reading, open_for_reading(file, schema));
  SYNCLINE_TRY_ASSIGN(reader, Reader::start(std::move(reading), threads->fresh, threads->progress,
                                            reporter, *threads->writer));
  threads->reader = std::move(reader);
  return std::unique_ptr<SqliteStorage>(new SqliteStorage(std::move(threads)));
}

Result<std::unique_ptr<SqliteStorage>> SqliteStorage::open_directory(const std::string& directory,
                                                                     Executor& executor,
                                                                     const Options& options) {
  SYNCLINE_TRY(make_data_directory(directory));
  return open_file((std::filesystem::path(directory) / kDatabaseName).string(), executor, options);
}

SqliteStorage::SqliteStorage(std::unique_ptr<Threads> threads) : threads_(std::move(threads)) {}

SqliteStorage::~SqliteStorage() {
  threads_->callbacks->appends.close();
  threads_->callbacks.reset();
}

Ticket SqliteStorage::append(std::vector<Record> records,
                             std::function<void(Result<Ticket>)> on_durable) {
  storage::PendingAppends& appends = threads_->callbacks->appends;
  const std::uint64_t generation = appends.generation();
  const Ticket ticket = appends.add(std::move(on_durable));
  ++threads_->writes;
  threads_->writer->push(AppendCall{ticket, generation, std::move(records)});
  return ticket;
}

void SqliteStorage::load(const std::string& object,
                         std::function<void(Result<std::optional<Stored>>)> done) {
  threads_->callbacks->loads.add(++threads_->calls, std::move(done));
  threads_->reader->push(LoadCall{threads_->calls, threads_->writes, object});
}

void SqliteStorage::fold(const std::string& object, std::uint64_t upto, Bytes snapshot,
                         std::uint64_t keep_from, bool keep_history,
                         std::function<void(Result<void>)> done) {
  threads_->callbacks->folds.add(++threads_->calls, std::move(done));
  ++threads_->writes;
  threads_->writer->push(FoldCall{.call = threads_->calls,
                                  .generation = threads_->callbacks->appends.generation(),
                                  .object = object,
                                  .upto = upto,
                                  .snapshot = std::move(snapshot),
                                  .keep_from = keep_from,
                                  .keep_history = keep_history});
}

void SqliteStorage::list(const std::string& glob, const std::string& after, std::size_t limit,
                         std::function<void(Result<std::vector<ListEntry>>)> done) {
  threads_->callbacks->lists.add(++threads_->calls, std::move(done));
  threads_->reader->push(ListCall{threads_->calls, threads_->writes, glob, after, limit});
}

Ticket SqliteStorage::durable() const { return threads_->callbacks->appends.durable(); }

Result<void> SqliteStorage::writable() const {
  const WriteState state = threads_->writer->state();
  if (state == WriteState::kStopped)
    return storage::storage_error(
        "the database is damaged or the disk has failed; see the hub's log, then restart the hub");
  if (state == WriteState::kFailing)
    return storage::storage_error("the disk is full or rejects writes; see the hub's log");
  std::error_code failed;
  const std::filesystem::space_info space = std::filesystem::space(threads_->folder, failed);
  if (!failed && space.capacity > 0 && space.available < kDiskFullBytes)
    return storage::storage_error("the disk is full; free some space");
  return {};
}

}  // namespace syncline::adapters
