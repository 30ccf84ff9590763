// HistoryIndex: the table of contents of an object's archive.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "encoding/lib0.hpp"

namespace syncline::stored {

/// Numbers one stored part of an archive, from 1. The numbers of erased parts are used again.
using HistorySlot = std::uint64_t;

/// Value type.
struct HistoryIndex {
  /// The changes that make the versions base + 1 to `last`.
  struct Segment {
    std::uint64_t base = 0;
    std::uint64_t last = 0;
    /// Of version base + 1.
    std::int64_t first_time_ms = 0;
    HistorySlot slot = 0;
    /// It takes too long to replay, and waits to be split.
    bool oversized = false;
  };
  /// A named version has a snapshot of its own, so it outlives its segment.
  struct Named {
    std::string name;
    std::string by;
    std::int64_t time_ms = 0;
    HistorySlot slot = 0;
  };

  /// Oldest first, without gaps.
  std::vector<Segment> segments;
  /// Snapshots by version. Each is the start of the segment that has it as `base`.
  std::map<std::uint64_t, HistorySlot> checkpoints;
  /// By version.
  std::map<std::uint64_t, Named> names;
  /// The bytes of the parts. Those that an earlier release stored are missing until they are read.
  std::map<HistorySlot, std::uint64_t> sizes;

  /// The version with this name; 0 if there is none.
  std::uint64_t version_named(const std::string& name) const;
  /// The slots in use, ascending.
  std::vector<HistorySlot> slots() const;
  HistorySlot free_slot() const;

  /// Removes the segments that end before `version`, with their checkpoints.
  void drop_before(std::uint64_t version);
  /// Removes the oldest segments until the rest and their checkpoints have at most `bytes`. The
  /// newest segment stays.
  void drop_to_fit(std::uint64_t bytes);
  /// Removes what lies beyond the `archived` versions, and names beyond the version `last`. An
  /// index is ahead of its object after a crash, or in a backup of a cluster.
  void drop_beyond(std::uint64_t archived, std::uint64_t last);

  void write(encoding::Writer& writer) const;
  /// Fails the reader on malformed input.
  static HistoryIndex read(encoding::Reader& reader);
};

}  // namespace syncline::stored
