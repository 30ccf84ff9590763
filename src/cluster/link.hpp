// Link: an ordered, reliable channel between two endpoints, on top of core NATS.
//
// Core NATS loses messages when a server dies or a client reconnects. So frames are numbered and
// confirmed, and the sender repeats the unconfirmed ones. A link ends only with one of its hubs.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <vector>

#include "base/bytes.hpp"
#include "base/executor.hpp"
#include "room/state/backlog.hpp"

namespace syncline::cluster {

struct LinkFrame {
  /// From 1. 0: the frame only confirms.
  std::uint64_t number = 0;
  /// The sender has all frames of the other direction up to this one.
  std::uint64_t confirmed = 0;
  /// The next bytes of a stream of messages, each of which begins with its length.
  ByteView content = {};
};

/// Thread: the executor.
class Link {
 public:
  using Transmit = std::function<void(const LinkFrame&)>;

  /// The references must outlive it.
  Link(const Clock& clock, room::Backlog& backlog, Transmit transmit)
      : clock_(clock), backlog_(backlog), transmit_(std::move(transmit)) {}
  ~Link();
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;

  /// Queues `message` until flush(). With `slows_writers` it counts in the backlog until it is
  /// confirmed.
  void push(ByteView message, bool slows_writers);
  void flush();
  /// Returns the messages that `frame` completes.
  std::vector<Bytes> receive(const LinkFrame& frame);
  /// Confirms and repeats frames. Call it every kTick.
  void tick();

  bool drained() const { return outgoing_.empty(); }
  /// Whether a frame has waited for kLinkStalled.
  bool stalled() const;

 private:
  struct Outgoing {
    std::uint64_t number;
    Duration queued_at;
    Bytes content = {};
    std::size_t backlog_bytes = 0;
  };

  void write(ByteView bytes);
  void transmit(std::uint64_t number, ByteView content);
  void remove_confirmed(std::uint64_t upto);
  /// Takes the content of the next frame.
  void accept(ByteView content);
  std::vector<Bytes> take_messages();

  const Clock& clock_;
  room::Backlog& backlog_;
  const Transmit transmit_;

  std::deque<Outgoing> outgoing_;
  std::uint64_t last_number_ = 0;
  /// Frames up to this one were transmitted at least once, so their content is final.
  std::uint64_t sealed_ = 0;
  /// The first frames of `outgoing_` that are in flight, and their size.
  std::size_t in_flight_ = 0;
  std::size_t in_flight_bytes_ = 0;
  Duration progress_at_{0};

  std::uint64_t received_ = 0;
  /// Stays behind `received_` while this thread's backlog is full.
  std::uint64_t confirmed_ = 0;
  std::size_t unconfirmed_bytes_ = 0;
  bool owes_confirmation_ = false;
  Bytes incomplete_;
  /// The frames behind a lost one, by number. The sender's window bounds them.
  std::map<std::uint64_t, Bytes> early_;
};

}  // namespace syncline::cluster
