#include "editors/markdown_write.hpp"

#include "content/node_merge.hpp"
#include "editors/guessed_names.hpp"
#include "editors/markdown.hpp"
#include "editors/markdown_fit.hpp"
#include "editors/markdown_merge.hpp"
#include "editors/markdown_view.hpp"
#include "editors/quill.hpp"

namespace syncline::editors {
namespace {

using content::Budget;
using content::ContentNode;

/// A write keeps marks that Markdown does not show, and those may exclude one that it adds.
void remove_excluded_marks(EditorNode& parent, const EditorSchema& schema, Warnings& warnings) {
  for (EditorNode& node : parent.children) {
    if (schema.remove_excluded(node.marks)) warnings.add(kExcludedMarks, node.text);
    remove_excluded_marks(node, schema, warnings);
  }
}

class MarkdownWrite {
 public:
  MarkdownWrite(std::string_view markdown, const Value* base, std::uint64_t memory_max,
                Warnings& warnings)
      : markdown_(markdown), base_(base), memory_max_(memory_max), warnings_(warnings) {}

  Result<ContentNode> into_tree(const MarkdownTarget& target) {
    SYNCLINE_TRY_ASSIGN(stored, to_editor_tree(target.current));
    const EditorSchema* const schema = target.schema;
    if (schema != nullptr) schema->to_known_names(stored);
    SYNCLINE_TRY_ASSIGN(vocabulary, schema != nullptr
                                        ? Vocabulary::stated(stored, *schema)
                                        : Vocabulary::inferred(stored, target.found.root));
    SYNCLINE_TRY_ASSIGN(wanted, wanted_view(vocabulary, stored));
    const GuessedNames guessed(stored);
    SYNCLINE_TRY_ASSIGN(merged, merge(std::move(stored), std::move(wanted), vocabulary));
    SYNCLINE_TRY(guessed.check(merged, vocabulary, warnings_));
    if (schema != nullptr) {
      if (merged.children.empty()) merged.children.push_back(make_node(NodeKind::kParagraph));
      remove_excluded_marks(merged, *schema, warnings_);
      schema->to_own_names(merged);
    }
    return to_stored(std::move(merged), target.storage);
  }

  Result<ContentNode> into_quill(const ContentNode& current) {
    const Vocabulary vocabulary = Vocabulary::of_quill();
    SYNCLINE_TRY_ASSIGN(stored, tree_of_quill(current, budget()));
    SYNCLINE_TRY_ASSIGN(wanted, wanted_view(vocabulary, stored));
    SYNCLINE_TRY_ASSIGN(shown, view_of(stored));
    if (shown == wanted) return current;
    // Quill has only lines, so it may show other blocks than it was given.
    SYNCLINE_TRY_ASSIGN(flattened, view_in_quill(wanted, vocabulary));
    if (flattened != wanted)
      warnings_.add("Quill has no nested blocks, titles or start numbers, and joins equal blocks");
    if (shown == flattened) return current;
    SYNCLINE_TRY_ASSIGN(merged, merge(std::move(stored), std::move(wanted), vocabulary));
    return quill_of_tree(merged, budget());
  }

 private:
  /// Each step may take the whole budget, since the costs are those of a whole write.
  Budget budget() const { return {memory_max_, content::kWriteCosts}; }

  Result<EditorNode> view_of(const EditorNode& tree) const {
    SYNCLINE_TRY(check_view_size(tree, budget()));
    return markdown_view(tree);
  }

  Result<EditorNode> parse(std::string_view markdown, const Vocabulary& vocabulary,
                           Warnings& warnings) const {
    SYNCLINE_TRY_ASSIGN(parsed, read_markdown(markdown, budget(), warnings));
    fit_markdown(parsed, vocabulary, warnings);
    return view_of(parsed);
  }

  /// Merges views and not their text, in which one side could break the other's markup.
  Result<EditorNode> wanted_view(const Vocabulary& vocabulary, const EditorNode& stored) {
    SYNCLINE_TRY_ASSIGN(ours, parse(markdown_, vocabulary, warnings_));
    if (base_ == nullptr) return std::move(ours);
    Warnings ignored;
    SYNCLINE_TRY_ASSIGN(base, parse(base_->string(), vocabulary, ignored));
    SYNCLINE_TRY_ASSIGN(theirs, view_of(stored));
    if (theirs == base) return std::move(ours);
    const auto node_of = [](EditorNode& view) {
      return to_stored(std::move(view), TextStorage::kInline);
    };
    const std::optional<ContentNode> merged = content::merge_children(
        node_of(base), node_of(ours), node_of(theirs), content::Likeness::kEditorTree);
    if (!merged) return content::base_conflict("the document");
    SYNCLINE_TRY_ASSIGN(tree, to_editor_tree(*merged));
    return view_of(tree);
  }

  Result<EditorNode> merge(EditorNode stored, EditorNode wanted,
                           const Vocabulary& vocabulary) const {
    SYNCLINE_TRY(check_view_size(stored, budget()));
    return merge_markdown(std::move(stored), std::move(wanted), vocabulary, budget());
  }

  Result<EditorNode> view_in_quill(const EditorNode& view, const Vocabulary& vocabulary) const {
    SYNCLINE_TRY_ASSIGN(tree, merge({}, view, vocabulary));
    SYNCLINE_TRY_ASSIGN(text, quill_of_tree(tree, budget()));
    SYNCLINE_TRY_ASSIGN(lines, tree_of_quill(text, budget()));
    return view_of(lines);
  }

  const std::string_view markdown_;
  const Value* const base_;
  const std::uint64_t memory_max_;
  Warnings& warnings_;
};

}  // namespace

Result<ContentNode> apply_markdown(std::string_view markdown, const MarkdownTarget& target,
                                   std::uint64_t memory_max, Warnings& warnings) {
  MarkdownWrite write(markdown, target.base, memory_max, warnings);
  return target.found.is_text ? write.into_quill(target.current) : write.into_tree(target);
}

}  // namespace syncline::editors
