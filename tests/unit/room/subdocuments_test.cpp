// What the rooms of subdocuments have from the object that names them.
#include "room/subdocuments.hpp"

#include "room/tuning.hpp"
#include "support.hpp"
#include "table/tuning.hpp"

namespace syncline::room::testing {
namespace {

constexpr const char* kPage = "yjs://local/page-1";

class SubdocumentsTest : public RoomTest {
 protected:
  /// Alice's board, or another object, names a page.
  void add_page(const std::string& guid = "page-1", const char* url = kBoard) {
    add_page(alice_, guid, url);
    ASSERT_FALSE(alice_.has<bus::UpdateRefused>());
    alice_.inbox.clear();
  }
  void add_page(Session& session, const std::string& guid, const char* url) {
    session.update(naming(session, guid), false, url);
    run();
  }
  /// The update that names a page.
  Bytes naming(Session& session, const std::string& guid = "page-1") {
    return session.make([&](crdt::Map data) {
      data.set("page " + std::to_string(++pages_), crdt::Subdoc{.guid = guid});
    });
  }
  void write_in_page(Session& session) {
    ASSERT_TRUE(opens(session));
    session.set("text", "mine", kPage);
    run();
  }
  /// Opens a page as y-websocket does: whether that was allowed.
  bool opens(Session& session, const char* page = kPage) {
    session.inbox.clear();
    session.send(page, bus::Subscribe{.request = 50, .url = page, .create_open = true});
    run();
    EXPECT_NE(session.has<bus::Subscribed>(), session.has<bus::Refused>()) << session.names();
    return session.has<bus::Subscribed>();
  }
  void ask(Session& session, const char* url, bus::Body body) {
    session.inbox.clear();
    session.send(url, std::move(body));
    run();
    ASSERT_TRUE(session.has<bus::Done>() || session.has<bus::Created>()) << session.names();
  }
  void set_access(const char* url, Value access) {
    ask(alice_, url, bus::SetAccess{.request = 60, .url = url, .access = std::move(access)});
  }
  void remove(const char* url) { ask(alice_, url, bus::Delete{.request = 61, .url = url}); }

