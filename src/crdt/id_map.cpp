#include "crdt/id_map.hpp"

#include <algorithm>
#include <utility>

#include "base/fnv.hpp"

namespace syncline::crdt {
namespace {

/// Sorts `runs`, and joins those that continue each other on both sides.
void join_runs(std::vector<IdMap::Run>& runs) {
  std::sort(runs.begin(), runs.end(),
            [](const IdMap::Run& a, const IdMap::Run& b) { return a.clock < b.clock; });
  std::size_t count = 0;
  for (const IdMap::Run& run : runs) {
    IdMap::Run* const last = count > 0 ? &runs[count - 1] : nullptr;
    if (last != nullptr && last->end() == run.clock &&
        run.to == ID{last->to.client, last->to.clock + last->length}) {
      last->length += run.length;
    } else {
      runs[count++] = run;
    }
  }
  runs.resize(count);
}

}  // namespace

std::uint32_t client_shift(std::string_view from_incarnation, std::string_view to_incarnation) {
  return fnv1a(to_incarnation) - fnv1a(from_incarnation);
}

IdMap::IdMap(StateVector clocks, Runs runs) : clocks_(std::move(clocks)), runs_(std::move(runs)) {
  std::erase_if(runs_, [](const auto& entry) { return entry.second.empty(); });
  for (auto& [client, of_client] : runs_) join_runs(of_client);
}

IdMap IdMap::identity(const StateVector& clocks) {
  Runs runs;
  for (const auto& [client, clock] : clocks.clocks())
    if (clock > 0) runs[client] = {{0, clock, {client, 0}}};
  return {clocks, std::move(runs)};
}

std::vector<IdMap::Run> IdMap::runs_in(const IdRange& range) const {
  std::vector<Run> parts;
  const auto found = runs_.find(range.client);
  if (found == runs_.end() || range.length == 0) return parts;
  const std::vector<Run>& runs = found->second;
  const Clock end = range.clock + range.length;
  auto run = std::partition_point(runs.begin(), runs.end(),
                                  [&](const Run& one) { return one.end() <= range.clock; });
  for (; run != runs.end() && run->clock < end; ++run) {
    const Clock from = std::max(range.clock, run->clock);
    parts.push_back({from, std::min(end, run->end()) - from,
                     ID{run->to.client, run->to.clock + (from - run->clock)}});
  }
  return parts;
}

IdMap IdMap::then(const IdMap& next, std::uint32_t shift) const {
  Runs both;
  for (const auto& [client, runs] : runs_) {
    std::vector<Run>& composed = both[client];
    for (const Run& run : runs)
      for (const Run& part : next.runs_in({run.to.client, run.to.clock, run.length}))
        composed.push_back({run.clock + (part.clock - run.to.clock), part.length, part.to});
  }
  // Any client of `next` may be a reapplied one. The others add entries that no copy asks for.
  StateVector clocks = clocks_;
  for (const auto& [derived, length] : next.clocks_.clocks()) {
    const ClientId client = static_cast<std::uint32_t>(derived - shift);
    const Clock end = clocks_.get(client);
    if (derived > UINT32_MAX || length > encoding::kMaxSafeInteger - end) continue;
    clocks.set(client, end + length);
    for (const Run& part : next.runs_in({derived, 0, length}))
      both[client].push_back({end + part.clock, part.length, part.to});
  }
  return {std::move(clocks), std::move(both)};
}

Bytes IdMap::encode() const {
  std::map<ClientId, std::uint64_t> targets;
  for (const auto& [client, runs] : runs_)
    for (const Run& run : runs) targets.emplace(run.to.client, 0);
  encoding::Writer out;
  out.var_uint(targets.size());
  std::uint64_t count = 0;
  for (auto& [client, index] : targets) {
    index = count++;
    out.var_uint(client);
  }
  out.var_uint(clocks_.size());
  Clock new_end = 0;
  for (const auto& [client, end] : clocks_.clocks()) {
    const std::vector<Run> runs = runs_in({client, 0, end});
    out.var_uint(client);
    out.var_uint(end);
    out.var_uint(runs.size());
    Clock old_end = 0;
    for (const Run& run : runs) {
      out.var_uint(run.clock - old_end);
      out.var_uint(run.length);
      out.var_uint(targets.at(run.to.client));
      out.var_int(static_cast<std::int64_t>(run.to.clock - new_end));
      old_end = run.end();
      new_end = run.to.clock + run.length;
    }
  }
  return out.take();
}

Result<IdMap> IdMap::decode(ByteView bytes) {
  encoding::Reader in(bytes);
  std::vector<ClientId> targets;
  for (std::uint64_t left = in.var_uint(); left > 0 && !in.failed(); --left)
    targets.push_back(in.var_uint());
  StateVector clocks;
  Runs runs;
  Clock new_end = 0;
  for (std::uint64_t clients = in.var_uint(); clients > 0 && !in.failed(); --clients) {
    const ClientId client = in.var_uint();
    const Clock end = in.var_uint();
    if (runs.contains(client)) in.fail("a client is listed twice");
    clocks.set(client, end);
    std::vector<Run>& of_client = runs[client];
    Clock old_end = 0;
    for (std::uint64_t left = in.var_uint(); left > 0 && !in.failed(); --left) {
      Run run{.clock = old_end + in.var_uint(), .length = in.var_uint(), .to = {}};
      const std::uint64_t target = in.var_uint();
      const auto [negative, distance] = in.var_int();
      const bool fits = negative ? distance <= new_end : distance <= encoding::kMaxSafeInteger;
      run.to.clock = negative ? new_end - distance : new_end + distance;
      old_end = run.end();
      new_end = run.to.clock + run.length;
      if (!fits || run.length == 0 || old_end > end || new_end > encoding::kMaxSafeInteger ||
          target >= targets.size()) {
        if (!in.failed()) in.fail("a run is out of bounds");
        break;
      }
      run.to.client = targets[target];
      of_client.push_back(run);
    }
  }
  if (!in.failed() && !in.at_end()) in.fail("bytes after the last client");
  if (in.failed()) return Error(Code::kMalformed, "invalid ID map: " + in.error().message());
  return IdMap(std::move(clocks), std::move(runs));
}

}  // namespace syncline::crdt
