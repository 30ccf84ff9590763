// Webhooks: connects a thread's webhook dispatcher to its host, and finds the undelivered events
// that an earlier process or another hub has left in the storage.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/callback_scope.hpp"
#include "storage/storage.hpp"
#include "webhook/dispatcher.hpp"

namespace syncline::host {

class Host;

/// Idle until it is configured. Identity. Thread: the host's executor.
class Webhooks final : private webhook::Outboxes {
 public:
  /// `host` may still be under construction.
  Webhooks(Executor& executor, Clock& clock, Random& random, Host& host);

  /// `http` must outlive the host; it may be null without receivers. REQUIRES: called on every
  /// shard, and recover() afterwards.
  void configure(const std::vector<webhook::Receiver>& receivers, transport::HttpClient* http,
                 webhook::HmacSha256 hmac);
  /// Reads the metadata of all objects in the background, and schedules their events on their
  /// shards. Does nothing without receivers. REQUIRES: the first shard.
  void recover();

  webhook::Dispatcher& dispatcher() { return dispatcher_; }

 private:
  using Found = std::vector<std::pair<std::string, stored::EventOutbox>>;

  void edit(const std::string& url, const stored::OutboxEdit& change,
            const std::function<void(Result<void>)>& done) override;

  void share_pause(stored::ReceiverId receiver, Duration until);
  void scan(const std::string& after);
  void distribute(const std::vector<storage::ListEntry>& page);
  void adopt(const Found& found);
  void end_scan(const Result<void>& result);
  void recover_after(Duration delay);

  Executor& executor_;
  Host& host_;
  webhook::Dispatcher dispatcher_;
  bool scanning_ = false;
  /// The scan in progress may miss something, so another one follows soon.
  bool scan_again_ = false;
  Handle timer_;
  CallbackScope scope_;
};

}  // namespace syncline::host
