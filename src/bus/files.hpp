// What the senders and the receivers of bus::File share (docs/reference/protocol.md#files).
#pragma once

#include <cstddef>
#include <string>

#include "base/result.hpp"

namespace syncline::bus {

/// The size of each part of a file but its last. It is fixed by the protocol and the stored format.
inline constexpr std::size_t kFilePartBytes = std::size_t{256} << 10;

/// The longest media type.
inline constexpr std::size_t kMediaTypeBytes = 255;

/// Returns the default for an empty type. A media type goes into an HTTP header as it is.
Result<std::string> media_type(const std::string& type);

/// The values of File::op.
namespace file_op {
inline constexpr const char* kBegin = "begin";
/// Begins or continues the upload of a file whose ID the client has derived (file_proof.hpp).
inline constexpr const char* kAttach = "attach";
inline constexpr const char* kWrite = "write";
inline constexpr const char* kFinish = "finish";
inline constexpr const char* kAbort = "abort";
inline constexpr const char* kDescribe = "describe";
inline constexpr const char* kRead = "read";
inline constexpr const char* kDelete = "delete";
inline constexpr const char* kList = "list";
/// Answered by the session. No room accepts it.
inline constexpr const char* kLink = "link";
}  // namespace file_op

}  // namespace syncline::bus
