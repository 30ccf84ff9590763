// Founder: signs an object's control entries with the keys of a recovery code, within one turn.
#pragma once

#include "peer/object/object.hpp"

namespace syncline::peer {

/// Each call adds its entries to the object, which stores them in one commit.
class Founder {
 public:
  /// `keys` and `object` must outlive it. REQUIRES: a ready object, whose founder has these keys.
  Founder(ssb::Crypto& crypto, const ssb::KeyPair& keys, Object& object);

  void create(bool is_household) { add(author_.create(is_household)); }
  void remove() { add(author_.remove()); }
  /// Errors: those of change_role().
  Result<void> set_role(const PublicKey& member, Role role);
  /// Seals the object's keys to the members that lack them.
  void share_keys();

 private:
  void add(Entry entry);

  Object& object_;
  Author author_;
};

}  // namespace syncline::peer
