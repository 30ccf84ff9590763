// ListPage: a plain live list. Its rounds fill the page from the directory, in the order of the
// URLs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "table/lists/list_rounds.hpp"

namespace syncline::table {

/// Identity. Thread: the executor of its ports.
class ListPage final : public ListRounds {
 public:
  using ListRounds::ListRounds;

 private:
  bool covers(const std::string& url) const { return is_complete_ || url <= known_upto_; }

  void start_round(std::set<std::string> touched, bool is_all) override;
  void continue_round();
  void read_entry(const std::string& url);
  void entry_read(const std::string& url, const Result<bus::Body>& reply);
  /// Drops the entries behind the one that shows that more follow.
  void trim();
  void list_more();
  void listed(std::uint64_t wanted, Result<bus::Body> reply);
  void publish_page();

  /// The objects that the caller may read, up to `known_upto_` or, if `is_complete_`, to the end.
  /// It has at most one more than the limit, which shows that more follow.
  std::map<std::string, SharedBytes> entries_;
  std::string known_upto_;
  bool is_complete_ = false;

  /// What this round has yet to read, and its open reads.
  std::set<std::string> due_;
  std::size_t open_ = 0;
  bool has_failed_ = false;
};

}  // namespace syncline::table
