// The messages that room tables and the directory send each other. They travel as bus::Internal,
// which has no wire format, so no client can send one.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "bus/bus.hpp"
#include "room/members/invitations.hpp"
#include "room/subdocuments.hpp"
#include "stored/head.hpp"

namespace syncline::table {

// ---- to the directory ----

struct NoticeAdded {
  std::string identity;
  room::Notice notice;
};
struct NoticeRemoved {
  std::string identity;
  room::Notice notice;
};

// ---- lists ----

/// Asks a table for its objects that are not durable, which the storage cannot list.
struct ListVolatile {
  std::uint64_t listing = 0;
  std::string glob;
  std::string after;
  /// Only objects that this caller may read are listed.
  std::string identity;
  std::shared_ptr<const access::Token> token;
};
struct VolatileListed {
  std::uint64_t listing = 0;
  Result<std::vector<bus::Entry>> entries;
  /// What the caller may read of these objects may change with the time alone.
  bool depends_on_time = false;
};

// ---- live lists ----

/// Asks a table for TopicChanged, until UnwatchTopic.
struct WatchTopic {
  std::uint64_t topic = 0;
  std::string glob;
  std::vector<std::string> only;
};
struct UnwatchTopic {
  std::uint64_t topic = 0;
};
/// The entry of the object at `url` may have changed. Without a URL, that of any object may have.
struct TopicChanged {
  std::uint64_t topic = 0;
  std::string url;
  /// Its rights may change again with the time of day alone.
  bool depends_on_time = false;
  /// If so, its encoded head, which shows whose rights.
  Bytes head = {};
};

// ---- queries ----

struct UnloadedBatch;
/// To a table of the same hub, and back to its lists (queries/unloaded_reads.hpp).
struct ReadUnloaded {
  std::shared_ptr<UnloadedBatch> batch;
};

// ---- subdocuments ----

/// The addition of subdocuments to an object.
struct Naming {
  stored::Origin parent;
  std::shared_ptr<const stored::Heritage> rights;
  room::Namer by;
  /// Counts them for their tenants, until their tables have stored them.
  std::shared_ptr<Handle> reservation = {};
};
/// To the table of the subdocuments `urls`.
struct SubdocumentsNamed {
  std::vector<std::string> urls;
  std::shared_ptr<const Naming> naming;
};
/// To the table of `parent`. It answers with ParentRights, now and after each change.
struct WatchRights {
  stored::Origin parent;
};
struct UnwatchRights {
  stored::Origin parent;
};
struct ParentRights {
  stored::Origin parent;
  /// Null if the parent does not exist, or another object has its URL.
  Result<std::shared_ptr<const stored::Heritage>> rights;
};

}  // namespace syncline::table

namespace syncline::bus {

struct Internal::Content {
  std::variant<table::NoticeAdded, table::NoticeRemoved, table::ListVolatile, table::VolatileListed,
               table::SubdocumentsNamed, table::WatchRights, table::UnwatchRights,
               table::ParentRights, table::WatchTopic, table::UnwatchTopic, table::TopicChanged,
               table::ReadUnloaded>
      message;
};

}  // namespace syncline::bus

namespace syncline::table {

inline bus::Address table_address(std::size_t shard) { return "table:" + std::to_string(shard); }

/// The tables of this hub and of all others.
inline std::vector<bus::Address> all_tables(const bus::Bus& bus) {
  std::vector<bus::Address> tables;
  if (const bus::Gateway* const gateway = bus.gateway()) tables = gateway->remote_tables();
  for (std::size_t shard = 0; shard < bus.shards(); ++shard) tables.push_back(table_address(shard));
  return tables;
}

/// Wraps `message` as one from the table of `bus`.
template <typename M>
bus::Message internal_message(const bus::Bus& bus, bus::Address to, M message) {
  return {.from = table_address(bus.shard()),
          .to = std::move(to),
          .body = bus::Internal{std::make_shared<const bus::Internal::Content>(
              bus::Internal::Content{std::move(message)})}};
}

template <typename M>
void send_internal(bus::Bus& bus, bus::Address to, M message) {
  bus.send(internal_message(bus, std::move(to), std::move(message)));
}

/// Returns the content of `message` if it is an M, else null.
template <typename M>
const M* internal_in(const bus::Message& message) {
  const auto* const internal = std::get_if<bus::Internal>(&message.body);
  return internal == nullptr ? nullptr : std::get_if<M>(&internal->content->message);
}

}  // namespace syncline::table
