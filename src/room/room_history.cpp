// A room's part in history: it starts and stops recording, archives before a fold, and reverts.
#include <utility>

#include "content/assign.hpp"
#include "crdt/inspect.hpp"
#include "object/client_id.hpp"
#include "room/drawn_random.hpp"
#include "room/history/history.hpp"
#include "room/precondition.hpp"
#include "room/room.hpp"

namespace syncline::room {
namespace {

/// Returns the update by `client` that gives `doc` the content of `target`.
Result<crdt::Update> update_towards(const crdt::Doc& target, const crdt::Doc& doc,
                                    crdt::ClientId client) {
  crdt::Doc copy({.client = client, .cleanup = false});
  copy.load_own_state(doc.encode_state_as_update_v1());
  Bytes update;
  const Handle listening =
      copy.on_update([&update](const Bytes& bytes, crdt::Transaction&) { update = bytes; });
  SYNCLINE_TRY(content::assign_roots(copy, target));
  return update.empty() ? crdt::Update() : crdt::decode_update_v1(update);
}

}  // namespace

bool Room::has_history() const {
  return ports_.history != nullptr && state_.head.durable && !log_.replicated() &&
         ports_.history->find(url()) != nullptr;
}

History& Room::history() {
  if (!history_) history_ = std::make_unique<History>(ports_, head().origin(), *state_.recent);
  return *history_;
}

// ---- recording ----------------------------------------------------------------------------------

bool Room::switch_history() {
  const bool wanted = has_history();
  if (wanted == log_.recording()) return true;
  if (!wanted) {
    log_.stop_history();
    return true;
  }
  if (log_.needs_baseline()) return false;
  log_.start_history({});
  return true;
}

void Room::start_history(const bus::Message& message) {
  with_document(
      is_large(), message, [this](const bus::Message&) { return encode_snapshot(state_); },
      [this](const bus::Message& waiting, const Bytes& baseline) {
        log_.start_history(baseline);
        dispatch(waiting);
      });
}

void Room::archive_history(Bytes snapshot) {
  const bool archives = !log_.recording() || history().segment_due(snapshot.size());
  if (state_.head.history->spans.empty() || (!archives && !history().retention().limited()))
    return log_.store_snapshot(std::move(snapshot));
  const RecentChanges::Cut cut = state_.recent->cut();
  const SharedBytes shared = share(std::move(snapshot));
  const auto fold = [this, cut, shared, archives](const Result<History::Answer>& result) {
    when_free([this, cut, shared, archived = archives && result.ok()] {
      if (life_ == Life::kDeleted || life_ == Life::kFailed) return;
      // After a failure the log keeps the changes, and the next fold tries again.
      if (archived) log_.commit_archive(cut);
      log_.store_snapshot(*shared);
    });
  };
  // With history off, the snapshot has later changes than the cut.
  const SharedBytes checkpoint = cut.seq == state_.seq ? shared : nullptr;
  log_.outputs().push(ActionOutput{[this, cut, checkpoint, archives, fold] {
    archives ? history().archive(cut, checkpoint, fold) : history().expire(cut, fold);
  }});
}

// ---- requests -----------------------------------------------------------------------------------

void Room::ask_history(const bus::Message& message, const bus::History& request) {
  if (!log_.recording())
    return refuse(message, Error(Code::kConflict, "no_history",
                                 url() + " has no history: " +
                                     (state_.head.durable && !log_.replicated()
                                          ? "add it to \"history\" in the hub's configuration"
                                          : "only durable objects of a hub can have one")));
  Result<HistoryQuery> query = HistoryQuery::parse(request);
  if (!query.ok()) return refuse(message, query.error());
  const bool is_revert = query->op == HistoryQuery::Op::kRevert;
  if (query->writes())
    if (const Result<void> allowed = gate_.judge_as_write(message); !allowed.ok())
      return refuse(message, allowed.error());
  history().ask(*std::move(query), [this, message, is_revert](Result<History::Answer> result) {
    const auto answer = std::make_shared<Result<History::Answer>>(std::move(result));
    when_free([this, message, is_revert, answer] {
      if (!answer->ok()) return refuse(message, answer->error());
      if (is_revert) return revert(message, (*answer)->target);
      say(message.from, bus::ValueReply{.request = bus::request_of(message.body),
                                        .value = std::move((*answer)->value)});
    });
  });
}

void Room::revert(const bus::Message& message, const PastVersion& target) {
  // The object may have changed while the version was read.
  Result<void> allowed = life_ == Life::kOpen ? gate_.judge(message) : ended();
  if (allowed.ok()) allowed = gate_.judge_as_write(message);
  if (allowed.ok() && message.precondition) allowed = check_precondition(message, state_, true);
  if (!allowed.ok()) return refuse(message, allowed.error());
  // Always on a worker: the old version may be large even if the object is small now.
  with_document(
      true, message,
      [this, target, verdict = write_verdict(message.identity, message.token.get()),
       client = object::draw_client_id(ports_.random),
       random = DrawnRandom(ports_.random.next())](const bus::Message& asked) mutable {
        return integrate_revert(asked, target, verdict, client, random);
      },
      [this](const bus::Message& asked, RevertResult result) {
        EditResult& edit = result.edit;
        if (result.damaged) return refuse(asked, history().damage(edit.update.error()));
        if (edit.forbidden_by) ++ports_.counters.updates_refused;
        if (!edit.update.ok())
          return refuse(asked, edit.update.error(), edit.forbidden_by.value_or(""));
        const bool changed = !edit.update->empty();
        if (changed) {
          share_rights(result.subdocuments, {asked.identity, asked.token});
          log_update(std::move(*edit.update), asked.identity, 0);
          log_.outputs().push(ChangeOutput{.seq = state_.seq});
        }
        say(asked.from, bus::ValueReply{.request = bus::request_of(asked.body),
                                        .value = Value::object({{"version", state_.recent->last()},
                                                                {"changed", changed}}),
                                        .version = version_of(state_)});
      });
}

Room::RevertResult Room::integrate_revert(const bus::Message& message, const PastVersion& target,
                                          const access::WriteVerdict& verdict,
                                          crdt::ClientId client, Random& random) {
  const Result<std::unique_ptr<crdt::Doc>> past = target.rebuild();
  if (!past.ok()) return {.edit = {past.error()}, .damaged = true};
  while (crdt::clock_of(*state_.doc, client) > 0 || state_.doc->writes_under(client) ||
         state_.is_retired(client))
    ++client;
  Result<crdt::Update> update = update_towards(**past, *state_.doc, client);
  if (!update.ok()) return {{update.error()}};
  if (update->empty()) return {{Bytes()}};
  if (verdict.verdict == access::Verdict::kByPath) {
    const auto refusal = judge_edit(
        *update, *state_.doc, state_.head, state_.authorship,
        {.identity = message.identity, .verdict = verdict, .token = message.token.get()});
    if (refusal) return {{Error(refusal->code, refusal->reason, refusal->message), refusal->rule}};
  }
  if (capacity_.reserve(*state_.doc, *update))
    return {{object_full(url(), ports_.object_bytes), ""}};
  std::vector<std::string> subdocuments =
      rooms_of_subdocuments(*update, url(), message.token.get());
  const crdt::StateVector before = crdt::clocks_of(*state_.doc, *update);
  Bytes relay;
  if (const auto violation = apply(*std::move(update), relay, random))
    return {{violation->error(url()), ""}};
  state_.authorship.record_since(before, *state_.doc, message.identity);
  return {{std::move(relay)}, std::move(subdocuments)};
}

}  // namespace syncline::room
