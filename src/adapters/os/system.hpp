// What the library and the command ask the operating system about itself and about the process.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/bytes.hpp"

namespace syncline::adapters::os {

/// Fills `bytes` from the system's cryptographic generator. REQUIRES: at most 256 bytes.
bool fill_random(std::span<std::byte> bytes);

std::uint64_t process_id();
/// The login name of the process's user; empty if it has none.
std::string user_name();
/// Names the calling thread for debuggers, where the system allows. At most 15 characters.
void name_thread(const char* name);
/// An environment variable. Nullopt if it is not set, or if the program runs set-user-ID.
std::optional<std::string> trusted_environment(const char* name);

/// Raises the limit of open files to `wanted`, or as far as allowed, and returns it.
std::uint64_t raise_file_limit(std::uint64_t wanted);

/// The number of SIGHUP. Windows never sends it.
inline constexpr int kHangupSignal = 1;
/// SIGINT, SIGTERM, and SIGHUP or on Windows SIGBREAK.
std::array<int, 3> stop_signals();
/// Whether SIGHUP is ignored, as under nohup. Ask before catching signals.
bool hangups_are_ignored();
/// Makes a write to a closed pipe fail instead of ending the process.
void survive_closed_pipes();
/// Makes a write beyond `ulimit -f` fail instead of ending the process.
void survive_file_size_limit();

struct Ipv4Interface {
  /// Both in host byte order.
  std::uint32_t address = 0;
  std::uint32_t mask = 0;
  bool broadcasts = false;
};
/// The IPv4 addresses of the interfaces that are up, without loopback.
std::vector<Ipv4Interface> ipv4_interfaces();
/// Such as "192.0.2.1".
inline std::string ipv4_text(std::uint32_t address) {
  std::string text = std::to_string(address >> 24);
  for (const int shift : {16, 8, 0}) text += "." + std::to_string((address >> shift) & 0xff);
  return text;
}

/// The authorities, as DER, that the system trusts for TLS servers and keeps where OpenSSL does not
/// look. Empty except on Windows.
std::vector<Bytes> stored_authorities();

}  // namespace syncline::adapters::os
