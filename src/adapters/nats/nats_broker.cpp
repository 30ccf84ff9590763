#include "adapters/nats/nats_broker.hpp"

#include <openssl/sha.h>

#include <array>
#include <charconv>
#include <utility>

#include "cluster/tuning.hpp"
#include "encoding/base64.hpp"
#include "encoding/json.hpp"

namespace syncline::adapters {
namespace {

using cluster::Done;
using cluster::fault;
using jetstream::Reply;

/// For one attempt. A request that reaches a dying leader is never answered.
constexpr Duration kRequestTimeout = std::chrono::seconds(2);
constexpr int kReplicas = 3;
/// The limits of one read.
constexpr int kBatchEntries = 2000;
constexpr int kBatchBytes = 2 << 20;
constexpr std::uint64_t kEndOfBatch = 204;
constexpr std::uint64_t kNothingFound = 404;
/// The last token of the subject of messages between hubs. That of a reply is its request's number.
constexpr const char* kFrameTag = "frame";

}  // namespace

NatsBroker::NatsBroker(Executor& executor, const Clock& clock, NatsOptions options,
                       const std::string& inbox)
    : executor_(executor),
      clock_(clock),
      cluster_name_(options.cluster_name),
      prefix_("syncline." + cluster_name_ + '.'),
      reply_prefix_(prefix_ + "to." + inbox + '.'),
      connection_(executor, std::move(options), reply_prefix_ + '*',
                  {.on_message = [this](NatsMessage message) { receive(std::move(message)); },
                   .on_lost = [this](const Error& why) { fail_requests(Duration::max(), why); }}) {}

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
  std::string digits;
  for (const unsigned char byte : std::span(hash).first(16))
    digits += {"0123456789abcdef"[byte >> 4], "0123456789abcdef"[byte & 15]};
  return digits;
}

// ---- requests ----

void NatsBroker::request(const std::string& subject, const NatsConnection::Headers& headers,
                         ByteView bytes, std::function<void(Result<NatsMessage>)> done,
                         std::function<void(NatsMessage)> on_entry) {
  const std::uint64_t id = ++last_request_;
  const Result<void> sent =
      connection_.publish(subject, reply_prefix_ + std::to_string(id), headers, bytes);
  if (!sent.ok())
    return executor_.post(scope_.bind([done = std::move(done), sent] { done(sent.error()); }));
  pending_.emplace(id,
                   Pending{clock_.now() + kRequestTimeout, std::move(done), std::move(on_entry)});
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
  while (!alive.expired() && !pending_.empty() && pending_.begin()->second.deadline < time)
    pending_.extract(pending_.begin()).mapped().done(error);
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
  request("$JS.API.INFO", {}, {},
          [this, streams = std::move(streams),
           done = std::move(done)](const Result<NatsMessage>& account) {
            const Result<void> usable = jetstream::check_server(Reply(account, {}));
            if (!usable.ok()) return done(usable);
            const auto left = std::make_shared<std::size_t>(streams.size());
            const auto outcome = std::make_shared<Result<void>>();
            for (const cluster::StreamSpec& spec : streams) {
              prepare_stream(spec, [left, outcome, done](const Result<void>& prepared) {
                if (outcome->ok()) *outcome = prepared;
                if (--*left == 0) done(*outcome);
              });
            }
          });
}

void NatsBroker::prepare_stream(const cluster::StreamSpec& spec, Done<void> done) {
  // An existing stream keeps the limits, replicas and placement that its operator chose.
  call("INFO", spec.name, {}, [this, spec, done = std::move(done)](const Reply& info) {
    if (info.error_code() == jetstream::kNoStream) return create_stream(spec, kReplicas, done);
    done(jetstream::check_stream(spec, stream_name(spec.name), info));
  });
}

void NatsBroker::create_stream(const cluster::StreamSpec& spec, int replicas, Done<void> done) {
  const std::string name = stream_name(spec.name);
  call("CREATE", spec.name,
       jetstream::stream_config(spec, name, subject_of({spec.name, "*"}), replicas),
       [this, spec, name, replicas, done = std::move(done)](const Reply& created) {
         if (created.error_code() == jetstream::kNotClustered && replicas > 1)
           return create_stream(spec, 1, done);
         done(jetstream::check_stream(spec, name, created));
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
         done(std::optional(
             cluster::StreamEntry{reply.number("message", "seq"), *std::move(bytes)}));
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
        if (follows(entry)) batch->entries.push_back({entry.sequence, std::move(entry.bytes)});
      });
}

void NatsBroker::purge(const cluster::Topic& topic, std::uint64_t below, Done<void> done) {
  SYNCLINE_CHECK(below > 0, "to NATS, a purge below 0 means all entries");
  call("PURGE", topic.stream, Value::object({{"filter", subject_of(topic)}, {"seq", below}}),
       [done = std::move(done)](const Reply& reply) { done(reply.outcome()); });
}

}  // namespace syncline::adapters
