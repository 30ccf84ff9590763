#include "peer/settings.hpp"

#include <algorithm>
#include <utility>

#include "peer/wire.hpp"

namespace syncline::peer {
namespace {

/// Far above the version of a room's head, so that lists of objects skip the record.
constexpr std::uint64_t kFirstSettingsVersion = 101;
constexpr std::uint64_t kContactsVersion = 102;
constexpr std::uint64_t kSettingsVersion = 103;

std::set<ssb::Address> read_addresses(encoding::Reader& in) {
  const std::vector<ssb::Address> addresses = read_list(in, in.left(), read_address);
  return {addresses.begin(), addresses.end()};
}

std::set<std::string> read_urls(encoding::Reader& in) {
  std::set<std::string> urls;
  for (std::uint64_t left = in.var_uint(); left > 0 && !in.failed(); --left)
    urls.emplace(in.var_string());
  return urls;
}

void write_urls(encoding::Writer& out, const std::set<std::string>& urls) {
  out.var_uint(urls.size());
  for (const std::string& url : urls) out.var_string(url);
}

}  // namespace

void write_issued(encoding::Writer& out, const IssuedTicket& ticket) {
  out.raw(ticket.key);
  out.var_string(ticket.url);
  out.u8(static_cast<std::uint8_t>(ticket.role));
  out.u8(ticket.used_by ? 1 : 0);
  if (ticket.used_by) out.raw(*ticket.used_by);
  out.var_uint(static_cast<std::uint64_t>(ticket.expires_ms));
}

IssuedTicket read_issued(encoding::Reader& in, bool has_expiry) {
  IssuedTicket ticket{read_array<PublicKey>(in), std::string(in.var_string())};
  ticket.role = std::clamp(static_cast<Role>(in.u8()), Role::kReader, Role::kOwner);
  if (in.u8() != 0) ticket.used_by = read_array<PublicKey>(in);
  if (has_expiry) ticket.expires_ms = static_cast<std::int64_t>(in.var_uint());
  return ticket;
}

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
  const std::uint64_t version = in.var_uint();
  if (version < kFirstSettingsVersion || version > kSettingsVersion) in.fail("unknown version");
  for (std::uint64_t left = in.var_uint(); left > 0 && !in.failed(); --left)
    earlier_tickets.push_back(read_issued(in, version >= kContactsVersion));
  owners = read_addresses(in);
  pubs = read_addresses(in);
  if (version >= kContactsVersion) {
    contacts = read_addresses(in);
    for (std::uint64_t left = in.var_uint(); left > 0 && !in.failed(); --left) {
      const std::string url(in.var_string());
      joined[url] = read_addresses(in);
    }
    incomplete = read_urls(in);
  }
  if (version >= kSettingsVersion) {
    ignored = read_urls(in);
    founded = read_urls(in);
  }
  if (!in.failed()) return {};
  return Error(Code::kInternal, "the peer's settings cannot be read: " + in.error().message());
}

void Settings::save_later() {
  is_due_ = std::exchange(is_saving_, true);
  if (is_due_) return;
  save([this](const Result<void>&) {
    is_saving_ = false;
    if (is_due_) save_later();
  });
}

void Settings::save(Done<> done) {
  encoding::Writer out;
  out.var_uint(kSettingsVersion);
  write_list(out, earlier_tickets, write_issued);
  write_list(out, owners, write_address);
  write_list(out, pubs, write_address);
  write_list(out, contacts, write_address);
  out.var_uint(joined.size());
  for (const auto& [url, relays] : joined) {
    out.var_string(url);
    write_list(out, relays, write_address);
  }
  for (const std::set<std::string>* urls : {&incomplete, &ignored, &founded})
    write_urls(out, *urls);
  // Unlike a head, a reset drops the earlier settings.
  storage_.append(
      {{.object = kSettingsRecord, .kind = storage::RecordKind::kReset, .bytes = out.take()}},
      scope_.bind([done = std::move(done)](const Result<storage::Ticket>& at) {
        done(at.ok() ? Result<void>() : at.error());
      }));
}

}  // namespace syncline::peer
