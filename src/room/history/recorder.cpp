#include "room/history/recorder.hpp"

#include <utility>

#include "room/history/history.hpp"
#include "room/write/writes.hpp"

namespace syncline::room {

HistoryRecorder::HistoryRecorder(const RoomServices& room, Writes& writes)
    : room_(room), writes_(writes) {}

HistoryRecorder::~HistoryRecorder() = default;

bool HistoryRecorder::is_configured() const {
  return room_.ports.history != nullptr && room_.state.head.durable && !room_.log.replicated() &&
         room_.ports.history->find(room_.url()) != nullptr;
}

History& HistoryRecorder::history() {
  if (!history_)
    history_ =
        std::make_unique<History>(room_.ports, room_.state.head.origin(), *room_.state.recent);
  return *history_;
}

bool HistoryRecorder::follow_configuration() {
  if (is_current_) return true;
  RoomLog& log = room_.log;
  const bool wanted = is_configured();
  if (!wanted && log.recording()) log.stop_history();
  if (wanted && !log.recording()) {
    if (log.needs_baseline()) return false;
    log.start_history({});
  }
  return is_current_ = true;
}

void HistoryRecorder::record_baseline(const bus::Message& message,
                                      std::function<void(const bus::Message&)> next) {
  room_.jobs.run(
      room_.jobs.is_large(), message,
      [this](const bus::Message&) { return stored::encode_snapshot(room_.state); },
      [this, next = std::move(next)](const bus::Message& waiting, const Bytes& baseline) {
        room_.log.start_history(baseline);
        next(waiting);
      });
}

void HistoryRecorder::store_snapshot(Bytes snapshot) {
  const stored::ObjectState& state = room_.state;
  if (!state.head.history) return room_.log.store_snapshot(std::move(snapshot));
  const bool archives = !room_.log.recording() || history().segment_due(snapshot.size());
  if (state.head.history->spans.empty() || (!archives && !history().retention().limited()))
    return room_.log.store_snapshot(std::move(snapshot));
  const stored::RecentChanges::Cut cut = state.recent->cut();
  const SharedBytes shared = share(std::move(snapshot));
  // The archive copies the snapshot, so other large jobs may have to wait.
  const auto work = std::make_shared<std::optional<Handle>>(state.memory->begin_work());
  const auto fold = [this, cut, shared, archives, work](const Result<History::Answer>& result) {
    work->reset();
    room_.jobs.when_free([this, cut, shared, archived = archives && result.ok()] {
      if (room_.life == Life::kDeleted || room_.life == Life::kFailed) return;
      // After a failure the log keeps the changes, and the next fold tries again.
      if (archived) room_.log.commit_archive(cut);
      room_.log.store_snapshot(*shared);
    });
  };
  // With history off, the snapshot has later changes than the cut.
  const SharedBytes checkpoint = cut.seq == state.seq ? shared : nullptr;
  room_.when_durable([this, cut, checkpoint, archives, fold] {
    archives ? history().archive(cut, checkpoint, fold) : history().expire(cut, fold);
  });
}

void HistoryRecorder::ask(const bus::Message& message, const bus::History& request) {
  if (!room_.log.recording())
    return room_.refuse(message,
                        Error(Code::kConflict, "no_history",
                              room_.url() + " has no history: " +
                                  (room_.state.head.durable && room_.ports.history != nullptr
                                       ? "add it to \"history\" in the hub's configuration"
                                       : "only durable objects of a hub can have one")));
  Result<HistoryQuery> query = HistoryQuery::parse(request);
  if (!query.ok()) return room_.refuse(message, query.error());
  const bool is_revert = query->op == HistoryQuery::Op::kRevert;
  const access::Selection only = query->only;
  if (query->writes())
    if (const Result<void> allowed = room_.gate.judge_as_write(message, *room_.state.doc);
        !allowed.ok())
      return room_.refuse(message, allowed.error());
  // A named version has a snapshot of its own.
  if (const auto& tenant = room_.state.tenant; tenant && tenant->is_full() && !query->name.empty())
    return room_.refuse(message, tenant->refuse(stored::Tenant::kTotalBytes));
  history().ask(
      *std::move(query), [this, message, is_revert, only](Result<History::Answer> result) {
        const auto answer = std::make_shared<Result<History::Answer>>(std::move(result));
        room_.jobs.when_free([this, message, is_revert, only, answer] {
          if (!answer->ok()) return room_.refuse(message, answer->error());
          // The rules may have changed while the query waited.
          if (const Result<void> allowed = room_.gate.judge(message); !allowed.ok())
            return room_.refuse(message, allowed.error());
          if (is_revert)
            return writes_.revert(message, (*answer)->target, only,
                                  [this](const Error& cause) { return history().damage(cause); });
          room_.send(message.from, bus::ValueReply{.request = bus::request_of(message.body),
                                                   .value = std::move((*answer)->value)});
        });
      });
}

void HistoryRecorder::abort() {
  if (history_) history_->abort_queries(room_.ended());
}

bool HistoryRecorder::idle() const { return !history_ || history_->idle(); }

}  // namespace syncline::room
