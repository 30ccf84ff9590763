// Holders: whose each client id is. The first who wrote under it while connected has it.
//
// Every page that somebody opens takes an id, so an object that many visit has thousands. Its head
// is written with every new one: it holds those alone that the last snapshot lacks.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "access/identity_table.hpp"
#include "crdt/id.hpp"

namespace syncline::room {

/// Value type.
class Holders {
 public:
  /// Null: it is nobody's.
  const std::string* find(crdt::ClientId client) const {
    const auto found = all_.find(client);
    return found == all_.end() ? nullptr : &found->second;
  }
  /// False: it is somebody's already.
  bool add(crdt::ClientId client, std::string_view identity) {
    const bool added = all_.emplace(client, identity).second;
    if (added) fresh_.push_back(client);
    return added;
  }

  /// How many of them no stored snapshot has.
  std::size_t fresh() const { return fresh_.size(); }
  /// The first so many of these are in one now.
  void stored(std::size_t count) {
    fresh_.erase(fresh_.begin(), fresh_.begin() + static_cast<std::ptrdiff_t>(count));
  }
  /// Those of the stored snapshot.
  void add_stored(const Holders& stored) {
    for (const auto& [client, identity] : stored.all_) all_.emplace(client, identity);
    std::erase_if(fresh_, [&](crdt::ClientId client) { return stored.find(client) != nullptr; });
  }

  void write_all(encoding::Writer& writer) const {
    std::vector<crdt::ClientId> clients;
    clients.reserve(all_.size());
    for (const auto& [client, identity] : all_) clients.push_back(client);
    write(writer, clients);
  }
  void write_fresh(encoding::Writer& writer) const { write(writer, fresh_); }
  /// All of them fresh. Fails the reader on malformed input.
  static Holders read(encoding::Reader& reader) {
    Holders out;
    const access::IdentityTable identities = access::IdentityTable::read(reader);
    const std::uint64_t count = reader.var_uint();
    for (std::uint64_t i = 0; i < count && !reader.failed(); ++i) {
      const crdt::ClientId client = reader.var_uint();
      const access::IdentityTable::Number number = identities.read_number(reader);
      if (!reader.failed()) out.add(client, identities.name(number));
    }
    return out;
  }

  friend bool operator==(const Holders&, const Holders&) = default;

 private:
  void write(encoding::Writer& writer, const std::vector<crdt::ClientId>& clients) const {
    access::IdentityTable identities;
    for (const crdt::ClientId client : clients) identities.number_of(all_.at(client));
    identities.write(writer);
    writer.var_uint(clients.size());
    for (const crdt::ClientId client : clients) {
      writer.var_uint(client);
      writer.var_uint(identities.number_of(all_.at(client)));
    }
  }

  std::map<crdt::ClientId, std::string> all_;
  std::vector<crdt::ClientId> fresh_;
};

}  // namespace syncline::room
