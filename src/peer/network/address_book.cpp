#include "peer/network/address_book.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {

AddressBook::AddressBook(Context& context, Objects& objects, Settings& settings, Links& links,
                         ssb::Node& node, const std::vector<ssb::Address>& own,
                         std::set<PublicKey> configured)
    : context_(context),
      objects_(objects),
      settings_(settings),
      links_(links),
      node_(node),
      own_(own),
      configured_(std::move(configured)) {
  objects.observe([this](Object& object, const Change& change) {
    if (!change.affects_members() || object.role() == Role::kNone || object.membership().is_child())
      return;
    members_changed_ = true;
    review_soon();
  });
  links.watch({.on_open =
                   [this](const PublicKey& neighbour) {
                     tell(neighbour);
                     review_soon();
                   },
               .on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (const auto* contacts = std::get_if<Contacts>(&message))
                       receive(neighbour, *contacts);
                   },
               .on_closed =
                   [this](const PublicKey& neighbour) {
                     told_.erase(neighbour);
                     review_soon();
                   }});
}

Result<ssb::Address> AddressBook::listen(const std::string& endpoint) {
  if (!endpoint.ends_with(":0")) return node_.listen(endpoint);
  if (const auto last = std::ranges::find(settings_.contacts, context_.self(), &ssb::Address::key);
      last != settings_.contacts.end()) {
    Result<ssb::Address> same =
        node_.listen(endpoint.substr(0, endpoint.size() - 1) + std::to_string(last->port));
    if (same.ok()) return same;
  }
  Result<ssb::Address> fresh = node_.listen(endpoint);
  if (fresh.ok() && add({*fresh})) settings_.save([](const Result<void>&) {});
  return fresh;
}

bool AddressBook::add(const std::vector<ssb::Address>& addresses) {
  std::set<ssb::Address> contacts = settings_.contacts;
  std::erase_if(contacts, [&](const ssb::Address& known) {
    return std::ranges::count(addresses, known.key, &ssb::Address::key) > 0;
  });
  if (contacts.size() + addresses.size() > tuning::kContactsMax)
    std::erase_if(contacts,
                  [this](const ssb::Address& known) { return !objects_.knows_member(known.key); });
  for (const ssb::Address& address : addresses)
    if (contacts.size() < tuning::kContactsMax) contacts.insert(address);
  if (contacts == settings_.contacts) return false;
  settings_.contacts = std::move(contacts);
  review_soon();
  return true;
}

void AddressBook::receive(const PublicKey& neighbour, const Contacts& contacts) {
  const bool is_issuer = std::ranges::count(settings_.owners, neighbour, &ssb::Address::key) > 0 ||
                         std::ranges::count(settings_.contacts, neighbour, &ssb::Address::key) > 0;
  // The first message may come before the object.
  if (!is_issuer && common_members(neighbour).empty()) return;
  std::set<ssb::Address> addresses;
  std::set<ssb::Address> its_own;
  for (const ssb::Address& address : contacts.addresses) {
    if (address.key == context_.self()) continue;
    addresses.insert(address);
    if (address.key == neighbour) {
      its_own.insert(address);
    } else if (const auto told = first_hand_.find(address.key); told != first_hand_.end()) {
      // That peer may have moved, and either address may be the newer one.
      addresses.insert(told->second.begin(), told->second.end());
    }
  }
  if (add({addresses.begin(), addresses.end()})) settings_.save([](const Result<void>&) {});
  if (std::exchange(first_hand_[neighbour], its_own) != its_own)
    for (const PublicKey& other : links_.neighbours()) tell(other);
}

void AddressBook::review_soon() {
  if (timer_ || context_.is_offline) return;
  timer_ = context_.executor.after(tuning::kContactDelay, [this] {
    timer_.reset();
    if (std::exchange(members_changed_, false))
      for (const PublicKey& neighbour : links_.neighbours()) tell(neighbour);
    if (!context_.prefers_relays) dial_members();
  });
}

std::set<PublicKey> AddressBook::common_members(const PublicKey& neighbour) const {
  std::set<PublicKey> keys;
  for (const auto& [id, object] : objects_.all())
    if (!object->membership().is_child() && object->role() != Role::kNone &&
        object->membership().role_of(neighbour) != Role::kNone)
      for (const auto& [member, role] : object->membership().members()) keys.insert(member);
  keys.erase(neighbour);
  return keys;
}

void AddressBook::tell(const PublicKey& neighbour) {
  if (links_.is_visit(neighbour) || (own_.empty() && settings_.contacts.empty())) return;
  const std::set<PublicKey> keys = common_members(neighbour);
  std::set<ssb::Address> addresses;
  // The issuer of a ticket may stop soon after the object has arrived, so it is told before.
  if (!keys.empty() || std::ranges::count(settings_.owners, neighbour, &ssb::Address::key) > 0)
    addresses.insert(own_.begin(), own_.end());
  for (const ssb::Address& address : settings_.contacts)
    if (const auto told = first_hand_.find(address.key);
        keys.contains(address.key) && told != first_hand_.end() && told->second.contains(address) &&
        addresses.size() < tuning::kContactsMax)
      addresses.insert(address);
  if (std::exchange(told_[neighbour], addresses) != addresses && !addresses.empty())
    links_.send(neighbour, Contacts{{addresses.begin(), addresses.end()}});
}

std::vector<ssb::Address> AddressBook::addresses_to_dial(const Object& object) const {
  if (object.membership().is_child() || object.role() == Role::kNone ||
      object.membership().deleted())
    return {};
  const std::map<PublicKey, Role> members = object.membership().members();
  const bool is_owner = object.role() == Role::kOwner;
  if (!is_owner && std::ranges::any_of(members, [this](const auto& member) {
        return member.second == Role::kOwner && links_.is_open(member.first);
      }))
    return {};
  // A configured route may be a proxy, which a direct connection would bypass.
  const bool has_ticket = settings_.joined.contains(object.url());
  std::vector<ssb::Address> known;
  std::ranges::copy_if(settings_.contacts, std::back_inserter(known), [&](const ssb::Address& one) {
    return one.key != context_.self() && members.contains(one.key) &&
           (has_ticket || !configured_.contains(one.key));
  });
  if (is_owner) return known;
  // All members prefer the same ones, which keeps them connected with each other.
  std::ranges::sort(known, std::greater(), [&](const ssb::Address& one) {
    return std::pair(members.at(one.key), one.key);
  });
  std::set<PublicKey> chosen;
  for (const ssb::Address& address : known)
    if (chosen.size() < tuning::kContactsDialedMax) chosen.insert(address.key);
  std::erase_if(known, [&](const ssb::Address& one) { return !chosen.contains(one.key); });
  return known;
}

void AddressBook::dial_members() {
  std::map<ssb::Address, Handle> dials;
  for (const auto& [id, object] : objects_.all()) {
    for (const ssb::Address& address : addresses_to_dial(*object)) {
      auto kept = dials_.extract(address);
      if (!dials.contains(address))
        dials.emplace(address, kept ? std::move(kept.mapped()) : node_.dial(address));
    }
  }
  dials_ = std::move(dials);
}

}  // namespace syncline::peer
