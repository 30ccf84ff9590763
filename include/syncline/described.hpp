// Data objects read and written as structs of your own, described with Boost.Describe.
//
//     struct Plan {
//       std::string title;
//       std::vector<std::string> steps;
//       std::optional<double> cost;
//     };
//     BOOST_DESCRIBE_STRUCT(Plan, (), (title, steps, cost))
//
//     auto plan = syncline::view<Plan>(board);
//     plan = Plan{"Fence", {"buy timber"}};        // writes what differs, as one change
//     plan[&Plan::title] = "Garden fence";
//     const Plan now = plan.get();
//
// docs/guides/objects.md has the whole of it. This is the only header of Syncline that needs Boost
// (Describe and Mp11, headers alone), so syncline.hpp leaves it out.
#pragma once

#include <algorithm>
#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <boost/describe/enum_from_string.hpp>
#include <boost/describe/enum_to_string.hpp>
#include <boost/describe/members.hpp>
#include <boost/mp11/algorithm.hpp>
#include <concepts>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "syncline/data_object.hpp"

namespace syncline {
namespace described {

template <typename T>
concept Struct = std::is_class_v<T> && boost::describe::has_describe_members<T>::value;
template <typename T>
concept Enum = std::is_enum_v<T> && boost::describe::has_describe_enumerators<T>::value;
template <typename T>
concept Optional = std::same_as<T, std::optional<typename T::value_type>>;
/// What an optional may hold, or T itself.
template <typename T>
struct Present {
  using Type = T;
};
template <Optional T>
struct Present<T> {
  using Type = typename T::value_type;
};
template <typename T>
concept List = std::same_as<T, std::vector<typename T::value_type>> && detail::Range<T> &&
               !std::same_as<T, Value::Object>;
/// std::map, std::unordered_map and the like, with string keys.
template <typename T>
concept Dictionary =
    std::same_as<typename T::key_type, std::string> && requires { typename T::mapped_type; };
template <typename T>
concept Composed = Struct<T> || Enum<T> || Optional<T> || List<T> || Dictionary<T>;

/// Calls `each` with the name of each member and a pointer to it.
template <typename T, typename Each>
void each_member(const Each& each) {
  using namespace boost::describe;
  boost::mp11::mp_for_each<describe_members<T, mod_public | mod_inherited>>(
      [&](auto member) { each(member.name, member.pointer); });
}

template <typename T>
std::string wanted() {
  if constexpr (Enum<T>) {
    std::string names;
    boost::mp11::mp_for_each<boost::describe::describe_enumerators<T>>(
        [&](auto value) { names += (names.empty() ? "one of " : ", ") + std::string(value.name); });
    return names;
  }
  if constexpr (List<T>) return "an array";
  if constexpr (Composed<T>) return "an object";
  return std::same_as<T, std::string> ? "a string" : std::same_as<T, bool> ? "a bool" : "a number";
}

/// Throws what `look` throws, naming the place.
template <typename Look>
auto located(const Path& at, const Look& look) {
  try {
    return look();
  } catch (const Error& error) {
    detail::throw_at(at, error);
  }
}

/// The value at `at` as a T; nullptr: nothing is there. Throws kSchema, which says where and what.
template <typename T>
T read(const Value* from, Path& at) {
  const auto below = [&]<typename M>(std::type_identity<M>, const Value* value, Step step) {
    at.push_back(std::move(step));
    M made = read<M>(value, at);
    at.pop_back();
    return made;
  };
  const auto require = [&](bool right) {
    if (!right) located(at, [&] { detail::throw_wrong_kind(*from, wanted<T>().c_str()); });
  };
  if (!Optional<T> && from == nullptr)
    throw Error(Code::kSchema, to_pointer(at) + ": expected " + wanted<T>() + ", found nothing");
  if constexpr (Optional<T>) {
    if (from == nullptr || from->is_null() || from->is_undefined()) return std::nullopt;
    return read<typename T::value_type>(from, at);
  } else if constexpr (Struct<T>) {
    require(from->is_object());
    T made{};
    each_member<T>([&](const char* name, auto member) {
      using M = std::remove_cvref_t<decltype(made.*member)>;
      made.*member = below(std::type_identity<M>(), from->find(name), name);
    });
    return made;
  } else if constexpr (Enum<T>) {
    T made{};
    require(from->is_string() && boost::describe::enum_from_string(from->string().c_str(), made));
    return made;
  } else if constexpr (List<T>) {
    require(from->is_array());
    T made;
    for (const Value& item : from->items())
      made.push_back(below(std::type_identity<typename T::value_type>(), &item, made.size()));
    return made;
  } else if constexpr (Dictionary<T>) {
    require(from->is_object());
    T made;
    for (const auto& [key, value] : from->members())
      made.emplace(key, below(std::type_identity<typename T::mapped_type>(), &value, key));
    return made;
  } else {
    return located(at, [&] { return from->as<T>(); });
  }
}

template <typename T>
Value write(const T& from) {
  if constexpr (Struct<T>) {
    Value::Object members;
    each_member<T>([&](const char* name, auto member) {
      const auto& value = from.*member;
      if constexpr (Optional<std::remove_cvref_t<decltype(value)>>) {
        if (!value) return;
      }
      members.emplace_back(name, write(value));
    });
    return members;
  } else if constexpr (Enum<T>) {
    const char* name = boost::describe::enum_to_string(from, nullptr);
    if (name == nullptr)
      throw Error(Code::kSchema, std::to_string(static_cast<std::int64_t>(from)) +
                                     " has no name in its enum: expected " + wanted<T>());
    return name;
  } else if constexpr (Optional<T>) {
    return from ? write(*from) : Value();
  } else if constexpr (List<T>) {
    Value::Array items;
    for (const typename T::value_type& item : from) items.push_back(write(item));
    return items;
  } else if constexpr (Dictionary<T>) {
    Value::Object members;
    for (const auto& [key, value] : from) members.emplace_back(key, write(value));
    return members;
  } else {
    return from;
  }
}

template <typename T>
const detail::Shape& shape_of() {
  using Kind = detail::Shape::Kind;
  static const detail::Shape shape = [] {
    if constexpr (Optional<T>) {
      return shape_of<typename T::value_type>();
    } else if constexpr (Struct<T>) {
      detail::Shape made{Kind::kStruct};
      each_member<T>([&](const char* name, auto member) {
        made.members.push_back(
            {name, &shape_of<std::remove_cvref_t<decltype(std::declval<T&>().*member)>>});
      });
      return made;
    } else if constexpr (List<T>) {
      return detail::Shape{Kind::kContainer, &shape_of<typename T::value_type>};
    } else if constexpr (Dictionary<T>) {
      return detail::Shape{Kind::kContainer, &shape_of<typename T::mapped_type>};
    } else {
      return detail::Shape{Enum<T> ? Kind::kEnum : Kind::kValue};
    }
  }();
  return shape;
}

}  // namespace described

/// What Node::as and assigning to a Node do with such types.
template <described::Composed T>
struct Mapping<T> {
  static T read(const Value& from, Path at) { return described::read<T>(&from, at); }
  static void write(const Node& place, const T& value) { assign(place, value, nullptr); }

