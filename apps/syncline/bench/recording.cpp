#include "bench/recording.hpp"

#include <zlib.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <string_view>

#include "base/check.hpp"
#include "encoding/text_input.hpp"
#include "encoding/utf16.hpp"
#include "syncline/error.hpp"
#include "syncline/value.hpp"

namespace syncline::bench {
namespace {

[[noreturn]] void fail(const std::string& path, const std::string& why) {
  throw Error(Code::kMalformed, path + ": " + why);
}

/// The bytes of a file, unzipped where it is gzipped.
std::string read_file(const std::string& path) {
  const std::unique_ptr<gzFile_s, int (*)(gzFile)> file(gzopen(path.c_str(), "rb"), gzclose);
  if (!file) fail(path, "cannot be read");
  std::string content;
  std::string block(1 << 20, '\0');
  for (;;) {
    const int count = gzread(file.get(), block.data(), static_cast<unsigned>(block.size()));
    if (count < 0) fail(path, "cannot be read, or is a corrupt gzip file");
    if (count == 0) return content;
    content.append(block, 0, static_cast<std::size_t>(count));
  }
}

const Value& member(const std::string& path, const Value& of, std::string_view name) {
  const Value* found = of.is_object() ? of.find(name) : nullptr;
  if (found == nullptr)
    fail(path, "is not an editing trace: \"" + std::string(name) + "\" is missing");
  return *found;
}

const Value::Array& list(const std::string& path, const Value& value, const char* what) {
  if (!value.is_array()) fail(path, std::string(what) + " must be an array");
  return value.items();
}

const std::string& text(const std::string& path, const Value& value, const char* what) {
  if (!value.is_string()) fail(path, std::string(what) + " must be a string");
  return value.string();
}

std::uint32_t count(const std::string& path, const Value& value, const char* what) {
  if (!value.is_number() || value.number() < 0 || value.number() > 0xffff'ffff)
    fail(path, std::string(what) + " must be a non-negative integer");
  return value.as<std::uint32_t>();
}

/// Adds the patches of a transaction.
void read_patches(const std::string& path, const Value& txn, Recording& recording) {
  std::vector<char>& inserted = recording.inserted;
  for (const Value& patch : list(path, member(path, txn, "patches"), "patches")) {
    const Value::Array& fields = list(path, patch, "a patch");
    if (fields.size() != 3) fail(path, "a patch must be [position, removed, inserted]");
    const std::string& added = text(path, fields[2], "a patch's inserted text");
    SYNCLINE_CHECK(added.size() <= inserted.capacity() - inserted.size(),
                   "what is inserted stays where it is, and is no longer than its file");
    const auto at = inserted.insert(inserted.end(), added.begin(), added.end());
    recording.patches.push_back({.position = count(path, fields[0], "a patch's position"),
                                 .removed = count(path, fields[1], "a patch's removed count"),
                                 .inserted = {at, inserted.end()}});
  }
}

bool beyond_bmp(std::string_view text) {
  // The first byte of a code point of four bytes.
  return std::any_of(text.begin(), text.end(),
                     [](char byte) { return static_cast<unsigned char>(byte) >= 0xf0; });
}

/// The code units of each code point of a text that is being edited.
class Widths {
 public:
  explicit Widths(std::string_view text) : widths_(of(text)) {}

  /// Makes a patch's positions count code units, and edits the text.
  void convert(Patch& patch) {
    const auto units = [&](std::size_t from, std::size_t to) {
      std::size_t sum = 0;
      for (std::size_t i = from; i < std::min(to, widths_.size()); ++i)
        sum += static_cast<std::size_t>(widths_[i]);
      return sum;
    };
    const std::size_t position = patch.position;
    const std::size_t removed = patch.removed;
    patch.position = static_cast<std::uint32_t>(units(0, position));
    patch.removed = static_cast<std::uint32_t>(units(position, position + removed));
    widths_.replace(std::min(position, widths_.size()), removed, of(patch.inserted));
  }

 private:
  static std::string of(std::string_view text) {
    std::string widths;
    for (std::size_t at = 0; at < text.size();) {
      const encoding::CodePoint point = encoding::decode_at(text, at);
      widths.push_back(point.value >= 0x10000 ? '\2' : '\1');
      at += point.bytes;
    }
    return widths;
  }
  std::string widths_;
};

void read_sequential(const std::string& path, const Value& parsed, Recording& recording) {
  recording.start = text(path, member(path, parsed, "startContent"), "startContent");
  for (const Value& txn : list(path, member(path, parsed, "txns"), "txns"))
    read_patches(path, txn, recording);
  for (std::uint32_t i = 0; i < recording.patches.size(); ++i)
    recording.edits.push_back({.first = i, .count = 1});
  if (!beyond_bmp(recording.start) &&
      !beyond_bmp({recording.inserted.begin(), recording.inserted.end()}))
    return;
  Widths widths(recording.start);
  for (Patch& patch : recording.patches) widths.convert(patch);
}

/// Finds out what each author had received before each of its edits.
class Deliveries {
 public:
  Deliveries(const std::string& path, std::size_t agents)
      : path_(path), known_(agents), last_of_(agents, kNoEdit) {}

  /// `parents`: the edits whose results the author saw, all earlier ones of theirs included.
  std::vector<std::size_t> add(std::size_t agent, std::vector<std::size_t> parents) {
    const std::size_t index = parents_.size();
    std::vector<std::size_t> received;
    auto& known = known_[agent];
    known.resize(index + 1, false);
    bool own_seen = last_of_[agent] == kNoEdit;
    for (std::vector<std::size_t> open = parents; !open.empty();) {
      const std::size_t seen = open.back();
      open.pop_back();
      own_seen = own_seen || seen == last_of_[agent];
      if (known[seen]) continue;
      known[seen] = true;
      received.push_back(seen);
      open.insert(open.end(), parents_[seen].begin(), parents_[seen].end());
    }
    if (!own_seen)
      fail(
          path_,
          "branching traces are not supported: an edit does not follow its author's previous edit");
    std::sort(received.begin(), received.end());
    known[index] = true;
    last_of_[agent] = index;
    parents_.push_back(std::move(parents));
    return received;
  }
  std::size_t count() const { return parents_.size(); }

 private:
  static constexpr std::size_t kNoEdit = ~std::size_t{0};
  const std::string& path_;
  std::vector<std::vector<std::size_t>> parents_;
  /// By author: which edits it has.
  std::vector<std::vector<bool>> known_;
  std::vector<std::size_t> last_of_;
};

void read_concurrent(const std::string& path, const Value& parsed, Recording& recording) {
  recording.concurrent = true;
  recording.agents = count(path, member(path, parsed, "numAgents"), "numAgents");
  Deliveries deliveries(path, recording.agents);
  for (const Value& txn : list(path, member(path, parsed, "txns"), "txns")) {
    Edit edit{.agent = count(path, member(path, txn, "agent"), "agent"),
              .first = static_cast<std::uint32_t>(recording.patches.size())};
    if (edit.agent >= recording.agents) fail(path, "an author's index is not below numAgents");
    read_patches(path, txn, recording);
    edit.count = static_cast<std::uint32_t>(recording.patches.size()) - edit.first;
    std::vector<std::size_t> parents;
    for (const Value& parent : list(path, member(path, txn, "parents"), "parents")) {
      parents.push_back(count(path, parent, "a parent"));
      if (parents.back() >= deliveries.count()) fail(path, "a parent must come before its child");
    }
    recording.received.push_back(deliveries.add(edit.agent, std::move(parents)));
    recording.edits.push_back(edit);
  }
  if (beyond_bmp({recording.inserted.begin(), recording.inserted.end()}))
    fail(path,
         "concurrent traces with text outside the Basic Multilingual Plane are not supported");
}

}  // namespace

Recording read_recording(const std::string& path) {
  const std::string file = read_file(path);
  auto parsed = encoding::parse_json_input(file);
  if (!parsed) fail(path, parsed.error().message());
  Recording recording;
  recording.inserted.reserve(file.size());
  std::string name = std::filesystem::path(path).filename().string();
  recording.name = name.substr(0, name.find('.'));
  recording.end = text(path, member(path, *parsed, "endContent"), "endContent");
  const Value* kind = parsed->find("kind");
  if (kind != nullptr && kind->is_string() && kind->string() == "concurrent") {
    read_concurrent(path, *parsed, recording);
  } else {
    read_sequential(path, *parsed, recording);
  }
  return recording;
}

}  // namespace syncline::bench
