#include "content/sequence_match.hpp"
#include "support/seeds.hpp"
#include "unit/editors/support.hpp"

namespace syncline::editors::test {
namespace {

using content::ContentNode;
using crdt::TypeKind;

ContentNode random_content(Chance& chance, int depth);

/// Inserts, removes or changes something at a random depth. Any type gets any content.
void mutate_content(Chance& chance, ContentNode& node, int depth) {
  const std::size_t at = chance.below(node.children.size() + 1);
  const auto position = node.children.begin() + static_cast<std::ptrdiff_t>(at);
  if (chance.one_in(4)) {
    ContentNode entry = random_content(chance, depth);
    entry.key = chance.pick({"a", "b", "c"});
    std::erase_if(node.entries, [&](const ContentNode& old) { return old.key == entry.key; });
    if (entry.kind == ContentNode::Kind::kType || entry.kind == ContentNode::Kind::kValue)
      node.entries.push_back(std::move(entry));
    return;
  }
  if (at == node.children.size() || chance.one_in(3)) {
    node.children.insert(position, random_content(chance, depth));
  } else if (chance.one_in(4)) {
    node.children.erase(position);
    return;
  } else if (position->kind == ContentNode::Kind::kType && !chance.one_in(4)) {
    return mutate_content(chance, *position, depth - 1);
  }
  Value::Object formats;
  for (const char* name : {"bold", "link"})
    if (chance.one_in(3)) formats.emplace_back(name, chance.value());
  node.children[at].formats = formats.empty() ? Value() : Value(formats);
}

ContentNode random_content(Chance& chance, int depth) {
  if (chance.one_in(3)) return {.kind = ContentNode::Kind::kCharacters, .text = chance.text()};
  if (chance.one_in(8))
    return {.kind = ContentNode::Kind::kEmbed, .value = Value::object({{"image", chance.value()}})};
  if (depth <= 0 || chance.one_in(4))
    return {.kind = ContentNode::Kind::kValue, .value = chance.value()};
  ContentNode node{.type = chance.pick({TypeKind::kMap, TypeKind::kArray, TypeKind::kText,
                                        TypeKind::kXmlText, TypeKind::kXmlElement})};
  if (node.type == TypeKind::kXmlElement) node.text = chance.pick({"p", "h1"});
  for (std::size_t edits = chance.below(6); edits > 0; --edits)
    mutate_content(chance, node, depth - 1);
  return node;
}

void join_runs(ContentNode& node) {
  for (ContentNode& entry : node.entries) join_runs(entry);
  for (ContentNode& child : std::exchange(node.children, {})) {
    join_runs(child);
    node.append(std::move(child));
  }
}

ContentNode content_of(Replica& replica) {
  return content::read_content(*replica.doc.root("doc", TypeKind::kUntyped).value()).value();
}

Value shown(ContentNode content) {
  content.type = TypeKind::kXmlFragment;
  return content::to_typed(content);
}

TEST(Assign, ReachesAnyContentAlsoAfterConcurrentEdits) {
  syncline::test::for_each_seed(1, [](std::uint64_t seed) {
    Chance chance(seed);
    Replica ann(1), bea(2);
    ann.doc.use_hot_keys();
    for (int round = 0; round < 10; ++round) {
      Replica& writer = chance.one_in(2) ? ann : bea;
      ContentNode wanted = content_of(writer);
      for (std::size_t edits = 1 + chance.below(6); edits > 0; --edits)
        mutate_content(chance, wanted, 3);
      wanted.entries.clear();
      join_runs(wanted);
      const auto assign = [&] {
        content::assign_children(content_of(writer), wanted, content::Likeness::kExact).or_throw();
      };
      assign();
      ASSERT_EQ(shown(content_of(writer)), shown(wanted));
      ASSERT_EQ(writer.bytes_written(assign), 0U) << shown(wanted);
      if (!chance.one_in(3)) continue;
      ann.receive(bea);
      bea.receive(ann);
      ASSERT_EQ(shown(content_of(ann)), shown(content_of(bea)));
    }
  });
}

TEST(Assign, RecognisesAListElementThatHasMoreThanJson) {
  Replica replica;
  const auto store = [&] {
    replica.store("doc",
                  R"([{"insert": {"$type": "map", "entries": {"body": {"$type": "xml-fragment",
        "children": [{"$type": "xml-element", "name": "p", "children": ["text"]}]}}}}])");
  };
  store();
  EXPECT_EQ(replica.bytes_written(store), 0U);
}