 private:
  friend class View<T>;
  static void assign(const Node& place, const T& value, const void* holder) {
    if constexpr (described::Optional<T>) {
      if (!value)
        return place.object().transact([&] {
          if (place.exists() && place != nullptr) place.remove();
        });
    }
    place.assign(described::write(value), described::shape_of<T>(), holder);
  }
};

/// A struct, or whatever a member of one may be, as a value: to create an object of it.
template <described::Composed T>
Value to_value(const T& from) {
  return described::write(from);
}

/// A place that holds a T: a Node with a type. Throws as Node does.
template <typename T>
class View {
  /// What has members and elements.
  using Here = typename described::Present<T>::Type;

 public:
  explicit View(const Node& place) : place_(place) {}
  View(const View&) = default;

  /// A copy of what is here. Throws kSchema, naming the place, what was expected and what is there;
  /// kNotFound where nothing is (nothing is an empty optional).
  T get() const {
    // The result is built in the caller's variable, whose address tells the copies apart.
    T made = copy_into(&made);
    return made;
  }
  operator T() const { return get(); }  // NOLINT(google-explicit-constructor): it stands for a T

  /// Writes what differs, as one change. If `value` was copied from here, outside an observer, it
  /// writes what differs from that copy: the later changes of other clients stay.
  const View& operator=(const T& value) const {
    if constexpr (described::Composed<T>) {
      Mapping<T>::assign(place_, value, &value);
    } else if constexpr (std::same_as<T, std::string>) {
      place_.assign(value, detail::Shape::value(), &value);
    } else {
      place_ = value;
    }
    return *this;
  }
  /// As for a Node: a named view is not assigned another.
  const View& operator=(const View& other) const&& { return *this = other.get(); }
  View& operator=(const View& other) & = delete;

  /// A member of a struct: `plan[&Plan::title]`.
  template <typename Owner, typename M>
    requires std::derived_from<Here, Owner>
  View<M> operator[](M Owner::* member) const {
    std::string name;
    described::each_member<Here>([&](const char* its_name, auto its) {
      if constexpr (std::same_as<decltype(its), M Owner::*>) {
        if (its == member) name = its_name;
      }
    });
    return View<M>(place_[name]);
  }
  /// An element of a vector.
  auto operator[](std::size_t index) const
    requires described::List<Here>
  {
    return View<typename Here::value_type>(place_[index]);
  }
  /// A member of a map.
  auto operator[](std::string_view key) const
    requires described::Dictionary<Here>
  {
    return View<typename Here::mapped_type>(place_[key]);
  }

  /// Calls `observer` with what is here after each change that concerns it (Node::observe). Where
  /// that is no T, on_observer_error of the object gets the error that get() throws.
  Handle observe(std::function<void(const T&)> observer) const {
    return place_.observe(
        [view = *this, call = std::move(observer)](const Changes&) { call(view.get()); });
  }

  const Node& node() const { return place_; }

 private:
  T copy_into(void* holder) const {
    std::optional<Value> here = place_.copy(holder);
    if (!here && !described::Optional<T>) here = place_.get();
    Path at = place_.path();
    return described::read<T>(here ? &*here : nullptr, at);
  }

  Node place_;
};

template <typename T>
View<T> view(const Node& place) {
  return View<T>(place);
}
template <typename T>
View<T> view(const DataObject& object) {
  return View<T>(object.at(""));
}

}  // namespace syncline
