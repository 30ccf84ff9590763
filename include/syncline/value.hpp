// A JSON value, plus the three kinds that JavaScript has beyond it: undefined, BigInt and bytes.
//
// Values are what a data object's leaves hold and what lib0's `any` carries on the wire. Objects
// keep the order in which their members were written.
#pragma once

#include <concepts>
#include <cstdint>
#include <initializer_list>
#include <iosfwd>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "syncline/error.hpp"
#include "syncline/path.hpp"

namespace syncline {

class Value;

namespace detail {
[[noreturn]] void throw_too_large(std::uint64_t number);
/// Throws kSchema: "expected WANTED, found ...".
[[noreturn]] void throw_wrong_kind(const Value& value, const char* wanted);
/// Throws `error` with `path` in front of the path that its message starts with, if any.
[[noreturn]] void throw_at(const Path& path, const Error& error);

template <typename T>
concept Optional = std::same_as<T, std::optional<typename T::value_type>>;
/// A container other than a string and the vectors that a Value holds directly.
template <typename T>
concept Range =
    !std::same_as<typename T::value_type, T> && !requires { typename T::traits_type; } &&
    requires(const T& range) {
      range.begin();
      range.end();
    } && !std::derived_from<T, std::vector<std::uint8_t>> && !std::same_as<T, std::vector<Value>> &&
    !requires(const T& range) { range.operator Value(); };
template <typename T>
concept Storable = std::convertible_to<const T&, Value> ||
                   (Optional<T> && std::convertible_to<const typename T::value_type&, Value>);
template <typename T>
concept Sequence = Range<T> && Storable<typename T::value_type>;
template <typename T>
concept Dictionary = Range<T> && std::convertible_to<typename T::key_type, std::string_view> &&
                     Storable<typename T::mapped_type>;
}  // namespace detail

/// A JSON tree with value semantics. Thread: as for a standard container. Strings are UTF-8; a lone
/// UTF-16 surrogate, which JavaScript strings may hold, is kept as its three-byte (WTF-8) form and
/// becomes U+FFFD on the wire, as in lib0.
class Value {
 public:
  using Array = std::vector<Value>;
  using Member = std::pair<std::string, Value>;
  /// Members in written order; names are unique.
  using Object = std::vector<Member>;
  struct Undefined {
    friend bool operator==(Undefined, Undefined) = default;
  };
  struct BigInt {
    std::int64_t value = 0;
    friend bool operator==(BigInt, BigInt) = default;
  };
  using Binary = std::vector<std::uint8_t>;

  enum class Kind { kNull, kUndefined, kBool, kNumber, kBigInt, kString, kBinary, kArray, kObject };

  Value() : data_(nullptr) {}
  Value(std::nullptr_t) : data_(nullptr) {}         // NOLINT: implicit, as JSON literals are
  Value(Undefined undefined) : data_(undefined) {}  // NOLINT
  Value(std::same_as<bool> auto flag) : data_(static_cast<bool>(flag)) {}         // NOLINT
  Value(std::floating_point auto number) : data_(static_cast<double>(number)) {}  // NOLINT
  Value(std::same_as<char> auto) = delete;  // A letter is a text: "a". A small number: int{letter}.
  /// Numbers are doubles, as in JavaScript. An integer beyond 2^53, which a double may not hold,
  /// becomes a BigInt. Throws Error kSchema from 2^63 on.
  template <std::integral N>
    requires(!std::same_as<N, bool> && !std::same_as<N, char>)
  Value(N number) : data_(static_cast<double>(number)) {  // NOLINT
    if constexpr (std::numeric_limits<N>::digits > kExactBits) {
      constexpr std::int64_t kMost = std::int64_t{1} << kExactBits;
      if (std::cmp_less_equal(number, kMost) && std::cmp_greater_equal(number, -kMost)) return;
      if (!std::in_range<std::int64_t>(number))
        detail::throw_too_large(static_cast<std::uint64_t>(number));
      data_ = BigInt{static_cast<std::int64_t>(number)};
    }
  }
  Value(BigInt big) : data_(big) {}                           // NOLINT
  Value(const char* text) : data_(std::string(text)) {}       // NOLINT
  Value(std::string_view text) : data_(std::string(text)) {}  // NOLINT
  Value(std::string text) : data_(std::move(text)) {}         // NOLINT
  Value(Binary bytes) : data_(std::move(bytes)) {}            // NOLINT
  Value(Array items) : data_(std::move(items)) {}             // NOLINT
  Value(Object members) : data_(std::move(members)) {}        // NOLINT
  /// Makes an array from a standard container, such as std::vector, std::array or std::set.
  /// Containers may nest. An empty std::optional in one becomes null.
  template <detail::Sequence Items>
  Value(const Items& from) : data_(Array()) {  // NOLINT
    for (const typename Items::value_type& item : from) items().push_back(of(item));
  }
  /// Makes an object from a map with string keys.
  template <detail::Dictionary Members>
  Value(const Members& from) : data_(Object()) {  // NOLINT
    for (const auto& [key, member] : from) members().emplace_back(key, of(member));
  }
  /// `{{"title", "Plan"}, {"done", 3}}` makes an object (every element is a pair that starts with a
  /// string), anything else an array; so `{{"a", "b"}}` is an object with one member. Say
  /// Value::array or Value::object where both could be meant. An empty list makes an empty object,
  /// but C++ takes a bare `{}` for the default constructor: null. Of members with one name the last
  /// value wins, at the first one's place.
  ///
  /// Braces around a single value mean this, too: `Value copy{other}` is an array that holds it.
  Value(std::initializer_list<Value> items);
  static Value array(std::initializer_list<Value> items = {}) { return Value(Array(items)); }
  /// REQUIRES: names are unique.
  static Value object(std::initializer_list<Member> members = {}) { return Value(Object(members)); }

