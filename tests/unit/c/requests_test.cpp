// Requests by name, exact values and forks through the C API.
#include <fstream>
#include <regex>

#ifndef _WIN32
#include <sys/wait.h>
#include <unistd.h>
#endif

#include "support/source_path.hpp"
#include "unit/c/fixture.hpp"

namespace syncline::test {
namespace {

/// Makes a request that waits, and expects `code`.
Json asks(int code, syncline_syncer* syncer, syncline_object* object, const char* name,
          const Json& arguments = Json::object()) {
  return gives(code, syncline_request, syncer, object, name, arguments.dump().c_str(), nullptr,
               nullptr);
}

TEST_F(CApi, AListIsReadOnceOrWatched) {
  const Json once = asks(0, bob, nullptr, "read_list", {{"glob", "**"}, {"search", "pla"}});
  EXPECT_EQ(once["entries"][0]["excerpt"], "Plan");
  EXPECT_EQ(once["total"], nullptr);

  Recorder& list = recorder();
  gives(400, syncline_watch_list, bob, "**", R"({"order": ["title"]})", &list.callback,
        &list.listener);
  ok(syncline_watch_list, bob, "**", R"({"where": {"/title": "Plan"}, "count": true})",
     &list.callback, &list.listener);
  EXPECT_EQ(next(list)["entries"][0]["value"], R"({"title": "Plan"})"_json);
  ok(syncline_set, board, "/title", R"("Done")");
  EXPECT_EQ(next(list), R"({"entries": [], "more": false, "total": 0, "error": null,
                            "confirmed": true, "complete": true, "kept": 0})"_json);
  syncline_release(std::exchange(host, nullptr));
  list.then = [&list] { list.stop(); };
  EXPECT_EQ(next(list)["error"]["code"], 503);
  EXPECT_EQ(list.drops, 2);
}

TEST_F(CApi, AChangeReportsItsFailuresAndAListItsSteps) {
  Recorder& list = recorder();
  ok(syncline_watch_list, bob, "**", R"({"only": ["/title"], "diff": true})", &list.callback,
     &list.listener);
  EXPECT_EQ(next(list)["diff"][0]["type"], "added");
  const auto rename = +[](void* result, const char*, syncline_object* object) {
    ok(syncline_set, object, "/title", R"("Done")");
    return *static_cast<int*>(result);
  };
  const std::string urls = Json::array({kUrl, "comm://example.org/none"}).dump();
  int result = 1;
  EXPECT_EQ(ok(syncline_change, bob, urls.c_str(), rename, &result, nullptr)[0]["error"]["reason"],
            "rolled_back");
  EXPECT_EQ(ok(syncline_get, copy, "/title"), "Plan");
  result = 0;
  const Json failures = ok(syncline_change, bob, urls.c_str(), rename, &result, nullptr);
  ASSERT_EQ(failures.size(), 1U);
  EXPECT_EQ(failures[0]["error"]["code"], 404);
  ASSERT_EQ(list.last["diff"].size(), 1U);
  const Json step = list.last["diff"][0];
  EXPECT_EQ(Json({step["type"], step["from"], step["to"], step["entry"]["value"]["title"]}),
            Json({"changed", 0, 0, "Done"}));
}

TEST_F(CApi, AHeldObjectEndsWithItsLastHandle) {
  syncline_object* first = nullptr;
  syncline_object* second = nullptr;
  for (syncline_object** const held : {&first, &second})
    ok(syncline_subscribe, bob, kUrl, R"({"hold": true})", nullptr, held);
  ok(syncline_unsubscribe, bob, kUrl, nullptr);
  syncline_release(first);
  ok(syncline_set, second, "/title", R"("Done")");
  syncline_release(second);
  while (!asks(0, bob, nullptr, "objects").empty()) asks(0, bob, nullptr, "flush");
  asks(0, ann, nullptr, "catch_up", {{"url", kUrl}});
  EXPECT_EQ(ok(syncline_get, board, "/title"), "Done");
}

TEST_F(CApi, AWipeEmptiesAWatchedList) {
  Recorder& list = recorder();
  ok(syncline_watch_list, bob, "**", nullptr, &list.callback, &list.listener);
  EXPECT_EQ(next(list)["entries"].size(), 1U);
  ok(syncline_wipe, bob);
  EXPECT_EQ(list.last["entries"], Json::array());
}

TEST_F(CApi, ADeviceCatchesUpAndClaimsAJobOnce) {
  ok(syncline_set, board, "/worker", "null");
  EXPECT_EQ(asks(0, ann, nullptr, "flush"), nullptr);
  asks(0, bob, nullptr, "catch_up", {{"url", kUrl}});
  EXPECT_EQ(ok(syncline_keys, copy, ""), Json({"title", "worker"}));
  const Json claim = R"({"ops": [{"op": "test", "pointer": "/worker", "value": null},
                                 {"op": "set", "pointer": "/worker", "value": "bob"}]})"_json;
  EXPECT_EQ(asks(0, bob, copy, "edit", claim)["results"].size(), 2U);
  EXPECT_EQ(asks(409, bob, copy, "edit", claim)["reason"], "test_failed");
  EXPECT_EQ(ok(syncline_get, copy, "/worker"), "bob");
  EXPECT_EQ(asks(0, bob, nullptr, "objects"), Json::array({kUrl}));
  EXPECT_EQ(asks(0, bob, copy, "can", {{"action", "administer"}}), false);
}

