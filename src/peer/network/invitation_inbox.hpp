// InvitationInbox: finds out which objects this peer was invited to, and tells its local clients.
//
// A neighbour announces an object only to its members. The inbox verifies the grant without storing
// the object, which is fetched at its first use, or at once for an owner.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "peer/fetcher.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class InvitationInbox {
 public:
  struct Invitation {
    Role role = Role::kReader;
    PublicKey by{};
  };

  /// `is_coming` tells whether a URL needs no invitation: it is accepted, or a ticket for it is
  /// being redeemed.
  InvitationInbox(Context& context, Objects& objects, Settings& settings, Links& links,
                  Fetcher& fetcher, std::function<bool(const std::string&)> is_coming);

  /// The invitations since the start that no local client has answered, by URL.
  const std::map<std::string, Invitation>& all() const { return invitations_; }
  /// Ends the invitation to `url`, if there is one, because a client uses the object.
  void close(const std::string& url);
  /// Stops announcing and fetching the object, until a client uses it.
  void ignore(const std::string& url, Done<> done);

 private:
  bool is_of_interest(const std::string& url) const;
  void receive(const PublicKey& neighbour, const Have& have);
  void receive(const PublicKey& neighbour, const Entries& entries);
  /// Whether to fetch an object that names this peer an owner, without a client asking for it.
  bool fetches_unasked(const PublicKey& sender, const Membership& membership) const;

  Context& context_;
  Objects& objects_;
  Settings& settings_;
  Links& links_;
  Fetcher& fetcher_;
  const std::function<bool(const std::string&)> is_coming_;
  std::map<std::string, Invitation> invitations_;
  /// The control entries that were last asked for, by URL.
  std::map<std::string, Hash> checked_;
};

}  // namespace syncline::peer
