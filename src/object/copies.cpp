#include "object/copies.hpp"

#include <algorithm>
#include <array>
#include <ranges>

#include "base/log.hpp"
#include "content/record_match.hpp"
#include "crdt/inspect.hpp"
#include "object/roots.hpp"
#include "object/tuning.hpp"

namespace syncline::object {
namespace {

std::uintptr_t address_of(const void* variable) {
  return reinterpret_cast<std::uintptr_t>(variable);
}

std::uintptr_t this_thread() {
  static thread_local const char marker = 0;
  return address_of(&marker);
}

/// Returns the entries of `copies` at one place.
auto copies_at(auto& copies, const auto& key) {
  const auto& [root, path, anchor, holder] = key;
  return std::ranges::subrange(copies.lower_bound({root, path, anchor, 0}),
                               copies.upper_bound({root, path, anchor, ~std::uintptr_t{0}}));
}

/// A unit that is gone keeps its ID, which the new document does not have.
void translate_units(content::Baseline::Units& units, const IdTranslation& translate) {
  if (const std::optional<crdt::ID> id = units.id ? translate(*units.id) : std::nullopt)
    units.id = id;
  for (content::Baseline::Units& part : units.parts) translate_units(part, translate);
}

}  // namespace

void Copies::track(const std::shared_ptr<content::Baseline>& baseline) {
  if (drafts_.size() >= sweep_at_) {
    std::erase_if(drafts_, [](const auto& draft) { return draft.expired(); });
    sweep_at_ = 2 * drafts_.size();
  }
  drafts_.push_back(baseline);
}

void Copies::carry_over(const IdTranslation& translate) {
  if (!translate) return;
  for (const auto& draft : drafts_)
    if (const auto baseline = draft.lock()) translate_units(baseline->units, translate);
  for (auto& [key, copy] : copies_)
    if (copy.baseline) translate_units(copy.baseline->units, translate);
}

void Copies::note_copy(const detail::Target& target, const void* holder) {
  if (copies_.size() >= kCopiesMax)
    std::erase_if(copies_,
                  [this](const auto& one) { return taken_ - one.second.number >= kCopiesMax / 2; });
  const Key key{*target.root, target.path, address_of(target.anchor.get()), address_of(holder)};
  copies_.insert_or_assign(key, Copy{++taken_, this_thread(), {}, {}, target.anchor});
  const auto here = copies_at(copies_, key);
  if (std::cmp_greater(std::ranges::distance(here), kCopiesPerPlaceMax))
    copies_.erase(
        std::ranges::min_element(here, {}, [](const auto& one) { return one.second.number; }));
  has_unsaved_ = true;
}

void Copies::save_all(crdt::Doc& doc) {
  has_unsaved_ = false;
  for (auto at = copies_.begin(); at != copies_.end();) {
    auto& [key, copy] = *at;
    if (!copy.baseline && !is_outdated(copy)) {
      const auto& [root, path, anchor, holder] = key;
      const std::optional<Path> now = copy.anchor ? copy.anchor->follow(doc, path) : path;
      const content::Found found =
          now ? content::Tree(open_root(doc, root)).find(*now) : content::Found();
      if (found.found() && found.type() != nullptr)
        copy.baseline = content::Baseline::of(*found.type());
    }
    at = copy.baseline && !is_outdated(copy) ? std::next(at) : copies_.erase(at);
  }
  if (copies_.empty()) log_.removed.reset();
  if (!copies_.empty() && !log_.removed) log_.removed.emplace();
}

/// Prefers the copies of the calling thread.
Copies::Entry* Copies::last_at(const Key& key) {
  const auto here = copies_at(copies_, key);
  const auto last = std::ranges::max_element(here, {}, [](const auto& one) {
    return std::pair(one.second.thread == this_thread(), one.second.number);
  });
  return last != here.end() && !is_outdated(last->second) ? &*last : nullptr;
}

Copies::Entry* Copies::source_of(const content::Tree& tree, const Key& key, const Path& path,
                                 const Value& value) {
  Entry* const last = last_at(key);
  const auto found = copies_.find(key);
  if (found == copies_.end() || &*found == last || !found->second.baseline ||
      is_outdated(found->second))
    return last;
  // The variable may have been given a later copy since. Its content tells.
  const Value later = last != nullptr && last->second.baseline ? last->second.baseline->json
                                                               : to_json(tree.find(path).element);
  const std::size_t edits = content::count_differences(found->second.baseline->json, value);
  return edits > 0 && edits < content::count_differences(later, value) ? &*found : last;
}

/// Returns where the value of `baseline` is now, or nullopt if `value` is not a copy of it.
Result<std::optional<Path>> Copies::path_now(const content::Tree& tree, const Path& path,
                                             const Value& value,
                                             const content::Baseline& baseline) const {
  using Place = std::optional<Path>;
  const content::Found found = tree.find(path);
  const crdt::Doc& doc = tree.root().doc();
  const bool in_list = std::ranges::any_of(
      path, [](const Step& step) { return std::holds_alternative<std::size_t>(step); });
  const std::optional<crdt::UnitView> unit =
      baseline.units.id ? crdt::unit_at(doc, *baseline.units.id) : std::nullopt;
  if (!in_list || !unit) return found.found() ? Place(path) : Place();
  if (found.found() && found.type() != nullptr && found.type()->id() == baseline.units.id)
    return Place(path);
  if (content::has_other_key(baseline.json, value) ||
      content::Writer(&log_).has_removed(baseline.units.id))
    return Place();
  if (found.found()) {
    const std::array<Value, 2> candidates{baseline.json, to_json(found.element)};
    const content::Pairing pairing =
        content::match_records(content::listed(candidates), content::listed({&value, 1})).front();
    if (pairing.is_same() && pairing.from == 1) return Place();
  }
  if (const crdt::SharedType* const type = crdt::live_type_at(doc, *baseline.units.id))
    return Place(type->path());
  return Error(Code::kNotFound, "another client has removed or moved the value that was read at " +
                                    to_pointer(path) + ": read it again");
}

/// The value may be no copy at all, and only equal to the last one.
void Copies::warn_if_unwritten(const content::Tree& tree, const Path& path, const Value& value,
                               const content::AssignOptions& options) {
  if (has_warned_ || content::project(options.baseline->json, *options.shape) != value ||
      content::project(to_json(tree.find(path).element), *options.shape) == value)
    return;
  has_warned_ = true;
  log::warning("object", "the value assigned to the view of " + Value(to_pointer(path)).to_json() +
                             " equals the copy that was last read there, so the changes of "
                             "other clients stay: use set() to overwrite them, or draft()");
}

Result<void> Copies::assign(content::Tree& tree, const detail::Target& target, const Path& path,
                            const Value& value, content::AssignOptions options,
                            const void* holder) {
  Entry* source = source_of(
      tree, {*target.root, target.path, address_of(target.anchor.get()), address_of(holder)}, path,
      value);
  if (source == nullptr && target.anchor)
    source = source_of(tree, {*target.root, path, 0, address_of(holder)}, path, value);
  if (source == nullptr) return tree.set(path, value, options);
  Copy* const copy = &source->second;
  const std::optional<std::uint64_t> assigned_before = std::exchange(copy->assigned_at, reads_);
  std::optional<Path> place = path;
  const bool is_one_value = copy->baseline && content::is_other_tuple(copy->baseline->json, value,
                                                                      *options.shape, log_.has_hub);
  if (copy->baseline && !is_one_value) {
    SYNCLINE_TRY_ASSIGN(now, path_now(tree, path, value, *copy->baseline));
    place = std::move(now);
    if (place) options.baseline = &*copy->baseline;
  }
  options.is_same_record = place.has_value();
  if (options.baseline != nullptr) warn_if_unwritten(tree, *place, value, options);
  if (Result<void> done = tree.set(place.value_or(path), value, options); !done.ok()) {
    copy->assigned_at.reset();
    return done;
  }
  // The program may go on changing its copy, which still lacks the changes of other clients.
  crdt::SharedType* const type = options.baseline != nullptr ? tree.find(*place).type() : nullptr;
  assigned_.emplace_back(source->first, Copy{copy->number, copy->thread, assigned_before,
                                             std::exchange(copy->baseline, {}), copy->anchor});
  if (type != nullptr) copy->baseline = content::Baseline::of(*type, value);
  has_unsaved_ = has_unsaved_ || type == nullptr;
  return {};
}

void Copies::roll_back() {
  for (auto& [key, before] : assigned_ | std::views::reverse)
    copies_.insert_or_assign(key, std::move(before));
  has_unsaved_ = has_unsaved_ || !assigned_.empty();
  commit();
}

}  // namespace syncline::object
