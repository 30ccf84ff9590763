// Stores one object of a backup in a running hub: `begin`, a `put` for each attachment, `commit`.
//
// The hub keeps nothing in memory between these requests. Until the commit, the URL has either the
// live object or a placeholder: a tombstone with Head::restoring.
#include <algorithm>
#include <iterator>

#include "bus/maintenance.hpp"
#include "storage/attachment_keys.hpp"
#include "stored/history/archive.hpp"
#include "stored/read_head.hpp"
#include "stored/stored_codec.hpp"
#include "table/tasks/rewrite.hpp"
#include "table/tasks/task.hpp"
#include "table/tuning.hpp"

namespace syncline::table {
namespace {

Result<storage::Stored> stored_in(const room::Ports& ports, const bus::Message& message,
                                  const std::string& key) {
  const SharedBytes& bytes = std::get<bus::Maintain>(message.body).bytes;
  if (bytes && ports.memory != nullptr) SYNCLINE_TRY(ports.memory->check_update(bytes->size()));
  return stored::decode_stored(key, bytes ? ByteView(*bytes) : ByteView());
}

Error interrupted_restore(const std::string& url) {
  return {Code::kConflict,
          url + " or a file of it was deleted during its restore: repeat the command"};
}

std::string state_name(const stored::Head& head, std::uint64_t seq) {
  return head.incarnation + "@" + std::to_string(std::max(head.base_seq, seq));
}

/// Names the settings that differ, as `describe` does.
Value::Array changed_settings(const stored::Head& a, const stored::Head& b) {
  const auto same_member = [](const stored::Invited& one, const stored::Invited& other) {
    return one.identity == other.identity && one.role == other.role;
  };
  Value::Array names;
  if (a.owner != b.owner) names.emplace_back("owner");
  if (a.rules != b.rules || a.parent != b.parent) names.emplace_back("access");
  if (!std::ranges::equal(a.invited, b.invited, same_member)) names.emplace_back("members");
  if (a.kicked != b.kicked) names.emplace_back("kicked");
  if (a.schema != b.schema) names.emplace_back("schema");
  if (a.min_app_version != b.min_app_version) names.emplace_back("min_app_version");
  return names;
}

void copy_rights(const stored::Head& from, stored::Head& to) {
  to.owner = from.owner;
  to.rules = from.rules;
  to.invited = from.invited;
  to.kicked = from.kicked;
  to.declined = from.declined;
  to.parent = from.parent;
  to.heritage = from.heritage;
}

/// Both `begin` and `commit` first compare the backup's object with what the URL has.
class ObjectRestore final : public RequestTask {
 public:
  using RequestTask::RequestTask;

 private:
  Step start() override {
    SYNCLINE_TRY_ASSIGN(stored, stored_in(ports(), message(), url()));
    SYNCLINE_TRY_ASSIGN(head, stored::read_head(url(), stored.head));
    const std::string_view base = bus::base_of(head.incarnation);
    if (head.deleted_ms || !head.durable || base.empty() || base.find_first_of("/*") != base.npos)
      return Error(Code::kMalformed, "the backup has no valid metadata for " + url());
    backup_name_ = state_name(head, stored::last_seq(stored));
    backup_ = std::move(stored);
    head_ = std::move(head);
    return commits() ? lock([this] { return survey(); }) : survey();
  }

  bool commits() const {
    return bus::is_maintenance(message().body, bus::maintenance_op::kRestoreCommit);
  }
  bool exists() const { return is_damaged_ || !present_head_.deleted_ms; }
  bool is_live() const {
    return !present_head_.deleted_ms && present_head_.origin() == head_.origin();
  }
  /// Another object at the URL has no say in who reads the backup's content.
  bool keeps_rights() const { return is_live() && !flag("rights"); }
  /// Whether the URL can take the attachments and the commit.
  bool is_prepared() const {
    return is_live() || present_head_.restoring == head_.origin().incarnation;
  }

  Step survey() {
    return load_unless_damaged(url(), [this](std::optional<storage::Stored> stored) -> Step {
      is_damaged_ = !stored;
      present_ = std::move(stored).value_or(storage::Stored());
      present_head_ = {.url = url(), .deleted_ms = ports().clock.wall_ms(), .is_childless = true};
      if (!present_.head.empty()) {
        SYNCLINE_TRY_ASSIGN(head, stored::read_head(url(), present_.head));
        present_head_ = std::move(head);
      }
      if (keeps_rights()) copy_rights(present_head_, head_);
      return list_files(head_,
                        [this](const stored::FileStore::Records& files) { return decide(files); });
    });
  }

  Step decide(const stored::FileStore::Records& files) {
    SYNCLINE_TRY(find_missing(files));
    if (is_unchanged()) return report("unchanged");
    if (exists() && !flag("replace"))
      return Error(Code::kConflict, "exists", "the object exists: add --replace to overwrite it");
    if (flag("dry_run")) return report();
    if (commits()) return is_prepared() && missing_.empty() ? commit() : interrupted_restore(url());
    if (!erased_.empty()) return wait_for_erasure();
    if (is_prepared()) return report();
    if (!is_locked()) return lock([this] { return survey(); });
    return present_head_.deleted_ms ? store_placeholder(present_head_) : delete_other();
  }