TEST_F(CApi, AWrongRequestIsNotStarted) {
  asks(400, ann, board, "catchup");
  asks(400, ann, nullptr, "catch_up");
  asks(400, ann, nullptr, "files");
  asks(400, ann, board, "remove", {{"now", true}});
  asks(400, ann, board, "remove", Json::array());
  asks(400, ann, board, "kick", {{"identity", 1}});
  asks(400, ann, board, "history", {{"limit", -1}});
  asks(400, ann, board, "set_schema");
  syncline_pending* pending = nullptr;
  gives(400, syncline_request, ann, board, "remove", nullptr, nullptr, &pending);
  EXPECT_EQ(asks(0, ann, board, "set_schema", {{"schema", nullptr}})["changed"], false);
}

TEST_F(CApi, EachDocumentedRequestTakesItsDocumentedArguments) {
  std::ifstream page(source_path("docs/reference/c.md"));
  const std::regex word("`([a-z_]+)`");
  std::size_t count = 0;
  std::string line;
  while (std::getline(page, line) && !line.starts_with("| Request |")) continue;
  for (std::getline(page, line); std::getline(page, line) && line.starts_with('|');) {
    const std::size_t second = line.find('|', 1);
    const std::string names = line.substr(0, second);
    const std::string arguments = line.substr(second, line.find('|', second + 1) - second);
    std::string expected;
    for (std::sregex_iterator at(arguments.begin(), arguments.end(), word), end; at != end; ++at)
      expected += (expected.empty() ? "" : ", ") + at->str(1);
    for (std::sregex_iterator at(names.begin(), names.end(), word), end; at != end; ++at, ++count)
      EXPECT_EQ(asks(400, ann, board, at->str(1).c_str(), {{"?", 1}})["message"],
                "unknown argument \"?\": " + at->str(1) + " takes " +
                    (expected.empty() ? "none" : expected));
  }
  EXPECT_EQ(count, 64U);
}

TEST_F(CApi, AnUploadCanBeCancelled) {
  std::ofstream(file) << std::string(3'000'000, 'x');
  Recorder& done = recorder();
  syncline_pending* pending = nullptr;
  ok(syncline_request, ann, board, "upload_from", Json({{"path", file}}).dump().c_str(),
     &done.callback, &pending);
  EXPECT_EQ(ok(syncline_cancel, pending), true);
  EXPECT_EQ(next(done)["reason"], "cancelled");
  EXPECT_EQ(ok(syncline_cancel, pending), false);
  syncline_release(pending);
  EXPECT_EQ(done.drops, 1);
  EXPECT_EQ(asks(0, ann, board, "files"), Json::array());
}

