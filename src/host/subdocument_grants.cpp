#include "host/subdocument_grants.hpp"

#include "room/subdocuments.hpp"

namespace syncline::host {
namespace {

ByteView update_in(const bus::Body& body) {
  if (const auto* update = std::get_if<bus::Update>(&body); update != nullptr && update->update)
    return *update->update;
  if (const auto* edit = std::get_if<bus::Edit>(&body); edit != nullptr && edit->import)
    return *edit->import;
  const auto* const create = std::get_if<bus::Create>(&body);
  return create != nullptr ? ByteView(create->state) : ByteView();
}

std::vector<std::string> rooms_without_grant(const bus::Message& message) {
  const ByteView bytes = update_in(message.body);
  if (bytes.empty()) return {};
  // The room reports what is wrong with an update.
  const Result<crdt::Update> update = crdt::decode_update_v1(bytes);
  if (!update.ok() || !room::check_subdocuments(*update).ok()) return {};
  std::vector<std::string> rooms = room::rooms_of_subdocuments(*update, message.to, nullptr);
  std::erase_if(rooms, [&](const std::string& url) {
    return access::role_on(message.token.get(), url) != access::Role::kNone;
  });
  return rooms;
}

}  // namespace

bool SubdocumentGrants::hold(bus::Message& message) {
  if (!backend_.enabled() && held_.empty()) return false;
  const Key key{message.from, message.to};
  std::vector<std::string> rooms = rooms_without_grant(message);
  if (rooms.empty() && !held_.contains(key)) return false;
  std::deque<Held>& queue = held_[key];
  queue.push_back({std::move(message), std::move(rooms)});
  if (queue.size() == 1) advance(key);
  return true;
}

void SubdocumentGrants::advance(const Key& key) {
  std::deque<Held>& queue = held_.at(key);
  // A message stays in the queue while it is sent, so that those which it causes line up behind it.
  for (; !queue.empty() && queue.front().rooms.empty(); queue.pop_front())
    release(std::move(queue.front().message));
  if (queue.empty()) return void(held_.erase(key));
  Held& first = queue.front();
  backend_.ask({first.message.identity, first.rooms.back()},
               [this, key, &queue, &first](const AuthorizationBackend::Answer& answer) {
                 if (answer.role.ok()) {
                   access::Token token = *first.message.token;
                   token.grants.push_back({std::move(first.rooms.back()), *answer.role});
                   first.message.token = std::make_shared<const access::Token>(std::move(token));
                   first.rooms.pop_back();
                   if (first.rooms.empty()) renew_token(first.message);
                 } else {
                   fail(std::move(first.message), answer.role.error());
                   queue.pop_front();
                 }
                 advance(key);
               });
}

/// A room checks an update with the token of its subscription.
void SubdocumentGrants::renew_token(bus::Message update) {
  if (!std::holds_alternative<bus::Update>(update.body)) return;
  update.body = bus::Hello{};
  release(std::move(update));
}

void SubdocumentGrants::fail(bus::Message message, const Error& error) {
  if (bus::request_of(message.body) != 0) return bus_.refuse(message, error);
  // The client subscribes again, and then sends its unacknowledged updates once more.
  bus::Message notice{
      .from = message.to,
      .to = message.from,
      .body = bus::Unsubscribed{.code = error.code(), .reason = std::string(error.reason())}};
  message.body = bus::Unsubscribe{};
  release(std::move(message));
  bus_.send(std::move(notice));
}

void SubdocumentGrants::release(bus::Message message) {
  releasing_ = true;
  bus_.send(std::move(message));
}

}  // namespace syncline::host
