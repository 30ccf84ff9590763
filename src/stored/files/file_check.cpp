#include "stored/files/file_check.hpp"

#include <algorithm>

#include "bus/files.hpp"
#include "storage/attachment_keys.hpp"

namespace syncline::stored {

void FileCheck::add_object(const Head& head) {
  if (head.has_files && !head.deleted_ms) objects_[head.origin().incarnation] = head.url;
}

Result<void> FileCheck::add_key(const std::string& key, const storage::Stored& stored) {
  if (!storage::is_file_record_key(key)) {
    if (!stored.tail.empty()) part_bytes_[key] = stored.tail.back().bytes.size();
    return {};
  }
  SYNCLINE_TRY_ASSIGN(record, FileRecord::decode(stored.head));
  if (record && record->complete) records_[key] = *std::move(record);
  return {};
}

std::vector<std::string> FileCheck::missing_parts() const {
  std::vector<std::string> missing;
  for (const auto& [key, record] : records_) {
    const FileKey file = FileKey::parse(key);
    if (!objects_.contains(file.incarnation)) continue;
    for (std::uint64_t part = 0; part < record.parts(); ++part) {
      const auto found = part_bytes_.find(file.part(part));
      const std::uint64_t rest = record.size - part * bus::kFilePartBytes;
      if (found != part_bytes_.end() &&
          found->second == std::min<std::uint64_t>(rest, bus::kFilePartBytes))
        continue;
      missing.push_back(file.part(part));
      break;
    }
  }
  return missing;
}

std::optional<std::string> FileCheck::object_of(const std::string& key) const {
  const auto found = objects_.find(FileKey::parse(key).incarnation);
  return found == objects_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace syncline::stored
