#include "room/write/revert.hpp"

#include <algorithm>

#include "access/stored.hpp"
#include "content/assign.hpp"
#include "crdt/inspect.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

using access::Stored;

/// The authors of a past version. The object's own record comes first, since a history does not
/// note who a moved element was credited to.
class PastAuthors final : public access::Authors {
 public:
  PastAuthors(const access::Authors& now, const access::Authors& then) : now_(now), then_(then) {}
  std::optional<std::string_view> author_of(crdt::ID unit) const override {
    const std::optional<std::string_view> author = now_.author_of(unit);
    return author ? author : then_.author_of(unit);
  }

 private:
  const access::Authors& now_;
  const access::Authors& then_;
};

Stored stored_at(const crdt::Doc& doc, const access::SelectedPath& path) {
  Stored value = Stored::root(doc, path.root);
  for (const std::string& key : path.pattern.keys()) value = value.member(key);
  return value;
}

Result<void> assign_selected(crdt::Doc& doc, const crdt::Doc& past, const access::Selection& only) {
  if (!only) return content::assign_roots(doc, past);
  for (const access::SelectedPath& path : *only)
    SYNCLINE_TRY(content::assign_part(doc, past, path.root, path.pattern.keys()));
  return {};
}

/// Calls `visit` for the members and elements that two documents have in the same place: under one
/// key, and at one index if the lists are equally long. It enters those for which that returns
/// true. It begins at the paths `only`.
void each_counterpart(const crdt::Doc& past, const crdt::Doc& now, const access::Selection& only,
                      FunctionRef<bool(crdt::ID past, crdt::ID now)> visit) {
  std::vector<std::pair<Stored, Stored>> open;
  const auto meet = [&](const Stored& old, const Stored& current) {
    if (current.exists() && visit(*old.item(), *current.item())) open.emplace_back(old, current);
  };
  if (!only) {
    for (const auto& [name, kind] : past.roots())
      open.emplace_back(Stored::root(past, name), Stored::root(now, name));
  } else {
    for (const access::SelectedPath& path : *only) {
      const Stored old = stored_at(past, path);
      if (path.pattern.keys().empty())
        open.emplace_back(old, stored_at(now, path));
      else if (old.exists())
        meet(old, stored_at(now, path));
    }
  }
  while (!open.empty()) {
    const auto [old, current] = std::move(open.back());
    open.pop_back();
    if (!old.is_type() || !current.is_type()) continue;
    for (const auto& [key, member] : old.members()) meet(member, current.member(key));
    const std::vector<Stored> before = old.elements();
    const std::vector<Stored> after = current.elements();
    for (std::size_t i = 0; i < before.size() && before.size() == after.size(); ++i)
      meet(before[i], after[i]);
  }
}

/// A copy of the object with the content of a past version, and the update that leads there.
struct Reverted {
  std::unique_ptr<crdt::Doc> doc;
  crdt::Update update = {};
};

/// Deletes `removed` first, so that the assignment cannot reuse those values.
Result<Reverted> revert_copy(const crdt::Doc& doc, const crdt::Doc& past,
                             const access::Selection& only, crdt::ClientId client,
                             const crdt::IdSet& removed) {
  Reverted copy{std::make_unique<crdt::Doc>(crdt::DocOptions{.client = client, .cleanup = false})};
  copy.doc->load_own_state(doc.encode_state_as_update_v1());
  std::vector<Bytes> made;
  Handle listening = copy.doc->on_update(
      [&made](const Bytes& bytes, crdt::Transaction&) { made.push_back(bytes); });
  if (!removed.empty()) copy.doc->apply({.structs = {}, .deletes = removed});
  Result<void> assigned;
  copy.doc->transact(
      [&](crdt::Transaction&) { assigned = assign_selected(*copy.doc, past, only); });
  listening.reset();
  if (!assigned.ok()) return assigned.error();
  // Only the last of them has structs.
  for (const Bytes& bytes : made) {
    SYNCLINE_TRY_ASSIGN(update, crdt::decode_update_v1(bytes));
    update.deletes.add(copy.update.deletes);
    copy.update = std::move(update);
  }
  return copy;
}

