#include "object/initial.hpp"

#include "content/stored_kind.hpp"
#include "object/live_object.hpp"

namespace syncline::object {

Result<void> fill_initial(crdt::Doc& doc, const Value& initial, content::TypedForms typed_forms) {
  if (!initial.is_object())
    return Error(Code::kMalformed, "a data object begins as a JSON object, {\"name\": value, …}");
  Result<void> filled;
  doc.transact([&](crdt::Transaction&) {
    Result<crdt::SharedType*> root = doc.root(kDataRoot, crdt::TypeKind::kMap);
    SYNCLINE_CHECK(root.ok(), "a new document has a root of another kind");
    filled = content::fill_map(crdt::Map(**root), initial, typed_forms);
  });
  return filled;
}

}  // namespace syncline::object
