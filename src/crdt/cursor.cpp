// The public RelativePosition, which holds the JSON form of the engine's.
#include "crdt/cursor.hpp"

#include "crdt/doc.hpp"

namespace syncline {

RelativePosition RelativePosition::from_value(const Value& json) {
  return RelativePosition(
      crdt::cursor_json(crdt::RelativePosition::from_json(json).take_or_throw()));
}

RelativePosition RelativePosition::decode(std::span<const std::uint8_t> bytes) {
  return from_value(crdt::cursor_json(crdt::RelativePosition::decode(bytes).take_or_throw()));
}

std::vector<std::uint8_t> RelativePosition::encode() const {
  return crdt::RelativePosition::from_json(json_).take_or_throw().encode();
}

namespace crdt {

Value cursor_json(const RelativePosition& position) {
  Value json = position.to_json();
  if (position.root) json.set("tname", *position.root);
  return json;
}

syncline::RelativePosition make_cursor(SharedType& type, std::size_t index,
                                       syncline::RelativePosition::Side side) {
  const std::int64_t assoc = side == syncline::RelativePosition::Side::kNext ? 0 : -1;
  return syncline::RelativePosition::from_value(
      cursor_json(RelativePosition::at(type, index, assoc)));
}

std::optional<AbsolutePosition> resolve_cursor(const syncline::RelativePosition& cursor, Doc& doc) {
  const RelativePosition position = RelativePosition::from_json(cursor.to_value()).take_or_throw();
  // Resolving would create the root, and cursors come from other clients.
  if (!position.item && position.root && doc.find_root(*position.root) == nullptr)
    return std::nullopt;
  const std::optional<AbsolutePosition> found = position.resolve(doc);
  return found && !found->type->deleted() ? found : std::nullopt;
}

}  // namespace crdt
}  // namespace syncline
