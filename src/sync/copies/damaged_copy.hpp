// Recognizes and discards a damaged object in a client's data file.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "storage/contents.hpp"
#include "sync/queue/kept.hpp"

namespace syncline::sync {

/// False after a read error, which may pass, and for the data of a newer version.
inline bool is_damaged_copy(const Result<std::optional<storage::Stored>>& stored) {
  if (!stored.ok()) return stored.error().reason() == storage::kDamaged;
  if (!stored->has_value()) return false;
  const Result<Kept> kept = read_kept(**stored);
  return !kept.ok() && kept.error().code() != Code::kUnavailable;
}

/// `name` is a URL, or the stored name of an encrypted object.
inline std::string remedy_for_damage(const std::string& name) {
  return "forget(\"" + name + "\") discards this copy with its unsent edits";
}

/// Replaces all that is stored of `name` with the metadata of an ended copy.
inline void discard_damaged_copy(storage::Storage& storage, const std::string& name,
                                 std::function<void(Result<storage::Ticket>)> done) {
  Facts ended;
  ended.followed = false;
  storage.append({{.object = name,
                   .kind = storage::RecordKind::kReset,
                   .author = {},
                   .bytes = ended.encode()}},
                 std::move(done));
}

}  // namespace syncline::sync
