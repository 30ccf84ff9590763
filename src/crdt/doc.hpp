// Doc: one document, the unit of integration. Yjs 13's model and merge rules (YATA);
// docs/internals/crdt.md tells how.
//
// A Doc has no clock, socket or thread. It is touched by one thread at a time: its owner's.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/function_ref.hpp"
#include "crdt/snapshot.hpp"
#include "crdt/types.hpp"
#include "crdt/update.hpp"
#include "syncline/handle.hpp"

namespace syncline::crdt {

struct DocOptions {
  /// The client id for structs made here. REQUIRES: below 2^53, drawn at random for every load of a
  /// document.
  ClientId client = 0;
  /// Replace the content of what is deleted, as Yjs does; off keeps it for snapshots.
  bool gc = true;
  /// Delete formats that others' changes left without effect, as Yjs does: in local transactions of
  /// their own. Off where nothing may be written that no user wrote: in rooms.
  bool cleanup = true;
  std::string guid{};
};

class Engine;
class UndoManager;

/// Whatever the caller says a change came from; compared by value. Null for plain local changes.
using Origin = Value;

/// One transaction: the changes of a `transact` body or of one applied update. Valid during its
/// callbacks only.
class Transaction {
 public:
  virtual Doc& doc() const = 0;
  virtual const Origin& origin() const = 0;
  /// The manager whose undo or redo this is; nullptr for everything else.
  virtual const UndoManager* undone_by() const = 0;
  /// False for applied updates.
  virtual bool local() const = 0;
  /// What the transaction deleted.
  virtual const DeleteSet& deletes() const = 0;
  /// Clocks before and after (after: only once the body is done).
  virtual const StateVector& before() const = 0;
  virtual const StateVector& after() const = 0;

 protected:
  ~Transaction() = default;
};

/// Whether Applied::update is wanted.
enum class Relay { kNo, kYes };

/// Whether local writes that a replacing document lacks may have left the process.
enum class DroppedWrites { kUnsent, kMaybeSent };

/// What applying an update did.
struct Applied {
  /// What became part of the document, re-encoded as v1: what a room relays and logs. Empty where
  /// nothing changed, inside an open transaction (whose end will tell), and without Relay::kYes.
  Bytes update;
  /// Structs or deletions, of this update or of earlier ones, wait for something the document
  /// lacks.
  bool pending = false;
  /// The update advanced this document's own client id, so a new one was taken (drawn from
  /// DocOptions::client by a fixed mixing, or set with set_client()).
  bool client_changed = false;
};

/// One document. Identity: neither copied nor moved (shared types point to it).
class Doc {
 public:
  explicit Doc(DocOptions options);
  ~Doc();
  Doc(const Doc&) = delete;
  Doc& operator=(const Doc&) = delete;

  ClientId client() const;
  /// REQUIRES: no structs of `client` here, no open transaction.
  void set_client(ClientId client);
  /// Takes over the client id of a document whose place this one takes. REQUIRES: that id's clock
  /// is the same in both, so that no id is made twice; no open transaction.
  void continue_client(const Doc& earlier);
  /// Writes under `client` from its current clock. REQUIRES: no other document writes under it.
  void continue_client(ClientId client);
  /// From now on, writes keys that are overwritten often under client IDs of their own, so that the
  /// document does not grow with its age (hot_keys.hpp).
  void use_hot_keys();
  /// The same with the IDs of `earlier`, whose place this document takes. Does nothing if `earlier`
  /// has no hot keys.
  void continue_hot_keys(const Doc& earlier, DroppedWrites dropped);
  /// Whether `client` is this document's client ID, or that of one of its hot keys.
  bool writes_under(ClientId client) const;
  const DocOptions& options() const;

  /// The root of that name, defined with this kind if it has none yet. Error kSchema where it has
  /// another.
  Result<SharedType*> root(std::string_view name, TypeKind kind);
  /// Every root that was ever named, here or in an update, in order of first mention.
  std::vector<std::pair<std::string, TypeKind>> roots() const;
  /// An existing root, whatever its kind; nullptr where there is none. Does not define it.
  SharedType* find_root(std::string_view name) const;

