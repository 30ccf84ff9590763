// The calls that differ between operating systems. `make ports` runs this on each of them.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>

#include "adapters/os/file.hpp"
#include "adapters/os/memory_limit.hpp"
#include "adapters/os/path.hpp"
#include "adapters/os/system.hpp"
#include "adapters/sqlite/database.hpp"
#include "support/temporary_directory.hpp"

namespace syncline::adapters::os {
namespace {

class OsFile : public ::testing::Test {
 protected:
  File open(File::Mode mode) {
    std::optional<File> file = File::open(path_, mode, error_);
    if (!file) throw std::system_error(error_);
    return std::move(*file);
  }

  std::string content() {
    std::array<char, 64> buffer{};
    const std::size_t size = open(File::Mode::kRead).read(buffer, error_);
    return {buffer.data(), size};
  }

  const test::TemporaryDirectory directory_;
  const std::string name_ = "Gr\u00fc\u00dfe \u65e5\u672c";
  const std::string path_ = directory_.file(name_);
  std::error_code error_;
};

#ifndef _WIN32
TEST_F(OsFile, TheCgroupLimitIsTheLeastAmongTheAncestors) {
  const auto write = [this](const std::string& name, const char* text) {
    const std::filesystem::path file = directory_.file(name);
    std::filesystem::create_directories(file.parent_path());
    std::ofstream(file) << text;
  };
  EXPECT_EQ(cgroup_memory_limit(directory_.path()), kNoMemoryLimit);
  write("proc/self/cgroup", "4:memory:/docker/a\n0::/pods/hub\n");
  write("sys/fs/cgroup/pods/hub/memory.max", "max\n");
  write("sys/fs/cgroup/pods/memory.max", "2000\n");
  EXPECT_EQ(cgroup_memory_limit(directory_.path()), 2000U);
  write("sys/fs/cgroup/pods/hub/memory.high", "1500\n");
  EXPECT_EQ(cgroup_memory_limit(directory_.path()), 1500U);
  write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1000\n");
  EXPECT_EQ(cgroup_memory_limit(directory_.path()), 1000U);
}

TEST(Heap, OnlyHolesThatAreSurelyLargeCountAsFree) {
  constexpr std::uint64_t kMib = 1 << 20;
  const auto bin = [](std::uint64_t from, std::uint64_t to, std::uint64_t total, int count) {
    return "  <size from=\"" + std::to_string(from * kMib) + "\" to=\"" +
           std::to_string(to * kMib) + "\" total=\"" + std::to_string(total * kMib) +
           "\" count=\"" + std::to_string(count) + "\"/>\n";
  };
  EXPECT_EQ(large_hole_bytes(""), 0U);
  EXPECT_EQ(large_hole_bytes(bin(1, 3, 200, 100) + R"(<total type="rest" size="99000000"/>)"), 0U);
  EXPECT_EQ(large_hole_bytes(bin(1, 9, 200, 100)), 9 * kMib);
  EXPECT_EQ(large_hole_bytes(bin(1, 30, 61, 3)), 56 * kMib);
  EXPECT_EQ(large_hole_bytes(bin(5, 5, 5, 1) + bin(6, 8, 21, 3)), 26 * kMib);
}
#endif

TEST_F(OsFile, PathsAreUtf8AndBytesStayAsTheyAre) {
  {
    File file = open(File::Mode::kCreatePrivate);
    EXPECT_FALSE(file.write("a longer first content"));
    EXPECT_FALSE(file.write("one\ntwo\r\n\x1a."));
    EXPECT_FALSE(file.flush());
  }
  EXPECT_FALSE(flush_directory(directory_.path()));
  EXPECT_EQ(content(), "one\ntwo\r\n\x1a.");
  const std::filesystem::directory_iterator only(directory_.path());
  EXPECT_TRUE(std::ranges::equal(only->path().filename().u8string(), name_,
                                 [](char8_t a, char b) { return a == static_cast<char8_t>(b); }));
  EXPECT_EQ(only->path(), to_path(path_));
  EXPECT_EQ(to_text(only->path().filename()), name_);
}

TEST_F(OsFile, ErrorsAreThoseOfErrno) {
  EXPECT_FALSE(File::open(path_, File::Mode::kRead, error_));
  EXPECT_EQ(error_, std::errc::no_such_file_or_directory);
  EXPECT_FALSE(File::open(path_ + "/below", File::Mode::kLockFile, error_));
  EXPECT_EQ(error_, std::errc::no_such_file_or_directory);
  EXPECT_FALSE(open(File::Mode::kCreateSecret).write("key"));
  EXPECT_FALSE(File::open(path_, File::Mode::kCreatePrivate, error_));
  EXPECT_EQ(error_, std::errc::file_exists);
  EXPECT_EQ(content(), "key");
  EXPECT_FALSE(is_world_readable(path_));
}

TEST_F(OsFile, ALockKeepsOutOtherLocksButNotReaders) {
  File holder = open(File::Mode::kLockFile);
  ASSERT_TRUE(holder.try_lock());
  EXPECT_FALSE(holder.write("42\n"));
  EXPECT_TRUE(holder.is_at(path_));
  EXPECT_FALSE(open(File::Mode::kLockFile).try_lock());
  EXPECT_EQ(content(), "42\n");
  holder.close_and_remove(path_);
  EXPECT_FALSE(std::filesystem::exists(to_path(path_)));
  EXPECT_TRUE(open(File::Mode::kLockFile).try_lock());
}

TEST_F(OsFile, AFileThatWasOpenedBeforeItsRemovalIsNoSecondLock) {
  File first = open(File::Mode::kLockFile);
  ASSERT_TRUE(first.try_lock());
  File waiting = open(File::Mode::kLockFile);
  first.close_and_remove(path_);
  File late = open(File::Mode::kLockFile);
  const auto holds = [&](File& file) { return file.try_lock() && file.is_at(path_); };
  EXPECT_NE(holds(waiting), holds(late));
}

TEST_F(OsFile, DatabasesAskForFullFlushes) {
  Database database = Database::open(path_, Database::Mode::kReadWriteCreate, {}).take_or_throw();
  EXPECT_EQ(database.query_integer("PRAGMA fullfsync").take_or_throw(), 1);
}

TEST(OsSystem, RandomBytesDiffer) {
  std::array<std::byte, 256> one{};
  std::array<std::byte, 256> other{};
  ASSERT_TRUE(fill_random(one));
  ASSERT_TRUE(fill_random(other));
  EXPECT_NE(one, other);
}

TEST(OsSystem, InterfacesLeaveOutLoopback) {
  EXPECT_EQ(ipv4_text(0xc0000201), "192.0.2.1");
  for (const Ipv4Interface& one : ipv4_interfaces()) EXPECT_NE(one.address >> 24, 127U);
}

TEST(OsSystem, AnUnsetVariableIsNotAnEmptyOne) {
  EXPECT_EQ(trusted_environment("SYNCLINE_NEVER_SET"), std::nullopt);
  EXPECT_NE(trusted_environment("PATH").value_or(""), "");
}

}  // namespace
}  // namespace syncline::adapters::os
