// Deletes an object that has no room: it is damaged, does not fit into memory, or is being
// restored. The same gate decides as for Room::remove(). A `create` replaces a damaged object.
#include <utility>

#include "base/log.hpp"
#include "bus/app_version.hpp"
#include "room/creation.hpp"
#include "room/gate.hpp"
#include "stored/read_head.hpp"
#include "stored/tombstone.hpp"
#include "table/families.hpp"
#include "table/tasks/task.hpp"

namespace syncline::table {
namespace {

class Deletion final : public RequestTask {
 public:
  Deletion(const TaskContext& context, const bus::Message& message, Unloadable object,
           Families& families)
      : RequestTask(context, message), object_(std::move(object)), families_(families) {}

 private:
  Step start() override {
    auto next = then(Next<std::optional<stored::Head>>([this](std::optional<stored::Head> head) {
      // Without a readable head, the object counts as unowned.
      head_ = head ? *std::move(head)
                   : room::new_head({.rules = access::Rules::closed()}, url(), 0, ports());
      return inherit();
    }));
    auto on_head = [next](Result<std::optional<stored::Head>> head) mutable {
      if (!head.ok() && head.error().code() == Code::kMalformed)
        head = std::optional<stored::Head>();
      next(std::move(head));
    };
    stored::read_head(ports().storage, url(), std::move(on_head));
    return {};
  }

  Step inherit() {
    if (!head_.parent || head_.deleted_ms) return decide();
    auto next = then(Next<>([this] { return decide(); }));
    families_.look_up(*head_.parent,
                      scope_.bind([this, next](const Result<Families::Rights>& rights) mutable {
                        if (!rights.ok() && rights.error().code() != Code::kInternal)
                          return next(Step(rights.error()));
                        // It counts as unowned too if its parent's head is unreadable.
                        if (!rights.ok()) head_.owner.clear();
                        if (rights.ok() && *rights) head_.inherit(*rights);
                        next(Step());
                      }));
    return {};
  }

  Step decide() {
    if (!locks().is_current(url())) return start_over();
    if (!head_.restoring.empty()) {
      if (!deletes() || !authorize_operator(ports(), message()).ok())
        return refuse(being_restored(url()));
      stored::Head tombstone = head_;
      tombstone.restoring.clear();
      return store(std::move(tombstone));
    }
    // A crash has left the content of a deleted object.
    if (head_.deleted_ms) return store(head_);

    const room::Outputs none;
    const room::RoomGate gate(head_, none, ports().clock, ports().counters, ports().policy);
    if (const Result<void> valid = check_replacement(gate); !valid.ok())
      return refuse(valid.error());
    bus::Message deletion = message();
    deletion.body = bus::Delete{};
    if (const Result<void> allowed = gate.judge(deletion); !allowed.ok())
      return deletes() ? refuse(allowed.error(), gate.rule(deletion)) : refuse(object_.error);
    return bury();
  }

  Result<void> check_replacement(const room::RoomGate& gate) const {
    if (deletes()) return {};
    const auto& create = std::get<bus::Create>(message().body);
    // A retry of an earlier request does not ask for a replacement.
    if (!create.nonce.empty() && (create.nonce == head_.nonce || head_.buries(create.nonce)))
      return object_.error;
    SYNCLINE_TRY_ASSIGN(creation,
                        room::judge_creation(create, message().identity, message().token.get(),
                                             gate.circumstances()));
    return bus::check_app_version(message().app_version, creation.head.min_app_version, url());
  }

  Step bury() {
    const auto find_writers = [stored = object_.stored, head = head_,
                               memory = ports().memory](Random& random) -> Result<stored::Writers> {
      return stored ? stored::writers_of(*stored, head, random, memory) : stored::Writers();
    };
    return compute<stored::Writers>(find_writers, [this](const stored::Writers& writers) {
      log::warning("room", url() + " cannot be loaded, and is deleted at the request of " +
                               message().identity);
      return store(stored::tombstone_of(head_, writers, deleter()));
    });
  }

  Step store(stored::Head tombstone) {
    if (!locks().is_current(url())) return start_over();
    tombstone.base_seq = 0;
    return append({reset_record(stored::stripped(tombstone))}, [this, tombstone] {
      replace_notices(head_, tombstone);
      stored::erase_attachments(ports().storage, tombstone);
      stored::erase_restored(ports().storage, head_);
      ports().storage.scrub(storage::Scrub::kContent);
      const bool was_gone = head_.deleted_ms && head_.restoring.empty();
      return deletes() && !was_gone ? finish({}) : start_over();
    });
  }

  bool deletes() const { return std::holds_alternative<bus::Delete>(message().body); }
  /// Leaves the request to the next load.
  Step start_over() {
    return end([this] { locks().put_back(message()); });
  }

  const Unloadable object_;
  Families& families_;
  stored::Head head_;
  CallbackScope scope_;
};

}  // namespace

Error being_restored(const std::string& url) {
  return {Code::kUnavailable, "restoring",
          url + " is being restored; if `syncline restore` was interrupted, repeat it"};
}

std::shared_ptr<Task> deletion(const TaskContext& context, const bus::Message& message,
                               Unloadable object, Families& families) {
  return std::make_shared<Deletion>(context, message, std::move(object), families);
}

}  // namespace syncline::table
