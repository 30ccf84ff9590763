// Context: what a report notes about each change, so that `resume` finds its place later.
// context.cpp is the only file that knows how Change::context stores it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "crdt/relative_position.hpp"
#include "syncline/changes.hpp"

namespace syncline::object {

/// Names a record on a change's path, which others may move or remove.
struct RecordMark {
  /// Finds a list element whose identity_of() was unique in its list.
  struct Lookup {
    std::string identity;
    /// As member_names_of().
    Value::Array names;
    /// How many elements of other lists had that identity.
    std::size_t others = 0;
  };
  /// The record without the edit.
  struct Content {
    Value json;
    Value typed;
    /// The identities of the records in it that were unique.
    std::vector<std::string> holds;
  };

  /// The length of the record's path.
  std::size_t depth = 0;
  crdt::ID id;
  /// Of a list element: outline_of() it.
  std::optional<Value> outline{};
  /// The value of its key member.
  std::optional<Value> key{};
  std::optional<Lookup> lookup{};
  /// It was moved or removed before the edit reached the hub.
  bool is_gone = false;
  /// Set in the first change of a record that is gone and may be put back.
  std::optional<Content> content{};
};

/// Names a list, text or XML on a change's path that is a map's member. Another may take its name.
struct SequenceMark {
  /// The length of its path.
  std::size_t depth = 0;
  crdt::ID id;
  /// It was removed before the edit reached the hub.
  bool is_gone = false;
};

/// A list element in whose place an insertion stands.
struct ReplacedElement {
  crdt::ID id;
  /// Another client had changed or removed it when the report was made.
  bool is_outdated = false;
};

/// Tells the elements that a splice removes from equal ones. A list is empty if it is unknown.
struct RemovalNotes {
  /// One for each element.
  std::vector<crdt::ID> ids;
  /// For each element without a key, how many equal ones the list still has after its removal.
  /// Empty if there are none.
  std::vector<std::size_t> twins;
  /// For a list of up to 16 numbers: the IDs of all its elements.
  std::vector<crdt::ID> seen;
  /// The list's length before the edit, unless the splice removes only records.
  std::optional<std::size_t> list_size;
};

/// Where a change belongs in a text or in XML.
struct TextNotes {
  /// What was behind an insertion when it was made.
  struct Bound {
    /// None at the end.
    std::optional<crdt::ID> unit;
  };
  /// The text or XML around the change, without the edit.
  struct Base {
    /// The steps from the change's path up to it.
    std::size_t up = 0;
    Value typed;
  };

  /// In rich text and XML: behind the left neighbour of an insertion, or at the first unit that is
  /// removed or formatted.
  std::optional<crdt::RelativePosition> anchor;
  /// The same in plain text.
  std::optional<crdt::RelativePosition> plain_anchor;
  /// Of inserted characters: their right neighbour, or the end of the text.
  std::optional<crdt::RelativePosition> right;
  std::optional<Bound> bound;
  /// Whether a removal takes the end of the text.
  bool takes_end = false;
  /// Of a change of formats: its characters.
  std::optional<std::string> formatted;
  /// Set in the first change of a text that is gone, or is inside a list element.
  std::optional<Base> base;
};

/// A report of an earlier release may lack any member.
struct Context {
  /// If the new value holds a text or XML: its typed form. Of a splice, a list of those.
  std::optional<Value> typed;
  /// Outermost first.
  std::vector<RecordMark> records;
  /// Outermost first.
  std::vector<SequenceMark> sequences;
  RemovalNotes removal;
  /// Set in each insertion into a list, if the report's edits also remove list elements.
  std::optional<std::vector<ReplacedElement>> replaced;
  TextNotes text;
  /// The splice must fail rather than insert beside an element that has changed.
  bool must_replace = false;
  /// Its edit moves a list element that is no longer as its author had it.
  bool is_outdated_move = false;
  /// It removes a list element in order to move it.
  bool is_move_source = false;
  /// Overtaken changes with one name are one report.
  std::string group;
  /// If all changes of a report have this, each run with one number can be resumed by itself.
  std::optional<std::size_t> part;
};

/// Reads the value of Change::context. Throws an Error if it is damaged.
Context read_context(Value stored);
/// Returns the value for Change::context, which is null if there is nothing to note.
Value write_context(Context context);

/// A change whose context has been read into `notes`.
struct Write : Change {
  /// Throws as read_context().
  explicit Write(Change change);
  /// Returns the change with `notes` as its context.
  Change to_change() &&;

  /// Where restorable_writes() has found it. This is not stored.
  struct Origin {
    /// The map, list, text or XML node that it changes; none for a root.
    std::optional<crdt::ID> container;
    /// The list elements that it inserts.
    std::vector<crdt::ID> inserted;
  };

  Context notes;
  Origin origin;
};
using Writes = std::vector<Write>;

/// Throws as read_context().
Writes to_writes(Changes changes);
Changes to_changes(Writes writes);

}  // namespace syncline::object
