// CopyIndex: lists the objects of a data file, and those that a start must read
// (docs/internals/formats.md#index-of-copies).
//
// It wraps the storage, so that an object's first append of a run also marks it as active, in the
// same commit. Only a snapshot marks objects as resting. So a crash can leave too many objects
// active, but never too few.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "storage/storage.hpp"

namespace syncline::sync {

/// Identity. Thread: the executor.
class CopyIndex final : public storage::Storage {
 public:
  enum class State : std::uint8_t {
    /// The object has neither a copy nor a rejected edit.
    kAbsent = 0,
    /// The hub has all of the copy, and it has no rejected edit.
    kResting = 1,
    kActive = 2,
  };

  /// REQUIRES: a failed append of `inner`, which outlives this, takes all open appends with it.
  explicit CopyIndex(Storage& inner) : inner_(inner) {}

  /// Reads the file's index. A missing or damaged one leaves is_stored() false.
  /// Errors: those of the disk; kUnavailable for a newer format.
  void read(std::function<void(Result<void>)> done);
  /// Whether the file has an index, which appends then keep up to date.
  bool is_stored() const { return is_stored_; }
  /// Gives the file an index. REQUIRES: set() has described all of its objects.
  void create();
  /// Writes a snapshot, if the stored index lacks a change. A failure only slows the next start.
  void write();

  /// REQUIRES: `state` is true once the appends that were made so far are stored.
  void set(const std::string& url, State state);
  bool is_resting(const std::string& url) const;
  /// Returns the sorted URLs in `state`, which is not kAbsent.
  std::vector<std::string> urls(State state) const;

  storage::Ticket append(std::vector<storage::Record> records,
                         std::function<void(Result<storage::Ticket>)> on_durable) override;
  void load(const std::string& object,
            std::function<void(Result<std::optional<storage::Stored>>)> done) override {
    inner_.load(object, std::move(done));
  }
  void fold(const std::string& object, std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from,
            std::function<void(Result<void>)> done) override {
    inner_.fold(object, upto, std::move(snapshot), keep_from, std::move(done));
  }
  void list(const std::string& glob, const std::string& after, std::size_t limit,
            std::function<void(Result<std::vector<storage::ListEntry>>)> done) override {
    inner_.list(glob, after, limit, std::move(done));
  }

 private:
  Result<void> decode(const storage::Stored& stored);
  Bytes encode() const;

  Storage& inner_;
  std::map<std::string, State> states_;
  /// The objects whose mark is stored, or on its way.
  std::set<std::string> marked_;
  std::uint64_t seq_ = 0;
  bool is_stored_ = false;
  bool is_changed_ = false;
  CallbackScope scope_;
};

}  // namespace syncline::sync
