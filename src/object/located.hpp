// How the handles of an object read and write at their targets.
#pragma once

#include <optional>

#include "object/live_object.hpp"
#include "syncline/target.hpp"

namespace syncline::object {

/// The path that a target has now. It holds the object's lock, so that this stays true.
class Located {
 public:
  explicit Located(const detail::Target& target) : target_(target), guard_(target.object->enter()) {
    if (target.anchor) followed_ = target.anchor->follow(target.object->doc(), target.path);
  }

  bool is_removed() const { return target_.anchor && !followed_; }
  /// Throws kNotFound "removed".
  const Path& path() const {
    if (!target_.anchor) return target_.path;
    if (!followed_)
      throw Error(Code::kNotFound, "removed",
                  "the element or record that was at " + to_pointer(target_.path) +
                      ", or one that contained it, was removed or replaced");
    return *followed_;
  }
  std::optional<Path> path_if_any() const {
    return is_removed() ? std::nullopt : std::optional(path());
  }
  /// Returns what is there, which is nothing after a removal.
  content::PathReader::Sighting look() const {
    return is_removed() ? content::PathReader::Sighting()
                        : target_.object->look(*target_.root, path());
  }
  /// Returns a target at this path that stays with the elements and records on it.
  detail::Target pinned() const {
    LiveObject& live = *target_.object;
    return {target_.object, target_.root, path(),
            live.anchors().make(live.doc(), *target_.root, path())};
  }

 private:
  const detail::Target& target_;
  const Executor::Guard guard_;
  std::optional<Path> followed_;
};

/// Returns `look(tree, path)`. `fallback` is as for open_root.
template <typename Look>
auto read_at(const detail::Target& target, const Look& look,
             crdt::TypeKind fallback = crdt::TypeKind::kUntyped) {
  const Located at(target);
  return target.object->read(
      *target.root, [&](const content::Tree& tree) { return look(tree, at.path()); }, fallback);
}

/// Calls `edit(tree, path)` as LiveObject::write does. An anchor goes on to what replaces its
/// value.
template <typename Edit>
void write_at(const detail::Target& target, crdt::TypeKind fallback, const Edit& edit) {
  LiveObject& live = *target.object;
  if (!target.anchor) {
    const auto edit_here = [&](content::Tree& tree) { return edit(tree, target.path); };
    return live.write(*target.root, fallback, edit_here, &target.path);
  }
  const Located at(target);
  const Path& path = at.path();
  const auto edit_there = [&](content::Tree& tree) {
    Result<void> done = edit(tree, path);
    if (done.ok()) live.anchors().follow_write(live.doc(), target.anchor);
    return done;
  };
  live.write(*target.root, fallback, edit_there, &path);
}

/// Returns the value at a target, and the source that has its stored kinds.
std::pair<Value, content::SourceAt> read_with_source(const detail::Target& target);

/// Registers `observation` for a target, whose anchor it follows. Does nothing after a removal.
Handle observe_at(const detail::Target& target, Observation observation);

}  // namespace syncline::object
