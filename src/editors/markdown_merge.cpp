#include "editors/markdown_merge.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <span>
#include <utility>

#include "editors/hidden_marks.hpp"
#include "editors/inline_merge.hpp"
#include "editors/markdown_view.hpp"

namespace syncline::editors {
namespace {

/// The first node in `node`, or `node` itself, that new Markdown could not bring back.
const EditorNode* find_inexpressible(const EditorNode& node) {
  const NodeKind kind = kind_of(node);
  if (kind == NodeKind::kUnknown || (kind == NodeKind::kTable && !is_simple_table(node)))
    return &node;
  for (const EditorNode& child : node.children)
    if (const EditorNode* const found = find_inexpressible(child)) return found;
  return nullptr;
}

/// Whether the view of `node` consists of the views of its children.
bool is_wrapper(const EditorNode& node, NodeKind place) {
  const NodeKind kind = kind_of(node);
  const bool among_blocks =
      !is_list(place) && place != NodeKind::kTable && place != NodeKind::kTableRow;
  return among_blocks && !node.children.empty() && !has_inline_content(node) &&
         (kind == NodeKind::kUnknown || is_item(kind) || is_cell(kind) ||
          kind == NodeKind::kTableRow);
}

/// Makes one paragraph of the blocks in a simple table's cell, as its view does.
void join_cell(EditorNode& cell) {
  EditorNode line = make_node(NodeKind::kParagraph);
  for (EditorNode& block : std::exchange(cell.children, {})) {
    if (!line.children.empty()) line.append(make_node(NodeKind::kHardBreak));
    if (kind_of(block) == NodeKind::kImage) {
      line.append(std::move(block));
      continue;
    }
    line.value = std::move(block.value);
    for (EditorNode& node : block.children) line.append(std::move(node));
  }
  cell.children.push_back(std::move(line));
}

/// Removes what belongs to the kind that `node` had. Milkdown would restore a list's old kind from
/// the attributes of its items.
void remove_attributes_of_kind(EditorNode& node) {
  const auto remove = [](EditorNode& from, std::initializer_list<std::string_view> names) {
    std::erase_if(from.value.members(), [names](const Value::Member& member) {
      return std::ranges::count(names, member.first) > 0;
    });
  };
  remove(node, {"level", "start", "order", "checked"});
  for (EditorNode& child : node.children)
    if (child.text == name_of(NodeKind::kListItem).milkdown && is_list(kind_of(node)))
      remove(child, {"listType", "label"});
}

/// Which nodes of the view of some children stay, and as which wanted nodes.
struct Pairing {
  Pairing(const std::vector<EditorNode>& stored, const EditorNode& wanted)
      : view{.text = wanted.text} {
    for (const EditorNode& node : stored) {
      add_view(node, view);
      ends.push_back(view.children.size());
    }
    partners.resize(view.children.size());
    is_new.assign(wanted.children.size(), true);
    for (const content::CommonSpan span : align_views(view, wanted))
      for (std::size_t i = 0; i < span.bytes; ++i) {
        partners[span.from + i] = span.to + i;
        is_new[span.to + i] = false;
      }
  }

  std::size_t begin_of(std::size_t child) const { return child == 0 ? 0 : ends[child - 1]; }
  std::span<const std::optional<std::size_t>> partners_of(std::size_t child) const {
    return std::span(partners).subspan(begin_of(child), ends[child] - begin_of(child));
  }

  EditorNode view;
  /// By stored child: the index in the view behind its nodes.
  std::vector<std::size_t> ends;
  /// By node of the view.
  std::vector<std::optional<std::size_t>> partners;
  /// By wanted node.
  std::vector<bool> is_new;
};

class BlockMerge {
 public:
  BlockMerge(const Vocabulary& vocabulary, content::Budget& budget)
      : vocabulary_(vocabulary), budget_(budget) {}

