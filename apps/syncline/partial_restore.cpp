#include "partial_restore.hpp"

#include <algorithm>
#include <atomic>
#include <deque>
#include <set>

#include "adapters/sqlite/maintenance.hpp"
#include "base/glob.hpp"
#include "bulk_maintenance.hpp"
#include "connection.hpp"
#include "forms.hpp"
#include "storage/attachment_keys.hpp"
#include "stored/files/file_store.hpp"
#include "stored/object_state.hpp"
#include "stored/read_head.hpp"
#include "stored/stored_codec.hpp"
#include "table.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

namespace op = bus::maintenance_op;

/// Of the keys that are on their way. A larger one goes alone.
constexpr std::size_t kRestoreBytesAtOnce = std::size_t{16} << 20;

/// REQUIRES: storage::is_attachment_key(key).
std::string incarnation_in(const std::string& key) {
  if (storage::is_file_key(key)) return stored::FileKey::parse(key).incarnation;
  const std::size_t start = key.find('/') + 1;
  return key.substr(start, key.find('/', start) - start);
}

/// Sends the requests for one object, one after another. Thread: the syncer's executor.
class ObjectSender final : public std::enable_shared_from_this<ObjectSender> {
 public:
  struct Source {
    const std::string& url;
    const RestorePlan::Object& object;
    const RestorePlan::Attachments& attachments;
    const adapters::KeyReader& read;
    const Restore& arguments;
    std::atomic<std::uint64_t>& sent_bytes;
  };

  /// `done` gets the reply to `begin` once the object is restored.
  ObjectSender(sync::Syncer& syncer, const Source& source, sync::Done<Value> done)
      : syncer_(syncer), source_(source), done_(std::move(done)) {}

  void begin() { ask(op::kRestoreBegin, options(), source_.object.outline, &ObjectSender::begun); }

 private:
  Value options() const {
    Value::Array files;
    for (const auto& [id, parts] : source_.attachments.files) files.emplace_back(id);
    return Value::object({{"replace", source_.arguments.replace},
                          {"rights", source_.arguments.rights},
                          {"dry_run", source_.arguments.dry_run},
                          {"files", std::move(files)}});
  }

  void ask(const char* name, Value arguments, const Result<storage::Stored>& stored,
           void (ObjectSender::*next)(const Value&)) {
    if (!stored.ok()) return done_(stored.error());
    SharedBytes bytes = share(stored::encode_stored(*stored));
    source_.sent_bytes += bytes->size();
    syncer_.calls().query(bus::Maintain{.url = source_.url,
                                        .op = name,
                                        .arguments = std::move(arguments),
                                        .bytes = std::move(bytes)},
                          [weak = weak_from_this(), next](const Result<Value>& reply) {
                            if (const auto self = weak.lock())
                              reply.ok() ? (*self.*next)(*reply) : self->failed(reply.error());
                          });
  }

  /// If another hub has erased an attachment, its owner learns that from one failed write.
  void failed(const Error& error) {
    if (error.reason() != storage::kClusterFault || repeatable_key_.empty()) return done_(error);
    put(std::exchange(repeatable_key_, {}));
  }

  void begun(const Value& reply) {
    if (reply.find("keeps_rights") == nullptr)
      return done_(Error(Code::kUnavailable, bus::kUpgrading,
                         "a hub of 0.7 would restore its former rights too: upgrade that hub"));
    if (source_.arguments.dry_run || reply["outcome"] == Value("unchanged")) return done_(reply);
    report_ = reply;
    const RestorePlan::Attachments& attachments = source_.attachments;
    if (reply["history"] == Value(true))
      keys_.assign(attachments.history.begin(), attachments.history.end());
    for (const Value& id : reply["files"].items()) {
      const stored::FileKey file{source_.object.incarnation, id.string()};
      for (std::uint64_t part = 0; part < attachments.files.at(file.file); ++part)
        keys_.push_back(file.part(part));
      keys_.push_back(file.record());
    }
    send_next({});
  }

  void send_next(const Value&) {
    repeatable_key_.clear();
    if (keys_.empty())
      return ask(op::kRestoreCommit, options(), source_.read(source_.url),
                 &ObjectSender::committed);
    repeatable_key_ = std::move(keys_.front());
    keys_.pop_front();
    put(repeatable_key_);
  }

  void put(const std::string& key) {
    ask(op::kRestorePut, Value::object({{"key", key}}), source_.read(key),
        &ObjectSender::send_next);
  }

  void committed(const Value&) { done_(report_); }

