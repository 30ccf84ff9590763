#include "editors/markdown_fit.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "base/ascii.hpp"

namespace syncline::editors {
namespace {

constexpr const char* kUnsafeAddress = "an empty or unsafe address was left out";

const Mark* link_of(const EditorNode& node) {
  const auto found = std::ranges::find_if(
      node.marks, [](const Mark& mark) { return kind_of(mark) == MarkKind::kLink; });
  return found != node.marks.end() ? &*found : nullptr;
}

/// Whether the link around `nodes[index]` also covers a text beside it.
bool link_has_text(const std::vector<EditorNode>& nodes, std::size_t index) {
  const auto shares_link = [&](std::size_t other) {
    return other < nodes.size() && kind_of(nodes[other]) == NodeKind::kText &&
           nodes[other].text.find_first_not_of(' ') != std::string::npos &&
           std::ranges::count(nodes[other].marks, *link_of(nodes[index])) > 0;
  };
  return shares_link(index - 1) || shares_link(index + 1);
}

class MarkdownFit {
 public:
  MarkdownFit(const Vocabulary& vocabulary, Warnings& warnings)
      : vocabulary_(vocabulary), schema_(vocabulary.schema()), warnings_(warnings) {}

  void find_definitions(const EditorNode& parent) {
    for (const EditorNode& block : parent.children) {
      if (kind_of(block) == NodeKind::kFootnoteDefinition)
        defined_.insert(to_lower(footnote_label_of(block)));
      if (!has_inline_content(block)) find_definitions(block);
    }
  }

  void fit_blocks(EditorNode& parent) {
    for (EditorNode& block : std::exchange(parent.children, {})) {
      const NodeKind kind = kind_of(block);
      if (kind == NodeKind::kTable && lacks(kind)) {
        add_rows_as_paragraphs(block, parent);
        continue;
      }
      if (kind == NodeKind::kFootnoteDefinition && !vocabulary_.has_footnotes()) {
        add_definition_as_text(block, parent);
        continue;
      }
      if (kind == NodeKind::kTable) fit_table(block);
      has_inline_content(block) ? fit_inlines(block) : fit_blocks(block);
      is_list(kind) ? add_list(std::move(block), parent) : parent.append(std::move(block));
    }
    vocabulary_.complete(parent);
  }

 private:
  template <typename Kind>
  bool lacks(Kind kind) const {
    return vocabulary_.is_stated() && !schema_.has(kind);
  }

  void fit_inlines(EditorNode& block) {
    const std::vector<EditorNode> nodes = std::exchange(block.children, {});
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const NodeKind kind = kind_of(nodes[i]);
      if (kind == NodeKind::kImage) {
        add_image(nodes, i, block);
      } else if (kind == NodeKind::kFootnoteReference) {
        add_reference(nodes[i], block);
      } else if (kind == NodeKind::kHardBreak && lacks(kind)) {
        warnings_.add("the editor has no line breaks, so they became spaces");
        block.append(make_text(" "));
      } else {
        add_inline(nodes[i], block);
      }
    }
  }

  void add_inline(EditorNode node, EditorNode& block) {
    std::erase_if(node.marks, [&](const Mark& mark) {
      const MarkKind kind = kind_of(mark);
      if (kind == MarkKind::kLink && !safe_url(target_of(mark), UrlUse::kLink))
        warnings_.add(kUnsafeAddress, target_of(mark));
      else if (lacks(kind))
        warnings_.add("the editor has no mark " + mark.first + ", so it was left out", node.text);
      else
        return false;
      return true;
    });
    if (vocabulary_.is_stated()) {
      if (schema_.remove_excluded(node.marks)) warnings_.add(kExcludedMarks, node.text);
    } else if (std::vector<Mark> marks = node.marks; schema_.remove_excluded(marks)) {
      warnings_.add(std::string("Tiptap allows no other mark on code; state the schema with ") +
                        kEditorOption,
                    node.text);
    }
    block.append(std::move(node));
  }

  void add_image(const std::vector<EditorNode>& nodes, std::size_t index, EditorNode& block) {
    const EditorNode& image = nodes[index];
    const Mark* const link = link_of(image);
    const std::string_view source = string_in(image.value, "src");
    const auto add_label = [&](const Mark& target) {
      const std::string_view alt = string_in(image.value, "alt");
      const std::optional<std::string> address = safe_url(target_of(target), UrlUse::kLink);
      add_inline(make_text(alt.empty() ? address.value_or("") : std::string(alt), {target}), block);
    };
    if (lacks(NodeKind::kImage)) {
      warnings_.add(link != nullptr ? "the editor has no images, so those in links were left out"
                                    : "the editor has no images, so they became links",
                    source);
      return add_label(link != nullptr ? *link : Mark("link", Value::object({{"href", source}})));
    }
    if (safe_url(source, UrlUse::kImage)) {
      if (!schema_.inline_images && nodes.size() > 1)
        warnings_.add("the editor's images are blocks, so they split their line", source);
      block.append(make_node(NodeKind::kImage, image.value));
    } else {
      warnings_.add(kUnsafeAddress, source);
      if (link == nullptr) block.append(make_text(string_in(image.value, "alt")));
    }
    if (link == nullptr || link_has_text(nodes, index)) return;
    warnings_.add("an image cannot be a link, so the link follows it as text", target_of(*link));
    block.append(make_text(" "));
    add_label(*link);
  }

