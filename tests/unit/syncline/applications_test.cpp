// The files of a DataObject, and Syncer::watch_list.
#include <gtest/gtest.h>

#include <filesystem>
#include <future>

#include "people.hpp"

namespace syncline {
namespace {

Value::Binary photo_of(std::size_t size) {
  Value::Binary bytes(size);
  for (std::size_t i = 0; i < size; ++i) bytes[i] = static_cast<std::uint8_t>(i % 251);
  return bytes;
}

TEST(Files, AnotherUserGetsTheSameBytes) {
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(through(hub, kAlice));
  Syncer bob(through(hub, kBob));
  const DataObject hers = alice.create(kBoard).get();
  const DataObject his = bob.subscribe(kBoard).get();
  for (const std::size_t size : {0U, 1U, 262'144U, 1'500'000U}) {
    TransferProgress last;
    const UploadOptions options{"image/png", [&](const TransferProgress& now) { last = now; }};
    const Value file = hers.upload(photo_of(size), options).get();
    EXPECT_EQ(file["size"], size);
    EXPECT_EQ(file["type"], "image/png");
    EXPECT_EQ(last.bytes, size);
    EXPECT_EQ(last.total, size);
    EXPECT_TRUE(his.download(file).get() == photo_of(size));
  }
  const std::vector<Value> files = hers.files().get();
  ASSERT_EQ(files.size(), 4U);
  EXPECT_EQ(reason([&] { his.upload({1}).get(); }), "denied");
  EXPECT_EQ(reason([&] { his.remove_file(files[0]).get(); }), "denied");
  hers.remove_file(files[0]["file"]).get();
  EXPECT_EQ(reason([&] { his.download(files[0]).get(); }), "no_file");
  EXPECT_EQ(reason([&] { his.download(Value()).get(); }), "malformed");
}

TEST(Files, ALinkNeedsAPort) {
  Syncer alone({.identity = kAlice});
  const DataObject notes = alone.create(kBoard).get();
  EXPECT_EQ(reason([&] { notes.file_url(notes.upload({1}).get()).get(); }), "unsupported");

  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(through(hub, kAlice));
  const DataObject board = alice.create(kBoard).get();
  const std::string link = board.file_url(board.upload({1}).get(), {.name = "a b"}).get();
  EXPECT_TRUE(link.starts_with("http://" + hub.address() + "/api/v1/objects/")) << link;
  EXPECT_TRUE(link.ends_with("&name=a%20b")) << link;
  EXPECT_EQ(reason([&] { board.file_url("none").get(); }), "no_file");
}

TEST(Files, ALocalFileIsReplacedOnlyByAWholeDownload) {
  Syncer alice({.identity = kAlice});
  const DataObject board = alice.create(kBoard).get();
  const Value file = board.upload(photo_of(700'000)).get();
  const std::filesystem::path folder =
      std::filesystem::path(::testing::TempDir()) / file["file"].string();
  std::filesystem::create_directory(folder);
  const std::string path = (folder / "photo").string();
  board.download_to(file, path).get();
  EXPECT_EQ(reason([&] { board.download_to("none", path).get(); }), "no_file");
  EXPECT_TRUE(board.download(board.upload_from(path).get()).get() == photo_of(700'000));
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(folder), {}), 1);
  std::filesystem::remove_all(folder);
  EXPECT_EQ(reason([&] { board.upload_from(path).get(); }), "local_file");
  EXPECT_EQ(reason([&] { board.download_to(file, path).get(); }), "local_file");
}

TEST(Files, ATransferCanBeCancelledFromItsCallback) {
  Syncer alice({.identity = kAlice, .poll = true});
  const DataObject board = alice.create(kBoard).get();
  std::optional<Pending<Value>> upload;
  upload = board.upload(photo_of(2'000'000), {.on_progress = [&](const TransferProgress&) {
                          EXPECT_TRUE(upload->cancel());
                        }});
  EXPECT_EQ(reason([&] { upload->get(); }), "cancelled");
  EXPECT_TRUE(board.files().get().empty());
}

TEST(Files, TheCallsFailWithoutAHub) {
  EXPECT_EQ(reason([] { DataObject::local().upload({1}).get(); }), "unavailable");
  std::optional<HubProcess> hub(std::in_place, HubProcessOptions{.hub = {.listen = "127.0.0.1:0"}});
  std::optional<Syncer> alice(std::in_place, through(*hub, kAlice));
  const DataObject board = alice->create(kBoard).get();
  std::promise<void> offline;
  Handle watching =
      alice->on_connection([&, is_told = false](const ConnectionStatus& status) mutable {
        if (!status.connected && !std::exchange(is_told, true)) offline.set_value();
      });
  hub.reset();
  offline.get_future().wait();
  EXPECT_EQ(reason([&] { board.upload({1}).get(); }), "offline");
  EXPECT_EQ(reason([&] { board.files().get(); }), "offline");
  Pending<Value> unfinished = board.upload({1});
  alice.reset();
  EXPECT_THROW(unfinished.get(), Error);
  EXPECT_THROW(board.upload({1}).get(), Error);

  Syncer peer({.peer = PeerOptions()});
  const DataObject album = peer.create("peer://self/album").get();
  const Value photo = album.upload({1}).get();
  EXPECT_EQ(reason([&] { album.file_url(photo).get(); }), "unsupported");
}

TEST(LiveLists, AListFollowsUntilItIsClosed) {
  HubProcess hub({.hub = {.listen = "127.0.0.1:0"}});
  Syncer alice(through(hub, kAlice));
  std::optional<Syncer> bob(std::in_place, through(hub, kBob));
  const DataObject board = alice.create(kBoard, {{"title", "Plan"}, {"cards", 1}}).get();
  const LiveList list = bob->watch_list("comm://example.org/*", {.only = {"/title"}}).get();
  ASSERT_EQ(list.entries().size(), 1U);
  EXPECT_EQ(list.entries()[0].value, Value::object({{"title", "Plan"}}));
  EXPECT_EQ(list.entries()[0].about["owner"], kAlice);

  std::promise<Value> changed;
  const Handle watching = list.observe([&](const std::vector<ListEntry>& entries) {
    list.close();
    changed.set_value(entries[0].value["title"]);
  });
  board["title"] = "Plan B";
  EXPECT_EQ(changed.get_future().get(), "Plan B");
  EXPECT_EQ(list.error()->reason(), "closed");

  EXPECT_EQ(reason([&] { bob->watch_list("**", {.limit = 0}).get(); }), "malformed");
  EXPECT_EQ(reason([&] { bob->watch_list("**", {.only = {"notes:"}}).get(); }), "malformed");
  const LiveList outliving = bob->watch_list("**").get();
  bob.reset();
  EXPECT_EQ(outliving.entries().size(), 1U);
  EXPECT_TRUE(outliving.error());
  EXPECT_THROW(outliving.set_limit(5).get(), Error);
}

TEST(LiveLists, AHostingSyncerAnswersQueries) {
  Syncer host({.identity = kAlice, .poll = true});
  std::vector<DataObject> issues;
  for (const char* const title : {"Zoe's roof", "éclair", "Roof", "door"})
    issues.push_back(host.create("comm://example.org/" + std::to_string(issues.size()),
                                 {{"title", title}, {"open", issues.size() < 3}})
                         .get());
  const auto titles = [](const std::vector<ListEntry>& entries) {
    std::string all;
    for (const ListEntry& entry : entries) all += entry.value["title"].string() + ";";
    return all;
  };
  const LiveList list =
      host.watch_list("**",
                      {.limit = 2, .where = {{"/open", true}}, .order = {"/title"}, .count = true})
          .get();
  EXPECT_EQ(titles(list.entries()), "éclair;Roof;");
  EXPECT_EQ(list.total(), 3U);
  list.set_limit(3).get();
  EXPECT_EQ(titles(list.entries()), "éclair;Roof;Zoe's roof;");
  EXPECT_FALSE(list.more());

  issues[3]["title"] = "Roofing";
  host.flush().get();
  const ListResult found = host.read_list("**", {.order = {"-/title"}, .search = "roo"}).get();
  EXPECT_EQ(titles(found.entries), "Zoe's roof;Roofing;Roof;");
  EXPECT_EQ(found.entries[1].excerpt, "Roofing");
  EXPECT_FALSE(found.total);
  EXPECT_EQ(reason([&] { host.read_list("**", {.order = {"title"}}).get(); }), "malformed");
  EXPECT_EQ(reason([&] { list.set_limit(10'001).get(); }), "malformed");
}

}  // namespace
}  // namespace syncline
