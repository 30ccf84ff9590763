#include "peer/gossip/receipt_log.hpp"

#include <algorithm>
#include <utility>

#include "encoding/lib0.hpp"
#include "stored/object_state.hpp"

namespace syncline::peer {
namespace {

/// The whole head. It is far above the version of a room's, so that lists of objects skip it.
constexpr std::uint8_t kReceiptsVersion = 110;
/// The log may have this many receipts more than there are objects.
constexpr std::size_t kFoldSlack = 256;

void write_holding(encoding::Writer& out, Holding holding) {
  out.var_bytes(encode_message(Receipt{std::move(holding)}));
}

}  // namespace

void ReceiptLog::load(std::function<void()> done) {
  context_.storage.load(kReceiptsRecord,
                        scope_.bind([this, done = std::move(done)](
                                        const Result<std::optional<storage::Stored>>& stored) {
                          if (stored.ok() && *stored) {
                            seq_ = stored::last_seq(**stored);
                            merge((*stored)->snapshot);
                            appended_ = 0;
                            for (const storage::Record& record : (*stored)->tail)
                              merge(record.bytes);
                          }
                          done();
                        }));
}

const ReceiptLog::Confirmed& ReceiptLog::of(const ObjectId& object) const {
  static const Confirmed kNone;
  const auto found = confirmed_.find(object);
  return found == confirmed_.end() ? kNone : found->second;
}

void ReceiptLog::add(const Holding& holding) {
  merge(holding);
  unsaved_.push_back(holding);
  if (!timer_) timer_ = context_.executor.after(tuning::kReceiptSaveDelay, [this] { save(); });
}

void ReceiptLog::merge(const Holding& holding) {
  Confirmed& confirmed = confirmed_[holding.object];
  for (const auto& [log, sequence] : holding.logs)
    confirmed.logs[log] = std::max(confirmed.logs[log], sequence);
  confirmed.controls.insert(holding.controls.begin(), holding.controls.end());
  ++appended_;
}

void ReceiptLog::merge(ByteView encoded) {
  for (encoding::Reader in(encoded); !in.at_end();)
    if (const Result<Message> message = decode_message(in.var_bytes());
        message.ok() && std::holds_alternative<Receipt>(*message))
      merge(std::get<Receipt>(*message));
}

void ReceiptLog::save() {
  timer_.reset();
  encoding::Writer out;
  for (Holding& holding : std::exchange(unsaved_, {})) write_holding(out, std::move(holding));
  std::vector<storage::Record> records;
  // Without a log so far, the record is new or was damaged.
  if (seq_ == 0)
    records.push_back({.object = kReceiptsRecord,
                       .kind = storage::RecordKind::kReset,
                       .bytes = Bytes(1, kReceiptsVersion)});
  records.push_back({.object = kReceiptsRecord, .seq = ++seq_, .bytes = out.take()});
  context_.storage.append(std::move(records),
                          scope_.bind([this, seq = seq_](const Result<storage::Ticket>& stored) {
                            if (!stored.ok() && seq == 1) seq_ = 0;
                            if (stored.ok() && appended_ > confirmed_.size() + kFoldSlack) fold();
                          }));
}

void ReceiptLog::fold() {
  appended_ = 0;
  encoding::Writer out;
  for (const auto& [object, confirmed] : confirmed_) {
    Holding holding{.object = object,
                    .controls = {confirmed.controls.begin(), confirmed.controls.end()}};
    for (const auto& [log, sequence] : confirmed.logs) holding.logs.push_back({log, sequence});
    write_holding(out, std::move(holding));
  }
  context_.storage.fold(kReceiptsRecord, seq_, out.take(), seq_, [](const Result<void>&) {});
}

}  // namespace syncline::peer
