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
/// a node removes all that stands in it, and needs to be allowed to (denials.hpp).
class PathVerdict {
 public:
  PathVerdict(const Rules& rules, const Subject& subject, const Circumstances& now);
  /// The same for reads. A rule set that never reads parts is left out: decide() has asked it.
  static PathVerdict of_reads(const Rules& rules, const Subject& subject, const Circumstances& now);
  /// The same for the initial content of an object with `rules`. It has only the hub's rules of
  /// version 2, without the deny rules that have no path.
  static PathVerdict of_initial(const Rules& rules, const Subject& subject,
                                const Circumstances& now);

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
    /// Notes that the node is added or removed with all below it. The rules that name it are then
    /// asked about that action for the nodes below, instead of about a change.
    void enter(Action action) {
      if (action == Action::kAdd) enter_new_value();
      for (Lead& lead : leads_)
        if (lead.names && lead.depth == depth_) lead.below = action;
    }
    /// Notes that the nodes below are part of an added value, which only version 2 judges.
    void enter_new_value() { keep_version(2); }
    /// Whether some rule set of this version has a say.
    bool asks_version(int version) const { return (scope_ & static_cast<unsigned>(version)) != 0; }
    /// Leaves out the rule sets of the other version from here on.
    void keep_version(int version) { scope_ &= static_cast<unsigned>(version) | kChangeDenials; }
    /// From here on, counts only the denials for which denies_only_change() holds.
    void keep_change_denials() { scope_ |= kChangeDenials; }
    bool asks_only_change_denials() const { return (scope_ & kChangeDenials) != 0; }
    /// Equal for two ways if those calls have left them the same rules.
    unsigned scope() const { return scope_; }
    /// How many patterns name a node that enter() has noted.
    std::size_t entered() const {
      return leads_.size() -
             static_cast<std::size_t>(std::ranges::count(leads_, Action::kChange, &Lead::below));
    }
    /// Whether a rule about creators names the node.
    bool asks_creator() const {
      return std::ranges::any_of(leads_, [this](const Lead& lead) {
        return lead.by_node && lead.names && lead.depth == depth_;
      });
    }
    /// How many patterns it follows.
    std::size_t size() const { return leads_.size(); }

   private:
    friend class PathVerdict;
    /// A pattern that names a node on the way, or may name one below.
    struct Lead {
      std::uint32_t clause = 0;
      bool names = false;
      bool by_node = false;
      /// What a write below the named node counts as.
      Action below = Action::kChange;
      Pattern::Met met = 0;
      /// Of the deepest node that it names, and what holds that.
      std::size_t depth = 0;
      std::optional<crdt::ID> item = std::nullopt;
    };
    std::size_t depth_ = 0;
    bool looks_below_ = false;
    static constexpr unsigned kChangeDenials = 4;
    /// The sum of the versions that are asked, and of kChangeDenials.
    unsigned scope_ = 0;
    /// What the edit leaves at the node of this depth. Null if that is unknown.
    std::shared_ptr<const Stored> written_;
    std::size_t written_depth_ = 0;
    std::vector<Lead> leads_;  ///< in the order of their clauses
    /// Null unless rules read data. It ends at the last step that a pointer can need.
    std::shared_ptr<const Trail> trail_;
  };
  /// Rules read their data from `doc`. Without one, every value is missing.
  Way way_into(std::string_view root, const crdt::Doc* doc = nullptr) const;
  Way way_to(const Place& place) const;
  /// `value`: what the node held before the edit, or else what the edit adds. Only rules that read
  /// data need it.
  void go(Way& way, const Step& step, const Stored& value = {}) const;
  /// Whether a rule needs what the edit leaves at the node.
  bool reads_written(const Way& way) const;
  /// Notes that value. Without this call it is unknown.
  void note_written(Way& way, const Stored& value) const;
  Ruling decide(const Way& way, Action action, const Authors& authors) const;
  /// Whether `ruling` comes from a rule that denies changing a value, but not removing it. Such a
  /// rule would be void if the value could be replaced.
  bool denies_only_change(const Ruling& ruling) const;

  bool reads_data() const { return reads_data_; }
  /// Whether some rule set judges the members of added values.
  bool judges_new_members() const;
  /// What one rule has read for a node.
  struct Reading {
    std::string rule;
    std::string pointer;
    Stored value;
  };
  /// Returns what the rules that match the node read for it.
  std::vector<Reading> readings(const Way& way) const;

  // For a verdict on reads.
  Shown shown(const Way& way, const Authors& authors) const;
  /// Whether the creator of a node can make a difference.
  bool asks_creators() const;
  /// The paths of the rules that decide what is shown, as "ROOT:/PATTERN". ROOT may be `*`.
  std::vector<std::string> read_paths() const;
  /// Appends bytes that are equal for two verdicts only if those decide alike.
  void write(encoding::Writer& writer) const;

 private:
  explicit PathVerdict(std::string identity) : identity_(std::move(identity)) {}

  struct Relevant {
    std::uint32_t rule = 0;
    /// It is about the session only for some nodes: by their creator, or by `at:`.
    bool by_node = false;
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
    /// The same before `self` was put in.
    const Pattern* written = nullptr;
    std::size_t layer = 0;
    Relevant relevant;
    /// `pattern` names the entry that the session's identity has in a set.
    bool is_set_entry = false;
  };
  enum class Status : std::uint8_t { kDeny, kAllow, kDepends };

  /// `object`: the object's rules, which are the layer itself unless that is the hub's.
  void add_layer(const Rules& rules, const Rules& object, const Subject& subject,
                 const Circumstances& now, ActionSet about, bool is_initial = false);
  void add_clauses(Layer& layer, Relevant relevant, const std::vector<Pattern>& patterns);
  /// Adds the clauses of a rule for `self`.
  void add_own_clauses(Layer& layer, std::uint32_t index);
  void settle(std::initializer_list<Action> actions);
  Status status(const Layer& layer, Action action) const;
  /// Whether other rules allow reading at each path of the deny rule `rule`, and override it.
  bool is_overridden(const Layer& layer, std::uint32_t rule) const;
  /// Whether a rule applies, given its lead that names the deepest node.
  bool applies(const Way::Lead& lead, const Way& way, Action action, const Authors& authors) const;
  /// Whether a subject `at:POINTER` names the session.
  bool is_named(const Clause& clause, const Trail& trail) const;
  std::int32_t deciding(std::size_t layer, const Way& way, Action action,
                        const Authors& authors) const;

  std::string identity_;
  /// For the conditions that read data.
  Circumstances now_;
  bool reads_data_ = false;
  /// The most steps that a pointer can share with a path, or take from it.
  std::size_t trail_depth_ = 0;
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
