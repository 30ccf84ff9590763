// syncline erase-identity: asks the hub to erase an identity from each stored object.
#include "bulk_maintenance.hpp"
#include "commands.hpp"
#include "connection.hpp"
#include "forms.hpp"
#include "table.hpp"
#include "terminal.hpp"

namespace syncline::command {
namespace {

class BulkErasure final : public BulkMaintenance {
 public:
  BulkErasure(Client& client, std::vector<std::string> urls, bus::Maintain request,
              const EraseIdentity& arguments)
      : BulkMaintenance(client, std::move(urls), std::move(request)),
        as_json_(arguments.json),
        verb_(arguments.dry_run ? "would be changed" : "changed") {}

 private:
  void receive(std::size_t index, const Value& reply) override {
    const bool is_changed = reply["changed"] == Value(true);
    const std::string places = joined(reply["remains"]);
    if (!is_changed && places.empty()) return;
    if (is_changed) ++changed_;
    if (!places.empty()) ++remaining_;
    if (as_json_) return show(reply.to_json() + "\n");
    show(url(index) + ": " + (is_changed ? verb_ : "unchanged") +
         (places.empty() ? "" : "; remains in: " + places) + "\n");
  }

  std::string failure(std::size_t index) const override {
    return "cannot erase it from " + url(index);
  }

  std::string successes() const override {
    return std::to_string(changed_) + " " + verb_ + ", " + std::to_string(remaining_) +
           " still naming the identity";
  }

  void show_summary(const std::string& line) override {
    if (!as_json_) show(line);
  }

  const bool as_json_;
  const std::string verb_;
  std::size_t changed_ = 0;
  std::size_t remaining_ = 0;
};

}  // namespace

int run(const EraseIdentity& arguments) {
  const std::string identity = identities_of({arguments.identity}).front();
  if (identity == bus::kAnonymous) throw Usage{"the anonymous identity cannot be erased"};
  const bus::Maintain request{.url = {},
                              .op = bus::maintenance_op::kEraseIdentity,
                              .arguments = Value::object({{"identity", identity},
                                                          {"dry_run", arguments.dry_run},
                                                          {"lift_kicks", arguments.lift_kicks}})};
  int status = kDone;
  ask_hub(arguments.caller, [&](Client& hub) {
    std::vector<std::string> urls;
    for (Value::Array page = list_stored(hub, {}); !page.empty();
         page = list_stored(hub, {}, urls.back()))
      for (const Value& object : page) urls.push_back(object["url"].string());
    status = BulkErasure(hub, std::move(urls), request, arguments).run();
  });
  return status;
}

}  // namespace syncline::command
