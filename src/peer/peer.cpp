#include "peer/peer.hpp"

#include <algorithm>
#include <utility>

#include "base/log.hpp"
#include "peer/commands.hpp"
#include "peer/files/file_gossip.hpp"
#include "peer/files/part_server.hpp"
#include "peer/gateway.hpp"
#include "peer/gossip/log_gossip.hpp"
#include "peer/gossip/set_gossip.hpp"
#include "peer/network/ephemeral.hpp"
#include "peer/network/reception.hpp"
#include "peer/network/refusals.hpp"
#include "peer/network/ticket_relays.hpp"
#include "peer/network/twins.hpp"
#include "peer/room_storage.hpp"
#include "peer/status.hpp"
#include "table/table.hpp"

namespace syncline::peer {
namespace {

std::set<PublicKey> keys_of(const std::vector<ssb::Address>& addresses) {
  std::set<PublicKey> keys;
  for (const ssb::Address& address : addresses) keys.insert(address.key);
  return keys;
}

}  // namespace

struct Peer::Impl {
  Impl(ssb::Environment environment, Random& random, storage::Storage& storage, Options given)
      : options(std::move(given)),
        context{environment.executor, environment.clock, random, environment.crypto, storage,
                options.keys,         options.store},
        node(environment,
             {.keys = options.keys,
              .network_key = options.network_key,
              .accept = [this](const PublicKey& key) { return accepts(key); },
              .accept_guest =
                  [this](const PublicKey& key) { return reception.accepts_guest(key); }}) {
    context.is_offline = options.is_offline;
    context.prefers_relays = options.prefers_relays;
    context.sent_if_unsent = [this](const Object& object) {
      return receipts.sent_if_unsent(object);
    };
  }

  bool accepts(const PublicKey& key);
  std::optional<Duration> ask_for(const std::string& url);
  std::optional<Error> explain_absence(const std::string& url, bool has_answers) const;
  Result<void> go_online();

