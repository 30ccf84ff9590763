// The parts of the public Syncer that list, read, name and restore versions.
#include <utility>

#include "base/iso_time.hpp"
#include "syncline/converted.hpp"
#include "syncline/syncer_impl.hpp"

namespace syncline {
namespace {

Value arguments_at(const VersionId& at) {
  if (const auto* const number = std::get_if<std::int64_t>(&at.choice()))
    return Value::object({{"at", *number}});
  if (const auto* const name = std::get_if<std::string>(&at.choice()))
    return Value::object({{"at", *name}});
  const auto time = std::get<VersionId::Time>(at.choice()).time_since_epoch();
  return Value::object(
      {{"at", format_iso_time(std::chrono::floor<std::chrono::milliseconds>(time).count())}});
}

Version version_from(const Value& entry) {
  const std::int64_t time_ms = parse_iso_time(entry["time"].string()).value_or(0);
  const Value* const name = entry.find("name");
  return {.number = entry["version"].as<std::uint64_t>(),
          .by = entry["by"].string(),
          .time = VersionId::Time(std::chrono::milliseconds(time_ms)),
          .name = name != nullptr ? name->string() : ""};
}

VersionList version_list_from(const Value& page) {
  VersionList list{page["first"].as<std::uint64_t>(), page["last"].as<std::uint64_t>()};
  for (const Value& entry : page["versions"].items()) list.versions.push_back(version_from(entry));
  return list;
}

template <typename T>
Pending<T> request_history(const auto& impl, const std::string& url, const char* op,
                           const Value& arguments, T (*convert)(const Value&)) {
  return impl->template ask<T>([&](auto done) {
    impl->syncer->calls().history(url, op, arguments, [done, convert](Result<Value> answer) {
      done(converted(std::move(answer), convert));
    });
  });
}

}  // namespace

Pending<VersionList> Syncer::history(const std::string& url, VersionQuery query) {
  Value arguments =
      Value::object({{"after", query.after}, {"limit", query.limit}, {"named", query.named}});
  if (query.before) arguments.set("before", *query.before);
  return request_history(impl_, url, "list", arguments, version_list_from);
}

Pending<Value> Syncer::read_at(const std::string& url, const VersionId& at,
                               const std::string& root) {
  Value arguments = arguments_at(at);
  arguments.set("root", root);
  return request_history(impl_, url, "read", arguments, +[](const Value& value) { return value; });
}

Pending<Value::Binary> Syncer::export_at(const std::string& url, const VersionId& at) {
  return request_history(
      impl_, url, "export", arguments_at(at), +[](const Value& update) { return update.binary(); });
}

Pending<RevertResult> Syncer::revert(const std::string& url, const VersionId& at) {
  return revert(url, at, RevertOptions());
}

Pending<RevertResult> Syncer::revert(const std::string& url, const VersionId& at,
                                     const RevertOptions& options) {
  Value arguments = arguments_at(at);
  if (options.only.paths) arguments.set("only", *options.only.paths);
  return request_history(
      impl_, url, "revert", arguments, +[](const Value& result) {
        return RevertResult{result["version"].as<std::uint64_t>(), result["changed"].boolean()};
      });
}

Pending<Version> Syncer::name_version(const std::string& url, const VersionId& at,
                                      const std::string& name) {
  Value arguments = arguments_at(at);
  arguments.set("name", name);
  return request_history(impl_, url, "name", arguments, version_from);
}

Pending<Unit> Syncer::remove_version_name(const std::string& url, const VersionId& at) {
  Value arguments = arguments_at(at);
  arguments.set("name", nullptr);
  return request_history(impl_, url, "name", arguments, +[](const Value&) { return Unit(); });
}

}  // namespace syncline
