// The calls that give a URL its copy: create, subscribe and open.
#include <ranges>
#include <utility>

#include "access/sight.hpp"
#include "access/tuning.hpp"
#include "base/fnv.hpp"
#include "bus/creation_access.hpp"
#include "crdt/inspect.hpp"
#include "crdt/pending_structs.hpp"
#include "encoding/base64.hpp"
#include "encoding/utf16.hpp"
#include "object/client_id.hpp"
#include "object/initial.hpp"
#include "sync/copies/copies.hpp"
#include "sync/offline/local_work.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

/// Formats are not cleaned up: data objects write none, and those edits would never be sent.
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

Result<Bytes> encode_initial(const Value& initial, content::TypedForms typed_forms,
                             crdt::ClientId client) {
  crdt::Doc doc({.client = client});
  Result<void> filled;
  doc.transact([&](crdt::Transaction&) {
    filled = content::fill_map(crdt::Map(object::open_root(doc, object::kDataRoot)), initial,
                               typed_forms);
  });
  if (!filled.ok()) return filled.error();
  return doc.encode_state_as_update_v1();
}

/// Encodes `initial` under a client ID that is a hash of the URL and the content, as initialState()
/// in clients/js/src/document/creation.ts does. Clients that open an object offline thus edit the
/// same items.
Result<Bytes> shared_initial_state(const std::string& url, const Value& initial,
                                   content::TypedForms typed_forms) {
  SYNCLINE_TRY_ASSIGN(draft, encode_initial(initial, typed_forms, 0));
  std::string text = url;
  char separator = ' ';
  for (const std::uint8_t byte : draft) {
    text += std::exchange(separator, ',');
    text += std::to_string(byte);
  }
  return encode_initial(initial, typed_forms, fnv1a(encoding::to_utf16(text)));
}

void warn_of_pending(const SyncerHooks& hooks) {
  if (hooks.on_warning) hooks.on_warning(crdt::kTrimmedWarning);
}

bool is_open_room(const Replica& copy) {
  return bus::is_open_room(copy.owner(), copy.rights().rules());
}

}  // namespace

// ---- creating ----

content::TypedForms Copies::typed_forms(const CreateRequest& request) const {
  return static_cast<content::TypedForms>(request.typed_forms && ports_.options.typed_forms);
}

void Copies::create(const std::string& typed, const Value& initial, CreateRequest request,
                    Done<Object> done) {
  auto doc = make_doc(ports_.context.random());
  const Result<void> filled = object::fill_initial(*doc, initial, typed_forms(request));
  if (!filled.ok()) return session_.fail_later(done, filled.error());
  Bytes state = doc->encode_state_as_update_v1();
  create_with(typed, std::move(doc), std::move(state), std::move(request), std::move(done));
}

void Copies::create_from(const std::string& typed, Bytes state, CreateRequest request,
                         Done<Object> done) {
  auto doc = make_doc(ports_.context.random());
  const Result<crdt::Applied> applied = doc->apply_update_v1(state);
  if (!applied.ok()) return session_.fail_later(done, applied.error());
  if (!applied->pending)
    return create_with(typed, std::move(doc), std::move(state), std::move(request),
                       std::move(done));
  Result<Bytes> complete = without_pending(state, *make_doc(ports_.context.random()));
  if (!complete.ok()) return session_.fail_later(done, complete.error());
  create_from(typed, *std::move(complete), std::move(request),
              [this, done = std::move(done)](Result<Object> created) {
                if (created.ok()) warn_of_pending(ports_.options.hooks);
                done(std::move(created));
              });
}

