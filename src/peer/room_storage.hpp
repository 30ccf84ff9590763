// RoomStorage: the storage that a peer gives to its rooms. It turns the updates of peer:// objects
// into entries, and passes all other objects on to the real storage.
#pragma once

#include <functional>

#include "peer/households.hpp"

namespace syncline::peer {

/// For a peer:// object, callbacks are ordered and fail together only within that object, and
/// tickets mean nothing. Rooms need no more.
class RoomStorage final : public storage::Storage {
 public:
  /// `on_open` learns of each object whose room is being loaded.
  RoomStorage(Context& context, Objects& objects, Households& households,
              std::function<void(const Object&)> on_open)
      : context_(context),
        objects_(objects),
        households_(households),
        on_open_(std::move(on_open)) {}

  storage::Ticket append(std::vector<storage::Record> records,
                         Done<storage::Ticket> on_durable) override;
  void load(const std::string& url, Done<std::optional<storage::Stored>> done) override;
  void fold(const std::string& url, std::uint64_t upto, Bytes snapshot, std::uint64_t keep_from,
            Done<> done) override;
  void list(const std::string& glob, const std::string& after, std::size_t limit,
            Done<std::vector<storage::ListEntry>> done) override {
    context_.storage.list(glob, after, limit, std::move(done));
  }
  Result<void> writable() const override { return context_.storage.writable(); }

 private:
  /// Turns the creation or deletion that `head` records into control entries.
  void take_head(Object& object, const stored::Head& head) const;

  Context& context_;
  Objects& objects_;
  Households& households_;
  const std::function<void(const Object&)> on_open_;
};

}  // namespace syncline::peer
