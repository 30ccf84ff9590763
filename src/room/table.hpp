// RoomTable: the rooms of one bus and one storage. Loads objects when they are asked for, creates
// them, lists them, forgets them when nobody needs them.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "room/invitations.hpp"
#include "room/room.hpp"

namespace syncline::room {

/// The resolver of its bus, and the receiver at bus::kRooms. Identity. Thread: the executor.
class RoomTable final : private RoomEvents {
 public:
  explicit RoomTable(Ports ports);
  /// Forgets everything at once; what is not durable yet is lost (close() first).
  ~RoomTable() override;
  RoomTable(const RoomTable&) = delete;
  RoomTable& operator=(const RoomTable&) = delete;

  /// Takes nothing any more (503 "shutdown"); `done` is called once everything that was decided is
  /// durable and folded. REQUIRES: called once.
  void close(std::function<void()> done);

  /// The hub's policy, or null.
  const access::Policy* policy() const { return ports_.policy; }
  /// The hub's policy has changed: everybody has the rights that they have now.
  void renew_rights();

  /// Rooms in memory.
  std::size_t loaded() const { return rooms_.size(); }
  /// nullptr where the object is not in memory.
  const Room* find(const std::string& url) const;
  /// See Storage::writable.
  Result<void> writable() const { return ports_.storage.writable(); }

 private:
  class TableGate final : public bus::Gate {
   public:
    Result<void> pass(const bus::Message& message) const override;
  };
  struct Loaded {
    std::shared_ptr<Room> room;
    Handle attached;
    Handle idle_timer;
    /// Among whose subdocuments it is listed.
    std::optional<Origin> family = {};
  };
  using Waiting = std::deque<bus::Message>;
  /// Subdocuments that somebody put into an object.
  struct Named {
    Origin parent;
    std::shared_ptr<const Heritage> rights;
    Namer by;
  };
  /// An object that is being loaded.
  struct Loading {
    Waiting waiting;
    std::vector<std::shared_ptr<const Named>> named;
    /// Of close(), which waits for subdocuments that were named before.
    std::shared_ptr<void> barrier;
  };
  /// The loaded subdocuments of one object.
  struct Family {
    std::shared_ptr<const Heritage> rights;
    std::set<std::string> members;
  };
  struct Listing;

  // RoomEvents
  void on_idle(Room& room) override;
  void on_failed(Room& room, const Error& error) override;
  void on_deleted(Room& room) override;
  void on_replaced(Room& room) override;
  void on_notice(const std::string& identity, const Notice& notice) override;
  void on_notice_over(const std::string& identity, const Notice& notice) override;
  void on_subdocuments(const Room& room, const std::vector<std::string>& urls,
                       const Namer& by) override;
  void on_rights(const Room& room) override;

  // Loading.
  void resolve(bus::Message message);
  void start_load(const std::string& url);
  void loaded(const std::string& url, Result<std::optional<storage::Stored>> stored);
  /// `tombstone`: the head of an object that was deleted; null where there never was one.
  void answer_missing(const std::string& url, Waiting waiting, std::uint64_t base_seq,
                      const Head* tombstone);
  void give_up_load(const std::string& url, const Error& error);
  /// What the storage said, or what is wrong with the state, is for the log.
  void fail_load(const std::string& url, const Error& error);
  void refuse_waiting(const std::string& url, const Error& error);
  /// Takes the object into memory, and answers those who waited for it.
  void finish_load(const std::string& url, ObjectState state);
  bool create(const bus::Message& message, const bus::Create& request, std::uint64_t base_seq,
              const Head* tombstone);
  Head new_head(Head head, const std::string& url, std::uint64_t base_seq);
  std::shared_ptr<Room> attach(ObjectState state);
  void detach(const std::string& url);
  void look_idle(const std::string& url);
  void forget_if_idle(const std::string& url);

  // Damaged objects (table_damage.cpp).
  /// Rejects the waiting requests, except a permitted one to delete or replace the object.
  void load_damaged(const std::string& url, const Error& damage);
  /// `head`: the stored one, or a stand-in without an owner if that is unreadable too.
  void discard_if_asked(Head head, const Error& damage);
  /// Overwrites the object with `tombstone`, then loads it again for the waiting requests.
  /// `request`: the delete request to answer, if any.
  void discard(const Head& tombstone, std::optional<bus::Message> request);

  // Subdocuments (table_subdocuments.cpp).
  void give_rights(const std::string& url, const std::shared_ptr<const Named>& named);
  /// Stores the head of one that nobody has opened yet.
  void store_subdocument(const std::string& url, const Named& named);
  void join_family(Room& room, const Named& named);
  void list_in_family(const Room& room);
  void leave_family(const std::string& url, Loaded& loaded);
  /// Gives a subdocument that was loaded the rights of its parent, then calls `done`.
  void look_up_rights(std::shared_ptr<ObjectState> state, std::function<void(Result<void>)> done);
  /// Null: neither the object nor any of its subdocuments is loaded.
  std::shared_ptr<const Heritage> known_rights(const Origin& parent) const;

  // At bus::kRooms.
  void receive(const bus::Message& message);
  void hello(const bus::Message& message);
  void tell_notices(const bus::Message& hello);
  void index_invitations(const std::string& after);
  void list(const bus::Message& message, const bus::List& request);
  void list_next(std::shared_ptr<Listing> listing);
  void add_entry(Listing& listing, const Head& head) const;
  void finish_list(Listing& listing);

  void refuse(const bus::Message& message, const Error& error);

  const Ports ports_;
  TableGate gate_;
  std::map<std::string, Loaded> rooms_;
  std::map<std::string, Loading> loading_;
  /// By the object that they are subdocuments of.
  std::map<Origin, Family> families_;
  Invitations invitations_;
  enum class Index { kNone, kBuilding, kReady };
  Index index_ = Index::kNone;
  /// What sessions said while the index was being built.
  std::vector<bus::Message> greeted_;
  bool closing_ = false;
  /// When a log that fails is worth a line again.
  Duration tell_failure_at_{};
  Handle attached_;
  /// Storage callbacks hold a weak one.
  std::shared_ptr<RoomTable*> alive_ = std::make_shared<RoomTable*>(this);
};

}  // namespace syncline::room
