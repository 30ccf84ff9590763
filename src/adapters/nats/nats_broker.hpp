// NatsBroker: the cluster's broker on a NATS connection.
//
// It sends the JetStream API's requests itself, because nats.c 3.4 has only blocking calls for
// them, and no batched reads.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "adapters/nats/connection.hpp"
#include "adapters/nats/jetstream_api.hpp"
#include "base/callback_scope.hpp"
#include "cluster/broker.hpp"

namespace syncline::adapters {

/// Thread: its executor.
class NatsBroker final : public cluster::Broker {
 public:
  /// Starts to connect. The references must outlive it. `inbox` must be unique in the cluster.
  NatsBroker(Executor& executor, const Clock& clock, NatsOptions options, const std::string& inbox);

  bool starting() const override { return connection_.starting(); }
  Result<void> status() const override { return connection_.status(); }
  void prepare(std::vector<cluster::StreamSpec> streams, cluster::Done<void> done) override;
  void check(const cluster::StreamSpec& stream, cluster::Done<cluster::StreamUsage> done) override;
  void measure_free_space(cluster::Done<std::optional<std::uint64_t>> done) override;
  bool may_fill_disk() const override { return may_fill_disk_; }
  std::string digest(std::string_view text) const override;
  void append(const cluster::Topic& topic, ByteView bytes, const cluster::AppendOptions& options,
              cluster::Done<std::uint64_t> done) override;
  void last(const cluster::Topic& topic,
            cluster::Done<std::optional<cluster::StreamEntry>> done) override;
  void read(const cluster::Topic& topic, std::uint64_t from,
            cluster::Done<cluster::EntryBatch> done) override;
  void purge(const cluster::Topic& topic, std::uint64_t below, cluster::Done<void> done) override;
  void send(const std::string& inbox, ByteView bytes) override;
  void set_receiver(std::function<void(ByteView)> receiver) override {
    receiver_ = std::move(receiver);
  }

  /// The number of requests that have failed because of a timeout or a lost connection.
  std::uint64_t unanswered() const { return unanswered_; }

  using OnReply = std::function<void(const jetstream::Reply&)>;
  /// Sends the request `$JS.API.STREAM.OPERATION` for one of the cluster's streams.
  void call(const std::string& operation, const std::string& stream, const Value& body,
            OnReply done);

 private:
  struct Pending {
    Duration deadline;
    /// Gets the message that ends the request.
    std::function<void(Result<NatsMessage>)> done;
    /// Gets the entries of a batch that come before it; null for other requests.
    std::function<void(NatsMessage)> on_entry;
  };

  std::string stream_name(const std::string& stream) const;
  std::string subject_of(const cluster::Topic& topic) const;
  std::string filter_of(const cluster::Topic& topic) const;
  /// Checks the reply that describes a stream, and notes its replicas.
  Result<void> inspect(const cluster::StreamSpec& spec, const jetstream::Reply& info);
  void find_missing(const std::vector<cluster::StreamSpec>& streams,
                    cluster::Done<std::vector<cluster::StreamSpec>> done);
  void create_stream(const cluster::StreamSpec& spec, int replicas, cluster::Done<void> done);

  void request(const std::string& subject, const NatsConnection::Headers& headers, ByteView bytes,
               std::function<void(Result<NatsMessage>)> done,
               std::function<void(NatsMessage)> on_entry = {});
  void receive(NatsMessage message);
  /// Fails the requests whose deadline is before `time`.
  void fail_requests(Duration time, const Error& error);
  void watch_deadlines();

  Executor& executor_;
  const Clock& clock_;
  const Duration timeout_;
  const std::string cluster_name_;
  /// Begins all subjects of this cluster.
  const std::string prefix_;
  const std::string reply_prefix_;
  std::function<void(ByteView)> receiver_;
  /// The last reply to `$JS.API.INFO`.
  std::optional<jetstream::Reply> account_;
  /// Of the stream that was inspected last.
  std::uint64_t replicas_ = 1;
  bool may_fill_disk_ = false;
  bool warned_of_stream_limit_ = false;
  std::map<std::uint64_t, Pending> pending_;
  std::uint64_t last_request_ = 0;
  std::uint64_t unanswered_ = 0;
  Handle deadline_timer_;
  CallbackScope scope_;
  NatsConnection connection_;
};

}  // namespace syncline::adapters
