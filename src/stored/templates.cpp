#include "stored/templates.hpp"

#include <algorithm>

#include "crdt/inspect.hpp"
#include "crdt/rewrite.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {

bool Templates::is_candidate(const crdt::StateVector& state) {
  return !state.empty() && state.size() <= kTemplateClients;
}

bool Templates::add(const crdt::StateVector& state, std::optional<crdt::ClientId> own_id) {
  if (own_id && state.get(*own_id) > 0) return false;
  bool changed = false;
  for (const auto& [client, clock] : state.clocks()) {
    crdt::ID end{client, clock};
    const auto known = std::ranges::find(ends_, client, &crdt::ID::client);
    changed = changed || known == ends_.end() || clock < known->clock;
    if (known != ends_.end()) {
      end.clock = std::min(clock, known->clock);
      ends_.erase(known);
    }
    ends_.insert(ends_.begin(), end);
  }
  if (ends_.size() > kTemplateClientsKept) ends_.resize(kTemplateClientsKept);
  return changed;
}

crdt::StateVector Templates::to_keep(const crdt::Doc& doc, std::size_t tombstones_max) const {
  // Client ID 0 is the usual choice for a template, so it counts before any page has shown it.
  std::vector<crdt::ID> ends = {{0, crdt::clock_of(doc, 0)}};
  ends.insert(ends.end(), ends_.begin(), ends_.end());
  crdt::StateVector kept;
  for (const crdt::ID& end : ends) {
    if (end.clock <= kept.get(end.client)) continue;
    const std::size_t tombstones = crdt::count_tombstones(doc, end.client, end.clock);
    if (tombstones > tombstones_max) continue;
    tombstones_max -= tombstones;
    kept.set(end.client, end.clock);
  }
  return kept;
}

void Templates::write(encoding::Writer& writer) const {
  writer.var_uint(ends_.size());
  for (const crdt::ID& end : ends_) {
    writer.var_uint(end.client);
    writer.var_uint(end.clock);
  }
}

Templates Templates::read(encoding::Reader& reader) {
  Templates templates;
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    const crdt::ClientId client = reader.var_uint();
    templates.ends_.push_back({client, reader.var_uint()});
  }
  return templates;
}

}  // namespace syncline::stored
