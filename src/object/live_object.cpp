// Transactions of a data object: who may write, what is sent, what observers hear.
#include "object/live_object.hpp"

#include <algorithm>
#include <exception>
#include <optional>
#include <utility>
#include <vector>

#include "base/callbacks.hpp"
#include "base/check.hpp"
#include "base/log.hpp"
#include "content/strict_lists.hpp"
#include "crdt/inspect.hpp"
#include "crdt/rollback.hpp"
#include "crdt/succession.hpp"
#include "object/difference.hpp"
#include "object/net_changes.hpp"
#include "object/records.hpp"
#include "object/value_size.hpp"

namespace syncline::object {
namespace {

/// Whether a write that fails for this reason undoes its transaction. The schema is checked at the
/// end.
bool is_rejection(const Error& error) {
  return error.code() == Code::kDenied || error.code() == Code::kTooLarge ||
         error.reason() == content::kStrictLists;
}

void add_changed_units(const crdt::Update& update, crdt::IdSet& units) {
  units.add(update.deletes);
  for (const auto& [client, structs] : update.structs)
    for (const crdt::Struct& one : structs) units.add(client, one.id.clock, one.length);
}

crdt::IdSet changed_units(const crdt::Transaction& transaction) {
  crdt::IdSet units = transaction.deletes();
  for (const auto& [client, end] : transaction.after().clocks())
    if (const crdt::Clock start = transaction.before().get(client); start < end)
      units.add(client, start, end - start);
  return units;
}

/// Stands in for the syncer of a copy that has ended.
class EndedEvents final : public LiveObjectEvents {
 public:
  EndedEvents(Error why, std::string owner) : why_(std::move(why)), owner_(std::move(owner)) {}
  Result<void> may_write() override { return why_; }
  void on_local_update(SharedBytes) override {}
  std::size_t unacknowledged() const override { return 0; }
  std::string owner() const override { return owner_; }

