// `syncline check`, `backup` and `restore`: commands that work on a hub's files, not through its
// port.
#include "adapters/sqlite/maintenance.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <string>
#include <system_error>
#include <utility>

#include "access/warnings.hpp"
#include "adapters/os/path.hpp"
#include "adapters/sodium/sodium_crypto.hpp"
#include "cluster.hpp"
#include "commands.hpp"
#include "partial_restore.hpp"
#include "peer/gossip/receipt_log.hpp"
#include "peer/network/ticket_log.hpp"
#include "peer/object/entry_store.hpp"
#include "peer/settings.hpp"
#include "progress_bar.hpp"
#include "room/lists/stored_row.hpp"
#include "storage/attachment_keys.hpp"
#include "stored/files/file_check.hpp"
#include "stored/history/check.hpp"
#include "stored/object_state.hpp"
#include "stored/read_head.hpp"
#include "sync/offline/record_table.hpp"
#include "sync/queue/kept.hpp"
#include "temporary_directory.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

/// Decodes objects as a hub, or the client that owns the file, would load them.
class ObjectDecoder final : private Random {
 public:
  Result<void> decode(const std::string& url, const storage::Stored& stored) {
    // The store's checksums are the only check of a peer's settings, tickets, receipts, feeds and
    // blobs.
    if (url == peer::kSettingsRecord || url == peer::kReceiptsRecord ||
        url == peer::kTicketsRecord || url.starts_with("ssb:"))
      return {};
    if (storage::is_history_key(url)) return histories_.add_part(url, stored);
    if (storage::is_file_key(url)) return files_.add_key(url, stored);
    // A client's data file begins with a record that names its owner and is not an object.
    if (url.find("://") == std::string::npos) {
      client_file_ = true;
      return {};
    }
    Result<void> decoded = client_file_ ? outcome(sync::read_kept(stored)) : load(url, stored);
    if (decoded.ok() || decoded.error().code() == Code::kUnavailable) return decoded;
    return Error(Code::kMalformed, decoded.error().message());
  }
  bool has_row(const storage::Stored& stored, ByteView row) {
    const std::optional<room::StoredRow> parts = room::StoredRow::read(row);
    // A row of another format is never used.
    if (!parts) return true;
    query::Query query;
    if (parts->words) query.search = query::Search::parse("any").value();
    const auto read = room::read_unloaded(stored, query, *this, nullptr);
    return read && std::ranges::equal(read->stored_row, row);
  }
  bool client_file() const { return client_file_; }
  const std::vector<std::string>& warnings() const { return warnings_; }

  /// Adds the missing parts of histories and files to `findings`, and names the objects of damaged
  /// parts.
  void finish(adapters::Findings& findings) const {
    std::vector<std::string> missing = histories_.missing_parts();
    for (std::string& key : files_.missing_parts()) missing.push_back(std::move(key));
    for (const std::string& key : missing) {
      if (std::ranges::count(findings.damaged, key, &adapters::DamagedObject::url) > 0) continue;
      findings.damaged.push_back({.url = key, .problem = "it is missing"});
      ++findings.objects;
    }
    for (adapters::DamagedObject& part : findings.damaged) {
      const bool of_file = storage::is_file_key(part.url);
      if (!of_file && !storage::is_history_key(part.url)) continue;
      const std::optional<std::string> object =
          of_file ? files_.object_of(part.url) : histories_.object_of(part.url);
      if (!object) continue;
      part.problem = (of_file ? "a part of a file (" : "a part of its history (") + part.url +
                     "): " + part.problem;
      part.url = *object;
    }
  }

 private:
  template <typename T>
  static Result<void> outcome(const Result<T>& result) {
    return result.ok() ? Result<void>() : result.error();
  }
  Result<void> load(const std::string& url, const storage::Stored& stored) {
    SYNCLINE_TRY_ASSIGN(head, stored::read_head(url, stored.head));
    histories_.add_object(head);
    files_.add_object(head);
    if (const auto warning = access::version_warning(head.rules); warning && !head.deleted_ms)
      warnings_.push_back(url + ": version 1 of its rules " + *warning);
    if (!head.deleted_ms)
      for (const std::string& fault : access::faults_of(head.rules))
        warnings_.push_back(url + ": " + fault);
    if (peer::owner_of(head.url).ok()) return outcome(peer::decode_stored(*crypto_, stored));
    return head.deleted_ms ? Result<void>() : outcome(stored::load_state(stored, *this));
  }
  /// Only client ids are drawn, and nothing is written under them.
  std::uint64_t next() override { return 0x5ca1ab1e; }

