#include "peer/network/twins.hpp"

#include <utility>

namespace syncline::peer {

Twins::Twins(Context& context, Links& links) : context_(context), links_(links) {
  links.watch({.on_open = [this](const PublicKey& neighbour) { on_open(neighbour); },
               .on_message =
                   [this](const PublicKey& neighbour, const Message& message) {
                     if (std::holds_alternative<Twin>(message))
                       context_.warnings.raise_copy("both connect to " + identity_of(neighbour));
                   }});
}

void Twins::on_open(const PublicKey& neighbour) {
  const std::optional<Instance> instance = links_.instance_of(neighbour);
  if (!instance) return;
  if (seen_.size() >= tuning::kRememberedKeysMax) seen_.erase(seen_.begin());
  Instances& instances = seen_.try_emplace(neighbour, Instances{*instance}).first->second;
  if (instances.latest == *instance) return;
  const bool returns = instances.replaced == instance;
  instances.replaced = std::exchange(instances.latest, *instance);
  const std::string identity = identity_of(neighbour);
  if (!returns) return context_.warnings.clear({"copy", identity});
  context_.warnings.raise({"copy", identity},
                          "two running peers are " + identity +
                              ", as after copying a data directory; give the copy an empty one");
  links_.send(neighbour, Twin{});
}

}  // namespace syncline::peer
