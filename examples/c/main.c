// Appends each line of input to the text of examples/browser_editor, and prints every new version.
#include <stdio.h>
#include <stdlib.h>
#include <syncline.h>

static const char kInitial[] = "{\"text\": {\"$type\": \"text\", \"delta\": []}}";

/// Frees a call's output, or ends the program with its error.
static void check(int code, char** out) {
  if (code != SYNCLINE_OK) {
    fprintf(stderr, "notes: %s\n", *out ? *out : "out of memory");
    exit(EXIT_FAILURE);
  }
  syncline_free(*out);
}

static void print_text(syncline_object* notes) {
  char* text;
  if (syncline_get(notes, "/text", &text) == SYNCLINE_OK) puts(text);
  fflush(stdout);
  syncline_free(text);
}

static void on_change(void* notes, int code, const char* changes, void* handle) {
  (void)code, (void)changes, (void)handle;
  print_text((syncline_object*)notes);
}

int main(int count, char** arguments) {
  char options[512];
  snprintf(options, sizeof options, "{\"identity\": \"hyperty://example.org/c\", \"hub\": \"%s\"}",
           count > 1 ? arguments[1] : "ws://127.0.0.1:4455");
  char* out;
  syncline_syncer* syncer;
  syncline_object* notes;
  check(syncline_new(options, NULL, &syncer, &out), &out);
  check(syncline_open(syncer, "comm://example.org/notes", kInitial, "{\"access\": \"open\"}", NULL,
                      &notes, &out),
        &out);

  const syncline_callback callback = {on_change, NULL, notes};
  syncline_listener* listener;
  check(syncline_observe(notes, "/text", &callback, &listener, &out), &out);
  print_text(notes);

  char line[4096];
  while (fgets(line, sizeof line, stdin))
    check(syncline_text_splice(notes, "/text", SYNCLINE_END, 0, line, &out), &out);
  check(syncline_flush(syncer, NULL, &out), &out);

  syncline_release(listener);
  syncline_release(notes);
  syncline_release(syncer);
  return EXIT_SUCCESS;
}
