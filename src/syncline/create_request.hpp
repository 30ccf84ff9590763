// Converts the public options of a new object into the core's.
#pragma once

#include <utility>

#include "bus/creation_access.hpp"
#include "sync/syncer.hpp"
#include "syncline/syncer.hpp"

namespace syncline {

inline sync::CreateRequest request_of(CreateOptions options) {
  Value members = Value::object();
  for (const auto& [identity, role] : options.members)
    members.set(identity, role ? Value(*role) : Value());
  return {.access = bus::creation_access(std::move(options.access), options.min_app_version,
                                         std::move(members)),
          .invite = std::move(options.invite),
          .durable = options.durable,
          .schema = std::move(options.schema),
          .typed_forms = options.typed_forms};
}

}  // namespace syncline
