// Baseline: a value as a writer read it. An assignment with a baseline writes only what differs
// from it, so the changes that other clients made since then stay.
#pragma once

#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "content/engine_names.hpp"
#include "content/writer.hpp"

namespace syncline::content {

struct Baseline {
  /// The IDs of a value and of its members or elements, in their order.
  struct Units {
    std::optional<ID> id;
    std::vector<Units> parts;
  };

  Value json;
  Units units;

  /// Copies `type`.
  static Baseline of(SharedType& type);
  /// `json` was just assigned to `type`. Finds the IDs of its parts there.
  static Baseline of(SharedType& type, Value json);
};

/// The part of a baseline that concerns one member or element. Cheap to copy.
struct Seen {
  /// Without a baseline, the writer saw what is stored now.
  bool has_baseline = false;
  /// Null if the writer saw no value there.
  const Value* json = nullptr;
  const Baseline::Units* units = nullptr;

  static Seen of(const Baseline* baseline) {
    return baseline != nullptr ? Seen{true, &baseline->json, &baseline->units} : Seen();
  }
  static Seen nothing() { return {true}; }

  std::optional<ID> id() const { return units != nullptr ? units->id : std::nullopt; }
  /// The member or element at `index`, whose value is `part`.
  Seen at(std::size_t index, const Value& part) const {
    return {true, &part,
            units != nullptr && index < units->parts.size() ? &units->parts[index] : nullptr};
  }
  /// Whether `unit`, which differs from what was read, is a later write of this very client.
  /// An assignment overwrites those, as it does without other clients. A draft does not.
  bool is_own_write(const Writer& writer, const Doc& doc, const std::optional<ID>& unit) const {
    return !writer.is_draft() && units != nullptr && (units->id || !units->parts.empty()) && unit &&
           doc.writes_under(unit->client);
  }
};

/// Finds the members of a Seen by name.
class SeenMembers {
 public:
  explicit SeenMembers(Seen map);
  Seen operator[](std::string_view name) const;

 private:
  Seen absent_;
  std::map<std::string_view, Seen> members_;
};

/// Returns `base` with the changes that lead to `ours` and those that lead to `theirs`.
std::string merge_strings(std::string_view base, std::string_view ours, std::string_view theirs);
/// The same for plain values, member by member. Where both changed a value, `ours` wins.
Value merge_values(const Value& base, const Value& ours, const Value& theirs);

}  // namespace syncline::content
