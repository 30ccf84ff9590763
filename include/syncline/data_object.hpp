// DataObject: a JSON tree of maps, lists and texts that is shared with all its subscribers.
//
// A write is checked against the access rules, applied locally and sent in the background. Failures
// throw syncline::Error.
#pragma once

#include <concepts>
#include <cstdint>
#include <exception>
#include <functional>
#include <iosfwd>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "syncline/callback.hpp"
#include "syncline/changes.hpp"
#include "syncline/edit.hpp"
#include "syncline/files.hpp"
#include "syncline/handle.hpp"
#include "syncline/live_text.hpp"
#include "syncline/live_xml.hpp"
#include "syncline/path.hpp"
#include "syncline/shape.hpp"
#include "syncline/target.hpp"
#include "syncline/value.hpp"

namespace syncline {

namespace object {
class PositionedMap;
}

class Counter;
class DataObject;
class Node;
class OrderedList;
template <typename T>
class Pending;
class Set;
class Tree;
class UndoHistory;
struct Unit;

/// Specialize this to read and assign your own type; described.hpp does it for structs. It needs
/// `static T read(const Value&, const Path&)` and `static void write(const Node&, const T&)`. With
/// `static Value to_value(const T&)` too, lists and structs of T are written faster.
template <typename T>
struct Mapping;
template <typename T>
class View;

namespace detail {
template <typename T>
struct DescribedMapping;
/// A type that becomes a Value only through its Mapping.
template <typename T>
concept Mapped = requires { &Mapping<T>::write; } && !std::convertible_to<const T&, Value>;
/// Returns the value that assigning `from` to a missing member gives it, or null.
template <typename T>
Value mapped_value(const T& from);
}  // namespace detail

/// A path into a data object, such as `board["steps"][0]["title"]`. Each read returns the current
/// value at that path, and the path need not exist. Cheap to copy. Thread: as DataObject.
///
/// A read or write of the wrong type throws kSchema with the path and both types.
class Node {
 public:
  class Iterator;

  /// Returns a member of a map.
  Node operator[](std::string_view key) const& { return Node(with_room())[key]; }
  Node operator[](const char* key) const& { return (*this)[std::string_view(key)]; }
  /// Returns an element of a list. Throws kNotFound for a negative index.
  Node operator[](std::integral auto index) const& { return Node(with_room())[index]; }
  // The same on a temporary, whose path is extended in place.
  Node operator[](std::string_view key) && {
    detail::append_key(target_.path, key);
    return Node(std::move(target_));
  }
  Node operator[](const char* key) && { return std::move(*this)[std::string_view(key)]; }
  Node operator[](std::integral auto index) && {
    if constexpr (std::signed_integral<decltype(index)>)
      if (index < 0) throw Error(Code::kNotFound, "a list has no negative indexes");
    target_.path.emplace_back(static_cast<std::size_t>(index));
    return Node(std::move(target_));
  }

  /// Returns a node that stays with the list elements and records on this path, wherever inserts,
  /// removals and this client's moves take them, also across a rebuild or a compaction. So do the
  /// nodes below it. Once one of them is removed, or replaced other than through this node, it does
  /// not exist: reads and writes throw kNotFound "removed". An index inside a plain Yjs value is
  /// not followed. Throws kNotFound.
  Node pin() const;
  /// Calls `callback` once, as an observer, when the value that is here now is removed in this
  /// sense. If there is none, calls it before returning.
  Handle on_removed(Callback<void()> callback) const;

