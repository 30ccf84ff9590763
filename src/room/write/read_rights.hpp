// ReadRights: whether the rules let the author of an edit read what an operation depends on.
#pragma once

#include <string>
#include <string_view>

#include "access/sight.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

/// No answer depends on a hidden value. Identity; all that it is given must outlive it.
class ReadRights final : private access::Authors {
 public:
  enum class Extent : bool {
    kVisible,  ///< the value, perhaps without some parts
    kAll,      ///< the value and all that it could contain
  };

  ReadRights(const access::Sight& sight, const stored::ObjectState& state,
             std::string_view identity, std::string_view root)
      : sight_(sight), state_(state), identity_(identity), root_(root) {}

  /// `root` is in a copy with what the sight shows. Errors: kDenied, which names `pointer`.
  Result<void> check(crdt::SharedType& root, const Path& path, Extent extent,
                     const std::string& pointer) const;

 private:
  /// The author of the edit counts as the creator of what the object does not have yet.
  std::optional<std::string_view> author_of(crdt::ID unit) const override;

  const access::Sight& sight_;
  const stored::ObjectState& state_;
  const std::string_view identity_;
  const std::string_view root_;
};

}  // namespace syncline::room
