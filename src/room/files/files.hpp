// Files: answers the requests for one object's files, and keeps its uploads in progress.
//
// An upload lives in this room's memory. If the room ends first, the upload fails and is erased.
// See docs/internals/decisions/0103-files.md.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "base/callback_scope.hpp"
#include "room/services.hpp"
#include "stored/files/file_store.hpp"

namespace syncline::room {

/// Identity. Thread: the room's executor.
class Files {
 public:
  /// `room` must outlive it.
  explicit Files(const RoomServices& room)
      : room_(room), store_(room.ports.storage, room.state.head.origin()) {}

  /// Takes a bus::File that has passed the gate.
  void receive(const bus::Message& message);
  /// Answers the bus::Describe `message` with `description`, after setting its `files` and
  /// `file_bytes`. If the records cannot be read, it leaves those as they are.
  void send_with_totals(const bus::Message& message, bus::ValueReply description);
  /// Rejects the open requests, and erases the uploads in progress.
  void abort();
  /// Whether a request to delete a file is open.
  bool is_deleting() const;
  bool idle() const { return open_.empty() && uploads_.empty(); }

 private:
  /// Numbers an open request.
  using Call = std::uint64_t;
  struct Open {
    bus::Message message;
    /// Counts its bytes in the host's backlog.
    Handle counted;
    /// Set if `message` is a bus::Describe, which waits for the records.
    std::optional<bus::ValueReply> description = {};
  };
  struct Upload {
    bus::Address session;
    /// `size` counts the stored bytes.
    stored::FileRecord record;
    std::uint64_t announced_bytes = 0;
    /// Its open requests. The first one is being stored.
    std::deque<Call> calls = {};
    Handle timeout = {};
    /// For an attached file: the digest of the stored parts, and the one that its ID stands for.
    std::optional<bus::FileDigest> digest = {};
    Bytes promised_digest = {};
    /// Counts reserved_bytes() for the object's tenant.
    Handle reservation = {};

    std::uint64_t reserved_bytes() const { return std::max(announced_bytes, record.size); }
  };

  const bus::File& request_of(Call call) const;
  /// Wraps a callback of the store, so that it runs in a turn of the room unless abort() came
  /// first.
  template <typename T, typename Next>
  stored::FileStore::Done<T> in_turn(Next next);
  void reply(Call call, bus::Body body);
  void reply_value(Call call, Value value);
  void reject(Call call, const Error& error);

  void load_records();
  /// Finds out whether the upload of an incomplete file has been finished since it was listed.
  void settle(const std::string& file);
  void add_file(const std::string& file, stored::FileRecord record);
  /// Dispatches the requests that have waited for the records.
  void finish_loading(const Result<void>& loaded);
  void dispatch_when_loaded(Call call);
  void dispatch(Call call);

  void begin(Call call);
  void attach(Call call);
  void enqueue(Call call);
  void store_next(const std::string& file);
  Result<void> check_write(const Upload& upload, const bus::File& request) const;
  /// Whether the object may have a further file of `bytes`, beside the upload `except`.
  Result<void> check_space(std::uint64_t bytes, const Upload* except) const;
  void reserve_for_tenant(Upload& upload) const;
  void stored(const std::string& file, const Result<void>& result);
  void abort_uploads(Call call);
  void end_upload(const std::string& file, const Error& why);
  /// Keeps `file` from being attached until the returned function is called.
  std::function<void()> mark_erasing(const std::string& file);

  void read(Call call, const stored::FileRecord& record);
  void remove(Call call, const stored::FileRecord& record);
  void list(Call call);

  const RoomServices& room_;
  const stored::FileStore store_;
  std::map<Call, Open> open_;
  Call last_call_ = 0;
  /// The complete files, once they are loaded.
  stored::FileStore::Records files_;
  std::uint64_t file_bytes_ = 0;
  bool is_loaded_ = false;
  /// The incomplete files that the load has yet to settle.
  std::size_t unsettled_ = 0;
  std::map<std::string, Upload> uploads_;
  /// The files whose keys are being erased. An erasure can outlive the room.
  const std::shared_ptr<std::multiset<std::string>> erasing_ =
      std::make_shared<std::multiset<std::string>>();
  CallbackScope scope_;
};

}  // namespace syncline::room