  Result<void> find_missing(const stored::FileStore::Records& files) {
    const Value wanted = argument(message(), "files");
    if (!wanted.is_array() || !std::ranges::all_of(wanted.items(), &Value::is_string))
      return Error(Code::kMalformed, "invalid argument \"files\": expected an array of IDs");
    missing_.clear();
    erased_.clear();
    const bool has_survived = is_prepared() || is_damaged_;
    if (!has_survived)
      for (const auto& [id, file] : files) erased_.push_back(id);
    for (const Value& id : wanted.items()) {
      const auto found = has_survived ? files.find(id.string()) : files.end();
      if (found != files.end() && found->second.complete) continue;
      missing_.push_back(id);
      if (found != files.end()) erased_.push_back(id.string());
    }
    return {};
  }

  /// Whether the object is as the backup has it, or as an earlier run has left it.
  bool is_unchanged() const {
    const std::string name = state_name(present_head_, stored::last_seq(present_));
    return is_live() && missing_.empty() && changed_settings(present_head_, head_).empty() &&
           (name == backup_name_ || present_head_.restored == stored::Restored{backup_name_, name});
  }

  Step report(const char* outcome = nullptr) {
    if (outcome == nullptr) outcome = exists() ? "replaced" : "created";
    return finish(Value::object(
        {{"outcome", outcome},
         {"changed",
          present_head_.deleted_ms ? Value::Array() : changed_settings(present_head_, head_)},
         {"keeps_rights", keeps_rights()},
         {"deletes", !present_head_.deleted_ms && !is_live()},
         {"files", missing_},
         {"history", !is_live()}}));
  }

  /// An erasure that is still running would take the restored parts with it.
  Step wait_for_erasure() {
    if (polls_ == kErasurePolls)
      return Error(Code::kUnavailable, "busy",
                   "the deleted files of " + url() + " are still being erased");
    // A crash may have interrupted it.
    if (polls_++ == 0) {
      const stored::FileStore store(ports().storage, head_.origin());
      if (is_prepared() || is_damaged_)
        for (const std::string& id : erased_) store.erase_if_incomplete(id);
      else
        store.erase_all();
    }
    poll_ = ports().executor.after(
        kErasurePoll,
        [again = then(Next<>([this] { return survey(); }))]() mutable { again(Step()); });
    return {};
  }

  Step delete_other() {
    const auto find_writers = [stored = std::move(present_), head = present_head_,
                               memory = ports().memory](Random& random) -> Result<stored::Writers> {
      return stored::writers_of(stored, head, random, memory);
    };
    return compute<stored::Writers>(find_writers, [this](const stored::Writers& writers) {
      return store_placeholder(stored::tombstone_of(present_head_, writers, deleter()));
    });
  }

  Step store_placeholder(const stored::Head& deleted) {
    stored::Head placeholder = stored::stripped(deleted);
    placeholder.restoring = head_.origin().incarnation;
    return list_history(head_, [this, placeholder](const Keys& leftovers) {
      Records records = stored::erasing_records(leftovers);
      records.push_back(reset_record(placeholder));
      return append(std::move(records), [this] {
        replace_notices(present_head_, {});
        stored::erase_restored(ports().storage, present_head_);
        if (present_head_.origin() != head_.origin())
          stored::erase_attachments(ports().storage, present_head_);
        // The list waits for the last appends of the erasures that the placeholder has stopped.
        return list_files(head_, [this](const auto&) { return report(); });
      });
    });
  }

  /// The backup's log, after a record that discards what an interrupted commit has stored.
  Records copied_log() const {
    Records records{reset_record(present_head_)};
    std::ranges::copy(backup_.tail, std::back_inserter(records));
    return records;
  }

  Step commit() {
    // This hub knows of no later state, so the clients may resend what the backup lacks.
    if (present_head_.incarnation.empty()) return store_copy();
    if (!is_live()) log_ = copied_log();
    const RewriteOptions options{message().identity, ports().clock.wall_ms(), ports().object_bytes,
                                 ports().memory};
    return compute<Rewritten>(
        [present = std::move(present_), head = present_head_, backup = std::move(backup_),
         options](Random& random) { return rolled_back(present, head, backup, options, random); },
        [this](Rewritten result) {
          head_ = std::move(result.head);
          if (keeps_rights()) copy_rights(present_head_, head_);
          head_.restored = {backup_name_, state_name(head_, head_.base_seq + 1)};
          std::ranges::move(result.records, std::back_inserter(log_));
          return store_head(std::move(log_), head_.base_seq + 1);
        });
  }

  Step store_copy() {
    if (backup_.upto == 0) return store_head(copied_log(), stored::last_seq(backup_));
    return append(copied_log(), [this] {
      return fold(backup_.upto, std::move(backup_.snapshot), 0,
                  [this] { return store_head({}, stored::last_seq(backup_)); });
    });
  }

