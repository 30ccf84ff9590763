// Families: keeps the rights of loaded subdocuments equal to those of their parent, whose room may
// be on another thread or not loaded at all.
//
// A table that has subdocuments of a parent watches that parent at the parent's table, which
// answers with the rights and sends each change. One class plays both roles.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "room/events.hpp"
#include "room/ports.hpp"
#include "table/internal.hpp"

namespace syncline::table {

/// Part of a RoomTable. Identity. Thread: the executor of its ports.
class Families {
 public:
  using Rights = std::shared_ptr<const stored::Heritage>;
  /// Returns a room of the table, or null if it is not loaded.
  using FindRoom = std::function<std::shared_ptr<room::Room>(const std::string& url)>;

  /// `ports` must outlive it.
  Families(const room::Ports& ports, FindRoom find) : ports_(ports), find_(std::move(find)) {}

  /// Returns the rights of `parent` if they are known on this thread, else null.
  Rights known(const stored::Origin& parent) const;
  /// Calls `done`, possibly at once, with the rights of `parent`: null if it no longer exists.
  void look_up(const stored::Origin& parent, std::function<void(const Result<Rights>&)> done);

  /// Passes every later change of its parent's rights to `room`, if it has a parent.
  void join(const room::Room& room);
  /// Makes `room` a subdocument, unless it has rights of its own.
  void adopt(room::Room& room, const Naming& named);
  void leave(const std::string& url);

  /// Tells the tables of `urls` that `room` has named them as its subdocuments.
  void name(const room::Room& room, const std::vector<std::string>& urls,
            const room::Namer& by) const;
  bool is_watched(const stored::Origin& parent) const { return watchers_.contains(parent); }
  /// Sends the rights of `room` to the tables that watch it.
  void publish(const room::Room& room);
  /// The same for an object that was changed without its room.
  void publish_stored(const std::string& url);
  /// Handles WatchRights, UnwatchRights and ParentRights.
  void receive(const bus::Message& message);

 private:
  /// The subdocuments of one parent in this table. The parent is watched while it exists.
  struct Family {
    /// Null until the first answer.
    Rights rights;
    std::set<std::string> members;
    std::vector<std::function<void(const Result<Rights>&)>> waiting;
  };

  bus::Address table_of(const stored::Origin& parent) const {
    return table_address(ports_.bus.shard_of(parent.url));
  }
  /// Includes the watchers of deleted objects. It is a copy, because an answer may come at once.
  std::vector<std::pair<stored::Origin, bus::Address>> watchers_at(const std::string& url) const;
  void update(const ParentRights& news);
  void forget_if_empty(const stored::Origin& parent);
  void answer_watch(const bus::Address& table, const stored::Origin& parent);

  const room::Ports& ports_;
  const FindRoom find_;
  std::map<stored::Origin, Family> families_;
  /// By the URL of a member.
  std::map<std::string, stored::Origin> parents_;
  /// The tables that watch an object of this one.
  std::map<stored::Origin, std::set<bus::Address>> watchers_;
  /// Cancels the storage's callbacks.
  CallbackScope scope_;
};

}  // namespace syncline::table
