// OrderedList: a convention over a live map.
#include "syncline/ordered_list.hpp"

#include <algorithm>
#include <exception>
#include <utility>

#include "crdt/inspect.hpp"
#include "object/located.hpp"
#include "object/positions.hpp"

namespace syncline {
namespace {

/// Returns nullopt for what is no element. One that has lost its position gets the lowest, "".
std::optional<std::string> position_in(const crdt::Element& entry) {
  const auto member = [&](const char* name) -> std::optional<crdt::Element> {
    if (content::is_type(entry, crdt::TypeKind::kMap))
      return crdt::Map(*content::type_in(entry)).get(name);
    const auto* const plain = std::get_if<Value>(&entry);
    const Value* const found = plain != nullptr ? plain->find(name) : nullptr;
    return found != nullptr ? std::optional<crdt::Element>(*found) : std::nullopt;
  };
  std::optional<crdt::Element> stored = member("position");
  Value* const position = stored ? std::get_if<Value>(&*stored) : nullptr;
  if (position != nullptr && position->is_string() && object::is_position(position->string()))
    return std::move(*position).string();
  return member("value") ? std::optional<std::string>("") : std::nullopt;
}

/// Borrows the order of a list from its object, and holds the object's lock. A write must be inside
/// a transaction, so that no observer runs before the order matches the list again.
class BorrowedOrder {
 public:
  explicit BorrowedOrder(const detail::Target& list) : list_(list), at_(list) {
    list.object->read(*list.root, [&](const content::Tree& tree) {
      const content::Found found = tree.find(at_.path());
      const auto* plain = std::get_if<Value>(&found.element);
      if (!found.found() || found.type(crdt::TypeKind::kUntyped) != nullptr ||
          (plain != nullptr && plain->is_null()))
        return;
      if (found.type(crdt::TypeKind::kMap) == nullptr)
        throw content::wrong_kind(found.path, found.element, "an ordered list");
      path_ = found.path;
      order_ = list.object->orders().take(*list.root, *path_);
      if (!order_) order_ = read(crdt::Map(*found.type()));
    });
    if (!order_) order_ = std::make_unique<object::Order>(object::Order::Positions(), true);
  }
  /// After an exception the order may not match the list, and is dropped.
  ~BorrowedOrder() {
    if (path_ && std::uncaught_exceptions() == exceptions_)
      list_.object->orders().put(*list_.root, *std::move(path_), std::move(order_));
  }
  BorrowedOrder(const BorrowedOrder&) = delete;
  BorrowedOrder& operator=(const BorrowedOrder&) = delete;

  bool has_map() const { return path_.has_value(); }
  object::Order& operator*() const { return *order_; }
  object::Order* operator->() const { return order_.get(); }

 private:
  static std::unique_ptr<object::Order> read(const crdt::Map& map) {
    object::Order::Positions positions;
    bool is_regular = true;
    for (std::string& id : map.keys()) {
      std::optional<std::string> position = position_in(*map.get(id));
      is_regular = is_regular && position && !position->empty();
      if (position) positions.emplace(std::move(id), *std::move(position));
    }
    return std::make_unique<object::Order>(std::move(positions), is_regular);
  }

  const detail::Target& list_;
  const object::Located at_;
  const int exceptions_ = std::uncaught_exceptions();
  std::optional<Path> path_;
  std::unique_ptr<object::Order> order_;
};

void require_index(const Node& node, std::size_t index, std::size_t end) {
  if (index >= end)
    throw Error(Code::kNotFound, "index " + std::to_string(index) +
                                     " is out of range for the ordered list " +
                                     to_pointer(node.path()));
}

Error unknown_element(const Node& node, std::string_view id) {
  return {Code::kNotFound,
          "the ordered list " + to_pointer(node.path()) + " has no element " + Value(id).to_json()};
}

/// Returns a position for `id` behind `index` of the `others`. If the next ones share their
/// predecessor's position, it lies behind those too.
std::string position_at(const object::Order& others, std::size_t index, std::string_view id) {
  const std::string low = index == 0 ? "" : others.position_at(index - 1);
  std::uint64_t salt = 0xcbf29ce484222325;  // FNV-1a
  for (const char byte : id) salt = (salt ^ static_cast<unsigned char>(byte)) * 0x100000001b3;
  return object::position_between(low, others.position_after(low), salt);
}

}  // namespace

std::size_t OrderedList::size() const { return BorrowedOrder(node_.target_)->size(); }

std::vector<std::string> OrderedList::ids() const {
  const BorrowedOrder order(node_.target_);
  std::vector<std::string> sorted;
  for (std::size_t i = 0; i < order->size(); ++i) sorted.push_back(order->id_at(i));
  return sorted;
}

std::vector<Value> OrderedList::values() const {
  const Executor::Guard guard = node_.target_.object->enter();
  std::vector<Value> copies;
  for (const std::string& id : ids()) copies.push_back(node_[id]["value"].value_or(Value()));
  return copies;
}

std::optional<std::size_t> OrderedList::index_of(std::string_view id) const {
  return BorrowedOrder(node_.target_)->index_of(std::string(id));
}

std::string OrderedList::id_at(std::size_t index) const {
  const BorrowedOrder order(node_.target_);
  require_index(node_, index, order->size());
  return order->id_at(index);
}

Node OrderedList::at(std::string_view id) const {
  if (!node_[id].exists()) throw unknown_element(node_, id);
  return node_[id]["value"];
}

Node OrderedList::at(std::size_t index) const { return node_[id_at(index)]["value"]; }

std::string OrderedList::insert_at(std::optional<std::size_t> index, const Value& value) const {
  object::LiveObject& live = *node_.target_.object;
  std::string id;
  live.transact([&] {
    const BorrowedOrder order(node_.target_);
    require_index(node_, index.value_or(order->size()), order->size() + 1);
    if (!order.has_map()) node_ = Value::object();
    std::uint64_t number = crdt::clock_of(live.doc(), live.doc().client());
    do {
      id = live.writer() + "-" + std::to_string(number++);
    } while (node_[id].exists());
    const std::string position = position_at(*order, index.value_or(order->size()), id);
    node_[id] = Value::object({{"position", position}, {"value", value}});
    order->insert(id, position);
  });
  return id;
}

std::string OrderedList::insert(std::size_t index, const Value& value) const {
  return insert_at(index, value);
}

std::string OrderedList::push_back(const Value& value) const {
  return insert_at(std::nullopt, value);
}

void OrderedList::move(std::string_view id, std::size_t to) const {
  node_.target_.object->transact([&] {
    const BorrowedOrder order(node_.target_);
    const std::string moved(id);
    const std::optional<std::size_t> from = order->index_of(moved);
    if (!from) throw unknown_element(node_, id);
    if (*from == to) return;
    require_index(node_, to, order->size());
    order->erase(*from);
    const std::string position = position_at(*order, to, id);
    node_[id]["position"] = position;
    order->insert(moved, position);
  });
}

void OrderedList::move(std::size_t from, std::size_t to) const {
  const Executor::Guard guard = node_.target_.object->enter();
  move(id_at(from), to);
}

void OrderedList::erase(std::string_view id) const {
  node_.target_.object->transact([&] {
    const BorrowedOrder order(node_.target_);
    const std::optional<std::size_t> index = order->index_of(std::string(id));
    if (!index) return;
    node_[id].remove();
    order->erase(*index);
  });
}

void OrderedList::erase(std::size_t index) const {
  const Executor::Guard guard = node_.target_.object->enter();
  erase(id_at(index));
}

}  // namespace syncline
