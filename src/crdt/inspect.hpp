// What is known of a unit and where it stands, for those who judge an update before it is applied
// (src/access): the struct that holds it, its parent, its key. Reads only, and hands out views.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "base/function_ref.hpp"
#include "crdt/doc.hpp"

namespace syncline::crdt {

/// A shared type of a document: a root by its name, a nested one by the item that holds it.
struct TypeView {
  std::string_view root;     ///< of roots only
  std::optional<ID> holder;  ///< of nested types only
  TypeKind kind = TypeKind::kUntyped;
};

/// The struct that holds a unit. Views last until the document changes.
struct UnitView {
  ID id;  ///< of its first unit
  std::uint64_t length = 0;
  StructKind kind = StructKind::kGC;
  bool deleted = false;
  /// Of a map entry (or an attribute); none in lists and texts, and for GC.
  std::optional<std::string_view> key;
  /// What it stands in. Not for GC.
  TypeView parent;
  /// What it holds. Only for StructKind::kType.
  TypeKind type = TypeKind::kUntyped;

  bool is_gc() const { return kind == StructKind::kGC; }
  Clock end() const { return id.clock + length; }
};

/// What the units of a struct were put between when they were made.
struct Origins {
  /// Of its units. Each of the others was put behind the one before it.
  ID first;
  std::optional<ID> origin;        ///< nullopt: the list's start
  std::optional<ID> right_origin;  ///< nullopt: the list's end
};

/// Whether a unit of a list is part of a text: a change of the text, and no element. Of a root that
/// nobody opened yet the content tells.
bool in_text(TypeKind type, StructKind content);
/// How many structs a document has.
std::size_t items_in(const Doc& doc);
/// How many of them were passed one by one, since it was loaded, to find places for others.
std::uint64_t searched(const Doc& doc);
/// The struct of a document that holds a unit; nullopt where it is not here.
std::optional<UnitView> unit_at(const Doc& doc, ID id);
/// The type that the item `id` holds; nullptr unless the document has it and it is not deleted.
SharedType* live_type_at(const Doc& doc, ID id);
/// A slot for what access checks compute from the live map or list that `holder` holds. It is null
/// again once that type has other keys or elements, or earlier. REQUIRES: no open transaction.
std::shared_ptr<const void>& memo_of(const Doc& doc, ID holder);
/// The element or member's value `id`; nullopt if it is missing, deleted, or a part of a text.
std::optional<Element> live_element_at(const Doc& doc, ID id);
/// Whether `holds` is true of all of a range: asked of each part that one struct has, in order, and
/// last of what the document lacks (nullptr), until it says no.
bool all_parts(const Doc& doc, const IdRange& range,
               FunctionRef<bool(const UnitView* unit, const IdRange& part)> holds);
bool all_parts(const Doc& doc, const IdSet& set,
               FunctionRef<bool(const UnitView* unit, const IdRange& part)> holds);
/// The origins of the struct that holds a unit. REQUIRES: the document has the unit.
Origins origins_at(const Doc& doc, ID id);
/// Whether a unit was put behind another. REQUIRES: the document has the unit.
bool has_origin(const Doc& doc, ID id);
/// Whether one unit follows another in a list; false where the document lacks one of them.
bool is_next(const Doc& doc, ID left, ID right);
/// The last value of a key, deleted or not; nullopt where there never was one, or no such type.
std::optional<UnitView> value_at(const Doc& doc, const TypeView& type, std::string_view key);
/// Visits what stands in a type and is not deleted: the value of each key, each struct of a list.
/// A type that is not here has nothing in it.
void each_value(const Doc& doc, const TypeView& type, FunctionRef<void(const UnitView&)> visit);
/// Visits each struct of a type, deleted or not: those of its list, and all values of its keys.
void each_struct_in(const Doc& doc, const TypeView& type, FunctionRef<void(const UnitView&)> visit);
/// The same for the values of one key.
void each_struct_at(const Doc& doc, const TypeView& type, std::string_view key,
                    FunctionRef<void(const UnitView&)> visit);
/// The neighbour of `unit` in `list`, deleted or not. Without a `unit`, the first or the last one.
std::optional<ID> unit_after(const Doc& doc, const TypeView& list, std::optional<ID> unit);
std::optional<ID> unit_before(const Doc& doc, const TypeView& list, std::optional<ID> unit);
/// A root that somebody named; untyped for one that nobody did.
TypeView root_at(const Doc& doc, std::string_view name);
/// What a root is: as somebody opened it, else what its content shows. Untyped where nothing is.
TypeKind kind_of_root(const Doc& doc, std::string_view name);
/// What a root's content shows, regardless of how this document opened the root.
struct RootContent {
  /// kUntyped if it has no live content.
  TypeKind kind = TypeKind::kUntyped;
  bool has_keys = false;
  // These two count deleted content too.
  bool had_keys = false;
  bool had_sequence = false;
};
RootContent content_of_root(const Doc& doc, std::string_view name);
/// "map", "array", "text", "xml" or "unknown".
std::string_view root_kind_name(TypeKind kind);
/// Fails with kSchema if the root's content shows that it is not of `kind`.
Result<void> check_root_kind(const Doc& doc, std::string_view name, TypeKind kind);
/// The same for each root that `update` (v1) has content for. Also kMalformed.
Result<void> check_root_kinds(const Doc& doc, ByteView update);
/// A client's structs from a unit on, as an update has them, up to `end`. REQUIRES: the document
/// has them, and `from` is before `end`.
std::vector<Struct> structs_of(const Doc& doc, ID from, Clock end);
/// Of the characters in the struct that holds a unit, those that take two units: their second ones.
/// What is put before one of them breaks the character.
std::vector<Clock> second_halves(const Doc& doc, ID id);
/// Whether the open transaction has written `unit` under the ID of a hot key.
bool is_new_hot_write(const Doc& doc, ID unit);
/// The next clock of a client.
Clock clock_of(const Doc& doc, ClientId client);
/// The same of all clients that wrote something in an update.
StateVector clocks_of(const Doc& doc, const Update& update);
/// Drops the structs of an update that the document has: applied again they change nothing, but a
/// root that one of them names would be made.
void drop_known(Update& update, const Doc& doc);

}  // namespace syncline::crdt