  /// Makes the children of `stored` show as those of `wanted`. Inside an unknown node, whose
  /// schema may allow nothing else, only their content can change: `fixed` is the error for
  /// anything more. Views are consumed, so that the levels of a deep tree hold no copies.
  Result<void> merge_children(EditorNode& stored, EditorNode wanted, const Error* fixed) const {
    Pairing pairing(stored.children, wanted);
    if (pairing.view.children == wanted.children) return {};
    const bool adds = std::ranges::count(pairing.is_new, true) > 0;
    if (fixed != nullptr && (adds || pairing.view.children.size() != wanted.children.size()))
      return *fixed;
    // The empty paragraph of an empty document, item or cell makes way for the new content.
    const bool is_empty = pairing.view.children.empty() && stored.children.size() == 1 &&
                          kind_of(stored.children[0]) == NodeKind::kParagraph &&
                          !find_inexpressible(stored.children[0]);
    const bool takes_paragraph = is_empty && kind_of(wanted.children[0]) == NodeKind::kParagraph;
    if (is_empty && !takes_paragraph && is_item(kind_of(stored))) {
      stored.children.clear();
      return append_new(stored, wanted.children);
    }
    if (takes_paragraph) {
      SYNCLINE_TRY(merge_block(stored.children[0], make_node(NodeKind::kParagraph),
                               wanted.children[0], nullptr));
      vocabulary_.complete(stored);
      if (wanted.children.size() == 1) return {};
      return append_new(stored, std::span(wanted.children).subspan(1));
    }
    SYNCLINE_TRY_ASSIGN(moved, find_moves(stored.children, wanted, pairing));
    std::vector<EditorNode> out;
    std::size_t done = 0;
    const auto insert_new = [&]() -> Result<void> {
      for (; done < wanted.children.size() && pairing.is_new[done]; ++done) {
        const auto source = moved.find(done);
        SYNCLINE_TRY_ASSIGN(node, source != moved.end()
                                      ? Result<EditorNode>(stored.children[source->second])
                                      : create(wanted.children[done]));
        out.push_back(std::move(node));
      }
      return {};
    };
    SYNCLINE_TRY(insert_new());
    for (std::size_t i = 0; i < stored.children.size(); ++i) {
      const auto partners = pairing.partners_of(i);
      if (!partners.empty() && !partners[0]) continue;
      EditorNode& node = stored.children[i];
      if (!partners.empty()) SYNCLINE_TRY(merge_child(node, pairing, i, wanted, fixed));
      out.push_back(std::move(node));
      done += partners.size();
      SYNCLINE_TRY(insert_new());
    }
    stored.children = std::move(out);
    if (fixed == nullptr) vocabulary_.complete(stored);
    return {};
  }

 private:
  /// Returns the stored child for each new node that is a removed one unchanged. Fails if another
  /// removed child cannot be expressed, or if only a part of a child's view stays.
  static Result<std::map<std::size_t, std::size_t>> find_moves(
      const std::vector<EditorNode>& stored, const EditorNode& wanted, const Pairing& pairing) {
    const auto key_of = [](const EditorNode& view) { return view.text + ' ' + text_in(view); };
    std::multimap<std::string, std::size_t> added;
    for (std::size_t i = 0; i < wanted.children.size(); ++i)
      if (pairing.is_new[i]) added.emplace(key_of(wanted.children[i]), i);
    std::map<std::size_t, std::size_t> moved;
    for (std::size_t i = 0; i < stored.size(); ++i) {
      const auto partners = pairing.partners_of(i);
      const auto kept = static_cast<std::size_t>(
          std::ranges::count_if(partners, [](const auto& one) { return one.has_value(); }));
      if (kept == partners.size() && (kept == 0 || *partners.back() - *partners[0] + 1 == kept))
        continue;
      if (partners.size() > 1) return not_in_markdown(stored[i]);
      const EditorNode& view = pairing.view.children[pairing.begin_of(i)];
      const auto same = added.lower_bound(key_of(view));
      if (same != added.end() && wanted.children[same->second] == view) {
        moved.emplace(added.extract(same).mapped(), i);
      } else if (const EditorNode* const lost = find_inexpressible(stored[i])) {
        return not_in_markdown(*lost);
      }
    }
    return moved;
  }