  Options options;
  Context context;
  ssb::Node node;
  Settings settings{context.storage};
  Objects objects{context};
  Households households{context, objects};
  ssb::Classic classic{node, context.storage};
  Dialer dialer{node};
  std::vector<ssb::Address> addresses;
  Links links{context, objects, settings, node, keys_of(options.connect)};
  Reception reception{context, objects, node};
  Twins twins{context, links};
  Fetcher fetcher{
      context,
      objects,
      settings,
      links,
      node,
      {.ask = [this](const std::string& url) { return ask_for(url); },
       .busy_pubs =
           [this](const ObjectId& id) {
             return carrier.is_downloading(id) ? dialer.pubs() : std::set<PublicKey>();
           },
       .explain_absence = [this](const std::string& url,
                                 bool has_answers) { return explain_absence(url, has_answers); }}};
  ChildIntake children{context, objects, settings, links, households, fetcher};
  SetGossip sets{context, objects, links, children};
  TicketRelays ticket_relays{context, objects, settings, links};
  LogGossip logs{context, objects, links, node};
  FileCatalog files{context, objects};
  FileFetcher file_fetcher{context, objects, links, files};
  FileGossip file_gossip{context, objects, links, files, file_fetcher};
  PartServer part_server{objects, links, files, file_fetcher};
  CopyCheck copy_check{context, links, files};
  FullRelays full_relays{context, objects, links};
  Refusals refusals{context, objects, links, files};
  Receipts receipts{context, objects, settings, links, files};
  AddressBook address_book{
      context, objects, settings, links, node, addresses, keys_of(options.connect)};
  Ephemeral ephemeral{context, objects, links, files};
  OwnFeed own_feed{context, node, classic, dialer};
  FeedCarrier carrier{context, objects, classic, own_feed, receipts};
  TicketOffice tickets{context, objects, settings, node};
  Joiner joiner{context, node};
  InvitationInbox invitations{
      context, objects, settings, links, fetcher, [this](const std::string& url) {
        return children.accepts(url) || joiner.is_joining(url);
      }};
  SyncCheck sync_check{context, objects, children, {links, node, dialer}};
  Kicks kicks{context, households, sync_check};
  Recovery recovery{context,    objects, settings, households, {links, node, dialer},
                    sync_check, fetcher, receipts};
  const Parts parts{context,  objects,      settings,         node,        classic,     links,
                    dialer,   address_book, sets.downloads(), receipts,    own_feed,    carrier,
                    fetcher,  tickets,      joiner,           invitations, full_relays, recovery,
                    files,    file_fetcher, copy_check,       households,  sync_check,  kicks,
                    addresses};
  Commands commands{parts};
  Gateway gateway{
      parts, [this](const std::string& method, const Value& parameters, const Done<Value>& done) {
        commands.execute(method, parameters, done);
      }};
  RoomStorage room_storage{context, objects, households,
                           [this](const Object& object) { ephemeral.on_room_opened(object); }};
};

bool Peer::Impl::accepts(const PublicKey& key) {
  if (objects.relays(key)) return true;
  const std::vector<PublicKey> followed = classic.feeds().followed();
  return objects.knows_member(key) || tickets.has_issued(key) ||
         std::ranges::find(followed, key) != followed.end();
}

std::optional<Duration> Peer::Impl::ask_for(const std::string& url) {
  // A member that has lost its store knows none of the peers that dial it.
  const bool has_strangers = reception.forget_strangers();
  if (!dialer.has_sources() && !has_strangers) return std::nullopt;
  // The owner has rejected this peer's connections until it invited it.
  dialer.retry_now();
  sets.ask(object_id(context.crypto, url));
  carrier.fetch(url);
  return dialer.pubs().empty() && !has_strangers ? tuning::kFetchTimeout : tuning::kPubFetchTimeout;
}

/// A 404 makes `open` create the child, whose initial values could then replace the real ones.
std::optional<Error> Peer::Impl::explain_absence(const std::string& url, bool has_answers) const {
  const Object* const household = households.above(url);
  if (household == nullptr || household->role() == Role::kNone) return std::nullopt;
  std::optional<std::string> doubt = full_relays.fault_of(*household);
  if (!doubt) doubt = sync_check.missing_source(*household);
  if (!doubt && !has_answers) doubt = "a connected peer has not answered";
  if (!doubt) return Error(Code::kNotFound, url + " is not here, and no peer in reach has it");
  return Error(Code::kUnavailable, "not_synced",
               url + " is not here, but may exist (`create` makes a new one): " + *doubt);
}

Result<void> Peer::Impl::go_online() {
  if (options.is_offline) {
    log::info("peer", "identity " + identity_of(context.self()));
    log::info("peer", "offline: no other peer is dialed or accepted");
    return {};
  }
  std::optional<ssb::Address> listening;
  if (!options.gossip.empty()) {
    SYNCLINE_TRY_ASSIGN(address, address_book.listen(options.gossip));
    listening = address;
    addresses = options.announce;
    if (addresses.empty() && (address.host == "0.0.0.0" || address.host == "::"))
      for (const std::string& host : options.hosts)
        addresses.push_back({host, address.port, address.key});
    if (addresses.empty()) addresses.push_back(address);
  }
  if (options.lan) SYNCLINE_TRY(dialer.start_lan(std::move(options.lan), listening));
  for (const ssb::Address& address : options.connect) dialer.add(address);
  for (const ssb::Address& address : settings.owners) dialer.add(address);
  for (const auto& [url, relays] : settings.joined)
    for (const ssb::Address& address : relays) dialer.add(address);
  address_book.review_soon();
  for (const ssb::Address& address : options.pubs) dialer.add_pub(address);
  for (const ssb::Address& address : settings.pubs) dialer.add_pub(address);
  if (!dialer.pubs().empty()) carrier.start();
  log::info("peer", "identity " + identity_of(context.self()));
  for (const ssb::Address& address : addresses)
    log::info("peer", "gossip on " + address.to_string());
  return {};
}

Peer::Peer(ssb::Environment environment, Random& random, storage::Storage& storage, Options options)
    : impl_(std::make_unique<Impl>(environment, random, storage, std::move(options))) {}

Peer::~Peer() = default;

void Peer::start(table::RoomTable& rooms, Done<> done) {
  Impl& peer = *impl_;
  peer.context.rooms = &rooms;
  rooms.ports().bus.set_interceptor(&peer.gateway);
  const auto then = [done](std::function<void()> next) {
    return [done, next = std::move(next)](const Result<void>& step) {
      step.ok() ? next() : done(step);
    };
  };
  const auto go_online = then([&peer, done] { done(peer.go_online()); });
  const auto load_objects = then([&peer, go_online] {
    peer.receipts.load([&peer, go_online] { peer.objects.load(go_online); });
  });
  const auto load_files = then([&peer, load_objects] { peer.files.load(load_objects); });
  const auto load_tickets = then([&peer, load_files] { peer.tickets.load(load_files); });
  peer.settings.load(then([&peer, load_tickets] { peer.classic.load(load_tickets); }));
}

storage::Storage& Peer::storage() { return impl_->room_storage; }
room::Replicator& Peer::replicator() { return impl_->ephemeral; }
const ssb::KeyPair& Peer::keys() const { return impl_->context.keys; }
Value Peer::status() const { return describe_peer(impl_->parts); }

void Peer::visit_unsettled(FunctionRef<void(const std::string&, bool, std::uint64_t)> visit) const {
  for (const auto& [id, object] : impl_->objects.all()) {
    if (!has_status(*object)) continue;
    const bool is_unsent = impl_->receipts.count_unsent(*object) > 0;
    if (is_unsent || object->undone_edits() > 0)
      visit(object->url(), is_unsent, object->undone_edits());
  }
}

Objects& Peer::objects() { return impl_->objects; }
const FileCatalog& Peer::files() const { return impl_->files; }
Links& Peer::links() { return impl_->links; }
ssb::Node& Peer::node() { return impl_->node; }

}  // namespace syncline::peer
