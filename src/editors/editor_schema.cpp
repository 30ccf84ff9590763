#include "editors/editor_schema.hpp"

#include <algorithm>
#include <set>

#include "encoding/fields.hpp"
#include "encoding/json.hpp"

namespace syncline::editors {
namespace {

using Names = std::map<std::string, std::string, std::less<>>;

constexpr std::array<std::string_view, 3> kPresetNames = {"tiptap", "prosemirror", "milkdown"};
constexpr std::size_t kDescriptionBytesMax = 16 * 1024;

/// The nodes that only occur inside another one, and come with it.
constexpr std::array<std::pair<NodeKind, NodeKind>, 6> kParts{
    {{NodeKind::kBulletList, NodeKind::kListItem},
     {NodeKind::kOrderedList, NodeKind::kListItem},
     {NodeKind::kTaskList, NodeKind::kTaskItem},
     {NodeKind::kTable, NodeKind::kTableRow},
     {NodeKind::kTable, NodeKind::kTableCell},
     {NodeKind::kTable, NodeKind::kTableHeader}}};

/// The name of a node or mark in `editor`, or else in Tiptap.
template <typename Kind>
std::string usual_name(Kind kind, Editor editor) {
  const std::string_view name = name_of(kind).in(editor);
  return std::string(name.empty() ? name_of(kind).tiptap : name);
}

EditorSchema make_preset(Editor editor, std::initializer_list<NodeKind> missing) {
  EditorSchema schema{.base = editor,
                      .inline_images = editor != Editor::kTiptap,
                      .tasks_are_items = editor == Editor::kMilkdown};
  for (std::size_t i = 0; i < schema.nodes.size(); ++i)
    schema.nodes[i] = name_of(static_cast<NodeKind>(i)).in(editor);
  for (const MarkKind kind : kMarkdownMarks) schema.name(kind) = name_of(kind).in(editor);
  for (const NodeKind kind : missing) {
    schema.name(kind).clear();
    for (const auto& [whole, part] : kParts)
      if (whole == kind) schema.name(part).clear();
  }
  if (editor == Editor::kTiptap) schema.excludes["code"] = {"_"};
  return schema;
}

Error invalid_editor(const std::string& why) {
  return {Code::kMalformed, "invalid editor: " + why};
}

Result<EditorSchema> preset_named(const Value& name) {
  for (std::size_t i = 0; i < kPresetNames.size(); ++i)
    if (name == kPresetNames[i]) return EditorSchema::preset(static_cast<Editor>(i));
  return invalid_editor("expected the preset tiptap, prosemirror or milkdown, found " +
                        encoding::write_json_short(name));
}

/// Applies the member "nodes" or "marks" of a description, which has the first `count` kinds.
template <typename Kind>
Result<void> read_names(const Value* names, std::size_t count, EditorSchema& schema) {
  if (names == nullptr) return {};
  if (!names->is_object()) return invalid_editor(R"("nodes" and "marks" must be objects)");
  std::vector<std::string_view> keys;
  for (std::size_t i = 0; i < count; ++i) keys.push_back(name_of(static_cast<Kind>(i)).tiptap);
  SYNCLINE_TRY(encoding::check_fields(*names, "editor", keys));
  for (const auto& [key, given] : names->members()) {
    const auto kind = static_cast<Kind>(std::ranges::find(keys, key) - keys.begin());
    std::string& name = schema.name(kind);
    name = given.is_null() || given == Value(false) ? "" : usual_name(kind, schema.base);
    if (given.is_null() || given.is_bool()) continue;
    const Kind known = given.is_string() ? kind_named<Kind>(given.string()) : Kind::kUnknown;
    if (!given.is_string() || given == "" || given == "text" ||
        (known != kind && known != Kind::kUnknown))
      return invalid_editor("expected true, false or an unused name for \"" + key + "\", found " +
                            encoding::write_json_short(given));
    (known == kind ? name : schema.own_names[name]) = given.string();
  }
  return {};
}

Result<void> read_excludes(const Value* excludes, EditorSchema& schema) {
  if (excludes == nullptr) return {};
  Error invalid = invalid_editor(R"(expected "excludes" such as {"code": ["bold", "link"]})");
  if (!excludes->is_object()) return invalid;
  const auto known_name = [&schema](const std::string& own) {
    const auto found = std::ranges::find(schema.own_names, own, &Names::value_type::second);
    return found != schema.own_names.end() ? found->first : own;
  };
  for (const auto& [mark, others] : excludes->members()) {
    if (!others.is_array() || !std::ranges::all_of(others.items(), &Value::is_string))
      return invalid;
    std::vector<std::string>& names = schema.excludes[known_name(mark)] = {};
    for (const Value& other : others.items()) names.push_back(known_name(other.string()));
  }
  return {};
}

Result<void> read_flag(const Value& description, const std::string& name, bool& flag) {
  const Value* const given = description.find(name);
  if (given == nullptr) return {};
  if (!given->is_bool()) return invalid_editor("expected true or false for \"" + name + '"');
  flag = given->boolean();
  return {};
}

Result<EditorSchema> read_description(const Value& description) {
  const std::vector<std::string_view> fields = {"extends",  "nodes",        "marks",
                                                "excludes", "inlineImages", "nestedTasks"};
  SYNCLINE_TRY(encoding::check_fields(description, "editor", fields));
  const Value* const base = description.find("extends");
  SYNCLINE_TRY_ASSIGN(
      schema, base != nullptr ? preset_named(*base) : Result(EditorSchema{.nodes = {"paragraph"}}));
  SYNCLINE_TRY(read_names<NodeKind>(description.find("nodes"), schema.nodes.size(), schema));
  SYNCLINE_TRY(read_names<MarkKind>(description.find("marks"), schema.marks.size(), schema));
  SYNCLINE_TRY(read_excludes(description.find("excludes"), schema));
  SYNCLINE_TRY(read_flag(description, "inlineImages", schema.inline_images));
  SYNCLINE_TRY(read_flag(description, "nestedTasks", schema.nested_tasks));
  for (const auto& [whole, part] : kParts)
    if (schema.has(whole) && !schema.has(part)) schema.name(part) = usual_name(part, schema.base);
  if (schema.has(NodeKind::kTaskList)) schema.tasks_are_items = false;
  std::set<std::string_view> seen;
  for (const auto& [known, own] : schema.own_names)
    if (!seen.insert(own).second)
      return invalid_editor("the name " + encoding::write_json_short(own) + " is used twice");
  return std::move(schema);
}

void rename_all(EditorNode& parent, const Names& names) {
  const auto rename = [&names](std::string& name) {
    if (const auto found = names.find(name); found != names.end()) name = found->second;
  };
  for (EditorNode& node : parent.children) {
    if (node.kind == EditorNode::Kind::kElement) rename(node.text);
    for (Mark& mark : node.marks) rename(mark.first);
    rename_all(node, names);
  }
}

}  // namespace

const EditorSchema& EditorSchema::preset(Editor editor) {
  static const std::array<EditorSchema, 3> kPresets = {
      make_preset(Editor::kTiptap, {NodeKind::kTaskList, NodeKind::kTable, NodeKind::kImage}),
      make_preset(Editor::kProseMirror, {NodeKind::kTable}), make_preset(Editor::kMilkdown, {})};
  return kPresets.at(static_cast<std::size_t>(editor));
}

Result<EditorSchema> EditorSchema::parse(std::string_view text) {
  if (text.size() > kDescriptionBytesMax)
    return invalid_editor("it is longer than " + std::to_string(kDescriptionBytesMax) + " bytes");
  if (text.find('{') == std::string_view::npos) return preset_named(text);
  const Result<Value> description = encoding::parse_json(text);
  if (!description.ok()) return invalid_editor(description.error().message());
  return read_description(*description);
}

bool EditorSchema::has_name(std::string_view name) const {
  if (name == kHeaderRow) return base == Editor::kMilkdown && has(NodeKind::kTable);
  return std::ranges::count(nodes, name) + std::ranges::count(marks, name) > 0;
}

bool EditorSchema::remove_excluded(std::vector<Mark>& from) const {
  if (from.size() < 2 || excludes.empty()) return false;
  const auto name_here = [this](const Mark& mark) -> const std::string& {
    return kind_of(mark) <= MarkKind::kCode ? name(kind_of(mark)) : mark.first;
  };
  const auto is_excluded_by = [&](const Mark& mark, const Mark& other) {
    const auto found = excludes.find(name_here(other));
    return found != excludes.end() && (std::ranges::count(found->second, "_") > 0 ||
                                       std::ranges::count(found->second, name_here(mark)) > 0);
  };
  constexpr std::array kByRank = {MarkKind::kLink, MarkKind::kCode, MarkKind::kBold,
                                  MarkKind::kItalic, MarkKind::kStrike};
  const std::size_t count = from.size();
  for (auto kind = kByRank.begin(); kind != kByRank.end(); ++kind) {
    const auto is_of_kind = [kind](const Mark& mark) { return kind_of(mark) == *kind; };
    const auto mark = std::ranges::find_if(from, is_of_kind);
    const auto displaces = [&](const Mark& other) {
      return std::find(kind, kByRank.end(), kind_of(other)) == kByRank.end() &&
             (is_excluded_by(*mark, other) || is_excluded_by(other, *mark));
    };
    if (mark != from.end() && std::ranges::any_of(from, displaces)) std::erase_if(from, is_of_kind);
  }
  return from.size() < count;
}

void EditorSchema::to_known_names(EditorNode& tree) const {
  Names known_names;
  for (const auto& [known, own] : own_names) known_names[own] = known;
  if (!known_names.empty()) rename_all(tree, known_names);
}

void EditorSchema::to_own_names(EditorNode& tree) const {
  if (!own_names.empty()) rename_all(tree, own_names);
}

}  // namespace syncline::editors
