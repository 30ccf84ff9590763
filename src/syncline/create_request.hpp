// Converts the public options of a new object into the core's.
#pragma once

#include <utility>

#include "bus/app_version.hpp"
#include "sync/syncer.hpp"
#include "syncline/syncer.hpp"

namespace syncline {

inline sync::CreateRequest request_of(CreateOptions options) {
  return {.access = bus::access_with_minimum(std::move(options.access), options.min_app_version),
          .invite = std::move(options.invite),
          .durable = options.durable,
          .schema = std::move(options.schema),
          .typed_forms = options.typed_forms};
}

}  // namespace syncline
