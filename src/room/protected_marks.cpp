#include "room/protected_marks.hpp"

#include <set>

#include "base/fnv.hpp"
#include "bus/incarnation.hpp"
#include "crdt/inspect.hpp"

namespace syncline::room {
namespace {

using Marks = std::set<crdt::ClientId>;

constexpr crdt::Clock kFewestUnits = crdt::Clock{1} << 20;

crdt::Clock units_of(const std::string& url) { return kFewestUnits + fnv1a(url) % kFewestUnits; }

/// It has 32 bits, because yrs before 0.26 truncates wider IDs.
crdt::ClientId mark_of(const std::string& url, const std::string& name) {
  return fnv1a(url + " " + name);
}

/// A client that the room has is a real one, or a mark that an import has stored.
bool is_mark(crdt::ClientId client, crdt::Clock end, const stored::ObjectState& room) {
  return end >= kFewestUnits && end == units_of(room.head.url) &&
         crdt::clock_of(*room.doc, client) == 0;
}

Result<void> admit(const Marks& marks, const stored::Head& head) {
  // The copies of a deleted object get nothing into its successor.
  if (marks.empty() || !head.buried_nonces.empty()) return {};
  const bool was_protected = head.epoch > 1 || head.rules != access::Rules::open();
  const auto has = [&](const std::string& name) { return marks.contains(mark_of(head.url, name)); };
  if (was_protected &&
      (has(head.owner) || has(lineage_of(head.incarnation, true)) || has(lineage_of({}, false))))
    return {};
  return Error(Code::kUnavailable, "lost",
               "lost: the hub lacks this protected document or its rules; its owner must create it "
               "again, or get it back");
}

}  // namespace

std::string lineage_of(std::string_view incarnation, bool is_durable) {
  return std::string(is_durable ? bus::base_of(incarnation) : "in memory");
}

Bytes protected_marks(const std::string& url, const std::string& owner,
                      const std::string& lineage) {
  crdt::Update update;
  for (const crdt::ClientId mark : Marks{mark_of(url, owner), mark_of(url, lineage)})
    update.structs[mark].push_back({.id = {mark, 0}, .length = units_of(url)});
  return crdt::encode_update_v1(update);
}

Result<void> check_protected_marks(const crdt::StateVector& copy, const stored::ObjectState& room) {
  Marks marks;
  for (const auto& [client, end] : copy.clocks())
    if (is_mark(client, end, room)) marks.insert(client);
  return admit(marks, room.head);
}

Result<void> take_protected_marks(crdt::Update& update, const stored::ObjectState& room) {
  Marks marks;
  for (const auto& [client, structs] : update.structs)
    if (structs.size() == 1 && !structs[0].is_item() && is_mark(client, structs[0].length, room))
      marks.insert(client);
  // A difference between two copies has the marks only in its delete set.
  for (const auto& [client, ranges] : update.deletes.ranges())
    if (!update.structs.contains(client) && is_mark(client, ranges.back().end(), room))
      marks.insert(client);
  for (const crdt::ClientId mark : marks) {
    update.structs.erase(mark);
    update.deletes.remove(mark, 0, units_of(room.head.url));
  }
  return admit(marks, room.head);
}

}  // namespace syncline::room
