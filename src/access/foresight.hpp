// Foresight: what the author of an edit can tell about it before it is made, and before a room
// judges it. The rules and the engine that asks them are the room's; what an author cannot know
// (who made something, who is invited, what time the room has) is supposed to be in its favour.
#pragma once

#include <optional>
#include <string>

#include "access/touches.hpp"
#include "content/tree.hpp"

namespace syncline::access {

/// The rules by path that concern one author's edits of one object. Immutable.
class Foresight {
 public:
  /// nullopt where no edit can be judged beforehand: the rules are no rules, or decide the same
  /// everywhere, or turn on what only the room knows.
  static std::optional<Foresight> of(const Value& rules, const std::string& identity, bool owner);
  /// The same, but also for rules that read values. judge() cannot be used with those.
  static std::optional<Foresight> with_values(const Value& rules, const std::string& identity,
                                              bool owner);

  /// kDenied, in the room's words, for an edit that the rules forbid whatever the author cannot
  /// know. `since`: what the transaction made up to now; edits inside of that are part of what made
  /// it. `known`: who made what, as far as that is known here.
  Result<void> judge(const content::TreeTouch& touch, crdt::ID since, const Authors& known,
                     const std::string& url) const;
  /// Whether the `rule` with this name forbids a part of `update`, whatever the author cannot know.
  /// REQUIRES: `doc` has all that the update depends on.
  bool denies(const std::string& rule, const crdt::Update& update, const crdt::Doc& doc,
              const Authors& known) const;

  struct Denied {
    Error error;
    std::string rule;
  };
  /// Returns the room's answer to the `touches` of `update`, if that is certain to be a denial.
  std::optional<Denied> denial_of(const crdt::Update& update, const Touches& touches,
                                  const crdt::Doc& doc, const Authors& known,
                                  const std::string& url) const;
  /// Whether a write at `place` may change a value that the rules read with `at:`.
  bool reads(const Place& place) const;

 private:
  Foresight(PathVerdict verdict, std::string identity)
      : verdict_(std::move(verdict)), identity_(std::move(identity)) {}

  /// A touch at its place, and all that goes along with what stands there.
  Result<void> judge(const content::TreeTouch& touch, const Place& place, const Authors& known,
                     const std::string& url) const;
  /// The same for the items in `value`, which goes. `place` and `way` lead to it.
  Result<void> judge_parts(Place& place, const PathVerdict::Way& way, const Stored& value,
                           const Authors& known, const std::string& url) const;
  Error error_of(const PathVerdict::Ruling& ruling, const Place& place, Action action,
                 const std::string& url) const;
  /// Whether the action can be allowed there; else the last no. `way`: to the place.
  std::optional<PathVerdict::Ruling> refusal(const Place& place, const PathVerdict::Way& way,
                                             Action action, const Authors& known) const;

  PathVerdict verdict_;
  std::string identity_;
  bool has_conditions_ = false;
  /// The tokens of each `at:` pointer.
  std::vector<std::vector<std::string>> pointers_;
};

}  // namespace syncline::access
