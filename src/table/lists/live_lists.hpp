// LiveLists: the live lists of a hub's sessions. It registers their topics with every room table,
// on this hub and on others, and passes the tables' notices on to the lists.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "table/internal.hpp"
#include "table/lists/list_page.hpp"

namespace syncline::table {

/// The receiver at bus::kLists; one per hub, on the thread of its directory. Identity. Thread: the
/// executor of its ports.
class LiveLists final : private bus::Gate {
 public:
  explicit LiveLists(room::Ports ports);
  LiveLists(const LiveLists&) = delete;
  LiveLists& operator=(const LiveLists&) = delete;

  /// The hubs of the cluster have changed, and notices may be lost. While one hub `is_outdated`, it
  /// sends none, so all lists fail.
  void cluster_changed(bool is_outdated);

 private:
  /// A session, and the list's number there.
  using ListId = std::pair<bus::Address, std::uint64_t>;
  /// A glob, and the selected paths.
  using TopicKey = std::pair<std::string, std::vector<std::string>>;
  struct Topic {
    TopicKey key;
    std::set<ListPage*> pages = {};
    /// A hub of an earlier version has reported rules about the time, but not whom they concern.
    bool depends_on_time = false;
  };
  struct Watched {
    std::uint64_t topic = 0;
    std::unique_ptr<ListPage> page;
  };

  Result<void> pass(const bus::Message& /*message*/) const override { return {}; }
  void receive(bus::Message message);
  void topic_changed(const TopicChanged& notice);
  Result<void> watch(bus::Message message);
  /// Makes the glob canonical, and turns the names of Yjs rooms into URLs.
  Result<void> validate(const bus::Address& session, bus::WatchList& request) const;
  void end(const ListId& id, const Error& why, bool was_closed);
  std::vector<ListId> lists_of(const bus::Address& session) const;
  void register_topic(std::uint64_t number);

  void ask(bus::Message request, ListPage::OnReply on_reply);
  void take_reply(bus::Body reply);

  const room::Ports ports_;
  std::map<ListId, Watched> lists_;
  std::map<std::uint64_t, Topic> topics_;
  std::map<TopicKey, std::uint64_t> topic_numbers_;
  std::uint64_t last_topic_ = 0;
  std::map<bus::RequestId, ListPage::OnReply> asked_;
  bus::RequestId last_request_ = 0;
  bool is_outdated_ = false;
  Handle attached_;
};

}  // namespace syncline::table
