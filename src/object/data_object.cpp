// The handles a program holds: each operation enters the object and becomes one call of its Tree.
#include "syncline/data_object.hpp"

#include <algorithm>

#include "content/cursor.hpp"
#include "encoding/utf16.hpp"
#include "object/live_object.hpp"

namespace syncline {
namespace {

using content::Found;
using content::Tree;
using crdt::TypeKind;

Path below(Path path, Step step) {
  path.push_back(std::move(step));
  return path;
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

}  // namespace

// ---- Node --------------------------------------------------------------------------------------

Node Node::operator[](std::string_view key) const {
  return {object_, root_, below(path_, std::string(key))};
}

Node Node::at(std::size_t index) const { return {object_, root_, below(path_, index)}; }

const Node& Node::operator=(const Value& value) const {
  if (value.is_object() || value.is_array()) {
    assign(value, detail::Shape::value(), nullptr);
    return *this;
  }
  object_->write(root_, object::root_kind_for(path_, value), [&](Tree& tree) -> Result<void> {
    SYNCLINE_TRY(object_->check_size(tree, path_, value));
    return tree.set(path_, value);
  });
  return *this;
}

const Node& Node::operator=(const Node& other) const&& { return *this = other.get(); }

void Node::assign(const Value& value, const detail::Shape& shape, const void* holder) const {
  object_->assign(root_, path_, value, {.shape = &shape}, holder);
}

void Node::assign_parts(const Value& value) const {
  assign(value, detail::Shape::container(), nullptr);
}

void Node::replace(const Value& value) const {
  object_->assign(root_, path_, value, {.grain = content::Grain::kReplace});
}

std::optional<Value> Node::copy(void* holder) const { return object_->copy(root_, path_, holder); }

void Node::check(const Value& value) const { object_->check_value(root_, path_, value).or_throw(); }

bool Node::exists() const {
  return object_->read(root_, [&](const Tree& tree) {
    const Found found = tree.find(path_);
    return found.found() && !is_empty_root(found);
  });
}

Value Node::get() const {
  return object_->read(root_, [&](const Tree& tree) {
    if (tree.root().kind() == TypeKind::kUntyped)
      throw Error(Code::kNotFound, "the root " + Value(root_).to_json() + " is empty");
    return tree.get(path_).take_or_throw();
  });
}

std::optional<Value> Node::peek() const {
  return object_->read(root_, [&](const Tree& tree) -> std::optional<Value> {
    const Found found = tree.find(path_);
    if (!found.found() || is_empty_root(found)) return std::nullopt;
    return to_json(found.element);
  });
}

std::size_t Node::size() const {
  return object_->read(
      root_, [&](const Tree& tree) { return size_of(tree.require(path_).take_or_throw()); });
}

std::vector<std::string> Node::keys() const {
  return object_->read(
      root_, [&](const Tree& tree) { return keys_of(tree.require(path_).take_or_throw()); });
}

std::vector<std::pair<std::string, Node>> Node::items() const {
  std::vector<std::pair<std::string, Node>> members;
  for (const std::string& key : keys()) members.emplace_back(key, (*this)[key]);
  return members;
}

Node::Iterator Node::begin() const { return {end().list_, 0}; }

Node::Iterator Node::end() const {
  return {std::make_shared<const Node>(*this), object_->read(root_, [&](const Tree& tree) {
            return length_of_list(tree.require(path_).take_or_throw());
          })};
}

void Node::push_back(const Value& value) const {
  object_->write(root_, object::root_kind_for(path_, TypeKind::kArray),
                 [&](Tree& tree) -> Result<void> {
                   SYNCLINE_TRY(object_->check_size(tree, path_, value));
                   return tree.push_back(path_, value);
                 });
}

void Node::insert(std::size_t index, const Value& value) const {
  object_->write(root_, object::root_kind_for(path_, TypeKind::kArray),
                 [&](Tree& tree) -> Result<void> {
                   SYNCLINE_TRY(object_->check_size(tree, path_, value));
                   return tree.insert(path_, index, value);
                 });
}

void Node::erase(std::size_t index, std::size_t count) const {
  object_->write(root_, TypeKind::kUntyped,
                 [&](Tree& tree) { return tree.erase(path_, index, count); });
}

void Node::remove() const {
  object_->write(root_, TypeKind::kUntyped, [&](Tree& tree) { return tree.remove(path_); });
}

LiveText Node::text() const {
  // One guard over both: nobody may come between the look and the change.
  const Executor::Guard guard = object_->enter();
  if (path_.empty()) {
    object_->read(
        root_, [](const Tree& tree) { tree.require_text({}).take_or_throw(); }, TypeKind::kText);
  } else if (!object_->read(
                 root_, [&](const Tree& tree) { return is_text_or_string(tree.find(path_)); })) {
    object_->write(root_, object::root_kind_for(path_, TypeKind::kText),
                   [&](Tree& tree) { return tree.make_text(path_); });
  }
  return {object_, root_, path_};
}

bool Node::is_text() const {
  return object_->read(root_, [&](const Tree& tree) {
    const Found found = tree.find(path_);
    return found.found() && found.type(TypeKind::kText) != nullptr;
  });
}

LiveXml Node::xml() const {
  const Executor::Guard guard = object_->enter();
  if (path_.empty()) {
    object_->read(
        root_, [](const Tree& tree) { tree.require_xml({}).take_or_throw(); },
        TypeKind::kXmlFragment);
  } else if (!is_xml()) {
    object_->write(root_, object::root_kind_for(path_, TypeKind::kXmlFragment),
                   [&](Tree& tree) { return tree.make_xml(path_); });
  }
  return {object_, root_, path_};
}

bool Node::is_xml() const {
  return object_->read(root_, [&](const Tree& tree) { return tree.require_xml(path_).ok(); });
}

DataObject Node::object() const { return DataObject(object_); }

Handle Node::observe(std::function<void(const Changes&)> observer,
                     std::vector<Change::Type> types) const {
  // Programs from before rich text repeat the records of "data" on a plain copy.
  const bool rich =
      root_ != object::kDataRoot || std::ranges::count(types, Change::Type::kFormat) > 0;
  return object_->observe({std::move(observer), path_, std::move(types), root_, rich});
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

Node DataObject::operator[](std::string_view key) const {
  return {checked(), object::kDataRoot, {Step(std::string(key))}};
}

Node DataObject::at(std::string_view pointer) const {
  return {checked(), object::kDataRoot, content::to_path(parse_pointer(pointer))};
}

Value DataObject::get() const { return at("").get(); }
std::vector<std::string> DataObject::keys() const { return at("").keys(); }

std::vector<std::pair<std::string, Node>> DataObject::items() const { return at("").items(); }

Node DataObject::root(std::string_view name) const {
  return {checked(), encoding::to_wire_utf8(name), {}};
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

Handle DataObject::observe(std::function<void(const Changes&)> observer,
                           std::vector<Change::Type> types) const {
  return at("").observe(std::move(observer), std::move(types));
}

Handle DataObject::on_observer_error(std::function<void(std::exception_ptr)> listener) const {
  return checked()->on_observer_error(std::move(listener));
}

std::size_t DataObject::unacknowledged() const { return checked()->unacknowledged(); }

std::optional<Error> DataObject::ended() const { return checked()->ended(); }

Handle DataObject::on_end(std::function<void(const Error&)> callback) const {
  return checked()->on_end(std::move(callback));
}

}  // namespace syncline
