// The internal header from which the tests of 2d07478 and e2d1f60 start a hub, at its old path.
#pragma once

#include "server/hub_process.hpp"

namespace syncline {

using server::HubProcess;
using server::HubProcessOptions;

}  // namespace syncline
