#include "cluster/router.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "bus/address.hpp"
#include "bus/codec.hpp"
#include "bus/maintenance.hpp"
#include "cluster/balancer.hpp"
#include "cluster/envelope.hpp"
#include "cluster/tuning.hpp"
#include "room/gate.hpp"
#include "room/lists/list_entry.hpp"
#include "room/room.hpp"
#include "stored/files/file_store.hpp"
#include "stored/history/archive.hpp"
#include "table/internal.hpp"

namespace syncline::cluster {
namespace {

/// The object whose owner must handle `message`, or null.
const std::string* object_of(const bus::Message& message) {
  if (bus::is_object(message.to)) return &message.to;
  if (const auto* watch = table::internal_in<table::WatchRights>(message))
    return &watch->parent.url;
  if (const auto* stop = table::internal_in<table::UnwatchRights>(message))
    return &stop->parent.url;
  const auto* const named = table::internal_in<table::SubdocumentsNamed>(message);
  return named != nullptr ? &named->urls.front() : nullptr;
}

bool is_internal(const bus::Message& message) {
  return std::holds_alternative<bus::Internal>(message.body);
}

/// Updates, presence and the like mean something only to a room that has their sender as a member.
bool needs_subscription(const bus::Message& message) {
  return bus::request_of(message.body) == 0 && !is_internal(message);
}

/// Whether `message` needs an owner even if its object does not exist.
bool needs_claim(const bus::Message& message) {
  const auto* const subscribe = std::get_if<bus::Subscribe>(&message.body);
  if (subscribe != nullptr) return subscribe->create_open;
  return std::holds_alternative<bus::Create>(message.body) || is_internal(message) ||
         bus::is_maintenance(message.body, bus::maintenance_op::kRestoreBegin) ||
         bus::is_maintenance(message.body, bus::maintenance_op::kRestoreTombstone);
}

/// Whether one client typically sends such a request for each of many objects. Its hub would then
/// own them all, and claims do not end.
bool comes_in_bulk(const bus::Message& message) {
  if (bus::is_remote(message.from)) return false;
  return std::holds_alternative<bus::Maintain>(message.body) ||
         std::holds_alternative<bus::SetSchema>(message.body) ||
         std::holds_alternative<bus::Describe>(message.body) || room::asks_for_list_entry(message);
}

/// Whether a hub of 0.7 cannot serve the request.
bool is_newer_than_0_7(const bus::Body& body) {
  constexpr std::uint64_t kLastTypeOfRelease = 68;
  return bus::type_of(body) > kLastTypeOfRelease;
}

}  // namespace

Router::Router(table::RoomTable& table, ClusterStorage& storage, Peers& peers)
    : table_(table), ports_(table.ports()), storage_(storage), peers_(peers) {
  ports_.bus.set_gateway(this);
  peers_.set_on_moved([this](const std::string& url, const Endpoint& former) {
    if (const auto found = routes_.find(url);
        found != routes_.end() && found->second.owner == former)
      routes_.erase(found);
  });
}

Router::~Router() { ports_.bus.set_gateway(nullptr); }

bool Router::holds_lease() const {
  return !view_->self.empty() && ports_.clock.now() < view_->lease_end;
}

// ---- the gateway ----

bool Router::take(bus::Message& message) {
  if (bus::is_remote(message.to)) {
    send_remote(std::move(message));
    return true;
  }
  if (is_internal(message)) {
    const bool is_notice = table::internal_in<table::NoticeAdded>(message) != nullptr ||
                           table::internal_in<table::NoticeRemoved>(message) != nullptr;
    if (is_notice && !bus::is_remote(message.from))
      for (const auto& [hub, threads] : view_->hubs) peers_.send({hub, 0}, message);
    const auto* const named = table::internal_in<table::SubdocumentsNamed>(message);
    if (named != nullptr && named->urls.size() > 1) {
      for (const std::string& url : named->urls)
        table::send_internal(ports_.bus, message.to,
                             table::SubdocumentsNamed{{url}, named->naming});
      return true;
    }
  }
  if (view_->has_hub_of_0_7 && is_newer_than_0_7(message.body)) {
    ports_.bus.refuse(message,
                      {Code::kUnavailable, bus::kUpgrading,
                       "a hub of this cluster is too old for this request: finish the upgrade"});
    return true;
  }
  const std::string* const url = object_of(message);
  return url != nullptr && route(std::string(*url), message);
}

void Router::send_remote(bus::Message message) {
  const bus::Address remote = message.to;
  auto [endpoint, address] = split_remote(remote);
  message.to = std::move(address);
  peers_.send(endpoint, message);
  // A join request can be granted after its hub has died.
  if (std::holds_alternative<bus::Subscribed>(message.body) && view_->gone.contains(endpoint.hub))
    ports_.bus.send({.from = remote, .to = message.from, .body = bus::Unsubscribe{}});
}

void Router::take_recipients(bus::Message& message) {
  if (std::ranges::none_of(message.recipients, bus::is_remote)) return;
  std::vector<bus::Address> local;
  std::map<Endpoint, std::vector<bus::Address>> remote;
  for (bus::Address& recipient : message.recipients) {
    if (!bus::is_remote(recipient)) {
      local.push_back(std::move(recipient));
      continue;
    }
    auto [endpoint, address] = split_remote(recipient);
    remote[endpoint].push_back(std::move(address));
  }
  for (auto& [endpoint, recipients] : remote) {
    message.recipients = std::move(recipients);
    peers_.send(endpoint, message);
  }
  message.recipients = std::move(local);
}

std::vector<bus::Address> Router::remote_tables() const {
  std::vector<bus::Address> tables;
  for (const auto& [hub, threads] : view_->hubs)
    for (std::size_t shard = 0; shard < threads; ++shard)
      tables.push_back(remote_address({hub, shard}, table::table_address(shard)));
  return tables;
}

// ---- finding the owner ----

bool Router::route(const std::string& url, bus::Message& message) {
  if (waiting_.contains(url)) {
    hold(url, std::move(message));
    return true;
  }
  const bool owned = storage_.owns(url);
  if (owned && holds_lease()) return false;
  // Another hub takes this one for the owner. It may be right, if the object was handed over.
  if (const auto found = routes_.find(url);
      found != routes_.end() && !bus::is_remote(message.from)) {
    found->second.used = true;
    peers_.send(found->second.owner, message);
    return true;
  }
  if (!owned && needs_subscription(message)) {
    if (table_.find(url) != nullptr) return false;
    if (std::holds_alternative<bus::Update>(message.body))
      ports_.bus.refuse(message, room::unsubscribed(url));
    return true;
  }
  if (const auto seen = is_internal(message) ? Result<void>() : room::seen(message); !seen.ok()) {
    ports_.bus.refuse(message, seen.error(), room::rule_of_unseen(message));
    return true;
  }
  if (view_->failure) {
    reject(std::move(message), *view_->failure);
    return true;
  }
  const bool create = needs_claim(message);
  hold(url, std::move(message));
  if (holds_lease()) locate(url, create);
  return true;
}

void Router::hold(const std::string& url, bus::Message message) {
  Waiting& waiting = waiting_[url];
  if (waiting.messages.size() >= room::kWaitingMessages && bus::request_of(message.body) != 0)
    return ports_.bus.refuse(message, Error(Code::kUnavailable, "busy",
                                            "too many requests wait for " + url + "; try again"));
  // Sessions and links stop reading while the backlog is full.
  const std::size_t bytes = sizeof(message) + encode_envelope(message).size();
  ports_.backlog->add_output(bytes);
  waiting.bytes += bytes;
  waiting.messages.push_back(std::move(message));
}

std::vector<bus::Message> Router::release(const std::string& url) {
  Waiting waiting = std::move(waiting_.extract(url).mapped());
  // In a later turn, so that the sessions which resume do not overtake these messages.
  ports_.executor.post(
      scope_.bind([this, bytes = waiting.bytes] { ports_.backlog->remove_output(bytes); }));
  return std::move(waiting.messages);
}

void Router::locate(const std::string& url, bool create) {
  Waiting& waiting = waiting_.at(url);
  waiting.locating = true;
  const bool spreads =
      !waiting.messages.empty() && std::ranges::all_of(waiting.messages, comes_in_bulk);
  storage_.locate(url, {create, spreads ? other_hub_for(*view_, url) : std::nullopt},
                  scope_.bind([this, url, create](const Result<std::optional<Endpoint>>& owner) {
                    located(url, create, owner);
                  }));
}

void Router::located(const std::string& url, bool create,
                     const Result<std::optional<Endpoint>>& owner) {
  const bool found = owner.ok() && owner->has_value();
  if (owner.ok() && !found && !create &&
      std::ranges::any_of(waiting_.at(url).messages, needs_claim))
    return locate(url, true);
  // A room from before the lookup may be out of date.
  table_.abandon(url, fault(url + " was reloaded; the change may still have been stored"));
  const bool elsewhere =
      found && (*owner)->hub != view_->self && !view_->gone.contains((*owner)->hub);
  if (elsewhere)
    routes_.insert_or_assign(url, Route{**owner});
  else
    routes_.erase(url);
  for (bus::Message& message : release(url)) {
    if (found || needs_subscription(message))
      resume(std::move(message), elsewhere ? &**owner : nullptr);
    else
      reject(std::move(message), owner.ok() ? room::missing(url) : owner.error());
  }
}

void Router::resume(bus::Message message, const Endpoint* owner) {
  if (owner == nullptr || !bus::is_remote(message.from) || needs_subscription(message))
    return ports_.bus.send(std::move(message));
  // A table gets no rejections, so its messages take the way through this hub.
  if (is_internal(message)) return peers_.send(*owner, message);
  ports_.bus.refuse(message, fault(message.to + " has moved to another hub: try again"),
                    kNotOwnerRule);
}

void Router::reject(bus::Message message, const Error& error) {
  if (!is_internal(message)) return ports_.bus.refuse(message, error);
  // A late UnwatchRights could cancel a newer watch; a missing one only costs a few messages.
  if (table::internal_in<table::UnwatchRights>(message) == nullptr)
    retries_.push_back(std::move(message));
}

// ---- changes of the cluster ----

void Router::move_objects(const std::string& hub, std::size_t count) {
  const auto target = view_->hubs.find(hub);
  if (!holds_lease() || target == view_->hubs.end() || target->second == 0) return;
  std::vector<std::string> urls = table_.movable();
  std::erase_if(urls,
                [this](const auto& url) { return waiting_.contains(url) || !storage_.owns(url); });
  for (; count > 0 && !urls.empty(); --count) {
    std::swap(urls[ports_.random.next() % urls.size()], urls.back());
    const std::string url = std::move(urls.back());
    urls.pop_back();
    // Closing one room can end another, such as its subdocument.
    const room::Room* const room = table_.find(url);
    if (room == nullptr) continue;
    const Endpoint successor{hub, bus::shard_of_object(url, target->second)};
    const std::string incarnation = room->head().origin().incarnation;
    std::vector<std::string> attachments = stored::file_prefixes(incarnation);
    attachments.push_back(stored::history_prefix(incarnation));
    waiting_[url].locating = true;
    table_.give_away(url, scope_.bind([this, url, attachments, successor] {
      storage_.hand_over(url, attachments, successor,
                         scope_.bind([this, url](const Result<void>&) { locate(url, false); }));
    }));
  }
}

void Router::set_view(std::shared_ptr<const View> view) {
  const std::shared_ptr<const View> before = std::exchange(view_, std::move(view));
  const bool same_self = before->self == view_->self;
  if (!same_self || before->gone != view_->gone)
    std::erase_if(routes_, [&](const auto& route) {
      return !same_self || view_->gone.contains(route.second.owner.hub);
    });
  if (before->gone != view_->gone)
    table_.list_topics().remove_watchers([this](const bus::Address& watcher) {
      return bus::is_remote(watcher) && view_->gone.contains(split_remote(watcher).first.hub);
    });
  std::vector<bus::Message> clean_up = peers_.set_view(view_);
  if (!same_self && !before->self.empty()) give_up_objects();
  storage_.set_self({view_->self, ports_.bus.shard()});
  for (bus::Message& message : clean_up) ports_.bus.send(std::move(message));

  if (!holds_lease() && !view_->failure) return;
  std::vector<std::string> resumed;
  for (const auto& [url, waiting] : waiting_)
    if (!waiting.locating) resumed.push_back(url);
  for (const std::string& url : resumed)
    for (bus::Message& message : release(url)) ports_.bus.send(std::move(message));
}

void Router::give_up_objects() {
  // The other hubs repeat or reject what they had sent to the former id.
  const auto is_foreign = [](const bus::Message& message) { return bus::is_remote(message.from); };
  for (auto& [url, waiting] : waiting_) std::erase_if(waiting.messages, is_foreign);
  std::erase_if(retries_, is_foreign);
  const Error error = fault("this hub lost its lease; the change may still have been stored");
  storage_.lose_all(error);
  for (const std::string& url : storage_.known_objects()) table_.abandon(url, error);
}

void Router::tick() {
  if (holds_lease())
    for (bus::Message& message : std::exchange(retries_, {}))
      if (!bus::is_remote(message.from) ||
          !view_->gone.contains(split_remote(message.from).first.hub))
        ports_.bus.send(std::move(message));
  if (ports_.clock.now() >= sweep_at_) sweep();
}

void Router::sweep() {
  sweep_at_ = ports_.clock.now() + kRouteIdle;
  storage_.sweep(
      [this](const std::string& url) { return table_.is_open(url) || waiting_.contains(url); });
  for (auto at = routes_.begin(); at != routes_.end();) {
    Route& route = at->second;
    const bool keeps = std::exchange(route.used, false) || peers_.uses(route.owner, at->first);
    at = keeps ? std::next(at) : routes_.erase(at);
  }
}

}  // namespace syncline::cluster
