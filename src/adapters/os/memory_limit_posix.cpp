#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <vector>

#include "adapters/os/memory_limit.hpp"

#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace syncline::adapters::os {
namespace {

template <typename Resource>
std::uint64_t soft_limit(Resource resource) {
  rlimit limit{};
  const bool is_set = ::getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
  return is_set ? limit.rlim_cur : kNoMemoryLimit;
}

std::uint64_t page_bytes() { return static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE)); }

std::uint64_t free_heap_bytes() {
#if defined(__GLIBC__) && (__GLIBC__ > 2 || __GLIBC_MINOR__ >= 33)
  return ::mallinfo2().fordblks;
#else
  return 0;
#endif
}

}  // namespace

std::uint64_t cgroup_memory_limit(const std::string& root) {
  std::uint64_t least = kNoMemoryLimit;
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const bool is_v2 = line.starts_with("0::/");
    if (!is_v2 && line.find(":memory:/") == std::string::npos) continue;
    const std::string mount = root + (is_v2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory");
    for (std::string folder = mount + line.substr(line.find('/')); folder.size() >= mount.size();
         folder.resize(folder.rfind('/'))) {
      for (const char* name : is_v2 ? std::vector{"/memory.max", "/memory.high"}
                                    : std::vector{"/memory.limit_in_bytes"}) {
        std::ifstream file(folder + name);
        if (std::uint64_t bytes = 0; file >> bytes) least = std::min(least, bytes);
      }
    }
  }
  return least;
}

std::uint64_t memory_limit() {
  const long pages = ::sysconf(_SC_PHYS_PAGES);
  const std::uint64_t machine =
      pages > 0 ? static_cast<std::uint64_t>(pages) * page_bytes() : kNoMemoryLimit;
  return std::min({machine, cgroup_memory_limit(), soft_limit(RLIMIT_AS), soft_limit(RLIMIT_DATA)});
}

std::uint64_t memory_used(std::uint64_t limit) {
  // In pages; see proc_pid_statm(5).
  std::uint64_t size = 0, resident = 0, shared = 0, unused = 0, data = 0;
  if (!(std::ifstream("/proc/self/statm") >> size >> resident >> shared >> unused >> unused >>
        data))
    return 0;
  const bool counts_all = limit == soft_limit(RLIMIT_AS);
  if (!counts_all && limit != soft_limit(RLIMIT_DATA)) return (resident - shared) * page_bytes();
  const std::uint64_t mapped = (counts_all ? size : data) * page_bytes();
  // Small holes in the heap cannot hold a large block, so the first part of them counts as used.
  const std::uint64_t holes = free_heap_bytes();
  return mapped - std::min(mapped, holes - std::min(holes, limit / 4));
}

void configure_allocator() {
#ifdef __GLIBC__
  // By default both thresholds rise, until the heap of each thread keeps 64 MiB or more.
  constexpr int kLargeBlockBytes = 1 << 20;
  ::mallopt(M_MMAP_THRESHOLD, kLargeBlockBytes);
  ::mallopt(M_TRIM_THRESHOLD, 2 * kLargeBlockBytes);
  if (std::min(soft_limit(RLIMIT_AS), soft_limit(RLIMIT_DATA)) != kNoMemoryLimit)
    ::mallopt(M_ARENA_MAX, 1);
#endif
}

void trim_heap() {
#ifdef __GLIBC__
  ::malloc_trim(0);
#endif
}

}  // namespace syncline::adapters::os
