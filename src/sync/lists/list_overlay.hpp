// ListOverlay: the entries of a local-first list that come from the device's copies, in place of
// the hub's.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "query/query.hpp"
#include "sync/lists/hub_page.hpp"
#include "sync/lists/local_copies.hpp"
#include "sync/lists/projection.hpp"

namespace syncline::sync {

/// Which objects a list has, and what it shows of them. Value type.
struct ListSelector {
  /// Errors: kMalformed.
  static Result<ListSelector> parse(const std::string& glob, const WatchListOptions& options);

  bool has_url(const std::string& url) const;

  std::string glob;
  std::string after;
  query::Query query;
  Patterns paths;
};

/// Identity. Thread: its syncer's executor.
class ListOverlay {
 public:
  /// The `since_ms` of entries that are current now, and that of a list without any.
  static constexpr std::int64_t kNow = std::numeric_limits<std::int64_t>::max();
  static constexpr std::int64_t kNever = -1;

  /// `on_changed` is called when amend() may have another result. It may destroy the overlay.
  ListOverlay(const LocalPorts& ports, LocalCopies& copies, ListSelector selector,
              std::function<void()> on_changed);

  /// Sets the time at which the hub's entries were current. Calls `on_changed` when it has read the
  /// copies that are ahead of them, in a later turn.
  void set_since(std::int64_t since_ms);
  bool is_reading() const { return !due_.empty() || open_reads_ > 0 || is_due_; }
  /// Returns the entries that differ from those of `page`, by URL. Nullopt hides one.
  std::map<std::string, std::optional<ListEntry>> entries(const HubPage& page) const;

 private:
  struct Local {
    bool is_gone = false;
    /// Whether open() has made the copy without the hub, which may have another object.
    bool is_guess = false;
    Value about = {};
    Value value = {};
    /// The selected paths that a partial copy lacks.
    Patterns lacking = {};
  };

  void refresh(const std::string& url);
  void read_next();
  void add(const std::string& url, crdt::Doc& doc, const Facts& facts);
  std::optional<ListEntry> build(const std::string& url, const Local& local,
                                 const ListEntry* from_hub) const;

  const LocalPorts& ports_;
  LocalCopies& copies_;
  const ListSelector selector_;
  const std::function<void()> on_changed_;
  std::int64_t since_ms_ = kNow;
  std::map<std::string, Local> local_;
  /// The closed copies that are still to be read.
  std::set<std::string> due_;
  std::size_t open_reads_ = 0;
  /// Whether `on_changed` is to be called after those.
  bool is_due_ = false;
  Handle observing_;
  CallbackScope scope_;
};

}  // namespace syncline::sync
