// What a hyperty does with objects through a syncer: it creates them, follows them, reads and edits
// them without a copy, and waits for what it wrote.
#include <algorithm>
#include <limits>
#include <ranges>
#include <utility>

#include "access/sight.hpp"
#include "crdt/inspect.hpp"
#include "crdt/pending_structs.hpp"
#include "encoding/base64.hpp"
#include "object/client_id.hpp"
#include "object/initial.hpp"
#include "sync/own_url.hpp"
#include "sync/strict_operations.hpp"
#include "sync/syncer.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

/// Makes a repeated create recognisable.
std::string draw_nonce(Random& random) {
  Bytes bytes;
  for (int i = 0; i < 2; ++i) {
    const std::uint64_t word = random.next();
    for (unsigned shift = 0; shift < 64; shift += 8)
      bytes.push_back(static_cast<std::uint8_t>(word >> shift));
  }
  return encoding::to_base64(bytes);
}

/// Data objects write no formats, and what a copy writes by itself nobody would send.
std::unique_ptr<crdt::Doc> make_doc(Random& random) {
  return std::make_unique<crdt::Doc>(
      crdt::DocOptions{.client = object::draw_client_id(random), .cleanup = false});
}

/// Whether the schema is one, and the document begins as it says.
Result<void> check_schema(const Value& schema, crdt::Doc& doc, const std::string& url) {
  if (schema.is_null() || schema.is_undefined()) return {};
  SYNCLINE_TRY_ASSIGN(compiled, schema::Schema::compile(schema));
  SYNCLINE_TRY_ASSIGN(root, doc.root(object::kDataRoot, crdt::TypeKind::kMap));
  return object::check(compiled, root->to_json(), url);
}

Result<Bytes> without_pending(const Bytes& update, const crdt::Doc& doc) {
  SYNCLINE_TRY_ASSIGN(decoded, crdt::decode_update_v1(update));
  SYNCLINE_TRY(crdt::trim_import(decoded, doc));
  return crdt::encode_update_v1(decoded);
}

}  // namespace

// ---- beginning and ending -----------------------------------------------------------------------

void Syncer::create(const std::string& url, const Value& initial, CreateRequest request,
                    Done<Object> done) {
  auto doc = make_doc(random_);
  const Result<void> filled = object::fill_initial(*doc, initial, typed_forms(request));
  if (!filled.ok()) return later([done, filled] { done(filled.error()); });
  Bytes state = doc->encode_state_as_update_v1();
  create_with(url, std::move(doc), std::move(state), std::move(request), std::move(done));
}

void Syncer::create_from(const std::string& url, Bytes state, CreateRequest request,
                         Done<Object> done) {
  auto doc = make_doc(random_);
  Result<crdt::Applied> applied = doc->apply_update_v1(state);
  if (applied.ok() && applied->pending) {
    Result<Bytes> complete = without_pending(state, *make_doc(random_));
    if (complete.ok()) {
      return create_from(url, *std::move(complete), std::move(request),
                         [this, done = std::move(done)](Result<Object> created) {
                           if (created.ok()) warn_of_pending();
                           done(std::move(created));
                         });
    }
    applied = complete.error();
  }
  if (!applied.ok()) {
    later([done, error = applied.error()] { done(error); });
    return;
  }
  create_with(url, std::move(doc), std::move(state), std::move(request), std::move(done));
}

