// What the jobs of the API benchmark share.
#pragma once

#include <ctime>
#include <functional>
#include <string>
#include <vector>

namespace bench {

/// Two measurements, whose ratio has a limit.
struct Job {
  std::string title;
  double target = 0;
  /// Each returns nanoseconds.
  std::function<double()> measured;
  std::function<double()> reference;
};

/// Returns the CPU time of `work` on this thread, in nanoseconds.
template <typename Work>
double cpu_ns(const Work& work) {
  const auto now = [] {
    timespec time{};
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return static_cast<double>(time.tv_sec) * 1e9 + static_cast<double>(time.tv_nsec);
  };
  const double start = now();
  work();
  return now() - start;
}

/// Keeps the compiler from dropping the computation of `value`.
template <typename T>
void use(const T& value) {
  asm volatile("" : : "g"(&value) : "memory");
}

/// Calls at one and at ten times a size.
std::vector<Job> growth_jobs();
/// Writes through the C API, against the same JSON in C++.
std::vector<Job> c_api_jobs();
/// Transactions with strict lists, against the same without.
std::vector<Job> transaction_jobs();
/// Reading one object while another loads from the hub at `url`.
Job loading_job(const std::string& url);

}  // namespace bench
