#include "unused_files.hpp"

#include <chrono>
#include <optional>
#include <utility>

#include "room/tuning.hpp"
#include "stored/files/file_search.hpp"

namespace syncline::command {
namespace {

using FileIds = stored::FileSearch::Ids;

FileIds in_no_root(Client& hub, const std::string& url, const std::vector<Value>& files) {
  std::vector<std::string> ids;
  ids.reserve(files.size());
  for (const Value& file : files) ids.push_back(file["file"].string());
  stored::FileSearch search(ids);
  crdt::Doc doc(crdt::DocOptions{.cleanup = false});
  if (const auto applied = doc.apply_update_v1(hub.fetch(url)); !applied.ok())
    throw applied.error();
  search.search(doc).or_throw();
  return search.missing();
}

/// Returns nullopt if the object's history is off.
std::optional<FileIds> in_no_version(Client& hub, const std::string& url,
                                     const FileIds& files) try {
  FileIds unused;
  for (auto next = files.begin(); next != files.end();) {
    Value::Array batch;
    while (next != files.end() && batch.size() < room::kFilesSearched) batch.emplace_back(*next++);
    const Value reply = hub.history(url, "files", Value::object({{"files", std::move(batch)}}));
    for (const Value& file : reply["unused"].items()) unused.insert(file.string());
  }
  return unused;
} catch (const Error& error) {
  if (error.reason() == "no_history") return std::nullopt;
  if (error.code() != Code::kMalformed) throw;
  throw Error(Code::kUnavailable, "the hub cannot search the versions of " + url +
                                      ": upgrade it (" + error.message() + ")");
}

}  // namespace

std::vector<std::string> keep_unused(Client& hub, const std::string& url, std::int64_t age_seconds,
                                     std::vector<Value>& files) {
  std::vector<std::string> notes;
  const auto newest =
      std::chrono::system_clock::now().time_since_epoch() - std::chrono::seconds(age_seconds);
  const std::size_t young = std::erase_if(files, [&](const Value& file) {
    return age_seconds > 0 &&
           std::chrono::milliseconds(file["created_ms"].as<std::int64_t>()) > newest;
  });
  if (young > 0)
    notes.push_back("skipped " + std::to_string(young) +
                    (young == 1 ? " recent file" : " recent files") +
                    "; --older-than sets the age");
  if (!files.empty()) {
    FileIds unused = in_no_root(hub, url, files);
    if (std::optional<FileIds> in_none = in_no_version(hub, url, unused))
      unused = *std::move(in_none);
    else
      notes.emplace_back("history is off for this object, so no versions were searched");
    std::erase_if(files,
                  [&](const Value& file) { return !unused.contains(file["file"].string()); });
  }
  notes.emplace_back(
      "nothing was deleted. The search cannot see other objects or subdocuments, offline edits, "
      "undo stacks, links kept elsewhere, or encoded IDs");
  return notes;
}

}  // namespace syncline::command
