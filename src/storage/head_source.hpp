// HeadSource: what a storage offers to an index over the heads of its objects.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "storage/storage.hpp"

namespace syncline::storage {

struct HeadChanges {
  /// Some changes are unknown, so the caller must list all objects. True for the first call.
  bool has_gap = false;
  /// The newest head of each changed object. Attachments are left out.
  std::vector<ListEntry> heads = {};
  bool has_more = false;
};

/// Thread, callbacks and errors: as for Storage::list().
class HeadSource {
 public:
  /// Takes a page of the heads that were stored since the last call. The pages include every append
  /// that any thread or hub has reported as durable. REQUIRES: a store has one caller per hub.
  virtual void take_changes(std::function<void(Result<HeadChanges>)> done) = 0;
  /// As Storage::list(), but examines only `objects`, which are in ascending order.
  virtual void list_among(std::vector<std::string> objects, const std::string& glob,
                          std::size_t limit,
                          std::function<void(Result<std::vector<ListEntry>>)> done) = 0;

 protected:
  ~HeadSource() = default;
};

/// Collects the changes for HeadSource::take_changes(), from the first take() on. Value type.
class HeadJournal {
 public:
  /// The memory for changes that are not taken. Past it: a gap.
  static constexpr std::size_t kBytesMax = std::size_t{16} << 20;
  /// Heads in one page, which the caller decodes in one turn.
  static constexpr std::size_t kPage = 1000;

  void add(const ListEntry& stored);
  /// Notes that heads have changed in an unknown way.
  void lose() { *this = {}; }
  HeadChanges take();

 private:
  std::map<std::string, Bytes> heads_;
  std::size_t bytes_ = 0;
  bool has_gap_ = true;
};

/// The heads of objects among `records`, in their order.
std::vector<ListEntry> heads_in(const std::vector<Record>& records);

}  // namespace syncline::storage
