// How the room table gives subdocuments the rights of the object that names them.
#include <algorithm>
#include <iterator>
#include <utility>

#include "room/room.hpp"
#include "table/table.hpp"

namespace syncline::room {

/// Those of a subdocument have their rights from where it has its own, so nobody has to follow a
/// chain, and there are no circles.
void RoomTable::on_subdocuments(const Room& room, const std::vector<std::string>& urls,
                                const Namer& by) {
  const Head& head = room.head();
  const auto naming = std::make_shared<const Naming>(
      Naming{head.parent.value_or(head.origin()), room.heritage(), by});
  std::map<std::size_t, std::vector<std::string>> by_shard;
  for (const std::string& url : urls) by_shard[ports_.bus.shard_of(url)].push_back(url);
  for (auto& [shard, its_urls] : by_shard)
    send_internal(ports_.bus, table_address(shard), SubdocumentsNamed{std::move(its_urls), naming});
}

void RoomTable::give_rights(const std::string& url, const std::shared_ptr<const Naming>& named) {
  if (const auto loaded = rooms_.find(url); loaded != rooms_.end())
    return join_family(*std::shared_ptr(loaded->second.room), *named);
  const bool first = !loading_.contains(url);
  loading_[url].named.push_back(named);
  if (first) start_load(url);
}

void RoomTable::store_subdocument(const std::string& url, const Naming& named) {
  // Whoever named it may be making it at the same time, with rights of its own.
  Waiting& waiting = loading_.at(url).waiting;
  const auto others = std::ranges::stable_partition(waiting, [&](const bus::Message& message) {
    return message.identity == named.by.identity &&
           std::holds_alternative<bus::Create>(message.body);
  });
  Loading creates;
  creates.waiting.assign(std::make_move_iterator(waiting.begin()),
                         std::make_move_iterator(others.begin()));
  waiting.erase(waiting.begin(), others.begin());
  answer_missing(url, std::move(creates), 0, nullptr);
  if (rooms_.contains(url)) {
    const Loading rest = std::move(loading_.extract(url).mapped());
    for (const bus::Message& message : rest.waiting) ports_.bus.send(message);
    return;
  }
  Head head = new_head({}, url, 0);
  head.parent = named.parent;
  head.owner = named.rights->owner;
  record_event(head, EventKind::kCreated, named.by.identity);
  storage::Record record{.object = url,
                         .seq = 0,
                         .kind = storage::RecordKind::kHead,
                         .author = named.by.identity,
                         .time_ms = ports_.clock.wall_ms(),
                         .bytes = head.encode()};
  ports_.storage.append(
      {std::move(record)}, scope_.bind([this, url](const Result<storage::Ticket>& stored) {
        if (!stored.ok()) return fail_load(url, stored.error());
        list_topics().notify(url);
        loading_.at(url).waiting.empty() ? void(loading_.erase(url)) : start_load(url);
      }));
}

void RoomTable::join_family(Room& room, const Naming& named) {
  room.when_free([this, &room, named] {
    const auto now = families_.known(named.parent);
    if (room.follow(named.parent, now ? now : named.rights, named.by)) families_.join(room);
  });
}

void RoomTable::on_rights(const Room& room) { families_.publish(room); }

void RoomTable::load_subdocument(const std::string& url, ObjectState state) {
  const Origin parent = *state.head.parent;
  families_.look_up(parent, [this, url, held = std::make_shared<ObjectState>(std::move(state))](
                                const Result<Families::Rights>& rights) {
    if (!rights.ok()) return give_up_load(url, rights.error());
    if (closing_) return give_up_load(url, shutting_down());
    if (*rights) {
      held->owner_changed = (*rights)->owner != held->head.owner;
      held->head.inherit(*rights);
    }
    finish_load(url, std::move(*held));
  });
}

}  // namespace syncline::room
