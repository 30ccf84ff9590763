// Two users of the C API who share an object. Both are in poll mode, so no test needs a lock.
#pragma once

#ifdef _WIN32
#include <windows.h>
#else
#include <poll.h>
#endif

#include <gtest/gtest.h>
#include <syncline.h>

#include <deque>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <utility>
#include <vector>

#include "support/temporary_directory.hpp"

namespace syncline::test {

using Json = nlohmann::json;

constexpr const char* kUrl = "comm://example.org/board";
constexpr const char* kAnn = "hyperty://example.org/ann";
constexpr const char* kBob = "hyperty://example.org/bob";

/// Calls a function with `out`, expects the code, and returns what it stored, or null.
template <typename Function, typename... Arguments>
Json gives(int code, Function function, Arguments... arguments) {
  char unset = 0;
  char* out = &unset;
  const int returned = function(arguments..., &out);
  Json result = out != nullptr ? Json::parse(out) : Json();
  syncline_free(out);
  EXPECT_EQ(returned, code) << result;
  if (returned != 0) {
    EXPECT_EQ(result["code"], returned);
    EXPECT_TRUE(result["reason"].is_string() && result["message"].is_string()) << result;
  }
  return result;
}

Json ok(auto function, auto... arguments) { return gives(SYNCLINE_OK, function, arguments...); }

/// Blocks until one of two results of syncline_descriptor() is ready.
inline void wait_for_either(intptr_t first, intptr_t second) {
#ifdef _WIN32
  const HANDLE both[] = {reinterpret_cast<HANDLE>(first), reinterpret_cast<HANDLE>(second)};
  WaitForMultipleObjects(2, both, FALSE, INFINITE);
#else
  pollfd both[] = {{static_cast<int>(first), POLLIN}, {static_cast<int>(second), POLLIN}};
  poll(both, 2, -1);
#endif
}

/// A callback that records its calls.
struct Recorder {
  static void record(void* context, int code, const char* json, void* handle) {
    Recorder& self = *static_cast<Recorder*>(context);
    ++self.calls;
    self.code = code;
    self.last = Json::parse(json);
    syncline_release(std::exchange(self.handle, handle));
    const int drops_before = self.drops;
    if (self.then) self.then();
    EXPECT_EQ(self.drops, drops_before);
  }
  ~Recorder() { syncline_release(handle); }
  void stop() { syncline_release(std::exchange(listener, nullptr)); }
  syncline_question* question() const { return static_cast<syncline_question*>(handle); }

  const syncline_callback callback{record,
                                   [](void* self) { ++static_cast<Recorder*>(self)->drops; }, this};
  syncline_listener* listener = nullptr;
  std::function<void()> then;
  int calls = 0;
  int drops = 0;
  int code = 0;
  Json last;
  void* handle = nullptr;
};

class CApi : public testing::Test {
 protected:
  void SetUp() override {
    ok(syncline_new, R"({"identity": "hyperty://example.org/host", "listen": "127.0.0.1:0"})",
       nullptr, &host);
    hub = ok(syncline_address, host);
    ok(syncline_new, options(kAnn).c_str(), nullptr, &ann);
    ok(syncline_open, ann, kUrl, R"({"title": "Plan"})", R"({"access": "open"})", nullptr, &board);
    start_bob();
  }
  void TearDown() override {
    for (void* handle : std::vector<void*>{ann, bob, host, board, copy}) syncline_release(handle);
    for (Recorder& one : recorders_) one.stop();
  }

  std::string options(const char* identity, Json more = Json::object()) const {
    more.update({{"identity", identity}, {"hub", hub}, {"poll", true}});
    return more.dump();
  }
  void stop_bob() {
    syncline_release(std::exchange(copy, nullptr));
    syncline_release(std::exchange(bob, nullptr));
  }
  void start_bob(const Json& more = Json::object(), const char* url = kUrl) {
    stop_bob();
    ok(syncline_new, options(kBob, more).c_str(), nullptr, &bob);
    EXPECT_EQ(ok(syncline_identity, bob), kBob);
    ok(syncline_subscribe, bob, url, nullptr, nullptr, &copy);
  }
  Recorder& recorder() { return recorders_.emplace_back(); }
  Recorder& on(syncline_syncer* syncer, syncline_object* object, const char* name) {
    Recorder& made = recorder();
    ok(syncline_on, syncer, object, name, &made.callback, &made.listener);
    return made;
  }
  /// Runs an event loop on the syncers' descriptors until there is a further call.
  Json next(const Recorder& awaited) const {
    for (const int before = awaited.calls; awaited.calls == before && !HasFailure();) {
      intptr_t first = -1;
      intptr_t second = -1;
      ok(syncline_descriptor, ann, &first);
      ok(syncline_descriptor, bob, &second);
      wait_for_either(first, second);
      ok(syncline_poll, ann);
      ok(syncline_poll, bob);
    }
    return awaited.last;
  }

  const TemporaryDirectory directory;
  const std::string file = directory.file("file");
  std::string hub;
  syncline_syncer* host = nullptr;
  syncline_syncer* ann = nullptr;
  syncline_syncer* bob = nullptr;
  syncline_object* board = nullptr;
  /// Bob's copy of Ann's board.
  syncline_object* copy = nullptr;

 private:
  std::deque<Recorder> recorders_;
};

}  // namespace syncline::test
