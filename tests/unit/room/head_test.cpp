// What is stored of an object beside its document: head, authorship.
#include "stored/head.hpp"

#include <gtest/gtest.h>

#include "access/authorship.hpp"
#include "stored/tuning.hpp"

namespace syncline::room {
namespace {

using namespace stored;

Head full_head() {
  Head head;
  head.url = "comm://example.org/board";
  head.owner = "hyperty://example.org/alice";
  head.rules =
      access::Rules::parse_printed(Value::parse(R"({"combine": "allow-overrides", "rules": [
      {"effect": "allow", "actions": ["write"], "who": ["hyperty://example.org/*"]}]})"))
          .value();
  head.epoch = 3;
  head.incarnation = "00ff";
  head.created_ms = 1'700'000'000'123;
  head.schema = Value::object({{"type", "object"}});
  head.nonce = "n";
  head.invited = InvitedList({{"hyperty://x/bob", "hyperty://x/alice", true},
                              {"hyperty://x/carol", "hyperty://x/alice", false}});
  head.offered = {"hyperty://x/carol", "hyperty://example.org/alice", 1'700'000'000'456, true};
  head.declined = {{"hyperty://example.org/alice", "ownership", "hyperty://x/eve", "no time"}};
  head.kicked = {{"hyperty://x/dave", ""}, {"hyperty://x/eve", "be kind"}};
  head.durable = false;
  head.base_seq = 12;
  head.refused.add(7, 3, 2);
  head.kept["hyperty://x/bob"].add(8, 1, 1);
  head.holders.add(1, "hyperty://x/a");
  head.holders.add(9007199254740991, "hyperty://x/b");
  head.holders.add(5, "hyperty://x/a");
  head.buried.set(9, 17);
  head.deleted_ms = 1'700'000'000'999;
  return head;
}

/// The head as an older format had it, without its last `bytes`.
Bytes as_format(std::uint8_t format, const Head& head, std::size_t bytes) {
  Bytes out = head.encode();
  out[0] = format;
  out.resize(out.size() - bytes);
  return out;
}

TEST(Head, IsReadAsItIsWritten) {
  EXPECT_EQ(Head::decode(full_head().encode()).value(), full_head());
  EXPECT_EQ(Head::decode(Head().encode()).value(), Head());
}

TEST(Head, HasFormat16OnlyWithAMinimumVersionOrRoles) {
  EXPECT_LT(full_head().encode()[0], 16);
  std::vector<Head> heads(3, full_head());
  heads[0].min_app_version = 2;
  heads[1].invited.set({"hyperty://x/bob", "hyperty://x/alice", true, "editor"});
  heads[2].rules = access::Rules::members();
  for (const Head& head : heads) {
    EXPECT_EQ(head.encode()[0], 16);
    EXPECT_EQ(Head::decode(head.encode()).value(), head);
  }
}

TEST(Head, HasFormat18OnlyWhileAGroupIsAMember) {
  Head head = full_head();
  const Bytes before = head.encode();
  head.invited.set({"group:acme", "hyperty://x/alice", false});
  EXPECT_EQ(head.encode()[0], 18);
  const access::Token token{.grants = {}, .groups = {"other", "acme"}, .roles = {}};
  EXPECT_TRUE(Head::decode(head.encode())->subject("hyperty://x/eve", &token, nullptr).invited);
  EXPECT_FALSE(head.subject(bus::kAnonymous, &token, nullptr).invited);
  head.invited.erase("group:acme");
  EXPECT_EQ(head.encode(), before);
}

TEST(InvitedList, KeepsItsOrderAndFindsEachEntryAfterChanges) {
  InvitedList list({{"d", "x"}, {"b", "x"}, {"e", "x"}});
  list.set({"a", "x"});
  list.erase("b");
  list.erase("c");
  list.set({"d", "x", false, "editor"});
  EXPECT_EQ(list.entries(),
            (std::vector<Invited>{{"d", "x", false, "editor"}, {"e", "x"}, {"a", "x"}}));
  for (const Invited& one : list) EXPECT_EQ(list.find(one.identity), &one);
  EXPECT_EQ(list.find("b"), nullptr);
}

TEST(Head, RefusesEveryTruncationAndBytesAfterIt) {
  Bytes bytes = full_head().encode();
  for (std::size_t length = 0; length < bytes.size(); ++length) {
    const Result<Head> head = Head::decode(ByteView(bytes).first(length));
    ASSERT_FALSE(head.ok()) << length;
    EXPECT_EQ(head.error().code(), Code::kMalformed);
  }
  bytes.push_back(0);
  EXPECT_FALSE(Head::decode(bytes).ok());
}

TEST(Head, SaysWhichVersionToRunForANewerFormat) {
  Bytes bytes = full_head().encode();
  bytes[0] = 99;
  const Result<Head> head = Head::decode(bytes);
  ASSERT_FALSE(head.ok());
  EXPECT_EQ(head.error().code(), Code::kUnavailable);
  EXPECT_NE(head.error().message().find("newer version of Syncline"), std::string::npos);
}

TEST(Head, ReadsTheFormatThatKnewNoOffersAndNoKicks) {
  Head before = full_head();
  before.offered.reset();
  before.kicked.clear();
  before.declined.clear();
  before.buried = {};
  before.kept = {};
  // No offer, nobody kicked, nobody said no, nothing deleted before, no parent, nothing kept, no
  // nonces.
  EXPECT_EQ(Head::decode(as_format(1, before, 8)).value(), before);
}

TEST(Head, ReadsTheFormatThatForgotWhoSaidNo) {
  Head before = full_head();
  before.offered->leave = false;
  before.kicked.clear();
  before.declined.clear();
  before.buried = {};
  before.kept = {};
  // The offer's flag, nobody kicked, nobody said no, nothing deleted before, no parent, nothing
  // kept, no nonces.
  Bytes bytes = as_format(2, before, 8);
  bytes.push_back(0);  // nobody kicked
  EXPECT_EQ(Head::decode(bytes).value(), before);
}

TEST(Head, ReadsTheFormatThatForgotWhatWasDeletedBefore) {
  Head before = full_head();
  before.buried = {};
  before.kept = {};
  EXPECT_EQ(Head::decode(as_format(3, before, 5)).value(), before);
}

TEST(Head, ReadsTheFormatThatKnewNoSubdocuments) {
  Head before = full_head();
  before.kept = {};
  EXPECT_EQ(Head::decode(as_format(4, before, 3)).value(), before);
}

TEST(Head, ReadsTheFormatThatForgotWhatWasKept) {
  Head before = full_head();
  before.kept = {};
  EXPECT_EQ(Head::decode(as_format(5, before, 2)).value(), before);
}

TEST(Head, ReadsTheFormatThatForgotTheNoncesOfDeletedObjects) {
  EXPECT_EQ(Head::decode(as_format(6, full_head(), 1)).value(), full_head());
}

TEST(Head, KeepsTheNoncesOfTheNewestDeletedObjects) {
  Head head;
  for (std::size_t i = 0; i <= kBuriedNonces; ++i) {
    Head tombstone = head;
    tombstone.nonce = std::to_string(i);
    head.succeed(tombstone);
  }
  EXPECT_FALSE(head.buries("0"));
  EXPECT_TRUE(head.buries("1"));
  EXPECT_EQ(Head::decode(head.encode()).value(), head);
}

TEST(Head, OfASubdocumentSaysWhereItsRightsComeFromAndNotWhatTheyAre) {
  const Head book = full_head();
  Head page;
  page.url = "yjs://local/page";
  page.parent = book.origin();
  page.inherit(book.for_subdocuments());
  EXPECT_EQ(page.owner, book.owner);
  EXPECT_NE(page.find_invited("hyperty://x/bob"), nullptr);
  const Head stored = Head::decode(page.encode()).value();
  EXPECT_EQ(stored.parent, book.origin());
  EXPECT_EQ(stored.owner, book.owner);
  EXPECT_EQ(stored.rules, access::Rules::closed());
  EXPECT_EQ(stored.find_invited("hyperty://x/bob"), nullptr);
  page.leave_parent();
  EXPECT_EQ(page.rules, book.rules.for_subdocuments());
  EXPECT_EQ(page.kicked, book.kicked);
}

TEST(Head, SeesSubjectsAsTheObjectDoes) {
  const Head head = full_head();
  EXPECT_TRUE(head.subject("hyperty://example.org/alice", nullptr, nullptr).owner);
  EXPECT_FALSE(head.subject("hyperty://x/bob", nullptr, nullptr).owner);
  EXPECT_TRUE(head.subject("hyperty://x/bob", nullptr, nullptr).invited);
  Head of_nobody;
  EXPECT_FALSE(of_nobody.subject(bus::kAnonymous, nullptr, nullptr).owner);
  EXPECT_FALSE(of_nobody.subject("", nullptr, nullptr).owner);
  of_nobody.owner = bus::kAnonymous;
  EXPECT_FALSE(of_nobody.subject(bus::kAnonymous, nullptr, nullptr).owner);
  // A plain Yjs room could never be deleted on a hub without tokens, where nobody administers.
  const access::Token token;
  EXPECT_TRUE(of_nobody.subject("hyperty://x/bob", nullptr, nullptr).owner);
  EXPECT_FALSE(of_nobody.subject("hyperty://x/bob", &token, nullptr).owner);
}

TEST(Authorship, KeepsRangesPerClientAndUnitesNeighbours) {
  access::Authorship authorship;
  authorship.record(1, 0, 5, "a");
  authorship.record(1, 5, 8, "a");
  authorship.record(1, 8, 9, "b");
  authorship.record(2, 0, 1, "b");
  EXPECT_EQ(authorship.author_of({1, 0}), "a");
  EXPECT_EQ(authorship.author_of({1, 7}), "a");
  EXPECT_EQ(authorship.author_of({1, 8}), "b");
  EXPECT_EQ(authorship.author_of({1, 9}), std::nullopt);
  EXPECT_EQ(authorship.author_of({2, 0}), "b");
  EXPECT_EQ(authorship.author_of({3, 0}), std::nullopt);
}

TEST(Authorship, KeepsTheFirstAuthorOfAUnit) {
  access::Authorship authorship;
  authorship.record(1, 0, 5, "a");
  authorship.record(1, 3, 7, "b");
  EXPECT_EQ(authorship.author_of({1, 4}), "a");
  EXPECT_EQ(authorship.author_of({1, 5}), "b");
}

TEST(Authorship, IsReadAsItIsWritten) {
  access::Authorship authorship;
  authorship.record(1, 0, 5, "a");
  authorship.record(1, 9, 12, "b");
  authorship.record(900719925474099, 2, 3, "a");
  encoding::Writer writer;
  authorship.write(writer);
  encoding::Reader reader(writer.bytes());
  EXPECT_EQ(access::Authorship::read(reader), authorship);
  EXPECT_TRUE(reader.at_end());
  for (std::size_t length = 0; length < writer.size(); ++length) {
    encoding::Reader cut(ByteView(writer.bytes()).first(length));
    (void)access::Authorship::read(cut);
    EXPECT_TRUE(cut.failed()) << length;
  }
}

}  // namespace
}  // namespace syncline::room
