// The public RelativePosition, which holds the JSON form of the engine's.
#include "content/cursor.hpp"

#include "crdt/doc.hpp"

namespace syncline {

RelativePosition RelativePosition::from_value(const Value& json) {
  return RelativePosition(
      content::cursor_json(crdt::RelativePosition::from_json(json).take_or_throw()));
}

RelativePosition RelativePosition::decode(std::span<const std::uint8_t> bytes) {
  return from_value(content::cursor_json(crdt::RelativePosition::decode(bytes).take_or_throw()));
}

std::vector<std::uint8_t> RelativePosition::encode() const {
  return crdt::RelativePosition::from_json(json_).take_or_throw().encode();
}

namespace content {

Value cursor_json(const crdt::RelativePosition& position) {
  Value json = position.to_json();
  if (position.root) json.set("tname", *position.root);
  return json;
}

syncline::RelativePosition make_cursor(SharedType& type, std::size_t index,
                                       syncline::RelativePosition::Side side) {
  const std::int64_t assoc = side == syncline::RelativePosition::Side::kNext ? 0 : -1;
  return syncline::RelativePosition::from_value(
      cursor_json(crdt::RelativePosition::at(type, index, assoc)));
}

std::optional<crdt::AbsolutePosition> resolve_cursor(const syncline::RelativePosition& cursor,
                                                     Doc& doc) {
  const crdt::RelativePosition position =
      crdt::RelativePosition::from_json(cursor.to_value()).take_or_throw();
  // Resolving would create the root, and cursors come from other clients.
  if (!position.item && position.root && doc.find_root(*position.root) == nullptr)
    return std::nullopt;
  const std::optional<crdt::AbsolutePosition> found = position.resolve(doc);
  return found && !found->type->deleted() ? found : std::nullopt;
}

}  // namespace content
}  // namespace syncline