TEST_F(CApi, AnAttachedFileIsUploadedAndKept) {
  start_bob({{"data", file}});
  gives(400, syncline_attach, copy, nullptr, 1U, nullptr, nullptr);
  const Json photo = ok(syncline_attach, copy, "abc", 3U, R"({"type": "image/png"})", nullptr);
  EXPECT_EQ(photo["size"], 3);
  ok(syncline_flush, bob, nullptr);
  const Json bytes = asks(0, ann, board, "download", {{"file", photo}});
  EXPECT_EQ(bytes, R"({"$bytes": "YWJj"})"_json);
  asks(0, bob, copy, "keep_file", {{"file", photo}});
  syncline_release(std::exchange(host, nullptr));
  EXPECT_EQ(asks(0, bob, copy, "download", {{"file", photo}}), bytes);
  asks(0, bob, copy, "forget_file", {{"file", photo}});
  asks(503, bob, copy, "download", {{"file", photo}});
}

TEST_F(CApi, AClosedCopyStaysInTheDataFile) {
  const Json options{{"data", file}, {"load_on_demand", true}};
  start_bob(options);
  ok(syncline_set, copy, "/title", "\"Shed\"");
  asks(0, bob, copy, "unsubscribe", {{"keep", true}});
  gives(503, syncline_set, copy, "/title", "1");
  ok(syncline_flush, bob, nullptr);
  EXPECT_EQ(asks(0, bob, nullptr, "objects"), Json::array({kUrl}));
  start_bob(options);
  EXPECT_EQ(ok(syncline_get, copy, "/title"), "Shed");
}

TEST_F(CApi, InvitationsOffersAndDeclinesArrive) {
  const Recorder& invitation = on(bob, nullptr, "invitation");
  const Recorder& offer = on(bob, nullptr, "offer");
  const Recorder& declined = on(ann, nullptr, "declined");
  asks(0, ann, board, "invite", {{"identity", kBob}});
  EXPECT_EQ(next(invitation), Json({{"url", kUrl}, {"by", kAnn}}));
  asks(0, ann, board, "transfer", {{"to", kBob}});
  EXPECT_EQ(next(offer)["by"], kAnn);
  asks(0, bob, copy, "decline_offer", {{"reason", "busy"}});
  EXPECT_EQ(next(declined)["reason"], "busy");
}

TEST_F(CApi, ExactValuesSurviveAWriteBack) {
  start_bob({{"exact_values", true}});
  const Json exact = R"({"key": {"$bytes": "AAH/"}, "serial": {"$bigint": "-9223372036854775808"},
                         "odd": {"$$bigint": "data"}})"_json;
  Recorder& changes = recorder();
  ok(syncline_observe, copy, "", &changes.callback, &changes.listener);
  ok(syncline_set, copy, "/settings", exact.dump().c_str());
  EXPECT_EQ(changes.last[0]["new"], exact);
  EXPECT_EQ(ok(syncline_get, copy, "/settings"), exact);
  ok(syncline_flush, bob, nullptr);
  const Json read = R"({"ops": [{"op": "get", "pointer": "/settings"}]})"_json;
  EXPECT_EQ(asks(0, bob, copy, "edit", read)["results"][0], exact);
  asks(0, ann, board, "catch_up");
  EXPECT_EQ(ok(syncline_get, board, "/settings"), R"({"key": {"0": 0, "1": 1, "2": 255},
      "serial": -9223372036854775808, "odd": {"$bigint": "data"}})"_json);
  for (const char* invalid : {R"({"$bigint": 1})", R"({"$bigint": "9223372036854775808"})",
                              R"({"$bigint": "1.5"})", R"({"$bytes": "A"})"})
    gives(400, syncline_set, copy, "/settings", invalid);
}

