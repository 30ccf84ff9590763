#include "bulk_maintenance.hpp"

namespace syncline::command {
namespace {

/// Each request makes the hub read a whole object.
constexpr std::size_t kLoadsAtOnce = 8;

class UsageSurvey final : public BulkMaintenance {
 public:
  UsageSurvey(Client& client, std::vector<std::string> urls, std::vector<bus::Entry>& entries)
      : BulkMaintenance(client, std::move(urls), {.url = {}, .op = bus::maintenance_op::kUsage}),
        entries_(entries) {}

 private:
  void receive(std::size_t index, const Value& reply) override {
    for (const auto& [name, value] : reply.members()) entries_[index].about.set(name, value);
  }
  std::string failure(std::size_t index) const override { return "cannot measure " + url(index); }
  std::string successes() const override { return {}; }
  void show_summary(const std::string&) override {}

  std::vector<bus::Entry>& entries_;
};

}  // namespace

Value::Array list_stored(Client& hub, const std::string& glob, const std::string& after) {
  const Value page =
      hub.query(bus::Maintain{.url = {},
                              .op = bus::maintenance_op::kListAll,
                              .arguments = Value::object({{"glob", glob}, {"after", after}})});
  return page["objects"].items();
}

int add_usage(Client& hub, std::vector<bus::Entry>& entries) {
  std::vector<std::string> urls;
  urls.reserve(entries.size());
  for (const bus::Entry& entry : entries) urls.push_back(entry.url);
  const int status = UsageSurvey(hub, std::move(urls), entries).run();
  std::erase_if(
      entries, [](const bus::Entry& entry) { return entry.about.find("stored_bytes") == nullptr; });
  return status;
}

bool BulkMaintenance::start(std::size_t index) {
  if (open_ == kLoadsAtOnce) return false;
  ++open_;
  bus::Maintain request = request_;
  request.url = urls_[index];
  send(index, [&](sync::Syncer& syncer, const Report& report) {
    syncer.calls().query(std::move(request), [this, index, report](const Result<Value>& reply) {
      report([this, index, reply] { return finish(index, reply); });
    });
  });
  return true;
}

Result<void> BulkMaintenance::finish(std::size_t index, const Result<Value>& reply) {
  --open_;
  if (reply.ok())
    receive(index, *reply);
  else if (reply.error().code() != Code::kGone && reply.error().code() != Code::kNotFound)
    return reply.error();
  return {};
}

}  // namespace syncline::command
