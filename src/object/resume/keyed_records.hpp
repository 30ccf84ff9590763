// KeyIndex: finds the records of a document's lists by their key, without walking the lists.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "crdt/doc.hpp"
#include "crdt/inspect.hpp"
#include "object/resume/element_index.hpp"

namespace syncline::object {

/// Serves one document. Each search reads only the structs that are new since the last one.
class KeyIndex {
 public:
  /// Returns the elements below `root` with this identity_of(). REQUIRES: it is that of a key.
  std::vector<ListedElement> find(crdt::SharedType& root, const std::string& identity);

 private:
  void add(const crdt::Doc& doc, const crdt::UnitView& unit, const crdt::IdRange& part);

  crdt::StateVector read_;
  /// The maps and plain values that have had each identity.
  std::unordered_map<std::string, std::vector<crdt::ID>> candidates_;
};

/// What the calls of `resume` on one object share.
struct ResumeMemory {
  /// Of the current document.
  KeyIndex keys;
  /// The records that were put back, with the lists that were made for them.
  crdt::IdSet put_back;
};

}  // namespace syncline::object