TEST_F(CApi, AWriteBackInPlainJsonLeavesUntouchedValuesAlone) {
  start_bob({{"exact_values", true}});
  Json exact = R"({"key": {"$bytes": "AAH/"}, "serial": {"$bigint": "1152921504606846977"},
      "rounded": {"$bigint": "1152921504606846979"}, "small": {"$bigint": "5"}, "rate": 1,
      "pumps": [{"id": 1, "key": {"$bytes": "AQ=="}}, {"id": 2, "key": {"$bytes": ""}, "on": 0}]})"_json;
  ok(syncline_set, copy, "/settings", exact.dump().c_str());
  ok(syncline_flush, bob, nullptr);
  asks(0, ann, board, "catch_up");

  Json plain = ok(syncline_get, board, "/settings");
  plain["rounded"] = plain["rounded"].get<double>();
  for (Json* const settings : {&plain, &exact}) {
    (*settings)["rate"] = 2;
    (*settings)["pumps"].erase(0);
    (*settings)["pumps"][0]["on"] = 1;
  }
  plain["serial"] = 1152921504606846978;
  exact["serial"]["$bigint"] = "1152921504606846978";
  ok(syncline_set, board, "/settings", plain.dump().c_str());
  const std::string key = plain["key"].dump();
  ok(syncline_set, board, "/settings/key", key.c_str());
  ok(syncline_flush, ann, nullptr);
  asks(0, bob, copy, "catch_up");
  EXPECT_EQ(ok(syncline_get, copy, "/settings"), exact);
}

TEST_F(CApi, AWriteBackKeepsTheKindsOfValuesThatHaveMovedOrChanged) {
  start_bob({{"exact_values", true}});
  Json exact = R"({"key": {"$bytes": "AAH/"}, "big": {"$bigint": "1152921504606846977"}, "rows": [
      {"by": {"$bytes": "AQ=="}}, {"of": {"$bytes": "AgM="}, "n": {"$bigint": "2305843009213693955"}}]})"_json;
  const auto write_as_bob = [&](const char* pointer, const char* json) {
    ok(syncline_set, copy, pointer, json);
    ok(syncline_flush, bob, nullptr);
    asks(0, ann, board, "catch_up");
  };
  write_as_bob("/settings", exact.dump().c_str());
  Json plain = ok(syncline_get, board, "/settings");
  write_as_bob("/settings/key", R"({"$bytes": "BA=="})");

  plain["rows"][1]["n"] = plain["rows"][1]["n"].get<double>();
  for (Json* const settings : {&plain, &exact}) {
    (*settings)["rows"].erase(0);
    (*settings)["rows"][0]["x"] = 1;
    (*settings)["votes"] = {{"0", 9}};
  }
  ok(syncline_set, board, "/settings", plain.dump().c_str());
  ok(syncline_set, board, "/settings/big", "1.152921504606847e+18");
  ok(syncline_flush, ann, nullptr);
  asks(0, bob, copy, "catch_up");
  EXPECT_EQ(ok(syncline_get, copy, "/settings"), exact);
}

TEST_F(CApi, ARoundedIntegerIsRestoredOrRejected) {
  const Json exact = R"({"a": 1152921504606846977, "b": 1152921504606846978,
      "one": {"serial": 2305843009213693955},
      "rows": [{"id": 4611686018427387905}, {"id": 4611686018427387906}]})"_json;
  ok(syncline_set, board, "/x", exact.dump().c_str());
  Json plain = ok(syncline_get, board, "/x");
  for (const char* const place : {"/a", "/b", "/one/serial"})
    plain[Json::json_pointer(place)] = plain[Json::json_pointer(place)].get<double>();
  ok(syncline_set, board, "/x", plain.dump().c_str());
  ok(syncline_set, board, "/moved", plain["one"].dump().c_str());
  EXPECT_EQ(ok(syncline_get, board, "/moved").dump(), exact["one"].dump());

  const Json second = {{"id", exact["rows"][1]["id"].get<double>()}};
  gives(400, syncline_set, board, "/x/rows", Json::array({second}).dump().c_str());
  gives(400, syncline_set, board, "/moved", second.dump().c_str());
  EXPECT_EQ(ok(syncline_get, board, "/x").dump(), exact.dump());
}

TEST_F(CApi, ARecordKeepsItsKindsInAnotherPlace) {
  start_bob({{"exact_values", true}});
  const Json record =
      R"({"key": {"$bytes": "AQ=="}, "none": {"$bytes": ""}, "n": {"$bigint": "5"}})"_json;
  ok(syncline_set, copy, "/keys",
     Json({{"new", {record}}, {"used", Json::array()}}).dump().c_str());
  ok(syncline_flush, bob, nullptr);
  asks(0, ann, board, "catch_up");

  const std::string plain = ok(syncline_get, board, "/keys/new/0").dump();
  ok(syncline_remove, board, "/keys/new");
  ok(syncline_insert, board, "/keys/used", SYNCLINE_END, plain.c_str());
  ok(syncline_set, board, "/keys/last", plain.c_str());
  ok(syncline_set, board, "/keys/votes", R"({"0": 1})");
  ok(syncline_flush, ann, nullptr);
  asks(0, bob, copy, "catch_up");
  EXPECT_EQ(ok(syncline_get, copy, "/keys"),
            Json({{"used", {record}}, {"last", record}, {"votes", {{"0", 1}}}}));
}

