#include "peer/object/object.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "crdt/update.hpp"
#include "peer/object/role_change.hpp"
#include "peer/object/undone_edits.hpp"

namespace syncline::peer {

Object::Object(Context& context, std::string url, Observer observer)
    : context_(context),
      url_(std::move(url)),
      id_(object_id(context.crypto, url_)),
      observer_(std::move(observer)),
      ledger_(owner_of(url_).value(), context.self(), url_),
      author_(context.crypto, context.keys, url_),
      store_(context.storage, context.crypto, url_),
      view_(context, author_, url_, [this] {
        log::warning("peer", url_ + ": two entries differ in the content of one id; rebuilding");
        conflict_ = true;
        schedule_commit();
      }) {}

// ---- loading ----

void Object::load(std::function<void()> done) {
  loading_ = true;
  damage_.reset();
  store_.load([this, done = std::move(done)](Result<StoredObject> stored) {
    loading_ = false;
    stored.ok() ? loaded(std::move(*stored)) : mark_damaged(stored.error());
    done();
  });
}

void Object::loaded(StoredObject stored) {
  // What a deletion keeps depends on the other entries.
  std::ranges::stable_partition(stored.entries,
                                [](const Entry& entry) { return entry.as<Delete>() == nullptr; });
  for (Entry& entry : stored.entries) enter(std::move(entry));
  ledger_.settle();
  ledger_.take_applied();
  lost_.note_shown();
  stored_head_ = std::move(stored.head);
  if (stored_head_) view_.adopt(*stored_head_);
  view_.update_head(membership());
  count_undone(true);
  observer_(*this, {.logs = ledger_.take_log_changes(), .reloaded = true});
  view_.notify_lists();
  if (ledger_.evict_payloads()) evicted_ = true;
  schedule_commit();
}

void Object::discard(room::ReplicaEnd end, Done<> done) {
  loading_ = true;
  abort({Code::kGone, "this peer's copy of " + url_ + " was deleted"}, end);
  store_.discard([this, done = std::move(done)](const Result<void>& dropped) {
    load([done, dropped] { done(dropped); });
  });
}

void Object::mark_damaged(const Error& error) {
  log::error("peer", url_ + " cannot be read: " + error.message() +
                         "; `syncline delete` drops this copy, so that it can be fetched again");
  damage_ = Error(Code::kInternal, "storage", url_ + " cannot be read: see the peer's log");
  abort(*damage_);
}

void Object::abort(const Error& error, room::ReplicaEnd end) {
  scope_.cancel();
  commit_posted_ = conflict_ = reload_due_ = rewrite_due_ = evicted_ = false;
  payload_waiters_.clear();
  undone_ = {};
  lost_.drop_copy();
  Change change{.reloaded = true};
  for (const LogId& log : ledger_.logs()) change.logs.cut.push_back({log, 0});
  ledger_ = Ledger(owner_of(url_).value(), context_.self(), url_);
  author_.forget();
  for (const Batch& batch :
       {std::exchange(committing_, std::nullopt).value_or(Batch()), std::exchange(next_, {})}) {
    for (const Done<>& done : batch.writes) done(error);
    for (const Done<>& done : batch.waiters) done(error);
    for (const auto& done : batch.reads) done(error);
  }
  view_.deliver({.end = end});
  view_.notify_lists();
  observer_(*this, change);
}

void Object::with_payloads(std::function<void()> task) {
  evict_when_idle();
  if (!evicted_) return task();
  payload_waiters_.push_back(std::move(task));
  if (payload_waiters_.size() > 1) return;
  store_.load(scope_.bind([this](const Result<StoredObject>& stored) {
    if (!stored.ok()) return mark_damaged(stored.error());
    for (const Entry& entry : stored->entries) ledger_.restore_payload(entry);
    if (!std::ranges::all_of(ledger_.entries(), &Entry::has_payload))
      return mark_damaged({Code::kInternal, "the store has lost an entry"});
    evicted_ = false;
    for (const auto& waiter : std::exchange(payload_waiters_, {})) waiter();
  }));
}

bool Object::need_payloads() {
  if (evicted_) with_payloads([this] { schedule_commit(); });
  return !evicted_;
}

void Object::evict_when_idle() {
  last_used_ = context_.clock.now();
  if (eviction_) return;
  eviction_ = context_.executor.after(tuning::kEvictAfter, [this, armed = last_used_] {
    eviction_.reset();
    const bool busy = committing_ || commit_posted_ || !payload_waiters_.empty();
    if (busy || last_used_ != armed) return evict_when_idle();
    lost_.drop_copy();
    if (ledger_.evict_payloads()) evicted_ = true;
  });
}

// ---- adding entries ----

void Object::add(Entry entry) {
  next_.entries.push_back(entry.bytes);
  next_.bytes += entry.size;
  if (entry.is_control()) next_.change.controls.push_back(entry.hash);
  if (const Fork* fork = entry.as<Fork>())
    log::warning("peer", url_ + ": " + identity_of(*membership().author_of(fork->at.log)) +
                             " has forked a log at entry " + std::to_string(fork->at.sequence) +
                             ", as a copy of a running machine does; stop the copy");
  if (const Data* data = entry.as<Data>()) look_for_copy(*data);
  enter(std::move(entry));
  schedule_commit();
}

void Object::enter(Entry entry) {
  if (entry.as<Delete>() != nullptr && !membership().deleted() &&
      context_.self() != membership().founder()) {
    ledger_.settle();
    if (auto sent = context_.sent_if_unsent(*this)) ledger_.keep_after_deletion(*std::move(sent));
  }
  author_.learn_keys(entry, ledger_);
  ledger_.add(std::move(entry));
}

/// A restored peer also receives its own entries, but none that follow what it has written since.
void Object::look_for_copy(const Data& data) {
  if (author_.writes_to(data.log) || *membership().author_of(data.log) != context_.self()) return;
  for (const Hash& name : data.parents)
    if (const Entry* parent = ledger_.find(name);
        parent != nullptr && !parent->is_control() && author_.writes_to(parent->as<Data>()->log))
      context_.warnings.raise_copy("it has written " + url_);
}

void Object::add_own(Entry entry) {
  const bool is_control = entry.is_control();
  next_.own.insert(entry.hash);
  add(std::move(entry));
  ledger_.settle();
  if (is_control) context_.share_members(*this);
}

void Object::inherit(std::span<const Entry> entries) {
  for (const Entry& entry : entries) {
    if (ledger_.find(entry.hash) != nullptr) continue;
    // This peer may have made it, and not stored it anywhere yet.
    next_.own.insert(entry.hash);
    add(entry);
  }
  ledger_.settle();
}

Result<KeyId> Object::key_for_writing() {
  context_.share_members(*this);
  if (!ready() || !author_.can_write(ledger_))
    return Error(Code::kDenied, "this peer may no longer write " + url_);
  if (!author_.safe_key(membership())) add_own(author_.renew_key(membership()));
  return author_.current_key(membership());
}

void Object::shrink() {
  if (!ready() || !author_.can_write(ledger_)) return;
  // Relays keep what a co-owner's checkpoint replaces until another writer has built on it.
  const auto is_in_doubt = [this](const Hash& head) {
    const Issuer* const issuer = ledger_.find(head)->issuer();
    return issuer != nullptr && issuer->member != context_.self();
  };
  if (std::ranges::any_of(ledger_.frontier(), is_in_doubt)) append({});
  shrink_due_ = true;
  schedule_commit();
}

void Object::append(ByteView update) {
  if (!author_.safe_key(membership())) add_own(author_.renew_key(membership()));
  add_own(author_.write(ledger_, update));
}

Intake Object::receive(std::vector<Entry> entries, Allowance allowance) {
  context_.share_members(*this);
  const auto creates = [this] { return membership().grants_of(context_.self(), Role::kOwner); };
  const bool may_repeat = context_.self() == membership().founder() && !view_.is_fetched() &&
                          std::ranges::any_of(entries, &Entry::as<Create>);
  const std::vector<Hash> own = may_repeat ? creates() : std::vector<Hash>();
  Intake intake = take_in(context_.crypto, url_, ledger_, std::move(entries), allowance,
                          [this](Entry entry) { add(std::move(entry)); });
  if (own.size() == 1 && creates().size() > 1) yield_to_earlier_create(own.front());
  context_.share_members(*this);
  return intake;
}

void Object::yield_to_earlier_create(const Hash& own) {
  const std::string fault = url_ + " was created again while other peers still had it; ";
  if (membership().is_shared(own))
    return context_.warnings.raise(
        {"created", url_},
        fault + "both have members, so they were merged: check for overwritten values");
  context_.warnings.raise(
      {"created", url_},
      fault + "their copy has replaced the new one, whose values are now rejected edits");
  add_own(author_.withdraw(membership(), own));
  // Otherwise the next commit would name these entries, and so keep them.
  ledger_.forget_retracted();
  conflict_ = room_is_void_ = true;
}

const Entry* Object::find_sendable(const Hash& hash) const {
  if (next_.own.contains(hash) || (committing_ && committing_->own.contains(hash))) return nullptr;
  return ledger_.find(hash);
}

void Object::when_stored(Done<> done) {
  next_.waiters.push_back(std::move(done));
  schedule_commit();
}

void Object::read(Done<std::optional<storage::Stored>> done) {
  next_.reads.push_back(std::move(done));
  schedule_commit();
}

void Object::write(std::vector<Bytes> updates, Done<> done) {
  if (!ready()) {
    const Error error(Code::kInternal, "storage", url_ + ": an earlier write has failed");
    return context_.executor.post([done = std::move(done), error] { done(error); });
  }
  std::ranges::move(updates, std::back_inserter(next_.updates));
  next_.writes.push_back(std::move(done));
  schedule_commit();
}

void Object::create(const stored::Head& head) {
  view_.adopt(head);
  add_own(author_.create());
}

Result<void> Object::set_role(const PublicKey& member, Role role, const PublicKey* ticket) {
  if (!ready()) return Error(Code::kUnavailable, "storage", url_ + " cannot be stored; try again");
  return change_role(author_, ledger_, {member, role, ticket},
                     [this](Entry entry) { add_own(std::move(entry)); });
}

Result<void> Object::replace_undone(Bytes update) {
  std::vector<Hash> undone;
  for (const Entry* entry : ledger_.uncounted(context_.self())) undone.push_back(entry->hash);
  if (!update.empty()) {
    SYNCLINE_TRY(sign_updates({std::move(update)}));
    reload_due_ = true;
  }
  for (const Hash& hash : undone) ledger_.drop(hash);
  ledger_.settle();
  schedule_commit();
  return {};
}

// ---- committing ----

void Object::schedule_commit() {
  if (committing_ || loading_ || std::exchange(commit_posted_, true)) return;
  context_.executor.post(scope_.bind([this] { commit(); }));
}

void Object::commit() {
  if (loading_) return void(commit_posted_ = false);
  if (damage_) return abort(*damage_);
  context_.share_members(*this);
  std::vector<Bytes> updates = std::exchange(next_.updates, {});
  if (const Result<void> added =
          room_is_void_ && !updates.empty()
              ? Error(Code::kUnavailable, url_ + " is being replaced by an earlier copy; try again")
              : sign_updates(std::move(updates));
      !added.ok()) {
    for (const Done<>& done : std::exchange(next_.writes, {})) done(added.error());
    // The room may have written again while it was told.
    if (!next_.updates.empty()) return commit();
  }
  // Naming the entries that this peer has shown keeps a revocation or a fork from undoing them.
  while (!ledger_.retracted().empty() && author_.can_write(ledger_)) {
    const std::vector<Hash> before = ledger_.retracted();
    append({});
    if (ledger_.retracted() == before) break;
  }
  if (conflict_ || !ledger_.retracted().empty()) lost_.drop_copy();
  // A checkpoint would drop the lost content, so this comes first.
  lost_.check([this] { return need_payloads(); });
  if (role() == Role::kOwner && author_.can_write(ledger_) && !write_failed_) {
    if (!next_.change.controls.empty() || next_.entries.empty()) maintain_members();
    // A removed member receives only its revocations, so these tell it which edits were kept.
    for (auto& [member, grants] : ledger_.kept_beyond_cuts())
      add_own(author_.extend_cuts(ledger_, member, std::move(grants)));
    maintain_checkpoint();
  }
  if (membership().is_child() && !membership().is_attested() && author_.can_write(ledger_) &&
      (can_receive() || !next_.entries.empty()))
    add_own(author_.attest(membership()));

  commit_posted_ = false;
  Batch& batch = committing_.emplace(std::exchange(next_, {}));
  batch.change.logs = ledger_.take_log_changes();
  batch.delivery = prepare_delivery(batch);
  if (!batch.reads.empty() && !need_payloads()) next_.reads = std::exchange(batch.reads, {});
  if (!batch.reads.empty() && membership().created()) batch.state = view_.build(ledger_);
  if (batch.state) room_is_void_ = false;
  if (!batch.entries.empty() || !batch.reads.empty()) evict_when_idle();

  const bool head_changed = ledger_.bytes() > 0 && stored_head_ != view_.head();
  const bool writes = head_changed || !batch.entries.empty();
  if (head_changed) stored_head_ = view_.head();
  if (writes) {
    store_.append(batch.entries, head_changed ? &*stored_head_ : nullptr,
                  scope_.bind([this](const Result<void>& stored) {
                    write_failed_ = !stored.ok();
                    if (stored.ok()) return finish_commit();
                    context_.rejections.warning(
                        "storage", url_ + " cannot be stored: " + stored.error().message());
                    loading_ = true;
                    reload_ =
                        context_.executor.after(tuning::kReloadDelay, [this] { load([] {}); });
                    abort(stored.error());
                  }));
  }
  rewrite_due_ = ledger_.take_pruned() || rewrite_due_;
  if (rewrite_due_ && need_payloads()) {
    rewrite_due_ = false;
    lost_.drop_copy();
    std::vector<SharedBytes> held;
    for (const Entry* entry : ledger_.entries()) held.push_back(entry->bytes);
    store_.rewrite(held);
  }
  if (!writes) finish_commit();
}

Result<void> Object::sign_updates(std::vector<Bytes> updates) {
  if (updates.empty()) return {};
  if (!author_.can_write(ledger_))
    return Error(Code::kDenied, "this peer may no longer write " + url_);
  // The room may re-encode an update a little larger than the gateway saw it.
  constexpr std::size_t kBytesMax = (tuning::kUpdateBytesMax + tuning::kEntryBytesMax) / 2;
  if (std::ranges::any_of(updates, [](const Bytes& update) { return update.size() > kBytesMax; }))
    return Error(Code::kTooLarge, "an update of " + url_ + " is too large for an entry");
  for (std::span<const Bytes> rest = updates; !rest.empty();) {
    std::size_t count = 1;
    for (std::size_t bytes = rest[0].size(); count < rest.size(); ++count)
      if ((bytes += rest[count].size()) > tuning::kMergeBytes) break;
    if (count == 1) {
      append(rest[0]);
    } else if (const Result<Bytes> merged = crdt::merge_updates_v1(rest.first(count));
               merged.ok()) {
      append(*merged);
    } else {
      for (const Bytes& update : rest.first(count)) append(update);
    }
    rest = rest.subspan(count);
  }
  return {};
}

void Object::maintain_members() {
  // Peers of version 0.2 end only the grants that a revocation lists.
  if (!membership().has_co_owners())
    for (auto& [member, grants] : membership().unlisted_grants())
      add_own(author_.revoke_grants(ledger_, member, std::move(grants)));
  if (!author_.safe_key(membership())) add_own(author_.renew_key(membership()));
  if (std::optional<Entry> keys = author_.complete_keys(membership())) add_own(std::move(*keys));
}

void Object::maintain_checkpoint() {
  const std::size_t percent =
      context_.self() == membership().founder() ? 100 : tuning::kCoOwnerPercent;
  const std::size_t entries = ledger_.data_entries() * 100 / percent;
  const std::size_t bytes = ledger_.data_bytes() * 100 / percent;
  const bool has_grown = (entries >= context_.options.checkpoint_entries ||
                          bytes >= context_.options.checkpoint_bytes) &&
                         bytes >= ledger_.checkpoint_bytes();
  const bool due = (has_grown || ledger_.has_unlinked()) && bytes >= checkpoint_again_at_;
  if ((!due && !shrink_due_) || !need_payloads()) return;
  shrink_due_ = false;
  if (!author_.safe_key(membership())) add_own(author_.renew_key(membership()));
  const Bytes state = view_.encode_state(ledger_);
  const std::size_t held = ledger_.data_bytes() + ledger_.checkpoint_bytes();
  if (!due && state.size() + (held / tuning::kShrinkShare) + tuning::kShrinkBytes > held) return;
  const bool forgets = (has_grown || !due) && !context_.uses_pubs;
  Entry checkpoint = author_.checkpoint(
      ledger_, state, forgets ? state.size() / tuning::kStateBytesPerFingerprint : ~std::size_t{0});
  // Members prune what a checkpoint covers, so they must be able to decode it.
  if (checkpoint.size <= tuning::kEntryBytesMax && crdt::decode_update_v1(state).ok()) {
    add_own(std::move(checkpoint));
  } else {
    log::warning("peer", url_ + " is too large for a checkpoint, so its entries are not pruned");
  }
  // Entries that are not applied stay, and must not cause one checkpoint after another.
  checkpoint_again_at_ = 2 * ledger_.data_bytes();
}

Delivery Object::prepare_delivery(const Batch& batch) {
  Delivery delivery;
  const bool rebuilds = std::exchange(conflict_, false) || !ledger_.retracted().empty();
  ledger_.forget_retracted();
  if (rebuilds) view_.renew_incarnation();
  count_undone(rebuilds || batch.change.affects_members());
  // If a checkpoint lacks content that the room has shown, its clients bring that back.
  const bool reloads = ledger_.take_unproven() || reload_due_;
  reload_due_ = false;
  if (batch.change.affects_members()) {
    view_.update_head(membership());
    const stored::Head& head = view_.head();
    delivery.rights = {head.owner, head.rules, head.invited, head.kicked};
  }
  std::vector<const Entry*> applied = ledger_.take_applied();
  lost_.note_shown();
  if (std::ranges::any_of(applied, &Entry::as<Data>)) view_.touch();
  // The room already has the updates that it wrote.
  std::erase_if(applied, [&](const Entry* entry) {
    return !entry->is_control() && batch.own.contains(entry->hash);
  });
  if (membership().deleted()) {
    delivery.end = room::ReplicaEnd::kDeleted;
  } else if (rebuilds && role() != Role::kNone) {
    delivery.end = room::ReplicaEnd::kRebuild;
  } else if (rebuilds || reloads || !std::ranges::all_of(applied, &Entry::has_payload)) {
    delivery.end = room::ReplicaEnd::kReload;
  } else if (batch.reads.empty() && view_.is_open()) {
    delivery.updates = view_.decrypt(ledger_, applied);
  }
  return delivery;
}

void Object::count_undone(bool members_changed) {
  if (!members_changed && undone_.entries == 0) return;
  const std::size_t entries = count_undone_entries(*this, context_.self());
  if (entries == 0) return void(undone_ = {});
  // Other entries may overwrite the same values. Counting merges the whole object, so it is
  // repeated only in proportion to what arrives.
  const bool is_stale = undone_.is_estimate || ledger_.bytes() > undone_.stale_at_bytes;
  if (!members_changed && entries == undone_.entries && !is_stale) return;
  const bool has_grown = entries > undone_.entries;
  const bool is_estimate = !need_payloads();
  undone_ = {entries, is_estimate ? entries : read_undone_edits(*this, context_).changes.size(),
             is_estimate, ledger_.bytes() + ledger_.bytes() / tuning::kRecountShare};
  if (has_grown && undone_.changes > 0)
    log::warning("peer", url_ + ": " + (is_estimate ? "some" : std::to_string(undone_.changes)) +
                             " of this peer's edits were rejected, unless a remaining writer had "
                             "them; `syncline rejected " +
                             url_ + "` shows them");
}

void Object::finish_commit() {
  Batch batch = *std::exchange(committing_, std::nullopt);
  const bool changed = !batch.entries.empty();
  // Scheduled first, because the callbacks below may add more work.
  if (!next_.entries.empty() || !next_.writes.empty() || !next_.waiters.empty() || conflict_ ||
      reload_due_ ||
      ((rewrite_due_ || undone_.is_estimate || lost_.is_waiting() || !next_.reads.empty()) &&
       need_payloads()))
    schedule_commit();
  // A room that is being loaded gets its state from this commit or a later one.
  const bool room_is_loading = !batch.reads.empty() || !next_.reads.empty();
  if (changed) observer_(*this, batch.change);
  for (const Done<>& done : batch.writes) done({});
  const bool room_tells_lists =
      view_.is_open() && !room_is_loading && !batch.delivery.end && !batch.delivery.rights;
  if (!room_is_loading) view_.deliver(std::move(batch.delivery));
  if (changed && !room_tells_lists) view_.notify_lists();
  for (const auto& done : batch.reads) done(batch.state);
  for (const Done<>& done : batch.waiters) done({});
}

}  // namespace syncline::peer
