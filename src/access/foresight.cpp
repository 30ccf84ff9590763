#include "access/foresight.hpp"

#include <algorithm>
#include <vector>

#include "access/denials.hpp"
#include "access/tuning.hpp"
#include "content/rich_values.hpp"
#include "crdt/inspect.hpp"
#include "crdt/relative_position.hpp"

namespace syncline::access {
namespace {

using crdt::ID;
using crdt::SharedType;

/// Whether the rule turns on what only the room knows.
bool turns_on_the_room(const Rule& rule) {
  return (rule.when && (rule.when->depends_on_time() || rule.when->asks_schema())) ||
         rule.asks(Who::Kind::kInvited) || rule.asks(Who::Kind::kGroup) ||
         rule.asks(Who::Kind::kRole);
}

Place place_of(SharedType& type) {
  Place place;
  SharedType* at = &type;
  for (; at->parent() != nullptr; at = at->parent()) {
    const auto held = crdt::unit_at(at->doc(), at->id());
    const bool in_map = held && held->key.has_value();
    place.steps.push_back(
        {.key = std::string(in_map ? *held->key : "*"), .element = !in_map, .item = at->id()});
  }
  place.root = at->root_name();
  std::ranges::reverse(place.steps);
  return place;
}

std::optional<ID> value_of(const SharedType& map, const std::string& key) {
  crdt::TypeView view{.kind = map.kind()};
  if (map.parent() != nullptr) {
    view.holder = map.id();
  } else {
    view.root = map.root_name();
  }
  const auto value = crdt::value_at(map.doc(), view, key);
  if (!value || value->is_gc() || value->deleted) return std::nullopt;
  return ID{value->id.client, value->end() - 1};
}

Action action_of(content::TreeTouch::Kind kind) {
  switch (kind) {
    case content::TreeTouch::Kind::kAdd:
      return Action::kAdd;
    case content::TreeTouch::Kind::kChange:
      return Action::kChange;
    case content::TreeTouch::Kind::kRemove:
      return Action::kRemove;
  }
  return Action::kChange;
}

/// Who made what, with one supposition about those units of a place whose author nobody knows.
class Supposed final : public Authors {
 public:
  Supposed(const Authors& known, const Place& place, std::string_view identity)
      : known_(known), identity_(identity) {
    for (const Step& step : place.steps)
      if (step.item && !known.author_of(*step.item)) unknown_.push_back(*step.item);
  }

  std::size_t unknown() const { return unknown_.size(); }
  /// Bit by bit: whether the unit is the author's own, or somebody else's.
  void suppose(std::uint32_t own) { own_ = own; }

  std::optional<std::string_view> author_of(ID unit) const override {
    const auto found = std::ranges::find(unknown_, unit);
    if (found == unknown_.end()) return known_.author_of(unit);
    const bool own = ((own_ >> (found - unknown_.begin())) & 1U) != 0;
    return own ? identity_ : std::string_view();
  }

 private:
  const Authors& known_;
  std::string_view identity_;
  std::vector<ID> unknown_;
  std::uint32_t own_ = 0;
};

/// Notes whether the rules have asked for an author that is not known.
class Consulted final : public Authors {
 public:
  explicit Consulted(const Authors& known) : known_(known) {}

  bool has_met_unknown() const { return has_met_unknown_; }
  std::optional<std::string_view> author_of(ID unit) const override {
    const std::optional<std::string_view> author = known_.author_of(unit);
    has_met_unknown_ = has_met_unknown_ || !author;
    return author;
  }

