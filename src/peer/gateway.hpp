// Gateway: sees the requests of local clients for peer:// objects before any room does.
//
// It makes them act as this peer, rejects what such an object cannot do, turns invitations and
// kicks into control entries, and holds requests back while their object is fetched.
#pragma once

#include <functional>
#include <memory>

#include "bus/bus.hpp"
#include "peer/fetcher.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Gateway final : public bus::Interceptor {
 public:
  /// Executes a method at kCommandUrl.
  using Execute = std::function<void(const std::string& method, const Value&, Done<Value>)>;

  Gateway(Context& context, Objects& objects, Fetcher& fetcher, Execute execute)
      : context_(context),
        objects_(objects),
        fetcher_(fetcher),
        execute_(std::move(execute)),
        identity_(identity_of(context.self())) {}

  bus::Address unalias(bus::Address url) const override {
    return resolve_self(std::move(url), context_.self());
  }
  bool intercept(bus::Message& message) override;

 private:
  bus::Bus& bus() const;
  void run_command(const bus::Message& message, const bus::Execute& request);
  /// Returns true if the message is answered here.
  Result<bool> handle(bus::Message& message);
  Result<void> check_create(const bus::Create& request, const PublicKey& owner) const;
  Result<void> hold(const bus::Message& message);
  Result<void> change_member(const bus::Message& message, const std::string& identity, Role role);
  /// Returns a callback that answers `message` with Done or an error.
  Done<> reply_to(const bus::Message& message) const;
  /// Tells the sender now and then that its request goes on, while the handle lives.
  std::shared_ptr<Handle> prolong(const bus::Message& message) const;
  void send_progress(const bus::Message& notice, Handle& timer) const;

  Context& context_;
  Objects& objects_;
  Fetcher& fetcher_;
  const Execute execute_;
  const std::string identity_;
  std::size_t held_ = 0;
};

}  // namespace syncline::peer
