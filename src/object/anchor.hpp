// Anchor: a path whose steps stay with their list elements and records.
//
// A step is bound to the ID of its list element, or of the map that is its member's value. Other
// members go by their key alone, so a string that becomes a text stays the same target.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "crdt/doc.hpp"
#include "crdt/moves.hpp"

namespace syncline::object {

/// Returns the ID that a unit has in the document that replaces its own; nullopt if it is gone.
using IdTranslation = std::function<std::optional<crdt::ID>(crdt::ID)>;

/// Identity. Thread: the object's executor; it may be destroyed on any.
class Anchor {
 public:
  /// Returns where `path` leads now, or nullopt if an element or record on the way was removed.
  /// REQUIRES: `path` starts with the path that this was made for.
  std::optional<Path> follow(crdt::Doc& doc, const Path& path);
  /// The number of steps that it covers now.
  std::size_t depth() const { return path_.size(); }

 private:
  friend class Anchors;
  class Succession;
  enum class State { kBound, kUnsettled, kRemoved };
  struct Link {
    std::optional<crdt::ID> id;
    /// What a member's value was written over.
    std::optional<crdt::ID> origin = {};
    bool is_string = false;
  };

  /// Binds the steps of `path_` to what is there, and makes them keys and indexes as they apply.
  void bind(crdt::Doc& doc);
  /// Updates `path_`. Returns false if a step has lost what it was bound to.
  bool find(crdt::Doc& doc);
  /// The same for one step. Also moves `type` to the shared type there, or to null.
  static bool advance(crdt::SharedType*& type, Step& step, Link& link);
  bool carry_over(Succession& succession);

  std::string root_;
  Path path_;
  std::vector<Link> links_;
  /// How many steps of its targets' paths it stands for. A move may change the length of `path_`.
  std::size_t covered_ = 0;
  State state_ = State::kBound;
};

/// The anchors of one object. Thread: its executor.
class Anchors {
 public:
  /// Returns null if no step of `path` needs to be bound.
  std::shared_ptr<Anchor> make(crdt::Doc& doc, const std::string& root, const Path& path);

  bool empty() const { return all_.empty(); }

  /// A write through `anchor` may have replaced its element. Binds it to the new one.
  void follow_write(crdt::Doc& doc, const std::shared_ptr<Anchor>& anchor);
  /// Takes the anchors that end in the source of one of `units` to its copy.
  void follow_moves(crdt::Doc& doc, std::span<const crdt::Move> units);
  /// The local transaction stands.
  void commit() { rebound_.clear(); }
  /// It does not: `doc` is the document from before it.
  void roll_back(crdt::Doc& doc);

  /// `to` replaces `from`. Without `translate`, the units that both have are the same, and other
  /// elements are recognised by their key member or equal content.
  void carry_over(crdt::Doc& from, crdt::Doc& to, const IdTranslation& translate);
  /// Tries once more for those that the last carry_over() has not found in `to`.
  void settle(crdt::Doc& from, crdt::Doc& to);

 private:
  std::vector<std::weak_ptr<Anchor>> all_;
  /// The size of `all_` at which expired entries are erased.
  std::size_t sweep_at_ = 0;
  /// With what they were before the open transaction changed them.
  std::vector<std::pair<std::shared_ptr<Anchor>, Anchor>> rebound_;
};

}  // namespace syncline::object