void Syncer::create_with(const std::string& url, std::unique_ptr<crdt::Doc> doc, Bytes state,
                         CreateRequest request, Done<Object> done) {
  Result<std::string> canonical = own_url(url, identity_);
  if (canonical.ok())
    if (const Result<void> kept = check_schema(request.schema, *doc, *canonical); !kept.ok())
      canonical = kept.error();
  if (!canonical.ok()) {
    later([done, error = canonical.error()] { done(error); });
    return;
  }
  bus::Create create{.url = *canonical,
                     .nonce = (request.merges ? kMergingNonce : "") + draw_nonce(random_),
                     .schema = request.schema,
                     .access = std::move(request.access),
                     .state = std::move(state),
                     .invite = std::move(request.invite),
                     .durable = request.durable};
  if (store_) return create_kept(*canonical, std::move(doc), std::move(create), std::move(done));
  // Done is copyable, so what it holds is shared.
  const auto held = std::make_shared<std::unique_ptr<crdt::Doc>>(std::move(doc));
  request_for_caller(std::move(create), Repeat::kYes,
                     [this, canonical = *canonical, held, done,
                      schema = std::move(request.schema)](Result<Answer> answer) {
                       const bool lacks = answer.ok() && answer->repeated;
                       Result<bus::Created> created = expect<bus::Created>(std::move(answer));
                       if (!created.ok()) return done(created.error());
                       const auto replica =
                           std::make_shared<Replica>(context(), canonical, std::move(*held));
                       if (const auto old = this->replica(canonical))
                         old->end({Code::kGone, canonical + " was deleted and made anew"});
                       replicas_[canonical] = replica;
                       replica->use_schema(schema);
                       replica->created(*created, lacks);
                       done(replica->live());
                     });
}

void Syncer::subscribe(const std::string& url, const Value& only, Done<Object> done) {
  if (const auto selection = access::parse_selection(only); !selection.ok())
    return later([done, error = selection.error()] { done(error); });
  get_copy(url, only, [this, alive = scope_.watch(), only, done](Result<Object> copy) {
    const auto known = copy.ok() && !alive.expired() ? replica((*copy)->url()) : nullptr;
    if (known && local_.copies().claim(known->url())) closed_->keep_open(known->url());
    if (!known || !known->select(only)) return done(std::move(copy));
    catch_up(known->url(), [known, copy, done](const Result<void>&) {
      done(known->ended() ? Result<Object>(*known->ended()) : copy);
    });
  });
}

void Syncer::get_copy(const std::string& url, const Value& only, Done<Object> done) {
  Result<std::string> canonical = own_url(url, identity_);
  if (!canonical.ok()) {
    later([done, error = canonical.error()] { done(error); });
    return;
  }
  if (!ready_ || !ready_->ok()) {
    when_ready(withdrawable([this, url, only, done](const Result<void>& ready) {
      ready.ok() ? get_copy(url, only, done) : done(ready.error());
    }));
    return;
  }
  if (const Error* damage = damaged(*canonical))
    return later([done, error = *damage] { done(error); });
  if (await_deletion(
          *canonical, [=, this] { get_copy(url, only, done); },
          [url, done] { done(Error(Code::kGone, url + " was deleted")); }))
    return;
  if (load_first(
          url, [=, this] { get_copy(url, only, done); },
          [done](const Result<void>& failed) { done(failed.error()); }))
    return;
  if (closed_) closed_->keep_open(*canonical);
  if (const auto creating = creating_.find(*canonical); creating != creating_.end()) {
    creating->second.subscribing.push_back(std::move(done));
    return;
  }
  if (const auto known = replica(*canonical)) {
    if (known->ended()) return later([done, why = *known->ended()] { done(why); });
    leaving_.erase(known.get());
    known->ask_for_grant();
    later([done, live = known->live()] { done(live); });
    return;
  }
  auto& waiting = subscribing_[*canonical];
  waiting.push_back(std::move(done));
  if (waiting.size() > 1) return;
  request_for_caller(
      bus::Subscribe{.url = *canonical, .state_vector = crdt::StateVector().encode(), .only = only},
      Repeat::kYes, [this, canonical = *canonical, only](Result<Answer> answer) {
        subscribed(canonical, only, std::move(answer));
      });
}

void Syncer::load_first_state(bus::Subscribed& subscribed) {
  const auto* const asked = std::get_if<bus::Subscribe>(requests_.find(subscribed.request));
  if (!options_.unlocked || asked == nullptr || subscribed.missing.empty()) return;
  const std::string url = asked->url;
  const auto is_wanted = [&] { return subscribing_.contains(url) && !follows(url); };
  const bus::Part& first = subscribed.missing.front();
  if (!is_wanted() || !first.by.empty() || first.update->size() < tuning::kUnlockedLoadBytes)
    return;
  std::unique_ptr<crdt::Doc> doc = make_doc(random_);
  object::open_root(*doc, object::kDataRoot);
  bool applied = false;
  options_.unlocked([&] { applied = doc->apply_update_v1(*first.update).ok(); });
  if (!applied || !is_wanted()) return;
  loaded_ = {std::move(doc), first.update};
}

