#include "adapters/nats/free_space.hpp"

#include <algorithm>
#include <cmath>
#include <memory>
#include <utility>

namespace syncline::adapters {
namespace {

using jetstream::Reply;

constexpr int kReplicasMax = 5;
/// The search runs over the logarithm, from 1 KiB to 1 PiB, and is exact to about 1 %.
constexpr double kLeastPower = 10;
constexpr double kMostPower = 50;
constexpr int kSteps = 11;

class FreeSpaceSearch : public std::enable_shared_from_this<FreeSpaceSearch> {
 public:
  FreeSpaceSearch(ProbeCall call, std::string name, const jetstream::AccountLimits& account,
                  cluster::Done<std::optional<std::uint64_t>> done)
      : call_(std::move(call)), name_(std::move(name)), account_(account), done_(std::move(done)) {}

  void step() {
    if (steps_++ == kSteps) return finish();
    const double power = (fits_ + too_much_) / 2;
    call_("CREATE",
          Value::object({{"name", name_},
                         {"storage", "file"},
                         {"num_replicas", kReplicasMax},
                         {"max_bytes", std::floor(std::exp2(power))}}),
          [self = shared_from_this(), power](const Reply& reply) { self->answered(power, reply); });
  }

 private:
  void answered(double power, const Reply& reply) {
    const std::uint64_t code = reply.error_code();
    if (!reply.outcome().ok() && code == 0) return done_(reply.outcome().error());
    if (code == 0 || code == jetstream::kNameInUse) {
      // A name in use is that of another hub's search, or of one that was interrupted.
      (code == 0 ? fits_ : too_much_) = power;
      return call_("DELETE", {}, [self = shared_from_this(), code](const Reply&) {
        code == 0 ? self->step() : self->done_(cluster::fault("another hub is measuring"));
      });
    }
    const Value& description = reply.at("error", "description");
    const bool peers_lack_space =
        code == jetstream::kNoPeers && description.is_string() &&
        description.string().find("insufficient storage") != std::string::npos;
    if (!peers_lack_space && (code == jetstream::kNoPeers || code == jetstream::kNotClustered)) {
      fits_ = power;
    } else {
      too_much_ = power;
      // Any other rejection comes from the account, and says nothing about the servers.
      is_single_ = code == jetstream::kNoStorage && !account_.bytes;
      is_bounded_ = peers_lack_space || is_single_;
    }
    step();
  }

  void finish() const {
    const auto less_used = [this](std::uint64_t bytes) {
      return bytes - std::min(bytes, account_.used);
    };
    std::optional<std::uint64_t> free;
    if (is_bounded_) free = static_cast<std::uint64_t>(std::exp2(fits_));
    // A single server compares with its whole capacity.
    if (is_single_) free = less_used(*free);
    if (account_.bytes) free = std::min(free.value_or(*account_.bytes), less_used(*account_.bytes));
    done_(free);
  }

  const ProbeCall call_;
  const std::string name_;
  const jetstream::AccountLimits account_;
  const cluster::Done<std::optional<std::uint64_t>> done_;
  double fits_ = kLeastPower;
  double too_much_ = kMostPower;
  /// Whether `too_much_` is a server's answer, and whether that server is alone.
  bool is_bounded_ = false;
  bool is_single_ = false;
  int steps_ = 0;
};

}  // namespace

void search_free_space(ProbeCall call, std::string name, const jetstream::AccountLimits& account,
                       cluster::Done<std::optional<std::uint64_t>> done) {
  std::make_shared<FreeSpaceSearch>(std::move(call), std::move(name), account, std::move(done))
      ->step();
}

}  // namespace syncline::adapters