void Copies::create_with(const std::string& typed, std::unique_ptr<crdt::Doc> doc, Bytes state,
                         CreateRequest request, Done<Object> done) {
  const Result<std::string> url = canonical(typed);
  const Result<void> valid = url.ok() ? check_schema(request.schema, *doc, *url) : url.error();
  if (!valid.ok()) return session_.fail_later(done, valid.error());
  // It makes a repeated create recognizable.
  const std::string nonce = encoding::to_base64(ports_.context.random().bytes(16));
  created_ms_ = std::max(ports_.context.wall_ms(), created_ms_ + 1);
  const char* const kind = request.must_exist ? kListedNonce : request.merges ? kMergingNonce : "";
  bus::Create create{.url = *url,
                     .nonce = kind + nonce + kNonceTime + std::to_string(created_ms_),
                     .schema = request.schema,
                     .access = std::move(request.access),
                     .state = std::move(state),
                     .invite = std::move(request.invite),
                     .durable = request.durable};
  // Done is copyable, so what it holds is shared.
  const auto held = std::make_shared<std::unique_ptr<crdt::Doc>>(std::move(doc));
  if (ports_.store != nullptr) {
    const auto begin = [this, held, done,
                        create = std::make_shared<bus::Create>(std::move(create))](auto&) {
      create_stored(std::move(*held), std::move(*create), done);
    };
    const auto wait = [=, this] { when_usable(*url, Purpose::kCreate, begin, done); };
    return when_ready(session_.withdrawable(on_success(wait, done)));
  }
  const auto answered = [this, url = *url, held, done = std::move(done),
                         schema = std::move(request.schema)](Result<Answer> answer) {
    const bool lacks = answer.ok() && answer->repeated;
    const Result<bus::Created> created = expect<bus::Created>(std::move(answer));
    if (!created.ok()) return done(created.error());
    if (const auto old = replica(url)) old->end({Code::kGone, url + " was deleted and made anew"});
    const auto made = add(url, std::move(*held));
    records_[url].users[kSubscriber] = {};
    ports_.local.copy_rows().on_created(url);
    made->use_schema(schema);
    made->created(*created, lacks);
    done(made->live());
  };
  session_.request_for_caller(std::move(create), Repeat::kYes, answered);
}

void Copies::create_stored(std::unique_ptr<crdt::Doc> doc, bus::Create create, Done<Object> done) {
  const std::string& url = create.url;
  if (const Error* const damage = damaged(url)) return done(*damage);
  if (has_copy(url))
    return done(Error(Code::kConflict, "exists", "this syncer already has a copy of " + url));
  const auto made = add(url, std::move(doc));
  records_[url].users[kSubscriber] = {};
  ports_.local.rows().claim(url);
  if (!create.nonce.starts_with(kListedNonce)) ports_.local.copy_rows().on_created(url);
  ports_.context.on_queued(*made);
  records_[url].creating = std::make_unique<Creating>(
      Creating{.calls = {std::move(done)},
               .timeout = ports_.context.executor().after(tuning::kCreateOnline,
                                                          [this, url] { create_offline(url); })});
  const Link& link = session_.link();
  made->begin({.nonce = create.nonce,
               .access = create.access,
               .invite = create.invite,
               .durable = create.durable,
               .is_unsent = !link.up()},
              share(std::move(create.state)), create.schema);
  if (!link.up() && link.tried()) create_offline(url);
}

/// The hub does not answer now, so the object begins as a local one.
void Copies::create_offline(const std::string& url) {
  const std::unique_ptr<Creating> creating = take_creating(url);
  if (!creating) return;
  // Its own journal holds this, so the pointer is weak.
  auto finish = [calls = std::move(creating->calls),
                 weak = std::weak_ptr(replica(url))](const Result<void>& saved) {
    Result<Object> object =
        Error(Code::kUnavailable, "the object was closed before it finished loading");
    const auto known = weak.lock();
    if (known) object = known->live();
    if (known && !saved.ok() && !known->confirmed()) {
      // A later subscriber may have written. Its writes become rejected edits.
      known->edits().made() > 0 ? known->end(saved.error()) : known->forget(saved.error());
      object = saved.error();
    }
    for (const Done<Object>& done : calls) done(object);
  };
  // In a turn of its own, since it may write to the journal that reports a failure.
  ports_.store->journal(url)->saved(
      session_.scope().bind([this, finish = std::move(finish)](const Result<void>& saved) {
        session_.later([finish, saved] { finish(saved); });
      }));
}

void Copies::on_created(const Replica& replica) {
  const std::unique_ptr<Creating> creating = take_creating(replica.url());
  if (!creating) return;
  session_.later([calls = std::move(creating->calls), live = replica.live()] {
    for (const Done<Object>& done : calls) done(live);
  });
}

bool Copies::on_not_created(const Replica& replica, const Error& error) {
  const std::unique_ptr<Creating> creating = take_creating(replica.url());
  if (!creating) return false;
  session_.later([this, url = replica.url(), calls = std::move(creating->calls), error] {
    calls.front()(error);
    for (const Done<Object>& done : calls | std::views::drop(1))
      get_copy(url, {}, kSubscriber, done);
  });
  return true;
}

// ---- subscribing ----

void Copies::subscribe(const std::string& typed, Done<Object> done, const Value& only, User user) {
  if (const auto selection = access::parse_selection(only); !selection.ok())
    return session_.fail_later(done, selection.error());
  get_copy(typed, only, user, [=, this, alive = session_.scope().watch()](Result<Object> copy) {
    const auto known = copy.ok() && !alive.expired() ? replica((*copy)->url()) : nullptr;
    if (known) ports_.local.rows().claim(known->url());
    const bool is_used = known && !record(known->url()).users.empty();
    if (!is_used || !known->select(selection_of(known->url()))) return done(std::move(copy));
    catch_up(known->url(), [known, copy, done](const Result<void>&) {
      done(known->ended() ? Result<Object>(*known->ended()) : copy);
    });
  });
}

