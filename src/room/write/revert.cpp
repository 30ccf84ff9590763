#include "room/write/revert.hpp"

#include <algorithm>

#include "access/stored.hpp"
#include "content/assign.hpp"
#include "crdt/inspect.hpp"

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

/// Calls `visit` for the members and elements that two documents have in the same place: under one
/// key, and at one index if the lists are equally long. It enters those for which that returns
/// true.
void each_counterpart(const crdt::Doc& past, const crdt::Doc& now,
                      FunctionRef<bool(crdt::ID past, crdt::ID now)> visit) {
  std::vector<std::pair<Stored, Stored>> open;
  for (const auto& [name, kind] : past.roots())
    open.emplace_back(Stored::root(past, name), Stored::root(now, name));
  const auto meet = [&](const Stored& old, const Stored& current) {
    if (current.exists() && visit(*old.item(), *current.item())) open.emplace_back(old, current);
  };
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

/// Removes the members whose key had another creator's value in `past`. Editing them into that
/// value would give its content to the wrong creator.
void remove_others_members(crdt::Doc& doc, const crdt::Doc& past, const access::Authors& authors) {
  std::vector<std::pair<crdt::SharedType*, std::string>> members;
  each_counterpart(past, doc, [&](crdt::ID old, crdt::ID current) {
    const crdt::UnitView unit = *crdt::unit_at(doc, current);
    const std::optional<std::string_view> creator = authors.author_of(old);
    if (!creator || creator == authors.author_of(current)) return true;
    if (unit.key)
      members.emplace_back(unit.parent.holder ? crdt::live_type_at(doc, *unit.parent.holder)
                                              : doc.find_root(unit.parent.root),
                           *unit.key);
    return false;
  });
  for (const auto& [map, key] : members) crdt::Map(*map).remove(key);
}

bool asks_creators(const access::Rules& rules) {
  return std::ranges::any_of(
      rules.rules(), [](const auto& rule) { return rule.asks(access::Who::Kind::kCreator); });
}

}  // namespace

Result<Write> write_of_revert(const PastState& target, crdt::ClientId client, const Writer& writer,
                              const ObjectState& state) {
  const crdt::Doc& doc = *state.doc;
  const PastAuthors authors(state.authorship, target.authorship);
  while (crdt::clock_of(doc, client) > 0 || doc.writes_under(client) || state.is_retired(client))
    ++client;
  crdt::Doc copy({.client = client, .cleanup = false});
  copy.load_own_state(doc.encode_state_as_update_v1());
  Bytes made;
  const Handle listening =
      copy.on_update([&made](const Bytes& bytes, crdt::Transaction&) { made = bytes; });
  Result<void> assigned;
  copy.transact([&](crdt::Transaction&) {
    if (asks_creators(state.head.rules)) remove_others_members(copy, *target.doc, authors);
    assigned = content::assign_roots(copy, *target.doc);
  });
  if (!assigned.ok()) return assigned.error();
  if (made.empty()) return Write::unchanged();
  SYNCLINE_TRY_ASSIGN(update, crdt::decode_update_v1(made));
  if (writer.verdict.verdict == access::Verdict::kByPath)
    if (auto refusal = judge_edit(update, doc, state.head, state.authorship, writer))
      return Write{
          .judgement = {.outcome = Judgement::Outcome::kRefused, .refusal = std::move(refusal)}};
  std::vector<crdt::Move> restored;
  each_counterpart(*target.doc, copy, [&](crdt::ID old, crdt::ID current) {
    if (current.client == client) restored.push_back({old, current});
    return true;
  });
  auto credits = std::make_unique<Credits>(restored, authors, writer.identity);
  const bool hides_author = !credits->empty() && asks_creators(state.head.rules);
  return Write{.judgement = {.update = std::move(update), .credits = std::move(credits)},
               .hides_author = hides_author};
}

}  // namespace syncline::room
