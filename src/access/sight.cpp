#include "access/sight.hpp"

#include <algorithm>
#include <utility>

#include "access/authorship.hpp"
#include "access/tuning.hpp"
#include "base/fnv.hpp"
#include "encoding/json.hpp"

namespace syncline::access {
namespace {

Error invalid_selection(std::string_view option, const std::string& why) {
  return {Code::kMalformed, "invalid option \"" + std::string(option) + "\": " + why};
}

Result<SelectedPath> parse_selected(const Value& item, std::string_view option) {
  if (!item.is_string() || item.string().size() > kRuleTextBytesMax)
    return invalid_selection(option, "expected paths of at most " +
                                         std::to_string(kRuleTextBytesMax) + " bytes, got " +
                                         encoding::write_json_short(item));
  std::string_view text = item.string();
  std::string root = "data";
  if (!text.empty() && !text.starts_with('/')) {
    const std::size_t end = std::min(text.find(":/"), text.size() - 1);
    if (text[end] == ':') {
      root = text.substr(0, end);
      text.remove_prefix(end + 1);
    }
  }
  Result<Pattern> pattern = Pattern::parse(text);
  if (!pattern.ok()) return invalid_selection(option, pattern.error().message());
  return SelectedPath{std::move(root), *std::move(pattern)};
}

/// Returns bytes that do not depend on the order of the paths.
Bytes key_of_sight(const PathVerdict& reads, const Selection& selection) {
  encoding::Writer out;
  out.u8(static_cast<std::uint8_t>(reads.verdict()));
  if (reads.verdict() == Verdict::kByPath) reads.write(out);
  // Released hubs sent other creators' values as deleted items. A copy with those must be rebuilt.
  if (reads.verdict() == Verdict::kByPath && reads.asks_creators()) out.u8(0xff);
  if (!selection) return out.take();
  std::vector<Bytes> paths;
  for (const SelectedPath& path : *selection) {
    encoding::Writer one;
    one.var_bytes(view_of(path.root));
    path.pattern.write(one);
    paths.push_back(one.take());
  }
  std::ranges::sort(paths, {}, [](const Bytes& path) { return text_of(path); });
  out.var_uint(paths.size());
  for (const Bytes& path : paths) out.raw(path);
  return out.take();
}

ViewMark mark_of_key(const Bytes& key, bool selects) {
  const std::uint32_t hash = fnv1a(key);
  return kFirstViewMark + (selects ? hash | 1U : hash & ~1U);
}

bool is_final(Shown shown) { return shown == Shown::kNone || shown == Shown::kAll; }

}  // namespace

Result<Selection> parse_selection(const Value& only, std::string_view option) {
  if (only.is_null()) return Selection();
  if (!only.is_array() || only.items().size() > kSelectedPathsMax)
    return invalid_selection(option, "expected a list of at most " +
                                         std::to_string(kSelectedPathsMax) + " paths, got " +
                                         encoding::write_json_short(only));
  std::vector<SelectedPath> paths;
  for (const Value& item : only.items()) {
    SYNCLINE_TRY_ASSIGN(path, parse_selected(item, option));
    paths.push_back(std::move(path));
  }
  return Selection(std::move(paths));
}

std::shared_ptr<const Sight> Sight::of(const Rules& rules, Subject subject,
                                       const Circumstances& now, Selection selection) {
  const bool has_rules = subject.grant != Role::kAdmin &&
                         (rules.reads_parts() || (now.hub && now.hub->rules().reads_parts()));
  if (!has_rules && !selection) return nullptr;
  subject.owner = subject.acts_as_owner();
  PathVerdict reads = has_rules ? PathVerdict::of_reads(rules, subject, now)
                                : PathVerdict::of_reads(Rules::open(), subject, {});
  if (reads.verdict() == Verdict::kAll && !selection) return nullptr;
  return std::make_shared<const Sight>(std::move(reads), std::move(selection));
}

const Sight& Sight::everything() {
  static const Sight all(PathVerdict::of_reads(Rules::open(), {}, {}), {});
  return all;
}

Sight::Sight(PathVerdict reads, Selection selection)
    : reads_(std::move(reads)),
      selection_(std::move(selection)),
      key_(key_of_sight(reads_, selection_)),
      mark_(mark_of_key(key_, selection_.has_value())) {}

void Sight::Way::end_here() {
  for (Shown* const shown : {&by_rules_, &by_selection_})
    if (*shown == Shown::kPassage) *shown = Shown::kNone;
}

void Sight::settle_rules(Way& way, const Authors& authors) const {
  way.by_rules_ = hides() ? reads_.shown(way.rules_, authors) : Shown::kAll;
  way.is_always_hidden_ = way.by_rules_ == Shown::kNone && !way.rules_.asks_creator();
  if (is_final(way.by_rules_)) way.rules_ = {};
}

void Sight::add_lead(Way& way, Way::Lead lead) const {
  const Pattern& pattern = (*selection_)[lead.path].pattern;
  if (way.by_selection_ == Shown::kAll || pattern.names(lead.met)) {
    way.by_selection_ = Shown::kAll;
    way.leads_.clear();
  } else if (pattern.reaches_below(lead.met)) {
    way.by_selection_ = Shown::kPassage;
    way.leads_.push_back(lead);
  }
}

Sight::Way Sight::way_into(std::string_view root, const Authors& authors) const {
  Way way;
  way.rules_ = reads_.way_into(root);
  settle_rules(way, authors);
  if (!selection_) return way;
  way.by_selection_ = Shown::kNone;
  for (std::uint32_t i = 0; i < selection_->size(); ++i)
    if (const SelectedPath& path = (*selection_)[i]; path.root == root)
      add_lead(way, {i, path.pattern.at_root()});
  return way;
}

Sight::Way Sight::below(const Way& way, const Step& step, const Authors& authors) const {
  Way next;
  next.by_rules_ = way.by_rules_;
  next.is_always_hidden_ = way.by_rules_ == Shown::kNone;
  if (!is_final(way.by_rules_)) {
    next.rules_ = way.rules_;
    reads_.go(next.rules_, step);
    settle_rules(next, authors);
  }
  next.by_selection_ = is_final(way.by_selection_) ? way.by_selection_ : Shown::kNone;
  if (is_final(way.by_selection_)) return next;
  for (const Way::Lead& lead : way.leads_)
    add_lead(next, {lead.path, (*selection_)[lead.path].pattern.below(lead.met, step)});
  return next;
}

Sight::Way Sight::way_to(const Place& place, const Authors& authors) const {
  Way way = way_into(place.root, authors);
  for (const Step& step : place.steps) way = below(way, step, authors);
  return way;
}

std::optional<std::vector<std::string_view>> Sight::selected_keys(const Way& way) const {
  if (way.by_selection_ == Shown::kAll) return std::nullopt;
  std::vector<std::string_view> keys;
  for (const Way::Lead& lead : way.leads_)
    if (!(*selection_)[lead.path].pattern.next_keys(lead.met, keys)) return std::nullopt;
  std::ranges::sort(keys);
  keys.erase(std::ranges::unique(keys).begin(), keys.end());
  return keys;
}

Place Sight::visible_part(Place place, std::size_t known, const Authors& authors) const {
  Way way = way_into(place.root, authors);
  std::size_t steps = 0;
  while (steps < place.steps.size() && way.by_rules() != Shown::kNone)
    way = below(way, place.steps[steps++], authors);
  place.steps.resize(steps);
  if (steps > known && way.by_rules() < Shown::kSome) place.steps.back().element = true;
  return place;
}

bool Sight::may_read_all(const Path& path) const {
  Place place{.root = "data"};
  for (const auto& step : path) {
    const std::string* const key = std::get_if<std::string>(&step);
    place.steps.push_back({.key = key != nullptr ? *key : "*", .element = key == nullptr});
  }
  return !asks_creators() && way_to(place, Authorship()).by_rules() == Shown::kAll;
}

}  // namespace syncline::access