  Session page_of_alice_{bus_, "session:11", kAlice, 11, true};
  Session page_of_bob_{bus_, "session:12", kBob, 12, true};
  int pages_ = 0;
};

TEST_F(SubdocumentsTest, AreClosedToWhomTheirObjectIsClosedTo) {
  create("private");
  add_page();
  EXPECT_FALSE(opens(page_of_bob_));
  EXPECT_TRUE(opens(page_of_alice_));
}

TEST_F(SubdocumentsTest, AreClosedAlsoWhereTheObjectIsNotLoaded) {
  create("private");
  add_page();
  restart();
  EXPECT_FALSE(opens(page_of_bob_));
  EXPECT_EQ(table_->find(kBoard), nullptr);
}

TEST_F(SubdocumentsTest, AreClosedWhereAnObjectBeginsWithThem) {
  alice_.send(
      kBoard,
      bus::Create{.request = 1, .url = kBoard, .access = "private", .state = naming(alice_)});
  run();
  EXPECT_FALSE(opens(page_of_bob_));
}

TEST_F(SubdocumentsTest, FollowTheirObjectUntilTheyHaveTheirOwnRules) {
  create("private");
  add_page();
  EXPECT_TRUE(opens(page_of_alice_));
  set_access(kBoard, "open");
  EXPECT_TRUE(opens(page_of_bob_));
  set_access(kBoard, "private");
  EXPECT_TRUE(page_of_bob_.has<bus::Unsubscribed>());
  EXPECT_FALSE(opens(page_of_bob_));

  set_access(kPage, "open");
  set_access(kBoard, "owner");
  set_access(kBoard, "private");
  EXPECT_TRUE(opens(page_of_bob_));
}

TEST_F(SubdocumentsTest, LetInWhoIsInvitedToTheirObjectAndNobodyWhoWasKicked) {
  create("private");
  add_page();
  alice_.send(kBoard, bus::Invite{.request = 2, .url = kBoard, .identity = kBob});
  run();
  EXPECT_TRUE(opens(page_of_bob_));
  alice_.send(kBoard, bus::Kick{.request = 3, .url = kBoard, .identity = kBob});
  run();
  EXPECT_TRUE(page_of_bob_.has<bus::Unsubscribed>());
  EXPECT_FALSE(opens(page_of_bob_));
}

TEST_F(SubdocumentsTest, AreFoundClosedByThoseWhoOpenThemMeanwhile) {
  create("private");
  page_of_bob_.send(kPage, bus::Subscribe{.request = 50, .url = kPage, .create_open = true});
  alice_.update(naming(alice_));
  run();
  EXPECT_TRUE(page_of_bob_.has<bus::Refused>() || page_of_bob_.has<bus::Unsubscribed>());
  EXPECT_FALSE(opens(page_of_bob_));
}

// Both documents of a page that was offline connect at once, and the inner one may be faster.
TEST_F(SubdocumentsTest, AreTakenInWhereOnlyTheOwnerHadWritten) {
  create("private");
  write_in_page(page_of_alice_);
  add_page();
  EXPECT_FALSE(opens(page_of_bob_));
}

TEST_F(SubdocumentsTest, DoNotTakeRoomsFromOthers) {
  create("private");
  write_in_page(page_of_bob_);
  add_page();
  EXPECT_FALSE(page_of_bob_.has<bus::Unsubscribed>());
  EXPECT_TRUE(opens(page_of_bob_));
}

TEST_F(SubdocumentsTest, DoNotReviveWhatWasDeleted) {
  create("private");
  add_page();
  remove(kPage);
  add_page();
  EXPECT_FALSE(opens(page_of_alice_));
}

TEST_F(SubdocumentsTest, AreInMemoryOnlyWhileSomebodyHasThemOpen) {
  create("private");
  add_page();
  EXPECT_EQ(table_->find(kPage), nullptr);
  EXPECT_TRUE(opens(page_of_alice_));
  page_of_alice_.leave(kPage);
  advance(std::chrono::minutes(2));
  EXPECT_EQ(table_->find(kPage), nullptr);
}

// What changed while a page was not loaded holds when it is, also where the object is not.
TEST_F(SubdocumentsTest, HaveTheRightsThatTheirObjectHasNow) {
  create("private");
  add_page();
  ask(alice_, kBoard, bus::Invite{.request = 1, .url = kBoard, .identity = kBob});
  EXPECT_TRUE(opens(page_of_bob_));
  page_of_bob_.leave(kPage);
  advance(std::chrono::minutes(2));
  ask(alice_, kBoard, bus::Kick{.request = 2, .url = kBoard, .identity = kBob});
  restart();
  EXPECT_FALSE(opens(page_of_bob_));
  EXPECT_TRUE(opens(page_of_alice_));
}

TEST_F(SubdocumentsTest, OfSubdocumentsHaveTheirRightsFromTheSameObject) {
  create("private");
  add_page();
  ASSERT_TRUE(opens(page_of_alice_));
  add_page(page_of_alice_, "page-2", kPage);
  EXPECT_FALSE(opens(page_of_bob_, "yjs://local/page-2"));
  set_access(kPage, "open");
  EXPECT_FALSE(opens(page_of_bob_, "yjs://local/page-2"));
  set_access(kBoard, "open");
  EXPECT_TRUE(opens(page_of_bob_, "yjs://local/page-2"));
}

// Bob may write in one page, and names another there that he may not even read.
TEST_F(SubdocumentsTest, AreNotHadByNamingThemElsewhere) {
  create("private");
  add_page();
  add_page("page-2");
  set_access(kPage, "open");
  ASSERT_TRUE(opens(page_of_bob_));
  add_page(page_of_bob_, "page-2", kPage);
  ask(alice_, kPage, bus::Transfer{.request = 3, .url = kPage, .to = kBob, .at_once = true});
  EXPECT_FALSE(opens(page_of_bob_, "yjs://local/page-2"));
}

TEST_F(SubdocumentsTest, MayNameEachOther) {
  create("private", false);
  add_page();
  ASSERT_TRUE(opens(page_of_alice_));
  add_page(page_of_alice_, kBoard, kPage);
  add_page(page_of_alice_, "page-1", kPage);
  add_page(page_of_alice_, "page-2", kPage);
  Session inner(bus_, "session:13", kAlice, 13, true);
  ASSERT_TRUE(opens(inner, "yjs://local/page-2"));
  add_page(inner, "page-1", "yjs://local/page-2");
  set_access(kBoard, "open");
  set_access(kBoard, "private");
  EXPECT_FALSE(opens(page_of_bob_));
}

TEST_F(SubdocumentsTest, AreNotHadByMakingTheirObjectAnew) {
  create("private");
  add_page();
  remove(kBoard);
  EXPECT_FALSE(opens(page_of_bob_));
  EXPECT_TRUE(opens(page_of_alice_));
  ask(bob_, kBoard,
      bus::Create{.request = 1, .url = kBoard, .access = "private", .state = naming(bob_)});
  ask(bob_, kBoard, bus::Transfer{.request = 2, .url = kBoard, .to = kAlice, .at_once = true});
  add_page(bob_, "page-1", kBoard);
  EXPECT_FALSE(opens(page_of_bob_));
  page_of_alice_.leave(kPage);
  advance(std::chrono::minutes(2));
  EXPECT_FALSE(opens(page_of_bob_));
  EXPECT_TRUE(opens(page_of_alice_));
}

// Bob makes an object in which he may do everything, names a room of Alice's, and makes her owner.
TEST_F(SubdocumentsTest, AreNotHadByGivingAnObjectAway) {
  write_in_page(page_of_alice_);
  ask(bob_, kBoard,
      bus::Create{.request = 1, .url = kBoard, .access = "private", .state = naming(bob_)});
  ask(bob_, kBoard, bus::Transfer{.request = 2, .url = kBoard, .to = kAlice, .at_once = true});
  EXPECT_FALSE(page_of_alice_.has<bus::Unsubscribed>());
  EXPECT_EQ(table_->find(kPage)->head().parent, std::nullopt);
}

TEST_F(SubdocumentsTest, WhoseCreationFailsAreNoOpenRooms) {
  create("private");
  storage_.hold();
  add_page();
  page_of_bob_.send(kPage, bus::Subscribe{.request = 50, .url = kPage, .create_open = true});
  run();
  EXPECT_EQ(page_of_bob_.names(), "");
  storage_.fail();
  run();
  EXPECT_EQ(page_of_bob_.take_one<bus::Refused>().code, Code::kInternal);
}

TEST_F(SubdocumentsTest, AreFoundAlsoWhenTheHubStops) {
  create("private");
  alice_.update(naming(alice_));
  bool closed = false;
  table_->close([&] { closed = true; });
  run();
  EXPECT_TRUE(closed);
  restart();
  EXPECT_FALSE(opens(page_of_bob_));
}

TEST_F(SubdocumentsTest, MayBeMadeWithOtherRightsByWhoeverNamesThem) {
  create("private");
  alice_.update(naming(alice_));
  alice_.send(kPage, bus::Create{.request = 70, .url = kPage, .access = "open"});
  run();
  EXPECT_TRUE(alice_.has<bus::Created>()) << alice_.names();
  EXPECT_TRUE(opens(page_of_bob_));
}

TEST_F(SubdocumentsTest, GoToNobodyWhoseRequestIsRefused) {
  create("private");
  alice_.update(naming(alice_));
  alice_.send(kPage, bus::Create{.request = 70, .url = kPage, .access = "nonsense"});
  bob_.send(kPage, bus::Create{.request = 71, .url = kPage});
  run();
  EXPECT_TRUE(bob_.has<bus::Refused>()) << bob_.names();
  EXPECT_FALSE(opens(page_of_bob_));
}

// The new owner's pages are not the old one's when their object is gone.
TEST_F(SubdocumentsTest, BelongToTheOwnerOfTheirObject) {
  create("private");
  add_page();
  ask(alice_, kBoard,
      bus::Transfer{.request = 1, .url = kBoard, .to = kBob, .at_once = true, .leave = true});
  write_in_page(page_of_bob_);
  page_of_bob_.leave(kPage);
  ask(bob_, kBoard, bus::Delete{.request = 2, .url = kBoard});
  ask(alice_, kBoard, bus::Create{.request = 3, .url = kBoard});
  restart();
  EXPECT_FALSE(opens(page_of_alice_));
  EXPECT_TRUE(opens(page_of_bob_));
}

TEST_F(SubdocumentsTest, AreTheirOwnersAloneWhenAnotherObjectTakesTheUrl) {
  create("open");
  add_page();
  ASSERT_TRUE(opens(page_of_alice_));
  ASSERT_TRUE(opens(page_of_bob_));
  remove(kBoard);
  EXPECT_FALSE(page_of_bob_.has<bus::Unsubscribed>());
  ask(bob_, kBoard, bus::Create{.request = 1, .url = kBoard, .access = "open"});
  EXPECT_TRUE(page_of_bob_.has<bus::Unsubscribed>());
  EXPECT_FALSE(opens(page_of_bob_));
  EXPECT_FALSE(page_of_alice_.has<bus::Unsubscribed>());
}

TEST_F(SubdocumentsTest, AreClosedWithAnObjectThatWasEverybodys) {
  constexpr const char* kWiki = "yjs://local/wiki";
  ASSERT_TRUE(opens(page_of_alice_, kWiki));
  add_page(page_of_alice_, "page-1", kWiki);
  ask(alice_, kWiki, bus::Transfer{.request = 1, .url = kWiki, .to = kAlice, .at_once = true});
  set_access(kWiki, "private");
  EXPECT_FALSE(opens(page_of_bob_));
  EXPECT_TRUE(opens(page_of_alice_));
}

TEST_F(SubdocumentsTest, AreClosedWithAnObjectThatWasEverybodysAlsoWhereNobodyIsThere) {
  constexpr const char* kWiki = "yjs://local/wiki";
  ASSERT_TRUE(opens(page_of_alice_, kWiki));
  add_page(page_of_alice_, "page-1", kWiki);
  Session in_the_page(bus_, "session:13", kAlice, 13, true);
  write_in_page(in_the_page);
  restart();
  ask(alice_, kWiki, bus::Transfer{.request = 1, .url = kWiki, .to = kAlice, .at_once = true});
  ASSERT_NE(table_->find(kPage), nullptr);
  EXPECT_EQ(table_->find(kPage)->head().parent->url, kWiki);
  advance(kIdleBeforeUnload);
  run();
  EXPECT_EQ(table_->find(kPage), nullptr) << "nobody needs it";
  set_access(kWiki, "private");
  EXPECT_FALSE(opens(page_of_bob_));
  EXPECT_TRUE(opens(page_of_alice_));
}

TEST_F(SubdocumentsTest, OfASubdocumentAreClosedWithIt) {
  create("private");
  ASSERT_TRUE(opens(page_of_alice_));
  add_page(page_of_alice_, "leaf", kPage);
  add_page();
  restart();
  EXPECT_FALSE(opens(page_of_bob_));
  EXPECT_FALSE(opens(page_of_bob_, "yjs://local/leaf"));
  EXPECT_TRUE(opens(page_of_alice_, "yjs://local/leaf"));
}

// What is there already does not count: whoever keeps a large document may send all of it again.
// It stayed open to everybody: the token did not let its author take the room.
TEST_F(SubdocumentsTest, WhoseRoomsTheAuthorMayNotTakeAreRefused) {
  const auto token = std::make_shared<const access::Token>(
      access::Token{{{"comm://**", access::Role::kWriter}}, {}, {}});
  const auto send = [&](bus::Body body) {
    bus_.send({.from = alice_.address(),
               .to = kBoard,
               .identity = kAlice,
               .token = token,
               .body = std::move(body)});
    run();
  };
  const Bytes update = naming(alice_);
  send(
      bus::Create{.request = 1, .url = kBoard, .nonce = "n", .access = "private", .state = update});
  EXPECT_EQ(alice_.take_one<bus::Refused>().code, Code::kDenied);
  send(bus::Create{.request = 2, .url = kBoard, .nonce = "n", .access = "private"});
  send(bus::Update{.sequence = 1, .update = share(update)});
  EXPECT_EQ(alice_.take_one<bus::UpdateRefused>().code, Code::kDenied);
}

TEST_F(SubdocumentsTest, ComeInBoundedNumbers) {
  create("private");
  const auto add = [&](std::size_t count) {
    return alice_.make([&](crdt::Map data) {
      for (std::size_t i = 0; i < count; ++i) {
        const std::string name = std::to_string(++pages_);
        data.set(name, crdt::Subdoc{.guid = name});
      }
    });
  };
  alice_.update(add(kSubdocumentsAtOnce));
  add(1);
  alice_.update(alice_.doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_FALSE(alice_.has<bus::UpdateRefused>());
  alice_.update(add(kSubdocumentsAtOnce + 1));
  run();
  EXPECT_EQ(alice_.take_one<bus::UpdateRefused>().code, Code::kTooLarge);
}

}  // namespace
}  // namespace syncline::room::testing
