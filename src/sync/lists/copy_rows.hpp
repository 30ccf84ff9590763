// CopyRows: derives the rows of the device's copies, from the document of an open one and from the
// journal of a closed one. A copy gets its row only once a list may show it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sync/lists/rows.hpp"

namespace syncline::sync {

/// Identity. Thread: its syncer's executor.
class CopyRows {
 public:
  /// Both must outlive it.
  CopyRows(const LocalPorts& ports, Rows& rows) : ports_(ports), rows_(rows) {}

  /// Compares a copy that the start has read with its row, ahead of the next index of copies.
  void check(const std::string& url, const Kept& kept);
  /// Begins to follow the copies, unless it does already. REQUIRES: the data file is read.
  void start();
  /// Stores the rows of the open copies, and calls nothing back from then on.
  void close();

  /// Notes that the copy, or its unsent work, may have changed. update() follows.
  void touch(const std::string& url);
  /// The same after a local edit.
  void on_edited(const std::string& url);
  /// The program has made a new object at this URL.
  void on_created(const std::string& url);
  void on_deleted(const std::string& url);
  /// The copy is about to leave memory, and stays in the data file.
  void on_closing(const Replica& replica);
  void on_ended(const Replica& replica);
  /// Derives the rows of the copies that were touched.
  void update();

  /// Calls back, perhaps at once, when the rows of all copies in a list have what it needs.
  /// REQUIRES: `selector` was added to the rows.
  void prepare(const ListSelector& selector, std::function<void()> done);
  /// The same until each copy among `urls` has a row.
  void prepare(std::vector<std::string> urls, std::function<void()> done);

 private:
  struct Content {
    crdt::Doc& doc;
    Facts facts;
    std::uint64_t position = 0;
    bool has_unsent = false;
    /// That of its journal, or 0.
    std::uint64_t seq = 0;
    /// Null for a closed copy.
    const Replica* replica = nullptr;
  };
  struct Batch;

  Content content_of(const Replica& replica) const;
  /// Whether a list needs the row. If none does, it notes that the copy lacks one.
  bool is_listed(const std::string& url);
  void update(const std::string& url);
  void read_next(const std::shared_ptr<Batch>& batch);
  /// `is_final`: the copy is closed, so the row gets all that it can store, and is committed.
  void derive(const std::string& url, const Content& content, bool is_final);
  void take_values(Row& row, const Content& content, bool is_final);
  void take_about(Row& row, const Content& content) const;
  /// Returns whether the copy has reached the stamp that the row wanted.
  bool take_stamp(Row& row, const Content& content) const;

  const LocalPorts& ports_;
  Rows& rows_;
  bool is_started_ = false;
  /// The copies whose rows are missing or behind.
  std::set<std::string> stale_;
  std::set<std::string> touched_;
  /// Those among them with a local edit.
  std::set<std::string> edited_;
  CallbackScope scope_;
};

}  // namespace syncline::sync
