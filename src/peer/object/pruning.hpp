// Decides which checkpoints are in force, and which entries they make unnecessary.
//
// A late entry may name one whose fingerprint the checkpoints have forgotten. The entries and the
// older checkpoint that lead up to it then stay, until a checkpoint covers the late entry too.
#pragma once

#include <set>
#include <span>
#include <vector>

#include "peer/object/coverage.hpp"
#include "peer/object/membership.hpp"

namespace syncline::peer {

struct Pruning {
  /// The checkpoints that stay. It refers to the entries.
  Coverage coverage;
  /// Those of them that stay only for late entries.
  std::set<Hash> outdated;
  std::vector<Hash> covered;
  /// The entries to drop although no checkpoint has their fingerprints.
  std::vector<Hash> passed;
};

struct PruningInput {
  const Membership& membership;
  /// Sorted by hash.
  std::span<const Entry* const> entries;
  /// The keys that this peer has. Without any it is a relay, and needs no checkpoint's content.
  const std::set<KeyId>& keys;
  /// The entries that were shown although they are beyond their log's limit.
  const std::set<Hash>& shown;
};

Pruning plan_pruning(const PruningInput& input);

/// A co-owner's checkpoint becomes void with its removal, unless another writer builds on it.
/// Returns the entries that are then needed to bring the other members' edits back.
std::set<Hash> find_reserve(const PruningInput& input);

/// Entries of a forked log are not passed, since a position does not identify them.
bool is_passed(const Data& data, const Coverage& coverage, const Membership& membership);

}  // namespace syncline::peer
