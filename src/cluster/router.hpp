// Router: takes each message for an object to the hub that owns the object.
//
// Within a hub the bus brings such a message to the thread of its URL. That thread's router lets it
// pass if this hub owns the object, and otherwise forwards it. Replies return the same way, so an
// update crosses to another hub once, however many subscribers are there.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/callback_scope.hpp"
#include "bus/gateway.hpp"
#include "cluster/cluster_storage.hpp"
#include "cluster/peers.hpp"
#include "table/table.hpp"

namespace syncline::cluster {

/// The gateway of the table's bus. Thread: the table's executor.
class Router final : public bus::Gateway {
 public:
  /// The references must outlive it.
  Router(table::RoomTable& table, ClusterStorage& storage, Peers& peers);
  ~Router() override;
  Router(const Router&) = delete;
  Router& operator=(const Router&) = delete;

  void set_view(std::shared_ptr<const View> view);
  /// Call it every kTick.
  void tick();
  /// Starts to hand up to `count` objects, chosen at random, to `hub`. Their messages wait here
  /// until that has ended.
  void move_objects(const std::string& hub, std::size_t count);
  /// Whether no message waits here.
  bool idle() const { return waiting_.empty(); }

  bool take(bus::Message& message) override;
  void take_recipients(bus::Message& message) override;
  std::vector<bus::Address> remote_tables() const override;

 private:
  struct Route {
    Endpoint owner;
    bool used = true;
  };
  /// The messages for an object that wait for its owner to be known, or for this hub's lease.
  struct Waiting {
    std::vector<bus::Message> messages;
    std::size_t bytes = 0;
    bool locating = false;
  };

  bool holds_lease() const;
  void send_remote(bus::Message message);
  /// As take(), for a message that concerns the object `url`.
  bool route(const std::string& url, bus::Message& message);
  void hold(const std::string& url, bus::Message message);
  std::vector<bus::Message> release(const std::string& url);
  void locate(const std::string& url, bool create);
  void located(const std::string& url, bool create, const Result<std::optional<Endpoint>>& owner);
  /// Passes on a message that has waited. `owner`: null unless that is another hub.
  void resume(bus::Message message, const Endpoint* owner);
  void reject(bus::Message message, const Error& error);
  void give_up_objects();
  void sweep();

  table::RoomTable& table_;
  const room::Ports& ports_;
  ClusterStorage& storage_;
  Peers& peers_;
  std::shared_ptr<const View> view_ = std::make_shared<View>();
  /// The objects of other hubs.
  std::unordered_map<std::string, Route> routes_;
  std::unordered_map<std::string, Waiting> waiting_;
  /// Messages between tables that could not be routed. They have no caller to retry them.
  std::vector<bus::Message> retries_;
  Duration sweep_at_{0};
  CallbackScope scope_;
};

}  // namespace syncline::cluster
