// How much memory the system allows this process.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

namespace syncline::adapters::os {

inline constexpr std::uint64_t kNoMemoryLimit = std::numeric_limits<std::uint64_t>::max();

/// In bytes: the least of the cgroup limit, RLIMIT_AS and RLIMIT_DATA. Windows reports no limit.
std::uint64_t memory_limit();

/// The least limit of the process's cgroups, of version 1 or 2, and of their ancestors. `root` is
/// put before /proc and /sys. Not on Windows.
std::uint64_t cgroup_memory_limit(const std::string& root = {});

/// Makes the allocator return large blocks to the system when they are freed. It affects the whole
/// process.
void return_large_blocks();

}  // namespace syncline::adapters::os
