#include "room/request_copy.hpp"

#include "access/mask.hpp"
#include "content/tree.hpp"
#include "crdt/excerpt.hpp"
#include "encoding/utf16.hpp"

namespace syncline::room {
namespace {

using access::Mask;
using crdt::TypeKind;

std::unique_ptr<crdt::Doc> document_of(const Bytes& state) {
  auto doc = std::make_unique<crdt::Doc>(crdt::DocOptions{.cleanup = false});
  doc->load_own_state(state);
  return doc;
}

std::vector<std::string> tokens_in_data(const crdt::Doc& doc, const bus::Place& place) try {
  const bool is_json = place.root == "data" && (place.kind.empty() || place.kind == "map") &&
                       crdt::kind_of_root(doc, place.root) == TypeKind::kMap;
  return is_json ? parse_pointer(place.pointer) : std::vector<std::string>();
} catch (const Error&) {
  return {};
}

/// Whether a copy for `sight` needs an earlier value of a key beside `last`, its last one.
bool needs_earlier_value(const ObjectState& state, const access::Sight& sight, crdt::ID last) {
  const auto until = crdt::has_origin(*state.doc, last) ? std::optional(last) : std::nullopt;
  const auto values = Mask(sight, *state.doc, state.authorship).earlier_values(last, until);
  return values.has_collected && values.last_present;
}

}  // namespace

std::unique_ptr<crdt::Doc> visible_copy(const ObjectState& state, const access::Sight& sight) {
  Mask mask(sight, *state.doc, state.authorship);
  if (const std::optional<Bytes> small = mask.small_state(Mask::Marked::kNo))
    return document_of(*small);
  return document_of(mask.apply(state.doc->encode_state_as_update_v1(), Mask::Marked::kNo).update);
}

std::optional<PathCopy> PathCopy::of(const ObjectState& state, const access::Sight* sight,
                                     const bus::Place& place) {
  const crdt::Doc& doc = *state.doc;
  std::vector<std::string> tokens = tokens_in_data(doc, place);
  if (tokens.empty()) return std::nullopt;
  PathCopy copy;
  crdt::Excerpt excerpt(doc);
  crdt::TypeView type{.root = "data", .kind = TypeKind::kMap};
  for (std::string& token : tokens) {
    std::optional<crdt::ID> item;
    copy.slot_.reset();
    if (type.kind == TypeKind::kArray) {
      crdt::SharedType& list = *crdt::live_type_at(doc, *type.holder);
      const std::size_t size = crdt::Array(list).size();
      const std::optional<std::size_t> index = content::index_of(token, size);
      if (token != "-" && (!index || *index >= size)) return std::nullopt;
      if (token != "-") item = content::element_id(list, *index);
      if (item) token = "0";
      copy.has_lists_ = true;
      copy.slot_ = {*type.holder, item, crdt::unit_before(doc, type, item),
                    item ? crdt::unit_after(doc, type, item) : std::nullopt};
    } else if (const auto last = crdt::value_at(doc, type, encoding::to_wire_utf8(token))) {
      item = crdt::ID{last->id.client, last->end() - 1};
      if (sight != nullptr && needs_earlier_value(state, *sight, *item)) return std::nullopt;
    }
    if (!item) break;
    excerpt.add_alone(*item);
    const crdt::SharedType* const inner = crdt::live_type_at(doc, *item);
    if (inner == nullptr) break;
    type = {.holder = item, .kind = inner->kind()};
    if (&token != &tokens.back() && (type.kind == TypeKind::kMap || type.kind == TypeKind::kArray))
      continue;
    excerpt.add_content(*item);
    break;
  }
  Mask::Masked part{excerpt.encode({})};
  if (sight != nullptr)
    part = Mask(*sight, doc, state.authorship).apply(part.update, Mask::Marked::kNo);
  copy.doc_ = document_of(part.update);
  if (!copy.doc_->root("data", TypeKind::kMap).ok()) return std::nullopt;
  copy.pointer_ = to_pointer(content::to_path(std::move(tokens)));
  copy.is_masked_ = part.differs;
  return copy;
}

void PathCopy::restore_neighbours(crdt::Update& update) const {
  if (!slot_) return;
  for (auto& [client, structs] : update.structs) {
    for (crdt::Struct& one : structs) {
      const auto is_element = [this](const crdt::OptionalId& id) {
        return id && id == slot_->element;
      };
      if (one.holder != slot_->list && !is_element(one.origin) && !is_element(one.right_origin))
        continue;
      if (!one.origin) one.origin = slot_->left;
      if (!one.right_origin) one.right_origin = slot_->right;
      if (one.origin || one.right_origin) one.holder.reset();
    }
  }
}

}  // namespace syncline::room
