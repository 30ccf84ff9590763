// DataObject: a live JSON tree with maps, lists and texts that merge, shared by everyone who holds
// a copy.
//
// Write it as a local object; the change is checked against the access rules where it is made,
// sent, stored and appears in every other copy. What goes wrong throws syncline::Error.
#pragma once

#include <concepts>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "syncline/changes.hpp"
#include "syncline/handle.hpp"
#include "syncline/path.hpp"
#include "syncline/value.hpp"

namespace syncline {

namespace object {
class LiveObject;
}

class Counter;
class DataObject;
class Node;
class Set;

/// How an object holds a type that is none of Value's: described.hpp has it for structs.
template <typename T>
struct Mapping;

/// A live text at a place of a data object. Positions and lengths count UTF-16 code units, as every
/// Yjs client does; one inside a surrogate pair means its start, and a pair that is erased in part
/// goes as a whole. A handle is a path: it follows what is there now, and throws kNotFound where
/// nothing is, kSchema where something else is.
class LiveText {
 public:
  /// Past the end appends.
  void insert(std::size_t index, std::string_view text);
  /// Past the end clips.
  void erase(std::size_t index, std::size_t length);
  /// Edits to become `text`, keeping the common prefix and suffix (and everyone's cursors in them).
  void assign(std::string_view text);
  std::size_t size() const;
  std::string string() const;

 private:
  friend class Node;
  LiveText(std::shared_ptr<object::LiveObject> object, Path path)
      : object_(std::move(object)), path_(std::move(path)) {}
  std::shared_ptr<object::LiveObject> object_;
  Path path_;
};

/// A place in a data object: `board["steps"][0]["title"]`. Reading looks at what is there now,
/// assigning puts a value there. Cheap to copy; stays valid while the object lives, whatever
/// happens at the place.
class Node {
 public:
  /// The member of a map. The place need not exist.
  Node operator[](std::string_view key) const;
  Node operator[](const char* key) const { return (*this)[std::string_view(key)]; }
  /// The element of a list; throws kNotFound for a negative index.
  Node operator[](std::integral auto index) const {
    if constexpr (std::signed_integral<decltype(index)>)
      if (index < 0) throw Error(Code::kNotFound, "a list has no negative indexes");
    return at(static_cast<std::size_t>(index));
  }

  /// Puts a value here: objects become live maps, arrays live lists, at every depth; a string onto
  /// a live text edits the text; a value that is here already changes nothing. Throws kDenied where
  /// the rules forbid it, kNotFound where the parent is missing or an index is past the end,
  /// kSchema where the parent is of another kind, Yjs cannot store the value there (undefined and
  /// BigInt in lists), or, outside transact(), the object would not keep to its schema; kTooLarge
  /// for a string or bytes of 16 MiB; without a data file kUnavailable, just after a refused write.
  const Node& operator=(const Value& value) const;
  /// `board["a"] = board["b"]` puts there what is here. A named place does neither that nor become
  /// another place, since one would be taken for the other; say `place = other.get()`.
  const Node& operator=(const Node& other) const&&;
  Node& operator=(const Node& other) & = delete;
  /// A struct of your own, of which what differs is written (described.hpp).
  template <typename T>
    requires requires { &Mapping<T>::write; }
  const Node& operator=(const T& value) const {
    Mapping<T>::write(*this, value);
    return *this;
  }
  Node(const Node&) = default;
  /// Throws what assigning `value` would, whatever rules and schema say, and changes nothing.
  void check(const Value& value) const;

  bool exists() const;
  /// A copy of what is here. Throws kNotFound.
  Value get() const;
  /// What is here as a C++ type (Value::as, described.hpp). Throws kNotFound (nothing is an empty
  /// std::optional), kSchema.
  template <typename T>
  T as() const {
    if constexpr (requires { requires std::same_as<T, std::optional<typename T::value_type>>; }) {
      return value_or(T());
    } else {
      return convert<T>(get());
    }
  }
  /// What is here, or `fallback` where nothing is.
  template <typename T>
  T value_or(T fallback) const {
    const std::optional<Value> here = peek();
    return here ? convert<T>(*here) : std::move(fallback);
  }
  std::string value_or(const char* fallback) const { return value_or(std::string(fallback)); }

  /// Members of a map, elements of a list, code units of a text.
  std::size_t size() const;
  /// The keys of a map, sorted.
  std::vector<std::string> keys() const;