Value Copies::selection_of(const std::string& url) const {
  const std::map<User, Value>& users = record(url).users;
  if (users.size() == 1) return users.begin()->second;
  Value::Array all;
  for (const auto& [user, only] : users) {
    if (only.is_null()) return {};
    for (const Value& path : only.items())
      if (std::ranges::count(all, path) == 0) all.push_back(path);
  }
  return all.size() > access::kSelectedPathsMax ? Value() : Value(std::move(all));
}

/// Gets the copy that is here, or else a new one with the paths `only`. Without a user, a new one
/// is closed again.
void Copies::get_copy(const std::string& typed, const Value& only, std::optional<User> user,
                      const Done<Object>& done) {
  const auto get = [this, only, user, done](const std::string& url) {
    const State state = state_of(url);
    if (state == State::kDamaged) return session_.fail_later(done, *damaged(url));
    Record& its = records_[url];
    if (user) {
      unwanted_.erase(url);
      its.users[*user] = only;
      its.is_leaving = false;
    }
    if (state == State::kCreating) return its.creating->calls.push_back(done);
    if (state == State::kEnded) return session_.fail_later(done, *its.replica->ended());
    if (const auto known = its.replica) {
      known->ask_for_grant();
      return session_.later([done, live = known->live()] { done(live); });
    }
    its.subscribers.push_back(done);
    if (state == State::kSubscribing) return;
    session_.request_for_caller(
        bus::Subscribe{.url = url, .state_vector = crdt::StateVector().encode(), .only = only},
        Repeat::kYes, std::bind_front(&Copies::subscribed, this, url, only));
  };
  when_usable(typed, Purpose::kSubscribe, get, done);
}

Handle Copies::preload(const bus::Subscribed& subscribed) {
  const auto* const asked =
      std::get_if<bus::Subscribe>(session_.requests().find(subscribed.request));
  if (!ports_.options.unlocked || asked == nullptr || subscribed.missing.empty()) return {};
  const auto is_wanted = [this, url = asked->url] {
    return !record(url).subscribers.empty() && !record(url).replica;
  };
  const bus::Part& first = subscribed.missing.front();
  if (!is_wanted() || !first.by.empty() || first.update->size() < tuning::kUnlockedLoadBytes)
    return {};
  std::unique_ptr<crdt::Doc> doc = make_doc(ports_.context.random());
  object::open_root(*doc, object::kDataRoot);
  bool applied = false;
  ports_.options.unlocked([&] { applied = doc->apply_update_v1(*first.update).ok(); });
  if (applied && is_wanted()) preloaded_ = std::move(doc);
  return Handle([this] { preloaded_.reset(); });
}

void Copies::subscribed(const std::string& url, const Value& only, Result<Answer> answer) {
  const std::vector<Done<Object>> waiting = std::exchange(records_[url].subscribers, {});
  if (!answer.ok() && answer.error().reason() == Withdrawal::kCancelled) {
    // Only the first caller has withdrawn.
    for (const Done<Object>& other : waiting | std::views::drop(1))
      get_copy(url, only, std::nullopt, other);
    prune(url);
    return waiting.front()(answer.error());
  }
  Result<bus::Subscribed> subscribed = expect<bus::Subscribed>(std::move(answer));
  std::shared_ptr<Replica> known = replica(url);
  Result<void> opened;
  // It is known where it was created meanwhile.
  if (!known && !subscribed.ok()) {
    opened = subscribed.error();
  } else if (!known) {
    std::vector<bus::Part>& missing = subscribed->missing;
    const SharedBytes applied = preloaded_ ? missing.front().update : SharedBytes();
    if (preloaded_) missing.erase(missing.begin());
    known = add(url, preloaded_ ? std::move(preloaded_) : make_doc(ports_.context.random()));
    if (record(url).users.empty() && ports_.options.has_data_file()) unwanted_.insert(url);
    known->select(only);
    opened = known->subscribed(*subscribed, applied);
    if (!opened.ok()) known->end(opened.error());
  }
  prune(url);
  // Whose object it is will be known when the create is answered.
  if (Creating* const creating = record(url).creating.get())
    return void(creating->calls.insert(creating->calls.end(), waiting.begin(), waiting.end()));
  for (const Done<Object>& done : waiting)
    done(opened.ok() ? Result<Object>(known->live()) : opened.error());
}

