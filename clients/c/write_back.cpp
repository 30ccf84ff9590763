#include "write_back.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "arguments.hpp"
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

[[noreturn]] void throw_ambiguous(const Value& rounded) {
  throw_invalid("json", "several 64-bit integers round to " + rounded.to_json() +
                            "; write all its digits, or set the option exact_values");
}

class StoredKinds {
 public:
  explicit StoredKinds(const Node& node) : node_(node) {}

  void restore(Value& given, Path& at) {
    if (given.is_number() && std::abs(given.number()) >= kRoundedFrom) {
      read();
      const auto found = integers_.find(given.number());
      if (found != integers_.end()) given = Value::BigInt{choose(found->second, given, at)};
    } else if (std::optional<Value::Binary> bytes = bytes_shown_as(given)) {
      read();
      if (bytes_.contains(*bytes) || places_.contains(to_pointer(at))) given = *std::move(bytes);
    } else {
      each_part(given, at, [&](Value& part) { restore(part, at); });
    }
  }

 private:
  /// Integers that round alike, by their pointers.
  using Alike = std::map<std::string, std::int64_t>;

  static std::int64_t choose(const Alike& alike, const Value& given, const Path& at) {
    const std::int64_t first = alike.begin()->second;
    if (std::ranges::all_of(alike, [first](const auto& one) { return one.second == first; }))
      return first;
    // The program may have reordered a list.
    const auto is_index = [](const Step& step) {
      return std::holds_alternative<std::size_t>(step);
    };
    const auto here = alike.find(to_pointer(at));
    if (here == alike.end() || std::ranges::any_of(at, is_index)) throw_ambiguous(given);
    return here->second;
  }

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
      integers_[static_cast<double>(stored.bigint().value)][to_pointer(at)] = stored.bigint().value;
    }
    each_part(stored, at, [&](Value& part) { note(part, at); });
  }

  const Node& node_;
  bool is_read_ = false;
  std::set<Value::Binary> bytes_;
  std::set<std::string> places_;
  std::map<double, Alike> integers_;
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
    if (by_hash_.size() == kGeneration) older_ = std::exchange(by_hash_, {});
    const std::int64_t integer = is_integer ? shown.bigint().value : 0;
    const std::size_t hash =
        is_integer ? hash_of(name, static_cast<double>(integer)) : hash_of(name, shown.binary());
    const std::optional<Shown> earlier = find(hash);
    by_hash_[hash] = {integer, earlier && (earlier->is_ambiguous || earlier->integer != integer)};
    has_any_ = true;
  }
}

std::optional<ShownKinds::Shown> ShownKinds::find(std::size_t hash) const {
  for (const auto* const generation : {&by_hash_, &older_})
    if (const auto found = generation->find(hash); found != generation->end()) return found->second;
  return std::nullopt;
}

void ShownKinds::restore(Value& given, std::string_view name) {
  if (!has_any_) return;
  const auto recall = [&](const auto& value) {
    const std::lock_guard lock(mutex_);
    return find(hash_of(name, value));
  };
  std::optional<Value::Binary> bytes =
      given == Value::object() ? Value::Binary() : bytes_shown_as(given);
  if (bytes && recall(*bytes)) {
    given = *std::move(bytes);
  } else if (given.is_array()) {
    // A list holds no 64-bit integer.
    for (Value& item : given.items())
      if (!item.is_number()) restore(item, name);
  } else if (given.is_object()) {
    for (auto& [key, member] : given.members()) restore(member, key);
  } else if (const auto shown = given.is_number() ? recall(given.number()) : std::nullopt) {
    if (shown->is_ambiguous) throw_ambiguous(given);
    given = Value::BigInt{shown->integer};
  }
}

void restore_kinds(Value& given, const Node& node) {
  Path at;
  StoredKinds(node).restore(given, at);
}

}  // namespace syncline::c
