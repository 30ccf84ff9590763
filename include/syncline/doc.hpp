// The CRDT engine alone: Yjs 13 documents for programs that bring their own transport.
//
//     syncline::doc::Doc alice, bob;
//     const auto sending = alice.on_update([&](const auto& event) { bob.apply_update(event.update);
//     }); alice.text("notes").insert(0, "Hello"); bob.text("notes").string();   // "Hello"
//
// Link syncline::doc, which uses no sockets, threads, SQLite or OpenSSL. Failures throw
// syncline::Error.
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "syncline/callback.hpp"
#include "syncline/doc_awareness.hpp"
#include "syncline/doc_types.hpp"
#include "syncline/doc_undo.hpp"

namespace syncline::doc {

/// Yjs's two encodings of an update. Providers send kV1; kV2 is smaller for whole documents.
enum class Format { kV1, kV2 };

struct DocOptions {
  /// Random by default. No two documents that exchange updates may share one.
  std::optional<std::uint64_t> client_id{};
  /// Whether to discard deleted content. Set it to false to read snapshots.
  bool gc = true;
};

struct ApplyOptions {
  Format format = Format::kV1;
  /// Reported to observers and update listeners, for example to avoid sending an update back.
  Value origin{};
};

/// The result of one transaction. Its references are valid only during the listener's call.
struct UpdateEvent {
  const Bytes& update;
  const Value& origin;
  /// False if an applied update made the change.
  bool local;
};

/// Where a RelativePosition is now.
struct AbsolutePosition {
  SharedType type;
  std::size_t index = 0;
};

/// Y.Doc. Movable; its types, handles and undo managers stay valid, and calls on the moved-from
/// document throw kGone. Do not destroy it in one of its own callbacks.
///
/// Thread: one at a time, for reads too, including everything obtained from it.
class Doc {
 public:
  /// Throws kMalformed for a client ID from 2^53 on.
  explicit Doc(DocOptions options);
  Doc() : Doc(DocOptions()) {}
  ~Doc();
  Doc(Doc&& other) noexcept = default;
  Doc& operator=(Doc&& other) noexcept;

  /// It changes if an applied update has used the same one.
  std::uint64_t client_id() const;

  /// These return the root with that name, which always exists. They throw kSchema if it was
  /// opened as another kind.
  Map map(std::string_view name);
  Array array(std::string_view name);
  Text text(std::string_view name);
  Xml xml(std::string_view name);
  /// Returns the roots by name. For one that has not been opened here, its content shows the kind.
  std::vector<std::pair<std::string, Kind>> roots() const;

  /// Runs `body` as one transaction, which makes one update and one event for each type. A nested
  /// call joins the outer transaction. If `body` throws, its earlier changes stay.
  template <std::invocable Body>
  void transact(Body body) {
    run(&call<Body>, &body);
  }
  template <std::invocable Body>
  void transact(const Value& origin, Body body) {
    run(&call<Body>, &body, origin);
  }

  /// Applies an update, in any order and any number of times. Parts that depend on a missing update
  /// wait for it. Throws kMalformed or kTooLarge, and changes nothing then.
  void apply_update(ByteView update, const ApplyOptions& options = {});
  /// Whether parts of applied updates are waiting.
  bool has_pending() const;
  /// Returns the encoded state vector, which tells a peer what this document has.
  Bytes state_vector() const;
  /// Returns everything that a document with that state vector lacks; with none, the whole
  /// document. Throws kMalformed.
  Bytes encode_state_as_update(ByteView state_vector = {}, Format format = Format::kV1) const;
  /// Calls `listener` after each transaction that changed the document.
  Handle on_update(Callback<void(const UpdateEvent&)> listener, Format format = Format::kV1);

  /// Returns nullopt if the position's edit has not arrived, or its type was deleted.
  std::optional<AbsolutePosition> resolve(const RelativePosition& position) const;

  Snapshot snapshot() const;
  /// Returns a new document with the content at `snapshot`. Throws kMalformed for a snapshot of
  /// another document, and kConflict if this one has `gc` or is in a transaction.
  Doc restore(const Snapshot& snapshot) const;

 private:
  template <typename Body>
  static void call(void* body) {
    (*static_cast<Body*>(body))();
  }
  void run(void (*function)(void*), void* body);
  void run(void (*function)(void*), void* body, const Value& origin);

  std::shared_ptr<internal::State> state_;
};

// These work on updates without a document, and throw kMalformed or kTooLarge.

/// Returns one update with the effect of all.
Bytes merge_updates(const std::vector<Bytes>& updates, Format format = Format::kV1);
/// Returns the part of `update` that a document with that state vector lacks.
Bytes diff_update(ByteView update, ByteView state_vector, Format format = Format::kV1);
/// Returns the encoded state vector of a document that has only `update`.
Bytes state_vector_of(ByteView update, Format format = Format::kV1);
/// Re-encodes an update that is in the other format.
Bytes convert_update(ByteView update, Format to);
/// Returns each client's ID and the number of units that it has written.
std::vector<std::pair<std::uint64_t, std::uint64_t>> decode_state_vector(ByteView state_vector);

}  // namespace syncline::doc
