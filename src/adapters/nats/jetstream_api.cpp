#include "adapters/nats/jetstream_api.hpp"

#include <algorithm>
#include <chrono>
#include <cstdlib>

#include "cluster/records.hpp"
#include "cluster/tuning.hpp"
#include "encoding/json.hpp"
#include "storage/contents.hpp"

namespace syncline::adapters::jetstream {
namespace {

using cluster::fault;

/// That of NATS 2.14. Older servers let two writers pass the same expected sequence.
constexpr std::uint64_t kApiLevelMin = 4;
constexpr std::uint64_t kNoResponders = 503;
constexpr const char* kFormatKey = "syncline_format";
/// Covers all attempts of one append. The server keeps each id in memory for this long.
constexpr Duration kDuplicateWindow = cluster::kPatience + std::chrono::seconds(6);

/// With `max_bytes_required`, a stream gets this part of the account, or of kAccountBytesDefault
/// if that is unlimited. All together take less than half, so a restored cluster fits beside them.
constexpr std::uint64_t kStreamShare = 20;
constexpr std::uint64_t kAccountBytesDefault = 4'000'000'000;
constexpr std::uint64_t kHubsStreamBytes = 1 << 20;

/// NATS writes "no limit" as -1 or 0.
std::optional<std::uint64_t> limit_in(const Value& holder, std::string_view name) {
  const Value* const limit = holder.find(name);
  if (limit == nullptr || !limit->is_number() || limit->number() <= 0) return std::nullopt;
  return static_cast<std::uint64_t>(limit->number());
}

Error jetstream_off() {
  return fault(
      "JetStream is not enabled on the NATS server or for this account: start "
      "nats-server with --jetstream");
}

Error error_of(std::uint64_t code, const std::string& description, const std::string& stream) {
  switch (code) {
    case 10071:
      return {Code::kConflict, description};
    case 10039:
    case 10076:
      return jetstream_off();
    case 10002:  // the account's limit
    case 10023:  // the server's limit
    case 10054:  // the stream's limit for one message
    case 10077:  // the stream's limit, or its disk
      return storage::storage_error("the NATS stream " + stream + " is full (" + description +
                                    "): raise its limits or add storage");
    default:
      // Among these, 10158 and 10164 mean that an earlier attempt is still being replicated.
      return fault("NATS reports" + (stream.empty() ? "" : " for the stream " + stream) + ": " +
                   description);
  }
}

}  // namespace

Reply::Reply(const Result<NatsMessage>& message, const std::string& stream) {
  if (!message.ok()) {
    outcome_ = message.error();
  } else if (message->status == kNoResponders) {
    outcome_ = stream.empty()
                   ? jetstream_off()
                   : fault("the NATS stream " + stream + " has no leader, or is missing");
  } else if (Result<Value> body = encoding::parse_json(text_of(message->bytes)); !body.ok()) {
    outcome_ = fault("NATS sent an unreadable reply: " + body.error().message());
  } else {
    body_ = *std::move(body);
    if (const Value& description = at("error", "description"); description.is_string())
      outcome_ = error_of(error_code(), description.string(), stream);
  }
}

const Value& Reply::at(std::string_view name, std::string_view inner) const {
  static const Value kNothing;
  const Value* value = body_.find(name);
  if (value != nullptr && !inner.empty()) value = value->find(inner);
  return value != nullptr ? *value : kNothing;
}

std::uint64_t Reply::number(std::string_view name, std::string_view inner) const {
  const Value& value = at(name, inner);
  return value.is_number() && value.number() > 0 ? static_cast<std::uint64_t>(value.number()) : 0;
}

Result<void> check_server(const Reply& account) {
  SYNCLINE_TRY(account.outcome());
  if (account.number("api", "level") >= kApiLevelMin) return {};
  return fault("the NATS server is too old and could lose data: upgrade it to 2.14 or later");
}

AccountLimits limits_of(const Reply& account, std::uint64_t replicas) {
  // A tier's limit counts one replica. That of a whole account counts all, as the usage does.
  const Value& tier = account.at("tiers", "R" + std::to_string(replicas));
  const Value* const of_tier = tier.find("limits");
  const Value& limits = of_tier != nullptr ? *of_tier : account.at("limits");
  const Value* const required = limits.find("max_bytes_required");
  AccountLimits out{.bytes = limit_in(limits, "max_storage"),
                    .used = of_tier != nullptr ? limit_in(tier, "storage").value_or(0)
                                               : account.number("storage"),
                    .stream_bytes = limit_in(limits, "storage_max_stream_bytes"),
                    .max_bytes_required = required != nullptr && *required == Value(true)};
  if (out.bytes && of_tier == nullptr) *out.bytes /= replicas;
  out.used /= replicas;
  return out;
}

std::optional<std::uint64_t> required_max_bytes(const cluster::StreamSpec& spec,
                                                const AccountLimits& limits) {
  if (!limits.max_bytes_required) return std::nullopt;
  std::uint64_t bytes = limits.bytes.value_or(kAccountBytesDefault) / kStreamShare;
  if (spec.name == cluster::kHubsStream) bytes = std::min(bytes, kHubsStreamBytes);
  return std::min(bytes, limits.stream_bytes.value_or(bytes));
}

cluster::StreamUsage usage_of(const Reply& info) {
  return {info.number("state", "bytes"), limit_in(info.at("config"), "max_bytes")};
}

Error missing_stream(const std::string& name) {
  return {Code::kNotFound, "the NATS stream " + name +
                               " is missing, and its objects with it: restore a backup under "
                               "another --cluster-name"};
}

Value stream_config(const cluster::StreamSpec& spec, const std::string& name,
                    const std::string& subjects, int replicas) {
  return Value::object(
      {{"name", name},
       {"subjects", Value::array({subjects})},
       {"storage", "file"},
       {"retention", "limits"},
       {"num_replicas", replicas},
       // The default would make a full stream evict the entries of other objects.
       {"discard", "new"},
       {"max_age", spec.max_age.count()},
       {"max_msgs_per_subject", spec.latest_only ? 1 : -1},
       {"duplicate_window", kDuplicateWindow.count()},
       {"allow_direct", true},
       {"metadata", Value::object({{kFormatKey, std::to_string(cluster::kFormat)}})}});
}

Result<void> check_stream(const cluster::StreamSpec& spec, const std::string& name,
                          const Reply& info) {
  SYNCLINE_TRY(info.outcome());
  const std::string stream = "the NATS stream " + name;
  const Value* const format = info.at("config", "metadata").find(kFormatKey);
  if (format == nullptr || !format->is_string())
    return fault(stream + " was not created by Syncline: choose another --cluster-name");
  if (std::strtoull(format->string().c_str(), nullptr, 10) > cluster::kFormat)
    return fault(stream + " was written by a newer version of Syncline (format " +
                 format->string() + ", this version reads " + std::to_string(cluster::kFormat) +
                 "): upgrade this hub");
  const Value wanted = stream_config(spec, name, {}, 1);
  for (const char* const key :
       {"storage", "retention", "discard", "max_age", "max_msgs_per_subject", "allow_direct"})
    if (info.at("config", key) != *wanted.find(key))
      return fault(stream + " has an unsafe setting: set " + key + " to " +
                   encoding::write_json(*wanted.find(key)));
  return {};
}

}  // namespace syncline::adapters::jetstream
