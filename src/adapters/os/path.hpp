// Converts between UTF-8 and std::filesystem::path. Never let a std::string convert by itself: on
// Windows, each standard library reads it in another encoding.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace syncline::adapters::os {

std::filesystem::path to_path(std::string_view text);
std::string to_text(const std::filesystem::path& path);

}  // namespace syncline::adapters::os
