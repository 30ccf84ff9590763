#include "room/files/space_wait.hpp"

#include <cstdint>
#include <utility>

#include "base/log.hpp"
#include "bus/files.hpp"
#include "room/tuning.hpp"
#include "storage/file_space.hpp"

namespace syncline::room {
namespace {

/// The free space for files, in whole parts, up to 2 TiB.
std::uint64_t measure_file_space(const storage::Storage& storage) {
  std::uint64_t bytes = 0;
  for (std::uint64_t step = std::uint64_t{1} << 40; step >= bus::kFilePartBytes; step /= 2)
    if (storage.has_space_for_file(bytes + step)) bytes += step;
  return bytes;
}

/// Value type: each step holds a copy.
struct SpaceWait {
  const RoomServices* room;
  CallbackScope* scope;
  std::function<Result<void>()> check;
  std::function<void(const Result<void>&)> done;
  std::uint64_t most_bytes = 0;
  int rounds_left = kSpaceRoundsWithoutGrowth;

  void begin_round() const {
    room->ports.executor.after(kSpaceRoundPause, scope->bind([*this] { await_storage(); }))
        .release();
  }

  void await_storage() const {
    room->ports.storage.list(
        {}, {}, 0, scope->bind([*this](const Result<std::vector<storage::ListEntry>>&) {
          room->jobs.when_free(scope->bind([*this] { SpaceWait(*this).end_round(); }));
        }));
  }

  void end_round() {
    const Result<void> checked = check();
    if (!lacks_space(checked)) return done(checked);
    if (const std::uint64_t bytes = measure_file_space(room->ports.storage); bytes > most_bytes) {
      most_bytes = bytes;
      rounds_left = kSpaceRoundsWithoutGrowth;
    }
    if (--rounds_left > 0) return begin_round();
    log::warning("files",
                 "rejected an upload to " + room->url() + ": " + checked.error().message());
    done(checked);
  }
};

}  // namespace

bool lacks_space(const Result<void>& checked) {
  return !checked.ok() && storage::is_no_space_for_files(checked.error());
}

void await_space(const RoomServices& room, CallbackScope& scope,
                 std::function<Result<void>()> check,
                 std::function<void(const Result<void>&)> done) {
  SpaceWait{&room, &scope, std::move(check), std::move(done)}.begin_round();
}

}  // namespace syncline::room
