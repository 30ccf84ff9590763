// Files of peer:// objects: who holds them, how they travel, and what is rejected.
#include "unit/peer/support.hpp"

namespace syncline::test {
namespace {

class PeerFiles : public PeersFixture {
 protected:
  static constexpr std::size_t kPart = bus::kFilePartBytes;

  peer::FileName name_of(const std::string& file) const {
    return {peer::object_id(*alice.crypto, url), *peer::parse_file_id(file)};
  }
  void send_entry(SimulatedPeer& from, const SimulatedPeer& to, const peer::FileEntry& entry) {
    const peer::FileNews::Item item{entry.name.file, {}, peer::encode_file_entry(entry)};
    from.process->core.links().send(to.keys.public_key,
                                    peer::FileNews{entry.name.object, false, {item}});
    world.run_for(1s);
  }
  /// Makes a reader offer `file` to `victim`, and send it `bytes` wrong bytes.
  void lie_about(const std::string& file, SimulatedPeer& liar, const SimulatedPeer& victim,
                 std::size_t bytes) {
    liar.process->core.links().send(
        victim.keys.public_key,
        peer::FileNews{name_of(file).object, false, {{name_of(file).file, {.is_held = true}}}});
    // The answer is on its way before the liar's peer has read the request.
    world.run_until([&] { return victim.file(url, file)->has_begun; }, 5s);
    liar.process->core.links().send(victim.keys.public_key,
                                    peer::FilePart{{name_of(file), 0}, Bytes(bytes, 'x')});
  }

  const Bytes photo = photo_of((3 * kPart) + 1000);
};

TEST_F(PeerFiles, AFileOfAnySizePassesABlindRelayWhileItsAuthorIsOff) {
  SimulatedPeer& relay = use_relay();
  SimulatedPeer& bob = member("bob", "reader", relay);
  settle();
  bob.crash();
  isolate(alice);
  std::map<std::string, Bytes> files;
  for (const std::size_t size : {std::size_t{0}, std::size_t{1}, kPart, kPart + 1, 9 * kPart})
    files.emplace(alice.upload(url, photo_of(size)).value(), photo_of(size));
  EXPECT_EQ(alice.status_of(url)["unsent"], Value(files.size()));
  restart(alice);
  network.heal();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  alice.crash();
  restart(relay);
  bob.start();
  settle();
  EXPECT_EQ(bob.stored_parts(), 0U) << "a reader fetches on demand";
  for (const auto& [file, content] : files) EXPECT_EQ(bob.download(url, file).value(), content);
  for (const char* text : {"a secret photo", "image/png"})
    EXPECT_FALSE(relay.disk_contains(text) || bob.disk_contains(text));
  EXPECT_EQ(outcome_of(relay.download(url, files.begin()->first)), "not_found");
}

TEST_F(PeerFiles, AReaderMayNeitherUploadNorDelete) {
  SimulatedPeer& bob = member("bob", "reader", alice);
  const std::string file = alice.upload(url, photo).value();
  settle();
  EXPECT_EQ(outcome_of(bob.upload(url, photo)), "denied");
  EXPECT_EQ(outcome_of(bob.remove_file(url, file)), "denied");
  send_entry(
      bob, alice,
      peer::sign_file_entry(*bob.crypto, bob.keys, {.name = name_of(file), .is_drop = true}));
  EXPECT_TRUE(alice.holds(url, file));
}

TEST_F(PeerFiles, WithoutARelayOrOwnerAnyMemberTakesAnUnsentFile) {
  SimulatedPeer& bob = member("bob", "reader", alice);
  const std::string file = alice.upload(url, photo).value();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  alice.crash();
  EXPECT_EQ(bob.download(url, file).value(), photo);
}

TEST_F(PeerFiles, AMemberInBetweenFetchesWhatItsNeighbourNeeds) {
  use_relay();
  SimulatedPeer& bob = member("bob", "reader", alice);
  SimulatedPeer& carol = member("carol", "reader", bob);
  const std::string file = alice.upload(url, photo).value();
  settle();
  network.part(carol.node, alice.node, simulation::Partition::kBreak);
  restart(carol);
  settle();
  EXPECT_FALSE(bob.holds(url, file));
  EXPECT_EQ(carol.download(url, file).value(), photo);
}

TEST_F(PeerFiles, ADropErasesTheFileEverywhereAndWinsOverAnOldCopy) {
  SimulatedPeer& relay = use_relay();
  SimulatedPeer& bob = member("bob", "writer", relay);
  SimulatedPeer& carol = member("carol", "owner", relay);
  const std::string file = alice.upload(url, photo).value();
  settle();
  EXPECT_TRUE(carol.holds(url, file)) << "an owner fetches all files";
  carol.crash();
  bob.remove_file(url, file).or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(bob)), "ok");
  carol.start();
  settle();
  for (SimulatedPeer* peer : {&alice, &bob, &carol, &relay}) EXPECT_EQ(peer->stored_parts(), 0U);
  EXPECT_EQ(outcome_of(carol.download(url, file)), "no_file");
  EXPECT_EQ(outcome_of(carol.download(url, std::string(32, 'a'))), "no_file");
  EXPECT_EQ(outcome_of(carol.download(url, "not an ID")), "no_file");
}

