#include "sync/lists/list_view.hpp"

#include <algorithm>
#include <utility>

#include "bus/stamp.hpp"
#include "bus/untested.hpp"

namespace syncline::sync {
namespace {

constexpr std::size_t kNowhere = std::numeric_limits<std::size_t>::max();

bool is_same(const std::optional<Error>& a, const std::optional<Error>& b) {
  return a.has_value() == b.has_value() && (!a || a->reason() == b->reason());
}

bool is_same(const ListEntry& a, const ListEntry& b) {
  return a.value == b.value && a.about == b.about && a.excerpt == b.excerpt &&
         is_same(a.error, b.error);
}

auto at_index(auto& vector, std::size_t index) {
  return vector.begin() + static_cast<std::ptrdiff_t>(index);
}

/// Moves one element, and shifts only those between its two places.
void move_element(auto& vector, std::size_t from, std::size_t to) {
  if (from < to)
    std::rotate(at_index(vector, from), at_index(vector, from + 1), at_index(vector, to + 1));
  if (to < from)
    std::rotate(at_index(vector, to), at_index(vector, from), at_index(vector, from + 1));
}

}  // namespace

bool ListView::update(const std::set<std::string>& urls, bool is_covered) {
  const bool has_new_source = seen_ != source_;
  const bool is_first = !std::exchange(seen_, source_);
  const bool has_flipped =
      std::exchange(was_following_, list().is_following()) != list().is_following();
  shown_.steps.clear();
  if (has_new_source) counted_at_.reset();
  if (is_first) {
    place_all();
    update_status(is_covered);
    return true;
  }
  for (const std::string& url : urls) place(url);
  if (has_new_source || has_flipped)
    for (const Row& row : rows_.under(selector_.scope.glob))
      if (has_new_source || !list().has(row) || row.hidden != Row::Hidden::kNo) place(row.url);
  const std::vector<ListEntry>& entries = shown_.result.entries;
  const std::uint64_t size = std::min<std::uint64_t>(limit_, page_end());
  while (entries.size() > size) remove(entries.size() - 1);
  while (entries.size() < size) add(entries.size());
  return update_status(is_covered) || !shown_.steps.empty();
}

// ---- one row ----

bool ListView::matches(const Row& row) const {
  // An unknown attribute is not a missing one.
  if (!row.paths.covers(selector_.attributes)) return false;
  cells_.clear();
  for (const query::Attribute& attribute : selector_.query.attributes) {
    cells_.push_back(&attribute.in(row.about, row.value));
    if (!attribute.is_path() && cells_.back()->is_undefined()) return false;
  }
  return selector_.query.where.matches(cells_) && selector_.has_url(row.url);
}

std::optional<query::Rank> ListView::rank_of(const Row& row) const {
  const bool is_member = list().has(row);
  const bool is_confirmed = list().is_following() && is_member;
  if (row.hidden == Row::Hidden::kGone || (row.hidden == Row::Hidden::kAbsent && !is_confirmed))
    return std::nullopt;
  if (list().is_following() && !is_member && !rows_.ahead().contains(row.url)) return std::nullopt;
  const bool has_failed = error_of(row) != nullptr;
  if (!has_failed && !(matches(row) && row.paths.covers(selector_.paths))) return std::nullopt;
  if (rows_.is_leaving(row.url)) return std::nullopt;
  if (has_failed) return query::Rank{.url = row.url, .has_failed = selector_.is_query()};
  if (selector_.searches() && !is_found_by_hub(row) &&
      !(row.is_searchable(selector_) &&
        selector_.query.search.matches(row.texts_for(selector_).words)))
    return std::nullopt;
  query::Rank rank;
  selector_.query.order.assign(rank, row.url, cells_);
  return rank;
}

bool ListView::is_found_by_hub(const Row& row) const {
  return is_asked() && list().has(row) &&
         !(row.is_searchable(selector_) && rows_.ahead().contains(row.url));
}

const Error* ListView::error_of(const Row& row) const {
  const Error* const error = list().error_of(row.url);
  const bool has_values = error != nullptr && row.copy && row.paths.covers(selector_.paths);
  return error != nullptr && !has_values && is_asked() ? error : nullptr;
}

ListEntry ListView::entry_of(const std::string& url) {
  const Row& row = *rows_.find(url);
  const Error* error = error_of(row);
  ListEntry entry{.url = url,
                  .about = Value::object(),
                  .value = error != nullptr ? Value::object() : selector_.paths.select(row.value)};
  Value::Object& about = entry.about.members();
  about.reserve(row.about.members().size() + 1);
  for (const Value::Member& member : row.about.members())
    if (member.first != "changed_ms") about.push_back(member);
  if (selector_.query.has_versions) {
    const Value* const changed_ms = row.about.find("changed_ms");
    about.emplace_back("version", row.stamp.empty() ? Value() : bus::version_in(row.stamp));
    about.emplace_back("changed_ms", changed_ms != nullptr ? *changed_ms : Value());
  }
  if (selector_.searches() && error == nullptr)
    entry.excerpt = is_found_by_hub(row)
                        ? list().excerpt_of(url)
                        : selector_.query.search.excerpt(row.texts_for(selector_).all);
  if (error == nullptr) error = source_->keeper.failure_of(url);
  if (error != nullptr) entry.error = *error;
  if (selector_.keeps)
    source_->keeper.is_due(url) ? void(unkept_.insert(url)) : void(unkept_.erase(url));
  return entry;
}

bool ListView::lacks(const Row& row) const {
  if (list().has(row) || row.hidden == Row::Hidden::kGone || !matches(row)) return false;
  if (!list().last_page().more) return true;
  query::Rank rank;
  selector_.query.order.assign(rank, row.url, cells_);
  const std::size_t end = page_end();
  return end > 0 && selector_.query.order(rank, *ranks_[end - 1]);
}

// ---- the order ----

void ListView::place_all() {
  for (const Row& row : rows_.under(selector_.scope.glob))
    if (std::optional<query::Rank> rank = rank_of(row))
      ranks_.push_back(&*placed_.insert(*std::move(rank)).first);
  const auto precedes = [this](const query::Rank* a, const query::Rank* b) {
    return selector_.query.order(*a, *b);
  };
  if (!std::ranges::is_sorted(ranks_, precedes)) std::ranges::sort(ranks_, precedes);
  const auto size = static_cast<std::size_t>(std::min<std::uint64_t>(limit_, page_end()));
  shown_.result.entries.reserve(size);
  for (std::size_t at = 0; at < size; ++at)
    shown_.result.entries.push_back(entry_of(ranks_[at]->url));
}

std::size_t ListView::index_of(const query::Rank& rank) const {
  const auto found = std::ranges::partition_point(
      ranks_, [&](const query::Rank* one) { return selector_.query.order(*one, rank); });
  return static_cast<std::size_t>(found - ranks_.begin());
}

void ListView::place(const std::string& url) {
  const Row* const row = rows_.find(url);
  std::optional<query::Rank> rank = row != nullptr ? rank_of(*row) : std::nullopt;
  const auto old = placed_.find(url);
  const std::size_t from = old != placed_.end() ? index_of(*old) : kNowhere;
  std::size_t to = rank ? index_of(*rank) : kNowhere;
  if (rank && from < to) --to;
  if (from != kNowhere) placed_.erase(old);
  const query::Rank* const fresh = rank ? &*placed_.insert(*std::move(rank)).first : nullptr;
  if (from != kNowhere && fresh != nullptr) {
    ranks_[from] = fresh;
    move_element(ranks_, from, to);
  } else if (from != kNowhere || fresh != nullptr) {
    fresh != nullptr ? ranks_.insert(at_index(ranks_, to), fresh)
                     : ranks_.erase(at_index(ranks_, from));
    counted_at_.reset();
  }

  const std::size_t size = shown_.result.entries.size();
  if (from < size && to < size)
    change(from, to, entry_of(url));
  else if (from < size)
    remove(from);
  else if (to < size)
    add(to);
}

void ListView::add(std::size_t to) {
  std::vector<ListEntry>& entries = shown_.result.entries;
  const auto added = entries.insert(at_index(entries, to), entry_of(ranks_[to]->url));
  shown_.steps.push_back({.type = EntryChange::Type::kAdded, .entry = *added, .to = to});
}

void ListView::remove(std::size_t from) {
  std::vector<ListEntry>& entries = shown_.result.entries;
  unkept_.erase(entries[from].url);
  shown_.steps.push_back(
      {.type = EntryChange::Type::kRemoved, .entry = std::move(entries[from]), .from = from});
  entries.erase(at_index(entries, from));
}

void ListView::change(std::size_t from, std::size_t to, ListEntry fresh) {
  std::vector<ListEntry>& entries = shown_.result.entries;
  if (from == to && is_same(entries[from], fresh)) return;
  entries[from] = fresh;
  move_element(entries, from, to);
  shown_.steps.push_back({EntryChange::Type::kChanged, std::move(fresh), from, to});
}

// ---- the status ----

std::size_t ListView::page_end() const {
  std::size_t end = ranks_.size();
  if (!list().is_following() || !list().last_page().more || !is_asked()) return end;
  // Between two updates, a row may be gone.
  const auto is_member = [this](const query::Rank* rank) {
    const Row* const row = rows_.find(rank->url);
    return row != nullptr && list().has(*row);
  };
  while (end > 0 && !is_member(ranks_[end - 1])) --end;
  return end;
}

std::uint64_t ListView::corrected_total() {
  const HubPage& page = list().last_page();
  if (std::exchange(counted_at_, list().revision()) != list().revision())
    unplaced_ = static_cast<std::size_t>(std::ranges::count_if(
        page.members, [this](const std::string& url) { return !placed_.contains(url); }));
  std::uint64_t total = *page.total;
  for (const auto& [url, timer] : rows_.ahead())
    if (placed_.contains(url) && rows_.find(url)->is_new) ++total;
  return total - std::min<std::uint64_t>(total, unplaced_);
}

bool ListView::update_status(bool is_covered) {
  const ListKeeper& keeper = source_->keeper;
  const HubPage& page = list().last_page();
  const std::size_t size = shown_.result.entries.size();
  const bool is_partial = page.more && is_asked() && (list().is_following() || !is_covered);
  std::optional<std::uint64_t> total;
  if (selector_.query.has_count) {
    std::size_t matches = ranks_.size();
    for (auto rank = ranks_.rbegin(); rank != ranks_.rend() && (*rank)->has_failed; ++rank)
      if (const Error* const error = list().error_of((*rank)->url);
          error && bus::is_untested(*error))
        --matches;
    total = std::max<std::uint64_t>(matches, is_partial && page.total ? corrected_total() : 0);
  }
  bool differs = !is_same(shown_.error, list().error());
  shown_.error = list().error();
  const auto set = [&differs](auto& field, const auto& value) {
    differs |= std::exchange(field, value) != value;
  };
  set(shown_.result.more, is_partial || ranks_.size() > size);
  set(shown_.result.total, total);
  set(shown_.is_confirmed, keeper.is_confirmed());
  set(shown_.is_complete,
      keeper.is_confirmed() ? is_asked() || !keeper.has_failures() : is_covered);
  set(shown_.kept, selector_.keeps ? size - unkept_.size() : 0);
  return differs;
}

}  // namespace syncline::sync
