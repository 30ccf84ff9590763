#include "peer/status.hpp"

#include <algorithm>
#include <utility>

#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

Value describe_object(const Object& object, const Parts& peer) {
  const PublicKey& self = peer.context.self();
  const Membership& membership = object.membership();
  std::string_view role = name(object.role());
  if (object.role() == Role::kNone && peer.objects.replicates(object)) role = "relay";
  if (membership.is_former(self)) role = "revoked";
  if (object.damaged()) role = "damaged";
  if (membership.deleted()) role = "deleted";
  const ObjectFiles& files = peer.files.of(object.id());
  const Ledger& ledger = object.ledger();
  Value about = Value::object({{"url", object.url()},
                               {"role", role},
                               {"members", describe_members(membership)},
                               {"keys", membership.key_count()},
                               {"logs", ledger.logs().size()},
                               {"entries", ledger.data_entries()},
                               {"missing", ledger.missing().size()},
                               {"bytes", ledger.bytes()},
                               {"files", files.count},
                               {"file_bytes", files.bytes},
                               {"unsent", peer.receipts.count_unsent(object)},
                               {"rejected_edits", object.undone_edits()}});
  if (!membership.household().empty()) about.set("household", membership.household());
  return about;
}

Value describe_downloads(const Parts& peer) {
  Value::Array all;
  for (const FileName& name : peer.file_fetcher.downloads()) {
    const File& file = *peer.files.find(name);
    const std::uint64_t bytes = std::min(file.entry.size, file.stored_parts * bus::kFilePartBytes);
    all.push_back(Value::object({{"url", peer.objects.find(name.object)->url()},
                                 {"bytes", bytes},
                                 {"size", file.entry.size},
                                 {"file", to_text(name.file)}}));
  }
  for (const auto& [hash, download] : peer.downloads.all())
    all.push_back(Value::object(
        {{"url", download.url}, {"bytes", download.received.size()}, {"size", download.size}}));
  return Value(std::move(all));
}

Value describe_invitations(const InvitationInbox& invitations) {
  Value::Array all;
  for (const auto& [url, invitation] : invitations.all())
    all.push_back(Value::object(
        {{"url", url}, {"role", name(invitation.role)}, {"by", identity_of(invitation.by)}}));
  return Value(std::move(all));
}

Value describe_warnings(const Parts& peer) {
  Value::Array all;
  for (const auto& [id, object] : peer.objects.all())
    if (object->membership().deleted() && !object->membership().erased())
      all.push_back(Value::object(
          {{"kind", "deleted"},
           {"message", object->url() +
                           " was deleted while this peer had unsent changes; save the content "
                           "with `syncline export` and the files with `syncline download`, and "
                           "then drop the copy with `syncline delete`"}}));
  for (const auto& [key, message] : peer.context.warnings.all())
    all.push_back(Value::object({{"kind", key.first}, {"message", message}}));
  return Value(std::move(all));
}

}  // namespace

bool has_status(const Object& object) {
  return !object.membership().erased() && (!object.ready() || object.membership().created());
}

Value describe_peer(const Parts& peer) {
  const PublicKey& self = peer.context.self();
  Value::Array connections;
  for (const ssb::Connection* connection : peer.node.connections()) {
    const PublicKey& key = connection->peer();
    const char* const kind = peer.links.is_relay(key)  ? "relay"
                             : peer.links.is_open(key) ? "peer"
                                                       : "scuttlebutt";
    connections.push_back(
        Value::object({{"identity", identity_of(key)},
                       {"feed", ssb::feed_id(key)},
                       {"endpoint", connection->endpoint()},
                       {"kind", kind},
                       {"dialed", connection->dialed()},
                       {"bytes_sent", connection->traffic().bytes_sent},
                       {"bytes_received", connection->traffic().bytes_received}}));
  }
  std::map<std::string, const Object*> by_url;
  for (const auto& [id, object] : peer.objects.all()) by_url.emplace(object->url(), object.get());
  Value::Array objects;
  Value::Array forks;
  for (const auto& [url, object] : by_url) {
    const Membership& membership = object->membership();
    if (!has_status(*object)) continue;
    objects.push_back(describe_object(*object, peer));
    for (const auto& [log, sequence] : membership.forks())
      forks.push_back(Value::object({{"url", url},
                                     {"identity", identity_of(*membership.author_of(log))},
                                     {"sequence", sequence}}));
  }
  return Value::object(
      {{"identity", identity_of(self)},
       {"feed", ssb::feed_id(self)},
       {"address", peer.addresses.empty() ? Value() : peer.addresses.front().to_string()},
       {"connections", std::move(connections)},
       {"objects", std::move(objects)},
       {"forks", std::move(forks)},
       {"downloads", describe_downloads(peer)},
       {"invitations", describe_invitations(peer.invitations)},
       {"warnings", describe_warnings(peer)},
       {"entries_received", peer.objects.received()},
       {"rejected", peer.objects.rejected()}});
}

}  // namespace syncline::peer
