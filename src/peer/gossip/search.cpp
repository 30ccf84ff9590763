#include "peer/gossip/search.hpp"

#include <algorithm>
#include <utility>

namespace syncline::peer {

Search::State& Search::state_of(const Object& object) {
  if (!timer_) timer_ = context_.executor.after(tuning::kSearchPeriod, [this] { tick(); });
  return states_[object.id()];
}

void Search::add(const PublicKey& neighbour, const Object& object, const Have& have) {
  const Duration now = context_.clock.now();
  Want want{object.id(), {}};
  const auto note = [&](const Hash& hash, bool urgent) {
    if (urgent ? !object.ledger().lacks(hash) : object.ledger().knows(hash)) return;
    std::map<Hash, Lead>& leads = state_of(object).leads;
    if (leads.size() >= tuning::kPendingHashesMax) return;
    const auto [lead, is_new] = leads.try_emplace(hash, Lead{{}, now + tuning::kSearchPeriod});
    if (is_new && urgent && object.can_receive()) {
      want.hashes.push_back(hash);
      lead->second.ask_at = now + tuning::kWantTimeout;
    } else {
      lead->second.holders.insert(neighbour);
    }
  };
  for (const Hash& control : have.controls) note(control, true);
  for (const Hash& tip : have.tips) note(tip, false);
  if (!want.hashes.empty()) links_.send(neighbour, want);
}

void Search::on_progress(const Object& object) {
  if (object.ledger().missing().empty() && !states_.contains(object.id())) return;
  state_of(object).progressed = true;
  hurry(object);
}

void Search::hurry(const Object& object) {
  if (object.ledger().missing().empty()) return;
  State& state = state_of(object);
  state.missing_at = {};
  state.pause.reset();
}

void Search::follow_up(const PublicKey& neighbour, const Object& object) {
  if (objects_.replicates(object)) ask_for_missing(neighbour, object);
}

void Search::ask_for_missing(const PublicKey& neighbour, const Object& object) {
  Want want{object.id(), {object.ledger().missing().begin(), object.ledger().missing().end()}};
  // A random choice, so that entries which no peer has cannot hide the others.
  for (std::size_t size = want.hashes.size(); size > tuning::kTipsMax; want.hashes.resize(--size))
    want.hashes[context_.random.next() % size] = want.hashes.back();
  if (!want.hashes.empty()) links_.send(neighbour, want);
}

void Search::tick() {
  timer_.reset();
  for (auto state = states_.begin(); state != states_.end();)
    state = continue_search(*objects_.find(state->first), state->second) ? std::next(state)
                                                                         : states_.erase(state);
  if (!states_.empty()) timer_ = context_.executor.after(tuning::kSearchPeriod, [this] { tick(); });
}

bool Search::continue_search(const Object& object, State& state) {
  if (object.damaged()) return false;
  if (!object.can_receive()) return true;
  if (std::exchange(state.progressed, false) && ++state.busy_periods < tuning::kBusyPeriodsMax)
    return true;
  state.busy_periods = 0;
  ask_holders(object, state);
  const bool lacks = objects_.replicates(object) && !object.ledger().missing().empty();
  if (const Duration now = context_.clock.now(); lacks && now >= state.missing_at) {
    // A missing entry may exist only inside an older checkpoint, which a Have would announce.
    const bool asks = object.ledger().checkpoint_bytes() > 0;
    for (const PublicKey& neighbour : links_.neighbours()) {
      if (!links_.may_hold(neighbour, object)) continue;
      ask_for_missing(neighbour, object);
      if (asks) links_.send(neighbour, Ask{object.id()});
    }
    state.missing_at = now + state.pause.next();
  }
  return lacks || !state.leads.empty();
}

void Search::ask_holders(const Object& object, State& state) {
  const Duration now = context_.clock.now();
  std::map<PublicKey, std::vector<Hash>> wants;
  for (auto each = state.leads.begin(); each != state.leads.end();) {
    auto& [hash, lead] = *each;
    std::erase_if(lead.holders, [this](const PublicKey& key) { return !links_.is_open(key); });
    const bool due = now >= lead.ask_at;
    if (object.ledger().knows(hash) || (due && lead.holders.empty())) {
      each = state.leads.erase(each);
      continue;
    }
    if (due) {
      wants[lead.holders.extract(lead.holders.begin()).value()].push_back(hash);
      lead.ask_at = now + tuning::kWantTimeout;
    }
    ++each;
  }
  for (auto& [neighbour, hashes] : wants)
    links_.send(neighbour, Want{object.id(), std::move(hashes)});
}

}  // namespace syncline::peer
