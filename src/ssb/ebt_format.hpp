// The messages of epidemic broadcast trees, and their two encodings.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>
#include <vector>

#include "base/result.hpp"
#include "ssb/logs.hpp"
#include "ssb/rpc_frame.hpp"

namespace syncline::ssb {

/// The state of one log at the sender.
struct Note {
  LogId log;
  /// Empty if the sender does not replicate the log.
  std::optional<Sequence> sequence;
  /// Asks the receiver to push the entries after `sequence`. False ends such a request.
  bool push = false;

  friend bool operator==(const Note&, const Note&) = default;
};
using Notes = std::vector<Note>;

/// Consecutive entries of one log. It does not own them.
struct EntryBatch {
  LogId log;
  Sequence first = 1;
  std::vector<ByteView> entries;
};

/// One round of the comparison in clock_summary.hpp.
struct Summary {
  using Digest = std::array<std::uint8_t, 16>;
  struct Bucket {
    std::uint32_t index = 0;
    /// Empty: the sender has sent its notes for this bucket, and asks for the receiver's.
    std::optional<Digest> digest;
  };

  unsigned depth = 0;
  std::vector<Bucket> buckets;
};

using EbtMessage = std::variant<Notes, EntryBatch, Summary>;

class EbtFormat {
 public:
  struct Traits {
    std::string_view method;
    Value::Array args;
    BodyType body_type = BodyType::kBinary;
    /// True: a session opens with a Summary, and a frame holds many entries. False, as stock peers
    /// expect: it opens with a note for every log, a frame holds one entry, and unwanted logs are
    /// declined.
    bool compact = true;
  };

  virtual ~EbtFormat() = default;
  virtual const Traits& traits() const = 0;
  /// REQUIRES: the message fits the traits.
  virtual Bytes encode(const EbtMessage& message) const = 0;
  /// The entries point into `body`. Errors: kMalformed, kTooLarge.
  virtual Result<EbtMessage> decode(const Body& body) const = 0;
};

/// Syncline's binary format, on the method `syncline.replicate`.
const EbtFormat& binary_ebt_format();
/// EBT version 3 for classic feeds, on the method `ebt.replicate`. A log id is a feed id.
const EbtFormat& classic_ebt_format();

}  // namespace syncline::ssb
