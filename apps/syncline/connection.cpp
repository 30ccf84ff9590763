#include "connection.hpp"

#include <utility>

#include "forms.hpp"
#include "terminal.hpp"

namespace syncline::command {

void ask_hub(const Caller& caller, const std::function<void(Client&)>& ask,
             sync::SyncerHooks hooks) {
  const auto client = must_mean([&] {
    return std::make_unique<Client>(ClientOptions{.identity = caller.identity,
                                                  .hub = caller.hub,
                                                  .token = caller.token,
                                                  .hooks = std::move(hooks)});
  });
  ask(*client);
}

void note_other_roots(Client& hub, const std::string& url) {
  const Value about = hub.describe(url);
  const Value* const roots = about.is_object() ? about.find("roots") : nullptr;
  std::string names;
  if (roots != nullptr && roots->is_object())
    for (const auto& [name, kind] : roots->members())
      if (name != "data") names += (names.empty() ? "" : ", ") + name;
  if (!names.empty())
    note("showing only the root \"data\"; other roots: " + names +
         " (--root NAME reads one, `syncline export -o FILE.yjs` exports all)");
}

}  // namespace syncline::command
