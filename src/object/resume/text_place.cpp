#include "object/resume/text_place.hpp"

#include <algorithm>
#include <vector>

#include "content/writer.hpp"
#include "crdt/doc.hpp"
#include "crdt/relative_position.hpp"
#include "encoding/utf16.hpp"
#include "object/resume/record_marks.hpp"

namespace syncline::object {
namespace {

/// Resolves a relative position. One behind no character is the start of any text.
std::optional<std::size_t> index_in_text(const std::optional<crdt::RelativePosition>& position,
                                         crdt::SharedType& text) {
  if (!position) return std::nullopt;
  if (!position->item) return position->assoc < 0 ? std::optional<std::size_t>(0) : std::nullopt;
  const std::optional<crdt::AbsolutePosition> found = position->resolve(text.doc());
  return found && found->type == &text ? std::optional(found->index) : std::nullopt;
}

/// Whether `change` inserts at the end of its text, and does not replace the last characters.
bool appends(const Write& change, const Writes& edit) {
  const std::optional<crdt::RelativePosition>& right = change.notes.text.right;
  return right && !right->item && std::ranges::none_of(edit, [&](const Write& other) {
           return other.notes.text.takes_end && is_same_target(other, change);
         });
}

/// Whether remake() may search for the characters that `change` removes. It must not have to
/// choose, and no insertion may depend on their index.
bool may_search_for(const Write& change, const Writes& edit, crdt::Text text) {
  const std::string now = text.slice(0, text.size());
  const auto inserts_there = [&](const Write& other) {
    return other.notes.text.right && is_same_target(other, change) && !appends(other, edit);
  };
  return now.find(change.removed.string()) == now.rfind(change.removed.string()) &&
         std::ranges::none_of(edit, inserts_there);
}

}  // namespace

std::size_t behind_own_run(const Write& change, crdt::SharedType& sequence, std::size_t index) {
  if (!change.notes.text.bound) return index;
  crdt::RelativePosition bound;
  bound.item = change.notes.text.bound->unit;
  const std::vector<crdt::ID> ids = content::element_ids(sequence);
  const std::size_t end = bound.item ? index_in_text(bound, sequence).value_or(0) : ids.size();
  while (index < end && ids[index].client == sequence.doc().client()) ++index;
  return index;
}

Result<TextPlace> place_in_text(const Write& change, const Writes& edit, crdt::SharedType& text) {
  const TextNotes& notes = change.notes.text;
  const auto& anchor = notes.plain_anchor ? notes.plain_anchor : notes.anchor;
  if (const auto index = index_in_text(anchor, text))
    return TextPlace{.index = behind_own_run(change, text, *index), .is_exact = true};
  if (const auto index = index_in_text(notes.right, text))
    return TextPlace{.index = *index, .is_exact = true};
  if (appends(change, edit)) return TextPlace{.index = crdt::Text(text).size(), .is_exact = true};

  const TextPlace recorded{.index = change.index};
  const Value old = notes.formatted ? Value(*notes.formatted) : change.removed;
  if (!anchor || !old.is_string()) return recorded;
  const crdt::Text now(text);
  if (now.slice(change.index, encoding::utf16_length(old.string())) == old.string())
    return recorded;
  // In a rich text there is no search, but a removal whose characters are gone is skipped.
  const bool is_gone = !notes.formatted && change.inserted.string().empty() &&
                       now.slice(0, now.size()).find(old.string()) == std::string::npos;
  if ((notes.plain_anchor || is_gone) && may_search_for(change, edit, now))
    return TextPlace{.index = std::min(change.index, now.size())};
  return text_changed(text.path());
}

Error text_changed(const Path& text) {
  return {Code::kConflict, "text_changed",
          "the edit cannot be reapplied: the text at " + to_pointer(text) + " has changed"};
}

}  // namespace syncline::object
