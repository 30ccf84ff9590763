#include "room/write/operations.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "bus/edit_operations.hpp"
#include "content/baseline.hpp"
#include "content/budget.hpp"
#include "content/json_fidelity.hpp"
#include "content/node_merge.hpp"
#include "content/place_errors.hpp"
#include "content/tree.hpp"
#include "content/value_merge.hpp"
#include "crdt/inspect.hpp"
#include "crdt/memory_estimate.hpp"
#include "editors/readable.hpp"
#include "encoding/json.hpp"
#include "encoding/tuning.hpp"

namespace syncline::room {
namespace {

using content::Found;
using content::Grain;
using content::Likeness;
using content::Tree;
using content::TypedForms;
using crdt::TypeKind;

/// Above it, a double cannot count in steps of 1.
constexpr double kExactIntegerMax = 9007199254740991.0;

/// The edit "text": the place holds a live text with this content.
Result<void> set_text(crdt::SharedType& root, const Path& path, const Value& value) {
  if (!value.is_string())
    return Error(Code::kSchema, "invalid value " + encoding::write_json_short(value) +
                                    " for a live text: expected a string");
  // The steps below must not fail once the first has changed the document.
  if (path.size() > encoding::kMaxDepth)
    return Error(Code::kTooLarge, "the pointer has " + std::to_string(path.size()) +
                                      " segments, but the limit is " +
                                      std::to_string(encoding::kMaxDepth));
  content::Tree tree(root);
  const content::Found found = tree.find(path);
  if (path.empty() || (found.found() && found.type(TypeKind::kText) != nullptr))
    return tree.assign_text(path, value.string());
  if (std::holds_alternative<Value>(found.element) && (!found.found() || found.holder == nullptr))
    return tree.make_text(path);  // It fails: a plain value cannot hold a text.
  const bool appends = !found.found() && found.type(TypeKind::kArray) != nullptr;
  if (!found.found() && !appends) {
    SYNCLINE_TRY(tree.make_text(path));
    return tree.assign_text(path, value.string());
  }
  Path place = found.path;
  if (appends) place.emplace_back(crdt::Array(*found.type(TypeKind::kArray)).size());
  SYNCLINE_TRY(tree.set(path, value, {.grain = Grain::kReplace}));
  return tree.make_text(place);
}

/// Whether something that JSON shows was found.
bool exists(const Found& found) {
  const auto* const plain = std::get_if<Value>(&found.element);
  return found.found() && (plain == nullptr || !plain->is_undefined());
}

bool is_list(const Found& found) {
  const auto* const plain = std::get_if<Value>(&found.element);
  return found.found() && (found.type(TypeKind::kArray) != nullptr || (plain && plain->is_array()));
}

Path parent_of(const Path& path) { return {path.begin(), path.end() - 1}; }

/// Whether a plain value can hold `node` without a loss.
bool is_only_json(const content::ContentNode& node) {
  return node.kind == content::ContentNode::Kind::kValue ||
         ((node.is(TypeKind::kMap) || node.is(TypeKind::kArray)) &&
          std::ranges::all_of(node.entries, is_only_json) &&
          std::ranges::all_of(node.children, is_only_json));
}

/// Returns `target` with the JSON Merge Patch `patch` (RFC 7396).
Value merge_patched(const Value& target, const Value& patch) {
  if (!patch.is_object()) return patch;
  const content::SeenMembers before({true, &target});
  const content::SeenMembers changes({true, &patch});
  Value::Object members;
  if (target.is_object())
    for (const auto& [name, member] : target.members())
      if (changes[name].json == nullptr) members.emplace_back(name, member);
  for (const auto& [name, change] : patch.members()) {
    const Value* const old = before[name].json;
    if (!change.is_null())
      members.emplace_back(
          name, old != nullptr ? merge_patched(*old, change) : merge_patched(Value(), change));
  }
  return members;
}

/// Runs the operations of one edit.
class Operations {
 public:
  Operations(crdt::SharedType& root, const EditOptions& options, bool is_conditional)
      : root_(root),
        options_(options),
        is_conditional_(is_conditional),
        reads_(options.memory_max / kEditExpansionShare, content::kValueCosts),
        copies_(options.memory_max / kEditExpansionShare, content::kReadCosts) {}

