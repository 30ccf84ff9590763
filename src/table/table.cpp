// Loading, creating and forgetting objects.
#include "table/table.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/log.hpp"
#include "bus/address.hpp"
#include "bus/app_version.hpp"
#include "bus/maintenance.hpp"
#include "bus/tenants.hpp"
#include "crdt/memory_estimate.hpp"
#include "room/drawn_random.hpp"
#include "room/eviction.hpp"
#include "room/gate.hpp"
#include "room/lists/list_entry.hpp"
#include "room/room.hpp"
#include "room/subdocuments.hpp"
#include "room/tuning.hpp"
#include "room/write/tenant_space.hpp"
#include "storage/contents.hpp"
#include "stored/history/archive.hpp"
#include "stored/read_head.hpp"
#include "stored/tombstone.hpp"
#include "stored/tuning.hpp"
#include "table/tasks/task.hpp"
#include "table/tuning.hpp"

namespace syncline::table {
namespace {

/// Whether `message` is one of many that visit each object once.
bool is_survey(const bus::Message& message) {
  return room::asks_for_list_entry(message) ||
         bus::is_maintenance(message.body, bus::maintenance_op::kUsage);
}

/// Thread: any.
Result<room::Creation> validate_create(const bus::Message& message, std::size_t object_bytes,
                                       stored::MemoryBudget* memory,
                                       const access::Circumstances& now) {
  if (memory != nullptr)
    SYNCLINE_TRY(memory->check_update(std::get<bus::Create>(message.body).state.size()));
  SYNCLINE_TRY_ASSIGN(creation, room::judge_creation(std::get<bus::Create>(message.body),
                                                     message.identity, message.token.get(), now));
  SYNCLINE_TRY(
      bus::check_app_version(message.app_version, creation.head.min_app_version, message.to));
  if (creation.initial)
    SYNCLINE_TRY(room::check_initial_size(*creation.initial, message.to,
                                          stored::object_limit(object_bytes, memory)));
  return creation;
}

/// Logs `error`, which may name a path, and returns what the requests get.
Error load_failure(const std::string& url, const Error& error) {
  if (error.reason() == storage::kClusterFault) return error;
  const std::string words = url + " cannot be loaded: ";
  log::error("room", words + error.message());
  return storage::storage_error(words + "see the hub's log");
}

}  // namespace

RoomTable::RoomTable(room::Ports ports)
    : ports_(std::move(ports)), families_(ports_, [this](const std::string& url) {
        const auto found = rooms_.find(url);
        return found == rooms_.end() ? nullptr : found->second.room;
      }) {
  ports_.bus.set_resolver([this](bus::Message message) { resolve(std::move(message)); });
  attached_ = ports_.bus.attach(table_address(ports_.bus.shard()), gate_,
                                [this](const bus::Message& message) { receive(message); });
}

RoomTable::~RoomTable() { ports_.bus.set_resolver({}); }

const room::Room* RoomTable::find(const std::string& url) const {
  const auto found = rooms_.find(url);
  return found == rooms_.end() ? nullptr : found->second.room.get();
}

void RoomTable::with_room(const std::string& url, std::function<void(room::Room&)> task) {
  if (const auto found = rooms_.find(url); found != rooms_.end()) {
    room::Room& room = *found->second.room;
    room.when_free([&room, task = std::move(task)] { task(room); });
  } else if (const auto loading = loading_.find(url); loading != loading_.end()) {
    loading->second.tasks.push_back(std::move(task));
  }
}

void RoomTable::renew_rights(bool has_new_policy) {
  std::vector<std::shared_ptr<room::Room>> rooms;
  for (const auto& [url, loaded] : rooms_) rooms.push_back(loaded.room);
  for (const std::shared_ptr<room::Room>& room : rooms) room->policy_changed();
  if (has_new_policy) list_topics().notify_all();
}

void RoomTable::abandon(const std::string& url, const Error& error) {
  if (const auto loading = loading_.find(url); loading != loading_.end())
    loading->second.outdated = true;
  if (const auto found = rooms_.find(url); found != rooms_.end())
    std::shared_ptr(found->second.room)->abandon(error);
}

std::vector<std::string> RoomTable::movable() const {
  std::vector<std::string> urls;
  if (closing_) return urls;
  for (const auto& [url, loaded] : rooms_) {
    const room::Room& room = *loaded.room;
    // The task would claim the object's attachments from their new owner.
    if (maintenance_.has_task(url)) continue;
    // The tables that watch a parent would not hear of its rights any more.
    if (room.unloadable() && room.between_requests() && !families_.is_watched(room.head().origin()))
      urls.push_back(url);
  }
  return urls;
}

void RoomTable::give_away(const std::string& url, std::function<void()> done) {
  const std::shared_ptr<room::Room> room = rooms_.at(url).room;
  room->close("moved", [this, url, done = std::move(done)] {
    detach(url);
    done();
  });
}

// ---- changing an unloaded object ---------------------------------------------------------------

void RoomTable::lock(const std::string& url, const std::function<void(Result<void>)>& done) {
  if (closing_) return done(room::shutting_down());
  if (const room::Room* const room = find(url); room != nullptr && !room->unloadable())
    return done(
        Error(Code::kMalformed, "unsupported",
              "the object at " + url + " is not durable, so it cannot be rewritten: delete it"));
  // A load or a task drops what waits for it when it ends, with or without a room.
  if (loading_.contains(url))
    return with_room(
        url, [again = when_dropped([this, url, done] { lock(url, done); })](room::Room&) {});
  Loading& loading = loading_[url];
  const auto found = rooms_.find(url);
  if (found == rooms_.end()) return done({});
  loading.closing = found->second.room;
  detach(url);
  // For this reason, all clients subscribe again at once.
  loading.closing->close("moved", [this, &loading, done] {
    ports_.executor.post(scope_.bind([&loading, done] {
      loading.closing.reset();
      done({});
    }));
  });
}

void RoomTable::start_task(const std::string& url, std::shared_ptr<Task> task) {
  (loading_[url].holder = std::move(task))->run_locked();
}

void RoomTable::unlock(const std::string& url) {
  Loading& loading = loading_.at(url);
  // The task is the caller, so it must outlive this turn.
  if (loading.holder) ports_.executor.post([ended = std::move(loading.holder)] {});
  // After a rejected deletion, another load would only fail again.
  if (const auto object = std::exchange(loading.unloadable, nullptr))
    return reject_or_delete(url, *object);
  loading.waiting.empty() && loading.named.empty() ? void(loading_.erase(url)) : start_load(url);
}

void RoomTable::put_back(bus::Message request) {
  Loading& loading = loading_.at(request.to);
  loading.unloadable.reset();
  loading.waiting.push_front(std::move(request));
}

void RoomTable::announce(const std::string& url) {
  loading_.at(url).unloadable.reset();
  list_topics().notify(url);
  families_.publish_stored(url);
  if (const auto tenant = ports_.tenant_of(url)) tenant->note_freed();
}

void RoomTable::edit_outbox(const std::string& url, const stored::OutboxEdit& edit,
                            const Edited& done) {
  Executor& executor = ports_.executor;
  if (closing_) return executor.post([done] { done(room::shutting_down()); });
  if (!is_open(url)) return start_task(url, outbox_edit({ports_, *this, url}, edit, done));
  // A load that fails or a room that ends drops the edit. The call then starts over.
  const auto again = when_dropped([this, url, edit, done] { edit_outbox(url, edit, done); });
  with_room(url, [&executor, again, edit, done](room::Room& room) {
    room.edit_outbox(edit, [&executor, again, done] {
      again->release();
      executor.post([done] { done({}); });
    });
  });
}

std::shared_ptr<Handle> RoomTable::when_dropped(std::function<void()> retry) {
  return std::make_shared<Handle>(
      [&executor = ports_.executor, bound = scope_.bind(std::move(retry))] {
        executor.post(bound);
      });
}

// ---- the directory and the other tables --------------------------------------------------------

Result<void> RoomTable::TableGate::pass(const bus::Message& message) const {
  if (std::holds_alternative<bus::Internal>(message.body)) return {};
  return Error(Code::kDenied, "a room table takes internal messages only");
}

void RoomTable::receive(const bus::Message& message) {
  if (const auto* named = internal_in<SubdocumentsNamed>(message)) {
    for (const std::string& url : named->urls) give_rights(url, named->naming);
  } else if (const auto* read = internal_in<ReadUnloaded>(message); read && read->batch) {
    unloaded_.read(read->batch);
  } else if (!lists_.receive(message, closing_)) {
    families_.receive(message);
  }
}

bool RoomTable::let_query_read(const std::string& url, bool takes_loaded) {
  if (loading_.contains(url)) return false;
  const auto found = rooms_.find(url);
  return found == rooms_.end() || (takes_loaded && found->second.room->let_query_read_storage());
}

void RoomTable::on_notice(const std::string& identity, const room::Notice& notice) {
  send_internal(ports_.bus, bus::Address(bus::kRooms), NoticeAdded{identity, notice});
}

void RoomTable::on_notice_over(const std::string& identity, const room::Notice& notice) {
  send_internal(ports_.bus, bus::Address(bus::kRooms), NoticeRemoved{identity, notice});
}

// ---- loading -----------------------------------------------------------------------------------

void RoomTable::resolve(bus::Message message) {
  if (closing_) return refuse(message, room::shutting_down());
  const std::string url = message.to;
  if (const Result<std::string> canonical = bus::object_url(url); !canonical.ok())
    return refuse(message, canonical.error());
  else if (*canonical != url)
    return refuse(
        message,
        Error(Code::kMalformed, "the URL " + url + " is not in canonical form; use " + *canonical));
  if (const Result<void> sees = room::seen(message); !sees.ok())
    return refuse(message, sees.error(), room::rule_of_unseen(message));
  if (bus::is_for_operators(message.body)) return maintenance_.receive(message);
  const bool first = !loading_.contains(url);
  Waiting& waiting = loading_[url].waiting;
  if (waiting.size() >= room::kWaitingMessages)
    return refuse(message, Error(Code::kUnavailable, "busy",
                                 "more than " + std::to_string(room::kWaitingMessages) +
                                     " requests are waiting for " + url + " to load; try again"));
  const bus::Subscribe* subscribe = std::get_if<bus::Subscribe>(&message.body);
  if (subscribe != nullptr && subscribe->request != 0 && !message.plain)
    ports_.bus.send(
        {.from = url, .to = message.from, .body = bus::Provisional{.request = subscribe->request}});
  const auto* const create = std::get_if<bus::Create>(&message.body);
  const std::uint64_t bytes = create != nullptr ? stored::kUpdateCopies * create->state.size() : 0;
  waiting.push_back(std::move(message));
  if (first) start_load(url, bytes);
}

void RoomTable::start_load(const std::string& url, std::uint64_t bytes) {
  room::after_eviction(ports_, url, bytes, loading_.at(url).job, [this, url] {
    loading_.at(url).outdated = false;
    ports_.storage.load(url,
                        scope_.bind([this, url](Result<std::optional<storage::Stored>> stored) {
                          loaded(url, std::move(stored));
                        }));
  });
}

void RoomTable::loaded(const std::string& url, Result<std::optional<storage::Stored>> stored) {
  if (closing_) refuse_waiting(url, room::shutting_down());
  if (!stored.ok() && stored.error().reason() == storage::kDamaged)
    return load_damaged(url, stored.error());
  if (!stored.ok() && stored::is_no_memory(stored.error()))
    return load_without_memory(url, stored.error(), nullptr);
  if (!stored.ok()) return give_up_load(url, load_failure(url, stored.error()));
  Loading& loading = loading_.at(url);
  if (!stored->has_value()) {
    if (!loading.named.empty()) return create_subdocument(url);
    if (validate_large_create(url, *stored)) return;
    return answer_missing(url, std::move(loading_.extract(url).mapped()), 0, nullptr);
  }
  const Result<stored::Head> head = stored::read_head(url, (*stored)->head);
  // It was only named, and is somebody's already.
  if (loading.waiting.empty() && !(head.ok() && head->is_public()))
    return void(loading_.erase(url));
  if (!head.ok()) return decoded(url, head.error());
  if (!head->deleted_ms) return decode(url, std::move(**stored));
  if (!head->restoring.empty()) return reject_or_delete(url, {being_restored(url)});
  if (validate_large_create(url, *stored)) return;
  const std::uint64_t seq = stored::last_seq(**stored);
  // A crash has interrupted the deletion.
  if (ports_.replicator == nullptr && (!(*stored)->snapshot.empty() || (*stored)->upto < seq))
    stored::erase_content(ports_.storage, url, seq);
  answer_missing(url, std::move(loading_.extract(url).mapped()), seq, &*head);
}

bool RoomTable::validate_large_create(const std::string& url,
                                      std::optional<storage::Stored>& stored) {
  Loading& loading = loading_.at(url);
  const auto large = std::ranges::find_if(loading.waiting, [this](const bus::Message& message) {
    const auto* const request = std::get_if<bus::Create>(&message.body);
    return request != nullptr && request->state.size() >= ports_.offload_bytes;
  });
  if (loading.creation || large == loading.waiting.end()) return false;
  loading.validated = &*large;
  loading.job = run_job(
      ports_.workers, ports_.executor,
      // The policy is copied, since a reload may replace it while the worker runs.
      [&loading, limit = ports_.object_bytes, memory = ports_.memory,
       now_ms = ports_.clock.wall_ms(),
       policy = ports_.policy != nullptr ? *ports_.policy : access::Policy()] {
        loading.creation.emplace(
            validate_create(*loading.validated, limit, memory, {.now_ms = now_ms, .hub = &policy}));
      },
      [this, url, tombstone = std::move(stored)] { loaded(url, tombstone); });
  return true;
}

void RoomTable::decode(const std::string& url, storage::Stored stored) {
  const std::size_t bytes = stored::size_of(stored);
  const auto source = std::make_shared<storage::Stored>(std::move(stored));
  const auto finish = [this, url, source](Result<stored::ObjectState> state) {
    if (!state.ok() && stored::is_no_memory(state.error()))
      return load_without_memory(url, state.error(), source);
    *source = {};
    decoded(url, std::move(state));
  };
  const std::shared_ptr<stored::Tenant> tenant = ports_.tenant_of(url);
  if (bytes < ports_.offload_bytes)
    return finish(stored::load_state(*source, ports_.random, ports_.memory, tenant));
  const auto state = std::make_shared<std::optional<Result<stored::ObjectState>>>();
  loading_.at(url).job = run_job(
      ports_.workers, ports_.executor,
      [state, source, tenant, memory = ports_.memory,
       random = room::DrawnRandom(ports_.random.next())]() mutable {
        state->emplace(stored::load_state(*source, random, memory, tenant));
      },
      [finish, state] { finish(std::move(**state)); });
}

void RoomTable::decoded(const std::string& url, Result<stored::ObjectState> state) {
  if (closing_) refuse_waiting(url, room::shutting_down());
  if (!state.ok() && state.error().code() == Code::kUnavailable)
    return give_up_load(url, load_failure(url, state.error()));
  if (!state.ok()) return load_damaged(url, state.error());
  if (!state->head.parent) return finish_load(url, *std::move(state));
  load_subdocument(url, *std::move(state));
}

void RoomTable::load_damaged(const std::string& url, const Error& damage) {
  ++ports_.counters.damaged_loads;
  log::error("room", url + " cannot be loaded: " + damage.message());
  // Its writers are not buried, since their copies may be the only whole ones.
  reject_or_delete(
      url, {storage::storage_error(url + " is damaged in the hub's storage (see the hub's log); "
                                         "delete or replace it, or restore a backup")});
}

void RoomTable::load_without_memory(const std::string& url, const Error& error,
                                    std::shared_ptr<storage::Stored> stored) {
  if (ports_.memory != nullptr &&
      !ports_.memory->evict_for(ports_.memory->limit(), ports_.tenant_of(url).get()).expired() &&
      !std::exchange(loading_.at(url).has_evicted, true))
    return start_load(url, ports_.memory->limit());
  if (const Duration now = ports_.clock.now(); now >= tell_failure_at_) {
    tell_failure_at_ = now + kFailureTold;
    log::warning("room", url + " cannot be loaded: " + error.message());
  }
  reject_or_delete(url, {error, std::move(stored)});
}

void RoomTable::reject_or_delete(const std::string& url, Unloadable object) {
  const bool is_damaged = object.error.code() == Code::kInternal;
  for (Waiting& waiting = loading_.at(url).waiting; !waiting.empty();) {
    const bus::Message message = std::move(waiting.front());
    waiting.pop_front();
    const bool deletes = std::holds_alternative<bus::Delete>(message.body) ||
                         (is_damaged && std::holds_alternative<bus::Create>(message.body));
    // A precondition would need the document.
    if (deletes && !message.precondition) {
      loading_.at(url).unloadable = std::make_shared<const Unloadable>(object);
      return start_task(url, deletion({ports_, *this, url}, message, std::move(object), families_));
    }
    refuse(message, object.error);
  }
  loading_.erase(url);
}

void RoomTable::refuse_waiting(const std::string& url, const Error& error) {
  for (const bus::Message& message : std::exchange(loading_.at(url).waiting, {}))
    refuse(message, error);
}

void RoomTable::give_up_load(const std::string& url, const Error& error) {
  refuse_waiting(url, error);
  loading_.erase(url);
}

void RoomTable::finish_load(const std::string& url, stored::ObjectState state) {
  if (loading_.at(url).outdated) return start_load(url);
  Loading loading = std::move(loading_.extract(url).mapped());
  const std::shared_ptr<room::Room> room = attach(std::move(state));
  rooms_.at(url).is_only_listed = loading.named.empty() && !loading.waiting.empty() &&
                                  std::ranges::all_of(loading.waiting, is_survey);
  if (ports_.recorder != nullptr) ports_.recorder->adopt(url, room->head().outbox);
  for (const auto& named : loading.named) families_.adopt(*room, *named);
  on_idle(*room);  // The gate may let none of them in, and then the room takes no turn.
  for (auto& task : loading.tasks) with_room(room->url(), std::move(task));
  for (bus::Message& message : loading.waiting) ports_.bus.send(std::move(message));
}

/// There is no such object (any more): it can be created, or, by plain Yjs clients, opened.
void RoomTable::answer_missing(const std::string& url, Loading loading, std::uint64_t base_seq,
                               const stored::Head* tombstone) {
  const bool gone = tombstone != nullptr;
  // A crash may have interrupted the deletion. FileSweep finishes that of the files.
  if (gone) stored::HistoryArchive::erase(ports_.storage, *tombstone);
  Waiting& waiting = loading.waiting;
  const auto validate = [&](const bus::Message& message) {
    return &message == loading.validated
               ? std::move(*loading.creation)
               : validate_create(message, ports_.object_bytes, ports_.memory,
                                 {.now_ms = ports_.clock.wall_ms(), .hub = ports_.policy});
  };
  while (!waiting.empty()) {
    const bus::Message& message = waiting.front();
    const bus::Subscribe* subscribe = std::get_if<bus::Subscribe>(&message.body);
    if (const auto* request = std::get_if<bus::Create>(&message.body)) {
      // Who repeats the request that made a deleted object, because the answer was lost, does not
      // mean to revive it.
      const bool repeated = gone && tombstone->buries(request->nonce);
      if (repeated) refuse(message, Error(Code::kGone, url + " was deleted"));
      const bool created = !repeated && create(message, validate(message), base_seq, tombstone);
      waiting.pop_front();
      if (created) break;
    } else if (subscribe != nullptr && subscribe->create_open && !gone) {
      stored::Head head;
      head.rules = access::Rules::open();
      stored::ObjectState state = stored::make_state(
          room::new_head(std::move(head), url, 0, ports_), ports_.random, ports_.memory);
      state.placeholder = true;
      on_idle(*attach(std::move(state)));  // The gate may reject the subscription.
      break;
    } else {
      refuse(message, gone ? Error(Code::kGone, url + " was deleted") : room::missing(url));
      waiting.pop_front();
    }
  }
  for (bus::Message& message : waiting) ports_.bus.send(std::move(message));
}

bool RoomTable::create(const bus::Message& message, Result<room::Creation> creation,
                       std::uint64_t base_seq, const stored::Head* tombstone) {
  if (!creation.ok()) {
    refuse(message, creation.error());
    return false;
  }
  const std::shared_ptr<stored::Tenant> tenant = ports_.tenant_of(message.to);
  std::vector<std::string> urls;
  if (tenant && creation->initial)
    urls = room::rooms_of_subdocuments(*creation->initial, message.to, message.token.get());
  if (creation->head.durable) urls.push_back(message.to);
  if (const Result<void> fit = room::check_new_objects(ports_, urls); !fit.ok()) {
    const Error& full = fit.error();
    // Only a syncer sends a nonce, and it repeats a creation that it has stored.
    refuse(message, std::get<bus::Create>(message.body).nonce.empty() ? full : bus::as_delay(full));
    return false;
  }
  stored::Head head = room::new_head(std::move(creation->head), message.to, base_seq, ports_);
  if (const std::int64_t time_ms = std::get<bus::Create>(message.body).created_ms)
    head.created_ms = time_ms;
  if (tombstone != nullptr) head.succeed(*tombstone);
  stored::ObjectState state = stored::make_state(std::move(head), ports_.random, ports_.memory);
  state.set_tenant(tenant);
  if (!state.memory->grow(
          *state.doc,
          stored::kRoomBytes + (creation->initial ? crdt::bytes_added(*creation->initial) : 0))) {
    refuse(message, state.memory->refuse());
    return false;
  }
  const Result<void> guarded = state.guard_schema();
  SYNCLINE_CHECK(guarded.ok(), "a schema that was judged cannot be compiled");
  const std::shared_ptr<room::Room> room = attach(std::move(state));
  room->create(message, std::move(creation->initial));
  return true;
}

std::shared_ptr<room::Room> RoomTable::attach(stored::ObjectState state) {
  room::RoomEvents& events = *this;
  const auto room = std::make_shared<room::Room>(ports_, events, std::move(state));
  Loaded& loaded = rooms_[room->url()];
  loaded.room = room;
  if (!room->head().durable) lists_.add_volatile(room->head());
  loaded.attached =
      ports_.bus.attach(room->url(), room->gate(),
                        [this, &loaded, weak = std::weak_ptr(room)](bus::Message&& message) {
                          if (bus::is_for_operators(message.body))
                            return maintenance_.receive(message);
                          loaded.counted_idle.reset();
                          if (!is_survey(message)) loaded.is_only_listed = false;
                          if (const auto alive = weak.lock()) alive->receive(std::move(message));
                        });
  families_.join(*room);
  // They may have heard of rights that could not be stored.
  on_rights(*room);
  return room;
}

void RoomTable::detach(const std::string& url) {
  lists_.remove_volatile(url);
  const auto room = rooms_.extract(url);
  if (!room.empty()) families_.leave(url);
  memory_.check_soon();
}

// ---- subdocuments ------------------------------------------------------------------------------

void RoomTable::give_rights(const std::string& url, const std::shared_ptr<const Naming>& named) {
  if (const auto loaded = rooms_.find(url); loaded != rooms_.end())
    return families_.adopt(*std::shared_ptr(loaded->second.room), *named);
  const bool first = !loading_.contains(url);
  loading_[url].named.push_back(named);
  if (first) start_load(url);
}

void RoomTable::create_subdocument(const std::string& url) {
  const Naming named = *std::exchange(loading_.at(url).named, {}).front();
  // Its namer may be creating it at the same time, with rights of its own.
  Waiting& waiting = loading_.at(url).waiting;
  const auto others = std::ranges::stable_partition(waiting, [&](const bus::Message& message) {
    return message.identity == named.by.identity &&
           std::holds_alternative<bus::Create>(message.body);
  });
  Loading creates;
  creates.waiting.assign(std::make_move_iterator(waiting.begin()),
                         std::make_move_iterator(others.begin()));
  waiting.erase(waiting.begin(), others.begin());
  answer_missing(url, std::move(creates), 0, nullptr);
  if (rooms_.contains(url)) {
    const Loading rest = std::move(loading_.extract(url).mapped());
    for (const bus::Message& message : rest.waiting) ports_.bus.send(message);
    return;
  }
  const auto on_stored = [this, url](const Result<void>& stored) {
    if (!stored.ok()) refuse_waiting(url, load_failure(url, stored.error()));
  };
  start_task(url, subdocument_creation({ports_, *this, url}, named, on_stored));
}

void RoomTable::load_subdocument(const std::string& url, stored::ObjectState state) {
  const stored::Origin parent = *state.head.parent;
  families_.look_up(parent,
                    [this, url, held = std::make_shared<stored::ObjectState>(std::move(state))](
                        const Result<Families::Rights>& rights) {
                      if (!rights.ok()) return give_up_load(url, rights.error());
                      if (closing_) return give_up_load(url, room::shutting_down());
                      if (*rights) {
                        held->owner_changed = (*rights)->owner != held->head.owner;
                        held->head.inherit(*rights);
                      }
                      finish_load(url, std::move(*held));
                    });
}

// ---- forgetting --------------------------------------------------------------------------------

void RoomTable::on_idle(room::Room& room) {
  const auto found = rooms_.find(room.url());
  if (found == rooms_.end() || closing_ || !room.unloadable()) return;
  found->second.counted_idle = memory_.count_idle_room();
  memory_.check_soon();
  const Duration delay = found->second.is_only_listed ? Duration() : kIdleBeforeUnload;
  found->second.idle_timer =
      ports_.executor.after(delay, [this, url = room.url()] { look_idle(url); });
}

/// Without a fold, which would take more memory.
void RoomTable::unload_idle(const stored::Tenant* tenant) {
  const std::string prefix = tenant != nullptr ? tenant->url_prefix() : "";
  std::vector<std::string> urls;
  for (auto at = rooms_.lower_bound(prefix); at != rooms_.end() && at->first.starts_with(prefix);
       ++at)
    if ((tenant == nullptr || tenant->has(at->first)) && std::exchange(at->second.counted_idle, {}))
      urls.push_back(at->first);
  for (const std::string& url : urls) forget_if_idle(url);
}

void RoomTable::look_idle(const std::string& url) {
  const auto found = rooms_.find(url);
  if (found == rooms_.end() || !found->second.room->idle()) return;
  // A list would load further rooms while this one waits for its fold.
  if (found->second.is_only_listed) return forget_if_idle(std::string(url));
  // Folded first, so that the next load is short.
  const std::shared_ptr<room::Room> room = found->second.room;
  room->fold(scope_.bind([this, url] { forget_if_idle(url); }));
}

void RoomTable::forget_if_idle(const std::string& url) {
  const auto found = rooms_.find(url);
  if (found != rooms_.end() && found->second.room->idle() && !closing_) detach(url);
}

void RoomTable::on_failed(room::Room& room, const Error& error) {
  // A cluster logs its own faults.
  const Duration now = ports_.clock.now();
  if (now >= tell_failure_at_ && error.reason() != storage::kClusterFault) {
    tell_failure_at_ = now + kFailureTold;
    log::error("room", room.url() +
                           ": a write failed, so its latest changes were not acknowledged: " +
                           error.message());
  }
  detach(room.url());
  // The write may have been stored all the same.
  list_topics().notify(room.url());
}

void RoomTable::on_replaced(room::Room& room) { detach(room.url()); }

void RoomTable::on_deleted(room::Room& room) {
  for (const auto& [identity, notice] : room::notices_of(room.head()))
    on_notice_over(identity, notice);
  detach(room.url());
}

void RoomTable::close(std::function<void()> done) {
  SYNCLINE_CHECK(!closing_, "a table is closed once");
  closing_ = true;
  // Counts the rooms that are not done; the last one to go calls back.
  const auto all = std::make_shared<std::function<void()>>(std::move(done));
  const std::shared_ptr<void> barrier(
      nullptr, [all, &executor = ports_.executor](void*) { executor.post(std::move(*all)); });
  for (auto& [url, loading] : loading_)
    if (loading.holder || !loading.named.empty()) loading.barrier = barrier;
  std::vector<std::shared_ptr<room::Room>> rooms;
  for (const auto& [url, loaded] : rooms_) rooms.push_back(loaded.room);
  // In a cluster, other hubs wait for these objects, and a snapshot would only delay them.
  const bool folds = ports_.bus.gateway() == nullptr;
  for (const std::shared_ptr<room::Room>& room : rooms)
    room->close("shutdown", [barrier, folds, weak = std::weak_ptr(room)] {
      if (const auto alive = weak.lock(); alive && folds) alive->fold([barrier] {});
    });
}

}  // namespace syncline::table
