// Orders: the hierarchies of the OrderedLists and Trees that were used last, so that a call need
// not read all positions.
#pragma once

#include <list>
#include <memory>
#include <set>
#include <string>

#include "crdt/doc.hpp"
#include "object/hierarchy.hpp"
#include "syncline/path.hpp"

namespace syncline::object {

/// Thread: the object's executor.
class Orders {
 public:
  struct Known {
    std::string root;
    /// Each of its list steps is an index.
    Path path;
    crdt::SharedType* map = nullptr;
    std::unique_ptr<Hierarchy> hierarchy;
    /// The entries that may have changed since `hierarchy` has read them.
    std::set<std::string> stale = {};
  };

  /// Moves the hierarchy of `map`, which is at `path`, to the front of `into`, and brings it up to
  /// date. Its user changes the map, and the hierarchy to match, and gives it back.
  void lend(const std::string& root, const Path& path, crdt::SharedType& map, bool is_list,
            std::list<Known>& into);
  void take_back(std::list<Known>& lent);

  /// Notes a local write at `path`.
  void note_write(std::string_view root, const Path& path);
  /// Notes that a remote change or an undo has inserted or deleted `units`. REQUIRES: it has not
  /// ended.
  void note_remote(const crdt::Doc& doc, const crdt::IdSet& units);
  void clear() { known_.clear(); }
  bool empty() const { return known_.empty(); }

 private:
  /// The most recently used comes first.
  std::list<Known> known_;
};

}  // namespace syncline::object
