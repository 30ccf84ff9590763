#include "cluster/catalog.hpp"

#include <iterator>
#include <utility>

#include "base/glob.hpp"
#include "cluster/erasure.hpp"
#include "cluster/log_reader.hpp"
#include "storage/attachment_keys.hpp"
#include "storage/contents.hpp"

namespace syncline::cluster {

void Catalog::list(Query query) {
  if (query.exact()) return look_up(std::move(query));
  waiting_.push_back(std::move(query));
  if (updating_.empty()) update();
}

void Catalog::fail_all(const Error& error) {
  scope_.cancel();
  std::vector<Query> failed = std::exchange(updating_, {});
  std::ranges::move(waiting_, std::back_inserter(failed));
  waiting_.clear();
  for (auto& [id, query] : std::exchange(exact_, {})) failed.push_back(std::move(query));
  for (const Query& query : failed) query.done(error);
}

void Catalog::look_up(Query query) {
  const Topic topic = streams_.topics_of(query.glob).index;
  const std::uint64_t id = ++last_exact_;
  exact_.emplace(id, std::move(query));
  const auto answer = scope_.bind([this, id](Result<Entries> found) {
    const Query asked = std::move(exact_.extract(id).mapped());
    if (found.ok() && (asked.limit == 0 || asked.glob <= asked.after)) found->clear();
    if (found.ok() && !found->empty() && !asked.measures) found->front().sizes.reset();
    asked.done(std::move(found));
  });
  streams_.last(topic, scope_.bind([this, done = Done<Entries>(answer)](
                                       const Result<std::optional<StreamEntry>>& entry) {
    if (!entry.ok()) return done(entry.error());
    *entry ? resolve({**entry}, done) : done(Entries{});
  }));
}

void Catalog::update() {
  updating_ = std::exchange(waiting_, {});
  read_index();
}

void Catalog::clear() {
  heads_.clear();
  journal_.lose();
  position_ = erasures_position_ = 0;
}

void Catalog::read_index() {
  const Topic all{kIndexStream, Topic::kAll};
  const auto on_entries = [this](const Result<std::vector<StreamEntry>>& entries) {
    if (!entries.ok()) return finish_update(entries.error());
    const std::uint64_t position = entries->empty() ? position_ : entries->back().sequence;
    resolve(*entries, scope_.bind([this, position](Result<Entries> resolved) {
      if (!resolved.ok()) return finish_update(resolved.error());
      for (storage::ListEntry& entry : *resolved) {
        // An entry that only brings new sizes is no news for lists.
        const auto known = heads_.find(entry.object);
        if (known == heads_.end() || known->second.head != entry.head) journal_.add(entry);
        heads_[entry.object] = {std::move(entry.head), entry.sizes};
      }
      if (heads_.erase(std::string(kErasureMarkerKey)) > 0) return apply_erasures(position);
      position_ = position;
      finish_update({});
    }));
  };
  streams_.last(
      all, scope_.bind([this, all, on_entries](const Result<std::optional<StreamEntry>>& newest) {
        if (!newest.ok()) return finish_update(newest.error());
        const std::uint64_t position = *newest ? (*newest)->sequence : 0;
        if (position == position_) return finish_update({});
        // The stream was replaced, or the first copy has failed halfway.
        if (position < position_ || position_ == 0) clear();
        streams_.read(all, position_ + 1, position, scope_.bind(on_entries));
      }));
}

void Catalog::apply_erasures(std::uint64_t position) {
  const auto on_erasures = [this, position](const Result<Erasures>& erased) {
    if (!erased.ok()) return finish_update(erased.error());
    if (position_ > 0 && erased->records.size() >= kErasuresKept) {
      clear();
      return read_index();
    }
    const auto keys = std::make_shared<std::vector<std::string>>(erased->records);
    for (const std::string& record : erased->records)
      if (storage::is_file_record_key(record))
        keys->push_back(std::string(storage::kFilePartPrefix) +
                        record.substr(storage::kFileRecordPrefix.size()) + '/');
    remove_erased(keys, [this, position, journal_position = erased->position] {
      position_ = position;
      erasures_position_ = journal_position;
      finish_update({});
    });
  };
  read_erasures(streams_, erasures_position_, scope_.bind(on_erasures));
}

void Catalog::remove_erased(const std::shared_ptr<std::vector<std::string>>& keys,
                            const std::function<void()>& done) {
  while (!keys->empty()) {
    const std::string key = std::move(keys->back());
    keys->pop_back();
    const auto first = heads_.lower_bound(key);
    const auto end = key.starts_with(storage::kFilePartPrefix) ? heads_.lower_bound(key + '~')
                                                               : heads_.upper_bound(key);
    if (first == end) continue;
    const auto on_newest = [=, this](const Result<std::optional<StreamEntry>>& newest) {
      if (!newest.ok()) return finish_update(newest.error());
      if (!*newest) heads_.erase(first, end);
      remove_erased(keys, done);
    };
    return streams_.last(streams_.topics_of(first->first).log, scope_.bind(on_newest));
  }
  done();
}

void Catalog::resolve(const std::vector<StreamEntry>& entries, Done<Entries> done) {
  const auto resolved = std::make_shared<Entries>();
  std::vector<std::size_t> omitted;
  for (const StreamEntry& entry : entries) {
    Result<IndexRecord> record = decode_index(entry.bytes);
    if (!record.ok() && record.error().code() == Code::kMalformed) continue;
    if (!record.ok()) return done(record.error());
    if (!record->head) omitted.push_back(resolved->size());
    resolved->push_back(
        {std::move(record->url), std::move(record->head).value_or(Bytes()), record->sizes});
  }
  read_heads(resolved, std::move(omitted), std::move(done));
}

void Catalog::read_heads(std::shared_ptr<Entries> entries, std::vector<std::size_t> omitted,
                         Done<Entries> done) {
  if (omitted.empty()) return done(std::move(*entries));
  storage::ListEntry& entry = (*entries)[omitted.back()];
  omitted.pop_back();
  read_object(streams_, entry.object,
              scope_.bind([this, entries, &entry, omitted,
                           done](Result<std::optional<storage::Stored>> stored) {
                if (!stored.ok() && stored.error().reason() != storage::kDamaged)
                  return done(stored.error());
                if (stored.ok() && *stored) {
                  entry.sizes = storage::Sizes::of(**stored);
                  entry.head = std::move((*stored)->head);
                }
                read_heads(entries, omitted, done);
              }));
}

void Catalog::finish_update(const Result<void>& result) {
  const std::vector<Query> answered = std::exchange(updating_, {});
  if (!waiting_.empty()) update();
  const auto alive = scope_.watch();
  for (const Query& query : answered) {
    if (alive.expired()) return;
    result.ok() ? query.done(select(query)) : query.done(result.error());
  }
}

Catalog::Entries Catalog::select(const Query& query) const {
  const std::string prefix = query.glob.substr(0, query.glob.find('*'));
  Entries entries;
  if (query.among) {
    for (const std::string& url : *query.among)
      if (entries.size() < query.limit && glob_match(query.glob, url))
        if (const auto found = heads_.find(url); found != heads_.end())
          entries.push_back({url, found->second.head});
    return entries;
  }
  auto at = prefix > query.after ? heads_.lower_bound(prefix) : heads_.upper_bound(query.after);
  for (; at != heads_.end() && at->first.starts_with(prefix) && entries.size() < query.limit; ++at)
    if (glob_match(query.glob, at->first))
      entries.push_back(
          {at->first, at->second.head, query.measures ? at->second.sizes : std::nullopt});
  return entries;
}

}  // namespace syncline::cluster
