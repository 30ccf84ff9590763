// The ID of an attached file, which a client derives from the content while it is offline
// (docs/reference/protocol.md#attached-files). Nobody else can put other bytes behind that ID.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/bytes.hpp"

namespace syncline::bus {

using Sha256 = Bytes (*)(ByteView message);

/// A proof is a random salt, followed by the content's digest.
inline constexpr std::size_t kFileSaltBytes = 16;
inline constexpr std::size_t kFileDigestBytes = 32;

/// A hash chain over a file's parts, so that no client needs the whole file in memory. Value type.
class FileDigest {
 public:
  explicit FileDigest(Sha256 sha256) : sha256_(sha256) {}

  void add(ByteView part);
  const Bytes& value() const { return value_; }

 private:
  Sha256 sha256_;
  Bytes value_ = Bytes(kFileDigestBytes);
};

std::string attached_file_id(Sha256 sha256, ByteView proof, std::string_view type);

}  // namespace syncline::bus
