#include "peer/object/loss_finder.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "content/record_match.hpp"
#include "crdt/inspect.hpp"
#include "peer/tuning.hpp"
#include "room/replication.hpp"
#include "syncline/path.hpp"

namespace syncline::peer {
namespace {

void collect_ranges(const crdt::IdSet& units, crdt::IdSet::ByClient& out) {
  for (const auto& [client, ranges] : units.ranges())
    std::ranges::copy(ranges, std::back_inserter(out[client]));
}

crdt::IdSet units_except(const crdt::IdSet& units, const crdt::IdSet& excluded) {
  crdt::IdSet rest;
  for (const auto& [client, ranges] : units.ranges()) {
    for (const crdt::IdSet::Range& range : ranges) {
      crdt::Clock from = range.clock;
      for (const auto& gap : excluded.intersection({client, range.clock, range.length})) {
        if (gap.clock > from) rest.add(client, from, gap.clock - from);
        from = gap.end();
      }
      if (from < range.end()) rest.add(client, from, range.end() - from);
    }
  }
  return rest;
}

/// Returns the values of a struct that holds no container. A run of characters is one value.
Value::Array plain_values(const crdt::Struct& item) {
  Value::Array values;
  if (item.kind == crdt::StructKind::kAny) values = item.content().values;
  if (item.kind == crdt::StructKind::kString) values.emplace_back(item.text());
  if (item.kind == crdt::StructKind::kBinary) values.emplace_back(item.content().bytes);
  if (item.kind == crdt::StructKind::kEmbed) values.push_back(crdt::json_value(item.content()));
  return values;
}

/// Reads the deleted units `lost` of a document without garbage collection.
class LossReader {
 public:
  LossReader(const crdt::Doc& doc, const crdt::IdSet& lost) : doc_(doc), lost_(lost) {}

  std::vector<Loss> read() const {
    std::vector<Loss> losses;
    for (const crdt::ID id : containers()) {
      const crdt::UnitView container = *crdt::unit_at(doc_, id);
      Value value = content_of(container, 0);
      if (!is_only_overwritten(container, value))
        losses.push_back(locate(container, std::move(value)));
    }
    return losses;
  }

 private:
  /// The deleted containers with lost content, except those that are part of such content.
  std::set<crdt::ID> containers() const {
    std::set<crdt::ID> found;
    crdt::all_parts(doc_, lost_, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
      if (unit == nullptr || !has_deleted_parent(*unit)) return true;
      const crdt::ID holder = *unit->parent.holder;
      if (!lost_.contains(holder) || !has_deleted_parent(*crdt::unit_at(doc_, holder)))
        found.insert(holder);
      return true;
    });
    return found;
  }

  bool has_deleted_parent(const crdt::UnitView& unit) const {
    return unit.parent.holder && crdt::live_type_at(doc_, *unit.parent.holder) == nullptr;
  }

  /// Whether an equal value has won the container's key, or one position has won over another.
  bool is_only_overwritten(const crdt::UnitView& container, const Value& value) const {
    if (!container.key || !lost_.contains(container.id)) return false;
    const auto last = crdt::value_at(doc_, container.parent, *container.key);
    crdt::SharedType* const winner = last ? crdt::live_type_at(doc_, last->id) : nullptr;
    if (winner == nullptr) return false;
    const Value kept = winner->to_json();
    return kept == value ||
           (content::is_tuple(kept) && content::is_tuple(value) && value.items().size() > 1 &&
            kept.items().size() == value.items().size());
  }

  Value::Array values_of(const crdt::UnitView& unit, int depth) const {
    Value::Array values;
    for (const auto& part : lost_.intersection({unit.id.client, unit.id.clock, unit.length})) {
      if (unit.kind == crdt::StructKind::kType) {
        values.push_back(content_of(unit, depth + 1));
        continue;
      }
      for (const auto& item : crdt::structs_of(doc_, {unit.id.client, part.clock}, part.end()))
        std::ranges::move(plain_values(item), std::back_inserter(values));
    }
    return values;
  }

