// Encrypts what a client writes to its data file.
#pragma once

#include <memory>

#include "storage/storage.hpp"
#include "syncline/encryption/data_cipher.hpp"

namespace syncline {

/// Wraps `inner`, or returns it if `cipher` is null. The wrapper does not suit a host: it lists in
/// the order of the stored names, and takes no glob. An object whose head is damaged is listed
/// under its stored name, and fails to load.
std::unique_ptr<storage::Storage> with_encryption(std::unique_ptr<storage::Storage> inner,
                                                  std::shared_ptr<DataCipher> cipher);

}  // namespace syncline
