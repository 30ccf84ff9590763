#include "base/workers.hpp"

#include <memory>
#include <utility>

namespace syncline {

Handle run_job(Workers* workers, Executor& executor, std::function<void()> job,
               std::function<void()> done) {
  if (workers != nullptr) return workers->run(executor, std::move(job), std::move(done));
  const auto task =
      std::make_shared<std::function<void()>>([job = std::move(job), done = std::move(done)] {
        job();
        if (done) done();
      });
  executor.post([task] {
    if (const auto run = std::exchange(*task, nullptr)) run();
  });
  return Handle([task] { *task = nullptr; });
}

}  // namespace syncline
