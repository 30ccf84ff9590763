// Gateway: sees the requests of local clients for peer:// objects before any room does.
//
// It makes them act as this peer, rejects what such an object cannot do, turns invitations and
// kicks into control entries, passes the requests for files on, and holds requests back while their
// object is fetched.
#pragma once

#include <functional>

#include "bus/bus.hpp"
#include "peer/files/file_gateway.hpp"
#include "peer/parts.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Gateway final : public bus::Interceptor {
 public:
  /// Executes a method at kCommandUrl.
  using Execute = std::function<void(const std::string& method, const Value&, Done<Value>)>;

  /// The parts must outlive it.
  Gateway(const Parts& parts, Execute execute)
      : context_(parts.context),
        objects_(parts.objects),
        fetcher_(parts.fetcher),
        invitations_(parts.invitations),
        settings_(parts.settings),
        households_(parts.households),
        kicks_(parts.kicks),
        catalog_(parts.files),
        files_(parts.context, parts.files, parts.file_fetcher),
        execute_(std::move(execute)),
        identity_(identity_of(parts.context.self())) {}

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
  /// Whether this peer may create the object at the request's URL.
  Result<void> check_creator(const bus::Create& request, const PublicKey& owner) const;
  Result<void> hold(const bus::Message& message);
  Result<void> change_member(const bus::Message& message, const std::string& identity, Role role);
  /// Returns false for the founder's deletion, which the room handles.
  Result<bool> remove(const bus::Message& message, Object& object);

  Context& context_;
  Objects& objects_;
  Fetcher& fetcher_;
  InvitationInbox& invitations_;
  const Settings& settings_;
  Households& households_;
  Kicks& kicks_;
  FileCatalog& catalog_;
  FileGateway files_;
  const Execute execute_;
  const std::string identity_;
  std::size_t held_ = 0;
};

}  // namespace syncline::peer
