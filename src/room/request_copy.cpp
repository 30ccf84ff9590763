#include "room/request_copy.hpp"

#include <algorithm>
#include <map>

#include "access/mask.hpp"
#include "content/tree.hpp"
#include "content/tuning.hpp"
#include "crdt/excerpt.hpp"
#include "encoding/tuning.hpp"
#include "encoding/utf16.hpp"
#include "room/list_excerpt.hpp"

namespace syncline::room {
namespace {

using access::Mask;
using crdt::TypeKind;

std::unique_ptr<crdt::Doc> document_of(const Bytes& state) {
  auto doc = std::make_unique<crdt::Doc>(crdt::DocOptions{.cleanup = false});
  doc->load_own_state(state);
  return doc;
}

/// A pointer into the copy that is being made.
struct Route {
  std::vector<std::string> tokens;
  bool writes = false;
  /// A new container takes the kinds of the values around it. A string does so only in a list.
  bool may_write_container = false;
  bool writes_string = false;

  bool writes_at(std::size_t depth) const { return writes && tokens.size() == depth + 1; }
  bool has_kinds() const { return may_write_container || writes_string; }
};
using Routes = std::vector<Route*>;

/// Returns none for the top, and for an invalid pointer.
std::vector<std::string> tokens_of(std::string_view pointer) try {
  return parse_pointer(pointer);
} catch (const Error&) {
  return {};
}

/// Whether all `routes` name one position of a list by their token `depth`, and keep doing so.
bool share_position(const Routes& routes, std::size_t depth) {
  const std::string& token = routes.front()->tokens[depth];
  return std::ranges::all_of(routes, [&](const Route* route) {
    const bool may_shift = route->writes_at(depth) && token != "-";
    return route->tokens[depth] == token && (!may_shift || route == routes.back());
  });
}

/// Whether `route` may look for models among the elements of `list`, which its token `depth` names.
/// An inner list has its own, unless the `writes` of the edit can empty it.
bool takes_models_from(crdt::SharedType& list, const Route& route, std::size_t depth,
                       std::size_t writes) {
  if (!route.has_kinds() || route.writes_at(depth)) return route.has_kinds();
  for (crdt::SharedType* type = &list; depth + 1 < route.tokens.size(); ++depth) {
    const content::Found found = content::Tree(*type).find({route.tokens[depth]});
    type = found.found() ? found.type() : nullptr;
    if (type == nullptr) break;
    if (type->kind() == TypeKind::kArray) return crdt::Array(*type).size() <= writes;
  }
  return route.may_write_container;
}

/// Whether a copy for `sight` needs an earlier value of a key beside `last`, its last one.
bool needs_earlier_value(const stored::ObjectState& state, const access::Sight& sight,
                         crdt::ID last) {
  const auto until = crdt::has_origin(*state.doc, last) ? std::optional(last) : std::nullopt;
  const auto values = Mask(sight, *state.doc, state.authorship).earlier_values(last, until);
  return values.has_collected && values.last_present;
}

}  // namespace

std::unique_ptr<crdt::Doc> visible_copy(const stored::ObjectState& state,
                                        const access::Sight& sight) {
  Mask mask(sight, *state.doc, state.authorship);
  if (const std::optional<Bytes> small = mask.small_state(Mask::Marked::kNo))
    return document_of(*small);
  return document_of(mask.apply(state.doc->encode_state_as_update_v1(), Mask::Marked::kNo).update);
}

/// Finds the structs of a copy. Its functions return false if only a whole copy does.
class PathCopy::Builder {
 public:
  Builder(const stored::ObjectState& state, const access::Sight* sight, PathCopy& copy)
      : state_(state), doc_(*state.doc), sight_(sight), copy_(copy), excerpt_(doc_) {}

