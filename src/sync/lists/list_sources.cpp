#include "sync/lists/list_sources.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace syncline::sync {
namespace {

/// Returns a view of the source that can tell what its page lacks, or null.
const ListView* started_owner(const ListSource& source) {
  const auto found = std::ranges::find_if(source.owners, &ListView::is_started);
  return found != source.owners.end() && source.list.is_following() ? *found : nullptr;
}

}  // namespace

// ---- views ----

void ListSources::assign(ListView& view, Repeat repeat) {
  const ListSelector& selector = view.selector();
  const bool is_open = view.source() && !view.source()->list.is_closed();
  if (is_open && !view.is_asked() && !view.source()->list.last_page().more) return;
  std::shared_ptr<ListSource> kept;
  for (const auto& [id, source] : open_)
    if (!selector.keeps && !kept && covers(*source, selector)) kept = source;
  if (is_open && view.is_asked() && !kept) return;
  release(view);
  view.set_source(kept ? kept : open(view, repeat));
  if (!kept) view.source()->owners.push_back(&view);
}

std::shared_ptr<ListSource> ListSources::open(const ListView& view, Repeat repeat) {
  for (const auto& [id, source] : open_)
    if (source->list.is_stored() && source->list.selector().key == view.selector().key)
      return source;
  const auto source = std::make_shared<ListSource>(
      HubList::Ports{ports_, rows_, last_number_, std::bind_front(&ListSources::make_room, this)},
      fetcher_, view.selector(), view.limit());
  open_.emplace(source->list.id(), source);
  for (const HubPage& page : source->list.pages()) source->keeper.update(page.members);
  Session& session = ports_.session;
  if (repeat == Repeat::kYes || session.link().up()) {
    source->list.follow(repeat);
    return source;
  }
  session.after_attempt([&session, weak = std::weak_ptr(source)] {
    const auto still = weak.lock();
    if (!still || still->list.is_closed() || session.link().up()) return;
    const Error* const why = session.down() != nullptr ? session.down() : session.ended();
    still->list.on_down(why ? *why : Error(Code::kUnavailable, "not connected to the hub yet"));
  });
  return source;
}

void ListSources::release(const ListView& view) {
  const std::shared_ptr<ListSource>& source = view.source();
  if (!source || std::erase(source->owners, &view) == 0 || !source->owners.empty()) return;
  open_.erase(source->list.id());
  source->list.close();
  rows_.wake();
}

// ---- stored lists ----

bool ListSources::is_covered(const ListSelector& selector) {
  return std::ranges::any_of(rows_.heads() | std::views::keys,
                             [&](ListId id) { return covers(id, selector); });
}

bool ListSources::covers(const ListSource& source, const ListSelector& selector) {
  const HubList& list = source.list;
  if (!list.selector().keeps || list.last_page().more) return false;
  if (!list.is_following()) return rows_.heads().contains(list.id()) && covers(list.id(), selector);
  return source.keeper.is_confirmed() && !source.keeper.lacks_copies() &&
         query::includes(list.selector().scope, selector.scope);
}

bool ListSources::covers(ListId id, const ListSelector& selector) {
  const ListHead& head = rows_.heads().at(id);
  return head.selector.keeps && !head.more &&
         query::includes(head.selector.scope, selector.scope) && rows_.is_downloaded(id);
}

void ListSources::make_room(const ListSelector& added) {
  std::vector<std::pair<std::int64_t, ListId>> by_time;
  for (const auto& [id, head] : rows_.heads())
    if (head.selector.keeps == added.keeps) by_time.emplace_back(head.time_ms, id);
  std::ranges::sort(by_time, std::greater());
  for (std::size_t at = tuning::kStoredListsMax - 1; at < by_time.size(); ++at)
    if (!open_.contains(by_time[at].second)) rows_.delete_list(by_time[at].second);
}

void ListSources::delete_stored(const std::string& key) {
  // Another open list of the same query goes on storing its changes.
  if (const ListId id = rows_.id_for(key); !open_.contains(id)) rows_.delete_list(id);
}

// ---- rows that the pages lack ----

void ListSources::update(const std::set<std::string>& urls) {
  for (const auto& [id, source] : open_) source->keeper.update(urls);
  fetcher_.evict(urls);
}

void ListSources::check() {
  for (const auto& [id, source] : open_) {
    const ListView* const view = started_owner(*source);
    if (view == nullptr) continue;
    auto [is_all, urls] = source->list.take_unchecked();
    if (is_all) source->keeper.retry_failed();
    if (!view->selector().searches()) {
      std::erase_if(urls, [&, all = is_all](const std::string& url) {
        const Row* const row = rows_.find(url);
        return all || row == nullptr || !view->lacks(*row);
      });
      if (is_all)
        for (const Row& row : rows_.under(view->selector().scope.glob))
          if (view->lacks(row)) urls.push_back(row.url);
    }
    for (const std::string& url : urls) unsettle(url);
  }
  fetcher_.verify();
}

void ListSources::on_overdue(const Row& row) {
  const auto doubts = [&](const std::shared_ptr<ListSource>& source) {
    const ListView* const view = started_owner(*source);
    if (view == nullptr || view->selector().searches()) return false;
    const ListSelector& selector = view->selector();
    // The hub may have rejected the edit that has set its time.
    return source->list.has(row)
               ? (selector.query.has_versions && row.is_edited) || !row.paths.covers(selector.paths)
               : view->lacks(row);
  };
  if (std::ranges::any_of(open_ | std::views::values, doubts)) unsettle(std::string(row.url));
}

void ListSources::unsettle(const std::string& url) {
  Row* const row = rows_.find(url);
  if (row == nullptr || rows_.is_unsent(url)) return;
  rows_.unsure().insert(url);
  const auto lists_it = [row](const std::shared_ptr<ListSource>& source) {
    return source->list.is_following() && source->list.has(*row);
  };
  if (row->hidden != Row::Hidden::kNo || rows_.ahead().contains(url) ||
      std::ranges::any_of(open_ | std::views::values, lists_it))
    return;
  row->hidden = Row::Hidden::kAbsent;
  rows_.commit(*row);
}

// ---- the link ----

void ListSources::on_up() {
  for (const auto& [id, source] : open_) source->list.follow();
  for (const Row& row : rows_.under(""))
    if (row.hidden == Row::Hidden::kAbsent) rows_.unsure().insert(row.url);
  if (!rows_.unsure().empty()) rows_.wake();
}

void ListSources::on_down(const Error& why) {
  rows_.on_down();
  for (const auto& [id, source] : open_) source->list.on_down(why);
}

bool ListSources::receive(const bus::Body& body) {
  const auto* const ended = std::get_if<bus::ListEnded>(&body);
  const auto* const change = std::get_if<bus::ListChanged>(&body);
  if (ended == nullptr && (change == nullptr || change->request != 0)) return false;
  for (const auto& [id, source] : open_)
    ended != nullptr ? source->list.receive(*ended) : source->list.receive(*change);
  return true;
}

}  // namespace syncline::sync
