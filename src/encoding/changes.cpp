// Change records as a delta and as a line of text.
#include "syncline/changes.hpp"

#include <ostream>

#include "encoding/utf16.hpp"

namespace syncline {

std::string_view name(Change::Type type) {
  switch (type) {
    case Change::Type::kAdd:
      return "add";
    case Change::Type::kUpdate:
      return "update";
    case Change::Type::kDelete:
      return "delete";
    case Change::Type::kSplice:
      return "splice";
    case Change::Type::kFormat:
      return "format";
  }
  return "update";
}

TextDelta to_delta(const Change& change) {
  const bool splice = change.type == Change::Type::kSplice && change.inserted.is_string();
  if (!splice && change.type != Change::Type::kFormat)
    throw Error(Code::kSchema, "the " + std::string(name(change.type)) + " of \"" +
                                   to_pointer(change.path) +
                                   "\" does not edit a text: read the text again");
  TextDelta delta;
  if (change.index > 0) delta.emplace_back().retain = change.index;
  delta.insert(delta.end(), change.delta.begin(), change.delta.end());
  if (!splice) return delta;
  if (change.delta.empty() && !change.inserted.string().empty())
    delta.emplace_back().insert = change.inserted;
  if (const std::size_t removed = encoding::utf16_length(change.removed.string()); removed > 0)
    delta.emplace_back().erase = removed;
  return delta;
}

std::ostream& operator<<(std::ostream& out, const Change& change) {
  out << name(change.type) << ' ';
  if (change.root != "data") out << change.root << ':';
  out << to_pointer(change.path);
  switch (change.type) {
    case Change::Type::kAdd:
      if (change.new_value) out << ' ' << *change.new_value;
      break;
    case Change::Type::kUpdate:
      if (change.old_value) out << ' ' << *change.old_value;
      if (change.new_value) out << " -> " << *change.new_value;
      break;
    case Change::Type::kDelete:
      if (change.old_value) out << " (was " << *change.old_value << ')';
      break;
    case Change::Type::kSplice:
      out << " at " << change.index << ": " << change.removed << " -> " << change.inserted;
      break;
    case Change::Type::kFormat:
      out << " at " << change.index << ": " << delta_to_value(change.delta);
      break;
  }
  if (change.by) out << " by " << *change.by;
  if (!change.cause.empty()) out << " (" << change.cause << ')';
  return out;
}

}  // namespace syncline