TEST(Assign, RestoresAllRootsWithoutOpeningThem) {
  Replica old(1), now(2);
  old.store("text", R"([{"insert":"one two","attributes":{"b":true}}])");
  crdt::Map(*old.doc.root("data", TypeKind::kMap).value()).set("child", crdt::Subdoc{"guid", {}});
  now.store("text", R"([{"insert":"one three"}])");
  now.store("later", R"([{"insert":"new"}])");
  ASSERT_TRUE(content::assign_roots(now.doc, old.doc).ok());
  for (const auto& [name, kind] : now.doc.roots()) EXPECT_EQ(kind, TypeKind::kUntyped) << name;
  EXPECT_EQ(read_document(now.doc, {Format::kDelta, "text"}).value(),
            read_document(old.doc, {Format::kDelta, "text"}).value());
  EXPECT_EQ(read_document(now.doc, {Format::kDelta, "later"}).value(), Value::array());
  EXPECT_EQ(now.doc.subdocs().at(0).guid, "guid");
  EXPECT_EQ(now.bytes_written([&] { content::assign_roots(now.doc, old.doc).or_throw(); }), 0U);
}

TEST(Assign, RejectsDeepNestingBeforeItChangesAnything) {
  Replica deep(1), target(2);
  deep.store("a", R"([{"insert":"text"}])");
  crdt::SharedType* map = deep.doc.root("b", TypeKind::kMap).value();
  for (int level = 0; level < 201; ++level) map = crdt::Map(*map).set("k", crdt::NewType());
  const Result<void> assigned = content::assign_roots(target.doc, deep.doc);
  EXPECT_CONTAINS(assigned.error().message(), "deeper than 200 levels at /k/k/");
  EXPECT_TRUE(target.doc.roots().empty());
}

std::size_t longest_common(const std::vector<std::uint64_t>& a,
                           const std::vector<std::uint64_t>& b) {
  std::vector<std::size_t> row(b.size() + 1);
  for (const std::uint64_t element : a) {
    const std::vector<std::size_t> above = row;
    for (std::size_t j = 0; j < b.size(); ++j)
      row[j + 1] = element == b[j] ? above[j] + 1 : std::max(above[j + 1], row[j]);
  }
  return row.back();
}

TEST(MatchSequences, FindsACommonSubsequenceAndTheLongestForShortInput) {
  syncline::test::for_each_seed(1, [](std::uint64_t seed) {
    Chance chance(seed);
    for (const std::size_t size : {3U, 12U, 100U, 900U}) {
      const auto alphabet = chance.pick<std::size_t>({2, 20, 1000});
      std::vector<std::uint64_t> a(chance.below(size)), b(chance.below(size));
      for (auto* sequence : {&a, &b})
        for (std::uint64_t& element : *sequence) element = chance.below(alphabet);
      const std::vector<content::Match> found = content::match_sequences(a, b);
      for (std::size_t i = 0; i < found.size(); ++i) {
        ASSERT_EQ(a.at(found[i].from), b.at(found[i].to));
        ASSERT_TRUE(i == 0 || (found[i - 1].from < found[i].from && found[i - 1].to < found[i].to));
      }
      if (size <= 100) {
        ASSERT_EQ(found.size(), longest_common(a, b));
      }
    }
  });
}

}  // namespace
}  // namespace syncline::editors::test
