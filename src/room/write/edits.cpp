#include "room/write/edits.hpp"

#include <optional>

#include "bus/edit_operations.hpp"
#include "content/budget.hpp"
#include "content/tree.hpp"
#include "crdt/inspect.hpp"
#include "crdt/rollback.hpp"
#include "editors/document.hpp"
#include "editors/readable.hpp"
#include "encoding/json.hpp"
#include "room/tuning.hpp"
#include "room/write/operations.hpp"

namespace syncline::room {
namespace {

using crdt::TypeKind;

constexpr const char* kTreeRoot = "data";

/// nullopt for the empty text: as the root is.
Result<std::optional<TypeKind>> kind_of(const std::string& text) {
  if (text.empty()) return std::optional<TypeKind>();
  if (text == "map") return std::optional(TypeKind::kMap);
  if (text == "array") return std::optional(TypeKind::kArray);
  if (text == "text") return std::optional(TypeKind::kText);
  if (text == "xml") return std::optional(TypeKind::kXmlFragment);
  return Error(Code::kMalformed, "invalid root kind \"" + text.substr(0, 40) +
                                     "\": expected map, array, text or xml");
}

std::string root_label(const std::string& name) { return "root \"" + name.substr(0, 80) + "\""; }

/// The kind that a root's content shows, else the kind it was opened as. The content comes first:
/// Yjs clients may have filled a root as another kind since an edit opened and emptied it.
TypeKind actual_kind(const crdt::Doc& doc, const std::string& name) {
  const TypeKind opened = crdt::root_at(doc, name).kind;
  const crdt::RootContent content = crdt::content_of_root(doc, name);
  if (opened == TypeKind::kMap && content.has_keys) return opened;
  return content.kind == TypeKind::kUntyped ? opened : content.kind;
}

/// Members and elements at every depth, and the value itself.
std::size_t count_values(const Value& value) {
  std::size_t count = 1;
  if (value.is_array())
    for (const Value& item : value.items()) count += count_values(item);
  if (value.is_object())
    for (const auto& [name, member] : value.members()) count += count_values(member);
  return count;
}

Value empty_of(TypeKind kind) {
  if (kind == TypeKind::kMap) return Value::object();
  if (kind == TypeKind::kArray) return Value::array();
  return "";
}

/// Whether what is in a root cannot be seen as `kind`: Yjs shows an empty text where a map has its
/// members, which to somebody who only reads looks like the object's content.
Result<void> check_kind(crdt::SharedType& root, TypeKind kind, const std::string& name) {
  const bool members = crdt::Map(root).size() > 0;
  const bool sequence = crdt::Array(root).size() > 0;
  if (members == sequence || (kind == TypeKind::kMap) == members) return {};
  return Error(Code::kSchema, "cannot read " + root_label(name) + " as " +
                                  std::string(crdt::root_kind_name(kind)) + ": its kind is " +
                                  (members ? "map" : "array, text or xml"));
}

Error unknown_kind(const std::string& root) {
  return {Code::kMalformed,
          root_label(root) +
              " is empty, so its kind is unknown: specify map, array, text or xml, as in " +
              root.substr(0, 80) + ":text"};
}

/// As the edit says, else as the root is; a new one becomes a map.
Result<TypeKind> kind_to_edit(const crdt::Doc& doc, const bus::Edit& edit) {
  SYNCLINE_TRY_ASSIGN(given, kind_of(edit.kind));
  const TypeKind actual = actual_kind(doc, edit.root);
  TypeKind kind = given.value_or(actual);
  if (crdt::root_kind_name(kind) == "xml" || crdt::root_kind_name(actual) == "xml")
    return Error(Code::kSchema, "cannot write " + root_label(edit.root) +
                                    ": its kind is xml, which JSON edits do not support; write it "
                                    "as prosemirror, delta or xml (--as, ?as=)");
  if (kind == TypeKind::kUntyped) {
    const bool becomes_map = edit.root == kTreeRoot || doc.find_root(edit.root) == nullptr;
    if (!becomes_map) return unknown_kind(edit.root);
    kind = TypeKind::kMap;
  }
  SYNCLINE_TRY(crdt::check_root_kind(doc, edit.root, kind));
  return kind;
}

Result<void> check_edit_size(const bus::Edit& edit) {
  if (edit.ops.size() > kEditOps)
    return Error(Code::kTooLarge, "the edit has " + std::to_string(edit.ops.size()) +
                                      " operations, but the limit is " + std::to_string(kEditOps) +
                                      ": split it into several edits");
  std::size_t values = 0;
  for (const bus::EditOp& op : edit.ops)
    values += count_values(op.value) + (op.base ? count_values(*op.base) : 0);
  if (values > kEditValues)
    return Error(Code::kTooLarge, "the edit has " + std::to_string(values) +
                                      " values, but the limit is " + std::to_string(kEditValues) +
                                      ": split it into several edits");
  return {};
}

/// REQUIRES: `kind` names a format.
Result<editors::DocumentPlace> document_place(std::string_view kind, const std::string& root,
                                              const std::string& pointer) try {
  return editors::DocumentPlace{*editors::format_of_kind(kind), root, parse_pointer(pointer),
                                std::string(editors::editor_of_kind(kind))};
} catch (const Error& error) {
  return error;
}

Result<Bytes> apply_document(editors::Format format, crdt::Doc& doc, const bus::Edit& edit,
                             const EditOptions& options) {
  if (edit.ops.size() != 1 || edit.ops[0].op != "set")
    return Error(Code::kMalformed, "an edit as " + std::string(editors::name_of(format)) +
                                       " takes exactly one operation, which must be set");
  SYNCLINE_TRY(check_edit_size(edit));
  SYNCLINE_TRY_ASSIGN(place, document_place(edit.kind, edit.root, edit.ops[0].pointer));
  Bytes update;
  const Handle listening =
      doc.on_update([&update](const Bytes& bytes, crdt::Transaction&) { update = bytes; });
  const bus::EditOp& op = edit.ops[0];
  SYNCLINE_TRY_ASSIGN(warnings, editors::write_document(doc, place, op.value, options.memory_max,
                                                        op.base ? &*op.base : nullptr));
  if (options.results != nullptr) *options.results = {Value()};
  if (options.warnings != nullptr) *options.warnings = std::move(warnings);
  return update;
}

Result<Bytes> apply_as(TypeKind kind, crdt::Doc& doc, const bus::Edit& edit,
                       const EditOptions& options) {
  SYNCLINE_TRY(check_edit_size(edit));
  SYNCLINE_TRY_ASSIGN(root, doc.root(edit.root, kind));
  Bytes update;
  const Handle listening =
      doc.on_update([&update](const Bytes& bytes, crdt::Transaction&) { update = bytes; });
  Result<void> done;
  if (options.earlier == nullptr || (edit.ops.size() == 1 && !bus::is_conditional(edit.ops))) {
    doc.transact([&](crdt::Transaction&) { done = run_operations(*root, edit.ops, options); });
  } else {
    crdt::Rollback rollback(doc);
    done = run_operations(*root, edit.ops, options);
    if (!done.ok()) *options.earlier = rollback.earlier_copy();
    rollback.close();
  }
  if (!done.ok()) return done.error();
  return update;
}

}  // namespace

std::unique_ptr<crdt::Doc> copy_of(const crdt::Doc& doc) {
  auto copy =
      std::make_unique<crdt::Doc>(crdt::DocOptions{.client = doc.client(), .cleanup = false});
  copy->load_own_state(doc.encode_state_as_update_v1());
  return copy;
}

Result<Value> read_value(crdt::Doc& doc, const bus::Read& read, std::uint64_t memory_max) {
  if (editors::format_of_kind(read.kind)) {
    SYNCLINE_TRY_ASSIGN(place, document_place(read.kind, read.root, read.pointer));
    return editors::read_document(doc, place, memory_max);
  }
  SYNCLINE_TRY_ASSIGN(path, path_of(read.pointer));
  const auto get = [&](crdt::SharedType& root) -> Result<Value> {
    SYNCLINE_TRY_ASSIGN(value, content::Tree(root).require(path));
    SYNCLINE_TRY(
        check_json_size(value.element, memory_max,
                        read.as_json_text ? content::kJsonTextCosts : content::kValueCosts));
    return editors::readable_json(value.element);
  };
  SYNCLINE_TRY_ASSIGN(wanted, kind_of(read.kind));
  crdt::SharedType* found = doc.find_root(read.root);
  const bool own_tree = read.root == kTreeRoot && wanted.value_or(TypeKind::kMap) == TypeKind::kMap;
  if (found == nullptr && !own_tree && !wanted)
    return Error(Code::kNotFound, "the object has no " + root_label(read.root));
  if (found == nullptr) {
    if (path.empty()) return empty_of(wanted.value_or(TypeKind::kMap));
    return Error(Code::kNotFound,
                 "no value at " + read.pointer + ": " + root_label(read.root) + " is empty");
  }
  const TypeKind kind = found->kind();
  const TypeKind seen = actual_kind(doc, read.root);
  if (kind != TypeKind::kUntyped && wanted.value_or(seen) == kind) return get(*found);
  if (own_tree && kind == TypeKind::kUntyped &&
      (seen == TypeKind::kUntyped || seen == TypeKind::kMap)) {
    SYNCLINE_TRY_ASSIGN(root, doc.root(read.root, TypeKind::kMap));
    return get(*root);
  }
  const TypeKind shown = wanted.value_or(seen);
  if (shown == TypeKind::kUntyped) return unknown_kind(read.root);
  // Opening a root decides its kind for this document, which a reader must not do for the others.
  const std::unique_ptr<crdt::Doc> copy = copy_of(doc);
  SYNCLINE_TRY_ASSIGN(root, copy->root(read.root, shown));
  SYNCLINE_TRY(check_kind(*root, shown, read.root));
  return get(*root);
}

Result<Bytes> apply_edit(crdt::Doc& doc, const bus::Edit& edit, const EditOptions& options) {
  if (const auto format = editors::format_of_kind(edit.kind))
    return apply_document(*format, doc, edit, options);
  SYNCLINE_TRY_ASSIGN(kind, kind_to_edit(doc, edit));
  // Opening a root fixes its kind, so an edit that writes nothing must not create one.
  if (doc.find_root(edit.root) == nullptr) {
    crdt::Doc empty({.client = doc.client(), .cleanup = false});
    EditOptions trial = options;
    trial.earlier = nullptr;
    Result<Bytes> tried = apply_as(kind, empty, edit, trial);
    if (!tried.ok() || tried->empty()) return tried;
  }
  return apply_as(kind, doc, edit, options);
}

Result<Bytes> rehearse_edit(const crdt::Doc& doc, const bus::Edit& edit,
                            const EditOptions& options) {
  if (const auto format = editors::format_of_kind(edit.kind))
    return apply_document(*format, *copy_of(doc), edit, options);
  // Of the document itself, since its copy does not know as what roots were opened.
  SYNCLINE_TRY_ASSIGN(kind, kind_to_edit(doc, edit));
  return apply_as(kind, *copy_of(doc), edit, options);
}

Result<std::string> root_to_edit(const crdt::Doc& doc, const bus::Edit& edit) {
  if (!editors::format_of_kind(edit.kind)) return edit.root;
  SYNCLINE_TRY_ASSIGN(place, document_place(edit.kind, edit.root, ""));
  SYNCLINE_TRY_ASSIGN(found, editors::find_document(doc, place, editors::Purpose::kWrite));
  return std::move(found.root);
}

Result<Value> read_reply(crdt::Doc& doc, const bus::Read& read, std::uint64_t memory_max) {
  Result<Value> value = read_value(doc, read, memory_max);
  if (!value.ok() || !read.as_json_text) return value;
  // JSON cannot express undefined.
  return Value(value->is_undefined() ? "null" : encoding::write_json(*value));
}

Value describe_roots(const crdt::Doc& doc) {
  Value::Object out;
  for (const auto& [root, opened] : doc.roots()) {
    const TypeKind kind = actual_kind(doc, root);
    // Whoever reads the object's own tree opens it as a map, unless it holds something else.
    const bool own_tree = kind == TypeKind::kUntyped && root == kTreeRoot;
    out.emplace_back(root, std::string(crdt::root_kind_name(own_tree ? TypeKind::kMap : kind)));
  }
  return out;
}

}  // namespace syncline::room
