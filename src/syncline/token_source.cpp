#include "syncline/token_source.hpp"

#include <memory>
#include <utility>

namespace syncline {

struct detail::TokenRequestState {
  std::weak_ptr<Runtime> runtime;
  sync::TokenAnswer answer;

  /// Takes no lock of the syncer, so the caller may hold its own.
  void finish(Result<std::string> token) const {
    if (const std::shared_ptr<Runtime> alive = runtime.lock())
      alive->post([then = answer, token = std::move(token)] { then(token); });
  }
};

void TokenRequest::answer(std::string token) const { state_->finish(std::move(token)); }
void TokenRequest::refuse(const Error& error) const { state_->finish(error); }
void TokenRequest::refuse(const std::string& reason) const {
  refuse(Error(Code::kUnauthenticated, "the token callback failed: " + reason));
}

namespace {

using TokenFunction = Callback<void(const TokenRequest&)>;

void call_token_function(const TokenFunction& function, const TokenRequest& request) {
  try {
    function(request);
  } catch (const Error& error) {
    request.refuse(error);
  } catch (const std::exception& error) {
    request.refuse(error.what());
  } catch (...) {
    request.refuse(Error(Code::kUnauthenticated,
                         "the token callback threw an exception that is not a std::exception"));
  }
}

}  // namespace

void TokenWait::begin() {
  // The last token's failure says more.
  if (down_ && down_->code() == Code::kUnauthenticated) return;
  runtime_.set_offline_cause("the token function has not answered yet");
}

void TokenWait::on_connection(const Error* down) {
  end();
  down_ = down != nullptr ? std::optional(*down) : std::nullopt;
}

sync::TokenSource token_source(Runtime& runtime, const SyncerOptions& options,
                               const std::shared_ptr<TokenWait>& wait) {
  if (!options.async_token && !options.new_token) return {};
  // Shared, since a function may keep state between its calls.
  const auto function = std::make_shared<TokenFunction>(options.async_token);
  if (!options.async_token)
    *function = [get = options.new_token](const TokenRequest& request) { request.answer(get()); };
  return [&runtime, function, wait](sync::TokenAnswer then) {
    wait->begin();
    sync::TokenAnswer answer = [wait, then = std::move(then)](const Result<std::string>& token) {
      wait->end();
      then(token);
    };
    const TokenRequest request(std::make_shared<detail::TokenRequestState>(
        detail::TokenRequestState{runtime.weak_from_this(), std::move(answer)}));
    runtime.executor().post([&runtime, function, request] {
      if (runtime.abandoned())
        return request.refuse(Error(Code::kUnavailable, "the syncer was destroyed"));
      runtime.unlocked([&] { call_token_function(*function, request); });
    });
  };
}

}  // namespace syncline
