#include "sim/oracle.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "schema/schema.hpp"
#include "simulation/random.hpp"
#include "stored/object_state.hpp"
#include "support/folded_update.hpp"

namespace syncline::sim {
namespace {

bool is_forged(std::string_view mark) { return mark.starts_with(kForged); }

}  // namespace

std::set<std::string> members(const Value& tree, std::string_view name) {
  std::set<std::string> keys;
  const Value* const map = tree.find(name);
  if (map == nullptr || !map->is_object()) return keys;
  for (const auto& [key, value] : map->members()) keys.insert(key);
  return keys;
}

std::vector<std::string> forged_marks(ByteView bytes) {
  const std::string_view text(reinterpret_cast<const char*>(bytes.data()), bytes.size());
  std::vector<std::string> marks;
  for (auto at = text.find(kForged); at != std::string_view::npos; at = text.find(kForged, at + 1))
    marks.emplace_back(text.substr(at, text.find_first_not_of("0123456789-", at + 6) - at));
  return marks;
}

bool is_forged_by(const std::string& mark, std::size_t participant) {
  return mark.starts_with(kForged + std::to_string(participant) + "-");
}

std::vector<std::string> Oracle::forgeries(const std::string& url, ByteView bytes) const {
  std::vector<std::string> marks = forged_marks(bytes);
  if (const auto pardoned = pardoned_.find(url); pardoned != pardoned_.end())
    std::erase_if(marks, [&](const std::string& mark) {
      return std::stoull(mark.substr(mark.find('-') + 1)) <= pardoned->second;
    });
  return marks;
}

void Oracle::acknowledged(const std::string& url, const std::string& mark) {
  promised_[url].marks.insert(mark);
}

bool Oracle::may_return(const std::string& url, const std::string& mark) const {
  return again_.contains(mark.substr(0, mark.find('-'))) ||
         (plan_.attacker && plan_.find(url).may_write(*plan_.attacker));
}

void Oracle::brings_again(std::size_t participant) {
  again_.insert("p" + std::to_string(participant));
  for (auto& [url, promised] : promised_)
    std::erase_if(promised.removals,
                  [&](const std::string& mark) { return may_return(url, mark); });
}

void Oracle::removal_acknowledged(const std::string& url, const std::string& mark) {
  if (may_return(url, mark)) return;
  promised_[url].removals.insert(mark);
}

void Oracle::saw(std::size_t participant, const std::string& url, const Value& tree) {
  // What a copy holds that began on its own disk need not be anywhere else yet, or any more.
  const std::string own = "p" + std::to_string(participant) + "-";
  for (const std::string& mark : members(tree, "marks")) {
    if (plan_.keepers.contains(participant) && (went_back_ || mark.starts_with(own))) continue;
    if (!is_forged(mark)) promised_[url].marks.insert(mark);
  }
}

void Oracle::saw(std::size_t participant, const std::string& url, const Changes& changes) {
  for (const Change& change : changes) {
    if (change.path.size() != 2 || change.local) continue;
    const auto* map = std::get_if<std::string>(&change.path[0]);
    const auto* mark = std::get_if<std::string>(&change.path[1]);
    if (map == nullptr || mark == nullptr) continue;
    const bool removed = change.type == Change::Type::kDelete;
    if (is_forged(*mark) && forgeries(url, view_of(*mark)).empty()) continue;
    if (is_forged(*mark)) {
      // Its author sees it go again, and perhaps made anew and go once more.
      if (!is_forged_by(*mark, participant))
        ADD_FAILURE() << identity_of(participant) << " heard of " << *mark << " in " << url;
    } else if (*map == "marks" && !removed && change.cause.empty()) {
      promised_[url].marks.insert(*mark);
    } else if (*map == "gone" && removed && change.cause.empty()) {
      removal_acknowledged(url, *mark);
    }
  }
}

void Oracle::saw_epoch(const std::string& url, std::uint64_t epoch) {
  std::uint64_t& newest = promised_[url].epoch;
  newest = std::max(newest, epoch);
}

void Oracle::kept(std::size_t participant, const std::string& url, const std::string& mark) {
  kept_[participant][url].insert(mark);
}

Oracle::Marks Oracle::marks_in(const Documents& documents) {
  Marks marks;
  for (const auto& [url, doc] : documents)
    marks[url] = members((*doc->root("data", crdt::TypeKind::kMap))->to_json(), "marks");
  return marks;
}

void Oracle::check_kept(std::size_t participant, const Marks& there,
                        const std::string& parked) const {
  const auto found = kept_.find(participant);
  if (found == kept_.end()) return;
  for (const auto& [url, marks] : found->second) {
    for (const std::string& mark : marks)
      EXPECT_TRUE(there.at(url).contains(mark) ||
                  parked.find('"' + mark + '"') != std::string::npos)
          << mark << " of " << url << " was kept by " << identity_of(participant) << " and is lost";
  }
}

Oracle::Documents Oracle::check(const storage::Contents& disk) const {
  Documents documents;
  for (const PlannedObject& planned : plan_.objects) {
    if (const auto stored = disk.load(planned.url)) {
      if (auto doc = check_object(planned, *stored)) documents.emplace(planned.url, std::move(doc));
    } else {
      EXPECT_FALSE(promised_.contains(planned.url)) << planned.url << " is not on the disk";
    }
  }
  return documents;
}

void Oracle::check_promises(const std::string& url, const Value& tree) const {
  const auto promised = promised_.find(url);
  if (promised == promised_.end()) return;
  const std::set<std::string> marks = members(tree, "marks");
  const std::set<std::string> gone = members(tree, "gone");
  for (const std::string& mark : promised->second.marks)
    EXPECT_TRUE(marks.contains(mark)) << mark << " of " << url << " was promised and is lost";
  for (const std::string& mark : promised->second.removals)
    EXPECT_FALSE(gone.contains(mark)) << mark << " of " << url << " was removed and is back";
}

std::unique_ptr<crdt::Doc> Oracle::check_object(const PlannedObject& planned,
                                                const storage::Stored& stored) const {
  std::vector<std::size_t> authors;
  for (std::size_t one = 0; one <= plan_.participants; ++one)
    if (planned.may_write(one)) authors.push_back(one);
  for (const std::string& mark : forgeries(planned.url, test::folded_update(stored)))
    ADD_FAILURE() << mark << " got into the snapshot of " << planned.url;
  for (const storage::Record& record : stored.tail) {
    for (const std::string& mark : forgeries(planned.url, record.bytes))
      ADD_FAILURE() << mark << " got into the log of " << planned.url;
    EXPECT_TRUE(std::ranges::any_of(
        authors, [&](std::size_t one) { return record.author == identity_of(one); }))
        << record.author << " wrote " << planned.url;
  }
  simulation::SeededRandom random(1);
  Result<stored::ObjectState> state = stored::load_state(stored, random);
  if (!state.ok()) {
    ADD_FAILURE() << planned.url << " cannot be loaded: " << state.error().message();
    return nullptr;
  }
  EXPECT_TRUE(std::ranges::any_of(authors,
                                  [&](std::size_t one) {
                                    return planned.may_own(one) &&
                                           state->head.owner == identity_of(one);
                                  }))
      << planned.url << " belongs to " << state->head.owner;
  EXPECT_TRUE(state->head.rules == access::Rules::parse(planned.access()).value() ||
              (planned.closes && state->head.rules == access::Rules::owner()))
      << planned.url << " has the rules " << state->head.rules.print().to_json();
  if (const auto seen = promised_.find(planned.url); seen != promised_.end()) {
    EXPECT_GE(state->head.epoch, seen->second.epoch) << "rules that somebody saw are lost";
  }
  const Value tree = (*state->doc->root("data", crdt::TypeKind::kMap))->to_json();
  check_promises(planned.url, tree);
  if (planned.has_schema) {
    const auto violation = schema::Schema::compile(planned.schema())->check(tree);
    EXPECT_FALSE(violation) << violation->error(planned.url).message();
  }
  return std::move(state->doc);
}

std::size_t Oracle::promises() const {
  std::size_t count = 0;
  for (const auto& [url, promised] : promised_)
    count += promised.marks.size() + promised.removals.size();
  return count;
}

}  // namespace syncline::sim
