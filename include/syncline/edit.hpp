// Conditional writes: the arguments of Syncer::edit, Syncer::set_schema and DataObject::update,
// which the hub runs in one step (docs/guides/conditional-writes.md).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "syncline/value.hpp"

namespace syncline {

/// One step of an edit, such as `{.op = "test", .pointer = "/worker", .value = nullptr}`.
struct EditOperation {
  /// "set", "add", "delete", "move", "copy", "merge", "increment", "test", "get", "text" or
  /// "replace".
  std::string op{};
  /// A JSON pointer.
  std::string pointer{};
  /// A "test" for `Value::Undefined{}` requires that nothing is there. An "increment" by null
  /// adds 1.
  Value value{};
  /// The source of "move" and "copy".
  std::string from{};
  /// For "set": the value that the caller had read. Only the difference to `value` is written.
  std::optional<Value> base{};
};

struct EditOptions {
  /// The root to edit, as NAME or NAME:KIND. Empty for the object's own tree.
  std::string root{};
  /// The format of an editor's document, such as "markdown" or "prosemirror". Empty for JSON.
  std::string as{};
  /// For Markdown: the editor's preset or schema.
  std::string editor{};
};

struct EditResult {
  /// One for each operation: the value after "increment", and the value that "get" found, or
  /// undefined. Null for the others.
  std::vector<Value> results{};
  /// What the write of an editor's document could not keep as it was given.
  std::vector<std::string> warnings{};
};

struct SetSchemaOptions {
  /// Bring the content into the new shape. They count as the caller's writes.
  std::vector<EditOperation> operations{};
  /// The lowest SyncerOptions::app_version that may subscribe from now on; nullopt leaves it as it
  /// is.
  std::optional<std::uint64_t> min_app_version{};
  /// The epoch that the object must have; 0 accepts any.
  std::uint64_t if_epoch = 0;
  /// Gives the result or the error, and changes nothing.
  bool dry_run = false;
};

struct SetSchemaResult {
  /// Whether the schema, the minimum version or the content has changed, or would in a dry run.
  bool changed = false;
  std::uint64_t epoch = 0;
  /// Ignored keywords of the schema, and containers that the operations remove.
  std::vector<std::string> warnings{};
};

/// Gets the current value, or nullopt if there is none. Returns the new value, or nullopt to leave
/// it as it is.
using UpdateFunction = std::function<std::optional<Value>(const std::optional<Value>&)>;

struct UpdateOptions {
  /// No attempt begins later than this after the call.
  std::chrono::milliseconds deadline = std::chrono::seconds(20);
};

}  // namespace syncline
