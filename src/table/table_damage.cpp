// How the room table deletes or replaces an object that cannot be loaded.
#include <algorithm>
#include <utility>

#include "access/decide.hpp"
#include "base/log.hpp"
#include "bus/app_version.hpp"
#include "room/creation.hpp"
#include "room/room.hpp"
#include "table/table.hpp"

namespace syncline::room {
namespace {

bool deletes_or_creates(const bus::Message& message) {
  // A precondition cannot be evaluated, so a conditional request must leave the object alone.
  if (message.precondition) return false;
  return std::holds_alternative<bus::Delete>(message.body) ||
         std::holds_alternative<bus::Create>(message.body);
}

Error damaged_object(const std::string& url) {
  return {Code::kInternal, "storage",
          url +
              " is damaged in the hub's storage (see the hub's log); delete or replace it, or "
              "restore a backup"};
}

/// Whether `message` may discard the object. Replacing it takes the right to delete it.
Result<void> authorize_discard(const Head& head, const bus::Message& message,
                               const access::Circumstances& now) {
  if (head.deleted_ms) return {};
  if (const auto* create = std::get_if<bus::Create>(&message.body)) {
    // A retry of an earlier request does not ask for a replacement.
    if (!create->nonce.empty() && (create->nonce == head.nonce || head.buries(create->nonce)))
      return damaged_object(head.url);
    SYNCLINE_TRY_ASSIGN(creation,
                        judge_creation(*create, message.identity, message.token.get(), now));
    SYNCLINE_TRY(
        bus::check_app_version(message.app_version, creation.head.min_app_version, head.url));
  }
  const access::Subject subject = head.subject(message.identity, message.token.get());
  const access::Decision decision =
      access::decide(head.rules, subject, access::Action::kDelete, {}, now);
  if (decision.allow) return {};
  if (std::holds_alternative<bus::Create>(message.body)) return damaged_object(head.url);
  return Error(Code::kDenied, "denied", access::explain(decision, subject, "delete", head.url));
}

}  // namespace

void RoomTable::load_damaged(const std::string& url, const Error& damage) {
  if (std::ranges::none_of(loading_.at(url).waiting, deletes_or_creates)) {
    log::error("room", url + " cannot be loaded: " + damage.message());
    return give_up_load(url, damaged_object(url));
  }
  // A list reads the head without the content.
  ports_.storage.list(
      url, {}, 1,
      scope_.bind([this, url, damage](const Result<std::vector<storage::ListEntry>>& entries) {
        if (!entries.ok()) return fail_load(url, entries.error());
        Result<Head> head = Head::decode(entries->empty() ? Bytes() : entries->front().head);
        if (!head.ok() && head.error().code() == Code::kUnavailable)
          return fail_load(url, head.error());
        if (head.ok() && head->url == url) return discard_if_asked(*std::move(head), damage);
        Head unknown;
        unknown.rules = access::Rules::closed();
        discard_if_asked(new_head(std::move(unknown), url, 0), damage);
      }));
}

void RoomTable::discard_if_asked(Head head, const Error& damage) {
  const std::string url = head.url;
  if (closing_) return give_up_load(url, shutting_down());
  const std::int64_t now_ms = ports_.clock.wall_ms();
  log::error("room", url + " cannot be loaded: " + damage.message());
  for (Waiting& waiting = loading_.at(url).waiting; !waiting.empty();) {
    bus::Message message = std::move(waiting.front());
    waiting.pop_front();
    const Result<void> allowed =
        deletes_or_creates(message)
            ? authorize_discard(head, message, head.circumstances(now_ms, ports_.policy))
            : damaged_object(url);
    if (!allowed.ok()) {
      refuse(message, allowed.error());
      continue;
    }
    log::warning("room",
                 url + ": discarding the damaged object at the request of " + message.identity);
    if (!head.deleted_ms) {
      head.deleted_ms = now_ms;
      record_event(head, EventKind::kDeleted, message.identity);
    }
    head.base_seq = 0;
    if (std::holds_alternative<bus::Delete>(message.body)) return discard(head, std::move(message));
    waiting.push_front(std::move(message));
    return discard(head, std::nullopt);
  }
  loading_.erase(url);
}

void RoomTable::discard(const Head& tombstone, std::optional<bus::Message> request) {
  storage::Record record{.object = tombstone.url,
                         .seq = 0,
                         .kind = storage::RecordKind::kReset,
                         .author = {},
                         .time_ms = ports_.clock.wall_ms(),
                         .bytes = tombstone.tombstone().encode()};
  ports_.storage.append(
      {std::move(record)}, scope_.bind([this, tombstone, request = std::move(request)](
                                           const Result<storage::Ticket>& stored) {
        const std::string& url = tombstone.url;
        if (!stored.ok()) {
          if (request) loading_.at(url).waiting.push_front(*request);
          return fail_load(url, stored.error());
        }
        withdraw_notices(tombstone);
        erase_attachments(ports_.storage, tombstone);
        list_topics().notify(url);
        if (request)
          ports_.bus.send({.from = url,
                           .to = request->from,
                           .body = bus::Done{.request = bus::request_of(request->body)}});
        loading_.at(url).waiting.empty() ? void(loading_.erase(url)) : start_load(url);
      }));
}

}  // namespace syncline::room
