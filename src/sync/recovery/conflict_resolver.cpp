#include "sync/recovery/conflict_resolver.hpp"

#include <algorithm>
#include <set>

#include "base/log.hpp"
#include "object/conflicts.hpp"
#include "sync/trees.hpp"
#include "sync/units.hpp"

namespace syncline::sync {
namespace {

/// Returns the elements or characters of the type that `holder` holds, in order.
std::vector<crdt::ID> sequence_of(const crdt::Doc& doc, crdt::ID holder) {
  std::vector<crdt::ID> units;
  crdt::each_value(doc, {.holder = holder}, [&](const crdt::UnitView& run) {
    if (run.key || run.kind == crdt::StructKind::kFormat) return;
    for (crdt::Clock at = run.id.clock; at < run.end(); ++at) units.push_back({run.id.client, at});
  });
  return units;
}

}  // namespace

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

ConflictResolver::Decision ConflictResolver::decide_rejected(const std::string& url,
                                                             const Recovery::Outcome& outcome,
                                                             const RejectedEdits& rejected) {
  if (outcome.verdict == Recovery::Verdict::kRemake) return {.remake = rejected.changes};
  Resolution resolution = Resolution::keep();
  if (outcome.verdict == Recovery::Verdict::kAskHook && has_hook() && !rejected.changes.empty())
    resolution = ask({.cause = Conflict::Cause::kRefused,
                      .url = url,
                      .base = rejected.before,
                      .local = rejected.after,
                      .remote = value_of(*outcome.rebased.doc),
                      .error = rejected.why->error});
  const Resolution::Choice& choice = resolution.choice();
  if (std::holds_alternative<Resolution::Drop>(choice)) return {};
  if (std::holds_alternative<Resolution::Merge>(choice)) return {.remake = rejected.changes};
  const auto* const use = std::get_if<Resolution::Use>(&choice);
  if (use == nullptr) return {.report = rejected.changes, .count = rejected.count};
  // The hook's value replaces only the tree.
  Decision decision{.report = rejected.changes};
  std::erase_if(decision.report, [](const Change& edit) { return edit.root == object::kDataRoot; });
  decision.remake.push_back({.type = Change::Type::kUpdate, .new_value = use->value});
  return decision;
}

std::optional<Error> ConflictResolver::weigh(const std::string& url, crdt::Doc& base,
                                             crdt::Doc& local, std::unique_ptr<crdt::Doc> remote) {
  const std::vector<Path> places =
      object::common_places(difference(base, local), difference(base, *remote));
  wanted_.clear();
  for (const Path& place : places) {
    Conflict conflict{.url = url, .path = place};
    conflict.base = object::value_at(*tree_of(base), place);
    conflict.local = object::value_at(*tree_of(local), place);
    conflict.remote = object::value_at(*tree_of(*remote), place);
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
  remote_ = wanted_.empty() ? nullptr : std::move(remote);
  return std::nullopt;
}

void ConflictResolver::erase_decided(Changes& changes) const {
  std::erase_if(changes, [&](const Change& change) {
    return change.root == object::kDataRoot && std::ranges::any_of(wanted_, [&](const auto& one) {
             return object::is_within(change.path, one.first);
           });
  });
}

ConflictResolver::Wanted ConflictResolver::take_wanted() {
  decided_ = false;
  return std::exchange(wanted_, {});
}

bool ConflictResolver::write_wanted(object::LiveObject& live) {
  const Wanted wanted = take_wanted();
  if (wanted.empty()) return false;
  try {
    live.group_writes([&] {
      live.allow_reordering();
      for (const auto& [place, value] : wanted)
        live.write([&](content::Tree& tree) {
          return value ? tree.set(place, *value) : tree.remove(place);
        });
    });
  } catch (const Error& error) {
    log::warning("sync", live.url() + ": a decision could not be carried out: " + error.message());
  }
  remote_.reset();
  return true;
}

SharedBytes ConflictResolver::with_originals(SharedBytes update, const crdt::Doc& doc) const {
  if (!remote_) return update;
  crdt::Update parts = decoded(*update);
  const crdt::IdSet written = units_of(parts);
  std::set<crdt::ID> holders;
  crdt::all_parts(doc, written, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit != nullptr && !unit->deleted && !unit->key && unit->parent.holder)
      holders.insert(*unit->parent.holder);
    return true;
  });
  for (const crdt::ID holder : holders) {
    const crdt::SharedType* const remote = crdt::live_type_at(*remote_, holder);
    if (remote == nullptr || remote->to_json() != crdt::live_type_at(doc, holder)->to_json())
      continue;
    const std::vector<crdt::ID> ours = sequence_of(doc, holder);
    const std::vector<crdt::ID> theirs = sequence_of(*remote_, holder);
    for (std::size_t i = 0; i < ours.size() && ours.size() == theirs.size(); ++i) {
      const std::optional<crdt::UnitView> original = crdt::unit_at(doc, theirs[i]);
      if (written.contains(ours[i]) && original && original->deleted)
        parts.deletes.add(theirs[i].client, theirs[i].clock, 1);
    }
  }
  return share(crdt::encode_update_v1(parts));
}

void ConflictResolver::hold(const Error& why) {
  held_ = undecided_ = why;
  wanted_.clear();
  remote_.reset();
}

bool ConflictResolver::release() {
  held_.reset();
  return std::exchange(undecided_, std::nullopt).has_value();
}

}  // namespace syncline::sync