TEST_F(PeerFiles, ADownloadResumesAfterAKillOfEitherSide) {
  SimulatedPeer& bob = member("bob", "owner", alice);
  const Bytes large = photo_of(40 * kPart);
  std::size_t sent = 0;
  const std::string file = alice.upload(url, large).value();
  const auto count_requests = [&] {
    alice.process->core.links().watch({.on_message = [&](const auto&, const peer::Message& one) {
      sent += std::holds_alternative<peer::WantFilePart>(one) ? 1U : 0U;
    }});
  };
  count_requests();
  ASSERT_TRUE(world.run_until([&] { return bob.stored_parts() >= 10; }, 60s));
  restart(bob);
  ASSERT_TRUE(world.run_until([&] { return bob.stored_parts() >= 25; }, 60s));
  EXPECT_EQ(bob.process->core.status()["downloads"].items().at(0)["file"], Value(file));
  restart(alice);
  count_requests();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  EXPECT_LE(sent, 40 + (2 * peer::tuning::kFilePartsInFlight));
  EXPECT_EQ(bob.download(url, file).value(), large);
}

TEST_F(PeerFiles, AnInterruptedUploadLeavesNothing) {
  sync::Transfer upload{.url = url, .size = 100 * kPart};
  upload.read = [](std::size_t count) -> Result<Bytes> { return Bytes(count); };
  upload.done = [](const Result<Value>&) {};
  alice.client().transfers().start(std::move(upload));
  ASSERT_TRUE(world.run_until([&] { return alice.stored_parts() >= 3; }, 60s));
  restart(alice);
  settle();
  EXPECT_EQ(alice.stored_parts(), 0U);
  EXPECT_EQ(alice.status_of(url)["files"], Value(0));
}

TEST_F(PeerFiles, AWrongOrOversizedPartIsReportedAndFetchedElsewhere) {
  SimulatedPeer& bob = member("bob", "owner", alice);
  SimulatedPeer& eve = member("eve", "reader", bob);
  bob.crash();
  eve.crash();
  const std::string file = alice.upload(url, photo).value();
  const peer::FileEntry entry = alice.file(url, file)->entry;
  alice.crash();
  bob.start();
  eve.start();
  settle();
  send_entry(eve, bob, entry);
  EXPECT_EQ(outcome_of(bob.download(url, file)), "file_unavailable");
  lie_about(file, eve, bob, kPart + peer::kPartOverheadBytes);
  world.run_for(1s);
  EXPECT_TRUE(logged("part 0 of file " + file + " is not signed by " + alice.identity()));
  EXPECT_EQ(bob.stored_parts(), 0U);
  EXPECT_EQ(check_part(*bob.crypto, entry, 3, Bytes(kPart)).error().message(),
            "part 3 of file " + file + " has 262144 bytes instead of 1080");
  alice.start();
  settle();
  EXPECT_EQ(bob.download(url, file).value(), photo);
}