  /// A reference without a definition is text, as on GitHub, unless the document already has it.
  void add_reference(const EditorNode& reference, EditorNode& block) {
    const std::string label = footnote_label_of(reference);
    if (vocabulary_.has_footnotes() &&
        (defined_.contains(to_lower(label)) || vocabulary_.has_reference(label)))
      return block.append(make_node(NodeKind::kFootnoteReference, reference.value));
    add_inline(make_text(footnote_marker(reference), reference.marks), block);
  }

  void add_definition_as_text(EditorNode& definition, EditorNode& parent) {
    const std::string marker = footnote_marker(definition);
    warnings_.add("footnotes need the editor milkdown, so they became text", marker);
    std::vector<EditorNode>& blocks = definition.children;
    if (blocks.empty() || kind_of(blocks[0]) != NodeKind::kParagraph)
      blocks.insert(blocks.begin(), make_node(NodeKind::kParagraph));
    blocks[0].children.insert(blocks[0].children.begin(), make_text(marker + ": "));
    fit_blocks(definition);
    std::ranges::move(blocks, std::back_inserter(parent.children));
  }

  /// Milkdown requires a row below the header.
  void fit_table(EditorNode& table) {
    if (schema_.base != Editor::kMilkdown || table.children.size() > 1) return;
    warnings_.add("a table without rows got an empty one", text_in(table));
    EditorNode row = make_node(NodeKind::kTableRow);
    row.children.resize(table.children[0].children.size(), make_node(NodeKind::kTableCell));
    table.children.push_back(std::move(row));
  }

  void add_rows_as_paragraphs(EditorNode& table, EditorNode& parent) {
    warnings_.add("the editor has no tables, so each row became a paragraph", text_in(table));
    for (EditorNode& row : table.children) {
      EditorNode line = make_node(NodeKind::kParagraph);
      for (EditorNode& cell : row.children) {
        if (&cell != &row.children.front()) line.append(make_text(" | "));
        for (EditorNode& node : cell.children[0].children) line.append(std::move(node));
      }
      fit_inlines(line);
      parent.append(std::move(line));
    }
  }

  /// Where tasks are nodes of their own, each series of them is a list of its own.
  void add_list(EditorNode list, EditorNode& parent) {
    if (schema_.tasks_are_items) return parent.append(std::move(list));
    int number = start_of(list);
    NodeKind open = NodeKind::kUnknown;
    for (EditorNode& item : list.children) {
      if (is_task(item) && lacks(NodeKind::kTaskList)) write_checkbox_as_text(item);
      const NodeKind kind = is_task(item) ? NodeKind::kTaskList : kind_of(list);
      if (kind == NodeKind::kTaskList && kind_of(list) == NodeKind::kOrderedList)
        warnings_.add("the editor's tasks have no numbers", text_in(item));
      if (std::exchange(open, kind) != kind)
        parent.append(make_node(kind, Value::object({{"start", number}})));
      ++number;
      std::vector<EditorNode> nested = take_nested_blocks(item);
      parent.children.back().append(std::move(item));
      if (!nested.empty()) open = NodeKind::kUnknown;
      std::ranges::move(nested, std::back_inserter(parent.children));
    }
  }

  void write_checkbox_as_text(EditorNode& task) {
    warnings_.add("the editor has no tasks, so their checkboxes became text", text_in(task));
    std::vector<EditorNode>& line = task.children[0].children;
    line.insert(line.begin(), make_text(is_checked(task) ? "[x] " : "[ ] "));
    task.text = name_of(NodeKind::kListItem).tiptap;
  }

  /// Removes and returns the blocks from the first one on that a task cannot hold.
  std::vector<EditorNode> take_nested_blocks(EditorNode& item) {
    const auto first = std::ranges::find_if(item.children, [](const EditorNode& block) {
      return kind_of(block) != NodeKind::kParagraph;
    });
    if (!is_task(item) || schema_.nested_tasks || first == item.children.end()) return {};
    warnings_.add("the editor's tasks hold only paragraphs, so other blocks follow them",
                  text_in(*first));
    std::vector<EditorNode> nested(std::make_move_iterator(first),
                                   std::make_move_iterator(item.children.end()));
    item.children.erase(first, item.children.end());
    return nested;
  }

  const Vocabulary& vocabulary_;
  const EditorSchema& schema_;
  Warnings& warnings_;
  /// The labels of the footnotes that the Markdown defines, in lower case.
  std::set<std::string> defined_;
};

}  // namespace

void fit_markdown(EditorNode& parsed, const Vocabulary& vocabulary, Warnings& warnings) {
  MarkdownFit fit(vocabulary, warnings);
  fit.find_definitions(parsed);
  fit.fit_blocks(parsed);
}

}  // namespace syncline::editors
