#include "access/mask.hpp"

#include <ranges>
#include <utility>

#include "content/rich_values.hpp"
#include "crdt/excerpt.hpp"
#include "crdt/update_stream.hpp"
#include "encoding/json.hpp"

namespace syncline::access {
namespace {

using crdt::StructKind;

/// The types whose ways a mask keeps. Past it, they are found again.
constexpr std::size_t kMaskWaysMax = 100'000;

/// small_state() gives up once it has met this share of the items.
constexpr std::size_t kSmallStateShare = 8;

Step step_to(const crdt::UnitView& unit, crdt::ID item) {
  return {.key = std::string(unit.key.value_or("*")), .element = !unit.key, .item = item};
}

bool has_values(StructKind kind) { return kind == StructKind::kAny || kind == StructKind::kJson; }

bool is_container(const Value& value) { return value.is_object() || value.is_array(); }

/// REQUIRES: has_values(item.kind).
std::vector<Value> plain_values(const crdt::StructView& item) {
  crdt::Content content = crdt::unpack_content(item.kind, item.bytes.content);
  for (const std::string& text : content.json) {
    Result<Value> parsed = encoding::parse_json(text);
    content.values.push_back(parsed.ok() ? *std::move(parsed) : Value());
  }
  return std::move(content.values);
}

/// Whether the value of a map entry has nodes below it.
bool holds_nodes(const crdt::StructView& item) {
  if (item.kind == StructKind::kType) return !content::is_text(item.type);
  return has_values(item.kind) && is_container(plain_values(item).back());
}

Mask::Absence absence_at(const Sight::Way& way) {
  return way.by_selection() == Shown::kNone ? Mask::Absence::kNotSelected : Mask::Absence::kHidden;
}

/// Returns the way to the same node, as one without nodes below it.
Sight::Way ended(Sight::Way way) {
  way.end_here();
  return way;
}

}  // namespace

const Sight::Way& Mask::way_into(const crdt::TypeView& type) {
  if (types_.size() > kMaskWaysMax) types_.clear();
  // Types nest as deep as an update says, so this does not recurse.
  std::vector<crdt::UnitView> holders;
  const Sight::Way* way = nullptr;
  for (crdt::TypeView at = type; way == nullptr;) {
    if (!at.holder) {
      auto root = roots_.find(at.root);
      if (root == roots_.end())
        root = roots_.emplace(at.root, sight_.way_into(at.root, authors_)).first;
      way = &root->second;
    } else if (const auto known = types_.find(*at.holder); known != types_.end()) {
      way = &known->second;
    } else if (const auto holder = crdt::unit_at(doc_, *at.holder);
               holder && holder->kind == StructKind::kType) {
      holders.push_back(*holder);
      at = holder->parent;
    } else {
      way = &types_[*at.holder];  // It shows nothing.
    }
  }
  for (const crdt::UnitView& holder : holders | std::views::reverse) {
    Sight::Way next = sight_.below(*way, step_to(holder, holder.id), authors_);
    if (content::is_text(holder.type)) next.end_here();
    way = &(types_[holder.id] = std::move(next));
  }
  return *way;
}

Mask::Verdict Mask::verdict_of(const crdt::UnitView& unit, const crdt::StructView* item) {
  if (unit.is_gc()) return {Fate::kCollected, Absence::kHidden};
  const Sight::Way& parent = way_into(unit.parent);
  if (parent.shown() == Shown::kAll) return {};
  if (parent.shown() == Shown::kNone) return {Fate::kCollected, absence_at(parent)};
  const StructKind kind = item != nullptr ? item->kind : unit.kind;
  const Fate present =
      kind == StructKind::kType || kind == StructKind::kDeleted ? Fate::kKept : Fate::kFiltered;
  if (!unit.key) {
    if (!crdt::in_text(unit.parent.kind, kind)) return {present};
    if (parent.shown() == Shown::kSome) return {};
    return {Fate::kCollected, absence_at(ended(parent))};
  }

  const crdt::Clock end = item != nullptr ? item->id.clock + item->length : unit.end();
  Sight::Way way = sight_.below(parent, step_to(unit, {unit.id.client, end - 1}), authors_);
  // All values of the key are collected then, so none that is shown follows a GC struct.
  if (way.by_selection() == Shown::kNone) return {Fate::kCollected, Absence::kNotSelected};
  if (way.is_always_hidden()) return {Fate::kCollected, Absence::kHidden};
  // Only the reader's own values are shown then, and relink() leads them past this one.
  if (way.by_rules() == Shown::kNone &&
      sight_.below(parent, {.key = std::string(*unit.key)}, authors_).by_rules() == Shown::kNone)
    return {Fate::kCollected, Absence::kHidden};
  if (way.shown() == Shown::kPassage &&
      !holds_nodes(item != nullptr ? *item : crdt::structs_of(doc_, unit.id, end).front().view()))
    way.end_here();
  if (way.shown() == Shown::kNone) return {Fate::kDeleted, absence_at(way)};
  return {way.shown() == Shown::kAll || !has_values(kind) ? Fate::kKept : Fate::kFiltered};
}

void Mask::strip(Value& value, Sight::Way way, std::vector<Step>& steps, Stripped visit) const {
  if (!is_container(value)) way.end_here();
  if (way.shown() == Shown::kAll) return;
  if (way.shown() == Shown::kNone) {
    value = value.is_object() ? Value::object() : value.is_array() ? Value::array() : Value();
    return visit(steps, absence_at(way));
  }
  steps.push_back({.key = "*", .element = value.is_array(), .item = steps.back().item});
  if (value.is_array()) {
    const Sight::Way inner = sight_.below(way, steps.back(), authors_);
    for (Value& element : value.items()) strip(element, inner, steps, visit);
  } else if (value.is_object()) {
    Value::Object kept;
    for (auto& [key, member] : value.members()) {
      steps.back().key = key;
      Sight::Way inner = sight_.below(way, steps.back(), authors_);
      if (!is_container(member)) inner.end_here();
      strip(member, inner, steps, visit);
      if (inner.shown() != Shown::kNone) kept.emplace_back(key, std::move(member));
    }
    value = Value(std::move(kept));
  }
  steps.pop_back();
}

std::optional<crdt::Struct> Mask::filter(const crdt::StructView& item, const crdt::UnitView& unit,
                                         Stripped visit) {
  std::vector<Value> values =
      has_values(item.kind) ? plain_values(item) : std::vector<Value>(item.length);
  bool differs = false;
  const auto note = [&](const std::vector<Step>& steps, Absence why) {
    differs = true;
    visit(steps, why);
  };
  crdt::ID id = item.id;
  for (Value& value : values) {
    std::vector<Step> steps{step_to(unit, id)};
    strip(value, way_to(unit.parent, steps.front()), steps, note);
    ++id.clock;
  }
  if (!differs) return std::nullopt;
  crdt::Struct filtered = crdt::Struct::of(item);
  filtered.kind = StructKind::kAny;
  filtered.set_values(values);
  return filtered;
}

Mask::EarlierValues Mask::earlier_values(crdt::ID from, std::optional<crdt::ID> origin) {
  EarlierValues found;
  if (!sight_.asks_creators()) return found;
  bool is_past_origin = false;
  for (std::optional<crdt::ID> at = from; at;) {
    crdt::UnitView run = *crdt::unit_at(doc_, *at);
    const crdt::Clock end = at->clock + 1;
    if (authors_.same_author_until(run.id, end) < end) run.id = *at;
    run.length = end - run.id.clock;
    if (is_collected(run)) {
      found.has_collected = true;
    } else {
      found.has_present = found.has_present || (!is_past_origin && at != origin);
      if (!found.last_present) found.last_present = at;
    }
    is_past_origin = is_past_origin || (origin && origin->client == at->client &&
                                        origin->clock >= run.id.clock && origin->clock < end);
    if (found.has_collected ? found.last_present.has_value() : is_past_origin) break;
    at = crdt::unit_before(doc_, run.parent, run.id);
  }
  return found;
}

std::optional<crdt::Struct> Mask::relink(const crdt::StructView& item, const crdt::UnitView& unit) {
  if (!unit.key || !sight_.asks_creators() || way_into(unit.parent).shown() == Shown::kAll)
    return std::nullopt;
  const std::optional<crdt::ID> before = crdt::unit_before(doc_, unit.parent, item.id);
  // An excerpt may have a value without the earlier ones.
  if (!before || (!item.origin && crdt::has_origin(doc_, item.id))) return std::nullopt;
  const EarlierValues earlier = earlier_values(*before, item.origin);
  if (!earlier.has_collected || item.origin == earlier.last_present) return std::nullopt;
  crdt::Struct linked = crdt::Struct::of(item);
  linked.origin = earlier.last_present;
  const bool is_first = !earlier.last_present;
  linked.holder = is_first ? unit.parent.holder : std::nullopt;
  linked.set_root(is_first && !unit.parent.holder ? std::optional(unit.parent.root) : std::nullopt);
  linked.set_key(is_first ? unit.key : std::nullopt);
  return linked;
}

std::vector<crdt::Struct> Mask::split_by_creator(const crdt::StructView& item) const {
  std::vector<crdt::Struct> parts;
  const crdt::Clock end = item.id.clock + item.length;
  if (!item.has_key || !sight_.asks_creators() || authors_.same_author_until(item.id, end) == end)
    return parts;
  for (crdt::ID at = item.id; at.clock < end;) {
    const crdt::Clock until = authors_.same_author_until(at, end);
    std::ranges::move(crdt::structs_of(doc_, at, until), std::back_inserter(parts));
    at.clock = until;
  }
  return parts;
}

Mask::Masked Mask::apply(ByteView update, Marked marked) {
  crdt::StructWriter out;
  crdt::IdSet::ByClient absent;
  const auto write_absent = [&](const crdt::StructView& item) {
    out.write(item);
    std::vector<crdt::IdSet::Range>& ranges = absent[item.id.client];
    if (ranges.empty() || ranges.back().end() != item.id.clock)
      ranges.push_back({item.id.clock, 0});
    ranges.back().length += item.length;
  };
  // Clients are written in descending order.
  const auto write_mark_before = [&](crdt::ClientId client) {
    if (marked == Marked::kNo || client > sight_.mark()) return;
    write_absent({.id = {sight_.mark(), 0}, .length = kViewMarkUnits});
    marked = Marked::kNo;
  };
  bool differs = false;
  const auto write = [&](const crdt::StructView& original) {
    if (!original.is_item()) return out.write(original);
    const crdt::UnitView unit = crdt::unit_at(doc_, original.id).value_or(crdt::UnitView());
    const Fate fate = verdict_of(unit, &original).fate;
    const auto linked = fate != Fate::kCollected ? relink(original, unit) : std::nullopt;
    const crdt::StructView item = linked ? linked->view() : original;
    const std::optional<crdt::Struct> filtered =
        fate == Fate::kFiltered ? filter(item, unit, [](const auto&, Absence) {}) : std::nullopt;
    if (fate == Fate::kCollected) {
      write_absent({.id = item.id, .length = item.length});
    } else if (fate == Fate::kDeleted) {
      crdt::StructView deleted = item;
      deleted.kind = StructKind::kDeleted;
      deleted.bytes.content = {};
      write_absent(deleted);
    } else if (filtered) {
      out.write(filtered->view());
    } else {
      out.write(item);
      if (!linked) return;
    }
    differs = true;
  };
  Result<crdt::DeleteSet> deletes = crdt::each_struct(update, [&](const crdt::StructView& item) {
    write_mark_before(item.id.client);
    const std::vector<crdt::Struct> parts = split_by_creator(item);
    if (parts.empty()) write(item);
    for (const crdt::Struct& part : parts) write(part.view());
  });
  if (!deletes.ok()) return {crdt::encode_update_v1({}), true};
  write_mark_before(0);
  // The author of an absent unit has its content, and learns here that it must drop it.
  deletes->add(crdt::IdSet::of(std::move(absent)));
  return {out.finish(*deletes), differs};
}

std::optional<Bytes> Mask::small_state(Marked marked) {
  crdt::Excerpt excerpt(doc_);
  std::vector<crdt::TypeView> open;
  for (const auto& [name, kind] : doc_.roots()) open.push_back(crdt::root_at(doc_, name));
  const auto visit = [&](const crdt::UnitView& unit) {
    excerpt.add(unit);
    if (unit.kind == StructKind::kType) open.push_back({.holder = unit.id});
  };
  while (!open.empty()) {
    if (excerpt.size() > crdt::items_in(doc_) / kSmallStateShare) return std::nullopt;
    const crdt::TypeView type = open.back();
    open.pop_back();
    const Sight::Way& way = way_into(type);
    if (way.shown() == Shown::kNone) continue;
    const auto keys = sight_.selected_keys(way);
    if (!keys || crdt::unit_after(doc_, type, std::nullopt)) {
      crdt::each_struct_in(doc_, type, visit);
    } else {
      for (const std::string_view key : *keys) crdt::each_struct_at(doc_, type, key, visit);
    }
  }
  return apply(excerpt.encode(doc_.state_vector()), marked).update;
}

Mask::Absence Mask::absence(const crdt::UnitView& unit) { return verdict_of(unit, nullptr).why; }

bool Mask::is_collected(const crdt::UnitView& unit) {
  return verdict_of(unit, nullptr).fate == Fate::kCollected;
}

void Mask::each_stripped(const crdt::UnitView& unit, const crdt::IdRange& part, Stripped visit) {
  if (verdict_of(unit, nullptr).fate != Fate::kFiltered) return;
  for (const crdt::Struct& item :
       crdt::structs_of(doc_, {part.client, part.clock}, part.clock + part.length))
    filter(item.view(), unit, visit);
}

std::vector<Value> Mask::visible_values(const crdt::UnitView& unit, const crdt::IdRange& part) {
  std::vector<Value> values;
  if (!has_values(unit.kind)) return values;
  for (const crdt::Struct& item :
       crdt::structs_of(doc_, {part.client, part.clock}, part.clock + part.length)) {
    const auto filtered = filter(item.view(), unit, [](const auto&, Absence) {});
    std::ranges::move(plain_values((filtered ? *filtered : item).view()),
                      std::back_inserter(values));
  }
  return values;
}

}  // namespace syncline::access