void Syncer::subscribed(const std::string& url, const Value& only, Result<Answer> answer) {
  const std::vector<Done<Object>> waiting = std::move(subscribing_[url]);
  subscribing_.erase(url);
  if (!answer.ok() && answer.error().reason() == Withdrawal::kCancelled) {
    // Only the first caller has withdrawn.
    for (const Done<Object>& other : waiting | std::views::drop(1)) get_copy(url, only, other);
    return waiting.front()(answer.error());
  }
  Result<bus::Subscribed> subscribed = expect<bus::Subscribed>(std::move(answer));
  std::shared_ptr<Replica> known = replica(url);
  Result<void> opened;
  // It is known where it was created meanwhile.
  if (!known && !subscribed.ok()) {
    opened = subscribed.error();
  } else if (!known) {
    Loaded loaded = std::exchange(loaded_, {});
    if (loaded.doc) subscribed->missing.erase(subscribed->missing.begin());
    known = std::make_shared<Replica>(context(), url,
                                      loaded.doc ? std::move(loaded.doc) : make_doc(random_),
                                      store_ ? store_->journal(url) : nullptr);
    replicas_[url] = known;
    known->select(only);
    opened = known->subscribed(*subscribed, loaded.state);
    if (!opened.ok()) known->end(opened.error());
  }
  if (const auto creating = creating_.find(url); creating != creating_.end()) {
    // Whose object it is will be known when the create is answered.
    for (const Done<Object>& done : waiting) creating->second.subscribing.push_back(done);
    return;
  }
  for (const Done<Object>& done : waiting) {
    if (opened.ok()) {
      done(known->live());
    } else {
      done(opened.error());
    }
  }
}

void Syncer::unsubscribe(const std::string& url, StoredCopy stored, Done<void> done) {
  const bool keeps = stored == StoredCopy::kKeep && replica_options_.has_data_file;
  if (const std::optional<std::string> name = damaged_name(url)) {
    if (keeps) return later([done, error = *damaged(*name)] { done(error); });
    return discard_damaged(*name, std::move(done));
  }
  const Result<std::string> canonical = own_url(url, identity_);
  if (keeps && canonical.ok() && is_closed(*canonical)) return save(std::move(done));
  if (load_first(url, [=, this] { unsubscribe(url, done); }, done)) return;
  const auto known = canonical.ok() ? replica(*canonical) : nullptr;
  if (!known) {
    later([done, url] { done(Error(Code::kNotFound, url + " is not subscribed here")); });
    return;
  }
  if (closed_) closed_->keep_open(*canonical);
  leaving_.insert(known.get());
  const auto leave = [this, alive = scope_.watch(), known, keeps,
                      done](const Result<void>& flushed) {
    if (!alive.expired() && !known->ended() && !leaving_.contains(known.get())) return done({});
    if (keeps && alive.expired()) return done(Error(Code::kUnavailable, "the syncer ended"));
    if (keeps && !known->ended()) return close(known->url(), done);
    // With a data file, what is not acknowledged is listed as rejected, and not lost.
    unsubscribe_now(known, [done, lost = store_ ? Result<void>() : flushed](
                               const Result<void>& saved) { done(lost.ok() ? saved : lost); });
  };
  // What no host can be told now is listed as rejected.
  if (store_ && down_) return later([leave] { leave({}); });
  // Also for what is written until then: what is on its way when the copy ends would be listed as
  // rejected, too.
  constexpr std::uint64_t kAll = std::numeric_limits<std::uint64_t>::max();
  flushes_.add_with_timeout(
      {.targets = {{known, kAll}}, .done = leave, .leaves = store_ != nullptr});
}

