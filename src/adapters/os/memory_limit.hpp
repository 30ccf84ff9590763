// How much memory the system allows this process.
#pragma once

#include <cstdint>
#include <limits>
#include <string>

namespace syncline::adapters::os {

inline constexpr std::uint64_t kNoMemoryLimit = std::numeric_limits<std::uint64_t>::max();

/// In bytes: the least of the cgroup's limits, RLIMIT_AS, RLIMIT_DATA and the machine's memory.
/// Windows reports no limit.
std::uint64_t memory_limit();

/// The bytes of this process that count towards `limit`. If that is one of its rlimits, they are
/// what it has mapped, less large_hole_bytes(). Otherwise they are its anonymous resident memory.
/// 0 on systems other than Linux.
std::uint64_t memory_used(std::uint64_t limit);

/// A lower bound of the heap's free memory in blocks of 4 MiB or more. `report` is what
/// malloc_info(3) prints. Not on Windows.
std::uint64_t large_hole_bytes(const std::string& report);

/// The least limit of the process's cgroups, of version 1 or 2, and of their ancestors. `root` is
/// put before /proc and /sys. Not on Windows.
std::uint64_t cgroup_memory_limit(const std::string& root = {});

/// Under an rlimit, executes the program again with jemalloc, which unmaps the holes in its heap.
/// glibc's allocator keeps them, and an rlimit counts them. `arguments` are those of main(). Call
/// it before the program has any effect.
void use_jemalloc_under_rlimit(char** arguments);

/// Makes the allocator return large blocks to the system when they are freed. Under an rlimit, all
/// threads share one heap, because each further one takes address space, and threads other than
/// os::Thread get small stacks, because the whole of a stack counts. Only os::Thread may then work
/// on documents. It affects the whole process, so call it before other threads start.
void configure_allocator();

/// Returns the allocator's free pages to the system.
void trim_heap();

}  // namespace syncline::adapters::os
