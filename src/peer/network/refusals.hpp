// Refusals: a relay tells its neighbours why it does not store a founder's objects.
#pragma once

#include <map>
#include <utility>

#include "peer/files/file_catalog.hpp"
#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Refusals {
 public:
  Refusals(Context& context, Objects& objects, Links& links, FileCatalog& catalog);

 private:
  struct FullDisk {
    /// Until then, it counts as full even if small writes succeed.
    Duration until{};
    Handle timer;
  };

  void tell(const PublicKey& neighbour, const PublicKey& founder, Refusal refusal);
  /// Tells the neighbours that have heard of `refusal` that it has ended.
  void end(const PublicKey& founder, Refusal refusal);
  void receive(const PublicKey& neighbour, const std::string& url);
  void tell_quota(const PublicKey& neighbour, const ObjectId& id);
  void note_full_disk(const Object& object, Duration at_least);
  void watch_disk(const PublicKey& founder);

  Context& context_;
  Objects& objects_;
  Links& links_;
  /// By neighbour and founder.
  std::map<std::pair<PublicKey, PublicKey>, Refusal> told_;
  /// By founder.
  std::map<PublicKey, FullDisk> full_disks_;
};

}  // namespace syncline::peer
