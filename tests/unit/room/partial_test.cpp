// Updates that may be taken in part: what is refused never passes, the rest is whole, and nobody is
// left behind.
#include "partial.hpp"
#include "room/tuning.hpp"

namespace syncline::room::testing {
namespace {

TEST_F(PartialTest, TheAllowedPartOfAnUpdateIsTaken) {
  bob_does([](Map data) {
    child_map(data, "open").set("fine", "yes");
    data.set("secret", "FORGED");
  });
  const auto refused = bob_.take_one<bus::UpdateRefused>();
  EXPECT_EQ(refused.code, Code::kDenied);
  EXPECT_EQ(refused.paths, std::vector<std::string>{"/secret"});
  EXPECT_EQ(refused.rule, "default");
  EXPECT_EQ(refused.correction, Correction::kRebuild);
  EXPECT_NE(refused.message.find("bob may not add /secret of comm://example.org/board"),
            std::string::npos)
      << refused.message;
  EXPECT_TRUE(refused.message.ends_with("; the rest of the update was taken")) << refused.message;
  EXPECT_EQ(bob_.take_one<bus::Ack>().upto, 1U) << "it is done";
  EXPECT_EQ(at("/open/fine"), R"("yes")");
  EXPECT_EQ(alice_.json(),
            R"({"list":[1,2],"messages":{},"notes":"hello","open":{"fine":"yes"},"title":"Plan"})");
  EXPECT_FALSE(stored("FORGED"));
}

TEST_F(PartialTest, WhatRulesProtectDoesNotGoAlongWithWhatHoldsIt) {
  give(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write", "administer"], "who": "*"},
      {"name": "billing", "effect": "deny", "actions": "write", "who": "hyperty://example.org/bob",
       "path": "/settings/billing"},
      {"name": "first", "effect": "deny", "actions": "remove", "who": "hyperty://example.org/bob",
       "path": "/rows/*/kept"}]})"));
  alice_.update(alice_.make([](Map data) {
    data.set("settings",
             crdt::shared(Value::parse(R"({"colour": "red", "billing": {"iban": "DE1"}})")));
    data.set("rows", crdt::shared(Value::parse(R"([{"kept": 1}, {"free": 2}])")));
  }));
  run();
  const auto refused = [&](const std::function<void(Map)>& body, const std::string& why) {
    const std::uint64_t number = ++sessions_;
    Session bob(bus_, "session:" + std::to_string(number), kBob, number);
    subscribe(bob);
    bob.update(bob.make(body));
    run();
    const bool told = bob.has<bus::UpdateRefused>();
    if (told) {
      const std::string message = bob.take_one<bus::UpdateRefused>().message;
      EXPECT_NE(message.find(why), std::string::npos) << message;
      EXPECT_EQ(message.find("the rest"), std::string::npos) << message;
    }
    bob.leave();
    run();
    return told;
  };
  EXPECT_TRUE(refused([](Map data) { data.remove("settings"); }, "remove /settings/billing of"));
  EXPECT_TRUE(refused([](Map data) { data.set("settings", Value(1)); }, "denied by billing"));
  EXPECT_TRUE(refused([](Map data) { (void)Array(child(data, "rows")).remove(0, 2); },
                      "remove /rows/*/kept of"));
  EXPECT_EQ(at("/settings"), R"({"colour":"red","billing":{"iban":"DE1"}})");
  EXPECT_EQ(at("/rows"), R"([{"kept":1},{"free":2}])");
  EXPECT_FALSE(refused([](Map data) { child_map(data, "settings").remove("colour"); }, ""));
  EXPECT_FALSE(refused([](Map data) { (void)Array(child(data, "rows")).remove(1, 1); }, ""));
  EXPECT_EQ(at("/rows"), R"([{"kept":1}])");
}

