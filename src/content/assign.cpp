#include "content/assign.hpp"

#include <deque>
#include <set>

#include "content/diff.hpp"
#include "crdt/inspect.hpp"

namespace syncline::content {
namespace {

void set_known_ids(ContentNode& node, const Doc& assigned) {
  for (ContentNode& entry : node.entries) set_known_ids(entry, assigned);
  for (ContentNode& child : node.children) {
    if (child.sources.empty()) continue;
    const ID id = child.sources.front()->id();
    if (id.clock < crdt::clock_of(assigned, id.client)) child.id = id;
    set_known_ids(child, assigned);
  }
}

}  // namespace

Result<void> assign_children(ContentNode stored, ContentNode wanted, Likeness likeness) {
  prepare_comparison(stored, likeness);
  prepare_comparison(wanted, likeness);
  Diff diff(Writer(), Grain::kFine, likeness);
  SYNCLINE_TRY(diff.plan_children(stored, wanted));
  diff.apply(stored.sources.front()->doc());
  return {};
}

Result<void> assign_roots(Doc& doc, const Doc& source) {
  std::set<std::string> names;
  for (const auto& [name, kind] : doc.roots()) names.insert(name);
  for (const auto& [name, kind] : source.roots()) names.insert(name);
  // Read everything first, so that an error opens no root.
  std::deque<ContentNode> wanted;
  for (const std::string& name : names) {
    SharedType* const type = source.find_root(name);
    SYNCLINE_TRY_ASSIGN(root, type != nullptr ? read_content(*type) : ContentNode());
    set_known_ids(root, doc);
    prepare_comparison(wanted.emplace_back(std::move(root)), Likeness::kExact);
  }
  Diff diff(Writer(), Grain::kFine, Likeness::kExact);
  auto next = wanted.begin();
  for (const std::string& name : names) {
    const ContentNode& root = *next++;
    if (doc.find_root(name) == nullptr && root.entries.empty() && root.children.empty()) continue;
    SYNCLINE_TRY(diff.plan_content(*doc.root(name, TypeKind::kUntyped).value(), Wanted(root), {}));
  }
  diff.apply(doc);
  return {};
}

}  // namespace syncline::content
