#include <arpa/inet.h>
#include <ifaddrs.h>
#include <net/if.h>
#include <pwd.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <memory>

#include "adapters/os/system.hpp"

namespace syncline::adapters::os {
namespace {

std::uint32_t ipv4_of(const sockaddr* address) {
  sockaddr_in ipv4{};
  std::memcpy(&ipv4, address, sizeof(ipv4));
  return ntohl(ipv4.sin_addr.s_addr);
}

}  // namespace

std::uint64_t process_id() { return static_cast<std::uint64_t>(::getpid()); }

std::string user_name() {
  const passwd* const entry = ::getpwuid(::geteuid());
  return entry != nullptr ? entry->pw_name : "";
}

std::uint64_t raise_file_limit(std::uint64_t wanted) {
  rlimit files{};
  if (::getrlimit(RLIMIT_NOFILE, &files) != 0) return wanted;
  const rlim_t before = files.rlim_cur;
  if (before >= wanted) return before;
  files.rlim_cur = std::min<rlim_t>(wanted, files.rlim_max);
  return ::setrlimit(RLIMIT_NOFILE, &files) == 0 ? files.rlim_cur : before;
}

static_assert(kHangupSignal == SIGHUP);

std::array<int, 3> stop_signals() { return {SIGINT, SIGTERM, SIGHUP}; }

bool hangups_are_ignored() {
  struct sigaction found{};
  return ::sigaction(SIGHUP, nullptr, &found) == 0 && found.sa_handler == SIG_IGN;
}

void survive_closed_pipes() { std::signal(SIGPIPE, SIG_IGN); }

void survive_file_size_limit() { std::signal(SIGXFSZ, SIG_IGN); }

std::vector<Ipv4Interface> ipv4_interfaces() {
  ifaddrs* first = nullptr;
  if (::getifaddrs(&first) != 0) return {};
  const std::unique_ptr<ifaddrs, void (*)(ifaddrs*)> owner(first, ::freeifaddrs);
  std::vector<Ipv4Interface> found;
  for (const ifaddrs* entry = first; entry != nullptr; entry = entry->ifa_next) {
    if (entry->ifa_addr == nullptr || entry->ifa_addr->sa_family != AF_INET ||
        (entry->ifa_flags & (IFF_UP | IFF_LOOPBACK)) != IFF_UP)
      continue;
    const bool has_mask = entry->ifa_netmask != nullptr;
    found.push_back({.address = ipv4_of(entry->ifa_addr),
                     .mask = has_mask ? ipv4_of(entry->ifa_netmask) : 0,
                     .broadcasts = has_mask && (entry->ifa_flags & IFF_BROADCAST) != 0});
  }
  return found;
}

std::vector<Bytes> stored_authorities() { return {}; }

}  // namespace syncline::adapters::os
