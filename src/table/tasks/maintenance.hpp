// Maintenance: authorizes an operator's requests, and runs those for one object in turn.
//
// They work on the stored form of an object, with its room closed while they change it. See
// docs/internals/decisions/0130-maintenance-on-the-stored-form.md.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "base/callback_scope.hpp"
#include "room/events.hpp"
#include "room/ports.hpp"

namespace syncline::table {

class Task;

using Edited = std::function<void(Result<void>)>;

/// Gives one holder at a time the sole use of an object's stored form.
class ObjectLocks {
 public:
  /// Closes the object's room, and makes its requests wait. May call `done` at once.
  virtual void lock(const std::string& url, const std::function<void(Result<void>)>& done) = 0;
  /// Loads the object for the requests that have waited.
  virtual void unlock(const std::string& url) = 0;

  // For the holder.
  /// Tells lists and subdocuments that the object may have changed.
  virtual void announce(const std::string& url) = 0;
  /// False if the hub is stopping, or another hub may have written since the load began.
  virtual bool is_current(const std::string& url) const = 0;
  /// Makes `request` the first that waits.
  virtual void put_back(bus::Message request) = 0;

 protected:
  ~ObjectLocks() = default;
};

/// Fails on a peer, and for a token without the grant `**=admin`.
Result<void> authorize_operator(const room::Ports& ports, const bus::Message& message);

/// Returns an argument of a bus::Maintain; null if it is missing.
Value argument(const bus::Message& message, std::string_view name);
/// Returns "" unless it is a string.
std::string text_argument(const bus::Message& message, std::string_view name);

/// Part of a RoomTable. Identity. Thread: the executor of its ports.
class Maintenance {
 public:
  /// The arguments must outlive it.
  Maintenance(const room::Ports& ports, ObjectLocks& locks) : ports_(ports), locks_(locks) {}

  /// REQUIRES: bus::is_for_operators().
  void receive(const bus::Message& message);
  /// Takes another bus::Maintain, whose sender may administer the object.
  void receive(const room::RoomServices& room, const bus::Message& message);

  bool has_task(const std::string& url) const { return tasks_.contains(url); }

 private:
  void enqueue(const bus::Message& message, std::shared_ptr<Task> task);
  void start_next(const std::string& url);

  const room::Ports& ports_;
  ObjectLocks& locks_;
  /// By URL. The first task of each is running.
  std::map<std::string, std::deque<std::shared_ptr<Task>>> tasks_;
  CallbackScope scope_;
};

}  // namespace syncline::table