  Step store_head(Records records, std::uint64_t seq) {
    head_.epoch = std::max(head_.epoch, present_head_.epoch) + 1;
    head_.outbox = present_head_.outbox;
    // It may have been withdrawn since the backup.
    head_.offered.reset();
    head_.record_event(ports().recorder,
                       is_live() ? stored::EventKind::kChanged : stored::EventKind::kCreated,
                       message().identity);
    records.push_back(head_record(head_, seq));
    return append(std::move(records), [this] {
      replace_notices(present_head_, head_);
      return report();
    });
  }

  /// For `begin`, only its head, and its last sequence number as `upto`.
  storage::Stored backup_;
  std::string backup_name_;
  stored::Head head_;
  Records log_;

  storage::Stored present_;
  /// A tombstone without an incarnation if the URL has nothing readable.
  stored::Head present_head_;
  bool is_damaged_ = false;

  /// The backup's files that the hub lacks, and the files whose erasure has to end first.
  Value::Array missing_;
  std::vector<std::string> erased_;
  int polls_ = 0;
  Handle poll_;
};

/// Stores the tombstone of a backup, so that a client's copy cannot create the object again. It
/// replaces nothing.
class TombstoneRestore final : public RequestTask {
 public:
  using RequestTask::RequestTask;

 private:
  Step start() override {
    SYNCLINE_TRY_ASSIGN(stored, stored_in(ports(), message(), url()));
    SYNCLINE_TRY_ASSIGN(head, stored::read_head(url(), stored.head));
    if (!head.deleted_ms || !head.restoring.empty())
      return Error(Code::kMalformed, "the backup has no tombstone for " + url());
    // The other hub has delivered its events, and its history and files are gone.
    head.outbox = {};
    head.history.reset();
    head.has_files = false;
    head.base_seq = 0;
    tombstone_ = std::move(head);
    return survey();
  }

  Step survey() {
    return load_head(url(), [this](const stored::Head& present) {
      if (!present.url.empty()) return report(false);
      if (flag("dry_run")) return report(true);
      if (!is_locked()) return lock([this] { return survey(); });
      // A cluster takes an append only after a load.
      return load(url(), [this](const storage::Stored& stored) {
        if (!stored.head.empty()) return report(false);
        return append({reset_record(tombstone_)}, [this] { return report(true); });
      });
    });
  }

  Step report(bool is_stored) {
    return finish(Value::object({{"outcome", is_stored ? "deleted" : "unchanged"}}));
  }

  stored::Head tombstone_;
};

/// Stores a part of a history or of a file. A file's record comes after its parts.
class AttachmentRestore final : public RequestTask {
 public:
  using RequestTask::RequestTask;

 private:
  Step start() override {
    SYNCLINE_TRY_ASSIGN(stored, stored_in(ports(), message(), key_));
    stored_ = std::move(stored);
    return load_head(url(), [this](const stored::Head& head) { return validate(head); });
  }

  Step validate(const stored::Head& head) {
    const std::string base = head.deleted_ms ? head.restoring : head.origin().incarnation;
    if (base.empty()) return interrupted_restore(url());
    if (head.deleted_ms && key_.starts_with(stored::history_prefix(base))) return store();
    if (!storage::is_file_key(key_) || stored::FileKey::parse(key_).incarnation != base)
      return interrupted_restore(url());
    if (!storage::is_file_record_key(key_)) {
      SYNCLINE_TRY(stored::FileStore(ports().storage, {url(), base})
                       .check_space(stored_.tail.empty() ? 0 : stored_.tail.back().bytes.size()));
      stored_.head = stored::restored_part_head(ports().clock.wall_ms());
      return store();
    }
    // An open room would not learn of the file.
    if (!is_locked()) return lock([this] { return start(); });
    SYNCLINE_TRY_ASSIGN(file, stored::FileRecord::decode(stored_.head));
    // A FileSweep erases parts that have waited too long for their record.
    const std::string first = stored::FileKey::parse(key_).part(0);
    return list(first.substr(0, first.rfind('/')) + "/*",
                [this, count = file ? file->parts() : 0](const Keys& parts) {
                  return parts.size() >= count ? store() : interrupted_restore(url());
                });
  }

  Step store() {
    Records records{
        {.object = key_, .kind = storage::RecordKind::kReset, .bytes = std::move(stored_.head)}};
    std::ranges::move(stored_.tail, std::back_inserter(records));
    return append(std::move(records), [this] { return finish({}); });
  }

  const std::string key_ = text_argument(message(), "key");
  storage::Stored stored_;
};

}  // namespace

std::shared_ptr<Task> object_restore(const TaskContext& context, const bus::Message& message) {
  return std::make_shared<ObjectRestore>(context, message);
}

std::shared_ptr<Task> attachment_restore(const TaskContext& context, const bus::Message& message) {
  return std::make_shared<AttachmentRestore>(context, message);
}

std::shared_ptr<Task> tombstone_restore(const TaskContext& context, const bus::Message& message) {
  return std::make_shared<TombstoneRestore>(context, message);
}

}  // namespace syncline::table
