// A program for version 1 of the C ABI.
#include <assert.h>
#include <string.h>

#include "abi.h"

static char* out;

static int has(const char* expected) {
  const int found = strstr(out, expected) != NULL;
  syncline_free(out);
  return found;
}

static void count_call(void* count, int code, const char* json, void* handle) {
  assert(code == 0 && handle == NULL && strstr(json, "\"new\":2"));
  *(int*)count += 1;
}

static void count_drop(void* count) { *(int*)count += 10; }

int main(void) {
  syncline_syncer* syncer;
  syncline_object* object;
  syncline_listener* listener;
  int count = 0;
  const syncline_callback callback = {count_call, count_drop, &count};

  assert(syncline_new("{\"identity\":\"hyperty://example.org/ann\"}", NULL, &syncer, NULL) == 0);
  assert(syncline_open(syncer, "comm://example.org/a", "{\"n\":1}", NULL, NULL, &object, NULL) ==
         0);
  assert(syncline_observe(object, "/n", &callback, &listener, NULL) == 0);
  assert(syncline_set(object, "/n", "2", &out) == 0 && out == NULL);
  assert(syncline_text_splice(object, "/text", SIZE_MAX, 0, "abcd", NULL) == 0);
  assert(syncline_text_splice(object, "/text", 1, 2, "-", NULL) == 0);
  assert(syncline_get(object, "/text", &out) == 0 && has("\"a-d\""));
  assert(syncline_tree_insert(object, "/tree", "a", NULL, 0, "1", NULL) == 0);
  assert(syncline_tree_insert(object, "/tree", "b", "a", 0, "2", NULL) == 0);
  assert(syncline_tree_children(object, "/tree", "a", &out) == 0 && has("[\"b\"]"));
  assert(syncline_tree_move(object, "/tree", "a", "b", 0, &out) == 409 &&
         has("\"reason\":\"cycle\""));
  assert(syncline_flush(syncer, NULL, NULL) == 0);
  syncline_release(listener);
  syncline_release(object);
  syncline_release(syncer);
  assert(count == 11);
  return 0;
}