 private:
  const Error why_;
  const std::string owner_;
};

}  // namespace

struct LiveObject::Attempt {
  explicit Attempt(crdt::Doc& doc) : rollback(doc) {}
  crdt::Rollback rollback;
  /// What a nested one has thrown.
  std::exception_ptr failure;
  /// Whether any exception rolls it back. Otherwise one does only after a rejected write.
  bool is_strict = true;
  bool has_rejected_write = false;
  std::uint64_t writes = 0;
  content::SplitMoves split_moves;
};

LiveObject::LiveObject(std::string url, std::string identity, std::unique_ptr<crdt::Doc> doc,
                       Executor* executor, LiveObjectEvents* events)
    : lock_(executor != nullptr ? executor->lock() : nullptr),
      urls_{std::move(url)},
      url_(&urls_.back()),
      identity_(std::move(identity)),
      events_(events),
      delivery_(this->url().empty() ? "a local object" : this->url()) {
  log_.has_hub = !this->url().starts_with("peer://");
  adopt(std::move(doc), nullptr);
  doc_->use_hot_keys();
}

LiveObject::~LiveObject() { destroying_ = enter(); }

const std::string* LiveObject::root_name(std::string name) {
  const Executor::Guard guard = enter();
  return name == data_root_ ? &data_root_ : &*other_roots_.insert(std::move(name)).first;
}

void LiveObject::rename(std::string url) {
  const Executor::Guard guard = enter();
  urls_.push_back(std::move(url));
  url_.store(&urls_.back(), std::memory_order_release);
}

std::string LiveObject::writer() const {
  // Client ids are drawn anew with every load, but may stay when the document is replaced.
  const std::string client = std::to_string(doc_->client());
  return replaced_ == 0 ? client : client + "." + std::to_string(replaced_);
}

void LiveObject::set_events(LiveObjectEvents* events) {
  if (retired_) return;
  events_ = events;
  if (events == nullptr) end({Code::kUnavailable, "the syncer of " + url() + " was destroyed"});
  listen();
}

void LiveObject::retire(const Error& why) {
  retired_ = std::make_unique<EndedEvents>(ended_.value_or(why), owner());
  events_ = retired_.get();
  end(why);
  // A callback may hold a handle to this object.
  delivery_.end_all();
}

void LiveObject::abandon() {
  is_abandoned_ = true;
  delivery_.mute();
  end({Code::kUnavailable, "the syncer of " + url() + " was destroyed"});
}

/// Puts a document in place, with the listeners that belong to it. Returns the one before.
std::unique_ptr<crdt::Doc> LiveObject::adopt(std::unique_ptr<crdt::Doc> doc,
                                             const crdt::Succession* succession) {
  crdt::SharedType* const root = doc->root(kDataRoot, crdt::TypeKind::kMap).take_or_throw();
  updates_.reset();
  doc_.swap(doc);
  root_ = root;
  authors_.clear();
  reader_.clear();
  resume_memory_.keys = {};
  orders_.clear();
  listen();
  if (guard_) guard_->watch(*doc_);
  replacements_.each([&](const auto& listener) { listener(succession); });
  return doc;
}

/// Encoding an update costs, so it is asked for only where somebody sends it.
void LiveObject::listen() {
  updates_.reset();
  if (events_ == nullptr && !guard_) return;
  updates_ = doc_->on_update([this](const Bytes& update, crdt::Transaction&) {
    if (phase_ == Phase::kLocal) made_ = share(update);
  });
}

std::vector<Handle> LiveObject::record_events() {
  std::vector<Handle> watching;
  for (const std::string& root : delivery_.roots()) {
    watching.push_back(
        open_root(*doc_, root)
            .observe_deep([this, root](std::span<const crdt::Event> events, crdt::Transaction&) {
              Changes changes = net_changes(events, authors_);
              if (phase_ == Phase::kLocal) sign(changes);
              for (Change& change : changes) {
                if (only_author_ != nullptr && !only_author_->empty()) change.by = *only_author_;
                change.root = root;
                delivery_.open().push_back(std::move(change));
              }
            }));
  }
  return watching;
}

// ---- local changes -----------------------------------------------------------------------------

Result<void> LiveObject::ask_to_write() const {
  if (events_ != nullptr && !is_abandoned_) return events_->may_write();
  if (url().empty()) return {};
  return Error(
      Code::kUnavailable,
      url() +
          " is read-only because its syncer was destroyed or has unsubscribed: subscribe again");
}

void LiveObject::group_writes(FunctionRef<void()> body) {
  const Executor::Guard guard = enter();
  if (attempt_ != nullptr && in_transaction()) {
    const std::uint64_t writes = attempt_->writes;
    try {
      return body();
    } catch (const Error& error) {
      // Its earlier writes cannot be undone alone, so the outer transaction fails too.
      if (is_rejection(error) && attempt_->has_rejected_write && attempt_->writes != writes)
        attempt_->failure = std::current_exception();
      throw;
    }
  }
  if (in_transaction() || (events_ == nullptr && !url().empty())) return body();
  if (events_ != nullptr) return attempt(body, false);
  change([&] {
    moves_.span_writes({doc_->client(), crdt::clock_of(*doc_, doc_->client())});
    doc_->transact([&](crdt::Transaction&) { body(); });
  });
}

void LiveObject::transact(FunctionRef<void()> body) {
  const Executor::Guard guard = enter();
  if (events_ == nullptr && !url().empty()) return body();
  if (in_transaction()) {
    if (attempt_ == nullptr || !attempt_->is_strict)
      throw Error(Code::kConflict, "inside", "transact() cannot be called inside another write");
    try {
      return body();
    } catch (...) {
      attempt_->failure = std::current_exception();
      throw;
    }
  }
  attempt(body, true);
}

void LiveObject::attempt(FunctionRef<void()> body, bool is_strict) {
  // The program's code may drop the last handle.
  const auto self = shared_from_this();
  begin_attempt();
  attempt_->is_strict = is_strict;
  std::exception_ptr failure;
  try {
    body();
  } catch (...) {
    failure = std::current_exception();
  }
  end_attempt(std::move(failure));
}

void LiveObject::begin_attempt() {
  begin_change();
  moves_.span_writes({doc_->client(), crdt::clock_of(*doc_, doc_->client())});
  attempt_ = std::make_unique<Attempt>(*doc_);
  if (log_.has_strict_lists) log_.split_moves = &attempt_->split_moves;
}

void LiveObject::end_attempt(std::exception_ptr failure) {
  if (!failure) failure = attempt_->failure;
  log_.split_moves = nullptr;
  if (log_.has_strict_lists) {
    const Result<void> ordered = attempt_->split_moves.check(*doc_, moves_.finish(*doc_));
    if (!ordered.ok()) attempt_->has_rejected_write = true;
    if (!ordered.ok() && !failure) failure = std::make_exception_ptr(ordered.error());
  }
  if (failure && (attempt_->is_strict || attempt_->has_rejected_write)) {
    restored_ = attempt_->rollback.earlier_copy();
    is_rolling_back_ = restored_ != nullptr;
  }
  try {
    attempt_->rollback.close();
  } catch (...) {
    if (!failure) failure = std::current_exception();
  }
  attempt_.reset();
  end_change(std::move(failure));
}

void LiveObject::roll_back(std::unique_ptr<crdt::Doc> before) {
  made_ = nullptr;
  delivery_.discard();
  copies_.roll_back();
  anchors_.roll_back(*before);
  const crdt::Succession succession{*doc_, *before};
  const std::unique_ptr<crdt::Doc> discarded = adopt(std::move(before), &succession);
  doc_->continue_hot_keys(*discarded, crdt::DroppedWrites::kUnsent);
  delivery_.relocate_all();
  is_rolling_back_ = false;
}

void LiveObject::deliver() {
  delivery_.deliver();
  if (!is_abandoned_) settlings_.each([](const auto& listener) { call_contained(listener); });
}

/// Runs what makes one transaction of the document, or none; then all that follows from it.
template <typename Body>
void LiveObject::change(const Body& body, bool runs_program) {
  // The program's code may drop the last handle.
  const bool calls_back =
      runs_program || events_ != nullptr || delivery_.has_observers() || !settlings_.empty();
  const auto self = calls_back ? shared_from_this() : nullptr;
  begin_change();
  std::exception_ptr thrown;
  try {
    body();
  } catch (...) {
    thrown = std::current_exception();
  }
  end_change(std::move(thrown));
}

void LiveObject::begin_change() {
  SYNCLINE_CHECK(phase_ == Phase::kIdle, "a local change while a remote one is applied");
  phase_ = Phase::kLocal;
  allowed_ = false;
  log_.tentative.lists_all_moves = true;
  log_.has_strict_lists = events_ != nullptr && events_->has_strict_lists();
}

void LiveObject::follow_moves() {
  std::vector<crdt::Move> units;
  for (const content::MoveLog::Entry& entry : moves_.take_new()) {
    if (anchors_.empty() || !entry.is_followed) continue;
    units.push_back(entry.move);
    units.insert(units.end(), entry.parts.begin(), entry.parts.end());
  }
  if (units.empty()) return;
  anchors_.follow_moves(*doc_, units);
  delivery_.relocate_all();
}

void LiveObject::end_change(std::exception_ptr thrown) {
  phase_ = Phase::kIdle;
  if (restored_) {
    roll_back(std::move(restored_));
  } else if (guard_) {
    if (const std::optional<Error> violation = undo_violation(); violation && !thrown)
      thrown = std::make_exception_ptr(*violation);
  }
  copies_.commit();
  anchors_.commit();
  if (!delivery_.open().empty()) delivery_.close();
  crdt::Tentative& marks = log_.tentative;
  if (SharedBytes made = std::exchange(made_, nullptr); made != nullptr && events_ != nullptr) {
    const auto moves = moves_.finish(*doc_);
    if (!moves.empty() && log_.has_hub) marks.moves = content::moves_of(moves);
    if (!log_.has_hub && (!moves.empty() || log_.has_replaced_element) &&
        !std::exchange(has_warned_of_doubling_, true))
      log::warning("object", content::doubling_warning(url()));
    // A copy that yielded to a rival would take the moved record along.
    for (const crdt::Move& move : marks.moves) marks.units.remove(move.to.client, move.to.clock, 1);
    events_->on_local_update(std::move(made));
  }
  if (!marks.empty() || !marks.totals.empty() || marks.stays_alone()) marks = {};
  log_.new_collections.clear();
  log_.shared_records.clear();
  log_.has_replaced_element = false;
  moves_.clear();
  deliver();
  if (thrown) std::rethrow_exception(thrown);
}

void LiveObject::write(std::string_view root, crdt::TypeKind fallback,
                       FunctionRef<Result<void>(content::Tree&)> edit, const Path* at) {
  const Executor::Guard guard = enter();
  if (events_ == nullptr ? !url().empty() : is_abandoned_) ask_to_write().or_throw();
  // In a transaction, a later write may make the object valid again.
  const bool checks_first = guard_ && !in_transaction() && root == kDataRoot;
  const auto make = [&] {
    if (!allowed_ && events_ != nullptr) {
      ask_to_write().or_throw();
      since_ = {doc_->client(), crdt::clock_of(*doc_, doc_->client())};
    }
    allowed_ = true;
    if (!orders_.empty()) at != nullptr ? orders_.note_write(root, *at) : orders_.clear();
    content::Tree::Gate gate;
    if (events_ != nullptr && events_->judges_places())
      gate = [this](const content::TreeTouch& touch) { return events_->may_edit(touch, since_); };
    // Records cost a copy of what was and what is: nobody makes them for nobody.
    Changes* const records = delivery_.wanted(root) ? &delivery_.open() : nullptr;
    const std::size_t before = records != nullptr ? records->size() : 0;
    content::Tree tree(root_named(root, fallback), records, std::move(gate),
                       events_ != nullptr
                           ? content::Writer(&log_, events_->typed_forms(), &moves_)
                           : content::Writer(nullptr, content::TypedForms::kKinds, &moves_));
    // Taking an invalid insertion back would reload the document.
    if (checks_first)
      tree.check_insertions([this](const Path& path, const Value& value) -> Result<void> {
        const auto violation = guard_->violation_by_inserting(path, value);
        return violation ? violation->error(url()) : Result<void>();
      });
    if (log_.split_moves != nullptr) log_.split_moves->begin_write();
    const Result<void> done = edit(tree);
    if (moves_.has_new()) follow_moves();
    if (records != nullptr) sign(std::span(*records).subspan(before));
    if (records != nullptr && root != kDataRoot)
      for (Change& change : std::span(*records).subspan(before)) change.root = root;
    if (!done.ok() && attempt_ != nullptr && is_rejection(done.error()))
      attempt_->has_rejected_write = true;
    done.or_throw();
    if (attempt_ != nullptr) ++attempt_->writes;
  };
  if (in_transaction()) return make();
  change(make, false);  // An edit by itself is a transaction.
}

Result<void> LiveObject::assign(content::Tree& tree, const detail::Target& target, const Path& path,
                                const Value& value, content::AssignOptions options,
                                const void* holder) {
  const bool has_parts = value.is_array() || value.is_object();
  const content::EqualParts equal(has_parts ? tree.find(path).type() : nullptr, value,
                                  options.grain);
  options.equal = &equal;
  if (events_ != nullptr)
    SYNCLINE_TRY(check_value_size(tree, path, value, events_->value_bytes_max(), equal));
  log_.has_path_rules = events_ != nullptr && events_->may_deny_edits();
  if (!options.sources.empty() && holder == nullptr) {
    const crdt::Clock since = crdt::clock_of(*doc_, doc_->client());
    SYNCLINE_TRY(tree.set(path, value, options));
    content::Writer(&log_).mark_initial_content(*doc_, since);
    return {};
  }
  // No change arrives while an observer runs, so what it reads is current.
  if (holder == nullptr || delivery_.is_delivering()) return tree.set(path, value, options);
  return copies_.assign(tree, target, path, value, options, holder);
}

std::optional<Value> LiveObject::copy(const detail::Target& target, const Path& path,
                                      const void* holder) {
  const content::PathReader::Sighting found = look(*target.root, path);
  if (!found) return std::nullopt;
  if (events_ != nullptr && found.type != nullptr && !delivery_.is_delivering())
    copies_.note_copy(target, holder);
  return take(found);
}

void LiveObject::write_directly(FunctionRef<void()> body) {
  const Executor::Guard guard = enter();
  if (in_transaction())
    throw Error(Code::kConflict, "inside", "undo and redo cannot be part of a transaction");
  ask_to_write().or_throw();
  change([&] {
    const std::vector<Handle> watching = record_events();
    Handle noting;
    if (!orders_.empty())
      noting = doc_->on_after_transaction([this](crdt::Transaction& transaction) {
        orders_.note_remote(*doc_, changed_units(transaction));
      });
    body();
  });
}

Result<void> LiveObject::check_size(const content::Tree& tree, const Path& path,
                                    const Value& value) const {
  if (events_ == nullptr) return {};
  return check_value_size(tree, path, value, events_->value_bytes_max());
}

Result<void> LiveObject::check_value(std::string_view root, const Path& path,
                                     const Value& value) const {
  const Executor::Guard guard = enter();
  const content::Tree tree(root_named(root, root_kind_for(path, value)));
  SYNCLINE_TRY(check_size(tree, path, value));
  // The gate is asked once all else is known to be right, and lets nothing be made.
  bool right = false;
  const content::Tree::Gate gate = [&](const content::TreeTouch&) -> Result<void> {
    right = true;
    return Error(Code::kDenied, "this was a question");
  };
  content::Writer writer;
  if (events_ != nullptr) writer = writer.with(events_->typed_forms());
  const Result<void> set = content::Tree(tree.root(), nullptr, gate, writer).set(path, value);
  return right ? Result<void>() : set;
}

/// Says whose these changes are: this program's.
void LiveObject::sign(std::span<Change> made) const {
  for (Change& change : made) {
    change.local = true;
    if (!identity_.empty()) change.by = identity_;
  }
}

// ---- remote changes ----------------------------------------------------------------------------

Result<bool> LiveObject::apply_remote(std::span<const RemotePart> parts,
                                      const crdt::IdSet& tentative) {
  const Executor::Guard guard = enter();
  const auto self = shared_from_this();
  SYNCLINE_CHECK(phase_ == Phase::kIdle, "a remote change inside a local transaction");
  std::vector<crdt::Update> updates;
  std::optional<Error> bad;
  for (const RemotePart& part : parts) {
    Result<crdt::Update> update = crdt::decode_update_v1(part.update);
    if (!update.ok()) {
      bad = update.error();
      break;
    }
    updates.push_back(*std::move(update));
  }
  const std::span<const RemotePart> good = parts.first(updates.size());
  // Mostly one author wrote it all, and nothing has to be looked up.
  const bool one_author =
      !doc_->has_pending() &&
      std::ranges::all_of(good, [&](const RemotePart& part) { return part.by == good.front().by; });
  if (one_author && !good.empty()) {
    only_author_ = &good.front().by;
  } else {
    for (std::size_t i = 0; i < good.size(); ++i) authors_.add(good[i].by, updates[i]);
  }
  copies_.save_baselines(*doc_);
  // What waits for a missing update may be applied now, too.
  if (doc_->has_pending()) orders_.clear();
  phase_ = Phase::kRemote;
  // As with updates: events are made only for those who hear of them, and only now. Local changes
  // make their own records.
  std::vector<Handle> watching = record_events();
  if (!watching.empty()) copies_.note_read();
  crdt::Update yielded;
  doc_->transact([&](crdt::Transaction&) {
    crdt::DeleteSet deleted;
    crdt::IdSet changed;
    for (crdt::Update& update : updates) {
      if (!orders_.empty()) add_changed_units(update, changed);
      if (!tentative.empty()) deleted.add(update.deletes);
      doc_->apply(std::move(update));
    }
    if (!deleted.empty()) yielded.deletes = crdt::outrun_replacements(*doc_, tentative, deleted);
    if (!yielded.empty()) doc_->apply(yielded);
    if (!orders_.empty()) orders_.note_remote(*doc_, changed);
    // A root's first content decides its type, and with that the form of its events.
    if (watching.size() > std::size_t{delivery_.wanted()})
      for (const std::string& root : delivery_.roots()) open_root(*doc_, root);
  });
  watching.clear();
  phase_ = Phase::kIdle;
  only_author_ = nullptr;
  report_violation(good);
  if (!yielded.empty() && events_ != nullptr) {
    const SharedBytes deletion = share(crdt::encode_update_v1(yielded));
    if (guard_) guard_->keep(deletion);
    events_->on_local_update(deletion);
  }
  const bool pending = doc_->has_pending();
  remember(pending ? good : std::span<const RemotePart>(), one_author);
  delivery_.close();
  delivery_.deliver();
  if (bad) return *bad;
  return pending;
}

/// Keeps the authors of what waits for a missing update, until it is here.
void LiveObject::remember(std::span<const RemotePart> waiting, bool unknown_yet) {
  if (waiting.empty()) authors_.clear();
  if (unknown_yet)
    for (const RemotePart& part : waiting)
      if (const auto update = crdt::decode_update_v1(part.update); update.ok())
        authors_.add(part.by, *update);
  authors_.trim();
}

void LiveObject::replace(std::unique_ptr<crdt::Doc> doc, const std::string& cause,
                         const IdTranslation& translate, const crdt::Succession* succession) {
  const Executor::Guard guard = enter();
  const auto self = shared_from_this();
  exchange(std::move(doc), cause, translate, succession);
  deliver();
}

Handle LiveObject::replace_and_remake(std::unique_ptr<crdt::Doc> doc, const std::string& cause,
                                      const IdTranslation& translate,
                                      const crdt::Succession* succession) {
  const Executor::Guard guard = enter();
  const std::shared_ptr<crdt::Doc> old = exchange(std::move(doc), cause, translate, succession);
  delivery_.defer_removals(true);
  Handle settling([self = shared_from_this(), old] {
    self->anchors_.settle(*old, *self->doc_);
    self->delivery_.defer_removals(false);
    self->delivery_.relocate_all();
    self->deliver();
  });
  deliver();
  return settling;
}

std::unique_ptr<crdt::Doc> LiveObject::exchange(std::unique_ptr<crdt::Doc> doc,
                                                const std::string& cause,
                                                const IdTranslation& translate,
                                                const crdt::Succession* succession) {
  SYNCLINE_CHECK(phase_ == Phase::kIdle, "another document inside a local transaction");
  copies_.save_baselines(*doc_);
  if (!delivery_.roots().empty()) copies_.note_read();
  anchors_.carry_over(*doc_, *doc, translate);
  copies_.carry_over(translate);
  std::unique_ptr<crdt::Doc> old = adopt(std::move(doc), succession);
  // A new main client ID means that the old ones may be rejected or in use elsewhere.
  if (doc_->client() == old->client())
    doc_->continue_hot_keys(*old, crdt::DroppedWrites::kMaybeSent);
  doc_->use_hot_keys();
  ++replaced_;
  for (const std::string& root : delivery_.roots()) {
    for (Change& change : difference(*old, *doc_, root, Detail::kRich)) {
      change.cause = cause;
      delivery_.open().push_back(std::move(change));
    }
  }
  delivery_.close();
  delivery_.relocate_all();
  return old;
}

// ---- the schema --------------------------------------------------------------------------------

void LiveObject::set_schema(std::optional<schema::Schema> schema) {
  const Executor::Guard guard = enter();
  SYNCLINE_CHECK(!in_transaction(), "another schema inside a transaction");
  guard_ = schema ? std::make_unique<SchemaGuard>(*std::move(schema)) : nullptr;
  unchecked_schema_ = {};
  if (guard_) guard_->watch(*doc_);
  listen();
}

void LiveObject::set_unchecked_schema(Value source) {
  const Executor::Guard guard = enter();
  set_schema(std::nullopt);
  unchecked_schema_ = std::move(source);
}

Value LiveObject::schema() const {
  const Executor::Guard guard = enter();
  return guard_ ? guard_->schema().source() : unchecked_schema_;
}

/// A local transaction that breaks the schema leaves no trace: nobody has heard of it yet.
std::optional<Error> LiveObject::undo_violation() {
  const std::optional<schema::Violation> violation = guard_->violation();
  if (!violation) {
    if (made_ != nullptr) guard_->keep(made_);
    return std::nullopt;
  }
  roll_back(guard_->restored(doc_->client()));
  return violation->error(url());
}

/// Others' changes were judged by the room; what is wrong with them here is told, not refused.
void LiveObject::report_violation(std::span<const RemotePart> parts) {
  if (!guard_) return;
  for (const RemotePart& part : parts)
    guard_->keep(share(Bytes(part.update.begin(), part.update.end())));
  const std::optional<schema::Violation> violation = guard_->violation();
  if (!violation) return;
  const Error error = violation->error(url());
  log::warning("object", "a remote change violates the schema: " + error.message());
  if (events_ != nullptr) events_->on_violation(error);
}

// ---- observers and facts -----------------------------------------------------------------------

Handle LiveObject::observe(Observation observation) {
  const Executor::Guard guard = enter();
  auto added = delivery_.add(std::move(observation));
  return Handle([weak = weak_from_this(), added = std::move(added)] {
    const auto self = weak.lock();
    if (self == nullptr) return;
    const Executor::Guard inside = self->enter();
    self->delivery_.end(added);
  });
}

Handle LiveObject::on_observer_error(std::function<void(std::exception_ptr)> listener) {
  const Executor::Guard guard = enter();
  return entering(delivery_.on_throw(std::move(listener)));
}

Handle LiveObject::entering(Handle inner) const {
  return Handle([lock = lock_, held = nest(std::move(inner))] {
    const Executor::Guard inside(lock);
    held->reset();
  });
}

void LiveObject::end(const Error& why) {
  if (ended_) return;
  ended_ = why;
  endings_.each([&](const auto& listener) { call_contained([&] { listener(why); }); });
}

std::optional<Error> LiveObject::ended() const {
  const Executor::Guard guard = enter();
  return ended_;
}

Handle LiveObject::on_end(std::function<void(const Error&)> listener) {
  const Executor::Guard guard = enter();
  if (!ended_) return entering(endings_.add(std::move(listener)));
  call_contained([&] { listener(*ended_); });
  return {};
}

bool LiveObject::may_write() const {
  const Executor::Guard guard = enter();
  return ask_to_write().ok() && (events_ == nullptr || !events_->was_read_only());
}

std::string LiveObject::owner() const {
  const Executor::Guard guard = enter();
  return events_ != nullptr ? events_->owner() : std::string();
}

std::size_t LiveObject::unacknowledged() const {
  const Executor::Guard guard = enter();
  return events_ != nullptr ? events_->unacknowledged() : 0;
}

}  // namespace syncline::object