void Syncer::unsubscribe_now(const std::shared_ptr<Replica>& replica, Done<void> done) {
  const bus::Channel channel = replica->channel();
  replica->end(unsubscribed_error(replica->url()));
  // The next run is to find it ended, with what the host lacks listed as rejected.
  const auto store = [this, alive = scope_.watch(), done](const Result<void>&) {
    if (alive.expired()) return done(Error(Code::kUnavailable, "the syncer ended"));
    save(done);
  };
  if (!link_.up() || channel == 0)
    return store({});  // The connection's end was the subscription's.
  request_done(bus::Unsubscribe{.channel = channel}, Repeat::kNo, store);
}

void Syncer::remove(const std::string& url, Done<void> done) {
  const Result<std::string> canonical = own_url(url, identity_);
  if (!canonical.ok()) return remove_at_hub(url, std::move(done));
  local_.remove(*canonical, std::bind_front(&Syncer::remove_at_hub, this, url), std::move(done));
}

void Syncer::remove_at_hub(const std::string& url, Done<void> done) {
  if (load_first(url, [=, this] { remove_at_hub(url, done); }, done)) return;
  const Result<std::string> canonical = own_url(url, identity_);
  const auto known = canonical.ok() ? replica(*canonical) : nullptr;
  if (known && closed_) closed_->keep_open(*canonical);
  if (known && !known->confirmed() && (!link_.up() || known->resolver().held())) {
    // An object that has taken the URL of a create() is not the one that the program means.
    const bool is_only_here = !known->creation().merges() &&
                              (known->creation().is_cancellable() || known->resolver().held());
    if (is_only_here) {
      known->forget({Code::kGone, url + " was deleted"});
      return save(std::move(done));
    }
  }
  request_of_shared(bus::Delete{.url = url}, Repeat::kNo,
                    [known, done = std::move(done)](const Result<void>& deleted) {
                      // Whoever asked may create another one at once. The copy goes also where the
                      // host has no such object (any more).
                      const bool gone = deleted.ok() || deleted.error().code() == Code::kNotFound;
                      if (known && gone) known->end({Code::kGone, known->url() + " was deleted"});
                      done(deleted);
                    });
}

// ---- without a copy -----------------------------------------------------------------------------

void Syncer::set_access(const std::string& url, Value access, std::uint64_t if_epoch,
                        Done<void> done) {
  request_of_shared(bus::SetAccess{.url = url, .access = std::move(access), .if_epoch = if_epoch},
                    Repeat::kNo, once_in_force(url, std::move(done)));
}

void Syncer::compact(const std::string& url, Done<Value> done) {
  once_shared(url, [this, url, done = std::move(done)](const Result<void>& shared) {
    shared.ok() ? request_value(bus::Compact{.url = url}, Repeat::kNo, done) : done(shared.error());
  });
}

void Syncer::set_auto_compact(const std::string& url, bool enabled, Done<void> done) {
  const std::uint64_t mode = enabled ? bus::Compact::kAutoOn : bus::Compact::kAutoOff;
  request_of_shared(bus::Compact{.url = url, .mode = mode}, Repeat::kYes, std::move(done));
}

void Syncer::history(const std::string& url, std::string op, Value arguments, Done<Value> done) {
  const Repeat repeat = op == "revert" ? Repeat::kNo : Repeat::kYes;
  const bus::History message{.url = url, .op = std::move(op), .arguments = std::move(arguments)};
  once_shared(url, [this, message, repeat, done = std::move(done)](const Result<void>& shared) {
    shared.ok() ? request_value(message, repeat, done) : done(shared.error());
  });
}

void Syncer::read(const std::string& url, bus::Place place, Done<Value> done) {
  request_value(bus::Read{.url = url,
                          .root = std::move(place.root),
                          .kind = std::move(place.kind),
                          .pointer = std::move(place.pointer)},
                Repeat::kYes, std::move(done));
}

void Syncer::describe(const std::string& url, Done<Value> done) {
  request_value(bus::Describe{.url = url}, Repeat::kYes, std::move(done));
}

