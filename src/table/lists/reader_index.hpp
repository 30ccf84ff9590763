// ReaderIndex: finds the stored objects that a caller might read, so that a list need not examine
// the others. See docs/internals/decisions/0113-index-of-readers.md.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/callback_scope.hpp"
#include "storage/head_source.hpp"
#include "table/lists/audience.hpp"

namespace syncline::table {

/// One per hub. Identity. Thread: the storage's executor.
class ReaderIndex {
 public:
  /// `storage` must outlive it.
  explicit ReaderIndex(storage::Storage& storage) : storage_(storage) {}
  ReaderIndex(const ReaderIndex&) = delete;
  ReaderIndex& operator=(const ReaderIndex&) = delete;

  /// Adds the heads that were stored since the last call, and calls `done`, possibly at once. If
  /// the index has to be built, that goes on in the background. Errors: those of the storage.
  void update(std::function<void(const Result<void>&)> done);
  /// While it is false, lists must scan the storage.
  bool is_ready() const { return state_ == State::kReady; }

  /// Returns the first `count` candidates that begin with `prefix` and come after `after`, in
  /// ascending order. They are valid in this turn. REQUIRES: is_ready(), and count > 0.
  std::vector<std::string_view> candidates(const ListCaller& caller, std::string_view prefix,
                                           const std::string& after, std::size_t count) const;

 private:
  enum class State { kEmpty, kBuilding, kBuilt, kReady };
  /// The URLs are keys of `objects_`.
  using ByName = std::map<std::string, std::set<std::string_view>>;
  using Waiting = std::vector<std::function<void(const Result<void>&)>>;

  void take_changes();
  void finish_update(const Result<void>& result);
  void rebuild();
  void read_heads(const std::string& after);
  void put(const storage::ListEntry& stored);

  storage::Storage& storage_;
  /// kBuilt lacks the changes that were made during the build.
  State state_ = State::kEmpty;
  /// Each object that exists, with the names of its audience.
  std::map<std::string, std::vector<ByName::iterator>> objects_;
  ByName by_name_;
  /// The callers that the running update answers, and those that need the next one.
  Waiting updating_;
  Waiting waiting_;
  CallbackScope scope_;
};

}  // namespace syncline::table
