#include "access/initial_content.hpp"

#include "access/authorship.hpp"
#include "access/effects.hpp"
#include "content/rich_values.hpp"

namespace syncline::access {

Result<void> check_initial_content(const crdt::Update& state, const Rules& rules, Subject creator,
                                   const Circumstances& now, std::string_view url) {
  if (creator.grant == Role::kAdmin) return {};
  creator.owner = creator.acts_as_owner();
  const PathVerdict verdict = PathVerdict::of_initial(rules, creator, now);
  if (verdict.verdict() == Verdict::kAll) return {};
  // An imported state has deleted values too, which add nothing.
  crdt::Doc doc({.cleanup = false});
  doc.apply(state);
  const Authorship authors;
  Effects effects(verdict, authors, true);
  for (const auto& [root, opened] : doc.roots()) {
    const crdt::TypeKind kind = crdt::kind_of_root(doc, root);
    if (kind == crdt::TypeKind::kUntyped) continue;
    PathVerdict::Way way = verdict.way_into(root);
    way.enter(Action::kAdd);
    Effects::Answer denial;
    if (content::is_text(kind) || !way.looks_below()) denial = effects.ask(way, Action::kAdd);
    if (!denial) denial = effects.add_parts(std::move(way), Stored::root(doc, root));
    if (!denial) continue;
    const std::string path = Place{root, {denial->steps.rbegin(), denial->steps.rend()}}.print();
    return Error(Code::kDenied, "denied",
                 explain({false, verdict.name_of(denial->ruling)}, creator, "add",
                         (path.empty() ? "the root" : path) + " of " + std::string(url)) +
                     "; create the object without it");
  }
  return {};
}

}  // namespace syncline::access
