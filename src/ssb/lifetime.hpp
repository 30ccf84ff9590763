// Guards callbacks that cannot be cancelled, such as those of a storage.
#pragma once

#include <memory>
#include <utility>

namespace syncline::ssb {

/// A member of the object that the callbacks refer to.
class Lifetime {
 public:
  /// Returns a callback that calls `function` only while this object exists.
  template <typename Function>
  auto guard(Function function) const {
    return [alive = std::weak_ptr(token_), function = std::move(function)](auto&&... arguments) {
      if (!alive.expired()) function(std::forward<decltype(arguments)>(arguments)...);
    };
  }

 private:
  const std::shared_ptr<bool> token_ = std::make_shared<bool>();
};

}  // namespace syncline::ssb
