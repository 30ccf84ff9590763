// ClusterStorage: the storage port on JetStream, for the objects of one thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "cluster/catalog.hpp"
#include "cluster/object_log.hpp"
#include "storage/storage.hpp"

namespace syncline::cluster {

/// Thread: the executor of its streams.
class ClusterStorage final : public storage::Storage, private storage::HeadSource {
 public:
  struct Hooks {
    /// See LogContext.
    std::function<void(const std::string& hub, Done<bool>)> is_alive;
    std::function<bool()> holds_lease = {};
    /// Answers writable(); may be null.
    std::function<Result<void>()> health = {};
  };

  /// `streams` must outlive it.
  ClusterStorage(Streams& streams, Hooks hooks);

  /// Sets the owner that claims name. REQUIRES: first call, or after lose_all().
  void set_self(Endpoint self) { context_.self = std::move(self); }
  void set_check_snapshot(CheckSnapshot check) { context_.check_snapshot = std::move(check); }
  /// Gives up all objects, and fails all calls at once.
  void lose_all(const Error& error);

  /// See ObjectLog::locate().
  void locate(const std::string& url, ClaimTerms terms, Done<std::optional<Endpoint>> done);
  bool owns(const std::string& url) const;
  std::vector<std::string> known_objects() const;
  /// Makes `successor` the owner of `url`, once the pending writes of the object and of the keys
  /// that begin with one of `prefixes` have ended. After a failure either hub may own it.
  void hand_over(const std::string& url, const std::vector<std::string>& prefixes,
                 Endpoint successor, Done<void> done);

  /// Frees the state of the objects that are not `in_use` and had no call since the last sweep. The
  /// hub still owns them, apart from those that were never written.
  void sweep(const std::function<bool(const std::string& url)>& in_use);
  /// REQUIRES: no room is open.
  void remove_blank_claims();
  std::size_t objects_owned() const;
  std::uint64_t takeovers() const { return context_.takeovers; }
  std::uint64_t moves() const { return moves_; }

  storage::Ticket append(std::vector<storage::Record> records,
                         std::function<void(Result<storage::Ticket>)> on_durable) override;
  void load(const std::string& object,
            std::function<void(Result<std::optional<storage::Stored>>)> done) override;
  void fold(const std::string& object, std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from,
            std::function<void(Result<void>)> done) override;
  void list(const std::string& glob, const std::string& after, std::size_t limit,
            std::function<void(Result<std::vector<storage::ListEntry>>)> done) override;
  void measure(const std::string& glob, const std::string& after, std::size_t limit,
               std::function<void(Result<std::vector<storage::ListEntry>>)> done) override;
  storage::HeadSource* head_source() override { return this; }
  Result<void> writable() const override { return health_ ? health_() : Result<void>(); }
  bool has_space_for_file(std::uint64_t bytes) const override;

 private:
  struct Known {
    Known(LogContext& context, const std::string& url) : log(context, url) {}

    ObjectLog log;
    bool used = true;
  };

  void take_changes(std::function<void(Result<storage::HeadChanges>)> done) override;
  void list_among(std::vector<std::string> objects, const std::string& glob, std::size_t limit,
                  std::function<void(Result<std::vector<storage::ListEntry>>)> done) override;
  /// Passes `query` to the catalog once the earlier appends have ended.
  void ask_catalog(Catalog::Query query);

  ObjectLog& log_of(const std::string& url);

  LogContext context_;
  const std::function<Result<void>()> health_;
  std::unordered_map<std::string, Known> objects_;
  /// Those keys of `objects_` that are attachments.
  std::set<std::string> attachment_keys_;
  /// The number of open appends of each object that has some.
  std::unordered_map<std::string, std::size_t> appending_;
  Catalog catalog_;
  storage::Ticket last_ticket_ = 0;
  std::uint64_t moves_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::cluster
