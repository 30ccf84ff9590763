#include "object/invalid_members.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "crdt/inspect.hpp"
#include "object/live_object.hpp"

namespace syncline::object {
namespace {

/// A tree as it would be with some members set. It knows only their values, and the shapes of the
/// containers around them.
class WrittenMembers final : public schema::Source {
 public:
  explicit WrittenMembers(crdt::SharedType& root) : root_(root), doc_(root.doc()) {}

  /// Returns false unless `item` would certainly become a member's value, and replace no container.
  bool add(const crdt::Struct& item) {
    if (item.right_origin || item.id.clock < crdt::clock_of(doc_, item.id.client)) return false;
    const auto origin = item.origin ? crdt::unit_at(doc_, *item.origin) : std::nullopt;
    const std::optional<std::string_view> key = origin ? origin->key : item.key();
    if (!key) return false;
    const crdt::TypeView parent =
        origin ? origin->parent
               : crdt::TypeView{.root = item.root().value_or(""), .holder = item.holder};
    if (!parent.holder && parent.root != kDataRoot) return false;
    crdt::SharedType* const map = parent.holder ? crdt::live_type_at(doc_, *parent.holder) : &root_;
    if (map == nullptr) return false;
    const std::optional<crdt::UnitView> last = crdt::value_at(doc_, parent, *key);
    // A concurrent value may win.
    if (last && item.origin != crdt::ID{last->id.client, last->end() - 1}) return false;
    Path path = map->path();
    path.emplace_back(std::string(*key));
    if (!add_containers(map, path)) return false;
    if (!last || last->deleted) {
      ++containers_.at(Path(path.begin(), path.end() - 1)).size;
    } else {
      if (last->kind != crdt::StructKind::kAny) return false;
      replaced_.insert(last->id);
    }
    touched_.at(path).all = true;
    return values_.emplace(std::move(path), item.content().values.front()).second;
  }

  /// Whether `deletes` removes nothing but the replaced values.
  bool covers(const crdt::DeleteSet& deletes) const {
    return crdt::all_parts(doc_, deletes, [this](const crdt::UnitView* unit, const crdt::IdRange&) {
      return unit != nullptr && (unit->deleted || replaced_.contains(unit->id));
    });
  }

  std::optional<schema::Violation> check(const schema::Schema& schema) const {
    std::optional<schema::Violation> found = schema.check(touched_, *this);
    if (!found || needs_more_ || containers_.contains(found->path)) return std::nullopt;
    return found;
  }

  std::optional<Shape> shape(const Path& path) const override {
    if (const auto found = containers_.find(path); found != containers_.end()) return found->second;
    // A written value is checked whole, so only its existence counts.
    if (!values_.contains(path)) needs_more_ = true;
    return Shape{};
  }

  Value value(const Path& path) const override {
    if (const auto found = values_.find(path); found != values_.end()) return found->second;
    needs_more_ = true;
    return {};
  }

 private:
  /// Notes `type`, which holds `path`, and its ancestors. Returns whether the tree shows them.
  bool add_containers(crdt::SharedType* type, Path path) {
    for (; type != nullptr && !path.empty(); type = type->parent()) {
      const bool is_map = std::holds_alternative<std::string>(path.back());
      if (type->kind() != (is_map ? crdt::TypeKind::kMap : crdt::TypeKind::kArray)) return false;
      path.pop_back();
      if (!containers_.contains(path))
        containers_[path] = is_map ? Shape{Kind::kObject, crdt::Map(*type).size()}
                                   : Shape{Kind::kArray, crdt::Array(*type).size()};
      if (type == &root_) return true;
    }
    return false;
  }

  crdt::SharedType& root_;
  const crdt::Doc& doc_;
  schema::Touched touched_;
  std::map<Path, Value> values_;
  std::map<Path, Shape> containers_;
  std::set<crdt::ID> replaced_;
  /// The check has asked for something else, so its result means nothing.
  mutable bool needs_more_ = false;
};

/// Whether `update` has structs, and each writes one plain value to a member of a map.
bool writes_plain_members(const crdt::Update& update) {
  return !update.structs.empty() && std::ranges::all_of(update.structs, [](const auto& of) {
    return std::ranges::all_of(of.second, [](const crdt::Struct& one) {
      return one.has_key && one.kind == crdt::StructKind::kAny && one.length == 1;
    });
  });
}

}  // namespace

std::optional<schema::Violation> find_invalid_member(const schema::Schema& schema,
                                                     const crdt::Update& update, crdt::Doc& doc) {
  if (!writes_plain_members(update)) return std::nullopt;
  const Result<crdt::SharedType*> root = doc.root(kDataRoot, crdt::TypeKind::kMap);
  if (!root.ok()) return std::nullopt;
  WrittenMembers members(**root);
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs)
      if (!members.add(one)) return std::nullopt;
  return members.covers(update.deletes) ? members.check(schema) : std::nullopt;
}

}  // namespace syncline::object
