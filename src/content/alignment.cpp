// Five stages each refine the gaps that the stage before left: equal lines, equal words and
// children, types with the same ID, similar types, and the common start and end of what remains.
// Lexical's text nodes are paired as wholes first. Hashes only propose matches; a collision cannot
// change the resulting content.
#include "content/alignment.hpp"

#include <algorithm>

#include "base/bytes.hpp"
#include "base/fnv.hpp"
#include "content/sequence_match.hpp"

namespace syncline::content {
namespace {

bool is_word_byte(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

/// The bytes of the run of ASCII letters and digits, or of the one character, that starts `text`.
std::size_t word_bytes(std::string_view text) {
  const auto goes_on = is_word_byte(text[0]) ? is_word_byte : continues_character<char>;
  std::size_t end = 1;
  while (end < text.size() && goes_on(text[end])) ++end;
  return end;
}

std::size_t line_bytes(std::string_view text) {
  return std::min(text.find('\n'), text.size() - 1) + 1;
}

/// Pieces of a sequence.
struct Tokens {
  void add(std::size_t offset, std::size_t length, std::uint64_t hash) {
    offsets.push_back(offset);
    lengths.push_back(length);
    hashes.push_back(hash);
  }

  std::vector<std::size_t> offsets;
  std::vector<std::size_t> lengths;
  std::vector<std::uint64_t> hashes;
};

using TokenBytes = std::size_t (*)(std::string_view);

Tokens tokenize(const FlatSequence& flat, std::size_t begin, std::size_t end, TokenBytes next) {
  Tokens tokens;
  while (begin < end) {
    const std::string_view rest = flat.bytes().substr(begin, end - begin);
    const std::string_view token = rest.substr(0, next(rest));
    std::uint64_t hash = fnv1a_64(token);
    for (std::size_t i = 0; i < token.size(); ++i)
      if (token[i] == FlatSequence::kChild)
        hash = combine_hashes(hash, flat.child_at(begin + i).hash);
    tokens.add(begin, token.size(), hash);
    begin += token.size();
  }
  return tokens;
}

/// A hash that is equal for types that can become each other.
std::uint64_t hash_kind(const ContentNode& type) {
  std::uint64_t hash = combine_hashes(fnv1a_64(type.text), static_cast<std::uint64_t>(type.type));
  for (const std::string_view member : kKindMembers)
    if (const Value* const kind = type.plain_entry(member))
      hash = combine_hashes(hash, hash_value(*kind));
  return hash;
}

/// The nested types in a range. Their hashes cover only their kinds.
Tokens types_in(const FlatSequence& flat, std::size_t begin, std::size_t end) {
  Tokens types;
  for (; begin < end; begin = flat.end_of_child_at(begin)) {
    const ContentNode& child = flat.child_at(begin);
    if (child.kind == ContentNode::Kind::kType) types.add(begin, 1, hash_kind(child));
  }
  return types;
}

/// The nested types in a range that have an ID, hashed by it.
Tokens ids_in(const FlatSequence& flat, std::size_t begin, std::size_t end) {
  Tokens ids;
  for (; begin < end; begin = flat.end_of_child_at(begin))
    if (const std::optional<ID>& id = flat.child_at(begin).id)
      ids.add(begin, 1, combine_hashes(id->client, id->clock));
  return ids;
}

/// Whether the attributes of XML elements are features.
enum class WithAttributes { kNo, kYes };

/// Adds the words and values in `node`, as tokens at the offset `owner`.
void add_features(const ContentNode& node, std::size_t owner, WithAttributes attributes,
                  Tokens& features) {
  if (node.kind == ContentNode::Kind::kCharacters) {
    for (std::string_view rest = node.text; !rest.empty();) {
      const std::string_view word = rest.substr(0, word_bytes(rest));
      if (word.size() > 1 || is_word_byte(word[0])) features.add(owner, 1, fnv1a_64(word));
      rest.remove_prefix(word.size());
    }
  } else if (node.kind != ContentNode::Kind::kType) {
    features.add(owner, 1, combine_hashes(fnv1a_64(node.key), node.hash));
  }
  // The order of entries differs between documents.
  std::vector<const ContentNode*> entries;
  if (attributes == WithAttributes::kYes || !node.is(TypeKind::kXmlElement))
    for (const ContentNode& entry : node.entries) entries.push_back(&entry);
  std::ranges::sort(entries, {}, &ContentNode::key);
  for (const ContentNode* entry : entries) add_features(*entry, owner, attributes, features);
  for (const ContentNode& child : node.children) add_features(child, owner, attributes, features);
}

Tokens features_of(const FlatSequence& flat, const Tokens& types, WithAttributes attributes) {
  Tokens features;
  for (const std::size_t offset : types.offsets)
    add_features(flat.child_at(offset), offset, attributes, features);
  return features;
}

/// Whether a sequence has Lexical's text nodes: a map with a "__type", and the characters behind
/// it.
bool has_text_nodes(const FlatSequence& flat) {
  for (std::size_t at = 0; at < flat.bytes().size(); at = flat.end_of_child_at(at))
    if (flat.child_at(at).is(TypeKind::kMap) && flat.child_at(at).plain_entry("__type") != nullptr)
      return true;
  return false;
}

/// The bytes of the child that starts `text`, and of the characters behind it.
std::size_t node_bytes(std::string_view text) {
  return std::min(text.find(FlatSequence::kChild, 1), text.size());
}

/// Two types that have `weight` features in common.
struct SimilarPair {
  Match offsets;
  std::size_t weight = 0;
};

/// The heaviest selection in which no type occurs twice. REQUIRES: neither offset ever descends.
std::vector<Match> heaviest_pairs(const std::vector<SimilarPair>& pairs) {
  // best[n] is the weight of the best selection from the first n pairs. compatible[n] counts the
  // pairs that lie wholly before pair n.
  std::vector<std::size_t> best(pairs.size() + 1);
  std::vector<std::size_t> compatible(pairs.size());
  for (std::size_t n = 0, before = 0; n < pairs.size(); ++n) {
    while (pairs[before].offsets.from < pairs[n].offsets.from &&
           pairs[before].offsets.to < pairs[n].offsets.to)
      ++before;
    compatible[n] = before;
    best[n + 1] = std::max(best[n], best[before] + pairs[n].weight);
  }
  std::vector<Match> chosen;
  for (std::size_t n = pairs.size(); n-- > 0;) {
    if (best[n + 1] == best[n]) continue;
    chosen.push_back(pairs[n].offsets);
    n = compatible[n];
  }
  std::ranges::reverse(chosen);
  return chosen;
}

class Aligner {
 public:
  Aligner(const FlatSequence& from, const FlatSequence& to, Likeness likeness)
      : from_(from), to_(to), likeness_(likeness) {}

  std::vector<CommonSpan> run() && {
    const Match end{from_.bytes().size(), to_.bytes().size()};
    const bool has_lines = from_.bytes().find('\n') != std::string_view::npos;
    const Stage by_text = has_lines ? &Aligner::by_lines : &Aligner::by_words;
    refine({0, 0}, end,
           has_text_nodes(from_) || has_text_nodes(to_) ? &Aligner::by_node_id : by_text);
    return std::move(found_);
  }

 private:
  using Stage = void (Aligner::*)(Match begin, Match end);

  void refine(Match begin, Match end, Stage stage) {
    if (begin.from < end.from && begin.to < end.to) (this->*stage)(begin, end);
  }

  void keep(CommonSpan span) {
    if (span.bytes == 0) return;
    CommonSpan* const last = found_.empty() ? nullptr : &found_.back();
    if (last != nullptr && last->from + last->bytes == span.from &&
        last->to + last->bytes == span.to) {
      last->bytes += span.bytes;
    } else {
      found_.push_back(span);
    }
  }

  bool holds(CommonSpan span) const {
    const std::string_view bytes = from_.bytes().substr(span.from, span.bytes);
    if (bytes != to_.bytes().substr(span.to, span.bytes)) return false;
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      if (bytes[i] != FlatSequence::kChild) continue;
      const ContentNode& from = from_.child_at(span.from + i);
      const ContentNode& to = to_.child_at(span.to + i);
      const bool is_another = to.id && to.id != from.id && to.hash != from.hash;
      if (is_another || !can_become(from, to, likeness_)) return false;
    }
    return true;
  }

  /// Keeps the proposed spans that hold, and passes the gaps between them to `next`.
  void accept(Match begin, Match end, const std::vector<CommonSpan>& proposed, Stage next) {
    for (const CommonSpan span : proposed) {
      if (!holds(span)) continue;
      refine(begin, {span.from, span.to}, next);
      keep(span);
      begin = {span.from + span.bytes, span.to + span.bytes};
    }
    refine(begin, end, next);
  }

  static std::vector<CommonSpan> equal_tokens(const Tokens& from, const Tokens& to) {
    std::vector<CommonSpan> spans;
    for (const auto [i, j] : match_sequences(from.hashes, to.hashes))
      if (from.lengths[i] == to.lengths[j])
        spans.push_back({from.offsets[i], to.offsets[j], from.lengths[i]});
    return spans;
  }

  void by_tokens(Match begin, Match end, TokenBytes token, Stage next) {
    const std::vector<CommonSpan> equal = equal_tokens(tokenize(from_, begin.from, end.from, token),
                                                       tokenize(to_, begin.to, end.to, token));
    accept(begin, end, equal, next);
  }

  /// Lexical deletes characters that lose their map, and misplaces a map that comes between the
  /// two. So characters stay only inside a node that stays. `proposed` pairs the starts of nodes.
  void accept_nodes(Match begin, Match end, const std::vector<CommonSpan>& proposed, Stage next) {
    for (const CommonSpan span : proposed) {
      const std::size_t head = from_.bytes()[span.from] == FlatSequence::kChild ? 1 : 0;
      if (!holds({span.from, span.to, 1})) continue;
      if (next != nullptr) refine(begin, {span.from, span.to}, next);
      keep({span.from, span.to, head});
      begin = {span.from + node_bytes(from_.bytes().substr(span.from)),
               span.to + node_bytes(to_.bytes().substr(span.to))};
      refine({span.from + head, span.to + head}, begin, &Aligner::by_words);
    }
    if (next != nullptr) refine(begin, end, next);
  }

  void by_node_id(Match begin, Match end) {
    accept_nodes(begin, end,
                 equal_tokens(ids_in(from_, begin.from, end.from), ids_in(to_, begin.to, end.to)),
                 &Aligner::by_node_content);
  }

  void by_node_content(Match begin, Match end) {
    accept_nodes(begin, end,
                 equal_tokens(tokenize(from_, begin.from, end.from, node_bytes),
                              tokenize(to_, begin.to, end.to, node_bytes)),
                 &Aligner::by_node_kind);
  }

  void by_node_kind(Match begin, Match end) {
    accept_nodes(
        begin, end,
        equal_tokens(types_in(from_, begin.from, end.from), types_in(to_, begin.to, end.to)),
        nullptr);
  }

  void by_lines(Match begin, Match end) { by_tokens(begin, end, line_bytes, &Aligner::by_words); }

  void by_words(Match begin, Match end) { by_tokens(begin, end, word_bytes, &Aligner::by_id); }

  void by_id(Match begin, Match end) {
    const std::vector<CommonSpan> same =
        equal_tokens(ids_in(from_, begin.from, end.from), ids_in(to_, begin.to, end.to));
    accept(begin, end, same, &Aligner::by_content);
  }

  /// A task that was ticked is still the one with its text, and not another ticked one.
  void by_content(Match begin, Match end) {
    if (!from_.child_at(begin.from).is(TypeKind::kXmlElement)) return by_attributes(begin, end);
    by_similarity(begin, end, WithAttributes::kNo, &Aligner::by_attributes);
  }

  void by_attributes(Match begin, Match end) {
    by_similarity(begin, end, WithAttributes::kYes, &Aligner::by_kind);
  }

  void by_similarity(Match begin, Match end, WithAttributes attributes, Stage next) {
    const Tokens from = types_in(from_, begin.from, end.from);
    const Tokens to = types_in(to_, begin.to, end.to);
    if (from.offsets.empty() || to.offsets.empty()) return by_ends(begin, end);
    if (from.offsets.size() == 1 && to.offsets.size() == 1)
      return accept(begin, end, equal_tokens(from, to), &Aligner::by_ends);
    std::vector<SimilarPair> pairs;
    for (const CommonSpan feature :
         equal_tokens(features_of(from_, from, attributes), features_of(to_, to, attributes))) {
      if (!holds(feature)) continue;
      if (pairs.empty() || pairs.back().offsets.from != feature.from ||
          pairs.back().offsets.to != feature.to)
        pairs.push_back({{feature.from, feature.to}});
      ++pairs.back().weight;
    }
    std::vector<CommonSpan> similar;
    for (const Match pair : heaviest_pairs(pairs)) similar.push_back({pair.from, pair.to, 1});
    accept(begin, end, similar, next);
  }

  /// A rewritten paragraph stays the same paragraph. Maps with nothing in common are different
  /// records, and a concurrent edit of one must not reach the other.
  void by_kind(Match begin, Match end) {
    std::vector<CommonSpan> spans =
        equal_tokens(types_in(from_, begin.from, end.from), types_in(to_, begin.to, end.to));
    std::erase_if(spans,
                  [this](CommonSpan span) { return from_.child_at(span.from).is(TypeKind::kMap); });
    accept(begin, end, spans, &Aligner::by_ends);
  }

  void by_ends(Match begin, Match end) {
    const std::string_view from = from_.bytes().substr(begin.from, end.from - begin.from);
    const std::string_view to = to_.bytes().substr(begin.to, end.to - begin.to);
    const auto same = [](char a, char b) { return a == b && a != FlatSequence::kChild; };
    const std::size_t most = std::min(from.size(), to.size());
    std::size_t prefix = 0;
    while (prefix < most && same(from[prefix], to[prefix])) ++prefix;
    while (prefix < most && continues_character(from[prefix])) --prefix;
    std::size_t suffix = 0;
    while (prefix + suffix < most &&
           same(from[from.size() - suffix - 1], to[to.size() - suffix - 1]))
      ++suffix;
    while (suffix > 0 && continues_character(from[from.size() - suffix])) --suffix;
    keep({begin.from, begin.to, prefix});
    keep({end.from - suffix, end.to - suffix, suffix});
  }

  const FlatSequence& from_;
  const FlatSequence& to_;
  Likeness likeness_;
  std::vector<CommonSpan> found_;
};

}  // namespace

FlatSequence::FlatSequence(const ContentNode& node) : children_(node.children) {
  for (const ContentNode& child : children_) {
    child.kind == ContentNode::Kind::kCharacters ? bytes_ += child.text : bytes_ += kChild;
    ends_.push_back(bytes_.size());
  }
}

std::size_t FlatSequence::index_at(std::size_t offset) const {
  return static_cast<std::size_t>(std::ranges::upper_bound(ends_, offset) - ends_.begin());
}

std::vector<CommonSpan> align(const FlatSequence& from, const FlatSequence& to, Likeness likeness) {
  // Most texts of a large document are unchanged.
  if (from.bytes() == to.bytes() && from.bytes().find(FlatSequence::kChild) == std::string::npos)
    return {{0, 0, from.bytes().size()}};
  return Aligner(from, to, likeness).run();
}

}  // namespace syncline::content
