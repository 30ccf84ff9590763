#include "cluster/calls.hpp"

#include <algorithm>

#include "bus/address.hpp"
#include "bus/files.hpp"
#include "bus/maintenance.hpp"
#include "storage/storage.hpp"
#include "table/internal.hpp"

namespace syncline::cluster {
namespace {

template <typename... Kinds>
bool holds_any(const bus::Body& body) {
  return (std::holds_alternative<Kinds>(body) || ...);
}

bool subscribes(const bus::Body& body) {
  const auto* const subscribe = std::get_if<bus::Subscribe>(&body);
  return subscribe != nullptr ? subscribe->live : std::holds_alternative<bus::Create>(body);
}

bool is_repeatable(const bus::Body& body) {
  if (bus::is_maintenance(body, bus::maintenance_op::kUsage)) return true;
  if (const auto* const history = std::get_if<bus::History>(&body)) return history->op != "revert";
  if (const auto* const file = std::get_if<bus::File>(&body))
    return file->op == bus::file_op::kDescribe || file->op == bus::file_op::kRead ||
           file->op == bus::file_op::kList;
  return holds_any<bus::Subscribe, bus::Unsubscribe, bus::Read, bus::Describe, bus::IdMapRequest,
                   bus::Inspect>(body);
}

/// The first of `requests` that `reply` answers.
auto answered_by(auto& requests, const bus::Message& reply) {
  return std::ranges::find(requests, bus::request_of(reply.body),
                           [](const auto& one) { return bus::request_of(one.message.body); });
}

template <typename M>
bus::Body internal_body(M message) {
  return bus::Internal{
      std::make_shared<const bus::Internal::Content>(bus::Internal::Content{std::move(message)})};
}

}  // namespace

Calls::Caller* Calls::find(const std::string& url, const bus::Address& session) {
  const auto object = objects_.find(url);
  if (object == objects_.end()) return nullptr;
  const auto caller = object->second.find(session);
  return caller == object->second.end() ? nullptr : &caller->second;
}

void Calls::remove_if_done(const std::string& url, const bus::Address& session) {
  auto& callers = objects_.at(url);
  const Caller& caller = callers.at(session);
  if (!caller.subscribed && caller.requests.empty()) callers.erase(session);
  if (callers.empty()) objects_.erase(url);
}

void Calls::add_request(const bus::Message& message, Duration now) {
  if (const auto* const watch = table::internal_in<table::WatchRights>(message)) {
    watches_.insert_or_assign({message.from, watch->parent}, message);
  } else if (const auto* const unwatch = table::internal_in<table::UnwatchRights>(message)) {
    watches_.erase({message.from, unwatch->parent});
  } else if (table::internal_in<table::SubdocumentsNamed>(message) != nullptr) {
    namings_.emplace_back(now, message);
  } else if (const auto* const list = table::internal_in<table::ListVolatile>(message)) {
    listings_.insert(list->listing);
  } else if (bus::request_of(message.body) != 0) {
    if (bus::is_object(message.to))
      objects_[message.to][message.from].requests.push_back({message});
  } else if (std::holds_alternative<bus::Unsubscribe>(message.body)) {
    Caller* const caller = find(message.to, message.from);
    if (caller == nullptr) return;
    caller->subscribed = false;
    remove_if_done(message.to, message.from);
  }
}

void Calls::add_reply(const bus::Message& message) {
  if (const auto* const listed = table::internal_in<table::VolatileListed>(message))
    listings_.erase(listed->listing);
  const bool ends = holds_any<bus::Unsubscribed, bus::Deleted>(message.body);
  const bool answers =
      bus::request_of(message.body) != 0 && !std::holds_alternative<bus::Provisional>(message.body);
  Caller* const caller = ends || answers ? find(message.from, message.to) : nullptr;
  if (caller == nullptr) return;
  if (ends) {
    caller->subscribed = false;
  } else if (const auto request = answered_by(caller->requests, message);
             request != caller->requests.end()) {
    const bus::Body& asked = request->message.body;
    if (std::holds_alternative<bus::Unsubscribe>(asked)) caller->subscribed = false;
    if (subscribes(asked) && !std::holds_alternative<bus::Refused>(message.body))
      caller->subscribed = true;
    caller->requests.erase(request);
  }
  remove_if_done(message.from, message.to);
}

bool Calls::defer(const bus::Message& reply) {
  const auto* const refused = std::get_if<bus::Refused>(&reply.body);
  if (refused == nullptr || refused->reason != "shutdown") return false;
  Caller* const caller = find(reply.from, reply.to);
  if (caller == nullptr) return false;
  const auto request = answered_by(caller->requests, reply);
  // The handler of a method chooses its own reason, and has run.
  if (request == caller->requests.end() ||
      std::holds_alternative<bus::Execute>(request->message.body))
    return false;
  return request->deferred = true;
}

std::optional<bus::Message> Calls::misrouted(const bus::Message& reply) {
  const auto* const refused = std::get_if<bus::Refused>(&reply.body);
  if (refused == nullptr || refused->rule != kNotOwnerRule || refused->code != Code::kUnavailable)
    return std::nullopt;
  Caller* const caller = find(reply.from, reply.to);
  if (caller == nullptr) return std::nullopt;
  const auto request = answered_by(caller->requests, reply);
  if (request == caller->requests.end()) return std::nullopt;
  return request->message;
}

void Calls::forget_namings(Duration time) {
  while (!namings_.empty() && namings_.front().first < time) namings_.pop_front();
}

std::vector<bus::Message> Calls::after_callee_loss() const {
  std::vector<bus::Message> messages;
  for (const auto& [url, callers] : objects_) {
    for (const auto& [session, caller] : callers) {
      if (caller.subscribed)
        messages.push_back({.from = url,
                            .to = session,
                            .body = bus::Unsubscribed{.code = Code::kUnavailable,
                                                      .reason = storage::kClusterFault}});
      for (const Request& request : caller.requests) {
        if (request.deferred || is_repeatable(request.message.body)) {
          messages.push_back(request.message);
          continue;
        }
        const bus::Refused refused{.request = bus::request_of(request.message.body),
                                   .code = Code::kUnavailable,
                                   .reason = storage::kClusterFault,
                                   .message = "the connection to the hub that owns " + url +
                                              " was lost; the request may still have been applied",
                                   .rule = {}};
        messages.push_back({.from = url, .to = session, .body = refused});
      }
    }
  }
  for (const auto& [key, watch] : watches_) messages.push_back(watch);
  for (const auto& [time, naming] : namings_) messages.push_back(naming);
  for (const std::uint64_t listing : listings_)
    messages.push_back(
        {.to = bus::Address(bus::kRooms),
         .body = internal_body(table::VolatileListed{listing, std::vector<bus::Entry>()})});
  return messages;
}

std::vector<bus::Message> Calls::after_caller_loss(const bus::Address& table) const {
  std::vector<bus::Message> messages;
  // With a request id it waits behind a subscription to a room that is still loading.
  for (const auto& [url, callers] : objects_)
    for (const auto& [session, caller] : callers)
      messages.push_back({.from = session, .to = url, .body = bus::Unsubscribe{.request = 1}});
  for (const auto& [key, watch] : watches_)
    messages.push_back(
        {.from = key.first, .to = table, .body = internal_body(table::UnwatchRights{key.second})});
  return messages;
}

}  // namespace syncline::cluster
