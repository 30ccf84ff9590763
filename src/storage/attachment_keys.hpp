// The keys of attachments: what a room stores beside its object. These are the parts of its history
// (stored/history/archive.hpp) and its files (stored/files/file_store.hpp).
#pragma once

#include <string_view>

namespace syncline::storage {

inline constexpr std::string_view kHistoryPrefix = "~history/";
inline constexpr std::string_view kFileRecordPrefix = "~files/record/";
inline constexpr std::string_view kFilePartPrefix = "~files/part/";
/// The signed entries of a peer's files (peer/files/file_catalog.hpp).
inline constexpr std::string_view kFileEntryPrefix = "~files/entry/";

/// Such keys sort after every URL, so a list of objects can stop at the first one.
inline bool is_attachment_key(std::string_view key) { return key.starts_with('~'); }

inline bool is_history_key(std::string_view key) { return key.starts_with(kHistoryPrefix); }
inline bool is_file_record_key(std::string_view key) { return key.starts_with(kFileRecordPrefix); }
inline bool is_file_key(std::string_view key) {
  return is_file_record_key(key) || key.starts_with(kFilePartPrefix) ||
         key.starts_with(kFileEntryPrefix);
}

}  // namespace syncline::storage
