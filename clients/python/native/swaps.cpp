#include "swaps.hpp"

#include <algorithm>
#include <utility>

#include "content/record_match.hpp"
#include "convert.hpp"
#include "place.hpp"

namespace syncline::python {
namespace {

bool are_siblings(const Path& a, const Path& b) {
  return a.size() == b.size() && a != b && std::holds_alternative<std::string>(a.back()) &&
         std::equal(a.begin(), a.end() - 1, b.begin());
}

const Value& part_at(const Value& whole, const Path& path) {
  const Value* part = &whole;
  for (const Step& step : path) {
    const auto* const key = std::get_if<std::string>(&step);
    part = key != nullptr ? part->find(*key) : &part->items()[std::get<std::size_t>(step)];
  }
  return *part;
}

/// Returns null if nothing is there.
Value stored_at(object::LiveObject& live, const std::string& root, const Path& path) {
  const Place::Sighting found = live.look(root, path);
  return found ? live.take(found) : Value();
}

/// Adds the source of each member below `path`, so that one that was removed gets its kind back.
void add_sources(const content::Source& whole, const Value& part, Path& path,
                 std::vector<content::SourceAt>& sources) {
  if (!part.is_object()) return;
  for (const auto& [name, member] : part.members()) {
    path.emplace_back(name);
    sources.push_back({path, content::part_of(whole, path)});
    add_sources(whole, member, path, sources);
    path.pop_back();
  }
}

}  // namespace

void Swaps::check(Place& container, const Step& step, const Value& value,
                  std::span<const Occurrence> views) {
  Document& document = *container.document();
  object::LiveObject& live = document.live();
  if (views.empty() || live.events() == nullptr || !live.events()->is_partial_copy()) return;
  // A later call can complete a swap only with a view that an earlier one has displaced.
  if (std::ranges::all_of(assignments_, [](const auto& one) { return one.second.old.expired(); }))
    *this = {};
  std::set<Address> planned;
  for (const Occurrence& view : views) {
    Address to = address_of(container);
    Path& path = to.second;
    path.push_back(step);
    path.insert(path.end(), view.path.begin(), view.path.end());
    const std::optional<Address> from = origin_of(*view.place);
    if (!from || from->first != to.first || !are_siblings(path, from->second)) continue;
    Assignment made{.from = *from,
                    .before = stored_at(live, *to.first, path),
                    .after = part_at(value, view.path)};
    if (!made.before.is_object() || !made.after.is_object()) continue;
    const bool is_direct = view.path.empty();
    // A record with another key is replaced, which the hub judges. That needs the swap as one edit.
    if ((!is_direct || document.may_roll_back()) && content::has_other_key(made.before, made.after))
      continue;
    if (is_direct) made.old = container.find_child(step);
    live.read(*to.first, [&](const content::Tree& tree) {
      const content::Found stored = tree.find(path);
      made.source = tree.source_at(path, nullptr);
      made.is_partial = made.before != made.after && stored.type() != nullptr &&
                        live.events()->may_lack_part_of(
                            {.type = stored.holder, .key = std::get<std::string>(path.back())});
    });
    assignments_[to] = std::move(made);
    origins_.insert(*from);
    planned.insert(to);
    // A view that an earlier call has left in its place shows what that call has assigned.
    const bool is_original = !view.place->is_attached() || planned.contains(*from);
    if (is_original && origins_.contains(to)) reject_if_swapped(document, cycle_at(to), planned);
  }
}

Swaps::Address Swaps::address_of(Place& attached) {
  const detail::Target& target = attached.target();
  return {target.root, object::Located(target).path()};
}

std::optional<Swaps::Address> Swaps::origin_of(Place& view) const {
  if (view.is_attached()) return address_of(view);
  for (const auto& [address, assignment] : assignments_)
    if (assignment.old.lock().get() == &view) return address;
  return std::nullopt;
}

std::vector<Swaps::Address> Swaps::cycle_at(const Address& last) const {
  std::vector<Address> cycle{last};
  while (cycle.size() <= assignments_.size()) {
    const auto found = assignments_.find(cycle.back());
    if (found == assignments_.end()) break;
    if (found->second.from == last) return cycle;
    cycle.push_back(found->second.from);
  }
  return {};
}

void Swaps::reject_if_swapped(Document& document, const std::vector<Address>& cycle,
                              const std::set<Address>& planned) {
  object::LiveObject& live = document.live();
  // An earlier assignment may have failed, or the record may have changed since.
  const auto stands = [&](const Address& at) {
    return planned.contains(at) ||
           stored_at(live, *at.first, at.second) == assignments_.at(at).after;
  };
  const auto partial = std::ranges::find_if(
      cycle, [this](const Address& at) { return assignments_.at(at).is_partial; });
  if (partial == cycle.end() || !std::ranges::all_of(cycle, stands)) return;
  const Swaps noted = std::exchange(*this, {});
  document.batch([&] {
    for (const Address& at : cycle) {
      if (planned.contains(at)) continue;
      const Assignment& made = noted.assignments_.at(at);
      Path path;
      std::vector<content::SourceAt> sources;
      if (made.source) add_sources(*made.source, made.before, path, sources);
      live.write(*at.first, crdt::TypeKind::kMap, [&](content::Tree& tree) {
        return live.assign(tree, {}, at.second, made.before, {.sources = sources}, nullptr);
      });
    }
  });
  throw Error(Code::kDenied, "hidden",
              "cannot give " + to_pointer(partial->second) +
                  " the content of another record, since hidden or unsubscribed parts would stay "
                  "behind: write the members one by one, or keep a visible \"id\" in each record "
                  "and swap them in a transaction");
}

}  // namespace syncline::python
