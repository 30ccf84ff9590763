// The C API of Syncline, for C99 and any language that can call C (docs/reference/c.md).
//
// Results. A call returns 0 or an error code. Unless `out` is NULL, every call sets `*out`: to its
// result as JSON, to NULL if it has none, or to the error {"code", "reason", "message"}. Pass that
// to syncline_free(). A failed call sets the handle that it would have returned to NULL.
//
// Arguments. Strings are UTF-8, end with a zero byte, and are not used after the call. `options` is
// a JSON object or NULL; its members have the names of the C++ API, and durations are milliseconds.
// A `pointer` is a JSON pointer, such as "/steps/0", or "" for the whole object. Invalid JSON, an
// unknown option, a handle of another type and an unexpected NULL give SYNCLINE_MALFORMED.
//
// Requests. A function with the parameter `done` starts a request. If `done` is NULL, it waits for
// the result. It stops waiting after 30 s with SYNCLINE_TIMEOUT, and at once with SYNCLINE_CONFLICT
// "inside" in a callback or transaction; in both cases the request goes on. With `done` it does not
// wait: if it returns 0, `done` receives the result or the error, exactly once.
//
// Threads. Any thread may use a handle, but not while another releases it. Callbacks run on the
// syncer's thread, or in poll mode inside syncline_poll() and waiting requests. Observers of a
// local write run inside that write. A callback may call this API, and other threads' calls wait
// for it. So do not call the API while you hold a mutex that a callback locks.
//
// Forks. In a child, a call with one of the parent's handles gives SYNCLINE_UNAVAILABLE "forked",
// and releasing it does nothing.
#ifndef SYNCLINE_H_
#define SYNCLINE_H_

#include <stddef.h>
#include <stdint.h>

#if defined(_WIN32) && defined(SYNCLINE_BUILDING_C)
#define SYNCLINE_API __declspec(dllexport)
#elif defined(SYNCLINE_BUILDING_C)
#define SYNCLINE_API __attribute__((visibility("default")))
#else
#define SYNCLINE_API
#endif

