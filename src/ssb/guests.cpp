#include "ssb/guests.hpp"

namespace syncline::ssb {

void Guests::add(SecuredStream secured) {
  if (guests_.size() >= tuning::kGuestsMax) {
    guests_.front().connection->close("too many guests");
    guests_.front().connection->end_requests();
    guests_.pop_front();
  }
  const auto guest = guests_.emplace(guests_.end());
  guest->connection = std::make_shared<RpcConnection>(
      environment_, std::move(secured), methods_, frame_bytes_max_,
      [this, guest](RpcConnection& closed) {
        guest->timer =
            environment_.executor.after(tuning::kLinger, [this, guest] { guests_.erase(guest); });
        closed.end_requests();
      });
  watch(guest);
  guest->connection->start();
}

void Guests::watch(List::iterator guest) {
  const std::uint64_t before = guest->connection->traffic().bytes_received;
  guest->timer = environment_.executor.after(tuning::kGuestPeriod, [this, guest, before] {
    if (guest->connection->traffic().bytes_received - before >= tuning::kGuestBytesMin)
      return watch(guest);
    guest->connection->close("the visit is over");
  });
}

}  // namespace syncline::ssb
