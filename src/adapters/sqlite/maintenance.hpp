// Checks, repairs, backs up and restores a database from outside the process that uses it.
#pragma once

#include <functional>
#include <string>

#include "adapters/sqlite/findings.hpp"
#include "base/result.hpp"
#include "storage/storage.hpp"

namespace syncline::adapters {

/// Decodes an object whose checksums are right. Objects come in order of creation. kMalformed
/// reports the object as damaged; any other error ends the operation.
using VerifyObject = std::function<Result<void>(const std::string& url, const storage::Stored&)>;

/// Whether `row` is what a query would store for the object.
using VerifyRow = std::function<bool(const storage::Stored&, ByteView row)>;

/// `syncline.db` in `path` if that is a directory, otherwise `path`. Error: kNotFound.
Result<std::string> find_database(const std::string& path);

/// Reads `file` and changes nothing. A hub may be using it. With `select`, it skips the other keys
/// and the file's structure.
Result<Findings> check_database(const std::string& file, const VerifyObject& verify,
                                const KeySelection& select = {}, const VerifyRow& verify_row = {});

/// Calls `use` with a reader for `file`, which one thread at a time may call until `use` returns.
Result<void> read_database(const std::string& file,
                           const std::function<void(const KeyReader&)>& use);

/// Reads all of `file`, and returns how many objects it has; 0 if it is not readable.
std::size_t count_objects(const std::string& file);

struct Replacement {
  Findings findings;
  /// The new name of the previous database; empty if there was none.
  std::string previous;
};

/// Rebuilds `file` from its readable objects. Error: {kConflict, "in_use"}.
Result<Replacement> repair_database(const std::string& file);

/// Writes one consistent state of `file`, which a hub may be using, to `backup`. Damaged objects
/// are marked as such in the backup. An existing file is replaced only if it is an earlier backup,
/// no damage was found, and `file` has objects unless the backup has none either. Otherwise the
/// error is {kConflict, "exists"}.
Result<Findings> back_up_database(const std::string& file, const std::string& backup,
                                  const KeySelection& select = {});

using EditHead = std::function<void(const std::string& key, Bytes& head)>;

/// Makes `backup` the database of the data directory, which is created if necessary, and keeps the
/// previous one under another name. On error the directory's data is unchanged. Errors:
/// {kConflict, "in_use"}; {kInternal, "damaged"} if the backup changed after it was written.
Result<Replacement> restore_database(const std::string& backup, const std::string& directory,
                                     const VerifyObject& verify, const EditHead& edit_head = {});

}  // namespace syncline::adapters
