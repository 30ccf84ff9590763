// The shared types of a syncline::doc::Doc: maps, arrays, texts and XML. Include syncline/doc.hpp.
#pragma once

#include <concepts>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "syncline/callback.hpp"
#include "syncline/handle.hpp"
#include "syncline/path.hpp"
#include "syncline/relative_position.hpp"
#include "syncline/text_delta.hpp"
#include "syncline/value.hpp"

namespace syncline::doc {

namespace internal {
struct Access;
struct State;
}  // namespace internal

using Bytes = std::vector<std::uint8_t>;
using ByteView = std::span<const std::uint8_t>;

/// One moment of a document, in the encoding of Yjs's encodeSnapshot. It holds no content.
struct Snapshot {
  Bytes bytes;
  friend bool operator==(const Snapshot&, const Snapshot&) = default;
};

/// kUnknown is an empty root that has not been opened here.
enum class Kind { kArray, kMap, kText, kXmlElement, kXmlFragment, kXmlHook, kXmlText, kUnknown };

struct Event;

/// A handle to a shared type. Copies refer to the same type, and do not keep the document alive.
///
/// A write outside Doc::transact is a transaction of its own. Every call but deleted() throws kGone
/// once the type is deleted or its document is destroyed. Thread: as its Doc.
class SharedType {
 public:
  SharedType(const SharedType&) = default;
  SharedType& operator=(const SharedType&) = default;

  Kind kind() const;
  bool deleted() const;
  /// Returns the keys and indexes that lead here from the root.
  Path path() const;
  /// Returns a copy as Yjs's toJSON() does. Texts and XML become strings.
  Value to_json() const;
  /// Returns this as a Map, Array, Text or Xml. Throws kSchema if it is another kind.
  template <std::derived_from<SharedType> T>
  T as() const {
    require(T::kKind);
    return T(*this);
  }

  /// Returns a position in an array, a text or XML children that follows all edits.
  RelativePosition position(std::size_t index,
                            RelativePosition::Side side = RelativePosition::Side::kNext) const;

  /// Calls `observer` after each transaction that changed this type. It may edit the document. Its
  /// exception reaches the caller that made the change, after all other callbacks have run.
  Handle observe(Callback<void(const Event&)> observer) const;
  /// The same for this type and all types in it, with parents first.
  Handle observe_deep(Callback<void(const std::vector<Event>&)> observer) const;

  friend bool operator==(const SharedType&, const SharedType&) = default;

 protected:
  SharedType create_member(std::string_view key, Kind kind) const;
  SharedType create_element(std::size_t index, Kind kind) const;

 private:
  friend struct internal::Access;
  SharedType() = default;
  void require(Kind wanted) const;

  std::shared_ptr<internal::State> state_;
  void* type_ = nullptr;
  // These identify a nested type, whose memory the document may reuse after its deletion.
  std::uint32_t slot_ = 0;
  std::uint64_t client_ = 0;
  std::uint64_t clock_ = 0;
};

/// A member, element or embed: a plain value or a shared type.
class Element {
 public:
  explicit Element(Value value) : value_(std::move(value)) {}
  explicit Element(const SharedType& type) : type_(type) {}

  bool is_type() const { return type_.has_value(); }
  /// Returns the plain value, or the type's to_json(). A subdocument reads as an empty object.
  Value to_json() const { return type_ ? type_->to_json() : value_; }
  /// Returns it as a Map, Array, Text, Xml or SharedType, or as any type that Value::as supports.
  /// Throws kSchema.
  template <typename T>
  T as() const {
    if constexpr (std::derived_from<T, SharedType>) {
      if (!type_) detail::throw_wrong_kind(value_, "a shared type");
      if constexpr (std::same_as<T, SharedType>) {
        return *type_;
      } else {
        return type_->as<T>();
      }
    } else {
      return to_json().as<T>();
    }
  }

 private:
  Value value_;
  std::optional<SharedType> type_;
};

/// Y.Map. Of concurrent writes to one key, one wins.
class Map : public SharedType {
 public:
  static constexpr Kind kKind = Kind::kMap;

  std::size_t size() const;
  /// Returns the keys, sorted.
  std::vector<std::string> keys() const;
  bool contains(std::string_view key) const;
  /// Throws kNotFound.
  Element at(std::string_view key) const;

  /// Stores a plain value. An object or array is stored as a whole, and its parts do not merge.
  /// Throws kTooLarge if it nests more than 1,000 levels deep.
  void set(std::string_view key, const Value& value) const;
  /// Stores a new, empty Map, Array, Text or Xml fragment, and returns it.
  template <std::derived_from<SharedType> T>
  T emplace(std::string_view key) const {
    return create_member(key, T::kKind).template as<T>();
  }
  void erase(std::string_view key) const;

 private:
  friend class SharedType;
  explicit Map(const SharedType& type) : SharedType(type) {}
};

/// Y.Array. Calls throw kNotFound for an index past the end, and change nothing then.
class Array : public SharedType {
 public:
  static constexpr Kind kKind = Kind::kArray;