  /// Sets the value. It writes only what differs, at any depth, so concurrent changes to other
  /// parts survive. Values keep their stored kinds: a string edits a live text. New objects become
  /// shared maps and new arrays shared lists. After an error nothing has changed. Throws:
  /// - kDenied if the rules forbid it;
  /// - kNotFound if the parent is missing or an index is past the end;
  /// - kSchema if the parent has another type, a list would hold undefined or a BigInt, a value
  ///   cannot have its stored kind, or, outside transact(), the result violates the schema;
  /// - kTooLarge for a string or bytes of 16 MiB;
  /// - the error of DataObject::ended().
  const Node& operator=(const Value& value) const;
  /// `board["a"] = board["b"]` copies the value with its stored kinds. Assigning to a named Node
  /// does not compile, because it could also mean rebinding; write `node = other.get()`.
  const Node& operator=(const Node& other) const&&;
  Node& operator=(const Node& other) & = delete;
  /// Assigns a type that has a Mapping, such as a described struct.
  template <typename T>
    requires requires { &Mapping<T>::write; }
  const Node& operator=(const T& value) const {
    Mapping<T>::write(*this, value);
    return *this;
  }
  /// Assigns a standard container. Observers receive a record for each part that differs.
  template <typename T>
    requires(!requires { &Mapping<T>::write; }) && (detail::Sequence<T> || detail::Dictionary<T>)
  const Node& operator=(const T& container) const {
    assign_parts(container);
    return *this;
  }
  /// Assigns the value of a std::optional, or removes this member if it is empty.
  template <detail::Optional T>
    requires(!requires { &Mapping<T>::write; })
  const Node& operator=(const T& optional) const {
    if (optional) return *this = *optional;
    remove();
    return *this;
  }
  Node(const Node&) = default;
  /// Discards the old value whole, with its stored kinds and all concurrent edits in it. Throws as
  /// assigning does.
  void replace(const Value& value) const;
  /// Throws if `value` cannot be stored here. It ignores rules and schema, and changes nothing.
  /// Beside Unreal's macro of this name, call it as `(node.check)(value)`.
  void(check)(const Value& value) const;

  bool exists() const;
  /// Returns a copy of the value. Throws kNotFound.
  Value get() const;
  /// Converts the value as Value::as does, or through a Mapping. Throws kSchema, and kNotFound
  /// unless T is a std::optional.
  template <typename T>
  T as() const {
    if constexpr (detail::Optional<T>) {
      return value_or(T());
    } else {
      return convert<T>(get());
    }
  }
  /// Returns the value as as() does, or `fallback` if it is missing.
  template <typename T>
  T value_or(T fallback) const {
    const std::optional<Value> here = peek();
    return here ? convert<T>(*here) : std::move(fallback);
  }
  std::string value_or(const char* fallback) const { return value_or(std::string(fallback)); }

  /// Counts the members of a map, the elements of a list or the UTF-16 code units of a text.
  std::size_t size() const;
  /// The keys of a map, sorted.
  std::vector<std::string> keys() const;
  /// Returns the members of a map, sorted by key: `for (const auto& [key, node] : map.items())`.
  std::vector<std::pair<std::string, Node>> items() const;
  /// Iterate over the elements of a list by index. Both throw kNotFound or kSchema unless a list is
  /// here. Loop inside DataObject::read if other clients may change it meanwhile.
  Iterator begin() const;
  Iterator end() const;

  /// Compares the current value. A missing value equals nothing, not even null.
  template <std::convertible_to<Value> T>
  friend bool operator==(const Node& node, const T& value) {
    const std::optional<Value> here = node.peek();
    return here && *here == Value(value);
  }
  template <std::same_as<Node> T>
  friend bool operator==(const Node& node, const T& other) {
    const std::optional<Value> there = other.peek();
    return there && node == *there;
  }
  /// Prints the current value as JSON, or "undefined" if it is missing.
  template <typename Traits, std::same_as<Node> T>
  friend std::basic_ostream<char, Traits>& operator<<(std::basic_ostream<char, Traits>& out,
                                                      const T& node) {
    return out << node.peek().value_or(Value::Undefined{});
  }

