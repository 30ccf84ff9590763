#include "host/webhooks.hpp"

#include <algorithm>
#include <map>

#include "base/log.hpp"
#include "host/host.hpp"
#include "storage/attachment_keys.hpp"
#include "stored/read_head.hpp"

namespace syncline::host {

Webhooks::Webhooks(Executor& executor, Clock& clock, Random& random, Host& host)
    : executor_(executor),
      host_(host),
      dispatcher_(
          {executor, clock, random, *this,
           [this](stored::ReceiverId receiver, Duration until) { share_pause(receiver, until); }}) {
}

void Webhooks::share_pause(stored::ReceiverId receiver, Duration until) {
  for (std::size_t shard = 0; shard < host_.bus().shards(); ++shard)
    if (shard != host_.bus().shard())
      host_.post(shard, [=](Host& other) { other.webhooks().dispatcher().pause(receiver, until); });
}

void Webhooks::configure(const std::vector<webhook::Receiver>& receivers,
                         transport::HttpClient* http, webhook::HmacSha256 hmac) {
  const std::size_t concurrency =
      std::max(webhook::kDeliveriesPerHub / host_.bus().shards(), webhook::kDeliveriesPerThread);
  dispatcher_.configure(receivers, {.http = http, .hmac = hmac, .concurrency = concurrency});
}

void Webhooks::edit(const std::string& url, const stored::OutboxEdit& change,
                    const std::function<void(Result<void>)>& done) {
  const auto on_edited = [this, alive = scope_.watch(), url, change,
                          done](const Result<void>& edited) {
    // A stopping hub leaves its events to the next process.
    if (alive.expired() || (!edited.ok() && edited.error().reason() == "shutdown")) return;
    if (edited.ok() || host_.cluster() == nullptr) return done(edited);
    host_.cluster()->claim(url, [change, done, edited](const Result<bool>& owned) {
      if (!owned.ok() || *owned) return done(edited);
      stored::EventOutbox none;
      change(none);
      done({});
    });
  };
  host_.rooms().edit_outbox(url, change, on_edited);
}

// ---- recovery ----

void Webhooks::recover() {
  if (!dispatcher_.enabled()) return;
  scan_again_ = std::exchange(scanning_, true);
  if (!scan_again_) scan({});
}

void Webhooks::recover_after(Duration delay) {
  if (scanning_)
    scan_again_ = true;
  else
    timer_ = executor_.after(delay, [this] { recover(); });
}

void Webhooks::scan(const std::string& after) {
  host_.rooms().ports().storage.list(
      {}, after, room::kListEntries,
      scope_.bind([this](const Result<std::vector<storage::ListEntry>>& page) {
        if (!page.ok()) return end_scan(page.error());
        distribute(*page);
        const bool more =
            page->size() == room::kListEntries && !storage::is_attachment_key(page->back().object);
        more ? scan(page->back().object) : end_scan({});
      }));
}

void Webhooks::end_scan(const Result<void>& result) {
  scanning_ = false;
  if (!result.ok() && result.error().reason() != storage::kClusterFault)
    log::warning("webhook",
                 "cannot look for undelivered events, will retry: " + result.error().message());
  if (!result.ok() || scan_again_)
    recover_after(tuning::kWebhookScanRetry);
  else if (host_.cluster() != nullptr)
    recover_after(tuning::kWebhookScanPeriod);
}

void Webhooks::distribute(const std::vector<storage::ListEntry>& page) {
  std::map<std::size_t, Found> by_shard;
  for (const storage::ListEntry& entry : page) {
    if (!stored::Head::may_have_events(entry.head)) continue;
    Result<stored::Head> head = stored::read_head(entry.object, entry.head);
    if (head.ok() && !head->outbox.empty())
      by_shard[host_.bus().shard_of(entry.object)].emplace_back(entry.object,
                                                                std::move(head->outbox));
  }
  for (auto& [shard, found] : by_shard)
    host_.post(shard, [its = std::move(found)](Host& other) { other.webhooks().adopt(its); });
}

void Webhooks::adopt(const Found& found) {
  for (const auto& object : found) {
    if (!dispatcher_.misses(object.first, object.second)) continue;
    if (host_.cluster() == nullptr) {
      dispatcher_.adopt(object.first, object.second);
      continue;
    }
    // Every hub finds the object, and its owner delivers.
    host_.cluster()->claim(object.first, scope_.bind([this, object](const Result<bool>& owned) {
      if (owned.ok() && *owned) dispatcher_.adopt(object.first, object.second);
      if (owned.ok()) return;
      host_.post(0, [](Host& first) { first.webhooks().recover_after(tuning::kWebhookScanRetry); });
    }));
  }
}

}  // namespace syncline::host
