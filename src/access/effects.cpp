#include "access/effects.hpp"

#include <algorithm>
#include <deque>
#include <unordered_map>

#include "access/tuning.hpp"
#include "content/record_match.hpp"
#include "content/sequence_match.hpp"

namespace syncline::access {
namespace {

using Answer = Effects::Answer;
using Element = Effects::Element;
using Kind = Stored::Kind;

constexpr std::size_t kUnpaired = static_cast<std::size_t>(-1);

Step member_step(std::string key, const Stored& value) {
  return {.key = std::move(key), .item = value.item()};
}

Step element_step(const Stored& value) {
  return {.key = "*", .element = true, .item = value.item()};
}

/// Returns `answer` as seen from above `step`.
Answer via(const Step& step, Answer answer) {
  if (answer) answer->steps.push_back(step);
  return answer;
}

/// Returns the first answer of `visit` for the members and elements of `value`.
Answer each_part(const Stored& value, FunctionRef<Answer(const Step&, const Stored&)> visit) {
  for (auto& [key, member] : value.members()) {
    const Step step = member_step(std::move(key), member);
    if (Answer answer = visit(step, member)) return via(step, std::move(answer));
  }
  for (const Stored& element : value.elements()) {
    const Step step = element_step(element);
    if (Answer answer = visit(step, element)) return via(step, std::move(answer));
  }
  return std::nullopt;
}

/// The member that identifies a record, with its value. Empty if it has none.
std::string record_key(const Stored& value) {
  for (const std::string_view name : content::kKeyMembers)
    if (const Stored key = value.member(name); key.scalar())
      return std::string(name) + key.fingerprint();
  return {};
}

/// Finds the added element that continues each removed one.
class Pairs {
 public:
  Pairs(std::span<const Element> removed, std::span<const Element> added)
      : removed_(removed),
        added_(added),
        successors_(removed.size(), kUnpaired),
        taken_(added.size()) {}

  /// Pairs equal containers, then records with one key, then the rest by their position.
  void find() {
    if (removed_.empty() || added_.empty()) return;
    pair_by([](const Element& one) { return one.value.fingerprint(); });
    pair_by([](const Element& one) { return record_key(one.value); });
    pair_by([](const Element& one) {
      const crdt::ID gap = one.gap.value_or(crdt::ID{~crdt::ClientId{0}, 0});
      return std::to_string(gap.client) + "/" + std::to_string(gap.clock);
    });
  }

  const Stored* successor(std::size_t removed) const {
    return successors_[removed] != kUnpaired ? &added_[successors_[removed]].value : nullptr;
  }
  bool is_successor(std::size_t added) const { return taken_[added]; }

 private:
  /// An empty name pairs nothing.
  void pair_by(FunctionRef<std::string(const Element&)> name_of) {
    std::unordered_map<std::string, std::deque<std::size_t>> waiting;
    for (std::size_t i = 0; i < added_.size(); ++i)
      if (!taken_[i] && added_[i].value.has_nodes()) waiting[name_of(added_[i])].push_back(i);
    waiting.erase("");
    for (std::size_t i = 0; i < removed_.size() && !waiting.empty(); ++i) {
      if (successors_[i] != kUnpaired || !removed_[i].value.has_nodes()) continue;
      const auto found = waiting.find(name_of(removed_[i]));
      if (found == waiting.end() || found->second.empty()) continue;
      const std::size_t next = found->second.front();
      found->second.pop_front();
      const std::string before = record_key(removed_[i].value);
      const std::string after = record_key(added_[next].value);
      if (!before.empty() && !after.empty() && before != after) continue;
      successors_[i] = next;
      taken_[next] = true;
    }
  }

