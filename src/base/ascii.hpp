// ASCII letters, whatever the locale: schemes, host names, header names, tags.
#pragma once

#include <string>
#include <string_view>

namespace syncline {

constexpr char to_lower(char c) {
  return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
}

inline std::string to_lower(std::string_view text) {
  std::string out(text);
  for (char& c : out) c = to_lower(c);
  return out;
}

inline std::string_view trim(std::string_view text, std::string_view padding = " \t") {
  text = text.substr(0, text.find_last_not_of(padding) + 1);
  return text.empty() ? text : text.substr(text.find_first_not_of(padding));
}

}  // namespace syncline
