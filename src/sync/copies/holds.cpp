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
  const auto start = [this, typed = std::move(typed), done = std::move(done)] {
    const Error offline(Code::kUnavailable,
                        "the object is not on the device, and the hub is out of reach");
    const auto results = std::make_shared<std::vector<Result<Held>>>(typed.size(), offline);
    const auto left = std::make_shared<std::size_t>(1);
    const auto count = [results, left, done] {
      if (--*left == 0) done(std::move(*results));
    };
    for (std::size_t at = 0; at < typed.size() && !session_.scope().is_closed(); ++at) {
      const Result<std::string> url = copies_.canonical(typed[at]);
      if (url.ok() && !session_.link().up() && session_.hopeless() == nullptr &&
          copies_.state_of(*url) == Copies::State::kAbsent)
        continue;
      ++*left;
      hold(typed[at], {}, [results, at, count](Result<Held> held) {
        (*results)[at] = std::move(held);
        count();
      });
    }
    count();
  };
  copies_.when_ready([this, start, has_all](const Result<void>&) {
    has_all || session_.scope().is_closed() ? start() : session_.after_attempt(start);
  });
}

}  // namespace syncline::sync
