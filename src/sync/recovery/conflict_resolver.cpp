#include "sync/recovery/conflict_resolver.hpp"

#include "base/log.hpp"
#include "object/conflicts.hpp"
#include "sync/trees.hpp"

namespace syncline::sync {

Resolution ConflictResolver::ask(const Conflict& conflict) {
  Resolution resolution = Resolution::undecided();
  asking_ = true;
  try {
    resolution = hook_(conflict);
  } catch (const std::exception& thrown) {
    log::error("sync", conflict.url + ": the conflict hook threw: " + thrown.what());
  } catch (...) {
    log::error("sync", conflict.url + ": the conflict hook threw something unknown");
  }
  asking_ = false;
  return resolution;
}

Fate ConflictResolver::decide_rejected(const Conflict& conflict, std::optional<Value>& use) {
  const Resolution resolution = ask(conflict);
  return std::visit(Cases{[](const Resolution::Merge&) { return Fate::kRemade; },
                          [](const Resolution::Keep&) { return Fate::kParked; },
                          [](const Resolution::Drop&) { return Fate::kDropped; },
                          [&](const Resolution::Use& chosen) {
                            use = chosen.value;
                            return Fate::kRemade;
                          },
                          [](const Resolution::Rename&) { return Fate::kParked; },
                          [](const Resolution::Undecided&) { return Fate::kParked; }},
                    resolution.choice());
}

std::optional<Error> ConflictResolver::weigh(const std::string& url, crdt::Doc& base,
                                             crdt::Doc& local, crdt::Doc& remote) {
  const std::vector<Path> places =
      object::common_places(difference(base, local), difference(base, remote));
  wanted_.clear();
  for (const Path& place : places) {
    Conflict conflict{.url = url, .path = place};
    conflict.base = object::value_at(*tree_of(base), place);
    conflict.local = object::value_at(*tree_of(local), place);
    conflict.remote = object::value_at(*tree_of(remote), place);
    if (conflict.local == conflict.remote) continue;
    const Resolution resolution = ask(conflict);
    const bool decided = std::visit(Cases{[](const Resolution::Merge&) { return true; },
                                          [&](const Resolution::Keep&) {
                                            wanted_.emplace_back(place, conflict.local);
                                            return true;
                                          },
                                          [&](const Resolution::Drop&) {
                                            wanted_.emplace_back(place, conflict.remote);
                                            return true;
                                          },
                                          [&](const Resolution::Use& use) {
                                            wanted_.emplace_back(place, use.value);
                                            return true;
                                          },
                                          [](const Resolution::Rename&) { return false; },
                                          [](const Resolution::Undecided&) { return false; }},
                                    resolution.choice());
    if (!decided)
      return Error(Code::kConflict, "undecided",
                   url + ": what was written here and what others wrote at " +
                       (place.empty() ? "the top" : to_pointer(place)) + " waits for a decision");
  }
  decided_ = true;
  return std::nullopt;
}

ConflictResolver::Wanted ConflictResolver::take_wanted() {
  decided_ = false;
  return std::exchange(wanted_, {});
}

void ConflictResolver::hold(const Error& why) {
  held_ = undecided_ = why;
  wanted_.clear();
}

bool ConflictResolver::release() {
  held_.reset();
  return std::exchange(undecided_, std::nullopt).has_value();
}

}  // namespace syncline::sync
