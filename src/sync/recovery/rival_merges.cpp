#include "sync/recovery/rival_merges.hpp"

#include <utility>

#include "content/rival.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Returns the units that `edits` delete without putting another member or element in their place.
crdt::IdSet removed_by(const std::vector<Outbox::Entry*>& edits) {
  crdt::IdSet removed;
  for (const Outbox::Entry* entry : edits) {
    crdt::Update update = decoded(*entry->update);
    for (const auto& [client, structs] : update.structs)
      for (const crdt::Struct& one : structs)
        if (one.origin && one.kind != crdt::StructKind::kString)
          update.deletes.remove(one.origin->client, one.origin->clock, 1);
    removed.add(update.deletes);
  }
  return removed;
}

}  // namespace

RivalMerges::RivalMerges(const DocumentPair& docs, const UndoneEdits& undone, const Queue& queue)
    : docs_(docs), undone_(undone) {
  for (const Outbox::Entry& entry : queue) {
    unreplayed_.push_back(entry.update);
    marks_.add(entry.tentative);
  }
}

void RivalMerges::note_removals(const std::vector<Outbox::Entry*>& edits) {
  removed_defaults_ = common(removed_by(edits), marks_.units);
}

std::vector<crdt::Alias> RivalMerges::yield(crdt::ID ours, crdt::SharedType& rival,
                                            bool was_deleted) {
  const crdt::Doc& source = undone_.surviving.contains(ours) ? as_created(ours) : docs_.before;
  // After an earlier creation of this writer, the rival's deleted content may be its own.
  const crdt::IdSet none;
  // A report needs the dropped content in the old document, which an undo has deleted it from.
  const bool may_drop = rivals_.insert(rival.id()).second && &source == &docs_.before;
  content::Yielded yielded =
      content::yield_to(rival, source, ours, marks_, may_drop ? initial_ : none, was_deleted);
  for (const crdt::Alias& alias : yielded.aliases)
    if (loses_claim(alias, source, rival)) return {};
  dropped_.add(yielded.dropped);
  if (!was_deleted) add_deleted_defaults(ours, rival, yielded.aliases);
  return std::move(yielded.aliases);
}

void RivalMerges::add_deleted_defaults(crdt::ID ours, crdt::SharedType& rival,
                                       std::vector<crdt::Alias>& aliases) {
  if (aliases.empty() || removed_defaults_.empty() || !crdt::live_type_at(docs_.before, ours))
    return;
  const content::Yielded all = content::yield_to(rival, as_created(ours), ours, marks_, {}, false);
  for (const auto& [from, length, to, is_container] : all.aliases)
    for (const auto& part : removed_defaults_.intersection({from.client, from.clock, length}))
      if (to)
        aliases.push_back({.from = {from.client, part.clock},
                           .length = part.length,
                           .to = crdt::ID{to->client, to->clock + part.clock - from.clock},
                           .is_container = is_container && undone_.surviving.contains(from)});
}

bool RivalMerges::loses_claim(const crdt::Alias& alias, const crdt::Doc& source,
                              const crdt::SharedType& rival) const {
  if (alias.is_container || !alias.to || !docs_.options.may_edit) return false;
  using enum content::TreeTouch::Kind;
  const auto may = [this](content::TreeTouch::Kind kind, const crdt::UnitView& unit) {
    if (!unit.key) return true;
    crdt::SharedType* const map = crdt::live_type_at(docs_.doc, *unit.parent.holder);
    return docs_.options.may_edit({.kind = kind, .type = map, .key = std::string(*unit.key)}).ok();
  };
  const auto is_free = [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit == nullptr || may(kChange, *unit)) return true;
    const auto ours = crdt::live_element_at(
        source, {alias.from.client, alias.from.clock + part.clock - alias.to->clock});
    const auto theirs = crdt::live_element_at(docs_.doc, {part.client, part.clock});
    const auto key = crdt::unit_at(docs_.doc, rival.id())->key;
    return ours && theirs && to_json(*ours) == to_json(*theirs) && may(kRemove, *unit) &&
           (!key ||
            docs_.options.may_edit({.type = rival.parent(), .key = std::string(*key)}).ok());
  };
  return !crdt::all_parts(docs_.doc, crdt::IdRange{alias.to->client, alias.to->clock, alias.length},
                          is_free);
}

const crdt::Doc& RivalMerges::as_created(crdt::ID unit) {
  if (!replayed_) replayed_ = base_document(docs_.options.confirmed, 0);
  for (; !unreplayed_.empty() && !crdt::unit_at(*replayed_, unit); unreplayed_.pop_front())
    replayed_->apply(decoded(*unreplayed_.front()));
  return *replayed_;
}

}  // namespace syncline::sync