  const std::span<const Element> removed_;
  const std::span<const Element> added_;
  std::vector<std::size_t> successors_;
  std::vector<bool> taken_;
};

}  // namespace

Effects::Way Effects::below(Way way, const Step& step, const Stored& value) const {
  verdict_.go(way, step, value);
  return way;
}

Answer Effects::ask(const Way& way, Action action) const {
  // No stored value nests that deep, unless a release without the limit has accepted it.
  if (way.depth() > kJudgedDepthMax && way.looks_below()) return Denial{{}, action, {}};
  const PathVerdict::Ruling ruling = verdict_.decide(way, action, authors_);
  return ruling.allow ? Answer() : Denial{{}, action, ruling};
}

Answer Effects::add(Way way, const Stored& value) {
  verdict_.note_written(way, value);
  if (Answer answer = ask(way, Action::kAdd)) return answer;
  way.enter(Action::kAdd);
  return add_parts(std::move(way), value);
}

Answer Effects::add_parts(Way way, const Stored& value) {
  if (!way.looks_below() || !compares_ || !verdict_.judges_new_members()) return std::nullopt;
  way.enter_new_value();
  return each_part(value, [&](const Step& step, const Stored& part) {
    Way inner = below(way, step, part);
    const bool is_embed = step.element && value.kind() == Kind::kText;
    return is_embed ? add_parts(std::move(inner), part) : add(std::move(inner), part);
  });
}

Answer Effects::remove(Way way, const Stored& value) {
  if (Answer answer = ask(way, Action::kRemove)) return answer;
  way.enter(Action::kRemove);
  return remove_parts(way, value, Parts::kAll);
}

Answer Effects::remove_parts(const Way& way, const Stored& value, Parts parts) {
  if (!way.looks_below() || (parts == Parts::kItems && !value.is_type())) return std::nullopt;
  const auto visit = [&](const Step& step, const Stored& part) {
    Way inner = below(way, step, part);
    if (!step.element || value.kind() != Kind::kText) {
      if (Answer answer = ask(inner, Action::kRemove)) return answer;
      inner.enter(Action::kRemove);
    }
    return remove_parts(inner, part, parts);
  };
  if (!value.is_type()) return each_part(value, visit);
  const auto [known, is_new] =
      removals_.try_emplace({*value.item(), way.entered(), way.scope(), parts});
  if (is_new) known->second = each_part(value, visit);
  return known->second;
}

Answer Effects::embed(const Way& way, const Stored& type) {
  const Step step = element_step(type);
  return via(step, add_parts(below(way, step, type), type));
}

Answer Effects::unembed(const Way& way, const Stored& type) {
  const Step step = element_step(type);
  return via(step, remove_parts(below(way, step, type), type, Parts::kAll));
}

Answer Effects::replace(Way way, const Stored& before, const Stored& after) {
  verdict_.note_written(way, after);
  if (Answer answer = ask(way, Action::kChange)) return answer;
  // Items go even if their content comes back, and other clients' edits of them are lost.
  if (Answer answer = remove_parts(way, before, Parts::kItems)) return answer;
  return compare(way, before, after);
}

Answer Effects::compare(const Way& way, const Stored& before, const Stored& after) {
  if (!way.looks_below() || !compares_) return std::nullopt;
  if (before.kind() != after.kind()) {
    if (Answer answer = remove_parts(way, before, Parts::kAll)) return answer;
    return add_parts(way, after);
  }
  if (Answer answer = compare_members(way, before, after)) return answer;
  if (before.kind() != Kind::kText) return compare_elements(way, before, after);
  for (const Stored& type : after.elements())
    if (Answer answer = embed(way, type)) return answer;
  return std::nullopt;
}

Answer Effects::compare_member(Way way, const Stored& before, const Stored& after) {
  verdict_.note_written(way, after);
  const bool is_container = before.kind() == Kind::kObject || before.kind() == Kind::kList;
  if (!way.looks_below() || !is_container || before.kind() != after.kind()) {
    Answer answer = ask(way, Action::kChange);
    if (!answer) answer = compare(way, before, after);
    return answer && before.fingerprint() != after.fingerprint() ? answer : std::nullopt;
  }
  return compare(way, before, after);
}

Answer Effects::compare_members(const Way& way, const Stored& before, const Stored& after) {
  const std::vector<Stored::Member> old = before.members();
  const std::vector<Stored::Member> now = after.members();
  for (auto a = old.begin(), b = now.begin(); a != old.end() || b != now.end();) {
    const bool was = b == now.end() || (a != old.end() && a->first <= b->first);
    const bool is = a == old.end() || (b != now.end() && b->first <= a->first);
    const auto& [key, value] = was ? *a : *b;
    const Step step = member_step(key, value);
    Way inner = below(way, step, value);
    Answer answer = !is    ? remove(std::move(inner), value)
                    : !was ? add(std::move(inner), value)
                           : compare_member(std::move(inner), value, b->second);
    if (answer) return via(step, std::move(answer));
    if (was) ++a;
    if (is) ++b;
  }
  return std::nullopt;
}

Answer Effects::compare_elements(const Way& way, const Stored& before, const Stored& after) {
  const std::vector<Stored> old = before.elements();
  const std::vector<Stored> now = after.elements();
  // Numbers instead of hashes, which a writer could make collide.
  std::unordered_map<std::string, std::uint64_t> numbers;
  const auto numbered = [&numbers](const std::vector<Stored>& values) {
    std::vector<std::uint64_t> all;
    all.reserve(values.size());
    for (const Stored& value : values)
      all.push_back(numbers.try_emplace(value.fingerprint(), numbers.size()).first->second);
    return all;
  };
  const std::vector<std::uint64_t> from = numbered(old);
  std::vector<content::Match> kept = content::match_sequences(from, numbered(now));
  kept.push_back({old.size(), now.size()});

  std::vector<Element> removed;
  std::vector<Element> added;
  content::Match at;
  for (const content::Match& next : kept) {
    const crdt::ID gap{0, next.from};
    for (; at.from < next.from; ++at.from) removed.push_back({old[at.from], gap});
    for (; at.to < next.to; ++at.to) added.push_back({now[at.to], gap});
    at = {next.from + 1, next.to + 1};
  }
  const ListAnswer answers = splice(way, removed, added);
  for (const std::vector<Answer>* const side : {&answers.removed, &answers.added})
    for (const Answer& answer : *side)
      if (answer) return answer;
  return std::nullopt;
}

Answer Effects::remove_element(const Way& list, const Element& element, const Stored* successor) {
  const Stored& value = element.value;
  const Way way = below(list, element_step(value), value);
  if (Answer answer = ask(way, Action::kRemove); answer || element.is_reordered) return answer;
  Way inside = way;
  inside.enter(Action::kRemove);
  if (successor == nullptr && compares_) return remove_parts(inside, value, Parts::kAll);
  if (Answer answer = remove_parts(inside, value, Parts::kItems); answer || !compares_)
    return answer;
  if (way.asks_version(1))
    if (Answer answer = succeed_in_version_1(way, value, *successor)) return answer;
  return way.asks_version(2) ? succeed_in_version_2(list, value, *successor) : std::nullopt;
}

Answer Effects::succeed_in_version_1(Way way, const Stored& before, const Stored& after) {
  way.keep_version(1);
  if (Answer answer = ask(way, Action::kChange); answer &&
                                                 verdict_.denies_only_change(answer->ruling) &&
                                                 before.fingerprint() != after.fingerprint())
    return answer;
  way.enter(Action::kRemove);
  return compare(way, before, after);
}

Answer Effects::succeed_in_version_2(Way list, const Stored& before, const Stored& after) {
  list.keep_version(2);
  Way way = below(list, element_step(before), before);
  Answer as_edit = compare_member(way, before, after);
  if (!as_edit || verdict_.denies_only_change(as_edit->ruling) || way.asks_only_change_denials() ||
      remove(way, before) || add(below(list, element_step(after), after), after))
    return as_edit;
  // Every edit of a plain record is a replacement, so a rule against changes must hold here too.
  way.keep_change_denials();
  return compare_member(std::move(way), before, after);
}

Effects::ListAnswer Effects::splice(const Way& way, std::span<const Element> removed,
                                    std::span<const Element> added) {
  Pairs pairs(removed, added);
  if (compares_) pairs.find();
  ListAnswer answers;
  for (std::size_t i = 0; i < removed.size(); ++i) {
    answers.has_pairs = answers.has_pairs || pairs.successor(i) != nullptr;
    answers.removed.push_back(
        via(element_step(removed[i].value), remove_element(way, removed[i], pairs.successor(i))));
  }
  for (std::size_t i = 0; i < added.size(); ++i) {
    const Stored& value = added[i].value;
    const Step step = element_step(value);
    const Way inner = below(way, step, value);
    answers.added.push_back(
        via(step, pairs.is_successor(i) ? ask(inner, Action::kAdd) : add(inner, value)));
  }
  return answers;
}

}  // namespace syncline::access
