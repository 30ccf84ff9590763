#include "object/anchor.hpp"

#include <algorithm>
#include <map>
#include <ranges>

#include "content/record_match.hpp"
#include "content/rich_values.hpp"
#include "content/tree.hpp"
#include "crdt/inspect.hpp"
#include "crdt/relative_position.hpp"
#include "object/roots.hpp"

namespace syncline::object {
namespace {

using crdt::ID;
using crdt::SharedType;
using crdt::TypeKind;

bool has_elements(const SharedType& type) {
  return type.kind() == TypeKind::kArray || content::has_xml_children(type.kind());
}

/// Returns the shared type that is the value of a member, or null.
SharedType* member_type(SharedType* map, const Step& step) {
  const auto* const key = std::get_if<std::string>(&step);
  if (map == nullptr || map->kind() != TypeKind::kMap || key == nullptr) return nullptr;
  return crdt::Map(*map).type_at(*key);
}

bool is_record(const SharedType* type) { return type != nullptr && type->kind() == TypeKind::kMap; }

/// Whether the document has a unit with its position, as opposed to none or a placeholder.
bool knows_unit(const crdt::Doc& doc, ID id) {
  const std::optional<crdt::UnitView> unit = crdt::unit_at(doc, id);
  return unit && !unit->is_gc();
}

/// Returns the path of a live element or member, if it is in the root `root`.
std::optional<Path> path_of_unit(crdt::Doc& doc, ID id, const std::string& root) {
  Path path;
  for (;;) {
    const std::optional<crdt::UnitView> unit = crdt::unit_at(doc, id);
    if (!unit || unit->is_gc() || unit->deleted) return std::nullopt;
    path.push_back(unit->key ? Step(std::string(*unit->key))
                             : Step(crdt::position_of_unit(doc, id)->index));
    if (!unit->parent.holder) {
      std::ranges::reverse(path);
      return unit->parent.root == root ? std::optional(std::move(path)) : std::nullopt;
    }
    id = *unit->parent.holder;
  }
}

/// Returns a record's key members.
Value key_members_of(SharedType& record) {
  Value::Object members;
  for (const std::string_view name : content::kKeyMembers)
    if (const std::optional<crdt::Element> member = crdt::Map(record).get(name))
      members.emplace_back(name, to_json(*member));
  return members;
}

/// The elements of a list that `other` does not know.
struct Strangers {
  Strangers(SharedType& list, const crdt::Doc& other) {
    const std::vector<ID> all = content::element_ids(list);
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (knows_unit(other, all[i])) continue;
      ids.push_back(all[i]);
      values.push_back(to_json(crdt::Array(list).get(i)));
    }
  }
  std::vector<ID> ids;
  std::vector<Value> values;
};

}  // namespace

/// Finds what stands in one document for the elements and records of another.
class Anchor::Succession {
 public:
  Succession(crdt::Doc& old_doc, crdt::Doc& new_doc, IdTranslation translate)
      : from(old_doc), to(new_doc), translate_(std::move(translate)) {}

  /// `before` and `after` are the old and the new holder of `id`, at `step`.
  std::optional<ID> successor(ID id, SharedType& before, SharedType& after, const Step& step) {
    if (translate_) return translate_(id);
    if (knows_unit(to, id)) return id;
    if (std::holds_alternative<std::string>(step)) {
      SharedType* const record = member_type(&after, step);
      const bool is_same =
          is_record(record) && !content::has_other_key(key_members_of(*member_type(&before, step)),
                                                       key_members_of(*record));
      return is_same ? std::optional(record->id()) : std::nullopt;
    }
    if (!has_elements(after)) return std::nullopt;
    const auto [list, is_first] = matches_.try_emplace(&before);
    if (is_first) list->second = match(before, after);
    const auto found = list->second.find(id);
    return found != list->second.end() ? std::optional(found->second) : std::nullopt;
  }

  crdt::Doc& from;
  crdt::Doc& to;

 private:
  std::map<ID, ID> match(SharedType& before, SharedType& after) const {
    const Strangers old(before, to);
    const Strangers fresh(after, from);
    const std::vector<content::Pairing> pairings =
        content::match_records(content::listed(old.values), content::listed(fresh.values));
    std::map<ID, ID> matches;
    for (std::size_t i = 0; i < pairings.size(); ++i) {
      if (!pairings[i].is_same()) continue;
      const Value& was = old.values[pairings[i].from];
      // An assignment also accepts a similar record, but here that could be another user's.
      if (was == fresh.values[i] || content::has_same_key(was, fresh.values[i]))
        matches.emplace(old.ids[pairings[i].from], fresh.ids[i]);
    }
    return matches;
  }

  const IdTranslation translate_;
  std::map<const SharedType*, std::map<ID, ID>> matches_;
};

void Anchor::bind(crdt::Doc& doc) {
  links_.assign(path_.size(), {});
  SharedType* type = &open_root(doc, root_);
  for (std::size_t i = 0; i < path_.size() && type != nullptr; ++i) {
    if (!has_elements(*type)) {
      type = member_type(type, path_[i]);
      if (is_record(type)) links_[i] = {type->id(), crdt::origins_at(doc, type->id()).origin};
      continue;
    }
    const std::size_t size = crdt::Array(*type).size();
    const std::optional<std::size_t> index = content::index_of(path_[i], size);
    if (!index || *index >= size) return;
    path_[i] = *index;
    links_[i].id = content::element_id(*type, *index);
    SharedType& list = *type;
    type = crdt::live_type_at(doc, *links_[i].id);
    links_[i].is_string = type == nullptr && to_json(crdt::Array(list).get(*index)).is_string();
  }
}

