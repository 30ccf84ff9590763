// Verdicts: the rules compiled for one session, object and epoch, so that judging a write costs
// little: all, none, or by path.
#pragma once

#include <algorithm>
#include <limits>
#include <memory>

#include "access/decide.hpp"
#include "access/patterns.hpp"

namespace syncline::access {

/// What a room lets a session write.
enum class Verdict : std::uint8_t { kNone, kAll, kByPath };

/// "none", "all", "paths", as the sync-api spells it.
std::string_view name(Verdict verdict);

/// Who made which unit of a document.
class Authors {
 public:
  virtual ~Authors() = default;
  /// nullopt where nobody knows.
  virtual std::optional<std::string_view> author_of(crdt::ID unit) const = 0;
  /// How far, up to `end`, the units of that client from `unit` on have the same author.
  virtual crdt::Clock same_author_until(crdt::ID unit, crdt::Clock end) const {
    return std::min(unit.clock + 1, end);
  }
};

/// How much of a node a reader gets. A smaller value shows less.
enum class Shown : std::uint8_t {
  kNone,
  kPassage,  ///< only as the way to nodes below it
  kSome,     ///< the node, but perhaps not all below it
  kAll,
};

/// The rules of one object that concern one session's writes, or else its reads, with everything
/// settled but the place, the action, and who created what. Immutable.
///
/// A rule is asked at the deepest node that one of its own patterns names: that node added, changed
/// or removed, or, where something below it is touched, changed. `creator` is then who made what
/// the node holds; whoever adds a node is its creator. A root has none. Whoever removes or replaces
/// a node removes all that stands in it, and needs to be allowed to (touches.hpp, Denials).
class PathVerdict {
 public:
  PathVerdict(const Rules& rules, const Subject& subject, const Circumstances& now);
  /// The same for reads. A rule set that never reads parts is left out: decide() has asked it.
  static PathVerdict of_reads(const Rules& rules, const Subject& subject, const Circumstances& now);

  /// `kAll` or `kNone` where no path makes a difference.
  Verdict verdict() const { return verdict_; }

  struct Ruling {
    bool allow = false;
    std::int32_t layer = 0;
    std::int32_t rule = -1;  ///< -1: none applied
  };
  /// REQUIRES: `action` is add, change or remove; `steps` of a place that holds nothing yet end
  /// without an item.
  Ruling decide(const Place& place, Action action, const Authors& authors) const {
    return decide(way_to(place), action, authors);
  }
  std::string name_of(const Ruling& ruling) const;

  /// The way from a root down to a node, as these rules see it: whoever walks through a document
  /// takes it step by step, which costs the same at any depth, and nothing for patterns that
  /// it has left. Value type.
  class Way {
   public:
    /// Steps from the root to the node.
    std::size_t depth() const { return depth_; }
    /// Whether a rule can name a node below.
    bool looks_below() const { return looks_below_; }
    /// The node is removed, and all below it: there, a rule that names nothing further down is
    /// asked about that.
    void remove() {
      for (Lead& lead : leads_) lead.removed = lead.names && lead.depth == depth_;
    }
    /// The depth of that node, as long as some rule is asked about it; else 0.
    std::size_t removed() const {
      const auto found = std::ranges::find(leads_, true, &Lead::removed);
      return found == leads_.end() ? 0 : found->depth;
    }
    /// How many patterns it follows.
    std::size_t size() const { return leads_.size(); }

   private:
    friend class PathVerdict;
    /// A pattern that names a node on the way, or may name one below.
    struct Lead {
      std::uint32_t clause = 0;
      bool names = false;
      bool removed = false;
      Pattern::Met met = 0;
      /// Of the deepest node that it names, and what holds that.
      std::size_t depth = 0;
      std::optional<crdt::ID> item = std::nullopt;
    };
    std::size_t depth_ = 0;
    bool looks_below_ = false;
    std::vector<Lead> leads_;  ///< in the order of their clauses
  };
  Way way_into(std::string_view root) const;
  Way way_to(const Place& place) const;
  void go(Way& way, const Step& step) const;
  Ruling decide(const Way& way, Action action, const Authors& authors) const;

  // For a verdict on reads.
  Shown shown(const Way& way, const Authors& authors) const;
  /// Whether the creator of a node can make a difference.
  bool asks_creators() const;
  /// Appends bytes that are equal for two verdicts only if those decide alike.
  void write(encoding::Writer& writer) const;

 private:
  explicit PathVerdict(std::string identity) : identity_(std::move(identity)) {}

  struct Relevant {
    std::uint32_t rule = 0;
    bool creator_only = false;
  };
  struct Layer {
    Rules rules;
    /// The hub's: where nothing applies, the object's rules decide.
    bool hub = false;
    std::vector<Relevant> relevant;
  };
  /// One pattern of a relevant rule. Both lie in a layer's rules or in `own_`, which copies share.
  struct Clause {
    const Rule* rule = nullptr;
    const Pattern* pattern = nullptr;
    std::size_t layer = 0;
    Relevant relevant;
  };
  enum class Status : std::uint8_t { kDeny, kAllow, kDepends };

  /// `object`: the object's rules, which are the layer itself unless that is the hub's.
  void add_layer(const Rules& rules, const Rules& object, const Subject& subject,
                 const Circumstances& now, ActionSet about);
  void add_clauses(Layer& layer, Relevant relevant, const std::vector<Pattern>& patterns);
  void settle(std::initializer_list<Action> actions);
  static Status status(const Layer& layer, Action action);
  /// Whether a rule applies, given its lead that names the deepest node.
  bool applies(const Way::Lead& lead, const Way& way, Action action, const Authors& authors) const;
  std::int32_t deciding(std::size_t layer, const Way& way, Action action,
                        const Authors& authors) const;

  std::string identity_;
  std::vector<Layer> layers_;
  std::vector<Clause> clauses_;  ///< by layer and rule
  /// The patterns of rules for `self`, with the identity as the key.
  std::vector<std::shared_ptr<const std::vector<Pattern>>> own_;
  Verdict verdict_ = Verdict::kNone;
};

/// The verdict on every write of a session.
struct WriteVerdict {
  Verdict verdict = Verdict::kNone;
  /// The rule behind it: of the first of add, change and remove that is denied, for kNone. Empty
  /// for kByPath.
  std::string rule;
  std::shared_ptr<const PathVerdict> by_path;  ///< for kByPath
  /// From then on it has to be asked anew.
  std::int64_t valid_until_ms = std::numeric_limits<std::int64_t>::max();
};

WriteVerdict decide_writes(const Rules& rules, const Subject& subject,
                           const Circumstances& now = {});

}  // namespace syncline::access
