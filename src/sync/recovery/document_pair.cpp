#include "sync/recovery/document_pair.hpp"

#include <algorithm>
#include <utility>

#include "access/same_units.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// If another client has taken IDs of `queue`, the replica's document may have its units in place
/// of ours. Returns a document that has ours, or null if no ID is taken.
std::unique_ptr<crdt::Doc> with_own_units(const Kept& confirmed, const Queue& queue) {
  crdt::IdSet taken;
  for (const Outbox::Entry& entry : queue)
    if (entry.needs_new_ids) taken.add(units_of(decoded(*entry.update)));
  if (taken.empty()) return nullptr;
  std::unique_ptr<crdt::Doc> doc = base_before(confirmed, queue, taken);
  for (const Outbox::Entry& entry : queue) doc->apply(decoded(*entry.update));
  return doc;
}

}  // namespace

DocumentPair::DocumentPair(crdt::Doc& old_doc, crdt::Doc& new_doc, const Queue& queue,
                           RebaseOptions given)
    : options(std::move(given)),
      own(with_own_units(options.confirmed, queue)),
      before(own ? *own : old_doc),
      doc(new_doc) {
  for (const Outbox::Entry& entry : queue) {
    if (!entry.needs_new_ids || !options.has_same_ids) continue;
    const crdt::Update update = decoded(*entry.update);
    for (const auto& [client, structs] : update.structs) {
      const crdt::Clock end =
          std::min(structs.back().id.clock + structs.back().length, known.get(client));
      if (const crdt::Clock same = access::same_until(doc, structs, end); same < end)
        known.set(client, same);
    }
  }
}

const crdt::IdMap& DocumentPair::current_ids() {
  if (!options.has_same_ids) return *options.ids;
  identity = crdt::IdMap::identity(known);
  return identity;
}

bool DocumentPair::is_live_type(crdt::ID old) const {
  const std::optional<crdt::ID> id = reapplier ? new_id(old) : old;
  return id && crdt::live_type_at(doc, *id) != nullptr;
}

}  // namespace syncline::sync
