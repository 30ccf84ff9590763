#include "access/new_values.hpp"

#include "crdt/moves.hpp"

namespace syncline::access {

using crdt::StructKind;

bool NewValues::is_direct(const NewStruct& added) const {
  return added.touch != kNoTouch && added.from->kind != StructKind::kDeleted &&
         added.holder == touches_.touches[added.touch].node.type.holder;
}

const crdt::Doc& NewValues::copies() {
  if (copies_) return *copies_;
  std::vector<crdt::Move> values;
  for (const NewStruct& added : touches_.structs)
    if (is_direct(added)) values.push_back({.to = added.from->id});
  copies_ = crdt::copies_in(update_, values);
  is_complete_ = has_all_structs(*copies_, touches_);
  return *copies_;
}

std::optional<crdt::ID> NewValues::anchor_of(const NewStruct& added) {
  const auto anchor_behind = [this](std::optional<crdt::ID> origin) {
    const auto run = origin ? anchors_.lower_bound(*origin) : anchors_.end();
    const bool is_new = run != anchors_.end() && run->first.client == origin->client &&
                        run->second.first <= origin->clock;
    return is_new ? run->second.second : origin;
  };
  // Origins come first in this order.
  if (anchors_.empty())
    for (const NewStruct& one : touches_.structs) {
      const crdt::ClientId client = one.from->id.client;
      const std::optional<crdt::ID> anchor =
          anchor_behind(one.begin > one.from->id.clock ? crdt::ID{client, one.begin - 1}
                                                       : std::optional<crdt::ID>(one.from->origin));
      anchors_.emplace(crdt::ID{client, one.end() - 1}, std::pair(one.begin, anchor));
    }
  return anchor_behind(crdt::ID{added.from->id.client, added.begin});
}

std::vector<NewValues::Placed> NewValues::of(const Touch& touch) {
  std::vector<Placed> values;
  for (const std::size_t index : touch.structs) {
    const NewStruct& added = touches_.structs[index];
    const crdt::Struct& item = *added.from;
    const bool is_in_text = !touch.node.step && item.kind != StructKind::kType;
    if (!is_direct(added) || is_in_text) continue;
    const std::optional<crdt::ID> anchor = touch.entry ? std::nullopt : anchor_of(added);
    std::vector<Value> plain;
    if (item.kind == StructKind::kAny) plain = item.content().values;
    for (crdt::ID id{item.id.client, touch.entry ? added.end() - 1 : added.begin};
         id.clock < added.end(); ++id.clock) {
      if (update_.deletes.contains(id)) continue;
      values.push_back({plain.empty() ? Stored::at(copies(), id)
                                      : Stored(std::move(plain[id.clock - item.id.clock])),
                        anchor});
      is_complete_ = is_complete_ && values.back().value.exists();
    }
  }
  return values;
}

}  // namespace syncline::access
