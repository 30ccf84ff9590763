// The public Syncer's calls on an object's history.
#include <gtest/gtest.h>

#include "people.hpp"

namespace syncline {
namespace {

TEST(SyncerHistory, ListsReadsNamesAndRevertsVersions) {
  HubProcess hub(
      {.hub = {.listen = "127.0.0.1:0"},
       .settings = {.history = stored::HistorySettings::parse(Value::array({"**"})).value()}});
  Syncer alice({.identity = kAlice, .hub = "ws://" + hub.address()});
  const Value first = Value::object({{"title", "Plan"}});
  const DataObject board = alice.create(kBoard, first).get();
  board["title"] = "Plan B";
  alice.flush().get();

  const VersionList list = alice.history(kBoard, {.after = 1}).get();
  EXPECT_EQ(list.first, 1U);
  ASSERT_EQ(list.versions.size(), 1U);
  EXPECT_EQ(list.versions[0].number, 2U);
  EXPECT_EQ(list.versions[0].by, kAlice);
  EXPECT_EQ(alice.read_at(kBoard, list.versions[0].time).get(), board.get());

  const Version named = alice.name_version(kBoard, 1, "start").get();
  EXPECT_EQ(alice.history(kBoard, {.named = true}).get().versions, std::vector{named});
  EXPECT_NE(text_of(alice.export_at(kBoard, "start").get()).find("Plan"), std::string::npos);
  EXPECT_EQ(alice.revert(kBoard, "start").get().version, 3U);
  EXPECT_EQ(board.get(), first);

  alice.remove_version_name(kBoard, 1).get();
  try {
    alice.read_at(kBoard, "start").get();
    FAIL() << "read a version by a name that was removed";
  } catch (const Error& error) {
    EXPECT_EQ(error.reason(), "no_version");
  }
}

}  // namespace
}  // namespace syncline
