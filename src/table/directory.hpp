// Directory: answers the requests that concern all objects of a host, on whichever thread their
// rooms are. It lists objects, and delivers invitations, offers and decline notices.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "room/ports.hpp"
#include "table/internal.hpp"
#include "table/lists/reader_index.hpp"
#include "table/tenants/tenant_census.hpp"

namespace syncline::table {

/// The canonical form of a list's glob of URLs or room names. Errors: kMalformed, kTooLarge.
Result<std::string> list_glob(const std::string& text);
/// The URL behind which a page begins. `after` may be a room name, or empty. Errors: kMalformed.
Result<std::string> list_start(const std::string& after);

/// The receiver at bus::kRooms; one per hub. Identity. Thread: the executor of its ports.
class Directory final : private bus::Gate {
 public:
  explicit Directory(room::Ports ports);
  Directory(const Directory&) = delete;
  Directory& operator=(const Directory&) = delete;

  /// Reads all heads again, and delivers the notices that another hub failed to announce.
  void refresh();

  using Surveyed = std::function<void(Result<bus::Entries>)>;
  /// Begins a list as the sender of `caller`, and leaves the stored objects to `done`, which gets
  /// the others, possibly at once. By then the notices of all acknowledged changes have arrived,
  /// and readers() is current if it is ready. REQUIRES: `glob` and `after` are canonical.
  void survey(const bus::Message& caller, const std::string& glob, const std::string& after,
              Surveyed done);
  const ReaderIndex& readers() const { return readers_; }
  TenantCensus& tenant_census() { return tenant_census_; }

 private:
  /// A list request in progress. It asks every table, then reads its candidates page by page,
  /// because entries that the caller may not read do not count.
  struct Listing {
    bus::Message request;
    std::string glob;
    std::string after;
    std::size_t limit = 0;
    std::size_t tables_left = 0;
    std::vector<bus::Entry> in_memory = {};
    std::vector<bus::Entry> stored = {};
    bool depends_on_time = false;
    /// How many it takes from the index next; 0 if it scans the storage.
    std::size_t candidates = 0;
    /// Set for a survey.
    Surveyed on_surveyed = {};
  };
  enum class Index { kNone, kBuilding, kReady };

  Result<void> pass(const bus::Message& message) const override;
  void receive(const bus::Message& message);

  void list(const bus::Message& message, const bus::List& request);
  void ask_tables(Listing listing);
  /// Lists the stored objects, also deleted ones, whatever their rules.
  void list_all(const bus::Message& message);
  void add_volatile(const VolatileListed& listed);
  void read_stored(std::uint64_t id);
  void read_page(std::uint64_t id);
  /// Adds the readable objects of `page`. Returns false if the listing needs no more.
  bool examine(Listing& listing, const std::vector<storage::ListEntry>& page) const;
  ListCaller caller_of(const Listing& listing) const {
    return {listing.request.identity, listing.request.token.get(), ports_.policy};
  }
  void finish_list(std::uint64_t id);
  void fail_list(std::uint64_t id, const Error& error);

  void hello(const bus::Message& message);
  void send_notices(const bus::Message& hello);
  void announce(const std::string& identity, const room::Notice& notice);
  void index_invitations(const std::string& after);
  void index_head(const stored::Head& head);

  void send(const bus::Address& to, bus::Body body);

  const room::Ports ports_;
  ReaderIndex readers_{ports_.storage};
  TenantCensus tenant_census_{ports_};
  std::map<std::uint64_t, Listing> listings_;
  std::uint64_t last_listing_ = 0;
  room::Invitations invitations_;
  Index index_ = Index::kNone;
  /// The hellos that arrived while the index was being built.
  std::vector<bus::Message> greeted_;
  Handle attached_;
  /// Cancels the storage's callbacks.
  CallbackScope scope_;
};

}  // namespace syncline::table
