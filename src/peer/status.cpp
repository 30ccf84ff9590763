#include "peer/status.hpp"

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
  Value::Object members;
  for (const auto& [member, its_role] : membership.members())
    members.emplace_back(identity_of(member), name(its_role));
  const Ledger& ledger = object.ledger();
  return Value::object({{"url", object.url()},
                        {"role", role},
                        {"members", std::move(members)},
                        {"keys", membership.key_count()},
                        {"logs", ledger.logs().size()},
                        {"entries", ledger.data_entries()},
                        {"missing", ledger.missing().size()},
                        {"bytes", ledger.bytes()},
                        {"unsent", peer.receipts.count_unsent(object)},
                        {"rejected_edits", object.undone_edits()}});
}

Value describe_downloads(const Downloads& downloads) {
  Value::Array all;
  for (const auto& [hash, download] : downloads.all())
    all.push_back(Value::object(
        {{"url", download.url}, {"bytes", download.received.size()}, {"size", download.size}}));
  return Value(std::move(all));
}

Value describe_warnings(const Warnings& warnings) {
  Value::Array all;
  for (const auto& [key, message] : warnings.all())
    all.push_back(Value::object({{"kind", key.first}, {"message", message}}));
  return Value(std::move(all));
}

}  // namespace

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
    if (membership.deleted() || (object->ready() && !membership.created())) continue;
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
       {"downloads", describe_downloads(peer.downloads)},
       {"warnings", describe_warnings(peer.context.warnings)},
       {"entries_received", peer.objects.received()},
       {"rejected", peer.objects.rejected()}});
}

}  // namespace syncline::peer
