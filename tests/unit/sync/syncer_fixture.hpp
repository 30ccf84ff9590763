// A syncer and the host that the test speaks for.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "names.hpp"
#include "scripted_host.hpp"
#include "sync/syncer.hpp"
#include "sync/tuning.hpp"
#include "syncline/data_object.hpp"

namespace syncline::sync {

using test::ScriptedHost;

class SyncerTest : public ::testing::Test {
 protected:
  SyncerTest() {
    options_.link = {.url = "ws://test/sync", .identity = kAlice, .token = {}};
    options_.hooks.on_rejected = [this](const std::string&, const Error& error) {
      refused_.push_back(std::string(error.reason()));
    };
    options_.hooks.on_invitation = [this](const bus::Invitation& invitation) {
      invitations_.push_back(invitation.url);
    };
    start();
  }

  void start() {
    syncer_ = std::make_unique<Syncer>(executor_, executor_, random_, host_, options_);
    executor_.advance(Duration{0});
  }

  /// Creates the board on a welcomed connection, on channel 1 at position 1.
  void create(const Value& initial = Value::object()) {
    host_.welcome();
    syncer_->copies().create(kBoard, initial, {}, [this](Result<Object> object) {
      ASSERT_TRUE(object.ok()) << object.error().message();
      board_.emplace(*object);
    });
    const auto create = host_.take<bus::Create>();
    ASSERT_TRUE(create);
    ASSERT_TRUE(room_.apply_update_v1(create->state).ok());
    host_.say(created(create->request));
    ASSERT_TRUE(board_);
  }

  static bus::Created created(bus::RequestId request) {
    return {.request = request,
            .channel = 1,
            .epoch = 1,
            .access = "owner",
            .owner = kAlice,
            .position = {.incarnation = "i", .seq = 1}};
  }

  /// What the room answers a subscription with, at `seq`: the difference to the state vector.
  bus::Subscribed subscribed(const bus::Subscribe& subscribe, std::uint64_t seq) {
    const auto known = crdt::StateVector::decode(subscribe.state_vector);
    EXPECT_TRUE(known.ok());
    return {.request = subscribe.request,
            .channel = 1,
            .access = "owner",
            .owner = kAlice,
            .epoch = 1,
            .position = {.incarnation = "i", .seq = seq},
            .may_write = "all",
            .state_vector = room_.state_vector().encode(),
            .missing = {{.by = "", .update = share(room_.encode_state_as_update_v1(*known))}}};
  }

  /// Takes the next update into the room's document. False when there is none.
  bool accept_update() {
    const auto update = host_.take<bus::Update>();
    if (!update) return false;
    EXPECT_FALSE(room_.apply_update_v1(*update->update)->pending);
    last_sequence_ = update->sequence;
    return true;
  }

  /// Somebody else's change, as the update that the room relays.
  SharedBytes change_in_room(const std::string& key, const Value& value) {
    const crdt::StateVector before = room_.state_vector();
    crdt::Map(**room_.root("data", crdt::TypeKind::kMap)).set(key, value);
    return share(room_.encode_state_as_update_v1(before));
  }

  Value room_value() { return (*room_.root("data", crdt::TypeKind::kMap))->to_json(); }

  /// Until the syncer connected again and greeted.
  void reconnect() {
    executor_.advance(tuning::kReconnectMost);
    host_.welcome();
  }

  test::TestExecutor executor_;
  test::CountingRandom random_;
  ScriptedHost host_{executor_};
  crdt::Doc room_{{.client = 77}};
  Options options_;
  std::vector<std::string> refused_;
  std::vector<std::string> invitations_;
  std::unique_ptr<Syncer> syncer_;
  std::optional<DataObject> board_;
  std::uint64_t last_sequence_ = 0;
};

}  // namespace syncline::sync