TEST_F(PartialTest, WhatRulesProtectDoesNotGoAlongWithATextAroundIt) {
  give(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe", "write", "administer"], "who": "*"},
      {"effect": "deny", "actions": "write", "who": "hyperty://example.org/bob",
       "path": "/**/locked"}]})"));
  alice_.update(alice_.make([](Map data) {
    Text notes(child(data, "notes"));
    for (const char* embed : {R"({"locked": 1})", R"({"free": 1})"})
      ASSERT_TRUE(notes.insert_embed(0, crdt::shared(Value::parse(embed))).ok());
    data.set("signed", new_text("by alice"));
    Text(child(data, "signed")).set_attribute("locked", Value("yes"));
  }));
  run();
  subscribe(bob_);
  const auto refused = [&](const std::function<void(Map)>& body) {
    const std::uint64_t number = ++sessions_;
    Session bob(bus_, "session:" + std::to_string(number), kBob, number);
    subscribe(bob);
    bob.update(bob.make(body));
    run();
    const bool told = bob.has<bus::UpdateRefused>();
    bob.leave();
    run();
    return told;
  };
  EXPECT_TRUE(refused([](Map data) { Text(child(data, "notes")).remove(1, 1); }));
  EXPECT_TRUE(refused([](Map data) { data.remove("notes"); }));
  EXPECT_TRUE(refused([](Map data) { data.remove("signed"); }));
  EXPECT_FALSE(refused([](Map data) { Text(child(data, "notes")).insert(1, "between"); }));
  EXPECT_FALSE(refused([](Map data) { Text(child(data, "notes")).remove(0, 1); }));
  Text left(child(Map(*alice_.doc().root("data", TypeKind::kMap).value()), "notes"));
  EXPECT_EQ(left.size(), 13U) << "the text, and one embed";
}

TEST_F(PartialTest, OneForbiddenWriteHidesInNoLargeUpdate) {
  bob_does([](Map data) {
    Map open = child_map(data, "open");
    for (int i = 0; i < 500; ++i) {
      open.set("k" + std::to_string(i), Value(i));
      if (i == 250) data.set("title", "FORGED");
    }
  });
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().paths, std::vector<std::string>{"/title"});
  EXPECT_EQ(at("/title"), R"("Plan")") << "the value before is there still";
  EXPECT_EQ(at("/open/k499"), "499");
  EXPECT_FALSE(stored("FORGED"));
}

TEST_F(PartialTest, WhatStandsTooDeepIsRefusedAndTakesNoStack) {
  const auto nest = [&](std::size_t levels) {
    bob_does([&](Map data) {
      crdt::SharedType* deepest = &child(data, "open");
      for (; levels > 0; --levels) deepest = Map(*deepest).set("k", new_map());
      Map(*deepest).set("there", Value(true));
    });
  };
  nest(kTypeSteps - 1);
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>());
  alice_.update(alice_.make([](Map data) { child_map(data, "open").remove("k"); }));
  run();
  EXPECT_FALSE(alice_.has<bus::UpdateRefused>());
  nest(30'000);
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().reason, "nested_too_deep");
}

TEST_F(PartialTest, RefusedTextIsDeletedInPlaceAndWhatComesAfterItLives) {
  bob_does([](Map data) { Text(child(data, "notes")).insert(5, " FORGED"); });
  const auto refused = bob_.take_one<bus::UpdateRefused>();
  EXPECT_EQ(refused.correction, Correction::kDeletes);
  EXPECT_EQ(refused.paths, std::vector<std::string>{"/notes"});
  EXPECT_EQ(Text(child(Map(*bob_.doc().root("data", TypeKind::kMap).value()), "notes")).string(),
            "hello")
      << "the author's copy is corrected";
  give("open");
  bob_does([](Map data) { Text(child(data, "notes")).insert(5, "ok"); });
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>());
  EXPECT_EQ(at("/notes"), R"("hellook")");
  EXPECT_EQ(alice_.json(), bob_.json());
  EXPECT_FALSE(stored("FORGED"));
}

TEST_F(PartialTest, WhatWasMadeNextToRefusedTextLivesEvenInTheSameUpdate) {
  // Carol may write; Bob's forbidden insertion is the origin of hers.
  give(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
      {"effect": "allow", "actions": ["write", "administer"], "who": ["owner", "hyperty://example.org/carol"]},
      {"effect": "allow", "actions": "write", "who": "*", "path": "/open/**"}]})"));
  Session carol(bus_, "session:3", kCarol, 3);
  subscribe(carol);
  const Bytes typed = bob_.make([](Map data) { Text(child(data, "notes")).insert(5, "FORGED"); });
  ASSERT_TRUE(carol.doc().apply_update_v1(typed).ok());  // They exchange directly.
  const Bytes hers = carol.make([](Map data) { Text(child(data, "notes")).insert(11, "!"); });
  bob_.update(typed);
  run();
  carol.update(hers);
  run();
  EXPECT_FALSE(carol.has<bus::UpdateRefused>());
  EXPECT_EQ(at("/notes"), R"("hello!")");
  EXPECT_EQ(carol.json(), alice_.json()) << "whoever has it by another way drops it";
}

