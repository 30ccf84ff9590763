// Ephemeral: passes presence and events between the rooms of members, directly or through relays.
// Neither is stored.
#pragma once

#include <map>
#include <string>

#include "peer/files/file_catalog.hpp"
#include "peer/network/sealed_channel.hpp"
#include "room/replication.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Ephemeral final : public room::Replicator {
 public:
  Ephemeral(Context& context, Objects& objects, Links& links, const FileCatalog& files);

  /// Asks the connected members for their states, because the object's room starts without any.
  void on_room_opened(const Object& object);

  bool replicates(const std::string& url) const override { return url.starts_with(kScheme); }
  FileTotals file_totals(const std::string& url) const override {
    const ObjectFiles& files = files_.of(object_id(context_.crypto, url));
    return {files.count, files.bytes};
  }
  void on_presence(const std::string& url, std::span<const crdt::PresenceState> states) override;
  void on_event(const std::string& url, const bus::Event& event) override;

 private:
  struct States {
    std::map<crdt::ClientId, crdt::PresenceState> local;
    /// The neighbour that each remote state came from.
    std::map<crdt::ClientId, PublicKey> remote;
  };

  bool shares(const PublicKey& neighbour, const Object& object) const;
  void send_to_members(const Object& object, const Message& message);
  /// Sends through the relays if `member` is not a neighbour.
  void send_local_states(const PublicKey& member, const ObjectId& id);
  void on_open(const PublicKey& neighbour);
  void receive(const PublicKey& member, const Message& message);
  void receive(const PublicKey& neighbour, const Presence& presence);
  void receive(const PublicKey& neighbour, const Event& event);
  void on_closed(const PublicKey& neighbour);
  /// A relay does not report who leaves, so relayed presence lasts only while it is repeated.
  void repeat_later();

  Context& context_;
  Objects& objects_;
  Links& links_;
  const FileCatalog& files_;
  SealedChannel relays_;
  std::map<ObjectId, States> states_;
  /// When each member's presence last came through a relay.
  std::map<PublicKey, Duration> heard_;
  Handle timer_;
};

}  // namespace syncline::peer
