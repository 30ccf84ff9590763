#include "object/located.hpp"

#include <utility>

namespace syncline::object {

Handle observe_at(const detail::Target& target, Observation observation) {
  const Located at(target);
  if (at.is_removed()) return {};
  observation.root = *target.root;
  observation.place = at.path();
  observation.followed_steps = target.anchor ? target.anchor->depth() : 0;
  if (target.anchor || observation.awaits_removal) {
    // The object owns the observation.
    observation.follow = [&live = *target.object, root = *target.root, path = target.path,
                          anchor = target.anchor, must_exist = observation.awaits_removal] {
      std::optional<Path> now = anchor ? anchor->follow(live.doc(), path) : path;
      return now && (!must_exist || live.look(root, *now)) ? now : std::nullopt;
    };
  }
  return target.object->observe(std::move(observation));
}

std::pair<Value, content::SourceAt> read_with_source(const detail::Target& target) {
  return read_at(target, [&](const content::Tree& tree, const Path& at) {
    return std::pair(tree.get(at).take_or_throw(),
                     content::SourceAt{{}, tree.source_at(at, &target.object->move_log())});
  });
}

}  // namespace syncline::object
