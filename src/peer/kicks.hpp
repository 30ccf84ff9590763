// Kicks: removes a member once this peer has the edits that the relays hold.
//
// Meanwhile it holds back the local clients' messages for the object, so that all which they write
// after the request is under the new key.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "bus/message.hpp"
#include "peer/gossip/sync_check.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Kicks {
 public:
  Kicks(Context& context, Households& households, SyncCheck& sync)
      : context_(context), households_(households), sync_(sync) {}

  /// Answers `request` unless it returns an error. Errors: those of check_role_change().
  Result<void> start(const bus::Message& request, Object& object, const PublicKey& member);
  /// Returns true if `message`, which concerns `url`, is sent again after a kick.
  bool hold(const std::string& url, const bus::Message& message);
  bool is_idle() const { return waiting_.empty(); }

 private:
  struct Held {
    bus::Message message;
    std::shared_ptr<Handle> progress;
  };

  void finish(const bus::Message& request, Object& object, const PublicKey& member,
              const Result<void>& synced);

  Context& context_;
  Households& households_;
  SyncCheck& sync_;
  /// By the URL of each object with a kick in progress.
  std::map<std::string, std::vector<Held>> waiting_;
};

}  // namespace syncline::peer
