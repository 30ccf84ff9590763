// Write: one change to an object on its way through Writes, and how a request becomes one.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "content/grain.hpp"
#include "room/members/presence.hpp"
#include "room/write/judgement.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

struct Write {
  /// What the rules say. The size limit and the schema may reject the write later.
  Judgement judgement;
  /// If set, the room makes this edit under its own client IDs, instead of `judgement.update`.
  const bus::Edit* edit = nullptr;
  content::Grain grain = content::Grain::kFine;
  /// The first state of an object, which passed the size limit and the schema before its room was
  /// made.
  bool is_first = false;
  /// If set, it replaces the object's guard, and the write has passed its schema already. It holds
  /// null to remove the schema.
  std::optional<std::unique_ptr<object::SchemaGuard>> new_guard = {};
  /// Subscribers are not told its author, since their access check would take that for the creator
  /// of what it restores.
  bool hides_author = false;
  /// New units that arrived without content. Other copies may still have it, and must delete it.
  crdt::IdSet collected = {};

  // Set when the write is checked.
  /// What the subscribers are sent; empty if nothing changed.
  Bytes relay = {};
  /// What partial subscribers are sent instead, if any.
  std::unique_ptr<const stored::MaskedUpdates> masked = nullptr;
  /// About an editor's document.
  std::vector<std::string> warnings = {};
  /// Of the operations of an edit.
  Value::Array results = {};
  /// The rooms of the subdocuments that it adds.
  std::vector<std::string> subdocuments = {};
  /// The bytes that did not fit into the object.
  std::optional<std::size_t> excess = {};
  /// All of its content was rejected, and `relay` only reserves the IDs.
  bool only_reserves_ids = false;

  /// A write that is rejected as a whole.
  static Write rejected(const Error& error);
  static Write unchanged() { return {.judgement = {.outcome = Judgement::Outcome::kNothingNew}}; }
  bool is(Judgement::Outcome outcome) const { return judgement.outcome == outcome; }
};

/// The rejection of a whole update.
bus::UpdateRefused refusal_for(const Error& error);
/// The rejection of an update that depends on missing changes. `detail` ends its message.
bus::UpdateRefused gap_refusal(const std::string& detail = {});

// These apply the access rules. They do not change the document, and are safe on a worker.

/// Also reserves the client IDs that other sessions show in `presence`.
Write write_of_update(crdt::Update update, Writer writer, stored::ObjectState& state,
                      const Presence& presence);
/// `edit` must outlive the write. If the writer `may_read` not, no result reveals content.
Result<Write> write_of_edit(const bus::Edit& edit, const Writer& writer, bool may_read,
                            const stored::ObjectState& state, std::uint64_t memory_max);

}  // namespace syncline::room
