#include "table/families.hpp"

#include <utility>

#include "room/room.hpp"
#include "storage/contents.hpp"
#include "stored/read_head.hpp"

namespace syncline::table {
namespace {

/// Null if `room` holds another object than `parent`.
Families::Rights rights_in(const room::Room& room, const stored::Origin& parent) {
  return room.head().origin() == parent ? room.heritage() : nullptr;
}

Result<Families::Rights> stored_rights(const Result<std::optional<stored::Head>>& found,
                                       const stored::Origin& parent) {
  if (!found.ok() && found.error().reason() == storage::kClusterFault) return found.error();
  if (!found.ok())
    return Error(Code::kInternal, "storage",
                 "the access rules of the parent object " + parent.url +
                     " cannot be read: " + found.error().message());
  const std::optional<stored::Head>& head = *found;
  if (!head || head->origin() != parent) return Families::Rights();
  const bool is_stripped = head->deleted_ms && head->is_childless;
  return is_stripped ? Families::Rights() : head->for_subdocuments();
}

}  // namespace

void Families::receive(const bus::Message& message) {
  if (const auto* news = internal_in<ParentRights>(message)) {
    update(*news);
  } else if (const auto* watch = internal_in<WatchRights>(message)) {
    watchers_[watch->parent].insert(message.from);
    answer_watch(message.from, watch->parent);
  } else if (const auto* unwatch = internal_in<UnwatchRights>(message)) {
    std::set<bus::Address>& tables = watchers_[unwatch->parent];
    tables.erase(message.from);
    if (tables.empty()) watchers_.erase(unwatch->parent);
  }
}

// ---- the table of the subdocuments --------------------------------------------------------------

Families::Rights Families::known(const stored::Origin& parent) const {
  if (const auto room = find_(parent.url))
    if (Rights rights = rights_in(*room, parent)) return rights;
  const auto family = families_.find(parent);
  return family == families_.end() ? nullptr : family->second.rights;
}

void Families::look_up(const stored::Origin& parent,
                       std::function<void(const Result<Rights>&)> done) {
  if (const Rights rights = known(parent)) return done(rights);
  const auto [family, added] = families_.try_emplace(parent);
  family->second.waiting.push_back(std::move(done));
  if (added) send_internal(ports_.bus, table_of(parent), WatchRights{parent});
}

void Families::join(const room::Room& room) {
  const stored::Head& head = room.head();
  if (!head.heritage) return;
  leave(room.url());
  const stored::Origin parent = *head.parent;
  parents_.emplace(room.url(), parent);
  const auto [family, added] = families_.try_emplace(parent);
  if (!family->second.rights) family->second.rights = head.heritage;
  family->second.members.insert(room.url());
  if (added) send_internal(ports_.bus, table_of(parent), WatchRights{parent});
}

void Families::adopt(room::Room& room, const Naming& named) {
  room.when_free([this, &room, named] {
    const Rights now = known(named.parent);
    if (room.follow(named.parent, now ? now : named.rights, named.by)) join(room);
  });
}

void Families::leave(const std::string& url) {
  const auto parent = parents_.extract(url);
  if (parent.empty()) return;
  families_.at(parent.mapped()).members.erase(url);
  forget_if_empty(parent.mapped());
}

void Families::forget_if_empty(const stored::Origin& parent) {
  const auto family = families_.find(parent);
  if (family == families_.end() || !family->second.members.empty() ||
      !family->second.waiting.empty())
    return;
  families_.erase(family);
  send_internal(ports_.bus, table_of(parent), UnwatchRights{parent});
}

void Families::update(const ParentRights& news) {
  const auto found = families_.find(news.parent);
  if (found == families_.end()) return;
  Family& family = found->second;
  if (news.rights.ok() && *news.rights) {
    family.rights = *news.rights;
  } else if (news.rights.ok() && family.rights) {
    // Subdocuments that outlive their parent are left to their owner alone.
    family.rights = std::make_shared<const stored::Heritage>(
        stored::Heritage{family.rights->owner, access::Rules::closed(), {}, {}});
  }
  // The calls below may change the family.
  const Rights rights = family.rights;
  const std::set<std::string> members = family.members;
  const auto waiting = std::exchange(family.waiting, {});
  for (const std::string& url : members)
    if (const auto room = find_(url)) room->inherit(news.parent, rights);
  for (const auto& done : waiting) done(news.rights);
  forget_if_empty(news.parent);
}

// ---- the table of the parent --------------------------------------------------------------------

/// The subdocuments of a subdocument get its parent as theirs, so there are no chains or cycles.
void Families::name(const room::Room& room, const std::vector<std::string>& urls,
                    const room::Namer& by) const {
  const stored::Head& head = room.head();
  std::vector<std::shared_ptr<stored::Tenant>> tenants;
  for (const std::string& url : urls)
    if (auto tenant = ports_.tenant_of(url))
      tenants.emplace_back(std::move(tenant))->add_announced(1);
  auto reservation = std::make_shared<Handle>([tenants = std::move(tenants)] {
    for (const auto& tenant : tenants) tenant->add_announced(-1);
  });
  const auto naming = std::make_shared<const Naming>(
      Naming{head.parent.value_or(head.origin()), room.heritage(), by, std::move(reservation)});
  std::map<std::size_t, std::vector<std::string>> by_shard;
  for (const std::string& url : urls) by_shard[ports_.bus.shard_of(url)].push_back(url);
  for (auto& [shard, its_urls] : by_shard)
    send_internal(ports_.bus, table_address(shard), SubdocumentsNamed{std::move(its_urls), naming});
}

void Families::answer_watch(const bus::Address& table, const stored::Origin& parent) {
  if (const auto room = find_(parent.url))
    return send_internal(ports_.bus, table, ParentRights{parent, rights_in(*room, parent)});
  stored::read_head(
      ports_.storage, parent.url,
      scope_.bind([this, table, parent](const Result<std::optional<stored::Head>>& head) {
        // A room that was loaded meanwhile has the newer rights.
        if (find_(parent.url)) return answer_watch(table, parent);
        send_internal(ports_.bus, table, ParentRights{parent, stored_rights(head, parent)});
      }));
}

std::vector<std::pair<stored::Origin, bus::Address>> Families::watchers_at(
    const std::string& url) const {
  std::vector<std::pair<stored::Origin, bus::Address>> found;
  for (auto at = watchers_.lower_bound({url, {}}); at != watchers_.end() && at->first.url == url;
       ++at)
    for (const bus::Address& table : at->second) found.emplace_back(at->first, table);
  return found;
}

void Families::publish(const room::Room& room) {
  for (const auto& [parent, table] : watchers_at(room.url()))
    send_internal(ports_.bus, table, ParentRights{parent, rights_in(room, parent)});
}

void Families::publish_stored(const std::string& url) {
  for (const auto& [parent, table] : watchers_at(url)) answer_watch(table, parent);
}

}  // namespace syncline::table
