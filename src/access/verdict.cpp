#include "access/verdict.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include "access/identity_lists.hpp"
#include "access/standing.hpp"

namespace syncline::access {
namespace {

constexpr std::array kWrites{Action::kAdd, Action::kChange, Action::kRemove};

/// A rule without paths is about every node of its roots.
const std::vector<Pattern>& patterns_of(const Rule& rule) {
  static const std::vector<Pattern> every_node{Pattern::parse("/**").value()};
  return rule.patterns.empty() ? every_node : rule.patterns;
}

/// `written` is null if it is unknown. So is all that no operator can compare, such as a text,
/// whose content depends on concurrent edits. A rule then counts against the writer.
NewValue new_value_for(const Rule& rule, Action action, const Stored* written) {
  if (action == Action::kRemove || (written != nullptr && !written->exists())) return {};
  if (written != nullptr && written->kind() == Stored::Kind::kScalar) {
    Value value = *written->scalar();
    if (value.is_string() || value.is_bool() || value.is_null() ||
        (value.is_number() && !std::isnan(value.number())))
      return {.scalar = std::move(value)};
  }
  return {.assumed = rule.effect == Effect::kDeny};
}

/// Whether the set's entry for `identity` would hold anything else, which its readers would list.
bool is_false_entry(const Stored* written, const std::string& identity) {
  return written != nullptr && written->exists() &&
         (written->kind() != Stored::Kind::kScalar || *written->scalar() != Value(identity));
}

}  // namespace

std::string_view name(Verdict verdict) {
  switch (verdict) {
    case Verdict::kNone:
      return "none";
    case Verdict::kAll:
      return "all";
    case Verdict::kByPath:
      return "paths";
  }
  return "none";
}

PathVerdict::PathVerdict(const Rules& rules, const Subject& subject, const Circumstances& now)
    : identity_(subject.identity), now_{.now_ms = now.now_ms, .schema = now.schema} {
  if (now.hub != nullptr) add_layer(now.hub->rules(), rules, subject, now, kWrite);
  add_layer(rules, rules, subject, now, kWrite);
  settle({Action::kAdd, Action::kChange, Action::kRemove});
}

PathVerdict PathVerdict::of_reads(const Rules& rules, const Subject& subject,
                                  const Circumstances& now) {
  PathVerdict verdict(subject.identity);
  if (now.hub != nullptr && now.hub->rules().reads_parts())
    verdict.add_layer(now.hub->rules(), rules, subject, now, {Action::kRead});
  if (rules.reads_parts()) verdict.add_layer(rules, rules, subject, now, {Action::kRead});
  verdict.settle({Action::kRead});
  return verdict;
}

PathVerdict PathVerdict::of_initial(const Rules& rules, const Subject& subject,
                                    const Circumstances& now) {
  PathVerdict verdict(subject.identity);
  verdict.now_ = {.now_ms = now.now_ms, .schema = now.schema};
  if (now.hub != nullptr && now.hub->rules().version() > 1)
    verdict.add_layer(now.hub->rules(), rules, subject, now, {Action::kAdd}, true);
  verdict.settle({Action::kAdd});
  return verdict;
}

void PathVerdict::settle(std::initializer_list<Action> actions) {
  bool all = true;
  bool none = true;
  for (const Action action : actions) {
    bool allowed = true;
    bool denied = false;
    for (const Layer& layer : layers_) {
      const Status here = status(layer, action);
      allowed = allowed && here == Status::kAllow;
      denied = denied || here == Status::kDeny;
    }
    all = all && allowed;
    none = none && denied;
  }
  if (all) verdict_ = Verdict::kAll;
  if (!all && !none) verdict_ = Verdict::kByPath;
}

void PathVerdict::add_layer(const Rules& rules, const Rules& object, const Subject& subject,
                            const Circumstances& now, ActionSet about, bool is_initial) {
  const Standing standing(rules, object, subject, now);
  Layer layer{.rules = rules, .hub = &rules != &object, .relevant = {}};
  for (std::uint32_t i = 0; i < rules.rules().size(); ++i) {
    const Rule& rule = rules.rules()[i];
    if ((rule.actions & about).empty()) continue;
    if (is_initial && rule.effect == Effect::kDeny && rule.paths.empty()) continue;
    const Standing::Match match = standing.match(rule, Action::kChange);
    const bool is_creator = match == Standing::Match::kCreator;
    // Without a path or a root, `creator` has never applied to reads.
    if (match == Standing::Match::kYes ||
        (is_creator && (!about.contains(Action::kRead) || !rule.everywhere())))
      add_clauses(layer, {i, is_creator}, patterns_of(rule));
    if (match != Standing::Match::kYes && standing.matches_self(rule)) add_own_clauses(layer, i);
  }
  layers_.push_back(std::move(layer));
}

void PathVerdict::add_own_clauses(Layer& layer, std::uint32_t index) {
  const Rule& rule = layer.rules.rules()[index];
  const auto with_key = [&](const std::string& key) -> const std::vector<Pattern>& {
    std::vector<Pattern> own;
    own.reserve(rule.patterns.size());
    for (const Pattern& pattern : rule.patterns) own.push_back(pattern.with_last_wildcard(key));
    return *own_.emplace_back(std::make_shared<const std::vector<Pattern>>(std::move(own)));
  };
  add_clauses(layer, {index, false}, with_key(identity_));
  const std::vector<Pattern>& entries = with_key(set_key_of(identity_));
  for (std::size_t i = 0; i < entries.size(); ++i)
    if (const Pattern& path = rule.patterns[i]; path.is_wildcard(path.keys().size() - 1))
      clauses_.push_back({&rule, &entries[i], &path, layers_.size(), {index, false}, true});
}

void PathVerdict::add_clauses(Layer& layer, Relevant relevant,
                              const std::vector<Pattern>& patterns) {
  layer.relevant.push_back(relevant);
  const Rule& rule = layer.rules.rules()[relevant.rule];
  reads_data_ = reads_data_ || rule.reads_data();
  for (std::size_t i = 0; i < patterns.size(); ++i) {
    clauses_.push_back({&rule, &patterns[i], &patterns_of(rule)[i], layers_.size(), relevant});
    if (rule.reads_data()) trail_depth_ = std::max(trail_depth_, patterns[i].fixed_steps());
  }
}

bool PathVerdict::is_overridden(const Layer& layer, std::uint32_t rule) const {
  return std::ranges::all_of(clauses_, [&](const Clause& deny) {
    if (&layers_[deny.layer] != &layer || deny.relevant.rule != rule) return true;
    return std::ranges::any_of(clauses_, [&](const Clause& allow) {
      return allow.layer == deny.layer && allow.rule->effect == Effect::kAllow &&
             !allow.relevant.by_node && allow.rule->root == deny.rule->root &&
             *allow.pattern == *deny.pattern &&
             Standing::overrides(layer.rules, allow.relevant.rule, rule);
    });
  });
}

/// What a layer says about an action wherever it happens.
PathVerdict::Status PathVerdict::status(const Layer& layer, Action action) const {
  const Combine combine = layer.rules.combine();
  const Status otherwise = layer.hub ? Status::kAllow : Status::kDeny;
  bool may_allow = false;
  bool may_deny = false;
  bool allows = false;
  bool denies = false;
  for (const Relevant& relevant : layer.relevant) {
    const Rule& rule = layer.rules.rules()[relevant.rule];
    const bool allow = rule.effect == Effect::kAllow;
    // Whatever happens below a node that a path names is a change of it.
    const bool possible = rule.actions.contains(action) ||
                          (!rule.everywhere() && rule.actions.contains(Action::kChange));
    if (!possible) continue;
    if (action == Action::kRead && !allow && !may_deny && !rule.everywhere() &&
        is_overridden(layer, relevant.rule))
      continue;
    const bool certain = rule.everywhere() && !relevant.by_node && !rule.when_reads_data() &&
                         rule.actions.contains(action);
    (allow ? may_allow : may_deny) = true;
    if (!certain) continue;
    (allow ? allows : denies) = true;
    if (combine == Combine::kFirstApplicable) break;
  }
  if (!may_allow && !may_deny) return otherwise;
  const bool only_allow = !may_deny && (allows || otherwise == Status::kAllow);
  const bool only_deny = !may_allow && (denies || otherwise == Status::kDeny);
  if (only_allow || (allows && combine == Combine::kAllowOverrides)) return Status::kAllow;
  if (only_deny || (denies && combine == Combine::kDenyOverrides)) return Status::kDeny;
  return Status::kDepends;
}

PathVerdict::Way PathVerdict::way_into(std::string_view root, const crdt::Doc* doc) const {
  Way way;
  for (const Layer& layer : layers_)
    if (!layer.hub || !layer.relevant.empty())
      way.scope_ |= static_cast<unsigned>(layer.rules.version());
  if (reads_data_)
    way.trail_ = std::make_shared<const Trail>(
        Trail{doc != nullptr ? Stored::root(*doc, "data") : Stored(), root == "data", {}});
  way.leads_.reserve(clauses_.size());
  for (std::uint32_t i = 0; i < clauses_.size(); ++i) {
    if (!clauses_[i].rule->covers_root(root)) continue;
    const Pattern& pattern = *clauses_[i].pattern;
    Way::Lead& lead = way.leads_.emplace_back();
    lead.clause = i;
    lead.by_node = clauses_[i].relevant.by_node;
    lead.met = pattern.at_root();
    lead.names = pattern.names(lead.met);
    way.looks_below_ = way.looks_below_ || pattern.reaches_below(lead.met);
  }
  return way;
}

void PathVerdict::go(Way& way, const Step& step, const Stored& value) const {
  if (++way.depth_ <= trail_depth_) {
    auto longer = std::make_shared<Trail>(*way.trail_);
    longer->nodes.push_back({step, value});
    way.trail_ = std::move(longer);
  }
  if (!std::exchange(way.looks_below_, false)) return;
  for (Way::Lead& lead : way.leads_) {
    const Pattern& pattern = *clauses_[lead.clause].pattern;
    lead.met = pattern.below(lead.met, step);
    way.looks_below_ = way.looks_below_ || pattern.reaches_below(lead.met);
    if (!pattern.names(lead.met)) continue;
    lead.names = true;
    lead.below = Action::kChange;
    lead.depth = way.depth_;
    lead.item = step.item;
  }
  std::erase_if(way.leads_, [](const Way::Lead& lead) { return lead.met == 0 && !lead.names; });
}

bool PathVerdict::reads_written(const Way& way) const {
  return std::ranges::any_of(way.leads_, [&](const Way::Lead& lead) {
    const Clause& clause = clauses_[lead.clause];
    return lead.names && lead.depth == way.depth_ &&
           (clause.is_set_entry || clause.rule->tests_new());
  });
}

void PathVerdict::note_written(Way& way, const Stored& value) const {
  if (!reads_written(way)) return;
  way.written_ = std::make_shared<const Stored>(value);
  way.written_depth_ = way.depth_;
}

PathVerdict::Way PathVerdict::way_to(const Place& place) const {
  Way way = way_into(place.root);
  for (const Step& step : place.steps) go(way, step);
  return way;
}

bool PathVerdict::applies(const Way::Lead& lead, const Way& way, Action action,
                          const Authors& authors) const {
  const Clause& clause = clauses_[lead.clause];
  const Rule& rule = *clause.rule;
  if (lead.depth != way.depth_ && action != Action::kRead) action = lead.below;
  if (!rule.actions.contains(action)) return false;
  const Stored* const written = lead.depth == way.written_depth_ ? way.written_.get() : nullptr;
  if (clause.is_set_entry && rule.effect == Effect::kAllow && action != Action::kRemove &&
      is_false_entry(written, identity_))
    return false;
  if (rule.when_reads_data()) {
    Subject subject;
    subject.identity = identity_;
    const auto read = [&](const DataPointer& at) { return at.read(*clause.written, *way.trail_); };
    if (!rule.when->holds(now_, subject, read, new_value_for(rule, action, written))) return false;
  }
  if (!clause.relevant.by_node) return true;
  if (!rule.who_at.empty() && is_named(clause, *way.trail_)) return true;
  if (!rule.who_at.empty() && !rule.asks(Who::Kind::kCreator)) return false;
  if (action == Action::kAdd) return true;
  if (!lead.item) return false;
  const auto author = authors.author_of(*lead.item);
  return author && *author == identity_;
}

bool PathVerdict::is_named(const Clause& clause, const Trail& trail) const {
  return std::ranges::any_of(clause.rule->who_at, [&](const DataPointer& at) {
    return at.names(identity_, *clause.written, trail);
  });
}

std::int32_t PathVerdict::deciding(std::size_t layer, const Way& way, Action action,
                                   const Authors& authors) const {
  const Combine combine = layers_[layer].rules.combine();
  std::int32_t other = -1;
  for (auto lead = way.leads_.begin(); lead != way.leads_.end();) {
    const Clause& clause = clauses_[lead->clause];
    const auto of_this_rule = [&](const Clause& it) {
      return it.layer == clause.layer && it.rule == clause.rule &&
             it.relevant.by_node == clause.relevant.by_node;
    };
    const auto first = lead;
    const Way::Lead* deepest = nullptr;
    for (; lead != way.leads_.end() && of_this_rule(clauses_[lead->clause]); ++lead) {
      if (lead->names && (deepest == nullptr || lead->depth > deepest->depth)) deepest = &*lead;
    }
    if (deepest == nullptr || clause.layer != layer) continue;
    const bool allow = clause.rule->effect == Effect::kAllow;
    const bool settles =
        combine == Combine::kFirstApplicable || (combine == Combine::kAllowOverrides) == allow;
    // Paths of one depth may give the `*` of a pointer different keys.
    const auto has_effect = [&](const Way::Lead& one) {
      return one.names && one.depth == deepest->depth && applies(one, way, action, authors);
    };
    if ((!settles && other >= 0) || std::none_of(first, lead, has_effect)) continue;
    other = static_cast<std::int32_t>(clause.relevant.rule);
    if (settles) break;
  }
  return other;
}

PathVerdict::Ruling PathVerdict::decide(const Way& way, Action action,
                                        const Authors& authors) const {
  Ruling ruling{.allow = true};
  for (std::size_t i = 0; i < layers_.size(); ++i) {
    const Layer& layer = layers_[i];
    if (!way.asks_version(layer.rules.version())) continue;
    ruling.layer = static_cast<std::int32_t>(i);
    ruling.rule = deciding(i, way, action, authors);
    ruling.allow =
        ruling.rule < 0
            ? layer.hub
            : layer.rules.rules()[static_cast<std::size_t>(ruling.rule)].effect == Effect::kAllow;
    if (way.asks_only_change_denials() && !denies_only_change(ruling)) ruling.allow = true;
    if (!ruling.allow) break;
  }
  return ruling;
}

bool PathVerdict::denies_only_change(const Ruling& ruling) const {
  if (ruling.allow || ruling.rule < 0) return false;
  const Rules& rules = layers_[static_cast<std::size_t>(ruling.layer)].rules;
  const ActionSet actions = rules.rules()[static_cast<std::size_t>(ruling.rule)].actions;
  return actions.contains(Action::kChange) && !actions.contains(Action::kRemove);
}

bool PathVerdict::judges_new_members() const {
  return std::ranges::any_of(layers_, [](const Layer& one) { return one.rules.version() > 1; });
}

std::vector<PathVerdict::Reading> PathVerdict::readings(const Way& way) const {
  std::vector<Reading> all;
  const Rule* previous = nullptr;
  for (const Way::Lead& lead : way.leads_) {
    const Clause& clause = clauses_[lead.clause];
    if (!lead.names || std::exchange(previous, clause.rule) == clause.rule) continue;
    const std::string rule = name_of({.layer = static_cast<std::int32_t>(clause.layer),
                                      .rule = static_cast<std::int32_t>(clause.relevant.rule)});
    for (const DataPointer& at : clause.rule->pointers())
      all.push_back({rule, at.text(), at.read(*clause.written, *way.trail_)});
    if (clause.rule->tests_new() && way.written_ && lead.depth == way.written_depth_)
      all.push_back({rule, "new", *way.written_});
  }
  return all;
}

Shown PathVerdict::shown(const Way& way, const Authors& authors) const {
  Shown least = Shown::kAll;
  for (std::size_t i = 0; i < layers_.size(); ++i) {
    const Rules& rules = layers_[i].rules;
    const std::int32_t found = deciding(i, way, Action::kRead, authors);
    const auto index = static_cast<std::size_t>(found);
    const bool allow = found < 0 ? layers_[i].hub : rules.rules()[index].effect == Effect::kAllow;
    const bool may_change = std::ranges::any_of(way.leads_, [&](const Way::Lead& lead) {
      const Clause& clause = clauses_[lead.clause];
      if (clause.layer != i || !clause.pattern->reaches_below(lead.met)) return false;
      if (found >= 0 && clause.relevant.rule == index) return clause.relevant.by_node;
      return (clause.rule->effect == Effect::kAllow) != allow &&
             (found < 0 || Standing::overrides(rules, clause.relevant.rule, index));
    });
    least = std::min(least, allow        ? (may_change ? Shown::kSome : Shown::kAll)
                            : may_change ? Shown::kPassage
                                         : Shown::kNone);
  }
  return least;
}

bool PathVerdict::asks_creators() const {
  return std::ranges::any_of(clauses_, [](const Clause& one) { return one.relevant.by_node; });
}

std::vector<std::string> PathVerdict::read_paths() const {
  std::vector<std::string> paths;
  for (const Layer& layer : layers_) {
    if (status(layer, Action::kRead) == Status::kAllow) continue;
    for (const Relevant& relevant : layer.relevant) {
      const Rule& rule = layer.rules.rules()[relevant.rule];
      const std::string prefix = (rule.root.empty() ? "data" : rule.root) + ":";
      for (const std::string& path : rule.paths) paths.push_back(prefix + path);
    }
  }
  return paths;
}

void PathVerdict::write(encoding::Writer& writer) const {
  writer.var_bytes(view_of(asks_creators() ? std::string_view(identity_) : std::string_view()));
  writer.var_uint(layers_.size());
  for (const Layer& layer : layers_)
    writer.var_uint(2 * static_cast<unsigned>(layer.rules.combine()) + (layer.hub ? 1 : 0));
  // A set's entry follows from the clause for the plain key. Writing it too would change the view
  // marks of released copies.
  writer.var_uint(
      static_cast<std::size_t>(std::ranges::count(clauses_, false, &Clause::is_set_entry)));
  const Rule* previous = nullptr;
  for (const Clause& clause : clauses_) {
    if (clause.is_set_entry) continue;
    const Rule& rule = *clause.rule;
    // Rule numbers are left out, since they change with rules that do not matter here.
    for (const bool flag :
         {clause.layer > 0, std::exchange(previous, &rule) == &rule, rule.effect == Effect::kAllow,
          clause.relevant.by_node, rule.paths.empty()})
      writer.u8(flag ? 1 : 0);
    writer.var_bytes(view_of(rule.root));
    clause.pattern->write(writer);
  }
}

std::string PathVerdict::name_of(const Ruling& ruling) const {
  if (ruling.rule < 0) return "default";
  const Layer& layer = layers_[static_cast<std::size_t>(ruling.layer)];
  return (layer.hub ? "hub: " : "") + layer.rules.name_of(static_cast<std::size_t>(ruling.rule));
}

WriteVerdict decide_writes(const Rules& rules, const Subject& subject, const Circumstances& now) {
  WriteVerdict out;
  if (rules.depends_on_time() || (now.hub != nullptr && now.hub->rules().depends_on_time()))
    out.valid_until_ms = next_minute(now.now_ms);
  if (subject.grant == Role::kOwner || subject.grant == Role::kWriter) {
    Subject as_is = subject;
    as_is.owner = as_is.owner || subject.grant == Role::kOwner;
    PathVerdict verdict(rules, as_is, now);
    out.verdict = verdict.verdict();
    if (out.verdict == Verdict::kByPath) {
      out.by_path = std::make_shared<const PathVerdict>(std::move(verdict));
      return out;
    }
  } else {
    out.verdict = subject.grant == Role::kAdmin ? Verdict::kAll : Verdict::kNone;
  }
  for (const Action action : kWrites) {
    Decision decision = decide(rules, subject, action, {}, now);
    out.rule = std::move(decision.rule);
    if (!decision.allow) break;
  }
  return out;
}

}  // namespace syncline::access
