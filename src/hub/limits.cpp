#include "hub/limits.hpp"

#include <array>

#include "encoding/fields.hpp"

namespace syncline::hub {
namespace {

struct Field {
  std::string_view name;
  std::uint64_t max;
  void (*set)(Limits& limits, std::uint64_t value);
};

constexpr std::array<Field, 9> kFields{{
    {"connections", 1'000'000,
     [](Limits& limits, std::uint64_t value) {
       limits.connections = static_cast<std::size_t>(value);
     }},
    {"yjs_message_bytes", 1 << 30,
     [](Limits& limits, std::uint64_t value) {
       limits.yjs_message_bytes = static_cast<std::size_t>(value);
     }},
    {"handshake_seconds", 3600,
     [](Limits& limits, std::uint64_t value) { limits.handshake = std::chrono::seconds(value); }},
    {"stalled_seconds", 3600,
     [](Limits& limits, std::uint64_t value) { limits.stalled = std::chrono::seconds(value); }},
    {"object_bytes", room::kObjectBytesMost,
     [](Limits& limits, std::uint64_t value) {
       limits.object_bytes = static_cast<std::size_t>(value);
     }},
    {"conversion_bytes", std::uint64_t{1} << 40,
     [](Limits& limits, std::uint64_t value) { limits.conversion_bytes = value; }},
    {"memory_bytes", std::uint64_t{1} << 50,
     [](Limits& limits, std::uint64_t value) { limits.memory_bytes = value; }},
    {"file_bytes", std::uint64_t{1} << 40,
     [](Limits& limits, std::uint64_t value) { limits.files.file_bytes = value; }},
    {"object_file_bytes", std::uint64_t{1} << 50,
     [](Limits& limits, std::uint64_t value) { limits.files.object_bytes = value; }},
}};

}  // namespace

Result<Limits> Limits::parse(const Value& value) {
  std::vector<std::string_view> known;
  for (const Field& field : kFields) known.push_back(field.name);
  SYNCLINE_TRY(encoding::check_fields(value, "limits", known));
  Limits limits;
  for (const Field& field : kFields) {
    const Value* const member = value.find(field.name);
    if (member == nullptr) continue;
    const std::string where = "limits." + std::string(field.name);
    SYNCLINE_TRY_ASSIGN(number, encoding::read_whole_number(*member, where, 1, field.max));
    field.set(limits, number);
  }
  return limits;
}

}  // namespace syncline::hub
