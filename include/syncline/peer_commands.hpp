// PeerCommands: the members, tickets and status of the peer that a Syncer is or is connected to.
//
//     syncline::PeerCommands peer{robot};
//     std::string ticket = peer.ticket(map.url(), {.role = syncline::PeerRole::kWriter}).get();
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "syncline/pending.hpp"
#include "syncline/value.hpp"

namespace syncline {

class Syncer;

enum class PeerRole {
  /// In a status only: this peer relays the object, was removed from it, or cannot read its copy.
  kNone,
  kReader,
  kWriter,
  /// Also changes the members other than owners, and prunes.
  kOwner,
};

struct TicketOptions {
  PeerRole role = PeerRole::kReader;
  /// Empty: seven days.
  std::optional<std::chrono::seconds> expires_in{};
};

/// A ticket that this peer has issued, without its secret.
struct TicketStatus {
  std::string id{};
  std::string url{};
  PeerRole role = PeerRole::kReader;
  std::optional<std::chrono::system_clock::time_point> expires{};
  /// Whether it can still admit a member.
  bool open = false;
  /// The identity that has used it, or empty.
  std::string used_by{};
};

struct FoundOptions {
  /// The owners besides this peer.
  std::vector<std::string> owners{};
  /// The code of an earlier object, to use for this one too. Empty: a new one is drawn.
  std::string code{};
  /// Makes its members also those of all objects that its writers create under its URL.
  bool household = false;
};

struct FoundedObject {
  std::string url{};
  /// The recovery code. No peer stores it.
  std::string code{};
  /// The identity that a relay's `allow` and quota refer to.
  std::string founder{};
};

struct RecoverOptions {
  /// The members to remove, and those to name owners.
  std::vector<std::string> remove{};
  std::vector<std::string> owners{};
  /// Deletes the object for all members.
  bool delete_object = false;
  /// Goes on although a relay is out of reach. The removed members' edits that only it has are
  /// lost.
  bool force = false;
  /// Has no effect.
  std::optional<bool> strict{};
};

struct DropOptions {
  /// Also drops what no other peer is known to have.
  bool force = false;
};

struct PeerStatus {
  struct Connection {
    std::string identity{};
    std::string endpoint{};
    /// "peer", "relay" or "scuttlebutt".
    std::string kind{};
  };
  struct Object {
    std::string url{};
    PeerRole role = PeerRole::kNone;
    std::map<std::string, PeerRole> members{};
    /// The changes and files of this peer that no other peer is known to have stored.
    std::uint64_t unsent = 0;
    /// The edits of this peer that a demotion or a kick has undone.
    std::uint64_t rejected_edits = 0;
  };
  /// A large change or a file that is partly here.
  struct Download {
    std::string url{};
    std::uint64_t bytes = 0;
    std::uint64_t size = 0;
  };

  std::string identity{};
  /// Empty if the peer does not listen.
  std::string address{};
  std::vector<Connection> connections{};
  std::vector<Object> objects{};
  std::vector<Download> downloads{};
  /// Faults that need the user, each with its remedy.
  std::vector<std::string> warnings{};
};

/// All calls fail with kNotFound if the syncer's hub is not a peer. Thread: any.
class PeerCommands {
 public:
  /// `syncer` must outlive it.
  explicit PeerCommands(Syncer& syncer) : syncer_(&syncer) {}

  Pending<PeerStatus> status() const;

  /// Adds a member or changes its role. Syncer::kick() removes one. Errors: kDenied, kMalformed,
  /// kNotFound, kConflict "owner" for the founder.
  Pending<Unit> set_role(const std::string& url, const std::string& identity, PeerRole role) const;

  /// Creates an object whose founder is a recovery code, and not this device. Errors: kMalformed,
  /// kConflict "exists" or "household", kGone.
  Pending<FoundedObject> found(const std::string& path, Value initial = Value::object(),
                               FoundOptions options = FoundOptions()) const;
  /// Syncs the object, acts as its founder, and returns its members. This peer becomes an owner
  /// if it is no member, or if no other owner remains. Errors: kMalformed or kDenied
  /// "recovery_code"; kNotFound; kUnavailable "not_synced".
  Pending<std::map<std::string, PeerRole>> recover(const std::string& url, const std::string& code,
                                                   RecoverOptions options = RecoverOptions()) const;

  /// Returns `url` with this peer's key in place of `self`, so that it holds on other machines.
  Pending<std::string> shared_url(const std::string& url) const;
  /// Deletes only this peer's copy and files. It stays a member, and its next use of the URL
  /// fetches the object again. Errors: kConflict "unsent_edits", or "owner" for the founder;
  /// kUnavailable "not_synced" unless the peers in reach have all of it.
  Pending<Unit> drop_copy(const std::string& url, DropOptions options = DropOptions()) const;

  /// Returns a ticket that admits one peer. Errors: kDenied, kNotFound; kConflict if no other peer
  /// could reach this one.
  Pending<std::string> ticket(const std::string& url,
                              TicketOptions options = TicketOptions()) const;
  /// Returns the tickets for `url`, or all if it is empty, oldest first.
  Pending<std::vector<TicketStatus>> tickets(const std::string& url = {}) const;
  /// Takes a ticket or its id. Error: kNotFound.
  Pending<Unit> cancel_ticket(const std::string& ticket) const;
  /// Redeems a ticket, and returns the object's URL once that is here. Errors: kDenied,
  /// kUnavailable, kMalformed.
  Pending<std::string> join(const std::string& ticket) const;

  /// Completes when another peer, a relay or a pub has stored all of this peer's changes and files
  /// of the object, including this syncer's so far. Errors: kTimeout, after which they are still
  /// sent; kDenied "rejected" while the object has rejected edits; those of Syncer::flush().
  Pending<Unit> wait_until_sent(const std::string& url,
                                std::chrono::milliseconds timeout = std::chrono::seconds(25)) const;

  /// Completes when this peer has all changes of the object that its relays and the connected
  /// members have. Errors: kUnavailable "not_synced" if a relay is out of reach, if no peer is in
  /// reach, or after `timeout`; kNotFound; kDenied for a former member.
  Pending<Unit> wait_until_received(
      const std::string& url, std::chrono::milliseconds timeout = std::chrono::seconds(25)) const;

  /// Returns what the object's rejected edits would change, as an array in the form of
  /// to_value(const Change&).
  Pending<Value> rejected_edits(const std::string& url) const;
  /// Writes them again. Error: kDenied without the right to write.
  Pending<Unit> resume_rejected(const std::string& url) const;
  Pending<Unit> discard_rejected(const std::string& url) const;
  /// Returns this peer's copy with its rejected edits as a Yjs update, also after a kick.
  Pending<Value::Binary> export_copy(const std::string& url) const;

 private:
  template <typename T, typename Read>
  Pending<T> call(const char* method, Value parameters, Read read) const;
  /// The same, once the peer has this syncer's edits.
  Pending<Unit> call_after_flush(const char* method, const Value& parameters) const;

  Syncer* syncer_;
};

}  // namespace syncline
