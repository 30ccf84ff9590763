// Compaction: rewrites an object to the size of its content, as a new incarnation.
//
// The new state and the head that refers to it go to the log in one append, so a crash leaves the
// old or the new object. See docs/internals/decisions/0043-compaction.md.
#include <utility>

#include "base/log.hpp"
#include "bus/incarnation.hpp"
#include "room/drawn_random.hpp"
#include "room/room.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

void Room::compact(const bus::Message& message, const bus::Compact& request) {
  if (request.mode == bus::Compact::kNow) {
    services_.send(message.from, bus::Provisional{.request = request.request});
    return start_compaction(message.identity,
                            [this, message, id = request.request](Result<Value> sizes) {
                              if (!sizes.ok()) return services_.refuse(message, sizes.error());
                              services_.send(message.from, bus::ValueReply{id, *std::move(sizes)});
                            });
  }
  if (request.mode > bus::Compact::kAutoOff)
    return services_.refuse(
        message, Error(Code::kMalformed, "invalid compaction mode " + std::to_string(request.mode) +
                                             ": expected 0, 1 or 2"));
  state_.head.auto_compact = request.mode == bus::Compact::kAutoOn;
  services_.log_head(message.identity);
  services_.send(message.from, bus::Done{.request = request.request});
  // The object may be due already, even full.
  writes_.recheck_growth();
}

void Room::compact_automatically() {
  start_compaction(state_.head.owner, [this](const Result<Value>& sizes) {
    if (sizes.ok()) return;
    log::warning("room", url() + " cannot be compacted now: " + sizes.error().message());
    compaction_retry_ = jobs_.after(kCompactionRetry, [this] { writes_.recheck_growth(); });
  });
}

void Room::start_compaction(std::string author, std::function<void(Result<Value> sizes)> done) {
  struct Compacted {
    std::size_t bytes_before = 0;
    std::size_t bytes_after = 0;
    Bytes snapshot;
  };
  reads_.drop_whole_state();
  state_.memory->settle(state_, reads_.kept_bytes());
  jobs_.expect(state_.memory->copy_bytes());
  jobs_.run(
      jobs_.is_large(),
      [this, random = DrawnRandom(ports_.random.next())]() mutable -> Result<Compacted> {
        const Result<Handle> copy = state_.memory->claim_copy();
        if (!copy.ok()) return copy.error();
        Compacted out{.bytes_before = crdt::encoded_size(*state_.doc), .snapshot = {}};
        state_.compact(random, ports_.object_bytes);
        writes_.reset_capacity();
        out.bytes_after = crdt::encoded_size(*state_.doc);
        if (state_.head.durable) out.snapshot = stored::encode_snapshot(state_);
        return out;
      },
      [this, author = std::move(author), done = std::move(done)](Result<Compacted> compacted) {
        if (!compacted.ok()) return done(compacted.error());
        finish_compaction(std::move(compacted->snapshot), author);
        log::info("room", url() + " was compacted from " + std::to_string(compacted->bytes_before) +
                              " to " + std::to_string(compacted->bytes_after) + " bytes");
        done(Value::object(
            {{"bytes_before", compacted->bytes_before}, {"bytes_after", compacted->bytes_after}}));
      });
}

void Room::finish_compaction(Bytes snapshot, const std::string& author) {
  state_.head.reincarnate(ports_.random);
  jobs_.mark_read();
  writes_.recheck_growth();
  ++ports_.counters.compactions;
  // Members stay until the new state is durable, so that their earlier updates are acknowledged.
  std::vector<stored::MemberId> outdated;
  for (auto& [session, member] : subscribers_) {
    member.outdated = true;
    writes_.drop_pending(member);
    outdated.push_back(member.id);
  }
  log_.append_compaction(std::move(snapshot), author);
  log_.outputs().push(ActionOutput{[this, outdated = std::move(outdated), seq = state_.seq] {
    for (const stored::MemberId id : outdated) {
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

}  // namespace syncline::room