  /// Appends to a list; makes the list where nothing is.
  void push_back(const Value& value) const;
  /// Inserts into a list before `index`. Throws kNotFound past the end.
  void insert(std::size_t index, const Value& value) const;
  /// Removes `count` elements of a list from `index` on. Throws kNotFound past the end.
  void erase(std::size_t index, std::size_t count = 1) const;
  /// Removes this member or element. Nothing happens where nothing is.
  void remove() const;

  /// The live text here: made where nothing is, converted from a plain string (which changes no
  /// value, so observers hear nothing). Throws as assigning does, unless there is one already.
  LiveText text() const;
  bool is_text() const;

  /// Calls `observer` as DataObject::observe does, with the changes that concern this place: at it,
  /// below it, and above it where they put something else here. Of a list that changed above it,
  /// its elements from there on count as changed. The place need not exist; it is a path, and does
  /// not follow an element that moves.
  Handle observe(std::function<void(const Changes&)> observer,
                 std::vector<Change::Type> types = {}) const;

  const Path& path() const { return path_; }
  /// The object this is a place of.
  DataObject object() const;

 private:
  friend class Counter;
  friend class DataObject;
  friend class Set;
  Node(std::shared_ptr<object::LiveObject> object, Path path)
      : object_(std::move(object)), path_(std::move(path)) {}
  Node at(std::size_t index) const;
  std::optional<Value> peek() const;
  /// For views that may look at another place.
  void move_to(const Node& other) {
    object_ = other.object_;
    path_ = other.path_;
  }
  template <typename T>
  T convert(const Value& here) const {
    if constexpr (requires { &Mapping<T>::read; }) {
      return Mapping<T>::read(here, path_);
    } else {
      return here.as<T>();
    }
  }
  std::shared_ptr<object::LiveObject> object_;
  Path path_;
};

/// A handle to one data object: copies name the same object. Thread: any, for objects of a threaded
/// Syncer; a body given to transact or read, and observers, have the object to themselves.
class DataObject {
 public:
  /// An object of this process alone, shared with nobody: for tests and tools. Null begins empty.
  static DataObject local(const Value& initial = Value::object());

  explicit DataObject(std::shared_ptr<object::LiveObject> object) : object_(std::move(object)) {}

  /// `comm://example.org/board`; empty for a local object.
  const std::string& url() const;
  std::string owner() const;
  /// Whether the rules in force let this syncer write anything.
  bool may_write() const;
  /// The JSON Schema it has to keep to (docs/guides/schemas.md); null for none.
  Value schema() const;

  Node operator[](std::string_view key) const;
  Node operator[](const char* key) const { return (*this)[std::string_view(key)]; }
  /// An object is a map: it has no elements.
  Node operator[](std::integral auto index) const = delete;
  /// The place a JSON pointer names ("" is the whole object; "-" as the last step the end of a
  /// list, where assigning appends). Throws kMalformed.
  Node at(std::string_view pointer) const;
  /// A copy of the whole tree.
  Value get() const;
  std::vector<std::string> keys() const;

  /// Many changes, one message, one call of each observer. What `body` did before it throws stands
  /// and is sent. Where the object does not keep to its schema afterwards, nothing of it stands,
  /// and this throws kSchema (or what `body` threw).
  void transact(const std::function<void()>& body) const;
  /// Runs `body` with no change in between.
  void read(const std::function<void()>& body) const;

  /// Calls `observer` with every change at any depth, of what exists now and what is created later,
  /// or with those of the types given. docs/guides/objects.md has the whole contract; in short:
  ///
  /// - One call for each transaction (a change outside transact() is one) or remote batch, at its
  ///   end, with its records in order; none where nothing concerns the observer.
  /// - Observers are called in order of registration. One may change the object: that makes another
  ///   round, after this one, until nobody changes anything.
  /// - Nothing arrives once the handle is gone, also of what is already on its way.
  /// - An observer that throws stops nobody: on_observer_error hears of it.
  Handle observe(std::function<void(const Changes&)> observer,
                 std::vector<Change::Type> types = {}) const;
  /// Calls `listener` with what observers of this object throw. It is logged, too.
  Handle on_observer_error(std::function<void(std::exception_ptr)> listener) const;

  /// Local changes that are not yet acknowledged as durable.
  std::size_t unacknowledged() const;

  const std::shared_ptr<object::LiveObject>& live() const { return object_; }

 private:
  std::shared_ptr<object::LiveObject> object_;
};

}  // namespace syncline
