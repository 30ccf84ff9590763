// What remains of a deleted object: a head that keeps its URL gone, and remembers its writers.
#pragma once

#include <cstdint>
#include <string>

#include "storage/storage.hpp"
#include "stored/object_state.hpp"
#include "stored/tuning.hpp"

namespace syncline::stored {

struct Deleter {
  std::string identity;
  std::int64_t now_ms = 0;
  /// Null: webhooks get no event.
  EventRecorder* recorder = nullptr;
};

/// Returns the head of an object after its deletion. Every deletion comes here, with or without a
/// room. The copies of `writers` are never merged into a later object at this URL.
Head tombstone_of(Head head, const Writers& writers, const Deleter& by);

/// Returns what a hub stores of a tombstone. It names identities only in undelivered events, and in
/// the rights that subdocuments may still need.
Head stripped(Head tombstone);

/// Starts to erase the history and the files of a deleted object.
void erase_attachments(storage::Storage& storage, const Head& tombstone);
/// The same for those that an unfinished restore has stored, if `head` is its placeholder.
void erase_restored(storage::Storage& storage, const Head& head);

/// Starts to erase the snapshot and the updates, up to `seq`, of a deleted object. It retries,
/// because in a peer's storage a fold also fails with another object's rejected edit.
void erase_content(storage::Storage& storage, const std::string& url, std::uint64_t seq,
                   int retries = kErasureRetries);

}  // namespace syncline::stored
