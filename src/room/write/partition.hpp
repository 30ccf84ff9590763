// Partition: divides an update into the part that the rules allow and the rest.
#pragma once

#include <string>
#include <vector>

#include "access/touches.hpp"
#include "room/write/declared.hpp"

namespace syncline::room {

/// Returns what a rejection calls the writer.
std::string writer_name(std::string_view identity);

/// Whether the writer may write to the room of each subdocument that `update` names.
bool may_take_rooms(const crdt::Update& update, const stored::Head& head, const Writer& writer);

/// Its arguments must outlive it, except for `declared`.
class Partition {
 public:
  Partition(const crdt::Update& update, const crdt::Doc& doc, const stored::Head& head,
            const access::Authors& authors, const Writer& writer, const Declared& declared);

  bool refuses() const { return !rest_.refused.empty() || !rest_.cut.empty(); }
  access::Remainder& rest() { return rest_; }
  bus::UpdateRefused refusal() const;
  bool has_blind_writes() const { return has_blind_writes_; }
  /// Whether allowed insertions are rejected with a denied one in the same list or text.
  bool rejects_allowed_insertions() const { return rejects_allowed_insertions_; }

 private:
  std::string path_of(access::Place place, std::size_t known) const;
  std::string path_of(const crdt::Doc& doc, const access::Node& node) const;
  void refuse_blind_writes(const crdt::Update& update, const crdt::Doc& doc,
                           const Declared& declared, std::vector<bool>& refuse);
  void refuse_denied(const crdt::Update& update, const crdt::Doc& doc, const Declared& declared,
                     bool compares, std::vector<bool>& refuse);

  const stored::Head& head_;
  const access::Authors& authors_;
  const Writer& writer_;
  const access::Touches touches_;
  access::Remainder rest_;
  std::vector<std::string> paths_;
  std::string rule_;
  std::string message_;
  /// Whether the first refused write is blind, and whether any is.
  bool is_blind_ = false;
  bool has_blind_writes_ = false;
  bool rejects_allowed_insertions_ = false;
};

}  // namespace syncline::room
