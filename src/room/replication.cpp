#include "room/replication.hpp"

#include <algorithm>
#include <utility>

#include "access/same_units.hpp"
#include "crdt/inspect.hpp"

namespace syncline::room {
namespace {

bool contradicts(const crdt::Update& update, const crdt::Doc& doc) {
  return std::ranges::any_of(update.structs, [&](const auto& of_client) {
    const auto& [client, structs] = of_client;
    if (structs.empty()) return false;
    const crdt::Clock end =
        std::min(crdt::clock_of(doc, client), structs.back().id.clock + structs.back().length);
    return access::same_until(doc, structs, end) < end;
  });
}

}  // namespace

Unmerged merge_remote(crdt::Doc& doc, std::vector<bus::Part> updates,
                      std::vector<bus::Part>* changes) {
  Unmerged left{.waiting = std::move(updates)};
  const crdt::Relay relay = changes != nullptr ? crdt::Relay::kYes : crdt::Relay::kNo;
  for (bool progress = true; std::exchange(progress, false);) {
    for (bus::Part& part : std::exchange(left.waiting, {})) {
      Result<crdt::Update> update = crdt::decode_update_v1(*part.update);
      if (!update.ok()) {
        left.malformed.push_back(std::move(part.by));
        continue;
      }
      if (changes != nullptr && contradicts(*update, doc)) {
        left.conflict = true;
        return left;
      }
      crdt::drop_known(*update, doc);
      if (!doc.unmet(*update).empty()) {
        left.waiting.push_back(std::move(part));
        continue;
      }
      progress = true;
      Bytes effect = doc.apply(std::move(*update), {}, relay).update;
      if (!effect.empty()) changes->push_back({std::move(part.by), share(std::move(effect))});
    }
  }
  return left;
}

}  // namespace syncline::room
