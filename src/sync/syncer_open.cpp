// Syncer::open: subscribes to an object, or creates it.
#include <utility>

#include "base/fnv.hpp"
#include "bus/creation_access.hpp"
#include "encoding/utf16.hpp"
#include "sync/own_url.hpp"
#include "sync/syncer.hpp"

namespace syncline::sync {
namespace {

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

bool is_open_room(const Replica& copy) {
  return bus::is_open_room(copy.owner(), copy.rights().rules());
}

}  // namespace

void Syncer::open(const std::string& url, const Value& initial, CreateRequest request,
                  Done<Object> done) {
  const Result<std::string> canonical = own_url(url, identity_);
  // create() reports both mistakes.
  if (!canonical.ok() || !initial.is_object())
    return create(url, initial, std::move(request), std::move(done));
  request.merges = true;
  // `is_new`: no other call has the copy.
  const auto check_rules = [this, url = *canonical, done,
                            restricts = bus::restricts(request.access)](Result<Object> found,
                                                                        bool is_new) {
    const auto copy = found.ok() && restricts ? replica(url) : nullptr;
    if (!copy || !is_open_room(*copy)) return done(std::move(found));
    const auto fail = [url, done](const Result<void>&) { done(bus::open_room_error(url)); };
    is_new ? unsubscribe_now(copy, fail) : fail({});
  };
  // `or_subscribe`: whether to ask for an object that this identity may read but not create.
  const auto create_it = [=, this, url = *canonical](bool or_subscribe) {
    Result<Bytes> state = shared_initial_state(url, initial, typed_forms(request));
    if (!state.ok()) return done(state.error());
    create_from(url, *std::move(state), request, [=, this](Result<Object> created) {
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
  const auto use = [=, this, url = *canonical](const Object& found, bool is_new) {
    const auto copy = replica(url);
    // With a token, the hub's default is private.
    const bool wants_rules = bus::is_chosen(request.access) || (is_new && !link_.subject().empty());
    if (!copy || !copy->owner().empty() || !wants_rules)
      return found->ended() ? open(url, initial, request, done) : done(found);
    // A stored copy lacks the rules.
    if (!is_new)
      return after_attempt([=, this] {
        const auto check = [=](const Result<void>&) { check_rules(found, false); };
        link_.up() ? catch_up(url, check) : check({});
      });
    if (!is_open_room(*copy) || copy->seq() > 0 || copy->rights().is_read_only())
      return check_rules(found, true);
    // No client has written to the room, so a creation replaces it.
    unsubscribe_now(copy, [create_it](const Result<void>&) { create_it(false); });
  };
  when_ready(withdrawable([=, this, url = *canonical](const Result<void>& ready) {
    if (!ready.ok()) return done(ready.error());
    const bool is_new = !has_copy(url);
    if (store_ && !link_.up() && is_new) return create_it(true);
    subscribe(url, [=](const Result<Object>& found) {
      if (found.ok()) return use(*found, is_new);
      const Code code = found.error().code();
      code == Code::kNotFound || code == Code::kGone ? create_it(false) : done(found);
    });
  }));
}

}  // namespace syncline::sync
