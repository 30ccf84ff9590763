// ListTopics: which objects of one room table the live lists of the hubs want to hear about.
//
// A notice only says that an object may have changed. Each list then reads the object with the
// rights of its own caller. See docs/internals/decisions/0102-live-lists.md.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "access/sight.hpp"
#include "bus/bus.hpp"
#include "stored/head.hpp"

namespace syncline::room {

/// As a topic's only path, it asks for the first change of any path after each read by a query.
inline constexpr const char* kAfterEachRead = "*";

/// A glob and a selection that lists on one hub share.
struct ListTopic {
  /// The table of that hub which has sent WatchTopic, and the topic's number there.
  bus::Address watcher;
  std::uint64_t number = 0;
  std::string glob;
  /// Shows the selected paths; null if there are none.
  std::shared_ptr<const access::Sight> selection;
  /// Its path is kAfterEachRead.
  bool follows_reads = false;
};

/// Identity. Thread: the executor of its bus.
class ListTopics {
 public:
  using Topic = std::shared_ptr<const ListTopic>;

  /// Returns the message that notice() describes.
  using MakeNotice = bus::Message (*)(const bus::Bus& bus, const ListTopic& topic,
                                      const std::string& url, const Bytes& head);

  /// `bus` must outlive it.
  ListTopics(bus::Bus& bus, MakeNotice make_notice) : bus_(bus), make_notice_(make_notice) {}

  /// Replaces a topic with the same number.
  void add(const bus::Address& watcher, std::uint64_t number, const std::string& glob,
           const std::vector<std::string>& only);
  void remove(const bus::Address& watcher, std::uint64_t number);
  void remove_watchers(const std::function<bool(const bus::Address&)>& is_gone);

  bool empty() const { return topics_.empty(); }
  /// The time depends on the topics whose glob begins like `url`, not on the others.
  std::vector<Topic> matching(const std::string& url) const;

  /// Returns the notice for `topic` that the object at `url` has changed. `head` is the
  /// result of timed_head(), if the rights may be new to the topic.
  bus::Message notice(const ListTopic& topic, const std::string& url,
                      const Bytes& head = {}) const {
    return make_notice_(bus_, topic, url, head);
  }
  /// Sends that notice to each matching topic.
  void notify(const std::string& url) const;
  /// Tells every topic that the rights to any of its objects may have changed.
  void notify_all() const;

 private:
  bus::Bus& bus_;
  const MakeNotice make_notice_;
  std::map<std::pair<bus::Address, std::uint64_t>, Topic> topics_;
  /// By the length of the glob's text before its first wildcard, then by that text.
  std::map<std::size_t, std::multimap<std::string, Topic, std::less<>>> by_prefix_;
};

/// Encodes `head` with its inherited rights. Returns no bytes unless its rules depend on the time.
Bytes timed_head(const stored::Head& head);

/// Reads the `only` of a live list. Errors: kMalformed.
Result<access::Selection> parse_list_selection(const std::vector<std::string>& only);

}  // namespace syncline::room
