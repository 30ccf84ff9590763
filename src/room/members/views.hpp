// Views: the sights of a room's partial subscribers, and what each of them gets of a change.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>

#include "access/sight.hpp"
#include "crdt/inspect.hpp"
#include "room/state/object_state.hpp"

namespace syncline::room {

/// Identity. Thread: whichever has the document.
class Views {
 public:
  /// Returns the one instance that all subscribers with an equal sight hold. Null stays null.
  std::shared_ptr<const access::Sight> share(std::shared_ptr<const access::Sight> sight);

  /// Masks `update`, which the document has just applied, for the sights that are in use. Returns
  /// null if all of them get it as it is.
  std::unique_ptr<const MaskedUpdates> mask(ByteView update, const ObjectState& state) {
    return sights_.empty() ? nullptr : mask_for_each(update, state);
  }

 private:
  /// A root or a nested type, and perhaps one key of it.
  using Spot = std::tuple<std::string, std::optional<crdt::ID>, std::optional<std::string>>;

  std::unique_ptr<const MaskedUpdates> mask_for_each(ByteView update, const ObjectState& state);
  /// Whether every sight is known to show all of `update`.
  bool is_open(ByteView update, const ObjectState& state);
  /// Whether every sight shows all that `type` may ever hold, or hold under `key`.
  bool is_open(const crdt::TypeView& type, std::optional<std::string_view> key,
               const ObjectState& state);

  /// By Sight::key().
  std::map<std::string, std::weak_ptr<const access::Sight>> sights_;
  /// Answers of is_open(), so that most changes cost the same for any number of sights.
  std::map<Spot, bool> spots_;
};

/// Returns a document with what `sight` shows of the object.
std::unique_ptr<crdt::Doc> visible_copy(const ObjectState& state, const access::Sight& sight);

/// Runs `read` on the document, or on its visible copy if there is a `sight`.
template <typename Read>
auto read_visible(const ObjectState& state, const access::Sight* sight, Read read) {
  return sight != nullptr ? read(*visible_copy(state, *sight)) : read(*state.doc);
}

}  // namespace syncline::room
