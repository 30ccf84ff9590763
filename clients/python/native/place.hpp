// Place: the map or list of a data object that a Python view refers to.
//
// A container has at most one place, and the places form a tree like their containers. So a write
// can find the views of what it removes or moves, and make them act as references do in Python.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "document.hpp"
#include "object/located.hpp"

namespace syncline::python {

/// It stays with its record as a pinned Node does. After a local write has removed the container,
/// it is *detached*: it has the last content, and cannot be written. After a remote one, all calls
/// throw kNotFound "removed".
///
/// Thread: any, with the GIL and the session's lock. Destroying it needs only the GIL.
class Place : public std::enable_shared_from_this<Place> {
 public:
  using Sighting = content::PathReader::Sighting;

  /// Throws kSchema if the root has another kind.
  static std::shared_ptr<Place> root(const std::shared_ptr<Document>& document,
                                     std::string_view name, bool is_list);
  /// Returns the place of a Python view. Needs no lock.
  static std::shared_ptr<Place> of(nb::handle view);
  Place(std::shared_ptr<Document> document, bool is_list)
      : document_(std::move(document)), is_list_(is_list) {}
  ~Place() { unlink(); }

  Session& session() const { return *document_->session(); }
  const std::shared_ptr<Document>& document() const { return document_; }
  bool is_list() const { return is_list_; }
  const Place* parent() const { return parent_.get(); }
  /// Returns the SharedDict or SharedList, which is the same object while Python holds it.
  nb::object view();

  // ---- reading ----

  /// Returns the container. The result is valid until the next read.
  Sighting look();
  /// Whether it is in the object.
  bool is_attached();
  std::size_t size();
  std::vector<std::string> keys();
  Value value();
  /// Returns a scalar or a view, or null if nothing is there.
  nb::object get(Step step);
  /// Returns a copy of a member or element, if there is one.
  std::optional<Value> copy(Step step);
  bool has(Step step);
  /// Returns the source for a copy of it, or of a member or element. Null if it needs none.
  content::SharedSource source();
  content::SharedSource source(Step step);

  // ---- writing ----

  /// Returns the target for a write. Throws kNotFound "removed" unless it is attached.
  const detail::Target& target();
  /// Returns `body` of the target of a member or element, without copying the path.
  template <typename Body>
  auto below(Step step, const Body& body) {
    struct Extension {
      Path& path;
      ~Extension() { path.pop_back(); }
    };
    target_.path.push_back(std::move(step));
    const Extension extension{target_.path};
    return body(std::as_const(target_));
  }
  /// Returns an unpinned node at its current path. Throws as target() does.
  Node node();
  /// Call it after each write, which may have stored a plain container under a new ID.
  void note_write();

  // ---- the tree ----

  bool has_children() const { return !children_.empty(); }
  /// Returns the places of the members or elements that have one, with their current steps.
  std::vector<std::pair<Step, std::shared_ptr<Place>>> children();
  /// Returns the place of a member or element, if it has one.
  std::shared_ptr<Place> find_child(const Step& step);
  /// Returns the place of the container at `step`, or null if none is there. If it needs a new
  /// place, it uses `unlinked` if that is given.
  std::shared_ptr<Place> child(const Step& step, std::shared_ptr<Place> unlinked = nullptr);
  /// Takes it out of the tree. It then shows `content`, or counts as removed if that is null. A
  /// rollback puts it back.
  void detach(std::shared_ptr<const Value> content, content::SharedSource source = nullptr);

 private:
  /// A member's name, an index in a plain list, or the ID of a shared list's element.
  using Key = std::variant<std::string, std::size_t, crdt::ID>;

  /// Returns nothing where look() throws.
  Sighting sight();
  Sighting sight(Step step);
  [[noreturn]] void throw_removed() const;
  /// REQUIRES: a member or element is at `step`.
  Key key_of(const Step& step);
  /// Returns its current step in its parent. It has none if it is gone, or if a resumed edit has
  /// moved it to another list. REQUIRES: it has a parent.
  std::optional<Step> current_step();
  void link(std::shared_ptr<Place> parent, Key key);
  void unlink();
  /// Files it under its element's current ID, or drops it if that is gone.
  void rekey();
  void rekey_children();

  // First, so that `target_` never holds the last reference to the object.
  const std::shared_ptr<Document> document_;
  const bool is_list_;
  detail::Target target_;
  /// Whether the container was a plain Yjs value at the last look.
  bool is_plain_ = false;
  bool is_in_tree_ = false;
  std::shared_ptr<const Value> detached_;
  /// `detached_` with its kinds is at `path` in `source`, if that is known.
  content::SourceAt detached_source_;
  std::shared_ptr<Place> parent_;
  Key key_;
  std::map<Key, Place*> children_;
  /// The document's generation for which the keys of `children_` hold.
  std::uint64_t keyed_at_ = 0;
  nb::object weak_view_;
};

}  // namespace syncline::python
