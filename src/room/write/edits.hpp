// Reads and edits for callers without a replica (command line, REST): JSON values at JSON pointers
// of a root, or an editor's document if the kind names a format (editors/format.hpp).
#pragma once

#include <span>
#include <string>
#include <vector>

#include "bus/message.hpp"
#include "content/grain.hpp"
#include "content/move_log.hpp"
#include "content/writer.hpp"
#include "crdt/doc.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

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
};

/// Carries out all operations in one transaction, or none. Returns the update, empty if nothing
/// changed. Errors name the operation.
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
