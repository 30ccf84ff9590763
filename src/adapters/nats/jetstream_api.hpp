// The JSON of the JetStream API: stream configurations, and the meaning of its replies.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "adapters/nats/connection.hpp"
#include "cluster/broker.hpp"
#include "syncline/value.hpp"

namespace syncline::adapters::jetstream {

/// Values of `err_code`.
inline constexpr std::uint64_t kNoPeers = 10005;
inline constexpr std::uint64_t kTooManyStreams = 10027;
inline constexpr std::uint64_t kNoMessage = 10037;
inline constexpr std::uint64_t kNoStorage = 10047;
inline constexpr std::uint64_t kNameInUse = 10058;
inline constexpr std::uint64_t kNoStream = 10059;
inline constexpr std::uint64_t kNotClustered = 10074;

/// A reply of the API or to an append.
class Reply {
 public:
  /// `stream` names the stream in messages; empty for a request to the account.
  Reply(const Result<NatsMessage>& message, const std::string& stream);

  /// The error as cluster::Broker reports it.
  Result<void> outcome() const { return outcome_; }
  /// 0 unless the server sent an error.
  std::uint64_t error_code() const { return number("error", "err_code"); }
  /// A member of the reply, or a member of that member; null if there is none.
  const Value& at(std::string_view name, std::string_view inner = {}) const;
  /// The same, or 0.
  std::uint64_t number(std::string_view name, std::string_view inner = {}) const;

 private:
  Value body_;
  Result<void> outcome_;
};

/// Checks the reply to `$JS.API.INFO`.
Result<void> check_server(const Reply& account);

/// What an account allows streams with some number of replicas.
struct AccountLimits {
  /// Of all streams together, counting one replica of each.
  std::optional<std::uint64_t> bytes;
  std::uint64_t used = 0;
  std::optional<std::uint64_t> stream_bytes;
  bool max_bytes_required = false;
};
/// Reads the reply to `$JS.API.INFO`.
AccountLimits limits_of(const Reply& account, std::uint64_t replicas);
/// The `max_bytes` of a new stream; nullopt unless the account requires one.
std::optional<std::uint64_t> required_max_bytes(const cluster::StreamSpec& spec,
                                                const AccountLimits& limits);
cluster::StreamUsage usage_of(const Reply& info);
Error missing_stream(const std::string& name);

Value stream_config(const cluster::StreamSpec& spec, const std::string& name,
                    const std::string& subjects, int replicas);
/// Checks that an existing stream has a readable format, and settings that cannot lose data.
Result<void> check_stream(const cluster::StreamSpec& spec, const std::string& name,
                          const Reply& info);

}  // namespace syncline::adapters::jetstream
