#include "ssb/ebt.hpp"

#include <algorithm>

#include "base/log_throttle.hpp"
#include "encoding/json.hpp"
#include "ssb/ebt_sources.hpp"
#include "ssb/keys.hpp"

namespace syncline::ssb {
namespace {

/// Calls `visit` for each entry of `map` whose key starts with `prefix`.
void for_each_with_prefix(auto& map, std::string_view prefix, auto visit) {
  for (auto entry = map.lower_bound(prefix); entry != map.end() && entry->first.starts_with(prefix);
       ++entry)
    visit(entry->first, entry->second);
}

/// Stock peers may leave out an option, or add others.
bool is_compatible(const Value::Array& args, const Value& own) {
  if (args.empty() || !own.is_object()) return !args.empty() && args[0] == own;
  return std::ranges::all_of(own.members(), [&](const Value::Member& option) {
    const Value* given = args[0].find(option.first);
    return given == nullptr || *given == option.second;
  });
}

}  // namespace

class Ebt::Impl {
 public:
  Impl(Node& node, Logs& logs, const EbtFormat& format)
      : context_{node, logs, format, lengths_, counters_},
        sources_(context_, sessions_, [this] { schedule(); }),
        rejections_(node.environment().executor, "gossip"),
        served_(node.serve_stream(std::string(format.traits().method), StreamType::kDuplex,
                                  [this](Connection& connection, const Value::Array& args,
                                         std::unique_ptr<Channel> channel) {
                                    accept(connection, args, std::move(channel));
                                  })) {}

  void start(Connection& connection, std::function<void(const Error&)> on_failure) {
    if (context_.node.find(connection.peer()) != &connection || find(connection.peer())) return;
    const EbtFormat::Traits& traits = context_.format.traits();
    add(connection, connection.open(traits.method, StreamType::kDuplex, traits.args), true,
        std::move(on_failure));
  }

  EbtSession* find(const PublicKey& peer) const {
    const auto found = sessions_.find(peer);
    return found == sessions_.end() ? nullptr : found->second.get();
  }

  void advance(const LogId& log, Sequence sequence) {
    SYNCLINE_CHECK(!log.empty() && log.size() <= tuning::kLogIdBytesMax, "invalid log id");
    LogLength& length = lengths_[log];
    length.readable = std::max(length.readable, sequence);
    if (sequence > length.held) {
      length.held = sequence;
      if (!sessions_.empty()) jumped_.insert(log);
    }
    touch(log);
  }

  void reset(const LogId& log, Sequence sequence) {
    LogLength& length = lengths_[log];
    length = {sequence, std::min(length.readable, sequence)};
    shortened_.insert(log);
    touch(log);
  }

  void refresh(std::string_view prefix) {
    for_each_with_prefix(lengths_, prefix, [&](const LogId& log, LogLength&) { touch(log); });
    for (const auto& entry : sessions_) {
      for_each_with_prefix(entry.second->links(), prefix, [&](const LogId& log, Link& link) {
        link.rejected = false;
        touch(log);
      });
    }
  }

  const EbtCounters& counters() const { return counters_; }

 private:
  void accept(Connection& connection, const Value::Array& args, std::unique_ptr<Channel> channel) {
    const Value& own_args = context_.format.traits().args.at(0);
    if (!is_compatible(args, own_args))
      return channel->fail(Error(Code::kMalformed, "unsupported replication version: expected " +
                                                       encoding::write_json(own_args)));
    if (const EbtSession* existing = find(connection.peer())) {
      if (existing->opened_here() && connection.dialed())
        return channel->fail(Error(Code::kConflict, "replication is running already"));
      remove(connection.peer());
    }
    add(connection, std::move(channel), false, {});
  }

  void add(Connection& connection, std::unique_ptr<Channel> channel, bool opened_here,
           std::function<void(const Error&)> on_failure) {
    const PublicKey peer = connection.peer();
    channel->set_events(
        {.on_message = [this, peer](const Body& body) { receive(*find(peer), body); },
         .on_drained = [this] { schedule(); },
         .on_end =
             [this, peer, on_failure = std::move(on_failure)](const Result<void>& result) {
               remove(peer);
               if (!result.ok() && on_failure) on_failure(result.error());
             }});
    sessions_[peer] =
        std::make_unique<EbtSession>(context_, connection, std::move(channel), opened_here);
    schedule();
  }

  void remove(const PublicKey& peer) {
    const auto entry = sessions_.extract(peer);
    for (const LogId& log : sources_.remove(*entry.mapped())) touch(log);
  }

  void receive(EbtSession& session, const Body& body) {
    const Result<void> handled = handle(session, body);
    if (!handled.ok())
      session.connection().close("invalid replication frame: " + handled.error().message());
    schedule();
  }

  Result<void> handle(EbtSession& session, const Body& body) {
    SYNCLINE_TRY_ASSIGN(message, context_.format.decode(body));
    if (const auto* summary = std::get_if<Summary>(&message)) return session.on_summary(*summary);
    if (const auto* notes = std::get_if<Notes>(&message)) {
      session.on_notes(*notes);
      for (const Note& note : *notes) {
        session.offer(note.log);
        to_review_.insert(note.log);
      }
      return {};
    }
    receive_entries(session, std::get<EntryBatch>(message));
    return {};
  }

