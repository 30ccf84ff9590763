#include "place.hpp"

#include <nanobind/stl/shared_ptr.h>

#include <utility>

#include "classes.hpp"
#include "content/writer.hpp"
#include "convert.hpp"

namespace syncline::python {
namespace {

using crdt::TypeKind;
using Sighting = Place::Sighting;

bool is_list_at(Sighting found) {
  return found.type != nullptr ? found.type->kind() == TypeKind::kArray
                               : found.plain != nullptr && found.plain->is_array();
}

bool is_dict_at(Sighting found) {
  return found.type != nullptr ? found.type->kind() == TypeKind::kMap
                               : found.plain != nullptr && found.plain->is_object();
}

const Value* part_of(const Value& container, const Step& step) {
  if (const auto* const key = std::get_if<std::string>(&step)) return container.find(*key);
  const std::size_t index = std::get<std::size_t>(step);
  return index < container.items().size() ? &container.items()[index] : nullptr;
}

content::SharedSource source_at(const detail::Target& target) {
  return object::read_at(target, [&](const content::Tree& tree, const Path& path) {
    return tree.source_at(path, &target.object->move_log());
  });
}

}  // namespace

std::shared_ptr<Place> Place::root(const std::shared_ptr<Document>& document, std::string_view name,
                                   bool is_list) {
  std::weak_ptr<Place>& known = document->roots[{std::string(name), is_list}];
  if (std::shared_ptr<Place> place = known.lock()) return place;
  const auto place = std::make_shared<Place>(document, is_list);
  place->target_ = {document->object().live(), document->live().root_name(std::string(name)), {}};
  place->is_in_tree_ = true;
  if (!place->is_attached())
    throw Error(Code::kSchema,
                "the root " + Value(name).to_json() + " is not a " + (is_list ? "list" : "dict"));
  known = place;
  return place;
}

std::shared_ptr<Place> Place::of(nb::handle view) {
  const nb::object place = owned(PyObject_GenericGetAttr(view.ptr(), classes.place_slot.ptr()));
  return nb::cast<Place&>(place).shared_from_this();
}

nb::object Place::view() {
  if (weak_view_.is_valid())
    if (nb::object known = call_python(weak_view_); !known.is_none()) return known;
  const bool is_top = is_in_tree_ && !parent_ && *target_.root == object::kDataRoot;
  const nb::handle type = is_top     ? classes.data_object
                          : is_list_ ? classes.shared_list
                                     : classes.shared_dict;
  const nb::object made =
      owned(PyType_GenericAlloc(reinterpret_cast<PyTypeObject*>(type.ptr()), 0));
  nb::setattr(made, classes.place_slot, nb::cast(shared_from_this()));
  nb::setattr(made, classes.dispatcher_slot, session().dispatcher());
  weak_view_ = nb::weakref(made);
  return made;
}

// ---- reading -----------------------------------------------------------------------------------

Sighting Place::sight() {
  if (!is_in_tree_) return {.plain = detached_.get()};
  const Sighting found = object::Located(target_).look();
  if (!found && !parent_) {
    // An empty root gets its kind from the first write.
    static const Value empty_list = Value::array();
    static const Value empty_dict = Value::object();
    return {.plain = is_list_ ? &empty_list : &empty_dict};
  }
  is_plain_ = found.plain != nullptr;
  return (is_list_ ? is_list_at(found) : is_dict_at(found)) ? found : Sighting();
}

Sighting Place::sight(Step step) {
  if (!is_in_tree_) return {.plain = part_of(*look().plain, step)};
  const Sighting found = below(
      std::move(step), [](const detail::Target& part) { return object::Located(part).look(); });
  if (!found) look();
  return found;
}

Sighting Place::look() {
  const Sighting found = sight();
  if (!found) throw_removed();
  return found;
}

void Place::throw_removed() const {
  throw Error(Code::kNotFound, "removed",
              std::string("the ") + (is_list_ ? "list" : "dict") + " that was at " +
                  to_pointer(target_.path) +
                  " was removed or replaced: get it from the object again");
}

bool Place::is_attached() { return is_in_tree_ && sight(); }

std::size_t Place::size() {
  const Sighting found = look();
  if (found.type != nullptr)
    return is_list_ ? crdt::Array(*found.type).size() : crdt::Map(*found.type).size();
  return is_list_ ? found.plain->items().size() : found.plain->members().size();
}

std::vector<std::string> Place::keys() {
  const Sighting found = look();
  if (found.type != nullptr) return crdt::Map(*found.type).keys();
  std::vector<std::string> names;
  for (const Value::Member& member : found.plain->members()) names.push_back(member.first);
  return names;
}

Value Place::value() { return document_->live().take(look()); }

std::optional<Value> Place::copy(Step step) {
  const Sighting found = sight(std::move(step));
  return found ? std::optional(document_->live().take(found)) : std::nullopt;
}

bool Place::has(Step step) { return static_cast<bool>(sight(std::move(step))); }

content::SharedSource Place::source() {
  if (is_in_tree_) return is_attached() ? source_at(target_) : nullptr;
  const auto& [path, whole] = detached_source_;
  return whole && !path.empty() ? content::part_of(*whole, path) : whole;
}

content::SharedSource Place::source(Step step) {
  return is_in_tree_ ? below(std::move(step), source_at) : nullptr;
}

nb::object Place::get(Step step) {
  const Sighting found = sight(step);
  if (!found) return {};
  const bool is_list = is_list_at(found);
  if (!is_list && !is_dict_at(found))
    return found.plain != nullptr ? to_python(*found.plain) : to_python(found.type->to_json());
  if (is_in_tree_) return child(step)->view();
  const auto part = std::make_shared<Place>(document_, is_list);
  part->target_.path = target_.path;
  part->target_.path.push_back(step);
  part->detached_source_ = detached_source_;
  part->detached_source_.path.push_back(std::move(step));
  part->detached_ = {detached_, found.plain};
  return part->view();
}

// ---- writing -----------------------------------------------------------------------------------

const detail::Target& Place::target() {
  if (!is_in_tree_ || (parent_ && !sight())) throw_removed();
  return target_;
}

Node Place::node() {
  const Path path = object::Located(target()).path();
  std::optional<Node> node = document_->object().root(*target_.root);
  for (const Step& step : path)
    node.emplace(std::visit([&](const auto& name) { return std::move(*node)[name]; }, step));
  return *node;
}

void Place::note_write() {
  for (Place* place = this; place->parent_ && place->is_plain_; place = place->parent_.get())
    if (std::holds_alternative<crdt::ID>(place->key_)) return place->rekey();
}

// ---- the tree ----------------------------------------------------------------------------------

Place::Key Place::key_of(const Step& step) {
  if (const auto* const name = std::get_if<std::string>(&step)) return *name;
  const std::size_t index = std::get<std::size_t>(step);
  crdt::SharedType* const list = look().type;
  return list != nullptr ? Key(content::element_id(*list, index)) : Key(index);
}

std::optional<Step> Place::current_step() {
  if (!is_attached() || !parent_->is_attached()) return std::nullopt;
  Path path = object::Located(target_).path();
  Step last = std::move(path.back());
  path.pop_back();
  if (path != object::Located(parent_->target_).path()) return std::nullopt;
  return last;
}

void Place::link(std::shared_ptr<Place> parent, Key key) {
  unlink();
  if (const auto other = parent->children_.find(key); other != parent->children_.end())
    other->second->unlink();
  parent->children_.emplace(key, this);
  parent_ = std::move(parent);
  key_ = std::move(key);
  is_in_tree_ = true;
  detached_ = nullptr;
  detached_source_ = {};
}

void Place::unlink() {
  is_in_tree_ = false;
  if (parent_) std::exchange(parent_, nullptr)->children_.erase(key_);
}

void Place::rekey() {
  if (!is_attached()) return detach(nullptr);
  if (const std::optional<Step> step = current_step()) link(parent_, parent_->key_of(*step));
}

void Place::rekey_children() {
  if (!is_list_ || std::exchange(keyed_at_, document_->generation()) == document_->generation())
    return;
  // An old ID of one child may be the new ID of another.
  for (const auto& [key, child] : std::exchange(children_, {})) {
    if (child->is_attached()) {
      const std::optional<Step> step = child->current_step();
      if (!step) continue;
      child->key_ = key_of(*step);
      if (children_.emplace(child->key_, child).second) continue;
    }
    child->parent_ = nullptr;
    child->is_in_tree_ = false;
  }
}

std::vector<std::pair<Step, std::shared_ptr<Place>>> Place::children() {
  std::vector<std::pair<Step, std::shared_ptr<Place>>> found;
  for (const auto& [key, child] : children_)
    if (std::optional<Step> step = child->current_step())
      found.emplace_back(std::move(*step), child->shared_from_this());
  return found;
}

std::shared_ptr<Place> Place::find_child(const Step& step) {
  if (children_.empty()) return nullptr;
  rekey_children();
  const auto known = children_.find(key_of(step));
  return known != children_.end() && known->second->is_attached()
             ? known->second->shared_from_this()
             : nullptr;
}

std::shared_ptr<Place> Place::child(const Step& step, std::shared_ptr<Place> unlinked) {
  const Sighting found = sight(step);
  const bool is_list = is_list_at(found);
  if (!is_list && !is_dict_at(found)) return nullptr;
  const bool is_plain = found.plain != nullptr;
  if (std::shared_ptr<Place> known = find_child(step)) return known;
  const std::shared_ptr<Place> made = unlinked && unlinked->is_list_ == is_list
                                          ? std::move(unlinked)
                                          : std::make_shared<Place>(document_, is_list);
  Key key = key_of(step);
  // The others share their parent's anchor, which follows a plain value that is stored again.
  const bool has_identity = std::holds_alternative<crdt::ID>(key) || (!is_list && !is_plain);
  made->target_ = below(step, [&](const detail::Target& part) {
    return has_identity ? object::Located(part).pinned() : part;
  });
  made->is_plain_ = is_plain;
  made->link(shared_from_this(), std::move(key));
  return made;
}

void Place::detach(std::shared_ptr<const Value> content, content::SharedSource source) {
  if (parent_ && document_->may_roll_back())
    document_->on_roll_back(
        [self = shared_from_this(), parent = parent_, key = key_, target = target_] {
          self->target_ = target;
          self->link(parent, key);
        });
  unlink();
  detached_ = std::move(content);
  detached_source_ = {{}, std::move(source)};
}

}  // namespace syncline::python
