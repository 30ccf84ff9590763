// Updater: what the objects of one public Syncer share to run DataObject::update and to reach
// files.
#pragma once

#include <memory>
#include <optional>

#include "sync/value_updates.hpp"
#include "syncline/runtime.hpp"

namespace syncline::object {

class Updater {
 public:
  Updater(std::shared_ptr<Runtime> its_runtime, sync::Syncer& syncer)
      : runtime(std::move(its_runtime)),
        updates(std::in_place, syncer, runtime->executor(), runtime->executor(), runtime->random()),
        transfers(syncer.transfers()),
        attachments(syncer.attachments()) {}

  const std::shared_ptr<Runtime> runtime;
  /// Empty once the syncer has ended. Under the runtime's executor.
  std::optional<sync::ValueUpdates> updates;
  /// Valid while there are `updates`.
  sync::Transfers& transfers;
  sync::Attachments& attachments;
  /// False if the syncer hosts its objects, or is a peer. Its files are then on the device anyway.
  bool has_hub = false;
  /// The WebSocket URL of the hub, or of the syncer's own port; empty if there is neither.
  std::string hub_url;
};

}  // namespace syncline::object
