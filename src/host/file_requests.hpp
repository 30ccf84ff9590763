// FileRequests: the part of one session's `file` requests that the session does itself.
//
// It turns `link` into `describe`, and a `begin` that brings the whole file into `begin`, `write`
// and `finish`. So rooms check both like any other request.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "host/issued_links.hpp"
#include "host/session.hpp"

namespace syncline::host {

/// Identity. Thread: the session's executor.
class FileRequests {
 public:
  /// A whole file pays at its `begin`, so that no upload times out in the room while it waits.
  enum class Payment { kDue, kPaid };
  /// Sends a request to the room that it names; through the quotas if payment is due.
  using Post = std::function<void(bus::File, Payment)>;

  /// The references must outlive it.
  FileRequests(const SessionPorts& ports, const access::Verified& caller, Post post)
      : ports_(ports), caller_(caller), post_(std::move(post)) {}

  /// REQUIRES: the URL is canonical, and the request's ID is new.
  void send(bus::File request);
  /// Takes a room's answer to any request. Returns the answer for the client, or nullopt if a
  /// further step has begun.
  std::optional<bus::Body> receive(bus::Body answer);
  /// Aborts the uploads in progress, with request IDs above `last`.
  void close(bus::RequestId last);
  const IssuedLinks& links() const { return links_; }

 private:
  struct Open {
    /// `op` is the step that the room works on. `bytes` is a whole file, or a link's name.
    bus::File request;
    /// Why the upload is being aborted.
    std::optional<bus::Refused> failure = {};
    Handle next_step = {};
  };

  /// Counts the upload that `request` begins or ends, and posts it.
  void post(bus::File request, Payment payment = Payment::kDue);
  void forget_upload(const std::string& url);
  /// Returns the operation that follows `answer`, or null at the end.
  const char* advance(Open& open, const bus::Body& answer);
  bus::Body link_reply(const bus::File& request);

  const SessionPorts& ports_;
  const access::Verified& caller_;
  const Post post_;
  IssuedLinks links_{ports_};
  /// The unanswered `begin` and `link` requests.
  std::map<bus::RequestId, Open> open_;
  /// The bytes that they hold.
  std::size_t held_bytes_ = 0;
  /// The object of each upload that has begun, and was not finished or aborted.
  std::multiset<std::string> uploads_;
};

}  // namespace syncline::host
