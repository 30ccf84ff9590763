#include "sync/unplaced.hpp"

#include <algorithm>
#include <utility>

#include "content/tree.hpp"
#include "crdt/inspect.hpp"
#include "object/reapply.hpp"
#include "object/roots.hpp"
#include "sync/recovery/rebase.hpp"
#include "sync/trees.hpp"

namespace syncline::sync {
namespace {

bool has_place(const Change& change, crdt::Doc& room) {
  if (crdt::content_of_root(room, change.root).kind == crdt::TypeKind::kUntyped) return false;
  Path path = change.path;
  if (change.type == Change::Type::kAdd && !path.empty()) path.pop_back();
  return path.empty() ||
         content::Tree(object::open_root(room, change.root, object::root_kind_for(change)), {}, {})
             .get(path)
             .ok();
}

bool has_reached(const crdt::Update& update, const crdt::Doc& room) {
  return !update.structs.empty() && std::ranges::all_of(update.structs, [&](const auto& of) {
    return of.second.back().id.clock < crdt::clock_of(room, of.first);
  });
}

}  // namespace

Changes find_unplaced(Kept kept, const std::deque<Outbox::Entry>& queue, crdt::Doc& room) {
  kept.queue.clear();
  for (const Outbox::Entry& entry : queue) {
    if (entry.relayed) continue;
    if (entry.refused || has_reached(decoded(*entry.update), room)) {
      kept.base.push_back(entry.update);
    } else {
      kept.queue.push_back({.update = entry.update});
    }
  }
  if (kept.queue.empty()) return {};
  Changes changes = find_unsent(kept);
  std::erase_if(changes, [&](const Change& change) { return has_place(change, room); });
  return changes;
}

}  // namespace syncline::sync
