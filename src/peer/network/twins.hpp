// Twins: notices when two running peers use one key, as after a data directory was copied.
//
// A node keeps one connection for each key, so the two take turns. A restart brings a new instance,
// but an instance that has been replaced never returns.
#pragma once

#include <map>

#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Twins {
 public:
  Twins(Context& context, Links& links);

 private:
  struct Instances {
    Instance latest{};
    std::optional<Instance> replaced = {};
  };

  void on_open(const PublicKey& neighbour);

  Context& context_;
  Links& links_;
  std::map<PublicKey, Instances> seen_;
};

}  // namespace syncline::peer
