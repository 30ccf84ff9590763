#include "crdt/unchanged.hpp"

#include "crdt/engine.hpp"
#include "crdt/tuning.hpp"

namespace syncline::crdt {
namespace {

/// Walks two documents side by side, and stops at the first difference.
class PairedWalk {
 public:
  PairedWalk(const Engine& from, const Engine& to) : from_(from), to_(to) {}

  bool same_types(const TypeState& a, const TypeState& b, int depth) const {
    return depth <= tuning::kJsonDepthMax && a.type_kind == b.type_kind && a.name == b.name &&
           a.length == b.length && a.members == b.members && same_members(a, b, depth) &&
           same_sequences(a.first, b.first, depth);
  }

 private:
  static Ref skip_deleted(const StructStore& store, Ref ref) {
    while (ref != kNone && store[ref].deleted) ref = store[ref].right;
    return ref;
  }

  bool same_members(const TypeState& a, const TypeState& b, int depth) const {
    return a.map.each_live(from_.store, [&](const KeyMap::Entry& entry) {
      const Ref other = to_.value_of(b, to_.find_key(from_.key_text(entry.key)), {});
      return other != kNone && same_items(from_.store[entry.item], to_.store[other], depth);
    });
  }

  bool same_sequences(Ref a, Ref b, int depth) const {
    for (;; a = from_.store[a].right, b = to_.store[b].right) {
      a = skip_deleted(from_.store, a);
      b = skip_deleted(to_.store, b);
      if (a == kNone || b == kNone) return a == b;
      if (!same_items(from_.store[a], to_.store[b], depth)) return false;
    }
  }

  /// Equal IDs are not enough: a partial copy has other content under them.
  bool same_items(const Item& a, const Item& b, int depth) const {
    if (a.kind != b.kind || a.length() != b.length() || from_.store.id_of(a) != to_.store.id_of(b))
      return false;
    if (a.kind == StructKind::kType)
      return same_types(from_.type(static_cast<TypeIndex>(a.content())),
                        to_.type(static_cast<TypeIndex>(b.content())), depth + 1);
    if (a.kind == StructKind::kString) return from_.store.text(a) == to_.store.text(b);
    if (a.kind != StructKind::kAny) return false;
    for (std::uint64_t offset = 0; offset < a.length(); ++offset)
      if (from_.store.value(a, offset) != to_.store.value(b, offset)) return false;
    return true;
  }

  const Engine& from_;
  const Engine& to_;
};

}  // namespace

bool is_unchanged(const SharedType& from, const SharedType& to) {
  const TypeState& a = state_of(from);
  const TypeState& b = state_of(to);
  return PairedWalk(a.engine, b.engine).same_types(a, b, 0);
}

}  // namespace syncline::crdt
