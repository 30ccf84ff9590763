#include "content/assign.hpp"

#include <map>
#include <set>

#include "content/alignment.hpp"
#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "crdt/rich_edit.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

using crdt::Attributes;
using crdt::RichEdit;
using crdt::RunningTransaction;
using crdt::TypeState;

/// The input for a value, a subdocument, or a type without its content.
Input input_of(const ContentNode& node) {
  if (node.kind == ContentNode::Kind::kSubdoc)
    return Subdoc{.guid = node.text, .options = node.value};
  if (node.kind != ContentNode::Kind::kType) return node.value;
  NewType made;
  made.kind = node.type;
  made.name = node.text;
  return made;
}

/// Edits a sequence from its start to its end. The sequence may span several types.
class SequenceEditor {
 public:
  SequenceEditor(RunningTransaction& transaction, std::span<SharedType* const> types)
      : transaction_(transaction), types_(types) {
    enter_next_type();
  }

  /// Passes units, and applies `changes` to their formats.
  void keep(std::uint64_t units, Value changes) {
    if (changes != changes_) flush();
    changes_ = std::move(changes);
    kept_ += units;
  }

  void remove(std::uint64_t units) {
    flush();
    consume(units, [this](std::uint64_t count) { edit_->remove_elements(count); });
  }

  void insert(Value text_or_embed, const Value& formats) {
    flush();
    const Result<void> done = edit_->insert(std::move(text_or_embed), Attributes(formats));
    SYNCLINE_CHECK(done.ok(), "a text takes characters and embeds");
  }

  SharedType* insert_element(Input element, const Value& formats) {
    flush();
    return edit_->insert_element(std::move(element), Attributes(formats));
  }

  void finish() {
    if (!changes_.is_null()) flush();
  }

 private:
  void enter_next_type() {
    TypeState& state = state_of(*types_.front());
    types_ = types_.subspan(1);
    edit_.emplace(state.engine, transaction_, state);
    units_left_ = state.length;
  }

  void consume(std::uint64_t units, FunctionRef<void(std::uint64_t)> edit) {
    while (units > 0) {
      while (units_left_ == 0) enter_next_type();
      const std::uint64_t count = std::min(units, units_left_);
      edit(count);
      units -= count;
      units_left_ -= count;
    }
  }

  void flush() {
    consume(std::exchange(kept_, 0), [this](std::uint64_t count) {
      const Result<void> done = edit_->format(count, Attributes(changes_));
      SYNCLINE_CHECK(done.ok(), "the formatted units exist");
    });
  }

  RunningTransaction& transaction_;
  std::span<SharedType* const> types_;
  std::optional<RichEdit> edit_;
  /// Of the original content of the current type.
  std::uint64_t units_left_ = 0;
  /// Units that are passed only when an edit follows, and the changes of their formats.
  std::uint64_t kept_ = 0;
  Value changes_;
};

class Assigner {
 public:
  Assigner(RunningTransaction& transaction, Likeness likeness)
      : transaction_(transaction), likeness_(likeness) {}

  void assign(const ContentNode& from, const ContentNode& to) {
    assign_children(from, to);
    assign_entries(from, to);
  }

 private:
  void fill(SharedType* made, const ContentNode& content) {
    if (made != nullptr) assign({.sources = {made}}, content);
  }

  void assign_entries(const ContentNode& from, const ContentNode& to) {
    Map map(*from.sources.front());
    std::map<std::string_view, const ContentNode*> old;
    for (const ContentNode& entry : from.entries) old.emplace(entry.key, &entry);
    for (const ContentNode& entry : to.entries) {
      const auto found = old.extract(entry.key);
      if (found.empty() || !can_become(*found.mapped(), entry, likeness_)) {
        fill(map.set(entry.key, input_of(entry)), entry);
      } else if (entry.kind == ContentNode::Kind::kType) {
        assign(*found.mapped(), entry);
      }
    }
    for (const auto& [key, entry] : old)
      if (!is_blank_entry(*entry, likeness_)) map.remove(key);
  }

  void assign_children(const ContentNode& from, const ContentNode& to) {
    if (from.children.empty() && to.children.empty()) return;
    // Like the editors, empty a paragraph's only text, so that concurrent typing in it survives.
    if (likeness_ == Likeness::kEditorTree && to.children.empty() && from.children.size() == 1 &&
        from.children.front().is(TypeKind::kXmlText))
      return assign_children(from.children.front(), {});
    const FlatSequence before(from);
    const FlatSequence after(to);
    std::vector<CommonSpan> spans = align(before, after, likeness_);
    spans.push_back({before.bytes().size(), after.bytes().size(), 0});
    SequenceEditor editor(transaction_, from.sources);
    CommonSpan done;
    for (const CommonSpan span : spans) {
      remove(editor, before, done.from + done.bytes, span.from);
      insert(editor, after, done.to + done.bytes, span.to);
      keep(editor, before, after, span);
      done = span;
    }
    editor.finish();
  }

