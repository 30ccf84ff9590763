// The engine's nouns, which this layer uses without their namespace.
#pragma once

#include "crdt/doc.hpp"
#include "crdt/types.hpp"

namespace syncline::content {

using crdt::Array;
using crdt::Delta;
using crdt::Doc;
using crdt::Element;
using crdt::ID;
using crdt::Input;
using crdt::Map;
using crdt::NewType;
using crdt::shared;
using crdt::SharedType;
using crdt::Subdoc;
using crdt::Text;
using crdt::TextOp;
using crdt::TextPart;
using crdt::Transaction;
using crdt::TypeKind;
using crdt::XmlFragment;

/// Returns nullptr for a plain value or a subdocument.
inline SharedType* type_in(const Element& element) {
  const auto* type = std::get_if<SharedType*>(&element);
  return type != nullptr ? *type : nullptr;
}

inline bool is_type(const Element& element, TypeKind kind) {
  const SharedType* type = type_in(element);
  return type != nullptr && type->kind() == kind;
}

}  // namespace syncline::content
