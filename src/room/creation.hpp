// Creation: what a `create` asks for, judged before anything of it exists.
#pragma once

#include <optional>

#include "bus/message.hpp"
#include "crdt/update.hpp"
#include "room/ports.hpp"
#include "stored/head.hpp"

namespace syncline::room {

struct Creation {
  /// Without incarnation, time and base_seq.
  stored::Head head;
  std::optional<crdt::Update> initial;
};

/// The rules that a request gives an object of `owner`. kMalformed; kUnauthenticated where nobody
/// could ever write it.
Result<access::Rules> rules_for(const Value& access, std::string_view owner);

/// kMalformed (rules, identities, nonce, state), kSchema (the first state does not keep to
/// the schema; a schema that is none is kMalformed), kUnauthenticated (nobody would own it),
/// kTooLarge, kDenied (a rule of `now.hub` forbids a part of the first state).
Result<Creation> judge_creation(const bus::Create& request, std::string_view identity,
                                const access::Token* token, const access::Circumstances& now = {});

/// Completes the head of a new object. `base_seq`: the last number of its predecessor's log.
stored::Head new_head(stored::Head head, const std::string& url, std::uint64_t base_seq,
                      const Ports& ports);

}  // namespace syncline::room
