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

Result<void> assign_named_roots(Doc& doc, const Doc& source, const std::set<std::string>& names) {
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

/// Returns the map that has, or would have, the member at `keys`. A null `root` counts as empty.
Result<SharedType*> parent_of_member(SharedType* root, std::span<const std::string> keys,
                                     const std::string& when) {
  const auto pointer = [keys](std::size_t steps) {
    const std::span<const std::string> first = keys.first(steps);
    return steps == 0 ? "the root" : to_pointer(Path(first.begin(), first.end()));
  };
  const auto error = [&](Code code, std::size_t steps, const std::string& problem) {
    return Error(code, code == Code::kNotFound ? "no_value" : "malformed",
                 "cannot restore " + pointer(keys.size()) + ": " + pointer(steps) + problem +
                     "; restore all of " + pointer(steps) + " instead");
  };
  const char* const is_sequence = " is a list or text, and a path cannot go through an index";
  if (root != nullptr && Array(*root).size() > 0) return error(Code::kMalformed, 0, is_sequence);
  SharedType* map = root;
  for (std::size_t steps = 1; steps < keys.size(); ++steps) {
    const std::optional<Element> member =
        map != nullptr ? Map(*map).get(keys[steps - 1]) : std::nullopt;
    if (!member) return error(Code::kNotFound, steps, " is missing " + when);
    map = type_in(*member);
    if (map == nullptr) return error(Code::kMalformed, steps, " is stored as one value " + when);
    if (map->kind() != TypeKind::kMap) return error(Code::kMalformed, steps, is_sequence);
  }
  return map;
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
  return assign_named_roots(doc, source, names);
}

Result<void> assign_part(Doc& doc, const Doc& source, const std::string& root,
                         std::span<const std::string> keys) {
  if (keys.empty()) return assign_named_roots(doc, source, {root});
  SYNCLINE_TRY_ASSIGN(parent,
                      parent_of_member(doc.root(root, TypeKind::kUntyped).value(), keys, "now"));
  SYNCLINE_TRY_ASSIGN(former, parent_of_member(source.find_root(root), keys, "in that version"));
  const std::optional<Element> member =
      former != nullptr ? Map(*former).get(keys.back()) : std::nullopt;
  if (!member) {
    Map(*parent).remove(keys.back());
    return {};
  }
  SYNCLINE_TRY_ASSIGN(wanted, read_content(*member));
  set_known_ids(wanted, doc);
  prepare_comparison(wanted, Likeness::kExact);
  Diff diff(Writer(), Grain::kFine, Likeness::kExact);
  SYNCLINE_TRY(diff.plan_member(Map(*parent), keys.back(), Wanted(wanted), {}));
  diff.apply(doc);
  return {};
}

}  // namespace syncline::content
