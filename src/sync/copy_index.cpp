#include "sync/copy_index.hpp"

#include <algorithm>
#include <utility>

#include "encoding/lib0.hpp"
#include "storage/contents.hpp"
#include "storage/copy_index_key.hpp"

namespace syncline::sync {
namespace {

/// Versions up to 0.6 would change objects without marking them. They read this as the format of
/// an object's metadata, and so refuse the file as newer.
constexpr std::uint8_t kIndexFormat = 100;

}  // namespace

void CopyIndex::read(std::function<void(Result<void>)> done) {
  const auto loaded =
      [this, done = std::move(done)](const Result<std::optional<storage::Stored>>& stored) {
        if (stored.ok()) return done(*stored ? decode(**stored) : Result<void>());
        done(stored.error().reason() == storage::kDamaged ? Result<void>() : stored.error());
      };
  inner_.load(storage::kCopyIndexKey, scope_.bind(loaded));
}

Result<void> CopyIndex::decode(const storage::Stored& stored) {
  if (!stored.head.empty() && stored.head.front() > kIndexFormat)
    return Error(Code::kUnavailable,
                 "the data was written by a newer version of Syncline: run that version");
  encoding::Reader reader(stored.snapshot);
  std::string url;
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left) {
    const State state{reader.u8()};
    const std::uint64_t shared = reader.var_uint();
    if ((state != State::kResting && state != State::kActive) || shared > url.size())
      reader.fail("invalid entry");
    url.resize(std::min<std::uint64_t>(shared, url.size()));
    url += text_of(reader.var_bytes());
    states_.emplace_hint(states_.end(), url, state);
  }
  is_stored_ = stored.head == Bytes{kIndexFormat} && !reader.failed() && reader.at_end();
  seq_ = stored.upto;
  for (const storage::Record& mark : stored.tail) {
    set(std::string(text_of(mark.bytes)), State::kActive);
    seq_ = std::max(seq_, mark.seq);
  }
  if (!is_stored_) states_.clear();
  is_changed_ = !stored.tail.empty();
  return {};
}

Bytes CopyIndex::encode() const {
  encoding::Writer writer;
  writer.var_uint(states_.size());
  std::string_view last;
  for (const auto& [url, state] : states_) {
    const auto shared =
        static_cast<std::size_t>(std::ranges::mismatch(url, last).in1 - url.begin());
    last = url;
    writer.u8(static_cast<std::uint8_t>(state));
    writer.var_uint(shared);
    writer.var_bytes(view_of(last.substr(shared)));
  }
  return writer.take();
}

void CopyIndex::create() {
  inner_.append({{.object = storage::kCopyIndexKey,
                  .kind = storage::RecordKind::kReset,
                  .author = {},
                  .bytes = {kIndexFormat}}},
                [](const Result<storage::Ticket>&) {});
  is_stored_ = is_changed_ = true;
}

void CopyIndex::write() {
  if (is_stored_ && std::exchange(is_changed_, false))
    inner_.fold(storage::kCopyIndexKey, seq_, encode(), seq_, [](const Result<void>&) {});
}

void CopyIndex::set(const std::string& url, State state) {
  marked_.erase(url);
  if (state == State::kAbsent) {
    is_changed_ |= states_.erase(url) > 0;
  } else {
    is_changed_ |= std::exchange(states_[url], state) != state;
  }
}

bool CopyIndex::is_resting(const std::string& url) const {
  const auto found = states_.find(url);
  return found != states_.end() && found->second == State::kResting;
}

std::vector<std::string> CopyIndex::urls(State state) const {
  std::vector<std::string> found;
  for (const auto& [url, its] : states_)
    if (its == state) found.push_back(url);
  return found;
}

storage::Ticket CopyIndex::append(std::vector<storage::Record> records,
                                  std::function<void(Result<storage::Ticket>)> on_durable) {
  const std::size_t count = is_stored_ ? records.size() : 0;
  for (std::size_t i = 0; i < count; ++i) {
    // The owner's record, and the stored name of an encrypted object, are no URLs.
    if (marked_.contains(records[i].object) || records[i].object.find("://") == std::string::npos)
      continue;
    const std::string url = records[i].object;
    set(url, State::kActive);
    marked_.insert(url);
    is_changed_ = true;
    records.push_back({.object = storage::kCopyIndexKey,
                       .seq = ++seq_,
                       .author = {},
                       .bytes = Bytes(url.begin(), url.end())});
  }
  if (count == 0 || records.size() == count)
    return inner_.append(std::move(records), std::move(on_durable));
  return inner_.append(std::move(records),
                       [this, alive = scope_.watch(),
                        on_durable = std::move(on_durable)](Result<storage::Ticket> stored) {
                         if (!stored.ok() && !alive.expired()) marked_.clear();
                         on_durable(std::move(stored));
                       });
}

}  // namespace syncline::sync
