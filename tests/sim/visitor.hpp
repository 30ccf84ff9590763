// Visitor: what a participant does at a URL where objects come and go. It creates and deletes them,
// invites and kicks, accepts and declines, subscribes and leaves, writes, calls and carries out
// methods: at random, without waiting for answers, each of which it compares with the chronicle.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/calls.hpp"
#include "sim/chronicle.hpp"
#include "syncline/data_object.hpp"

namespace syncline::sim {

class Visitor {
 public:
  struct Options {
    std::size_t participants = 0;
    /// Its syncer has a data file.
    bool keeps = false;
    /// Links repeat messages, and so questions.
    bool disorderly = false;
  };
  Visitor(simulation::Node& node, sync::Syncer& syncer, Calls& calls, Chronicle& chronicle,
          Options options);

  /// Does one thing.
  void act();
  /// Gives up what began here and cannot be shared.
  void drop_held();
  /// Lets go of all that it has from the syncer.
  void let_go();

  // The syncer's hooks, as far as they are about this URL.
  void on_invitation();
  void on_declined(const bus::Declined& declined);
  void on_rejected();
  void on_ended(const Error& why);
  Resolution decide(const Conflict& conflict);

  /// What it has not learnt yet of what is on the hub's disk; empty when there is nothing.
  std::string differences(const storage::Contents& disk) const;
  /// At rest: what it wrote was stored by the hub, or is among `parked`, or was told as lost.
  void check_written(const std::string& parked) const;

 private:
  using State = Chronicle::State;

  void create();
  void subscribe();
  /// `endings`: how many there had been when it was asked for.
  void take(const sync::Object& object, std::uint64_t endings);
  void unsubscribe();
  void remove();
  void write();
  void read();
  void invite(const std::string& guest);
  void decline();
  void kick(const std::string& guest);
  void send_event();
  void execute();
  void carry_out(const bus::Asked& asked, const sync::Talk::Reply& reply);
  /// At once, later, or never.
  void answer(const sync::Talk::Reply& reply, const Result<Value>& result);

  /// For the answer to a call that is made now: where it is done, `fact` was so meanwhile.
  sync::Done<void> promises(Chronicle::Fact fact) const;
  /// Checks that the reason for a refusal was there at some moment.
  void check_refusal(Chronicle::Moment since, const Error& error) const;
  bool was_let_in(Chronicle::Moment since, const std::string& identity) const;
  bool follows() const;
  std::string somebody_else();

  simulation::Node& node_;
  simulation::SeededRandom& random_;
  sync::Syncer& syncer_;
  Calls& calls_;
  Chronicle& chronicle_;
  const Options options_;
  const std::string url_;
  const std::string me_;
  /// The newest that it was given; kept when it has ended, to see that it stays so.
  std::optional<DataObject> copy_;
  bool ended_ = false;
  std::uint64_t endings_ = 0;
  /// The calls of remove() that have no answer yet.
  int removals_ = 0;
  std::uint64_t subscribes_ = 0;
  Handle watching_;
  std::vector<Handle> handles_;
  std::set<std::string> written_;
  /// When it last heard of an invitation, and of each one's no.
  Chronicle::Moment invited_ = 0;
  std::map<std::string, Chronicle::Moment> declined_;
};

}  // namespace syncline::sim
