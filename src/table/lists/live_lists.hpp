// LiveLists: opens, resizes and ends the live lists and queries of a hub's sessions, and makes
// their requests.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/log_throttle.hpp"
#include "table/lists/list_rounds.hpp"
#include "table/lists/watched_topics.hpp"
#include "table/queries/query_cache.hpp"
#include "table/queries/scan_turns.hpp"
#include "table/queries/unloaded_reads.hpp"

namespace syncline::table {

class Directory;

/// The receiver at bus::kLists; one per hub, on the thread of its directory. Identity. Thread: the
/// executor of its ports.
class LiveLists final : private bus::Gate {
 public:
  /// `directory` must outlive it.
  LiveLists(room::Ports ports, Directory& directory);
  ~LiveLists() override;
  LiveLists(const LiveLists&) = delete;
  LiveLists& operator=(const LiveLists&) = delete;

  /// Calls back with the objects that may have changed without a notice; with null if any may have.
  using FindChanges = std::function<void(std::function<void(QueryCache::HasChanged)>)>;
  /// The hubs of the cluster have changed, and notices may be lost.
  void cluster_changed(const FindChanges& find_changes = {});
  /// The estimated memory of the lists, and that of the queries' cache.
  std::uint64_t list_bytes() const { return space_.used(); }
  std::uint64_t cached_bytes() const { return cache_.bytes(); }

 private:
  /// A session, and the list's number there.
  using ListId = std::pair<bus::Address, std::uint64_t>;
  struct Watched {
    std::unique_ptr<ListRounds> page;
    Handle topic = {};
  };

  Result<void> pass(const bus::Message& /*message*/) const override { return {}; }
  void receive(bus::Message message);
  Result<void> watch(bus::Message message);
  /// Makes the glob canonical, and turns the names of Yjs rooms into URLs.
  Result<void> validate(const bus::Address& session, bus::WatchList& request) const;
  Result<Watched> open_query(const bus::Message& message, ListRounds::Hooks hooks);
  void end(const ListId& id, const Error& why, bool was_closed);
  void end_doubt(const QueryCache::HasChanged& has_changed);
  std::vector<ListId> lists_of(const bus::Address& session) const;

  void ask(bus::Message request, ListRounds::OnReply on_reply);
  void take_reply(bus::Body reply);

  const room::Ports ports_;
  Directory& directory_;
  WatchedTopics topics_{ports_.bus};
  QueryCache cache_{ports_, topics_};
  ScanTurns turns_{ports_};
  UnloadedReads unloaded_{ports_};
  ListSpace space_{ports_};
  log::Throttle slow_queries_{ports_.executor, "queries"};
  /// While the cache is in doubt: holds the scans, and guards the steps that end the doubt.
  Handle held_;
  CallbackScope doubt_;
  std::map<ListId, Watched> lists_;
  std::map<bus::RequestId, ListRounds::OnReply> asked_;
  bus::RequestId last_request_ = 0;
  Handle attached_;
};

}  // namespace syncline::table
