// The handles a program holds: each operation enters the object and becomes one call of its Tree.
#include "syncline/data_object.hpp"

#include <algorithm>

#include "base/callbacks.hpp"
#include "content/cursor.hpp"
#include "encoding/utf16.hpp"
#include "object/located.hpp"
#include "object/tuning.hpp"

namespace syncline {
namespace {

using content::Found;
using crdt::TypeKind;
using object::Located;

/// Returns `look` of the result of Tree::require.
template <typename Look>
auto read_found(const detail::Target& target, const Look& look) {
  return object::read_at(target, [&](const content::Tree& tree, const Path& path) {
    return look(tree.require(path).take_or_throw());
  });
}

bool is_empty_root(const Found& found) { return found.type(TypeKind::kUntyped) != nullptr; }

bool is_text_or_string(const Found& found) {
  return found.string() != nullptr || (found.found() && found.type(TypeKind::kText) != nullptr);
}

std::vector<std::string> keys_of(const Found& found) {
  std::vector<std::string> keys;
  const auto* plain = std::get_if<Value>(&found.element);
  if (crdt::SharedType* map = found.type(TypeKind::kMap)) {
    keys = crdt::Map(*map).keys();
  } else if (plain != nullptr && plain->is_object()) {
    for (const Value::Member& member : plain->members()) keys.push_back(member.first);
  } else if (!is_empty_root(found)) {
    throw content::wrong_kind(found.path, found.element, "a map: it has no keys");
  }
  std::ranges::sort(keys);
  return keys;
}

std::size_t size_of(const Found& found) {
  if (crdt::SharedType* map = found.type(TypeKind::kMap)) return crdt::Map(*map).size();
  if (crdt::SharedType* list = found.type(TypeKind::kArray)) return crdt::Array(*list).size();
  if (crdt::SharedType* text = found.type(TypeKind::kText)) return crdt::Text(*text).size();
  if (const auto* plain = std::get_if<Value>(&found.element)) {
    if (plain->is_object()) return plain->members().size();
    if (plain->is_array()) return plain->items().size();
    if (plain->is_string()) return encoding::utf16_length(plain->string());
  }
  if (is_empty_root(found)) return 0;
  throw content::wrong_kind(found.path, found.element, "a map, list or text: it has no size");
}

std::size_t length_of_list(const Found& found) {
  const auto* plain = std::get_if<Value>(&found.element);
  if (found.type(TypeKind::kArray) != nullptr || (plain != nullptr && plain->is_array()) ||
      is_empty_root(found))
    return size_of(found);
  throw content::wrong_kind(found.path, found.element,
                            found.type(TypeKind::kMap) != nullptr
                                ? "a list: iterate over its items()"
                                : "a list: it has no elements");
}

/// Keeps a copy's source as it is until the write. Two objects' locks are never held together.
Executor::Guard enter_if_same(const detail::Target& a, const detail::Target& b) {
  return a.object == b.object ? a.object->enter() : Executor::Guard();
}

}  // namespace

void detail::append_any_key(Path& path, std::string_view key) {
  path.emplace_back(encoding::to_wire_utf8(key));
}

// ---- Node --------------------------------------------------------------------------------------

detail::Target Node::with_room() const {
  detail::Target copy{target_.object, target_.root, {}, target_.anchor};
  copy.path.reserve(target_.path.size() + object::kPathRoom);
  copy.path = target_.path;
  return copy;
}

Node Node::pin() const {
  const Located at(target_);
  if (!at.look()) read_found(target_, [](const Found&) {});
  return Node(at.pinned());
}

Handle Node::on_removed(Callback<void()> callback) const {
  const Located at(target_);
  if (!at.look()) {
    call_contained(callback);
    return {};
  }
  // A pinned node's own anchor also follows what is written through it.
  const bool is_covered = target_.anchor && target_.anchor->depth() == target_.path.size();
  return object::observe_at(is_covered ? target_ : at.pinned(),
                            {.callback = [call = std::move(callback)](const Changes&) { call(); },
                             .awaits_removal = true});
}

std::optional<Path> Node::current_path() const { return Located(target_).path_if_any(); }

const Node& Node::operator=(const Value& value) const {
  if (value.is_object() || value.is_array()) {
    assign(value, detail::Shape::value(), nullptr);
    return *this;
  }
  object::write_at(target_, object::root_kind_for(path(), value),
                   [&](content::Tree& tree, const Path& at) -> Result<void> {
                     SYNCLINE_TRY(target_.object->check_size(tree, at, value));
                     return tree.set(at, value);
                   });
  return *this;
}

const Node& Node::operator=(const Node& other) const&& {
  const Executor::Guard guard = enter_if_same(target_, other.target_);
  const auto [value, source] = object::read_with_source(other.target_);
  if (!source.source) return *this = value;
  object::write_at(target_, object::root_kind_for(path(), value),
                   [&](content::Tree& tree, const Path& at) {
                     content::AssignOptions options{.sources = {&source, 1}};
                     // Another element is another record, however similar it is.
                     const content::Found old = tree.find(at);
                     if (source.source->element && old.found() && old.holder != nullptr &&
                         old.holder->kind() == TypeKind::kArray && to_json(old.element) != value)
                       options.grain = content::Grain::kReplace;
                     return target_.object->assign(tree, target_, at, value, options, nullptr);
                   });
  return *this;
}

void Node::insert_copy(std::optional<std::size_t> index, const Node& source) const {
  const Executor::Guard guard = enter_if_same(target_, source.target_);
  const auto [value, stored] = object::read_with_source(source.target_);
  object::write_at(target_, object::root_kind_for(path(), TypeKind::kArray),
                   [&](content::Tree& tree, const Path& at) -> Result<void> {
                     SYNCLINE_TRY(target_.object->check_size(tree, at, value));
                     return index ? tree.insert(at, *index, value, {&stored, 1})
                                  : tree.push_back(at, value, {&stored, 1});
                   });
}

void Node::assign(const Value& value, const detail::Shape& shape, const void* holder) const {
  object::write_at(
      target_, object::root_kind_for(path(), value), [&](content::Tree& tree, const Path& at) {
        return target_.object->assign(tree, target_, at, value, {.shape = &shape}, holder);
      });
}

void Node::assign_parts(const Value& value) const {
  assign(value, detail::Shape::container(), nullptr);
}

void Node::write_together(const std::function<void()>& writes) const {
  object().live()->group_writes(writes);
}

void Node::replace(const Value& value) const {
  object::write_at(
      target_, object::root_kind_for(path(), value), [&](content::Tree& tree, const Path& at) {
        object::LiveObject& live = *target_.object;
        const content::MoveLog::Replacing replacing(live.move_log(), live.doc());
        return live.assign(tree, target_, at, value, {.grain = content::Grain::kReplace}, nullptr);
      });
}

std::optional<Value> Node::copy(void* holder) const {
  const Located at(target_);
  return at.is_removed() ? std::nullopt : target_.object->copy(target_, at.path(), holder);
}

void Node::check(const Value& value) const {
  target_.object->check_value(root(), Located(target_).path(), value).or_throw();
}

bool Node::exists() const { return static_cast<bool>(Located(target_).look()); }

Value Node::get() const {
  if (!target_.anchor) {
    const Executor::Guard guard = target_.object->enter_briefly();
    if (const auto found = target_.object->look(root(), path())) return target_.object->take(found);
  }
  const Located at(target_);
  if (const auto found = at.look()) return target_.object->take(found);
  return object::read_at(target_, [&](const content::Tree& tree, const Path& missing) {
    if (tree.root().kind() == TypeKind::kUntyped)
      throw Error(Code::kNotFound, "the root " + Value(root()).to_json() + " is empty");
    return tree.get(missing).take_or_throw();
  });
}

std::optional<Value> Node::peek() const {
  const Located at(target_);
  const auto found = at.look();
  return found ? std::optional(target_.object->take(found)) : std::nullopt;
}

std::size_t Node::size() const {
  const Located at(target_);
  const Value* const plain = at.look().plain;
  if (plain != nullptr && plain->is_array()) return plain->items().size();
  if (plain != nullptr && plain->is_object()) return plain->members().size();
  return read_found(target_, size_of);
}

std::vector<std::string> Node::keys() const {
  const Located at(target_);
  const Value* const plain = at.look().plain;
  return plain != nullptr && plain->is_object() ? keys_of({.path = {}, .element = *plain})
                                                : read_found(target_, keys_of);
}

std::vector<std::pair<std::string, Node>> Node::items() const {
  std::vector<std::pair<std::string, Node>> members;
  for (const std::string& key : keys()) members.emplace_back(key, (*this)[key]);
  return members;
}

Node::Iterator Node::begin() const { return {end().list_, 0}; }

Node::Iterator Node::end() const {
  const Located at(target_);
  const Value* const plain = at.look().plain;
  return {std::make_shared<const Node>(*this), plain != nullptr && plain->is_array()
                                                   ? plain->items().size()
                                                   : read_found(target_, length_of_list)};
}

void Node::push_back(const Value& value) const {
  object::write_at(target_, object::root_kind_for(path(), TypeKind::kArray),
                   [&](content::Tree& tree, const Path& at) -> Result<void> {
                     SYNCLINE_TRY(target_.object->check_size(tree, at, value));
                     return tree.push_back(at, value);
                   });
}

void Node::insert(std::size_t index, const Value& value) const {
  object::write_at(target_, object::root_kind_for(path(), TypeKind::kArray),
                   [&](content::Tree& tree, const Path& at) -> Result<void> {
                     SYNCLINE_TRY(target_.object->check_size(tree, at, value));
                     return tree.insert(at, index, value);
                   });
}

void Node::erase(std::size_t index, std::size_t count) const {
  object::write_at(target_, TypeKind::kUntyped, [&](content::Tree& tree, const Path& at) {
    return tree.erase(at, index, count);
  });
}

void Node::remove() const {
  const Located at(target_);
  if (at.is_removed()) return;
  const auto erase = [&](content::Tree& tree, const Path& there) { return tree.remove(there); };
  // An anchor must not go on to the next element.
  if (target_.anchor && target_.anchor->depth() == path().size()) {
    object::write_at({target_.object, target_.root, at.path()}, TypeKind::kUntyped, erase);
  } else {
    object::write_at(target_, TypeKind::kUntyped, erase);
  }
}

LiveText Node::text() const {
  const Located at(target_);
  if (path().empty()) {
    object::read_at(
        target_,
        [](const content::Tree& tree, const Path&) { tree.require_text({}).take_or_throw(); },
        TypeKind::kText);
  } else if (!object::read_at(target_, [](const content::Tree& tree, const Path& there) {
               return is_text_or_string(tree.find(there));
             })) {
    // Pinned first, because an observer of the write may move the record.
    detail::Target text = at.pinned();
    object::write_at(text, object::root_kind_for(path(), TypeKind::kText),
                     [](content::Tree& tree, const Path& there) { return tree.make_text(there); });
    return LiveText(std::move(text));
  }
  return LiveText(at.pinned());
}

bool Node::is_text() const {
  const Located at(target_);
  const crdt::SharedType* const type = at.look().type;
  return type != nullptr && type->kind() == TypeKind::kText;
}

LiveXml Node::xml() const {
  const Executor::Guard guard = target_.object->enter();
  if (path().empty()) {
    object::read_at(
        target_,
        [](const content::Tree& tree, const Path&) { tree.require_xml({}).take_or_throw(); },
        TypeKind::kXmlFragment);
  } else if (!is_xml()) {
    object::write_at(target_, object::root_kind_for(path(), TypeKind::kXmlFragment),
                     [](content::Tree& tree, const Path& at) { return tree.make_xml(at); });
  }
  return LiveXml(target_);
}

bool Node::is_xml() const {
  const Located at(target_);
  return !at.is_removed() &&
         object::read_at(target_, [](const content::Tree& tree, const Path& there) {
           return tree.require_xml(there).ok();
         });
}

DataObject Node::object() const { return DataObject(target_.object); }

Handle Node::observe(Callback<void(const Changes&)> observer,
                     std::vector<Change::Type> types) const {
  // Programs from before rich text repeat the records of "data" on a plain copy.
  const bool rich =
      root() != object::kDataRoot || std::ranges::count(types, Change::Type::kFormat) > 0;
  return object::observe_at(
      target_, {.callback = std::move(observer), .types = std::move(types), .rich = rich});
}

// ---- DataObject --------------------------------------------------------------------------------

DataObject DataObject::local(const Value& initial) {
  // The client id tells writers of one document apart: here is only one.
  auto doc = std::make_unique<crdt::Doc>(crdt::DocOptions{.client = 1, .cleanup = false});
  DataObject object(std::make_shared<object::LiveObject>("", "", std::move(doc), nullptr, nullptr));
  if (!initial.is_null()) object.at("") = initial;
  return object;
}

const std::shared_ptr<object::LiveObject>& DataObject::checked() const {
  if (object_ == nullptr)
    throw Error(
        Code::kUnavailable,
        "this DataObject is empty: assign it the result of open(), create() or subscribe()");
  return object_;
}

const std::string& DataObject::url() const { return checked()->url(); }
std::string DataObject::owner() const { return checked()->owner(); }
bool DataObject::may_write() const { return checked()->may_write(); }
Value DataObject::schema() const { return checked()->schema(); }

Node DataObject::top() const {
  Node node({checked(), object_->data_root(), {}});
  node.target_.path.reserve(object::kPathRoom);
  return node;
}

Node DataObject::at(std::string_view pointer) const {
  return Node({checked(), object_->data_root(),
               content::to_path(parse_pointer(encoding::to_wire_utf8(pointer)))});
}

Value DataObject::get() const { return at("").get(); }
std::vector<std::string> DataObject::keys() const { return at("").keys(); }

std::vector<std::pair<std::string, Node>> DataObject::items() const { return at("").items(); }

Node DataObject::root(std::string_view name) const {
  return Node({checked(), object_->root_name(encoding::to_wire_utf8(name)), {}});
}

std::vector<std::string> DataObject::roots() const {
  const Executor::Guard guard = checked()->enter();
  return object::roots_with_content(object_->doc());
}

std::optional<CursorLocation> DataObject::locate(const RelativePosition& cursor) const {
  const Executor::Guard guard = checked()->enter();
  const auto found = content::resolve_cursor(cursor, object_->doc());
  if (!found) return std::nullopt;
  const crdt::SharedType* top = found->type;
  while (top->parent() != nullptr) top = top->parent();
  return CursorLocation{std::string(top->root_name()), found->type->path(), found->index};
}

void DataObject::transact(const std::function<void()>& body) const { checked()->transact(body); }

void DataObject::read(const std::function<void()>& body) const {
  const Executor::Guard guard = checked()->enter();
  body();
}

Handle DataObject::observe(Callback<void(const Changes&)> observer,
                           std::vector<Change::Type> types) const {
  return at("").observe(std::move(observer), std::move(types));
}

Handle DataObject::on_observer_error(Callback<void(std::exception_ptr)> listener) const {
  return checked()->on_observer_error(std::move(listener));
}

std::size_t DataObject::unacknowledged() const { return checked()->unacknowledged(); }

std::optional<Error> DataObject::ended() const { return checked()->ended(); }

Handle DataObject::on_end(Callback<void(const Error&)> callback) const {
  return checked()->on_end(std::move(callback));
}

}  // namespace syncline