TEST_F(PeerFiles, AForgedEntryIsRejected) {
  SimulatedPeer& eve = member("eve", "reader", alice);
  const std::string file = alice.upload(url, photo).value();
  peer::FileEntry drop =
      peer::sign_file_entry(*eve.crypto, eve.keys, {.name = name_of(file), .is_drop = true});
  drop.signer = alice.keys.public_key;
  send_entry(eve, alice, drop);
  EXPECT_TRUE(logged("forged file entry") && alice.holds(url, file));
}

TEST_F(PeerFiles, ARemovedWritersFilesStayButItsLaterDropsAndUploadsDoNot) {
  SimulatedPeer& relay = use_relay();
  SimulatedPeer& bob = member("bob", "writer", relay);
  const std::string his = bob.upload(url, photo).value();
  const std::string dropped_in_time = alice.upload(url, photo).value();
  const std::string dropped_late = alice.upload(url, photo).value();
  settle();
  bob.remove_file(url, dropped_in_time).or_throw();
  settle();
  isolate(alice);
  alice.kick(url, bob).or_throw();
  bob.remove_file(url, dropped_late).or_throw();
  world.run_for(5s);
  EXPECT_FALSE(relay.holds(url, dropped_late));
  settle();
  EXPECT_EQ(outcome_of(bob.upload(url, photo)), "kicked");

  SimulatedPeer& carol = member("carol", "reader", relay);
  alice.crash();
  EXPECT_EQ(carol.download(url, his).value(), photo);
  EXPECT_EQ(carol.download(url, dropped_late).value(), photo);
  EXPECT_EQ(outcome_of(carol.download(url, dropped_in_time)), "no_file");
  const peer::FileName late{name_of(his).object, {1}};
  send_entry(carol, relay, peer::sign_file_entry(*bob.crypto, bob.keys, {.name = late, .size = 1}));
  EXPECT_EQ(relay.process->core.files().find(late), nullptr);
}

TEST_F(PeerFiles, AFileThatExceedsTheQuotaWaitsForRoomAndEditsGoOn) {
  SimulatedPeer& relay = use_relay({.quota_bytes = 5 * kPart});
  const std::string first = alice.upload(url, photo).value();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  const std::string second = alice.upload(url, photo).value();
  alice.set(url, "title", "Later").or_throw();
  EXPECT_NE(wait_until_sent(alice).error().message().find("has no room"), std::string::npos);
  EXPECT_EQ(alice.warnings(), "relay_full");
  EXPECT_EQ(alice.status_of(url)["unsent"], Value(1));
  alice.remove_file(url, first).or_throw();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  EXPECT_TRUE(relay.holds(url, second));
  EXPECT_EQ(alice.warnings() + relay.warnings(), "");
}

TEST_F(PeerFiles, AFullDiskConfirmsNothingAndFetchesLater) {
  SimulatedPeer& relay = use_relay();
  relay.disk.set_full(true);
  const std::string file = alice.upload(url, photo).value();
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "timeout");
  relay.disk.set_full(false);
  EXPECT_EQ(outcome_of(wait_until_sent(alice)), "ok");
  EXPECT_TRUE(relay.holds(url, file));
}

TEST_F(PeerFiles, DeletingTheObjectErasesItsFiles) {
  SimulatedPeer& relay = use_relay();
  alice.upload(url, photo).value();
  settle();
  alice.request<void>([&](auto& client, auto done) { client.copies().remove(url, done); })
      .or_throw();
  settle();
  for (const SimulatedPeer* peer : {&alice, &relay})
    EXPECT_TRUE(peer->disk.durable().list("~files/**", "", 10).empty());
}

}  // namespace
}  // namespace syncline::test