TEST_F(PartialTest, ARefusedEntryTakesAlongWhatDependsOnIt) {
  bob_.apply = false;  // He keeps what was refused.
  bob_does([](Map data) {
    data.set("secret", new_map());
    Map secret = child_map(data, "secret");
    secret.set("inner", new_text("FORGED"));
    child_map(data, "open").set("fine", Value(1));
  });
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().paths, std::vector<std::string>{"/secret"});
  EXPECT_EQ(at("/open/fine"), "1");
  EXPECT_FALSE(stored("FORGED"));
  // Later writes that stand on it are refused too, whatever the rights are by then.
  give("open");
  bob_does([](Map data) { child_map(data, "secret").set("more", "FORGED2"); });
  auto refused = bob_.take_one<bus::UpdateRefused>();
  EXPECT_EQ(refused.code, Code::kConflict);
  EXPECT_EQ(refused.reason, "depends_on_refused");
  EXPECT_EQ(refused.correction, Correction::kRebuild);
  bob_does([](Map data) { data.set("secret", "FORGED3"); });
  refused = bob_.take_one<bus::UpdateRefused>();
  EXPECT_EQ(refused.reason, "depends_on_refused") << "its origin is the refused value";
  EXPECT_FALSE(stored("FORGED"));
  bob_does([](Map data) { child_map(data, "open").set("still", Value(2)); });
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>()) << "his clock has no gap";
  EXPECT_EQ(at("/open/still"), "2");
}

TEST_F(PartialTest, WhatIsBroughtBackAsNothingIsDroppedByItsAuthorToo) {
  // Refused before an old backup of the hub was put back: only Alice's copy still tells of it.
  const Bytes made = bob_.make([](Map data) { data.set("secret", "FORGED"); });
  Result<crdt::Update> nothing = crdt::decode_update_v1(made);
  ASSERT_TRUE(nothing.ok());
  for (auto& [client, structs] : nothing->structs)
    for (crdt::Struct& one : structs) one = {.id = one.id, .length = one.length};
  alice_.update(crdt::encode_update_v1(*nothing), true);
  run();
  EXPECT_EQ(bob_.json(), alice_.json());
}

TEST_F(PartialTest, RefusedChangesAreRefusedAgainAfterARestartToo) {
  const Bytes forged = bob_.make([](Map data) { data.set("title", "FORGED"); });
  const Bytes typed = bob_.make([](Map data) { Text(child(data, "notes")).insert(0, "FORGED"); });
  bob_.update(forged);
  bob_.update(typed);
  run();
  EXPECT_EQ(bob_.take_all<bus::UpdateRefused>().size(), 2U);
  restart();
  subscribe(bob_);
  bob_.sequence = 0;
  bob_.update(forged);
  bob_.update(typed);
  run();
  const auto again = bob_.take_all<bus::UpdateRefused>();
  ASSERT_EQ(again.size(), 2U);
  EXPECT_EQ(again[0].reason, "denied") << "it deletes the value that is there";
  EXPECT_EQ(again[1].reason, "refused_before");
  EXPECT_EQ(again[0].correction, Correction::kRebuild);
  EXPECT_EQ(again[1].correction, Correction::kDeletes);
  EXPECT_FALSE(stored("FORGED"));
}

