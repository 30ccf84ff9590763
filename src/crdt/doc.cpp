// Doc, SharedType, Map, Array and Text: doors to the engine.
#include "crdt/doc.hpp"

#include "base/check.hpp"
#include "crdt/attributes.hpp"
#include "crdt/delta.hpp"
#include "crdt/engine.hpp"

namespace syncline::crdt {

Doc::Doc(DocOptions options) : engine_(std::make_unique<Engine>(*this, std::move(options))) {}
Doc::~Doc() = default;
Doc::Door::Door(std::unique_ptr<Engine> engine) : engine_(std::move(engine)) {}
Doc::Door::~Door() = default;
Engine& Doc::Door::awake() const {
  if (engine_->asleep) [[unlikely]]
    engine_->wake();
  return *engine_;
}
Engine& Doc::Door::operator*() const {
  Engine& engine = awake();
  engine.settle();
  return engine;
}

Engine& engine_of(Doc& doc) { return *doc.engine_; }

ClientId Doc::client() const { return engine_.as_it_is().client; }

void Doc::set_client(ClientId client) {
  SYNCLINE_CHECK(!engine_->in_transaction(), "the client id changes between transactions");
  SYNCLINE_CHECK(client <= encoding::kMaxSafeInteger, "a client id is below 2^53");
  SYNCLINE_CHECK(engine_->store.state(client) == 0, "a new client id was never used here");
  engine_->set_client(client);
}

void Doc::continue_client(const Doc& earlier) {
  const ClientId client = earlier.client();
  SYNCLINE_CHECK(engine_->store.state(client) == earlier.engine_->store.state(client),
                 "a client id goes on where it ended");
  continue_client(client);
}

void Doc::continue_client(ClientId client) {
  SYNCLINE_CHECK(!engine_->in_transaction(), "the client id changes between transactions");
  engine_->set_client(client);
}

void Doc::use_hot_keys() {
  Engine& engine = engine_.as_it_is();
  if (engine.hot_keys == nullptr) engine.hot_keys = std::make_unique<HotKeys>(engine.client);
}

void Doc::continue_hot_keys(const Doc& earlier, DroppedWrites dropped) {
  if (const HotKeys* const hot = earlier.engine_->hot_keys.get())
    engine_->hot_keys =
        std::make_unique<HotKeys>(hot->continued(earlier.engine_->store, engine_->store, dropped));
}

bool Doc::writes_under(ClientId id) const {
  return id == client() ||
         (engine_->hot_keys != nullptr && engine_->hot_keys->owns(engine_->store.index_of(id)));
}

const DocOptions& Doc::options() const { return engine_.as_it_is().options; }

Result<SharedType*> Doc::root(std::string_view name, TypeKind kind) {
  Engine& engine = engine_.as_it_is();
  TypeState& found = engine.root(name);
  if (found.type_kind == TypeKind::kUntyped && kind != TypeKind::kUntyped) {
    found.open(kind);
    // Yjs fills what it opens with what was put in before, in a transaction even if that is
    // nothing.
    const bool filled =
        kind == TypeKind::kArray || kind == TypeKind::kXmlFragment || kind == TypeKind::kXmlElement;
    if (filled) engine.pass_empty_transaction();
  }
  if (kind != TypeKind::kUntyped && found.type_kind != kind) {
    return Error(Code::kSchema,
                 "the root \"" + std::string(name) +
                     "\" already has another type: open it as that type, or use another name");
  }
  return &found;
}

std::vector<std::pair<std::string, TypeKind>> Doc::roots() const {
  std::vector<std::pair<std::string, TypeKind>> result;
  for (const TypeIndex index : engine_->roots()) {
    const TypeState& root = engine_->type(index);
    result.emplace_back(root.name, root.type_kind);
  }
  return result;
}

SharedType* Doc::find_root(std::string_view name) const { return engine_->find_root(name); }

Transaction* Doc::reopen() { return engine_.as_it_is().reopen(); }
void Doc::close() { engine_.as_it_is().close(); }
void Doc::close_and_rethrow() { engine_.as_it_is().close_and_throw(std::current_exception()); }

void Doc::transact_anew(FunctionRef<void(Transaction&)> body) {
  engine_.awake().change([&](RunningTransaction& transaction) { body(transaction); });
}

void Doc::transact(FunctionRef<void(Transaction&)> body, Origin origin) {
  engine_.awake().transact(std::move(origin), true,
                           [&](RunningTransaction& transaction) { body(transaction); });
}

Applied Doc::apply(Update update, Origin origin, Relay relay) {
  return engine_->apply(std::move(update), std::move(origin), relay);
}

Result<Applied> Doc::apply_update_v1(ByteView bytes, Origin origin, Relay relay) {
  return engine_->apply(bytes, UpdateFormat::kV1, std::move(origin), relay);
}

Result<Applied> Doc::apply_update_v2(ByteView bytes, Origin origin, Relay relay) {
  return engine_->apply(bytes, UpdateFormat::kV2, std::move(origin), relay);
}

StateVector Doc::unmet(const Update& update) const { return engine_->unmet(update); }

Bytes Doc::encode_state_as_update_v1(const StateVector& since) const {
  if (const Engine& engine = engine_.as_it_is(); engine.asleep && since.empty())
    return engine.encode_asleep_v1();
  return engine_->encode_state(since, UpdateFormat::kV1);
}

Bytes Doc::encode_state_as_update_v2(const StateVector& since) const {
  return engine_->encode_state(since, UpdateFormat::kV2);
}

Bytes Doc::encode_stored_state() const { return engine_->encode_stored(); }
Result<void> Doc::load_stored_state(ByteView bytes) { return engine_->load_stored(bytes); }

void Doc::load_own_state(ByteView state) {
  const bool read =
      engine_->apply(state, UpdateFormat::kV1, {}, Relay::kNo, wire::Bounds::kOwn).ok();
  SYNCLINE_CHECK(read, "a document reads what it wrote");
}

StateVector Doc::state_vector() const {
  const Engine& engine = engine_.as_it_is();
  return engine.asleep ? engine.asleep->state_vector() : engine_->store.state_vector();
}
std::size_t Doc::bytes() const { return engine_->bytes(); }
DeleteSet Doc::delete_set() const { return engine_->delete_set(); }
Snapshot Doc::snapshot() const { return {delete_set(), state_vector()}; }
bool Doc::has_pending() const { return engine_->has_pending(); }
bool Doc::has_pending_structs() const { return engine_->has_pending_structs(); }
bool Doc::has_pending_deletes() const { return engine_->has_pending_deletes(); }

Handle Doc::on_update(std::function<void(const Bytes&, Transaction&)> listener) {
  engine_->listened_to = true;
  return engine_->update_listeners.add(std::move(listener));
}

Handle Doc::on_update_v2(std::function<void(const Bytes&, Transaction&)> listener) {
  engine_->listened_to = true;
  return engine_->update_v2_listeners.make().add(std::move(listener));
}

std::vector<Subdoc> Doc::subdocs() const { return engine_->subdocs(); }

Handle Doc::on_after_transaction(std::function<void(Transaction&)> listener) {
  return engine_->make_callbacks().after_transaction.add(std::move(listener));
}

// SharedType.

TypeKind SharedType::kind() const { return state_of(*this).type_kind; }
Doc& SharedType::doc() const { return state_of(*this).engine.doc; }

std::string_view SharedType::root_name() const {
  const TypeState& state = state_of(*this);
  return state.is_root() ? std::string_view(state.name) : std::string_view();
}

std::string_view SharedType::node_name() const {
  const TypeState& state = state_of(*this);
  return state.is_root() ? std::string_view() : std::string_view(state.name);
}

SharedType* SharedType::parent() const {
  const TypeState& state = state_of(*this);
  return state.parent_type == kNone ? nullptr : &state.engine.type(state.parent_type);
}

ID SharedType::id() const {
  SYNCLINE_CHECK(!state_of(*this).is_root(), "a root has a name, not an id");
  return state_of(*this).holder_id;
}

bool SharedType::deleted() const { return state_of(*this).engine.is_deleted(state_of(*this)); }
Path SharedType::path() const { return state_of(*this).engine.path_of(state_of(*this)); }
Value SharedType::to_json() const { return state_of(*this).engine.to_json(state_of(*this), {}); }

Handle SharedType::observe(std::function<void(const Event&, Transaction&)> observer) {
  TypeState& state = state_of(*this);
  state.engine.typing.forget_caret();
  return state.observers.add(std::move(observer));
}

Handle SharedType::observe_deep(
    std::function<void(std::span<const Event>, Transaction&)> observer) {
  TypeState& state = state_of(*this);
  return state.engine.observe_deep(state, std::move(observer));
}

Value to_json(const Element& element) {
  if (const auto* value = std::get_if<Value>(&element)) return *value;
  if (const auto* type = std::get_if<SharedType*>(&element)) return (*type)->to_json();
  return Value::object();
}

Input shared(const Value& value) {
  if (!value.is_object() && !value.is_array()) return value;
  NewType made;
  if (value.is_object()) {
    made.kind = TypeKind::kMap;
    made.entries.reserve(value.members().size());
    for (const auto& [key, member] : value.members())
      made.entries.emplace_back(key, shared(member));
  } else {
    made.kind = TypeKind::kArray;
    made.values.reserve(value.items().size());
    for (const Value& item : value.items()) made.values.push_back(shared(item));
  }
  return made;
}

// Map.

Map::Map(SharedType& type) : type_(&type) {}

bool Map::has(std::string_view key) const {
  const TypeState& state = state_of(*type_);
  return state.engine.value_of(state, state.engine.find_key(key)) != kNone;
}

std::optional<Element> Map::get(std::string_view key) const {
  const TypeState& state = state_of(*type_);
  const Ref ref = state.engine.value_of(state, state.engine.find_key(key));
  if (ref == kNone) return std::nullopt;
  const Item& item = state.engine.store[ref];
  return state.engine.element(item, item.length() - 1);
}

SharedType* Map::type_at(std::string_view key) const {
  TypeState& state = state_of(*type_);
  Engine& engine = state.engine;
  const KeyIndex known = engine.find_key(key);
  const Ref ref = known != kNone ? state.map.get(known) : kNone;
  if (ref == kNone || engine.store[ref].deleted || engine.store[ref].kind != StructKind::kType)
    return nullptr;
  return &engine.type(static_cast<TypeIndex>(engine.store[ref].content()));
}

std::vector<std::string> Map::keys() const {
  const TypeState& state = state_of(*type_);
  std::vector<std::string> result;
  state.map.each_live(state.engine.store, [&](const KeyMap::Entry& entry) {
    result.emplace_back(state.engine.key_text(entry.key));
    return true;
  });
  return result;
}

std::size_t Map::size() const { return state_of(*type_).members; }

std::optional<ID> Map::entry_id(std::string_view key) const {
  const TypeState& state = state_of(*type_);
  const Ref ref = state.engine.value_of(state, state.engine.find_key(key));
  if (ref == kNone) return std::nullopt;
  const Item& item = state.engine.store[ref];
  ID id = state.engine.store.id_of(item);
  id.clock += item.length() - 1;
  return id;
}

SharedType* Map::set(std::string_view key, Input value) {
  TypeState& state = state_of(*type_);
  return state.engine.map_set(state, key, std::move(value));
}

bool Map::overwrite(std::string_view key, const Value& value, Value& old) {
  TypeState& state = state_of(*type_);
  return state.engine.overwrite(state, key, value, &old);
}

void Map::remove(std::string_view key) {
  TypeState& state = state_of(*type_);
  state.engine.map_remove(state, key);
}

// Array.

Array::Array(SharedType& type) : type_(&type) {}

std::size_t Array::size() const { return state_of(*type_).length; }

Element Array::get(std::size_t index) const {
  TypeState& state = state_of(*type_);
  SYNCLINE_CHECK(index < state.length, "Array::get: an index below size()");
  return state.engine.element_at(state, index);
}

std::vector<Element> Array::elements() const {
  const TypeState& state = state_of(*type_);
  std::vector<Element> result;
  for (Ref ref = state.first; ref != kNone; ref = state.engine.store[ref].right) {
    const Item& item = state.engine.store[ref];
    if (item.visible()) state.engine.elements(item, result);
  }
  return result;
}

Result<void> Array::insert(std::size_t index, std::vector<Input> values) {
  TypeState& state = state_of(*type_);
  return state.engine.list_insert(state, index, std::move(values));
}

Result<void> Array::push(std::vector<Input> values) {
  TypeState& state = state_of(*type_);
  return state.engine.list_push(state, std::move(values));
}

void Array::replace(std::size_t index, Input value) {
  TypeState& state = state_of(*type_);
  state.engine.list_replace(state, index, std::move(value));
}

Result<void> Array::remove(std::size_t index, std::size_t length) {
  TypeState& state = state_of(*type_);
  return state.engine.list_remove(state, index, length);
}

// Text.

namespace {

std::vector<std::pair<std::string, Element>> attributes_of(SharedType& type) {
  const Map map(type);
  std::vector<std::pair<std::string, Element>> result;
  for (std::string& name : map.keys()) {
    Element value = *map.get(name);
    result.emplace_back(std::move(name), std::move(value));
  }
  return result;
}

// What is no single keystroke at the caret. Apart, so that those save no registers for it.
[[gnu::noinline]] void insert_text(SharedType& type, std::size_t index, std::string_view text) {
  Engine& engine = as_it_is(type).engine;
  if (engine.may_defer() && engine.typing.go_on_typing(as_it_is(type), index, text)) return;
  engine.text_insert(state_of(type), index, text);
}

[[gnu::noinline]] void remove_text(SharedType& type, std::size_t index, std::size_t length) {
  TypeState& state = state_of(type);
  state.engine.text_remove(state, index, length);
}

}  // namespace

Text::Text(SharedType& type) : type_(&type) {}

std::size_t Text::size() const {
  const TypeState& state = as_it_is(*type_);
  return state.engine.asleep ? state.engine.asleep->text(state.name).length
                             : state_of(*type_).length;
}

std::string Text::string() const {
  const TypeState& state = as_it_is(*type_);
  if (state.engine.asleep) return std::string(state.engine.asleep->text(state.name).text);
  return state.engine.text_of(state_of(*type_));
}

std::string Text::slice(std::size_t index, std::size_t length) const {
  TypeState& state = state_of(*type_);
  return state.engine.text_slice(state, index, length);
}

Value Text::attributes_at(std::size_t index) const {
  TypeState& text = state_of(*type_);
  const Attributes held =
      text.engine.attributes_behind(text, text.engine.find_position(text, index).item);
  return held.empty() ? Value() : held.to_object();
}

std::vector<TextPart> Text::delta() const { return to_delta(state_of(*type_), {}); }

std::vector<TextPart> Text::delta(const Snapshot* at, const Snapshot* previous) const {
  return delta_between(state_of(*type_), at, previous);
}

void Text::insert(std::size_t index, std::string_view text) {
  const TypeState& here = as_it_is(*type_);
  Engine& engine = here.engine;
  if (text.size() == 1 && engine.may_defer() && engine.typing.go_on_typing(here, index, text[0]))
    return;
  insert_text(*type_, index, text);
}

void Text::insert(std::size_t index, std::string_view text, const Value& attributes) {
  TypeState& state = state_of(*type_);
  const Attributes given(attributes);
  state.engine.text_insert(state, index, text, &given);
}

Result<void> Text::insert_embed(std::size_t index, Input embed, const Value& attributes) {
  TypeState& state = state_of(*type_);
  const Attributes given(attributes);
  return state.engine.text_embed(state, index, std::move(embed),
                                 attributes.is_null() ? nullptr : &given);
}

Result<void> Text::format(std::size_t index, std::size_t length, const Value& attributes) {
  TypeState& state = state_of(*type_);
  return state.engine.text_format(state, index, length, Attributes(attributes));
}

Result<void> Text::apply_delta(Delta delta) {
  TypeState& state = state_of(*type_);
  return state.engine.text_apply_delta(state, std::move(delta));
}

std::optional<Element> Text::attribute(std::string_view name) const {
  return Map(*type_).get(name);
}
std::vector<std::pair<std::string, Element>> Text::attributes() const {
  return attributes_of(*type_);
}
SharedType* Text::set_attribute(std::string_view name, Input value) {
  return Map(*type_).set(name, std::move(value));
}
void Text::remove_attribute(std::string_view name) { Map(*type_).remove(name); }

void Text::remove(std::size_t index, std::size_t length) {
  const TypeState& here = as_it_is(*type_);
  Engine& engine = here.engine;
  if (engine.may_defer() && engine.typing.go_on_erasing(here, index, length)) return;
  remove_text(*type_, index, length);
}

// XML. Children are a list, attributes a map, as those of any other type.

XmlFragment::XmlFragment(SharedType& type) : type_(&type) {}

std::size_t XmlFragment::size() const { return Array(*type_).size(); }
Element XmlFragment::get(std::size_t index) const { return Array(*type_).get(index); }
std::vector<Element> XmlFragment::children() const { return Array(*type_).elements(); }

std::string XmlFragment::string() const {
  const TypeState& state = state_of(*type_);
  return state.engine.xml_string(state, {}, 0);
}

Result<void> XmlFragment::insert(std::size_t index, std::vector<Input> children) {
  return Array(*type_).insert(index, std::move(children));
}

Result<void> XmlFragment::push(std::vector<Input> children) {
  return Array(*type_).push(std::move(children));
}

Result<void> XmlFragment::remove(std::size_t index, std::size_t length) {
  return Array(*type_).remove(index, length);
}

std::optional<Element> XmlElement::attribute(std::string_view name) const {
  return Map(*type_).get(name);
}
std::vector<std::pair<std::string, Element>> XmlElement::attributes() const {
  return attributes_of(*type_);
}
SharedType* XmlElement::set_attribute(std::string_view name, Input value) {
  return Map(*type_).set(name, std::move(value));
}
void XmlElement::remove_attribute(std::string_view name) { Map(*type_).remove(name); }

}  // namespace syncline::crdt
