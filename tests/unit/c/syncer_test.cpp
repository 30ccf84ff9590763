// Requests, notices, tokens and data files through the C API.
#include <filesystem>
#include <thread>

#include "unit/c/fixture.hpp"

namespace syncline::test {
namespace {

TEST_F(CApi, ACallbackReceivesTheObjectOrTheError) {
  Recorder& done = recorder();
  ok(syncline_open, bob, "comm://example.org/new", nullptr, R"({"schema": {"maxProperties": 0}})",
     &done.callback, nullptr);
  next(done);
  gives(422, syncline_set, static_cast<syncline_object*>(done.handle), "/a", "1");
  ok(syncline_subscribe, bob, kUrl, R"({"only": ["/other"]})", &done.callback, nullptr);
  next(done);
  EXPECT_EQ(ok(syncline_get, copy, ""), Json::object());
  ok(syncline_subscribe, bob, "comm://example.org/missing", nullptr, &done.callback, nullptr);
  EXPECT_EQ(next(done)["code"], 404);
  EXPECT_EQ(done.code, 404);
  EXPECT_EQ(done.handle, nullptr);
  EXPECT_EQ(done.drops, 3);
}

TEST_F(CApi, ACallbackCannotWait) {
  Recorder& done = recorder();
  done.then = [&] {
    EXPECT_EQ(gives(409, syncline_send_event, ann, kUrl, "ping", "1", nullptr)["reason"], "inside");
  };
  ok(syncline_flush, ann, &done.callback);
  EXPECT_EQ(next(done), nullptr);
}

TEST_F(CApi, PresenceAndEventsReachAnotherUser) {
  const Recorder& presence = on(bob, copy, "presence");
  const Recorder& events = on(bob, copy, "event");
  ok(syncline_set_presence, ann, kUrl, R"({"x": 1})");
  EXPECT_EQ(next(presence)[0]["state"], R"({"x": 1})"_json);
  EXPECT_TRUE(presence.last[0].contains("session"));
  EXPECT_EQ(ok(syncline_presence, bob, kUrl), presence.last);
  ok(syncline_send_event, ann, kUrl, "ping", "7", nullptr);
  EXPECT_EQ(next(events), Json({{"url", kUrl}, {"name", "ping"}, {"value", 7}, {"by", kAnn}}));
}

TEST_F(CApi, AMethodAnswersRefusesOrOutlivesItsCaller) {
  Recorder& asked = recorder();
  Recorder& done = recorder();
  ok(syncline_on_execute, ann, kUrl, "double", &asked.callback, &asked.listener);
  asked.then = [&] { ok(syncline_answer, asked.question(), 0, "4"); };
  EXPECT_EQ(ok(syncline_execute, ann, kUrl, "double", "2", R"({"deadline": 600000})", nullptr), 4);
  EXPECT_EQ(asked.last, Json({{"url", kUrl}, {"by", kAnn}, {"value", 2}}));
  ok(syncline_execute, bob, kUrl, "double", "2", nullptr, &done.callback);
  EXPECT_EQ(next(done), 4);

  asked.then = nullptr;
  ok(syncline_execute, bob, kUrl, "double", "3", nullptr, &done.callback);
  next(asked);
  gives(400, syncline_answer, asked.question(), 403, "1");
  ok(syncline_answer, asked.question(), 403, R"({"reason": "odd", "message": "no"})");
  EXPECT_EQ(next(done), R"({"code": 403, "reason": "odd", "message": "no"})"_json);

  ok(syncline_execute, bob, kUrl, "double", "4", nullptr, &done.callback);
  next(asked);
  stop_bob();
  EXPECT_EQ(done.code, 503);
  EXPECT_EQ(done.drops, 3);
  syncline_release(std::exchange(ann, nullptr));
  ok(syncline_answer, asked.question(), 0, "8");
}

TEST_F(CApi, AnEndedObjectStaysReadable) {
  const Recorder& unsubscribed = on(bob, copy, "ended");
  const Recorder& released = on(ann, board, "ended");
  ok(syncline_unsubscribe, bob, kUrl, nullptr);
  if (unsubscribed.calls == 0) next(unsubscribed);
  syncline_release(std::exchange(ann, nullptr));
  EXPECT_EQ(unsubscribed.last.at("code"), 503);
  EXPECT_EQ(released.calls, 1);
  EXPECT_EQ(ok(syncline_get, board, "/title"), "Plan");
  gives(503, syncline_set, board, "/title", "1");
}

TEST_F(CApi, ARejectedEditIsParkedResumedAndDropped) {
  const char* const url = "comm://example.org/forum";
  const char* const rules = R"({"access": {"rules": [
    {"effect": "allow", "actions": ["read", "subscribe", "add"], "who": "*"},
    {"effect": "allow", "actions": "change", "who": "creator", "path": "/*"}]}})";
  syncline_release(board);
  ok(syncline_open, ann, url, R"({"first": {"text": "a"}})", rules, nullptr, &board);
  start_bob({{"data", file}}, url);
  const Recorder& rejected = on(bob, nullptr, "rejected");
  const auto rejected_id = [&] {
    ok(syncline_flush, bob, nullptr);
    const Json parked = ok(syncline_rejected, bob).at(0);
    EXPECT_EQ(parked.at("why").at("code"), 403);
    EXPECT_EQ(parked.at("changes").at(0).at("new"), "b");
    return parked.at("id").get<std::uint64_t>();
  };
  ok(syncline_set, copy, "/first/text", R"("b")");
  EXPECT_EQ(next(rejected)["error"]["code"], 403);
  ok(syncline_resume, bob, url, rejected_id(), nullptr);
  ok(syncline_discard, bob, url, rejected_id(), nullptr);
  EXPECT_EQ(rejected.calls, 2);
  EXPECT_EQ(ok(syncline_rejected, bob), Json::array());

  ok(syncline_set, copy, "/first/text", R"("b")");
  const std::uint64_t id = rejected_id();
  EXPECT_EQ(ok(syncline_rejected, bob).at(0).at("id"), id);
  ok(syncline_discard, bob, url, id, nullptr);
  EXPECT_EQ(rejected.calls, 3);
  EXPECT_EQ(ok(syncline_rejected, bob), Json::array());
}