void Syncer::list(const std::string& glob, const std::string& after, std::uint64_t limit,
                  Done<std::vector<bus::Entry>> done) {
  request_for_caller(bus::List{.glob = glob, .after = after, .limit = limit}, Repeat::kYes,
                     [done = std::move(done)](Result<Answer> answer) {
                       Result<bus::Entries> entries = expect<bus::Entries>(std::move(answer));
                       if (!entries.ok()) return done(entries.error());
                       done(std::move(entries->entries));
                     });
}

Result<void> Syncer::prepare(std::vector<bus::EditOp>& ops) const {
  if (options_.strict_lists) SYNCLINE_TRY(check_strict_lists(ops));
  if (!options_.typed_forms) bus::disable_typed_forms(ops);
  return {};
}

void Syncer::set_schema(bus::SetSchema request, Done<SetSchemaResult> done) {
  if (const Result<void> valid = prepare(request.ops); !valid.ok())
    return later([done, valid] { done(valid.error()); });
  const std::string url = request.url;
  const auto on_answer = [this, url, done](const Result<Value>& answer) {
    if (!answer.ok()) return done(answer.error());
    const Result<SetSchemaResult> result = bus::read_schema_reply(*answer);
    // The change is stored even if there is no copy, or it cannot catch up.
    catch_up(url, [done, result](const Result<void>&) { done(result); });
  };
  once_shared(url, [this, message = std::move(request), on_answer](const Result<void>& shared) {
    if (!shared.ok()) return on_answer(shared.error());
    request_value(message, message.dry_run ? Repeat::kYes : Repeat::kNever, on_answer);
  });
}

void Syncer::edit(const std::string& url, bus::Place place, std::vector<bus::EditOp> ops,
                  Done<bus::Edited> done) {
  if (!place.kind.starts_with("as:"))
    if (const Result<void> valid = prepare(ops); !valid.ok())
      return later([done, valid] { done(valid.error()); });
  // Released programs know the errors of the other edits by their reasons, such as "storage".
  const Repeat repeat = !bus::is_conditional(ops)                  ? Repeat::kNo
                        : std::ranges::any_of(ops, bus::may_write) ? Repeat::kNever
                                                                   : Repeat::kYes;
  auto on_answer = [this, url, repeat, count = ops.size(),
                    done = std::move(done)](Result<Answer> answer) {
    if (!answer.ok()) return done(answer.error());
    Result<bus::Edited> edited = bus::read_edit_reply(std::move(answer->body), count);
    const Result<std::string> canonical = own_url(url, identity_);
    if (!edited.ok() || edited->seq == 0 || repeat == Repeat::kYes || !canonical.ok() ||
        !replica(*canonical))
      return done(std::move(edited));
    // The edit is stored even if the copy cannot catch up.
    catch_up(url, edited->seq, [done, edited](const Result<void>&) { done(edited); });
  };
  request_for_caller(bus::Edit{.url = url,
                               .root = std::move(place.root),
                               .kind = std::move(place.kind),
                               .ops = std::move(ops)},
                     repeat, std::move(on_answer));
}

void Syncer::subscribe_existing(const std::string& url, const Error& why, Done<Object> done) {
  // What builds on something begins no object, but may go on with one.
  const bool gap = why.reason() == "gap";
  if (!gap && why.reason() != "exists") return later([done, why] { done(why); });
  subscribe(url, [gap, why, done = std::move(done)](Result<Object> there) {
    if (gap && !there.ok() && there.error().code() == Code::kNotFound) there = why;
    done(std::move(there));
  });
}

void Syncer::fetch(const std::string& url, Done<Bytes> done) {
  request(bus::Subscribe{.url = url, .state_vector = crdt::StateVector().encode(), .live = false},
          Repeat::kYes, [url, done = std::move(done)](Result<Answer> answer) {
            Result<bus::Subscribed> subscribed = expect<bus::Subscribed>(std::move(answer));
            if (!subscribed.ok()) return done(subscribed.error());
            const auto clocks = crdt::StateVector::decode(subscribed->state_vector);
            if (clocks.ok() && access::view_of_copy(*clocks) != access::kWholeView)
              return done(Error(Code::kDenied, "partial_read",
                                "an export needs the right to read all of " + url +
                                    ", but its rules hide a part"));
            std::vector<Bytes> parts;
            for (const bus::Part& part : subscribed->missing) parts.push_back(*part.update);
            if (parts.empty()) return done(crdt::encode_update_v1({}));
            if (parts.size() == 1) return done(std::move(parts.front()));
            done(crdt::merge_updates_v1(parts));
          });
}

