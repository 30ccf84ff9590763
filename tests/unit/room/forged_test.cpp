// Updates that no Yjs client makes: they do nothing that their author may not do, and copies stay
// the same.
#include "partial.hpp"

namespace syncline::room::testing {
namespace {

TEST_F(PartialTest, NothingThatIsRefusedMakesARoot) {
  const auto forge = [&](const std::function<void(crdt::Doc&)>& body) {
    const std::uint64_t number = ++sessions_;
    Session bob(bus_, "session:" + std::to_string(number), kBob, number);
    subscribe(bob);
    bob.update(bob.make([&](Map) { body(bob.doc()); }));
    run();
    EXPECT_EQ(bob.take_one<bus::UpdateRefused>().correction, Correction::kRebuild);
    bob.leave();
    run();
    EXPECT_EQ(alice_.doc().find_root("FORGED"), nullptr);
    EXPECT_FALSE(stored("FORGED"));
  };
  forge([](crdt::Doc& doc) { Text(*doc.root("FORGED", TypeKind::kText).value()).insert(0, "x"); });
  forge([](crdt::Doc& doc) {
    ASSERT_TRUE(Array(*doc.root("FORGED", TypeKind::kArray).value()).insert(0, {Value(1)}).ok());
  });
  // What is deleted when it comes would leave the name as well.
  forge([](crdt::Doc& doc) {
    Text text(*doc.root("FORGED", TypeKind::kText).value());
    text.insert(0, "x");
    text.remove(0, 1);
  });
  forge([](crdt::Doc& doc) {
    Map map(*doc.root("FORGED", TypeKind::kMap).value());
    map.set("k", Value(1));
    map.remove("k");
  });
}

TEST_F(PartialTest, WhatIsKnownMakesNoRootWhateverItSaysNow) {
  bob_does([](Map data) { child_map(data, "open").set("first", Value(1)); });
  crdt::Update update = crdt::decode_update_v1(bob_.make([](Map data) {
                          child_map(data, "open").set("second", Value(2));
                        })).value();
  std::vector<crdt::Struct>& structs = update.structs.at(bob_.doc().client());
  ASSERT_EQ(structs.size(), 1U);
  crdt::Struct known{.id = {structs[0].id.client, 0}, .length = structs[0].id.clock};
  ASSERT_GT(known.length, 0U);
  known.kind = crdt::StructKind::kAny;
  known.set_values(std::vector<Value>(known.length));
  known.set_root("FORGED");
  structs.insert(structs.begin(), known);
  bob_.update(crdt::encode_update_v1(update));
  run();
  EXPECT_EQ(at("/open"), R"({"first":1,"second":2})");
  // A refused text stays, deleted, in a root that is there.
  Session other(bus_, "session:3", kBob, 3);
  subscribe(other);
  other.update(other.make(
      [&](Map) { Text(*other.doc().root("FORGED", TypeKind::kText).value()).insert(0, "x"); }));
  run();
  EXPECT_EQ(alice_.doc().find_root("FORGED"), nullptr);
  EXPECT_FALSE(stored("FORGED"));
}

TEST_F(PartialTest, WhatComesDeletedStopsNobodyElsesEntry) {
  crdt::Struct nothing{.id = {2, 0}, .length = 1, .kind = crdt::StructKind::kDeleted};
  nothing.set_root("data");
  nothing.set_key("new");
  nothing.has_key = true;
  const Bytes hers = alice_.make([](Map data) { data.set("new", "hers"); });
  bob_.update(crdt::encode_update_v1({.structs = {{2, {nothing}}}, .deletes = {}}));
  run();
  alice_.update(hers);
  run();
  EXPECT_EQ(at("/new"), R"("hers")");
}

TEST_F(PartialTest, WhatSomebodyAddsHidesNoLaterValueFromThoseWhoJoin) {
  const crdt::ID messages =
      crdt::value_at(alice_.doc(), crdt::root_at(alice_.doc(), "data"), "messages")->id;
  const auto value = [](crdt::ID id, std::optional<crdt::ID> origin,
                        std::optional<crdt::ID> right_origin) {
    crdt::Struct one{.id = id, .length = 1, .kind = crdt::StructKind::kAny};
    one.set_values({Value("FORGED")});
    one.origin = origin;
    one.right_origin = right_origin;
    return one;
  };
  const crdt::ID first{41, 0};
  crdt::Struct top = value(first, {}, {});
  top.holder = messages;
  top.set_key("x");
  top.has_key = true;
  // Each before others: which is the last depends on who comes first.
  for (const crdt::Struct& one : {top, value({41, 1}, first, first), value({51, 0}, {}, {{41, 1}}),
                                  value({61, 0}, first, first)})
    bob_.update(crdt::encode_update_v1({.structs = {{one.id.client, {one}}}, .deletes = {}}));
  run();
  give("open");
  alice_.update(alice_.make([](Map data) { child_map(data, "messages").set("x", "hers"); }));
  run();
  EXPECT_EQ(at("/messages/x"), R"("hers")");
  Session carol(bus_, "session:3", kCarol, 3);
  subscribe(carol);
  EXPECT_EQ(carol.json(), alice_.json());
}

TEST_F(PartialTest, DanglingStructsAreTakenAsNothing) {
  // Alice removes what Bob, who does not know yet, writes into.
  alice_.update(alice_.make([](Map data) { child_map(data, "open").set("box", new_map()); }));
  run();
  bob_.apply = false;
  alice_.update(alice_.make([](Map data) { child_map(data, "open").remove("box"); }));
  run();
  bob_does([](Map data) { child_map(child_map(data, "open"), "box").set("k", "GONE"); });
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>());
  EXPECT_EQ(bob_.take_one<bus::Ack>().upto, 1U);
  EXPECT_FALSE(stored("GONE")) << "logged as what it became";
}

TEST_F(PartialTest, NothingButAChangeOfATextCutsItsCharacters) {
  alice_.update(alice_.make([](Map data) { data.set("signed", new_text("so \xF0\x9F\x98\x80")); }));
  run();
  const std::string signed_text = at("/signed");
  // Between the halves of the face, which would be two U+FFFD from then on.
  const crdt::ID text =
      crdt::value_at(alice_.doc(), crdt::root_at(alice_.doc(), "data"), "signed")->id;
  crdt::Struct between{.id = {2, 1}, .length = 1, .kind = crdt::StructKind::kString};
  between.origin = crdt::ID{text.client, text.clock + 4};
  between.set_text("x");
  crdt::Struct deleted = between;
  deleted.kind = crdt::StructKind::kDeleted;
  deleted.set_text({});
  crdt::Struct nowhere = between;
  nowhere.right_origin = crdt::ID{2, 0};
  crdt::Struct inside = between;
  inside.right_origin = crdt::ID{text.client, text.clock + 5};
  for (crdt::Struct one : {between, deleted, nowhere, inside}) {
    const std::uint64_t client = ++sessions_;
    Session bob(bus_, "session:" + std::to_string(client), kBob, client);
    subscribe(bob);
    one.id.client = client;
    if (one.right_origin && one.right_origin->client == 2) one.right_origin->client = client;
    bob.update(crdt::encode_update_v1(
        {.structs = {{client, {{.id = {client, 0}, .length = 1}, one}}}, .deletes = {}}));
    run();
    EXPECT_TRUE(bob.has<bus::Ack>());
    EXPECT_EQ(at("/signed"), signed_text);
    EXPECT_EQ(bob.json(), alice_.json());
  }
}

TEST_F(PartialTest, TheRoomCutsNoCharacterThatItsMembersDoNot) {
  alice_.update(alice_.make([](Map data) { data.set("signed", new_text("so \xF0\x9F\x98\x80")); }));
  alice_.update(alice_.make([](Map data) { data.set("box", new_text("gone")); }));
  run();
  const auto id_of = [&](const char* key) {
    return crdt::value_at(alice_.doc(), crdt::root_at(alice_.doc(), "data"), key)->id;
  };
  const crdt::ID text = id_of("signed");
  const crdt::ID box = id_of("box");
  alice_.update(alice_.make([](Map data) { data.remove("box"); }));
  run();
  give("open");
  subscribe(bob_);
  bob_.set("first", 1);
  run();
  const std::string signed_text = at("/signed");
  const auto beside_the_cut = [&](crdt::Clock clock) {
    crdt::Struct one{.id = {2, clock}, .length = 1, .kind = crdt::StructKind::kString};
    one.origin = crdt::ID{text.client, text.clock + 4};
    one.set_text("x");
    return one;
  };
  // What is there already, and what is nothing since its neighbour is gone.
  crdt::Struct nowhere = beside_the_cut(1);
  nowhere.right_origin = crdt::ID{box.client, box.clock + 1};
  ASSERT_TRUE(crdt::unit_at(alice_.doc(), *nowhere.right_origin)->is_gc());
  bob_.update(
      crdt::encode_update_v1({.structs = {{2, {beside_the_cut(0), nowhere}}}, .deletes = {}}));
  run();
  EXPECT_TRUE(bob_.has<bus::Ack>());
  EXPECT_EQ(at("/signed"), signed_text);
}

TEST_F(PartialTest, AnEditThatDoesNothingOpensNoRoot) {
  give(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
      {"effect": "allow", "actions": ["write", "administer"], "who": "owner"},
      {"effect": "allow", "actions": "write", "who": "*", "path": "/open/**"},
      {"effect": "allow", "actions": "change", "who": "hyperty://example.org/carol",
       "root": "notes"}]})"));
  const auto write = [&](Session& session) {
    session.update(session.make(
        [&](Map) { Text(*session.doc().root("notes", TypeKind::kText).value()).insert(0, "x"); }));
    run();
    EXPECT_FALSE(session.has<bus::UpdateRefused>());
  };
  write(alice_);
  for (const char* root : {"notes", "FORGED"})
    bob_.send(kBoard, bus::Edit{.request = 800, .url = kBoard, .root = root, .kind = "array"});
  run();
  EXPECT_EQ(bob_.take_one<bus::Refused>().code, Code::kSchema) << "notes is a text";
  EXPECT_EQ(bob_.take_all<bus::Done>().size(), 1U);
  alice_.send(kBoard, bus::Describe{.request = 801, .url = kBoard});
  run();
  EXPECT_EQ(alice_.take_one<bus::ValueReply>().value.find("roots")->to_json(),
            R"({"data":"map","notes":"text"})");
  Session carol(bus_, "session:3", kCarol, 3);
  subscribe(carol);
  write(carol);
}

}  // namespace
}  // namespace syncline::room::testing