TEST_F(CApi, TheOnlyEditionIs1) {
  for (const Json& edition : {Json(0), Json(2), Json(-1), Json(1.5), Json("1"), Json(true)}) {
    syncline_syncer* none = nullptr;
    const std::string given = options(kBob, {{"edition", edition}});
    EXPECT_EQ(gives(400, syncline_new, given.c_str(), nullptr, &none).at("message"),
              "unknown edition " + edition.dump() + ": the only one is 1; remove the option");
  }
  for (const char* const name : {"strict_defaults", "strict_resume", "local_first"}) {
    syncline_syncer* none = nullptr;
    gives(400, syncline_new, options(kBob, {{name, false}}).c_str(), nullptr, &none);
    start_bob({{"edition", 1}, {name, true}});
  }
}

TEST_F(CApi, ReorderingFailsUnlessTheProgramAllowsIt) {
  const char* const reversed = R"([{"id": "b"}, {"id": "a"}])";
  start_bob({});
  ok(syncline_set, copy, "/cards", R"([{"id": "a"}, {"id": "b"}])");
  EXPECT_EQ(gives(400, syncline_set, copy, "/cards", reversed).at("reason"), "strict_lists");
  ok(syncline_flush, bob, nullptr);
  start_bob({{"strict_lists", false}});
  ok(syncline_set, copy, "/cards", reversed);
  EXPECT_EQ(ok(syncline_get, copy, "/cards/0/id"), "b");
}

TEST_F(CApi, AFailedCallDoesNotFailATransaction) {
  start_bob({});
  const auto body = [](void* context) {
    auto* const object = static_cast<syncline_object*>(context);
    ok(syncline_set, object, "/n", "1");
    return syncline_text_splice(object, "/n", 0, 0, "x", nullptr) == 0 ? 1 : 0;
  };
  ok(syncline_transact, copy, +body, copy);
  EXPECT_EQ(ok(syncline_get, copy, "/n"), 1);
}