TEST_F(CApi, CountersSizesAndTheStateOfUndo) {
  syncline_undo_history* history = nullptr;
  ok(syncline_undo_new, board, "", nullptr, &history);
  EXPECT_EQ(ok(syncline_counter_value, board, "/votes"), 0);
  ok(syncline_counter_add, board, "/votes", 5);
  ok(syncline_counter_add, board, "/votes", -2);
  EXPECT_EQ(ok(syncline_counter_value, board, "/votes"), 3);
  EXPECT_EQ(ok(syncline_size, board, ""), 2);
  gives(422, syncline_counter_value, board, "/title");
  EXPECT_EQ(ok(syncline_undo_state, history), Json({{"can_undo", true}, {"can_redo", false}}));
  syncline_release(history);
}

TEST_F(CApi, ANewObjectTakesMembers) {
  const char* const url = "comm://example.org/shared";
  syncline_object* shared = nullptr;
  gives(400, syncline_open, ann, url, "{}", R"({"members": ["a"]})", nullptr, &shared);
  ok(syncline_open, ann, url, "{}", R"({"members": {"group:eng": "editor"}})", nullptr, &shared);
  syncline_release(shared);
  EXPECT_EQ(asks(0, ann, nullptr, "members", {{"url", url}})["members"],
            R"([{"identity": "group:eng", "role": "editor"}])"_json);
}

TEST_F(CApi, TheLogReachesItsSink) {
  Recorder& log = recorder();
  ok(syncline_set_log_sink, &log.callback);
  // Bob has not polled yet, so he writes. His syncer has no listener for the rejection.
  asks(0, ann, nullptr, "set_access", {{"url", kUrl}, {"access", "owner"}});
  ok(syncline_set, copy, "/title", "1");
  gives(403, syncline_flush, bob, nullptr);
  ok(syncline_set_log_sink, nullptr);
  EXPECT_EQ(log.last["level"], "warning");
  EXPECT_EQ(log.drops, 1);
}

TEST_F(CApi, ASyncerCanBeAPeer) {
  syncline_syncer* peer = nullptr;
  gives(400, syncline_new, R"({"peer": {"lans": true}})", nullptr, &peer);
  ok(syncline_new, R"({"peer": {"gossip": "127.0.0.1:0"}})", nullptr, &peer);
  asks(0, peer, nullptr, "create", {{"url", "peer://self/map"}});
  EXPECT_EQ(asks(0, peer, nullptr, "peer_status")["objects"][0]["role"], "owner");
  syncline_release(peer);

  ok(syncline_new, R"({"peer": {"offline": true}})", nullptr, &peer);
  const std::string home =
      asks(0, peer, nullptr, "found", {{"path", "home"}, {"household", true}})["url"];
  asks(0, peer, nullptr, "create", {{"url", home + "/summer"}});
  asks(503, peer, nullptr, "wait_until_received", {{"url", home}, {"within", 1}});
  syncline_release(peer);
}

#ifndef _WIN32
TEST_F(CApi, AForkedChildGetsAnErrorAndNeverWaits) {
  const pid_t child = fork();
  if (child == 0) {
    const bool is_refused = syncline_set(board, "/title", "1", nullptr) == SYNCLINE_UNAVAILABLE &&
                            syncline_flush(host, nullptr, nullptr) == SYNCLINE_UNAVAILABLE;
    syncline_release(board);
    syncline_release(host);
    _exit(is_refused ? 0 : 1);
  }
  int status = -1;
  waitpid(child, &status, 0);
  EXPECT_EQ(status, 0);
  ok(syncline_set, board, "/title", "2");
}
#endif

}  // namespace
}  // namespace syncline::test
