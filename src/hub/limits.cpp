#include "hub/limits.hpp"

#include <algorithm>
#include <array>
#include <cmath>

#include "encoding/json.hpp"

namespace syncline::hub {
namespace {

struct Field {
  std::string_view name;
  double max;
  void (*set)(Limits& limits, std::size_t value);
};

constexpr std::array<Field, 5> kFields{{
    {"connections", 1'000'000,
     [](Limits& limits, std::size_t value) { limits.connections = value; }},
    {"yjs_message_bytes", 1 << 30,
     [](Limits& limits, std::size_t value) { limits.yjs_message_bytes = value; }},
    {"handshake_seconds", 3600,
     [](Limits& limits, std::size_t value) { limits.handshake = std::chrono::seconds(value); }},
    {"stalled_seconds", 3600,
     [](Limits& limits, std::size_t value) { limits.stalled = std::chrono::seconds(value); }},
    {"object_bytes", room::kObjectBytesMost,
     [](Limits& limits, std::size_t value) { limits.object_bytes = value; }},
}};

}  // namespace

Result<Limits> Limits::parse(const Value& value) {
  if (!value.is_object()) return Error(Code::kMalformed, "limits: expected a JSON object");
  Limits limits;
  for (const auto& [name, member] : value.members()) {
    const auto field = std::ranges::find(kFields, name, &Field::name);
    if (field == kFields.end())
      return Error(Code::kMalformed, "limits: unknown field \"" + name.substr(0, 40) +
                                         "\": expected connections, yjs_message_bytes, "
                                         "handshake_seconds, stalled_seconds or object_bytes");
    const double number = member.is_number() ? member.number() : 0;
    if (number < 1 || number > field->max || number != std::floor(number))
      return Error(Code::kMalformed, "limits." + name + ": invalid value " +
                                         encoding::write_json_short(member) +
                                         ": expected a whole number from 1 to " +
                                         std::to_string(static_cast<std::size_t>(field->max)));
    field->set(limits, static_cast<std::size_t>(number));
  }
  return limits;
}

}  // namespace syncline::hub
