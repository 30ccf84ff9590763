// The internal header from which the tests of 2d07478 and e2d1f60 start a hub, as they used it.
#pragma once

#include "server/hub_process.hpp"

namespace syncline {

struct HubProcessOptions {
  hub::HubOptions hub = {};
  std::optional<std::string> data = std::nullopt;
  room::HistorySettings history = {};
  std::optional<adapters::KeySet> keys = std::nullopt;
  bool catches_signals = false;
};

class HubProcess : public server::HubProcess {
 public:
  explicit HubProcess(HubProcessOptions options)
      : server::HubProcess({.hub = std::move(options.hub),
                            .data = std::move(options.data),
                            .settings = settings_of(options),
                            .catches_signals = options.catches_signals}) {}

 private:
  static server::Settings settings_of(const HubProcessOptions& options) {
    server::Settings settings;
    settings.history = options.history;
    settings.keys = options.keys;
    return settings;
  }
};

}  // namespace syncline
