#include "peer/settings.hpp"

#include <utility>

#include "peer/wire.hpp"

namespace syncline::peer {
namespace {

/// Far above the version of a room's head, so that lists of objects skip the record.
constexpr std::uint64_t kSettingsVersion = 101;

void write_issued(encoding::Writer& out, const IssuedTicket& ticket) {
  out.raw(ticket.key);
  out.var_string(ticket.url);
  out.u8(static_cast<std::uint8_t>(ticket.role));
  out.u8(ticket.used_by ? 1 : 0);
  if (ticket.used_by) out.raw(*ticket.used_by);
}

IssuedTicket read_issued(encoding::Reader& in) {
  IssuedTicket ticket{read_array<PublicKey>(in), std::string(in.var_string())};
  if (in.u8() == static_cast<std::uint8_t>(Role::kWriter)) ticket.role = Role::kWriter;
  if (in.u8() != 0) ticket.used_by = read_array<PublicKey>(in);
  return ticket;
}

void write_address(encoding::Writer& out, const ssb::Address& address) {
  out.var_string(address.to_string());
}

ssb::Address read_address(encoding::Reader& in) {
  Result<ssb::Address> address = ssb::parse_address(in.var_string());
  if (!address.ok()) in.fail("invalid address");
  return address.ok() ? std::move(*address) : ssb::Address();
}

}  // namespace

void Settings::load(Done<> done) {
  storage_.load(kSettingsRecord,
                scope_.bind([this, done = std::move(done)](
                                const Result<std::optional<storage::Stored>>& stored) {
                  if (!stored.ok()) return done(stored.error());
                  done(stored->has_value() ? decode((*stored)->head) : Result<void>());
                }));
}

Result<void> Settings::decode(ByteView bytes) {
  encoding::Reader in(bytes);
  if (in.var_uint() != kSettingsVersion) in.fail("unknown version");
  for (IssuedTicket& ticket : read_list(in, bytes.size(), read_issued))
    tickets.push_back(std::move(ticket));
  for (std::set<ssb::Address>* addresses : {&owners, &pubs})
    for (ssb::Address& address : read_list(in, bytes.size(), read_address))
      addresses->insert(std::move(address));
  if (!in.failed()) return {};
  return Error(Code::kInternal, "the peer's settings cannot be read: " + in.error().message());
}

void Settings::save(Done<> done) {
  encoding::Writer out;
  out.var_uint(kSettingsVersion);
  write_list(out, tickets, write_issued);
  write_list(out, owners, write_address);
  write_list(out, pubs, write_address);
  storage_.append(
      {{.object = kSettingsRecord, .kind = storage::RecordKind::kHead, .bytes = out.take()}},
      scope_.bind([done = std::move(done)](const Result<storage::Ticket>& at) {
        done(at.ok() ? Result<void>() : at.error());
      }));
}

}  // namespace syncline::peer
