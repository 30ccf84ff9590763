#include "sync/hub_calls.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

#include "access/sight.hpp"
#include "sync/strict_operations.hpp"

namespace syncline::sync {

template <typename T>
void HubCalls::request_of_shared(bus::Body body, Repeat repeat, Done<T> done) {
  const std::string* const named = bus::url_in(body);
  const std::string url = named != nullptr ? *named : "";
  auto send = [this, body = std::move(body), repeat, done] {
    if constexpr (std::is_void_v<T>) {
      session_.request_done(body, repeat, done);
    } else {
      session_.request_value(body, repeat, done);
    }
  };
  copies_.once_shared(url, on_success(std::move(send), done));
}

Done<void> HubCalls::once_in_force(const std::string& url, Done<void> done) {
  return [this, url, done = std::move(done)](const Result<void>& result) {
    if (!result.ok() || !copies_.find(url)) return done(result);
    // `changed` follows `done`, where anything has changed: it is here before any later answer.
    session_.request(bus::Describe{.url = url}, Repeat::kNo,
                     [done](const Result<Answer>&) { done({}); });
  };
}

bool HubCalls::is_copied(const std::string& typed) const {
  const Result<std::string> url = copies_.canonical(typed);
  return url.ok() && copies_.has_copy(*url);
}

void HubCalls::invite(const std::string& url, const std::string& identity, Done<void> done) {
  request_of_shared(bus::Invite{.url = url, .identity = identity}, Repeat::kYes, std::move(done));
}

void HubCalls::set_member(bus::SetMember request, Done<void> done) {
  // A repetition could undo a later change by another administrator.
  request_of_shared(std::move(request), Repeat::kNo, std::move(done));
}

void HubCalls::kick(const std::string& url, const std::string& identity, const std::string& reason,
                    Done<void> done) {
  request_of_shared(bus::Kick{.url = url, .identity = identity, .reason = reason}, Repeat::kYes,
                    std::move(done));
}

void HubCalls::transfer(const std::string& url, const std::string& to, TransferRequest request,
                        Done<void> done) {
  request_of_shared(bus::Transfer{.url = url,
                                  .to = to,
                                  .at_once = request.at_once,
                                  .leave = request.leave,
                                  .if_epoch = request.if_epoch},
                    Repeat::kNo,
                    request.at_once ? once_in_force(url, std::move(done)) : std::move(done));
}

void HubCalls::take_over(const std::string& url, Done<void> done) {
  session_.request_done(bus::TakeOver{.url = url}, Repeat::kYes,
                        once_in_force(url, std::move(done)));
}

void HubCalls::decline(const std::string& url, std::string_view what, const std::string& reason,
                       Done<void> done) {
  session_.request_done(bus::Decline{.url = url, .what = std::string(what), .reason = reason},
                        Repeat::kYes, std::move(done));
}

void HubCalls::heard(const bus::Declined& declined) {
  session_.request_done(bus::Heard{.url = declined.url, .what = declined.what, .by = declined.by},
                        Repeat::kYes,
                        [](const Result<void>&) {});  // If it fails, it is told again.
}

void HubCalls::set_access(const std::string& url, Value access, std::uint64_t if_epoch,
                          Done<void> done) {
  request_of_shared(bus::SetAccess{.url = url, .access = std::move(access), .if_epoch = if_epoch},
                    Repeat::kNo, once_in_force(url, std::move(done)));
}

void HubCalls::execute(const std::string& url, const std::string& method, Value parameters,
                       Done<Value> done) {
  session_.request_value(
      bus::Execute{.url = url, .method = method, .parameters = std::move(parameters)}, Repeat::kNo,
      std::move(done));
}

void HubCalls::execute_within(Duration time, const std::string& url, const std::string& method,
                              Value parameters, Done<Value> done) {
  const auto timer = std::make_shared<Handle>(context_.executor().after(
      time,
      [withdrawal = session_.withdrawal()] { withdrawal->withdraw(bus::missed_deadline()); }));
  const auto deadline = std::chrono::floor<std::chrono::milliseconds>(context_.now() + time);
  session_.request_value(
      bus::Execute{
          .url = url,
          .method = method,
          .parameters = std::move(parameters),
          .deadline_ms = static_cast<std::uint64_t>(std::max<std::int64_t>(deadline.count(), 1))},
      Repeat::kNo,
      [timer, done = std::move(done)](Result<Value> result) { done(std::move(result)); });
}

void HubCalls::send_event(const std::string& url, const std::string& name, Value value,
                          Done<void> done) {
  const auto known = copies_.find(url);
  // What nobody would hear now is not kept for later.
  if (!known || known->channel() == 0)
    return session_.fail_later(
        done, {Code::kUnavailable, "unsubscribed", url + " has no active subscription"});
  session_.request_done(
      bus::Event{.channel = known->channel(), .name = name, .value = std::move(value)}, Repeat::kNo,
      std::move(done));
}

void HubCalls::query(bus::Body request, Done<Value> done) {
  request_of_shared(std::move(request), Repeat::kYes, std::move(done));
}

void HubCalls::compact(const std::string& url, Done<Value> done) {
  request_of_shared(bus::Compact{.url = url}, Repeat::kNo, std::move(done));
}

void HubCalls::set_auto_compact(const std::string& url, bool enabled, Done<void> done) {
  const std::uint64_t mode = enabled ? bus::Compact::kAutoOn : bus::Compact::kAutoOff;
  request_of_shared(bus::Compact{.url = url, .mode = mode}, Repeat::kYes, std::move(done));
}

void HubCalls::history(const std::string& url, std::string op, Value arguments, Done<Value> done) {
  const bool writes = op == "revert";
  const auto on_answer = [this, url, writes, done = std::move(done)](Result<Value> answer) {
    if (!writes || !answer.ok() || !is_copied(url)) return done(std::move(answer));
    copies_.refresh(url, [done, answer](const Result<void>&) { done(answer); });
  };
  request_of_shared<Value>(
      bus::History{.url = url, .op = std::move(op), .arguments = std::move(arguments)},
      writes ? Repeat::kNo : Repeat::kYes, on_answer);
}

void HubCalls::read(const std::string& url, bus::Place place, Done<Value> done) {
  session_.request_value(bus::Read{.url = url,
                                   .root = std::move(place.root),
                                   .kind = std::move(place.kind),
                                   .pointer = std::move(place.pointer)},
                         Repeat::kYes, std::move(done));
}

void HubCalls::describe(const std::string& url, Done<Value> done) {
  session_.request_value(bus::Describe{.url = url}, Repeat::kYes, std::move(done));
}

void HubCalls::list(const std::string& glob, const std::string& after, std::uint64_t limit,
                    Done<std::vector<bus::Entry>> done) {
  session_.request_for_caller(bus::List{.glob = glob, .after = after, .limit = limit}, Repeat::kYes,
                              [done = std::move(done)](Result<Answer> answer) {
                                Result<bus::Entries> entries =
                                    expect<bus::Entries>(std::move(answer));
                                if (!entries.ok()) return done(entries.error());
                                done(std::move(entries->entries));
                              });
}

Result<void> HubCalls::prepare(std::vector<bus::EditOp>& ops) const {
  if (context_.options().strict_lists) SYNCLINE_TRY(check_strict_lists(ops));
  if (!context_.options().typed_forms) bus::disable_typed_forms(ops);
  return {};
}

void HubCalls::edit(const std::string& url, bus::Place place, std::vector<bus::EditOp> ops,
                    Done<bus::Edited> done) {
  if (!place.kind.starts_with("as:"))
    if (const Result<void> valid = prepare(ops); !valid.ok())
      return session_.fail_later(done, valid.error());
  // Released programs know the errors of the other edits by their reasons, such as "storage".
  const Repeat repeat = !bus::is_conditional(ops)                  ? Repeat::kNo
                        : std::ranges::any_of(ops, bus::may_write) ? Repeat::kNever
                                                                   : Repeat::kYes;
  auto on_answer = [this, url, repeat, count = ops.size(),
                    done = std::move(done)](Result<Answer> answer) {
    if (!answer.ok()) return done(answer.error());
    Result<bus::Edited> edited = bus::read_edit_reply(std::move(answer->body), count);
    if (!edited.ok() || !is_copied(url)) return done(std::move(edited));
    const auto caught_up = [done, edited, repeat](const Result<void>& result) {
      // An edit that writes is stored even if the copy cannot catch up.
      const Result<void> shown = repeat == Repeat::kYes ? unless_final(result) : Result<void>();
      shown.ok() ? done(edited) : done(shown.error());
    };
    copies_.refresh(url, caught_up, edited->seq > 0 ? std::optional(edited->seq) : std::nullopt);
  };
  session_.request_for_caller(bus::Edit{.url = url,
                                        .root = std::move(place.root),
                                        .kind = std::move(place.kind),
                                        .ops = std::move(ops)},
                              repeat, std::move(on_answer));
}

void HubCalls::set_schema(bus::SetSchema request, Done<SetSchemaResult> done) {
  if (const Result<void> valid = prepare(request.ops); !valid.ok())
    return session_.fail_later(done, valid.error());
  const auto on_answer = [this, url = request.url, done](const Result<Value>& answer) {
    if (!answer.ok()) return done(answer.error());
    const Result<SetSchemaResult> result = bus::read_schema_reply(*answer);
    // The change is stored even if there is no copy, or it cannot catch up.
    const auto finish = [done, result](const Result<void>&) { done(result); };
    copies_.find(url) ? copies_.catch_up(url, finish) : copies_.refresh(url, finish);
  };
  const Repeat repeat = request.dry_run ? Repeat::kYes : Repeat::kNever;
  request_of_shared<Value>(std::move(request), repeat, on_answer);
}

void HubCalls::fetch(const std::string& url, Done<Bytes> done) {
  session_.request(
      bus::Subscribe{.url = url, .state_vector = crdt::StateVector().encode(), .live = false},
      Repeat::kYes, [url, done = std::move(done)](Result<Answer> answer) {
        Result<bus::Subscribed> subscribed = expect<bus::Subscribed>(std::move(answer));
        if (!subscribed.ok()) return done(subscribed.error());
        const auto clocks = crdt::StateVector::decode(subscribed->state_vector);
        if (clocks.ok() && access::view_of_copy(*clocks) != access::kWholeView)
          return done(Error(
              Code::kDenied, "partial_read",
              "an export needs the right to read all of " + url + ", but its rules hide a part"));
        std::vector<Bytes> parts;
        for (const bus::Part& part : subscribed->missing) parts.push_back(*part.update);
        if (parts.empty()) return done(crdt::encode_update_v1({}));
        if (parts.size() == 1) return done(std::move(parts.front()));
        done(crdt::merge_updates_v1(parts));
      });
}

}  // namespace syncline::sync
