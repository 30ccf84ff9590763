#include "room/files/file_rules.hpp"

#include "bus/files.hpp"

namespace syncline::room {

Value file_reference(const std::string& file, std::uint64_t size, const std::string& type) {
  return Value::object({{"file", file}, {"size", size}, {"type", type}});
}

Result<void> check_attached_id(bus::Sha256 sha256, const bus::File& request) {
  if (sha256 == nullptr)
    return Error(Code::kMalformed, "unsupported", "this host does not support attached files");
  if (request.bytes && request.bytes->size() == bus::kFileSaltBytes + bus::kFileDigestBytes &&
      request.file == bus::attached_file_id(sha256, *request.bytes, request.type))
    return {};
  return Error(Code::kMalformed, "invalid attached file: its ID does not match its proof and type");
}

Result<void> check_upload_step(const bus::File& request, std::uint64_t size) {
  if (request.op == bus::file_op::kFinish) {
    if (request.size == size) return {};
    return Error(Code::kMalformed, "the upload has " + std::to_string(size) + " bytes, not " +
                                       std::to_string(request.size));
  }
  const std::size_t bytes = request.bytes ? request.bytes->size() : 0;
  if (request.offset != size || size % bus::kFilePartBytes != 0 || bytes == 0 ||
      bytes > bus::kFilePartBytes)
    return Error(Code::kMalformed, "invalid part at offset " + std::to_string(request.offset) +
                                       ": send the parts in order, each but the last with " +
                                       std::to_string(bus::kFilePartBytes) + " bytes");
  return {};
}

Result<void> check_file_bytes(const FileLimits& limits, const std::string& url, std::uint64_t bytes,
                              std::uint64_t total) {
  if (bytes > limits.file_bytes)
    return Error(Code::kTooLarge, "file_too_large",
                 "the file exceeds the limit of " + std::to_string(limits.file_bytes) +
                     " bytes (limits.file_bytes)");
  if (total > limits.object_bytes)
    return Error(Code::kTooLarge, "files_full",
                 "the files of " + url + " would exceed the limit of " +
                     std::to_string(limits.object_bytes) +
                     " bytes (limits.object_file_bytes): delete unused ones");
  return {};
}

Result<void> check_file_counts(const std::string& url, std::uint64_t files, std::uint64_t uploads) {
  if (files + uploads >= kFilesPerObject)
    return Error(Code::kTooLarge, "files_full",
                 url + " has " + std::to_string(kFilesPerObject) +
                     " files, which is the limit: delete unused ones");
  if (uploads >= kUploadsPerObject)
    return Error(Code::kTooFast, url + " has " + std::to_string(kUploadsPerObject) +
                                     " uploads in progress: try again later");
  return {};
}

Result<void> check_read_offset(std::uint64_t offset, std::uint64_t size) {
  if (offset < size && offset % bus::kFilePartBytes == 0) return {};
  return Error(Code::kMalformed,
               "invalid offset " + std::to_string(offset) + ": expected a multiple of " +
                   std::to_string(bus::kFilePartBytes) + " below " + std::to_string(size));
}

Error no_such_file(const std::string& url) {
  return {Code::kNotFound, "no_file", url + " has no file with this ID"};
}

Error damaged_file(const std::string& url) {
  return {Code::kInternal, "storage",
          "a file of " + url + " is damaged: a part is missing; run `syncline check`"};
}

Error interrupted_upload(const std::string& url, const std::string& why) {
  return {Code::kUnavailable, "upload_interrupted",
          "the upload to " + url + " was interrupted (" + why + "): upload the file again"};
}

}  // namespace syncline::room
