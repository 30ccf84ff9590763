// Finds the data files of the tests.
#pragma once

#include <string>

namespace syncline::test {

/// Returns the absolute path of `relative`, which counts from the root of the checkout.
std::string source_path(const std::string& relative);

}  // namespace syncline::test
