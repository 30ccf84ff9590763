#include "peer/gossip/feed_carrier.hpp"

#include <algorithm>
#include <utility>

#include "ssb/keys.hpp"

namespace syncline::peer {
namespace {

constexpr const char* kParcelType = "syncline";
/// The pause before looking again whether publishing can begin.
constexpr Duration kPublishRetry = std::chrono::milliseconds(500);

const std::string* string_in(const Value& content, std::string_view member) {
  const Value* const value = content.find(member);
  return value != nullptr && value->is_string() ? &value->string() : nullptr;
}

bool is_shared(const Membership& membership) {
  return membership.members().size() > 1 || !membership.removals().empty();
}

}  // namespace

Value encode_parcel(const Parcel& parcel) {
  Value content =
      Value::object({{"type", kParcelType}, {"object", encoding::to_base64(parcel.object)}});
  Value::Array blobs;
  for (const Hash& blob : parcel.blobs) blobs.emplace_back(ssb::blob_id(blob));
  blobs.empty() ? content.set("entries", encoding::to_base64(parcel.packed))
                : content.set("blobs", std::move(blobs));
  return content;
}

Result<Parcel> decode_parcel(const Value& content) {
  const std::string* const type = string_in(content, "type");
  if (type == nullptr || *type != kParcelType) return Error(Code::kNotFound, "another type");
  Error malformed(Code::kMalformed, "malformed feed message of type \"syncline\"");
  const std::string* const object = string_in(content, "object");
  const auto id = ssb::parse_base64<sizeof(ObjectId)>(object != nullptr ? *object : "");
  if (!id) return malformed;
  Parcel parcel{.object = *id};
  if (const std::string* entries = string_in(content, "entries")) {
    Result<Bytes> packed = encoding::from_base64(*entries);
    if (!packed.ok()) return malformed;
    parcel.packed = std::move(*packed);
    return parcel;
  }
  const Value* const blobs = content.find("blobs");
  if (blobs == nullptr || !blobs->is_array() || blobs->items().empty() ||
      blobs->items().size() > tuning::kBlobsMax)
    return malformed;
  for (const Value& blob : blobs->items()) {
    const Result<Hash> hash = ssb::parse_blob_id(blob.is_string() ? blob.string() : "");
    if (!hash.ok()) return malformed;
    parcel.blobs.push_back(*hash);
  }
  return parcel;
}

FeedCarrier::FeedCarrier(Context& context, Objects& objects, ssb::Classic& classic,
                         OwnFeed& own_feed, Receipts& receipts)
    : context_(context),
      objects_(objects),
      classic_(classic),
      own_feed_(own_feed),
      receipts_(receipts) {
  objects.observe([this](Object& object, const Change& change) { on_changed(object, change); });
}

void FeedCarrier::start() {
  context_.uses_pubs = true;
  if (!std::exchange(started_, true)) {
    observing_ = classic_.feeds().observe([this](const ssb::Message& message) {
      if (indexed_.contains(message.author)) index(message);
    });
    follow(context_.self());
    for (const auto& [id, object] : objects_.all()) on_changed(*object, {.reloaded = true});
  }
  own_feed_.start([this](ssb::Connection& pub, Sequence length) { on_held(pub, length); });
}

void FeedCarrier::fetch(const std::string& url) {
  if (!started_) return;
  const ObjectId id = object_id(context_.crypto, url);
  cargo_[id].read = 0;
  follow(owner_of(url).value());
  read_messages(id);
}

bool FeedCarrier::is_downloading(const ObjectId& id) const {
  const auto cargo = cargo_.find(id);
  return cargo != cargo_.end() && !cargo->second.downloads.empty();
}

void FeedCarrier::reset_feed(Done<> done) {
  own_feed_.reset([this, done = std::move(done)](const Result<void>& dropped) {
    if (!dropped.ok()) return done(dropped);
    const PublicKey& self = context_.self();
    for (auto& [id, cargo] : cargo_) {
      std::erase_if(cargo.messages, [&](const Location& at) { return at.feed == self; });
      std::erase_if(cargo.carriers, [&](const auto& carried) { return carried.second == self; });
      cargo.read = std::min(cargo.read, cargo.messages.size());
      cargo.published = {};
      cargo.delivered_upto = 0;
      cargo.delivery.reset();
      if (objects_.find(id) != nullptr) schedule(id, {});
    }
    done({});
  });
}

void FeedCarrier::follow(const PublicKey& feed) {
  if (!indexed_.insert(feed).second) return;
  ssb::Feeds& feeds = classic_.feeds();
  feeds.follow(feed);
  for (Sequence sequence = 1; sequence <= feeds.sequence(feed); ++sequence)
    index(feeds.message(feed, sequence));
}

void FeedCarrier::index(const ssb::Message& message) {
  const Result<Parcel> parcel = decode_parcel(message.content());
  if (parcel.ok()) {
    cargo_[parcel->object].messages.push_back({message.author, message.sequence});
    read_messages(parcel->object);
  } else if (parcel.error().code() != Code::kNotFound) {
    objects_.report(message.id, message.author, parcel.error());
  }
}

void FeedCarrier::on_changed(Object& object, const Change& change) {
  // A feed would carry a copy of the household's entries for each child.
  if (!started_ || !object.can_receive() || object.membership().is_child()) return;
  Cargo& cargo = cargo_[object.id()];
  // A reload may have lost entries that the feeds brought.
  if (change.reloaded && !cargo.carriers.empty()) cargo.read = 0;
  if (change.affects_members() && object.role() != Role::kNone)
    for (const auto& [member, role] : object.membership().members())
      if (role >= Role::kWriter) follow(member);
  read_messages(object.id());
  if (!cargo.postponed.empty() && (change.affects_members() || !object.ledger().missing().empty()))
    offer(object.url(), cargo, {}, context_.self());
  if (object.role() >= Role::kWriter) schedule(object.id(), {});
}

// ---- reading ----

void FeedCarrier::read_messages(const ObjectId& id) {
  Cargo& cargo = cargo_[id];
  const bool interesting = objects_.find(id) != nullptr || objects_.wanted().contains(id);
  while (cargo.read < cargo.messages.size()) {
    const auto [feed, sequence] = cargo.messages[cargo.read];
    // The own feed restores the own objects after the store was lost.
    if (!interesting && feed != context_.self()) return;
    ++cargo.read;
    const Parcel parcel = decode_parcel(classic_.feeds().message(feed, sequence).content()).value();
    if (parcel.blobs.empty()) {
      unpack(id, feed, parcel.packed);
    } else {
      download(id, cargo.downloads.insert(cargo.downloads.end(),
                                          {feed, {parcel.blobs.begin(), parcel.blobs.end()}}));
    }
  }
}

void FeedCarrier::download(const ObjectId& id, std::list<Download>::iterator parcel) {
  parcel->request =
      classic_.blobs().get(parcel->blobs.front(), [this, id, parcel](const Result<Bytes>& blob) {
        if (blob.ok()) parcel->packed.insert(parcel->packed.end(), blob->begin(), blob->end());
        parcel->blobs.pop_front();
        if (blob.ok() && !parcel->blobs.empty()) return download(id, parcel);
        const Download done = std::move(*parcel);
        cargo_.at(id).downloads.erase(parcel);
        blob.ok() ? unpack(id, done.feed, done.packed)
                  : objects_.report("a blob", done.feed, blob.error());
      });
}

void FeedCarrier::unpack(const ObjectId& id, const PublicKey& feed, ByteView packed) {
  Result<std::vector<Entry>> entries = unpack_entries(context_.crypto, packed);
  if (!entries.ok()) return objects_.report(ssb::feed_id(feed), feed, entries.error());
  std::string url;
  if (const Object* object = objects_.find(id)) url = object->url();
  if (const auto wanted = objects_.wanted().find(id); wanted != objects_.wanted().end())
    url = wanted->second;
  Cargo& cargo = cargo_[id];
  for (const Entry& entry : *entries) {
    if (url.empty() && object_id(context_.crypto, entry.url) == id) url = entry.url;
    cargo.carriers.emplace(entry.hash, feed);
  }
  offer(url, cargo, std::move(*entries), feed);
}

void FeedCarrier::offer(const std::string& url, Cargo& cargo, std::vector<Entry> entries,
                        const PublicKey& feed) {
  if (entries.empty())
    std::ranges::move(std::exchange(cargo.postponed, {}), back_inserter(entries));
  const std::optional<Intake> intake = objects_.receive(url, entries, feed);
  for (const Entry& entry : intake ? intake->postponed : entries) cargo.postponed.push_back(entry);
  std::size_t bytes = 0;
  for (const Entry& entry : cargo.postponed) bytes += entry.size;
  for (; bytes > tuning::kPostponedBytesMax; cargo.postponed.pop_front())
    bytes -= cargo.postponed.front().size;
}

// ---- publishing ----

void FeedCarrier::schedule(const ObjectId& id, Duration delay) {
  Cargo& cargo = cargo_[id];
  if (cargo.timer || cargo.publishing) return;
  delay = std::max(delay, cargo.publish_at - context_.clock.now());
  cargo.timer = context_.executor.after(delay, [this, id, &cargo] {
    cargo.timer.reset();
    publish(*objects_.find(id));
  });
}

std::vector<const Entry*> FeedCarrier::select(const Object& object, Cargo& cargo) {
  const Membership& membership = object.membership();
  const Duration now = context_.clock.now();
  std::erase_if(cargo.carriers, [&](const auto& carried) {
    return object.ledger().knows(carried.first) && object.ledger().find(carried.first) == nullptr;
  });
  std::vector<const Entry*> selected;
  std::size_t bytes = 0;
  std::map<Hash, Duration> uncarried;
  for (const Entry* entry : object.ledger().entries()) {
    // New members do not follow the feeds of former writers.
    const auto [begin, end] = cargo.carriers.equal_range(entry->hash);
    if (std::any_of(begin, end,
                    [&](const auto& by) { return membership.role_of(by.second) >= Role::kWriter; }))
      continue;
    const auto known = cargo.uncarried.find(entry->hash);
    const Duration since = known == cargo.uncarried.end() ? now : known->second;
    // The blobs that are on their way may hold it.
    const bool due = now - since >= tuning::kRepublishAfter ||
                     (membership.signer_of(*entry) == context_.self() && cargo.downloads.empty());
    if (due && bytes < tuning::kEntryBytesMax && object.find_sendable(entry->hash) != nullptr) {
      selected.push_back(entry);
      bytes += entry->size;
    } else {
      uncarried.emplace(entry->hash, since);
    }
  }
  cargo.uncarried = std::move(uncarried);
  return selected;
}

void FeedCarrier::publish(Object& object) {
  const ObjectId id = object.id();
  Cargo& cargo = cargo_[id];
  if (object.role() < Role::kWriter || cargo.publishing || !is_shared(object.membership())) return;
  if (own_feed_.state() != OwnFeed::State::kCurrent) return schedule(id, kPublishRetry);
  const std::vector<const Entry*> entries = select(object, cargo);
  if (!std::ranges::all_of(entries, &Entry::has_payload))
    return object.with_payloads([this, id] { schedule(id, {}); });
  if (entries.empty()) await_receipt(object, cargo);
  if (entries.empty()) return cargo.uncarried.empty() ? void() : schedule(id, kPublishRetry * 2);
  std::vector<SharedBytes> bytes;
  for (const Entry* entry : entries) bytes.push_back(entry->bytes);
  cargo.publishing = true;
  cargo.sending = own_entries_carried(object, cargo);
  Bytes packed = pack_entries(bytes);
  if (packed.size() <= tuning::kInlineBytesMax)
    return send({id, std::move(packed), {}}, share({}), 0);
  send({id, {}, {}}, share(std::move(packed)), 0);
}

/// Adds the bytes of `rest` from `offset` on as blobs, then publishes the parcel.
void FeedCarrier::send(Parcel parcel, SharedBytes rest, std::size_t offset) {
  const auto finish = [this, id = parcel.object](const Error* error) {
    if (error != nullptr)
      context_.rejections.warning("publish", "cannot publish entries: " + error->message());
    Cargo& cargo = cargo_[id];
    cargo.publishing = false;
    cargo.publish_at = context_.clock.now() + tuning::kPublishInterval;
    if (error == nullptr && !cargo.sending.empty()) {
      cargo.published = std::exchange(cargo.sending, {});
      cargo.published_upto = classic_.feeds().sequence(context_.self());
    }
    schedule(id, {});
  };
  if (offset == rest->size())
    return classic_.feeds().publish(encode_parcel(parcel), [finish](const auto& message) {
      finish(message.ok() ? nullptr : &message.error());
    });
  const ByteView blob =
      ByteView(*rest).subspan(offset, std::min(tuning::kBlobBytes, rest->size() - offset));
  classic_.blobs().add({blob.begin(), blob.end()},
                       [this, parcel = std::move(parcel), rest, next = offset + blob.size(),
                        finish](const Result<Hash>& hash) mutable {
                         if (!hash.ok()) return finish(&hash.error());
                         parcel.blobs.push_back(*hash);
                         send(std::move(parcel), rest, next);
                       });
}

// ---- receipts ----

Holding FeedCarrier::own_entries_carried(const Object& object, const Cargo& cargo) const {
  const bool some_wait = std::ranges::any_of(cargo.uncarried, [&](const auto& waiting) {
    return object.membership().signer_of(*object.ledger().find(waiting.first)) == context_.self();
  });
  return some_wait ? Holding() : receipts_.unconfirmed(object);
}

/// For entries that an earlier process has published.
void FeedCarrier::await_receipt(const Object& object, Cargo& cargo) {
  if (!cargo.published.empty()) return;
  cargo.published = own_entries_carried(object, cargo);
  cargo.published_upto = classic_.feeds().sequence(context_.self());
  if (!cargo.published.empty()) own_feed_.check_soon();
}

void FeedCarrier::on_held(ssb::Connection& pub, Sequence length) {
  for (auto& of_object : cargo_) {
    Cargo& cargo = of_object.second;
    if (cargo.published.empty() || cargo.published_upto > length) continue;
    Value::Array blobs;
    for (const auto& [feed, sequence] : cargo.messages) {
      if (feed != context_.self() || sequence <= cargo.delivered_upto || sequence > length)
        continue;
      const Parcel parcel =
          decode_parcel(classic_.feeds().message(feed, sequence).content()).value();
      for (const Hash& blob : parcel.blobs) blobs.emplace_back(ssb::blob_id(blob));
    }
    const auto confirm = [this, &cargo, published = cargo.published, upto = cargo.published_upto,
                          length] {
      cargo.delivered_upto = length;
      if (cargo.published_upto == upto) cargo.published = {};
      receipts_.confirm(published);
    };
    if (blobs.empty()) {
      confirm();
      continue;
    }
    const Value all_held(Value::Array(blobs.size(), Value(true)));
    cargo.delivery = pub.call("blobs.has", Value::Array(1, Value(std::move(blobs))),
                              [this, confirm, all_held](const Result<Value>& held) {
                                if (held.ok())
                                  *held == all_held ? confirm() : own_feed_.check_soon();
                              });
  }
}

}  // namespace syncline::peer
