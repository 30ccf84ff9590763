#include "peer/network/ticket_relays.hpp"

#include <algorithm>

namespace syncline::peer {

TicketRelays::TicketRelays(Context& context, Objects& objects, Settings& settings, Links& links)
    : context_(context), objects_(objects), settings_(settings), links_(links) {
  links.watch({.on_message = [this](const PublicKey& neighbour, const Message& message) {
    if (!settings_.joined.empty() && links_.is_relay(neighbour)) receive(neighbour, message);
  }});
}

std::set<ssb::Address> TicketRelays::addresses_of(const PublicKey& relay) const {
  std::set<ssb::Address> addresses;
  for (const auto& [url, relays] : settings_.joined)
    for (const ssb::Address& address : relays)
      if (address.key == relay) addresses.insert(address);
  return addresses;
}

void TicketRelays::receive(const PublicKey& relay, const Message& message) {
  const auto* const have = std::get_if<Have>(&message);
  const auto* const entries = std::get_if<Entries>(&message);
  Object* const object =
      have ? objects_.find(have->url) : (entries ? objects_.find(entries->url) : nullptr);
  if (object == nullptr || object->role() == Role::kNone || object->membership().is_child() ||
      links_.trusts(relay, *object))
    return;
  std::set<ssb::Address> addresses = addresses_of(relay);
  if (addresses.empty()) return;
  // The relay has announced the object before this peer knew its grant.
  if (have == nullptr) return links_.send(relay, Ask{object->id()});
  const std::vector<Hash> grants = object->membership().grants_of(context_.self(), Role::kReader);
  if (std::ranges::find_first_of(grants, have->controls) == grants.end()) return;
  settings_.joined[object->url()].merge(addresses);
  settings_.save_later();
  objects_.announce(*object);
}

}  // namespace syncline::peer
