// Source: the stored value that an assigned value was read from. JSON cannot say which kinds that
// has, or which list element it is.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "content/content_node.hpp"
#include "syncline/path.hpp"

namespace syncline::content {

class MoveLog;

struct Source {
  ContentNode content;
  /// Set for a list element. Inserting it is a move if the same edit removes it.
  std::optional<ID> element = {};
  /// parts_of() the element.
  std::vector<ID> parts = {};
  /// The edit in which `element` was live.
  const MoveLog* log = nullptr;
  std::uint64_t edit = 0;
};
using SharedSource = std::shared_ptr<const Source>;

/// The source of the part of an assigned value at `path`.
struct SourceAt {
  Path path;
  SharedSource source;
};

/// Copies `stored`, which is the list element `element` if that is given. `log` may be null.
/// Returns null if it nests too deep.
SharedSource read_source(const Element& stored, std::optional<ID> element, const MoveLog* log);
/// Returns the source of a member or element inside `source`, or null.
SharedSource part_of(const Source& source, const Path& path);

/// Returns the IDs of the members and elements in `type` at any depth, in an order that all equal
/// values share.
std::vector<ID> parts_of(SharedType& type);

/// A record's key member with its value, and the names of all its members.
struct RecordKey {
  /// Return nullopt for anything but an object with a key member.
  static std::optional<RecordKey> of(const Value& json);
  static std::optional<RecordKey> of(const Element& stored);

  /// Whether `inserted`, which has the same key, is this record. Lists have keys of their own, so
  /// one must have all members of the other. A note such as {"id": 7} is another record.
  bool fits(const RecordKey& inserted) const;

  std::string key;
  /// Sorted.
  std::vector<std::string> names;
};

/// Finds records by their key.
template <typename T>
class RecordsByKey {
 public:
  bool empty() const { return records_.empty(); }
  void clear() { records_.clear(); }
  void add(RecordKey key, T value) {
    std::string name = key.key;
    records_[std::move(name)].emplace_back(std::move(key), std::move(value));
  }
  void erase_if(const RecordKey& key, const auto& is_stale) {
    if (const auto named = records_.find(key.key); named != records_.end())
      std::erase_if(named->second, [&](const auto& record) { return is_stale(record.second); });
  }
  /// Returns the only record that fits `key`, or null.
  const T* find(const RecordKey& key) const {
    const auto named = records_.find(key.key);
    if (named == records_.end() || named->second.size() > kNamesakesMax) return nullptr;
    const T* found = nullptr;
    for (const auto& [other, value] : named->second) {
      if (!other.fits(key)) continue;
      if (found != nullptr) return nullptr;
      found = &value;
    }
    return found;
  }

 private:
  /// A key that more records have identifies none of them.
  static constexpr std::size_t kNamesakesMax = 16;

  std::map<std::string, std::vector<std::pair<RecordKey, T>>> records_;
};

}  // namespace syncline::content
