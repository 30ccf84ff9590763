#include "import_sources.hpp"

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>

#include "adapters/os/path.hpp"
#include "adapters/sqlite/hocuspocus_file.hpp"
#include "bus/address.hpp"
#include "crdt/doc.hpp"
#include "crdt/update_stream.hpp"
#include "forms.hpp"

namespace syncline::command {
namespace {

class HocuspocusSource final : public DocumentSource {
 public:
  explicit HocuspocusSource(const std::string& path)
      : file_(adapters::HocuspocusFile::open(path).take_or_throw()),
        names_(file_.names().take_or_throw()) {}

  const std::vector<std::string>& names() const override { return names_; }
  Result<Bytes> read(std::size_t index) override { return file_.read(names_[index]); }

 private:
  adapters::HocuspocusFile file_;
  std::vector<std::string> names_;
};

using adapters::os::to_path;
using adapters::os::to_text;

/// The path of `file` below `directory`, with "/" between its parts on every system.
std::string relative_name(const std::filesystem::path& file,
                          const std::filesystem::path& directory) {
  std::string name;
  for (const std::filesystem::path& part : file.lexically_relative(directory))
    name += (name.empty() ? "" : "/") + to_text(part);
  return name;
}

/// One update in each file. Hidden files count only if they have the extension of a document.
class DirectorySource final : public DocumentSource {
 public:
  DirectorySource(const std::filesystem::path& directory, FileNames file_names) {
    std::error_code failure;
    std::filesystem::recursive_directory_iterator entry(directory, failure);
    for (std::error_code ignored; !failure && entry != end(entry); entry.increment(failure)) {
      if (entry->is_directory(ignored) && !entry->is_symlink(ignored)) continue;
      if (const char* const why = why_skipped(entry->path(), directory))
        skipped_.push_back({relative_name(entry->path(), directory), why});
      else
        files_.push_back(entry->path());
    }
    if (failure)
      throw Error(Code::kNotFound, "cannot list " + to_text(directory) + ": " + failure.message());
    std::ranges::sort(files_);
    std::ranges::sort(skipped_, {}, &SkippedFile::path);
    for (std::filesystem::path file : files_) {
      if (has_document_extension(file)) file.replace_extension();
      const std::string& name = literal_names_.emplace_back(relative_name(file, directory));
      names_.push_back(file_names == FileNames::kEncoded ? bus::decode_room_name(name) : name);
    }
    for (const std::string& name : names_) ++files_by_name_[name];
  }

  const std::vector<std::string>& names() const override { return names_; }
  std::string literal_name(std::size_t index) const override { return literal_names_[index]; }
  std::vector<SkippedFile> skipped() const override { return skipped_; }

  Result<Bytes> read(std::size_t index) override try {
    if (files_by_name_.at(names_[index]) > 1)
      return Error(Code::kConflict, to_text(files_[index].filename()) +
                                        " and another file give this room name: rename one");
    // Reading a pipe would block.
    if (std::error_code ignored; !std::filesystem::is_regular_file(files_[index], ignored))
      return Error(Code::kMalformed, "it is not a regular file");
    return read_file(to_text(files_[index]));
  } catch (const Error& error) {
    return error;
  }

 private:
  static bool has_document_extension(const std::filesystem::path& file) {
    constexpr std::array<std::string_view, 6> kExtensions = {".yjs",  ".yjs-v1", ".yjs-v2",
                                                             ".ydoc", ".update", ".bin"};
    return std::ranges::find(kExtensions, to_text(file.extension())) != kExtensions.end();
  }

  /// Returns nullptr for a document.
  static const char* why_skipped(const std::filesystem::path& file,
                                 const std::filesystem::path& directory) {
    const std::string name = to_text(file.filename());
    if (std::error_code ignored;
        name.size() > 2 && name.starts_with("._") &&
        std::filesystem::exists(file.parent_path() / to_path(name.substr(2)), ignored))
      return "it holds the macOS attributes of another file";
    const bool is_hidden = std::ranges::any_of(
        file.lexically_relative(directory),
        [](const std::filesystem::path& part) { return to_text(part).starts_with('.'); });
    return is_hidden && !has_document_extension(file)
               ? "it is hidden; if it is a document, add the extension .yjs"
               : nullptr;
  }

  std::vector<SkippedFile> skipped_;
  std::vector<std::filesystem::path> files_;
  std::vector<std::string> names_;
  std::vector<std::string> literal_names_;
  std::map<std::string, std::size_t> files_by_name_;
};

}  // namespace

std::unique_ptr<DocumentSource> open_source(const std::string& kind, const std::string& path,
                                            FileNames file_names) {
  if (kind == "hocuspocus-sqlite") return std::make_unique<HocuspocusSource>(path);
  if (kind == "directory") return std::make_unique<DirectorySource>(to_path(path), file_names);
  throw Usage{"invalid --from \"" + kind + "\": expected hocuspocus-sqlite or directory"};
}

Result<CheckedUpdate> check_update(Bytes stored) {
  /// An empty document in format 2; format 1 takes less.
  constexpr std::size_t kEmptyBytesMax = 13;
  const std::size_t stored_bytes = stored.size();
  // Format 2 starts with a zero. Format 1 does only if it has nothing but deletions.
  if (!stored.empty() && stored.front() == 0)
    if (Result<Bytes> v1 = crdt::convert_object_v2_to_v1(stored); v1.ok()) stored = *std::move(v1);
  const Result<crdt::Update> update = crdt::decode_update_v1(stored);
  if (!update.ok())
    return Error(Code::kMalformed, "it is not a valid Yjs update: " + update.error().message());
  // A file that a crash filled with zeros decodes as an empty document.
  if (update->empty() && stored_bytes > kEmptyBytesMax)
    return Error(Code::kMalformed, "it is not a valid Yjs update: it has " +
                                       std::to_string(stored_bytes) + " bytes, but no content");
  return CheckedUpdate{std::move(stored), !crdt::Doc({}).unmet(*update).empty()};
}

}  // namespace syncline::command
