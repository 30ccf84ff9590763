#include "peer/network/ticket_log.hpp"

#include <algorithm>
#include <utility>

#include "peer/wire.hpp"
#include "stored/object_state.hpp"

namespace syncline::peer {
namespace {

/// The whole head. It is far above the version of a room's, so that lists of objects skip it.
constexpr std::uint8_t kTicketsVersion = 120;
constexpr std::uint8_t kTicketRemoved = 0;
constexpr std::uint8_t kTicketPut = 1;
/// The log starts over with one record when it has this many more than two for each ticket.
constexpr std::uint64_t kTicketLogSlack = 256;

Bytes encode_puts(std::span<const IssuedTicket> tickets) {
  encoding::Writer out;
  for (const IssuedTicket& ticket : tickets) {
    out.u8(kTicketPut);
    write_issued(out, ticket);
  }
  return out.take();
}

}  // namespace

void TicketLog::load(Done<> done) {
  const auto read = [this](const storage::Stored& stored) -> Result<void> {
    if (stored.head != Bytes(1, kTicketsVersion))
      return Error(Code::kInternal, "the peer's tickets cannot be read: unknown version");
    seq_ = stored::last_seq(stored);
    for (const storage::Record& record : stored.tail) SYNCLINE_TRY(apply(record.bytes));
    return {};
  };
  const auto on_loaded = [this, read, done = std::move(done)](
                             const Result<std::optional<storage::Stored>>& stored) {
    if (!stored.ok()) return done(stored.error());
    const Result<void> loaded = *stored ? read(**stored) : Result<void>();
    if (!loaded.ok() || settings_.earlier_tickets.empty()) return done(loaded);
    std::vector<IssuedTicket> earlier = settings_.earlier_tickets;
    std::erase_if(earlier, [this](const IssuedTicket& one) { return find(one.key) != nullptr; });
    append(encode_puts(earlier), [this, done](const Result<void>& moved) {
      if (!moved.ok()) return done(moved);
      settings_.earlier_tickets.clear();
      settings_.save(done);
    });
  };
  storage_.load(kTicketsRecord, scope_.bind(on_loaded));
}

Result<void> TicketLog::apply(ByteView changes) {
  encoding::Reader in(changes);
  while (!in.at_end() && !in.failed()) {
    const bool is_put = in.u8() == kTicketPut;
    IssuedTicket ticket = is_put ? read_issued(in, true) : IssuedTicket{read_array<PublicKey>(in)};
    const auto known = std::ranges::find(tickets_, ticket.key, &IssuedTicket::key);
    if (known == tickets_.end()) {
      if (is_put) tickets_.push_back(std::move(ticket));
    } else {
      is_put ? void(*known = std::move(ticket)) : void(tickets_.erase(known));
    }
  }
  if (!in.failed()) return {};
  return Error(Code::kInternal, "the peer's tickets cannot be read: " + in.error().message());
}

const IssuedTicket* TicketLog::find(const PublicKey& key) const {
  const auto found = std::ranges::find(tickets_, key, &IssuedTicket::key);
  return found == tickets_.end() ? nullptr : &*found;
}

void TicketLog::put(const IssuedTicket& ticket, Done<> done) {
  append(encode_puts({&ticket, 1}), std::move(done));
}

void TicketLog::remove(PublicKey key, Done<> done) {
  encoding::Writer out;
  out.u8(kTicketRemoved);
  out.raw(key);
  append(out.take(), std::move(done));
}

void TicketLog::append(Bytes changes, Done<> done) {
  apply(changes).or_throw();
  // After a failed append the log lacks a change, so the next record has all tickets.
  const bool starts_over = seq_ == 0 || seq_ > 2 * tickets_.size() + kTicketLogSlack;
  std::vector<storage::Record> records;
  if (starts_over) {
    records.push_back({.object = kTicketsRecord,
                       .kind = storage::RecordKind::kReset,
                       .bytes = Bytes(1, kTicketsVersion)});
    changes = encode_puts(tickets_);
    seq_ = 0;
  }
  records.push_back({.object = kTicketsRecord, .seq = ++seq_, .bytes = std::move(changes)});
  storage_.append(std::move(records),
                  scope_.bind([this, done = std::move(done)](const Result<storage::Ticket>& at) {
                    if (!at.ok()) seq_ = 0;
                    done(at.ok() ? Result<void>() : at.error());
                  }));
}

}  // namespace syncline::peer
