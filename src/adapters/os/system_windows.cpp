#include "adapters/os/memory_limit.hpp"
#include "adapters/os/system.hpp"
#include "adapters/os/windows.hpp"

// These need windows.h.
#include <bcrypt.h>
#include <iphlpapi.h>
#include <lmcons.h>
#include <wincrypt.h>

#include <algorithm>
#include <csignal>
#include <cstring>

namespace syncline::adapters::os {
namespace {

void add_addresses(const IP_ADAPTER_ADDRESSES& adapter, std::vector<Ipv4Interface>& found) {
  if (adapter.OperStatus != IfOperStatusUp || adapter.IfType == IF_TYPE_SOFTWARE_LOOPBACK) return;
  const bool point_to_point = adapter.IfType == IF_TYPE_PPP || adapter.IfType == IF_TYPE_TUNNEL;
  for (const auto* entry = adapter.FirstUnicastAddress; entry != nullptr; entry = entry->Next) {
    sockaddr_in ipv4{};
    std::memcpy(&ipv4, entry->Address.lpSockaddr, sizeof(ipv4));
    const int prefix = std::min<int>(entry->OnLinkPrefixLength, 32);
    found.push_back({.address = ::ntohl(ipv4.sin_addr.s_addr),
                     .mask = static_cast<std::uint32_t>(~std::uint64_t{0} << (32 - prefix)),
                     .broadcasts = !point_to_point && prefix < 32});
  }
}

/// The store limits many authorities to other uses, such as code signing.
bool may_certify_servers(PCCERT_CONTEXT certificate) {
  DWORD size = 0;
  if (::CertGetEnhancedKeyUsage(certificate, 0, nullptr, &size) == 0)
    return ::GetLastError() == static_cast<DWORD>(CRYPT_E_NOT_FOUND);
  std::vector<CERT_ENHKEY_USAGE> buffer((size / sizeof(CERT_ENHKEY_USAGE)) + 1);
  ::SetLastError(0);
  if (::CertGetEnhancedKeyUsage(certificate, 0, buffer.data(), &size) == 0) return false;
  const std::span uses(buffer.front().rgpszUsageIdentifier, buffer.front().cUsageIdentifier);
  // An empty list means all uses with this error, and none without it.
  if (uses.empty()) return ::GetLastError() == static_cast<DWORD>(CRYPT_E_NOT_FOUND);
  return std::ranges::any_of(
      uses, [](const char* use) { return std::strcmp(use, szOID_PKIX_KP_SERVER_AUTH) == 0; });
}

}  // namespace

bool fill_random(std::span<std::byte> bytes) {
  return ::BCryptGenRandom(nullptr, reinterpret_cast<PUCHAR>(bytes.data()),
                           static_cast<ULONG>(bytes.size()), BCRYPT_USE_SYSTEM_PREFERRED_RNG) == 0;
}

std::uint64_t process_id() { return ::GetCurrentProcessId(); }

std::string user_name() {
  std::array<wchar_t, UNLEN + 1> name{};
  DWORD size = UNLEN + 1;
  return ::GetUserNameW(name.data(), &size) != 0 ? to_utf8(name.data()) : "";
}

// MinGW 10 does not declare SetThreadDescription().
void name_thread(const char* /*name*/) {}

std::optional<std::string> trusted_environment(const char* name) {
  const std::wstring wide_name = to_wide(name);
  const DWORD size = ::GetEnvironmentVariableW(wide_name.c_str(), nullptr, 0);
  if (size == 0) return std::nullopt;
  std::wstring value(size, L'\0');
  value.resize(std::min(size, ::GetEnvironmentVariableW(wide_name.c_str(), value.data(), size)));
  return to_utf8(value);
}

std::uint64_t raise_file_limit(std::uint64_t wanted) { return wanted; }

// The C runtime raises SIGINT for Ctrl-C, and SIGBREAK for Ctrl-Break and a closed console.
std::array<int, 3> stop_signals() { return {SIGINT, SIGTERM, SIGBREAK}; }

bool hangups_are_ignored() { return false; }

void survive_closed_pipes() {}

void survive_file_size_limit() {}

std::vector<Ipv4Interface> ipv4_interfaces() {
  constexpr ULONG kSkipped =
      GAA_FLAG_SKIP_ANYCAST | GAA_FLAG_SKIP_MULTICAST | GAA_FLAG_SKIP_DNS_SERVER;
  std::vector<IP_ADAPTER_ADDRESSES> buffer;
  ULONG size = 16 * 1024;
  ULONG status = ERROR_BUFFER_OVERFLOW;
  while (status == ERROR_BUFFER_OVERFLOW) {
    buffer.resize((size / sizeof(IP_ADAPTER_ADDRESSES)) + 1);
    status = ::GetAdaptersAddresses(AF_INET, kSkipped, nullptr, buffer.data(), &size);
  }
  std::vector<Ipv4Interface> found;
  if (status != ERROR_SUCCESS) return found;
  for (const auto* adapter = buffer.data(); adapter != nullptr; adapter = adapter->Next)
    add_addresses(*adapter, found);
  return found;
}

std::vector<Bytes> stored_authorities() {
  std::vector<Bytes> found;
  // The user's view, which includes the machine's and the domain's authorities.
  HCERTSTORE store =
      ::CertOpenStore(CERT_STORE_PROV_SYSTEM_W, 0, 0,
                      CERT_SYSTEM_STORE_CURRENT_USER | CERT_STORE_READONLY_FLAG, L"ROOT");
  if (store == nullptr) return found;
  for (PCCERT_CONTEXT one = ::CertEnumCertificatesInStore(store, nullptr); one != nullptr;
       one = ::CertEnumCertificatesInStore(store, one))
    if (may_certify_servers(one))
      found.emplace_back(one->pbCertEncoded, one->pbCertEncoded + one->cbCertEncoded);
  ::CertCloseStore(store, 0);
  return found;
}

std::uint64_t memory_limit() { return kNoMemoryLimit; }

std::uint64_t memory_used(std::uint64_t) { return 0; }

void use_jemalloc_under_rlimit(char**) {}

void configure_allocator() {}

void trim_heap() {}

}  // namespace syncline::adapters::os
