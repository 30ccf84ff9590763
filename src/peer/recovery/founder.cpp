#include "peer/recovery/founder.hpp"

#include <utility>

#include "peer/object/role_change.hpp"

namespace syncline::peer {

Founder::Founder(ssb::Crypto& crypto, const ssb::KeyPair& keys, Object& object)
    : object_(object), author_(crypto, keys, object.url()) {
  for (const Hash& control : object.ledger().controls())
    author_.open_keys(*object.ledger().find(control), object.membership());
}

void Founder::add(Entry entry) {
  author_.open_keys(entry, object_.membership());
  object_.add_own(std::move(entry));
}

Result<void> Founder::set_role(const PublicKey& member, Role role) {
  return change_role(author_, object_.ledger(), {member, role},
                     [this](Entry entry) { add(std::move(entry)); });
}

void Founder::share_keys() {
  if (std::optional<Entry> keys = author_.complete_keys(object_.membership()))
    add(*std::move(keys));
}

}  // namespace syncline::peer
