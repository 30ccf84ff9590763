// The part of a history that is stored with the object itself: a mark in its head, and notes in its
// log. Together they say which log records are versions (docs/internals/formats.md#history).
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "encoding/lib0.hpp"

namespace syncline::stored {

/// Value type.
struct HistoryMark {
  static constexpr std::uint64_t kOpen = encoding::kMaxSafeInteger;

  /// History was on for the log records with after < seq <= until.
  struct Span {
    std::uint64_t after = 0;
    std::uint64_t until = kOpen;

    friend bool operator==(const Span&, const Span&) = default;
  };

  /// The archive has this many versions. They end with the log record `seq`, made at `time_ms`.
  std::uint64_t versions = 0;
  std::uint64_t seq = 0;
  std::int64_t time_ms = 0;
  /// The spans that are not completely archived, oldest first.
  std::vector<Span> spans = {};

  bool recording() const { return !spans.empty() && spans.back().until == kOpen; }
  /// Whether a log record belongs to the history and is not archived yet.
  bool covers(std::uint64_t record) const {
    return record > seq && std::ranges::any_of(spans, [record](const Span& span) {
             return record > span.after && record <= span.until;
           });
  }
  /// The log must keep the records after this one. A span's baseline has the number `after`.
  std::uint64_t keep_from() const {
    if (spans.empty()) return kOpen;
    return spans.front().after > seq ? spans.front().after - 1 : seq;
  }

  void write(encoding::Writer& writer) const {
    writer.var_uint(versions);
    writer.var_uint(seq);
    writer.var_uint(static_cast<std::uint64_t>(time_ms));
    writer.var_uint(spans.size());
    for (const Span& span : spans) {
      writer.var_uint(span.after);
      writer.var_uint(span.until);
    }
  }
  static HistoryMark read(encoding::Reader& reader) {
    HistoryMark mark{.versions = reader.var_uint(),
                     .seq = reader.var_uint(),
                     .time_ms = static_cast<std::int64_t>(reader.var_uint())};
    for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left)
      mark.spans.push_back({.after = reader.var_uint(), .until = reader.var_uint()});
    return mark;
  }

  friend bool operator==(const HistoryMark&, const HistoryMark&) = default;
};

/// A log record that follows another and has its sequence number. It does not change the document.
enum class HistoryNote : std::uint8_t {
  kBaseline = 1,    ///< history starts here; the content is a room snapshot
  kCompaction = 2,  ///< the record before it is a room snapshot
  kNoVersion = 3,   ///< the record before it changed nothing in the room's document
  kCredits = 4,     ///< the content is the Credits of the update before it; also without a history
  kRejected = 5,    ///< the record before it only reserves the IDs of a rejected write
};

/// A note starts with an empty update and its kind. No update goes on after these two bytes.
inline constexpr std::size_t kNotePrefixBytes = 3;

inline Bytes encode_note(HistoryNote note, ByteView content = {}) {
  Bytes bytes(kNotePrefixBytes + content.size());
  bytes[kNotePrefixBytes - 1] = static_cast<std::uint8_t>(note);
  std::ranges::copy(content, bytes.begin() + kNotePrefixBytes);
  return bytes;
}

inline std::optional<HistoryNote> note_in(ByteView record) {
  if (record.size() < kNotePrefixBytes || record[0] != 0 || record[1] != 0) return std::nullopt;
  return static_cast<HistoryNote>(record[kNotePrefixBytes - 1]);
}

}  // namespace syncline::stored
