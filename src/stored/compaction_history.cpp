#include "stored/compaction_history.hpp"

#include <algorithm>
#include <utility>

#include "bus/incarnation.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {

void CompactionHistory::add(std::string from, const crdt::IdMap& ids) {
  steps_.push_back({std::move(from), ids.encode()});
  std::size_t bytes = 0;
  for (const Step& step : steps_) bytes += step.ids.size();
  while (steps_.size() > 1 && (bytes > kIdMapsBytes || steps_.size() > kIdMaps)) {
    bytes -= steps_.front().ids.size();
    steps_.erase(steps_.begin());
  }
  if (retired_runs().size() >= kRetiredRuns) retired_ = {};
  retire(ids.clocks(), {});
}

void CompactionHistory::retire(const crdt::StateVector& clocks, const CompactionHistory& earlier) {
  crdt::IdSet::ByClient retired = retired_.ranges();
  for (const auto& [zero, ranges] : earlier.retired_.ranges())
    for (const crdt::IdSet::Range& range : ranges) retired[0].push_back(range);
  for (const auto& [client, clock] : clocks.clocks()) retired[0].push_back({client, 1});
  retired_ = crdt::IdSet::of(std::move(retired));
}

std::vector<crdt::ClientId> CompactionHistory::retired_runs() const {
  std::vector<crdt::ClientId> firsts;
  for (const auto& [zero, ranges] : retired_.ranges())
    for (const crdt::IdSet::Range& range : ranges) firsts.push_back(range.clock);
  return firsts;
}

Value CompactionHistory::id_map_reply(const std::string& from, const std::string& current) const {
  Value reply = Value::object({{"incarnation", current}, {"map", nullptr}});
  auto step = std::ranges::find(steps_, from, &Step::from);
  if (step == steps_.end()) {
    const std::string& oldest = steps_.empty() ? current : steps_.front().from;
    // An incarnation that should be here and is not was made by a hub that has since been restored.
    if (from != current && bus::base_of(from) == bus::base_of(current) &&
        bus::compactions_of(from) >= bus::compactions_of(oldest))
      reply.set("restored", true);
    return reply;
  }
  Result<crdt::IdMap> ids = crdt::IdMap::decode(step->ids);
  while (ids.ok() && ++step != steps_.end()) {
    const Result<crdt::IdMap> next = crdt::IdMap::decode(step->ids);
    ids = next.ok() ? Result<crdt::IdMap>(ids->then(*next, crdt::client_shift(from, step->from)))
                    : next;
  }
  if (ids.ok()) reply.set("map", Value(ids->encode()));
  return reply;
}

void CompactionHistory::write(encoding::Writer& writer) const {
  writer.var_uint(steps_.size());
  for (const Step& step : steps_) {
    writer.var_string(step.from);
    writer.var_bytes(step.ids);
  }
  retired_.write_v2(writer);
}

CompactionHistory CompactionHistory::read(encoding::Reader& reader) {
  CompactionHistory history;
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    std::string from(reader.var_string());
    const ByteView ids = reader.var_bytes();
    history.steps_.push_back({std::move(from), Bytes(ids.begin(), ids.end())});
  }
  history.retired_ = crdt::IdSet::read_v2(reader);
  return history;
}

}  // namespace syncline::stored
