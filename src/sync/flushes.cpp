#include "sync/flushes.hpp"

#include <algorithm>
#include <utility>

#include "sync/copies/copies.hpp"

namespace syncline::sync {
namespace {

/// Whether the first `made` changes of a replica are still to be waited for.
bool awaited(const Replica& replica, std::uint64_t made) {
  return !replica.resolver().held() && !(replica.confirmed() && replica.settled(made));
}

}  // namespace

void Flushes::add(const Copies& copies, Done<void> done) {
  Flush flush{.targets = {}, .done = std::move(done)};
  for (const auto& replica : copies.replicas())
    if (awaited(*replica, replica->edits().made()))
      flush.targets.emplace_back(replica, replica->edits().made());
  add(std::move(flush));
}

void Flushes::add(Flush flush) {
  flushes_.push_back(std::move(flush));
  finish_later();
}

void Flushes::add_save(const Copies& copies, Done<void> done) {
  add(copies, std::move(done));
  flushes_.back().is_save = true;
}

void Flushes::on_storage_error(const std::string& url) {
  const auto is_unsaved = [&](const auto& target) {
    const auto replica = target.first.lock();
    return replica && replica->url() == url && awaited(*replica, target.second);
  };
  for (Flush& flush : flushes_)
    if (flush.is_save && std::erase_if(flush.targets, is_unsaved) > 0)
      flush.failed = Error(Code::kInternal, "storage",
                           url + " cannot be stored: the disk is full or has failed; see the log");
  finish_later();
}

void Flushes::add_with_timeout(Flush flush) {
  give_up_later(flushes_.insert(flushes_.end(), std::move(flush)), std::nullopt);
  finish_later();
}

void Flushes::add(CatchUp waiting) {
  catching_up_.push_back(std::move(waiting));
  finish();
}

void Flushes::finish_later() {
  if ((flushes_.empty() && catching_up_.empty()) || std::exchange(finish_posted_, true)) return;
  executor_.post(scope_.bind([this] {
    finish_posted_ = false;
    finish();
  }));
}

void Flushes::on_down() {
  for (Flush& flush : flushes_)
    if (flush.leaves) flush.targets.clear();
  finish_later();
}

void Flushes::close(const Error& why) {
  scope_.close();
  for (Flush& flush : std::exchange(flushes_, {})) flush.done(why);
  for (const CatchUp& waiting : std::exchange(catching_up_, {})) waiting.done(why);
}

/// `seq`: how far the object was when it was looked at last.
void Flushes::give_up_later(std::list<Flush>::iterator flush, std::optional<std::uint64_t> seq) {
  const Duration time = seq ? tuning::kAckTimeout : tuning::kRequestTimeout;
  flush->timeout = executor_.after(time, [this, flush, seq] {
    // What is on its way arrives, or the connection is given up. A host that takes nothing on the
    // next either is not waited for any longer, nor is whoever goes on writing.
    if (flush->targets.empty()) return;  // It ends in the next turn.
    auto& [waiting, made] = flush->targets.back();
    if (const auto replica = waiting.lock();
        replica &&
        (replica->edits().outbox().in_flight() > 0 ||
         (!replica->confirmed() && session_.link().busy())) &&
        (!seq || replica->seq() > *seq || session_.link().busy())) {
      made = std::min(made, replica->edits().made());
      return give_up_later(flush, replica->seq());
    }
    const Done<void> give_up = std::move(flush->done);
    flushes_.erase(flush);
    const Error* const down = session_.down();
    give_up(Error(Code::kTimeout, "what was written is not acknowledged" +
                                      (down != nullptr ? ": " + down->message() : "")));
  });
}

bool Flushes::Flush::settled() {
  for (; !targets.empty(); targets.pop_back()) {
    const auto replica = targets.back().first.lock();
    if (!replica || !awaited(*replica, targets.back().second)) continue;
    if (replica->unknown() == nullptr) return false;
    failed = *replica->unknown();
  }
  return true;
}

void Flushes::finish() {
  std::list<Flush> done;
  for (auto flush = flushes_.begin(); flush != flushes_.end();) {
    const auto next = std::next(flush);
    if (session_.hopeless() != nullptr || flush->settled())
      done.splice(done.end(), flushes_, flush);
    flush = next;
  }
  for (Flush& flush : done) {
    flush.timeout.reset();
    if (!flush.settled()) flush.failed = *session_.hopeless();
    flush.done(flush.failed ? Result<void>(*flush.failed) : Result<void>());
  }
  std::vector<std::pair<Done<void>, Result<void>>> told;
  std::erase_if(catching_up_, [&](const CatchUp& waiting) {
    const std::optional<Result<void>> result = outcome(waiting);
    if (result) told.emplace_back(waiting.done, *result);
    return result.has_value();
  });
  for (const auto& [tell, result] : told) tell(result);
}

std::optional<Result<void>> Flushes::outcome(const CatchUp& waiting) const {
  if (const Error* const down = session_.down()) return *down;
  if (!session_.link().up()) return std::nullopt;
  if (!waiting.replica)
    return Error(Code::kNotFound, "unfollowed", waiting.url + " is not followed here");
  const Result<bool> in_step = waiting.replica->in_step(waiting.made);
  if (!in_step.ok()) return in_step.error();
  return *in_step ? std::optional(Result<void>()) : std::nullopt;
}

}  // namespace syncline::sync
