#include "content/node_merge.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <utility>

#include "base/bytes.hpp"
#include "content/alignment.hpp"

namespace syncline::content {
namespace {

using Kind = ContentNode::Kind;

constexpr std::size_t kRemoved = static_cast<std::size_t>(-1);

/// Letters and digits, and the two-byte characters, whose scripts put spaces between words.
bool is_in_word(std::string_view text, std::size_t at) {
  const auto byte = [&] { return static_cast<unsigned char>(text[at]); };
  if (continues_character(byte()) && at > 0) --at;
  const int lower = byte() | 0x20;
  return (byte() & 0xe0) == 0xc0 || (byte() >= '0' && byte() <= '9') ||
         (lower >= 'a' && lower <= 'z');
}

/// The bytes [begin, end) of the base become the bytes [new_begin, new_end) of a version.
struct Hunk {
  std::size_t begin = 0;
  std::size_t end = 0;
  std::size_t new_begin = 0;
  std::size_t new_end = 0;
  /// [begin, end) with the rest of the words that it changes.
  std::size_t word_begin = 0;
  std::size_t word_end = 0;

  bool inserts() const { return new_begin < new_end; }
  bool removes() const { return begin < end; }
};

/// Removals that overlap in part may be one removal, found at two offsets.
bool are_nested_removals(const Hunk& a, const Hunk& b) {
  const auto contains = [](const Hunk& outer, const Hunk& inner) {
    return outer.begin <= inner.begin && inner.end <= outer.end;
  };
  return !a.inserts() && !b.inserts() && (contains(a, b) || contains(b, a));
}

/// Whether two insertions of text give the same result, as "b " before "c" and " b" after "a" do
/// in "a c".
bool is_same_insertion(std::string_view base, const Hunk& a, std::string_view a_text, const Hunk& b,
                       std::string_view b_text) {
  if (a.begin > b.begin) return is_same_insertion(base, b, b_text, a, a_text);
  if (a.removes() || b.removes() || a.begin == b.begin || a_text.size() != b_text.size() ||
      b.begin - a.begin > a_text.size() || a_text.find(FlatSequence::kChild) != std::string::npos)
    return false;
  const std::string between(base.substr(a.begin, b.begin - a.begin));
  return std::string(a_text) + between == between + std::string(b_text);
}

/// One edited version of a sequence, and its differences from the base.
struct Version {
  Version(const FlatSequence& base, const ContentNode& node, Likeness likeness)
      : flat(node), offsets(base.bytes().size(), kRemoved) {
    std::vector<CommonSpan> spans = align(base, flat, likeness);
    spans.push_back({base.bytes().size(), flat.bytes().size(), 0});
    CommonSpan at;
    for (const CommonSpan& span : spans) {
      if (at.from < span.from || at.to < span.to)
        add({at.from, span.from, at.to, span.to, at.from, span.from}, base.bytes());
      for (std::size_t i = 0; i < span.bytes; ++i) offsets[span.from + i] = span.to + i;
      at = {span.from + span.bytes, span.to + span.bytes};
    }
  }

  void add(Hunk hunk, std::string_view base) {
    const auto touches_word = [&](std::size_t removed, std::size_t inserted) {
      return (hunk.removes() && is_in_word(base, removed)) ||
             (hunk.inserts() && is_in_word(flat.bytes(), inserted));
    };
    // A word with several hunks is passed only once.
    const std::size_t passed = hunks.empty() ? 0 : hunks.back().word_end;
    if (touches_word(hunk.begin, hunk.new_begin))
      while (hunk.word_begin > passed && is_in_word(base, hunk.word_begin - 1)) --hunk.word_begin;
    if (touches_word(hunk.end - 1, hunk.new_end - 1)) {
      hunk.word_end = std::max(hunk.end, passed);
      while (hunk.word_end < base.size() && is_in_word(base, hunk.word_end)) ++hunk.word_end;
    }
    hunks.push_back(hunk);
  }

  std::string_view inserted(const Hunk& hunk) const {
    return flat.bytes().substr(hunk.new_begin, hunk.new_end - hunk.new_begin);
  }

  void copy_inserted(const Hunk& hunk, ContentNode& out) const {
    for (std::size_t at = hunk.new_begin; at < hunk.new_end;) {
      const ContentNode& child = flat.child_at(at);
      const std::size_t end = std::min(hunk.new_end, flat.end_of_child_at(at));
      out.append(child.kind != Kind::kCharacters
                     ? child
                     : ContentNode{.kind = Kind::kCharacters,
                                   .text = std::string(flat.bytes().substr(at, end - at)),
                                   .formats = child.formats});
      at = end;
    }
  }

