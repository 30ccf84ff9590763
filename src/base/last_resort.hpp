// Warnings that must reach someone, also in a program that has installed no log sink.
#pragma once

#include <string_view>

namespace syncline::log {

/// As warning(), but prints to standard error until install() is called. Thread: any.
void warn_anyway(std::string_view part, std::string_view line);

}  // namespace syncline::log
