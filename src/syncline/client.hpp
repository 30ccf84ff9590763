// Client: a syncer for commands: it asks a hub, waits for the answer, and fails at once where there
// is no hub.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "sync/syncer.hpp"
#include "syncline/hub_route.hpp"
#include "syncline/runtime.hpp"
#include "syncline/syncer.hpp"

namespace syncline {

struct ClientOptions {
  /// `hyperty://domain/name`. May be empty with an identity provider's token.
  std::string identity;
  /// `ws://host:port`, `wss://host`
  std::string hub;
  std::string token = {};
  sync::SyncerHooks hooks = {};
  HubRoute route = {};
};

/// Whether applying the update `state` would leave `doc` as it is. Error: kMalformed.
Result<bool> has_all_of(const crdt::Doc& doc, ByteView state);

/// Every call blocks until the hub answered, and throws the Error it failed with: kUnavailable
/// where the hub cannot be reached, else as syncline::Syncer. Thread: any; one call at a time.
class Client {
 public:
  /// Throws kMalformed for an identity or URL that is not one. Waits for the hub only if it has
  /// to ask for the identity.
  explicit Client(ClientOptions options);
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  DataObject create(const std::string& url, const Value& initial,
                    const CreateOptions& options = {});
  /// A live copy, for `watch`.
  DataObject subscribe(const std::string& url);
  void remove(const std::string& url);
  /// Asks the syncer for something that only succeeds or fails.
  void request(const std::function<void(sync::Syncer&, sync::Done<void>)>& start);
  Value execute(const std::string& url, const std::string& method, const Value& parameters);

  Value read(const std::string& url, const bus::Place& place = {});
  Value describe(const std::string& url);
  /// Returns `bytes_before` and `bytes_after`.
  Value compact(const std::string& url);
  /// Sends a `history` request (docs/reference/protocol.md#history).
  Value history(const std::string& url, const std::string& op, const Value& arguments);
  /// Sends a request that is safe to repeat, and returns the value of its reply.
  Value query(bus::Body request);
  /// All objects that match, however many answers that takes.
  std::vector<bus::Entry> list(const std::string& glob);
  EditResult edit(const std::string& url, const bus::Place& place, std::vector<bus::EditOp> ops);
  /// The whole object as update v1.
  Bytes fetch(const std::string& url);
  /// Creates an object from a document (update v1), or merges it into the one that is there;
  /// returns when it is stored. Returns false if the object had all of it. Throws what the room
  /// refused it with.
  bool import(const std::string& url, const Bytes& update, const CreateOptions& options = {});
  /// Waits until what was written to subscribed objects is acknowledged.
  void flush();

  const std::string& identity() const { return syncer_->identity(); }
  const std::shared_ptr<Runtime>& runtime() const { return runtime_; }

 private:
  DataObject created(const std::string& url,
                     const std::function<void(sync::Done<sync::Object>)>& start);
  /// What the room refused since the last request.
  void throw_refused();

  std::shared_ptr<Runtime> runtime_;
  std::unique_ptr<transport::Connector> connector_;
  /// The last write that was refused, for import.
  std::shared_ptr<std::unique_ptr<Error>> refused_;
  std::unique_ptr<sync::Syncer> syncer_;
};

}  // namespace syncline
