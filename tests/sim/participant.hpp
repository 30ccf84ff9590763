// Participant: one process with a syncer that gets its objects and writes them at random, for as
// long as it lives.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "sim/oracle.hpp"
#include "sim/plan.hpp"
#include "sim/visitor.hpp"
#include "sim/witness.hpp"
#include "simulation/network.hpp"
#include "simulation/world.hpp"
#include "sync/syncer.hpp"
#include "syncline/data_object.hpp"

namespace syncline::sim {

/// What all participants of a run share, and what outlives their processes.
struct Shared {
  const Plan& plan;
  simulation::Network& network;
  Oracle& oracle;
  std::string hub;
  /// Nobody writes any more.
  bool quiet = false;
  /// Links also repeat and reorder messages.
  bool disorderly = false;
  /// What everybody sends; null where nobody attacks.
  Recording* recording = nullptr;
  /// Objects that their owners closed: they were told that it is done.
  std::set<std::string> closed = {};
  /// Objects that were offered to their heirs, and those whose heirs were told that they have them.
  std::set<std::string> offered = {};
  std::set<std::string> inherited = {};
  /// How often the hub was restored from a backup. The result of a rule change can reach its caller
  /// after a restore that has undone it.
  int restores = 0;
  /// Numbers the marks.
  std::uint64_t marks = 0;
  std::uint64_t refusals = 0;

  /// Whether a room may take what this one writes from now on: never where this is false.
  bool may_write(const PlannedObject& planned, std::size_t participant, bool locked) const {
    if (participant == planned.owner && !inherited.contains(planned.url)) return true;
    // What a data file keeps was perhaps written before, by somebody who was away and did not know
    // the rules any more. It goes up once they have inherited.
    if (participant == planned.heir &&
        (offered.contains(planned.url) || plan.keepers.contains(participant)))
      return true;
    const bool shut = closed.contains(planned.url) || (locked && planned.rules == "paths");
    return planned.is_shared() && !shut;
  }
  /// The name of a new mark: the oracle knows by it whether it may appear anywhere.
  std::string new_mark(std::size_t participant, bool may) {
    return (may ? "p" : kForged) + std::to_string(participant) + "-" + std::to_string(++marks);
  }
};

class Participant {
 public:
  /// `disk`: null for one that keeps nothing.
  Participant(simulation::Node& node, Shared& shared, std::size_t index,
              std::unique_ptr<storage::Storage> disk);

  std::size_t index() const { return index_; }
  const std::string& identity() const { return syncer_->identity(); }
  std::optional<DataObject> copy(const std::string& url) const;
  /// A copy that is in step as far as this process knows; nullopt where there is none.
  std::optional<DataObject> settled(const std::string& url) const;
  /// Whether the room said that this one may not read it.
  bool shut_out(const std::string& url) const;
  /// Its parked edits, as text.
  std::string rejected() const;
  /// Whether it was told since forget_refusals() that changes of the object are undone.
  bool heard_refusal(const std::string& url) const { return refused_.contains(url); }
  void forget_refusals() { refused_.clear(); }
  /// Requests that wait for an answer.
  std::size_t waiting() const { return witness_.waiting() + calls_.open(); }
  /// By URL.
  const std::map<std::string, Visitor>& visitors() const { return visitors_; }

  // The end of a run, in this order, with time between them.
  /// Does nothing any more, and unsubscribes from everything.
  void leave();
  /// Checks that its visitors lost nothing, then drops what is parked.
  void discard_rejected();
  /// Ends the syncer: how many bytes that held.
  std::int64_t weigh_syncer();

 private:
  /// A change that waits to be acknowledged.
  struct Pending {
    enum class What { kMark, kGone, kRemoval };
    std::string mark;
    What what = What::kMark;
  };
  struct Copy {
    std::optional<DataObject> object;
    Handle watching;
    Handle retry;
    bool denied = false;
    std::vector<Pending> pending;
    std::vector<std::string> to_remove;
  };

  sync::SyncerHooks hooks();
  /// Null where the object is a planned one.
  Visitor* visitor(const std::string& url);
  void visit();
  void get(const PlannedObject& planned);
  void create(const PlannedObject& planned);
  void got(const PlannedObject& planned, Result<sync::Object> object);
  void tick();
  /// Decides about copies that wait for it.
  void settle_held();
  void get_anew(const std::string& url);
  void write(const PlannedObject& planned, Copy& copy);
  void write_one(const PlannedObject& planned, Copy& copy);
  void write_shared(const DataObject& object);
  void wrote(const PlannedObject& planned, Copy& copy);
  void close(const PlannedObject& planned);
  void offer(const PlannedObject& planned);
  void inherit(const std::string& url);
  void settle(const std::string& url, Copy& copy);
  void note_kept(const std::string& url, const std::string& mark);
  Resolution decide(const Conflict& conflict);

  simulation::Node& node_;
  Shared& shared_;
  const std::size_t index_;
  simulation::SeededRandom& random_;
  std::map<std::string, Copy> copies_;
  std::set<std::string> refused_;
  /// Of the transaction that is being made: its marks, and whether it holds a forged one.
  std::vector<Pending> written_;
  bool forges_ = false;
  bool left_ = false;
  Witness witness_;
  std::unique_ptr<storage::Storage> storage_;
  std::unique_ptr<transport::Connector> connector_;
  Handle tick_;
  Handle visit_;
  Calls calls_{node_};
  std::map<std::string, Visitor> visitors_;
  std::unique_ptr<sync::Syncer> syncer_;
};

}  // namespace syncline::sim