/// Returns the values of the object that stand for another creator's value in `reverted`.
std::vector<crdt::ID> misattributed(const crdt::Doc& reverted, const stored::PastState& target,
                                    const access::Selection& only,
                                    const stored::ObjectState& state) {
  const PastAuthors authors(state.authorship, target.authorship);
  std::vector<crdt::ID> found;
  each_counterpart(*target.doc, reverted, only, [&](crdt::ID old, crdt::ID current) {
    const std::optional<crdt::UnitView> unit = crdt::unit_at(*state.doc, current);
    if (!unit) return false;
    const std::optional<std::string_view> creator = authors.author_of(old);
    if (creator == authors.author_of(current) || (unit->key && !creator)) return true;
    // From before a compaction, only an element's last mover is known. An equal one reveals
    // nothing.
    if (!unit->key && !state.authorship.author_of(old) &&
        Stored::at(*target.doc, old).fingerprint() == Stored::at(*state.doc, current).fingerprint())
      return false;
    found.push_back(current);
    return false;
  });
  return found;
}

/// Reverts a copy in which each value that stays has the creator that it had in `target`. Only the
/// assignment knows which values it pairs, so it is repeated without those that it paired wrongly.
Result<Reverted> revert_by_creator(const stored::PastState& target, const access::Selection& only,
                                   crdt::ClientId client, const stored::ObjectState& state) {
  const crdt::Doc& doc = *state.doc;
  crdt::IdSet removed;
  for (std::size_t round = 1;; ++round) {
    SYNCLINE_TRY_ASSIGN(copy, revert_copy(doc, *target.doc, only, client, removed));
    const std::vector<crdt::ID> wrong = misattributed(*copy.doc, target, only, state);
    if (wrong.empty()) return std::move(copy);
    for (const crdt::ID value : wrong) {
      // The siblings of a member may lie outside the paths, and cannot take its place.
      if (round < kRevertRounds || crdt::unit_at(doc, value)->key)
        removed.add(value.client, value.clock, 1);
      else if (!removed.contains(value))
        crdt::each_value(doc, crdt::unit_at(doc, value)->parent, [&](const crdt::UnitView& unit) {
          removed.add(unit.id.client, unit.id.clock, unit.length);
        });
    }
  }
}

}  // namespace

bool asks_creators(const access::Rules& rules, const access::Policy* policy) {
  const auto asks = [](const access::Rule& rule) { return rule.asks(access::Who::Kind::kCreator); };
  return std::ranges::any_of(rules.rules(), asks) ||
         (policy != nullptr && std::ranges::any_of(policy->rules().rules(), asks));
}

Result<Write> write_of_revert(const stored::PastState& target, const access::Selection& only,
                              crdt::ClientId client, const Writer& writer,
                              const stored::ObjectState& state, bool by_creator) {
  const crdt::Doc& doc = *state.doc;
  const PastAuthors authors(state.authorship, target.authorship);
  while (crdt::clock_of(doc, client) > 0 || doc.writes_under(client) || state.is_retired(client))
    ++client;
  Result<Reverted> copy = by_creator ? revert_by_creator(target, only, client, state)
                                     : revert_copy(doc, *target.doc, only, client, {});
  if (!copy.ok()) return copy.error();
  crdt::Update& update = copy->update;
  if (update.empty()) return Write::unchanged();
  if (writer.verdict.verdict == access::Verdict::kByPath)
    if (auto refusal = judge_edit(update, doc, state.head, state.authorship, writer))
      return Write{
          .judgement = {.outcome = Judgement::Outcome::kRefused, .refusal = std::move(refusal)}};
  std::vector<crdt::Move> restored;
  each_counterpart(*target.doc, *copy->doc, only, [&](crdt::ID old, crdt::ID current) {
    if (current.client == client) restored.push_back({old, current});
    return true;
  });
  auto credits = std::make_unique<stored::Credits>(restored, authors, writer.identity);
  const bool hides_author = !credits->empty() && by_creator;
  return Write{.judgement = {.update = std::move(update), .credits = std::move(credits)},
               .hides_author = hides_author};
}

}  // namespace syncline::room