  FlatSequence flat;
  /// Where each byte of the base is now, or kRemoved.
  std::vector<std::size_t> offsets;
  std::vector<Hunk> hunks;
};

/// Each function returns false or nullopt for a conflict. REQUIRES: all nodes went through
/// prepare_comparison().
class Merge {
 public:
  explicit Merge(Likeness likeness) : likeness_(likeness) {}

  bool merge_children(const ContentNode& base_node, const ContentNode& our_node,
                      const ContentNode& their_node, ContentNode& out) const {
    const FlatSequence base(base_node);
    Version ours(base, our_node, likeness_);
    const Version theirs(base, their_node, likeness_);
    if (!drop_shared_hunks(ours, theirs, base.bytes())) return false;
    std::vector<std::pair<const Hunk*, const Version*>> insertions;
    for (const Version* const version : std::array<const Version*, 2>{&theirs, &ours})
      for (const Hunk& hunk : version->hunks) insertions.emplace_back(&hunk, version);
    std::ranges::stable_sort(insertions, {}, [](const auto& one) {
      return std::pair(one.first->begin, one.first->removes());
    });
    std::size_t at = 0;
    for (const auto& [hunk, version] : insertions) {
      if (!merge_kept(base, ours, theirs, std::exchange(at, hunk->begin), hunk->begin, out))
        return false;
      version->copy_inserted(*hunk, out);
    }
    return merge_kept(base, ours, theirs, at, base.bytes().size(), out);
  }

 private:
  std::uint64_t hash_of_inserted(const Version& version, const Hunk& hunk) const {
    ContentNode inserted;
    version.copy_inserted(hunk, inserted);
    prepare_comparison(inserted, likeness_);
    return inserted.hash;
  }

  /// Whether `hunk` inserts beside text that `other` has removed. That text may be elsewhere now,
  /// as after a paragraph was split.
  static bool lacks_anchor(const Hunk& hunk, const Version& other, std::string_view base) {
    const auto is_removed_text = [&](std::size_t at) {
      return at < base.size() && base[at] != FlatSequence::kChild && other.offsets[at] == kRemoved;
    };
    return hunk.inserts() && (is_removed_text(hunk.begin - 1) || is_removed_text(hunk.end));
  }

  /// Drops the hunks of `ours` that `theirs` has too. Other hunks may only overlap as nested
  /// removals.
  bool drop_shared_hunks(Version& ours, const Version& theirs, std::string_view base) const {
    std::vector<Hunk> own;
    auto first = theirs.hunks.begin();
    for (const Hunk& our : ours.hunks) {
      const auto same = std::ranges::lower_bound(theirs.hunks, our.begin, {}, &Hunk::begin);
      if (same != theirs.hunks.end() && same->begin == our.begin && same->end == our.end &&
          hash_of_inserted(ours, our) == hash_of_inserted(theirs, *same))
        continue;
      const auto is_shifted = [&](const Hunk& their) {
        return is_same_insertion(base, our, ours.inserted(our), their, theirs.inserted(their));
      };
      if ((same != theirs.hunks.end() && is_shifted(*same)) ||
          (same != theirs.hunks.begin() && is_shifted(same[-1])))
        continue;
      own.push_back(our);
      while (first != theirs.hunks.end() && first->word_end <= our.word_begin) ++first;
      for (auto their = first; their != theirs.hunks.end() && their->word_begin < our.word_end;
           ++their)
        if (our.word_begin < their->word_end && !are_nested_removals(our, *their)) return false;
    }
    ours.hunks = std::move(own);
    return std::ranges::none_of(ours.hunks,
                                [&](const Hunk& our) { return lacks_anchor(our, theirs, base); }) &&
           std::ranges::none_of(theirs.hunks,
                                [&](const Hunk& their) { return lacks_anchor(their, ours, base); });
  }

  bool is_edited(const ContentNode& before, const ContentNode& after) const {
    return (before.kind != Kind::kCharacters && before.hash != after.hash) ||
           !format_changes(before.formats, after.formats, likeness_).is_null();
  }