  Result<void> merge_child(EditorNode& node, Pairing& pairing, std::size_t index,
                           EditorNode& wanted, const Error* fixed) const {
    const auto partners = pairing.partners_of(index);
    const auto nodes = std::span(wanted.children).subspan(*partners[0], partners.size());
    const auto views =
        std::span(pairing.view.children).subspan(pairing.begin_of(index), partners.size());
    if (std::ranges::equal(views, nodes)) return {};
    if (!is_wrapper(node, kind_of(wanted)))
      return merge_block(node, std::move(views[0]), std::move(nodes[0]), fixed);
    for (EditorNode& view : views) view.children.clear();
    const Error in_wrapper = not_in_markdown(node);
    EditorNode inside;
    std::ranges::move(nodes, std::back_inserter(inside.children));
    return merge_children(node, std::move(inside), &in_wrapper);
  }

  Result<void> merge_block(EditorNode& node, EditorNode view, EditorNode wanted,
                           const Error* fixed) const {
    const NodeKind kind = kind_of(node);
    if (kind == NodeKind::kImage && kind_of(view) == NodeKind::kParagraph) {
      node = {.text = view.text, .children = {std::move(node)}};
      if (fixed != nullptr) return *fixed;
      return merge_block(node, std::move(view), std::move(wanted), nullptr);
    }
    const NodeKind shown = kind_of(view);
    const bool is_itself =
        kind == shown || (is_item(kind) && is_item(shown)) || (is_cell(kind) && is_cell(shown));
    const bool is_text_block = shown == NodeKind::kParagraph && has_inline_content(node);
    if ((!is_itself && !is_text_block) || (kind == NodeKind::kTable && !is_simple_table(node)))
      return not_in_markdown(node);
    if (shown != kind_of(wanted)) {
      if (fixed != nullptr || !is_itself) return fixed != nullptr ? *fixed : not_in_markdown(node);
      SYNCLINE_TRY_ASSIGN(name, vocabulary_.name(kind_of(wanted)));
      node.text = std::move(name);
      remove_attributes_of_kind(node);
    }
    vocabulary_.set_attributes(node, wanted, view.value);
    vocabulary_.number_items(node);
    if (view.children == wanted.children) return {};
    view.children.clear();
    if (is_cell(kind) && node.children.size() > 1) join_cell(node);
    if (!has_inline_content(node)) return merge_children(node, std::move(wanted), nullptr);
    SYNCLINE_TRY_ASSIGN(children, merge_inline(node, wanted, vocabulary_, budget_));
    node.children = std::move(children);
    return {};
  }

  Result<void> append_new(EditorNode& parent, std::span<const EditorNode> views) const {
    for (const EditorNode& view : views) {
      SYNCLINE_TRY_ASSIGN(node, create(view));
      parent.children.push_back(std::move(node));
    }
    vocabulary_.complete(parent);
    return {};
  }

  Result<EditorNode> create(const EditorNode& view) const {
    SYNCLINE_TRY_ASSIGN(name, vocabulary_.name(kind_of(view)));
    EditorNode node{.text = std::move(name)};
    vocabulary_.set_attributes(node, view, {});
    if (has_inline_content(view)) {
      SYNCLINE_TRY_ASSIGN(children, merge_inline(node, view, vocabulary_, budget_));
      node.children = std::move(children);
      return node;
    }
    SYNCLINE_TRY(append_new(node, view.children));
    if (kind_of(view) == NodeKind::kTable) {
      SYNCLINE_TRY_ASSIGN(header, vocabulary_.name(NodeKind::kTableHeader));
      for (EditorNode& cell : node.children[0].children) cell.text = header;
    }
    return node;
  }

  const Vocabulary& vocabulary_;
  content::Budget& budget_;
};

}  // namespace

Result<EditorNode> merge_markdown(EditorNode stored, EditorNode wanted,
                                  const Vocabulary& vocabulary, content::Budget budget) {
  const HiddenMarks hidden(stored);
  // A schema such as BlockNote's puts all blocks into one node, and allows nothing beside it.
  std::optional<Error> fixed;
  if (stored.children.size() == 1 && is_wrapper(stored.children[0], NodeKind::kUnknown))
    fixed = not_in_markdown(stored.children[0]);
  SYNCLINE_TRY(BlockMerge(vocabulary, budget)
                   .merge_children(stored, std::move(wanted), fixed ? &*fixed : nullptr));
  hidden.restore(stored, budget);
  SYNCLINE_TRY(budget.status());
  return stored;
}

}  // namespace syncline::editors