  Value content_of(const crdt::UnitView& container, int depth) const {
    if (depth > tuning::kLossDepthMax) return {};
    Value::Object members;
    Value::Array items;
    crdt::each_struct_in(doc_, {.root = {}, .holder = container.id},
                         [&](const crdt::UnitView& unit) {
                           for (Value& value : values_of(unit, depth)) {
                             if (unit.key) {
                               if (!members.empty() && members.back().first == *unit.key)
                                 members.pop_back();
                               members.emplace_back(*unit.key, std::move(value));
                             } else {
                               items.push_back(std::move(value));
                             }
                           }
                         });
    const crdt::TypeKind kind = container.type;
    if (kind == crdt::TypeKind::kMap || kind == crdt::TypeKind::kXmlHook) return members;
    if (kind == crdt::TypeKind::kXmlElement)
      return Value::object(
          {{"name", crdt::structs_of(doc_, container.id, container.end()).front().text()},
           {"attributes", std::move(members)},
           {"children", std::move(items)}});
    const bool is_text = kind == crdt::TypeKind::kText || kind == crdt::TypeKind::kXmlText;
    if (!is_text || !std::ranges::all_of(items, &Value::is_string)) return items;
    std::string text;
    for (const Value& run : items) text += run.string();
    return text;
  }

  /// The index that `element` would have now. In a deleted list, all elements count.
  std::size_t index_of(const crdt::UnitView& element) const {
    const bool counts_all = has_deleted_parent(element);
    std::size_t index = 0;
    bool is_reached = false;
    crdt::each_struct_in(doc_, element.parent, [&](const crdt::UnitView& unit) {
      is_reached = is_reached || unit.id == element.id;
      if (!is_reached && !unit.key && (counts_all || !unit.deleted)) index += unit.length;
    });
    return index;
  }

  Loss locate(crdt::UnitView unit, Value value) const {
    Path path;
    for (;; unit = *crdt::unit_at(doc_, *unit.parent.holder)) {
      path.emplace_back(unit.key ? std::string(*unit.key) : std::to_string(index_of(unit)));
      if (!unit.parent.holder) break;
    }
    std::ranges::reverse(path);
    return {std::string(unit.parent.root), to_pointer(path), std::move(value)};
  }

  const crdt::Doc& doc_;
  const crdt::IdSet& lost_;
};

/// Returns the values of the `written` structs whose container a checkpoint has dropped.
Value::Array orphaned_values(const crdt::Doc& doc, const std::vector<crdt::Struct>& written,
                             const crdt::IdSet& removed) {
  Value::Array values;
  for (const crdt::Struct& item : written) {
    const std::optional<crdt::UnitView> unit = crdt::unit_at(doc, item.id);
    if (!unit || !unit->is_gc()) continue;
    const auto parts = removed.intersection({item.id.client, item.id.clock, item.length});
    if (!parts.empty() && parts.front().length == item.length) continue;
    for (const Value& value : plain_values(item))
      values.push_back(item.key() ? Value::object({{std::string(*item.key()), value}}) : value);
  }
  return values;
}

}  // namespace

LossFinder::LossFinder(std::string self, std::vector<bus::Part> earlier) : self_(std::move(self)) {
  note_authors(earlier);
  waiting_ = room::merge_remote(doc_, std::move(earlier), nullptr).waiting;
}

void LossFinder::note_authors(const std::vector<bus::Part>& updates) {
  for (const bus::Part& part : updates) {
    if (part.by.empty() || part.by == self_) continue;
    const Result<crdt::UpdateMeta> meta = crdt::parse_update_meta_v1(*part.update);
    if (!meta.ok()) continue;
    for (const auto& [client, end] : meta->to.clocks())
      if (const crdt::Clock from = meta->from.get(client); from < end)
        foreign_.add(client, from, end - from);
  }
}

std::vector<Loss> LossFinder::merge(std::vector<bus::Part> updates) {
  note_authors(updates);
  std::ranges::move(std::exchange(waiting_, {}), std::back_inserter(updates));
  crdt::IdSet::ByClient named;
  std::vector<crdt::Struct> written;
  for (const bus::Part& part : updates) {
    Result<crdt::Update> update = crdt::decode_update_v1(*part.update);
    if (!update.ok()) continue;
    collect_ranges(update->deletes, named);
    if (part.by != self_) continue;
    for (auto& [client, structs] : update->structs)
      std::ranges::move(structs, std::back_inserter(written));
  }
  crdt::IdSet::ByClient deleted;
  const Handle listener = doc_.on_after_transaction(
      [&](crdt::Transaction& transaction) { collect_ranges(transaction.deletes(), deleted); });
  waiting_ = room::merge_remote(doc_, std::move(updates), nullptr).waiting;

  const crdt::IdSet removed = crdt::IdSet::of(std::move(named));
  const crdt::IdSet lost =
      units_except(units_except(crdt::IdSet::of(std::move(deleted)), removed), foreign_);
  std::vector<Loss> losses = LossReader(doc_, lost).read();
  if (Value::Array values = orphaned_values(doc_, written, removed); !values.empty())
    losses.push_back({"", "", Value(std::move(values))});
  return losses;
}

}  // namespace syncline::peer