  /// Runs `body` as one transaction; inside another it joins that one (and its origin). An
  /// exception out of `body` lets what was done stand, runs the callbacks, and goes on to the
  /// caller.
  void transact(std::invocable<Transaction&> auto&& body) {
    Transaction* const transaction = reopen();
    if (transaction == nullptr) return transact_anew(body);
    try {
      body(*transaction);
    } catch (...) {
      close_and_rethrow();
    }
    close();
  }
  void transact(FunctionRef<void(Transaction&)> body, Origin origin);

  /// Integrates an update that was decoded (and judged). Structs whose dependencies are missing
  /// wait in the document as pending and are part of encode_state_as_update, as in Yjs. Already
  /// known parts are skipped.
  /// Makes an open transaction a remote one, as in Yjs.
  Applied apply(Update update, Origin origin = {}, Relay relay = Relay::kNo);
  /// Decodes and applies. On error nothing changed.
  Result<Applied> apply_update_v1(ByteView update, Origin origin = {}, Relay relay = Relay::kNo);
  Result<Applied> apply_update_v2(ByteView update, Origin origin = {}, Relay relay = Relay::kNo);

  /// What of `update` could not be integrated now: for each client the clock that is missing before
  /// it. Empty: apply would leave nothing pending (deletions of unknown structs count too).
  StateVector unmet(const Update& update) const;

  /// Everything that a document at `since` lacks, and the whole delete set; pending parts included.
  Bytes encode_state_as_update_v1(const StateVector& since = {}) const;
  Bytes encode_state_as_update_v2(const StateVector& since = {}) const;
  /// Takes in what encode_state_as_update_v1() of another document said in this process. The limits
  /// of updates (tuning.hpp) are for strangers: a document may have outgrown them bit by bit.
  void load_own_state(ByteView state);
  /// All of it as one piece of bytes for a disk (stored_state.hpp), smaller than an update.
  Bytes encode_stored_state() const;
  /// Makes this the document that was stored, as if its state had been applied to an empty one. Its
  /// structs are not read yet: it sleeps, and answers for its texts (string() and size() of roots)
  /// and its state vector; whatever else is asked wakes it. Error, and an empty document still:
  /// kMalformed for damaged bytes, kUnavailable for a format that a newer version wrote. REQUIRES:
  /// nothing is here and nobody observes; the bytes were written by encode_stored_state() (a
  /// stranger's, with checksums that fit, could abort the program when it wakes).
  Result<void> load_stored_state(ByteView bytes);
  StateVector state_vector() const;
  /// About what its structs and contents take in memory.
  std::size_t bytes() const;
  DeleteSet delete_set() const;
  Snapshot snapshot() const;
  bool has_pending() const;
  /// Whether structs wait (Yjs's pendingStructs), also such as are known already but refer to what
  /// is not.
  bool has_pending_structs() const;
  bool has_pending_deletes() const;

  /// Calls `listener` with the v1 update of each transaction that changed anything. No call, no
  /// encoding, without listeners.
  Handle on_update(std::function<void(const Bytes& update, Transaction&)> listener);
  /// The same in v2, after the listeners of on_update.
  Handle on_update_v2(std::function<void(const Bytes& update, Transaction&)> listener);
  /// Calls `listener` at the end of each transaction, after observers and before updates.
  Handle on_after_transaction(std::function<void(Transaction&)> listener);

  /// The subdocuments that this document names, by ID. Their content is no part of it.
  std::vector<Subdoc> subdocs() const;

 private:
  friend Engine& engine_of(Doc& doc);
  friend struct Footprint;
  // The two ends of a transaction (Engine::reopen), so that its body stays part of the caller.
  Transaction* reopen();
  void close();
  [[noreturn]] void close_and_rethrow();
  void transact_anew(FunctionRef<void(Transaction&)> body);

  /// The way in, which wakes a document that sleeps and lets its structs catch up with what was
  /// typed.
  class Door {
   public:
    explicit Door(std::unique_ptr<Engine> engine);
    ~Door();
    Engine& operator*() const;
    Engine* operator->() const { return &**this; }
    /// For who opens a transaction.
    Engine& awake() const;
    /// For what a sleeping document knows.
    Engine& as_it_is() const { return *engine_; }

   private:
    std::unique_ptr<Engine> engine_;
  };
  Door engine_;
};

}  // namespace syncline::crdt
