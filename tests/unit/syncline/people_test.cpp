// What hyperties ask each other through the public API, over real sockets and threads. Who may, and
// what each answer is, is tested on virtual time in unit/room and unit/sync.
#include <gtest/gtest.h>

#include <condition_variable>
#include <mutex>
#include <optional>

#include "people.hpp"

namespace syncline {
namespace {

using namespace std::chrono_literals;

/// A value that a callback leaves for the test.
template <typename T>
class Left {
 public:
  void put(T value) {
    const std::scoped_lock lock(mutex_);
    value_ = std::move(value);
    here_.notify_all();
  }
  T take() {
    std::unique_lock lock(mutex_);
    if (!here_.wait_for(lock, 60s, [this] { return value_.has_value(); }))
      throw Error(Code::kTimeout, "no callback came");
    return *std::exchange(value_, std::nullopt);
  }

 private:
  std::mutex mutex_;
  std::condition_variable here_;
  std::optional<T> value_;
};

struct PeopleFacadeTest : ::testing::Test {
  HubProcess hub{{.hub = {.listen = "127.0.0.1:0"}}};
  Syncer alice{through(hub, kAlice)};
  Syncer bob{through(hub, kBob)};

  /// Until the hub has done all that `who` asked before, and `who` heard all that it said before.
  static void round_trip(Syncer& who) {
    EXPECT_NE(reason([&] { (void)who.execute(kBoard, "no such method").get(); }), "none");
  }
};

TEST_F(PeopleFacadeTest, AnObjectIsOfferedDeclinedAndTakenOver) {
  const DataObject board = alice.create(kBoard, Value::object({{"n", 1}})).get();
  Left<OfferNotice> offer;
  Left<DeclinedNotice> declined;
  const Handle offers = bob.on_offer([&](const OfferNotice& notice) { offer.put(notice); });
  const Handle declines =
      alice.on_declined([&](const DeclinedNotice& notice) { declined.put(notice); });
  alice.transfer(kBoard, kBob).get();
  bob.decline(offer.take(), "no time").get();
  EXPECT_EQ(declined.take().reason, "no time");
  alice.transfer(kBoard, kBob).get();
  bob.accept(offer.take()).get();
  const DataObject copy = bob.subscribe(kBoard).get();
  copy["n"] = 2;
  bob.flush().get();
  round_trip(alice);
  EXPECT_EQ(board.owner(), kBob);
  EXPECT_EQ(reason([&] { board["n"] = 3; }), "denied");
}

TEST_F(PeopleFacadeTest, ACallbackMayEndItself) {
  alice.create(kBoard).get();
  auto held = std::make_shared<int>();
  const std::weak_ptr<int> weak = held;
  Left<bool> lives;
  Handle once = bob.on_offer([&, held = std::move(held)](const OfferNotice&) {
    // Should the function die with its handle, these survive it.
    Left<bool>& told = lives;
    const std::weak_ptr<int>& captured = weak;
    once.reset();
    told.put(!captured.expired());
  });
  alice.transfer(kBoard, kBob).get();
  EXPECT_TRUE(lives.take());
}

TEST_F(PeopleFacadeTest, ANoReachesWhoeverWasAwayAndListensLate) {
  constexpr const char* kCarol = "hyperty://example.org/carol";
  Left<InvitationNotice> invitation;
  const Handle invitations =
      bob.on_invitation([&](const InvitationNotice& notice) { invitation.put(notice); });
  {
    Syncer carol(through(hub, kCarol));
    (void)carol.create(kBoard, Value::object(), {.access = "private", .invite = {kBob}}).get();
  }
  bob.decline(invitation.take(), "no time").get();
  Syncer carol(through(hub, kCarol));
  round_trip(carol);  // The hub has told her, and nobody listened.
  Left<DeclinedNotice> declined;
  const Handle declines =
      carol.on_declined([&](const DeclinedNotice& notice) { declined.put(notice); });
  EXPECT_EQ(declined.take().reason, "no time");
}

TEST_F(PeopleFacadeTest, MethodsAreAnsweredAtOnceLaterOrWithAnError) {
  (void)alice.create(kBoard).get();
  Left<Question> later;
  const Handle adds = alice.on_execute(kBoard, "add", [](const Question& question) {
    const Value& terms = question.value();
    if (!terms.is_array()) throw Error(Code::kMalformed, "add takes a list");
    question.answer(terms.items().at(0).as<int>() + terms.items().at(1).as<int>());
  });
  const Handle asks =
      alice.on_execute(kBoard, "ask", [&](const Question& question) { later.put(question); });
  round_trip(alice);
  EXPECT_EQ(bob.execute(kBoard, "add", Value::array({1, 2})).get(), Value(3));
  EXPECT_EQ(reason([&] { (void)bob.execute(kBoard, "add").get(); }), "malformed");
  EXPECT_EQ(reason([&] { (void)bob.execute(kBoard, "subtract").get(); }), "no_handler");
  auto answer = bob.execute(kBoard, "ask", "may I?");
  const Question question = later.take();
  EXPECT_EQ(question.by(), kBob);
  question.refuse("no");
  question.answer("yes");  // It was answered.
  EXPECT_EQ(reason([&] { (void)answer.get(); }), "refused");
}

TEST_F(PeopleFacadeTest, OfSeveralAnswerersTheLastThatIsThereIsAsked) {
  (void)alice.create(kBoard).get();
  const auto answers = [](int number) {
    return [number](const Question& question) { question.answer(number); };
  };
  Handle first = alice.on_execute(kBoard, "which", answers(1));
  {
    const Handle second = alice.on_execute(kBoard, "which", answers(2));
    round_trip(alice);
    EXPECT_EQ(bob.execute(kBoard, "which").get(), Value(2));
  }
  EXPECT_EQ(bob.execute(kBoard, "which").get(), Value(1));
  first = {};
  round_trip(alice);
  EXPECT_EQ(reason([&] { (void)bob.execute(kBoard, "which").get(); }), "no_handler");
}

TEST_F(PeopleFacadeTest, TheOwnerLetsInAndSendsAway) {
  (void)alice.create(kBoard, Value::object(), {.access = "private"}).get();
  EXPECT_EQ(reason([&] { (void)bob.subscribe(kBoard).get(); }), "denied");
  const Handle door = alice.on_subscribe(kBoard, [](const Question& question) {
    question.by() == kBob ? question.answer() : question.refuse("strangers stay out");
  });
  round_trip(alice);
  EXPECT_NO_THROW((void)bob.subscribe(kBoard).get());
  alice.kick(kBoard, kBob, "be kind").get();
  round_trip(bob);
  EXPECT_EQ(reason([&] { (void)bob.subscribe(kBoard).get(); }), "kicked");
}

TEST_F(PeopleFacadeTest, EventsAndPresenceReachTheOthers) {
  (void)alice.create(kBoard).get();
  Left<EventNotice> event;
  Left<std::vector<Presence>> present;
  const Handle events =
      alice.on_event(kBoard, [&](const EventNotice& notice) { event.put(notice); });
  const Handle presences =
      alice.on_presence(kBoard, [&](const std::vector<Presence>& others) { present.put(others); });
  EXPECT_EQ(reason([&] { bob.send_event(kBoard, "rang").get(); }), "unsubscribed");
  (void)bob.subscribe(kBoard).get();
  bob.send_event(kBoard, "rang", 2).get();
  const EventNotice heard = event.take();
  EXPECT_EQ(heard.name, "rang");
  EXPECT_EQ(heard.value, Value(2));
  EXPECT_EQ(heard.by, kBob);
  bob.set_presence(kBoard, Value::object({{"name", "Bob"}}));
  EXPECT_EQ(present.take().at(0).state, Value::object({{"name", "Bob"}}));
  EXPECT_EQ(alice.presence(kBoard).size(), 1U);
  EXPECT_EQ(reason([&] { bob.set_presence(kBoard, std::string(70'000, 'x')); }), "too_large");
  bob.set_presence(kBoard, nullptr);
  EXPECT_TRUE(present.take().empty());
}

}  // namespace
}  // namespace syncline
