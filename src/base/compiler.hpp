// Hints to the optimizer, for the compilers that take them.
#pragma once

#if defined(__GNUC__) || defined(__clang__)
#define SYNCLINE_LIKELY(condition) __builtin_expect(condition, true)
#define SYNCLINE_UNLIKELY(condition) __builtin_expect(condition, false)
#define SYNCLINE_PREFETCH(address) __builtin_prefetch(address)
#else
#define SYNCLINE_LIKELY(condition) (condition)
#define SYNCLINE_UNLIKELY(condition) (condition)
#define SYNCLINE_PREFETCH(address) static_cast<void>(address)
#endif
