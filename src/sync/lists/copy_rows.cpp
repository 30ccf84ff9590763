#include "sync/lists/copy_rows.hpp"

#include <utility>

#include "bus/creation_access.hpp"
#include "bus/stamp.hpp"
#include "crdt/copy.hpp"
#include "encoding/lib0.hpp"
#include "object/roots.hpp"
#include "query/searched_texts.hpp"

namespace syncline::sync {
namespace {

/// Whether the row has all that the list needs of its copy. REQUIRES: it has one.
bool is_enough(const Row& row, const ListSelector& selector) {
  return (row.paths.covers(selector.paths) ||
          row.paths.covers(selector.paths.within(row.copy->held))) &&
         (!selector.searches() || !row.copy->is_whole || row.is_searchable(selector));
}

/// Whether the hub may have another object, or other content, than a copy that began here.
bool is_guess(const Facts& facts, const Replica* replica) {
  if (!facts.creation) return facts.incarnation.empty();
  return facts.creation->must_exist() || (replica != nullptr && replica->resolver().held());
}

Paths held_paths(const Value& only) {
  return only.is_null() ? Paths::all() : Paths(only.as<std::vector<std::string>>());
}

std::size_t encoded_size(const Value& value) {
  encoding::Writer writer;
  writer.any(value);
  return writer.bytes().size();
}

/// Finding the texts opens all roots, which only the program may do in its own document.
std::vector<std::string> texts_in(crdt::Doc& doc, const access::Selection& within = {}) {
  const std::vector<std::string> roots = object::roots_with_content(doc);
  if (roots.empty()) return {};
  if (doc.roots().size() == 1 && roots.front() == object::kDataRoot)
    return query::searched_texts(doc, within);
  return query::searched_texts(*crdt::copy_of(doc, {}), within);
}

}  // namespace

struct CopyRows::Batch {
  std::vector<std::string> urls;
  std::function<void()> done;
  std::size_t open_reads = 0;
};

// ---- starting and ending ----

void CopyRows::check(const std::string& url, const Kept& kept) {
  Row* const row = rows_.find(url);
  if (row == nullptr || !row->copy || !row->copy->is_current || row->copy->seq == kept.seq) return;
  row->copy->seq = 0;
  row->copy->is_current = false;
  rows_.commit(*row);
  rows_.stored().commit();
}

void CopyRows::start() {
  if (std::exchange(is_started_, true)) return;
  for (std::string& url : ports_.copies.closed_urls())
    if (const Row* const row = rows_.find(url); !row || !row->copy || !row->copy->is_current)
      stale_.insert(std::move(url));
  for (const auto& replica : ports_.copies.replicas()) touched_.insert(replica->url());
  for (const Row& row : rows_.under("")) {
    if ((row.copy || row.is_cache) && !ports_.copies.has_copy(row.url)) touched_.insert(row.url);
    if (rows_.is_spare(row)) rows_.notify(row.url);
  }
  update();
}

void CopyRows::close() {
  rows_.set_hooks({});
  scope_.close();
  for (const auto& replica : ports_.copies.replicas()) on_closing(*replica);
  is_started_ = false;
}

// ---- events ----

void CopyRows::touch(const std::string& url) {
  if (!is_started_) return;
  touched_.insert(url);
  rows_.wake();
}

void CopyRows::on_edited(const std::string& url) {
  if (is_started_) edited_.insert(url);
  touch(url);
}

void CopyRows::on_created(const std::string& url) {
  if (!is_started_ || !is_listed(url)) return;
  Row& row = rows_.get(url);
  row = {.url = url, .lists = std::move(row.lists)};
  row.drop_hashes();
  rows_.set_ahead(url);
  on_edited(url);
}

void CopyRows::on_deleted(const std::string& url) {
  if (rows_.find(url) == nullptr) return;
  rows_.set_ahead(url);
  rows_.set_gone(url);
}

void CopyRows::on_closing(const Replica& replica) {
  const std::string& url = replica.url();
  if (is_started_ && ports_.options.has_data_file() && is_listed(url))
    derive(url, content_of(replica), true);
}

void CopyRows::on_ended(const Replica& replica) {
  const std::string& url = replica.url();
  const Code code = replica.ended()->code();
  stale_.erase(url);
  edited_.erase(url);
  if (code == Code::kGone) on_deleted(url);
  Row* const row = rows_.find(url);
  if (row == nullptr) return;
  if (code == Code::kDenied || code == Code::kNotFound) {
    if (row->hidden == Row::Hidden::kNo) row->hidden = Row::Hidden::kAbsent;
    rows_.unsure().insert(url);
  }
  row->is_cache = false;
  row->copy ? rows_.drop_copy(*row) : rows_.commit(*row);
}

bool CopyRows::is_listed(const std::string& url) {
  if (rows_.find(url) != nullptr || !rows_.selectors_of(url).empty()) return true;
  edited_.erase(url);
  ports_.copies.has_copy(url) ? void(stale_.insert(url)) : void(stale_.erase(url));
  return false;
}

void CopyRows::update() {
  for (const std::string& url : std::exchange(touched_, {}))
    if (is_listed(url)) update(url);
}

void CopyRows::update(const std::string& url) {
  const Copies& copies = ports_.copies;
  Row* const row = rows_.find(url);
  if (const auto replica = copies.replica(url)) {
    derive(url, content_of(*replica), false);
  } else if (row != nullptr && !copies.is_closed(url)) {
    stale_.erase(url);
    const bool was_cache =
        copies.state_of(url) != Copies::State::kSubscribing && std::exchange(row->is_cache, false);
    if (row->copy)
      rows_.drop_copy(*row);
    else if (was_cache)
      rows_.commit(*row);
  }
  const auto ahead = rows_.ahead().find(url);
  const bool was_unsent = ahead != rows_.ahead().end() && !ahead->second;
  if (was_unsent || rows_.is_unsent(url)) rows_.set_ahead(url);
  rows_.notify(url);
}

// ---- preparing a list ----

void CopyRows::prepare(const ListSelector& selector, std::function<void()> done) {
  start();
  std::vector<std::string> urls;
  for (const std::string& url : stale_)
    // The rows of a kept list count for its coverage, also outside this one.
    if (const Row* const row = rows_.find(url);
        selector.has_url(url) || (row && !row->lists.empty()))
      urls.push_back(url);
  for (const Row& row : rows_.under(selector.scope.glob))
    if (row.copy && !is_enough(row, selector) && selector.has_url(row.url) &&
        !stale_.contains(row.url))
      urls.push_back(row.url);
  read_next(std::make_shared<Batch>(Batch{std::move(urls), std::move(done)}));
}

void CopyRows::prepare(std::vector<std::string> urls, std::function<void()> done) {
  start();
  update();
  std::erase_if(urls, [this](const std::string& url) { return !stale_.contains(url); });
  read_next(std::make_shared<Batch>(Batch{std::move(urls), std::move(done)}));
}

void CopyRows::read_next(const std::shared_ptr<Batch>& batch) {
  while (!batch->urls.empty() && batch->open_reads < tuning::kCopiesAtOnce) {
    const std::string url = std::move(batch->urls.back());
    batch->urls.pop_back();
    if (!ports_.copies.is_closed(url)) {
      update(url);
      continue;
    }
    ++batch->open_reads;
    ports_.copies.peek(url, scope_.bind([this, url, batch](const Result<Kept>& kept) {
      // A copy that cannot be read now stays stale.
      if (!ports_.copies.is_closed(url))
        update(url);
      else if (kept.ok())
        derive(url,
               {*local_document(*kept, 0), kept->facts, kept->position, !kept->queue.empty(),
                kept->seq},
               true);
      // The callback may end the syncer, whose store is still in its own.
      ports_.context.executor().post(scope_.bind([this, batch] {
        --batch->open_reads;
        read_next(batch);
      }));
    }));
  }
  if (batch->open_reads == 0) batch->done();
}

// ---- deriving ----

CopyRows::Content CopyRows::content_of(const Replica& replica) const {
  return {.doc = replica.live()->doc(),
          .facts = replica.facts(),
          .position = replica.seq(),
          .has_unsent = replica.has_unsent(),
          .seq = ports_.copies.stored_seq(replica.url()),
          .replica = &replica};
}

void CopyRows::derive(const std::string& url, const Content& content, bool is_final) {
  stale_.erase(url);
  const bool is_edited = edited_.erase(url) > 0;
  if (is_guess(content.facts, content.replica)) {
    if (Row* const row = rows_.find(url); row != nullptr && row->copy) rows_.drop_copy(*row);
    return;
  }
  Row& row = rows_.get(url);
  // Lists may have shown an entry that the copy lacks.
  if (!row.copy && !content.facts.creation) row.wanted = std::exchange(row.stamp, {});
  const auto is_served = [&](const ListSelector* selector) { return is_enough(row, *selector); };
  const bool is_current = row.copy && row.copy->seq != 0 && row.copy->seq == content.seq &&
                          std::ranges::all_of(rows_.selectors_of(url), is_served);
  if (!is_current) take_values(row, content, is_final);
  row.copy->has_unsent = content.has_unsent || content.facts.creation;
  row.is_new = content.facts.creation.has_value();
  take_about(row, content);
  if (is_edited || (content.has_unsent && row.about.find("changed_ms") == nullptr)) {
    row.about.set("changed_ms", ports_.context.wall_ms());
    row.is_edited = true;
    row.drop_hashes();
  }
  const std::string stamp = row.stamp;
  const bool has_caught_up = take_stamp(row, content);
  const bool is_live = content.replica != nullptr && content.replica->listens();
  if (!is_live || is_final)
    row.was_asked_for = false;
  else if (row.hidden != Row::Hidden::kNo && !std::exchange(row.was_asked_for, true))
    rows_.unsure().insert(url);
  if (has_caught_up || (is_final && (!is_current || stamp != row.stamp)))
    rows_.commit(row);
  else
    rows_.notify(url);
}

void CopyRows::take_values(Row& row, const Content& content, bool is_final) {
  Row::Copy copy{.held = held_paths(content.facts.only),
                 .is_whole = content.facts.only.is_null(),
                 .seq = is_final ? content.seq : 0};
  // An open copy changes often, so its row has only the paths that lists have named.
  Paths own = is_final ? copy.held : rows_.paths_for(row).within(copy.held);
  Value value = own.select(content.doc);
  if (is_final && encoded_size(value) > tuning::kRowBytesMax) {
    const Paths earlier = row.paths.covers("") ? Paths() : row.paths;
    own = earlier.with(rows_.paths_for(row)).within(copy.held);
    value = own.select(value);
  } else if (is_final && copy.is_whole) {
    copy.is_plain = texts_in(content.doc) == query::searched_texts(value);
  }
  // The hub's entries supply what a partial copy lacks.
  const Paths others =
      copy.is_whole || row.has_whole_copy() ? Paths() : row.paths.outside(copy.held);
  if (!others.empty()) value = own.replace(others.select(row.value), value);
  rows_.set_value(row, std::move(value), own.with(others));
  row.copy = std::move(copy);
  row.texts.clear();
  for (const ListSelector* const selector : rows_.selectors_of(row.url))
    if (selector->searches() && row.copy->is_whole && !row.is_searchable(*selector))
      row.add_texts(*selector, texts_in(content.doc, selector->searched));
}

void CopyRows::take_about(Row& row, const Content& content) const {
  const std::optional<Creation>& creation = content.facts.creation;
  const Replica* const replica = content.replica;
  const bool is_live = replica != nullptr && replica->listens();
  const auto offer = [&](std::string_view name, const Value& value, bool is_newer = false) {
    if (is_newer || row.about.find(name) == nullptr) row.about.set(name, value);
  };
  offer("owner", content.facts.owner, is_live);
  offer("access", replica != nullptr ? replica->rights().rules() : Value(), is_live);
  offer("durable", !creation || creation->durable);
  const std::int64_t time_ms = creation ? creation->time_ms() : 0;
  offer("created_ms", time_ms > 0 ? time_ms : ports_.context.wall_ms());
  if (creation) offer("changed_ms", row.about["created_ms"]);
}

bool CopyRows::take_stamp(Row& row, const Content& content) const {
  const Facts& facts = content.facts;
  if (facts.creation) return false;
  const bool is_partial = content.replica == nullptr || content.replica->is_partial_copy();
  const access::ViewMark view =
      is_partial ? access::view_of_copy(content.doc.state_vector()) : access::kWholeView;
  row.stamp = bus::stamp_of(bus::object_version({facts.incarnation, content.position}, facts.epoch),
                            access::view_number(view));
  const bool is_live = content.replica != nullptr && content.replica->listens();
  row.connection = is_live ? rows_.connection() : 0;
  const bool has_reached =
      row.stamp == row.wanted || (is_live && bus::reaches(row.stamp, row.wanted));
  if (has_reached) row.wanted.clear();
  return has_reached;
}

}  // namespace syncline::sync
