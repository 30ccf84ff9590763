// The engine through its public header alone. tests/e2e/hub/cpp_editors.mjs compares it with Yjs.
#include "syncline/doc.hpp"

#include <gtest/gtest.h>

namespace syncline::doc {
namespace {

using namespace std::chrono_literals;

std::string failure(const std::function<void()>& body) {
  try {
    body();
    return "none";
  } catch (const Error& error) {
    return std::string(error.reason());
  }
}

void exchange(Doc& a, Doc& b) {
  const Bytes for_b = a.encode_state_as_update(b.state_vector());
  a.apply_update(b.encode_state_as_update(a.state_vector()));
  b.apply_update(for_b);
}

TEST(PublicDoc, InvalidUtf8IsTheSameInEveryCopy) {
  Doc alice({.client_id = 1});
  Doc bob({.client_id = 2});
  const std::string invalid = "a\xff";
  alice.map(invalid).set(invalid, Value::array({invalid}));
  alice.array("a").push_back(invalid);
  exchange(alice, bob);
  EXPECT_EQ(alice.roots(), bob.roots());
  EXPECT_EQ(alice.map(invalid).to_json(), bob.map(invalid).to_json());
  EXPECT_EQ(alice.array("a").to_json(), bob.array("a").to_json());
  EXPECT_TRUE(bob.map(invalid).contains(invalid));
}

TEST(PublicDoc, ConcurrentEditsConvergeByStateVectors) {
  Doc alice({.client_id = 1});
  Doc bob({.client_id = 2});
  alice.text("t").insert(0, "Hello");
  exchange(alice, bob);
  alice.text("t").insert(5, " world");
  bob.text("t").erase(0, 1);
  bob.text("t").insert(0, "J");
  exchange(alice, bob);
  EXPECT_EQ(alice.text("t").string(), "Jello world");
  EXPECT_EQ(bob.text("t").string(), "Jello world");
  using Clocks = std::vector<std::pair<std::uint64_t, std::uint64_t>>;
  EXPECT_EQ(decode_state_vector(bob.state_vector()), (Clocks{{1, 11}, {2, 1}}));
  EXPECT_NE(Doc().client_id(), Doc().client_id());
}

TEST(PublicDoc, NestsAllTypes) {
  Doc doc;
  const Map root = doc.map("m");
  root.set("n", 1);
  const auto list = root.emplace<Array>("list");
  list.push_back("b");
  list.insert(0, Value::object({{"plain", true}}));
  list.emplace<Text>(2).insert(0, "text");
  const Xml title = root.emplace<Xml>("xml").insert_element(0, "h1");
  title.set_attribute("id", "top");
  title.insert_text(0, "Hi").format(0, 1, {{"em", Value::object()}});

  Doc copy;
  copy.apply_update(doc.encode_state_as_update());
  EXPECT_EQ(copy.roots(), (std::vector<std::pair<std::string, Kind>>{{"m", Kind::kMap}}));
  EXPECT_EQ(copy.map("m").to_json(), Value::parse(R"({"n":1,"list":[{"plain":true},"b","text"],
      "xml":"<h1 id=\"top\"><em>H</em>i</h1>"})"));
  EXPECT_EQ(copy.map("m").keys(), (std::vector<std::string>{"list", "n", "xml"}));
  EXPECT_EQ(copy.map("m").at("n").as<int>(), 1);
  const auto text = copy.map("m").at("list").as<Array>().at(2).as<Text>();
  EXPECT_EQ(to_pointer(text.path()), "/list/2");
  const Xml read = copy.map("m").at("xml").as<Xml>().children().at(0);
  EXPECT_EQ(read.name(), "h1");
  EXPECT_EQ(read.attributes(), Value::object({{"id", "top"}}));
  EXPECT_EQ(read.at(0).as<Text>().string(), "Hi");
}

TEST(PublicDoc, EditsRichText) {
  Doc doc;
  const Text text = doc.text("t");
  const Value bold = {{"bold", true}};
  text.insert(0, "one", bold);
  text.insert(3, " two", {});
  text.insert_embed(3, {{"image", "a.png"}});
  text.apply_delta(
      {{.retain = 5}, {.erase = 1}, {.insert = "T"}, {.retain = 99, .attributes = bold}});
  EXPECT_EQ(text.delta(), (TextDelta{{.insert = "one", .attributes = bold},
                                     {.insert = {{"image", "a.png"}}},
                                     {.insert = " T"},
                                     {.insert = "wo", .attributes = bold}}));
  EXPECT_EQ(text.string(), "one\uFFFC Two");
  EXPECT_EQ(text.find("Two"), 5u);
  text.emplace<Map>(0).set("k", 1);
  EXPECT_EQ(text.at(0).as<Map>().at("k").as<int>(), 1);
}

TEST(PublicDoc, ATransactionIsOneUpdateWithItsOrigin) {
  Doc alice;
  Doc bob;
  std::vector<Value> origins;
  const Handle sending = alice.on_update(
      [&](const UpdateEvent& event) {
        origins.push_back(event.origin);
        bob.apply_update(event.update, {.format = Format::kV2, .origin = "network"});
      },
      Format::kV2);
  std::vector<Event> events;
  const Handle watching =
      bob.map("m").observe_deep([&](const std::vector<Event>& all) { events = all; });
  const auto list = alice.map("m").emplace<Array>("list");
  alice.map("m").set("n", 1);
  alice.transact("user", [&] {
    list.push_back(7);
    alice.map("m").set("n", 2);
  });
  EXPECT_EQ(origins, (std::vector<Value>{nullptr, nullptr, "user"}));
  ASSERT_EQ(events.size(), 2u);
  EXPECT_EQ(events[0].keys.at(0).action, KeyChange::Action::kUpdate);
  EXPECT_EQ(events[0].keys[0].old_value, Value(1));
  EXPECT_EQ(events[0].origin, "network");
  EXPECT_FALSE(events[0].local);
  EXPECT_EQ(events[1].path, Path{"list"});
  EXPECT_EQ(events[1].delta, (TextDelta{{.insert = Value::array({7})}}));
}

TEST(PublicDoc, AnExceptionEndsATransactionAndKeepsItsChanges) {
  Doc doc;
  const Text text = doc.text("t");
  for (std::size_t i = 0; i < 4; ++i) {
    const auto type_and_fail = [&] {
      text.insert(i, "x");
      doc.array("t");
    };
    doc.transact([&] { text.insert(i, "ab"); });
    doc.transact([&] { text.erase(i, 2); });
    EXPECT_EQ(failure([&] { doc.transact(type_and_fail); }), "schema");
  }
  Doc copy;
  copy.apply_update(doc.encode_state_as_update());
  EXPECT_EQ(copy.text("t").string(), "xxxx");
}

TEST(PublicDoc, ATextEventIsADeltaThatRepeatsTheChange) {
  Doc doc;
  Doc mirror;
  const Text text = doc.text("t");
  const Handle watching =
      text.observe([&](const Event& event) { mirror.text("t").apply_delta(event.delta); });
  text.insert(0, "Hello world");
  text.format(0, 5, {{"bold", true}});
  text.insert_embed(6, {{"image", "a.png"}});
  text.erase(1, 2);
  EXPECT_EQ(mirror.text("t").delta(), text.delta());
  EXPECT_EQ(text.size(), 10u);
}

TEST(PublicDoc, WorksOnUpdatesWithoutADocument) {
  Doc doc;
  std::vector<Bytes> updates;
  const Handle saving =
      doc.on_update([&](const UpdateEvent& event) { updates.push_back(event.update); });
  doc.text("t").insert(0, "a");
  doc.text("t").insert(1, "b");
  const Bytes merged = merge_updates(updates);
  EXPECT_EQ(state_vector_of(merged), doc.state_vector());

  Doc late;
  late.apply_update(diff_update(merged, state_vector_of(updates[0])));
  EXPECT_TRUE(late.has_pending());
  late.apply_update(convert_update(updates[0], Format::kV2), {.format = Format::kV2});
  EXPECT_FALSE(late.has_pending());
  EXPECT_EQ(late.text("t").string(), "ab");
  EXPECT_EQ(convert_update(doc.encode_state_as_update({}, Format::kV2), Format::kV1),
            doc.encode_state_as_update());
}

TEST(PublicDoc, UndoLeavesOtherChangesInPlace) {
  Doc alice;
  Doc bob;
  UndoManager history(alice.text("t"), {.capture_timeout = 0ms});
  alice.text("t").insert(0, "mine ");
  exchange(alice, bob);
  bob.text("t").insert(5, "theirs");
  exchange(alice, bob);
  alice.transact("import", [&] { alice.text("t").insert(0, ">"); });
  EXPECT_TRUE(history.undo());
  EXPECT_EQ(alice.text("t").string(), ">theirs");
  EXPECT_FALSE(history.undo());
  alice.transact([&] { EXPECT_EQ(failure([&] { history.redo(); }), "inside"); });
  EXPECT_TRUE(history.redo());
  EXPECT_EQ(alice.text("t").string(), ">mine theirs");
}

TEST(PublicDoc, APositionFollowsItsPlaceInAnotherDocument) {
  Doc alice;
  Doc bob;
  alice.text("").insert(0, "abc");
  const RelativePosition position = alice.text("").position(2);
  EXPECT_FALSE(bob.resolve(position));
  exchange(alice, bob);
  bob.text("").insert(0, "12");
  const auto found = bob.resolve(RelativePosition::decode(position.encode()));
  ASSERT_TRUE(found);
  EXPECT_EQ(found->index, 4u);
  EXPECT_TRUE(found->type == bob.text(""));
  EXPECT_EQ(bob.resolve(alice.text("").position(3))->index, 5u);
}

TEST(PublicDoc, ReadsSnapshots) {
  Doc doc({.gc = false});
  const Text text = doc.text("t");
  text.insert(0, "old");
  const Snapshot first = doc.snapshot();
  text.erase(0, 3);
  text.insert(0, "new");
  EXPECT_EQ(doc.restore(first).text("t").string(), "old");
  EXPECT_EQ(text.delta(first), (TextDelta{{.insert = "old"}}));
  EXPECT_EQ(text.delta(doc.snapshot(), first).at(0).attributes["ychange"]["type"], "removed");
  EXPECT_EQ(failure([&] { Doc().restore(first); }), "conflict");
  EXPECT_EQ(failure([&] { Doc({.gc = false}).restore(first); }), "malformed");
  EXPECT_EQ(failure([&] { doc.restore({.bytes = {200}}); }), "malformed");
}

TEST(PublicDoc, AwarenessSharesStatesAndDropsSilentClients) {
  std::chrono::steady_clock::time_point now;
  Awareness alice(1, [&] { return now; });
  Awareness bob(2, [&] { return now; });
  Handle sending =
      alice.on_update([&](const Bytes& update, const Value&) { bob.apply_update(update, "net"); });
  std::vector<AwarenessEvent> events;
  const Handle watching = bob.on_change([&](const AwarenessEvent& one) { events.push_back(one); });
  alice.set_local_state({{"name", "Alice"}});
  ASSERT_EQ(bob.states().size(), 2u);
  EXPECT_EQ(bob.states()[0].second["name"], "Alice");
  for (int i = 0; i < 4; ++i) {
    now += 16s;
    alice.tick();
    bob.tick();
  }
  EXPECT_EQ(events.size(), 1u);
  sending.reset();
  now += 31s;
  bob.tick();
  EXPECT_EQ(events.back().removed, std::vector<std::uint64_t>{1});
  EXPECT_EQ(events.back().origin, "timeout");
  EXPECT_EQ(failure([&] { alice.set_local_state(std::string(70'000, 'x')); }), "too_large");
  EXPECT_EQ(failure([&] { bob.apply_update(Bytes{5, 1}); }), "malformed");
}

TEST(PublicDoc, BadInputThrowsAndChangesNothing) {
  Doc doc;
  const Array list = doc.array("a");
  const Text text = doc.text("t");
  list.push_back(1);
  text.insert(0, "ab");
  const Bytes before = doc.encode_state_as_update();
  EXPECT_EQ(failure([&] { doc.apply_update(ByteView(before).first(before.size() - 2)); }),
            "malformed");
  EXPECT_EQ(failure([&] { doc.encode_state_as_update(Bytes{9}); }), "malformed");
  EXPECT_EQ(failure([&] { doc.map("a"); }), "schema");
  EXPECT_EQ(failure([&] { list.at(1); }), "not_found");
  EXPECT_EQ(failure([&] { list.erase(0, 2); }), "not_found");
  EXPECT_EQ(failure([&] { list.at(0).as<Map>(); }), "schema");
  EXPECT_EQ(failure([&] { list.as<Text>(); }), "schema");
  EXPECT_EQ(failure([&] { list.push_back(Value::Undefined{}); }), "schema");
  EXPECT_EQ(failure([&] { text.format(0, 1, "bold"); }), "schema");
  EXPECT_EQ(failure([&] { text.apply_delta({{.erase = 1}, {.insert = "x", .retain = 1}}); }),
            "schema");
  EXPECT_EQ(failure([&] { text.insert_embed(0, {{"$type", "nothing"}}); }), "schema");
  EXPECT_EQ(failure([&] { Doc({.client_id = std::uint64_t{1} << 53}); }), "malformed");
  EXPECT_EQ(failure([&] { UndoManager(std::vector<SharedType>()); }), "malformed");
  EXPECT_EQ(doc.encode_state_as_update(), before);
}

TEST(PublicDoc, HandlesOutliveWhatTheyReferTo) {
  auto doc = std::make_unique<Doc>();
  const Map root = doc->map("m");
  const auto old = root.emplace<Text>("t");
  root.erase("t");
  // The engine reuses the memory of the deleted type.
  for (int i = 0; i < 5; ++i) root.emplace<Map>("other").set("n", i);
  EXPECT_TRUE(old.deleted());
  EXPECT_EQ(failure([&] { old.insert(0, "x"); }), "gone");

  UndoManager history(root);
  const Handle watching = root.observe([](const Event&) {});
  {
    const Doc moved = std::move(*doc);
    root.set("n", 1);
    EXPECT_TRUE(history.can_undo());
    EXPECT_EQ(failure([&] { doc->map("m"); }), "gone");
  }
  EXPECT_EQ(failure([&] { root.size(); }), "gone");
  EXPECT_EQ(failure([&] { history.undo(); }), "gone");
}

}  // namespace
}  // namespace syncline::doc
