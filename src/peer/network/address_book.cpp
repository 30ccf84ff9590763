#include "peer/network/address_book.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {

AddressBook::AddressBook(Context& context, Objects& objects, Settings& settings, Links& links,
                         ssb::Node& node, const std::vector<ssb::Address>& own)
    : context_(context),
      objects_(objects),
      settings_(settings),
      links_(links),
      node_(node),
      own_(own) {
  objects.observe([this](Object& object, const Change& change) {
    if (!change.affects_members() || object.role() == Role::kNone) return;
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
  std::vector<ssb::Address> addresses = contacts.addresses;
  std::erase_if(addresses, [&](const ssb::Address& address) {
    return address.key == context_.self() ||
           (address.key != neighbour && first_hand_.contains(address.key));
  });
  const bool is_first = first_hand_.insert(neighbour).second;
  if (add(addresses)) settings_.save([](const Result<void>&) {});
  if (is_first)
    for (const PublicKey& other : links_.neighbours()) tell(other);
}

void AddressBook::review_soon() {
  if (timer_) return;
  timer_ = context_.executor.after(tuning::kContactDelay, [this] {
    timer_.reset();
    if (std::exchange(members_changed_, false))
      for (const PublicKey& neighbour : links_.neighbours()) tell(neighbour);
    dial_members();
  });
}

std::set<PublicKey> AddressBook::common_members(const PublicKey& neighbour) const {
  std::set<PublicKey> keys;
  for (const auto& [id, object] : objects_.all())
    if (object->role() != Role::kNone && object->membership().role_of(neighbour) != Role::kNone)
      for (const auto& [member, role] : object->membership().members()) keys.insert(member);
  keys.erase(neighbour);
  return keys;
}

void AddressBook::tell(const PublicKey& neighbour) {
  if (!links_.is_current(neighbour) || (own_.empty() && settings_.contacts.empty())) return;
  const std::set<PublicKey> keys = common_members(neighbour);
  std::set<ssb::Address> addresses;
  if (!keys.empty()) addresses.insert(own_.begin(), own_.end());
  for (const ssb::Address& address : settings_.contacts)
    if (keys.contains(address.key) && first_hand_.contains(address.key) &&
        addresses.size() < tuning::kContactsMax)
      addresses.insert(address);
  if (std::exchange(told_[neighbour], addresses) != addresses && !addresses.empty())
    links_.send(neighbour, Contacts{{addresses.begin(), addresses.end()}});
}

void AddressBook::dial_members() {
  std::map<ssb::Address, Handle> dials;
  for (const auto& [url, relays] : settings_.joined) {
    const Object* const object = objects_.find(url);
    if (object == nullptr || object->role() == Role::kNone || object->membership().deleted())
      continue;
    const std::map<PublicKey, Role> members = object->membership().members();
    if (std::ranges::any_of(members, [this](const auto& member) {
          return member.second == Role::kOwner && links_.is_open(member.first);
        }))
      continue;
    std::vector<ssb::Address> known;
    std::ranges::copy_if(
        settings_.contacts, std::back_inserter(known),
        [&](const ssb::Address& address) { return members.contains(address.key); });
    // All members prefer the same ones, which keeps them connected with each other.
    std::ranges::sort(known, std::greater(), [&](const ssb::Address& one) {
      return std::pair(members.at(one.key), one.key);
    });
    std::set<PublicKey> chosen;
    for (const ssb::Address& address : known) {
      if (chosen.insert(address.key).second && chosen.size() > tuning::kContactsDialedMax) break;
      auto kept = dials_.extract(address);
      if (!dials.contains(address))
        dials.emplace(address, kept ? std::move(kept.mapped()) : node_.dial(address));
    }
  }
  dials_ = std::move(dials);
}

}  // namespace syncline::peer
