#include "stored/history/changes.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "crdt/update.hpp"
#include "stored/holders.hpp"

namespace syncline::stored {
namespace {

/// Stands in the place of a change's kind. It resets the authors and the time, so that the changes
/// after it can be read without those before.
constexpr std::uint8_t kRestart = 0;

}  // namespace

Result<void> scan_changes(ByteView changes, std::uint64_t base,
                          FunctionRef<bool(const HistoryChange&, std::uint64_t version)> visit) {
  encoding::Reader reader(changes);
  std::vector<std::string_view> authors;
  std::uint64_t time_ms = 0;
  for (std::uint64_t version = base; !reader.at_end();) {
    const std::uint8_t kind = reader.u8();
    if (kind == kRestart) {
      authors.clear();
      time_ms = 0;
      continue;
    }
    const std::uint64_t author = reader.var_uint();
    if (author == authors.size()) authors.push_back(reader.var_string());
    time_ms += reader.var_uint();
    const ByteView bytes = reader.var_bytes();
    if (reader.failed()) return reader.error();
    if (kind > static_cast<std::uint8_t>(HistoryChange::Kind::kCompaction) ||
        author >= authors.size() || time_ms > encoding::kMaxSafeInteger)
      return Error(Code::kMalformed, "invalid change after version " + std::to_string(version));
    const HistoryChange change{static_cast<HistoryChange::Kind>(kind), authors[author],
                               static_cast<std::int64_t>(time_ms), bytes};
    if (change.is_version()) ++version;
    if (!visit(change, version)) break;
  }
  return {};
}

RecentChanges::RecentChanges(const HistoryMark& mark, std::span<const storage::Record> log)
    : base_(mark.versions), last_(mark.versions), seq_(mark.seq), time_ms_(mark.time_ms) {
  for (std::size_t i = 0; i < log.size(); ++i) {
    const storage::Record& record = log[i];
    HistoryChange change{.by = record.author, .time_ms = record.time_ms, .bytes = record.bytes};
    if (const std::optional<HistoryNote> note = note_in(record.bytes)) {
      if (*note != HistoryNote::kBaseline || record.seq <= mark.seq) continue;
      change.kind = HistoryChange::Kind::kBaseline;
      change.bytes = change.bytes.subspan(kNotePrefixBytes);
      add(record.seq, change);
    } else if (mark.covers(record.seq) && !Holders::client_in(record.bytes)) {
      const auto is_noted = [&](HistoryNote kind) {
        return i + 1 < log.size() && note_in(log[i + 1].bytes) == kind;
      };
      if (is_noted(HistoryNote::kCompaction)) change.kind = HistoryChange::Kind::kCompaction;
      if (is_noted(HistoryNote::kRejected))
        carry(record.seq, record.bytes);
      else
        is_noted(HistoryNote::kNoVersion) ? skip(record.seq) : add(record.seq, change);
    }
  }
}

void RecentChanges::carry(std::uint64_t seq, ByteView update) {
  carried_.emplace_back(update.begin(), update.end());
  seq_ = seq;
}

void RecentChanges::add(std::uint64_t seq, const HistoryChange& change) {
  std::vector<Bytes> updates = std::exchange(carried_, {});
  // A snapshot includes the carried updates.
  if (updates.empty() || change.kind != HistoryChange::Kind::kUpdate) return encode(seq, change);
  updates.emplace_back(change.bytes.begin(), change.bytes.end());
  const Result<Bytes> merged = crdt::merge_updates_v1(updates);
  // A damaged record is reported when a version that needs it is read.
  encode(seq,
         {change.kind, change.by, change.time_ms, merged.ok() ? ByteView(*merged) : change.bytes});
}

void RecentChanges::encode(std::uint64_t seq, const HistoryChange& change) {
  const std::size_t known = authors_.size();
  const std::int64_t previous_ms = known == 0 ? 0 : time_ms_;
  if (known == 0) encoded_.u8(kRestart);
  if (known == 0 || authors_.name(author_) != change.by) author_ = authors_.number_of(change.by);
  time_ms_ = std::max(time_ms_, change.time_ms);
  encoded_.u8(static_cast<std::uint8_t>(change.kind));
  encoded_.var_uint(author_);
  if (author_ == known) encoded_.var_string(change.by);
  encoded_.var_uint(static_cast<std::uint64_t>(time_ms_ - previous_ms));
  encoded_.var_bytes(change.bytes);
  seq_ = seq;
  count(change.kind, time_ms_);
}

void RecentChanges::count(HistoryChange::Kind kind, std::int64_t time_ms) {
  if (kind == HistoryChange::Kind::kCompaction)
    has_compaction_ = true;
  else if (last_++ == base_)
    first_time_ms_ = time_ms;
}

void RecentChanges::Cut::mark_archived(HistoryMark& mark) const {
  mark.versions = versions;
  mark.seq = seq;
  mark.time_ms = time_ms;
  std::erase_if(mark.spans, [this](const HistoryMark::Span& span) { return span.until <= seq; });
}

RecentChanges::Cut RecentChanges::cut() {
  authors_ = {};
  return {.versions = last_,
          .seq = seq_,
          .time_ms = time_ms_,
          .bytes = encoded_.size(),
          .carried = carried_.size()};
}

void RecentChanges::drop(const Cut& archived) {
  // Otherwise a later change has taken them.
  if (encoded_.size() == archived.bytes)
    carried_.erase(carried_.begin(),
                   carried_.begin() + static_cast<std::ptrdiff_t>(archived.carried));
  encoding::Writer rest;
  rest.raw(bytes().subspan(archived.bytes));
  encoded_ = std::move(rest);
  base_ = last_ = archived.versions;
  has_compaction_ = false;
  const Result<void> counted =
      scan_changes(bytes(), base_, [this](const HistoryChange& change, std::uint64_t) {
        count(change.kind, change.time_ms);
        return true;
      });
  SYNCLINE_CHECK(counted.ok(), "the changes after a cut can be read alone");
}

}  // namespace syncline::stored
