// Converts described structs and their members to and from values. Programs include described.hpp.
#pragma once

#include <algorithm>
#include <array>
#include <boost/describe/class.hpp>
#include <boost/describe/enum.hpp>
#include <boost/describe/enum_from_string.hpp>
#include <boost/describe/enum_to_string.hpp>
#include <boost/describe/members.hpp>
#include <boost/mp11/algorithm.hpp>
#include <charconv>
#include <concepts>
#include <exception>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "syncline/chrono_values.hpp"
#include "syncline/data_object.hpp"

namespace syncline {

/// Specialize this as true for a struct whose members keep their default values where the stored
/// data lacks them, as older data does. Without it, that throws kSchema.
template <typename T>
inline constexpr bool kKeepsDefaults = false;

/// Maps the types that this header knows. It is the primary template, so that any specialization of
/// a program's own takes precedence.
template <typename T>
struct Mapping : detail::DescribedMapping<T> {};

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
/// std::map, std::unordered_map and the like, with keys that are strings, integers or enums.
template <typename T>
concept Dictionary =
    requires { typename T::mapped_type; } &&
    (std::same_as<typename T::key_type, std::string> || Enum<typename T::key_type> ||
     (std::integral<typename T::key_type> && !std::same_as<typename T::key_type, bool>));
/// A std::vector, or another container of elements that a Value cannot take by itself.
template <typename T>
concept List = detail::Range<T> && !std::same_as<T, Value::Object> && !Struct<T> &&
               (std::same_as<T, std::vector<typename T::value_type>> ||
                (!std::convertible_to<const T&, Value> && !requires { typename T::mapped_type; }));
template <typename T>
concept Variant = boost::mp11::mp_similar<std::variant<>, T>::value;
template <typename T>
concept Composed = Struct<T> || Enum<T> || Optional<T> || List<T> || Dictionary<T> || Variant<T> ||
                   detail::Chrono<T> || std::same_as<T, std::monostate>;
/// Has a Mapping of the program's own. A described member is stored as described in any case.
template <typename T>
concept Custom = !Struct<T> && !Enum<T> && requires {
  &Mapping<T>::read;
  &Mapping<T>::write;
} && !requires { Mapping<T>::kIsDescribed; };

/// The kind of JSON that a T is stored as; kUndefined if that varies.
template <typename T>
constexpr Value::Kind kind_of() {
  using Kind = Value::Kind;
  if constexpr (Custom<T> || Optional<T> || Variant<T> || std::same_as<T, Value>)
    return Kind::kUndefined;
  else if constexpr (std::same_as<T, std::monostate>)
    return Kind::kNull;
  else if constexpr (std::same_as<T, bool>)
    return Kind::kBool;
  else if constexpr (Enum<T> || detail::ChronoDate<T> || std::same_as<T, std::string>)
    return Kind::kString;
  else if constexpr (std::is_arithmetic_v<T> || detail::Chrono<T>)
    return Kind::kNumber;
  else if constexpr (std::same_as<T, Value::Binary>)
    return Kind::kBinary;
  else if constexpr (Struct<T> || requires { typename T::mapped_type; } ||
                     std::same_as<T, Value::Object>)
    return Kind::kObject;
  else
    return Kind::kArray;
}

/// A variant is stored as its alternative if their kinds of JSON all differ. Otherwise it is an
/// object with one member, whose name is the index of the alternative.
template <typename... Alternatives>
constexpr bool is_tagged(std::type_identity<std::variant<Alternatives...>>) {
  constexpr std::array kinds{kind_of<Alternatives>()...};
  return std::ranges::any_of(kinds, [&](Value::Kind kind) {
    return kind == Value::Kind::kUndefined || std::ranges::count(kinds, kind) > 1;
  });
}
template <typename T>
concept Tagged = Variant<T> && is_tagged(std::type_identity<T>());

/// Calls `each` with the index, as a constant, of each alternative.
template <Variant T, typename Each>
void each_alternative(const Each& each) {
  boost::mp11::mp_for_each<boost::mp11::mp_iota_c<std::variant_size_v<T>>>(each);
}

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
  if constexpr (Custom<T>) return "a value";
  if constexpr (Variant<T>) return "one of the variant's alternatives";
  if constexpr (detail::Chrono<T>) return detail::ChronoDate<T> ? "a date" : "a number";
  if constexpr (std::same_as<T, std::monostate>) return "null";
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
T read(const Value* from, Path& at);

template <typename T>
T read_below(const Value* from, Path& at, Step step) {
  at.push_back(std::move(step));
  T made = read<T>(from, at);
  at.pop_back();
  return made;
}

inline void require(bool is_right, const Value& from, const Path& at, std::string (*expected)()) {
  if (!is_right) located(at, [&] { detail::throw_wrong_kind(from, expected().c_str()); });
}

template <typename Key>
Key read_key(const std::string& name, Path& at) {
  if constexpr (std::integral<Key>) {
    Key key{};
    std::from_chars(name.data(), name.data() + name.size(), key);
    require(std::to_string(key) == name, name, at,
            [] { return std::string("an integer as the name of each member"); });
    return key;
  } else if constexpr (Enum<Key>) {
    const Value text(name);
    return read<Key>(&text, at);
  } else {
    return name;
  }
}

template <List T>
T read_list(const Value& from, Path& at) {
  require(from.is_array(), from, at, wanted<T>);
  T made{};
  constexpr bool kIsFixed = requires { std::tuple_size<T>::value; };
  if constexpr (kIsFixed)
    require(from.items().size() == made.size(), from, at,
            [] { return "an array of " + std::to_string(std::tuple_size_v<T>); });
  for (std::size_t i = 0; i < from.items().size(); ++i) {
    auto item = read_below<typename T::value_type>(&from.items()[i], at, i);
    if constexpr (kIsFixed) {
      made[i] = std::move(item);
    } else {
      made.insert(made.end(), std::move(item));
    }
  }
  return made;
}

/// If two clients have chosen different alternatives at once, the last of the type wins.
template <Variant T>
T read_variant(const Value& from, Path& at) {
  const Value::Kind kind = from.kind() == Value::Kind::kBigInt ? Value::Kind::kNumber : from.kind();
  std::optional<T> made;
  each_alternative<T>([&](auto index) {
    using Alternative = std::variant_alternative_t<index, T>;
    const std::string tag = std::to_string(index);
    if (!Tagged<T> && kind == kind_of<Alternative>())
      made.emplace(std::in_place_index<index>, read<Alternative>(&from, at));
    if (const Value* const value = Tagged<T> ? from.find(tag) : nullptr)
      made.emplace(std::in_place_index<index>, read_below<Alternative>(value, at, tag));
  });
  require(made.has_value(), from, at, wanted<T>);
  return *std::move(made);
}

template <typename T>
T read(const Value* from, Path& at) {
  static const Value kNull;
  constexpr bool kMayBeNull = Custom<T> || Variant<T> || std::same_as<T, std::monostate>;
  if (!Optional<T> && !kMayBeNull && from == nullptr)
    throw Error(Code::kSchema, to_pointer(at) + ": expected " + wanted<T>() + ", found nothing");
  const Value& value = from != nullptr ? *from : kNull;
  if constexpr (Custom<T>) {
    return Mapping<T>::read(value, at);
  } else if constexpr (Optional<T>) {
    if (value.is_null() || value.is_undefined()) return std::nullopt;
    return read<typename T::value_type>(from, at);
  } else if constexpr (Struct<T>) {
    require(value.is_object(), value, at, wanted<T>);
    T made{};
    each_member<T>([&](const char* name, auto member) {
      using M = std::remove_cvref_t<decltype(made.*member)>;
      const Value* const stored = value.find(name);
      if (!kKeepsDefaults<T> || Optional<M> || stored != nullptr)
        made.*member = read_below<M>(stored, at, name);
    });
    return made;
  } else if constexpr (Enum<T>) {
    T made{};
    require(value.is_string() && boost::describe::enum_from_string(value.string().c_str(), made),
            value, at, wanted<T>);
    return made;
  } else if constexpr (List<T>) {
    return read_list<T>(value, at);
  } else if constexpr (Dictionary<T>) {
    require(value.is_object(), value, at, wanted<T>);
    T made;
    for (const auto& [name, member] : value.members()) {
      // Read first, so that every compiler reports a wrong key before a wrong value.
      auto key = read_key<typename T::key_type>(name, at);
      made.emplace(std::move(key), read_below<typename T::mapped_type>(&member, at, name));
    }
    return made;
  } else if constexpr (Variant<T>) {
    return read_variant<T>(value, at);
  } else if constexpr (std::same_as<T, std::monostate>) {
    require(value.is_null(), value, at, wanted<T>);
    return {};
  } else if constexpr (detail::Chrono<T>) {
    return located(at, [&] { return detail::read_chrono<T>(value); });
  } else {
    return located(at, [&] { return value.as<T>(); });
  }
}

template <typename T>
Value write(const T& from);

template <typename Key>
std::string write_key(const Key& key) {
  if constexpr (std::integral<Key>) {
    return std::to_string(key);
  } else {
    return write(key).string();
  }
}

template <typename T>
Value write(const T& from) {
  if constexpr (Custom<T>) {
    return detail::mapped_value(from);
  } else if constexpr (Struct<T>) {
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
    for (const auto& [key, value] : from) members.emplace_back(write_key(key), write(value));
    return members;
  } else if constexpr (Variant<T>) {
    Value held = std::visit([](const auto& alternative) { return write(alternative); }, from);
    if (!Tagged<T>) return held;
    return Value::object({{std::to_string(from.index()), std::move(held)}});
  } else if constexpr (std::same_as<T, std::monostate>) {
    return nullptr;
  } else if constexpr (detail::Chrono<T>) {
    return detail::write_chrono(from);
  } else {
    return from;
  }
}

template <typename T>
const detail::Shape& shape_of();

template <typename T>
Value round_trip(const Value& stored) {
  try {
    Path at;
    return write(read<T>(&stored, at));
  } catch (const std::exception&) {
    return stored;
  }
}

template <typename T>
concept Rounding =
    Custom<T> || detail::Chrono<T> || std::same_as<T, float> ||
    (!Composed<T> && detail::Range<T> && std::same_as<typename T::value_type, float>);

/// Returns the stored form of a member's default.
template <typename T, auto kMember>
const Value& default_of() {
  static const Value value = write(T{}.*kMember);
  return value;
}

template <Struct T>
detail::Shape shape_of_struct() {
  using namespace boost::describe;
  detail::Shape made{detail::Shape::Kind::kStruct};
  boost::mp11::mp_for_each<describe_members<T, mod_public | mod_inherited>>([&]<typename D>(D) {
    using M = std::remove_cvref_t<decltype(std::declval<T&>().*D::pointer)>;
    made.members.push_back({D::name, &shape_of<M>});
    if constexpr (kKeepsDefaults<T> && !Optional<M>)
      made.members.back().fallback = &default_of<T, D::pointer>;
  });
  return made;
}

template <Variant T>
detail::Shape shape_of_variant() {
  static std::array<std::string, std::variant_size_v<T>> tags;
  detail::Shape made{Tagged<T> ? detail::Shape::Kind::kContainer : detail::Shape::Kind::kValue};
  each_alternative<T>([&](auto index) {
    using Alternative = std::variant_alternative_t<index, T>;
    if constexpr (Tagged<T>) {
      tags[index] = std::to_string(index);
      made.members.push_back({tags[index], &shape_of<Alternative>});
    } else if constexpr (kind_of<Alternative>() == Value::Kind::kObject) {
      made = shape_of<Alternative>();
    }
  });
  return made;
}

template <typename T>
const detail::Shape& shape_of() {
  using Kind = detail::Shape::Kind;
  static const detail::Shape shape = [] {
    if constexpr (Rounding<T>) {
      return detail::Shape{.round_trip = &round_trip<T>};
    } else if constexpr (Optional<T>) {
      return shape_of<typename T::value_type>();
    } else if constexpr (Struct<T>) {
      return shape_of_struct<T>();
    } else if constexpr (Variant<T>) {
      return shape_of_variant<T>();
    } else if constexpr (List<T>) {
      return detail::Shape{.kind = Kind::kContainer,
                           .elements = &shape_of<typename T::value_type>,
                           .is_fixed = requires {std::tuple_size<T>::value;
    }
  };
}
else if constexpr (Dictionary<T>) {
  return detail::Shape{Kind::kContainer, &shape_of<typename T::mapped_type>};
}
else {
  return detail::Shape{Enum<T> ? Kind::kEnum : Kind::kValue};
}
}
();
return shape;
}

}  // namespace described

template <typename T>
struct detail::DescribedMapping {};

}  // namespace syncline
