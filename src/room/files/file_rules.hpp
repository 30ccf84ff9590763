// The checks and answers of file requests, which are the same on a hub and on a peer.
#pragma once

#include <cstdint>
#include <string>

#include "base/result.hpp"
#include "bus/file_proof.hpp"
#include "bus/message.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

Value file_reference(const std::string& file, std::uint64_t size, const std::string& type);

/// Whether the ID of an `attach` follows from its proof and type. `sha256` may be null.
Result<void> check_attached_id(bus::Sha256 sha256, const bus::File& request);
/// Whether a `write` or `finish` continues an upload that has `size` bytes.
Result<void> check_upload_step(const bus::File& request, std::uint64_t size);
/// Whether a file may have `bytes`, when all files of the object have `total` with it.
Result<void> check_file_bytes(const FileLimits& limits, const std::string& url, std::uint64_t bytes,
                              std::uint64_t total);
/// Whether another upload may begin.
Result<void> check_file_counts(const std::string& url, std::uint64_t files, std::uint64_t uploads);
Result<void> check_read_offset(std::uint64_t offset, std::uint64_t size);

Error no_such_file(const std::string& url);
Error damaged_file(const std::string& url);
Error interrupted_upload(const std::string& url, const std::string& why);

}  // namespace syncline::room