  /// The units that `bytes` bytes of one child take in the document.
  static std::uint64_t units_of(const FlatSequence& flat, std::size_t offset, std::size_t bytes) {
    const ContentNode& child = flat.child_at(offset);
    if (child.kind == ContentNode::Kind::kCharacters)
      return encoding::utf16_length(flat.bytes().substr(offset, bytes));
    return std::max<std::size_t>(child.sources.size(), 1);
  }

  void remove(SequenceEditor& editor, const FlatSequence& flat, std::size_t at, std::size_t end) {
    std::uint64_t removed = 0;
    while (at < end) {
      const std::size_t bytes = std::min(flat.end_of_child_at(at), end) - at;
      if (is_blank_child(flat.child_at(at), likeness_)) {
        if (removed > 0) editor.remove(std::exchange(removed, 0));
        editor.keep(units_of(flat, at, bytes), {});
      } else {
        removed += units_of(flat, at, bytes);
      }
      at += bytes;
    }
    if (removed > 0) editor.remove(removed);
  }

  void insert(SequenceEditor& editor, const FlatSequence& flat, std::size_t at, std::size_t end) {
    while (at < end) {
      const ContentNode& child = flat.child_at(at);
      const std::size_t bytes = std::min(flat.end_of_child_at(at), end) - at;
      // Only a faulty client writes embeds that a text rejects.
      const bool embeddable = child.value.is_object() || child.value.is_array() ||
                              child.value.is_number() || child.value.is_bool();
      if (child.kind == ContentNode::Kind::kCharacters) {
        editor.insert(flat.bytes().substr(at, bytes), child.formats);
      } else if (child.kind == ContentNode::Kind::kEmbed && embeddable) {
        editor.insert(child.value, child.formats);
      } else {
        fill(editor.insert_element(input_of(child), child.formats), child);
      }
      at += bytes;
    }
  }

  void keep(SequenceEditor& editor, const FlatSequence& before, const FlatSequence& after,
            CommonSpan span) {
    while (span.bytes > 0) {
      const ContentNode& from = before.child_at(span.from);
      const ContentNode& to = after.child_at(span.to);
      const std::size_t bytes = std::min({span.bytes, before.end_of_child_at(span.from) - span.from,
                                          after.end_of_child_at(span.to) - span.to});
      editor.keep(units_of(before, span.from, bytes),
                  format_changes(from.formats, to.formats, likeness_));
      if (from.kind == ContentNode::Kind::kType) assign(from, to);
      span = {span.from + bytes, span.to + bytes, span.bytes - bytes};
    }
  }

  RunningTransaction& transaction_;
  Likeness likeness_;
};

void set_known_ids(ContentNode& node, const Doc& assigned) {
  for (ContentNode& entry : node.entries) set_known_ids(entry, assigned);
  for (ContentNode& child : node.children) {
    if (child.sources.empty()) continue;
    const ID id = child.sources.front()->id();
    if (id.clock < clock_of(assigned, id.client)) child.id = id;
    set_known_ids(child, assigned);
  }
}

Result<ContentNode> content_or_nothing(const Doc& doc, std::string_view root, const Doc& assigned) {
  SharedType* const type = doc.find_root(root);
  if (type == nullptr) return ContentNode();
  SYNCLINE_TRY_ASSIGN(content, read_content(*type));
  set_known_ids(content, assigned);
  return std::move(content);
}

Result<void> assign_named_roots(Doc& doc, const Doc& source, const std::set<std::string>& names) {
  // Read everything first, so that an error changes nothing.
  std::vector<std::pair<ContentNode, ContentNode>> versions;
  for (const std::string& name : names) {
    SYNCLINE_TRY_ASSIGN(current, content_or_nothing(doc, name, doc));
    SYNCLINE_TRY_ASSIGN(wanted, content_or_nothing(source, name, doc));
    versions.emplace_back(std::move(current), std::move(wanted));
  }
  doc.transact([&](Transaction&) {
    auto version = versions.begin();
    for (const std::string& name : names) {
      auto& [current, wanted] = *version++;
      if (current.sources.empty() && wanted.entries.empty() && wanted.children.empty()) continue;
      current.sources = {doc.root(name, TypeKind::kUntyped).value()};
      assign(std::move(current), std::move(wanted), Likeness::kExact);
    }
  });
  return {};
}

}  // namespace

void assign(ContentNode current, ContentNode wanted, Likeness likeness) {
  prepare_comparison(current, likeness);
  prepare_comparison(wanted, likeness);
  state_of(*current.sources.front()).engine.change([&](RunningTransaction& transaction) {
    Assigner(transaction, likeness).assign(current, wanted);
  });
}

Result<void> assign_root(Doc& doc, const Doc& source, std::string_view name) {
  return assign_named_roots(doc, source, {std::string(name)});
}

Result<void> assign_roots(Doc& doc, const Doc& source) {
  std::set<std::string> names;
  for (const auto& [name, kind] : doc.roots()) names.insert(name);
  for (const auto& [name, kind] : source.roots()) names.insert(name);
  return assign_named_roots(doc, source, names);
}

}  // namespace syncline::content
