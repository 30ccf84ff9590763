#include "sync/copies/holds.hpp"

#include <algorithm>
#include <utility>

namespace syncline::sync {

void Holds::hold(const std::string& typed, const Value& only, Done<Held> done) {
  const Copies::User user = ++last_user_;
  const auto release =
      session_.scope().bind([this, user](const std::string& url) { copies_.release(url, user); });
  const auto opened = [release = std::function<void(const std::string&)>(release), typed,
                       done = std::move(done)](const Result<Object>& object) {
    if (!object.ok()) {
      release(typed);
      return done(object.error());
    }
    // A conflict's decision may rename the object.
    done(Held{*object,
              std::make_shared<Handle>([release, live = *object] { release(live->url()); })});
  };
  copies_.subscribe(typed, opened, only, user);
}

void Holds::hold_all(std::vector<std::string> typed,
                     std::function<void(std::vector<Result<Held>>)> done) {
  const bool has_all = std::ranges::all_of(typed, [this](const std::string& one) {
    const Result<std::string> url = copies_.canonical(one);
    return !url.ok() || copies_.has_copy(*url);
  });
  struct Call {
    std::vector<std::string> typed;
    std::function<void(std::vector<Result<Held>>)> done;
    std::vector<Result<Held>> results = {};
    std::size_t left = 1;

    void count() {
      if (--left == 0) done(std::move(results));
    }
  };
  const auto start = [this,
                      call = std::make_shared<Call>(Call{std::move(typed), std::move(done)})] {
    call->results.assign(
        call->typed.size(),
        Error(Code::kUnavailable,
              "the device lacks all or part of the object, and the hub is out of reach"));
    for (std::size_t at = 0; at < call->typed.size() && !session_.scope().is_closed(); ++at) {
      const Result<std::string> url = copies_.canonical(call->typed[at]);
      if (url.ok() && !session_.link().up() && session_.hopeless() == nullptr &&
          copies_.state_of(*url) == Copies::State::kAbsent)
        continue;
      ++call->left;
      hold(call->typed[at], {},
           [this, alive = session_.scope().watch(), call, at](Result<Held> held) {
             // A partial copy stays so until the hub has sent the rest.
             const auto known =
                 held.ok() && !alive.expired() ? copies_.replica(held->object->url()) : nullptr;
             if (!known || known->facts().only.is_null()) call->results[at] = std::move(held);
             call->count();
           });
    }
    call->count();
  };
  copies_.when_ready([this, start, has_all](const Result<void>&) {
    has_all || session_.scope().is_closed() ? start() : session_.after_attempt(start);
  });
}

}  // namespace syncline::sync
