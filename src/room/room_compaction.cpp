// Compaction: rewrites an object to the size of its content, as a new incarnation.
//
// The new state and the head that refers to it go to the log in one append, so a crash leaves the
// old or the new object. See docs/internals/decisions/0043-compaction.md.
#include <utility>

#include "base/log.hpp"
#include "bus/incarnation.hpp"
#include "room/drawn_random.hpp"
#include "room/room.hpp"

namespace syncline::room {

void Room::compact(const bus::Message& message, const bus::Compact& request) {
  if (log_.replicated() && request.mode != bus::Compact::kAutoOff)
    return refuse(message, Error(Code::kMalformed, "unsupported",
                                 "a peer:// object does not support compaction: it changes all "
                                 "ids, which offline peers still build on"));
  if (request.mode == bus::Compact::kNow) {
    say(message.from, bus::Provisional{.request = request.request});
    return start_compaction(message.identity,
                            [this, to = message.from, id = request.request](Value sizes) {
                              say(to, bus::ValueReply{.request = id, .value = std::move(sizes)});
                            });
  }
  if (request.mode > bus::Compact::kAutoOff)
    return refuse(
        message, Error(Code::kMalformed, "invalid compaction mode " + std::to_string(request.mode) +
                                             ": expected 0, 1 or 2"));
  state_.head.auto_compact = request.mode == bus::Compact::kAutoOn;
  log_head(message.identity);
  say(message.from, bus::Done{.request = request.request});
  // The object may be due already, even full.
  capacity_.recheck_tombstones();
  written_ = true;
}

void Room::start_compaction(std::string author, std::function<void(Value sizes)> done) {
  struct Compacted {
    std::size_t bytes_before = 0;
    std::size_t bytes_after = 0;
    Bytes snapshot;
  };
  with_document(
      is_large(),
      [this, random = DrawnRandom(ports_.random.next())]() mutable {
        Compacted out{.bytes_before = encoded_.get(state_)->size(), .snapshot = {}};
        encoded_ = {};
        state_.compact(random);
        capacity_ = Capacity(ports_.object_bytes);
        out.bytes_after = state_.doc->encode_state_as_update_v1().size();
        if (state_.head.durable) out.snapshot = encode_snapshot(state_);
        return out;
      },
      [this, author = std::move(author), done = std::move(done)](Compacted compacted) {
        finish_compaction(std::move(compacted.snapshot), author);
        log::info("room", url() + " was compacted from " + std::to_string(compacted.bytes_before) +
                              " to " + std::to_string(compacted.bytes_after) + " bytes");
        if (done)
          done(Value::object(
              {{"bytes_before", compacted.bytes_before}, {"bytes_after", compacted.bytes_after}}));
      });
}

void Room::finish_compaction(Bytes snapshot, const std::string& author) {
  Head& head = state_.head;
  head.incarnation = std::string(bus::base_of(head.incarnation)) + "." +
                     std::to_string(bus::compactions_of(head.incarnation) + 1) + "." +
                     draw_incarnation(ports_.random).substr(0, 8);
  head.refused = {};
  head.kept.clear();
  unread_units_ = 0;
  written_ = true;
  ++ports_.counters.compactions;
  // Members stay until the new state is durable, so that their earlier updates are acknowledged.
  std::vector<MemberId> outdated;
  for (auto& [session, member] : subscribers_) {
    member.outdated = true;
    member.parked.clear();
    outdated.push_back(member.id);
  }
  parked_ = 0;
  log_.append_compaction(std::move(snapshot), author);
  log_.outputs().push(ActionOutput{[this, outdated = std::move(outdated), seq = state_.seq] {
    for (const MemberId id : outdated) {
      const Member* const member = subscribers_.find(id);
      if (member == nullptr) continue;
      const bus::Address session = member->session;
      subscribers_.send(session,
                        bus::Unsubscribed{.code = Code::kUnavailable, .reason = bus::kCompacted});
      leave(session);
    }
    subscribers_.skip_to(seq);
    state_.tail.drop_upto(seq);
  }});
}

void Room::id_map(const bus::Message& message, const bus::IdMapRequest& request) {
  with_document(
      is_large(), message,
      [this, from = request.incarnation](const bus::Message&) {
        return state_.compactions.id_map_reply(from, state_.head.incarnation);
      },
      [this, id = request.request](const bus::Message& asked, Value reply) {
        say(asked.from, bus::ValueReply{.request = id, .value = std::move(reply)});
      });
}

void Room::watch_growth() {
  if (state_.head.auto_compact && capacity_.compaction_pays(*state_.doc))
    return start_compaction(state_.head.owner, nullptr);
  const bool full = capacity_.is_nearly_full(*state_.doc);
  if (full == std::exchange(nearly_full_, full)) return;
  if (!full) return void(--ports_.counters.objects_nearly_full);
  ++ports_.counters.objects_nearly_full;
  log::warning("room", url() + " has reached " + std::to_string(kNearlyFullPercent) +
                           " % of the object size limit of " + std::to_string(ports_.object_bytes) +
                           " bytes: " +
                           (log_.replicated() ? "delete content"
                                              : "run `syncline compact " + url() +
                                                    "`, delete content, or raise the limit"));
}

}  // namespace syncline::room
