#include "access/stored.hpp"

#include <algorithm>

#include "content/rich_values.hpp"

namespace syncline::access {
namespace {

using crdt::StructKind;
using crdt::TypeKind;
using crdt::UnitView;

crdt::ID last_of(const UnitView& unit) { return {unit.id.client, unit.end() - 1}; }

}  // namespace

Stored::Stored(Value plain) : plain_(std::make_shared<const Value>(std::move(plain))) {}

Stored Stored::root(const crdt::Doc& doc, std::string_view name) {
  Stored root;
  if (doc.find_root(name) == nullptr) return root;
  root.doc_ = &doc;
  root.type_ = crdt::root_at(doc, name);
  return root;
}

Stored Stored::at(const crdt::Doc& doc, crdt::ID item) {
  const std::optional<UnitView> unit = crdt::unit_at(doc, item);
  if (!unit || unit->is_gc() || unit->deleted) return {};
  Stored value;
  if (unit->kind != StructKind::kType) {
    std::optional<crdt::Element> element = crdt::live_element_at(doc, item);
    Value* const plain = element ? std::get_if<Value>(&*element) : nullptr;
    // A subdocument, or characters outside a text, equal only their own encoding.
    const auto encoded = [&] {
      const std::vector<crdt::Struct> structs = crdt::structs_of(doc, item, item.clock + 1);
      const ByteView bytes = view_of(structs.front().text());
      return Value(Value::Binary(bytes.begin(), bytes.end()));
    };
    value = Stored(plain != nullptr ? std::move(*plain) : encoded());
  }
  value.doc_ = &doc;
  value.type_ = {.holder = item, .kind = unit->type};
  value.item_ = item;
  return value;
}

Stored::Kind Stored::kind() const {
  if (plain_)
    return plain_->is_object() ? Kind::kObject : plain_->is_array() ? Kind::kList : Kind::kScalar;
  if (doc_ == nullptr) return Kind::kMissing;
  if (type_.kind == TypeKind::kMap || type_.kind == TypeKind::kUntyped) return Kind::kObject;
  if (type_.kind == TypeKind::kArray) return Kind::kList;
  return content::is_text(type_.kind) ? Kind::kText : Kind::kXml;
}

Stored Stored::inner(const Value& part) const {
  Stored value = *this;
  value.plain_ = std::shared_ptr<const Value>(plain_, &part);
  return value;
}

Stored Stored::member(std::string_view key) const {
  if (is_type()) {
    const std::optional<UnitView> unit = crdt::value_at(*doc_, type_, key);
    return unit ? at(*doc_, last_of(*unit)) : Stored();
  }
  const Value* const part = kind() == Kind::kObject ? plain_->find(key) : nullptr;
  return part != nullptr ? inner(*part) : Stored();
}

std::vector<Stored::Member> Stored::members() const {
  std::vector<Member> all;
  if (is_type()) {
    crdt::each_value(*doc_, type_, [&](const UnitView& unit) {
      if (unit.key) all.emplace_back(*unit.key, at(*doc_, last_of(unit)));
    });
  } else if (kind() == Kind::kObject) {
    for (const auto& [key, part] : plain_->members()) all.emplace_back(key, inner(part));
  }
  std::ranges::sort(all, {}, &Member::first);
  return all;
}

std::vector<Stored> Stored::elements() const {
  std::vector<Stored> all;
  if (is_type()) {
    crdt::each_value(*doc_, type_, [&](const UnitView& unit) {
      if (unit.key || (unit.kind != StructKind::kType && crdt::in_text(type_.kind, unit.kind)))
        return;
      for (crdt::ID id = unit.id; id.clock < unit.end(); ++id.clock) all.push_back(at(*doc_, id));
    });
  } else if (kind() == Kind::kList) {
    for (const Value& part : plain_->items()) all.push_back(inner(part));
  }
  return all;
}

std::optional<Value> Stored::scalar() const {
  if (kind() == Kind::kScalar) return *plain_;
  if (kind() != Kind::kText || !item_) return std::nullopt;
  return crdt::Text(*crdt::live_type_at(*doc_, *item_)).string();
}

std::string Stored::fingerprint() const {
  encoding::Writer out;
  write(out);
  return std::string(text_of(out.take()));
}

void Stored::write(encoding::Writer& out) const {
  const std::vector<Member> named = members();
  const std::vector<Stored> listed = elements();
  crdt::SharedType* const type = is_type() ? crdt::live_type_at(*doc_, *item_) : nullptr;
  const TextDelta delta =
      kind() == Kind::kText ? content::to_text_delta(crdt::Text(*type).delta()) : TextDelta();
  const bool is_string = kind() == Kind::kText && named.empty() && !content::is_rich(delta);
  out.u8(static_cast<std::uint8_t>(is_string ? Kind::kScalar : kind()));
  if (is_string || kind() == Kind::kScalar) return out.any(*scalar());
  if (kind() == Kind::kText) out.any(delta_to_value(delta));
  if (kind() == Kind::kXml) out.var_bytes(view_of(type->node_name()));
  out.var_uint(named.size());
  for (const auto& [key, value] : named) {
    out.var_bytes(view_of(key));
    value.write(out);
  }
  out.var_uint(listed.size());
  for (const Stored& value : listed) value.write(out);
}

}  // namespace syncline::access
