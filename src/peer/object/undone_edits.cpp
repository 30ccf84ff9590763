#include "peer/object/undone_edits.hpp"

#include <algorithm>

#include "object/difference.hpp"
#include "stored/object_state.hpp"

namespace syncline::peer {
namespace {

/// The own undone entries, and the undone entries of others that they build on; parents first.
std::vector<const Entry*> undone_entries(const Ledger& ledger, const PublicKey& self) {
  const std::vector<const Entry*> applied = ledger.applied();
  std::set<const Entry*> visited(applied.begin(), applied.end());
  std::vector<const Entry*> order;
  for (const Entry* own : ledger.uncounted(self)) {
    // Each entry is on the stack with the number of its parents that were visited.
    std::vector<std::pair<const Entry*, std::size_t>> stack;
    if (own->is_control()) {
      order.push_back(own);
    } else if (visited.insert(own).second) {
      stack.emplace_back(own, 0);
    }
    while (!stack.empty()) {
      auto& [entry, next] = stack.back();
      const std::vector<Hash>& parents = entry->as<Data>()->parents;
      if (next == parents.size()) {
        order.push_back(entry);
        stack.pop_back();
      } else if (const Entry* parent = ledger.find(parents[next++]);
                 parent != nullptr && !parent->is_control() && visited.insert(parent).second) {
        stack.emplace_back(parent, 0);
      }
    }
  }
  return order;
}

}  // namespace

std::size_t count_undone_entries(const Object& object, const PublicKey& self) {
  const std::vector<const Entry*> undone = object.ledger().uncounted(self);
  return undone.size() - static_cast<std::size_t>(std::ranges::count_if(undone, &Entry::is_empty));
}

UndoneEdits read_undone_edits(const Object& object, const Context& context) {
  const Ledger& ledger = object.ledger();
  const std::vector<bus::Part> applied = object.view().decrypt(ledger, ledger.applied());
  const stored::ObjectState without = stored::make_state({}, context.random);
  const stored::ObjectState with = stored::make_state({}, context.random);
  room::merge_remote(*without.doc, applied, nullptr);
  room::merge_remote(*with.doc, applied, nullptr);
  room::merge_remote(
      *with.doc, object.view().decrypt(ledger, undone_entries(ledger, context.self())), nullptr);
  return {.changes = syncline::object::restorable_difference(*without.doc, *with.doc),
          .update = with.doc->encode_state_as_update_v1(without.doc->state_vector()),
          .state = with.doc->encode_state_as_update_v1()};
}

}  // namespace syncline::peer
