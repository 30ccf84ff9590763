#include "editors/document.hpp"

#include <algorithm>
#include <cmath>

#include "content/assign.hpp"
#include "content/errors.hpp"
#include "content/node_merge.hpp"
#include "content/typed_form.hpp"
#include "editors/html.hpp"
#include "editors/markdown.hpp"
#include "editors/markdown_view.hpp"
#include "editors/markdown_write.hpp"
#include "editors/prosemirror.hpp"
#include "editors/quill.hpp"
#include "editors/slate.hpp"
#include "editors/xml.hpp"
#include "encoding/text_input.hpp"
#include "encoding/utf16.hpp"

namespace syncline::editors {
namespace {

using content::Budget;
using content::ContentNode;

bool is_json(const Value& value) {
  if (value.is_array()) return std::ranges::all_of(value.items(), is_json);
  if (value.is_object())
    return std::ranges::all_of(value.members(), [](const Value::Member& member) {
      return encoding::is_utf8(member.first) &&
             (member.second.is_undefined() || is_json(member.second));
    });
  if (value.is_string()) return encoding::is_utf8(value.string());
  return value.is_null() || value.is_bool() || (value.is_number() && std::isfinite(value.number()));
}

/// Fails for content that would change on its way through JSON and the wire.
Result<void> check_json(const ContentNode& node, Path& path) {
  const bool omitted = node.value.is_undefined() && !node.key.empty();
  if (!encoding::is_utf8(node.text) || !encoding::is_utf8(node.key) || !is_json(node.formats) ||
      !(omitted || is_json(node.value)))
    return content::invalid_at(
        path, "it has bytes, a BigInt, NaN, undefined or half of a surrogate pair");
  for (const ContentNode& entry : node.entries) {
    const content::PathScope scope(path, {entry.key});
    SYNCLINE_TRY(check_json(entry, path));
  }
  for (std::size_t i = 0; i < node.children.size(); ++i) {
    const content::PathScope scope(path, {i});
    SYNCLINE_TRY(check_json(node.children[i], path));
  }
  return {};
}

/// Gives all values in `node` the form that JSON.stringify() gives them.
void convert_to_json(ContentNode& node) {
  std::erase_if(node.entries, [](const ContentNode& entry) { return entry.value.is_undefined(); });
  if (!is_json(node.value)) node.value = content::as_json(node.value);
  if (!is_json(node.formats)) node.formats = content::as_json(node.formats);
  for (ContentNode& entry : node.entries) convert_to_json(entry);
  for (ContentNode& child : node.children) convert_to_json(child);
}

/// The children of a document. No format shows the attributes of the type that holds them, so a
/// write leaves those alone.
Result<ContentNode> stored_content(const FoundDocument& found, Budget budget) {
  if (found.type == nullptr) return ContentNode();
  if (!budget.spend(*found.type)) return budget.status().error();
  SYNCLINE_TRY_ASSIGN(content, content::read_content(*found.type));
  content.entries.clear();
  return std::move(content);
}

bool is_prose(std::optional<Format> format) {
  return format == Format::kMarkdown || format == Format::kHtml;
}

Result<std::optional<EditorSchema>> schema_of(std::optional<Format> format,
                                              std::string_view editor) {
  if (editor.empty()) return std::optional<EditorSchema>();
  if (!is_prose(format))
    return Error(Code::kMalformed, "the option editor applies only to markdown and html");
  SYNCLINE_TRY_ASSIGN(schema, EditorSchema::parse(editor));
  return std::optional(std::move(schema));
}

Result<Value> render(ContentNode content, const FoundDocument& found, Format format,
                     const std::optional<EditorSchema>& schema, const Budget& budget) {
  convert_to_json(content);
  if (format == Format::kDelta) return content::to_delta(content);
  if (format == Format::kSlate) return to_slate(content);
  SYNCLINE_TRY_ASSIGN(tree, is_prose(format) && found.is_text ? tree_of_quill(content, budget)
                                                              : to_editor_tree(content));
  content = {};
  if (schema) schema->to_known_names(tree);
  if (format == Format::kProseMirror) return to_prosemirror(tree);
  if (format == Format::kHtml) return Value(write_html(tree));
  if (format == Format::kMarkdown) {
    SYNCLINE_TRY(check_view_size(tree, budget));
    return Value(write_markdown(markdown_view(tree)));
  }
  SYNCLINE_TRY_ASSIGN(xml, write_xml(tree));
  return Value(std::move(xml));
}

/// Whether the document is stored as a text, as opposed to a tree of XML elements.
bool is_stored_as_text(const FoundDocument& found, Format format) {
  return format == Format::kDelta || format == Format::kSlate ||
         (is_prose(format) && found.is_text);
}

Result<ContentNode> parse_markdown(const Value& content, const MarkdownTarget& target,
                                   std::uint64_t memory_max, Warnings& warnings) {
  for (const Value* const text : {&content, target.base})
    if (text != nullptr && (!text->is_string() || !encoding::is_utf8(text->string())))
      return Error(Code::kSchema, "expected a string of Markdown in UTF-8");
  if (target.found.is_text && target.schema != nullptr)
    return Error(Code::kSchema, "wrong_editor", "it is Quill's text: omit the option editor");
  return apply_markdown(content.string(), target, memory_max, warnings);
}

Result<EditorNode> parse_tree(const Value& content, Format format, const Budget& budget) {
  if (format == Format::kProseMirror) return from_prosemirror(content);
  if (!content.is_string()) return Error(Code::kSchema, "expected a string of XML");
  return read_xml(content.string(), budget);
}

Result<ContentNode> parse_content(const Value& content, Format format, TextStorage storage,
                                  const Budget& budget) {
  Result<ContentNode> parsed = ContentNode();
  if (format == Format::kDelta) {
    parsed = content::from_delta(content);
  } else if (format == Format::kSlate) {
    parsed = from_slate(content);
  } else {
    SYNCLINE_TRY_ASSIGN(tree, parse_tree(content, format, budget));
    parsed = to_stored(std::move(tree), storage);
  }
  Path path;
  if (parsed.ok()) SYNCLINE_TRY(check_json(*parsed, path));
  return parsed;
}

/// Fails if a write in `format` would destroy content that the format does not show.
Result<TextStorage> storage_to_write(const ContentNode& current, const FoundDocument& found,
                                     Format format) {
  if (format == Format::kHtml)
    return Error(Code::kMalformed, "HTML can only be read: write markdown, prosemirror or delta");
  if (format == Format::kSlate) SYNCLINE_TRY(to_slate(current));
  if (is_stored_as_text(found, format)) return TextStorage::kInline;
  SYNCLINE_TRY(to_editor_tree(current));
  return text_storage_of(current);
}

crdt::SharedType* create_document(crdt::Doc& doc, const FoundDocument& found,
                                  const DocumentPlace& place) {
  crdt::SharedType* const root = doc.root(found.root, crdt::TypeKind::kUntyped).value();
  if (place.path.empty()) return root;
  crdt::NewType made;
  made.kind = place.format == Format::kDelta ? crdt::TypeKind::kText : crdt::TypeKind::kXmlFragment;
  if (place.format == Format::kSlate) made.kind = crdt::TypeKind::kXmlText;
  return crdt::Map(found.holder != nullptr ? *found.holder : *root)
      .set(place.path.back(), std::move(made));
}

/// Adds context to the error of `result`, if any.
template <typename T>
Result<T> in_context(Result<T> result, const std::string& context) {
  if (result.ok()) return result;
  const Error& error = result.error();
  return Error(error.code(), std::string(error.reason()), context + ": " + error.message());
}

std::string cannot(const char* verb, const FoundDocument& found, Format format) {
  return std::string("cannot ") + verb + " " + found.label + " as " + std::string(name_of(format));
}

}  // namespace

Result<Value> read_document(const crdt::Doc& doc, const DocumentPlace& place,
                            std::uint64_t memory_max) {
  SYNCLINE_TRY_ASSIGN(schema, schema_of(place.format, place.editor));
  SYNCLINE_TRY_ASSIGN(found, find_document(doc, place, Purpose::kRead));
  const std::string context = cannot("read", found, place.format);
  const Budget budget(memory_max, content::kReadCosts);
  SYNCLINE_TRY_ASSIGN(content, in_context(stored_content(found, budget), context));
  return in_context(render(std::move(content), found, place.format, schema, budget), context);
}

Result<std::vector<std::string>> write_document(crdt::Doc& doc, const DocumentPlace& place,
                                                const Value& content, std::uint64_t memory_max,
                                                const Value* base) {
  SYNCLINE_TRY_ASSIGN(schema, schema_of(place.format, place.editor));
  SYNCLINE_TRY_ASSIGN(found, find_document(doc, place, Purpose::kWrite));
  const std::string context = cannot("write", found, place.format);
  Budget budget(memory_max, content::kWriteCosts);
  SYNCLINE_TRY_ASSIGN(current, in_context(stored_content(found, budget), context));
  SYNCLINE_TRY_ASSIGN(storage, in_context(storage_to_write(current, found, place.format), context));
  Warnings warnings;
  const MarkdownTarget target{current, storage, found, schema ? &*schema : nullptr, base};
  SYNCLINE_TRY_ASSIGN(
      wanted, place.format == Format::kMarkdown
                  ? in_context(parse_markdown(content, target, memory_max, warnings), context)
                  : in_context(parse_content(content, place.format, storage, budget),
                               "invalid " + std::string(name_of(place.format)) + " document"));
  budget.spend(content::size_of(wanted));
  SYNCLINE_TRY(in_context(budget.status(), context));
  const content::Likeness likeness = is_stored_as_text(found, place.format)
                                         ? content::Likeness::kJson
                                         : content::Likeness::kEditorTree;
  if (base != nullptr && place.format != Format::kMarkdown) {
    SYNCLINE_TRY_ASSIGN(
        read, in_context(parse_content(*base, place.format, storage, budget), "invalid base"));
    budget.spend(content::size_of(read));
    SYNCLINE_TRY(in_context(budget.status(), context));
    auto merged = content::merge_children(std::move(read), std::move(wanted), current, likeness);
    if (!merged) return content::base_conflict(found.label);
    wanted = *std::move(merged);
  }
  if (found.type == nullptr && place.path.empty() && wanted.children.empty())
    return warnings.messages();
  Result<void> done;
  doc.transact([&](crdt::Transaction&) {
    if (found.type == nullptr) current.sources = {create_document(doc, found, place)};
    done = content::assign_children(std::move(current), std::move(wanted), likeness);
  });
  if (!done.ok()) return done.error();
  return warnings.messages();
}

Result<void> check_editor(std::optional<Format> format, std::string_view editor) {
  SYNCLINE_TRY(schema_of(format, editor));
  return {};
}

Result<std::string> text_of_input(std::string_view bytes, Format format) {
  if (format == Format::kXml) return xml_of_input(bytes);
  SYNCLINE_TRY_ASSIGN(text, encoding::decode_text(bytes));
  if (!encoding::is_utf8(text))
    return Error(Code::kMalformed, "the " + std::string(name_of(format)) + " is not valid UTF-8");
  return std::move(text);
}

}  // namespace syncline::editors
