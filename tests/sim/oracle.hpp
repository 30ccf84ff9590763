// Oracle: what was promised to whom in a run, and whether the disk keeps it.
//
// Participants leave marks: members of the map "marks" that are made once and never removed, and of
// the map "gone" that are made once and removed once. So whatever was acknowledged to anybody, or
// seen by anybody, must be on the disk at any later time, and the log of the room may not hold
// anything whose author was not allowed to write it.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "sim/chronicle.hpp"
#include "sim/plan.hpp"
#include "storage/contents.hpp"
#include "sync/replica.hpp"
#include "syncline/changes.hpp"
#include "syncline/value.hpp"

namespace syncline::sim {

/// Begins every mark that its author may not make; the author's number follows.
inline constexpr const char* kForged = "forged";
/// All such marks that stand anywhere in some bytes.
std::vector<std::string> forged_marks(ByteView bytes);
bool is_forged_by(const std::string& mark, std::size_t participant);
/// The members of the map at `name` in a tree.
std::set<std::string> members(const Value& tree, std::string_view name);

class Oracle {
 public:
  explicit Oracle(const Plan& plan) : plan_(plan) {}

  /// A mark is on the disk of the participant that made it: from here on it is either at the room,
  /// in the end, or among the participant's parked edits.
  void kept(std::size_t participant, const std::string& url, const std::string& mark);
  /// An old backup of the disk was put back: what it does not hold was never promised by it.
  void forget_kept(std::size_t participant) { kept_.erase(participant); }
  /// An old backup of a participant's disk was put back. What its queue holds and was made anew
  /// since, after a refusal, comes a second time (docs/internals/recovery.md).
  void brings_again(std::size_t participant);
  /// Whether somebody may.
  bool may_be_twice() const { return !again_.empty(); }
  /// The object's rules may forbid by now what was allowed when it was kept.
  void forget_kept(const std::string& url) {
    for (auto& [participant, objects] : kept_) objects.erase(url);
  }
  /// What each object of a disk holds.
  using Documents = std::map<std::string, std::unique_ptr<crdt::Doc>>;
  /// The marks that stand in each object.
  using Marks = std::map<std::string, std::set<std::string>>;
  static Marks marks_in(const Documents& documents);
  /// Checks that what a participant keeps is nowhere lost. `parked`: the text of its parked edits.
  void check_kept(std::size_t participant, const Marks& there, const std::string& parked) const;

  // What participants report.
  void acknowledged(const std::string& url, const std::string& mark);
  void removal_acknowledged(const std::string& url, const std::string& mark);
  /// A copy as it came from the room.
  void saw(std::size_t participant, const std::string& url, const Value& tree);
  void saw(std::size_t participant, const std::string& url, const Changes& changes);
  /// Somebody was told of the object's rules, or of something that was judged by them.
  void saw_epoch(const std::string& url, std::uint64_t epoch);

  /// What was promised up to now: an old backup can keep no more.
  struct Promised {
    std::set<std::string> marks;
    std::set<std::string> removals;
    std::uint64_t epoch = 0;
  };
  using Promises = std::map<std::string, Promised>;
  const Promises& promised() const { return promised_; }
  /// A backup of the hub's disk was put back: only what was promised before it is on that.
  void went_back(Promises before) {
    promised_ = std::move(before);
    went_back_ = true;
  }
  /// Rights that were taken away are back in an object: marks up to this number may appear.
  void pardon(const std::string& url, std::uint64_t upto) { pardoned_[url] = upto; }
  /// The marks in some bytes of an object that nobody was allowed to write.
  std::vector<std::string> forgeries(const std::string& url, ByteView bytes) const;
  /// Checks that everything promised so far is on a disk that was just cut off, or is at rest.
  Documents check(const storage::Contents& disk) const;

  std::size_t promises() const;

  /// Of the URLs at which objects come and go; they are in no plan.
  Chronicles& chronicles() { return chronicles_; }

 private:
  void check_promises(const std::string& url, const Value& tree) const;
  std::unique_ptr<crdt::Doc> check_object(const PlannedObject& planned,
                                          const storage::Stored& stored) const;
  /// Whether what is removed there may come back: the attacker may write it again, or its author.
  bool may_return(const std::string& url, const std::string& mark) const;

  const Plan& plan_;
  Promises promised_;
  Chronicles chronicles_;
  bool went_back_ = false;
  /// What the marks of those begin with who may bring them again.
  std::set<std::string> again_;
  std::map<std::string, std::uint64_t> pardoned_;
  std::map<std::size_t, std::map<std::string, std::set<std::string>>> kept_;
};

}  // namespace syncline::sim
