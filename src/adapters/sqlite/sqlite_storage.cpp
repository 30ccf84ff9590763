#include "adapters/sqlite/sqlite_storage.hpp"

#include <mutex>
#include <utility>

#include "adapters/sqlite/calls.hpp"
#include "adapters/sqlite/file_lock.hpp"
#include "adapters/sqlite/files.hpp"
#include "adapters/sqlite/log_drain.hpp"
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

namespace {

/// Keeps the index of the write-ahead log in memory, where it needs no disk space, and therefore
/// locks other processes out (https://www.sqlite.org/vfs.html). Windows has no such VFS.
constexpr const char* kExclusiveVfs = "unix-excl";

/// A full XFS has no space even for an empty lock file.
Result<FileLock> lock_using_reserve(const std::string& database) {
  Result<FileLock> lock = FileLock::acquire(database + ".lock");
  if (lock.ok() || file_exists(database + ".lock")) return lock;
  remove_reserve_file(database);
  return FileLock::acquire(database + ".lock");
}

}  // namespace

/// Everything behind the port. The order of the members is that of their construction: the lock is
/// given back last, and the reader ends before the writer, whose connection then closes last and
/// copies the write-ahead log back.
struct SqliteStorage::Threads {
  FileLock lock;
  std::string file;
  std::deque<Caller> callers;
  bool fails_by_key = false;
  Fresh fresh;
  Progress progress;
  std::unique_ptr<Writer> writer;
  std::unique_ptr<Reader> reader;
  /// Appends and folds called so far. Counted before they are queued, so that a read never waits
  /// for too few.
  std::atomic<std::uint64_t> writes = 0;

  /// Guards the two fields below, which the executors share.
  std::mutex journal_mutex;
  storage::HeadJournal journal;
  /// Fresh::repairs when the journal was last taken.
  int journal_repairs = 0;

  explicit Threads(FileLock file_lock) : lock(std::move(file_lock)) {}
};

Result<std::unique_ptr<SqliteStorage>> SqliteStorage::open_file(const std::string& path,
                                                                Executor& executor,
                                                                const Options& options) {
  // One lock for one file, whatever it is called here.
  const std::string file = followed(path);
  SYNCLINE_TRY_ASSIGN(lock, lock_using_reserve(file));
  auto threads = std::make_shared<Threads>(std::move(lock));
  threads->file = file;
  threads->fails_by_key = options.fails_by_key;
  make_private(file);
  SYNCLINE_TRY(threads->lock.extend_to(file));
  sync_directory(folder_of(file));
  const auto lacks_space = [&] {
    const std::optional<storage::Space> volume = volume_of(file);
    return options.keeps_reserve && volume &&
           volume->free < kDiskFullBytes + static_cast<std::uint64_t>(size_of_file(file + "-wal"));
  };
  if (lacks_space()) remove_reserve_file(file);
  SYNCLINE_TRY(finish_drain(file));
  SchemaOptions schema{.vfs = options.vfs,
                       .pages_max = options.pages_max,
                       .value_bytes_max = options.value_bytes_max};
  const auto start_writer = [&]() -> Result<std::unique_ptr<Writer>> {
    SYNCLINE_TRY_ASSIGN(database, open_for_writing(file, schema));
    return Writer::start(std::move(database), threads->fresh, threads->progress,
                         {.repairs = options.repairs,
                          .paces_commits = options.paces_commits,
                          .keeps_reserve = options.keeps_reserve,
                          .starts_quickly = options.starts_quickly});
  };
  Result<std::unique_ptr<Writer>> writer = start_writer();
  if (!writer.ok() && lacks_log_index(writer.error()) && schema.vfs.empty()) {
    schema.vfs = kExclusiveVfs;
    if (auto exclusive = start_writer(); exclusive.ok()) writer = std::move(exclusive);
    if (!writer.ok()) schema.vfs.clear();
  }
  if (!writer.ok() && is_corruption(writer.error())) {
    SYNCLINE_TRY_ASSIGN(database, open_for_repair(file, schema));
    if (!options.repairs) return port_error(writer.error());
    SYNCLINE_TRY_ASSIGN(repaired, repair(database, RepairMode::kAutomatic));
    log_repair(file, repaired);
  }
  if (!writer.ok() && is_corruption(writer.error())) writer = start_writer();
  // Only a writer that has started shows that the log belongs to this database.
  if (writer.ok() && lacks_space()) {
    (*writer).reset();
    SYNCLINE_TRY(drain_log(file));
    writer = start_writer();
  }
  if (!writer.ok()) return port_error(writer.error());
  threads->writer = *std::move(writer);
  SYNCLINE_TRY_ASSIGN(reading, open_for_reading(file, schema));
  SYNCLINE_TRY_ASSIGN(reader, Reader::start(std::move(reading), threads->fresh, threads->progress,
                                            *threads->writer, options.check_snapshot));
  threads->reader = std::move(reader);
  return std::unique_ptr<SqliteStorage>(new SqliteStorage(std::move(threads), executor));
}

Result<std::unique_ptr<SqliteStorage>> SqliteStorage::open_directory(const std::string& directory,
                                                                     Executor& executor,
                                                                     const Options& options) {
  SYNCLINE_TRY(make_data_directory(directory));
  const std::string file = followed(database_in(directory));
  if (!file_exists(file) && file_exists(file + ".tmp"))
    return Error(Code::kConflict, "restoring",
                 "a restore into " + directory +
                     " has not finished: repeat `syncline restore`, or remove " + file +
                     ".tmp to start without data");
  return open_file(database_in(directory), executor, options);
}

std::unique_ptr<SqliteStorage> SqliteStorage::share_with(Executor& executor) {
  return std::unique_ptr<SqliteStorage>(new SqliteStorage(threads_, executor));
}

