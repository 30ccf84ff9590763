#include "access/authorship.hpp"

#include <algorithm>
#include <utility>

#include "crdt/inspect.hpp"

namespace syncline::access {

void Authorship::record(const crdt::Update& update, const crdt::StateVector& before,
                        std::string_view identity) {
  for (const auto& [client, structs] : update.structs) {
    const crdt::Clock known = before.get(client);
    for (const crdt::Struct& one : structs)
      if (one.kind != crdt::StructKind::kSkip)
        record(client, std::max(known, one.id.clock), one.id.clock + one.length, identity);
  }
}

void Authorship::record_since(const crdt::StateVector& before, const crdt::Doc& doc,
                              std::string_view identity) {
  for (const auto& [client, from] : before.clocks())
    record(client, from, crdt::clock_of(doc, client), identity);
}

void Authorship::record(crdt::ClientId client, crdt::Clock from, crdt::Clock to,
                        std::string_view identity) {
  if (from >= to) return;
  std::map<crdt::Clock, Range>& ranges = ranges_[client];
  if (!ranges.empty()) {
    // Updates arrive in order of clocks, so what is new comes after the last range.
    Range& last = ranges.rbegin()->second;
    from = std::max(from, last.to);
    if (from >= to) return;
    if (last.to == from && identities_.name(last.author) == identity) {
      last.to = to;
      return;
    }
  }
  ranges.emplace_hint(ranges.end(), from, Range{to, identities_.number_of(identity)});
}

void Authorship::reassign(const crdt::IdRange& units, std::string_view identity) {
  const auto client = ranges_.find(units.client);
  if (client == ranges_.end()) return;
  std::map<crdt::Clock, Range>& ranges = client->second;
  const crdt::Clock end = units.clock + units.length;
  for (const crdt::Clock cut : {units.clock, end}) {
    const auto after = ranges.lower_bound(cut);
    if (after == ranges.begin() || std::prev(after)->second.to <= cut) continue;
    Range& range = std::prev(after)->second;
    ranges.emplace(cut, Range{std::exchange(range.to, cut), range.author});
  }
  auto at = ranges.lower_bound(units.clock);
  for (auto inner = at; inner != ranges.end() && inner->first < end; ++inner)
    inner->second.author = identities_.number_of(identity);
  if (at != ranges.begin()) --at;
  while (at != ranges.end() && at->first < end) {
    const auto next = std::next(at);
    if (next != ranges.end() && next->first == at->second.to &&
        next->second.author == at->second.author) {
      at->second.to = next->second.to;
      ranges.erase(next);
    } else {
      at = next;
    }
  }
}

std::optional<std::string_view> Authorship::author_of(crdt::ID id) const {
  const auto client = ranges_.find(id.client);
  if (client == ranges_.end()) return std::nullopt;
  auto after = client->second.upper_bound(id.clock);
  if (after == client->second.begin()) return std::nullopt;
  const Range& range = std::prev(after)->second;
  if (id.clock >= range.to) return std::nullopt;
  return identities_.name(range.author);
}

crdt::Clock Authorship::same_author_until(crdt::ID unit, crdt::Clock end) const {
  const auto client = ranges_.find(unit.client);
  if (client == ranges_.end()) return end;
  const auto after = client->second.upper_bound(unit.clock);
  if (after != client->second.begin()) {
    // Neighbours of one author are one range.
    const Range& range = std::prev(after)->second;
    if (unit.clock < range.to) return std::min(end, range.to);
  }
  return after == client->second.end() ? end : std::min(end, after->first);
}

void Authorship::write(encoding::Writer& writer) const {
  identities_.write(writer);
  writer.var_uint(ranges_.size());
  for (const auto& [client, ranges] : ranges_) {
    writer.var_uint(client);
    writer.var_uint(ranges.size());
    crdt::Clock at = 0;
    for (const auto& [from, range] : ranges) {
      writer.var_uint(from - at);
      writer.var_uint(range.to - from);
      writer.var_uint(range.author);
      at = range.to;
    }
  }
}

Authorship Authorship::read(encoding::Reader& reader) {
  Authorship out;
  out.identities_ = IdentityTable::read(reader);
  const std::uint64_t clients = reader.var_uint();
  for (std::uint64_t i = 0; i < clients && !reader.failed(); ++i) {
    const crdt::ClientId client = reader.var_uint();
    std::map<crdt::Clock, Range>& ranges = out.ranges_[client];
    const std::uint64_t count = reader.var_uint();
    crdt::Clock at = 0;
    for (std::uint64_t j = 0; j < count && !reader.failed(); ++j) {
      const crdt::Clock from = at + reader.var_uint();
      const std::uint64_t length = reader.var_uint();
      const IdentityTable::Number author = out.identities_.read_number(reader);
      if (length == 0 || from > encoding::kMaxSafeInteger || length > encoding::kMaxSafeInteger)
        reader.fail("a range of authorship is out of bounds");
      if (reader.failed()) break;
      at = from + length;
      ranges.emplace_hint(ranges.end(), from, Range{at, author});
    }
  }
  return out;
}

bool operator==(const Authorship& a, const Authorship& b) {
  const auto same_range = [&](const auto& one, const auto& other) {
    return one.first == other.first && one.second.to == other.second.to &&
           a.identities_.name(one.second.author) == b.identities_.name(other.second.author);
  };
  return std::ranges::equal(a.ranges_, b.ranges_, [&](const auto& one, const auto& other) {
    return one.first == other.first && std::ranges::equal(one.second, other.second, same_range);
  });
}

}  // namespace syncline::access