#ifdef __cplusplus
extern "C" {
#endif

/// What a call returns. docs/reference/errors.md lists the reasons of each code.
enum {
  SYNCLINE_OK = 0,
  SYNCLINE_MALFORMED = 400,
  SYNCLINE_UNAUTHENTICATED = 401,
  SYNCLINE_DENIED = 403,
  SYNCLINE_NOT_FOUND = 404,
  SYNCLINE_TIMEOUT = 408,
  SYNCLINE_CONFLICT = 409,
  SYNCLINE_GONE = 410,
  SYNCLINE_TOO_LARGE = 413,
  SYNCLINE_SCHEMA = 422,
  SYNCLINE_TOO_FAST = 429,
  SYNCLINE_INTERNAL = 500,
  SYNCLINE_UNAVAILABLE = 503
};

/// As an index: the end of a list, a text or a node's children.
#define SYNCLINE_END SIZE_MAX

// ---- Handles and callbacks ----

/// One identity's connection to a hub. Releasing it waits up to 2 s for acknowledgements, and fails
/// unfinished requests. Its objects stay readable, and writes give SYNCLINE_UNAVAILABLE.
typedef struct syncline_syncer syncline_syncer;
/// A data object. Releasing it does not unsubscribe, but ends its hold if it has one.
typedef struct syncline_object syncline_object;
/// A registered callback. Releasing it waits for a call on another thread, and none follows.
typedef struct syncline_listener syncline_listener;
/// A method call or a request for a token, which waits for syncline_answer().
typedef struct syncline_question syncline_question;
/// This program's changes to one object, as steps to undo.
typedef struct syncline_undo_history syncline_undo_history;
/// A request of syncline_request(), for syncline_cancel(). Releasing it does not cancel.
typedef struct syncline_pending syncline_pending;

/// A function with its state. The library copies this struct. Neither function may unwind or
/// longjmp.
typedef struct syncline_callback {
  /// `code` is 0, unless a request has failed and `json` is its error. `json` is never NULL, and is
  /// valid during the call. `handle` is NULL unless documented; the program must release it.
  void (*call)(void* context, int code, const char* json, void* handle);
  /// Runs once, on any thread, after the last call; also if registering fails. May be NULL.
  void (*drop)(void* context);
  void* context;
} syncline_callback;

/// Releases a handle of any type, in any order, also inside a callback. Ignores NULL.
SYNCLINE_API void syncline_release(void* handle);
/// Frees what a call has stored in `*out`. Ignores NULL.
SYNCLINE_API void syncline_free(char* json);
/// Sends the log of the whole process to `callback`, as {"level", "component", "message"}. The
/// level is "debug", "info", "warning" or "error". It is called on any thread, one call at a time,
/// and must not call this API. NULL silences the log. Until this call, warnings go to stderr.
SYNCLINE_API int syncline_set_log_sink(const syncline_callback* callback, char** out);

// ---- The syncer ----

/// Starts a syncer.
///
/// Options, as SyncerOptions in syncline/syncer.hpp describes them:
/// - strings: identity, hub, token, data, listen, proxy;
/// - booleans: poll, compression, typed_forms, strict_lists, merge_when_slow, load_on_demand;
/// - numbers: app_version, save_interval;
/// - headers, an object of strings; data_key, 64 hexadecimal digits;
/// - peer, an object with the members of PeerOptions in syncline/peer.hpp.
///
/// With the option exact_values, all values that cross this API have bytes as {"$bytes": "BASE64"},
/// and 64-bit integers as {"$bigint": "DIGITS"}. An object whose only member has such a name gains
/// one more "$". Without it, bytes read as an object such as {"0": 7}.
///
/// `token` may be NULL. It is called for each connection and before a token expires, with a
/// syncline_question as its handle. Answer with a JSON string, at once or later from any thread.
/// It needs the option identity, or else the option token, which then only names the identity.
SYNCLINE_API int syncline_new(const char* options, const syncline_callback* token,
                              syncline_syncer** syncer, char** out);
/// Result: the syncer's identity, which a token or a data file may have named.
SYNCLINE_API int syncline_identity(syncline_syncer* syncer, char** out);
/// Result: "ws://127.0.0.1:PORT" with the option listen, and otherwise "".
SYNCLINE_API int syncline_address(syncline_syncer* syncer, char** out);
/// Connects without waiting for the pause, or shows the hub a new token from the `token` callback.
/// Later requests have that token's rights. A rejected token leaves a live connection as it is.
SYNCLINE_API int syncline_reconnect(syncline_syncer* syncer, const syncline_callback* done,
                                    char** out);
/// In poll mode, handles due timers and received messages, without waiting.
SYNCLINE_API int syncline_poll(syncline_syncer* syncer, char** out);
/// In poll mode, gives a file descriptor that is readable while syncline_poll() has work. Do not
/// read or close it. On Windows it is the HANDLE of an event.
SYNCLINE_API int syncline_descriptor(syncline_syncer* syncer, intptr_t* descriptor, char** out);
/// Waits until the hub has all edits and copies, and then calls syncline_wipe(). If that would lose
/// an edit, it fails with 409 "unsent_edits" or "rejected_edits" instead, deletes nothing, and the
/// syncer goes on. Option: timeout, for the next object to finish; 5000 by default.
SYNCLINE_API int syncline_sign_out(syncline_syncer* syncer, const char* options, char** out);
/// Ends a syncer that has a hub, and deletes its data file with all unsent edits. The
/// handle must still be released.
SYNCLINE_API int syncline_wipe(syncline_syncer* syncer, char** out);
/// Changes the key of a closed data file. A key has 64 hexadecimal digits; NULL means a plain file.
SYNCLINE_API int syncline_rekey_data(const char* path, const char* old_key, const char* new_key,
                                     char** out);
/// Registers a callback for the notices called `name`. These need NULL as `object`:
/// - "connection": {"connected", "error"}, once the status is known and at each change;
/// - "sync_status": {"unsent", "rejected"}, at first and at each change: the numbers of
///   objects with work that the hub lacks, and of rejected edits;
/// - "rejected": {"url", "error"}, when the hub has rejected a local write;
/// - "throttled": {"code", "reason", "message"}, at most every 10 s, while a quota or a full tenant
///   delays this syncer's work;
/// - "invitation": {"url", "by"};
/// - "offer": {"url", "by", "until_ms"}, of an object's ownership;
/// - "declined": {"url", "what", "by", "reason"}, for this identity's offer or invitation.
///
/// These need an object of this syncer:
/// - "presence": [{"session", "state"}] of all other subscribers;
/// - "event": {"url", "name", "value", "by"};
/// - "ended": the error that has ended this copy; at once if it has ended already.
SYNCLINE_API int syncline_on(syncline_syncer* syncer, syncline_object* object, const char* name,
                             const syncline_callback* callback, syncline_listener** listener,
                             char** out);
/// Watches the objects that match `glob`, until the listener is released. `options` may be NULL, or
/// has "only", "after", "limit", "where", "order", "search", "search_in", "count", "versions" and
/// "keep" (docs/reference/queries.md). It does not wait. The callback gets {"entries", "more",
/// "total", "error", "confirmed", "complete", "kept"} with the first page and at each change. While
/// "error" is not null, the entries are those that the device knows, and the list tries again.
///
/// With the option "diff", the member "diff" replaces "entries". It has the steps {"type", "entry",
/// "from", "to"} since the last call, in order: "removed" deletes at "from", "added" inserts at
/// "to", and "changed" does both.
SYNCLINE_API int syncline_watch_list(syncline_syncer* syncer, const char* glob, const char* options,
                                     const syncline_callback* callback,
                                     syncline_listener** listener, char** out);

/// Stores a file on the device, also offline, and uploads it later (docs/guides/files.md). It
/// copies the `size` bytes. `options` may be NULL, or has "type" and "keep". The result is {"file",
/// "size", "type"}, which the program writes into the object.
SYNCLINE_API int syncline_attach(syncline_object* object, const void* bytes, size_t size,
                                 const char* options, const syncline_callback* done, char** out);

// ---- Requests by name (docs/reference/c.md#requests) ----

/// Makes the request `name`, such as "catch_up" or "edit". `arguments` is a JSON object or NULL. An
/// unknown name or argument gives SYNCLINE_MALFORMED. A request about files needs `object`, and
/// waits as long as it takes. For the others, `object` may be NULL, or stand for the argument url.
/// `pending` may be NULL. Otherwise it needs `done`, and gets a handle.
SYNCLINE_API int syncline_request(syncline_syncer* syncer, syncline_object* object,
                                  const char* name, const char* arguments,
                                  const syncline_callback* done, syncline_pending** pending,
                                  char** out);
/// Withdraws a request that has not been sent, or a transfer before its last step. Result: whether
/// it did. `done` then gets SYNCLINE_UNAVAILABLE "cancelled"; otherwise the request goes on.
SYNCLINE_API int syncline_cancel(syncline_pending* pending, char** out);

// ---- Objects ----

/// Subscribes to an object, and creates it with the JSON `initial` (NULL: empty) if it is missing.
/// With `done`, the object is that callback's handle, and `object` may be NULL.
/// Options for creating: access, invite, durable, schema, typed_forms, min_app_version, members.
SYNCLINE_API int syncline_open(syncline_syncer* syncer, const char* url, const char* initial,
                               const char* options, const syncline_callback* done,
                               syncline_object** object, char** out);
/// The same for an object that must exist. Option: only, an array of the paths to subscribe to.
/// With the option hold, each handle counts as one use until it is released. The copy then has the
/// paths of all its holders, and ends once it is neither held nor subscribed.
SYNCLINE_API int syncline_subscribe(syncline_syncer* syncer, const char* url, const char* options,
                                    const syncline_callback* done, syncline_object** object,
                                    char** out);
/// Edits objects that need not be open. `urls` is a JSON array. It calls `body` for each, as a
/// transaction and as a callback; a nonzero result rolls that one back. Do not keep or release the
/// handle that `body` gets. With a data file this works offline, and completes when the edits are
/// saved. Result: [{"url", "error"}] for the objects that are left as they were.
SYNCLINE_API int syncline_change(syncline_syncer* syncer, const char* urls,
                                 int (*body)(void* context, const char* url,
                                             syncline_object* object),
                                 void* context, const syncline_callback* done, char** out);
/// Ends the program's object once the hub has its edits. The copy stays in the data file;
/// syncline_forget() deletes it.
SYNCLINE_API int syncline_unsubscribe(syncline_syncer* syncer, const char* url,
                                      const syncline_callback* done, char** out);
/// Ends the local copy at once, and deletes it from the data file with its unsent and rejected
/// edits. It needs a syncer with a hub, and works offline.
SYNCLINE_API int syncline_forget(syncline_syncer* syncer, const char* url,
                                 const syncline_callback* done, char** out);
/// Completes when every local change so far is acknowledged, rejected or undecided. It fails,
/// once, for a rejected write that neither a "rejected" listener nor a data file has.
SYNCLINE_API int syncline_flush(syncline_syncer* syncer, const syncline_callback* done, char** out);
/// Completes when every local change so far is durable in the data file.
SYNCLINE_API int syncline_save(syncline_syncer* syncer, const syncline_callback* done, char** out);

/// Result: whether the rules let this syncer write anything. After a start from a data file it is
/// the hub's last answer, which blocks no write.
SYNCLINE_API int syncline_may_write(syncline_object* object, char** out);
/// Result: the value at `pointer`. A live text is a string. Fails with SYNCLINE_NOT_FOUND.
SYNCLINE_API int syncline_get(syncline_object* object, const char* pointer, char** out);
/// Result: the length of the list or text at `pointer`, or the number of a map's members.
SYNCLINE_API int syncline_size(syncline_object* object, const char* pointer, char** out);
/// Result: the sorted keys of the map at `pointer`.
SYNCLINE_API int syncline_keys(syncline_object* object, const char* pointer, char** out);
/// Sets a value, whose parent must exist. It writes only what differs from the result of
/// syncline_get(), and does not wait.
SYNCLINE_API int syncline_set(syncline_object* object, const char* pointer, const char* json,
                              char** out);
/// Inserts into the list at `pointer`, before `index`. SYNCLINE_END also creates a missing list.
SYNCLINE_API int syncline_insert(syncline_object* object, const char* pointer, size_t index,
                                 const char* json, char** out);
/// Removes a member or an element, if it exists.
SYNCLINE_API int syncline_remove(syncline_object* object, const char* pointer, char** out);
/// Replaces `length` units from `index` on with `text`, which is not JSON. Both count UTF-16 code
/// units, and stop at the end. A string or a missing member becomes a live text.
SYNCLINE_API int syncline_text_splice(syncline_object* object, const char* pointer, size_t index,
                                      size_t length, const char* text, char** out);
/// Adds to the counter at `pointer`, which it creates if that is missing. Concurrent amounts add
/// up.
SYNCLINE_API int syncline_counter_add(syncline_object* object, const char* pointer, int64_t amount,
                                      char** out);
/// Result: the sum of the counter at `pointer`; 0 if it is missing.
SYNCLINE_API int syncline_counter_value(syncline_object* object, const char* pointer, char** out);
/// Calls `body` on this thread, and makes its writes to `object` one update. If it returns nonzero,
/// none of them stays, and the error is SYNCLINE_CONFLICT "rolled_back". A nested transaction that
/// fails also fails the outer one.
SYNCLINE_API int syncline_transact(syncline_object* object, int (*body)(void* context),
                                   void* context, char** out);
/// Calls `callback` with an array of the local or remote changes that affect `pointer`. Each has
/// "type", "path", "by" and "local". An "add", "update" or "delete" has "old" and "new" where they
/// exist. A "splice" of a list or text has "index", "removed" and "inserted".
SYNCLINE_API int syncline_observe(syncline_object* object, const char* pointer,
                                  const syncline_callback* callback, syncline_listener** listener,
                                  char** out);

// ---- Rejected edits (docs/guides/rejected-edits.md) ----

/// Result: [{"url", "id", "why", "time_ms", "changes", "kind", "file"}]. The ID 0 is an object that
/// stopped syncing.
SYNCLINE_API int syncline_rejected(syncline_syncer* syncer, char** out);
/// Reapplies a rejected edit, or lets an object try again.
SYNCLINE_API int syncline_resume(syncline_syncer* syncer, const char* url, uint64_t id,
                                 const syncline_callback* done, char** out);
/// Discards a rejected edit, or the local edits of an object that stopped syncing.
SYNCLINE_API int syncline_discard(syncline_syncer* syncer, const char* url, uint64_t id,
                                  const syncline_callback* done, char** out);

// ---- Messages ----

/// Gives the other subscribers' presence, as in the notice "presence", which comes only on a
/// change.
SYNCLINE_API int syncline_presence(syncline_syncer* syncer, const char* url, char** out);
/// Publishes this syncer's presence while it is connected. The JSON "null" clears it.
SYNCLINE_API int syncline_set_presence(syncline_syncer* syncer, const char* url, const char* json,
                                       char** out);
/// Sends an event to the other current subscribers. It is not stored.
SYNCLINE_API int syncline_send_event(syncline_syncer* syncer, const char* url, const char* name,
                                     const char* json, const syncline_callback* done, char** out);
/// Calls a method in the owner's program. Result: its answer. Option: deadline, the time after
/// which the method must not start.
SYNCLINE_API int syncline_execute(syncline_syncer* syncer, const char* url, const char* method,
                                  const char* json, const char* options,
                                  const syncline_callback* done, char** out);
/// Serves a method of an object that this identity owns and is subscribed to. `callback` receives
/// {"url", "by", "value"}, and a syncline_question as its handle. Answer within 30 s.
SYNCLINE_API int syncline_on_execute(syncline_syncer* syncer, const char* url, const char* method,
                                     const syncline_callback* callback,
                                     syncline_listener** listener, char** out);
/// Answers with the result `json` if `code` is 0. Otherwise `json` is an error with "message" and
/// optionally "reason". Only the first answer counts. The handle must still be released.
SYNCLINE_API int syncline_answer(syncline_question* question, int code, const char* json,
                                 char** out);

// ---- Undo (docs/reference/undo.md) ----

/// Records the local changes inside `pointer` from now on. Options: capture_timeout, steps_max.
SYNCLINE_API int syncline_undo_new(syncline_object* object, const char* pointer,
                                   const char* options, syncline_undo_history** history,
                                   char** out);
/// Reverts the last step. Result: false if there was none, and otherwise true.
SYNCLINE_API int syncline_undo(syncline_undo_history* history, char** out);
/// Repeats the step that was undone last. Result: as above.
SYNCLINE_API int syncline_redo(syncline_undo_history* history, char** out);
/// Result: {"can_undo", "can_redo"}.
SYNCLINE_API int syncline_undo_state(syncline_undo_history* history, char** out);
/// Makes the next change start a new step.
SYNCLINE_API int syncline_undo_end_step(syncline_undo_history* history, char** out);

// ---- Files (docs/guides/files.md). Without `done`, these wait as long as the transfer takes. ----

/// Stores the local file `path` at the hub. Option: type. Result: {"file", "size", "type"}, which
/// the program writes into the object.
SYNCLINE_API int syncline_upload(syncline_object* object, const char* path, const char* options,
                                 const syncline_callback* done, char** out);
/// Replaces the local file `path` once the download is complete. `json` is an upload's result.
SYNCLINE_API int syncline_download(syncline_object* object, const char* json, const char* path,
                                   const syncline_callback* done, char** out);

// ---- Trees (syncline/tree.hpp) ----
//
// The tree is the map at `pointer`, and a node's value is at POINTER/ID/value. `id` and `parent`
// are not JSON. A `parent` of NULL is the top level.

/// Inserts a node before `index` of the children. Result: its ID. If `id` is NULL, it gets a new
/// one. If the node `id` exists, nothing is written.
SYNCLINE_API int syncline_tree_insert(syncline_object* object, const char* pointer, const char* id,
                                      const char* parent, size_t index, const char* json,
                                      char** out);
/// Moves a node with all below it. Fails with SYNCLINE_CONFLICT "cycle".
SYNCLINE_API int syncline_tree_move(syncline_object* object, const char* pointer, const char* id,
                                    const char* parent, size_t index, char** out);
/// Removes a node with all below it, if it exists.
SYNCLINE_API int syncline_tree_erase(syncline_object* object, const char* pointer, const char* id,
                                     char** out);
/// Result: the IDs of the children, in order.
SYNCLINE_API int syncline_tree_children(syncline_object* object, const char* pointer,
                                        const char* parent, char** out);

#ifdef __cplusplus
}
#endif

#endif  // SYNCLINE_H_