TEST_F(PartialTest, ARefusedValueNeverDeletesTheOneBeforeItWhateverTheRightsAreLater) {
  Session plain(bus_, "session:6", kBob, 6, true);
  subscribe(plain);
  plain.make([](Map data) {
    data.set("title", "FORGED");
    data.set("title", "FORGED2");
    data.set("list", new_map());
    child_map(data, "open").set("fine", Value(1));
  });
  plain.update(plain.doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_EQ(at("/open/fine"), "1");
  EXPECT_EQ(at("/title"), R"("Plan")");
  restart();
  subscribe(alice_);
  subscribe(plain);
  give("open");
  // What a provider answers then: the room knows its structs, but not what they deleted.
  crdt::Update known = crdt::decode_update_v1(plain.doc().encode_state_as_update_v1()).value();
  known.structs.clear();
  plain.update(crdt::encode_update_v1(known), true);
  plain.update(plain.doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_EQ(at("/title"), R"("Plan")");
  EXPECT_EQ(at("/list"), "[1,2]");
  // What else is deleted on the way is deleted.
  plain.make([](Map data) { child_map(data, "open").remove("fine"); });
  plain.update(plain.doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_EQ(at("/open"), "{}");
  // So is what somebody else deleted meanwhile.
  Session other(bus_, "session:7", kCarol, 7, true);
  subscribe(other);
  other.make([](Map data) { data.remove("title"); });
  other.update(other.doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_EQ(alice_.json().find("Plan"), std::string::npos);
}

TEST_F(PartialTest, WhoMayWriteNothingAnyMoreIsToldWhatWasRefusedBeforeAllTheSame) {
  const Bytes forged = bob_.make([](Map data) { data.set("other", "FORGED"); });
  const Bytes later = bob_.make([](Map data) { child_map(data, "open").set("fine", "yes"); });
  bob_.update(forged);
  run();
  const Bytes refused = bob_.take_one<bus::UpdateRefused>().deletes;
  ASSERT_FALSE(refused.empty());
  give("owner");
  bob_.inbox.clear();
  // As after a broken connection: the answer was lost.
  bob_.update(forged);
  bob_.update(crdt::merge_updates_v1(std::vector{forged, later}).value());
  run();
  const auto again = bob_.take_all<bus::UpdateRefused>();
  ASSERT_EQ(again.size(), 2U);
  EXPECT_EQ(again[0].reason, "refused_before");
  EXPECT_EQ(again[0].deletes, refused);
  EXPECT_EQ(again[1].reason, "denied");
  EXPECT_EQ(again[1].deletes, refused);
}

TEST_F(PartialTest, RefusedDeletionsAreCutFromUpdatesAndFromFullDeleteSets) {
  bob_does([](Map data) {
    data.remove("title");
    ASSERT_TRUE(Array(child(data, "list")).remove(0, 1).ok());
    Text(child(data, "notes")).remove(0, 5);
  });
  const auto refused = bob_.take_one<bus::UpdateRefused>();
  EXPECT_EQ(refused.correction, Correction::kRebuild);
  EXPECT_EQ(refused.paths.size(), 3U);
  // Yjs sends every deletion it knows with every step 2.
  bob_.update(bob_.doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().code, Code::kDenied);
  EXPECT_EQ(alice_.json(),
            R"({"list":[1,2],"messages":{},"notes":"hello","open":{},"title":"Plan"})");
  EXPECT_EQ(at(""), alice_.doc().root("data", TypeKind::kMap).value()->to_json().to_json());
}

TEST_F(PartialTest, EntriesBelongToWhoeverAddedThem) {
  bob_does([](Map data) { child_map(data, "messages").set("b", new_map()); });
  bob_does([](Map data) { child_map(child_map(data, "messages"), "b").set("text", "mine"); });
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>());
  Session carol(bus_, "session:3", kCarol, 3);
  subscribe(carol);
  carol.update(carol.make(
      [](Map data) { child_map(child_map(data, "messages"), "b").set("text", "FORGED"); }));
  run();
  EXPECT_EQ(carol.take_one<bus::UpdateRefused>().paths,
            std::vector<std::string>{"/messages/b/text"});
  carol.leave();
  Session again(bus_, "session:4", kCarol, 4);
  subscribe(again);
  again.update(again.make([](Map data) { child_map(data, "messages").remove("b"); }));
  again.update(again.make([](Map data) { child_map(data, "messages").set("c", "hers"); }));
  run();
  EXPECT_EQ(again.take_one<bus::UpdateRefused>().paths, std::vector<std::string>{"/messages/b"});
  EXPECT_EQ(at("/messages"), R"({"b":{"text":"mine"},"c":"hers"})");
  // Deeper, and after the hub was restarted: still his.
  restart();
  Session bob2(bus_, "session:5", kBob, 5);
  subscribe(bob2);
  bob2.update(bob2.make([](Map data) { child_map(data, "messages").remove("b"); }));
  run();
  EXPECT_FALSE(bob2.has<bus::UpdateRefused>());
  EXPECT_EQ(at("/messages"), R"({"c":"hers"})");
}

TEST_F(PartialTest, WhoeverRelaysAWriteIsNotTheAuthorOfWhatFollows) {
  Session carol(bus_, "session:3", kCarol, 3);
  subscribe(carol);
  const Bytes first = carol.make([](Map data) { child_map(data, "messages").set("a", "1"); });
  crdt::Update relayed = crdt::decode_update_v1(first).value();
  relayed.structs[3].push_back({.id = {3, 1}, .length = 1000, .kind = crdt::StructKind::kSkip});
  bob_.update(crdt::encode_update_v1(relayed), true);
  run();
  carol.update(carol.make([](Map data) { child_map(data, "messages").set("b", "hers"); }));
  run();
  bob_does([](Map data) { child_map(data, "messages").set("b", "FORGED"); });
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().paths, std::vector<std::string>{"/messages/b"});
  carol.update(carol.make([](Map data) { child_map(data, "messages").set("b", "still hers"); }));
  run();
  EXPECT_FALSE(carol.has<bus::UpdateRefused>());
  EXPECT_EQ(at("/messages/b"), R"("still hers")");
}

TEST_F(PartialTest, RemovingAnEntryNeedsMoreThanChangingIt) {
  give(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
      {"effect": "allow", "actions": ["add", "change"], "who": "*"}]})"));
  // Set and removed in one update: what becomes of it counts.
  bob_does([](Map data) {
    data.set("title", "x");
    data.remove("title");
  });
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().paths, std::vector<std::string>{"/title"});
  EXPECT_EQ(at("/title"), R"("Plan")");
  bob_.leave();
  Session other(bus_, "session:6", kBob, 6);
  subscribe(other);
  other.update(other.make([](Map data) {
    data.remove("title");
    data.set("title", "Plan B");
  }));
  run();
  EXPECT_FALSE(other.has<bus::UpdateRefused>());
  EXPECT_EQ(at("/title"), R"("Plan B")");
}

