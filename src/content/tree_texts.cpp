// The edits of a tree's live texts, which never cut a character in two or lose what is embedded.
#include <algorithm>
#include <utility>

#include "content/rich_values.hpp"
#include "content/tree.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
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

/// Shortens the retains and erasures of `delta` to the text, and moves their ends out of surrogate
/// pairs.
void fit(TextDelta& delta, const Text& text) {
  std::size_t asked = 0;
  std::size_t reached = 0;
  for (TextOperation& operation : delta) {
    const bool erases = operation.erase > 0;
    std::size_t& length = erases ? operation.erase : operation.retain;
    if (length == 0) continue;
    asked += std::min(length, text.size() - asked);
    std::size_t end = asked;
    if (cuts_pair(text, end)) end = erases || !operation.attributes.is_null() ? end + 1 : end - 1;
    length = std::max(end, reached) - reached;
    reached += length;
  }
  std::erase_if(delta, [](const TextOperation& operation) {
    return operation.insert.is_null() && operation.retain + operation.erase == 0;
  });
}

/// Returns the records of applying `delta` to `text`, which is still unchanged.
Changes records_of(const TextDelta& delta, const Text& text, const Path& path) {
  Changes records;
  std::size_t before = 0;
  std::size_t after = 0;
  for (const TextOperation& operation : delta) {
    Change change{.type = Change::Type::kSplice, .path = path, .index = after};
    change.rich = text.type().kind() == TypeKind::kXmlText;
    if (operation.retain > 0) {
      change.type = Change::Type::kFormat;
      change.rich = true;
    } else {
      change.removed = text.slice(before, operation.erase);
      change.inserted = inserted_string({operation});
    }
    if (is_rich({operation})) change.delta = {operation};
    before += operation.retain + operation.erase;
    after += operation.retain + inserted_length(operation);
    if (operation.retain == 0 || !change.delta.empty()) records.push_back(std::move(change));
  }
  return records;
}

}  // namespace

/// Runs `edit` on the text at `path`. A string there becomes one first, in the same transaction.
Result<void> Tree::edit_text(const Path& path, FunctionRef<Result<void>(const Path&, Text)> edit) {
  Result<Found> found = require_node(path);
  if (!found.ok()) return found.error();
  if (found->type() != nullptr && is_text(found->type()->kind()))
    return edit(found->path, Text(*found->type()));
  if (found->string() == nullptr) return wrong_kind(found->path, found->element, "a live text");
  Result<void> done;
  root_->doc().transact([&](Transaction&) {
    done = make_text(path);
    if (done.ok()) done = edit_text(path, edit);
  });
  return done;
}

Result<void> Tree::insert_text(const Path& path, std::size_t index, std::string_view inserted) {
  return edit_text(path, [&](const Path& at, Text text) {
    index = std::min(index, text.size());
    if (cuts_pair(text, index)) --index;
    return splice(at, text, index, 0, encoding::to_wire_utf8(inserted));
  });
}

Result<void> Tree::erase_text(const Path& path, std::size_t index, std::size_t length) {
  return edit_text(path, [&](const Path& at, Text text) -> Result<void> {
    index = std::min(index, text.size());
    length = std::min(length, text.size() - index);
    if (length == 0) return {};
    std::size_t end = index + length;
    if (cuts_pair(text, index)) --index;
    if (cuts_pair(text, end)) ++end;
    return splice(at, text, index, end - index, {});
  });
}

Result<void> Tree::assign_text(const Path& path, std::string_view to) {
  return edit_text(path, [&](const Path& at, Text text) {
    return assign(at, text, encoding::to_wire_utf8(to));
  });
}

Result<void> Tree::apply_delta(const Path& path, const TextDelta& delta) {
  SYNCLINE_TRY_ASSIGN(checked, checked_delta(delta));
  return edit_text(path, [&](const Path& at, Text text) -> Result<void> {
    fit(checked, text);
    while (!checked.empty() && checked.back().retain > 0 && checked.back().attributes.is_null())
      checked.pop_back();
    if (checked.empty()) return {};
    SYNCLINE_TRY_ASSIGN(operations, to_engine_delta(checked));
    SYNCLINE_TRY(ask({.kind = TreeTouch::Kind::kChange, .type = &text.type()}));
    if (records_ != nullptr)
      std::ranges::move(records_of(checked, text, at), std::back_inserter(*records_));
    checked.clear();
    return text.apply_delta(std::move(operations));
  });
}

/// Texts are compared word by word, so that the formats and concurrent edits between two changes
/// stay. Embeds stay too, unless `to` shows them as kEmbedCharacter: then it says which ones
/// remain.
Result<void> Tree::assign(const Path& path, Text text, std::string_view to) {
  const std::string from = text.string();
  const bool has_embeds = text.size() != encoding::utf16_length(from);
  if (records_ != nullptr && !has_embeds && !has_formats(text.type())) {
    // Observers of a plain text receive one splice.
    SYNCLINE_TRY(Tree(*root_, nullptr, gate_).assign(path, text, to));
    TextDifference whole = difference(from, to);
    if (whole.empty()) return {};
    records_->push_back({.type = Change::Type::kSplice,
                         .path = path,
                         .index = whole.index,
                         .removed = std::move(whole.removed),
                         .inserted = std::move(whole.inserted),
                         .rich = text.type().kind() == TypeKind::kXmlText});
    return {};
  }
  const bool hides_embeds = has_embeds && to.find(kEmbedCharacter) == std::string_view::npos;
  std::vector<TextDifference> changes =
      word_differences(hides_embeds ? from : text.slice(0, text.size()), to);
  Result<void> done;
  root_->doc().transact([&](Transaction&) {
    for (auto change = changes.rbegin(); change != changes.rend(); ++change) {
      const std::size_t length = encoding::utf16_length(change->removed);
      const std::vector<Run> runs = hides_embeds ? runs_of(text, change->index, length)
                                                 : std::vector<Run>{{change->index, length}};
      for (std::size_t i = runs.size(); i-- > 0 && done.ok();)
        done = splice(path, text, runs[i].index, runs[i].length,
                      i == 0 ? std::move(change->inserted) : std::string());
    }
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
    // Inserted behind the units that it replaces, a text takes on their formats.
    const bool inherits = length > 0 && has_formats(text.type());
    if (inherits) text.insert(index + length, inserted);
    if (length > 0) text.remove(index, length);
    if (!inherits && !inserted.empty()) text.insert(index, inserted);
  });
  if (Change* const made = record(Change::Type::kSplice)) {
    made->path = path;
    made->index = index;
    made->rich = text.type().kind() == TypeKind::kXmlText;
    if (!inserted.empty() && has_formats(text.type())) {
      made->delta = to_text_delta({{Value(inserted), text.attributes_at(index)}});
      if (!is_rich(made->delta)) made->delta.clear();
    }
    made->removed = std::move(removed);
    made->inserted = std::move(inserted);
  }
  return {};
}

}  // namespace syncline::content
