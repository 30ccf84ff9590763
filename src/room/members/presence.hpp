// Presence: the awareness states of a room's members, relayed and never stored.
//
// A pure state machine with y-protocols' semantics and owners: an entry belongs to the session
// whose frame raised its clock. y-websocket clients send every state they hear once more, so equal
// clocks change nothing. Tabs of one browser tell each other their states, and each tells its
// session what it heard: so the first state that a session shows, alone in its frame, is its own,
// and the others are relayed.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/executor.hpp"
#include "base/result.hpp"
#include "crdt/awareness_codec.hpp"
#include "crdt/id.hpp"

namespace syncline::room {

/// The states of one room. Value type.
class Presence {
 public:
  /// Whether a session may be a Yjs provider that has reconnected.
  enum class Returning {
    kNo,       ///< another peer, which passes states on
    kSyncApi,  ///< a client that raises its own clock, but may have missed that the room did
    kIfKnown,  ///< it is, if the room knows its client id
    kLikely,   ///< it came with content; the room may have been restarted since
  };
  struct Received {
    /// The states that changed, for the other sessions.
    std::vector<crdt::PresenceState> changed;
    /// The room raised some of their clocks itself, so the sender has to get them too.
    bool raised = false;
    /// A state was left out because the session or the room holds too much.
    bool over_limit = false;
  };

  /// Takes a frame of a session. A clock that is not larger
  /// changes nothing, but for the owner's null. A state that a session of another identity holds
  /// stays, unless that one only relayed it and it is the new one's own; one of the same identity
  /// changes hands. Nobody else shows a state in the place of somebody who is away. What is more
  /// than a session or a room may hold is dropped.
  ///
  /// After a reconnect, Yjs clients ignore every state whose clock they have seen, although they
  /// have removed it. So the room raises those clocks by one: that of a `returning` session's own
  /// state, and those of the states that it knew. An owner adopts its raised clock.
  Received receive(const std::string& session, const std::string& identity,
                   std::span<const crdt::PresenceState> states, Duration now,
                   Returning returning = Returning::kNo);

  /// Removes what a session holds; returns the removals, for the others.
  std::vector<crdt::PresenceState> leave(const std::string& session, Duration now);

  /// The client id under which a session shows its own state; nullopt if it has shown none.
  std::optional<crdt::ClientId> own_id(const std::string& session) const;

  /// Who shows a state of their own under a client id; null: nobody.
  const std::string* identity_of(crdt::ClientId client) const;
  /// Who was the first to do so, and may be away by now; null: nobody.
  const std::string* first_of(crdt::ClientId client) const;

  /// All states, for a new member; without those that have not been renewed for kPresenceFor, which
  /// everybody else has dropped.
  std::vector<crdt::PresenceState> states(Duration now) const;

 private:
  struct Entry {
    std::uint64_t clock = 0;
    std::string json;
    std::string session;
    std::string identity;
    bool own = false;  ///< and not relayed
    Duration since{0};
    /// The room raised `clock`; the owner may use the same one for its next state.
    bool raised = false;
  };
  struct Left {
    std::uint64_t clock = 0;
    Duration at{0};
  };
  /// What a session holds.
  struct Share {
    std::vector<crdt::ClientId> clients;
    std::size_t bytes = 0;  ///< of their JSON
  };
  /// Whether a state of so many bytes may be added.
  bool fits(const std::string& session, std::size_t bytes) const;
  void hold(crdt::ClientId client, const Entry& entry);
  void release(crdt::ClientId client, const Entry& entry);

  std::map<crdt::ClientId, Entry> entries_;
  std::map<std::string, Share> shares_;
  /// The client id of each session that has shown one.
  std::map<std::string, std::optional<crdt::ClientId>> own_;
  std::size_t json_bytes_ = 0;  ///< of all entries
  /// Clocks of those that left: what others echo of them later is old.
  std::map<crdt::ClientId, Left> left_;

  /// Who was the first to show a state of their own under a client id. It stays theirs when they
  /// leave: others would stop them from writing when they come back, or speak in their name.
  std::map<crdt::ClientId, std::string> first_;

  bool first_to_show(crdt::ClientId client, const std::string& identity);
  bool is_of_another(crdt::ClientId client, const std::string& identity) const;
  void remember_left(crdt::ClientId client, Left left);
  /// When and with which clock the owner of `client` was last connected; nullopt if it is unknown.
  std::optional<Left> last_seen(crdt::ClientId client, Duration now) const;
  /// Replaces the entry of `state` by `next`, if the rules of receive() allow that.
  void take(const crdt::PresenceState& state, const Entry& next, Received& out);
  /// Raises the clocks of the states that have not changed since `seen`, except that of `client`.
  void raise_known(crdt::ClientId client, Duration seen, Duration now, Received& out);
};

}  // namespace syncline::room
