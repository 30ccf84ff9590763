#include "crdt/pending_structs.hpp"

#include <algorithm>

#include "crdt/inspect.hpp"
#include "crdt/schedule.hpp"

namespace syncline::crdt {
namespace {

/// The clocks that a document reaches by integrating structs.
class ReachedClocks {
 public:
  explicit ReachedClocks(const Doc& doc) : doc_(doc) {}

  Clock state(ClientId client) const {
    const auto found = clocks_.find(client);
    return found == clocks_.end() ? clock_of(doc_, client) : found->second;
  }
  void apply(const Struct& item, std::uint64_t known) {
    if (known < item.length) clocks_[item.id.client] = item.id.clock + item.length;
  }

 private:
  const Doc& doc_;
  ClientMap<Clock> clocks_;
};

}  // namespace

void drop_pending(Update& update, const Doc& doc) {
  ReachedClocks reached(doc);
  Schedule(reached, update.structs).run();
  for (auto& [client, structs] : update.structs) {
    const Clock end = reached.state(client);
    std::erase_if(structs, [end](const Struct& item) { return item.id.clock + item.length > end; });
    while (!structs.empty() && structs.back().kind == StructKind::kSkip) structs.pop_back();
  }
  update.structs.erase_if([](const auto& section) { return section.second.empty(); });

  DeleteSet deletes;
  for (const auto& [client, ranges] : update.deletes.ranges()) {
    const Clock end = reached.state(client);
    for (const IdSet::Range& range : ranges)
      if (range.clock < end)
        deletes.add(client, range.clock, std::min(range.end(), end) - range.clock);
  }
  update.deletes = std::move(deletes);
}

Result<void> trim_import(Update& update, const Doc& doc) {
  drop_pending(update, doc);
  if (!update.structs.empty() && doc.unmet(update).empty()) return {};
  return Error(Code::kConflict, "gap",
               "the update depends on changes that are neither in it nor in the object: import the "
               "whole document");
}

}  // namespace syncline::crdt
