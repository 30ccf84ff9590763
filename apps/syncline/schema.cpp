// syncline schema: gives all objects that match a glob a new schema.
//
// The hub skips the operations for an object that has the schema already, so repeating the command
// resumes it.
#include "schema/schema.hpp"

#include <set>

#include "bulk_run.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "forms.hpp"

namespace syncline::command {
namespace {

Error without_prefix(const Error& error, const std::string& prefix) {
  if (!error.message().starts_with(prefix)) return error;
  return {error.code(), std::string(error.reason()), error.message().substr(prefix.size())};
}

class BulkMigration final : public BulkRun {
 public:
  /// `request` lacks the URL. It and `objects` must outlive the run.
  BulkMigration(Client& client, const std::vector<bus::Entry>& objects,
                const bus::SetSchema& request, bool only_older)
      : BulkRun(client, objects.size(), "object"),
        objects_(objects),
        request_(request),
        only_older_(only_older) {}

 private:
  bool has_minimum() const { return request_.min_app_version.is_number(); }

  bool start(std::size_t index) override {
    send(index, [&](sync::Syncer& syncer, const Report& report) {
      has_minimum() ? migrate_unless_newer(syncer, index, report)
                    : migrate(syncer, index, 0, report);
    });
    return true;
  }

  /// Thread: the syncer's executor.
  void migrate_unless_newer(sync::Syncer& syncer, std::size_t index, const Report& report) {
    syncer.calls().describe(
        objects_[index].url, [this, &syncer, index, report](const Result<Value>& about) {
          if (!about.ok())
            return report([this, index, about] { return finish(index, about.error()); });
          const auto own = (*about)["min_app_version"].as<std::uint64_t>();
          const auto given = request_.min_app_version.as<std::uint64_t>();
          if ((own > given && given > 0) || (only_older_ && own == given))
            return report([this] { return skip(); });
          // The epoch keeps this request from undoing a newer migration that has come in between.
          migrate(syncer, index, (*about)["epoch"].as<std::uint64_t>(), report);
        });
  }

  /// Thread: the syncer's executor.
  void migrate(sync::Syncer& syncer, std::size_t index, std::uint64_t if_epoch,
               const Report& report) {
    bus::SetSchema request = request_;
    request.url = objects_[index].url;
    request.if_epoch = if_epoch;
    syncer.calls().set_schema(std::move(request),
                              [this, index, report](const Result<SetSchemaResult>& result) {
                                report([this, index, result] { return finish(index, result); });
                              });
  }

  Result<void> skip() {
    ++skipped_;
    return {};
  }

  Result<void> finish(std::size_t index, const Result<SetSchemaResult>& result) {
    if (!result.ok()) return without_prefix(result.error(), objects_[index].url + ": ");
    ++(result->changed ? migrated_ : unchanged_);
    for (const std::string& warning : result->warnings)
      if (warnings_.insert(warning).second) warn_of(objects_[index].url, {warning});
    return {};
  }

  std::string failure(std::size_t index) const override {
    return "cannot migrate " + objects_[index].url;
  }

  std::string successes() const override {
    return std::to_string(migrated_) + (request_.dry_run ? " would be migrated, " : " migrated, ") +
           std::to_string(unchanged_) + " unchanged" +
           (only_older_ || skipped_ > 0 ? ", " + std::to_string(skipped_) + " skipped" : "");
  }

  const std::vector<bus::Entry>& objects_;
  const bus::SetSchema& request_;
  const bool only_older_;
  std::size_t migrated_ = 0;
  std::size_t unchanged_ = 0;
  std::size_t skipped_ = 0;
  /// Each is printed for the first object that has it.
  std::set<std::string> warnings_;
};

bus::SetSchema migration_of(const SetSchema& arguments) {
  bus::SetSchema request{.url = {}, .dry_run = arguments.dry_run, .once = true};
  Warnings repeated;
  request.schema = read_json_file(arguments.file, repeated, [](Value source) {
    if (!source.is_null()) (void)schema::Schema::compile(source).take_or_throw();
    return source;
  });
  warn(arguments.file, repeated);
  if (arguments.operations) {
    request.ops = read_json_file(*arguments.operations, repeated, [](Value list) {
      return bus::read_operations(std::move(list)).take_or_throw();
    });
    warn(*arguments.operations, repeated);
  }
  if (arguments.min_app_version)
    request.min_app_version = min_app_version_of(*arguments.min_app_version);
  return request;
}

}  // namespace

int run(const SetSchema& arguments) {
  // An unset shell variable must not select every object.
  if (arguments.glob.empty()) throw Usage{"GLOB is empty: name the objects to migrate"};
  const std::string glob = object_glob(arguments.glob);
  const bus::SetSchema request = migration_of(arguments);
  int status = kDone;
  ask_hub(arguments.caller, [&](Client& hub) {
    const std::vector<bus::Entry> objects = hub.list(glob);
    if (objects.empty())
      throw Error(Code::kNotFound,
                  "no object that " + hub.identity() + " may read matches " + glob);
    status = BulkMigration(hub, objects, request, arguments.only_older).run();
  });
  return status;
}

}  // namespace syncline::command
