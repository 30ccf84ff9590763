#include "edits.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/log.hpp"
#include "content/list_plan.hpp"
#include "content/strict_lists.hpp"
#include "convert.hpp"
#include "crdt/relative_position.hpp"

namespace syncline::python {
namespace {

using crdt::TypeKind;
using ElementIds = std::vector<std::optional<crdt::ID>>;

/// A value to write, and the views that Python has in it.
struct Incoming {
  static Incoming of(nb::handle object, Value spare = {}) {
    Incoming incoming;
    incoming.value = from_python(object, &incoming.views, &incoming.sources, std::move(spare));
    return incoming;
  }
  /// Returns the view that is the whole value, or null.
  const Place* whole() const {
    return !views.empty() && views.front().path.empty() ? views.front().place.get() : nullptr;
  }
  /// Splits a list or dict into its parts.
  std::vector<Incoming> parts() && {
    std::vector<Incoming> split;
    auto view = views.begin();
    auto source = std::ranges::find_if(sources, [](const auto& one) { return !one.path.empty(); });
    const auto add = [&](const Step& step, Value& part) {
      split.push_back({std::move(part), {}, {}});
      for (; view != views.end() && view->path.front() == step; ++view)
        split.back().views.push_back({{view->path.begin() + 1, view->path.end()}, view->place});
      for (; source != sources.end() && source->path.front() == step; ++source)
        split.back().sources.push_back(
            {{source->path.begin() + 1, source->path.end()}, source->source});
    };
    if (value.is_array()) {
      for (Value& item : value.items()) add(split.size(), item);
    } else {
      for (auto& [name, member] : value.members()) add(name, member);
    }
    return split;
  }

  Value value;
  /// In the order of the value's parts.
  std::vector<Occurrence> views;
  std::vector<content::SourceAt> sources;
};

Path joined(Path path, const Path& rest) {
  path.insert(path.end(), rest.begin(), rest.end());
  return path;
}

/// What a write does to views. It is planned before the write, and applied once that has succeeded.
class Rehoming {
 public:
  /// `incoming` has the views in the new value, by their paths from the written container.
  explicit Rehoming(std::span<const Occurrence> incoming = {}) {
    for (const Occurrence& view : incoming) destinations_.emplace(view.place.get(), view.path);
  }

  /// Notes that the container of `place` leaves its position.
  void displace(const std::shared_ptr<Place>& place) {
    if (const auto moves = destinations_.find(place.get()); moves != destinations_.end())
      return move({place, nullptr, moves->second});
    leaving_.push_back({place, std::make_shared<const Value>(place->value()), place->source()});
    for (const auto& [step, child] : place->children()) displace(child);
  }

  void apply(Place& container) {
    for (auto& [place, content, source] : leaving_)
      place->detach(std::move(content), std::move(source));
    for (const Move& moved : moving_) moved.place->detach(nullptr);
    for (const Move& moved : moving_) {
      std::shared_ptr<Place> at = moved.from ? moved.from : container.shared_from_this();
      if (!at->is_attached()) continue;
      for (const Step& step : moved.path)
        if (at) at = at->child(step, &step == &moved.path.back() ? moved.place : nullptr);
    }
  }

 private:
  struct Leaving {
    std::shared_ptr<Place> place;
    std::shared_ptr<const Value> content;
    content::SharedSource source;
  };
  struct Move {
    std::shared_ptr<Place> place;
    /// Where `path` starts; null for the written container.
    std::shared_ptr<Place> from;
    Path path;
  };

  void move(Move moved) {
    moving_.push_back(moved);
    for (const auto& [step, child] : moved.place->children()) move({child, moved.place, {step}});
  }

