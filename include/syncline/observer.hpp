// Observer: one callback for any number of objects, called when the program says that its turn is
// over: a frame, a run of its event loop.
//
//     syncline::Observer drawing([](const syncline::Reports& reports) { redraw(reports); });
//     const auto steps = drawing.observe(board["steps"]);
//     const auto talk = drawing.observe(chat, {syncline::Change::Type::kSplice});
//     while (running) {
//       handle_input();
//       drawing.deliver();
//     }
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "syncline/callback.hpp"
#include "syncline/changes.hpp"
#include "syncline/data_object.hpp"
#include "syncline/handle.hpp"

namespace syncline {

/// A change and the object it happened to.
struct Report {
  DataObject object;
  Change change;
};
using Reports = std::vector<Report>;

/// Identity. Destroying it ends all that it observes. Thread: one at a time, with the handles it
/// gives; the objects may be of any syncers, and are not held while the callback runs.
class Observer {
 public:
  explicit Observer(Callback<void(const Reports&)> callback);
  ~Observer();
  Observer(const Observer&) = delete;
  Observer& operator=(const Observer&) = delete;

  /// Collects from here on what Node::observe would report, until the handle is destroyed; what is
  /// collected and not delivered by then never arrives. A change that concerns two observed places
  /// is reported for each.
  Handle observe(const Node& place, std::vector<Change::Type> types = {});
  Handle observe(const DataObject& object, std::vector<Change::Type> types = {});

  /// Calls the callback once with all that happened since the last time, in the order in which it
  /// happened, whatever the object; again with what the callback changed, until nothing is left.
  /// False: nothing had happened. What the callback throws comes out here, and the next call goes
  /// on behind it. Inside the callback it does nothing.
  bool deliver();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace syncline
