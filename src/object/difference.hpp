// Compares two versions of a document and returns change records, parents first.
#pragma once

#include <functional>
#include <string_view>

#include "crdt/doc.hpp"
#include "object/resume/context.hpp"

namespace syncline::object {

enum class Detail {
  kJson,        ///< only changes that the JSON form shows
  kRich,        ///< also formats, embeds and the inside of XML
  kRestorable,  ///< also Change::context, so that `resume` can repeat them elsewhere
};

/// Returns the JSON changes between two maps. Members are compared one by one. A list or text gives
/// several splices if it only grew or only shrank, and otherwise one.
Changes difference(crdt::SharedType& from, crdt::SharedType& to);

/// Tells whether another client has moved or removed a record. Its changes then carry its content.
using IsGone = std::function<bool(crdt::ID record)>;
/// Tells whether a type has to be compared, if the caller knows where the documents differ.
using MayDiffer = std::function<bool(crdt::ID type)>;

/// Returns the changes of one root.
Changes difference(crdt::Doc& from, crdt::Doc& to, std::string_view root, Detail detail,
                   const IsGone& is_gone = {}, const MayDiffer& may_differ = {});

/// Returns the changes of all roots, with Detail::kRestorable.
Changes restorable_difference(crdt::Doc& from, crdt::Doc& to, const IsGone& is_gone = {},
                              const MayDiffer& may_differ = {});
/// The same, with their contexts as structs.
Writes restorable_writes(crdt::Doc& from, crdt::Doc& to, const IsGone& is_gone = {},
                         const MayDiffer& may_differ = {});

}  // namespace syncline::object
