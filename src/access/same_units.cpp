#include "access/same_units.hpp"

#include <algorithm>

#include "crdt/inspect.hpp"
#include "encoding/utf16.hpp"

namespace syncline::access {
namespace {

using crdt::Clock;
using crdt::Struct;
using crdt::StructKind;

std::optional<std::string> another_author(const Authors& authors, crdt::ID from, Clock end,
                                          std::string_view writer) {
  while (from.clock < end) {
    const auto author = authors.author_of(from);
    if (author && *author != writer) return std::string(*author);
    from.clock = authors.same_author_until(from, end);
  }
  return std::nullopt;
}

/// Some units of a struct, from its unit `at` on.
struct Slice {
  const Struct& of;
  const crdt::Content& content;
  std::uint64_t at;

  std::optional<crdt::ID> origin() const {
    return at == 0 ? of.origin : crdt::ID{of.id.client, of.id.clock + at - 1};
  }
};

template <typename Range>
bool same_range(const Range& a, std::uint64_t from_a, const Range& b, std::uint64_t from_b,
                std::uint64_t count) {
  return std::equal(a.begin() + static_cast<std::ptrdiff_t>(from_a),
                    a.begin() + static_cast<std::ptrdiff_t>(from_a + count),
                    b.begin() + static_cast<std::ptrdiff_t>(from_b));
}

bool same(const Slice& a, const Slice& b, std::uint64_t count) {
  if (!a.of.is_item() || !b.of.is_item()) return true;
  if (a.origin() != b.origin() || a.of.right_origin != b.of.right_origin) return false;
  if (!a.origin() && !a.of.right_origin &&
      (a.of.holder != b.of.holder || a.of.root() != b.of.root() || a.of.key() != b.of.key()))
    return false;
  if (a.of.kind == StructKind::kDeleted || b.of.kind == StructKind::kDeleted) return true;
  if (a.of.kind != b.of.kind) return false;
  const crdt::Content& left = a.content;
  const crdt::Content& right = b.content;
  if (a.of.kind == StructKind::kString)
    return same_range(encoding::to_utf16(left.text), a.at, encoding::to_utf16(right.text), b.at,
                      count);
  if (a.of.kind == StructKind::kAny)
    return same_range(left.values, a.at, right.values, b.at, count);
  if (a.of.kind == StructKind::kJson) return same_range(left.json, a.at, right.json, b.at, count);
  return left.text == right.text && left.json == right.json && left.bytes == right.bytes &&
         a.of.type == b.of.type && left.values == right.values;
}

/// Whether `doc` has an item before `end` that `structs` has collected and `deletes` lacks. A copy
/// with these structs would skip that item as known.
bool hides_item(const crdt::Doc& doc, const std::vector<Struct>& structs,
                const crdt::IdSet& deletes, Clock end) {
  for (const Struct& ours : structs) {
    if (ours.kind != StructKind::kGC) continue;
    const Clock until = std::min(ours.id.clock + ours.length, end);
    if (ours.id.clock >= until) continue;
    for (const Struct& theirs : crdt::structs_of(doc, ours.id, until)) {
      if (!theirs.is_item()) continue;
      const std::uint64_t length = std::min<std::uint64_t>(theirs.length, until - theirs.id.clock);
      const auto deleted = deletes.intersection({theirs.id.client, theirs.id.clock, length});
      if (deleted.empty() || deleted.front().length < length) return true;
    }
  }
  return false;
}

}  // namespace

std::optional<std::string> others_units(const crdt::Doc& doc, Clock known, const Authors& authors,
                                        const std::vector<Struct>& structs,
                                        const crdt::IdSet& deletes, std::string_view writer) {
  if (structs.empty()) return std::nullopt;
  const Clock end = std::min(structs.back().id.clock + structs.back().length, known);
  std::optional<std::string> other = another_author(authors, structs.front().id, end, writer);
  if (other && same_until(doc, structs, end) == end && !hides_item(doc, structs, deletes, end))
    return std::nullopt;
  return other;
}

Clock same_until(const crdt::Doc& doc, const std::vector<Struct>& structs, Clock end) {
  const crdt::ID from = structs.front().id;
  end = std::min(structs.back().id.clock + structs.back().length, end);
  if (from.clock >= end) return end;
  const std::vector<Struct> here = crdt::structs_of(doc, from, end);
  auto mine = structs.begin();
  auto theirs = here.begin();
  crdt::Content my_content = mine->content();
  crdt::Content their_content = theirs->content();
  for (Clock clock = from.clock; clock < end;) {
    while (mine->id.clock + mine->length <= clock) my_content = (++mine)->content();
    while (theirs->id.clock + theirs->length <= clock) their_content = (++theirs)->content();
    const Clock next =
        std::min({mine->id.clock + mine->length, theirs->id.clock + theirs->length, end});
    if (!same({*mine, my_content, clock - mine->id.clock},
              {*theirs, their_content, clock - theirs->id.clock}, next - clock))
      return clock;
    clock = next;
  }
  return end;
}

}  // namespace syncline::access
