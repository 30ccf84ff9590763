// Row: the device's one version of an object, from which all lists show it
// (docs/internals/decisions/0171-device-rows.md).
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/executor.hpp"
#include "bus/list_hashes.hpp"
#include "sync/lists/list_selector.hpp"

namespace syncline::sync {

using ListId = std::uint64_t;

/// Value type.
struct Row {
  enum class Hidden : std::uint8_t {
    kNo,
    /// A page of the hub lacks it, and the hub has not said why.
    kAbsent,
    /// The object is deleted or withdrawn.
    kGone,
  };
  /// What the row knows of the copy from which it is derived.
  struct Copy {
    /// Its paths in the root "data".
    Paths held = {};
    /// Whether it has no selection, and so all roots too.
    bool is_whole = false;
    bool has_unsent = false;
    /// Whether `value` has all texts that a search reads.
    bool is_plain = false;
    /// The number of the journal's entry up to which the row has all that it stores, or 0.
    std::uint64_t seq = 0;
    /// False from a start until the row is derived again.
    bool is_current = true;
  };
  /// A list whose page at the hub has the object.
  struct Listing {
    ListId list = 0;
    /// That of its entry. Without one, the hub sends the entry again when the list is reopened.
    std::optional<bus::EntryHash> hash = {};
  };
  /// The copy's texts in the paths `search_in`.
  struct Texts {
    std::vector<std::string> search_in;
    std::vector<std::string> all;
    std::string words;
  };

  const Listing* listing(ListId list) const {
    const auto found = std::ranges::find(lists, list, &Listing::list);
    return found == lists.end() ? nullptr : &*found;
  }
  bool has_whole_copy() const { return copy && copy->is_whole; }
  /// Has the hub send its entries again when their lists are reopened.
  void drop_hashes() {
    for (Listing& one : lists) one.hash.reset();
  }
  /// Whether a search can be answered from it.
  bool is_searchable(const ListSelector& selector) const;
  /// REQUIRES: is_searchable().
  const Texts& texts_for(const ListSelector& selector) const;
  void add_texts(const ListSelector& selector, std::vector<std::string> all) const;

  std::string url;
  /// That of an entry, without `version`.
  Value about = Value::object();
  Value value = Value::object();
  /// Those that `value` has.
  Paths paths = {};
  /// The state that it shows (bus/stamp.hpp), and a later one that its copy has yet to reach.
  std::string stamp = {};
  std::string wanted = {};
  Hidden hidden = Hidden::kNo;
  std::optional<Copy> copy = {};
  /// Whether a kept list stores its copy, and the program has never opened that.
  bool is_cache = false;
  std::vector<Listing> lists = {};

  // The rest is not stored.
  /// The connection on which `stamp` was set, and the paths of the entry that has set it.
  std::uint64_t connection = 0;
  Paths latest = {};
  /// Whether `changed_ms` is by the device's clock.
  bool is_edited = false;
  /// Whether the hub has yet to create the object.
  bool is_new = false;
  /// Whether the hub was asked about the object since its copy has subscribed.
  bool was_asked_for = false;
  std::optional<Duration> fetched_at = {};
  mutable std::vector<Texts> texts = {};
};

/// What the data file has of a list besides its rows. Value type.
struct ListHead {
  ListSelector selector;
  /// The URL behind which each page but the first begins.
  std::vector<std::string> starts = {};
  /// The number of its entries.
  std::uint64_t size = 0;
  bool more = false;
  std::optional<std::uint64_t> total = {};
  /// When the hub last confirmed it.
  std::int64_t time_ms = 0;
};

/// All that lists need of a device.
struct RowTable {
  std::map<std::string, Row> rows;
  std::map<ListId, ListHead> heads;
};

}  // namespace syncline::sync
