#include "peer/network/invitation_inbox.hpp"

#include <utility>

#include "base/log.hpp"
#include "bus/address.hpp"
#include "table/internal.hpp"
#include "table/table.hpp"

namespace syncline::peer {

InvitationInbox::InvitationInbox(Context& context, Objects& objects, Settings& settings,
                                 Links& links, Fetcher& fetcher,
                                 std::function<bool(const std::string&)> is_coming)
    : context_(context),
      objects_(objects),
      settings_(settings),
      links_(links),
      fetcher_(fetcher),
      is_coming_(std::move(is_coming)) {
  links.watch({.on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* have = std::get_if<Have>(&message)) receive(neighbour, *have);
                     if (const auto* entries = std::get_if<Entries>(&message))
                       receive(neighbour, *entries);
                   },
               // An answer or a fetch may have been lost with the link.
               .on_closed = [this](const PublicKey&) { checked_.clear(); }});
}

bool InvitationInbox::is_of_interest(const std::string& url) const {
  return !is_coming_(url) && !settings_.ignored.contains(url) && !settings_.joined.contains(url) &&
         (invitations_.size() < tuning::kInvitationsMax || invitations_.contains(url));
}

void InvitationInbox::receive(const PublicKey& neighbour, const Have& have) {
  // A relay is offered objects of which it is no member.
  if (have.controls.empty() || context_.options.relay || !is_of_interest(have.url)) return;
  const ObjectId id = object_id(context_.crypto, have.url);
  if (!have.complete) return links_.send(neighbour, Ask{id});
  const Want want{id, have.controls};
  if (checked_.size() >= tuning::kInvitationsMax) checked_.erase(checked_.begin());
  const Hash digest = context_.crypto.blake2b(encode_message(want));
  if (std::exchange(checked_[have.url], digest) != digest) links_.send(neighbour, want);
}

bool InvitationInbox::fetches_unasked(const PublicKey& sender, const Membership& membership) const {
  if (!context_.options.allows(membership.founder()) || objects_.knows_only_as_former(sender))
    return false;
  // A relay or another member may pass on what a former member has made.
  bool has_former = false;
  for (const auto& [member, role] : membership.members()) {
    if (role != Role::kOwner || member == context_.self() || !objects_.knows_member(member))
      continue;
    if (!objects_.knows_only_as_former(member)) return true;
    has_former = true;
  }
  return !has_former;
}

void InvitationInbox::receive(const PublicKey& neighbour, const Entries& entries) {
  const std::string& url = entries.url;
  if (!checked_.contains(url) || !is_of_interest(url)) return;
  Result<std::vector<Entry>> decoded = unpack_entries(context_.crypto, entries.packed);
  if (!decoded.ok()) return;
  Ledger ledger(owner_of(url).value());
  take_in(context_.crypto, url, ledger, *std::move(decoded), {},
          [&](Entry entry) { ledger.add(std::move(entry)); });
  const Membership& membership = ledger.membership();
  const Role role = membership.role_of(context_.self());
  if (role == Role::kNone || membership.deleted()) return close(url);
  const Hash grant = membership.grants_of(context_.self(), role).front();
  const PublicKey by = *membership.signer_of(*ledger.find(grant));
  if (invitations_.insert_or_assign(url, Invitation{role, by}).second) {
    log::info("peer", url + ": invited as " + std::string(name(role)) + " by " + identity_of(by));
    table::send_internal(context_.rooms->ports().bus, bus::Address(bus::kRooms),
                         table::NoticeAdded{std::string(room::kEverySession),
                                            bus::Invitation{.url = url, .from = identity_of(by)}});
  }
  if (role == Role::kOwner && fetches_unasked(neighbour, membership))
    fetcher_.fetch(url, [](const Result<void>&) {});
}

void InvitationInbox::close(const std::string& url) {
  if (invitations_.erase(url) == 0) return;
  table::send_internal(
      context_.rooms->ports().bus, bus::Address(bus::kRooms),
      table::NoticeRemoved{std::string(room::kEverySession), bus::Invitation{.url = url}});
}

void InvitationInbox::ignore(const std::string& url, Done<> done) {
  close(url);
  settings_.ignored.insert(url);
  settings_.save(std::move(done));
}

}  // namespace syncline::peer
