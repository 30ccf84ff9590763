#include "table/lists/table_lists.hpp"

#include "base/glob.hpp"
#include "bus/address.hpp"
#include "room/gate.hpp"
#include "room/lists/list_entry.hpp"
#include "table/lists/audience.hpp"

namespace syncline::table {
namespace {

bus::Message topic_changed(const bus::Bus& bus, const room::ListTopic& topic,
                           const std::string& url, const Bytes& head) {
  return internal_message(bus,
                          bus::is_remote(topic.watcher) ? topic.watcher : bus::Address(bus::kLists),
                          TopicChanged{topic.number, url, !head.empty(), head});
}

}  // namespace

TableLists::TableLists(const room::Ports& ports)
    : ports_(ports), topics_(ports.bus, topic_changed) {}

bool TableLists::receive(const bus::Message& message, bool is_closing) {
  if (const auto* list = internal_in<ListVolatile>(message)) {
    const bool is_remote = bus::is_remote(message.from);
    VolatileListed listed{list->listing, std::vector<bus::Entry>()};
    if (!is_closing) listed = list_volatile(*list);
    // A hub that is stopping must not fail the lists of the others.
    if (is_closing && !is_remote) listed.entries = room::shutting_down();
    send_internal(ports_.bus, is_remote ? message.from : bus::Address(bus::kRooms),
                  std::move(listed));
  } else if (const auto* request = internal_in<WatchTopic>(message)) {
    topics_.add(message.from, request->topic, request->glob, request->only);
  } else if (const auto* unwatch = internal_in<UnwatchTopic>(message)) {
    topics_.remove(message.from, unwatch->topic);
  } else {
    return false;
  }
  return true;
}

std::vector<const stored::Head*> TableLists::volatile_heads(const std::string& glob) const {
  const std::string prefix(glob_prefix(glob));
  std::vector<const stored::Head*> heads;
  for (auto at = volatile_.lower_bound(prefix);
       at != volatile_.end() && at->first.starts_with(prefix); ++at)
    if (glob_match(glob, at->first)) heads.push_back(at->second);
  return heads;
}

VolatileListed TableLists::list_volatile(const ListVolatile& request) const {
  const ListCaller caller{request.identity, request.token.get(), ports_.policy};
  VolatileListed listed{request.listing, std::vector<bus::Entry>()};
  for (const stored::Head* const head : volatile_heads(request.glob)) {
    if (head->url <= request.after) continue;
    room::add_entry(*head, caller.identity, caller.token, ports_, *listed.entries);
    listed.depends_on_time |= reads_by_time(*head, caller);
  }
  return listed;
}

}  // namespace syncline::table
