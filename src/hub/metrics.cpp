#include "hub/metrics.hpp"

#include <string_view>

#include "encoding/json.hpp"

namespace syncline::hub {
namespace {

class MetricsPage {
 public:
  /// Begins a metric: `type` is gauge, counter or histogram.
  void begin(std::string_view name, std::string_view type, std::string_view help) {
    name_ = "syncline_" + std::string(name);
    text_ += "# HELP " + name_ + " " + std::string(help) + "\n# TYPE " + name_ + " " +
             std::string(type) + "\n";
  }
  /// A sample of it; `suffix` holds its labels, too.
  void add(double value, std::string_view suffix = {}) {
    text_ += name_ + std::string(suffix) + " " + encoding::write_number(value) + "\n";
  }
  void add(std::uint64_t value, std::string_view suffix = {}) {
    text_ += name_ + std::string(suffix) + " " + std::to_string(value) + "\n";
  }
  std::string take() { return std::move(text_); }

 private:
  std::string name_;
  std::string text_;
};

void add_durations(MetricsPage& page, const room::Durations& durations) {
  std::uint64_t count = 0;
  for (std::size_t i = 0; i < durations.counts().size(); ++i) {
    count += durations.counts()[i];
    const std::string bound = i < room::Durations::kBounds.size()
                                  ? encoding::write_number(room::Durations::kBounds[i])
                                  : "+Inf";
    page.add(count, "_bucket{le=\"" + bound + "\"}");
  }
  page.add(durations.sum(), "_sum");
  page.add(count, "_count");
}

}  // namespace

std::string metrics_text(const host::Host& host, std::size_t connections) {
  const room::Counters& rooms = host.counters();
  MetricsPage page;
  page.begin("connections", "gauge", "Open WebSockets.");
  page.add(connections);
  page.begin("sessions", "gauge", "Programs and documents that these connections are for.");
  page.add(host.sessions());
  page.begin("objects_loaded", "gauge", "Objects in memory.");
  page.add(host.rooms().loaded());
  page.begin("updates_total", "counter", "Changes of objects that were taken.");
  page.add(rooms.updates);
  page.begin("update_bytes_total", "counter", "Bytes of these changes.");
  page.add(rooms.update_bytes);
  page.begin("updates_refused_total", "counter",
             "Changes that rules or schemas forbade, in whole or in part, and whose author was "
             "told.");
  page.add(rooms.updates_refused);
  page.begin("updates_left_out_total", "counter",
             "Changes that plain Yjs clients brought from before and may not make: left out "
             "without a word.");
  page.add(rooms.updates_left_out);
  page.begin("store_seconds", "histogram", "From a decision to its being stored for good.");
  add_durations(page, rooms.stored);
  page.begin("store_failures_total", "counter",
             "Decisions that could not be stored, and do not hold: the log says why.");
  page.add(rooms.not_stored);
  return page.take();
}

}  // namespace syncline::hub