  /// `written` is `op` with the caller's own pointers. Returns the operation's result.
  Result<Value> run(const bus::EditOp& op, const bus::EditOp& written) {
    SYNCLINE_TRY_ASSIGN(path, path_of(op.pointer));
    written_ = &written;
    const std::string_view verb = bus::verb_of(op);
    typed_forms_ = static_cast<TypedForms>(verb == op.op);
    if (op.base && verb != "set") return Error(Code::kMalformed, "only set takes a base");
    if (is_conditional_) SYNCLINE_TRY(count_plain_value(path));
    if (verb == "get") return get(path);
    if (verb == "increment") return increment(path, op.value);
    SYNCLINE_TRY(run_without_result(verb, op, path));
    return Value();
  }

 private:
  Result<void> run_without_result(std::string_view verb, const bus::EditOp& op, const Path& path) {
    if (verb == "set") return op.base ? set_from_base(path, op) : set(path, op.value);
    if (verb == "test") return test(path, op.value);
    if (verb == "add") return add(path, op.value);
    if (verb == "merge") return merge(path, op.value);
    if (verb == "text") return set_text(root_, path, op.value);
    if (verb == "replace")
      return tree().set(path, op.value, {.grain = Grain::kReplace, .likeness = Likeness::kJson});
    if (bus::has_source(op)) return transfer(verb, op.from, path);
    if (verb != "delete" && verb != "delete_existing" && verb != "set_existing")
      return bus::unknown_operation(op.op);
    SYNCLINE_TRY(tree().require(path));
    return verb == "set_existing" ? set(path, op.value) : remove(path);
  }

  Tree tree() const {
    return Tree(root_, nullptr, {}, content::Writer(options_.log, typed_forms_, options_.moves));
  }
  std::string place() const { return written_->pointer.empty() ? "the top" : written_->pointer; }

  /// Bounds the work of an edit, which a few bytes can make read or copy much.
  static Result<void> count(const crdt::Element& element, content::Budget& budget) {
    const auto* const plain = std::get_if<Value>(&element);
    const crdt::SharedType* const type = content::type_in(element);
    if (plain != nullptr ? budget.spend(content::size_of(*plain))
                         : type == nullptr || budget.spend(*type))
      return {};
    return too_much(budget);
  }

  static Error too_much(const content::Budget& budget) {
    return Error(Code::kTooLarge, content::kConversionTooLarge,
                 "the values that the edit reads or copies would take more than " +
                     std::to_string(budget.memory_max()) + " bytes: split it into several edits");
  }

  /// Counts the plain value that `path` leads into, since each operation copies all of it.
  Result<void> count_plain_value(const Path& path) {
    crdt::SharedType* type = &root_;
    for (std::size_t i = 0; i + 1 < path.size(); ++i) {
      const Found found = Tree(*type).find({path[i]});
      if (!found.found()) break;
      type = found.type();
      if (type == nullptr) return count(found.element, reads_);
    }
    return {};
  }

  Result<void> may_read(const Path& path, ReadRights::Extent extent, const std::string& pointer) {
    return options_.rights != nullptr ? options_.rights->check(root_, path, extent, pointer)
                                      : Result<void>();
  }

  /// Returns undefined if nothing is there.
  Result<Value> get(const Path& path) {
    SYNCLINE_TRY(may_read(path, ReadRights::Extent::kVisible, written_->pointer));
    const Found found = tree().find(path);
    if (!exists(found)) return Value(Value::Undefined{});
    SYNCLINE_TRY(count(found.element, reads_));
    SYNCLINE_TRY(check_json_size(found.element, options_.memory_max, content::kValueCosts));
    return editors::readable_json(found.element);
  }

  Result<void> test(const Path& path, const Value& expected) {
    SYNCLINE_TRY_ASSIGN(value, get(path));
    if (content::values_alike(value, expected, Likeness::kJson)) return {};
    return Error(Code::kConflict, bus::kTestFailed,
                 "test failed: " + place() +
                     (value.is_undefined()      ? " has no value"
                      : expected.is_undefined() ? " has a value"
                                                : " has another value"));
  }