TEST_F(PartialTest, OnlyWhatStandsAfterAWholeValueReplacesIt) {
  give(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
      {"effect": "allow", "actions": ["write", "administer"], "who": "owner"},
      {"effect": "allow", "actions": ["add", "change"], "who": "*"}]})"));
  // Two values in one struct, which are removed, and a third that lives between them.
  const crdt::ID title =
      crdt::value_at(alice_.doc(), crdt::root_at(alice_.doc(), "data"), "title")->id;
  crdt::Struct values{.id = {2, 0}, .length = 2, .kind = crdt::StructKind::kAny, .origin = title};
  values.set_values({Value("x"), Value("y")});
  crdt::Struct between{.id = {2, 2}, .length = 1, .kind = crdt::StructKind::kAny};
  between.origin = values.id;
  between.set_values({Value("z")});
  crdt::Update update;
  update.structs[2] = {values, between};
  update.deletes.add(2, 0, 2);
  bob_.update(crdt::encode_update_v1(update));
  run();
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().paths, std::vector<std::string>{"/title"});
  EXPECT_EQ(at("/title"), R"("Plan")");
  // The same about the value that is there.
  alice_.inbox.clear();
  values.id = {1, alice_.doc().state_vector().get(1)};
  values.origin = title;
  update = {};
  update.structs[1] = {values};
  alice_.update(crdt::encode_update_v1(update));
  run();
  ASSERT_FALSE(alice_.has<bus::UpdateRefused>());
  EXPECT_EQ(at("/title"), R"("y")");
  between.id = {3, 0};
  between.origin = values.id;
  update = {};
  update.structs[3] = {between};
  update.deletes.add(1, values.id.clock, 2);
  Session other(bus_, "session:3", kBob, 3);
  subscribe(other);
  other.update(crdt::encode_update_v1(update));
  run();
  EXPECT_EQ(other.take_one<bus::UpdateRefused>().paths, std::vector<std::string>{"/title"});
  EXPECT_EQ(at("/title"), R"("y")");
}

TEST_F(PartialTest, WhoeverMayChangeATextBeginsItAndCorrectsIt) {
  give(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
      {"effect": "allow", "actions": ["write", "administer"], "who": "owner"},
      {"effect": "allow", "actions": "change", "who": "*", "root": "notes"}]})"));
  bob_.update(bob_.make([&](Map) {
    Text notes(*bob_.doc().root("notes", TypeKind::kText).value());
    notes.insert(0, "jHello");
    notes.remove(0, 1);
  }));
  run();
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>());
  EXPECT_EQ(Text(*alice_.doc().root("notes", TypeKind::kText).value()).string(), "Hello");
}

