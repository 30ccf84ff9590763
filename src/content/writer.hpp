// Writer: the basic edits of maps and lists. It notes which units are tentative, and which it
// removed.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "content/engine_names.hpp"
#include "crdt/tentative.hpp"

namespace syncline::content {

/// An edit of a tree that is about to be made, and changes something.
struct TreeTouch {
  enum class Kind { kAdd, kChange, kRemove };

  Kind kind = Kind::kChange;
  /// The map or list that has the member or elements, or the text that changes.
  SharedType* type = nullptr;
  std::optional<std::string> key = {};  ///< of a map's member
  // Of a list's elements that are removed.
  std::size_t index = 0;
  std::size_t count = 0;
  /// They come back unchanged elsewhere in the list, so nothing in them is removed.
  bool is_move = false;
};

class MoveLog;
class SplitMoves;

/// A container that the library has made, and that other users write into too.
struct NewCollection {
  ID map;
  bool replaces_null = false;
};

struct WriteLog {
  crdt::Tentative tentative;
  /// The members and elements that were removed. Nothing is noted while this is nullopt.
  std::optional<crdt::IdSet> removed;
  /// False among peers, where nothing makes a tentative unit yield.
  bool has_hub = true;
  /// Whether rules may allow the change of a value, but not its replacement.
  bool has_path_rules = false;
  /// See Writer::first_use().
  bool is_first_use = false;
  bool has_replaced_element = false;
  /// They are no part of an undo step.
  std::vector<NewCollection> new_collections = {};
  /// The new records that undo leaves once another user has written in them.
  std::vector<ID> shared_records = {};
  /// Whether an assignment that reorders a list fails.
  bool has_strict_lists = false;
  /// If set, it is told of all list elements that are removed and inserted.
  SplitMoves* split_moves = nullptr;
};

/// Returns the warning about a move or a replacement of a list element among peers.
std::string doubling_warning(const std::string& url);

/// What an assigned object such as {"$type": "text", "text": "a"} is.
enum class TypedForms : bool { kData, kKinds };

/// Cheap to copy. Each call is one transaction, or joins the open one.
class Writer {
 public:
  /// `log` and `moves` may be null.
  explicit Writer(WriteLog* log = nullptr, TypedForms typed_forms = TypedForms::kKinds,
                  MoveLog* moves = nullptr)
      : log_(log), moves_(moves), typed_forms_(typed_forms) {}

  MoveLog* moves() const { return moves_; }
  bool has_strict_lists() const { return log_ != nullptr && log_->has_strict_lists && !is_exempt_; }
  bool has_path_rules() const { return log_ != nullptr && log_->has_path_rules; }
  TypedForms typed_forms() const { return typed_forms_; }
  Writer with(TypedForms typed_forms) const { return Writer(log_, typed_forms, moves_); }
  /// Returns the writer of a draft. It keeps all changes since its baseline, also this client's.
  Writer of_draft() const {
    Writer writer = *this;
    writer.is_draft_ = true;
    return writer;
  }
  /// Returns a writer to whose edits strict lists do not apply.
  Writer exempt() const {
    Writer writer = *this;
    writer.is_exempt_ = true;
    return writer;
  }
  bool is_exempt() const { return is_exempt_; }
  bool is_draft() const { return is_draft_; }

  /// While the handle lives, set() is given what the library makes at a member's first use: an
  /// empty container, or a text with the member's string. Among peers, that gets a derived ID.
  Handle first_use() const;
  /// Returns the type that `value` made, if any.
  SharedType* set(Map map, std::string_view key, Input value) const;
  void remove(Map map, std::string_view key) const;
  /// REQUIRES: the element exists, and Array::insert accepts `value`.
  void replace(Array list, std::size_t index, Input value) const;
  /// REQUIRES: the range is in the list, and Array::insert accepts `values`.
  void splice(Array list, std::size_t index, std::size_t count, std::vector<Input> values) const;
  /// Notes that one write removes elements of a list and inserts others, which peers cannot merge.
  void note_replacement() const {
    if (log_ != nullptr) log_->has_replaced_element = true;
  }

  /// A copy is created empty and then filled. Makes its content tentative too, if it is a creation
  /// that the client of `doc` has made from the clock `since` on. REQUIRES: a log.
  void mark_initial_content(const crdt::Doc& doc, crdt::Clock since) const;
  /// Makes the content of a list that was just created an ordinary write, and no longer tentative.
  void keep_content_of(SharedType& list) const;

  /// Whether of two concurrent replacements of an element, only one stays.
  bool replaces_once() const { return log_ == nullptr || log_->has_hub; }

  bool has_removed(const std::optional<ID>& unit) const {
    return !is_draft_ && unit && log_ != nullptr && log_->removed && log_->removed->contains(*unit);
  }

 private:
  SplitMoves* split_moves() const {
    return log_ != nullptr && !is_exempt_ ? log_->split_moves : nullptr;
  }
  void note_creation(SharedType& made, crdt::Clock since, const Value* old) const;

  WriteLog* log_;
  MoveLog* moves_;
  TypedForms typed_forms_;
  bool is_draft_ = false;
  bool is_exempt_ = false;
};

/// REQUIRES: the element exists.
ID element_id(SharedType& list, std::size_t index);
std::vector<ID> element_ids(SharedType& list);

}  // namespace syncline::content
