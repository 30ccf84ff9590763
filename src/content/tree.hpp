// Tree: one shared type and all below it seen as a JSON tree, read and written by paths.
//
// The one place that says how JSON maps to shared types: objects are maps, arrays are arrays,
// strings are plain or live texts, the rest are plain values. Data objects are built on it, and so
// is whatever else sets a JSON value at a pointer.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "content/baseline.hpp"
#include "content/engine_names.hpp"
#include "content/grain.hpp"
#include "content/source.hpp"
#include "content/stored_kind.hpp"
#include "content/text_difference.hpp"
#include "content/writer.hpp"
#include "crdt/doc.hpp"
#include "syncline/changes.hpp"
#include "syncline/path.hpp"
#include "syncline/value.hpp"

namespace syncline::content {

class EqualParts;

/// Where a path led.
struct Found {
  enum class Outcome {
    kFound,      ///< `element` is what the path names
    kMissing,    ///< `element` has no member or element of the next step's name
    kWrongKind,  ///< `element` is of a kind that the next step cannot enter
  };

  Outcome outcome = Outcome::kFound;
  /// As far as something is there; keys for maps, indexes for lists, whatever form the steps had.
  Path path;
  /// What is at `path`.
  Element element;
  /// The map or list that holds `element`; nullptr for the root, and inside plain values.
  SharedType* holder = nullptr;

  bool found() const { return outcome == Outcome::kFound; }
  /// The shared type that `element` is, found or not, if it is one of that kind.
  SharedType* type(TypeKind kind) const;
  /// The same for any kind.
  SharedType* type() const;
  /// The plain string that was found, or nullptr.
  const std::string* string() const;
};

/// Returns kSchema with the path and both types: "/a is a number, not WANTED".
Error wrong_kind(const Path& path, const Element& element, const std::string& wanted);

/// A path whose steps are all keys. Steps of text find list elements too: "3" the fourth, "-" the
/// place after the last.
Path to_path(std::vector<std::string> tokens);

/// Returns the length of a shared or plain list, and nullopt for another value.
std::optional<std::size_t> size_of_list(const Element& element);

/// The list index that a step means: itself, decimal digits, or `size` for "-".
std::optional<std::size_t> index_of(const Step& step, std::size_t size);

struct AssignOptions {
  const Shape* shape = &Shape::value();
  /// What the writer read at this path; null if it saw what is stored now.
  const Baseline* baseline = nullptr;
  /// Every change since `baseline` stays, also this client's. REQUIRES: a baseline.
  bool is_draft = false;
  /// The value is an edited copy of the list element at this path.
  bool is_same_record = false;
  /// Grain::kFine falls back to Grain::kNoGrids, and for a struct or container then to
  /// Grain::kIndexes, if the gate denies an edit.
  Grain grain = Grain::kFine;
  /// kJson for a value that came as JSON text, which cannot say all that is stored.
  Likeness likeness = Likeness::kExact;
  /// Empty, or for each element of an assigned list the ID of the stored one that it continues.
  std::span<const std::optional<ID>> element_ids = {};
  /// The parts of the value that were read from stored ones. Where they are new, they keep those
  /// kinds.
  std::span<const SourceAt> sources = {};
  /// The result of comparing the value with what is stored, if the caller has done that.
  const EqualParts* equal = nullptr;
};

/// A view; cheap to make, passed by reference. Edits outside a transaction open their own.
///
/// Errors change nothing: kNotFound where a parent is missing (naming the deepest place that is
/// there) and past the end of a list, kSchema for places and values of the wrong kind, kTooLarge
/// for what nests deeper than encoding::kMaxDepth. Setting what is there already changes nothing
/// and reports nothing. Strings and keys are kept as they would look on the wire: what is not UTF-8
/// becomes U+FFFD.
class Tree {
 public:
  using Gate = std::function<Result<void>(const TreeTouch&)>;
  using InsertionCheck = std::function<Result<void>(const Path&, const Value&)>;

  /// `records`, if any, gets one of each edit that was made, in order, as a program that keeps a
  /// plain copy would repeat it; who made it is for others to say. `gate`, if any, is asked before:
  /// its error becomes the edit's, and nothing of that is made.
  explicit Tree(SharedType& root, Changes* records = nullptr, Gate gate = {},
                Writer writer = Writer());

