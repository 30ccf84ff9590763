#include "sync/rejected_work.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "sync/status_watch.hpp"
#include "sync/tuning.hpp"

namespace syncline::sync {
namespace {

Error no_rejected_edit(const std::string& url, std::uint64_t id) {
  return {Code::kNotFound, url + " has no rejected edit with the ID " + std::to_string(id)};
}

}  // namespace

std::vector<RejectedEdit> RejectedWork::list() const {
  std::vector<RejectedEdit> all;
  for (const auto& replica : copies_.replicas())
    if (replica->resolver().undecided())
      all.push_back({.url = replica->url(), .id = 0, .why = *replica->resolver().undecided()});
  std::ranges::move(context_.rejected_entries().list(context_.identity()), std::back_inserter(all));
  std::ranges::move(requests_.rejected(), std::back_inserter(all));
  if (const auto& host_work = context_.options().host_work)
    for (const HostWork& work : host_work())
      if (work.undone_edits > 0)
        all.push_back({.url = work.url,
                       .id = kUndoneEditsId,
                       .why = {Code::kDenied, "undone",
                               "a demotion or a kick has undone " +
                                   changes_text(work.undone_edits) + " of " + work.url}});
  return all;
}

void RejectedWork::resume(const std::string& typed, std::uint64_t id, Done<void> done) {
  session_.later([this, typed, id, done = std::move(done)] {
    const Result<std::string> url = copies_.canonical(typed);
    if (url.ok() && requests_.resume(*url, id)) return done({});
    copies_.when_usable(
        typed, Copies::Purpose::kOther, [=, this](auto&) { resume_now(*url, id, done); }, done);
  });
}

void RejectedWork::resume_now(const std::string& url, std::uint64_t id, const Done<void>& done) {
  status_.touch();
  const auto known = copies_.replica(url);
  if (known && id == 0) {
    known->resume_by_request();
    return done({});
  }
  const RejectedEntry* const edit = context_.rejected_entries().find(url, id);
  if (edit == nullptr) return done(no_rejected_edit(url, id));
  if (!known) return resume_absent(url, id, context_.now() + tuning::kCreateOnline, done);
  // Observers run during the call, so it gets a copy.
  done(known->remake(RejectedEntry(*edit)));
}

void RejectedWork::resume_absent(const std::string& url, std::uint64_t id, Duration deadline,
                                 Done<void> done) {
  if (session_.link().up())
    return copies_.subscribe(url, [=, this, alive = session_.scope().watch()](const auto& opened) {
      if (!opened.ok()) return done(opened.error());
      alive.expired() ? done(unsubscribed_error(url)) : resume_now(url, id, done);
    });
  if (session_.link().tried() || context_.now() >= deadline)
    return done(
        Error(Code::kNotFound,
              "the edit cannot be reapplied offline, because this syncer has no copy of " + url));
  session_.after(tuning::kSignOutPoll, [=, this] { resume_absent(url, id, deadline, done); });
}

void RejectedWork::discard(const std::string& typed, std::uint64_t id, Done<void> done) {
  session_.later([this, typed, id, done = std::move(done)] {
    const Result<std::string> url = copies_.canonical(typed);
    if (!url.ok()) return done(url.error());
    status_.touch();
    if (requests_.discard(*url, id)) return done({});
    if (id == 0) {
      const auto known = copies_.replica(*url);
      if (!known || !known->resolver().undecided())
        return done(Error(Code::kNotFound, typed + " has no conflict to resolve"));
      known->discard();
      return done({});
    }
    if (!context_.rejected_entries().remove(*url, id)) return done(no_rejected_edit(typed, id));
    context_.journal(*url)->write({Released{id}});
    done({});
  });
}

}  // namespace syncline::sync
