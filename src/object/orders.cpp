#include "object/orders.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "object/tuning.hpp"

namespace syncline::object {
namespace {

constexpr auto kByPosition = [](const auto* a, const auto* b) {
  return std::tie(a->second, a->first) < std::tie(b->second, b->first);
};

bool may_change_order(const Path& written, const Path& list, const Order& order) {
  const auto [ours, theirs] = std::ranges::mismatch(written, list);
  if (ours == written.end()) return true;
  if (theirs == list.end())
    return !order.is_regular() || written.end() - ours < 2 || ours[1] != Step("value");
  // Removing another element of an enclosing list moves this one. A key may stand for an index.
  return ours->index() != theirs->index() ||
         (std::holds_alternative<std::size_t>(*ours) && ours + 1 == written.end());
}

}  // namespace

Order::Order(Positions positions, bool is_regular)
    : positions_(std::move(positions)), is_regular_(is_regular) {
  sorted_.reserve(positions_.size());
  for (const Entry& entry : positions_) sorted_.push_back(&entry);
  std::ranges::sort(sorted_, kByPosition);
}

std::optional<std::size_t> Order::index_of(const std::string& id) const {
  const auto found = positions_.find(id);
  if (found == positions_.end()) return std::nullopt;
  return static_cast<std::size_t>(std::ranges::lower_bound(sorted_, &*found, kByPosition) -
                                  sorted_.begin());
}

std::string_view Order::position_after(const std::string& position) const {
  const auto next = std::ranges::upper_bound(sorted_, position, {}, &Entry::second);
  return next != sorted_.end() ? std::string_view((*next)->second) : std::string_view();
}

void Order::insert(const std::string& id, std::string position) {
  const Entry* const entry = &*positions_.emplace(id, std::move(position)).first;
  sorted_.insert(std::ranges::lower_bound(sorted_, entry, kByPosition), entry);
}

void Order::erase(std::size_t index) {
  positions_.erase(positions_.find(id_at(index)));
  sorted_.erase(sorted_.begin() + static_cast<std::ptrdiff_t>(index));
}

std::unique_ptr<Order> Orders::take(const std::string& root, const Path& path) {
  const auto found = std::ranges::find_if(
      known_, [&](const Known& known) { return known.root == root && known.path == path; });
  if (found == known_.end()) return nullptr;
  std::unique_ptr<Order> order = std::move(found->order);
  known_.erase(found);
  return order;
}

void Orders::put(std::string root, Path path, std::unique_ptr<Order> order) {
  if (known_.size() == kOrdersMax) known_.pop_back();
  known_.push_front({std::move(root), std::move(path), std::move(order)});
}

void Orders::note_write(std::string_view root, const Path& path) {
  std::erase_if(known_, [&](const Known& known) {
    return known.root == root && may_change_order(path, known.path, *known.order);
  });
}

}  // namespace syncline::object
