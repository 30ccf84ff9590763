// The sources of `syncline import --from`: collections of named Yjs documents.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"

namespace syncline::command {

struct SkippedFile {
  std::string path;
  std::string why;
};

/// Whether file names are percent-encoded, as y-websocket's server stores room names.
enum class FileNames { kEncoded, kLiteral };

class DocumentSource {
 public:
  virtual ~DocumentSource() = default;

  /// The room names. Several documents may have the same one.
  virtual const std::vector<std::string>& names() const = 0;
  /// The name at that index of names() before it was percent-decoded.
  virtual std::string literal_name(std::size_t index) const { return names()[index]; }
  virtual std::vector<SkippedFile> skipped() const { return {}; }
  /// The document at that index of names(), as it is stored.
  virtual Result<Bytes> read(std::size_t index) = 0;
};

/// `kind` is the value of --from. Throws Usage for an unknown kind, and Error if `path` cannot be
/// listed.
std::unique_ptr<DocumentSource> open_source(const std::string& kind, const std::string& path,
                                            FileNames file_names);

struct CheckedUpdate {
  /// In format 1.
  Bytes bytes;
  /// Whether it has changes that depend on an update that it lacks.
  bool has_pending = false;
};

/// Checks a stored document, and converts it from update format 2 if needed. Errors: kMalformed.
Result<CheckedUpdate> check_update(Bytes stored);

}  // namespace syncline::command
