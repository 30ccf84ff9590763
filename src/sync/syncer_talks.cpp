// What hyperties ask each other through a syncer: to come, to own, to go, to carry something out;
// events and presence.
#include <algorithm>
#include <utility>

#include "sync/own_url.hpp"
#include "sync/syncer.hpp"

namespace syncline::sync {

void Syncer::invite(const std::string& url, const std::string& identity, Done<void> done) {
  request_of_shared(bus::Invite{.url = url, .identity = identity}, Repeat::kYes, std::move(done));
}

void Syncer::set_member(bus::SetMember request, Done<void> done) {
  // A repetition could undo a later change by another administrator.
  request_of_shared(std::move(request), Repeat::kNo, std::move(done));
}

void Syncer::query(bus::Body request, Done<Value> done) {
  const std::string url = url_of(request);
  once_shared(
      url, [this, body = std::move(request), done = std::move(done)](const Result<void>& shared) {
        shared.ok() ? request_value(body, Repeat::kYes, done) : done(shared.error());
      });
}

void Syncer::kick(const std::string& url, const std::string& identity, const std::string& reason,
                  Done<void> done) {
  request_of_shared(bus::Kick{.url = url, .identity = identity, .reason = reason}, Repeat::kYes,
                    std::move(done));
}

void Syncer::transfer(const std::string& url, const std::string& to, TransferRequest request,
                      Done<void> done) {
  request_of_shared(bus::Transfer{.url = url,
                                  .to = to,
                                  .at_once = request.at_once,
                                  .leave = request.leave,
                                  .if_epoch = request.if_epoch},
                    Repeat::kNo,
                    request.at_once ? once_in_force(url, std::move(done)) : std::move(done));
}

void Syncer::take_over(const std::string& url, Done<void> done) {
  request_done(bus::TakeOver{.url = url}, Repeat::kYes, once_in_force(url, std::move(done)));
}

void Syncer::decline(const std::string& url, std::string_view what, const std::string& reason,
                     Done<void> done) {
  request_done(bus::Decline{.url = url, .what = std::string(what), .reason = reason}, Repeat::kYes,
               std::move(done));
}

void Syncer::heard(const bus::Declined& declined) {
  request_done(bus::Heard{.url = declined.url, .what = declined.what, .by = declined.by},
               Repeat::kYes, [](const Result<void>&) {});  // If it fails, it is told again.
}

void Syncer::execute(const std::string& url, const std::string& method, Value parameters,
                     Done<Value> done) {
  request_value(bus::Execute{.url = url, .method = method, .parameters = std::move(parameters)},
                Repeat::kNo, std::move(done));
}

void Syncer::execute_within(Duration time, const std::string& url, const std::string& method,
                            Value parameters, Done<Value> done) {
  if (!withdrawal_) withdrawal_ = std::make_shared<Withdrawal>();
  const auto timer = std::make_shared<Handle>(executor_.after(
      time, [withdrawal = withdrawal_] { withdrawal->withdraw(bus::missed_deadline()); }));
  const auto deadline = std::chrono::floor<std::chrono::milliseconds>(clock_.now() + time);
  request_value(bus::Execute{.url = url,
                             .method = method,
                             .parameters = std::move(parameters),
                             .deadline_ms = static_cast<std::uint64_t>(
                                 std::max<std::int64_t>(deadline.count(), 1))},
                Repeat::kNo,
                [timer, done = std::move(done)](Result<Value> result) { done(std::move(result)); });
}

void Syncer::send_event(const std::string& url, const std::string& name, Value value,
                        Done<void> done) {
  const Result<std::string> canonical = own_url(url, identity_);
  const auto known = canonical.ok() ? replica(*canonical) : nullptr;
  // What nobody would hear now is not kept for later.
  if (!known || known->channel() == 0) {
    later([done, url] {
      done(Error(Code::kUnavailable, "unsubscribed", url + " has no active subscription"));
    });
    return;
  }
  request_done(bus::Event{.channel = known->channel(), .name = name, .value = std::move(value)},
               Repeat::kNo, std::move(done));
}

Talk& Syncer::talk(const std::string& url) {
  const auto known = replica(url);
  return talks_.get(url, known ? known->channel() : 0);
}

}  // namespace syncline::sync