  Result<Value> increment(const Path& path, const Value& amount) {
    if (!amount.is_null() && !(amount.is_number() && std::isfinite(amount.number())))
      return Error(Code::kMalformed,
                   "invalid amount " + encoding::write_json_short(amount) + ": expected a number");
    SYNCLINE_TRY_ASSIGN(value, get(path));
    if (!value.is_undefined() && !value.is_number())
      return content::wrong_kind(path, tree().find(path).element, "a number");
    const double sum =
        (value.is_number() ? value.number() : 0) + (amount.is_null() ? 1 : amount.number());
    if (!(std::abs(sum) <= kExactIntegerMax))
      return Error(Code::kSchema, "cannot increment " + place() + " beyond 2^53 - 1");
    SYNCLINE_TRY(set(path, sum));
    return Value(sum);
  }

  Result<void> set(const Path& path, const Value& value) {
    // A string or a container may be compared with the JSON of the stored value.
    if (value.is_string() || value.is_array() || value.is_object())
      if (const Found stored = tree().find(path); stored.found()) {
        SYNCLINE_TRY(check_json_size(stored.element, options_.memory_max, content::kValueCosts));
        if (is_conditional_) SYNCLINE_TRY(count(stored.element, reads_));
      }
    return tree().set(path, value, {.grain = options_.grain, .likeness = Likeness::kJson});
  }

  Result<void> set_from_base(const Path& path, const bus::EditOp& op) {
    SYNCLINE_TRY_ASSIGN(current, get(path));
    if (content::values_alike(*op.base, op.value, Likeness::kJson)) return {};
    if (current.is_undefined()) return content::base_conflict(place());
    SYNCLINE_TRY_ASSIGN(merged, content::merge_json(*op.base, op.value, current,
                                                    tree().find(path).element, written_->pointer));
    return set(path, merged);
  }

  Result<void> remove(const Path& path) {
    return Tree(root_, nullptr, {}, content::Writer(nullptr, typed_forms_, options_.moves))
        .remove(path);
  }

  /// Returns the index if `path` names a position in a list.
  std::optional<std::size_t> list_index(const Path& path) const {
    const Found list = path.empty() ? Found() : tree().find(parent_of(path));
    if (path.empty() || !is_list(list)) return std::nullopt;
    const std::size_t size = list.type() != nullptr ? crdt::Array(*list.type()).size()
                                                    : std::get<Value>(list.element).items().size();
    return content::index_of(path.back(), size);
  }

  Result<void> add(const Path& path, const Value& value) {
    const std::optional<std::size_t> index = list_index(path);
    return index ? tree().insert(parent_of(path), *index, value) : set(path, value);
  }

  Result<void> merge(const Path& path, const Value& patch) {
    const Found found = tree().find(path);
    if (!patch.is_object() || !found.found() || found.type(TypeKind::kMap) == nullptr) {
      const auto* const plain = found.found() ? std::get_if<Value>(&found.element) : nullptr;
      return set(path, merge_patched(plain != nullptr ? *plain : Value(), patch));
    }
    // Each member is found from the root again.
    const std::size_t path_bytes = to_pointer(path).size() + path.size() * sizeof(Step);
    if (!reads_.spend({.bytes = path_bytes * patch.members().size()})) return too_much(reads_);
    for (const auto& [name, change] : patch.members()) {
      Path member = path;
      member.emplace_back(name);
      // A hidden member would stay, although the caller is told that it has gone.
      if (change.is_null() && options_.rights != nullptr)
        SYNCLINE_TRY(may_read(member, ReadRights::Extent::kVisible, to_pointer(member)));
      SYNCLINE_TRY(change.is_null() ? remove(member) : merge(member, change));
    }
    return {};
  }