  /// `routes` go on below `map` with their token `depth`.
  bool add_members(const crdt::TypeView& map, const Routes& routes, std::size_t depth) {
    std::map<std::string, Routes> by_key;
    for (Route* const route : routes) {
      by_key[encoding::to_wire_utf8(route->tokens[depth])].push_back(route);
      if (open_lists_ == 0 && route->writes_at(depth) && route->may_write_container)
        copy_.has_all_models_ = false;
    }
    return std::ranges::all_of(by_key, [&](const auto& one) {
      const std::optional<crdt::UnitView> last = crdt::value_at(doc_, map, one.first);
      if (!last) return true;
      const crdt::ID item{last->id.client, last->end() - 1};
      return (sight_ == nullptr || !needs_earlier_value(state_, *sight_, item)) &&
             add_value(item, one.second, depth + 1);
    });
  }

  Bytes encode() const { return excerpt_.encode({}); }
  const std::vector<ListExcerpt>& lists() const { return lists_; }

 private:
  bool add_value(crdt::ID item, const Routes& routes, std::size_t depth) {
    excerpt_.add_alone(item);
    crdt::SharedType* const type = crdt::live_type_at(doc_, item);
    if (type == nullptr) return true;
    const crdt::TypeView view{.holder = item, .kind = type->kind()};
    if (std::ranges::all_of(routes, [&](const Route* one) { return one->tokens.size() > depth; })) {
      if (view.kind == TypeKind::kMap) return add_members(view, routes, depth);
      if (view.kind == TypeKind::kArray) {
        if (open_lists_ > 0 || !share_position(routes, depth))
          return add_elements(*type, routes, depth);
        const std::string& token = routes.front()->tokens[depth];
        const std::size_t size = crdt::Array(*type).size();
        if (token == "-") return add_slot(view, std::nullopt, routes, depth);
        if (const auto index = content::index_of(token, size); index && *index < size)
          return add_slot(view, content::element_id(*type, *index), routes, depth);
      }
    }
    return add_content(item);
  }

  bool add_content(crdt::ID item) {
    if (crdt::live_type_at(doc_, item) != nullptr) excerpt_.add_content(item);
    return true;
  }

  /// Adds as much of `list` as `routes` need to act as they would in all of it.
  bool add_elements(crdt::SharedType& list, const Routes& routes, std::size_t depth) {
    static_assert(content::tuning::kNeighboursMax <= content::tuning::kModelsMax);
    const auto shifts = [depth](const Route* route) {
      return route->writes_at(depth) && route->tokens[depth] != "-";
    };
    const auto shift_max = static_cast<std::size_t>(std::ranges::count_if(routes, shifts));
    const bool is_shifted = std::any_of(routes.begin(), routes.end() - 1, shifts);
    std::vector<ListExcerpt::Window> windows;
    std::map<std::size_t, Routes> by_index;
    for (Route* const route : routes) {
      const auto index = content::index_of(route->tokens[depth], crdt::Array(list).size());
      if (!index) return add_content(list.id());
      const bool needs_models =
          is_shifted ? route->has_kinds() : takes_models_from(list, *route, depth, routes.size());
      windows.push_back({.index = *index,
                         .radius = shift_max + (needs_models ? content::tuning::kModelsMax : 0),
                         .is_whole = is_shifted || needs_models});
      by_index[*index].push_back(route);
    }
    std::optional<ListExcerpt> part = ListExcerpt::of(list, windows);
    if (!part) return add_content(list.id());
    copy_.has_shortened_list_ = true;
    for (const auto& [index, here] : by_index)
      for (Route* const route : here)
        if (route->tokens[depth] != "-")
          route->tokens[depth] = std::to_string(part->index_of(index));
    ++open_lists_;
    for (const ListExcerpt::Unit& unit : part->units()) {
      const auto here = unit.index && !unit.is_whole ? by_index.find(*unit.index) : by_index.end();
      if (here == by_index.end()) {
        excerpt_.add_alone(unit.id);
        if (unit.is_whole) add_content(unit.id);
      } else if (!add_value(unit.id, here->second, depth + 1)) {
        return false;
      }
    }
    --open_lists_;
    lists_.push_back(*std::move(part));
    return true;
  }

