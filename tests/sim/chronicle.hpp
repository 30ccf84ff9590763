// Chronicle: all that the hub's disk ever said of one URL, at which objects come and go.
//
// Nothing is told before it is stored, so every answer must have been true on that disk at some
// moment between its call and its arrival. Each object that somebody begins is a life with a
// number, and all that is written to it are members named "<life NUMBER MARK>": so any bytes tell
// which object their content is of.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/contents.hpp"
#include "stored/head.hpp"

namespace syncline::sim {

/// Counts from 1; 0: none.
using Life = std::uint64_t;

/// Checks that all members of a tree are of one life.
Life life_of(const Value& tree);

class Chronicle {
 public:
  /// What the disk says, from one head to the next.
  struct State {
    stored::Head head;
    Life life = 0;

    bool deleted() const { return head.deleted_ms.has_value(); }
    bool exists() const { return life != 0 && !deleted(); }
    bool kicked(const std::string& identity) const { return head.kicked.contains(identity); }
    bool lets_in(const std::string& identity) const;
    /// Invited, and has not answered.
    bool awaits(const std::string& identity) const;
    /// Said no, and whoever invited has not heard it.
    bool declined(const std::string& identity) const;
  };
  using Fact = std::function<bool(const State&)>;
  /// Numbers the states.
  using Moment = std::size_t;

  /// A call of a method.
  struct Execution {
    std::string by;
    Moment called = 0;
    int runs = 0;
    /// The caller was told that nobody was asked.
    bool refused = false;
  };

  explicit Chronicle(std::string url) : url_(std::move(url)) {}
  const std::string& url() const { return url_; }

  Life new_life() { return ++drawn_; }
  std::string new_mark(Life life);
  /// By their parameter.
  std::vector<Execution>& executions() { return executions_; }

  /// Takes and checks what one append has stored, of any object.
  void stored(std::span<const storage::Record> records);
  /// An old backup was put back, and with it what was deleted or kicked out since.
  void went_back(const storage::Contents& disk);

  Moment now() const { return states_.size() - 1; }
  const State& state() const { return states_.back(); }
  /// Whether it was so at `since`, or at any later moment.
  bool was(Moment since, const Fact& fact) const;
  bool was_stored(const std::string& mark) const { return stored_.contains(mark); }
  /// Checks that a frame has nothing that was written since its receiver was last let in.
  void check_sent(const std::string& identity, ByteView frame) const;
  /// What a hub would load. REQUIRES: the object exists.
  Value content(const storage::Contents& disk) const;

 private:
  void take_head(stored::Head head, Life first_written);

  std::string url_;
  std::vector<State> states_{1};
  /// The newest, as many as a hub remembers.
  std::deque<Life> deleted_;
  /// When each mark was first stored.
  std::map<std::string, Moment> stored_;
  std::vector<Execution> executions_;
  std::uint64_t drawn_ = 0;
};

/// By URL.
using Chronicles = std::map<std::string, Chronicle>;

}  // namespace syncline::sim
