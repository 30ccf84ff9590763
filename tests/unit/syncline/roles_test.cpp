// The public Syncer's calls for members, and the revert of a part.
#include <gtest/gtest.h>

#include "people.hpp"

namespace syncline {
namespace {

class Roles : public ::testing::Test {
 protected:
  HubProcess hub_{
      {.hub = {.listen = "127.0.0.1:0"},
       .settings = {.history = stored::HistorySettings::parse(Value::array({"**"})).value()}}};
  Syncer alice_{through(hub_, kAlice)};
  Syncer bob_{through(hub_, kBob)};
  const DataObject board_ =
      alice_
          .create(kBoard, Value::parse(R"({"page": {"text": "a", "by": "a"}, "notes": ["a"]})"),
                  {.access = "members"})
          .get();
};

TEST_F(Roles, AnOpenCopyFollowsItsRole) {
  EXPECT_FALSE(bob_.can(kBoard, "read").get());
  alice_.set_member(kBoard, kBob, "viewer").get();
  const DataObject copy = bob_.subscribe(kBoard).get();
  EXPECT_FALSE(bob_.can(kBoard, "write", "/page").get());
  EXPECT_EQ(reason([&] { copy["n"] = 1; }), "denied");
  EXPECT_EQ(reason([&] { bob_.set_member(kBoard, kBob, "editor").get(); }), "denied");

  alice_.set_member(kBoard, kBob, "editor").get();
  EXPECT_TRUE(bob_.can(kBoard, "write", "/page").get());
  copy["n"] = 2;
  bob_.flush().get();
  alice_.catch_up(kBoard).get();
  EXPECT_EQ(board_["n"], 2);

  alice_.remove_member(kBoard, kBob).get();
  EXPECT_FALSE(bob_.can(kBoard, "read").get());
  EXPECT_EQ(reason([&] { copy["n"] = 3; }), "denied");
}

TEST_F(Roles, AnInvitationKeepsARoleAndAKickDropsIt) {
  using Members = std::vector<ObjectMembers::Member>;
  alice_.set_member(kBoard, kBob, "editor").get();
  alice_.invite(kBoard, kBob).get();
  EXPECT_EQ(bob_.members(kBoard).get().members, (Members{{kBob, "editor"}}));
  EXPECT_FALSE(bob_.members(kBoard).get().kicked);
  alice_.kick(kBoard, kBob, "spam").get();
  alice_.remove_member(kBoard, kBob).get();
  EXPECT_EQ(alice_.members(kBoard).get().kicked,
            (std::vector<ObjectMembers::Kick>{{kBob, "spam"}}));
  alice_.invite(kBoard, kBob).get();
  EXPECT_EQ(alice_.members(kBoard).get().members, (Members{{kBob, std::nullopt}}));
}

TEST_F(Roles, AMemberLeavesButCannotRemoveAGroup) {
  alice_.set_member(kBoard, "group:acme", "editor").get();
  alice_.set_member(kBoard, kBob, "viewer").get();
  EXPECT_EQ(reason([&] { bob_.remove_member(kBoard, "group:acme").get(); }), "denied");
  bob_.remove_member(kBoard, kBob).get();
  EXPECT_FALSE(bob_.can(kBoard, "read").get());
  EXPECT_EQ(alice_.members(kBoard).get().members,
            (std::vector<ObjectMembers::Member>{{"group:acme", "editor"}}));
}

TEST_F(Roles, RejectsInvalidAndUnknownNames) {
  for (const char* role : {"", "owner", "Editor", "editr"})
    EXPECT_EQ(reason([&] { alice_.set_member(kBoard, kBob, role).get(); }), "malformed") << role;
  EXPECT_TRUE(alice_.members(kBoard).get().members.empty());
}

TEST_F(Roles, ARevertOfAPartLeavesTheRest) {
  board_["page"] = {{"text", "b"}, {"by", "b"}, {"new", "b"}};
  board_["notes"].push_back("b");
  alice_.flush().get();
  const auto revert = [&](const SelectedPaths& only) {
    return reason([&] { alice_.revert(kBoard, 1, {only}).get(); });
  };
  for (const char* path : {"/notes/0", "/page/*", "/**", "page"})
    EXPECT_EQ(revert({"/page/by", path}), "malformed") << path;
  EXPECT_EQ(revert({"/page/by", "/unknown/text"}), "no_value");
  EXPECT_EQ(revert({"/page/text", "/page/new"}), "none");
  EXPECT_EQ(board_.get(),
            Value::parse(R"({"page": {"text": "a", "by": "b"}, "notes": ["a", "b"]})"));
}

TEST_F(Roles, ANewObjectHasAllOfItsFirstMembersOrDoesNotExist) {
  const std::string url = "comm://example.org/shared";
  CreateOptions options{.access = "members", .members = {{"group:eng", "editor"}, {kBob, "chief"}}};
  EXPECT_EQ(reason([&] { alice_.create(url, {}, options).get(); }), "malformed");
  EXPECT_EQ(reason([&] { alice_.subscribe(url).get(); }), "not_found");
  options.members.back().role = "viewer";
  alice_.open(url, {}, options).get();
  EXPECT_EQ(alice_.members(url).get().members, options.members);
  EXPECT_TRUE(bob_.can(url, "read").get());

  Syncer peer({.peer = PeerOptions()});
  EXPECT_EQ(reason([&] { peer.create("peer://self/a", {}, {.members = options.members}).get(); }),
            "unsupported");
}

}  // namespace
}  // namespace syncline
