#include "table/directory.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <utility>

#include "base/glob.hpp"
#include "base/log.hpp"
#include "bus/address.hpp"
#include "bus/maintenance.hpp"
#include "room/lists/list_entry.hpp"
#include "room/tuning.hpp"
#include "storage/attachment_keys.hpp"
#include "storage/row_store.hpp"
#include "stored/read_head.hpp"
#include "table/tasks/maintenance.hpp"
#include "table/tuning.hpp"

namespace syncline::table {

Directory::Directory(room::Ports ports)
    : ports_(std::move(ports)),
      attached_(ports_.bus.attach(bus::Address(bus::kRooms), *this,
                                  [this](const bus::Message& message) { receive(message); })) {
  // A hub that has had queries will soon need the index.
  if (storage::RowStore* const rows = ports_.storage.row_store(); rows && rows->has_rows())
    readers_.update([](const Result<void>&) {});
}

Result<void> Directory::pass(const bus::Message& message) const {
  if (bus::is_maintenance(message.body, bus::maintenance_op::kListAll) ||
      bus::asks_about_tenants(message.body))
    return authorize_operator(ports_, message);
  // A list is authorized object by object.
  if (std::holds_alternative<bus::List>(message.body) ||
      std::holds_alternative<bus::Hello>(message.body) ||
      std::holds_alternative<bus::Unsubscribe>(message.body) ||
      std::holds_alternative<bus::Internal>(message.body))
    return {};
  return Error(
      Code::kMalformed, "unknown_message",
      "the message \"" + std::string(bus::name_of(message.body)) + "\" needs the URL of an object");
}

void Directory::receive(const bus::Message& message) {
  if (const auto* request = std::get_if<bus::List>(&message.body)) {
    list(message, *request);
  } else if (bus::asks_about_tenants(message.body)) {
    tenant_census_.receive(message);
  } else if (std::holds_alternative<bus::Maintain>(message.body)) {
    list_all(message);
  } else if (const auto* listed = internal_in<VolatileListed>(message)) {
    add_volatile(*listed);
  } else if (std::holds_alternative<bus::Hello>(message.body)) {
    hello(message);
  } else if (std::holds_alternative<bus::Unsubscribe>(message.body)) {
    invitations_.session_ended(message);
    if (index_ == Index::kNone)
      std::erase_if(greeted_, [&](const bus::Message& one) { return one.from == message.from; });
  } else if (const auto* added = internal_in<NoticeAdded>(message)) {
    invitations_.add(added->identity, added->notice);
    announce(added->identity, added->notice);
  } else if (const auto* removed = internal_in<NoticeRemoved>(message)) {
    invitations_.remove(removed->identity, removed->notice);
  }
}

void Directory::send(const bus::Address& to, bus::Body body) {
  ports_.bus.send({.from = bus::Address(bus::kRooms), .to = to, .body = std::move(body)});
}

// ---- lists -------------------------------------------------------------------------------------

Result<std::string> list_glob(const std::string& text) {
  Result<std::string> glob = bus::named_glob(text);
  if (!glob.ok() || glob->size() <= kGlobBytes) return glob;
  return Error(Code::kTooLarge, "the glob has " + std::to_string(glob->size()) +
                                    " bytes; the limit is " + std::to_string(kGlobBytes));
}

Result<std::string> list_start(const std::string& after) {
  return after.empty() || bus::is_object(after) ? after : bus::named_object(after);
}

void Directory::list(const bus::Message& message, const bus::List& request) {
  const Result<std::string> glob = list_glob(request.glob);
  if (!glob.ok()) return ports_.bus.refuse(message, glob.error());
  const Result<std::string> after = list_start(request.after);
  if (!after.ok()) return ports_.bus.refuse(message, after.error());
  const std::uint64_t limit =
      std::min(request.limit == 0 ? room::kListEntries : request.limit, room::kListEntries);
  ask_tables({.request = message,
              .glob = *glob,
              .after = *after,
              .limit = static_cast<std::size_t>(limit)});
}

void Directory::survey(const bus::Message& caller, const std::string& glob,
                       const std::string& after, Surveyed done) {
  ask_tables({.request = {.identity = caller.identity, .token = caller.token},
              .glob = glob,
              .after = after,
              .limit = std::numeric_limits<std::size_t>::max(),
              .on_surveyed = std::move(done)});
}

void Directory::ask_tables(Listing listing) {
  const std::vector<bus::Address> tables = all_tables(ports_.bus);
  listing.tables_left = tables.size();
  const ListVolatile request{.listing = ++last_listing_,
                             .glob = listing.glob,
                             .after = listing.after,
                             .identity = listing.request.identity,
                             .token = listing.request.token};
  listings_.emplace(request.listing, std::move(listing));
  for (const bus::Address& table : tables) send_internal(ports_.bus, table, request);
}

void Directory::list_all(const bus::Message& message) {
  const Result<std::string> glob = list_glob(text_argument(message, "glob"));
  if (!glob.ok()) return ports_.bus.refuse(message, glob.error());
  const auto reply = [this, message](const Result<std::vector<storage::ListEntry>>& page) {
    if (!page.ok()) return ports_.bus.refuse(message, page.error());
    Value::Array objects;
    for (const storage::ListEntry& entry : *page) {
      if (storage::is_attachment_key(entry.object)) break;
      const Result<stored::Head> head = stored::read_head(entry.object, entry.head);
      objects.push_back(
          Value::object({{"url", entry.object}, {"deleted", head.ok() && head->deleted_ms}}));
      if (head.ok() && !head->restoring.empty()) objects.back().set("restoring", true);
    }
    send(message.from, bus::ValueReply{.request = bus::request_of(message.body),
                                       .value = Value::object({{"objects", std::move(objects)}})});
  };
  ports_.storage.list(*glob, text_argument(message, "after"), room::kListEntries,
                      scope_.bind(reply));
}

void Directory::add_volatile(const VolatileListed& listed) {
  const auto found = listings_.find(listed.listing);
  if (found == listings_.end()) return;
  if (!listed.entries.ok()) return fail_list(listed.listing, listed.entries.error());
  Listing& listing = found->second;
  std::ranges::copy(*listed.entries, std::back_inserter(listing.in_memory));
  listing.depends_on_time |= listed.depends_on_time;
  if (--listing.tables_left == 0) read_stored(listed.listing);
}

void Directory::read_stored(std::uint64_t id) {
  Listing& listing = listings_.at(id);
  // A single URL needs no index.
  if (!listing.on_surveyed && !listing.glob.empty() && glob_prefix(listing.glob) == listing.glob)
    return read_page(id);
  readers_.update([this, &listing, id](const Result<void>& updated) {
    if (!updated.ok()) return fail_list(id, updated.error());
    if (listing.on_surveyed) return finish_list(id);
    listing.candidates = std::max(listing.limit, kListPage);
    read_page(id);
  });
}

void Directory::read_page(std::uint64_t id) {
  Listing& listing = listings_.at(id);
  const std::size_t page = std::max(listing.limit, kListPage);
  // `more_after`: the last candidate, if the index may have further ones.
  const auto on_page = [this, &listing, id, page](std::string more_after) {
    return scope_.bind([this, &listing, id, page, more_after = std::move(more_after)](
                           const Result<std::vector<storage::ListEntry>>& entries) {
      if (!entries.ok()) return fail_list(id, entries.error());
      if (!examine(listing, *entries)) return finish_list(id);
      listing.after = entries->size() == page ? entries->back().object : more_after;
      listing.after.empty() ? finish_list(id) : read_page(id);
    });
  };
  if (listing.candidates == 0 || !readers_.is_ready())
    return ports_.storage.list(listing.glob, listing.after, page, on_page({}));
  const std::size_t count = listing.candidates;
  listing.candidates = std::min(2 * count, kListCandidates);
  const std::vector<std::string_view> candidates =
      readers_.candidates(caller_of(listing), glob_prefix(listing.glob), listing.after, count);
  std::vector<std::string> urls(candidates.begin(), candidates.end());
  if (urls.empty()) return finish_list(id);
  const auto done = on_page(urls.size() == count ? urls.back() : std::string());
  ports_.storage.head_source()->list_among(std::move(urls), listing.glob, page, done);
}

bool Directory::examine(Listing& listing, const std::vector<storage::ListEntry>& page) const {
  const ListCaller caller = caller_of(listing);
  for (const storage::ListEntry& entry : page) {
    if (storage::is_attachment_key(entry.object)) return false;
    ++ports_.counters.list_examined;
    if (const Result<stored::Head> head = stored::read_head(entry.object, entry.head); head.ok()) {
      room::add_entry(*head, caller.identity, caller.token, ports_, listing.stored);
      listing.depends_on_time = listing.depends_on_time || reads_by_time(*head, caller);
    }
    if (listing.stored.size() == listing.limit) return false;
  }
  return true;
}

void Directory::finish_list(std::uint64_t id) {
  Listing listing = std::move(listings_.extract(id).mapped());
  std::vector<bus::Entry> entries = std::move(listing.stored);
  std::ranges::move(listing.in_memory, std::back_inserter(entries));
  std::ranges::sort(entries, {}, &bus::Entry::url);
  if (entries.size() > listing.limit) entries.resize(listing.limit);
  listing.depends_on_time |= policy_reads_by_time(caller_of(listing));
  bus::Entries answer{.request = bus::request_of(listing.request.body),
                      .entries = std::move(entries),
                      .depends_on_time = listing.depends_on_time};
  listing.on_surveyed ? listing.on_surveyed(std::move(answer))
                      : send(listing.request.from, std::move(answer));
}

void Directory::fail_list(std::uint64_t id, const Error& error) {
  const Listing listing = std::move(listings_.extract(id).mapped());
  listing.on_surveyed ? listing.on_surveyed(error) : ports_.bus.refuse(listing.request, error);
}

// ---- invitations -------------------------------------------------------------------------------

void Directory::hello(const bus::Message& message) {
  if (access::is_anonymous(message.identity)) return;
  invitations_.session_began(message);
  if (index_ == Index::kReady) return send_notices(message);
  greeted_.push_back(message);
  if (std::exchange(index_, Index::kBuilding) == Index::kNone) index_invitations({});
}

void Directory::send_notices(const bus::Message& hello) {
  for (const room::Notice& notice :
       invitations_.waiting_for(hello.identity, ports_.clock.wall_ms()))
    if (access::role_on(hello.token.get(), room::url_of(notice)) != access::Role::kNone)
      send(hello.from, room::body_of(notice));
}

void Directory::announce(const std::string& identity, const room::Notice& notice) {
  for (const bus::Address& session : invitations_.sessions_of(identity, room::url_of(notice)))
    send(session, room::body_of(notice));
}

void Directory::refresh() {
  if (index_ == Index::kReady) return index_invitations({});
  if (index_ == Index::kBuilding || greeted_.empty()) return;
  index_ = Index::kBuilding;
  index_invitations({});
}

void Directory::index_head(const stored::Head& head) {
  if (head.deleted_ms) return;
  const bool offers = head.is_on_offer(ports_.clock.wall_ms());
  for (const auto& [identity, notice] : room::notices_of(head))
    if (invitations_.add(identity, notice) && index_ == Index::kReady &&
        (offers || !std::holds_alternative<bus::Offer>(notice)))
      announce(identity, notice);
}

/// Reads every head, first at the first hello.
void Directory::index_invitations(const std::string& after) {
  ports_.storage.list(
      {}, after, room::kListEntries,
      scope_.bind([this](const Result<std::vector<storage::ListEntry>>& page) {
        if (page.ok()) {
          for (const storage::ListEntry& entry : *page) {
            if (storage::is_attachment_key(entry.object)) break;
            if (const Result<stored::Head> head = stored::read_head(entry.object, entry.head);
                head.ok())
              index_head(*head);
          }
          if (page->size() == room::kListEntries &&
              !storage::is_attachment_key(page->back().object))
            return index_invitations(page->back().object);
        } else {
          log::warning("room", "invitations cannot be read: " + page.error().message());
        }
        if (index_ == Index::kReady) return;
        index_ = page.ok() ? Index::kReady : Index::kNone;
        // They wait for refresh(), which a cluster calls when it is available again.
        if (!page.ok() && page.error().reason() == storage::kClusterFault) return;
        for (const bus::Message& hello : std::exchange(greeted_, {})) send_notices(hello);
      }));
}

}  // namespace syncline::table
