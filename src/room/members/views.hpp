// Views: the sights of a room's partial subscribers, and what each of them gets of a change.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "access/sight.hpp"
#include "crdt/inspect.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

/// Identity. Thread: whichever has the document.
class Views {
 public:
  /// Returns the one instance that all subscribers with an equal sight hold. Null stays null.
  std::shared_ptr<const access::Sight> share(std::shared_ptr<const access::Sight> sight);

  /// Masks `update`, which the document has just applied, for the sights that are in use. Returns
  /// null if all of them get it as it is.
  std::unique_ptr<const stored::MaskedUpdates> mask(ByteView update,
                                                    const stored::ObjectState& state) {
    return sights_.empty() ? nullptr : mask_for_each(update, state);
  }

 private:
  /// How much of a spot one sight shows, whatever is written there.
  enum class Share : char { kAll, kNone, kMixed };
  struct Shares {
    /// In the order of `sights_`.
    std::vector<Share> by_sight;
    bool is_open = true;
    bool has_mixed = false;
  };
  /// A root or a nested type, and perhaps one key of it.
  using Spot = std::tuple<std::string, std::optional<crdt::ID>, std::optional<std::string>>;

  std::unique_ptr<const stored::MaskedUpdates> mask_for_each(ByteView update,
                                                             const stored::ObjectState& state);
  /// Drops the sights that are not in use any more.
  void forget_unused();
  const Shares& shares_of(const crdt::UnitView& unit, const stored::ObjectState& state);
  const Shares& shares_of(const crdt::TypeView& type, std::optional<std::string_view> key,
                          const stored::ObjectState& state);

  /// By Sight::key().
  std::map<std::string, std::weak_ptr<const access::Sight>> sights_;
  /// Sights that agree on the spots of an update share one masked copy of it.
  std::map<Spot, Shares> spots_;
};

}  // namespace syncline::room