  std::map<const Place*, Path> destinations_;
  std::vector<Leaving> leaving_;
  /// Parents come first.
  std::vector<Move> moving_;
};

/// Returns the index of each element of `list` that has a view.
std::map<const Place*, std::size_t> indexes_in(Place& list) {
  std::map<const Place*, std::size_t> indexes;
  for (const auto& [step, child] : list.children())
    indexes.emplace(child.get(), std::get<std::size_t>(step));
  return indexes;
}

/// For a list that is assigned over `list`, returns the IDs of the elements that it has views of.
/// The result is empty if there are none.
ElementIds ids_of_views(Place& list, const Incoming& incoming) {
  ElementIds ids;
  if (incoming.views.empty() || !list.is_list() || !incoming.value.is_array()) return ids;
  const std::map<const Place*, std::size_t> indexes = indexes_in(list);
  crdt::SharedType* const stored = list.look().type;
  for (const auto& [path, place] : incoming.views) {
    const auto found = indexes.find(place.get());
    if (stored == nullptr || path.size() != 1 || found == indexes.end()) continue;
    ids.resize(incoming.value.items().size());
    ids[std::get<std::size_t>(path.front())] = content::element_id(*stored, found->second);
  }
  return ids;
}

TypeKind kind_of(const Place& container) {
  return container.is_list() ? TypeKind::kArray : TypeKind::kMap;
}

/// Calls `edit(tree, path)` for the container itself.
template <typename Edit>
void write(Place& container, const Edit& edit) {
  object::write_at(container.target(), kind_of(container), edit);
  container.note_write();
}

/// Calls `edit(tree, path)` for a member or element.
template <typename Edit>
void write(Place& container, const Step& step, const Edit& edit) {
  container.target();
  container.below(
      step, [&](const detail::Target& part) { object::write_at(part, kind_of(container), edit); });
  container.note_write();
}

/// Whether the engine would take a view of another record for an edited copy of this element.
bool would_confuse_records(Place& list, const Step& step, const Incoming& incoming) {
  if (!list.is_list() || incoming.whole() == nullptr) return false;
  crdt::SharedType* const stored = list.look().type;
  return stored != nullptr && list.copy(step) != incoming.value &&
         content::continues_element(crdt::Array(*stored), std::get<std::size_t>(step),
                                    incoming.value, detail::Shape::value());
}

void assign(Place& container, const Step& step, Incoming& incoming, bool is_whole) {
  object::LiveObject& live = container.document()->live();
  const Value& value = incoming.value;
  const std::shared_ptr<Place> old = container.find_child(step);
  if (!old && !is_whole && !value.is_object() && !value.is_array()) {
    return write(container, step, [&](content::Tree& tree, const Path& at) -> Result<void> {
      SYNCLINE_TRY(live.check_size(tree, at, value));
      return tree.set(at, value);
    });
  }
  // `board["steps"] += [step]` assigns the list back to its key.
  if (old && old.get() == incoming.whole() && !is_whole) return;
  if (!is_whole) container.document()->swaps.check(container, step, value, incoming.views);

  const ElementIds ids = old && !is_whole ? ids_of_views(*old, incoming) : ElementIds();
  content::AssignOptions options{
      .is_same_record = !ids.empty(), .element_ids = ids, .sources = incoming.sources};
  if (is_whole || would_confuse_records(container, step, incoming))
    options.grain = content::Grain::kReplace;
  for (Occurrence& view : incoming.views) view.path.insert(view.path.begin(), step);
  Rehoming rehoming(incoming.views);
  if (old) rehoming.displace(old);
  write(container, step, [&](content::Tree& tree, const Path& at) {
    std::optional<content::MoveLog::Replacing> replacing;
    if (is_whole) replacing.emplace(live.move_log(), live.doc());
    return live.assign(tree, {}, at, value, options, nullptr);
  });
  rehoming.apply(container);
}

void rearrange(Place& list, std::span<const std::ptrdiff_t> sources, std::vector<Incoming> values) {
  list.target();
  Value::Array old = list.value().items();
  const auto held = list.children();
  std::vector<std::shared_ptr<Place>> views(old.size());
  for (const auto& [step, child] : held) views[std::get<std::size_t>(step)] = child;
  const std::map<const Place*, std::size_t> indexes = indexes_in(list);
  crdt::SharedType* const stored = list.look().type;
  const std::vector<crdt::ID> old_ids =
      stored != nullptr ? content::element_ids(*stored) : std::vector<crdt::ID>();

  Value wanted = Value::Array(sources.size());
  ElementIds ids(sources.size());
  std::vector<Occurrence> kept;
  std::vector<content::SourceAt> copied;
  std::vector<bool> is_used(old.size());
  const auto keep = [&](std::size_t from, std::size_t to) {
    is_used[from] = true;
    if (stored != nullptr) ids[to] = old_ids[from];
    if (views[from]) kept.push_back({{to}, views[from]});
  };
  // The elements that stay come first, so that another view of one of them counts as a copy.
  for (std::size_t to = 0; to < sources.size(); ++to) {
    if (sources[to] == kNextValue) continue;
    const auto from = static_cast<std::size_t>(sources[to]);
    if (from >= old.size() || is_used[from]) throw nb::index_error("list index out of range");
    keep(from, to);
    wanted.items()[to] = std::move(old[from]);
  }
  auto next = values.begin();
  for (std::size_t to = 0; to < sources.size(); ++to) {
    if (sources[to] != kNextValue) continue;
    if (next == values.end()) throw nb::index_error("list index out of range");
    const auto from = indexes.find(next->whole());
    if (from != indexes.end() && !is_used[from->second]) keep(from->second, to);
    for (const Occurrence& view : next->views)
      kept.push_back({joined({to}, view.path), view.place});
    for (const auto& [path, source] : next->sources) copied.push_back({joined({to}, path), source});
    wanted.items()[to] = std::move(next++->value);
  }
  // Without an element that stays, a short list of numbers is one value, like a position.
  if (std::ranges::count(ids, std::optional<crdt::ID>()) == std::ssize(ids)) ids.clear();

  Rehoming rehoming(kept);
  for (const auto& [step, child] : held) rehoming.displace(child);
  const content::AssignOptions options{.shape = &detail::Shape::container(),
                                       .is_same_record = true,
                                       .element_ids = ids,
                                       .sources = copied};
  write(list, [&](content::Tree& tree, const Path& at) {
    return list.document()->live().assign(tree, {}, at, wanted, options, nullptr);
  });
  rehoming.apply(list);
}

/// Whether a splice shifts views that go by their index, as those in a plain Yjs value do.
bool shifts_views(Place& list) { return list.has_children() && list.look().type == nullptr; }

/// Returns the sources that replace `count` elements from `index` on by `added` values.
std::vector<std::ptrdiff_t> splice_sources(Place& list, std::size_t index, std::size_t count,
                                           std::size_t added) {
  std::vector<std::ptrdiff_t> sources(list.size());
  std::iota(sources.begin(), sources.end(), 0);
  const auto first = sources.begin() + static_cast<std::ptrdiff_t>(index);
  sources.insert(sources.erase(first, first + static_cast<std::ptrdiff_t>(count)), added,
                 kNextValue);
  return sources;
}

/// Returns what reject_if_moved() needs to know about a removal that is about to be made.
std::optional<Document::Removal> describe_removal(Place& list, std::size_t index,
                                                  std::size_t count) {
  const Document& document = *list.document();
  object::LiveObject& live = document.live();
  if (live.events() == nullptr || !live.events()->has_strict_lists() || live.in_transaction())
    return std::nullopt;
  const std::uint64_t edit = live.move_log().edit();
  crdt::SharedType* const stored = list.look().type;
  // An error would lose the other elements that the program has taken out.
  if (count != 1 || stored == nullptr ||
      (document.last_removal && document.last_removal->edit == edit))
    return Document::Removal{edit + 1, nullptr, {}};
  return Document::Removal{edit + 1, list.target().root, content::element_id(*stored, index)};
}

/// Whether rules or a schema may reject a write, here or at the hub.
bool may_reject_writes(const object::LiveObject& live) {
  return live.events() == nullptr || !live.schema().is_null() || live.events()->may_deny_edits();
}

/// Rejects `b.append(a.pop())` outside a transaction. The removal was sent, so it puts `item` back.
/// If that might fail and lose the record, it only logs the error.
void reject_if_moved(Place& list, std::size_t to, const Incoming& item) {
  const Document& document = *list.document();
  object::LiveObject& live = document.live();
  const std::optional<Document::Removal> removal = document.last_removal;
  if (!removal || removal->root == nullptr || removal->edit != live.move_log().edit() ||
      live.in_transaction())
    return;
  const bool is_removed = std::ranges::any_of(item.sources, [&](const content::SourceAt& one) {
    return one.path.empty() && one.source && one.source->log == &live.move_log() &&
           one.source->element == removal->element;
  });
  crdt::RelativePosition position;
  position.item = removal->element;
  const auto place = is_removed ? position.resolve(live.doc()) : std::nullopt;
  if (!place || place->type->deleted()) return;
  if (place->type == list.look().type && place->index == to) return;
  const Path path = place->type->path();
  if (may_reject_writes(live))
    return log::error("object", content::reordering_error(to_pointer(path)).what());
  live.write(*removal->root, TypeKind::kArray, [&, index = place->index](content::Tree& tree) {
    return tree.insert(path, index, item.value, item.sources);
  });
  throw content::reordering_error(to_pointer(path));
}

}  // namespace

void assign(Place& container, const Step& step, nb::handle value, bool is_whole) {
  const std::shared_ptr<Document> document = container.document();
  Incoming incoming = Incoming::of(value, document->spare.take_for(value));
  // The conversion may have run Python code.
  if (container.is_list() && std::get<std::size_t>(step) >= container.size())
    throw nb::index_error("list assignment index out of range");
  assign(container, step, incoming, is_whole);
  document->spare.keep(std::move(incoming.value));
}

void update(Place& dict, nb::handle members) {
  Incoming incoming = Incoming::of(members);
  std::vector<Step> keys;
  for (const Value::Member& member : incoming.value.members()) keys.emplace_back(member.first);
  std::vector<Incoming> parts = std::move(incoming).parts();
  dict.target();
  dict.document()->batch([&] {
    for (std::size_t i = 0; i < keys.size(); ++i) assign(dict, keys[i], parts[i], false);
  });
}

void remove(Place& dict, std::span<const std::string> keys) {
  dict.target();
  dict.document()->batch([&] {
    for (const Step key : keys) {
      Rehoming rehoming;
      if (const std::shared_ptr<Place> old = dict.find_child(key)) rehoming.displace(old);
      write(dict, key, [](content::Tree& tree, const Path& at) { return tree.remove(at); });
      rehoming.apply(dict);
    }
  });
}

void insert(Place& list, std::size_t index, nb::handle values) {
  std::vector<Incoming> items = Incoming::of(values).parts();
  list.target();
  index = std::min(index, list.size());
  if (items.size() == 1) reject_if_moved(list, index, items.front());
  if (shifts_views(list)) {
    const std::vector<std::ptrdiff_t> sources = splice_sources(list, index, 0, items.size());
    return rearrange(list, sources, std::move(items));
  }
  const auto insert_all = [&] {
    for (const Incoming& item : items) {
      write(list, [&](content::Tree& tree, const Path& at) -> Result<void> {
        SYNCLINE_TRY(list.document()->live().check_size(tree, at, item.value));
        return tree.insert(at, index++, item.value, item.sources);
      });
    }
  };
  items.size() > 1 ? list.document()->batch(insert_all) : insert_all();
}

void erase(Place& list, std::size_t index, std::size_t count) {
  list.target();
  if (shifts_views(list))
    return rearrange(list, splice_sources(list, index, count, 0), std::vector<Incoming>());
  Rehoming rehoming;
  for (std::size_t i = index; i < index + count && list.has_children(); ++i)
    if (const std::shared_ptr<Place> old = list.find_child(i)) rehoming.displace(old);
  const std::optional<Document::Removal> removal = describe_removal(list, index, count);
  write(list, [&](content::Tree& tree, const Path& at) { return tree.erase(at, index, count); });
  list.document()->last_removal = removal;
  rehoming.apply(list);
}

void rearrange(Place& list, std::span<const std::ptrdiff_t> sources, nb::handle values) {
  rearrange(list, sources, Incoming::of(values).parts());
}

}  // namespace syncline::python
