#include "cluster/cluster_storage.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "storage/attachment_keys.hpp"

namespace syncline::cluster {

ClusterStorage::ClusterStorage(Streams& streams, Hooks hooks)
    : context_{.streams = streams,
               .is_alive = std::move(hooks.is_alive),
               .holds_lease = std::move(hooks.holds_lease)},
      health_(std::move(hooks.health)),
      catalog_(streams) {}

ObjectLog& ClusterStorage::log_of(const std::string& url) {
  Known& known = objects_.try_emplace(url, context_, url).first->second;
  known.used = true;
  if (storage::is_attachment_key(url)) attachment_keys_.insert(url);
  return known.log;
}

void ClusterStorage::lose_all(const Error& error) {
  context_.self.hub.clear();
  context_.streams.cancel();
  // The callbacks may add objects.
  for (const std::string& url : known_objects()) log_of(url).lose(error);
  catalog_.fail_all(error);
}

void ClusterStorage::locate(const std::string& url, ClaimTerms terms,
                            Done<std::optional<Endpoint>> done) {
  log_of(url).locate(std::move(terms), std::move(done));
}

bool ClusterStorage::owns(const std::string& url) const {
  const auto found = objects_.find(url);
  return found != objects_.end() && found->second.log.owned();
}

std::vector<std::string> ClusterStorage::known_objects() const {
  std::vector<std::string> urls;
  for (const auto& [url, known] : objects_) urls.push_back(url);
  return urls;
}

void ClusterStorage::hand_over(const std::string& url, const std::vector<std::string>& prefixes,
                               Endpoint successor, Done<void> done) {
  const auto left = std::make_shared<std::size_t>(1);
  const Done<void> proceed = [this, url, left, successor = std::move(successor),
                              done = std::move(done)](const Result<void>&) {
    if (--*left > 0) return;
    log_of(url).hand_over(successor, [this, done](const Result<void>& handed) {
      if (handed.ok()) ++moves_;
      done(handed);
    });
  };
  for (const std::string& prefix : prefixes) {
    for (auto key = attachment_keys_.lower_bound(prefix);
         key != attachment_keys_.end() && key->starts_with(prefix); ++key) {
      ++*left;
      log_of(*key).hand_over(std::nullopt, proceed);
    }
  }
  proceed({});
}

void ClusterStorage::remove_blank_claims() {
  for (auto& [url, known] : objects_)
    if (known.log.idle()) known.log.remove_if_blank();
}

void ClusterStorage::sweep(const std::function<bool(const std::string&)>& in_use) {
  for (auto at = objects_.begin(); at != objects_.end();) {
    Known& known = at->second;
    const bool keeps = std::exchange(known.used, false) || !known.log.idle() || in_use(at->first) ||
                       known.log.index_sizes();
    if (keeps) {
      ++at;
      continue;
    }
    known.log.remove_if_blank();
    attachment_keys_.erase(at->first);
    at = objects_.erase(at);
  }
}

std::size_t ClusterStorage::objects_owned() const {
  return static_cast<std::size_t>(std::ranges::count_if(objects_, [](const auto& one) {
    return one.second.log.owned() && !storage::is_attachment_key(one.first);
  }));
}

storage::Ticket ClusterStorage::append(std::vector<storage::Record> records,
                                       std::function<void(Result<storage::Ticket>)> on_durable) {
  SYNCLINE_CHECK(!records.empty(), "an append has records");
  std::map<std::string, std::vector<storage::Record>> by_object;
  for (storage::Record& record : records) {
    std::vector<storage::Record>& its_records = by_object[record.object];
    its_records.push_back(std::move(record));
  }
  struct Open {
    std::size_t objects_left;
    Result<storage::Ticket> outcome;
    std::function<void(Result<storage::Ticket>)> on_durable;
  };
  const auto open =
      std::make_shared<Open>(Open{by_object.size(), ++last_ticket_, std::move(on_durable)});
  for (auto& [object, its_records] : by_object) {
    ++appending_[object];
    log_of(object).append(std::move(its_records),
                          [this, open, url = object](const Result<void>& stored) {
                            if (--appending_[url] == 0) appending_.erase(url);
                            if (!stored.ok()) open->outcome = stored.error();
                            if (--open->objects_left > 0) return;
                            open->on_durable(open->outcome);
                          });
  }
  return last_ticket_;
}

void ClusterStorage::load(const std::string& object,
                          std::function<void(Result<std::optional<storage::Stored>>)> done) {
  log_of(object).load(std::move(done));
}

void ClusterStorage::fold(const std::string& object, std::uint64_t upto, Bytes snapshot,
                          std::uint64_t keep_from, std::function<void(Result<void>)> done) {
  log_of(object).fold({.upto = upto, .drop_upto = std::min(upto, keep_from)}, std::move(snapshot),
                      std::move(done));
}

void ClusterStorage::list(const std::string& glob, const std::string& after, std::size_t limit,
                          std::function<void(Result<std::vector<storage::ListEntry>>)> done) {
  ask_catalog({glob, after, limit, std::move(done)});
}

void ClusterStorage::measure(const std::string& glob, const std::string& after, std::size_t limit,
                             std::function<void(Result<std::vector<storage::ListEntry>>)> done) {
  ask_catalog({glob, after, limit, std::move(done), std::nullopt, true});
}

bool ClusterStorage::has_space_for_file(std::uint64_t bytes) const {
  if (context_.streams.has_space_for_file(bytes)) return true;
  // Any hub may have freed space since the last reading, and the upload will ask again.
  context_.streams.request_allowance();
  return false;
}

void ClusterStorage::take_changes(std::function<void(Result<storage::HeadChanges>)> done) {
  // The empty list brings the catalog up to date.
  list({}, {}, 0, [this, done = std::move(done)](const Result<Catalog::Entries>& updated) {
    updated.ok() ? done(catalog_.take_changes()) : done(updated.error());
  });
}

void ClusterStorage::list_among(std::vector<std::string> objects, const std::string& glob,
                                std::size_t limit,
                                std::function<void(Result<std::vector<storage::ListEntry>>)> done) {
  ask_catalog({glob, {}, limit, std::move(done), std::move(objects)});
}

void ClusterStorage::ask_catalog(Catalog::Query query) {
  struct Waiting {
    Catalog::Query query;
    std::size_t left = 1;
  };
  const auto waiting = std::make_shared<Waiting>(Waiting{std::move(query)});
  const auto proceed = scope_.bind([this, waiting] {
    if (--waiting->left > 0) return;
    if (!context_.self.hub.empty()) return catalog_.list(std::move(waiting->query));
    waiting->query.done(fault("this hub is not a member of its cluster: see its log"));
  });
  for (const auto& [url, count] : appending_) {
    if (waiting->query.exact() && url != waiting->query.glob) continue;
    ++waiting->left;
    log_of(url).after_earlier(proceed);
  }
  context_.streams.executor().post(proceed);
}

}  // namespace syncline::cluster
