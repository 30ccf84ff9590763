// Transfers: a syncer's uploads and downloads of files, part by part.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/callback_scope.hpp"
#include "sync/files/transfer_window.hpp"
#include "sync/requests.hpp"
#include "syncline/files.hpp"

namespace syncline::sync {

/// An upload has `read`, and a download has `file` and `write`.
struct Transfer {
  std::string url;
  std::string file = {};
  std::string type = {};
  /// 0 if it is not known. For a download it is a hint, which saves a small file a round trip.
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
/// Returns the size in what an upload gave, if it has a valid one.
std::optional<std::uint64_t> file_size(const Value& file);

/// Uploads and downloads never wait for each other, nor small files for large ones.
/// Identity. Thread: its executor.
class Transfers {
 public:
  using Id = std::uint64_t;
  /// Sends a request that is never repeated, and calls back in a later turn.
  using Request = std::function<void(bus::File, Requests::Done)>;

  Transfers(Executor& executor, Request request);

  /// `done` is not called from inside.
  Id start(Transfer transfer);
  /// Fails the transfer with kUnavailable "cancelled". False if it is too late for that.
  bool cancel(Id id);
  void fail_all(const Error& why);

  void remove(const std::string& url, const std::string& file,
              std::function<void(Result<void>)> done);
  /// Returns the path and query of a link to the file.
  void link(const std::string& url, const std::string& file, const FileUrlOptions& options,
            std::function<void(Result<std::string>)> done);
  /// Appends the files behind those of `found`.
  void list(const std::string& url, std::vector<Value> found,
            std::function<void(Result<std::vector<Value>>)> done);

 private:
  using Slot = std::shared_ptr<TransferWindow::Slot>;
  struct Direction {
    Direction(Executor& executor, std::size_t at_once);
    /// The large transfers, and the bytes of their parts.
    TransferWindow turns;
    TransferWindow parts;
    /// The bytes of the files that have less than one part.
    TransferWindow small_files;
  };
  struct Running {
    Transfer transfer;
    /// Of `turns`, or of `small_files` for a small upload.
    Slot turn = {};
    /// What the host has said of the file.
    Value about = {};
    /// The bytes that were asked for or sent, and those that are done.
    std::uint64_t requested = 0;
    std::uint64_t finished = 0;
    std::size_t open_parts = 0;
    /// Whether its next part waits for the window. Only one does, so that transfers take turns.
    bool is_waiting = false;
    bool has_read_all = false;
    bool is_finishing = false;
    /// Whether the host has stored the whole upload, so that a cancellation has to delete it.
    bool is_stored = false;
    /// The parts of a download that have overtaken an earlier one or `about`, by their offsets.
    std::map<std::uint64_t, Result<SharedBytes>> early = {};
  };

  Running* find(Id id);
  /// Calls `next(running, reply)` unless the transfer has ended. An error ends it.
  template <typename Reply, typename Next>
  void ask(Id id, bus::File request, Next next);
  /// Calls `next(running, slot)` once `weight` fits into `window`, unless the transfer has ended.
  template <typename Next>
  void enter(Id id, TransferWindow& window, std::size_t weight, Next next);
  void start_upload(Id id);
  /// `content` is the whole of a small file, or null.
  void begin_upload(Id id, const SharedBytes& content);
  void continue_upload(Id id);
  void send_part(Id id, const SharedBytes& part, const Slot& slot);
  void start_download(Id id);
  void continue_download(Id id);
  void request_part(Id id, const Slot& slot);
  void write_parts(Id id);
  void report_progress(Id id);
  void discard_upload(const std::string& url, const std::string& file, bool is_stored);
  void end(Id id, Result<Value> result);

  const Request request_;
  Direction uploads_;
  Direction downloads_;
  std::map<Id, std::shared_ptr<Running>> transfers_;
  Id last_id_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::sync
