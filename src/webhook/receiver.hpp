// Receiver: one entry of "webhooks" in a hub's configuration.
#pragma once

#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "stored/event_outbox.hpp"
#include "syncline/value.hpp"
#include "webhook/tuning.hpp"

namespace syncline::webhook {

/// Value type. `url` and `secrets` must not reach a log: a URL may contain a credential.
struct Receiver {
  /// A hash of the configured name, or else of the URL.
  stored::ReceiverId id = 0;
  /// For logs and metrics: the configured name, or else the position in the list.
  std::string name = {};
  std::string url = {};
  /// Decoded. A request has one signature for each.
  std::vector<Bytes> secrets = {};
  /// Canonical globs.
  std::vector<std::string> objects = {"**"};
  std::vector<stored::EventKind> events = {stored::EventKind::kCreated, stored::EventKind::kChanged,
                                           stored::EventKind::kDeleted};
  Duration debounce = kDebounce;
  Duration max_wait = kMaxWait;

  bool wants(const std::string& object, stored::EventKind kind) const;
};

/// "object.created", "object.changed" or "object.deleted".
std::string type_of(stored::EventKind kind);

/// Decodes one `whsec_` secret, or a list of them. Error: kMalformed, without the secret.
Result<std::vector<Bytes>> parse_secrets(const Value& value);

/// Parses the value of "webhooks", and appends to `warnings`. kMalformed names the key and the
/// cause.
Result<std::vector<Receiver>> parse_receivers(const Value& section,
                                              std::vector<std::string>& warnings);

}  // namespace syncline::webhook
