// What the Windows sources share. Private to the folder.
#pragma once

// clang-format off: winsock2.h must come before windows.h.
#include <winsock2.h>
#include <windows.h>
// clang-format on

#include <string>
#include <string_view>
#include <system_error>

namespace syncline::adapters::os {

inline std::wstring to_wide(std::string_view text) {
  std::wstring wide(text.size(), L'\0');
  const int size = static_cast<int>(text.size());
  wide.resize(static_cast<std::size_t>(
      ::MultiByteToWideChar(CP_UTF8, 0, text.data(), size, wide.data(), size)));
  return wide;
}

inline std::string to_utf8(std::wstring_view wide) {
  std::string text(3 * wide.size(), '\0');
  text.resize(static_cast<std::size_t>(
      ::WideCharToMultiByte(CP_UTF8, 0, wide.data(), static_cast<int>(wide.size()), text.data(),
                            static_cast<int>(text.size()), nullptr, nullptr)));
  return text;
}

/// As an errno value where there is one, whose message is the same as on other systems. Windows'
/// own messages are not UTF-8.
inline std::error_code error_of(DWORD code) {
  const std::error_code error(static_cast<int>(code), std::system_category());
  const std::error_condition portable = error.default_error_condition();
  if (portable.category() != std::generic_category()) return error;
  return {portable.value(), std::generic_category()};
}

inline std::error_code last_error() { return error_of(::GetLastError()); }

}  // namespace syncline::adapters::os