  /// Runs `move`, `copy` and `copy_over`.
  Result<void> transfer(std::string_view verb, const std::string& from_pointer, const Path& to) {
    SYNCLINE_TRY_ASSIGN(from, path_of(from_pointer));
    SYNCLINE_TRY(count_plain_value(from));
    SYNCLINE_TRY(may_read(from, ReadRights::Extent::kAll, written_->from));
    SYNCLINE_TRY_ASSIGN(found, tree().require(from));
    const bool moves = verb == "move";
    if (moves && from == to) return {};
    if (moves && from.size() < to.size() && std::equal(from.begin(), from.end(), to.begin()))
      return Error(Code::kMalformed, "cannot move a value into itself, to " + place());
    SYNCLINE_TRY(count(found.element, copies_));
    const Value value = crdt::to_json(found.element);
    if (!moves && options_.reserve) SYNCLINE_TRY(options_.reserve(crdt::bytes_added(value)));
    const bool is_element = found.holder != nullptr && found.holder->kind() == TypeKind::kArray;
    const content::SourceAt source{
        {},
        is_element && moves ? tree().source_at(from, options_.moves)
                            : content::read_source(found.element, std::nullopt, nullptr)};
    if (!source.source) return content::nested_too_deep(written_->from);
    typed_forms_ = TypedForms::kData;
    if (moves) SYNCLINE_TRY(remove(from));
    if (!to.empty() && tree().find(parent_of(to)).type() == nullptr &&
        !is_only_json(source.source->content))
      return Error(Code::kSchema, "a live text or XML cannot go to " + place() +
                                      ", which is not in a shared map or list");
    const std::optional<std::size_t> index = verb == "copy_over" ? std::nullopt : list_index(to);
    if (index) return insert_copy(parent_of(to), *index, value, source, found.holder);
    // An assignment would keep the kinds of the old value.
    if (!to.empty() && !list_index(to)) SYNCLINE_TRY(remove(to));
    return tree().set(to, value, {.sources = {&source, 1}});
  }

  Result<void> insert_copy(const Path& list, std::size_t index, const Value& value,
                           const content::SourceAt& source, const crdt::SharedType* from_list) {
    crdt::SharedType* const type = tree().find(list).type();
    if (type == nullptr || type != from_list || options_.moves == nullptr)
      return tree().insert(list, index, value, {&source, 1});
    // Within one list it is an equal move, which keeps its creator.
    SYNCLINE_TRY(Tree(root_, nullptr, {}, content::Writer(options_.log, typed_forms_))
                     .insert(list, index, value, {&source, 1}));
    options_.moves->note_copy(*source.source, root_.doc(), content::element_id(*type, index), true,
                              true);
    return {};
  }

  crdt::SharedType& root_;
  const EditOptions& options_;
  const bool is_conditional_;
  content::Budget reads_;
  content::Budget copies_;
  // Of the running operation.
  const bus::EditOp* written_ = nullptr;
  TypedForms typed_forms_ = TypedForms::kKinds;
};

}  // namespace

Result<Path> path_of(const std::string& pointer) {
  try {
    return content::to_path(parse_pointer(pointer));
  } catch (const Error& error) {
    return error;
  }
}

Result<void> check_json_size(const crdt::Element& element, std::uint64_t memory_max,
                             const content::Size& costs) {
  const crdt::SharedType* const type = content::type_in(element);
  if (type == nullptr) {
    content::Budget budget(memory_max, costs);
    if (const auto* const plain = std::get_if<Value>(&element))
      budget.spend(content::size_of(*plain));
    return budget.status();
  }
  // The typed form is made from a copy, as an editor's document is.
  content::Budget budget(memory_max,
                         content::json_shows_all_xml(*type) ? costs : content::kReadCosts);
  budget.spend(*type);
  return budget.status();
}

Result<void> run_operations(crdt::SharedType& root, std::span<const bus::EditOp> ops,
                            const EditOptions& options) {
  if (const crdt::Doc& doc = root.doc(); ops.size() > 1 && options.moves != nullptr)
    options.moves->span_writes({doc.client(), crdt::clock_of(doc, doc.client())});
  const bool is_conditional = bus::is_conditional(ops);
  Operations operations(root, options, is_conditional);
  Value::Array results;
  for (std::size_t i = 0; i < ops.size(); ++i) {
    Result<Value> result =
        operations.run(ops[i], options.written.empty() ? ops[i] : options.written[i]);
    if (result.ok()) {
      results.push_back(*std::move(result));
      continue;
    }
    Error error = result.error();
    if (is_conditional && error.code() == Code::kNotFound)
      error = Error(Code::kNotFound, bus::kNoValue, error.message());
    return is_conditional || ops.size() > 1 ? bus::in_operation(i, ops.size(), error) : error;
  }
  if (options.results != nullptr) *options.results = std::move(results);
  return {};
}

}  // namespace syncline::room