  /// Without an `element`, it is the end of the list.
  bool add_slot(const crdt::TypeView& list, std::optional<crdt::ID> element, const Routes& routes,
                std::size_t depth) {
    copy_.has_shortened_list_ = true;
    if (std::ranges::any_of(routes, &Route::has_kinds)) copy_.has_all_models_ = false;
    copy_.slots_.push_back({*list.holder, element, crdt::unit_before(doc_, list, element),
                            element ? crdt::unit_after(doc_, list, element) : std::nullopt});
    if (!element) return true;
    for (Route* const route : routes) route->tokens[depth] = "0";
    return add_value(*element, routes, depth + 1);
  }

  const stored::ObjectState& state_;
  const crdt::Doc& doc_;
  const access::Sight* const sight_;
  PathCopy& copy_;
  crdt::Excerpt excerpt_;
  std::vector<ListExcerpt> lists_;
  /// The running calls of add_elements().
  std::size_t open_lists_ = 0;
};

std::optional<PathCopy> PathCopy::of(const stored::ObjectState& state, const access::Sight* sight,
                                     const bus::Place& place, std::span<const Visit> visits) {
  const crdt::Doc& doc = *state.doc;
  if (place.root != "data" || (!place.kind.empty() && place.kind != "map") ||
      crdt::kind_of_root(doc, place.root) != TypeKind::kMap)
    return std::nullopt;
  std::vector<Route> routes;
  for (const Visit& visit : visits) {
    const Value* const value = visit.value;
    const bool is_scalar = value != nullptr && !value->is_object() && !value->is_array();
    const Route& route = routes.emplace_back(
        Route{.tokens = tokens_of(visit.pointer),
              .writes = visit.writes,
              .may_write_container = visit.writes && !is_scalar,
              .writes_string = visit.writes && is_scalar && value->is_string()});
    if (route.tokens.empty() || route.tokens.size() > encoding::kMaxDepth) return std::nullopt;
  }
  Routes all;
  for (Route& route : routes) all.push_back(&route);
  PathCopy copy;
  Builder builder(state, sight, copy);
  if (!builder.add_members({.root = "data", .kind = TypeKind::kMap}, all, 0)) return std::nullopt;
  Mask::Masked part{builder.encode()};
  if (sight != nullptr)
    part = Mask(*sight, doc, state.authorship).apply(part.update, Mask::Marked::kNo);
  copy.doc_ = document_of(with_list_order(std::move(part.update), builder.lists()));
  if (!copy.doc_->root("data", TypeKind::kMap).ok()) return std::nullopt;
  for (Route& route : routes)
    copy.pointers_.push_back(to_pointer(content::to_path(std::move(route.tokens))));
  copy.is_masked_ = part.differs;
  return copy;
}

void PathCopy::restore_neighbours(crdt::Update& update) const {
  std::map<crdt::ID, const Slot*> by_list;
  std::map<crdt::ID, const Slot*> by_element;
  for (const Slot& slot : slots_) {
    by_list.emplace(slot.list, &slot);
    if (slot.element) by_element.emplace(*slot.element, &slot);
  }
  const auto find = [](const auto& slots, const crdt::OptionalId& id) -> const Slot* {
    const auto found = id ? slots.find(*id) : slots.end();
    return found != slots.end() ? found->second : nullptr;
  };
  for (auto& [client, structs] : update.structs) {
    for (crdt::Struct& one : structs) {
      const Slot* slot = find(by_list, one.holder);
      if (slot == nullptr) slot = find(by_element, one.origin);
      if (slot == nullptr) slot = find(by_element, one.right_origin);
      if (slot == nullptr) continue;
      by_element.emplace(one.id, slot);
      by_element.emplace(crdt::ID{client, one.id.clock + one.length - 1}, slot);
      if (!one.origin) one.origin = slot->left;
      if (!one.right_origin) one.right_origin = slot->right;
      if (one.origin || one.right_origin) one.holder.reset();
    }
  }
}

}  // namespace syncline::room
