// NewValues: what an update would put into a document, read before it is applied.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "access/stored.hpp"
#include "access/touches.hpp"

namespace syncline::access {

/// Identity. Valid until the document changes.
class NewValues {
 public:
  struct Placed {
    Stored value;
    /// The unit of the document that it, or the run that it continues, was inserted after.
    std::optional<crdt::ID> after;
  };

  /// Both must outlive it.
  NewValues(const crdt::Update& update, const Touches& touches)
      : update_(update), touches_(touches) {}

  /// Returns the live values that `touch` puts directly at its node. A key gets several if the
  /// update has concurrent writes.
  std::vector<Placed> of(const Touch& touch);
  /// False if a value that of() has returned lacks a struct with forged origins.
  bool is_complete() const { return is_complete_; }

 private:
  bool is_direct(const NewStruct& added) const;
  const crdt::Doc& copies();
  std::optional<crdt::ID> anchor_of(const NewStruct& added);

  const crdt::Update& update_;
  const Touches& touches_;
  /// Has the new types. It is made on first use.
  std::unique_ptr<crdt::Doc> copies_;
  bool is_complete_ = true;
  /// By the last unit of each struct that anchor_of() has met: its first clock, and its anchor.
  std::map<crdt::ID, std::pair<crdt::Clock, std::optional<crdt::ID>>> anchors_;
};

}  // namespace syncline::access