  /// Appends to a list, and creates the list if it is missing.
  void push_back(const Value& value) const;
  /// Inserts into a list before `index`. Throws kNotFound past the end.
  void insert(std::size_t index, const Value& value) const;
  /// The same for a type that has a Mapping.
  template <detail::Mapped T>
  void push_back(const T& value) const {
    push_back(detail::mapped_value(value));
  }
  template <detail::Mapped T>
  void insert(std::size_t index, const T& value) const {
    insert(index, detail::mapped_value(value));
  }
  /// The same for a copy of a stored value, which keeps its kinds. If `source` is a list element
  /// that the same transaction removes, this moves it.
  template <std::same_as<Node> T>
  void push_back(const T& source) const {
    insert_copy(std::nullopt, source);
  }
  template <std::same_as<Node> T>
  void insert(std::size_t index, const T& source) const {
    insert_copy(index, source);
  }
  /// Removes `count` elements of a list from `index` on. Throws kNotFound past the end.
  void erase(std::size_t index, std::size_t count = 1) const;
  /// Removes this member or element, if it exists.
  void remove() const;

  /// Returns the live text here. A string becomes one with its first edit, without notifying
  /// observers. If nothing is here, it creates an empty text, and throws as assigning does.
  LiveText text() const;
  bool is_text() const;
  /// Returns the XML here, and creates an empty fragment if nothing is. Throws as assigning does.
  LiveXml xml() const;
  bool is_xml() const;

  /// As DataObject::observe, for changes at this path, below it, and above it if they replace its
  /// value. A splice in an enclosing list counts as changing all later elements. Only the observer
  /// of a pinned node follows an element that moves, and receives no splice that merely moves it.
  Handle observe(Callback<void(const Changes&)> observer,
                 std::vector<Change::Type> types = {}) const;

  /// For a pinned node, this is where it was when it was pinned.
  const Path& path() const { return target_.path; }
  /// Returns where it is now, or nullopt if it was pinned and is removed.
  std::optional<Path> current_path() const;
  /// The name of the root that path() starts from.
  const std::string& root() const { return *target_.root; }
  /// Returns the object that this is part of.
  DataObject object() const;

 private:
  friend class Counter;
  friend class DataObject;
  friend class OrderedList;
  friend class Set;
  friend class Tree;
  friend class UndoHistory;
  friend class object::PositionedMap;
  template <typename T>
  friend struct Mapping;
  template <typename T>
  friend struct detail::DescribedMapping;
  template <typename T>
  friend class View;
  explicit Node(detail::Target&& target) : target_(std::move(target)) {}
  /// Returns a copy of the target whose path has room for further steps.
  detail::Target with_room() const;
  /// `holder`: the variable that has `value`, if that may be an edited result of copy().
  void assign(const Value& value, const detail::Shape& shape, const void* holder) const;
  void assign_parts(const Value& value) const;
  /// Makes the writes of one library call one update. Unlike DataObject::transact(), it does not
  /// fail the program's transaction, which may catch the error and go on.
  void write_together(const std::function<void()>& writes) const;
  /// At the end if there is no index.
  void insert_copy(std::optional<std::size_t> index, const Node& source) const;
  /// As peek(). The object remembers what was read here into the variable at `holder`.
  std::optional<Value> copy(void* holder) const;
  std::optional<Value> peek() const;
  /// Rebinds this, for views such as Counter.
  void move_to(const Node& other) { target_ = other.target_; }
  template <typename T>
  T convert(const Value& here) const {
    if constexpr (requires { &Mapping<T>::read; }) {
      return Mapping<T>::read(here, path());
    } else {
      try {
        return here.as<T>();
      } catch (const Error& error) {
        detail::throw_at(path(), error);
      }
    }
  }
  detail::Target target_;
};

/// An input iterator that yields the Node of each index.
class Node::Iterator {
 public:
  using value_type = Node;
  using difference_type = std::ptrdiff_t;
  using reference = const Node;
  using pointer = void;
  using iterator_category = std::input_iterator_tag;

  Iterator() = default;
  /// The result is const so that `for (auto& element : list)` compiles.
  const Node operator*() const { return (*list_)[index_]; }
  Iterator& operator++() {
    ++index_;
    return *this;
  }
  Iterator operator++(int) { return {list_, index_++}; }
  friend bool operator==(const Iterator& a, const Iterator& b) { return a.index_ == b.index_; }

