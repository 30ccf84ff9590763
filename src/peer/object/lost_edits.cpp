#include "peer/object/lost_edits.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "encoding/json.hpp"

namespace syncline::peer {

void LostEdits::check(FunctionRef<bool()> need_payloads) {
  std::vector<const Entry*> fresh = ledger_.unshown();
  const bool is_concurrent = detect_concurrency(fresh);
  if (!std::ranges::all_of(fresh, &Entry::has_payload)) drop_copy();
  if (!finder_) {
    const auto is_own_log = [this](const LogId& log) { return is_own(log); };
    if (!is_waiting() && !(is_concurrent && std::ranges::any_of(ledger_.logs(), is_own_log)))
      return;
    for (const Entry* entry : std::exchange(fresh, {})) unchecked_.insert(entry->hash);
    if (!need_payloads()) return;
    std::vector<const Entry*> earlier;
    for (const Entry* entry : ledger_.applied())
      (unchecked_.contains(entry->hash) ? fresh : earlier).push_back(entry);
    unchecked_.clear();
    finder_ =
        std::make_unique<LossFinder>(identity_of(context_.self()), view_.decrypt(ledger_, earlier));
  }
  if (!fresh.empty()) report(finder_->merge(view_.decrypt(ledger_, fresh)));
}

bool LostEdits::detect_concurrency(const std::vector<const Entry*>& entries) {
  std::erase_if(frontier_, [this](const Hash& hash) { return ledger_.find(hash) == nullptr; });
  const Duration now = context_.clock.now();
  bool found = false;
  for (const Entry* entry : entries) {
    const Data* const data = entry->as<Data>();
    if (data != nullptr)
      for (const Hash& parent : data->parents) frontier_.erase(parent);
    const bool is_ours = data != nullptr && is_own(data->log);
    if (!is_ours) room_lags_until_ = now + tuning::kRoomLag;
    // An own entry also names the entries that had not reached the room yet.
    found = found || !frontier_.empty() || (is_ours && now < room_lags_until_);
    frontier_.insert(entry->hash);
  }
  return found;
}

bool LostEdits::is_own(const LogId& log) const {
  const PublicKey* const author = ledger_.membership().author_of(log);
  return author != nullptr && *author == context_.self();
}

void LostEdits::report(const std::vector<Loss>& losses) {
  if (losses.empty()) return;
  for (const Loss& loss : losses) {
    Value record = Value::object({{"root", loss.root}, {"path", loss.path}, {"value", loss.value}});
    const std::size_t size = record.to_json().size();
    for (bytes_ += size; bytes_ > tuning::kLossBytesMax && !losses_.empty(); losses_.pop_front())
      bytes_ -= losses_.front().second;
    losses_.emplace_back(std::move(record), size);
  }
  const Duration now = context_.clock.now();
  if (now < std::exchange(silent_until_, now + tuning::kLossSilence)) return;
  const std::string& url = view_.head().url;
  const std::string& path = losses.front().path;
  log::warning(
      "peer",
      url + ": edits" + (path.empty() ? "" : " at " + encoding::write_json_short(path)) +
          " were lost, because another peer removed or replaced the value without having "
          "seen them; until this peer stops, `syncline execute peer://local/commands lost '" +
          Value::object({{"url", url}}).to_json() + "'` shows these and later ones");
}

Value LostEdits::list() const {
  Value::Array all;
  all.reserve(losses_.size());
  for (const auto& [record, size] : losses_) all.push_back(record);
  return all;
}

}  // namespace syncline::peer