  sync::Syncer& syncer_;
  const Source source_;
  const sync::Done<Value> done_;
  Value report_;
  std::deque<std::string> keys_;
  /// The attachment that is being sent for the first time, if any.
  std::string repeatable_key_;
};

class BulkRestore final : public BulkRun {
 public:
  /// The arguments must outlive the run.
  BulkRestore(Client& client, const RestorePlan& plan, const adapters::KeyReader& read,
              const Restore& arguments)
      : BulkRun(client, plan.objects.size(), "object"),
        plan_(plan),
        read_(read),
        arguments_(arguments) {
    for (const auto& [url, object] : plan.objects) urls_.push_back(url);
    // A subdocument looks up its rights when it is loaded.
    std::ranges::stable_partition(
        urls_, [&plan](const std::string& url) { return !plan.objects.at(url).has_parent; });
  }
  ~BulkRestore() override {
    const Executor::Guard guard = hub().runtime()->enter();
    senders_.clear();
  }

 private:
  bool start(std::size_t index) override {
    const RestorePlan::Object& object = plan_.objects.at(urls_[index]);
    if (!object.damage.empty()) {
      fail(index, {Code::kMalformed, "it is damaged in the backup: " + object.damage});
      return true;
    }
    const RestorePlan::Attachments& attachments = plan_.attachments.at(object.incarnation);
    const std::size_t bytes = std::max(object.bytes, attachments.largest_bytes);
    if (!senders_.empty()) {
      const bool is_parent_open = !plan_.objects.at(urls_[senders_.begin()->first]).has_parent;
      if (open_bytes_ + bytes > kRestoreBytesAtOnce || (object.has_parent && is_parent_open))
        return false;
    }
    open_bytes_ += bytes;
    send(index, [&](sync::Syncer& syncer, const Report& report) {
      const auto done = [this, index, bytes, report](const Result<Value>& reply) {
        report([this, index, bytes, reply] { return finish(index, bytes, reply); });
      };
      const ObjectSender::Source source{urls_[index], object,     attachments,
                                        read_,        arguments_, sent_bytes_};
      senders_[index] = std::make_shared<ObjectSender>(syncer, source, done);
      senders_[index]->begin();
    });
    return true;
  }

  Result<void> finish(std::size_t index, std::size_t bytes, const Result<Value>& reply) {
    open_bytes_ -= bytes;
    senders_.erase(index);
    if (!reply.ok()) return reply.error();
    const std::string& outcome = (*reply)["outcome"].string();
    outcomes_.insert(outcome);
    if (outcome != "unchanged" && (*reply)["keeps_rights"] == Value(false)) has_old_rights_ = true;
    const std::string changed = joined((*reply)["changed"]);
    if (outcome == "replaced" || (arguments_.dry_run && outcome == "created"))
      show(urls_[index] + ":" + tense() + outcome +
           (changed.empty() ? "" : ", with the backup's " + changed) +
           ((*reply)["deletes"] == Value(true)
                ? "; this deletes another object, with its files and history\n"
                : "\n"));
    return {};
  }

  std::string failure(std::size_t index) const override { return "cannot restore " + urls_[index]; }

  std::string successes() const override {
    const auto count = [this](const char* outcome) {
      return std::to_string(outcomes_.count(outcome));
    };
    return count("created") + tense() + "created, " + count("replaced") + tense() + "replaced, " +
           count("unchanged") + " unchanged";
  }

  void show_summary(const std::string& line) override {
    BulkRun::show_summary(line);
    if (has_old_rights_ && !arguments_.dry_run) note_restored_rights();
  }

  std::string progress_detail() const override {
    return ", " + std::to_string(sent_bytes_ >> 20) + " MiB sent";
  }

  const char* tense() const { return arguments_.dry_run ? " would be " : " "; }

  const RestorePlan& plan_;
  const adapters::KeyReader& read_;
  const Restore& arguments_;
  std::vector<std::string> urls_;
  std::map<std::size_t, std::shared_ptr<ObjectSender>> senders_;
  std::size_t open_bytes_ = 0;
  std::atomic<std::uint64_t> sent_bytes_ = 0;
  std::multiset<std::string> outcomes_;
  bool has_old_rights_ = false;
};

/// Keeps the backup's deleted objects deleted.
class TombstoneSender final : public BulkRun {
 public:
  TombstoneSender(Client& client, const RestorePlan& plan, bool is_dry_run)
      : BulkRun(client, plan.tombstones.size(), "deleted object"),
        tombstones_(plan.tombstones.begin(), plan.tombstones.end()),
        is_dry_run_(is_dry_run) {}

