// Sight: the part of an object that one reader gets. It is what the rules let it read, within the
// paths that it has selected. docs/guides/partial.md describes the result for users.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "access/verdict.hpp"
#include "access/view_mark.hpp"
#include "syncline/path.hpp"

namespace syncline::access {

/// One path of a subscription's `only`.
struct SelectedPath {
  std::string root;
  Pattern pattern;
};
/// nullopt selects everything.
using Selection = std::optional<std::vector<SelectedPath>>;

/// Reads `only`: null, or a list of "/PATTERN", "ROOT:/PATTERN" and "ROOT:". Error: kMalformed,
/// which names the `option`.
Result<Selection> parse_selection(const Value& only, std::string_view option = "only");

/// Immutable.
class Sight {
 public:
  /// Returns null if the subject gets everything. REQUIRES: decide() lets it read or subscribe.
  static std::shared_ptr<const Sight> of(const Rules& rules, Subject subject,
                                         const Circumstances& now, Selection selection = {});
  static const Sight& everything();
  Sight(PathVerdict reads, Selection selection);

  /// The state of a walk at one node. Value type.
  class Way {
   public:
    Shown shown() const { return std::min(by_rules_, by_selection_); }
    Shown by_rules() const { return by_rules_; }
    Shown by_selection() const { return by_selection_; }
    /// Whether rules hide the node regardless of its creator and its content.
    bool is_always_hidden() const { return is_always_hidden_; }
    /// Notes that the node has no nodes below it, so that a passage shows nothing.
    void end_here();

   private:
    friend class Sight;
    /// A selected path that may still name a node below.
    struct Lead {
      std::uint32_t path = 0;
      Pattern::Met met = 0;
    };
    Shown by_rules_ = Shown::kNone;
    Shown by_selection_ = Shown::kAll;
    bool is_always_hidden_ = true;
    /// Empty once `by_rules_` is kNone or kAll, which then holds for all nodes below.
    PathVerdict::Way rules_;
    std::vector<Lead> leads_;
  };
  Way way_into(std::string_view root, const Authors& authors) const;
  Way below(const Way& way, const Step& step, const Authors& authors) const;
  Way way_to(const Place& place, const Authors& authors) const;

  /// Returns the only keys below `way` that are selected, or nullopt if any may be.
  std::optional<std::vector<std::string_view>> selected_keys(const Way& way) const;

  /// Whether rules may hide something, and not only the selection.
  bool hides() const { return reads_.verdict() != Verdict::kAll; }
  const Selection& selection() const { return selection_; }
  std::vector<std::string> read_paths() const { return reads_.read_paths(); }
  bool asks_creators() const { return reads_.asks_creators(); }
  /// Returns `place` without the steps inside a value that rules hide. The reader knows the first
  /// `known` steps. After those, the key of a hidden entry becomes `*`.
  Place visible_part(Place place, std::size_t known, const Authors& authors) const;
  /// Whether the rules show all of the value at `path` in the root "data", for any creator.
  bool may_read_all(const Path& path) const;

  /// Equal for two sights only if they show the same.
  const Bytes& key() const { return key_; }
  ViewMark mark() const { return mark_; }

 private:
  void settle_rules(Way& way, const Authors& authors) const;
  void add_lead(Way& way, Way::Lead lead) const;

  PathVerdict reads_;
  Selection selection_;
  Bytes key_;
  ViewMark mark_;
};

inline ViewMark mark_of(const Sight* sight) {
  return sight != nullptr ? sight->mark() : kWholeView;
}

}  // namespace syncline::access