  Kind kind() const { return static_cast<Kind>(data_.index()); }
  bool is_null() const { return kind() == Kind::kNull; }
  bool is_undefined() const { return kind() == Kind::kUndefined; }
  bool is_bool() const { return kind() == Kind::kBool; }
  bool is_string() const { return kind() == Kind::kString; }
  bool is_number() const { return kind() == Kind::kNumber; }
  bool is_array() const { return kind() == Kind::kArray; }
  bool is_object() const { return kind() == Kind::kObject; }

  // Each accessor throws kSchema for another kind. On a temporary it returns by value, so that
  // `for (const Value& step : node.get().items())` is safe.
  bool boolean() const { return held<bool>("a bool"); }
  double number() const { return held<double>("a number"); }
  BigInt bigint() const { return held<BigInt>("a BigInt"); }
  const std::string& string() const& { return held<std::string>("a string"); }
  std::string string() && { return std::move(held<std::string>("a string")); }
  const Binary& binary() const& { return held<Binary>("bytes"); }
  Binary binary() && { return std::move(held<Binary>("bytes")); }
  const Array& items() const& { return held<Array>("an array"); }
  Array& items() & { return held<Array>("an array"); }
  Array items() && { return std::move(held<Array>("an array")); }
  const Object& members() const& { return held<Object>("an object"); }
  Object& members() & { return held<Object>("an object"); }
  Object members() && { return std::move(held<Object>("an object")); }

  /// Returns a member of an object. Throws kNotFound if it is missing, and kSchema for another
  /// kind. It never adds a member; set() does.
  const Value& operator[](std::string_view key) const&;
  Value& operator[](std::string_view key) & {
    return const_cast<Value&>(std::as_const(*this)[key]);
  }
  Value operator[](std::string_view key) && { return std::move((*this)[key]); }
  /// Returns an element of an array. Throws kNotFound if `index` is out of range, and kSchema for
  /// another kind.
  const Value& operator[](std::integral auto index) const& {
    return element(static_cast<std::int64_t>(index));
  }
  Value& operator[](std::integral auto index) & {
    return const_cast<Value&>(std::as_const(*this)[index]);
  }
  Value operator[](std::integral auto index) && { return std::move((*this)[index]); }

  /// Returns a member of an object, or nullptr if it is missing or this is another kind.
  const Value* find(std::string_view member) const;
  /// Sets or adds a member. Throws kSchema unless this is an object.
  void set(std::string_view member, Value value);

  /// Converts to bool, a number, std::string, Binary, Value, std::optional (empty for null), or a
  /// standard container of these. Throws kSchema for another kind, or for a number that the integer
  /// type cannot hold exactly. The message has the path of the element and both types.
  template <typename T>
  T as() const;

