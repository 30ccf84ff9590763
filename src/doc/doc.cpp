// Doc, and the functions on updates.
#include <algorithm>
#include <random>

#include "content/cursor.hpp"
#include "crdt/inspect.hpp"
#include "doc/access.hpp"
#include "encoding/utf16.hpp"

namespace syncline::doc {

using internal::Access;

namespace {

crdt::Doc& document(const std::shared_ptr<internal::State>& state) {
  if (state == nullptr) [[unlikely]]
    internal::throw_gone("the document was moved from");
  return *state->doc;
}

SharedType open_root(const std::shared_ptr<internal::State>& state, std::string_view asked,
                     crdt::TypeKind kind) {
  const std::string name = encoding::to_wire_utf8(asked);
  crdt::SharedType* const root = document(state).root(name, kind).take_or_throw();
  return Access::wrap(*state, *root);
}

void close(const std::shared_ptr<internal::State>& state) {
  if (state == nullptr) return;
  state->closing.each([](const auto& listener) { listener(); });
  state->doc.reset();
}

crdt::StateVector read_state_vector(ByteView bytes) {
  return bytes.empty() ? crdt::StateVector() : crdt::StateVector::decode(bytes).take_or_throw();
}

}  // namespace

void internal::throw_gone(const char* message) { throw Error(Code::kGone, message); }

void internal::require_no_transaction(crdt::Doc& doc, const char* action) {
  if (engine_of(doc).in_transaction())
    throw Error(Code::kConflict, "inside",
                std::string(action) + " cannot be part of a transaction");
}

crdt::Snapshot internal::readable_snapshot(crdt::Doc& doc, const Snapshot& snapshot) {
  if (doc.options().gc)
    throw Error(Code::kConflict,
                "this document discards deleted content: create it with {.gc = false} to read "
                "snapshots");
  require_no_transaction(doc, "reading a snapshot");
  crdt::Snapshot decoded = crdt::decode_snapshot_v1(snapshot.bytes).take_or_throw();
  if (!doc.state_vector().covers(decoded.state))
    throw Error(Code::kMalformed, "the snapshot belongs to another document or a later version");
  return decoded;
}

Doc::Doc(DocOptions options) : state_(std::make_shared<internal::State>()) {
  const std::uint64_t client = options.client_id ? *options.client_id : std::random_device()();
  if (client > encoding::kMaxSafeInteger)
    throw Error(Code::kMalformed,
                "invalid client ID " + std::to_string(client) + ": it must be below 2^53");
  state_->doc = std::make_unique<crdt::Doc>(crdt::DocOptions{.client = client, .gc = options.gc});
  state_->engine = &engine_of(*state_->doc);
}

Doc::~Doc() { close(state_); }

Doc& Doc::operator=(Doc&& other) noexcept {
  if (this != &other) close(std::exchange(state_, std::move(other.state_)));
  return *this;
}

std::uint64_t Doc::client_id() const { return document(state_).client(); }

Map Doc::map(std::string_view name) {
  return open_root(state_, name, crdt::TypeKind::kMap).as<Map>();
}
Array Doc::array(std::string_view name) {
  return open_root(state_, name, crdt::TypeKind::kArray).as<Array>();
}
Text Doc::text(std::string_view name) {
  return open_root(state_, name, crdt::TypeKind::kText).as<Text>();
}
Xml Doc::xml(std::string_view name) {
  return open_root(state_, name, crdt::TypeKind::kXmlFragment).as<Xml>();
}

std::vector<std::pair<std::string, Kind>> Doc::roots() const {
  const crdt::Doc& doc = document(state_);
  std::vector<std::pair<std::string, Kind>> all;
  for (const auto& [name, kind] : doc.roots())
    all.emplace_back(name, internal::public_kind(crdt::kind_of_root(doc, name)));
  std::ranges::sort(all);
  return all;
}

void Doc::run(void (*function)(void*), void* body) {
  crdt::Doc& doc = document(state_);
  // As crdt::Doc::transact, but with both ends inlined, which pays for the call through `function`.
  crdt::Engine& engine = *state_->engine;
  if (engine.reopen() == nullptr) return doc.transact([=](crdt::Transaction&) { function(body); });
  try {
    function(body);
  } catch (...) {
    engine.close_and_throw(std::current_exception());
  }
  engine.close();
}

void Doc::run(void (*function)(void*), void* body, const Value& origin) {
  document(state_).transact([=](crdt::Transaction&) { function(body); }, origin);
}

void Doc::apply_update(ByteView update, const ApplyOptions& options) {
  crdt::Doc& doc = document(state_);
  (options.format == Format::kV1 ? doc.apply_update_v1(update, options.origin)
                                 : doc.apply_update_v2(update, options.origin))
      .take_or_throw();
}

bool Doc::has_pending() const { return document(state_).has_pending(); }

Bytes Doc::state_vector() const { return document(state_).state_vector().encode(); }

Bytes Doc::encode_state_as_update(ByteView state_vector, Format format) const {
  const crdt::StateVector since = read_state_vector(state_vector);
  return format == Format::kV1 ? document(state_).encode_state_as_update_v1(since)
                               : document(state_).encode_state_as_update_v2(since);
}

Handle Doc::on_update(Callback<void(const UpdateEvent&)> listener, Format format) {
  auto notify = [listener = std::move(listener)](const Bytes& update,
                                                 crdt::Transaction& transaction) {
    listener({update, transaction.origin(), transaction.local()});
  };
  return format == Format::kV1 ? document(state_).on_update(std::move(notify))
                               : document(state_).on_update_v2(std::move(notify));
}

std::optional<AbsolutePosition> Doc::resolve(const RelativePosition& position) const {
  const auto found = content::resolve_cursor(position, document(state_));
  if (!found) return std::nullopt;
  return AbsolutePosition{Access::wrap(*state_, *found->type), found->index};
}

Snapshot Doc::snapshot() const { return {crdt::encode_snapshot_v1(document(state_).snapshot())}; }

Doc Doc::restore(const Snapshot& snapshot) const {
  crdt::Doc& from = document(state_);
  Doc restored;
  crdt::create_doc_from_snapshot(from, internal::readable_snapshot(from, snapshot),
                                 *restored.state_->doc)
      .or_throw();
  return restored;
}

Bytes merge_updates(const std::vector<Bytes>& updates, Format format) {
  return (format == Format::kV1 ? crdt::merge_updates_v1(updates) : crdt::merge_updates_v2(updates))
      .take_or_throw();
}

Bytes diff_update(ByteView update, ByteView state_vector, Format format) {
  const crdt::StateVector since = read_state_vector(state_vector);
  return (format == Format::kV1 ? crdt::diff_update_v1(update, since)
                                : crdt::diff_update_v2(update, since))
      .take_or_throw();
}

Bytes state_vector_of(ByteView update, Format format) {
  auto decoded =
      format == Format::kV1 ? crdt::decode_update_v1(update) : crdt::decode_update_v2(update);
  return crdt::state_vector_of(std::move(decoded).take_or_throw()).encode();
}

Bytes convert_update(ByteView update, Format to) {
  return (to == Format::kV2 ? crdt::convert_update_v1_to_v2(update)
                            : crdt::convert_update_v2_to_v1(update))
      .take_or_throw();
}

std::vector<std::pair<std::uint64_t, std::uint64_t>> decode_state_vector(ByteView state_vector) {
  const crdt::StateVector decoded = read_state_vector(state_vector);
  std::vector<std::pair<std::uint64_t, std::uint64_t>> clocks;
  for (const auto& [client, clock] : decoded.clocks()) clocks.emplace_back(client, clock);
  std::ranges::sort(clocks);
  return clocks;
}

}  // namespace syncline::doc
