// The content of one key as bytes, for sending it to a hub.
#pragma once

#include "storage/storage.hpp"

namespace syncline::stored {

Bytes encode_stored(const storage::Stored& stored);
/// The records get `key` as their object. Error: kMalformed.
Result<storage::Stored> decode_stored(const std::string& key, ByteView bytes);

}  // namespace syncline::stored
