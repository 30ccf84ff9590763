#include "cluster/object_log.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "cluster/erasure.hpp"
#include "storage/attachment_keys.hpp"
#include "storage/contents.hpp"
#include "stored/memory/budget.hpp"

namespace syncline::cluster {
namespace {

using NewestEntry = Result<std::optional<StreamEntry>>;

Error unknown_outcome(const Error& cause) {
  return storage::with_unknown_outcome(fault(cause.message()));
}

Error taken_over(const std::string& url) {
  return fault(url + " has moved to another hub, or was reloaded");
}

}  // namespace

ObjectLog::ObjectLog(LogContext& context, std::string url)
    : context_(context),
      streams_(context.streams),
      url_(std::move(url)),
      topics_(streams_.topics_of(url_)) {}

// ---- the queue ----

void ObjectLog::locate(ClaimTerms terms, Done<std::optional<Endpoint>> done) {
  enqueue(Locate{std::move(terms), std::move(done)});
}

void ObjectLog::load(Done<std::optional<storage::Stored>> done) { enqueue(Load{std::move(done)}); }

void ObjectLog::append(std::vector<storage::Record> records, Done<void> done) {
  if (records.front().kind == storage::RecordKind::kErase) return enqueue(Erase{std::move(done)});
  enqueue(Append{std::move(records), std::move(done)});
}

void ObjectLog::fold(SnapshotRecord record, Bytes snapshot, Done<void> done) {
  enqueue(Fold{std::move(record), std::move(snapshot), std::move(done)});
}

void ObjectLog::hand_over(std::optional<Endpoint> successor, Done<void> done) {
  enqueue(HandOver{std::move(successor), std::move(done)});
}

bool ObjectLog::index_sizes() {
  if (!owned_ || !has_sizes() || indexed_sizes_ == summary_.sizes) return false;
  // It is tried only once.
  indexed_sizes_ = summary_.sizes;
  enqueue(IndexSizes{[](const Result<void>&) {}});
  return true;
}

void ObjectLog::after_earlier(std::function<void()> done) { enqueue(Barrier{std::move(done)}); }

void ObjectLog::enqueue(Operation operation) {
  queue_.push_back(std::move(operation));
  schedule();
}

void ObjectLog::schedule() {
  if (busy_ || queue_.empty()) return;
  busy_ = true;
  // The task runs after the input that is ready now, whose appends then share the commit.
  streams_.executor().post(scope_.bind([this] { start(); }));
}

ObjectLog::Operations ObjectLog::finish(std::size_t count) {
  Operations finished;
  finished.splice(finished.end(), queue_, queue_.begin(),
                  std::next(queue_.begin(), static_cast<std::ptrdiff_t>(count)));
  busy_ = false;
  schedule();
  return finished;
}

template <typename Kind, typename... Results>
void ObjectLog::answer(Results... result) {
  std::get<Kind>(finish(1).front()).done(std::move(result)...);
}

void ObjectLog::start() {
  using Loaded = Result<std::optional<storage::Stored>>;
  Operation& next = queue_.front();
  if (std::holds_alternative<Barrier>(next)) return answer<Barrier>();
  if (std::holds_alternative<Erase>(next)) return erase();
  if (std::holds_alternative<IndexSizes>(next)) {
    const auto done = [this](const Result<void>& written) { answer<IndexSizes>(written); };
    return owned_ ? write_index(done) : done({});
  }
  if (const auto* const request = std::get_if<HandOver>(&next)) return write_hand_over(*request);
  if (const auto* const request = std::get_if<Locate>(&next))
    return acquire(request->terms, [this](auto owner) { answer<Locate>(std::move(owner)); });
  if (std::holds_alternative<Load>(next))
    return read([this](Loaded stored) { answer<Load>(std::move(stored)); });
  if (content_ == Content::kOutdated) return fail_writes(taken_over(url_));
  if (content_ == Content::kUnread)
    return read([this](const Loaded& stored) { stored ? start() : fail_writes(stored.error()); });
  auto* const request = std::get_if<Fold>(&next);
  request != nullptr ? write_fold(*request) : write_appends();
}

void ObjectLog::fail_writes(const Error& error) {
  Operations failed;
  for (auto at = queue_.begin(); at != queue_.end();) {
    const auto one = at++;
    if (std::holds_alternative<Append>(*one) || std::holds_alternative<Fold>(*one))
      failed.splice(failed.end(), queue_, one);
  }
  finish(0);
  report(std::move(failed), error);
}

void ObjectLog::report(Operations operations, const Result<void>& result) {
  const auto alive = scope_.watch();
  for (const Operation& operation : operations) {
    if (alive.expired()) return;
    std::visit(
        [&](const auto& one) {
          using Kind = std::decay_t<decltype(one)>;
          if constexpr (std::is_same_v<Kind, Barrier>)
            one.done();
          else if constexpr (std::is_same_v<Kind, Append> || std::is_same_v<Kind, Fold>)
            one.done(result);
          else
            one.done(result.error());
        },
        operation);
  }
}

void ObjectLog::lose(const Error& error) {
  scope_.cancel();
  release();
  report(finish(queue_.size()), error);
}

// ---- ownership ----

void ObjectLog::release() {
  owned_ = blank_ = false;
  unsettled_ = true;
  if (content_ == Content::kLoaded) content_ = Content::kOutdated;
}

void ObjectLog::acquire(const ClaimTerms& terms, Done<std::optional<Endpoint>> done) {
  if (owned_) return done(std::optional(context_.self));
  if (context_.self.hub.empty()) return done(fault("this hub is not connected to its cluster"));
  streams_.last(topics_.log, scope_.bind([this, terms, done](const NewestEntry& newest) {
    if (!newest.ok()) return done(newest.error());
    if (!*newest)
      return terms.create ? claim({}, done, terms.heir) : done(std::optional<Endpoint>());
    // The caller has loaded it as missing.
    if (content_ == Content::kLoaded) content_ = Content::kOutdated;
    const Result<Chunk> chunk = decode_chunk((*newest)->bytes);
    if (!chunk.ok() && chunk.error().code() != Code::kMalformed) return done(chunk.error());
    // The load reports the damage.
    if (!chunk.ok()) return claim({.position = (*newest)->sequence}, done);
    const ChunkHeader& header = chunk->header;
    const std::uint64_t position = (*newest)->sequence;
    // Its writer may be removing such a claim right now, so nothing may depend on it.
    const bool blank = chunk->content.empty() && header.previous == header.obsolete_upto;
    const LogRange range{blank ? position : header.obsolete_upto, position};
    if (header.owner != context_.self) return take_over(header.owner, range, terms.heir, done);
    if (unsettled_ || blank) return claim(range, done);
    range_ = range;
    owned_ = true;
    done(std::optional(header.owner));
  }));
}

void ObjectLog::take_over(const Endpoint& owner, LogRange range,
                          const std::optional<Endpoint>& heir,
                          const Done<std::optional<Endpoint>>& done) {
  // An attachment belongs to the owner of its object, and only that hub asks for it.
  if (storage::is_attachment_key(url_))
    return !context_.holds_lease || context_.holds_lease() ? claim(range, done)
                                                           : done(std::optional(owner));
  context_.is_alive(
      owner.hub, scope_.bind([this, range, owner, heir, done](const Result<bool>& alive) {
        if (!alive.ok()) return done(alive.error());
        if (*alive) return done(std::optional(owner));
        const auto count = [this, heir, done](Result<std::optional<Endpoint>> winner) {
          if (owned_ || (heir && winner.ok() && *winner == heir)) ++context_.takeovers;
          done(std::move(winner));
        };
        claim(range, count, heir);
      }));
}

void ObjectLog::claim(LogRange range, Done<std::optional<Endpoint>> done,
                      const std::optional<Endpoint>& heir) {
  unsettled_ = true;
  append_claim(heir.value_or(context_.self), range,
               [this, range, heir, done = std::move(done)](const Result<std::uint64_t>& stored) {
                 if (!stored.ok() && stored.error().code() == Code::kConflict)
                   return acquire({true, heir}, done);
                 if (!stored.ok()) return done(stored.error());
                 if (heir) return done(heir);
                 blank_ = range.position == range.obsolete_upto;
                 range_ = {blank_ ? *stored : range.obsolete_upto, *stored};
                 owned_ = true;
                 unsettled_ = false;
                 done(std::optional(context_.self));
               });
}

void ObjectLog::append_claim(const Endpoint& owner, LogRange range, Done<std::uint64_t> done) {
  const ChunkHeader header{
      .owner = owner, .previous = range.position, .obsolete_upto = range.obsolete_upto};
  streams_.append(topics_.log, encode_chunk({header, {}}), range.position, IfFull::kUseReserve,
                  scope_.bind(std::move(done)));
}

void ObjectLog::write_hand_over(const HandOver& request) {
  const bool was_owned = owned_;
  release();
  if (!request.successor) return answer<HandOver>(Result<void>());
  if (!was_owned) return answer<HandOver>(taken_over(url_));
  append_claim(*request.successor, range_, [this](const Result<std::uint64_t>& stored) {
    answer<HandOver>(stored.ok() ? Result<void>() : stored.error());
  });
}

void ObjectLog::remove_if_blank() {
  if (!blank_) return;
  release();
  streams_.purge(topics_.log, range_.position + 1);
}

// ---- reading ----

void ObjectLog::read(Done<std::optional<storage::Stored>> done) {
  const auto on_content = [this, done](Result<LogContent> content) {
    // The former owner of an attachment gets no notice of the next claim.
    if (!content.ok() && content.error().code() == Code::kConflict) {
      release();
      return read(done);
    }
    // An object that is too large still takes the record that deletes it.
    if (!content.ok() && stored::is_no_memory(content.error()) &&
        std::exchange(content_, Content::kLoaded) != Content::kLoaded)
      summary_ = {};
    if (!content.ok() && content.error().reason() != storage::kDamaged)
      return done(content.error());
    // A damaged object still takes the record that discards it.
    content_ = Content::kLoaded;
    summary_ = {};
    if (!content.ok()) return confirm_damage(content.error(), done);
    if (!content->stored) return done(std::move(content->stored));
    summary_ = {true, content->stored->head, content->stored->upto, std::move(content->commits),
                storage::Sizes::of(*content->stored)};
    check_index([done, stored = std::make_shared<std::optional<storage::Stored>>(
                           std::move(content->stored))](const Result<void>& indexed) {
      indexed.ok() ? done(std::move(*stored)) : done(indexed.error());
    });
  };
  acquire({}, [this, on_content, done](const Result<std::optional<Endpoint>>& owner) {
    // The first commit of an object that was never claimed is its claim.
    if (owner.ok() && !*owner) {
      range_ = {};
      return on_content(LogContent{});
    }
    if (!owned_) return done(owner.ok() ? taken_over(url_) : owner.error());
    read_log(streams_, url_, range_, scope_.bind(on_content), context_.check_snapshot);
  });
}

/// The former owner may have died between a commit and the index entry for it.
void ObjectLog::check_index(Done<void> done) {
  streams_.last(topics_.index, scope_.bind([this, done](const NewestEntry& newest) {
    if (!newest.ok()) return done(newest.error());
    index_sequence_ = *newest ? (*newest)->sequence : 0;
    if (!*newest) return write_index(done);
    const Result<IndexRecord> record = decode_index((*newest)->bytes);
    if (!record.ok() || record->head != summary_.head) return write_index(done);
    indexed_sizes_ = record->sizes;
    update_sizes([done] { done({}); });
  }));
}

// ---- erasing ----

void ObjectLog::erase() {
  const bool is_object = !storage::is_attachment_key(url_);
  if (is_object && !owned_) return answer<Erase>(taken_over(url_));
  const std::uint64_t log_position = range_.position;
  const std::uint64_t index_position = index_sequence_;
  forget();
  const auto done = scope_.bind([this](const Result<void>& erased) { answer<Erase>(erased); });
  is_object ? erase_object(streams_, url_, log_position, index_position, done)
            : erase_subjects(streams_, url_, done);
}

void ObjectLog::forget() {
  release();
  content_ = Content::kUnread;
  range_ = {};
  summary_ = {};
  index_sequence_ = 0;
}

void ObjectLog::confirm_damage(const Error& damage, Done<std::optional<storage::Stored>> done) {
  if (!storage::is_file_key(url_)) return done(damage);
  streams_.last(topics_.log,
                scope_.bind([this, damage, done = std::move(done)](const NewestEntry& newest) {
                  if (newest.ok() && *newest) return done(damage);
                  forget();
                  if (!newest.ok()) return done(newest.error());
                  done(std::optional<storage::Stored>());
                }));
}

// ---- writing ----

void ObjectLog::write_appends() {
  // An erased record has no entry that would fence a former owner.
  if (!owned_ && storage::is_file_record_key(url_) && context_.holds_lease &&
      !context_.holds_lease())
    return fail_writes(taken_over(url_));
  encoding::Writer writer;
  std::size_t count = 0;
  std::optional<Bytes> head;
  std::optional<std::uint64_t> last_seq;
  std::uint64_t bytes = 0;
  bool resets = false;
  for (Operation& operation : queue_) {
    auto* const request = std::get_if<Append>(&operation);
    if (request == nullptr) break;
    ++count;
    for (storage::Record& record : std::exchange(request->records, {})) {
      write_item(writer, record);
      if (record.kind == storage::RecordKind::kUpdate) {
        last_seq = record.seq;
        bytes += record.bytes.size();
        continue;
      }
      head = std::move(record.bytes);
      if (record.kind != storage::RecordKind::kReset) continue;
      resets = true;
      last_seq.reset();
      bytes = 0;
    }
  }
  const std::uint64_t previous = range_.position;
  const auto on_indexed = [this, count](const Result<void>& indexed) {
    if (indexed.ok()) return report(finish(count), {});
    release();
    fail_writes(unknown_outcome(indexed.error()));
  };
  // Deletions and changes of rights go on while the storage is full.
  const bool adds_content = last_seq || (!summary_.exists && !resets);
  const IfFull for_content = storage::is_file_key(url_) ? IfFull::kRejectEarly : IfFull::kReject;
  commit(share(writer.take()), 0, resets ? previous : range_.obsolete_upto,
         adds_content ? for_content : IfFull::kUseReserve,
         [this, head = std::move(head), last_seq, bytes, resets, previous,
          on_indexed](const Result<void>& stored) mutable {
           if (!stored.ok()) return abandon_commit(previous, stored.error());
           if (resets) {
             summary_ = {};
             streams_.purge(topics_.snapshots, range_.position);
           }
           if (last_seq) summary_.commits.push_back({previous, *last_seq, bytes});
           summary_.sizes.log += bytes;
           const bool is_new = !std::exchange(summary_.exists, true);
           if (!is_new && (!head || *head == summary_.head))
             return update_sizes([on_indexed] { on_indexed({}); });
           if (head) summary_.head = std::move(*head);
           write_index(on_indexed);
         });
}

/// The next snapshot or deletion frees the chunks of an unfinished commit, but neither comes for an
/// object that does not exist.
void ObjectLog::abandon_commit(std::uint64_t previous, const Error& error) {
  if (summary_.exists || !owned_ || range_.position == previous) return fail_writes(error);
  const std::uint64_t last = range_.position;
  claim({last, last}, [this, last, error](const Result<std::optional<Endpoint>>& owner) {
    if (!owner.ok()) release();
    if (blank_) streams_.purge(topics_.log, last + 1);
    fail_writes(error);
  });
}

/// Stores the next chunk of the snapshot, or, after the last, the commit that refers to them.
void ObjectLog::write_fold(Fold& fold) {
  SnapshotRecord& record = fold.record;
  if (!summary_.exists) return answer<Fold>(storage::no_such_object(url_));
  if (record.upto < summary_.upto)
    return answer<Fold>(storage::stale_fold(url_, record.upto, summary_.upto));
  if (const std::size_t offset = record.sequences.size() * kChunkBytes;
      offset < fold.snapshot.size()) {
    const ByteView rest = ByteView(fold.snapshot).subspan(offset);
    const ByteView chunk = rest.first(std::min(rest.size(), kChunkBytes));
    return streams_.append(topics_.snapshots, {chunk.begin(), chunk.end()}, std::nullopt,
                           IfFull::kReject,
                           scope_.bind([this, &fold](const Result<std::uint64_t>& stored) {
                             if (!stored.ok()) return answer<Fold>(stored.error());
                             fold.record.sequences.push_back(*stored);
                             write_fold(fold);
                           }));
  }

  encoding::Writer writer;
  write_item(writer, record);
  write_item(writer, storage::Record{.kind = storage::RecordKind::kHead, .bytes = summary_.head});
  const auto dropped = [&record](const CommitMark& mark) {
    return mark.last_seq <= record.drop_upto;
  };
  const auto kept = std::ranges::find_if_not(summary_.commits, dropped);
  commit(share(writer.take()), 0, kept == summary_.commits.end() ? range_.position : kept->previous,
         IfFull::kUseReserve,
         [this, &record, dropped, bytes = fold.snapshot.size()](const Result<void>& stored) {
           if (!stored.ok()) return answer<Fold>(stored);
           const bool replaces = std::exchange(summary_.upto, record.upto) > 0;
           std::erase_if(summary_.commits, dropped);
           summary_.sizes = {.snapshot = bytes};
           for (const CommitMark& mark : summary_.commits)
             (mark.last_seq > record.upto ? summary_.sizes.log : summary_.sizes.folded) +=
                 mark.bytes;
           if (record.sequences.empty())
             streams_.purge(topics_.snapshots, range_.position);
           else if (replaces)
             streams_.purge(topics_.snapshots, record.sequences.front());
           update_sizes([this] { answer<Fold>(Result<void>()); });
         });
}

void ObjectLog::commit(SharedBytes bytes, std::size_t offset, std::uint64_t obsolete_upto,
                       IfFull if_full, Done<void> done) {
  const ByteView rest = ByteView(*bytes).subspan(offset);
  const bool last = rest.size() <= kChunkBytes;
  const Chunk chunk{{.owner = context_.self,
                     .previous = range_.position,
                     .obsolete_upto = last ? obsolete_upto : range_.obsolete_upto,
                     .first = offset == 0,
                     .last = last},
                    last ? rest : rest.first(kChunkBytes)};
  blank_ = false;
  streams_.append(
      topics_.log, encode_chunk(chunk), range_.position, if_full,
      scope_.bind([this, bytes, offset, obsolete_upto, if_full, last,
                   done = std::move(done)](const Result<std::uint64_t>& stored) {
        if (!stored.ok()) {
          const Error& error = stored.error();
          if (error.code() == Code::kInternal) return done(error);
          release();
          return done(unknown_outcome(error.code() == Code::kConflict ? taken_over(url_) : error));
        }
        range_.position = *stored;
        owned_ = true;
        if (!last) return commit(bytes, offset + kChunkBytes, obsolete_upto, if_full, done);
        // The commit itself stays, so the topic is never empty for a stale creator.
        if (std::exchange(range_.obsolete_upto, obsolete_upto) != obsolete_upto)
          streams_.purge(topics_.log, obsolete_upto + 1);
        done({});
      }));
}

bool ObjectLog::has_sizes() const {
  return content_ == Content::kLoaded && summary_.exists && summary_.head.size() <= kChunkBytes &&
         !storage::is_file_key(url_);
}

void ObjectLog::update_sizes(const std::function<void()>& done) {
  const auto is_far_off = [this](const storage::Sizes& indexed) {
    const storage::Sizes& now = summary_.sizes;
    const auto gap = [](std::uint64_t a, std::uint64_t b) {
      return std::max(a, b) - std::min(a, b);
    };
    return gap(now.snapshot + now.log, indexed.snapshot + indexed.log) +
               gap(now.folded, indexed.folded) >=
           std::max(kIndexedSizeStep, (indexed.snapshot + indexed.log) / kIndexedSizeShare);
  };
  if (!has_sizes() || (indexed_sizes_ && !is_far_off(*indexed_sizes_))) return done();
  write_index([done](const Result<void>&) { done(); });
}

void ObjectLog::write_index(Done<void> done) {
  IndexRecord record{.url = url_, .position = range_.position, .head = {}};
  if (summary_.head.size() <= kChunkBytes) record.head = summary_.head;
  if (has_sizes()) record.sizes = summary_.sizes;
  const auto on_newest = [this, done](const NewestEntry& newest) {
    if (!newest.ok()) return done(newest.error());
    index_sequence_ = *newest ? (*newest)->sequence : 0;
    if (!*newest) return write_index(done);
    // A former owner must not overwrite the entry of its successor.
    const Result<IndexRecord> other = decode_index((*newest)->bytes);
    other.ok() && other->position >= range_.position ? done({}) : write_index(done);
  };
  streams_.append(topics_.index, encode_index(record), index_sequence_, IfFull::kUseReserve,
                  scope_.bind([this, on_newest, done](const Result<std::uint64_t>& stored) {
                    if (!stored.ok() && stored.error().code() == Code::kConflict)
                      return streams_.last(topics_.index, scope_.bind(on_newest));
                    if (!stored.ok()) return done(stored.error());
                    index_sequence_ = *stored;
                    indexed_sizes_ = summary_.sizes;
                    done({});
                  }));
}

}  // namespace syncline::cluster
