// The store of append-only logs that epidemic broadcast trees replicate.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "base/bytes.hpp"
#include "ssb/crypto.hpp"
#include "syncline/error.hpp"

namespace syncline::ssb {

/// Any 1 to tuning::kLogIdBytesMax bytes.
using LogId = std::string;
/// The position of an entry in its log, from 1. The sequence of a log is that of its last entry.
using Sequence = std::uint64_t;

struct Appended {
  /// The number of entries, from the first, that the store accepted.
  std::size_t count = 0;
  /// Why the next entry was rejected; it is logged. Leave it empty to postpone the rest silently.
  /// In both cases that peer is not asked for the log again until Ebt::refresh() or a reconnect.
  std::optional<Error> error;
};

/// Entries are opaque, non-empty bytes, which the store verifies. append() and on_duplicate() may
/// call any method of the Ebt; the other methods must not call it.
class Logs {
 public:
  virtual ~Logs() = default;

  /// Whether `peer` may learn of the log and read it. Asked before every note and batch.
  virtual bool offers(const PublicKey& peer, const LogId& log) const = 0;
  /// Whether to fetch the log from `peer`. The id comes from the network and may be unknown.
  virtual bool wants(const PublicKey& peer, const LogId& log) const = 0;
  /// Whether `peer` writes the log. Its author is the preferred source, which saves hops.
  virtual bool is_author(const PublicKey& peer, const LogId& log) const = 0;

  /// Returns an entry for `peer`, up to the sequence given to Ebt::advance(). The view must stay
  /// valid until the next call on the store. An empty view pauses the log, until Ebt::refresh() or
  /// until the peer states a new length.
  virtual ByteView read(const PublicKey& peer, const LogId& log, Sequence sequence) = 0;

  /// Verifies and stores consecutive entries of a wanted log. `first` follows the last accepted
  /// entry. Call Ebt::advance() once they may be passed on. The views end with the call.
  virtual Appended append(const PublicKey& peer, const LogId& log, Sequence first,
                          std::span<const ByteView> entries) = 0;
  /// Reports an entry at a position that is already filled: a second copy, or a fork.
  virtual void on_duplicate(const PublicKey& /*peer*/, const LogId& /*log*/, Sequence /*sequence*/,
                            ByteView /*entry*/) {}
};

}  // namespace syncline::ssb
