#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <vector>

#include "adapters/os/memory_limit.hpp"

#ifdef __GLIBC__
#include <malloc.h>
#endif

namespace syncline::adapters::os {
namespace {

/// A smaller hole in the heap cannot hold the buffers of a large request.
constexpr std::uint64_t kLargeHoleBytes = std::uint64_t{4} << 20;

template <typename Resource>
std::uint64_t soft_limit(Resource resource) {
  rlimit limit{};
  const bool is_set = ::getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
  return is_set ? limit.rlim_cur : kNoMemoryLimit;
}

std::uint64_t page_bytes() { return static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE)); }

#ifdef __GLIBC__
bool has_rlimit() {
  return std::min(soft_limit(RLIMIT_AS), soft_limit(RLIMIT_DATA)) != kNoMemoryLimit;
}
#endif

/// What malloc_info(3) prints, or nothing.
std::string heap_report() {
  std::string report;
#ifdef __GLIBC__
  // One heap has at most 140 lines.
  report.resize(std::size_t{16} << 10);
  if (std::FILE* const stream = ::fmemopen(report.data(), report.size(), "w")) {
    ::malloc_info(0, stream);
    std::fclose(stream);
  }
#endif
  return report;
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
  return mapped - std::min(mapped, large_hole_bytes(heap_report()));
}

std::uint64_t large_hole_bytes(const std::string& report) {
  std::uint64_t bytes = 0;
  std::istringstream lines(report);
  for (std::string line; std::getline(lines, line);) {
    // Each line describes a bin of free blocks: the sizes of its extremes, their sum and number.
    const auto number = [&line](const std::string& name) -> std::uint64_t {
      const std::size_t at = line.find(' ' + name + "=\"");
      return at == std::string::npos ? 0 : std::strtoull(&line[at + name.size() + 3], nullptr, 10);
    };
    const std::uint64_t largest = number("to");
    if (largest < kLargeHoleBytes) continue;
    // All blocks but the largest and the smallest may be just too small.
    const std::uint64_t total = number("total");
    const std::uint64_t smallest = number("from");
    const std::uint64_t small_max =
        smallest >= kLargeHoleBytes ? 0 : smallest + (number("count") - 2) * kLargeHoleBytes;
    bytes += std::max(largest, total - std::min(total, small_max));
  }
  return bytes;
}

void use_jemalloc_under_rlimit([[maybe_unused]] char** arguments) {
#ifdef __GLIBC__
  // NOLINTBEGIN(concurrency-mt-unsafe): no other thread has started
  const char* const given = std::getenv("LD_PRELOAD");
  const std::string preloaded = given != nullptr ? given : "";
  if (!has_rlimit() || preloaded.find("jemalloc") != std::string::npos) return;
  ::setenv("LD_PRELOAD", (preloaded + " libjemalloc.so.2").c_str(), 1);
  ::setenv("MALLOC_CONF", "retain:false,narenas:1,dirty_decay_ms:0,muzzy_decay_ms:0", 1);
  // NOLINTEND(concurrency-mt-unsafe)
  // The link itself would name the process "exe".
  ::execv(std::filesystem::read_symlink("/proc/self/exe").c_str(), arguments);
#endif
}

void configure_allocator() {
#ifdef __GLIBC__
  constexpr std::size_t kSmallStackBytes = std::size_t{512} << 10;
  // By default both thresholds rise, until the heap of each thread keeps 64 MiB or more.
  constexpr int kLargeBlockBytes = 1 << 20;
  ::mallopt(M_MMAP_THRESHOLD, kLargeBlockBytes);
  ::mallopt(M_TRIM_THRESHOLD, 2 * kLargeBlockBytes);
  if (!has_rlimit()) return;
  ::mallopt(M_ARENA_MAX, 1);
  pthread_attr_t attributes;
  ::pthread_attr_init(&attributes);
  ::pthread_attr_setstacksize(&attributes, kSmallStackBytes);
  ::pthread_setattr_default_np(&attributes);
  ::pthread_attr_destroy(&attributes);
#endif
}

void trim_heap() {
#ifdef __GLIBC__
  ::malloc_trim(0);
#endif
}

}  // namespace syncline::adapters::os
