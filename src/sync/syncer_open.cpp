// Syncer::open: subscribes to an object, or creates it.
#include <utility>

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
  std::uint32_t hash = 0x811c9dc5;  // FNV-1a
  for (const char16_t unit : encoding::to_utf16(text)) hash = (hash ^ unit) * 0x01000193U;
  return encode_initial(initial, typed_forms, hash);
}

}  // namespace

void Syncer::open(const std::string& url, const Value& initial, CreateRequest request,
                  Done<Object> done) {
  const Result<std::string> canonical = own_url(url, identity_);
  // create() reports both mistakes.
  if (!canonical.ok() || !initial.is_object())
    return create(url, initial, std::move(request), std::move(done));
  request.merges = true;
  // `or_subscribe`: whether to ask for an object that this identity may read but not create.
  const auto create_it = [this, url = *canonical, initial, request, done](bool or_subscribe) {
    Result<Bytes> state = shared_initial_state(url, initial, typed_forms(request));
    if (!state.ok()) return done(state.error());
    create_from(url, *std::move(state), request,
                [this, url, done, or_subscribe](Result<Object> created) {
                  if (created.ok()) return done(std::move(created));
                  const Error why = created.error();
                  const bool exists = why.reason() == "exists";
                  if (!exists && !(or_subscribe && why.code() == Code::kDenied)) return done(why);
                  subscribe(url, [done, why, exists](Result<Object> there) {
                    const bool absent = !there.ok() && there.error().code() == Code::kNotFound;
                    done(absent && !exists ? Result<Object>(why) : std::move(there));
                  });
                });
  };
  when_ready(withdrawable([this, url = *canonical, create_it, done](const Result<void>& ready) {
    if (!ready.ok()) return done(ready.error());
    if (store_ && !link_.up() && !has_copy(url)) return create_it(true);
    subscribe(url, [create_it, done](Result<Object> found) {
      const bool absent = !found.ok() && (found.error().code() == Code::kNotFound ||
                                          found.error().code() == Code::kGone);
      absent ? create_it(false) : done(std::move(found));
    });
  }));
}

}  // namespace syncline::sync
