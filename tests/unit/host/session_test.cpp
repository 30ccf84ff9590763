// The outlet of a session, and its frames.
#include "host/session.hpp"

#include <gtest/gtest.h>

#include "bus/codec.hpp"
#include "bus/tuning.hpp"
#include "crdt/doc.hpp"
#include "host/tuning.hpp"
#include "host/y_protocol.hpp"
#include "support/test_executor.hpp"

namespace syncline::host {
namespace {

/// A connection that queues until the test says that it left.
class Queue final : public transport::Connection {
 public:
  void set_events(transport::ConnectionEvents*) override {}
  void send(SharedBytes message) override {
    queued += message->size();
    last = std::move(message);
  }
  std::size_t queued_bytes() const override { return queued; }
  void close(std::uint16_t, std::string) override {}
  std::string peer() const override { return "test"; }

  std::size_t queued = 0;
  SharedBytes last;
};

class OutletTest : public ::testing::Test {
 protected:
  void drain() {
    queue_.queued = 0;
    outlet_.drained();
  }

  test::TestExecutor executor_;
  FrameCache frames_;
  Queue queue_;
  std::vector<bool> congested_;
  int stalled_ = 0;
  Outlet outlet_{executor_,
                 frames_,
                 tuning::kStalledTimeout,
                 queue_,
                 {.on_congested = [this](bool congested) { congested_.push_back(congested); },
                  .on_stalled = [this] { ++stalled_; }}};
  const SharedBytes half_ = share(Bytes(tuning::kCongestedBytes / 2));
};

TEST_F(OutletTest, SaysOnceThatItIsCongestedAndOnceThatItIsNot) {
  for (int i = 0; i < 2; ++i) outlet_.send(half_);
  EXPECT_TRUE(congested_.empty());
  for (int i = 0; i < 3; ++i) outlet_.send(half_);
  EXPECT_EQ(congested_, std::vector<bool>{true});
  drain();
  EXPECT_EQ(congested_, (std::vector<bool>{true, false}));
  drain();
  EXPECT_EQ(congested_.size(), 2u);
  executor_.advance(tuning::kStalledTimeout);
  EXPECT_EQ(stalled_, 0);
}

TEST_F(OutletTest, GivesUpOnAReaderThatStaysAway) {
  for (int i = 0; i < 3; ++i) outlet_.send(half_);
  executor_.advance(tuning::kStalledTimeout);
  EXPECT_EQ(stalled_, 1);
}

TEST_F(OutletTest, WaitsForASlowReader) {
  for (int i = 0; i < 4; ++i) outlet_.send(half_);
  for (int i = 0; i < 10; ++i) {
    queue_.queued -= tuning::kStalledBytes;
    executor_.advance(tuning::kStalledTimeout);
    EXPECT_EQ(stalled_, 0) << i;
  }
  queue_.queued -= 1;
  executor_.advance(tuning::kStalledTimeout);
  EXPECT_EQ(stalled_, 1);
}

TEST_F(OutletTest, GivesUpOnAReaderThatAsksForMoreThanItTakes) {
  for (std::size_t sent = 0; sent <= tuning::kQueuedBytesMax; sent += half_->size())
    outlet_.send(half_);
  EXPECT_EQ(stalled_, 0) << "in a turn of its own";
  executor_.advance(Duration{0});
  EXPECT_EQ(stalled_, 1);
}

TEST_F(OutletTest, AnObjectMayBeLargerThanAllThatIsQueued) {
  outlet_.send(share(Bytes(tuning::kQueuedBytesMax + 1)));
  outlet_.send(half_);
  EXPECT_FALSE(outlet_.stalled());
  drain();
  while (queue_.queued <= tuning::kQueuedBytesMax) outlet_.send(half_);
  EXPECT_TRUE(outlet_.stalled());
}

TEST_F(OutletTest, WhatSeveralWaitForIsKeptOnce) {
  Queue other_queue;
  Outlet other(executor_, frames_, tuning::kStalledTimeout, other_queue,
               {.on_congested = [](bool) {}, .on_stalled = [] {}});
  const auto send = [](Outlet& to, std::uint8_t what) {
    to.send(share(Bytes(bus::kFramePieceBytes, what)));
  };
  for (Outlet* one : {&outlet_, &other})
    for (int i = 0; i < 3; ++i) one->send(half_);
  send(outlet_, 1);
  send(other, 1);
  EXPECT_EQ(queue_.last, other_queue.last);
  send(other, 2);
  EXPECT_EQ(*other_queue.last, Bytes(bus::kFramePieceBytes, 2));
  const std::weak_ptr<const Bytes> left = queue_.last;
  queue_.last = nullptr;
  EXPECT_TRUE(left.expired());
}

TEST_F(OutletTest, QueuesNothingMoreForWhoeverAskedForTooMuch) {
  while (!outlet_.stalled()) outlet_.send(half_);
  const std::size_t queued = queue_.queued;
  EXPECT_LE(queued, tuning::kQueuedBytesMax + half_->size());
  outlet_.send(half_);
  EXPECT_EQ(queue_.queued, queued);
}

TEST(FrameCache, SharesTheBytesOfOneFanOut) {
  FrameCache cache;
  bus::Updated updated{.channel = 1, .seq = 2, .first = 2, .parts = {{"a", share({0, 0})}}};
  const auto encode = [&] { return cache.encode(updated, updated.channel).whole; };
  const SharedBytes first = encode();
  EXPECT_EQ(*first, bus::encode(updated));
  EXPECT_EQ(encode(), first);
  updated.channel = 2;
  EXPECT_EQ(*encode(), bus::encode(updated));
  updated.channel = 1;
  EXPECT_EQ(encode(), first);
  EXPECT_EQ(cache.encode_y(updated).at(0), cache.encode_y(updated).at(0));
  updated.parts[0].update = share({0, 0});
  updated.seq = 3;
  EXPECT_EQ(*encode(), bus::encode(updated));
}

TEST(FrameCache, MergesSmallUpdatesIntoOneYjsFrameAndLeavesLargeOnesAlone) {
  crdt::Doc writer({.client = 1});
  bus::Updated updated{.seq = 1, .first = 1};
  const Handle listening = writer.on_update([&](const Bytes& update, crdt::Transaction&) {
    updated.parts.push_back({"a", share(update)});
  });
  crdt::Map data(**writer.root("data", crdt::TypeKind::kMap));
  for (int i = 0; i < 16; ++i) data.set("n", Value(i));
  data.set("large", Value(std::string(tuning::kYMergedBytes, 'x')));

  FrameCache cache;
  const std::vector<SharedBytes>& frames = cache.encode_y(updated);
  ASSERT_EQ(frames.size(), 2U);
  crdt::Doc reader({.client = 2});
  for (const SharedBytes& frame : frames)
    ASSERT_TRUE(reader.apply_update_v1(std::get<y::SyncFrame>(*y::decode(*frame)).payload).ok());
  EXPECT_EQ(reader.encode_state_as_update_v1(), writer.encode_state_as_update_v1());
}

TEST(FrameCache, TellsAwarenessFromTheUpdatesBeforeIt) {
  FrameCache cache;
  const bus::Updated updated{.channel = 1, .seq = 1, .first = 1, .parts = {{"a", share({0, 0})}}};
  const bus::Presence presence{.channel = 1, .awareness = share({0})};
  for (int round = 0; round < 2; ++round) {
    EXPECT_EQ(*cache.encode(updated, 1).whole, bus::encode(updated));
    EXPECT_EQ(*cache.encode(presence, 1).whole, bus::encode(presence));
    EXPECT_EQ(*cache.encode_y(presence), y::encode_awareness(*presence.awareness));
  }
}

TEST(SessionGate, LetsNothingThroughThatAsks) {
  const SessionGate gate;
  EXPECT_TRUE(gate.pass({.body = bus::Ack{}}).ok());
  EXPECT_TRUE(gate.pass({.body = bus::Presence{}}).ok());
  EXPECT_FALSE(gate.pass({.body = bus::Delete{.request = 1, .url = "comm://x/y"}}).ok());
  EXPECT_FALSE(gate.pass({.body = bus::Update{}}).ok());
}

}  // namespace
}  // namespace syncline::host