  bool client_file_ = false;
  std::vector<std::string> warnings_;
  stored::HistoryCheck histories_;
  stored::FileCheck files_;
  const std::shared_ptr<ssb::Crypto> crypto_ = adapters::make_sodium_crypto();
};

/// `text` without control characters, because a damaged file may hold any bytes.
std::string printable(std::string text) {
  for (char& one : text)
    if (static_cast<unsigned char>(one) < 0x20 || one == 0x7f) one = '?';
  return text;
}

std::string count_of_objects(std::size_t count) {
  return std::to_string(count) + (count == 1 ? " object" : " objects");
}

void print_findings(const adapters::Findings& findings) {
  for (const std::string& problem : findings.problems) print("file: " + printable(problem) + "\n");
  for (const adapters::DamagedObject& object : findings.damaged)
    print(printable("damaged: " + object.url + ": " + object.problem) + "\n");
}

Value findings_as_json(const std::string& file, const adapters::Findings& findings) {
  Value::Array damaged;
  for (const adapters::DamagedObject& object : findings.damaged)
    damaged.push_back(Value::object({{"url", object.url}, {"problem", object.problem}}));
  Value::Array problems(findings.problems.begin(), findings.problems.end());
  return Value::object({{"file", file},
                        {"ok", findings.clean()},
                        {"objects", findings.objects},
                        {"damaged", std::move(damaged)},
                        {"problems", std::move(problems)}});
}

/// The database that `--data` or an argument names.
std::string database_at(const std::string& path) {
  Result<std::string> file = adapters::find_database(path);
  if (file.ok()) return *std::move(file);
  throw Error(Code::kNotFound,
              file.error().message() + "; name the hub's data directory with --data DIR");
}

adapters::Findings check_file(const std::string& file) {
  ObjectDecoder decoder;
  std::size_t own_keys = 0;
  const auto decode = [&](const std::string& url, const storage::Stored& stored) {
    if (sync::is_own_key(url)) ++own_keys;
    return decoder.decode(url, stored);
  };
  adapters::Findings findings =
      adapters::check_database(file, decode, {}, std::bind_front(&ObjectDecoder::has_row, &decoder))
          .take_or_throw();
  findings.objects -= own_keys;
  for (const std::string& warning : decoder.warnings()) note("warning: " + printable(warning));
  decoder.finish(findings);
  return findings;
}

/// `name` is a file, or describes a cluster.
int report_check(const std::string& name, const adapters::Findings& findings, bool json) {
  if (json) {
    print(json_text(findings_as_json(name, findings)));
  } else {
    print_findings(findings);
    if (findings.clean()) print("ok: " + count_of_objects(findings.objects) + " in " + name + "\n");
  }
  if (findings.clean()) return kDone;
  std::string summary = name + ": " + std::to_string(findings.damaged.size()) + " of " +
                        count_of_objects(findings.objects) + " damaged";
  if (!findings.problems.empty())
    summary +=
        ", and the file has damaged pages; restore a backup, or stop the hub and run "
        "`syncline check --repair`";
  else
    summary += "; delete or replace them (in a client's file: forget), or restore a backup";
  complain(summary);
  return kFailed;
}

adapters::Findings check_cluster(const adapters::NatsOptions& nats) {
  const TemporaryDirectory scratch;
  const std::string copy = scratch.path() + "/syncline.db";
  std::vector<adapters::DamagedObject> unreadable = read_cluster(nats, copy);
  adapters::Findings findings = check_file(copy);
  findings.objects += unreadable.size();
  std::ranges::move(unreadable, std::back_inserter(findings.damaged));
  return findings;
}