TEST_F(PartialTest, WhatCameAndWentInOneUpdateIsNotKept) {
  bob_does([](Map data) {
    data.set("secret", "FORGED");
    data.remove("secret");
    data.set("hidden", new_text("FORGED"));
    data.remove("hidden");
  });
  EXPECT_FALSE(stored("FORGED"));
  EXPECT_EQ(alice_.json(),
            R"({"list":[1,2],"messages":{},"notes":"hello","open":{},"title":"Plan"})");
  EXPECT_EQ(bob_.take_one<bus::Ack>().upto, 1U);
}

TEST_F(PartialTest, AnUpdateThatWasOnlyRefusedLeavesNoGap) {
  for (int i = 0; i < 3; ++i)
    bob_does([&](Map data) { data.set("k" + std::to_string(i), "FORGED"); });
  EXPECT_EQ(bob_.take_all<bus::UpdateRefused>().size(), 3U);
  bob_does([](Map data) { child_map(data, "open").set("fine", Value(1)); });
  EXPECT_FALSE(bob_.has<bus::UpdateRefused>());
  EXPECT_EQ(at("/open/fine"), "1");
  Session carol(bus_, "session:3", kCarol, 3);
  subscribe(carol);
  EXPECT_EQ(carol.json(), alice_.json());
  EXPECT_FALSE(carol.doc().has_pending());
}

