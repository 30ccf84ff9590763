// LogGossip: replicates the logs of all objects by epidemic broadcast trees.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "peer/network/links.hpp"
#include "ssb/ebt.hpp"

namespace syncline::peer {

/// The id of a log in epidemic broadcast trees. It starts with the object's id.
ssb::LogId gossip_id(const ObjectId& object, const LogId& log);

/// Thread: the node's executor.
class LogGossip final : private ssb::Logs {
 public:
  LogGossip(Context& context, Objects& objects, Links& links, ssb::Node& node);

 private:
  struct Located {
    Object* object;
    LogId log;
  };

  bool offers(const PublicKey& peer, const ssb::LogId& id) const override;
  bool wants(const PublicKey& peer, const ssb::LogId& id) const override;
  bool is_author(const PublicKey& peer, const ssb::LogId& id) const override;
  ByteView read(const PublicKey& peer, const ssb::LogId& id, Sequence sequence) override;
  ssb::Appended append(const PublicKey& peer, const ssb::LogId& id, Sequence first,
                       std::span<const ByteView> entries) override;
  void on_duplicate(const PublicKey& peer, const ssb::LogId& id, Sequence sequence,
                    ByteView entry) override;

  std::optional<Located> locate(const ssb::LogId& id) const;
  Result<Entry> decode_at(ByteView bytes, const Position& expected) const;
  void on_changed(Object& object, const Change& change);
  void refresh(const ObjectId& object) { ebt_.refresh(text_of(object)); }
  /// Asks for the object's logs again once the disk works.
  void retry_later(const ObjectId& object);
  /// Stops reading from `peer` while the disk is behind.
  void throttle(const PublicKey& peer, Object& object);

  Context& context_;
  Objects& objects_;
  Links& links_;
  ssb::Node& node_;
  ssb::Ebt ebt_;
  /// The objects whose payloads are being loaded for a neighbour.
  std::set<ObjectId> loading_;
  std::map<ObjectId, Handle> retries_;
  /// The large entry at which each log has paused for each neighbour.
  std::map<PublicKey, std::map<ssb::LogId, Sequence>> offered_;
};

}  // namespace syncline::peer
