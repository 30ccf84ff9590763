#include "storage/contents.hpp"

#include <algorithm>

#include "base/glob.hpp"

namespace syncline::storage {

void Contents::append(std::span<const Record> records) {
  for (const Record& record : records) {
    if (record.kind == RecordKind::kErase) {
      objects_.erase(record.object);
      continue;
    }
    Stored& stored = objects_[record.object];
    if (record.kind == RecordKind::kReset) stored = {};
    if (record.kind == RecordKind::kUpdate)
      stored.tail.push_back(record);
    else
      stored.head = record.bytes;
  }
}

Result<void> Contents::fold(const std::string& object, std::uint64_t upto, Bytes snapshot,
                            std::uint64_t keep_from) {
  const auto found = objects_.find(object);
  if (found == objects_.end()) return no_such_object(object);
  Stored& stored = found->second;
  if (upto < stored.upto) return stale_fold(object, upto, stored.upto);
  stored.snapshot = std::move(snapshot);
  stored.upto = upto;
  std::erase_if(stored.tail,
                [&](const Record& record) { return record.seq <= std::min(upto, keep_from); });
  return {};
}

std::optional<Stored> Contents::load(const std::string& object) const {
  const auto found = objects_.find(object);
  if (found == objects_.end()) return std::nullopt;
  return found->second;
}

std::vector<ListEntry> Contents::list(std::string_view glob, const std::string& after,
                                      std::size_t limit) const {
  std::vector<ListEntry> entries;
  const std::string prefix(glob_prefix(glob));
  auto it = prefix > after ? objects_.lower_bound(prefix) : objects_.upper_bound(after);
  for (; it != objects_.end() && it->first.starts_with(prefix) && entries.size() < limit; ++it)
    if (glob.empty() || glob_match(glob, it->first))
      entries.push_back({it->first, it->second.head});
  return entries;
}

std::vector<ListEntry> Contents::measure(std::string_view glob, const std::string& after,
                                         std::size_t limit) const {
  std::vector<ListEntry> entries = list(glob, after, limit);
  for (ListEntry& entry : entries) entry.sizes = Sizes::of(objects_.at(entry.object));
  return entries;
}

Error no_such_object(const std::string& object) {
  return Error(Code::kNotFound, "storage: cannot compact " + object + ": no such object");
}

Error stale_fold(const std::string& object, std::uint64_t upto, std::uint64_t stored_upto) {
  return Error(Code::kConflict,
               "storage: cannot compact " + object + " up to update " + std::to_string(upto) +
                   ": the stored snapshot already covers update " + std::to_string(stored_upto));
}

Error fold_after_failure(const std::string& object) {
  return storage_error("storage: cannot compact " + object + ": an earlier write failed");
}

Error storage_error(std::string message) {
  return Error(Code::kInternal, "storage", std::move(message));
}

constexpr const char* kUnknownOutcome = "; the change may still have been stored";

Error with_unknown_outcome(const Error& error) {
  return {error.code(), std::string(error.reason()), error.message() + kUnknownOutcome};
}

bool has_unknown_outcome(const Error& error) { return error.message().ends_with(kUnknownOutcome); }

Error damage_error(std::string message) {
  return {Code::kInternal, std::string(kDamaged), std::move(message)};
}

}  // namespace syncline::storage