 private:
  friend class Node;
  Iterator(std::shared_ptr<const Node> list, std::size_t index)
      : list_(std::move(list)), index_(index) {}
  std::shared_ptr<const Node> list_;
  std::size_t index_ = 0;
};

/// Where a cursor is in an object.
struct CursorLocation {
  std::string root;
  /// The path of the text, list or XML node.
  Path path;
  std::size_t index = 0;
};

/// A handle to a data object. Copies refer to the same object.
///
/// Thread: any, for objects of a Syncer. No other thread can use the object while an observer or
/// the body of transact() or read() runs.
class DataObject {
 public:
  /// Makes an empty handle, to be assigned later. Using it throws kUnavailable.
  DataObject() = default;
  explicit operator bool() const { return object_ != nullptr; }

  /// Creates an object that is not shared, for tests and tools. It is not thread-safe.
  static DataObject local(const Value& initial = Value::object());

  explicit DataObject(std::shared_ptr<object::LiveObject> object) : object_(std::move(object)) {}

  /// `comm://example.org/board`; empty for a local object.
  const std::string& url() const;
  std::string owner() const;
  /// Whether the rules in force let this syncer write anything. After a start from a data file it
  /// is the hub's last answer, which blocks no write.
  bool may_write() const;
  /// Returns the object's JSON Schema, or null.
  Value schema() const;

  Node operator[](std::string_view key) const { return top()[key]; }
  Node operator[](const char* key) const { return (*this)[std::string_view(key)]; }
  /// An object is a map: it has no elements.
  Node operator[](std::integral auto index) const = delete;
  /// Returns the node at a JSON pointer. "" is the whole tree, and a final "-" is the end of a
  /// list, where assigning appends. Throws kMalformed.
  Node at(std::string_view pointer) const;
  /// Returns a copy of the tree, which is the root "data".
  Value get() const;
  std::vector<std::string> keys() const;
  /// As Node::items.
  std::vector<std::pair<std::string, Node>> items() const;

  /// Returns a root of the Yjs document. Editors keep their content in roots of their own, such as
  /// `root("quill").text()` or `root("prosemirror").xml()`. An empty root has no members or
  /// elements, and gets its type from its first use. All other members of this class refer to the
  /// root "data".
  Node root(std::string_view name) const;
  /// Returns the sorted names of the roots that have content.
  std::vector<std::string> roots() const;
  /// Returns where a cursor is now, or nullopt for the reasons of LiveText::index_of.
  std::optional<CursorLocation> locate(const RelativePosition& cursor) const;

  /// Makes the writes of `body` one update, with one call of each observer. They are accepted or
  /// rejected together. If `body` throws, or the result violates the schema, which throws kSchema,
  /// none of them stays, is sent or is observed. Going back takes about as long as loading the
  /// object. An exception that leaves a nested call fails the outer one too.
  void transact(const std::function<void()>& body) const;
  /// Reads the value at `pointer` from the hub, and stores what `function` makes of it, unless the
  /// value has changed meanwhile. Then it tries again, so `function` may run several times, as a
  /// callback of the syncer. Completes with the stored value, or undefined if there is none, once
  /// this copy has it. Errors: kUnavailable offline; kTimeout "deadline"; what `function` throws;
  /// those of Syncer::edit. Throws kUnavailable for an object without a syncer.
  Pending<Value> update(const std::string& pointer, UpdateFunction function,
                        UpdateOptions options = UpdateOptions()) const;
  /// Runs `body` with no change in between.
  void read(const std::function<void()>& body) const;

  // Files (docs/guides/files.md). They belong to the object, and stay outside its document. A
  // `file` is the result of an upload, or its ID. Pending::cancel() stops a transfer. Errors:
  // kUnavailable "offline"; kDenied; kNotFound "no_file"; kMalformed "unsupported" for peer://.

