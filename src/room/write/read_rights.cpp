#include "room/write/read_rights.hpp"

#include <limits>

#include "content/tree.hpp"
#include "crdt/inspect.hpp"

namespace syncline::room {
namespace {

using crdt::TypeKind;

constexpr crdt::ID kNoUnit{0, std::numeric_limits<crdt::Clock>::max()};

/// A value on the way down a path.
struct Visited {
  /// Nullopt if there is none.
  std::optional<crdt::Element> element;
  /// The item that holds it, or the plain value around it.
  crdt::ID item = kNoUnit;

  const Value* plain() const { return element ? std::get_if<Value>(&*element) : nullptr; }
  bool is(TypeKind kind) const { return element && content::is_type(*element, kind); }
  bool is_list() const { return is(TypeKind::kArray) || (plain() && plain()->is_array()); }
  bool is_map() const { return is(TypeKind::kMap) || (plain() && plain()->is_object()); }

  Visited below(const std::string& token) const {
    if (const Value* const value = plain()) {
      const Value* part = value->is_object() ? value->find(token) : nullptr;
      if (value->is_array())
        if (const auto index = content::index_of(token, value->items().size());
            index && *index < value->items().size())
          part = &value->items()[*index];
      return {part != nullptr ? std::optional<crdt::Element>(*part) : std::nullopt, item};
    }
    if (!is_list() && !is_map()) return {};
    crdt::SharedType& type = *content::type_in(*element);
    content::Found found = content::Tree(type).find({token});
    if (!found.found()) return {};
    const Step& step = found.path.front();
    return {std::move(found.element), is_list()
                                          ? content::element_id(type, std::get<std::size_t>(step))
                                          : *crdt::Map(type).entry_id(std::get<std::string>(step))};
  }
};

}  // namespace

std::optional<std::string_view> ReadRights::author_of(crdt::ID unit) const {
  if (unit.clock >= crdt::clock_of(*state_.doc, unit.client)) return identity_;
  return state_.authorship.author_of(unit);
}

Result<void> ReadRights::check(crdt::SharedType& root, const Path& path, Extent extent,
                               const std::string& pointer) const {
  using access::Shown;
  access::Sight::Way way = sight_.way_into(root_, *this);
  Visited at{&root};
  for (const Step& step : path) {
    const auto& token = std::get<std::string>(step);
    const bool is_element = at.is_list();
    at = at.below(token);
    way = sight_.below(
        way, {.key = is_element ? "*" : token, .element = is_element, .item = at.item}, *this);
  }
  const bool is_container = at.is_list() || at.is_map();
  if (!is_container) way.end_here();
  if (way.shown() >= (extent == Extent::kAll && is_container ? Shown::kAll : Shown::kPassage))
    return {};
  return Error(Code::kDenied, "denied",
               std::string(identity_) + " may not read " +
                   (way.shown() == Shown::kNone ? "" : "all of ") +
                   (pointer.empty() ? "the top" : pointer) + " of " + state_.head.url);
}

}  // namespace syncline::room
