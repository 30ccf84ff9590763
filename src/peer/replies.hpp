// Answers to the requests of local clients that no room sees.
#pragma once

#include <memory>

#include "bus/message.hpp"
#include "peer/context.hpp"

namespace syncline::peer {

/// Answers `request` with `reply`, or with the error of `result`.
void answer(const Context& context, const bus::Message& request, const Result<void>& result,
            bus::Body reply);
/// Returns a callback that answers `request` with Done or an error.
Done<> reply_to(const Context& context, const bus::Message& request);
/// Tells the sender now and then that its request goes on, while the handle lives.
std::shared_ptr<Handle> prolong(const Context& context, const bus::Message& request);

}  // namespace syncline::peer
