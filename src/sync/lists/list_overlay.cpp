#include "sync/lists/list_overlay.hpp"

#include <algorithm>
#include <utility>

#include "base/glob.hpp"
#include "bus/address.hpp"
#include "sync/lists/list_messages.hpp"
#include "sync/offline/row_fields.hpp"

namespace syncline::sync {

Result<ListSelector> ListSelector::parse(const std::string& glob, const WatchListOptions& options) {
  SYNCLINE_TRY_ASSIGN(canonical, bus::named_glob(glob));
  SYNCLINE_TRY_ASSIGN(after,
                      options.after.empty() ? std::string() : bus::named_object(options.after));
  SYNCLINE_TRY_ASSIGN(query, query::Query::parse(query_options(options)));
  SYNCLINE_TRY_ASSIGN(paths, data_patterns(options.only));
  for (const query::Attribute& attribute : query.attributes)
    if (attribute.is_path()) paths.push_back(access::Pattern::parse(attribute.name()).value());
  return ListSelector{std::move(canonical), std::move(after), std::move(query), std::move(paths)};
}

bool ListSelector::has_url(const std::string& url) const {
  return url > after && glob_match(glob, url);
}

ListOverlay::ListOverlay(const LocalPorts& ports, LocalCopies& copies, ListSelector selector,
                         std::function<void()> on_changed)
    : ports_(ports),
      copies_(copies),
      selector_(std::move(selector)),
      on_changed_(std::move(on_changed)),
      observing_(copies.observe([this](const std::vector<std::string>& urls) {
        for (const std::string& url : urls) refresh(url);
        read_next();
      })) {}

void ListOverlay::set_since(std::int64_t since_ms) {
  since_ms_ = since_ms;
  const auto is_behind = [this](const std::string& url) {
    return !copies_.is_ahead(url, since_ms_);
  };
  std::erase_if(local_, [&](const auto& entry) { return is_behind(entry.first); });
  std::erase_if(due_, is_behind);
  for (const std::string& url : copies_.ahead_of(since_ms))
    if (!local_.contains(url)) refresh(url);
  is_due_ = true;
  ports_.context.executor().post(scope_.bind([this] { read_next(); }));
}

void ListOverlay::refresh(const std::string& url) {
  if (!selector_.has_url(url)) return;
  const bool is_ahead = copies_.is_ahead(url, since_ms_);
  const auto replica = ports_.copies.replica(url);
  if (is_ahead && copies_.is_gone(url)) {
    local_[url] = {.is_gone = true};
  } else if (is_ahead && replica != nullptr) {
    add(url, replica->live()->doc(), replica->facts());
  } else if (is_ahead && ports_.copies.is_closed(url)) {
    due_.insert(url);
  } else if (local_.erase(url) == 0) {
    return;
  }
  is_due_ = true;
}

void ListOverlay::read_next() {
  while (!due_.empty() && open_reads_ < tuning::kCopiesAtOnce) {
    const std::string url = std::move(due_.extract(due_.begin()).value());
    if (!ports_.copies.is_closed(url)) {
      refresh(url);
      continue;
    }
    ++open_reads_;
    ports_.copies.peek(url, scope_.bind([this, url](const Result<Kept>& kept) {
      --open_reads_;
      if (!ports_.copies.is_closed(url) || copies_.is_gone(url) ||
          !copies_.is_ahead(url, since_ms_))
        refresh(url);
      else if (kept.ok())
        add(url, *local_document(*kept, 0), kept->facts);
      // The callback may end the syncer, whose store is still in its own.
      ports_.context.executor().post(scope_.bind([this] { read_next(); }));
    }));
  }
  if (!due_.empty() || open_reads_ > 0 || !std::exchange(is_due_, false)) return;
  const auto on_changed = on_changed_;
  on_changed();
}

void ListOverlay::add(const std::string& url, crdt::Doc& doc, const Facts& facts) {
  const CopyNote& note = copies_.note(url);
  const auto or_time = [&](std::int64_t ms) { return ms != 0 ? ms : note.time_ms; };
  Local local{
      .is_guess = facts.creation && facts.creation->merges(),
      .about = Value::object({{"owner", facts.creation ? ports_.context.identity() : facts.owner},
                              {"access", nullptr},
                              {"durable", !facts.creation || facts.creation->durable},
                              {"created_ms", or_time(note.created_ms)}})};
  if (selector_.query.has_versions) {
    local.about.set("version", note.version);
    local.about.set("changed_ms", or_time(note.changed_ms));
  }
  Patterns held;
  for (const access::Pattern& path : selector_.paths)
    (covers(facts.only, path) ? held : local.lacking).push_back(path);
  local.value = project(doc, held);
  local_[url] = std::move(local);
}

std::optional<ListEntry> ListOverlay::build(const std::string& url, const Local& local,
                                            const ListEntry* from_hub) const {
  const query::Query& query = selector_.query;
  if (local.is_gone) return std::nullopt;
  // Only the hub can search.
  if (from_hub == nullptr && (!local.lacking.empty() || query.search.has_words()))
    return std::nullopt;
  if (from_hub != nullptr && local.is_guess) return *from_hub;
  ListEntry entry{.url = url, .about = local.about, .value = local.value};
  if (from_hub != nullptr) {
    entry.about = overlaid(local.about, from_hub->about);
    entry.value = overlaid(project(from_hub->value, local.lacking), local.value);
    entry.excerpt = from_hub->excerpt;
  }
  if (const std::int64_t changed_ms = copies_.note(url).changed_ms;
      query.has_versions && changed_ms > number_in(entry.about, "changed_ms"))
    entry.about.set("changed_ms", changed_ms);
  std::vector<const Value*> cells;
  for (const query::Attribute& attribute : query.attributes)
    cells.push_back(&attribute.in(entry.about, entry.value));
  return query.where.matches(cells) ? std::optional(std::move(entry)) : std::nullopt;
}

std::map<std::string, std::optional<ListEntry>> ListOverlay::entries(const HubPage& page) const {
  std::map<std::string, std::optional<ListEntry>> built;
  for (const auto& [url, local] : local_) built.emplace(url, build(url, local, page.find(url)));
  return built;
}

}  // namespace syncline::sync