bool Anchor::advance(SharedType*& type, Step& step, Link& link) {
  if (type == nullptr) return !link.id;
  crdt::Doc& doc = type->doc();
  if (!link.id || std::holds_alternative<std::string>(step)) {
    type = member_type(type, step);
    if (!link.id || (type != nullptr && type->id() == link.id)) return true;
    // Among peers, the winner of two concurrent creations takes the place of the other.
    if (!is_record(type) || crdt::origins_at(doc, type->id()).origin != link.origin) return false;
    link.id = type->id();
    return true;
  }
  const std::optional<crdt::AbsolutePosition> found = crdt::position_of_unit(doc, *link.id);
  if (!found || found->type != type || found->index >= crdt::Array(*type).size()) return false;
  const ID there = content::element_id(*type, found->index);
  type = crdt::live_type_at(doc, there);
  if (there != link.id) {
    // A string that another client has made a text.
    if (type == nullptr || type->kind() != TypeKind::kText || !link.is_string ||
        crdt::origins_at(doc, there).origin != link.id)
      return false;
    link = {.id = there};
  }
  step = found->index;
  return true;
}

bool Anchor::find(crdt::Doc& doc) {
  if (state_ != State::kBound) return false;
  SharedType* type = &open_root(doc, root_);
  for (std::size_t i = 0; i < path_.size(); ++i)
    if (!advance(type, path_[i], links_[i])) return false;
  return true;
}

std::optional<Path> Anchor::follow(crdt::Doc& doc, const Path& path) {
  if (!find(doc)) return std::nullopt;
  Path now;
  now.reserve(path_.size() + path.size() - covered_);
  now.insert(now.end(), path_.begin(), path_.end());
  now.insert(now.end(), path.begin() + static_cast<std::ptrdiff_t>(covered_), path.end());
  return now;
}

/// REQUIRES: find() has succeeded in the old document.
bool Anchor::carry_over(Succession& succession) {
  Path path = path_;
  SharedType* before = &open_root(succession.from, root_);
  SharedType* after = &open_root(succession.to, root_);
  for (std::size_t i = 0; i < path.size(); ++i) {
    Link link = links_[i];
    if (link.id && after != nullptr) {
      link.id = succession.successor(*link.id, *before, *after, path[i]);
      if (!link.id) return false;
    }
    if (!advance(after, path[i], link)) return false;
    advance(before, path_[i], links_[i]);
  }
  path_ = std::move(path);
  bind(succession.to);
  return true;
}

std::shared_ptr<Anchor> Anchors::make(crdt::Doc& doc, const std::string& root, const Path& path) {
  Anchor made;
  made.root_ = root;
  made.path_ = path;
  made.bind(doc);
  while (!made.links_.empty() && !made.links_.back().id) made.links_.pop_back();
  if (made.links_.empty()) return nullptr;
  made.covered_ = made.links_.size();
  made.path_.resize(made.covered_);
  if (all_.size() >= sweep_at_) {
    std::erase_if(all_, [](const auto& anchor) { return anchor.expired(); });
    sweep_at_ = 2 * all_.size() + 16;
  }
  auto anchor = std::make_shared<Anchor>(std::move(made));
  all_.push_back(anchor);
  return anchor;
}

void Anchors::follow_write(crdt::Doc& doc, const std::shared_ptr<Anchor>& anchor) {
  // find() would follow a string to its text, which a rollback could not take back.
  if (!anchor->links_.back().is_string && anchor->find(doc)) return;
  rebound_.emplace_back(anchor, *anchor);
  anchor->bind(doc);
}

void Anchors::follow_moves(crdt::Doc& doc, std::span<const crdt::Move> units) {
  std::map<ID, ID> copies;
  for (const auto [from, to] : units) copies.emplace(from, to);
  for (const auto& weak : all_) {
    const auto anchor = weak.lock();
    if (!anchor || anchor->state_ != Anchor::State::kBound || !anchor->links_.back().id) continue;
    const auto copy = copies.find(*anchor->links_.back().id);
    std::optional<Path> path =
        copy != copies.end() ? path_of_unit(doc, copy->second, anchor->root_) : std::nullopt;
    if (!path) continue;
    rebound_.emplace_back(anchor, *anchor);
    anchor->path_ = *std::move(path);
    anchor->bind(doc);
  }
}

void Anchors::roll_back(crdt::Doc& doc) {
  for (auto& [anchor, before] : rebound_ | std::views::reverse) *anchor = std::move(before);
  commit();
  // Later writes will use the IDs of that transaction again.
  for (const auto& weak : all_)
    if (const auto anchor = weak.lock(); anchor && anchor->state_ == Anchor::State::kBound)
      if (!anchor->find(doc)) anchor->state_ = Anchor::State::kRemoved;
}

void Anchors::carry_over(crdt::Doc& from, crdt::Doc& to, const IdTranslation& translate) {
  Anchor::Succession succession(from, to, translate);
  for (const auto& weak : all_) {
    const auto anchor = weak.lock();
    if (!anchor) continue;
    if (!anchor->find(from)) {
      anchor->state_ = Anchor::State::kRemoved;
    } else if (!anchor->carry_over(succession)) {
      anchor->state_ = Anchor::State::kUnsettled;
    }
  }
}

void Anchors::settle(crdt::Doc& from, crdt::Doc& to) {
  Anchor::Succession succession(from, to, {});
  for (const auto& weak : all_)
    if (const auto anchor = weak.lock(); anchor && anchor->state_ == Anchor::State::kUnsettled)
      anchor->state_ =
          anchor->carry_over(succession) ? Anchor::State::kBound : Anchor::State::kRemoved;
}

}  // namespace syncline::object
