// Calls: what one process asked of its syncer. Each is answered once, in time, never from inside,
// and with no error but those that this call can have.
#pragma once

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>

#include "simulation/world.hpp"
#include "sync/syncer.hpp"

namespace syncline::sim {

/// Outlives the syncer, whose end answers what is open.
class Calls {
 public:
  explicit Calls(simulation::Node& node) : node_(node) {}

  /// Has `ask` make a call; its answer goes on to `then`. `errors`: beside those that faults cause.
  template <typename T>
  void make(const std::string& what, std::set<Code> errors,
            const std::function<void(sync::Done<T>)>& ask, sync::Done<T> then = nullptr) {
    const std::uint64_t id = ++made_;
    const std::string name = node_.name() + ": call " + std::to_string(id) + ", " + what;
    node_.world().trace([&] { return name; });
    open_[id] = node_.after(kLongest, [name] { ADD_FAILURE() << name << " is not answered"; });
    asking_ = id;
    ask([this, id, name, errors = std::move(errors), then = std::move(then)](Result<T> result) {
      const std::string told = name + ": " + (result.ok() ? "done" : result.error().message());
      SCOPED_TRACE(told);
      EXPECT_EQ(open_.erase(id), 1U) << "a second answer";
      if (!node_.alive()) return;
      node_.world().trace([&] { return told; });
      EXPECT_NE(asking_, id) << "answered from inside";
      EXPECT_TRUE(result.ok() || is_fault(result.error()) ||
                  errors.contains(result.error().code()));
      if (then) then(std::move(result));
    });
    asking_ = 0;
  }

  std::size_t open() const { return open_.size(); }

 private:
  /// Timeouts begin anew with each connection that a request is repeated on.
  static constexpr Duration kLongest = std::chrono::minutes(3);

  static bool is_fault(const Error& error) {
    return error.code() == Code::kUnavailable || error.code() == Code::kTimeout ||
           error.reason() == "storage";
  }

  simulation::Node& node_;
  std::map<std::uint64_t, Handle> open_;
  std::uint64_t made_ = 0;
  std::uint64_t asking_ = 0;
};

}  // namespace syncline::sim