  /// Stores a file at the hub. Completes, once it is durable, with `{file, size, type}`, which the
  /// program writes into the object. Further errors: kTooLarge.
  Pending<Value> upload(Value::Binary bytes, UploadOptions options = UploadOptions()) const;
  /// The same for the local file at `path`, which is read part by part.
  Pending<Value> upload_from(const std::string& path,
                             UploadOptions options = UploadOptions()) const;
  /// As upload(), but it completes once the device has stored the bytes, also offline. The upload
  /// follows, and counts as an unsent edit. If the hub rejects it, it becomes a rejected edit.
  /// Further errors: kInternal "storage" if the disk is full.
  Pending<Value> attach(Value::Binary bytes, const AttachOptions& options = AttachOptions()) const;
  Pending<Value> attach_from(const std::string& path,
                             const AttachOptions& options = AttachOptions()) const;
  /// Needs no connection if the device has the bytes.
  Pending<Value::Binary> download(const Value& file,
                                  DownloadOptions options = DownloadOptions()) const;
  /// Replaces the local file at `path` once the download is complete.
  Pending<Unit> download_to(const Value& file, const std::string& path,
                            DownloadOptions options = DownloadOptions()) const;
  /// Returns an HTTP link to the file, which holds no token. It has this syncer's right to read,
  /// for at most two hours and no longer than its token. Further errors: kMalformed
  /// "no_link_secret" from a cluster, and "unsupported" with neither `hub` nor `listen`.
  Pending<std::string> file_url(const Value& file, FileUrlOptions options = FileUrlOptions()) const;
  /// Deletes the bytes that the option `keep` has stored. The hub's file stays.
  Pending<Unit> forget_file(const Value& file) const;
  /// Deletes a file, even if the object or its history refers to it. It cancels an unsent one, also
  /// offline.
  Pending<Unit> remove_file(const Value& file) const;
  /// Returns `{file, size, type, by, created_ms}` for each file. Needs the right `administer`.
  Pending<std::vector<Value>> files() const;

  /// Calls `observer` with the local and remote changes at any depth, or with those of `types`.
  /// docs/guides/objects.md has the full contract.
  ///
  /// - There is one call at the end of each transaction or remote batch, on the thread that made or
  ///   received it.
  /// - Observers run in order of registration. One may write, which starts another round.
  /// - Nothing arrives after the handle is destroyed.
  /// - An observer's exception goes to on_observer_error(), and the others still run.
  Handle observe(Callback<void(const Changes&)> observer,
                 std::vector<Change::Type> types = {}) const;
  /// Calls `listener` with each exception that an observer throws. They are logged too.
  Handle on_observer_error(Callback<void(std::exception_ptr)> listener) const;

  /// Local changes that are not yet acknowledged as durable.
  std::size_t unacknowledged() const;

  /// Returns why this copy no longer syncs, or nullopt while it does: kGone if the object was
  /// deleted, kDenied if access ended, kUnavailable after unsubscribe() or the syncer's
  /// destruction. An ended copy stays readable, and writes throw. Subscribe again for a new copy.
  std::optional<Error> ended() const;
  /// Calls `callback` once when this copy ends: on the syncer's thread, or in the syncer's
  /// destructor. If it has ended already, calls it before returning. Its exceptions are logged.
  Handle on_end(Callback<void(const Error&)> callback) const;

  const std::shared_ptr<object::LiveObject>& live() const { return object_; }

 private:
  const std::shared_ptr<object::LiveObject>& checked() const;
  /// Returns the root "data", with room for further steps.
  Node top() const;
  std::shared_ptr<object::LiveObject> object_;
};

template <typename T>
Value detail::mapped_value(const T& from) {
  if constexpr (requires { Mapping<T>::to_value(from); }) {
    return Mapping<T>::to_value(from);
  } else {
    const Node scratch = DataObject::local()["value"];
    Mapping<T>::write(scratch, from);
    return scratch.value_or(Value());
  }
}

}  // namespace syncline
