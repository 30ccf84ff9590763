// Document: what all Python views of one data object share, including its open transaction.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "object/live_object.hpp"
#include "session.hpp"
#include "spare_value.hpp"
#include "swaps.hpp"
#include "syncline/data_object.hpp"

namespace syncline::python {

class Place;

/// Thread: any, with the GIL and the session's lock.
class Document {
 public:
  /// Returns the one document of `object`.
  static std::shared_ptr<Document> of(const std::shared_ptr<Session>& session, DataObject object);
  Document(const std::shared_ptr<Session>& session, DataObject object);
  ~Document();

  const std::shared_ptr<Session>& session() const { return object_.session(); }
  const DataObject& object() const { return *object_; }
  object::LiveObject& live() const { return *object_->live(); }
  /// Changes when the object is rebuilt or rolled back, which may give its elements other IDs.
  std::uint64_t generation() const { return *generation_; }

  /// Makes the writes of `body` one update. If it throws outside a transaction, none of them stays.
  void batch(FunctionRef<void()> body);
  /// Opens a transaction, or joins the open one. Keep the session's lock until end().
  void begin();
  /// Leaves it. The last to leave commits, unless one has failed. Throws kSchema, and kConflict
  /// "rolled_back" if only another one has failed.
  void end(bool has_failed);
  /// Calls `undo` if the open transaction or batch is rolled back.
  void on_roll_back(std::function<void()> undo);
  bool may_roll_back() const { return depth_ > 0; }

  /// The places of the roots, by name and by whether they are lists.
  std::map<std::pair<std::string, bool>, std::weak_ptr<Place>> roots;
  Swaps swaps;
  SpareValue spare;
  /// With strict lists: the last removal from a list outside a transaction.
  struct Removal {
    /// MoveLog::edit() after it.
    std::uint64_t edit = 0;
    /// Null unless it took one element, and did not follow another removal.
    const std::string* root = nullptr;
    crdt::ID element;
  };
  std::optional<Removal> last_removal;

 private:
  /// Calls `finish`, which ends the outermost transaction, and then undoes or forgets the journal.
  void settle(FunctionRef<void()> finish);

  Guarded<DataObject> object_;
  const std::shared_ptr<std::uint64_t> generation_ = std::make_shared<std::uint64_t>();
  Registration replacements_;
  /// Counts the open transactions and batches.
  int depth_ = 0;
  bool has_failed_ = false;
  Executor::Guard transaction_guard_;
  std::vector<std::function<void()>> journal_;
};

}  // namespace syncline::python