 private:
  bool start(std::size_t index) override {
    const auto& [url, head] = tombstones_[index];
    const bus::Maintain request{
        .url = url,
        .op = op::kRestoreTombstone,
        .arguments = Value::object({{"dry_run", is_dry_run_}}),
        .bytes = share(stored::encode_stored({.head = head, .snapshot = {}, .tail = {}}))};
    send(index, [&](sync::Syncer& syncer, const Report& report) {
      syncer.calls().query(request, [this, report](const Result<Value>& reply) {
        report([this, reply] { return finish(reply); });
      });
    });
    return true;
  }

  Result<void> finish(const Result<Value>& reply) {
    if (!reply.ok()) return reply.error();
    if ((*reply)["outcome"] == Value("deleted")) ++stored_;
    return {};
  }

  std::string failure(std::size_t index) const override {
    return "cannot mark " + tombstones_[index].first + " as deleted";
  }
  std::string successes() const override {
    return std::to_string(stored_) + (is_dry_run_ ? " would be" : "") + " marked as deleted";
  }
  void show_summary(const std::string& line) override {
    if (stored_ > 0) note(line.substr(0, line.size() - 1));
  }

  const std::vector<std::pair<std::string, Bytes>> tombstones_;
  const bool is_dry_run_;
  std::size_t stored_ = 0;
};

}  // namespace

void note_restored_rights() {
  note(
      "the backup's owners, rules, members and kicks are in force again, so later kicks are "
      "undone: "
      "find them in the audit trail, and repeat them (docs/guides/runbook.md)");
}

adapters::KeySelection select_objects(const std::string& pattern) {
  // An unset shell variable must not select every object.
  if (pattern.empty()) throw Usage{"--only is empty: name the objects, or give '**' for all"};
  return [glob = object_glob(pattern)](std::vector<storage::ListEntry> keys) {
    std::set<std::string> incarnations;
    bool has_object = false;
    std::erase_if(keys, [&](const storage::ListEntry& key) {
      if (storage::is_attachment_key(key.object)) return false;
      if (key.object.find("://") == std::string::npos)
        throw Error(Code::kConflict, "--only needs the data of a hub, not of a client or peer");
      const bool matches = glob_match(glob, key.object);
      const Result<stored::Head> head = stored::read_head(key.object, key.head);
      has_object |= !head.ok() && matches;
      if (!head.ok()) return !matches;
      if (!matches && !(head->parent && glob_match(glob, head->parent->url))) return true;
      if (head->deleted_ms) return !head->restoring.empty();
      has_object = true;
      incarnations.insert(head->origin().incarnation);
      return false;
    });
    std::erase_if(keys, [&](const storage::ListEntry& key) {
      return storage::is_attachment_key(key.object) &&
             !incarnations.contains(incarnation_in(key.object));
    });
    if (!has_object) throw Error(Code::kNotFound, "no stored object matches " + glob);
    return keys;
  };
}

void RestorePlan::add(const std::string& key, const storage::Stored& stored) {
  const std::size_t bytes = stored::size_of(stored);
  if (!storage::is_attachment_key(key)) {
    const stored::Head head = stored::read_head(key, stored.head).value();
    if (head.deleted_ms) return void(tombstones[key] = stored.head);
    objects[key] = {.outline = {.head = stored.head,
                                .snapshot = {},
                                .upto = stored::last_seq(stored),
                                .tail = {}},
                    .incarnation = head.origin().incarnation,
                    .has_parent = head.parent.has_value(),
                    .bytes = bytes,
                    .damage = {}};
    attachments.try_emplace(head.origin().incarnation);
    return;
  }
  if (stored.head.empty()) return;
  Attachments& of_object = attachments[incarnation_in(key)];
  of_object.largest_bytes = std::max(of_object.largest_bytes, bytes);
  if (storage::is_history_key(key)) of_object.history.push_back(key);
  if (!storage::is_file_record_key(key)) return;
  if (const auto file = stored::FileRecord::decode(stored.head).value(); file->complete)
    of_object.files[stored::FileKey::parse(key).file] = file->parts();
}

int send_objects(const Restore& arguments, const std::string& backup, const RestorePlan& plan) {
  int status = kDone;
  ask_hub(arguments.caller, [&](Client& hub) {
    // It fails once if the caller or the hub cannot restore, and not for each object.
    list_stored(hub, plan.objects.begin()->first);
    adapters::read_database(backup, [&](const adapters::KeyReader& read) {
      status = BulkRestore(hub, plan, read, arguments).run();
    }).or_throw();
    if (TombstoneSender(hub, plan, arguments.dry_run).run() != kDone) status = kFailed;
  });
  return status;
}

}  // namespace syncline::command