TEST_F(CApi, UnsubscribeKeepsTheCopyAndForgetDeletesIt) {
  const auto objects = [&] {
    return ok(syncline_request, bob, nullptr, "objects", nullptr, nullptr, nullptr);
  };
  start_bob({{"data", file}});
  ok(syncline_unsubscribe, bob, kUrl, nullptr);
  ok(syncline_request, bob, copy, "unsubscribe", nullptr, nullptr, nullptr);
  EXPECT_EQ(objects(), Json::array({kUrl}));
  ok(syncline_forget, bob, kUrl, nullptr);
  EXPECT_EQ(objects(), Json::array());
  start_bob({{"data", file}});
  ok(syncline_request, bob, copy, "unsubscribe", R"({"keep": false})", nullptr, nullptr);
  EXPECT_EQ(objects(), Json::array());
}

TEST_F(CApi, TheSyncStatusIsANotice) {
  stop_bob();
  ok(syncline_new, options(kBob).c_str(), nullptr, &bob);
  const Recorder& status = on(bob, nullptr, "sync_status");
  if (status.calls == 0) next(status);
  EXPECT_EQ(status.last, R"({"unsent": 0, "rejected": 0})"_json);
}

TEST_F(CApi, ATokenIsRefusedOrAnsweredFromAnyThread) {
  stop_bob();
  Recorder& token = recorder();
  ok(syncline_new, options(kBob).c_str(), &token.callback, &bob);
  const Recorder& status = on(bob, nullptr, "connection");
  if (token.calls == 0) next(token);
  gives(400, syncline_answer, token.question(), 0, "1");
  ok(syncline_answer, token.question(), 401, R"({"message": "signed out"})");
  next(token);
  EXPECT_EQ(status.last.at("error").at("code"), 401);
  std::thread([&] { ok(syncline_answer, token.question(), 0, R"("")"); }).join();
  EXPECT_EQ(next(status), R"({"connected": true, "error": null})"_json);
  stop_bob();
  EXPECT_EQ(token.drops, 1);
}

TEST_F(CApi, ReconnectAsksForAToken) {
  stop_bob();
  Recorder& token = recorder();
  token.then = [&] { ok(syncline_answer, token.question(), 0, R"("")"); };
  ok(syncline_new, options(kBob).c_str(), &token.callback, &bob);
  ok(syncline_subscribe, bob, kUrl, nullptr, nullptr, &copy);
  ok(syncline_reconnect, bob, nullptr);
  EXPECT_EQ(token.calls, 2);
  stop_bob();
}

TEST_F(CApi, MayWriteIsRememberedOfflineAndBlocksNoWrite) {
  constexpr const char* kPlan = "comm://example.org/plan";
  EXPECT_EQ(ok(syncline_may_write, copy), true);
  syncline_object* plan = nullptr;
  ok(syncline_open, ann, kPlan, nullptr, R"({"access": "owner"})", nullptr, &plan);
  syncline_release(plan);
  start_bob({{"data", file}}, kPlan);
  stop_bob();
  syncline_release(std::exchange(ann, nullptr));
  syncline_release(std::exchange(host, nullptr));
  start_bob({{"data", file}}, kPlan);
  EXPECT_EQ(ok(syncline_may_write, copy), false);
  ok(syncline_set, copy, "/title", "1");
}

TEST_F(CApi, AnEncryptedDataFileIsSavedRekeyedAndWiped) {
  const std::string first(64, 'a');
  const std::string second = std::string(63, 'a') + "B";
  const Json settings{
      {"data", file}, {"data_key", first}, {"save_interval", 1000}, {"merge_when_slow", true}};
  start_bob(settings);
  syncline_release(std::exchange(ann, nullptr));
  ok(syncline_set, copy, "/title", "1");
  ok(syncline_save, bob, nullptr);
  stop_bob();
  syncline_release(std::exchange(host, nullptr));

  gives(400, syncline_rekey_data, file.c_str(), first.c_str(), "");
  ok(syncline_rekey_data, file.c_str(), first.c_str(), second.c_str());
  EXPECT_EQ(gives(409, syncline_new, options(kBob, settings).c_str(), nullptr, &bob)["reason"],
            "wrong_key");
  ok(syncline_rekey_data, file.c_str(), second.c_str(), nullptr);
  start_bob({{"data", file}});
  EXPECT_EQ(ok(syncline_get, copy, "/title"), 1);

  ok(syncline_wipe, bob);
  EXPECT_FALSE(std::filesystem::exists(file));
  gives(503, syncline_flush, bob, nullptr);
}

}  // namespace
}  // namespace syncline::test
