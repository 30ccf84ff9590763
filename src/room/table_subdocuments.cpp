// How the room table gives subdocuments the rights of the object that names them.
#include <algorithm>
#include <iterator>
#include <utility>

#include "room/table.hpp"

namespace syncline::room {

/// Those of a subdocument have their rights from where it has its own, so nobody has to follow a
/// chain, and there are no circles.
void RoomTable::on_subdocuments(const Room& room, const std::vector<std::string>& urls,
                                const Namer& by) {
  const Head& head = room.head();
  const auto named = std::make_shared<const Named>(
      Named{head.parent.value_or(head.origin()), room.heritage(), by});
  for (const std::string& url : urls) give_rights(url, named);
}

void RoomTable::give_rights(const std::string& url, const std::shared_ptr<const Named>& named) {
  if (const auto loaded = rooms_.find(url); loaded != rooms_.end())
    return join_family(*std::shared_ptr(loaded->second.room), *named);
  const bool first = !loading_.contains(url);
  loading_[url].named.push_back(named);
  if (first) start_load(url);
}

void RoomTable::store_subdocument(const std::string& url, const Named& named) {
  // Whoever named it may be making it at the same time, with rights of its own.
  Waiting& waiting = loading_.at(url).waiting;
  const auto others = std::ranges::stable_partition(waiting, [&](const bus::Message& message) {
    return message.identity == named.by.identity &&
           std::holds_alternative<bus::Create>(message.body);
  });
  Waiting creates(std::make_move_iterator(waiting.begin()),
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
  storage::Record record{.object = url,
                         .seq = 0,
                         .kind = storage::RecordKind::kHead,
                         .author = named.by.identity,
                         .time_ms = ports_.clock.wall_ms(),
                         .bytes = head.encode()};
  ports_.storage.append({std::move(record)}, [this, weak = std::weak_ptr(alive_),
                                              url](const Result<storage::Ticket>& stored) {
    if (weak.expired()) return;
    if (!stored.ok()) return fail_load(url, stored.error());
    loading_.at(url).waiting.empty() ? void(loading_.erase(url)) : start_load(url);
  });
}

void RoomTable::join_family(Room& room, const Named& named) {
  room.when_free([this, &room, named] {
    const auto now = known_rights(named.parent);
    if (room.follow(named.parent, now ? now : named.rights, named.by)) list_in_family(room);
  });
}

void RoomTable::list_in_family(const Room& room) {
  const Head& head = room.head();
  if (!head.heritage) return;
  Loaded& loaded = rooms_.at(room.url());
  leave_family(room.url(), loaded);
  loaded.family = head.parent;
  Family& family = families_[*head.parent];
  if (!family.rights) family.rights = head.heritage;
  family.members.insert(room.url());
}

void RoomTable::leave_family(const std::string& url, Loaded& loaded) {
  if (!loaded.family) return;
  const auto family = families_.find(*std::exchange(loaded.family, std::nullopt));
  family->second.members.erase(url);
  if (family->second.members.empty()) families_.erase(family);
}

void RoomTable::on_rights(const Room& room) {
  const Origin parent = room.head().origin();
  // Also those of an object that was deleted here before: they are their owner's alone now.
  std::vector<std::pair<Origin, Family>> told;
  for (auto at = families_.lower_bound({parent.url, {}});
       at != families_.end() && at->first.url == parent.url; ++at) {
    Family& family = at->second;
    family.rights = at->first == parent
                        ? room.heritage()
                        : std::make_shared<const Heritage>(
                              Heritage{family.rights->owner, access::Rules::closed(), {}, {}});
    told.emplace_back(*at);
  }
  for (const auto& [from, family] : told)
    for (const std::string& url : family.members)
      if (const auto member = rooms_.find(url); member != rooms_.end())
        std::shared_ptr(member->second.room)->inherit(from, family.rights);
}

std::shared_ptr<const Heritage> RoomTable::known_rights(const Origin& parent) const {
  const auto family = families_.find(parent);
  if (family != families_.end()) return family->second.rights;
  const Room* const room = find(parent.url);
  return room != nullptr && room->head().origin() == parent ? room->heritage() : nullptr;
}

void RoomTable::look_up_rights(std::shared_ptr<ObjectState> state,
                               std::function<void(Result<void>)> done) {
  const Origin parent = *state->head.parent;
  const auto take = [state](std::shared_ptr<const Heritage> rights) {
    state->owner_changed = rights->owner != state->head.owner;
    state->head.inherit(std::move(rights));
  };
  if (auto rights = known_rights(parent)) {
    take(std::move(rights));
    return done({});
  }
  // A list reads heads alone, and a URL is a glob that matches itself.
  ports_.storage.list(
      parent.url, {}, 1,
      [this, weak = std::weak_ptr(alive_), parent, take,
       done = std::move(done)](const Result<std::vector<storage::ListEntry>>& entries) {
        if (weak.expired()) return;
        if (!entries.ok()) return done(entries.error());
        auto rights = known_rights(parent);
        if (!rights && !entries->empty()) {
          const Result<Head> head = Head::decode(entries->front().head);
          if (!head.ok())
            return done(Error(Code::kInternal, "storage",
                              "the access rules of the parent object " + parent.url +
                                  " cannot be read: " + head.error().message()));
          if (head->origin() == parent) rights = head->for_subdocuments();
        }
        if (rights) take(std::move(rights));
        done({});
      });
}

}  // namespace syncline::room
