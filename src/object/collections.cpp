// Counter and Set: conventions over live maps.
#include <algorithm>
#include <cmath>

#include "object/collection_map.hpp"
#include "object/located.hpp"
#include "syncline/counter.hpp"
#include "syncline/set.hpp"

namespace syncline {
namespace {

constexpr const char* kCounter = "a counter";
constexpr const char* kSet = "a set";

/// Whether the map has yet to be made: nothing is there, or the null of `{"votes", {}}`. Throws
/// kSchema where the place is not `what`.
bool missing(const detail::Target& place, const char* what) {
  return object::read_at(place, [&](const content::Tree& tree, const Path& path) {
    const content::Found found = tree.find(path);
    const auto* plain = std::get_if<Value>(&found.element);
    if (found.type(crdt::TypeKind::kUntyped) != nullptr) return true;
    if (!found.found() || (plain != nullptr && plain->is_null())) return true;
    if (found.type(crdt::TypeKind::kMap) == nullptr && (plain == nullptr || !plain->is_object()))
      throw content::wrong_kind(found.path, found.element, what);
    return false;
  });
}

Value::Object members_of(const Node& place, const detail::Target& target, const char* what) {
  // One guard over both: nobody may come between the two looks.
  const Executor::Guard guard = place.object().live()->enter();
  return missing(target, what) ? Value::Object() : place.get().members();
}

/// One text for one element, whatever order its members have.
Value sorted(const Value& value) {
  if (value.is_number() && !std::isfinite(value.number()))
    throw Error(Code::kSchema, "a set compares elements as JSON, so it cannot contain " +
                                   std::string(std::isnan(value.number()) ? "NaN" : "infinity"));
  if (value.is_array()) {
    Value::Array items;
    for (const Value& item : value.items()) items.push_back(sorted(item));
    return items;
  }
  if (!value.is_object()) return value;
  Value::Object members;
  for (const auto& [name, member] : value.members()) members.emplace_back(name, sorted(member));
  std::ranges::sort(members, {}, [](const auto& member) { return member.first; });
  return members;
}

std::string key_of(const Value& element) { return sorted(content::wire_value(element)).to_json(); }

}  // namespace

void Counter::add(std::int64_t amount) const {
  // Numbers are exact up to here.
  constexpr std::int64_t kMost = std::int64_t{1} << 53;
  const auto check = [](std::int64_t number) {
    if (number > kMost || number < -kMost)
      throw Error(Code::kTooLarge, "counter overflow: each replica's total is limited to 2^53");
    return number;
  };
  check(amount);
  place_.target_.object->group_writes([&] {
    if (missing(place_.target_, kCounter)) object::create_collection_map(place_);
    object::LiveObject& live = *place_.target_.object;
    const std::string writer = live.writer();
    const Node mine = place_[writer];
    mine = check(mine.value_or<std::int64_t>(0) + amount);
    if (live.url().empty() || amount == 0) return;
    // If an earlier addition is rejected, the recovery subtracts it from this total.
    object::read_at(place_.target_, [&](const content::Tree& tree, const Path& path) {
      crdt::SharedType* const parts = tree.find(path).type(crdt::TypeKind::kMap);
      if (const auto total = parts != nullptr ? crdt::Map(*parts).entry_id(writer) : std::nullopt)
        live.tentative().totals.add(total->client, total->clock, 1);
    });
  });
}

std::int64_t Counter::value() const {
  std::int64_t sum = 0;
  for (const auto& [writer, part] : members_of(place_, place_.target_, kCounter))
    sum += part.as<std::int64_t>();
  return sum;
}

void Set::add(const Value& element) const {
  const std::string key = key_of(element);
  place_.target_.object->group_writes([&] {
    if (missing(place_.target_, kSet)) object::create_collection_map(place_);
    const Node member = place_[key];
    if (!member.exists()) member = element;
  });
}

void Set::remove(const Value& element) const {
  if (!missing(place_.target_, kSet)) place_[key_of(element)].remove();
}

bool Set::contains(const Value& element) const {
  return !missing(place_.target_, kSet) && place_[key_of(element)].exists();
}

std::size_t Set::size() const {
  // One guard over both: nobody may come between the look and the count.
  const Executor::Guard guard = place_.target_.object->enter();
  return missing(place_.target_, kSet) ? 0 : place_.size();
}

std::vector<Value> Set::values() const {
  Value::Object elements = members_of(place_, place_.target_, kSet);
  std::ranges::sort(elements, {}, [](const auto& one) { return one.first; });
  std::vector<Value> values;
  for (auto& [key, element] : elements) values.push_back(std::move(element));
  return values;
}

}  // namespace syncline