  SharedType& root() const { return *root_; }
  /// Calls `check` after the gate, before an edit that only adds one element, or one member with a
  /// container. The tree would then have exactly that JSON at that path. Its error becomes the
  /// edit's. Copies and typed forms are not checked.
  void check_insertions(InsertionCheck check) { check_insertion_ = std::move(check); }

  Found find(const Path& path) const;
  /// The same, or the error that says how far the path leads.
  Result<Found> require(const Path& path) const;
  /// The same, but the path may continue through the children of XML nodes.
  Result<Found> require_node(const Path& path) const;
  /// The same, of a live text or an XML text.
  Result<Found> require_text(const Path& path) const;
  /// The same, of an XML fragment, element or text.
  Result<Found> require_xml(const Path& path) const;
  /// Returns the source for a copy of what is there, or null for a scalar or a part of a plain
  /// value. `log` may be null.
  SharedSource source_at(const Path& path, const MoveLog* log) const;
  /// What is there, in JSON form.
  Result<Value> get(const Path& path) const;

  /// Gives a member, an element ("-" appends) or, for the empty path, the whole tree a value. It
  /// writes only what differs, and keeps the stored kinds (diff.hpp).
  Result<void> set(const Path& path, const Value& value, const AssignOptions& options);
  Result<void> set(const Path& path, const Value& value);
  /// Removes a member or element; nothing happens where nothing is.
  Result<void> remove(const Path& path);

  /// Inserts before `index` of a list; makes the list where nothing is. `sources`: as for set().
  Result<void> insert(const Path& list, std::size_t index, const Value& value,
                      std::span<const SourceAt> sources = {});
  Result<void> push_back(const Path& list, const Value& value,
                         std::span<const SourceAt> sources = {});
  Result<void> erase(const Path& list, std::size_t index, std::size_t count);

  /// Makes the place a live text: an empty one where nothing is, of the same content for a plain
  /// string.
  Result<void> make_text(const Path& path);
  // Of a live text, or of a string, which they make one. Positions count UTF-16 code units; past
  // the end they clip. One inside a surrogate pair means the pair's start, and a pair that is
  // erased in part goes as a whole.
  Result<void> insert_text(const Path& text, std::size_t index, std::string_view inserted);
  Result<void> erase_text(const Path& text, std::size_t index, std::size_t length);
  Result<void> assign_text(const Path& text, std::string_view to);
  Result<void> apply_delta(const Path& text, const TextDelta& delta);

  /// Creates an XML fragment if nothing is at `path`.
  Result<void> make_xml(const Path& path);
  /// Replaces `count` children of an XML node with `inserted`, in typed form (rich_values.hpp).
  Result<void> splice_xml(const Path& node, std::size_t index, std::size_t count,
                          const Value::Array& inserted);
  /// Sets an attribute of an XML node to a value in typed form, or removes it.
  Result<void> set_attribute(const Path& node, std::string_view name,
                             const std::optional<Value>& value);
  /// Replaces an existing value with a shared type that has the same JSON form. Makes no record.
  Result<void> convert(const Path& path, Input type);

 private:
  struct Slot;

  Found follow(std::span<const Step> path) const;
  Result<void> reach(const Path& path, Slot& slot) const;
  bool overwrite(const Path& path, const Value& value) const;
  Result<void> set_scalar(Slot&& slot, Value&& value);
  Result<void> assign(const Slot* slot, const Value& value, const AssignOptions& options,
                      const EqualParts& equal);
  Result<void> edit_plain(Change change);
  Result<void> edit_text(const Path& path, FunctionRef<Result<void>(const Path&, Text)> edit);
  Result<void> put(const Slot& slot, Input&& input);
  Result<void> splice(const Found& list, std::size_t index, std::size_t count, Value::Array values,
                      std::span<const SourceAt> sources = {});
  Result<void> splice(const Path& path, Text text, std::size_t index, std::size_t length,
                      std::string inserted);
  Result<void> assign(const Path& path, Text text, std::string_view to);
  Result<void> ask(const TreeTouch& touch) const;
  Result<void> ask(const Slot& slot) const;
  Result<void> ask_to_insert(const Path& holder, const Step& step, const Value& value) const;
  Change* record(Change::Type type) const;

  SharedType* root_;
  Changes* records_;
  Gate gate_;
  InsertionCheck check_insertion_;
  Writer writer_;
};

}  // namespace syncline::content
