// Weighs a thing by ending it: so whatever it holds counts, also what nobody thought of counting.
#pragma once

#include <cstdint>
#include <functional>

namespace syncline::sim {

/// How many bytes fewer are allocated after `end` than before.
std::int64_t bytes_freed_by(const std::function<void()>& end);

}  // namespace syncline::sim
