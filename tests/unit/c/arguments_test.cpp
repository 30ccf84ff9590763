// Every function of the C API rejects each invalid argument.
#include <fstream>
#include <set>

#include "support/source_path.hpp"
#include "unit/c/fixture.hpp"

namespace syncline::test {
namespace {

/// Calls `function` with one argument spoiled at a time. `kinds` has a letter for each: h for a
/// handle, r for another required pointer, j for JSON, o for options, and a dot for the rest.
template <typename... Arguments>
void spoil_each(void* other_type, auto function, std::string_view kinds, Arguments... arguments) {
  ASSERT_EQ(kinds.size(), sizeof...(arguments));
  const auto call = [&] {
    gives(SYNCLINE_MALFORMED, function, arguments...);
    EXPECT_EQ(function(arguments..., nullptr), SYNCLINE_MALFORMED);
  };
  std::size_t position = 0;
  const auto spoil = [&]<typename T>(T& argument) {
    const char kind = kinds[position++];
    SCOPED_TRACE("argument " + std::to_string(position));
    const auto with = [&](T invalid) {
      const T valid = std::exchange(argument, invalid);
      call();
      argument = valid;
    };
    if (kind != '.' && kind != 'o') with(T{});
    if constexpr (std::same_as<T, const char*>) {
      if (kind == 'j' || kind == 'o')
        for (const char* json : {"", "{", "1 2", "'a'", "\xff"}) with(json);
      if (kind == 'o')
        for (const char* json : {"[]", R"({"colour": 1})"}) with(json);
    } else if constexpr (std::convertible_to<T, void*> && std::is_pointer_v<T>) {
      if (kind == 'h') with(static_cast<T>(other_type));
    }
  };
  (spoil(arguments), ...);
}

std::set<std::string> declared_functions() {
  const std::string start = "SYNCLINE_API int syncline_";
  std::ifstream header(source_path("include/syncline.h"));
  std::set<std::string> names;
  for (std::string line; std::getline(header, line);)
    if (line.starts_with(start))
      names.insert(line.substr(start.size(), line.find('(') - start.size()));
  return names;
}

TEST_F(CApi, EveryFunctionRejectsNullWrongHandlesAndInvalidJson) {
  void* const other_type = on(ann, nullptr, "rejected").listener;
  Recorder& token = recorder();
  stop_bob();
  ok(syncline_new, options(kBob).c_str(), &token.callback, &bob);
  if (token.calls == 0) next(token);
  syncline_undo_history* history = nullptr;
  ok(syncline_undo_new, board, "", nullptr, &history);
  const syncline_callback* const callback = &recorder().callback;
  syncline_syncer* syncer = nullptr;
  syncline_object* object = nullptr;
  syncline_listener* listener = nullptr;
  syncline_undo_history* second = nullptr;
  intptr_t descriptor = 0;
  syncline_pending* pending = nullptr;
  ok(syncline_request, ann, nullptr, "flush", nullptr, &recorder().callback, &pending);

  // Its only argument may be NULL.
  std::set<std::string> covered{"set_log_sink"};
#define SPOIL(name, ...)                                  \
  {                                                       \
    SCOPED_TRACE(#name);                                  \
    covered.insert(#name);                                \
    spoil_each(other_type, syncline_##name, __VA_ARGS__); \
  }
  SPOIL(new, "o.r", options(kBob).c_str(), nullptr, &syncer);
  SPOIL(identity, "h", ann);
  SPOIL(address, "h", ann);
  SPOIL(reconnect, "h.", ann, nullptr);
  SPOIL(may_write, "h", board);
  SPOIL(poll, "h", ann);
  SPOIL(descriptor, "hr", ann, &descriptor);
  SPOIL(sign_out, "ho", ann, "{}");
  SPOIL(wipe, "h", ann);
  SPOIL(rekey_data, "r..", file.c_str(), nullptr, nullptr);
  SPOIL(on, "hhrrr", ann, board, "event", callback, &listener);
  SPOIL(watch_list, "hrorr", ann, "**", "{}", callback, &listener);
  SPOIL(open, "hr.o.r", ann, kUrl, "{}", "{}", nullptr, &object);
  SPOIL(subscribe, "hro.r", ann, kUrl, "{}", nullptr, &object);
  SPOIL(
      change, "hjr..", ann, "[]", +[](void*, const char*, syncline_object*) { return 0; }, nullptr,
      nullptr);
  SPOIL(unsubscribe, "hr.", ann, kUrl, nullptr);
  SPOIL(forget, "hr.", ann, kUrl, nullptr);
  SPOIL(flush, "h.", ann, nullptr);
  SPOIL(save, "h.", ann, nullptr);
  SPOIL(get, "hr", board, "");
  SPOIL(size, "hr", board, "");
  SPOIL(keys, "hr", board, "");
  SPOIL(counter_add, "hr.", board, "/votes", 1);
  SPOIL(counter_value, "hr", board, "/votes");
  SPOIL(request, "hhro..", ann, board, "files", "{}", nullptr, nullptr);
  SPOIL(cancel, "h", pending);
  SPOIL(set, "hrj", board, "/a", "1");
  SPOIL(insert, "hr.j", board, "/a", SYNCLINE_END, "1");
  SPOIL(remove, "hr", board, "/title");
  SPOIL(text_splice, "hr..r", board, "/title", 0U, 1U, "a");
  SPOIL(transact, "hr.", board, +[](void*) { return 0; }, nullptr);
  SPOIL(observe, "hrrr", board, "", callback, &listener);
  SPOIL(rejected, "h", ann);
  SPOIL(resume, "hr..", ann, kUrl, 1U, nullptr);
  SPOIL(discard, "hr..", ann, kUrl, 1U, nullptr);
  SPOIL(presence, "hr", ann, kUrl);
  SPOIL(set_presence, "hrj", ann, kUrl, "{}");
  SPOIL(send_event, "hrrj.", ann, kUrl, "ping", "1", nullptr);
  SPOIL(execute, "hrrjo.", ann, kUrl, "add", "1", "{}", nullptr);
  SPOIL(on_execute, "hrrrr", ann, kUrl, "add", callback, &listener);
  SPOIL(answer, "h.j", token.question(), 0, R"("token")");
  SPOIL(undo_new, "hror", board, "", "{}", &second);
  SPOIL(undo, "h", history);
  SPOIL(redo, "h", history);
  SPOIL(undo_state, "h", history);
  SPOIL(undo_end_step, "h", history);
  SPOIL(upload, "hro.", board, file.c_str(), "{}", nullptr);
  SPOIL(attach, "h..o.", board, "x", 1U, "{}", nullptr);
  SPOIL(download, "hjr.", board, "{}", file.c_str(), nullptr);
  SPOIL(tree_insert, "hr...j", board, "/tree", nullptr, nullptr, 0U, "1");
  SPOIL(tree_move, "hrr..", board, "/tree", "a", nullptr, 0U);
  SPOIL(tree_erase, "hrr", board, "/tree", "a");
  SPOIL(tree_children, "hr.", board, "/tree", nullptr);
#undef SPOIL
  EXPECT_EQ(covered, declared_functions());
  EXPECT_EQ(ok(syncline_get, board, ""), R"({"title": "Plan"})"_json);
  syncline_release(pending);
  syncline_release(history);
  syncline_release(nullptr);
  syncline_free(nullptr);
}

TEST_F(CApi, AnInvalidOptionIsNamed) {
  const Json invalid = R"({"compression": "no", "app_version": -1, "save_interval": 0.5,
                           "headers": [1], "data_key": "secret", "proxy": "ftp://127.0.0.1"})"_json;
  for (const auto& [name, value] : invalid.items()) {
    syncline_syncer* syncer = ann;
    const std::string message = gives(400, syncline_new, options(kBob, {{name, value}}).c_str(),
                                      nullptr, &syncer)["message"];
    EXPECT_NE(message.find(name), std::string::npos) << message;
    EXPECT_EQ(message.find("secret"), std::string::npos);
    EXPECT_EQ(syncer, nullptr);
  }
  syncline_syncer* syncer = nullptr;
  gives(400, syncline_new, options(kBob, R"({"headers": {"X-Site": "a\nb"}})"_json).c_str(),
        nullptr, &syncer);
}

TEST_F(CApi, AFailedCallDropsItsCallbackWithoutCallingIt) {
  Recorder& unused = recorder();
  syncline_callback incomplete = unused.callback;
  incomplete.call = nullptr;
  gives(400, syncline_flush, ann, &incomplete);
  gives(400, syncline_flush, nullptr, &unused.callback);
  gives(400, syncline_new, "{}", &unused.callback, nullptr);
  gives(400, syncline_open, ann, kUrl, "{", nullptr, &unused.callback, nullptr);
  gives(400, syncline_observe, board, "no slash", &unused.callback, &unused.listener);
  gives(400, syncline_on, ann, nullptr, "\xff", &unused.callback, &unused.listener);
  gives(400, syncline_on, ann, board, "rejected", &unused.callback, &unused.listener);
  EXPECT_EQ(unused.drops, 7);
  EXPECT_EQ(unused.calls, 0);
}

}  // namespace
}  // namespace syncline::test
