// The public Syncer's hold() and change().
#include "syncline/holding.hpp"

#include <set>
#include <utility>

#include "syncline/syncer_impl.hpp"

namespace syncline {
namespace {

/// `updater` is that of the syncer.
Hold hold_of(const sync::Held& held, std::shared_ptr<Runtime> runtime,
             const std::shared_ptr<object::Updater>& updater) {
  held.object->updater() = updater;
  // If the program releases its handle instead of ending it, the hold stays.
  return {DataObject(held.object),
          Handle([runtime = std::move(runtime), inner = nest(std::move(*held.handle))] {
            const Executor::Guard guard = runtime->enter();
            inner->reset();
          })};
}

std::optional<Error> run_change(const ChangeFunction& function, const DataObject& object) try {
  object.transact([&] { function(object); });
  return std::nullopt;
} catch (const Error& error) {
  return error;
} catch (const std::exception& error) {
  return Error(Code::kInternal, std::string("the function of change() threw: ") + error.what());
} catch (...) {
  return Error(Code::kInternal, "the function of change() threw");
}

/// `impl` is a Syncer::Impl.
void change_each(auto& impl, std::vector<std::string> urls, ChangeFunction function,
                 const sync::Done<std::vector<ChangeFailure>>& done) {
  if (!function) return done(Error(Code::kMalformed, "change() needs a function"));
  const auto opened = [&impl, function = std::move(function), done](std::vector<HeldObject> all) {
    std::vector<ChangeFailure> failures;
    for (HeldObject& one : all) {
      // The function may have destroyed the syncer.
      if (impl.closed) return done(Error(Code::kUnavailable, "the syncer was destroyed"));
      if (one.hold) one.error = run_change(function, one.hold->object);
      if (one.error) failures.push_back({one.url, *one.error});
    }
    detail::Holding::finish(impl, [all = std::move(all), failures, done](const auto& unsaved) {
      for (const HeldObject& one : all)
        if (one.hold) one.hold->handle.reset();
      unsaved ? done(*unsaved) : done(failures);
    });
  };
  detail::Holding::begin(impl, std::move(urls), opened);
}

}  // namespace

void detail::Holding::begin(Syncer::Impl& impl, std::vector<std::string> urls,
                            std::function<void(std::vector<HeldObject>)> done) {
  std::set<std::string> seen;
  std::erase_if(urls, [&](const std::string& typed) {
    const Result<std::string> url = impl.syncer->copies().canonical(typed);
    return !seen.insert(url.ok() ? *url : typed).second;
  });
  const auto held = [&impl, urls, done = std::move(done)](std::vector<Result<sync::Held>> results) {
    const auto all = std::make_shared<std::vector<HeldObject>>();
    for (std::size_t at = 0; at < results.size(); ++at) {
      HeldObject& one = all->emplace_back(HeldObject{.url = urls[at]});
      if (results[at].ok())
        one.hold = std::make_shared<Hold>(hold_of(*results[at], impl.runtime, impl.updater));
      else
        one.error = results[at].error();
    }
    if (impl.closed) return done(std::move(*all));
    // In a turn of its own, since the last copy may still be handling its message.
    impl.syncer->session().later([all, done] { done(std::move(*all)); });
  };
  impl.syncer->holds().hold_all(urls, held);
}

void detail::Holding::finish(Syncer::Impl& impl,
                             std::function<void(const std::optional<Error>&)> done) {
  const auto report = [done = std::move(done)](const Result<void>& saved) {
    done(saved.ok() ? std::nullopt : std::optional(saved.error()));
  };
  impl.has_data() ? impl.save(report) : impl.syncer->copies().when_ready(report);
}

Pending<std::vector<HeldObject>> detail::Holding::begin(Syncer& syncer,
                                                        std::vector<std::string> urls) {
  return syncer.impl_->ask<std::vector<HeldObject>>(
      [&](auto done) { begin(*syncer.impl_, std::move(urls), std::move(done)); });
}

Pending<Unit> detail::Holding::finish(Syncer& syncer) {
  return syncer.impl_->ask<Unit>([&](auto done) {
    finish(*syncer.impl_, [done](const auto& unsaved) { unsaved ? done(*unsaved) : done(Unit()); });
  });
}

Pending<Hold> Syncer::hold(const std::string& url, const SubscribeOptions& options) {
  Value only;
  if (const auto& paths = options.only.paths) only = Value::Array(paths->begin(), paths->end());
  return impl_->ask<Hold>([&](auto done) {
    impl_->syncer->holds().hold(url, only, [&impl = *impl_, done](const Result<sync::Held>& held) {
      held.ok() ? done(hold_of(*held, impl.runtime, impl.updater)) : done(held.error());
    });
  });
}

Pending<std::vector<ChangeFailure>> Syncer::change_all(std::vector<std::string> urls,
                                                       ChangeFunction function) {
  return impl_->ask<std::vector<ChangeFailure>>(
      [&](auto done) { change_each(*impl_, std::move(urls), std::move(function), done); });
}

Pending<Unit> Syncer::change(const std::string& url, ChangeFunction function) {
  return impl_->ask<Unit>([&](auto done) {
    change_each(*impl_, {url}, std::move(function),
                [done](const Result<std::vector<ChangeFailure>>& failures) {
                  if (!failures.ok()) return done(failures.error());
                  failures->empty() ? done(Unit()) : done(failures->front().error);
                });
  });
}

}  // namespace syncline
