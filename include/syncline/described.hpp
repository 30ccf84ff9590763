// Data objects read and written as structs of your own, described with Boost.Describe.
//
//     struct Plan {
//       std::string title;
//       std::vector<std::string> steps;
//       std::optional<double> cost;
//     };
//     BOOST_DESCRIBE_STRUCT(Plan, (), (title, steps, cost))
//
//     auto plan = syncline::view<Plan>(board);
//     plan.set(Plan{"Fence", {"buy timber"}});     // writes what differs, as one change
//     auto draft = plan.draft();
//     draft->title = "Garden fence";
//     draft.commit();                              // writes only the title
//
// docs/guides/objects.md has the whole of it. This is the only header of Syncline that needs Boost
// (Describe and Mp11, headers alone), so syncline.hpp leaves it out.
#pragma once

#include <algorithm>
#include <concepts>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "syncline/callback.hpp"
#include "syncline/data_object.hpp"
#include "syncline/described_values.hpp"
#include "syncline/draft_base.hpp"

namespace syncline {

template <typename T>
class Draft;

/// What Node::as and assigning to a Node do with such types.
template <described::Composed T>
struct detail::DescribedMapping<T> {
  static constexpr bool kIsDescribed = true;

  static Value to_value(const T& value) { return described::write(value); }
  static T read(const Value& from, Path at) { return described::read<T>(&from, at); }
  static void write(const Node& place, const T& value) { assign(place, value, nullptr); }

 private:
  friend class View<T>;
  static void assign(const Node& place, const T& value, const void* holder) {
    if constexpr (described::Optional<T>) {
      if (!value)
        return place.write_together([&] {
          if (place.exists() && place != nullptr) place.remove();
        });
    }
    place.assign(described::write(value), described::shape_of<T>(), holder);
  }
};

/// A struct, or whatever a member of one may be, as a value: to create an object of it.
template <described::Composed T>
Value to_value(const T& from) {
  return described::write(from);
}

/// A place that holds a T: a Node with a type. Throws as Node does.
template <typename T>
class View {
  /// What has members and elements.
  using Here = typename described::Present<T>::Type;

 public:
  explicit View(const Node& place) : place_(place) {}
  View(const View&) = default;

  /// A copy of what is here. Throws kSchema, naming the place, what was expected and what is there;
  /// kNotFound where nothing is (nothing is an empty optional).
  T get() const {
    // The result is built in the caller's variable, whose address tells the copies apart.
    T made = read(place_.copy(&made));
    return made;
  }
  operator T() const { return get(); }  // NOLINT(google-explicit-constructor): it stands for a T

  /// Makes get() return `value`, by writing what differs from the current value as one change.
  void set(const T& value) const { assign(value, nullptr); }
  /// Returns a copy to edit and commit. Throws as get() does.
  Draft<T> draft() const {
    std::optional<Draft<T>> made;
    place_.object().read([&] {
      const Value* const missing = fallback();
      T value = read(place_.peek());
      made.emplace(
          Draft<T>(*this, std::move(value), {place_.target_, missing ? *missing : Value()}));
    });
    return *std::move(made);
  }

  /// Takes `value` for an edit of the copy that get() last returned outside an observer, and writes
  /// what differs from that. Prefer set() or draft(), which say what is meant.
  const View& operator=(const T& value) const {
    assign(value, &value);
    return *this;
  }
  /// As for a Node: a named view is not assigned another.
  const View& operator=(const View& other) const&& { return *this = other.get(); }
  View& operator=(const View& other) & = delete;

  /// A member of a struct: `plan[&Plan::title]`.
  template <typename Owner, typename M>
    requires std::derived_from<Here, Owner>
  View<M> operator[](M Owner::* member) const {
    std::string name;
    described::each_member<Here>([&](const char* its_name, auto its) {
      if constexpr (std::same_as<decltype(its), M Owner::*>) {
        if (its == member) name = its_name;
      }
    });
    View<M> view = below<M>(place_[name]);
    if (const Value* const value = described::shape_of<Here>().fallback(name))
      view.defaults_.emplace_back(view.place_, value);
    return view;
  }
  /// An element of a list.
  auto operator[](std::size_t index) const
    requires described::List<Here>
  {
    return below<typename Here::value_type>(place_[index]);
  }
  /// A member of a map.
  auto operator[](std::string_view key) const
    requires described::Dictionary<Here>
  {
    return below<typename Here::mapped_type>(place_[key]);
  }
  template <described::Dictionary Map = Here>
    requires(!std::same_as<typename Map::key_type, std::string>)
  auto operator[](typename Map::key_type key) const {
    return below<typename Map::mapped_type>(place_[described::write_key(key)]);
  }

