// Copies: remembers what the views of an object have returned, so that assigning such a copy back
// writes only what the program changed in it.
//
// Taking a copy only notes its path. The value there is saved as a baseline when a remote change is
// about to arrive, so a client that is alone pays nothing and assigns as without a baseline.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "content/tree.hpp"
#include "object/anchor.hpp"
#include "syncline/target.hpp"

namespace syncline::object {

/// Thread: the object's executor.
class Copies {
 public:
  /// `log` must outlive this.
  explicit Copies(content::WriteLog& log) : log_(log) {}

  /// The calling thread has copied the value of `target` into the variable at `holder`.
  void note_copy(const detail::Target& target, const void* holder);
  /// The program has read the object, or was told of a change. A copy that it has already assigned
  /// back is then no longer known to be all that it has seen.
  void note_read() { ++reads_; }
  /// Call it before `doc` changes in any other way than by this program's writes.
  void save_baselines(crdt::Doc& doc) {
    if (has_unsaved_) save_all(doc);
  }

  /// Keeps the IDs of a draft's baseline current, until the draft drops it.
  void track(const std::shared_ptr<content::Baseline>& baseline);
  /// Another document replaces the one that the baselines were read from.
  void carry_over(const IdTranslation& translate);

  /// As Tree::set at `path`, where `target` is now, with the baseline of the copy that `holder`
  /// has, or else of the last copy there. Also kNotFound if that was a list element which another
  /// client has removed.
  Result<void> assign(content::Tree& tree, const detail::Target& target, const Path& path,
                      const Value& value, content::AssignOptions options, const void* holder);
  /// The assignments of the local transaction stand, or were undone.
  void commit() { assigned_.clear(); }
  void roll_back();

 private:
  /// The root, the target's path, and the addresses of its anchor and the holder.
  using Key = std::tuple<std::string, Path, std::uintptr_t, std::uintptr_t>;
  struct Copy {
    /// Copies are numbered in the order in which they were taken.
    std::uint64_t number = 0;
    std::uintptr_t thread = 0;
    /// The value of `reads_` when it was assigned back.
    std::optional<std::uint64_t> assigned_at;
    std::optional<content::Baseline> baseline;
    std::shared_ptr<Anchor> anchor;
  };
  using Entry = std::pair<const Key, Copy>;

  void save_all(crdt::Doc& doc);
  bool is_outdated(const Copy& copy) const { return copy.assigned_at.value_or(reads_) != reads_; }
  Entry* last_at(const Key& key);
  Entry* source_of(const content::Tree& tree, const Key& key, const Path& path, const Value& value);
  Result<std::optional<Path>> path_now(const content::Tree& tree, const Path& path,
                                       const Value& value, const content::Baseline& baseline) const;
  void warn_if_unwritten(const content::Tree& tree, const Path& path, const Value& value,
                         const content::AssignOptions& options);

  content::WriteLog& log_;
  std::map<Key, Copy> copies_;
  /// The copies that the open transaction has assigned, as they were before.
  std::vector<std::pair<Key, Copy>> assigned_;
  std::vector<std::weak_ptr<content::Baseline>> drafts_;
  /// The size of `drafts_` at which expired entries are erased.
  std::size_t sweep_at_ = 0;
  std::uint64_t taken_ = 0;
  std::uint64_t reads_ = 0;
  bool has_unsaved_ = false;
  bool has_warned_ = false;
};

}  // namespace syncline::object