void Copies::download(const std::string& url, const Done<void>& done) {
  skip_caches_at_start();
  const Done<void> store = on_success([=, this] { ports_.store->saved(url, done); }, done);
  if (!has_copy(url))
    return get_copy(url, {}, std::nullopt, [store](const Result<Object>& got) {
      store(got.ok() ? Result<void>() : got.error());
    });
  const auto widen = [this, store](const std::string& usable) {
    if (const auto known = replica(usable)) known->select({});
    refresh(usable, store);
  };
  when_usable(url, Purpose::kOther, widen, done);
}

// ---- both ----

void Copies::open(const std::string& typed, const Value& initial, CreateRequest request,
                  Done<Object> done) {
  const Result<std::string> checked = canonical(typed);
  // create() reports both mistakes.
  if (!checked.ok() || !initial.is_object())
    return create(typed, initial, std::move(request), std::move(done));
  const std::string& url = *checked;
  request.merges = true;
  // `is_new`: no other call has the copy.
  const auto check_rules = [this, url, done, restricts = bus::restricts(request.access)](
                               Result<Object> found, bool is_new) {
    const auto copy = found.ok() && restricts ? replica(url) : nullptr;
    if (!copy || !is_open_room(*copy)) return done(std::move(found));
    const auto fail = [url, done](const Result<void>&) { done(bus::open_room_error(url)); };
    is_new ? unsubscribe_now(*copy, fail) : fail({});
  };
  // `or_subscribe`: whether to ask for an object that this identity may read but not create.
  const auto create_it = [=, this](bool or_subscribe) {
    Result<Bytes> state = shared_initial_state(url, initial, typed_forms(request));
    if (!state.ok()) return done(state.error());
    CreateRequest asked = request;
    asked.must_exist = or_subscribe && ports_.local.rows().listed(url) != nullptr;
    create_from(url, *std::move(state), std::move(asked), [=, this](Result<Object> created) {
      if (created.ok()) return done(std::move(created));
      const Error why = created.error();
      const bool exists = why.reason() == "exists";
      if (!exists && !(or_subscribe && why.code() == Code::kDenied)) return done(why);
      subscribe(url, [=, is_new = !has_copy(url)](Result<Object> there) {
        const bool absent = !there.ok() && there.error().code() == Code::kNotFound;
        absent && !exists ? done(why) : check_rules(std::move(there), is_new);
      });
    });
  };
  const auto use = [=, this](const Object& found, bool is_new) {
    const auto copy = replica(url);
    // With a token, the hub's default is private.
    const bool wants_rules =
        bus::is_chosen(request.access) || (is_new && !session_.link().subject().empty());
    if (!copy || !copy->owner().empty() || !wants_rules)
      return found->ended() ? open(url, initial, request, done) : done(found);
    // A stored copy lacks the rules.
    if (!is_new)
      return session_.after_attempt([=, this] {
        const auto check = [=](const Result<void>&) { check_rules(found, false); };
        session_.link().up() ? catch_up(url, check) : check({});
      });
    if (!is_open_room(*copy) || copy->seq() > 0 || copy->rights().is_read_only())
      return check_rules(found, true);
    // No client has written to the room, so a creation replaces it.
    unsubscribe_now(*copy, [create_it](const Result<void>&) { create_it(false); });
  };
  const auto start = [=, this] {
    const bool is_new = !has_copy(url);
    if (ports_.store != nullptr && !session_.link().up() && is_new) return create_it(true);
    subscribe(url, [=](const Result<Object>& found) {
      if (found.ok()) return use(*found, is_new);
      const Code code = found.error().code();
      code == Code::kNotFound || code == Code::kGone ? create_it(false) : done(found);
    });
  };
  // Only the hub can say whether a listed object is still there.
  const auto decide = [=, this] {
    if (has_copy(url) || ports_.local.rows().listed(url) == nullptr) return start();
    session_.after_attempt([=, this] {
      session_.scope().is_closed() ? done(Error(Code::kUnavailable, "the syncer ended")) : start();
    });
  };
  when_ready(session_.withdrawable(on_success(decide, done)));
}

Result<void> Copies::import(const std::string& typed, const Bytes& update) {
  SYNCLINE_TRY_ASSIGN(url, canonical(typed));
  const auto known = replica(url);
  if (!known) return Error(Code::kNotFound, typed + " is not subscribed here");
  SYNCLINE_TRY(crdt::check_root_kinds(known->live()->doc(), update));
  Result<void> imported = known->import(update);
  if (imported.ok() || imported.error().reason() != "gap") return imported;
  SYNCLINE_TRY_ASSIGN(complete, without_pending(update, known->live()->doc()));
  SYNCLINE_TRY(known->import(std::move(complete)));
  warn_of_pending(ports_.options.hooks);
  return {};
}

}  // namespace syncline::sync