SqliteStorage::SqliteStorage(std::shared_ptr<Threads> threads, Executor& executor)
    : threads_(std::move(threads)),
      callbacks_(std::make_shared<Callbacks>()),
      caller_(&threads_->callers.emplace_back(Caller{
          .executor = executor, .callbacks = callbacks_, .fails_by_key = threads_->fails_by_key})) {
}

SqliteStorage::~SqliteStorage() { callbacks_->appends.close(); }

Ticket SqliteStorage::append(std::vector<Record> records,
                             std::function<void(Result<Ticket>)> on_durable) {
  if (std::vector<ListEntry> heads = storage::heads_in(records); !heads.empty()) {
    on_durable = [this, heads = std::move(heads),
                  next = std::move(on_durable)](Result<Ticket> stored) {
      if (stored.ok()) {
        const std::lock_guard lock(threads_->journal_mutex);
        for (const ListEntry& head : heads) threads_->journal.add(head);
      }
      if (next) next(std::move(stored));
    };
  }
  storage::PendingAppends& appends = callbacks_->appends;
  const std::uint64_t generation = appends.generation();
  const Ticket ticket = appends.add(std::move(on_durable));
  ++threads_->writes;
  threads_->writer->push(AppendCall{caller_, ticket, generation, std::move(records),
                                    std::chrono::steady_clock::now()});
  return ticket;
}

void SqliteStorage::load(const std::string& object,
                         std::function<void(Result<std::optional<Stored>>)> done) {
  callbacks_->loads.add(++calls_, std::move(done));
  threads_->reader->push(LoadCall{caller_, calls_, threads_->writes, object});
}

void SqliteStorage::fold(const std::string& object, std::uint64_t upto, Bytes snapshot,
                         std::uint64_t keep_from, std::function<void(Result<void>)> done) {
  callbacks_->folds.add(++calls_, std::move(done));
  ++threads_->writes;
  threads_->writer->push(FoldCall{.caller = caller_,
                                  .call = calls_,
                                  .generation = callbacks_->appends.generation(),
                                  .object = object,
                                  .upto = upto,
                                  .snapshot = std::move(snapshot),
                                  .keep_from = keep_from});
}

void SqliteStorage::list(const std::string& glob, const std::string& after, std::size_t limit,
                         std::function<void(Result<std::vector<ListEntry>>)> done) {
  callbacks_->lists.add(++calls_, std::move(done));
  threads_->reader->push(ListCall{caller_, calls_, threads_->writes, glob, after, limit});
}

void SqliteStorage::measure(const std::string& glob, const std::string& after, std::size_t limit,
                            std::function<void(Result<std::vector<ListEntry>>)> done) {
  callbacks_->lists.add(++calls_, std::move(done));
  ListCall call{caller_, calls_, threads_->writes, glob, after, limit};
  call.measures = true;
  threads_->reader->push(std::move(call));
}

void SqliteStorage::scrub(storage::Scrub what) { threads_->writer->push(ScrubCall{what}); }

std::optional<std::uint64_t> SqliteStorage::database_bytes() const {
  return size_of_file(threads_->file) + size_of_file(threads_->file + "-wal");
}

void SqliteStorage::take_changes(std::function<void(Result<storage::HeadChanges>)> done) {
  // The empty list waits for the earlier appends.
  list({}, {}, 0, [this, done = std::move(done)](const Result<std::vector<ListEntry>>&) {
    std::unique_lock lock(threads_->journal_mutex);
    const int repairs = threads_->fresh.repairs;
    if (std::exchange(threads_->journal_repairs, repairs) != repairs) threads_->journal.lose();
    storage::HeadChanges changes = threads_->journal.take();
    lock.unlock();
    done(std::move(changes));
  });
}

void SqliteStorage::list_among(std::vector<std::string> objects, const std::string& glob,
                               std::size_t limit,
                               std::function<void(Result<std::vector<ListEntry>>)> done) {
  callbacks_->lists.add(++calls_, std::move(done));
  ListCall call{caller_, calls_, threads_->writes, glob, {}, limit};
  call.among = std::move(objects);
  threads_->reader->push(std::move(call));
}

void SqliteStorage::read_rows(std::vector<std::string> urls,
                              std::function<void(Result<std::vector<Bytes>>)> done) {
  callbacks_->rows.add(++calls_, std::move(done));
  threads_->reader->push(RowsCall{{caller_, calls_, threads_->writes, std::move(urls)}});
}

void SqliteStorage::read_small(std::vector<std::string> urls,
                               std::function<void(Result<storage::SmallPage>)> done) {
  callbacks_->pages.add(++calls_, std::move(done));
  threads_->reader->push(SmallCall{caller_, calls_, threads_->writes, std::move(urls)});
}

bool SqliteStorage::has_rows() const { return threads_->fresh.has_query_rows; }

void SqliteStorage::store_rows(storage::SmallPage page) { threads_->writer->push(std::move(page)); }

Result<void> SqliteStorage::writable() const {
  const WriteState state = threads_->writer->state();
  if (state == WriteState::kStopped)
    return storage::storage_error(
        "the database is damaged or the disk has failed; see the hub's log, then restart the hub");
  if (state == WriteState::kFailing)
    return storage::storage_error("the disk is full or rejects writes; see the hub's log");
  const std::optional<storage::Space> space = threads_->writer->usable_space();
  if (space && space->free < kDiskFullBytes)
    return storage::storage_error("the disk is full; free some space");
  return {};
}

bool SqliteStorage::has_space_for_file(std::uint64_t bytes) const {
  const std::optional<storage::Space> space = threads_->writer->usable_space();
  return !space || bytes < space->for_files();
}

}  // namespace syncline::adapters