  void receive_entries(EbtSession& session, const EntryBatch& batch) {
    counters_.entries_received += batch.entries.size();
    const LogId& log = batch.log;
    Link* link = session.link(log);
    if (link == nullptr) return;
    link->remote = std::max(link->remote.value_or(0), batch.first + batch.entries.size() - 1);
    to_review_.insert(log);
    if (link->rejected) return;
    if (!context_.logs.wants(session.peer(), log))
      return report(session, "its log is not replicated with this peer");

    Sequence first = batch.first;
    std::span<const ByteView> entries = batch.entries;
    for (; !entries.empty() && first <= held(log); entries = entries.subspan(1)) {
      ++counters_.duplicates;
      context_.logs.on_duplicate(session.peer(), log, first++, entries.front());
    }
    if (entries.empty()) return;
    if (first > held(log) + 1) {
      if (std::exchange(link->gap_expected, true)) return;
      session.restate(log);
      return report(session, "it is out of order: expected sequence " +
                                 std::to_string(held(log) + 1) + ", got " + std::to_string(first));
    }

    const Appended appended = context_.logs.append(session.peer(), log, first, entries);
    link->rejected = link->gap_expected = appended.count < entries.size();
    if (appended.error) report(session, appended.error->message());
    if (appended.count == 0) return;
    LogLength& length = lengths_[log];
    if (const Sequence last = first + appended.count - 1; length.held <= last) {
      length.held = last;
      // The store may have called advance() for these very entries.
      jumped_.erase(log);
    }
    link->stalled = false;
    sources_.on_progress(log);
  }

  Sequence held(const LogId& log) const {
    const auto found = lengths_.find(log);
    return found == lengths_.end() ? 0 : found->second.held;
  }

  void report(const EbtSession& session, const std::string& fault) {
    const std::string line = "rejected an entry from " + feed_id(session.peer()) + ": " + fault;
    rejections_.warning(line, line);
  }

  void touch(const LogId& log) {
    if (sessions_.empty()) return;
    to_offer_.insert(log);
    to_review_.insert(log);
    schedule();
  }

  /// One task handles all changes of a turn, so that they share frames.
  void schedule() {
    if (scheduled_) return;
    scheduled_ = std::make_shared<Impl*>(this);
    context_.node.environment().executor.post([weak = std::weak_ptr(scheduled_)] {
      if (const auto self = weak.lock()) (*self)->flush();
    });
  }

  void flush() {
    scheduled_.reset();
    for (const LogId& log : std::exchange(shortened_, {})) restate_everywhere(log);
    for (const LogId& log : std::exchange(jumped_, {}))
      if (EbtSession* source = sources_.source_of(log)) source->restate(log);
    for (const LogId& log : std::exchange(to_review_, {})) sources_.review(log);
    const std::set<LogId> offered = std::exchange(to_offer_, {});
    for (const auto& entry : sessions_) {
      for (const LogId& log : offered) entry.second->offer(log);
      entry.second->flush();
    }
  }

  /// Corrects the neighbours' view of a log that has become shorter.
  void restate_everywhere(const LogId& log) {
    for (const auto& [peer, session] : sessions_) {
      if (!context_.logs.wants(peer, log) && !context_.logs.offers(peer, log)) continue;
      session->link(log)->gap_expected = true;
      session->restate(log);
    }
  }

  LogLengths lengths_;
  EbtCounters counters_;
  const EbtSession::Context context_;
  EbtSessions sessions_;
  EbtSources sources_;
  log::Throttle rejections_;

  // The work of the next flush().
  std::set<LogId> shortened_;
  std::set<LogId> jumped_;  // grown by another route, so the source must skip ahead
  std::set<LogId> to_review_;
  std::set<LogId> to_offer_;
  /// Set while a flush is posted. The task refers to it weakly.
  std::shared_ptr<Impl*> scheduled_;
  Handle served_;
};

Ebt::Ebt(Node& node, Logs& logs, const EbtFormat& format)
    : impl_(std::make_unique<Impl>(node, logs, format)) {}

Ebt::~Ebt() = default;

void Ebt::start(Connection& connection, std::function<void(const Error&)> on_failure) {
  impl_->start(connection, std::move(on_failure));
}

void Ebt::advance(const LogId& log, Sequence sequence) { impl_->advance(log, sequence); }

void Ebt::reset(const LogId& log, Sequence sequence) { impl_->reset(log, sequence); }

void Ebt::refresh(std::string_view prefix) { impl_->refresh(prefix); }

std::optional<Sequence> Ebt::remote_sequence(const PublicKey& peer, const LogId& log) const {
  EbtSession* session = impl_->find(peer);
  const Link* link = session != nullptr ? session->find(log) : nullptr;
  if (link == nullptr) return std::nullopt;
  return link->declined ? std::optional<Sequence>(0) : link->remote;
}

const EbtCounters& Ebt::counters() const { return impl_->counters(); }

}  // namespace syncline::ssb
