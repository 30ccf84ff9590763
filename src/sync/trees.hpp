// The trees of documents, as a replica compares them: what is there, and what differs.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "base/check.hpp"
#include "crdt/copy.hpp"
#include "crdt/doc.hpp"
#include "object/difference.hpp"
#include "object/live_object.hpp"
#include "syncline/changes.hpp"
#include "syncline/value.hpp"

namespace syncline::sync {

/// For std::visit.
template <typename... Handlers>
struct Cases : Handlers... {
  using Handlers::operator()...;
};
template <typename... Handlers>
Cases(Handlers...) -> Cases<Handlers...>;

/// The tree of a document; nullptr where its root "data" is something else.
inline crdt::SharedType* tree_of(crdt::Doc& doc) {
  const Result<crdt::SharedType*> root = doc.root(object::kDataRoot, crdt::TypeKind::kMap);
  return root.ok() ? *root : nullptr;
}

inline std::optional<Value> value_of(crdt::Doc& doc) {
  crdt::SharedType* const root = tree_of(doc);
  return root != nullptr ? std::optional(root->to_json()) : std::nullopt;
}

/// The JSON changes of the tree, for finding conflicts. Rejected edits need restorable_difference.
inline Changes difference(crdt::Doc& from, crdt::Doc& to) {
  crdt::SharedType* const before = tree_of(from);
  crdt::SharedType* const after = tree_of(to);
  if (before == nullptr || after == nullptr) return {};
  return object::difference(*before, *after);
}

inline SharedBytes state_of(const crdt::Doc& doc) { return share(doc.encode_state_as_update_v1()); }

/// A document without these units.
inline std::unique_ptr<crdt::Doc> without(const crdt::Doc& doc, const crdt::IdSet& units) {
  std::unique_ptr<crdt::Doc> rest = crdt::copy_of(doc, {.client = 0});
  crdt::Update deletion;
  deletion.deletes = units;
  rest->apply(std::move(deletion));
  return rest;
}

/// REQUIRES: this process encoded `own`.
inline crdt::Update decoded(const Bytes& own) {
  Result<crdt::Update> update = crdt::decode_update_v1(own);
  SYNCLINE_CHECK(update.ok(), "an update of our own document cannot be read");
  return *std::move(update);
}

}  // namespace syncline::sync
