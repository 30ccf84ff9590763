#include "sim/chronicle.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string_view>

#include "simulation/random.hpp"
#include "stored/object_state.hpp"
#include "stored/tuning.hpp"

namespace syncline::sim {
namespace {

constexpr std::string_view kLife = "<life ";

Life life_in(const std::string& mark) { return std::stoull(mark.substr(kLife.size())); }

std::vector<std::string> life_marks(ByteView bytes) {
  const std::string_view text(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  std::vector<std::string> marks;
  for (auto at = text.find(kLife); at != std::string_view::npos; at = text.find(kLife, at + 1))
    marks.emplace_back(text.substr(at, text.find('>', at) + 1 - at));
  return marks;
}

}  // namespace

Life life_of(const Value& tree) {
  std::set<Life> lives;
  for (const auto& [mark, value] : tree.members()) lives.insert(life_in(mark));
  EXPECT_LE(lives.size(), 1U) << "two objects became one: " << tree.to_json();
  return lives.empty() ? 0 : *lives.begin();
}

bool Chronicle::State::lets_in(const std::string& identity) const {
  if (!exists() || kicked(identity)) return false;
  return identity == head.owner || head.find_invited(identity) != nullptr ||
         head.rules == access::Rules::open();
}

bool Chronicle::State::awaits(const std::string& identity) const {
  const stored::Invited* const invited = head.find_invited(identity);
  return exists() && invited != nullptr && invited->pending;
}

bool Chronicle::State::declined(const std::string& identity) const {
  return exists() && std::ranges::count(head.declined, identity, &stored::Declined::by) > 0;
}

std::string Chronicle::new_mark(Life life) {
  return std::string(kLife) + std::to_string(life) + " " + std::to_string(++drawn_) + ">";
}

void Chronicle::stored(std::span<const storage::Record> records) {
  std::vector<std::pair<std::string, std::string>> written;
  std::optional<stored::Head> head;
  for (const storage::Record& record : records) {
    if (record.object != url_) continue;
    if (record.kind == storage::RecordKind::kHead) {
      head = stored::Head::decode(record.bytes).value();
    } else {
      for (const std::string& mark : life_marks(record.bytes))
        written.emplace_back(mark, record.author);
    }
  }
  if (head) take_head(*std::move(head), written.empty() ? 0 : life_in(written.front().first));
  for (const auto& [mark, author] : written) {
    EXPECT_EQ(life_in(mark), state().life) << mark << " got into another object at " << url_;
    EXPECT_TRUE(state().lets_in(author)) << author << " is kept out of " << url_ << ", and wrote";
    stored_.emplace(mark, now());
  }
}

void Chronicle::take_head(stored::Head head, Life first_written) {
  const State& before = state();
  const bool same = head.incarnation == before.head.incarnation;
  State next{.head = std::move(head), .life = same ? before.life : first_written};
  EXPECT_TRUE(same || !before.exists()) << url_ << " was replaced, and nobody deleted it";
  if (next.deleted()) deleted_.push_back(next.life);
  if (deleted_.size() > stored::kBuriedNonces + 1) deleted_.pop_front();
  EXPECT_FALSE(next.exists() && std::ranges::count(deleted_, next.life) > 0)
      << "life " << next.life << " of " << url_ << " was deleted and is back";
  for (const auto& [identity, reason] : before.head.kicked)
    EXPECT_TRUE(!same || next.deleted() || next.kicked(identity) || next.awaits(identity))
        << identity << " is back in " << url_ << " without an invitation";
  states_.push_back(std::move(next));
}

void Chronicle::went_back(const storage::Contents& disk) {
  State restored;
  if (const auto stored = disk.load(url_))
    restored.head = stored::Head::decode(stored->head).value();
  for (const State& old : states_)
    if (old.head.incarnation == restored.head.incarnation) restored.life = old.life;
  deleted_.clear();
  if (restored.deleted()) deleted_.push_back(restored.life);
  states_.push_back(std::move(restored));
}

bool Chronicle::was(Moment since, const Fact& fact) const {
  return std::ranges::any_of(std::span(states_).subspan(since), fact);
}

void Chronicle::check_sent(const std::string& identity, ByteView frame) const {
  for (const std::string& mark : life_marks(frame)) {
    const auto stored = stored_.find(mark);
    const auto let_in = [&](const State& then) {
      return then.life == life_in(mark) && then.lets_in(identity);
    };
    EXPECT_TRUE(stored != stored_.end() && was(stored->second, let_in))
        << identity << " was sent " << mark << " of " << url_;
  }
}

Value Chronicle::content(const storage::Contents& disk) const {
  simulation::SeededRandom random(1);
  const Result<stored::ObjectState> loaded = stored::load_state(disk.load(url_).value(), random);
  Value tree = (*loaded.value().doc->root("data", crdt::TypeKind::kMap))->to_json();
  EXPECT_EQ(life_of(tree), state().life) << url_;
  return tree;
}

}  // namespace syncline::sim
