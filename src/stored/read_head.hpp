// Reads the head that a storage has for an object.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "storage/storage.hpp"
#include "stored/head.hpp"

namespace syncline::stored {

/// Decodes the head that is stored under `url`. Errors: kMalformed if it is damaged or names
/// another object; kUnavailable if a newer version wrote it.
Result<Head> read_head(const std::string& url, ByteView bytes);

/// The same from `storage`, without the object's content. Nullopt: the object is missing.
void read_head(storage::Storage& storage, const std::string& url,
               std::function<void(Result<std::optional<Head>>)> done);

/// Changes a stored head as a restore does. It drops the offer of ownership, which may have been
/// withdrawn since the backup. Other keys, and heads that cannot be read, stay as they are.
void drop_offer(const std::string& key, Bytes& head);

}  // namespace syncline::stored
