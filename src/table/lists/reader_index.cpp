#include "table/lists/reader_index.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/glob.hpp"
#include "room/tuning.hpp"
#include "storage/attachment_keys.hpp"
#include "stored/read_head.hpp"

namespace syncline::table {
namespace {

/// The URLs from `first` up to, but without, `end`.
struct UrlRange {
  std::string first;
  std::string end;
};

/// No URL has the byte 0xff.
UrlRange range_with_prefix(std::string_view prefix) {
  return {std::string(prefix), std::string(prefix) + '\xff'};
}

/// Disjoint parts of `within` that include every URL on which `token` grants at least `role`.
std::vector<UrlRange> granted_ranges(const access::Token* token, access::Role role,
                                     const UrlRange& within) {
  std::vector<UrlRange> merged;
  if (token == nullptr) {
    if (access::role_on(token, within.first) >= role) merged.push_back(within);
    return merged;
  }
  std::multimap<std::string, std::string> ranges;
  for (const access::Grant& grant : token->grants) {
    if (grant.role < role) continue;
    UrlRange range = range_with_prefix(glob_prefix(grant.object));
    if (!grant.object.empty() && range.first == grant.object) range.end.back() = '\0';
    ranges.emplace(std::max(range.first, within.first), std::min(range.end, within.end));
  }
  for (const auto& [first, end] : ranges) {
    if (first >= end) continue;
    if (merged.empty() || merged.back().end < first) merged.push_back({first, end});
    if (merged.back().end < end) merged.back().end = end;
  }
  return merged;
}

}  // namespace

std::vector<std::string_view> ReaderIndex::candidates(const ListCaller& caller,
                                                      std::string_view prefix,
                                                      const std::string& after,
                                                      std::size_t count) const {
  UrlRange within = range_with_prefix(prefix);
  if (after >= within.first) within.first = after + '\0';
  if (within.first >= within.end) return {};
  std::vector<std::string_view> found;
  // Merges the URLs of a sorted container that are in `ranges` and among the first `count`.
  const auto merge = [&](const auto& sorted, const std::vector<UrlRange>& ranges, auto url_of) {
    const std::size_t before = found.size();
    for (const UrlRange& range : ranges) {
      const auto end = sorted.lower_bound(range.end);
      for (auto at = sorted.lower_bound(range.first); at != end; ++at) {
        const std::string_view url = std::invoke(url_of, *at);
        if (found.size() - before == count || (before == count && url >= found[count - 1])) break;
        found.push_back(url);
      }
    }
    if (before == 0 || before == found.size()) return;
    std::ranges::inplace_merge(found, found.begin() + static_cast<std::ptrdiff_t>(before));
    found.erase(std::unique(found.begin(), found.end()), found.end());
    found.resize(std::min(found.size(), count));
  };
  merge(objects_, granted_ranges(caller.token, access::Role::kOwner, within),
        &decltype(objects_)::value_type::first);
  const std::vector<UrlRange> visible = granted_ranges(caller.token, access::Role::kReader, within);
  for (const std::string& name : audience_of(caller))
    if (const auto named = by_name_.find(name); named != by_name_.end())
      merge(named->second, visible, std::identity());
  return found;
}

void ReaderIndex::put(const storage::ListEntry& stored) {
  if (const auto former = objects_.extract(stored.object)) {
    for (const ByName::iterator& named : former.mapped()) {
      named->second.erase(stored.object);
      if (named->second.empty()) by_name_.erase(named);
    }
  }
  const Result<stored::Head> head = stored::read_head(stored.object, stored.head);
  if (!head.ok() || head->deleted_ms) return;
  auto& [url, names] = *objects_.try_emplace(stored.object).first;
  for (std::string& name : audience_of(*head)) {
    names.push_back(by_name_.try_emplace(std::move(name)).first);
    names.back()->second.insert(url);
  }
}

// ---- following the storage ----

void ReaderIndex::update(std::function<void(const Result<void>&)> done) {
  if (storage_.head_source() == nullptr || state_ == State::kBuilding) return done({});
  if (!updating_.empty()) return waiting_.push_back(std::move(done));
  updating_.push_back(std::move(done));
  take_changes();
}

void ReaderIndex::take_changes() {
  storage_.head_source()->take_changes(
      scope_.bind([this](const Result<storage::HeadChanges>& changes) {
        if (!changes.ok()) return finish_update(changes.error());
        if (changes->has_gap || state_ == State::kEmpty) {
          rebuild();
          return finish_update({});
        }
        for (const storage::ListEntry& stored : changes->heads) put(stored);
        if (changes->has_more) return take_changes();
        state_ = State::kReady;
        finish_update({});
      }));
}

void ReaderIndex::finish_update(const Result<void>& result) {
  Waiting answered = std::exchange(updating_, std::exchange(waiting_, {}));
  if (state_ == State::kBuilding || !result.ok())
    std::ranges::move(std::exchange(updating_, {}), std::back_inserter(answered));
  if (!updating_.empty()) take_changes();
  for (const auto& done : answered) done(result);
}

void ReaderIndex::rebuild() {
  state_ = State::kBuilding;
  by_name_.clear();
  objects_.clear();
  read_heads({});
}

void ReaderIndex::read_heads(const std::string& after) {
  const auto on_page = [this](const Result<std::vector<storage::ListEntry>>& page) {
    // The next list tries again.
    if (!page.ok()) return void(state_ = State::kEmpty);
    for (const storage::ListEntry& stored : *page)
      if (!storage::is_attachment_key(stored.object)) put(stored);
    if (page->size() == room::kListEntries && !storage::is_attachment_key(page->back().object))
      return read_heads(page->back().object);
    state_ = State::kBuilt;
  };
  storage_.list({}, after, room::kListEntries, scope_.bind(on_page));
}

}  // namespace syncline::table
