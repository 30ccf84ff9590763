// Credits: the new units of one update that keep the authors of the units which they continue.
#pragma once

#include <map>
#include <span>
#include <string>

#include "access/authorship.hpp"
#include "crdt/moves.hpp"

namespace syncline::stored {

/// Value type.
class Credits {
 public:
  Credits() = default;
  /// Credits each copy in `units` to the author of its source, unless that is `writer`.
  Credits(std::span<const crdt::Move> units, const access::Authors& authors,
          std::string_view writer);

  bool empty() const { return units_.empty(); }
  bool names(std::string_view identity) const { return units_.contains(identity); }
  /// REQUIRES: `authorship` has recorded the update.
  void apply(access::Authorship& authorship) const;

  /// Returns the log record that follows that of the update, under the same sequence number.
  Bytes encode() const;
  static bool is_record(ByteView bytes);
  /// Errors: kMalformed. REQUIRES: is_record().
  static Result<Credits> decode(ByteView bytes);

 private:
  /// By identity.
  std::map<std::string, crdt::IdSet, std::less<>> units_;
};

}  // namespace syncline::stored