  /// Appends what both versions have kept of the bytes [at, end) of the base.
  bool merge_kept(const FlatSequence& base, const Version& ours, const Version& theirs,
                  std::size_t at, std::size_t end, ContentNode& out) const {
    while (at < end) {
      const std::size_t our = ours.offsets[at];
      const std::size_t their = theirs.offsets[at];
      const ContentNode& before = base.child_at(at);
      const bool is_text = before.kind == Kind::kCharacters;
      if (our == kRemoved || their == kRemoved) {
        for (const Version* const version : {&ours, &theirs})
          if (const std::size_t kept = version->offsets[at];
              kept != kRemoved && is_edited(before, version->flat.child_at(kept)))
            return false;
        ++at;
        continue;
      }
      const std::size_t bytes =
          std::min({end - at, base.end_of_child_at(at) - at, ours.flat.end_of_child_at(our) - our,
                    theirs.flat.end_of_child_at(their) - their});
      const ContentNode& our_child = ours.flat.child_at(our);
      const ContentNode& their_child = theirs.flat.child_at(their);
      std::optional<ContentNode> child =
          is_text ? ContentNode{.kind = Kind::kCharacters,
                                .text = std::string(base.bytes().substr(at, bytes))}
                  : merge(before, our_child, their_child);
      std::optional<Value> formats =
          merge_formats(before.formats, our_child.formats, their_child.formats);
      if (!child || !formats) return false;
      child->formats = *std::move(formats);
      out.append(*std::move(child));
      at += bytes;
    }
    return true;
  }

  std::optional<Value> merge_formats(const Value& base, const Value& ours,
                                     const Value& theirs) const {
    if (format_changes(base, ours, likeness_).is_null()) return theirs;
    if (format_changes(base, theirs, likeness_).is_null()) return ours;
    const auto has = [this](const Value& formats, const Value::Member& format) {
      const Value changes = format_changes(Value::Object{format}, formats, likeness_);
      return changes.is_null() || changes.find(format.first) == nullptr;
    };
    Value::Object merged;
    if (theirs.is_object())
      for (const Value::Member& format : theirs.members())
        if (!has(base, format) || has(ours, format)) merged.push_back(format);
    if (ours.is_object())
      for (const Value::Member& format : ours.members()) {
        if (has(base, format) || has(theirs, format)) continue;
        if (std::ranges::count(merged, format.first, &Value::Member::first) > 0)
          return std::nullopt;
        merged.push_back(format);
      }
    return merged.empty() ? Value() : Value(std::move(merged));
  }

  bool merge_entries(const std::array<const ContentNode*, 3>& nodes, ContentNode& out) const {
    std::map<std::string_view, std::array<const ContentNode*, 3>> by_key;
    for (std::size_t i = 0; i < nodes.size(); ++i)
      for (const ContentNode& entry : nodes[i]->entries)
        if (entry.kind != Kind::kValue || !is_blank(entry.value, likeness_))
          by_key[entry.key][i] = &entry;
    const auto is_same = [](const ContentNode* a, const ContentNode* b) {
      return a != nullptr && b != nullptr ? a->hash == b->hash : a == b;
    };
    for (const auto& [key, entries] : by_key) {
      const auto [base, ours, theirs] = entries;
      if (is_same(base, ours) || is_same(ours, theirs) || is_same(base, theirs)) {
        if (const ContentNode* const kept = is_same(base, ours) ? theirs : ours)
          out.entries.push_back(*kept);
        continue;
      }
      if (base == nullptr || ours == nullptr || theirs == nullptr) return false;
      std::optional<ContentNode> merged = merge(*base, *ours, *theirs);
      if (!merged) return false;
      out.entries.emplace_back(*std::move(merged)).key = key;
    }
    return true;
  }

  std::optional<ContentNode> merge(const ContentNode& base, const ContentNode& ours,
                                   const ContentNode& theirs) const {
    if (ours.hash == base.hash || ours.hash == theirs.hash) return theirs;
    if (theirs.hash == base.hash) return ours;
    ContentNode out{.type = base.type, .text = base.text};
    const bool is_merged = base.kind == Kind::kType && can_become(base, ours, likeness_) &&
                           can_become(base, theirs, likeness_) &&
                           merge_entries({&base, &ours, &theirs}, out) &&
                           merge_children(base, ours, theirs, out);
    return is_merged ? std::optional(std::move(out)) : std::nullopt;
  }

  const Likeness likeness_;
};

}  // namespace

Error base_conflict(const std::string& place) {
  return {Code::kConflict, kBaseConflict,
          "cannot place the change of " + place +
              ": the same part has changed since the base was read; read it again"};
}

std::optional<ContentNode> merge_children(ContentNode base, ContentNode ours, ContentNode theirs,
                                          Likeness likeness) {
  for (ContentNode* const node : {&base, &ours, &theirs}) prepare_comparison(*node, likeness);
  ContentNode out{.type = ours.type, .text = ours.text};
  if (!Merge(likeness).merge_children(base, ours, theirs, out)) return std::nullopt;
  return out;
}

}  // namespace syncline::content
