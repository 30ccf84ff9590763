// QueryPage: a live list that is filtered, sorted, counted or searched.
//
// A scan ranks the matches by their cached cells. The entries of the window are then read from
// their rooms and tested again, so nothing that the caller gets comes from the cache.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "table/lists/list_rounds.hpp"
#include "table/queries/query_scan.hpp"
#include "table/queries/ranking.hpp"

namespace syncline::table {

/// Identity. Thread: the executor of its ports.
class QueryPage final : public ListRounds, private QueryScan::Results {
 public:
  QueryPage(bus::Message watch, Hooks hooks, QuerySource source);
  ~QueryPage() override;

 private:
  const query::Query& query() const { return *source_.query; }

  void start_round(std::set<std::string> touched, bool is_all) override;
  /// Without `urls`, the scan ranks all objects again.
  void scan(std::optional<std::vector<std::string>> urls);
  void found(const std::string& url, query::Cells cells) override;
  void found_unreadable(const std::string& url) override;
  bool needs_more_after(const std::string& url) const override;
  void scan_ended(const Result<void>& result) override;

  void continue_round();
  /// Notes which entries of the window are missing, and drops those that have left it.
  void follow_window();
  void read_entry(const std::string& url);
  void entry_read(const std::string& url, Result<bus::Body> reply);
  /// Lists the object with `error`, if the directory lists it for the caller.
  void describe_unreadable(const std::string& url, const Error& error);
  /// `rank` is null for an object that does not match, or that the caller may not read.
  void set_entry(const std::string& url, const query::Rank* rank, const Value& about,
                 bool is_match = true);
  void publish_window();
  void fail_round();
  /// Counts the ranking's memory, and fails the round if that is too much. `url` has made it grow.
  void count_bytes(const std::string& url);
  void note_answer() const;

  const QuerySource source_;
  const Value entry_request_;
  Ranking ranking_;
  std::size_t counted_bytes_ = 0;
  ListBytes ranking_bytes_{space()};
  const Duration opened_at_ = source_.ports.clock.now();
  bool has_scanned_ = false;
  /// Those of the window that were read.
  std::unordered_map<std::string, SharedBytes> entries_;
  /// Objects whose entries have an error, and whether they match. A scan cannot tell that the
  /// selected paths are too large, or that a cached object is damaged.
  std::unordered_map<std::string, bool> failed_;
  /// Rounds that have failed in a row.
  int retries_ = 0;

  // Of this round.
  /// Objects that their rooms have ruled out, whatever the cache says.
  std::unordered_set<std::string> ruled_out_;
  std::unordered_set<std::string> changed_;
  std::vector<std::string> due_;
  std::size_t open_ = 0;
  std::size_t spare_ = 0;
  Result<void> outcome_;
  query::Rank scratch_;
  std::unique_ptr<QueryScan> scan_;
};

}  // namespace syncline::table
