// Only this unit holds the checkout's path, so clones share all others in the compiler cache.
#include "source_path.hpp"

namespace syncline::test {

std::string source_path(const std::string& relative) { return SYNCLINE_SOURCE_DIR "/" + relative; }

}  // namespace syncline::test
