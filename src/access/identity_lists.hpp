// Reads the identities that a subject `at:POINTER` finds: one string, a list, or a set.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "access/stored.hpp"

namespace syncline::access {

/// Whether `value` names `identity` in any spelling. An entry of a list or set may be a glob. A
/// long shared list is read only once after each change. Thread: that of the value's document.
bool names_identity(const Stored& value, std::string_view identity);

/// Returns the key under which a set stores `identity`.
std::string set_key_of(std::string_view identity);
/// Returns the string that a set stores under `key`; nullopt for any other key.
std::optional<std::string> set_string_of(std::string_view key);
/// Returns the canonical form of an identity or a glob of identities; nullopt for other text.
std::optional<std::string> canonical_identities(std::string_view text);

/// The entries of lists and sets that this thread has read, for tests of cost.
std::uint64_t identity_entries_read();

}  // namespace syncline::access
