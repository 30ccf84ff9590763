#include "write_back.hpp"

#include <charconv>
#include <cmath>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/bytes.hpp"

namespace syncline::c {
namespace {

/// From here on, a double cannot hold every integer.
constexpr double kRoundedFrom = 0x1p53;

std::optional<Value::Binary> bytes_shown_as(const Value& value) {
  if (!value.is_object() || value.members().empty()) return std::nullopt;
  Value::Binary bytes(value.members().size());
  for (const auto& [key, member] : value.members()) {
    std::size_t at = bytes.size();
    std::from_chars(key.data(), key.data() + key.size(), at);
    if (at >= bytes.size() || std::to_string(at) != key || !member.is_number()) return std::nullopt;
    const double number = member.number();
    if (number < 0 || number > 255 || number != std::floor(number)) return std::nullopt;
    bytes[at] = static_cast<std::uint8_t>(number);
  }
  return bytes;
}

std::size_t hash_of(std::string_view name, const Value::Binary& bytes) {
  return std::hash<std::string>()(std::string(name) + '\0' + std::string(text_of(bytes)));
}

std::size_t hash_of(std::string_view name, double number) {
  return std::hash<std::string_view>()(name) ^ std::hash<double>()(number);
}

class StoredKinds {
 public:
  explicit StoredKinds(const Node& node) : node_(node) {}

  void restore(Value& given, Path& at) {
    if (given.is_number() && std::abs(given.number()) >= kRoundedFrom) {
      read();
      const auto found = integers_.find(given.number());
      if (found != integers_.end() && found->second.size() == 1)
        given = Value::BigInt{*found->second.begin()};
    } else if (std::optional<Value::Binary> bytes = bytes_shown_as(given)) {
      read();
      if (bytes_.contains(*bytes) || places_.contains(to_pointer(at))) given = *std::move(bytes);
    } else {
      each_part(given, at, [&](Value& part) { restore(part, at); });
    }
  }

 private:
  template <typename Visit>
  static void each_part(Value& value, Path& at, Visit visit) {
    const auto enter = [&](const auto& step, Value& part) {
      at.emplace_back(step);
      visit(part);
      at.pop_back();
    };
    for (std::size_t i = 0; value.is_array() && i < value.items().size(); ++i)
      enter(i, value.items()[i]);
    if (value.is_object())
      for (auto& [key, member] : value.members()) enter(key, member);
  }

  /// Most writes need none of this.
  void read() {
    if (std::exchange(is_read_, true) || !node_.exists()) return;
    Value stored = node_.get();
    Path at;
    note(stored, at);
  }

  void note(Value& stored, Path& at) {
    if (stored.kind() == Value::Kind::kBinary) {
      bytes_.insert(stored.binary());
      places_.insert(to_pointer(at));
    } else if (stored.kind() == Value::Kind::kBigInt) {
      integers_[static_cast<double>(stored.bigint().value)].insert(stored.bigint().value);
    }
    each_part(stored, at, [&](Value& part) { note(part, at); });
  }

  const Node& node_;
  bool is_read_ = false;
  std::set<Value::Binary> bytes_;
  std::set<std::string> places_;
  std::map<double, std::set<std::int64_t>> integers_;
};

}  // namespace

void ShownKinds::note(const Value& shown, std::string_view name) {
  const bool is_integer = shown.kind() == Value::Kind::kBigInt;
  if (shown.is_array()) {
    for (const Value& item : shown.items()) note(item, name);
  } else if (shown.is_object()) {
    for (const auto& [key, member] : shown.members()) note(member, key);
  } else if (!name.empty() && (is_integer || shown.kind() == Value::Kind::kBinary)) {
    const std::lock_guard lock(mutex_);
    if (hashes_.size() == kGeneration) older_hashes_ = std::exchange(hashes_, {});
    hashes_.insert(is_integer ? hash_of(name, static_cast<double>(shown.bigint().value))
                              : hash_of(name, shown.binary()));
    has_any_ = true;
  }
}

bool ShownKinds::has(std::size_t hash) {
  const std::lock_guard lock(mutex_);
  return hashes_.contains(hash) || older_hashes_.contains(hash);
}

void ShownKinds::restore(Value& given, std::string_view name) {
  if (!has_any_) return;
  std::optional<Value::Binary> bytes =
      given == Value::object() ? Value::Binary() : bytes_shown_as(given);
  if (bytes && has(hash_of(name, *bytes))) {
    given = *std::move(bytes);
  } else if (given.is_array()) {
    // A list holds no 64-bit integer.
    for (Value& item : given.items())
      if (!item.is_number()) restore(item, name);
  } else if (given.is_object()) {
    for (auto& [key, member] : given.members()) restore(member, key);
  } else if (given.is_number() && std::abs(given.number()) < kRoundedFrom &&
             has(hash_of(name, given.number()))) {
    given = Value::BigInt{static_cast<std::int64_t>(given.number())};
  }
}

void restore_kinds(Value& given, const Node& node) {
  Path at;
  StoredKinds(node).restore(given, at);
}

}  // namespace syncline::c
