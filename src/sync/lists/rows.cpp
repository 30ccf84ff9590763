#include "sync/lists/rows.hpp"

#include <utility>

#include "bus/stamp.hpp"
#include "sync/offline/row_fields.hpp"

namespace syncline::sync {
namespace {

/// Whether a kept list has nothing left to fetch for it.
bool is_kept(const Row& row) {
  return row.hidden == Row::Hidden::kGone || (row.has_whole_copy() && row.wanted.empty());
}

}  // namespace

void Rows::read(Finished done) {
  stored_.read([this, done = std::move(done)](const Result<void>& read) {
    if (!heads().empty()) last_id_ = heads().rbegin()->first;
    // A crash may have come between the writes of a head and of its rows.
    const auto is_orphan = [this](const Row::Listing& one) { return !heads().contains(one.list); };
    for (auto next = table_.rows.begin(); read.ok() && next != table_.rows.end();)
      if (Row& row = next++->second; std::erase_if(row.lists, is_orphan) > 0) commit(row);
    done(read);
  });
}

// ---- rows ----

Row* Rows::find(const std::string& url) {
  const auto found = table_.rows.find(url);
  return found == table_.rows.end() ? nullptr : &found->second;
}

const Row* Rows::find(const std::string& url) const {
  const auto found = table_.rows.find(url);
  return found == table_.rows.end() ? nullptr : &found->second;
}

Row& Rows::get(const std::string& url) {
  const auto [found, is_new] = table_.rows.try_emplace(url);
  if (is_new) found->second.url = url;
  return found->second;
}

bool Rows::is_cache(const std::string& url) const {
  const Row* const row = find(url);
  return row != nullptr && row->is_cache;
}

bool Rows::is_spare(const Row& row) const {
  return row.is_cache && std::ranges::none_of(row.lists, [this](const Row::Listing& one) {
           const auto head = heads().find(one.list);
           return head != heads().end() && head->second.selector.keeps;
         });
}

const Row* Rows::listed(const std::string& url) const {
  const Row* const row = find(url);
  return row != nullptr && row->hidden == Row::Hidden::kNo && !row->lists.empty() ? row : nullptr;
}

bool Rows::is_unsent(const std::string& url) const {
  const auto replica = ports_.copies.replica(url);
  return is_leaving(url) || (replica && !replica->resolver().held() &&
                             (replica->has_unsent() || !replica->confirmed()));
}

Row& Rows::merge(const HubEntry& entry, const Paths& paths) {
  Row& row = get(entry.url);
  if (const std::int64_t created_ms = number_in(entry.about, "created_ms");
      !row.copy && created_ms != 0 && created_ms != number_in(row.about, "created_ms")) {
    row.about = row.value = Value::object();
    row.paths = {};
  }
  const bool is_older = entry.stamp != row.stamp && row.connection == connection_ &&
                        bus::reaches(row.stamp, entry.stamp);
  const bool keeps_time =
      (is_older || is_unsent(row.url)) && number_in(row.about, "changed_ms") > 0;
  for (const auto& [name, member] : entry.about.members())
    if (name != "version" && (name != "changed_ms" || !keeps_time)) row.about.set(name, member);
  if (!keeps_time && entry.about.find("changed_ms") != nullptr) row.is_edited = false;
  row.hidden = Row::Hidden::kNo;
  if (row.copy && !is_older && !entry.stamp.empty() && entry.stamp != row.stamp)
    row.wanted = entry.stamp;
  if (row.copy && entry.stamp.empty() && !paths.empty() && ports_.options.has_data_file())
    row.wanted = bus::kUnknownStamp;
  // An older entry may still have the newest value of a path that the latest one lacks.
  const Paths taken = paths.outside(row.copy ? row.copy->held : is_older ? row.latest : Paths());
  if (entry.error)
    row.paths = row.paths.outside(taken);
  else if (!taken.empty())
    set_value(row, taken.replace(row.value, entry.value), row.paths.with(taken));
  if (!row.copy && !is_older && !entry.stamp.empty()) {
    row.stamp = entry.stamp;
    row.connection = connection_;
    row.latest = entry.error ? Paths() : paths;
  }
  return row;
}

void Rows::set_value(Row& row, Value value, Paths paths) {
  if (!row.paths.empty() && row.value != value) {
    const Paths common = paths.within(row.paths).with(row.paths.within(paths));
    if (common.select(row.value) != common.select(value)) set_ahead(row.url);
  }
  row.value = std::move(value);
  row.paths = std::move(paths);
}

void Rows::set_gone(const std::string& url) {
  Row* const row = find(url);
  if (row == nullptr) return;
  row->hidden = Row::Hidden::kGone;
  row->drop_hashes();
  if (!row->copy) {
    row->value = Value::object();
    row->paths = {};
  }
  commit(*row);
}

void Rows::drop_copy(Row& row) {
  const bool is_sound = row.copy->is_current && !row.copy->has_unsent && row.wanted.empty() &&
                        row.hidden != Row::Hidden::kGone;
  row.latest = row.paths = is_sound ? paths_for(row).within(row.paths) : Paths();
  row.value = row.paths.select(row.value);
  row.copy.reset();
  row.texts.clear();
  row.wanted.clear();
  row.is_new = row.is_cache = false;
  if (!is_sound) row.drop_hashes();
  if (!is_sound && row.hidden == Row::Hidden::kNo) unsure_.insert(row.url);
  commit(row);
}

void Rows::claim(const std::string& url) {
  Row* const row = find(url);
  if (row == nullptr || !std::exchange(row->is_cache, false)) return;
  commit(*row);
  stored_.commit();
}

bool Rows::is_needed(const Row& row) const {
  return row.copy || row.is_cache || !row.lists.empty() || ahead_.contains(row.url);
}

void Rows::commit(Row& row) {
  const auto is_stored = [this](const Row::Listing& one) { return heads().contains(one.list); };
  if (ports_.options.has_data_file() &&
      (row.copy || row.is_cache || std::ranges::any_of(row.lists, is_stored)))
    stored_.write(row);
  else
    stored_.erase_row(row.url);
  for (const Row::Listing& one : row.lists)
    if (const auto known = downloaded_.find(one.list);
        known != downloaded_.end() && known->second != is_kept(row))
      downloaded_.erase(known);
  notify(row.url);
  if (!is_needed(row)) table_.rows.erase(table_.rows.find(row.url));
}

void Rows::set_ahead(const std::string& url) {
  ahead_[url] = is_unsent(url) ? Handle()
                               : ports_.context.executor().after(tuning::kListGrace,
                                                                 [this, url] { expire(url); });
}

void Rows::expire(const std::string& url) {
  // It owns `url`.
  const auto ended = ahead_.extract(url);
  if (const Row* const row = find(url)) hooks_.on_overdue(*row);
  if (Row* const row = find(url); row != nullptr && !is_needed(*row)) commit(*row);
  notify(url);
}

void Rows::notify(const std::string& url) {
  changed_.insert(url);
  wake();
}

// ---- lists ----

ListId Rows::id_for(const std::string& key) {
  for (const auto& [id, head] : heads())
    if (head.selector.key == key) return id;
  return ++last_id_;
}

void Rows::set_head(ListId id, ListHead head) {
  stored_.write(id, head);
  table_.heads.insert_or_assign(id, std::move(head));
  downloaded_.erase(id);
}

void Rows::delete_list(ListId id) {
  const auto head = table_.heads.extract(id);
  if (head.empty()) return;
  stored_.erase_head(head.mapped());
  downloaded_.erase(id);
  const auto is_its = [id](const Row::Listing& one) { return one.list == id; };
  for (auto next = table_.rows.begin(); next != table_.rows.end();)
    if (Row& row = next++->second; std::erase_if(row.lists, is_its) > 0) commit(row);
}

bool Rows::is_downloaded(ListId id) {
  const auto [known, is_new] = downloaded_.try_emplace(id);
  if (!is_new) return known->second;
  // Counting also finds the rows that a crash has taken out of the list.
  const ListHead& head = heads().at(id);
  const auto counts = [id](const Row& row) { return row.listing(id) != nullptr && is_kept(row); };
  const auto count = std::ranges::count_if(under(head.selector.scope.glob), counts);
  return known->second = std::cmp_greater_equal(count, head.size);
}

Handle Rows::add_selector(const ListSelector& selector) {
  selectors_.push_back(&selector);
  return Handle([this, &selector] { std::erase(selectors_, &selector); });
}

std::vector<const ListSelector*> Rows::selectors_of(const std::string& url) const {
  std::vector<const ListSelector*> found;
  for (const ListSelector* const selector : selectors_)
    if (selector->has_url(url)) found.push_back(selector);
  return found;
}

Paths Rows::paths_for(const Row& row) const {
  Paths paths;
  for (const ListSelector* const selector : selectors_of(row.url))
    paths = paths.with(selector->paths);
  for (const Row::Listing& one : row.lists)
    if (const auto head = heads().find(one.list); head != heads().end())
      paths = paths.with(head->second.selector.paths);
  return paths;
}

}  // namespace syncline::sync
