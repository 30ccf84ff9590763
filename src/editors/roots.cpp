#include "editors/roots.hpp"

#include <algorithm>
#include <charconv>
#include <span>

#include "content/rich_values.hpp"
#include "content/tree.hpp"
#include "content/tuning.hpp"
#include "crdt/inspect.hpp"
#include "editors/editor_schema.hpp"
#include "encoding/json.hpp"

namespace syncline::editors {
namespace {

using crdt::SharedType;
using crdt::TypeKind;

/// What a type holds. Yjs does not store the kind of a root, so its content decides.
enum class Holds {
  kNothing,
  kMap,
  kList,
  kText,
  kTree,
  /// A text that embeds Slate's elements.
  kSlate,
  /// Starts with an XML text without attributes, which may be a tree's text or Slate's element.
  kTreeOrSlate,
};

Holds content_of_xml(SharedType& type) {
  const crdt::TypeView view = type.parent() == nullptr
                                  ? crdt::root_at(type.doc(), type.root_name())
                                  : crdt::TypeView{.root = {}, .holder = type.id()};
  bool text = false;
  crdt::each_value(type.doc(), view, [&](const crdt::UnitView& unit) {
    text = text || (!unit.key && crdt::in_text(TypeKind::kUntyped, unit.kind));
  });
  const crdt::Array children(type);
  if (text || children.size() == 0) return text ? Holds::kText : Holds::kTree;
  // Lexical's root is a text that embeds its blocks, each with the attribute "__type".
  const crdt::Element first = children.get(0);
  SharedType* const* const node = std::get_if<SharedType*>(&first);
  if (node == nullptr) return Holds::kTree;
  const crdt::Map attributes(**node);
  if (attributes.has("__type")) return Holds::kText;
  if ((*node)->kind() != TypeKind::kXmlText) return Holds::kTree;
  return attributes.size() > 0 ? Holds::kSlate : Holds::kTreeOrSlate;
}

Holds content_of_nested(SharedType& type) {
  if (type.kind() == TypeKind::kXmlText) {
    const Holds holds = content_of_xml(type);
    return holds == Holds::kSlate || holds == Holds::kTreeOrSlate ? Holds::kSlate : Holds::kText;
  }
  if (content::is_text(type.kind())) return Holds::kText;
  if (content::has_xml_children(type.kind())) return content_of_xml(type);
  return type.kind() == TypeKind::kArray ? Holds::kList : Holds::kMap;
}

Holds content_of_named_root(const crdt::Doc& doc, const std::string& name) {
  const crdt::RootContent content = crdt::content_of_root(doc, name);
  const TypeKind opened = crdt::root_at(doc, name).kind;
  if (content.kind == TypeKind::kText) return Holds::kText;
  if (content.kind == TypeKind::kArray) return Holds::kList;
  if (content.kind == TypeKind::kXmlFragment) return content_of_xml(*doc.find_root(name));
  // An emptied Lexical root keeps its attributes.
  if (content.had_sequence) return opened == TypeKind::kArray ? Holds::kList : Holds::kNothing;
  return content.had_keys || name == "data" ? Holds::kMap : Holds::kNothing;
}

bool is_document(Holds holds) { return holds >= Holds::kText; }

bool fits(Holds holds, Format format) {
  const bool is_tree = holds == Holds::kTree || holds == Holds::kTreeOrSlate;
  switch (format) {
    case Format::kProseMirror:
    case Format::kXml:
      return is_tree;
    case Format::kDelta:
      return holds == Holds::kText || holds == Holds::kSlate;
    case Format::kSlate:
      return holds == Holds::kSlate || holds == Holds::kTreeOrSlate;
    case Format::kMarkdown:
    case Format::kHtml:
      return is_tree || holds == Holds::kText;
  }
  return false;
}

/// The root names that editors and their documentation use. New documents get the first.
std::span<const std::string_view> usual_roots(const DocumentPlace& place) {
  static constexpr std::array<std::string_view, 4> kNames = {"default", "prosemirror", "quill",
                                                             "content"};
  const std::span names(kNames);
  const Format format = place.format;
  if (!place.editor.empty())
    if (const Result<EditorSchema> schema = EditorSchema::parse(place.editor); schema.ok())
      return names.subspan(schema->base == Editor::kTiptap ? 0 : 1, 1);
  if (format == Format::kDelta) return names.subspan(2, 1);
  if (format == Format::kSlate) return names.subspan(3, 1);
  return names.first(format == Format::kProseMirror || format == Format::kXml ? 2 : 3);
}

const char* describe_content(Holds holds) {
  constexpr std::array kWords = {"empty",
                                 "a map",
                                 "an array",
                                 "a text: read it as delta",
                                 "XML: read it as prosemirror or xml",
                                 "a Slate document: read it as slate",
                                 "XML: read it as prosemirror, xml or slate"};
  return kWords[static_cast<std::size_t>(holds)];
}

std::string quoted_name(const std::string& name) { return encoding::write_json_short(name); }

std::string list_roots(const crdt::Doc& doc) {
  constexpr std::size_t kListedMax = 20;
  std::string list;
  std::size_t listed = 0;
  for (const auto& [name, opened] : doc.roots()) {
    if (++listed > kListedMax) return list + ", ...";
    list += (list.empty() ? "" : ", ") + quoted_name(name) + " (" +
            describe_content(content_of_named_root(doc, name)) + ")";
  }
  return list;
}

Result<std::string> choose_root(const crdt::Doc& doc, const DocumentPlace& place, Purpose purpose) {
  const Format format = place.format;
  const std::span<const std::string_view> usual = usual_roots(place);
  const auto unusual = [usual](const std::string& name) {
    return std::ranges::find(usual, name) == usual.end();
  };
  std::vector<std::string> fitting;
  bool in_doubt = false;
  for (auto& [name, opened] : doc.roots()) {
    const Holds holds = content_of_named_root(doc, name);
    const crdt::RootContent content = crdt::content_of_root(doc, name);
    // An emptied root may have been anything but a map, so only its name can tell.
    const bool emptied = holds == Holds::kNothing && content.had_sequence;
    if (fits(holds, format) || (emptied && !unusual(name))) {
      fitting.push_back(std::move(name));
    } else if (purpose == Purpose::kRead) {
      in_doubt = in_doubt || (!emptied && content.kind != TypeKind::kUntyped);
    } else {
      in_doubt = in_doubt || emptied || is_document(holds);
    }
  }
  const std::size_t found = fitting.size();
  if (found > 1) std::erase_if(fitting, unusual);
  if (fitting.size() == 1) return std::move(fitting.front());
  if (found == 0 && !in_doubt) return std::string(usual.front());
  const std::string wanted = " a document to use as " + std::string(name_of(format)) +
                             "; choose with --root or ?root=. The roots are " + list_roots(doc);
  if (found == 0) return Error(Code::kNotFound, "no root has" + wanted);
  return Error(Code::kSchema, "several roots have" + wanted);
}

Error wrong_content(const FoundDocument& found, Format format, const std::string& content) {
  return {Code::kSchema, "cannot use " + found.label + " as " + std::string(name_of(format)) +
                             ": it is " + content};
}

std::optional<std::size_t> list_index(const std::string& step) {
  std::size_t index = 0;
  const auto [end, error] = std::from_chars(step.data(), step.data() + step.size(), index);
  if (error != std::errc() || end != step.data() + step.size()) return std::nullopt;
  return index;
}

/// Follows the path from a root that may not have been opened, which content::Tree would need.
Result<FoundDocument> find_nested(FoundDocument found, Holds holds, const DocumentPlace& place,
                                  Purpose purpose) {
  const std::string root_label = found.label;
  const std::string pointer = quoted_name(to_pointer(content::to_path(place.path)));
  found.label = pointer + " in " + root_label;
  if (place.path.size() > content::tuning::kNodeDepthMax)
    return Error(Code::kTooLarge, "the pointer has more than " +
                                      std::to_string(content::tuning::kNodeDepthMax) + " segments");
  for (const std::string& step : place.path) {
    if (is_document(holds))
      return Error(Code::kSchema, found.label +
                                      " is inside a document: omit that part of the "
                                      "pointer, and read or write the whole document");
    std::optional<crdt::Element> next;
    if (found.type != nullptr && holds == Holds::kMap) next = crdt::Map(*found.type).get(step);
    if (const auto index = list_index(step); holds == Holds::kList && index)
      if (*index < crdt::Array(*found.type).size()) next = crdt::Array(*found.type).get(*index);
    const bool creates =
        purpose == Purpose::kWrite && &step == &place.path.back() && holds != Holds::kList;
    if (!next && !creates)
      return Error(Code::kNotFound,
                   "nothing is at " + found.label + "; the pointer must lead to a whole document");
    if (!next) {
      found.holder = std::exchange(found.type, nullptr);
      return found;
    }
    SharedType* const* const type = std::get_if<SharedType*>(&*next);
    if (type == nullptr) return wrong_content(found, place.format, "a plain value, or inside one");
    found.type = *type;
    holds = content_of_nested(**type);
  }
  found.is_text = holds == Holds::kText;
  const bool is_empty_slate = place.format == Format::kSlate &&
                              found.type->kind() == TypeKind::kXmlText &&
                              crdt::Array(*found.type).size() == 0;
  if (fits(holds, place.format) || is_empty_slate) return found;
  return wrong_content(found, place.format, describe_content(holds));
}

}  // namespace

Result<FoundDocument> find_document(const crdt::Doc& doc, const DocumentPlace& place,
                                    Purpose purpose) {
  FoundDocument found{.root = place.root, .label = {}};
  if (found.root.empty() && !place.path.empty()) {
    found.root = "data";
  } else if (found.root.empty()) {
    SYNCLINE_TRY_ASSIGN(chosen, choose_root(doc, place, purpose));
    found.root = std::move(chosen);
  }
  found.label = "root " + quoted_name(found.root);
  found.type = doc.find_root(found.root);
  const Holds holds = content_of_named_root(doc, found.root);
  if (!place.path.empty()) return find_nested(std::move(found), holds, place, purpose);
  found.is_text = holds == Holds::kText || (holds == Holds::kNothing && found.root == "quill");
  if (holds == Holds::kNothing || fits(holds, place.format)) return found;
  return wrong_content(found, place.format, describe_content(holds));
}

}  // namespace syncline::editors