  std::size_t size() const;
  Element at(std::size_t index) const;
  std::vector<Element> elements() const;

  /// Stores a plain value, as Map::set does. Throws kSchema for undefined and BigInt, as Yjs does.
  void insert(std::size_t index, const Value& value) const;
  void push_back(const Value& value) const;
  /// Inserts a new, empty Map, Array, Text or Xml fragment, and returns it.
  template <std::derived_from<SharedType> T>
  T emplace(std::size_t index) const {
    return create_element(index, T::kKind).template as<T>();
  }
  void erase(std::size_t index, std::size_t count = 1) const;

 private:
  friend class SharedType;
  explicit Array(const SharedType& type) : SharedType(type) {}
};

/// Y.Text or Y.XmlText. Strings are UTF-8. Positions count UTF-16 code units, and an embed counts
/// as one. A position past the end means the end. As in Yjs, an edit inside a surrogate pair
/// destroys that character. Invalid formats and deltas throw kSchema and change nothing.
class Text : public SharedType {
 public:
  static constexpr Kind kKind = Kind::kText;

  std::size_t size() const;
  /// Returns the text with U+FFFC for each embed, so that it has size() UTF-16 code units.
  std::string string() const;
  /// Returns the position of the first match at or after `from`. Unlike std::string::find, which
  /// counts bytes, this is valid for any text.
  std::optional<std::size_t> find(std::string_view needle, std::size_t from = 0) const;
  /// Returns the content with its formats and embeds.
  TextDelta delta() const;
  /// Returns the content at a snapshot. Throws as Doc::restore does.
  TextDelta delta(const Snapshot& at) const;
  /// The same, but text that was added or removed since `previous` has the attribute `ychange`.
  TextDelta delta(const Snapshot& at, const Snapshot& previous) const;
  /// Returns the character or embed at `index`. Throws kNotFound.
  Element at(std::size_t index) const;

  /// Inserts text, which takes on the formats of the character before it.
  void insert(std::size_t index, std::string_view text) const;
  /// Inserts text with exactly these formats.
  void insert(std::size_t index, std::string_view text, const Value& attributes) const;
  /// Inserts an object that counts as one character.
  void insert_embed(std::size_t index, const Value& embed, const Value& attributes = {}) const;
  /// Embeds a new, empty Map, Array, Text or Xml fragment, and returns it.
  template <std::derived_from<SharedType> T>
  T emplace(std::size_t index) const {
    return create_element(index, T::kKind).template as<T>();
  }
  void erase(std::size_t index, std::size_t length) const;
  /// Sets formats on a range. A null member removes that format.
  void format(std::size_t index, std::size_t length, const Value& attributes) const;
  void apply_delta(const TextDelta& delta) const;

 private:
  friend class SharedType;
  explicit Text(const SharedType& type) : SharedType(type) {}
};

/// Y.XmlFragment, Y.XmlElement or Y.XmlText. Use as<Text>() for the content of a text node. Calls
/// throw kNotFound for an index past the end.
class Xml : public SharedType {
 public:
  static constexpr Kind kKind = Kind::kXmlFragment;

  /// Returns an element's name. It is empty for other nodes.
  std::string name() const;
  /// Returns markup as Yjs's toString() does. Nothing is escaped.
  std::string string() const;

  /// Returns the number of children; 0 for a text node.
  std::size_t size() const;
  Xml at(std::size_t index) const;
  std::vector<Xml> children() const;
  /// These insert a child and return it. They throw kSchema on a text node.
  Xml insert_element(std::size_t index, std::string_view name) const;
  Text insert_text(std::size_t index, std::string_view text = {}) const;
  void erase(std::size_t index, std::size_t count = 1) const;

  /// Returns all attributes as an object.
  Value attributes() const;
  /// Throws kSchema on a fragment.
  void set_attribute(std::string_view name, const Value& value) const;
  void remove_attribute(std::string_view name) const;

 private:
  friend class SharedType;
  explicit Xml(const SharedType& type) : SharedType(type) {}
};

/// The change of one key of a map, or of one attribute.
struct KeyChange {
  enum class Action { kAdd, kUpdate, kDelete };

  std::string key;
  Action action = Action::kAdd;
  /// The previous value in JSON form; absent for kAdd.
  std::optional<Value> old_value;
};

/// What one transaction did to one type, as in Yjs's YEvent.
struct Event {
  SharedType target;
  /// The path from the observed type to `target`.
  Path path;
  /// Sorted by key.
  std::vector<KeyChange> keys;
  /// The change of a text. For an array or XML children, each insert is an array of JSON forms.
  TextDelta delta;
  /// The value that was passed to Doc::transact or Doc::apply_update, or null.
  Value origin;
  /// False if an applied update made the change.
  bool local = true;
};

}  // namespace syncline::doc
