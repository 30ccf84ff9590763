// LiveXml: a shared XML tree, as ProseMirror and Tiptap store their documents.
//
//     const syncline::LiveXml body = page.root("prosemirror").xml();
//     page.transact([&] {
//       body.insert_element(0, "heading", {{"level", 1}}).insert_text(0, "Minutes");
//     });
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "syncline/callback.hpp"
#include "syncline/live_text.hpp"

namespace syncline {

/// The XML node at a path of a data object: a Y.XmlFragment, Y.XmlElement or Y.XmlText.
/// Node::xml() returns one.
///
/// Like a Node it holds a path, so it does not follow a child when another is inserted before it,
/// unless it is pinned. Use DataObject::transact or read to keep remote changes out between two
/// calls.
///
/// Every call throws kNotFound if nothing is at the path now, and kSchema if something else is.
/// Writes also throw what Node::operator= does. Thread: as DataObject.
class LiveXml {
 public:
  /// Returns an element's name. It is empty for a fragment and a text.
  std::string name() const;
  bool is_text() const;
  /// Returns a text node's content. Throws kSchema for other nodes.
  LiveText text() const;

  /// Returns the number of children; 0 for a text.
  std::size_t size() const;
  /// Returns a child. It need not exist yet.
  LiveXml operator[](std::size_t index) const;
  std::vector<LiveXml> children() const;
  /// Inserts an empty element before the child at `index`, and returns it. `attributes` is an
  /// object or null. Throws kNotFound if `index` is past the end.
  LiveXml insert_element(std::size_t index, std::string_view name,
                         const Value& attributes = {}) const;
  /// Inserts a text node in the same way.
  LiveText insert_text(std::size_t index, std::string_view text = {}) const;
  /// Removes children. Throws kNotFound if the range is past the end.
  void erase(std::size_t index, std::size_t count = 1) const;

  /// Returns all attributes as an object.
  Value attributes() const;
  std::optional<Value> attribute(std::string_view name) const;
  /// Sets an attribute to any value. Throws kSchema on a fragment.
  void set_attribute(std::string_view name, const Value& value) const;
  void remove_attribute(std::string_view name) const;

  /// Returns markup as Yjs's toString() does. Nothing is escaped, so do not serve it as HTML.
  std::string string() const;

  /// As Node::observe, for children, attributes and texts at any depth. A splice lists inserted
  /// children as objects with `$type`, and `name`, `attributes` and `children` or `delta`.
  Handle observe(Callback<void(const Changes&)> observer) const;

  /// As Node::pin().
  LiveXml pin() const;
  /// As Node::path() and Node::current_path().
  const Path& path() const { return target_.path; }
  std::optional<Path> current_path() const;

 private:
  friend class Node;
  explicit LiveXml(detail::Target target) : target_(std::move(target)) {}
  void insert(std::size_t index, const Value& child) const;
  detail::Target target_;
};

}  // namespace syncline
