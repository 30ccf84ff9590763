// Guests: the short connections of peers that a node does not know.
#pragma once

#include <list>
#include <memory>

#include "ssb/rpc_connection.hpp"

namespace syncline::ssb {

/// Thread: the node's executor.
class Guests {
 public:
  /// `environment` must outlive it.
  Guests(const Environment& environment, std::size_t frame_bytes_max)
      : environment_(environment), frame_bytes_max_(frame_bytes_max) {}

  /// All that guests can call.
  Methods& methods() { return methods_; }
  void add(SecuredStream secured);

 private:
  struct Guest {
    std::shared_ptr<RpcConnection> connection;
    Handle timer;
  };
  using List = std::list<Guest>;

  void watch(List::iterator guest);

  const Environment& environment_;
  const std::size_t frame_bytes_max_;
  Methods methods_;
  /// Oldest first.
  List guests_;
};

}  // namespace syncline::ssb
