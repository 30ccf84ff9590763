// Transfers: a syncer's uploads and downloads of files, part by part.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/callback_scope.hpp"
#include "sync/requests.hpp"
#include "syncline/files.hpp"

namespace syncline::sync {

/// An upload has `read`, and a download has `file` and `write`.
struct Transfer {
  std::string url;
  std::string file = {};
  std::string type = {};
  /// Of an upload; 0 if it is not known.
  std::uint64_t size = 0;
  /// Returns the next bytes: as many as asked for, except at the end.
  std::function<Result<Bytes>(std::size_t bytes)> read = {};
  std::function<Result<void>(ByteView bytes)> write = {};
  /// May be null. It may cancel the transfer.
  std::function<void(const TransferProgress&)> on_progress = {};
  /// Gets `{file, size, type}`.
  std::function<void(Result<Value>)> done = {};
};

/// Returns the ID in what an upload gave, or `file` itself if it is a string. Errors: kMalformed.
Result<std::string> file_id(const Value& file);

/// Runs a few transfers at a time, in the order of their calls. Identity. Thread: its executor.
class Transfers {
 public:
  using Id = std::uint64_t;
  /// Sends a request that is never repeated, and calls back in a later turn.
  using Request = std::function<void(bus::File, Requests::Done)>;

  Transfers(Executor& executor, Request request)
      : executor_(executor), request_(std::move(request)) {}

  /// `done` is not called from inside.
  Id start(Transfer transfer);
  /// Fails the transfer with kUnavailable "cancelled". False if it is too late for that.
  bool cancel(Id id);
  void fail_all(const Error& why);

  void remove(const std::string& url, const std::string& file,
              std::function<void(Result<void>)> done);
  /// Appends the files behind those of `found`.
  void list(const std::string& url, std::vector<Value> found,
            std::function<void(Result<std::vector<Value>>)> done);

 private:
  struct Running {
    Transfer transfer;
    bool is_started = false;
    /// What the host has said of the file.
    Value about = {};
    /// The bytes that were asked for or sent, and those that are done.
    std::uint64_t requested = 0;
    std::uint64_t finished = 0;
    std::size_t open_parts = 0;
    bool has_read_all = false;
    bool is_finishing = false;
    /// The parts of a download that have overtaken an earlier one, by their offsets.
    std::map<std::uint64_t, SharedBytes> early = {};
  };

  Running* find(Id id);
  /// Calls `next(running, reply)` unless the transfer has ended. An error ends it.
  template <typename Reply, typename Next>
  void ask(Id id, bus::File request, Next next);
  void start_waiting();
  void begin_upload(Id id);
  void send_parts(Id id);
  void begin_download(Id id);
  void request_parts(Id id);
  void write_parts(Id id);
  void report_progress(Id id);
  void abort_upload(const std::string& url, const std::string& file);
  void end(Id id, Result<Value> result);

  Executor& executor_;
  const Request request_;
  std::map<Id, std::shared_ptr<Running>> transfers_;
  Id last_id_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::sync
