#include "object/copies.hpp"

#include <algorithm>
#include <array>

#include "content/record_match.hpp"
#include "crdt/inspect.hpp"
#include "object/roots.hpp"
#include "object/tuning.hpp"

namespace syncline::object {
namespace {

std::uintptr_t this_thread() {
  static thread_local const char marker = 0;
  return reinterpret_cast<std::uintptr_t>(&marker);
}

}  // namespace

void Copies::note_copy(const std::string& root, const Path& path) {
  if (copies_.size() >= kCopiesMax)
    std::erase_if(copies_,
                  [this](const auto& one) { return taken_ - one.second.number >= kCopiesMax / 2; });
  copies_.insert_or_assign({root, path, this_thread()}, Copy{++taken_, {}, {}});
  has_unsaved_ = true;
}

void Copies::save_all(crdt::Doc& doc) {
  has_unsaved_ = false;
  for (auto at = copies_.begin(); at != copies_.end();) {
    auto& [key, copy] = *at;
    if (!copy.baseline && !is_outdated(copy)) {
      const content::Found found =
          content::Tree(open_root(doc, std::get<std::string>(key))).find(std::get<Path>(key));
      if (found.found() && found.type() != nullptr)
        copy.baseline = content::Baseline::of(*found.type());
    }
    at = copy.baseline && !is_outdated(copy) ? std::next(at) : copies_.erase(at);
  }
  if (copies_.empty()) log_.removed.reset();
  if (!copies_.empty() && !log_.removed) log_.removed.emplace();
}

/// Prefers the calling thread's copy, and otherwise the newest.
Copies::Copy* Copies::find(const std::string& root, const Path& path) {
  Copy* best = nullptr;
  for (auto at = copies_.lower_bound({root, path, 0}); at != copies_.end(); ++at) {
    const auto& [its_root, its_path, thread] = at->first;
    if (its_root != root || its_path != path) break;
    if (best == nullptr || at->second.number > best->number || thread == this_thread())
      best = &at->second;
    if (thread == this_thread()) break;
  }
  return best != nullptr && !is_outdated(*best) ? best : nullptr;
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

Result<void> Copies::assign(content::Tree& tree, const std::string& root, const Path& path,
                            const Value& value, content::AssignOptions options) {
  Copy* const copy = find(root, path);
  if (copy == nullptr) return tree.set(path, value, options);
  copy->assigned_at = reads_;
  std::optional<Path> place = path;
  const bool is_one_value = copy->baseline && content::is_tuple(value, *options.shape) &&
                            copy->baseline->json.is_array() &&
                            copy->baseline->json.items().size() == value.items().size();
  if (copy->baseline && !is_one_value) {
    SYNCLINE_TRY_ASSIGN(now, path_now(tree, path, value, *copy->baseline));
    place = std::move(now);
    if (place) options.baseline = &*copy->baseline;
  }
  options.is_same_record = place.has_value();
  if (Result<void> done = tree.set(place.value_or(path), value, options); !done.ok()) {
    copy->assigned_at.reset();
    return done;
  }
  // The program may go on changing its copy, which still lacks the changes of other clients.
  crdt::SharedType* const type = options.baseline != nullptr ? tree.find(*place).type() : nullptr;
  copy->baseline.reset();
  if (type != nullptr) copy->baseline = content::Baseline::of(*type, value);
  has_unsaved_ = has_unsaved_ || type == nullptr;
  return {};
}

}  // namespace syncline::object
