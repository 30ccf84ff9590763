#include "sync/closed_copies.hpp"

#include <utility>

#include "object/client_id.hpp"

namespace syncline::sync {

std::vector<std::string> ClosedCopies::urls() const {
  std::vector<std::string> all = store_.copies();
  std::erase_if(all, [this](const std::string& url) { return replicas_.contains(url); });
  return all;
}

Replica& ClosedCopies::restore(const std::string& url, const Kept& kept) {
  // Earlier edits keep their client IDs, and later ones get a new one.
  const auto replica = std::make_shared<Replica>(
      context_, url, local_document(kept, object::draw_client_id(context_.random())),
      store_.journal(url));
  replica->restore(kept);
  replicas_[url] = replica;
  return *replica;
}

ClosedCopies::Waiting& ClosedCopies::read(const std::string& url) {
  if (!loading_.contains(url))
    store_.load(url, scope_.bind([this, url](const Result<Kept>& kept) { loaded(url, kept); }));
  return loading_[url];
}

void ClosedCopies::load(const std::string& url, Callback done) {
  read(url).loads.push_back(std::move(done));
}

void ClosedCopies::peek(const std::string& url, std::function<void(const Result<Kept>&)> done) {
  read(url).peeks.push_back(std::move(done));
}

void ClosedCopies::erase(const std::string& url, Callback done, std::function<bool()> is_meant) {
  peek(url, [this, url, done = std::move(done),
             is_meant = std::move(is_meant)](const Result<Kept>& kept) {
    if (kept.ok() && contains(url) && (!is_meant || is_meant())) restore(url, *kept).erase();
    done(kept.ok() ? Result<void>() : kept.error());
  });
}

void ClosedCopies::loaded(const std::string& url, const Result<Kept>& kept) {
  const Waiting waiting = std::move(loading_.extract(url).mapped());
  for (const auto& done : waiting.peeks) done(kept);
  if (kept.ok() && contains(url) && !waiting.loads.empty()) {
    Replica& replica = restore(url, *kept);
    unwanted_[url] = replica.weak_from_this();
    if (context_.up()) replica.on_up();
    unload_later();
  }
  for (const Callback& done : waiting.loads) done(kept.ok() ? Result<void>() : kept.error());
}

void ClosedCopies::release(Replica& replica) {
  unwanted_[replica.url()] = replica.weak_from_this();
  unload_later();
}

void ClosedCopies::shelve(Replica& replica, const Error& why) {
  const std::shared_ptr<Replica> held = replica.shared_from_this();
  unload(replica);
  held->live()->retire(why);
}

void ClosedCopies::close(Replica& replica, const Error& why) {
  const std::shared_ptr<Replica> held = replica.shared_from_this();
  const std::shared_ptr<object::LiveObject> object = replica.live();
  if (is_idle(replica)) {
    unload(replica);
  } else {
    replica.renew_object();
    unwanted_[replica.url()] = held;
  }
  // Last, since its listeners may open the copy again.
  object->retire(why);
}

void ClosedCopies::unload_later() {
  if (unwanted_.empty() || std::exchange(is_unload_posted_, true)) return;
  context_.executor().post(scope_.bind([this] {
    is_unload_posted_ = false;
    std::erase_if(unwanted_, [this](const auto& entry) {
      const std::shared_ptr<Replica> replica = entry.second.lock();
      // A conflict hook may have renamed it.
      if (!replica || replica->ended() || replica->url() != entry.first) return true;
      if (is_idle(*replica)) unload(*replica);
      return replica->ended().has_value();
    });
  }));
}

void ClosedCopies::fail_all(const Error& why) {
  scope_.close();
  for (const auto& [url, waiting] : std::exchange(loading_, {})) {
    for (const auto& done : waiting.peeks) done(why);
    for (const Callback& done : waiting.loads) done(why);
  }
}

bool ClosedCopies::is_idle(const Replica& replica) const {
  if (replica.lacks_grant()) return !replica.has_unsent();
  const Result<bool> in_step = replica.in_step(replica.edits().made());
  if (!in_step.ok() || replica.is_missing()) return false;
  return context_.up() ? *in_step : replica.confirmed() && !replica.has_unsent();
}

void ClosedCopies::unload(Replica& replica) {
  if (replica.channel() != 0)
    context_.request(bus::Unsubscribe{.channel = replica.channel()}, Repeat::kNo,
                     [](const Result<Answer>&) {});
  store_.journal(replica.url())->fold_if_loose();
  replicas_.erase(replica.url());
  replica.suspend();
}

}  // namespace syncline::sync
