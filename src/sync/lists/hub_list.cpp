#include "sync/lists/hub_list.hpp"

#include <algorithm>
#include <iterator>
#include <memory>
#include <utility>

#include "query/tuning.hpp"

namespace syncline::sync {

Error closed_list_error() { return {Code::kUnavailable, "closed", "the list was closed"}; }

HubList::HubList(Ports ports, ListSelector selector, std::uint64_t limit)
    : ports_(std::move(ports)),
      selector_(std::move(selector)),
      is_stored_(ports_.local.options.has_data_file() && selector_.query.search_text.empty()),
      id_(ports_.rows.id_for(selector_.key)),
      limit_(has_all() ? query::kLimitMax : limit),
      pages_{{++ports_.last_number, selector_.scope.after}} {
  if (const auto head = ports_.rows.heads().find(id_); head != ports_.rows.heads().end())
    restore(head->second);
}

void HubList::restore(const ListHead& head) {
  for (const std::string& start : head.starts) pages_.push_back({++ports_.last_number, start});
  for (Row& row : ports_.rows.under(selector_.scope.glob)) {
    if (!has(row)) continue;
    if (!row.copy && !row.paths.covers(selector_.paths)) row.drop_hashes();
    bool is_placed = false;
    for (HubPage& page : pages_) {
      // Each member is in some page, so that it leaves if the hub no longer has it.
      const bool is_last_chance = !is_placed && &page == &pages_.back();
      if (!is_last_chance && (row.url <= page.after || page.members.size() >= query::kLimitMax))
        continue;
      page.members.insert(page.members.end(), row.url);
      is_placed = true;
    }
  }
  pages_.back().more = head.more;
  pages_.back().total = head.total;
}

const Error* HubList::error_of(const std::string& url) const {
  const auto found = errors_.find(url);
  return found == errors_.end() ? nullptr : &found->second;
}

std::string HubList::excerpt_of(const std::string& url) const {
  const auto found = excerpts_.find(url);
  return found == excerpts_.end() ? std::string() : found->second;
}

HubPage* HubList::find_page(std::uint64_t number) {
  const auto found = std::ranges::find(pages_, number, &HubPage::number);
  return found == pages_.end() ? nullptr : &*found;
}

// ---- asking ----

void HubList::follow(Repeat repeat) {
  retry_.reset();
  is_patient_ |= repeat == Repeat::kYes;
  for (HubPage& page : pages_) {
    if (page.is_following || std::exchange(page.is_asking, true)) continue;
    ask(page, repeat, false, scope_.bind([this, number = page.number](const Result<void>& asked) {
      HubPage* const still = find_page(number);
      if (still == nullptr) return;
      still->is_asking = false;
      // on_down() has reported a lost connection.
      const bool is_news =
          std::exchange(is_patient_, false) || ports_.local.context.up() || !error_;
      if (!asked.ok() && is_news) fail(number, asked.error());
    }));
  }
}

void HubList::resize(std::uint64_t limit, Finished done) {
  limit_ = limit;
  ask(last_page(), Repeat::kYes, true,
      [this, alive = scope_.watch(), done = std::move(done)](const Result<void>& resized) {
        if (alive.expired()) return done(closed_list_error());
        // A new connection has opened the list again, behind this request.
        !resized.ok() && resized.error().reason() == "cancelled" ? resize(limit_, done)
                                                                 : done(resized);
      });
}

void HubList::ask(const HubPage& page, Repeat repeat, bool resizes, Finished done) {
  const auto had = std::make_shared<EntryHashes>();
  for (const std::string& url : page.members) {
    const Row* const row = resizes ? nullptr : ports_.rows.find(url);
    const Row::Listing* const listing = row != nullptr ? row->listing(id_) : nullptr;
    if (listing != nullptr && listing->hash) had->emplace_hint(had->end(), url, *listing->hash);
  }
  bus::WatchList request{.list = page.number,
                         .glob = selector_.scope.glob,
                         .after = page.after,
                         .limit = limit_,
                         .only = has_all() ? selector_.paths.as_only() : selector_.only,
                         .options = selector_.options};
  if (has_all())
    std::erase_if(request.options.members(), [](const Value::Member& option) {
      return option.first == "order" || option.first == "count";
    });
  Session& session = ports_.local.session;
  // Only its versions tell that a stored copy is behind the entries of a hub of 0.7.
  if (ports_.local.options.has_data_file() && !selector_.paths.empty() &&
      !session.link().has_stamps())
    request.options.set("versions", true);
  if (resizes) request.options.set(bus::kResizeOption, true);
  request.options.set(bus::kHaveOption, sums_of(*had).bytes);
  const auto answered = [this, alive = scope_.watch(), &context = ports_.local.context,
                         number = page.number, had, done = std::move(done)](Result<Answer> answer) {
    const Result<bus::ListChanged> change = expect<bus::ListChanged>(std::move(answer));
    if (!change.ok()) return done(change.error());
    if (alive.expired() || find_page(number) == nullptr)
      context.send(bus::UnwatchList{number});
    else
      apply(number, *change, *had);
    done({});
  };
  session.request(std::move(request), repeat, answered);
}

// ---- following ----

void HubList::receive(const bus::ListChanged& change) {
  if (find_page(change.list) != nullptr) apply(change.list, change, {});
}

void HubList::receive(const bus::ListEnded& ended) {
  if (find_page(ended.list) != nullptr) fail(ended.list, {ended.code, ended.reason, ended.message});
}

void HubList::apply(std::uint64_t number, const bus::ListChanged& change, const EntryHashes& had) {
  HubPage& page = *find_page(number);
  // A change builds on an answer that this page has not got.
  if (!is_whole(change) && !page.is_following) return;
  std::vector<std::string> left = page.apply(change, had);
  if (has_all()) arrange_pages(left);
  ++revision_;
  is_following_ = std::ranges::all_of(pages_, &HubPage::is_following);
  if (is_following_) error_.reset();
  if (is_stored_) store_head();
  const std::vector<bus::EntryHash> hashes = hashes_in(change);
  for (std::size_t at = 0; at < change.entries.size(); ++at)
    merge(change.entries[at], hashes.empty() ? std::nullopt : std::optional(hashes[at]));
  for (std::string& url : left) {
    if (std::ranges::any_of(pages_, [&](const HubPage& one) { return one.members.contains(url); }))
      continue;
    leave(url);
    unchecked_.urls.push_back(std::move(url));
  }
  ports_.rows.wake();
}

void HubList::merge(const bus::Entry& listed, const std::optional<bus::EntryHash>& hash) {
  Rows& rows = ports_.rows;
  const HubEntry entry = entry_from(listed);
  Row* const known = rows.find(entry.url);
  // The entry may be from before a deletion that the device has just seen.
  const bool is_late =
      known != nullptr && known->hidden == Row::Hidden::kGone && rows.ahead().contains(entry.url);
  Row& row = is_late ? *known : rows.merge(entry, selector_.paths);
  std::erase_if(row.lists, [this](const Row::Listing& one) { return one.list == id_; });
  row.lists.push_back({id_, is_late || entry.error ? std::nullopt : hash});
  if (is_late) rows.unsure().insert(entry.url);
  errors_.erase(entry.url);
  if (entry.error) errors_.emplace(entry.url, *entry.error);
  if (selector_.searches()) excerpts_[entry.url] = entry.excerpt;
  rows.commit(row);
}

void HubList::leave(const std::string& url) {
  errors_.erase(url);
  excerpts_.erase(url);
  const auto is_ours = [this](const Row::Listing& one) { return one.list == id_; };
  if (Row* const row = ports_.rows.find(url); row && std::erase_if(row->lists, is_ours) > 0)
    ports_.rows.commit(*row);
}

void HubList::arrange_pages(std::vector<std::string>& left) {
  for (std::size_t at = 0; at < pages_.size(); ++at) {
    if (!pages_[at].is_following) continue;
    const auto reaches = [&](std::size_t other) {
      const HubPage& page = pages_[at];
      return !page.more || page.members.empty() ||
             (other < pages_.size() && pages_[other].after <= *page.members.rbegin());
    };
    const auto next = [&] { return pages_.begin() + static_cast<std::ptrdiff_t>(at) + 1; };
    while (next() != pages_.end() && reaches(at + 2)) {
      ports_.local.context.send(bus::UnwatchList{next()->number});
      left.insert(left.end(), next()->members.begin(), next()->members.end());
      pages_.erase(next());
    }
    if (reaches(at + 1)) continue;
    const std::set<std::string>& members = pages_[at].members;
    const auto step = static_cast<std::ptrdiff_t>(std::min(tuning::kPageStep, members.size() - 1));
    pages_.insert(next(), {++ports_.last_number, *std::next(members.begin(), step)});
  }
  follow();
}

void HubList::store_head() {
  if (!ports_.rows.heads().contains(id_)) ports_.make_room(selector_);
  ListHead head{.selector = selector_,
                .more = last_page().more || !is_following_,
                .total = last_page().total,
                .time_ms = ports_.local.context.wall_ms()};
  for (std::size_t at = 0; at < pages_.size(); ++at) {
    const std::set<std::string>& members = pages_[at].members;
    head.size += members.size();
    if (at == 0) continue;
    head.starts.push_back(pages_[at].after);
    // Neighbouring pages overlap.
    const std::set<std::string>& earlier = pages_[at - 1].members;
    head.size -= static_cast<std::uint64_t>(
        std::count_if(earlier.upper_bound(pages_[at].after), earlier.end(),
                      [&](const std::string& url) { return members.contains(url); }));
  }
  ports_.rows.set_head(id_, std::move(head));
}

// ---- failing ----

void HubList::on_down(const Error& why) {
  if (is_patient_) return;
  for (const HubPage& page : pages_) fail(page.number, why);
}

void HubList::fail(std::uint64_t number, const Error& why) {
  find_page(number)->is_following = is_following_ = false;
  unchecked_ = {};
  error_ = why;
  ReplicaContext& context = ports_.local.context;
  retry_ = context.up() ? context.executor().after(tuning::kListRetryPause, [this] { follow(); })
                        : Handle();
  ports_.rows.wake();
}

void HubList::close() {
  scope_.close();
  retry_.reset();
  is_following_ = false;
  for (const HubPage& page : pages_) {
    ports_.local.context.send(bus::UnwatchList{page.number});
    if (!ports_.rows.heads().contains(id_))
      for (const std::string& url : page.members) leave(url);
  }
}

}  // namespace syncline::sync
