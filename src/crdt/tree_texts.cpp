// The edits of a tree's live texts, which never cut a character in two or lose what is embedded.
#include <algorithm>
#include <utility>

#include "crdt/tree.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {
namespace {

struct Run {
  std::size_t index = 0;
  std::size_t length = 0;
};

/// Where the characters [index, index + length) of a text's string stand in the text, where embeds
/// count, too: the runs between these. With no length, the place of the character at `index`.
std::vector<Run> runs_of(const Text& text, std::size_t index, std::size_t length) {
  std::vector<Run> runs;
  std::size_t at = 0;
  std::size_t characters = 0;
  for (const TextPart& part : text.delta()) {
    const auto* string = std::get_if<Value>(&part.content);
    if (string == nullptr || !string->is_string()) {
      ++at;
      continue;
    }
    const std::size_t units = encoding::utf16_length(string->string());
    const std::size_t from = std::max(index, characters);
    const std::size_t to = std::min(index + length, characters + units);
    if (length == 0 && index < characters + units) return {{at + index - characters, 0}};
    if (from < to) {
      const Run run{at + from - characters, to - from};
      const bool goes_on = !runs.empty() && runs.back().index + runs.back().length == run.index;
      goes_on ? void(runs.back().length += run.length) : runs.push_back(run);
    }
    at += units;
    characters += units;
  }
  return runs.empty() ? std::vector<Run>{{at, 0}} : runs;
}

/// Whether a place in a text lies between the halves of a surrogate pair.
bool cuts_pair(const Text& text, std::size_t index) {
  if (index == 0 || index >= text.size()) return false;
  const std::string around = text.slice(index - 1, 2);
  return encoding::decode_at(around, 0).value >= 0x10000;
}

}  // namespace

Result<void> Tree::insert_text(const Path& path, std::size_t index, std::string_view inserted) {
  SYNCLINE_TRY_ASSIGN(found, require_text(path));
  const Text text(*found.type(TypeKind::kText));
  index = std::min(index, text.size());
  if (cuts_pair(text, index)) --index;
  return splice(found.path, text, index, 0, encoding::to_wire_utf8(inserted));
}

Result<void> Tree::erase_text(const Path& path, std::size_t index, std::size_t length) {
  SYNCLINE_TRY_ASSIGN(found, require_text(path));
  const Text text(*found.type(TypeKind::kText));
  index = std::min(index, text.size());
  length = std::min(length, text.size() - index);
  if (length == 0) return {};
  std::size_t end = index + length;
  if (cuts_pair(text, index)) --index;
  if (cuts_pair(text, end)) ++end;
  return splice(found.path, text, index, end - index, {});
}

Result<void> Tree::assign_text(const Path& path, std::string_view to) {
  SYNCLINE_TRY_ASSIGN(found, require_text(path));
  return assign(found.path, Text(*found.type(TypeKind::kText)), encoding::to_wire_utf8(to));
}

/// No string shows what is embedded, a picture say: it stays, and so do the formats around it.
Result<void> Tree::assign(const Path& path, Text text, std::string_view to) {
  const std::string from = text.string();
  TextDifference change = difference(from, to);
  const std::size_t length = encoding::utf16_length(change.removed);
  if (text.size() == encoding::utf16_length(from))
    return splice(path, text, change.index, length, std::move(change.inserted));
  if (change.empty()) return {};
  const std::vector<Run> runs = runs_of(text, change.index, length);
  Result<void> done;
  root_->doc().transact([&](Transaction&) {
    for (std::size_t i = runs.size(); i-- > 0 && done.ok();)
      done = splice(path, text, runs[i].index, runs[i].length,
                    i == 0 ? std::move(change.inserted) : std::string());
  });
  return done;
}

Result<void> Tree::splice(const Path& path, Text text, std::size_t index, std::size_t length,
                          std::string inserted) {
  if (length == 0 && inserted.empty()) return {};
  SYNCLINE_TRY(ask({.kind = TreeTouch::Kind::kChange, .type = &text.type()}));
  std::string removed;
  if (records_ != nullptr) removed = text.slice(index, length);
  root_->doc().transact([&](Transaction&) {
    if (length > 0) text.remove(index, length);
    if (!inserted.empty()) text.insert(index, inserted);
  });
  if (Change* const made = record(Change::Type::kSplice)) {
    made->path = path;
    made->index = index;
    made->removed = std::move(removed);
    made->inserted = std::move(inserted);
  }
  return {};
}

}  // namespace syncline::crdt
