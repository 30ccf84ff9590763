// What a run is about, drawn from its seed: who is there, and which objects with which rules.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "syncline/value.hpp"

namespace syncline::sim {

struct PlannedObject {
  std::string url;
  /// "owner", "open", "private"; "paths": open, but for the members of "locked", the owner's.
  std::string rules;
  /// Its owner makes it "owner" in the middle of the run.
  bool closes = false;
  /// Its owner offers it to this participant in the middle, who takes it over.
  std::optional<std::size_t> heir = std::nullopt;
  /// What one participant writes and what another does may break it together.
  bool has_schema = false;
  /// Index of the participant that creates it.
  std::size_t owner = 0;
  /// Indexes of those invited.
  std::vector<std::size_t> invited;

  Value access() const {
    if (rules != "paths") return rules;
    return Value::parse(R"({"rules": [
        {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
        {"effect": "allow", "actions": ["write", "administer"], "who": "owner"},
        {"effect": "allow", "actions": "write", "who": "*", "path": "/marks"},
        {"effect": "allow", "actions": "write", "who": "*", "path": "/gone"},
        {"effect": "allow", "actions": "write", "who": "*", "path": "/list"},
        {"effect": "allow", "actions": "write", "who": "*", "path": "/map"},
        {"effect": "allow", "actions": "write", "who": "*", "path": "/text"}]})");
  }
  Value schema() const {
    if (!has_schema) return {};
    return Value::parse(
        R"({"properties": {"map": {"maxProperties": 2}, "list": {"maxItems": 3}}})");
  }

  bool may_read(std::size_t participant) const {
    if (rules != "private" || participant == owner) return true;
    for (const std::size_t one : invited)
      if (one == participant) return true;
    return false;
  }
  /// At some time in the run.
  bool may_own(std::size_t participant) const {
    return participant == owner || participant == heir;
  }
  /// Whoever does not own it writes, too: until it is closed, and everywhere but in "locked".
  bool is_shared() const { return rules == "open" || rules == "paths"; }
  /// At some time in the run.
  bool may_write(std::size_t participant) const { return is_shared() || may_own(participant); }
};

struct Plan {
  std::size_t participants = 2;
  /// Who the attacker says it is: one of the participants, or (their number) somebody else.
  /// Nothing: nobody attacks.
  std::optional<std::size_t> attacker = std::nullopt;
  /// It uses others' client ids. Then no old backup is put back under the hub: nobody can tell any
  /// more what stood under the ids that it has lost
  /// (docs/internals/decisions/0013-recovery-after-a-restore.md).
  bool steals_ids = false;
  /// It sends back all that it hears.
  bool echoes = false;
  /// This one does not know that it may not write: its connection tells it otherwise. None: as
  /// large as `participants`.
  std::size_t liar = 0;
  std::vector<PlannedObject> objects;
  /// Those that have a disk: they keep their objects, queues and parked edits over crashes.
  std::set<std::size_t> keepers;
  /// Those of them that decide about conflicts themselves, at random.
  std::set<std::size_t> deciders;

  /// REQUIRES: one with this URL.
  const PlannedObject& find(const std::string& url) const {
    return *std::ranges::find(objects, url, &PlannedObject::url);
  }
};

/// For the trace.
inline std::string describe(const Plan& plan) {
  std::string out = std::to_string(plan.participants) + " participants";
  const auto name = [&](const char* what, std::size_t participant) {
    out += std::string(", ") + what + " p" + std::to_string(participant);
  };
  if (plan.liar < plan.participants) name("liar", plan.liar);
  if (plan.attacker) name("attacker", *plan.attacker);
  for (const std::size_t one : plan.keepers)
    name(plan.deciders.contains(one) ? "decider" : "keeper", one);
  for (const PlannedObject& object : plan.objects) {
    out += "; " + object.url + " " + object.rules + (object.closes ? " closes" : "") +
           (object.has_schema ? " schema" : "");
    name("owner", object.owner);
    if (object.heir) name("heir", *object.heir);
  }
  return out;
}

inline std::string identity_of(std::size_t participant) {
  return "hyperty://sim/p" + std::to_string(participant);
}

}  // namespace syncline::sim
