// Reads and edits for callers without a replica (command line, REST): JSON values at JSON pointers
// of a root, or an editor's document if the kind names a format (editors/format.hpp).
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "bus/message.hpp"
#include "content/grain.hpp"
#include "content/move_log.hpp"
#include "content/writer.hpp"
#include "crdt/doc.hpp"
#include "room/tuning.hpp"
#include "room/write/read_rights.hpp"

namespace syncline::room {

/// Returns a copy with the same content and client ID, and without observers.
std::unique_ptr<crdt::Doc> copy_of(const crdt::Doc& doc);

/// The JSON value at a pointer. Reading never decides what kind an unopened root has, but for the
/// object's own tree (root "data"). kNotFound, kSchema, kMalformed (pointer, kind); kTooLarge if
/// it would take more than `memory_max` bytes.
Result<Value> read_value(crdt::Doc& doc, const bus::Read& read,
                         std::uint64_t memory_max = kConversionBytes);

struct EditOptions {
  content::Grain grain = content::Grain::kFine;
  std::uint64_t memory_max = kConversionBytes;
  /// If set, gets the warnings about an editor's document.
  std::vector<std::string>* warnings = nullptr;
  /// If set, these get the marks and the moves of a JSON edit.
  content::WriteLog* log = nullptr;
  content::MoveLog* moves = nullptr;
  /// If set, gets the result of each operation.
  Value::Array* results = nullptr;
  /// Null if the author may read everything.
  const ReadRights* rights = nullptr;
  /// For errors: the operations as their author wrote them, if they have other pointers now.
  std::span<const bus::EditOp> written = {};
  /// If set, is asked before an operation copies this many bytes.
  std::function<Result<void>(std::size_t bytes)> reserve = {};
  /// If set, gets the document as it was, when an edit fails after it has changed something. That
  /// takes as long as loading the document. Unset for a copy that is discarded.
  std::unique_ptr<crdt::Doc>* earlier = nullptr;
};

/// Carries out all operations in one transaction. Returns the update, empty if nothing changed.
/// Errors name the operation. After one, the caller must go on with `options.earlier`, if it is
/// set.
Result<Bytes> apply_edit(crdt::Doc& doc, const bus::Edit& edit, const EditOptions& options = {});

/// Returns read_value(), or its JSON text if `read` asks for that.
Result<Value> read_reply(crdt::Doc& doc, const bus::Read& read, std::uint64_t memory_max);

/// The update that apply_edit would return, without changing the document.
Result<Bytes> rehearse_edit(const crdt::Doc& doc, const bus::Edit& edit,
                            const EditOptions& options = {});

/// The root that an edit without a pointer writes. An editor's document may leave it to the room.
Result<std::string> root_to_edit(const crdt::Doc& doc, const bus::Edit& edit);

/// Names and kinds of the roots: "unknown" for those nobody opened, but for the object's own tree.
Value describe_roots(const crdt::Doc& doc);

}  // namespace syncline::room
