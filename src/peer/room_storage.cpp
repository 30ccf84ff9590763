#include "peer/room_storage.hpp"

#include <utility>

#include "base/log.hpp"
#include "stored/credits.hpp"

namespace syncline::peer {

storage::Ticket RoomStorage::append(std::vector<storage::Record> records,
                                    Done<storage::Ticket> on_durable) {
  if (records.empty() || !records.front().object.starts_with(kScheme))
    return context_.storage.append(std::move(records), std::move(on_durable));
  Object* object = objects_.find(records.front().object);
  if (object == nullptr) object = &objects_.open(records.front().object);
  std::vector<Bytes> updates;
  for (storage::Record& record : records) {
    if (record.kind != storage::RecordKind::kUpdate) {
      take_head(*object, stored::Head::decode(record.bytes).value());
    } else if (!stored::Holders::client_in(record.bytes) &&
               !stored::Credits::is_record(record.bytes)) {
      updates.push_back(std::move(record.bytes));
    }
  }
  object->write(std::move(updates), [done = std::move(on_durable)](const Result<void>& stored) {
    done(stored.ok() ? Result<storage::Ticket>(0) : stored.error());
  });
  return 0;
}

void RoomStorage::take_head(Object& object, const stored::Head& head) const {
  const Membership& membership = object.membership();
  if (!object.ready() || membership.deleted()) return;
  if (const Object* const household = households_.above(object.url());
      household != nullptr && !membership.created() && !head.deleted_ms) {
    if (!households_.check_may_add(*household).ok()) return;
    object.adopt(head);
    return households_.add_child(*household, object);
  }
  if (membership.founder() != context_.self()) return;
  if (head.deleted_ms) return object.remove();
  if (membership.created()) return;
  object.create(head);
  for (const stored::Invited& invited : head.invited) {
    // The gateway has checked the identities.
    const Result<void> granted =
        object.set_role(parse_identity(invited.identity).value(), Role::kReader);
    if (!granted.ok()) log::warning("peer", object.url() + ": " + granted.error().message());
  }
}

void RoomStorage::load(const std::string& url, Done<std::optional<storage::Stored>> done) {
  if (!url.starts_with(kScheme)) return context_.storage.load(url, std::move(done));
  Object* const object = objects_.find(url);
  if (object == nullptr)
    return context_.executor.post([done = std::move(done)] { done({std::nullopt}); });
  object->read(std::move(done));
  on_open_(*object);
}

void RoomStorage::fold(const std::string& url, std::uint64_t upto, Bytes snapshot,
                       std::uint64_t keep_from, Done<> done) {
  // Checkpoints take the place of a room's snapshots.
  if (url.starts_with(kScheme))
    return context_.executor.post([done = std::move(done)] { done({}); });
  context_.storage.fold(url, upto, std::move(snapshot), keep_from, std::move(done));
}

}  // namespace syncline::peer
