// Conversions between syncline::Value and nlohmann::json.
//
//     board["plan"] = nlohmann::json{{"title", "Fence"}};
//     const auto plan = board["plan"].as<nlohmann::json>();
//     const nlohmann::json copy = board.get();
//     const syncline::Value value = syncline::to_value(copy);
//
// This header needs nlohmann's JSON library 3.11 or later, so syncline.hpp does not include it.
// It also supports nlohmann::ordered_json, which keeps the order of members.
#pragma once

#include <cmath>
#include <nlohmann/json.hpp>

#include "syncline/data_object.hpp"

namespace syncline {

namespace detail {
template <typename T>
concept Json = std::same_as<T, nlohmann::json> || std::same_as<T, nlohmann::ordered_json>;
}

/// Converts JSON to a Value. An integer beyond 2^53 becomes a BigInt, and throws kSchema from 2^63
/// on.
template <detail::Json Json>
Value to_value(const Json& json) {
  if (json.is_boolean()) return json.template get<bool>();
  if (json.is_number_unsigned()) return json.template get<std::uint64_t>();
  if (json.is_number_integer()) return json.template get<std::int64_t>();
  if (json.is_number()) return json.template get<double>();
  if (json.is_string()) return json.template get<std::string>();
  if (json.is_binary()) return Value::Binary(json.get_binary().begin(), json.get_binary().end());
  if (json.is_array()) {
    Value::Array items;
    for (const Json& item : json) items.push_back(to_value(item));
    return items;
  }
  if (!json.is_object()) return nullptr;
  Value::Object members;
  for (auto member = json.begin(); member != json.end(); ++member)
    members.emplace_back(member.key(), to_value(member.value()));
  return members;
}

namespace detail {
template <Json Target>
Target make_json(const Value& value) {
  if (value.is_bool()) return value.boolean();
  if (value.is_string()) return value.string();
  if (value.kind() == Value::Kind::kBigInt) return value.bigint().value;
  if (value.kind() == Value::Kind::kBinary) return Target::binary(value.binary());
  if (value.is_number()) {
    // A whole number becomes an integer, so that it prints as 3 and not as 3.0.
    const double number = value.number();
    if (std::abs(number) > 0x1p53 || std::trunc(number) != number) return number;
    return static_cast<std::int64_t>(number);
  }
  if (value.is_array()) {
    Target items = Target::array();
    for (const Value& item : value.items()) items.push_back(make_json<Target>(item));
    return items;
  }
  if (!value.is_object()) return nullptr;
  Target members = Target::object();
  for (const auto& [key, member] : value.members())
    if (!member.is_undefined()) members[key] = make_json<Target>(member);
  return members;
}
}  // namespace detail

/// Lets a Node read and be assigned nlohmann's JSON.
template <detail::Json Json>
struct Mapping<Json> {
  static Json read(const Value& from, const Path&) { return detail::make_json<Json>(from); }
  static void write(const Node& node, const Json& json) { node = to_value(json); }
};

}  // namespace syncline

/// Enables `nlohmann::json json = value` and `json.get<syncline::Value>()`.
template <>
struct nlohmann::adl_serializer<syncline::Value> {
  template <syncline::detail::Json Json>
  static void to_json(Json& json, const syncline::Value& value) {
    json = syncline::detail::make_json<Json>(value);
  }
  template <syncline::detail::Json Json>
  static void from_json(const Json& json, syncline::Value& value) {
    value = syncline::to_value(json);
  }
};
