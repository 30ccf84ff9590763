// syncline tenants, delete-tenant and purge.
#include <algorithm>
#include <set>

#include "bulk_maintenance.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "forms.hpp"
#include "table.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

Value ask_directory(Client& hub, const char* op, Value arguments) {
  return hub.query(bus::Maintain{.url = {}, .op = op, .arguments = std::move(arguments)});
}

/// Such as "150 / 200", or "150" without a limit.
std::string with_limit(const Value& tenant, const char* name) {
  const Value& limit = tenant["limits"][name];
  return cell(tenant.find(name)) + (limit.is_null() ? "" : " / " + cell(&limit));
}

std::string state_of(const Value& tenant) {
  const auto has_reached = [&tenant](const char* name) {
    const Value& limit = tenant["limits"][name];
    return !limit.is_null() && tenant[name].number() >= limit.number();
  };
  if (has_reached("total_bytes")) return "full";
  return has_reached("objects") ? "no more objects" : "ok";
}

class TenantDeletion final : public BulkMaintenance {
 public:
  TenantDeletion(Client& client, std::vector<std::string> urls)
      : BulkMaintenance(client, std::move(urls), {.url = {}, .op = bus::maintenance_op::kDelete}) {}

 private:
  void receive(std::size_t index, const Value&) override {
    ++deleted_;
    show(url(index) + ": deleted\n");
  }
  std::string failure(std::size_t index) const override { return "cannot delete " + url(index); }
  std::string successes() const override { return std::to_string(deleted_) + " deleted"; }

  std::size_t deleted_ = 0;
};

/// Any request for a deleted object makes the hub erase what a crash has left of it.
class TombstoneVisit final : public BulkMaintenance {
 public:
  TombstoneVisit(Client& client, std::vector<std::string> urls)
      : BulkMaintenance(client, std::move(urls), {.url = {}, .op = bus::maintenance_op::kUsage}) {}

 private:
  void receive(std::size_t, const Value&) override {}
  std::string failure(std::size_t index) const override { return "cannot erase " + url(index); }
  std::string successes() const override { return {}; }
  void show_summary(const std::string&) override {}
};

class TombstonePurge final : public BulkMaintenance {
 public:
  TombstonePurge(Client& client, std::vector<std::string> urls)
      : BulkMaintenance(client, std::move(urls), {.url = {}, .op = bus::maintenance_op::kPurge}) {}

 private:
  void receive(std::size_t index, const Value& reply) override {
    if (reply["purged"] != Value(true)) return;
    ++purged_;
    show(url(index) + ": purged\n");
  }
  std::string failure(std::size_t index) const override { return "cannot purge " + url(index); }
  std::string successes() const override { return std::to_string(purged_) + " purged"; }

  std::size_t purged_ = 0;
};

/// `fate` is such as "deleted".
void print_dry_run(const std::vector<std::string>& urls, const std::string& fate) {
  const std::string end = " would be " + fate + "\n";
  std::string lines;
  for (const std::string& url : urls) lines.append(url).append(":").append(end);
  print(lines + std::to_string(urls.size()) + (urls.size() == 1 ? " object" : " objects") + end);
}

struct TenantUrls {
  std::vector<std::string> objects;
  std::vector<std::string> tombstones;
};

TenantUrls urls_of(Client& hub, const std::string& glob) {
  std::set<std::string> urls;
  std::vector<std::string> tombstones;
  for (Value::Array page = list_stored(hub, glob); !page.empty();
       page = list_stored(hub, glob, page.back()["url"].string()))
    for (const Value& object : page)
      if (object["deleted"] != Value(true) || object.find("restoring") != nullptr)
        urls.insert(object["url"].string());
      else
        tombstones.push_back(object["url"].string());
  // Only this list has the objects that are not durable.
  for (const bus::Entry& entry : hub.list(glob)) urls.insert(entry.url);
  return {{urls.begin(), urls.end()}, std::move(tombstones)};
}

}  // namespace

int run(const Tenants& arguments) {
  ask_hub(arguments.caller, [&](Client& hub) {
    const Value reply = ask_directory(hub, bus::maintenance_op::kTenants, Value::object());
    std::string lines;
    std::vector<std::vector<std::string>> rows{{"TENANT", "OBJECTS", "TOTAL", "STORED", "HISTORY",
                                                "FILES", "DELETED", "MEMORY", "LISTS", "STATE"}};
    bool has_unmeasured = false;
    Value::Array tenants = reply["tenants"].items();
    if (tenants.empty() && !arguments.json) tell("no stored object matches the tenants' pattern");
    // A script takes each line of JSON for a tenant.
    if (const Value* const outside = reply.find("outside");
        outside != nullptr && !arguments.json && (*outside)["total_bytes"] != Value(0))
      tenants.push_back(*outside);
    for (const Value& tenant : tenants) {
      lines += tenant.to_json() + "\n";
      rows.push_back({tenant["name"].string(), with_limit(tenant, "objects"),
                      with_limit(tenant, "total_bytes"), cell(tenant.find("stored_bytes")),
                      cell(tenant.find("history_bytes")), cell(tenant.find("file_bytes")),
                      cell(tenant.find("deleted_bytes")), with_limit(tenant, "memory_bytes"),
                      cell(tenant.find("list_bytes")), state_of(tenant)});
      has_unmeasured = has_unmeasured || tenant["unmeasured"] != Value(0);
    }
    if (arguments.json)
      print(lines);
    else if (!lines.empty())
      print(table(rows));
    if (has_unmeasured)
      note(
          "some objects were stored by an older hub, and count without their content: run "
          "`syncline ls --usage` once to measure them");
  });
  return kDone;
}

int run(const DeleteTenant& arguments) {
  int status = kDone;
  ask_hub(arguments.caller, [&](Client& hub) {
    const Value tenant =
        ask_directory(hub, bus::maintenance_op::kBeginTenantDeletion,
                      Value::object({{"name", arguments.name}, {"dry_run", arguments.dry_run}}));
    auto [urls, tombstones] = urls_of(hub, tenant["glob"].string());
    if (!arguments.dry_run) status = TombstoneVisit(hub, std::move(tombstones)).run();
    if (urls.empty()) return tell("the tenant " + tenant["name"].string() + " has no objects");
    if (arguments.dry_run) return print_dry_run(urls, "deleted");
    status = std::max(status, TenantDeletion(hub, std::move(urls)).run());
  });
  return status;
}

int run(const Purge& arguments) {
  const std::string glob = object_glob(arguments.glob);
  int status = kDone;
  ask_hub(arguments.caller, [&](Client& hub) {
    std::vector<std::string> urls = urls_of(hub, glob).tombstones;
    if (urls.empty()) return tell("no deleted object matches");
    if (arguments.dry_run) return print_dry_run(urls, "purged");
    status = TombstonePurge(hub, std::move(urls)).run();
  });
  return status;
}

}  // namespace syncline::command
