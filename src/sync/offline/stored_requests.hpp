// StoredRequests: sends the stored uploads and deletions, until the hub has accepted or rejected
// each.
#pragma once

#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sync/offline/local_ports.hpp"
#include "sync/offline/request_store.hpp"

namespace syncline::sync {

/// Identity. Thread: its syncer's executor.
class StoredRequests {
 public:
  /// `on_deleted` gets the URL of a finished deletion, and whether it has spared a newer object.
  /// `on_changed` gets that of an object whose requests have changed.
  struct Hooks {
    std::function<void(const std::string& url, bool is_spared)> on_deleted;
    std::function<void(const std::string& url)> on_changed;
  };

  StoredRequests(const LocalPorts& ports, RequestStore& store, Hooks hooks)
      : ports_(ports), store_(store), hooks_(std::move(hooks)) {}

  /// The objects that have an unsent request.
  std::set<std::string> unsent_urls() const;
  std::size_t unsent_count() const;
  bool has_unsent(const std::string& url) const;
  bool has_deletion(const std::string& url) const;
  /// Whether it has one, or a remove() is in progress.
  bool is_leaving(const std::string& url) const {
    return leaving_.contains(url) || has_deletion(url);
  }
  /// Counts as such a remove() until the handle ends. The object's files wait meanwhile.
  Handle mark_leaving(const std::string& url);
  std::vector<RejectedEdit> rejected() const;

  /// Queues a request once it is durable. If that fails, nothing is kept of it.
  void add(StoredRequest request, Finished done);
  /// These two return false unless the object has a rejected request with that ID.
  bool resume(const std::string& url, std::uint64_t id);
  bool discard(const std::string& url, std::uint64_t id);
  void cancel(std::uint64_t id);
  /// Drops the object's requests that `is_meant`.
  void cancel_if(const std::string& url, FunctionRef<bool(const StoredRequest&)> is_meant);

  /// Calls back when the hub has answered the requests so far, except those that wait for a
  /// decision about their object. It may do so at once.
  void flush(Finished done);
  /// Calls back when the object has no deletion, or after one failed attempt. It may do so at once.
  void await_deletion(const std::string& url, std::function<void()> done);

  void on_up();
  /// The hub may have confirmed the copy.
  void on_settled(const Replica& replica);
  void on_ended(const Replica& replica);
  void on_renamed(const std::string& from, const std::string& to);
  void fail_waits(const Error& why);
  /// Also calls nothing back from then on.
  void close(const Error& why);

 private:
  struct Attempt {
    /// Tells its answers from those of an earlier attempt; 0 during a pause.
    std::uint64_t number = 0;
    Backoff backoff{tuning::kRequestRetryFirst, tuning::kRequestRetryMost};
    Handle pause = {};
  };
  struct Flush {
    std::vector<std::uint64_t> ids;
    Finished done;
  };

  bool is_unsent(std::uint64_t id) const;
  bool must_wait(const StoredRequest& request) const;
  void changed(const std::string& url);
  void send_later();
  void send_next();
  void finish_waits();
  /// Returns a callback that passes the request and a result to `next`, unless the attempt is over.
  template <typename T, typename Next>
  std::function<void(Result<T>)> step(std::uint64_t id, Next next);
  void start(std::uint64_t id);
  void described(const StoredRequest& request, const Result<bus::ValueReply>& about);
  void upload(const StoredRequest& request);
  void upload_from(const StoredRequest& request, std::uint64_t offset);
  void uploaded(const StoredRequest& request);
  void deleted(const StoredRequest& request, bool is_spared);
  void failed(const StoredRequest& request, const Error& why);
  void reject(StoredRequest request, const Error& why);

  const LocalPorts& ports_;
  RequestStore& store_;
  const Hooks hooks_;
  std::map<std::uint64_t, Attempt> attempts_;
  std::uint64_t last_attempt_ = 0;
  /// The requests that are not durable yet.
  std::set<std::uint64_t> saving_;
  std::multiset<std::string> leaving_;
  std::list<Flush> flushes_;
  std::multimap<std::string, std::function<void()>> deletion_waits_;
  bool is_send_posted_ = false;
  CallbackScope scope_;
};

}  // namespace syncline::sync
