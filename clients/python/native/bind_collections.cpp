// Binds Counter, Set, OrderedList, Tree and UndoHistory.
#include "arguments.hpp"
#include "object/positioned_map.hpp"
#include "part.hpp"
#include "syncline/counter.hpp"
#include "syncline/ordered_list.hpp"
#include "syncline/set.hpp"
#include "syncline/tree.hpp"
#include "syncline/undo_history.hpp"

namespace syncline::python {
namespace {

/// Defines the class of Part<T>, which is made from a node.
template <typename T>
nb::class_<Part<T>> collection(nb::module_& module, const char* name) {
  return nb::class_<Part<T>>(module, name)
      .def("__init__", [](Part<T>* self, const Part<Node>& node) {
        new (self) Part<T>{node.document, T(node.handle)};
      });
}

void bind_counter(nb::module_& module) {
  collection<Counter>(module, "Counter")
      .def("value", reading<Counter>(&Counter::value))
      .def("add", [](const Part<Counter>& part, std::int64_t amount) {
        part.write([&](const Counter& counter) { counter.add(amount); });
      });
}

void bind_set(nb::module_& module) {
  const auto changing = [](void (Set::*change)(const Value&) const) {
    return [change](const Part<Set>& part, nb::handle given) {
      const Value element = from_python(given);
      part.write([&](const Set& set) { (set.*change)(element); });
    };
  };
  collection<Set>(module, "Set")
      .def("size", reading<Set>(&Set::size))
      .def("values", reading<Set>(&Set::values))
      .def("add", changing(&Set::add), kAny)
      .def("remove", changing(&Set::remove), kAny)
      .def(
          "contains",
          [](const Part<Set>& part, nb::handle given) {
            const Value element = from_python(given);
            return part.read([&](const Set& set) { return set.contains(element); });
          },
          kAny);
}

void bind_ordered_list(nb::module_& module) {
  using List = Part<OrderedList>;
  collection<OrderedList>(module, "OrderedList")
      .def("size", reading<OrderedList>(&OrderedList::size))
      .def("ids", reading<OrderedList>(&OrderedList::ids))
      .def("id_at",
           [](const List& part, std::size_t index) {
             return part.read([&](const OrderedList& list) {
               // The path ends with the ID and "value".
               const Path path = list.at(index).path();
               return std::get<std::string>(path[path.size() - 2]);
             });
           })
      .def("values", reading<OrderedList>(&OrderedList::values))
      .def(
          "move",
          [](const List& part, nb::handle id, std::size_t to) {
            part.write([&](const OrderedList& list) { list.move(text_of(id, "id"), to); });
          },
          kAny, kGiven);
}

Tree::Parent parent_of(nb::handle parent) {
  return parent.is_none() ? Tree::Parent() : text_of(parent, "parent");
}

/// Inserts into the ordered list or tree at `part`. Needs the session's lock.
std::string insert_entry(const Part<Node>& part, bool is_list, nb::handle parent,
                         std::optional<std::size_t> index, nb::handle given, nb::handle id) {
  std::vector<Occurrence> views;
  std::vector<content::SourceAt> sources;
  const Value value = from_python(given, &views, &sources);
  object::PositionedMap::Insertion where{
      .is_list = is_list, .parent = parent_of(parent), .index = index};
  if (!id.is_none()) where.id = text_of(id, "id");
  std::string made;
  part.write(
      [&](const Node& node) { made = object::PositionedMap::insert(node, where, value, sources); });
  return made;
}

void bind_tree(nb::module_& module) {
  using Nodes = Part<Tree>;
  const auto of_node = [](auto look) {
    return [look](const Nodes& part, nb::handle id) {
      return part.read(
          [&](const Tree& tree) { return std::invoke(look, tree, text_of(id, "id")); });
    };
  };
  collection<Tree>(module, "Tree")
      .def("size", reading<Tree>(&Tree::size))
      .def("contains", of_node(&Tree::contains), kAny)
      .def("index_of", of_node(&Tree::index_of), kAny)
      .def("parent", of_node([](const Tree& tree, std::string_view id) {
             const std::optional<std::string> parent = tree.parent(id);
             return parent ? Value(*parent) : Value();
           }),
           kAny)
      .def(
          "children",
          [](const Nodes& part, nb::handle parent) {
            return part.read([&](const Tree& tree) { return tree.children(parent_of(parent)); });
          },
          kAny)
      .def(
          "move",
          [](const Nodes& part, nb::handle id, nb::handle parent, std::size_t index) {
            part.write(
                [&](const Tree& tree) { tree.move(text_of(id, "id"), parent_of(parent), index); });
          },
          kAny, kAny, kGiven);
}

void bind_undo(nb::module_& module) {
  using History = Guarded<UndoHistory>;
  const auto calling = [](auto method) {
    return [method](const History& history) {
      Value result;
      history.session()->write([&] {
        if constexpr (std::is_void_v<decltype(((*history).*method)())>) {
          ((*history).*method)();
        } else {
          result = ((*history).*method)();
        }
      });
      return to_python(result);
    };
  };
  nb::class_<History>(module, "UndoHistory")
      .def("__init__",
           [](History* self, Place& top, bool is_whole, const nb::kwargs& keywords) {
             const Arguments given(keywords);
             const UndoHistoryOptions options{given.duration("capture_timeout"),
                                              static_cast<std::size_t>(given.count("steps_max"))};
             top.session().require_outside();
             const Session::Entry entry(top.session());
             new (self) History(top.document()->session(),
                                is_whole ? UndoHistory(top.document()->object(), options)
                                         : UndoHistory(top.node(), options));
           })
      .def("undo", calling(&UndoHistory::undo))
      .def("redo", calling(&UndoHistory::redo))
      .def("can_undo", calling(&UndoHistory::can_undo))
      .def("can_redo", calling(&UndoHistory::can_redo))
      .def("end_step", calling(&UndoHistory::end_step))
      .def("clear", calling(&UndoHistory::clear));
}

}  // namespace

void bind_collections(nb::module_& module) {
  bind_counter(module);
  bind_set(module);
  bind_ordered_list(module);
  bind_tree(module);
  module.def("insert_entry", &insert_entry, kGiven, kGiven, kAny, kAny, kAny, kAny);
  bind_undo(module);
}

}  // namespace syncline::python
