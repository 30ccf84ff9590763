#include "room/history/history.hpp"

#include <algorithm>
#include <utility>

#include "base/iso_time.hpp"
#include "encoding/json.hpp"
#include "room/eviction.hpp"
#include "room/tuning.hpp"
#include "room/write/edits.hpp"
#include "stored/files/file_search.hpp"
#include "stored/object_state.hpp"
#include "stored/tuning.hpp"

namespace syncline::room {
namespace {

using PartKind = stored::HistoryLabel::Kind;

Value version_entry(std::uint64_t version, std::string_view by, std::int64_t time_ms) {
  return Value::object({{"version", version}, {"by", by}, {"time", format_iso_time(time_ms)}});
}

Value named_entry(std::uint64_t version, const stored::HistoryIndex::Named& named) {
  Value entry = version_entry(version, named.by, named.time_ms);
  if (!named.name.empty()) entry.set("name", named.name);
  return entry;
}

/// REQUIRES: one of `segments` has the version.
stored::HistoryIndex::Segment segment_with(
    const std::vector<stored::HistoryIndex::Segment>& segments, std::uint64_t version) {
  return *std::ranges::lower_bound(segments, version, {}, &stored::HistoryIndex::Segment::last);
}

/// The last segment that starts at or before `time_ms`.
std::optional<stored::HistoryIndex::Segment> segment_at(
    const std::vector<stored::HistoryIndex::Segment>& segments, std::int64_t time_ms) {
  const auto later = std::ranges::upper_bound(segments, time_ms, {},
                                              &stored::HistoryIndex::Segment::first_time_ms);
  return later == segments.begin() ? std::nullopt : std::optional(*std::prev(later));
}

}  // namespace

History::History(const Ports& ports, const stored::Origin& object, stored::RecentChanges& recent)
    : ports_(ports),
      url_(object.url),
      recent_(recent),
      archive_(ports.storage, object),
      named_upto_(recent.last()) {}

stored::Retention History::retention() const {
  const stored::Retention* const found =
      ports_.history != nullptr ? ports_.history->find(url_) : nullptr;
  return found != nullptr ? *found : stored::Retention();
}

// ---- the queue ----------------------------------------------------------------------------------

void History::enqueue(Operation operation) {
  queue_.push_back(std::move(operation));
  if (queue_.size() == 1) schedule();
}

void History::schedule() {
  ports_.executor.post(scope_.bind([this] { start(); }));
}

void History::start() {
  if (index_) {
    if (!measure_next()) std::exchange(queue_.front().run, nullptr)();
    return;
  }
  archive_.read_index(or_finish<std::optional<stored::HistoryIndex>>([this](auto stored) {
    const std::uint64_t archived = recent_.base();
    const bool complete = stored
                              ? stored->segments.empty() || stored->segments.back().last >= archived
                              : archived == 0;
    if (!complete) return finish(damage({Code::kMalformed, "its index is missing or outdated"}));
    index_ = std::move(stored).value_or(stored::HistoryIndex());
    index_->drop_beyond(archived, named_upto_);
    start();
  }));
}

bool History::measure_next() {
  if (retention().bytes == 0) return false;
  const auto measure = [this](stored::HistorySlot slot, stored::HistoryLabel label) {
    if (index_->sizes.contains(slot)) return false;
    archive_.read(slot, label, [this, slot](const Result<SharedBytes>& content) {
      if (!content.ok() && content.error().reason() == storage::kClusterFault)
        return finish(content.error());
      // A damaged part must not block the others.
      index_->sizes[slot] = content.ok() ? (*content)->size() : 0;
      start();
    });
    return true;
  };
  for (const Segment& segment : index_->segments)
    if (measure(segment.slot, {PartKind::kSegment, segment.base})) return true;
  return std::ranges::any_of(index_->checkpoints, [&measure](const auto& checkpoint) {
    return measure(checkpoint.second, {PartKind::kSnapshot, checkpoint.first});
  });
}

void History::finish(Result<Answer> result) {
  const Done done = std::move(queue_.front().done);
  queue_.pop_front();
  queue_.empty() ? plan_split() : schedule();
  if (done) done(std::move(result));
}

bool History::idle() const {
  return std::ranges::none_of(queue_, [](const Operation& one) { return one.done != nullptr; });
}

void History::abort_queries(const Error& error) {
  std::vector<Done> aborted;
  for (Operation& operation : queue_)
    if (operation.is_query && operation.done)
      aborted.push_back(std::exchange(operation.done, nullptr));
  for (const Done& done : aborted) done(error);
}

template <typename T>
stored::HistoryArchive::Done<T> History::or_finish(Next<T> next) {
  return [this, next = std::move(next)](Result<T> result) {
    result.ok() ? next(*std::move(result)) : finish(result.error());
  };
}

/// An error of `job` means that the stored bytes are damaged, or that memory is short.
template <typename T>
void History::on_worker(std::function<Result<T>()> job, Next<T> next) {
  const auto result = std::make_shared<std::optional<Result<T>>>();
  const auto done = [this, result, next = std::move(next)] {
    job_.reset();
    Result<T>& outcome = **result;
    if (outcome.ok()) return next(*std::move(outcome));
    finish(stored::is_no_memory(outcome.error()) ? outcome.error() : damage(outcome.error()));
  };
  after_eviction(ports_, {}, 0, job_, [this, result, job = std::move(job), done]() mutable {
    job_ = run_job(
        ports_.workers, ports_.executor, [result, job = std::move(job)] { result->emplace(job()); },
        done);
  });
}

void History::store(std::vector<stored::HistoryArchive::Entry> entries, stored::HistoryIndex index,
                    std::function<void()> next) {
  named_upto_ = recent_.last();
  for (const stored::HistoryArchive::Entry& entry : entries)
    index.sizes[entry.slot] = entry.content.size();
  if (const std::uint64_t limit = retention().bytes; limit > 0) index.drop_to_fit(limit);
  const auto is_unused = [used = index.slots()](stored::HistorySlot slot) {
    return !std::ranges::binary_search(used, slot);
  };
  std::erase_if(entries, [&](const auto& entry) { return is_unused(entry.slot); });
  std::erase_if(index.sizes, [&](const auto& size) { return is_unused(size.first); });
  const stored::HistoryIndex previous = std::exchange(*index_, std::move(index));
  archive_.write(std::move(entries), *index_, previous,
                 [this, next = std::move(next)](const Result<void>& stored) {
                   if (stored.ok()) return next();
                   index_.reset();
                   finish(stored.error());
                 });
}

// ---- archiving ----------------------------------------------------------------------------------

bool History::segment_due(std::size_t snapshot_bytes) const {
  // The log must not keep the state from before a compaction for long.
  if (recent_.has_compaction()) return true;
  const std::uint64_t versions = recent_.last() - recent_.base();
  // Only whole segments expire, so an object with few changes needs some too.
  const std::int64_t age_ms = retention().age_ms;
  if (age_ms > 0 && versions > 1 && recent_.first_time_ms() <= ports_.clock.wall_ms() - age_ms)
    return true;
  const std::size_t bytes = recent_.bytes().size();
  if (const std::uint64_t limit = retention().bytes;
      limit > 0 && versions > 1 && bytes >= limit / 2)
    return true;
  // Rejected writes stay in the log until a checkpoint has their IDs.
  const std::uint64_t records = versions + recent_.carried();
  return (records >= kSegmentVersions || bytes >= stored::kFoldBytes) &&
         stored::pays_for_checkpoint(records, bytes, snapshot_bytes);
}

std::uint64_t History::first_needed(const stored::RecentChanges::Cut& cut) const {
  const stored::Retention kept = retention();
  const std::uint64_t first = kept.first_kept(cut.versions);
  if (kept.age_ms == 0) return first;
  const std::optional<Segment> then = segment_at(segments(), ports_.clock.wall_ms() - kept.age_ms);
  return then ? std::max(first, std::min(then->base + 1, cut.versions)) : first;
}

void History::archive(stored::RecentChanges::Cut cut, SharedBytes checkpoint, Done done) {
  const auto run = [this, cut, checkpoint = std::move(checkpoint)] {
    stored::HistoryIndex index = *index_;
    std::vector<stored::HistoryArchive::Entry> entries;
    if (const std::uint64_t base = recent_.base(); cut.versions > base) {
      const ByteView changes = recent_.bytes().first(cut.bytes);
      const stored::HistorySlot slot = index.free_slot();
      entries.push_back({slot, {PartKind::kSegment, base}, Bytes(changes.begin(), changes.end())});
      const bool oversized =
          cut.versions - base >= kSplitVersions &&
          stored::pays_for_checkpoint(
              cut.versions - base, cut.bytes,
              checkpoint ? checkpoint->size() * stored::kSegmentSnapshotShare : 0);
      index.segments.push_back({base, cut.versions, recent_.first_time_ms(), slot, oversized});
    }
    if (checkpoint && (cut.bytes > 0 || cut.carried > 0)) {
      const stored::HistorySlot slot = index.free_slot();
      entries.push_back({slot, {PartKind::kSnapshot, cut.versions}, *checkpoint});
      index.checkpoints[cut.versions] = slot;
    }
    index.drop_before(first_needed(cut));
    store(std::move(entries), std::move(index), [this, cut] {
      recent_.drop(cut);
      finish(Answer());
    });
  };
  enqueue({.run = run, .done = std::move(done)});
}

void History::expire(stored::RecentChanges::Cut cut, Done done) {
  const auto run = [this, cut] {
    stored::HistoryIndex index = *index_;
    index.drop_before(first_needed(cut));
    if (const std::uint64_t limit = retention().bytes; limit > 0) index.drop_to_fit(limit);
    if (index.segments.size() == index_->segments.size()) return finish(Answer());
    store({}, std::move(index), [this] { finish(Answer()); });
  };
  enqueue({.run = run, .done = std::move(done)});
}

void History::plan_split() {
  if (split_timer_ || !index_ || std::ranges::none_of(index_->segments, &Segment::oversized))
    return;
  split_timer_ = ports_.executor.after(kSplitQuiet, [this, before = recent_.last()] {
    if (recent_.last() - before < kSegmentVersions)
      return enqueue({.run = [this] { split(); }, .done = nullptr});
    split_timer_.reset();
    plan_split();
  });
}

void History::split() {
  const auto succeed = [this] {
    split_timer_.reset();
    finish(Answer());
  };
  const auto found = std::ranges::find(index_->segments, true, &Segment::oversized);
  if (found == index_->segments.end()) return succeed();
  const auto replace = [this, succeed, whole = *found](std::vector<stored::SegmentPiece> pieces) {
    // The whole segment stays in the index at first, so that no piece gets its slot.
    stored::HistoryIndex index = *index_;
    std::vector<stored::HistoryArchive::Entry> entries;
    for (std::uint64_t base = whole.base; stored::SegmentPiece & piece : pieces) {
      entries.push_back({index.free_slot(), {PartKind::kSegment, base}, std::move(piece.changes)});
      index.segments.push_back({base, piece.last, piece.first_time_ms, entries.back().slot});
      base = piece.last;
      if (piece.checkpoint.empty()) break;
      entries.push_back(
          {index.free_slot(), {PartKind::kSnapshot, base}, std::move(piece.checkpoint)});
      index.checkpoints[base] = entries.back().slot;
    }
    std::erase_if(index.segments, [&](const Segment& one) { return one.slot == whole.slot; });
    std::ranges::sort(index.segments, {}, &Segment::base);
    store(std::move(entries), std::move(index), succeed);
  };
  fetch_from_segment(found->last, [this, replace](const stored::PastVersion& whole) {
    on_worker<std::vector<stored::SegmentPiece>>([whole] { return stored::split_segment(whole); },
                                                 replace);
  });
}

// ---- finding versions ---------------------------------------------------------------------------

std::vector<History::Segment> History::segments() const {
  std::vector<Segment> all = index_->segments;
  if (recent_.last() > recent_.base())
    all.push_back({recent_.base(), recent_.last(), recent_.first_time_ms(), 0});
  return all;
}

void History::read_changes(const Segment& segment, Next<SharedBytes> next) {
  if (segment.slot == 0) return next(share({recent_.bytes().begin(), recent_.bytes().end()}));
  archive_.read(segment.slot, {PartKind::kSegment, segment.base}, or_finish(std::move(next)));
}

void History::version_at(std::int64_t time_ms, Next<std::uint64_t> next) {
  const std::optional<Segment> segment = segment_at(segments(), time_ms);
  if (!segment) return next(0);
  read_changes(*segment, [this, time_ms, base = segment->base, next](const SharedBytes& changes) {
    const auto search = [=]() -> Result<std::uint64_t> {
      std::uint64_t found = 0;
      SYNCLINE_TRY(stored::scan_changes(*changes, base,
                                        [&](const stored::HistoryChange& change, auto version) {
                                          if (change.time_ms <= time_ms) found = version;
                                          return change.time_ms <= time_ms;
                                        }));
      return found;
    };
    on_worker<std::uint64_t>(search, next);
  });
}

void History::find_first(Next<std::uint64_t> next) {
  const std::vector<Segment> all = segments();
  if (all.empty()) return next(recent_.last() + 1);
  const stored::Retention kept = retention();
  const std::uint64_t first = std::max(all.front().base + 1, kept.first_kept(recent_.last()));
  if (kept.age_ms == 0) return next(first);
  version_at(ports_.clock.wall_ms() - kept.age_ms,
             [first, next](std::uint64_t then) { next(std::max(first, then)); });
}

void History::resolve(const VersionRef& at, std::uint64_t first, Next<std::uint64_t> next) {
  const auto check = [this, at, first, next](std::uint64_t version) {
    const std::uint64_t last = recent_.last();
    if ((version >= first && version <= last) || index_->names.contains(version))
      return next(version);
    std::string message = url_ + " has no version";
    if (at.kind == VersionRef::Kind::kNumber) message += " " + at.text;
    if (at.kind == VersionRef::Kind::kTime) message += " at " + at.text;
    if (at.kind == VersionRef::Kind::kName)
      message += " named " + encoding::write_json_short(at.text) +
                 ": give a name, a version number, or a time such as 2026-03-01T09:30Z";
    else if (first <= last)
      message +=
          ": its history has the versions " + std::to_string(first) + " to " + std::to_string(last);
    finish(Error(Code::kNotFound, "no_version", message));
  };
  switch (at.kind) {
    case VersionRef::Kind::kLatest:
      return check(recent_.last());
    case VersionRef::Kind::kNumber:
      return check(at.number);
    case VersionRef::Kind::kTime:
      return version_at(at.time_ms, check);
    case VersionRef::Kind::kName:
      return check(index_->version_named(at.text));
  }
}

void History::add_checkpoint(stored::HistorySlot slot, const stored::PastVersion& past,
                             Next<stored::PastVersion> next) {
  if (const auto size = index_->sizes.find(slot);
      size != index_->sizes.end() && ports_.memory != nullptr)
    if (const Result<void> fits = ports_.memory->check_read(size->second); !fits.ok())
      return finish(fits.error());
  archive_.read(
      slot, {PartKind::kSnapshot, past.base},
      or_finish<SharedBytes>([this, next = std::move(next), past](SharedBytes checkpoint) {
        next({past.version, std::move(checkpoint), past.base, past.changes, ports_.memory});
      }));
}

void History::fetch(std::uint64_t version, Next<stored::PastVersion> next) {
  const auto named = index_->names.find(version);
  if (named == index_->names.end()) return fetch_from_segment(version, std::move(next));
  add_checkpoint(named->second.slot, {.version = version, .base = version}, std::move(next));
}

void History::fetch_from_segment(std::uint64_t version, Next<stored::PastVersion> next) {
  const Segment segment = segment_with(segments(), version);
  read_changes(segment, [=, this](SharedBytes changes) {
    const stored::PastVersion past{.version = version,
                                   .base = segment.base,
                                   .changes = std::move(changes),
                                   .memory = ports_.memory};
    if (!past.needs_checkpoint()) return next(past);
    const auto checkpoint = index_->checkpoints.find(past.base);
    if (checkpoint != index_->checkpoints.end())
      return add_checkpoint(checkpoint->second, past, next);
    finish(
        damage({Code::kMalformed, "version " + std::to_string(past.base) + " has no checkpoint"}));
  });
}

// ---- queries ------------------------------------------------------------------------------------

void History::ask(HistoryQuery query, Done done) {
  if (queue_.size() >= kWaitingMessages)
    return done(Error(Code::kUnavailable, "busy",
                      "too many requests wait for the history of " + url_ + "; try again"));
  const auto asked = std::make_shared<const HistoryQuery>(std::move(query));
  const auto on_version = [this, asked](std::uint64_t version) {
    if (asked->op == HistoryQuery::Op::kName) return set_name(version, asked->name);
    fetch(version, [this, asked](stored::PastVersion past) { read(*asked, std::move(past)); });
  };
  const auto on_first = [this, asked, on_version](std::uint64_t first) {
    if (asked->op == HistoryQuery::Op::kFiles)
      return search_files(std::make_shared<stored::FileSearch>(asked->files), 0, first);
    asked->op == HistoryQuery::Op::kList ? list(*asked, first)
                                         : resolve(asked->at, first, on_version);
  };
  enqueue({.run = [this, on_first] { find_first(on_first); },
           .done = std::move(done),
           .is_query = true});
}

void History::list(const HistoryQuery& query, std::uint64_t first) {
  const std::uint64_t last = recent_.last();
  const std::uint64_t end = std::min(query.before.value_or(last + 1), last + 1);
  // The page has some named versions, followed by the range [from, to).
  Value::Array named;
  for (const auto& [version, entry] : index_->names)
    if (version > query.after && version < end && (query.only_named || version < first))
      named.push_back(named_entry(version, entry));
  std::uint64_t from = std::max(first, query.after + 1);
  std::uint64_t to = query.only_named ? from : std::max(from, end);
  if (query.before) {
    from = to - std::min(to - from, query.limit);
    const std::uint64_t kept = std::min<std::uint64_t>(named.size(), query.limit - (to - from));
    named.erase(named.begin(), named.end() - static_cast<std::ptrdiff_t>(kept));
  } else {
    named.resize(std::min<std::uint64_t>(named.size(), query.limit));
    to = std::min(to, from + query.limit - named.size());
  }
  const auto page =
      std::make_shared<Value>(Value::object({{"first", std::min(first, last)}, {"last", last}}));
  page->set("versions", std::move(named));
  list_range(from, to - 1, page);
}

void History::list_range(std::uint64_t from, std::uint64_t to, const std::shared_ptr<Value>& page) {
  if (from > to) return finish(Answer{.value = std::move(*page)});
  const Segment segment = segment_with(segments(), from);
  read_changes(segment, [=, this](const SharedBytes& changes) {
    const auto describe = [=]() -> Result<Value::Array> {
      Value::Array entries;
      SYNCLINE_TRY(
          stored::scan_changes(*changes, segment.base, [&](const auto& change, auto version) {
            if (change.is_version() && version >= from)
              entries.push_back(version_entry(version, change.by, change.time_ms));
            return version < std::min(to, segment.last);
          }));
      return entries;
    };
    on_worker<Value::Array>(describe, [=, this](Value::Array entries) {
      Value::Array& listed = (*page)["versions"].items();
      for (std::uint64_t version = from; Value & entry : entries) {
        if (const auto named = index_->names.find(version++); named != index_->names.end())
          entry.set("name", named->second.name);
        listed.push_back(std::move(entry));
      }
      list_range(segment.last + 1, to, page);
    });
  });
}

void History::read(const HistoryQuery& query, stored::PastVersion past) {
  if (query.op == HistoryQuery::Op::kRevert) return finish(Answer{.target = std::move(past)});
  const auto job = [query, past = std::move(past),
                    memory_max = ports_.conversion_bytes]() -> Result<Result<Value>> {
    SYNCLINE_TRY_ASSIGN(state, past.rebuild());
    if (query.op == HistoryQuery::Op::kExport)
      return Result<Value>(Value(state.doc->encode_state_as_update_v1()));
    return state.memory->convert(
        memory_max, state.memory->read_bytes(),
        [&](std::uint64_t allowed) { return read_reply(*state.doc, query.read, allowed); });
  };
  on_worker<Result<Value>>(job, [this](Result<Value> value) {
    value.ok() ? finish(Answer{.value = *std::move(value)}) : finish(value.error());
  });
}

void History::search_files(const std::shared_ptr<stored::FileSearch>& search, std::uint64_t after,
                           std::uint64_t first) {
  const auto answer = [this, search] {
    const stored::FileSearch::Ids& missing = search->missing();
    finish(
        Answer{.value = Value::object({{"unused", Value::Array(missing.begin(), missing.end())}})});
  };
  const auto named = index_->names.upper_bound(after);
  const bool is_named = named != index_->names.end() && named->first < first;
  const std::uint64_t from = is_named ? named->first : std::max(after + 1, first);
  if (search->missing().empty() || from > recent_.last()) return answer();
  const std::uint64_t to = is_named ? from : segment_with(segments(), from).last;
  // Decided now, because writers may add versions for as long as the search runs.
  const bool is_last = to == recent_.last();
  const auto on_past = [=, this](const stored::PastVersion& past) {
    on_worker<bool>(
        [search, past]() -> Result<bool> {
          SYNCLINE_TRY(stored::search_versions(past, *search));
          return true;
        },
        [=, this](bool) { is_last ? answer() : search_files(search, to, first); });
  };
  is_named ? fetch(from, on_past) : fetch_from_segment(from, on_past);
}

void History::set_name(std::uint64_t version, const std::string& name) {
  if (const std::uint64_t other = index_->version_named(name); other != 0 && other != version)
    return finish(Error(Code::kConflict, "name_taken",
                        "version " + std::to_string(other) + " of " + url_ + " has the name " +
                            encoding::write_json_short(name) + ": remove it there first"));
  if (!index_->names.contains(version)) {
    if (name.empty()) return finish(Answer());
    if (index_->names.size() >= kNamedVersions)
      return finish(
          Error(Code::kTooLarge, url_ + " has " + std::to_string(kNamedVersions) +
                                     " named versions, which is the limit: remove a name"));
    return fetch(version, [this, name](const stored::PastVersion& past) { add_name(past, name); });
  }
  stored::HistoryIndex index = *index_;
  index.names[version].name = name;
  const Value entry = name.empty() ? Value() : named_entry(version, index.names[version]);
  if (name.empty()) index.names.erase(version);
  store({}, std::move(index), [this, entry] { finish(Answer{.value = entry}); });
}

void History::add_name(const stored::PastVersion& past, const std::string& name) {
  using Pinned = std::pair<stored::HistoryIndex::Named, Bytes>;
  const auto job = [past, name]() -> Result<Pinned> {
    SYNCLINE_TRY_ASSIGN(state, past.rebuild());
    stored::HistoryIndex::Named named{.name = name};
    SYNCLINE_TRY(
        stored::scan_changes(*past.changes, past.base, [&](const auto& change, auto version) {
          named.by = change.by;
          named.time_ms = change.time_ms;
          return version < past.version;
        }));
    return Pinned(std::move(named), stored::snapshot_of_past(state));
  };
  on_worker<Pinned>(job, [this, version = past.version](Pinned pinned) {
    stored::HistoryIndex index = *index_;
    pinned.first.slot = index.free_slot();
    index.names.emplace(version, pinned.first);
    std::vector<stored::HistoryArchive::Entry> entries;
    entries.push_back(
        {pinned.first.slot, {PartKind::kSnapshot, version}, std::move(pinned.second)});
    store(std::move(entries), std::move(index),
          [this, entry = named_entry(version, pinned.first)] { finish(Answer{.value = entry}); });
  });
}

}  // namespace syncline::room
