#include "room/write/equal_moves.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "access/touches.hpp"
#include "content/rich_values.hpp"
#include "content/source.hpp"

namespace syncline::room {
namespace {

using content::ContentNode;

bool is_same_content(ContentNode& a, ContentNode& b) {
  for (ContentNode* const node : {&a, &b}) std::ranges::sort(node->entries, {}, &ContentNode::key);
  return a.kind == b.kind && a.type == b.type && a.text == b.text && a.value == b.value &&
         a.key == b.key && a.formats == b.formats &&
         std::ranges::equal(a.entries, b.entries, is_same_content) &&
         std::ranges::equal(a.children, b.children, is_same_content);
}

/// Finds the lists that the new elements of an update are in.
class NewElements {
 public:
  explicit NewElements(const access::Touches& touches) {
    for (const access::NewStruct& added : touches.structs) {
      if (added.touch == access::kNoTouch) continue;
      const access::Touch& touch = touches.touches[added.touch];
      // The content of a new element belongs to that element's touch.
      if (!touch.entry && added.holder == touch.node.type.holder)
        lists_.emplace(crdt::ID{added.from->id.client, added.end() - 1},
                       Run{added.begin, touch.node.type});
    }
  }

  bool is_in(crdt::ID element, const crdt::TypeView& list) const {
    const auto found = lists_.lower_bound(element);
    if (found == lists_.end() || found->first.client != element.client) return false;
    const auto& [begin, its] = found->second;
    return begin <= element.clock && its.holder == list.holder &&
           (list.holder || its.root == list.root);
  }

 private:
  struct Run {
    crdt::Clock begin;
    crdt::TypeView list;
  };
  /// By the last unit of each struct.
  std::map<crdt::ID, Run> lists_;
};

}  // namespace

EqualMoves find_equal_moves(const crdt::Update& update, const crdt::Doc& doc,
                            const access::Authors& authors, std::span<const crdt::Move> moves) {
  EqualMoves equal;
  if (moves.empty()) return equal;
  const access::Touches touches = access::trace(update, doc, authors);
  const NewElements elements(touches);
  std::vector<crdt::Move> within;
  std::set<crdt::ID> named;
  for (const crdt::Move& move : moves) {
    const crdt::UnitView unit = *crdt::unit_at(doc, move.from);
    if (!unit.is_gc() && !unit.key && update.deletes.contains(move.from) &&
        elements.is_in(move.to, unit.parent) && named.insert(move.from).second &&
        named.insert(move.to).second)
      within.push_back(move);
  }
  if (within.empty()) return equal;
  const std::unique_ptr<crdt::Doc> copies = crdt::copies_in(update, within);
  if (!access::has_all_structs(*copies, touches)) return equal;
  for (const crdt::Move& move : within) {
    const std::optional<crdt::Element> source = crdt::live_element_at(doc, move.from);
    const std::optional<crdt::Element> copy = crdt::live_element_at(*copies, move.to);
    if (!source || !copy) continue;
    Result<ContentNode> before = content::read_content(*source);
    Result<ContentNode> after = content::read_content(*copy);
    if (!before.ok() || !after.ok() || !is_same_content(*before, *after)) continue;
    equal.sources.add(move.from.client, move.from.clock, 1);
    equal.units.push_back(move);
    if (content::type_in(*source) == nullptr) continue;
    const std::vector<crdt::ID> old_parts = content::parts_of(*content::type_in(*source));
    const std::vector<crdt::ID> new_parts = content::parts_of(*content::type_in(*copy));
    for (std::size_t i = 0; i < old_parts.size() && old_parts.size() == new_parts.size(); ++i)
      equal.units.push_back({old_parts[i], new_parts[i]});
  }
  return equal;
}

}  // namespace syncline::room
