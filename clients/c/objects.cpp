// The C functions that read and write one object: values, texts, trees, undo and files.
#include "object/live_object.hpp"
#include "object/located.hpp"
#include "results.hpp"
#include "syncline/counter.hpp"
#include "syncline/notices.hpp"
#include "syncline/tree.hpp"
#include "write_back.hpp"

using namespace syncline;
using namespace syncline::c;

namespace {

Node node_at(syncline_object* object, const char* pointer) {
  return held(object).at(required(pointer, "pointer"));
}

std::optional<std::string_view> optional_id(const char* id) {
  if (id == nullptr) return std::nullopt;
  return id;
}

/// Leaves alone what plain JSON cannot say, such as bytes, where `value` has the same JSON.
void assign_json(const Node& node, const Value& value) {
  const detail::Target target{node.object().live(), &node.root(), node.path()};
  object::write_at(target, object::root_kind_for(node.path(), value),
                   [&](content::Tree& tree, const Path& at) {
                     return target.object->assign(tree, target, at, value,
                                                  {.likeness = content::Likeness::kJson}, nullptr);
                   });
}

}  // namespace

int syncline_may_write(syncline_object* object, char** out) {
  return guarded(out, [&] { return held(object).may_write(); });
}

int syncline_get(syncline_object* object, const char* pointer, char** out) {
  return guarded(out, [&] { return form_of(object).tagged(node_at(object, pointer).get()); });
}

int syncline_size(syncline_object* object, const char* pointer, char** out) {
  return guarded(out, [&] { return Value(node_at(object, pointer).size()); });
}

int syncline_keys(syncline_object* object, const char* pointer, char** out) {
  return guarded(out, [&] { return Value(node_at(object, pointer).keys()); });
}

int syncline_counter_add(syncline_object* object, const char* pointer, int64_t amount, char** out) {
  return guarded(out, [&] { Counter(node_at(object, pointer)).add(amount); });
}

int syncline_counter_value(syncline_object* object, const char* pointer, char** out) {
  return guarded(out, [&] { return Value(Counter(node_at(object, pointer)).value()); });
}

int syncline_set(syncline_object* object, const char* pointer, const char* json, char** out) {
  return guarded(out, [&] {
    const Node node = node_at(object, pointer);
    Value value = parsed(json, "json");
    if (!form_of(object).is_exact) restore_kinds(value, node);
    value = form_of(object).untagged(std::move(value));
    if (!form_of(object).is_exact && (value.is_object() || value.is_array()))
      return assign_json(node, value);
    node = value;
  });
}

int syncline_insert(syncline_object* object, const char* pointer, size_t index, const char* json,
                    char** out) {
  return guarded(out, [&] {
    const Node list = node_at(object, pointer);
    if (index == SYNCLINE_END) return list.push_back(form_of(object).read(json));
    list.insert(index, form_of(object).read(json));
  });
}

int syncline_remove(syncline_object* object, const char* pointer, char** out) {
  return guarded(out, [&] { node_at(object, pointer).remove(); });
}

int syncline_text_splice(syncline_object* object, const char* pointer, size_t index, size_t length,
                         const char* text, char** out) {
  return guarded(out, [&] {
    const std::string_view inserted = required(text, "text");
    const Node node = node_at(object, pointer);
    node.object().live()->group_writes([&] {
      const LiveText live = node.text();
      if (length > 0) live.erase(index, length);
      if (!inserted.empty()) live.insert(index, inserted);
    });
  });
}

int syncline_transact(syncline_object* object, int (*body)(void* context), void* context,
                      char** out) {
  return guarded(out, [&] {
    required(body, "body");
    DataObject(held(object)).transact([&] {
      if (const int result = body(context))
        throw Error(Code::kConflict, "rolled_back",
                    "the transaction's function returned " + std::to_string(result));
    });
  });
}

int syncline_observe(syncline_object* object, const char* pointer,
                     const syncline_callback* callback, syncline_listener** listener, char** out) {
  return add_listener(callback, listener, out, [&](const Receiver& receiver) {
    return node_at(object, pointer)
        .observe([receiver, form = form_of(object)](const Changes& changes) {
          receiver.send(form.tagged(notices::to_value(changes)));
        });
  });
}

int syncline_tree_insert(syncline_object* object, const char* pointer, const char* id,
                         const char* parent, size_t index, const char* json, char** out) {
  return guarded(out, [&] {
    const Node node = node_at(object, pointer);
    const Tree tree(node);
    const Tree::Parent under = optional_id(parent);
    const Value value = form_of(object).read(json);
    if (index == SYNCLINE_END && id == nullptr) return tree.push_back(under, value);
    std::string inserted;
    node.object().read([&] {
      if (index == SYNCLINE_END) index = tree.children(under).size();
      inserted = tree.insert(under, index, value, optional_id(id));
    });
    return inserted;
  });
}

int syncline_tree_move(syncline_object* object, const char* pointer, const char* id,
                       const char* parent, size_t index, char** out) {
  return guarded(out, [&] {
    required(id, "id");
    const Node node = node_at(object, pointer);
    const Tree tree(node);
    const Tree::Parent under = optional_id(parent);
    node.object().read([&] {
      if (index == SYNCLINE_END)
        index = tree.children(under).size() - (tree.parent(id) == under ? 1 : 0);
      tree.move(id, under, index);
    });
  });
}

int syncline_tree_erase(syncline_object* object, const char* pointer, const char* id, char** out) {
  return guarded(out, [&] { Tree(node_at(object, pointer)).erase(required(id, "id")); });
}

int syncline_tree_children(syncline_object* object, const char* pointer, const char* parent,
                           char** out) {
  return guarded(
      out, [&] { return Value(Tree(node_at(object, pointer)).children(optional_id(parent))); });
}

int syncline_undo_new(syncline_object* object, const char* pointer, const char* options,
                      syncline_undo_history** history, char** out) {
  return guarded(out, [&] {
    *required(history, "history") = nullptr;
    Options given(options);
    UndoHistoryOptions chosen;
    given.read("capture_timeout", chosen.capture_timeout);
    given.read("steps_max", chosen.steps_max);
    given.reject_others();
    *history = new_handle<syncline_undo_history>(UndoHistory(node_at(object, pointer), chosen));
  });
}

int syncline_undo(syncline_undo_history* history, char** out) {
  return guarded(out, [&] { return Value(held(history).undo()); });
}

int syncline_redo(syncline_undo_history* history, char** out) {
  return guarded(out, [&] { return Value(held(history).redo()); });
}

int syncline_undo_state(syncline_undo_history* history, char** out) {
  return guarded(out, [&] {
    const UndoHistory steps = held(history);
    return Value::object({{"can_undo", steps.can_undo()}, {"can_redo", steps.can_redo()}});
  });
}

int syncline_undo_end_step(syncline_undo_history* history, char** out) {
  return guarded(out, [&] { held(history).end_step(); });
}

int syncline_upload(syncline_object* object, const char* path, const char* options,
                    const syncline_callback* done, char** out) {
  const auto start = [&] {
    Options given(options);
    UploadOptions chosen;
    given.read("type", chosen.type);
    given.reject_others();
    return held(object).upload_from(required(path, "path"), std::move(chosen));
  };
  return request(done, out, start, kTransferTimeout);
}

int syncline_download(syncline_object* object, const char* json, const char* path,
                      const syncline_callback* done, char** out) {
  const auto start = [&] { return held(object).download_to(parsed(json), required(path, "path")); };
  return request(done, out, start, kTransferTimeout);
}