  /// Counts the elements of a list or map; 0 for an empty optional.
  std::size_t size() const
    requires described::List<Here> || described::Dictionary<Here>
  {
    std::size_t count = 0;
    place_.object().read([&] {
      if (const Value* const value = fallback()) {
        count = value->is_array() ? value->items().size() : value->members().size();
      } else if (!described::Optional<T> || place_.exists()) {
        count = place_.size();
      }
    });
    return count;
  }
  /// As the calls of Node.
  template <described::List Items = Here>
  void push_back(const typename Items::value_type& element) const {
    edit([&] { place_.push_back(described::write(element)); });
  }
  template <described::List Items = Here>
  void insert(std::size_t index, const typename Items::value_type& element) const {
    edit([&] { place_.insert(index, described::write(element)); });
  }
  void erase(std::size_t index, std::size_t count = 1) const
    requires described::List<Here>
  {
    edit([&] { place_.erase(index, count); });
  }
  /// Throws kNotFound while the value is only a default.
  View pin() const { return View(place_.pin()); }

  /// Calls `observer` with what is here after each change that concerns it (Node::observe). Where
  /// that is no T, on_observer_error of the object gets the error that get() throws.
  Handle observe(Callback<void(const T&)> observer) const {
    return place_.observe(
        [view = *this, call = std::move(observer)](const Changes&) { call(view.get()); });
  }

  const Node& node() const { return place_; }

 private:
  template <typename>
  friend class View;
  friend class Draft<T>;

  /// A member that keeps its default while it is missing.
  struct Default {
    Default(const Node& at, const Value* its) : member(at), value(its) {}
    Node member;
    const Value* value;
  };

  template <typename M>
  View<M> below(const Node& node) const {
    View<M> view(node);
    for (const Default& one : defaults_) view.defaults_.emplace_back(one.member, one.value);
    return view;
  }

  /// Returns the part of a default that stands for this value, or nullptr.
  const Value* fallback() const {
    const auto missing =
        std::ranges::find_if(defaults_, [](const Default& one) { return !one.member.exists(); });
    if (missing == defaults_.end() || !place_.current_path()) return nullptr;
    const Value* part = missing->value;
    const Path& path = place_.path();
    for (std::size_t i = missing->member.path().size(); i < path.size() && part != nullptr; ++i) {
      const auto* const index = std::get_if<std::size_t>(&path[i]);
      part = index == nullptr ? part->find(std::get<std::string>(path[i]))
             : part->is_array() && *index < part->items().size() ? &part->items()[*index]
                                                                 : nullptr;
    }
    return part;
  }

  /// Runs `write`, after storing the default containers that it changes a part of.
  template <typename Write>
  void edit(const Write& write) const {
    if (defaults_.empty()) return write();
    place_.write_together([&] {
      for (const Default& one : defaults_)
        if ((one.value->is_array() || one.value->is_object()) && !one.member.exists())
          one.member = *one.value;
      write();
    });
  }

  void assign(const T& value, const void* holder) const {
    edit([&] {
      if constexpr (requires { Mapping<T>::kIsDescribed; }) {
        Mapping<T>::assign(place_, value, holder);
      } else if constexpr (std::same_as<T, std::string>) {
        place_.assign(value, detail::Shape::value(), holder);
      } else {
        place_ = value;
      }
    });
  }

  T read(std::optional<Value> here) const {
    if (const Value* const value = here ? nullptr : fallback()) here = *value;
    if (!here && !described::Optional<T>) here = place_.get();
    Path at = place_.path();
    return described::read<T>(here ? &*here : nullptr, at);
  }

  Node place_;
  /// This member and those around it, outermost first.
  std::vector<Default> defaults_;
};

/// A copy of a view's value that knows what it was read from. It stays with its record as a pinned
/// Node does. Thread: one at a time; it may move to another, and its object follows DataObject's
/// rule.
template <typename T>
class Draft {
 public:
  T& operator*() { return value_; }
  const T& operator*() const { return value_; }
  T* operator->() { return &value_; }
  const T* operator->() const { return &value_; }

  /// Writes what has changed in the draft since it was made or last committed, as one change. All
  /// other changes since then stay, also this program's; the draft does not receive them. Throws as
  /// assigning does, and kNotFound "removed" if the record is gone. The draft then stays as it is.
  void commit() {
    const Value value = described::write(value_);
    const detail::Shape& shape = described::shape_of<T>();
    if (base_.equals(value, shape)) return;
    const bool removes = described::Optional<T> && value.is_null();
    std::optional<detail::DraftBase> next;
    view_->edit([&] { next = base_.write(removes ? nullptr : &value, shape); });
    base_ = *std::move(next);
  }

 private:
  friend class View<T>;
  Draft(const View<T>& view, T value, detail::DraftBase base)
      : view_(std::make_shared<const View<T>>(view)),
        value_(std::move(value)),
        base_(std::move(base)) {}

  std::shared_ptr<const View<T>> view_;
  T value_;
  detail::DraftBase base_;
};

template <typename T>
View<T> view(const Node& place) {
  return View<T>(place);
}
template <typename T>
View<T> view(const DataObject& object) {
  return View<T>(object.at(""));
}

}  // namespace syncline