 private:
  const Authors& known_;
  mutable bool has_met_unknown_ = false;
};

}  // namespace

std::optional<Foresight> Foresight::of(const Value& rules, const std::string& identity,
                                       bool owner) {
  std::optional<Foresight> made = with_values(rules, identity, owner);
  if (made && (made->has_conditions_ || !made->pointers_.empty())) made.reset();
  return made;
}

std::optional<Foresight> Foresight::with_values(const Value& rules, const std::string& identity,
                                                bool owner) {
  const Result<Rules> parsed = Rules::parse_printed(rules);
  if (!parsed.ok() || !parsed->needs_paths() || parsed->names_member()) return std::nullopt;
  Subject subject;
  subject.identity = identity;
  subject.owner = owner && !is_anonymous(identity);
  PathVerdict verdict(*parsed, subject, {});
  if (verdict.verdict() != Verdict::kByPath) return std::nullopt;
  Foresight made(std::move(verdict), identity);
  const auto is_about_writes = [](const Rule& rule) { return !(rule.actions & kWrite).empty(); };
  const bool asks_subscribers = std::ranges::any_of(parsed->rules(), [&](const Rule& rule) {
    return is_about_writes(rule) && rule.asks(Who::Kind::kSubscriber);
  });
  for (const Rule& rule : parsed->rules()) {
    if (!is_about_writes(rule) && !(asks_subscribers && rule.actions.contains(Action::kSubscribe)))
      continue;
    if (turns_on_the_room(rule)) return std::nullopt;
    made.has_conditions_ |= rule.when.has_value();
    for (const DataPointer& at : rule.pointers())
      made.pointers_.push_back(parse_pointer(at.text().substr(kDataPrefix.size())));
  }
  return made;
}

Result<void> Foresight::judge(const content::TreeTouch& touch, ID since, const Authors& known,
                              const std::string& url) const {
  Place place = place_of(*touch.type);
  if (touch.key)
    place.steps.push_back({.key = *touch.key, .item = value_of(*touch.type, *touch.key)});
  const auto is_new = [&](const Step& step) {
    if (!step.item) return false;
    return step.item->client == since.client
               ? step.item->clock >= since.clock
               : crdt::is_new_hot_write(touch.type->doc(), *step.item);
  };
  if (std::ranges::any_of(place.steps, is_new)) return {};
  if (touch.key || content::is_text(touch.type->kind())) return judge(touch, place, known, url);
  place.steps.push_back({.key = "*", .element = true});
  if (touch.kind != content::TreeTouch::Kind::kRemove) return judge(touch, place, known, url);
  for (std::size_t i = 0; i < touch.count; ++i) {
    place.steps.back().item = crdt::RelativePosition::at(*touch.type, touch.index + i).item;
    if (!is_new(place.steps.back())) SYNCLINE_TRY(judge(touch, place, known, url));
  }
  return {};
}

bool Foresight::denies(const std::string& rule, const crdt::Update& update, const crdt::Doc& doc,
                       const Authors& known) const {
  const Touches touches = trace(update, doc, known);
  const Consulted authors(known);
  const auto is_denied = [&](const std::optional<DeniedTouch>& denial) {
    return denial && verdict_.name_of(denial->ruling) == rule;
  };
  return std::ranges::any_of(find_denials({update, doc, authors, verdict_, {}}, touches),
                             is_denied) &&
         !authors.has_met_unknown();
}

std::optional<Foresight::Denied> Foresight::denial_of(const crdt::Update& update,
                                                      const Touches& touches, const crdt::Doc& doc,
                                                      const Authors& known,
                                                      const std::string& url) const {
  const Consulted authors(known);
  for (const auto& denial : find_denials({update, doc, authors, verdict_, {}}, touches)) {
    if (!denial || authors.has_met_unknown()) continue;
    const Error error = error_of(denial->ruling, denial->place, denial->action, url);
    return Denied{{Code::kDenied, "denied", error.message()}, verdict_.name_of(denial->ruling)};
  }
  return std::nullopt;
}

bool Foresight::reads(const Place& place) const {
  const auto meets = [&](const std::vector<std::string>& tokens) {
    for (std::size_t i = 0; i < tokens.size() && i < place.steps.size(); ++i)
      if (tokens[i] != "*" && tokens[i] != place.steps[i].key) return false;
    // A pointer leads into an element only for the writes in that element.
    return place.steps.empty() || place.steps.size() >= tokens.size() ||
           !place.steps.back().element;
  };
  return place.root == "data" && std::ranges::any_of(pointers_, meets);
}

std::optional<PathVerdict::Ruling> Foresight::refusal(const Place& place,
                                                      const PathVerdict::Way& way, Action action,
                                                      const Authors& known) const {
  Supposed authors(known, place, identity_);
  if (authors.unknown() > kSuppositionsMax) return std::nullopt;
  PathVerdict::Ruling ruling;
  for (std::uint32_t own = 0; own < (1U << authors.unknown()); ++own) {
    authors.suppose(own);
    ruling = verdict_.decide(way, action, authors);
    if (ruling.allow) return std::nullopt;
  }
  return ruling;
}

Error Foresight::error_of(const PathVerdict::Ruling& ruling, const Place& place, Action action,
                          const std::string& url) const {
  Subject subject;
  subject.identity = identity_;
  const std::string path = place.print();
  return {Code::kDenied, explain({false, verdict_.name_of(ruling)}, subject, name(action),
                                 (path.empty() ? "the root" : path) + " of " + url)};
}

Result<void> Foresight::judge(const content::TreeTouch& touch, const Place& place,
                              const Authors& known, const std::string& url) const {
  const Action action = action_of(touch.kind);
  PathVerdict::Way way = verdict_.way_to(place);
  if (const auto ruling = refusal(place, way, action, known))
    return error_of(*ruling, place, action, url);
  // What stands in a text stays when that changes.
  const bool goes = action == Action::kRemove || (action == Action::kChange && touch.key);
  if (!goes || touch.is_move || !place.steps.back().item) return {};
  if (action == Action::kRemove) way.enter(Action::kRemove);
  Place below = place;
  return judge_parts(below, way, Stored::at(touch.type->doc(), *place.steps.back().item), known,
                     url);
}

Result<void> Foresight::judge_parts(Place& place, const PathVerdict::Way& way, const Stored& value,
                                    const Authors& known, const std::string& url) const {
  if (!way.looks_below() || !value.is_type() || way.depth() > kJudgedDepthMax) return {};
  const auto visit = [&](Step step, const Stored& part) -> Result<void> {
    PathVerdict::Way inner = way;
    verdict_.go(inner, step);
    const bool is_embed = step.element && value.kind() == Stored::Kind::kText;
    place.steps.push_back(std::move(step));
    if (!is_embed) {
      if (const auto ruling = refusal(place, inner, Action::kRemove, known))
        return error_of(*ruling, place, Action::kRemove, url);
      inner.enter(Action::kRemove);
    }
    SYNCLINE_TRY(judge_parts(place, inner, part, known, url));
    place.steps.pop_back();
    return {};
  };
  for (const auto& [key, part] : value.members())
    SYNCLINE_TRY(visit({.key = key, .item = part.item()}, part));
  for (const Stored& part : value.elements())
    SYNCLINE_TRY(visit({.key = "*", .element = true, .item = part.item()}, part));
  return {};
}

}  // namespace syncline::access