// ---- what was written ---------------------------------------------------------------------------

Result<void> Syncer::import(const std::string& url, Bytes update) {
  SYNCLINE_TRY_ASSIGN(canonical, own_url(url, identity_));
  const auto known = replica(canonical);
  if (!known) return Error(Code::kNotFound, url + " is not subscribed here");
  SYNCLINE_TRY(crdt::check_root_kinds(known->live()->doc(), update));
  Result<void> imported = known->import(update);
  if (imported.ok() || imported.error().reason() != "gap") return imported;
  SYNCLINE_TRY_ASSIGN(complete, without_pending(update, known->live()->doc()));
  SYNCLINE_TRY(known->import(std::move(complete)));
  warn_of_pending();
  return {};
}

void Syncer::warn_of_pending() {
  if (options_.hooks.on_warning) options_.hooks.on_warning(crdt::kTrimmedWarning);
}

void Syncer::flush(Done<void> done) {
  for (const auto& [url, replica] : replicas_)
    if (replica->has_unsent()) replica->ask_for_grant();
  if (const Error* const why = hopeless(); why != nullptr && local_.requests().unsent_count() > 0)
    return later([done, error = *why] { done(error); });
  // A rejected deletion brings its copy's edits back, so these come second.
  local_.requests().flush([this, done = std::move(done)](const Result<void>& sent) {
    sent.ok() ? flushes_.add(replicas_, done) : done(sent);
  });
}

std::vector<std::string> Syncer::urls() const {
  std::vector<std::string> urls = closed_ ? closed_->urls() : std::vector<std::string>();
  for (const auto& [url, replica] : replicas_) urls.push_back(url);
  std::erase_if(urls,
                [this](const std::string& url) { return local_.requests().has_deletion(url); });
  std::ranges::sort(urls);
  return urls;
}

void Syncer::catch_up(const std::string& url, std::optional<std::uint64_t> seq, Done<void> done) {
  when_ready([this, url, seq, done = std::move(done)](const Result<void>& ready) {
    const Result<std::string> canonical = own_url(url, identity_);
    if (!ready.ok() || !canonical.ok()) return done(ready.ok() ? canonical.error() : ready.error());
    auto known = replica(*canonical);
    if (known) known->ask_for_grant();
    if (const auto denied = denied_.find(*canonical); !known && denied != denied_.end())
      return done(denied->second);
    if (const auto last = last_copies_.find(*canonical); !known && last != last_copies_.end())
      if (const Object copy = last->second.lock(); copy && !down_) return done(*copy->ended());
    const auto wait = [this, url = *canonical, known, done] {
      flushes_.add(
          {.url = url, .replica = known, .made = known ? known->edits().made() : 0, .done = done});
    };
    const auto in_step = [known] {
      const Result<bool> answer = known->in_step(known->edits().made());
      return answer.ok() && *answer;
    };
    if (!known || !link_.up() || !in_step()) return wait();
    if (seq && *seq > known->seq()) known->refresh();
    if (seq) return wait();
    // What others wrote until now is on its way before the answer to this. Where that does not hold
    // (a slow reader is told later), a new subscription brings it.
    describe(*canonical, [known, in_step, wait, done](const Result<Value>& about) {
      // The room rejects requests before it ends the subscription, which waits for the disk.
      if (!about.ok() && about.error().reason() == "kicked") return done(about.error());
      const Value* const newest = about.ok() && about->is_object() ? about->find("seq") : nullptr;
      if (newest != nullptr && newest->is_number() && in_step() &&
          newest->number() > static_cast<double>(known->seq()))
        known->refresh();
      wait();
    });
  });
}

}  // namespace syncline::sync
