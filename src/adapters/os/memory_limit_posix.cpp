#include <sys/resource.h>

#include <algorithm>
#include <fstream>

#include "adapters/os/memory_limit.hpp"

#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace syncline::adapters::os {

std::uint64_t cgroup_memory_limit(const std::string& root) {
  std::uint64_t least = kNoMemoryLimit;
  std::ifstream groups(root + "/proc/self/cgroup");
  for (std::string line; std::getline(groups, line);) {
    const bool is_v2 = line.starts_with("0::/");
    if (!is_v2 && line.find(":memory:/") == std::string::npos) continue;
    const std::string mount = root + (is_v2 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/memory");
    for (std::string folder = mount + line.substr(line.find('/')); folder.size() >= mount.size();
         folder.resize(folder.rfind('/'))) {
      std::ifstream file(folder + (is_v2 ? "/memory.max" : "/memory.limit_in_bytes"));
      if (std::uint64_t bytes = 0; file >> bytes) least = std::min(least, bytes);
    }
  }
  return least;
}

std::uint64_t memory_limit() {
  std::uint64_t least = cgroup_memory_limit();
  for (const auto resource : {RLIMIT_AS, RLIMIT_DATA})
    if (rlimit limit{}; ::getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY)
      least = std::min<std::uint64_t>(least, limit.rlim_cur);
  return least;
}

void return_large_blocks() {
#ifdef __GLIBC__
  // By default both thresholds rise, until the heap of each thread keeps 64 MiB or more.
  constexpr int kLargeBlockBytes = 1 << 20;
  ::mallopt(M_MMAP_THRESHOLD, kLargeBlockBytes);
  ::mallopt(M_TRIM_THRESHOLD, 2 * kLargeBlockBytes);
#endif
}

}  // namespace syncline::adapters::os
