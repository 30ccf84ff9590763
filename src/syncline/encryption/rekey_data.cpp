// rekey_data(): copies a data file under another key, and renames the copy over it.
#include <limits>
#include <memory>
#include <optional>
#include <utility>

#include "adapters/os/file.hpp"
#include "adapters/sqlite/file_lock.hpp"
#include "adapters/sqlite/files.hpp"
#include "adapters/sqlite/maintenance.hpp"
#include "adapters/sqlite/sqlite_storage.hpp"
#include "storage/contents.hpp"
#include "sync/copies/damaged_copy.hpp"
#include "sync/replica_store.hpp"
#include "syncline/encryption/encrypted_storage.hpp"
#include "syncline/late_shutdown.hpp"
#include "syncline/runtime.hpp"

namespace syncline {
namespace {

/// An open data file with blocking calls, which throw. Thread: one.
class BlockingDataFile {
 public:
  BlockingDataFile(const std::string& path, std::shared_ptr<DataCipher> cipher)
      : storage_(with_encryption(
            adapters::SqliteStorage::open_file(path, runtime_.executor(), {}).take_or_throw(),
            std::move(cipher))) {}

  /// Waits for all writes, and checks that this is a client's file with the given key.
  void verify() {
    wait_for<std::optional<sync::StoreOwner>>(
        runtime_, [&](auto done) { sync::read_owner(*storage_, std::move(done)); });
    runtime_.wait([this] { return open_writes_ == 0; }, Duration::max());
    if (failure_) throw Error(*failure_);
  }

  std::vector<storage::ListEntry> list() {
    return wait_for<std::vector<storage::ListEntry>>(runtime_, [&](auto done) {
      storage_->list({}, {}, std::numeric_limits<std::size_t>::max(), std::move(done));
    });
  }

  /// Starts to write an object.
  void add(const std::string& url, storage::Stored stored) {
    const auto written = [this](const auto& result) {
      --open_writes_;
      if (!result.ok() && !failure_) failure_ = result.error();
    };
    stored.tail.push_back({.object = url,
                           .seq = stored.tail.empty() ? stored.upto : stored.tail.back().seq,
                           .kind = storage::RecordKind::kHead,
                           .author = {},
                           .bytes = std::move(stored.head)});
    ++open_writes_;
    storage_->append(std::move(stored.tail), written);
    if (stored.snapshot.empty()) return;
    ++open_writes_;
    storage_->fold(url, stored.upto, std::move(stored.snapshot), stored.upto, written);
  }

 private:
  Runtime runtime_{true};
  const std::unique_ptr<storage::Storage> storage_;
  std::size_t open_writes_ = 0;
  std::optional<Error> failure_;
};

/// `cipher` is that of `file`, or null. `objects` is its list.
void copy_objects(const std::string& file, DataCipher* cipher,
                  const std::vector<storage::ListEntry>& objects, BlockingDataFile& copy) {
  const auto add = [&](const std::string& name, storage::Stored stored) -> Result<void> {
    const Result<std::string> url = cipher != nullptr ? cipher->decrypt(name, stored) : name;
    if (!url.ok()) return Error(Code::kMalformed, url.error().message());
    copy.add(*url, std::move(stored));
    return {};
  };
  adapters::Findings findings = adapters::check_database(file, add).take_or_throw();
  if (!findings.damaged.empty()) {
    const adapters::DamagedObject& first = findings.damaged.front();
    std::string name = first.url;
    for (const storage::ListEntry& entry : objects)
      if (cipher != nullptr && cipher->name_of(entry.object) == first.url) name = entry.object;
    findings.problems.push_back(name + ": " + first.problem + "; " + sync::remedy_for_damage(name));
  }
  if (!findings.problems.empty())
    throw storage::storage_error(file +
                                 " is damaged, so its key stays: " + findings.problems.front());
  copy.verify();
}

/// A log that outlasts the closing of its database would be lost, or applied to the other file.
void require_empty_log(const std::string& file) {
  if (adapters::size_of_file(file + "-wal") > 0)
    throw Error(
        Code::kConflict, "in_use",
        "cannot empty " + file + "-wal: another program reads the file, or the disk is full");
}

}  // namespace

void rekey_data(const std::string& path, const Value::Binary& old_key,
                const Value::Binary& new_key) {
  const std::shared_ptr<DataCipher> old_cipher = DataCipher::for_key(old_key);
  const std::shared_ptr<DataCipher> new_cipher = DataCipher::for_key(new_key);
  const std::string file = adapters::followed(path);
  if (!adapters::file_exists(file)) throw Error(Code::kNotFound, "data file not found: " + path);
  wait_for_late_shutdowns();
  std::vector<storage::ListEntry> objects;
  {
    // This also takes in the log that a crash has left.
    BlockingDataFile original(file, old_cipher);
    original.verify();
    objects = original.list();
  }

  const adapters::FileLock lock = adapters::FileLock::acquire(file + ".lock").take_or_throw();
  require_empty_log(file);
  adapters::ScratchFile scratch(file + ".tmp");
  {
    BlockingDataFile copy(scratch.path(), new_cipher);
    copy_objects(file, old_cipher.get(), objects, copy);
  }
  require_empty_log(scratch.path());
  adapters::os::inherit_owner(scratch.path(), file);
  scratch.move_to(file).or_throw();
}

}  // namespace syncline
