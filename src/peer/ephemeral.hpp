// Ephemeral: passes presence and events between the rooms of directly connected members. Neither is
// stored or forwarded.
#pragma once

#include <map>
#include <string>

#include "peer/links.hpp"
#include "room/replication.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Ephemeral final : public room::Replicator {
 public:
  Ephemeral(Context& context, Objects& objects, Links& links);

  /// Asks the connected members for their states, because the object's room starts without any.
  void on_room_opened(const Object& object);

  bool replicates(const std::string& url) const override { return url.starts_with(kScheme); }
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
  void send_local_states(const PublicKey& neighbour, const ObjectId& id);
  void receive(const PublicKey& neighbour, const Presence& presence);
  void receive(const PublicKey& neighbour, const Event& event);
  void on_closed(const PublicKey& neighbour);

  Context& context_;
  Objects& objects_;
  Links& links_;
  std::map<ObjectId, States> states_;
};

}  // namespace syncline::peer
