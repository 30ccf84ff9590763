#include "crdt/excerpt.hpp"

#include <algorithm>
#include <map>

#include "crdt/update_stream.hpp"

namespace syncline::crdt {

void Excerpt::add(const UnitView& unit) {
  ++size_;
  units_[unit.id.client].push_back({unit.id.clock, unit.length});
  if (unit.deleted) deleted_[unit.id.client].push_back({unit.id.clock, unit.length});
}

void Excerpt::add_content(ID holder) {
  for (std::vector<ID> open{holder}; !open.empty();) {
    const TypeView type{.holder = open.back()};
    open.pop_back();
    each_struct_in(doc_, type, [&](const UnitView& unit) {
      add(unit);
      if (unit.kind == StructKind::kType) open.push_back(unit.id);
    });
  }
}

void Excerpt::add_alone(ID unit) {
  ++size_;
  const UnitView view = *unit_at(doc_, unit);
  Struct& one = alone_.emplace_back(std::move(structs_of(doc_, unit, unit.clock + 1).front()));
  one.origin.reset();
  one.right_origin.reset();
  one.holder = view.parent.holder;
  one.set_root(view.parent.holder ? std::nullopt : std::optional(view.parent.root));
  one.set_key(view.key);
  if (view.deleted) deleted_[unit.client].push_back({unit.clock, 1});
}

Bytes Excerpt::encode(const StateVector& clocks) const {
  std::map<ClientId, std::vector<Struct>, std::greater<>> by_client;
  for (const auto& [client, clock] : clocks.clocks()) by_client[client];
  for (const Struct& one : alone_) by_client[one.id.client].push_back(one);
  const IdSet units = IdSet::of(units_);
  for (const auto& [client, ranges] : units.ranges())
    for (const IdSet::Range& range : ranges)
      std::ranges::move(structs_of(doc_, {client, range.clock}, range.end()),
                        std::back_inserter(by_client[client]));

  StructWriter out;
  IdSet::ByClient deleted = deleted_;
  for (auto& [client, structs] : by_client) {
    if (!alone_.empty()) std::ranges::sort(structs, {}, &Struct::id);
    ID next{client, 0};
    const auto fill_to = [&](Clock clock) {
      if (clock <= next.clock) return;
      out.write({.id = next, .length = clock - next.clock});
      deleted[next.client].push_back({next.clock, clock - next.clock});
    };
    for (const Struct& one : structs) {
      fill_to(one.id.clock);
      out.write(one.view());
      next.clock = one.id.clock + one.length;
    }
    fill_to(clocks.get(client));
  }
  return out.finish(IdSet::of(std::move(deleted)));
}

}  // namespace syncline::crdt