TEST_F(PartialTest, APlainClientsStepTwoIsCutQuietlyAndItsLiveWriteIsNot) {
  Session plain(bus_, "session:7", kBob, 7, true);
  subscribe(plain);
  plain.make([](Map data) {
    data.set("secret", "FORGED");
    child_map(data, "open").set("fine", Value(1));
  });
  plain.update(plain.doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_EQ(at("/open/fine"), "1");
  EXPECT_FALSE(stored("FORGED"));
  EXPECT_EQ(plain.take_all<bus::Ack>().back().upto, 1U);
}

TEST_F(PartialTest, WhenRightsWidenPlainClientsAreAskedForWhatTheyHave) {
  give("owner");
  Session plain(bus_, "session:7", kBob, 7, true);
  subscribe(plain);
  plain.make([](Map data) { data.set("early", Value(1)); });
  plain.update(plain.doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_EQ(at("/early").substr(0, 8), R"("refused)");
  plain.inbox.clear();
  give("open");
  EXPECT_TRUE(plain.has<bus::Lacks>());
  EXPECT_EQ(plain.take_one<bus::Changed>().may_write, "all");
  plain.update(plain.doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_EQ(at("/early"), "1");
}

TEST_F(PartialTest, RightsThatWereTakenAwayAreGoneAtOnce) {
  const Bytes late = bob_.make([](Map data) { child_map(data, "open").set("late", "FORGED"); });
  give("owner");
  EXPECT_EQ(bob_.take_one<bus::Changed>().epoch, 2U);
  bob_.update(late);
  run();
  EXPECT_EQ(bob_.take_one<bus::UpdateRefused>().epoch, 2U);
  give("private");
  EXPECT_EQ(bob_.take_one<bus::Unsubscribed>().code, Code::kDenied);
  EXPECT_FALSE(stored("FORGED"));
}

TEST_F(PartialTest, RulesChangeOnlyFromTheEpochThatWasMeant) {
  alice_.send(kBoard, bus::SetAccess{.request = 1, .url = kBoard, .access = "open", .if_epoch = 7});
  bob_.send(kBoard, bus::SetAccess{.request = 2, .url = kBoard, .access = "open"});
  run();
  EXPECT_EQ(alice_.take_one<bus::Refused>().reason, "epoch");
  EXPECT_EQ(bob_.take_one<bus::Refused>().code, Code::kDenied);
  EXPECT_EQ(room().head().epoch, 1U);
  alice_.send(kBoard, bus::SetAccess{.request = 3, .url = kBoard, .access = "open", .if_epoch = 1});
  run();
  EXPECT_TRUE(alice_.has<bus::Done>());
  restart();
  EXPECT_EQ(at("/title"), R"("Plan")");
  EXPECT_EQ(room().head().epoch, 2U);
  EXPECT_EQ(room().head().rules, access::Rules::open());
}

TEST_F(PartialTest, TheHourChangesRights) {
  give(Value::parse(R"({"rules": [
      {"effect": "allow", "actions": ["read", "subscribe"], "who": "*"},
      {"effect": "allow", "actions": ["write", "administer"], "who": "owner"},
      {"effect": "allow", "actions": "write", "who": "*",
       "when": {"time": {"between": ["09:00", "17:00"]}}}]})"));
  bob_.inbox.clear();
  std::string last;
  int changes = 0;
  for (int half_hour = 0; half_hour < 48; ++half_hour) {
    advance(std::chrono::minutes(30));
    run();
    for (const auto& changed : bob_.take_all<bus::Changed>()) {
      last = changed.may_write;
      ++changes;
    }
  }
  EXPECT_EQ(changes, 2) << "once on, once off";
}

TEST_F(PartialTest, EditsByTheRoomAreJudgedByPathToo) {
  const auto edit = [&](std::string pointer) {
    bob_.send(kBoard, bus::Edit{.request = 800,
                                .url = kBoard,
                                .ops = {{.op = "set", .pointer = std::move(pointer), .value = 7}}});
    run();
  };
  edit("/open/k");
  EXPECT_TRUE(bob_.has<bus::Done>()) << bob_.names();
  EXPECT_EQ(at("/open/k"), "7");
  edit("/title");
  const auto refused = bob_.take_one<bus::Refused>();
  EXPECT_EQ(refused.code, Code::kDenied);
  EXPECT_NE(refused.message.find("may not change /title"), std::string::npos) << refused.message;
  EXPECT_EQ(refused.rule, "default");
  EXPECT_EQ(at("/title"), R"("Plan")");
  edit("/messages/m");
  EXPECT_EQ(at("/messages"), R"({"m":7})");
}

TEST_F(PartialTest, APlainReaderThatTidiesUpFormatsIsNotSentAway) {
  Session carol(bus_, "session:3", kAlice, 3);
  subscribe(carol);
  const auto tidy = [&](Session& plain, const char* format) {
    subscribe(plain);
    std::vector<Bytes> own;
    const Handle listening =
        plain.doc().on_update([&](const Bytes& bytes, crdt::Transaction& transaction) {
          if (transaction.local()) own.push_back(bytes);
        });
    // The same at the same time: some of the marks say nothing new.
    const auto mark = [&](Map data) {
      ASSERT_TRUE(Text(child(data, "notes")).format(0, 5, Value::object({{format, true}})).ok());
    };
    const Bytes first = alice_.make(mark);
    carol.update(carol.make(mark));
    alice_.update(first);
    run();
    ASSERT_FALSE(own.empty());
    for (Bytes& bytes : own) plain.update(std::move(bytes));
    run();
    EXPECT_FALSE(plain.has<bus::UpdateRefused>());
  };
  Session by_path(bus_, "session:7", kBob, 7, true);
  tidy(by_path, "bold");
  give("owner");
  Session reader(bus_, "session:8", kBob, 8, true);
  tidy(reader, "italic");
}

// After an old backup of the hub was put back, both waited for the other until it was too late.
TEST_F(PartialTest, WhatTwoWroteInTurnsComesBackFromBoth) {
  Session carol(bus_, "session:7", kCarol, 7);
  subscribe(carol);
  const auto say = [](std::string word) {
    return [word = std::move(word)](Map data) {
      Map open = child_map(data, "open");
      if (!open.get("log")) open.set("log", NewType{.kind = TypeKind::kArray});
      const std::vector<crdt::Input> words{Value(word)};
      ASSERT_TRUE(Array(child(open, "log")).push(words).ok());
    };
  };
  bob_does(say("b"));
  carol.update(carol.make(say("c")));
  run();
  bob_.inbox.clear();
  carol.inbox.clear();
  std::string all = R"(["b","c")";
  for (std::size_t i = 0; i < 2 * kParkedTries; ++i) {
    const std::string turn = std::to_string(i);
    ASSERT_TRUE(carol.doc().apply_update_v1(bob_.make(say("b" + turn))).ok());
    ASSERT_TRUE(bob_.doc().apply_update_v1(carol.make(say("c" + turn))).ok());
    all += ",\"b" + turn + "\",\"c" + turn + '"';
  }
  for (Session* one : {&bob_, &carol}) one->update(one->doc().encode_state_as_update_v1(), true);
  run();
  EXPECT_EQ(at("/open/log"), all + "]");
  EXPECT_TRUE(bob_.has<bus::Ack>()) << bob_.names();
  EXPECT_TRUE(carol.has<bus::Ack>()) << carol.names();
}

}  // namespace
}  // namespace syncline::room::testing
