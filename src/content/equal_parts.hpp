// EqualParts: the members and elements of an assigned value that are stored already. They are
// compared once, and then need no check, copy or plan.
#pragma once

#include <cstddef>
#include <span>
#include <unordered_map>
#include <vector>

#include "content/engine_names.hpp"
#include "content/grain.hpp"

namespace syncline::content {

class EqualParts {
 public:
  /// The parts of one object or array. Cheap to copy.
  class InContainer {
   public:
    bool has(std::size_t index) const { return twins_ != nullptr && (*twins_)[index] != kNone; }
    /// Whether the element at `index` equals the stored one at `stored_index`.
    bool has(std::size_t index, std::size_t stored_index) const {
      return twins_ != nullptr && (*twins_)[index] == stored_index;
    }
    /// The elements of the stored list; empty if it was not compared.
    std::span<const Element> elements() const { return elements_; }

   private:
    friend class EqualParts;
    const std::vector<std::size_t>* twins_ = nullptr;
    std::span<const Element> elements_;
  };

  EqualParts() = default;
  /// Looks only at the parts of large containers. `stored` may be null. `json` must outlive it.
  EqualParts(SharedType* stored, const Value& json, Grain grain = Grain::kFine) {
    if (stored != nullptr && grain != Grain::kReplace) add(*stored, json, 0);
  }

  /// `container` is a part of the assigned value. With `stored`, it must have been compared with
  /// that type.
  InContainer in(const Value* container, const SharedType* stored = nullptr) const;

 private:
  static constexpr std::size_t kNone = ~std::size_t{0};

  struct Compared {
    const SharedType* stored = nullptr;
    /// For each part, the index of the equal stored element, 0 for a member, or kNone.
    std::vector<std::size_t> twins;
    std::vector<Element> elements;
  };

  void add(SharedType& stored, const Value& json, std::size_t depth);
  void add_inside(const Element& stored, const Value& json, std::size_t depth);
  std::vector<std::size_t> compare_members(const Map& map, const Value::Object& members,
                                           std::size_t depth);
  std::vector<std::size_t> compare_elements(std::span<const Element> stored,
                                            const Value::Array& items, std::size_t depth);

  std::unordered_map<const Value*, Compared> containers_;
};

}  // namespace syncline::content