/// Verifies the selected objects, and notes what the restore has to send.
RestorePlan plan_restore(const std::string& backup, const adapters::KeySelection& select) {
  const StillWorking progress("verifying " + backup);
  RestorePlan plan;
  ObjectDecoder decoder;
  const auto add = [&](const std::string& key, const storage::Stored& stored) -> Result<void> {
    SYNCLINE_TRY(decoder.decode(key, stored));
    plan.add(key, stored);
    return {};
  };
  adapters::Findings findings = adapters::check_database(backup, add, select).take_or_throw();
  if (!findings.problems.empty())
    throw Error(
        Code::kMalformed,
        "the backup is damaged, so nothing was restored: run `syncline check " + backup + "`");
  decoder.finish(findings);
  for (const adapters::DamagedObject& object : findings.damaged)
    plan.objects[object.url].damage = object.problem;
  return plan;
}

int restore_objects(const Restore& arguments) {
  if (arguments.cluster.data_named || arguments.cluster.named)
    throw Usage{
        "--only sends objects to a running hub: give --hub in place of --data or --cluster"};
  const adapters::KeySelection select = select_objects(*arguments.only);
  const std::string backup = adapters::find_database(arguments.file).take_or_throw();
  return send_objects(arguments, backup, plan_restore(backup, select));
}

}  // namespace

int run(const Check& arguments) {
  if (const auto nats = cluster_to_maintain(arguments.cluster)) {
    if (arguments.repair)
      throw Usage{"--repair works on a file, not on a cluster: name it with --data DIR"};
    return report_check(describe_cluster(*nats), check_cluster(*nats), arguments.json);
  }
  const std::string file = database_at(arguments.data);
  adapters::Findings findings = check_file(file);
  if (arguments.repair && !findings.clean()) {
    const adapters::Replacement repaired = adapters::repair_database(file).take_or_throw();
    note("rebuilt " + file + "; the previous file is kept as " + repaired.previous);
    for (const std::string& loss : repaired.findings.problems) note(loss);
    findings = check_file(file);
  } else if (std::error_code failed;
             std::filesystem::exists(adapters::os::to_path(file + ".damaged"), failed)) {
    note("this database was repaired earlier; `syncline check " + file +
         ".damaged` shows the damage at that time");
  }
  return report_check(file, findings, arguments.json);
}

int run(const Backup& arguments) {
  const adapters::KeySelection select = arguments.only ? select_objects(*arguments.only) : nullptr;
  if (std::error_code failed;
      select && std::filesystem::exists(adapters::os::to_path(arguments.file), failed))
    throw Error(
        Code::kConflict,
        arguments.file + " exists, and a backup with --only replaces no file; choose another name");
  if (const auto nats = cluster_to_maintain(arguments.cluster))
    return back_up_cluster(*nats, arguments.file, select);
  const std::string file = database_at(arguments.data);
  std::optional<StillWorking> progress;
  if (select) progress.emplace("writing " + arguments.file);
  const auto findings = adapters::back_up_database(file, arguments.file, select).take_or_throw();
  print_findings(findings);
  print("backed up " + count_of_objects(findings.objects - findings.damaged.size()) + " to " +
        arguments.file + "\n");
  if (output_is_terminal()) note("source: " + file);
  if (findings.clean()) return kDone;
  complain(file +
           " is damaged, so the backup is incomplete; keep your earlier backups, and run "
           "`syncline check`");
  return kFailed;
}

int run(const Restore& arguments) {
  if (arguments.only) return restore_objects(arguments);
  if (const auto nats = cluster_to_maintain(arguments.cluster)) {
    const int status = restore_cluster(*nats, arguments.file);
    note_restored_rights();
    return status;
  }
  const std::string backup = adapters::find_database(arguments.file).take_or_throw();
  ObjectDecoder decoder;
  const auto decode = [&](const std::string& url, const storage::Stored& stored) -> Result<void> {
    SYNCLINE_TRY(decoder.decode(url, stored));
    if (!decoder.client_file()) return {};
    return Error(Code::kConflict, "other_use",
                 backup + " is a client's data file, not a backup of a hub");
  };
  const adapters::Replacement restored =
      adapters::restore_database(backup, arguments.data, decode, stored::drop_offer)
          .take_or_throw();
  const adapters::Findings& findings = restored.findings;
  print_findings(findings);
  print("restored " + count_of_objects(findings.objects - findings.damaged.size()) + " to " +
        arguments.data + "\n");
  if (output_is_terminal()) note("source: " + backup);
  if (!restored.previous.empty()) note("the previous database is kept as " + restored.previous);
  note_restored_rights();
  return kDone;
}

}  // namespace syncline::command