  /// SameValue of ECMAScript at the leaves: NaN equals NaN, -0 differs from 0. Member order does
  /// not count.
  friend bool operator==(const Value& a, const Value& b);

  /// JSON text as ECMAScript's JSON.stringify writes it; undefined members are left out, and what
  /// JSON cannot say (undefined elsewhere, NaN, bytes) becomes null or an object as JavaScript
  /// would. A BigInt is written as an integer, `undefined` alone as "undefined".
  std::string to_json() const;
  /// Reads JSON as JSON.parse does, nested at most 1000 deep. Throws Error kMalformed, which names
  /// line and column.
  static Value parse(std::string_view json);

 private:
  /// Doubles hold every integer of so many bits.
  static constexpr int kExactBits = std::numeric_limits<double>::digits;

  template <typename T>
  const T& held(const char* wanted) const {
    if (const T* const found = std::get_if<T>(&data_)) [[likely]]
      return *found;
    detail::throw_wrong_kind(*this, wanted);
  }
  template <typename T>
  T& held(const char* wanted) {
    return const_cast<T&>(std::as_const(*this).template held<T>(wanted));
  }
  template <typename T>
  static Value of(const T& item) {
    if constexpr (detail::Optional<T>) {
      return item ? Value(*item) : Value();
    } else {
      return item;
    }
  }
  const Value& element(std::int64_t index) const;

  // The order is that of Kind.
  std::variant<std::nullptr_t, Undefined, bool, double, BigInt, std::string, Binary, Array, Object>
      data_;
};

std::ostream& operator<<(std::ostream& out, const Value& value);

namespace detail {
std::int64_t signed_integer(const Value& value, std::int64_t least, std::int64_t most);
std::uint64_t unsigned_integer(const Value& value, std::uint64_t most);

template <typename T, typename Name>
T read_part(const Value& part, const Name& step) {
  try {
    return part.as<T>();
  } catch (const Error& error) {
    throw_at({Step(step)}, error);
  }
}

template <typename T>
T read_container(const Value& from) {
  T made{};
  if constexpr (requires { typename T::mapped_type; }) {
    for (const auto& [key, member] : from.members())
      made.emplace(key, read_part<typename T::mapped_type>(member, key));
  } else if constexpr (requires { std::tuple_size<T>::value; }) {
    if (from.items().size() != made.size())
      throw_wrong_kind(from, ("an array of " + std::to_string(made.size())).c_str());
    for (std::size_t i = 0; i < made.size(); ++i)
      made[i] = read_part<typename T::value_type>(from.items()[i], i);
  } else {
    std::size_t index = 0;
    for (const Value& item : from.items())
      made.insert(made.end(), read_part<typename T::value_type>(item, index++));
  }
  return made;
}
}  // namespace detail

template <typename T>
T Value::as() const {
  if constexpr (std::same_as<T, Value>) {
    return *this;
  } else if constexpr (std::same_as<T, bool>) {
    return boolean();
  } else if constexpr (std::signed_integral<T>) {
    return static_cast<T>(detail::signed_integer(*this, (std::numeric_limits<T>::min)(),
                                                 (std::numeric_limits<T>::max)()));
  } else if constexpr (std::unsigned_integral<T>) {
    return static_cast<T>(detail::unsigned_integer(*this, (std::numeric_limits<T>::max)()));
  } else if constexpr (std::floating_point<T>) {
    if (kind() == Kind::kBigInt) return static_cast<T>(bigint().value);
    return static_cast<T>(number());
  } else if constexpr (std::same_as<T, Binary>) {
    return binary();
  } else if constexpr (std::same_as<T, Object>) {
    return members();
  } else if constexpr (std::same_as<T, Array>) {
    return items();
  } else if constexpr (detail::Optional<T>) {
    return is_null() || is_undefined() ? T() : T(as<typename T::value_type>());
  } else if constexpr (detail::Range<T>) {
    return detail::read_container<T>(*this);
  } else {
    static_assert(std::same_as<T, std::string>,
                  "T must be bool, a number, std::string, Value::Binary, Value, or a container or "
                  "optional of these. For structs and enums, include syncline/described.hpp and "
                  "use BOOST_DESCRIBE_STRUCT or BOOST_DESCRIBE_ENUM");
    return string();
  }
}

}  // namespace syncline
