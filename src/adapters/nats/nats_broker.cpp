#include "adapters/nats/nats_broker.hpp"

#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "adapters/nats/free_space.hpp"
#include "base/hex.hpp"
#include "base/log.hpp"
#include "cluster/records.hpp"
#include "cluster/tuning.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"

namespace syncline::adapters {
namespace {

using cluster::Done;
using cluster::fault;
using jetstream::Reply;

constexpr int kReplicas = 3;
/// The limits of one read.
constexpr int kBatchEntries = 2000;
constexpr int kBatchBytes = 2 << 20;
constexpr std::uint64_t kEndOfBatch = 204;
constexpr std::uint64_t kNothingFound = 404;
/// The last token of the subject of messages between hubs. That of a reply is its request's number.
constexpr const char* kFrameTag = "frame";
constexpr const char* kProbeStream = "probe";

/// These errors reach clients, so they name no server.
Error no_connection() { return fault("the hub has no connection to NATS: see its log"); }

/// Returns the ID among a stored message's headers, which are in base64; empty if there is none.
std::string message_id_in(const Value& headers) {
  const Result<Bytes> bytes =
      headers.is_string() ? encoding::from_base64(headers.string()) : Bytes();
  const std::string_view text = bytes.ok() ? text_of(*bytes) : std::string_view();
  constexpr std::string_view kName = "\r\nNats-Msg-Id: ";
  const std::size_t at = text.find(kName);
  if (at == std::string_view::npos) return {};
  const std::string_view rest = text.substr(at + kName.size());
  return std::string(rest.substr(0, rest.find('\r')));
}

/// Returns a callback for each of `count` operations. After the last, `done` gets the first error.
Done<void> after_all(std::size_t count, Done<void> done) {
  const auto state = std::make_shared<std::pair<std::size_t, Result<void>>>(count, Result<void>());
  return [state, done = std::move(done)](const Result<void>& result) {
    auto& [left, outcome] = *state;
    if (outcome.ok()) outcome = result;
    if (--left == 0) done(outcome);
  };
}

}  // namespace

NatsBroker::NatsBroker(Executor& executor, const Clock& clock, NatsOptions options,
                       const std::string& inbox)
    : executor_(executor),
      clock_(clock),
      timeout_(options.timeout),
      cluster_name_(options.cluster_name),
      prefix_("syncline." + cluster_name_ + '.'),
      reply_prefix_(prefix_ + "to." + inbox + '.'),
      connection_(executor, std::move(options), reply_prefix_ + '*',
                  {.on_message = [this](NatsMessage message) { receive(std::move(message)); },
                   .on_lost = [this] { fail_requests(Duration::max(), no_connection()); }}) {}

std::string NatsBroker::stream_name(const std::string& stream) const {
  return "syncline_" + cluster_name_ + '_' + stream;
}

std::string NatsBroker::subject_of(const cluster::Topic& topic) const {
  return prefix_ + topic.stream + '.' + topic.key;
}

std::string NatsBroker::filter_of(const cluster::Topic& topic) const {
  // With any other wildcard the server would search all subjects.
  return topic.key == cluster::Topic::kAll ? ">" : subject_of(topic);
}

std::string NatsBroker::digest(std::string_view text) const {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> hash{};
  SHA256(view_of(text).data(), text.size(), hash.data());
  return encode_hex(std::span(hash).first(16));
}

// ---- requests ----

void NatsBroker::request(const std::string& subject, const NatsConnection::Headers& headers,
                         ByteView bytes, std::function<void(Result<NatsMessage>)> done,
                         std::function<void(NatsMessage)> on_entry) {
  const std::uint64_t id = ++last_request_;
  const Result<void> sent =
      connection_.publish(subject, reply_prefix_ + std::to_string(id), headers, bytes);
  if (!sent.ok()) {
    ++unanswered_;
    const Error error = connection_.status().ok() ? sent.error() : no_connection();
    return executor_.post(scope_.bind([done = std::move(done), error] { done(error); }));
  }
  pending_.emplace(id, Pending{clock_.now() + timeout_, std::move(done), std::move(on_entry)});
  if (!deadline_timer_) watch_deadlines();
}

void NatsBroker::watch_deadlines() {
  deadline_timer_ = executor_.after(cluster::kTick, [this] {
    pending_.empty() ? deadline_timer_.reset() : watch_deadlines();
    fail_requests(clock_.now(), fault("NATS does not answer: JetStream may have no quorum"));
  });
}

void NatsBroker::fail_requests(Duration time, const Error& error) {
  const auto alive = scope_.watch();
  while (!alive.expired() && !pending_.empty() && pending_.begin()->second.deadline < time) {
    ++unanswered_;
    pending_.extract(pending_.begin()).mapped().done(error);
  }
}

void NatsBroker::receive(NatsMessage message) {
  if (message.tag == kFrameTag) return receiver_ ? receiver_(message.bytes) : void();
  std::uint64_t id = 0;
  std::from_chars(message.tag.data(), message.tag.data() + message.tag.size(), id);
  const auto found = pending_.find(id);
  if (found == pending_.end()) return;
  if (found->second.on_entry && message.status == 0)
    return found->second.on_entry(std::move(message));
  pending_.extract(found).mapped().done(std::move(message));
}

void NatsBroker::call(const std::string& operation, const std::string& stream, const Value& body,
                      OnReply done) {
  const std::string name = stream_name(stream);
  const std::string json = body.is_null() ? "" : encoding::write_json(body);
  request("$JS.API.STREAM." + operation + '.' + name, {}, view_of(json),
          [name, done = std::move(done)](const Result<NatsMessage>& message) {
            done(Reply(message, name));
          });
}

void NatsBroker::send(const std::string& inbox, ByteView bytes) {
  // The link repeats what is lost.
  (void)connection_.publish(prefix_ + "to." + inbox + '.' + kFrameTag, {}, {}, bytes);
}

// ---- setting up ----

void NatsBroker::prepare(std::vector<cluster::StreamSpec> streams, Done<void> done) {
  const auto create = [this, done](const Result<std::vector<cluster::StreamSpec>>& missing) {
    if (!missing.ok()) return done(missing.error());
    if (missing->empty()) return done({});
    const Done<void> created = after_all(missing->size(), done);
    for (const cluster::StreamSpec& spec : *missing) create_stream(spec, kReplicas, created);
  };
  request("$JS.API.INFO", {}, {},
          [this, streams = std::move(streams), create](const Result<NatsMessage>& account) {
            const Result<void> usable = jetstream::check_server(account_.emplace(account, ""));
            usable.ok() ? find_missing(streams, create) : create(usable.error());
          });
}

void NatsBroker::find_missing(const std::vector<cluster::StreamSpec>& streams,
                              Done<std::vector<cluster::StreamSpec>> done) {
  struct Found {
    std::vector<cluster::StreamSpec> missing;
    bool used = false;
  };
  const auto found = std::make_shared<Found>();
  const Done<void> inspected =
      after_all(streams.size(), [this, found, done = std::move(done)](const Result<void>& checked) {
        if (!checked.ok()) return done(checked.error());
        // An empty replacement would make the names of the lost objects free for anyone.
        for (const cluster::StreamSpec& spec : found->missing)
          if (found->used && spec.name != cluster::kHubsStream)
            return done(jetstream::missing_stream(stream_name(spec.name)));
        done(std::move(found->missing));
      });
  for (const cluster::StreamSpec& spec : streams) {
    // An existing stream keeps the limits, replicas and placement that its operator chose.
    call("INFO", spec.name, {}, [this, spec, found, inspected](const Reply& info) {
      if (spec.name != cluster::kHubsStream && info.number("state", "last_seq") > 0)
        found->used = true;
      if (info.error_code() != jetstream::kNoStream) return inspected(inspect(spec, info));
      found->missing.push_back(spec);
      inspected({});
    });
  }
}

void NatsBroker::create_stream(const cluster::StreamSpec& spec, int replicas, Done<void> done) {
  Value config = jetstream::stream_config(spec, stream_name(spec.name),
                                          subject_of({spec.name, "*"}), replicas);
  const jetstream::AccountLimits limits =
      jetstream::limits_of(*account_, static_cast<std::uint64_t>(replicas));
  if (const auto bytes = jetstream::required_max_bytes(spec, limits))
    config.set("max_bytes", *bytes);
  call("CREATE", spec.name, config,
       [this, spec, replicas, done = std::move(done)](const Reply& created) {
         if (created.error_code() == jetstream::kNotClustered && replicas > 1)
           return create_stream(spec, 1, done);
         done(inspect(spec, created));
       });
}

Result<void> NatsBroker::inspect(const cluster::StreamSpec& spec, const Reply& info) {
  SYNCLINE_TRY(jetstream::check_stream(spec, stream_name(spec.name), info));
  replicas_ = std::max<std::uint64_t>(info.number("config", "num_replicas"), 1);
  return {};
}

void NatsBroker::check(const cluster::StreamSpec& stream, Done<cluster::StreamUsage> done) {
  call("INFO", stream.name, {}, [this, stream, done = std::move(done)](const Reply& info) {
    const std::string name = stream_name(stream.name);
    if (info.error_code() == jetstream::kNoStream) return done(jetstream::missing_stream(name));
    // A replica answers in place of a leader.
    if (info.at("cluster").is_object() && !info.at("cluster", "leader").is_string())
      return done(fault("the NATS stream " + name + " has no leader"));
    const Result<void> usable = inspect(stream, info);
    usable.ok() ? done(jetstream::usage_of(info)) : done(usable.error());
  });
}

void NatsBroker::measure_free_space(Done<std::optional<std::uint64_t>> done) {
  const ProbeCall probe = [this](const std::string& operation, const Value& body, OnReply next) {
    call(operation, kProbeStream, body, [this, next = std::move(next)](const Reply& reply) {
      if (reply.error_code() == jetstream::kTooManyStreams &&
          !std::exchange(warned_of_stream_limit_, true))
        log::warning("cluster",
                     "the NATS account allows no further stream, so the hub cannot measure the "
                     "servers' free space and keeps no reserve on them: raise max_streams by one");
      next(reply);
    });
  };
  request("$JS.API.INFO", {}, {},
          [this, probe, done = std::move(done)](const Result<NatsMessage>& message) {
            const Reply account(message, {});
            if (!account.outcome().ok()) return done(account.outcome().error());
            const jetstream::AccountLimits limits = jetstream::limits_of(account, replicas_);
            may_fill_disk_ = !limits.bytes;
            search_free_space(probe, stream_name(kProbeStream), limits, done);
          });
}

// ---- streams ----

void NatsBroker::append(const cluster::Topic& topic, ByteView bytes,
                        const cluster::AppendOptions& options, Done<std::uint64_t> done) {
  NatsConnection::Headers headers;
  if (options.expected)
    headers.emplace_back("Nats-Expected-Last-Subject-Sequence", std::to_string(*options.expected));
  if (!options.id.empty()) headers.emplace_back("Nats-Msg-Id", options.id);
  request(subject_of(topic), headers, bytes,
          [name = stream_name(topic.stream),
           done = std::move(done)](const Result<NatsMessage>& message) {
            const Reply reply(message, name);
            if (!reply.outcome().ok()) return done(reply.outcome().error());
            const std::uint64_t sequence = reply.number("seq");
            sequence != 0 ? done(sequence) : done(fault("NATS acknowledged without a sequence"));
          });
}

void NatsBroker::last(const cluster::Topic& topic, Done<std::optional<cluster::StreamEntry>> done) {
  call("MSG.GET", topic.stream, Value::object({{"last_by_subj", filter_of(topic)}}),
       [done = std::move(done)](const Reply& reply) {
         if (reply.error_code() == jetstream::kNoMessage)
           return done(std::optional<cluster::StreamEntry>());
         if (!reply.outcome().ok()) return done(fault(reply.outcome().error().message()));
         const Value& data = reply.at("message", "data");
         Result<Bytes> bytes = data.is_string() ? encoding::from_base64(data.string()) : Bytes();
         if (!bytes.ok()) return done(fault("NATS sent an unreadable entry"));
         done(std::optional(cluster::StreamEntry{reply.number("message", "seq"), *std::move(bytes),
                                                 message_id_in(reply.at("message", "hdrs"))}));
       });
}

void NatsBroker::read(const cluster::Topic& topic, std::uint64_t from,
                      Done<cluster::EntryBatch> done) {
  const std::string name = stream_name(topic.stream);
  const std::string json = encoding::write_json(Value::object({{"seq", from},
                                                               {"next_by_subj", filter_of(topic)},
                                                               {"batch", kBatchEntries},
                                                               {"max_bytes", kBatchBytes}}));
  const auto batch = std::make_shared<cluster::EntryBatch>();
  // The entries come as separate messages, which can be lost. Each names the one before it.
  const auto follows = [batch](const NatsMessage& message) {
    return message.last_sequence == (batch->entries.empty() ? 0 : batch->entries.back().sequence);
  };
  request(
      "$JS.API.DIRECT.GET." + name, {}, view_of(json),
      [batch, follows, name, done = std::move(done)](const Result<NatsMessage>& end) {
        if (!end.ok()) return done(end.error());
        if (end->status == kNothingFound) return done(cluster::EntryBatch{});
        if (end->status != kEndOfBatch || batch->entries.empty())
          return done(fault("cannot read the NATS stream " + name + " (status " +
                            std::to_string(end->status) + ")"));
        batch->more = end->pending > 0 || !follows(*end);
        done(std::move(*batch));
      },
      [batch, follows](NatsMessage entry) {
        if (follows(entry))
          batch->entries.push_back(
              {entry.sequence, std::move(entry.bytes), {}, std::move(entry.stored_tag)});
      });
}

void NatsBroker::purge(const cluster::Topic& topic, std::uint64_t below, Done<void> done) {
  SYNCLINE_CHECK(below > 0, "to NATS, a purge below 0 means all entries");
  Value body = Value::object({{"filter", subject_of(topic)}});
  if (below != cluster::Topic::kEnd) body.set("seq", below);
  call("PURGE", topic.stream, body,
       [done = std::move(done)](const Reply& reply) { done(reply.outcome()); });
}

}  // namespace syncline::adapters
