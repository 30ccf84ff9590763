// Reading and writing an object through the C API.
#include <fstream>

#include "unit/c/fixture.hpp"

namespace syncline::test {
namespace {

int run_body(void* body) { return (*static_cast<std::function<int()>*>(body))(); }

TEST_F(CApi, ATransactionReachesAnotherUserAsOneUpdate) {
  Recorder& changes = recorder();
  ok(syncline_observe, copy, "", &changes.callback, &changes.listener);
  std::function<int()> body = [&] {
    ok(syncline_set, board, "/done", "true");
    ok(syncline_insert, board, "/steps", SYNCLINE_END, "2");
    ok(syncline_insert, board, "/steps", 0U, "1");
    return syncline_remove(board, "/title", nullptr);
  };
  ok(syncline_transact, board, run_body, &body);
  EXPECT_EQ(next(changes).size(), 3U);
  EXPECT_EQ(ok(syncline_get, copy, ""), R"({"done": true, "steps": [1, 2]})"_json);
  ok(syncline_set, board, "/done", "false");
  EXPECT_EQ(next(changes), R"([{"type": "update", "path": ["done"], "old": true, "new": false,
                                "by": "hyperty://example.org/ann", "local": false}])"_json);
  gives(404, syncline_get, copy, "/title");
  gives(404, syncline_insert, copy, "/steps", 9U, "1");
}

TEST_F(CApi, ATransactionThatFailsOrThrowsIsRolledBack) {
  std::function<int()> body = [&] {
    ok(syncline_text_splice, board, "/title", 0U, 1U, "C");
    return 1;
  };
  EXPECT_EQ(gives(409, syncline_transact, board, run_body, &body)["reason"], "rolled_back");
  body = [&]() -> int { throw syncline_remove(board, "/title", nullptr); };
  gives(500, syncline_transact, board, run_body, &body);
  EXPECT_EQ(ok(syncline_get, board, "/title"), "Plan");
}

TEST_F(CApi, SplicesCountUtf16AndStopAtTheEnd) {
  ok(syncline_text_splice, board, "/note", 0U, 0U, "😀ab");
  ok(syncline_text_splice, board, "/note", 2U, 1U, "é");
  ok(syncline_text_splice, board, "/note", SYNCLINE_END, 5U, "!\xff");
  EXPECT_EQ(ok(syncline_get, board, "/note"), "😀éb!\uFFFD");
  ok(syncline_text_splice, board, "/note", 3U, SYNCLINE_END, "");
  EXPECT_EQ(ok(syncline_get, board, "/note"), "😀é");
}

TEST_F(CApi, TreeNodesAreInsertedMovedAndErased) {
  ok(syncline_tree_insert, board, "/tree", "a", nullptr, SYNCLINE_END, "1");
  const std::string id =
      ok(syncline_tree_insert, board, "/tree", nullptr, nullptr, SYNCLINE_END, "2");
  ok(syncline_tree_insert, board, "/tree", "b", "a", 0U, "3");
  gives(409, syncline_tree_move, board, "/tree", "a", "b", 0U);
  ok(syncline_tree_move, board, "/tree", "a", nullptr, SYNCLINE_END);
  ok(syncline_tree_move, board, "/tree", "b", nullptr, SYNCLINE_END);
  EXPECT_EQ(ok(syncline_tree_children, board, "/tree", nullptr), Json::array({id, "a", "b"}));
  EXPECT_EQ(ok(syncline_get, board, ("/tree/" + id + "/value").c_str()), 2);
  ok(syncline_tree_erase, board, "/tree", "a");
  gives(404, syncline_tree_children, board, "/tree", "a");
}

TEST_F(CApi, UndoAndRedoGoStepByStep) {
  syncline_undo_history* history = nullptr;
  ok(syncline_undo_new, board, "", R"({"capture_timeout": 3600000, "steps_max": 1})", &history);
  ok(syncline_set, board, "/title", "1");
  ok(syncline_undo_end_step, history);
  ok(syncline_set, board, "/title", "2");
  ok(syncline_set, board, "/title", "3");
  EXPECT_EQ(ok(syncline_undo, history), true);
  EXPECT_EQ(ok(syncline_undo, history), false);
  EXPECT_EQ(ok(syncline_get, board, "/title"), 1);
  EXPECT_EQ(ok(syncline_redo, history), true);
  EXPECT_EQ(ok(syncline_get, board, "/title"), 3);
  syncline_release(history);
}

TEST_F(CApi, AnotherUserDownloadsAnUploadedFile) {
  std::ofstream(file) << "[1]";
  const Json stored =
      ok(syncline_upload, board, file.c_str(), R"({"type": "text/plain"})", nullptr);
  EXPECT_EQ(stored["type"], "text/plain");
  const std::string target = directory.file("downloaded");
  ok(syncline_download, copy, stored.dump().c_str(), target.c_str(), nullptr);
  EXPECT_EQ(Json::parse(std::ifstream(target)), "[1]"_json);
}

TEST_F(CApi, AnObserverMayReleaseEveryHandle) {
  Recorder& changes = recorder();
  changes.then = [&] {
    changes.stop();
    stop_bob();
  };
  ok(syncline_observe, copy, "", &changes.callback, &changes.listener);
  ok(syncline_set, copy, "/title", "1");
  EXPECT_EQ(changes.calls, 1);
  EXPECT_EQ(changes.drops, 1);
}

}  // namespace
}  // namespace syncline::test
