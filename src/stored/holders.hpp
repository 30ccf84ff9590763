// Holders: whose each client id is. The first who wrote under it while connected has it.
//
// Every page that a user opens takes an id, so an object can have thousands. The snapshot stores
// all of them. The head stores the first few of those that the snapshot lacks, and each later one
// is a holder record in the log.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "access/identity_table.hpp"
#include "crdt/id.hpp"

namespace syncline::stored {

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

  /// The same for a holder that has a record in the log, and so is not part of the head.
  bool add_logged(crdt::ClientId client, std::string_view identity) {
    return all_.emplace(client, identity).second;
  }
  std::size_t size() const { return all_.size(); }
  /// Returns whether `from` held an ID.
  bool rename(const std::string& from, const std::string& to) {
    bool found = false;
    for (auto& [client, identity] : all_) {
      if (identity != from) continue;
      identity = to;
      found = true;
    }
    return found;
  }

  /// The bytes of a holder record: a Yjs update without effect, whose delete set names `client` and
  /// has no ranges. The record's author is the holder.
  static Bytes record_for(crdt::ClientId client) {
    encoding::Writer writer;
    for (const std::uint64_t number :
         {std::uint64_t{0}, std::uint64_t{1}, client, std::uint64_t{0}})
      writer.var_uint(number);
    return writer.take();
  }
  /// Returns the client id if `bytes` are a holder record.
  static std::optional<crdt::ClientId> client_in(ByteView bytes) {
    if (bytes.size() < 4 || bytes[0] != 0 || bytes[1] != 1) return std::nullopt;
    encoding::Reader reader(bytes.subspan(2));
    const crdt::ClientId client = reader.var_uint();
    const bool no_ranges = reader.var_uint() == 0 && !reader.failed() && reader.at_end();
    return no_ranges ? std::optional(client) : std::nullopt;
  }

  /// How many of them the head stores.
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

}  // namespace syncline::stored
