// SharedType with its events, and Map.
#include <algorithm>

#include "content/cursor.hpp"
#include "content/rich_values.hpp"
#include "content/stored_kind.hpp"
#include "content/typed_form.hpp"
#include "crdt/inspect.hpp"
#include "doc/access.hpp"
#include "encoding/tuning.hpp"
#include "encoding/utf16.hpp"

namespace syncline::doc {

using internal::Access;

namespace {

static_assert(static_cast<int>(Kind::kXmlText) == static_cast<int>(crdt::TypeKind::kXmlText),
              "both enums have the order of Yjs's type references");

bool nests_within(const Value& value, int levels) {
  if (!value.is_array() && !value.is_object()) return true;
  const auto fits = [&](const Value& part) { return nests_within(part, levels - 1); };
  return levels > 0 &&
         (value.is_array() ? std::ranges::all_of(value.items(), fits)
                           : std::ranges::all_of(value.members(), fits, &Value::Member::second));
}

TextOperation public_operation(const crdt::DeltaOp& op, bool in_text) {
  if (const auto* retain = std::get_if<crdt::Retain>(&op))
    return {.retain = retain->length, .attributes = retain->attributes};
  if (const auto* removal = std::get_if<crdt::Delete>(&op)) return {.erase = removal->length};
  const auto& insert = std::get<crdt::Insert>(op);
  if (in_text)
    return {.insert = insert.elements.empty() ? insert.text : content::to_typed(insert.elements[0]),
            .attributes = insert.attributes};
  Value::Array values;
  for (const crdt::Element& element : insert.elements) values.push_back(to_json(element));
  return {.insert = std::move(values)};
}

Event public_event(internal::State& state, const crdt::Event& from,
                   const crdt::Transaction& transaction) {
  Event event{.target = Access::wrap(state, *from.target),
              .path = from.path,
              .origin = transaction.origin(),
              .local = transaction.local()};
  for (const auto& [key, change] : from.keys) {
    std::optional<Value> old = change.old_content;
    if (!old && change.old_value) old = to_json(*change.old_value);
    event.keys.push_back({key, static_cast<KeyChange::Action>(change.action), std::move(old)});
  }
  for (const crdt::DeltaOp& op : from.delta)
    event.delta.push_back(public_operation(op, content::is_text(from.target->kind())));
  return event;
}

}  // namespace

void internal::check_depth(const Value& value) {
  if (!nests_within(value, encoding::kMaxDepth))
    throw Error(Code::kTooLarge,
                "the value nests deeper than " + std::to_string(encoding::kMaxDepth) + " levels");
}

Kind internal::public_kind(crdt::TypeKind kind) {
  return kind == crdt::TypeKind::kUntyped ? Kind::kUnknown : static_cast<Kind>(kind);
}

crdt::NewType internal::new_type(Kind kind) {
  crdt::NewType type;
  type.kind = static_cast<crdt::TypeKind>(kind);
  return type;
}

Kind SharedType::kind() const { return internal::public_kind(Access::get(*this).kind()); }
bool SharedType::deleted() const { return Access::find(*this) == nullptr; }
Path SharedType::path() const { return Access::get(*this).path(); }
Value SharedType::to_json() const { return Access::get(*this).to_json(); }

void SharedType::require(Kind wanted) const {
  crdt::SharedType& type = Access::get(*this);
  const crdt::TypeKind asked = internal::new_type(wanted).kind;
  // Doc::resolve may return a root that has not been opened.
  if (type.kind() == crdt::TypeKind::kUntyped)
    type.doc().root(type.root_name(), asked).take_or_throw();
  const Kind actual = kind();
  const bool fits =
      actual == wanted || (wanted == Kind::kMap && actual == Kind::kXmlHook) ||
      (wanted == Kind::kText && actual == Kind::kXmlText) ||
      (wanted == Kind::kXmlFragment && (actual == Kind::kXmlElement || actual == Kind::kXmlText));
  if (!fits)
    throw Error(Code::kSchema, "the shared type at \"" + to_pointer(type.path()) +
                                   "\" is of kind " +
                                   std::string(crdt::root_kind_name(type.kind())) + ", not " +
                                   std::string(crdt::root_kind_name(asked)));
}

RelativePosition SharedType::position(std::size_t index, RelativePosition::Side side) const {
  return content::make_cursor(Access::get(*this), index, side);
}

Handle SharedType::observe(Callback<void(const Event&)> observer) const {
  return Access::get(*this).observe([state = state_.get(), observer = std::move(observer)](
                                        const crdt::Event& event, crdt::Transaction& transaction) {
    observer(public_event(*state, event, transaction));
  });
}

Handle SharedType::observe_deep(Callback<void(const std::vector<Event>&)> observer) const {
  return Access::get(*this).observe_deep(
      [state = state_.get(), observer = std::move(observer)](std::span<const crdt::Event> events,
                                                             crdt::Transaction& transaction) {
        std::vector<Event> converted;
        for (const crdt::Event& event : events)
          converted.push_back(public_event(*state, event, transaction));
        observer(converted);
      });
}

SharedType SharedType::create_member(std::string_view key, Kind kind) const {
  crdt::Map map(Access::get(*this));
  // Wrapped inside the transaction, because an observer may delete the new type.
  SharedType made;
  state_->doc->transact([&](crdt::Transaction&) {
    made = Access::wrap(*state_, *map.set(encoding::to_wire_utf8(key), internal::new_type(kind)));
  });
  return made;
}

std::size_t Map::size() const { return crdt::Map(Access::get(*this)).size(); }

std::vector<std::string> Map::keys() const {
  std::vector<std::string> sorted = crdt::Map(Access::get(*this)).keys();
  std::ranges::sort(sorted);
  return sorted;
}

bool Map::contains(std::string_view key) const {
  return crdt::Map(Access::get(*this)).has(encoding::to_wire_utf8(key));
}

Element Map::at(std::string_view key) const {
  const std::optional<crdt::Element> member =
      crdt::Map(Access::get(*this)).get(encoding::to_wire_utf8(key));
  if (!member) throw Error(Code::kNotFound, "the map has no key " + Value(key).to_json());
  return Access::wrap(Access::state(*this), *member);
}

void Map::set(std::string_view key, const Value& value) const {
  internal::check_depth(value);
  crdt::Map(Access::get(*this)).set(encoding::to_wire_utf8(key), content::wire_value(value));
}

void Map::erase(std::string_view key) const {
  crdt::Map(Access::get(*this)).remove(encoding::to_wire_utf8(key));
}

}  // namespace syncline::doc
