// Version 1 of the C ABI. After a later syncline.h, any difference fails to compile.
#include <stddef.h>
#include <stdint.h>

struct first_callback {
  void (*call)(void* context, int code, const char* json, void* handle);
  void (*drop)(void* context);
  void* context;
};

#ifdef SYNCLINE_END
#define SAME(member) \
  (offsetof(syncline_callback, member) == offsetof(struct first_callback, member))
_Static_assert(SAME(call) && SAME(drop) && SAME(context), "layout");
_Static_assert(sizeof(syncline_callback) == sizeof(struct first_callback), "size");
_Static_assert(SYNCLINE_END == SIZE_MAX, "index");
_Static_assert(SYNCLINE_OK == 0, "code");
_Static_assert(SYNCLINE_MALFORMED == 400, "code");
_Static_assert(SYNCLINE_UNAUTHENTICATED == 401, "code");
_Static_assert(SYNCLINE_DENIED == 403, "code");
_Static_assert(SYNCLINE_NOT_FOUND == 404, "code");
_Static_assert(SYNCLINE_TIMEOUT == 408, "code");
_Static_assert(SYNCLINE_CONFLICT == 409, "code");
_Static_assert(SYNCLINE_GONE == 410, "code");
_Static_assert(SYNCLINE_TOO_LARGE == 413, "code");
_Static_assert(SYNCLINE_SCHEMA == 422, "code");
_Static_assert(SYNCLINE_TOO_FAST == 429, "code");
_Static_assert(SYNCLINE_INTERNAL == 500, "code");
_Static_assert(SYNCLINE_UNAVAILABLE == 503, "code");
#else
typedef struct first_callback syncline_callback;
#endif

typedef struct syncline_syncer syncline_syncer;
typedef struct syncline_object syncline_object;
typedef struct syncline_listener syncline_listener;
typedef struct syncline_question syncline_question;
typedef struct syncline_undo_history syncline_undo_history;

void syncline_release(void* handle);
void syncline_free(char* json);
int syncline_new(const char* options, const syncline_callback* token, syncline_syncer** syncer,
                 char** out);
int syncline_identity(syncline_syncer* syncer, char** out);
int syncline_address(syncline_syncer* syncer, char** out);
int syncline_poll(syncline_syncer* syncer, char** out);
int syncline_descriptor(syncline_syncer* syncer, intptr_t* descriptor, char** out);
int syncline_wipe(syncline_syncer* syncer, char** out);
int syncline_rekey_data(const char* path, const char* old_key, const char* new_key, char** out);
int syncline_on(syncline_syncer* syncer, syncline_object* object, const char* name,
                const syncline_callback* callback, syncline_listener** listener, char** out);
int syncline_open(syncline_syncer* syncer, const char* url, const char* initial,
                  const char* options, const syncline_callback* done, syncline_object** object,
                  char** out);
int syncline_subscribe(syncline_syncer* syncer, const char* url, const char* options,
                       const syncline_callback* done, syncline_object** object, char** out);
int syncline_unsubscribe(syncline_syncer* syncer, const char* url, const syncline_callback* done,
                         char** out);
int syncline_flush(syncline_syncer* syncer, const syncline_callback* done, char** out);
int syncline_save(syncline_syncer* syncer, const syncline_callback* done, char** out);
int syncline_get(syncline_object* object, const char* pointer, char** out);
int syncline_set(syncline_object* object, const char* pointer, const char* json, char** out);
int syncline_insert(syncline_object* object, const char* pointer, size_t index, const char* json,
                    char** out);
int syncline_remove(syncline_object* object, const char* pointer, char** out);
int syncline_text_splice(syncline_object* object, const char* pointer, size_t index, size_t length,
                         const char* text, char** out);
int syncline_transact(syncline_object* object, int (*body)(void* context), void* context,
                      char** out);
int syncline_observe(syncline_object* object, const char* pointer,
                     const syncline_callback* callback, syncline_listener** listener, char** out);
int syncline_resume(syncline_syncer* syncer, const char* url, uint64_t id,
                    const syncline_callback* done, char** out);
int syncline_set_presence(syncline_syncer* syncer, const char* url, const char* json, char** out);
int syncline_send_event(syncline_syncer* syncer, const char* url, const char* name,
                        const char* json, const syncline_callback* done, char** out);
int syncline_execute(syncline_syncer* syncer, const char* url, const char* method, const char* json,
                     const char* options, const syncline_callback* done, char** out);
int syncline_on_execute(syncline_syncer* syncer, const char* url, const char* method,
                        const syncline_callback* callback, syncline_listener** listener,
                        char** out);
int syncline_answer(syncline_question* question, int code, const char* json, char** out);
int syncline_undo_new(syncline_object* object, const char* pointer, const char* options,
                      syncline_undo_history** history, char** out);
int syncline_undo(syncline_undo_history* history, char** out);
int syncline_redo(syncline_undo_history* history, char** out);
int syncline_undo_end_step(syncline_undo_history* history, char** out);
int syncline_upload(syncline_object* object, const char* path, const char* options,
                    const syncline_callback* done, char** out);
int syncline_download(syncline_object* object, const char* json, const char* path,
                      const syncline_callback* done, char** out);
int syncline_tree_insert(syncline_object* object, const char* pointer, const char* id,
                         const char* parent, size_t index, const char* json, char** out);
int syncline_tree_move(syncline_object* object, const char* pointer, const char* id,
                       const char* parent, size_t index, char** out);
int syncline_tree_erase(syncline_object* object, const char* pointer, const char* id, char** out);
int syncline_tree_children(syncline_object* object, const char* pointer, const char* parent,
                           char** out);
