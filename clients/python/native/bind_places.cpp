// Binds Place: the reads and writes from which SharedDict and SharedList are made.
#include "bindings.hpp"
#include "edits.hpp"
#include "popped.hpp"

namespace syncline::python {
namespace {

/// Returns nullopt for a key that no dict of an object can have.
std::optional<Step> step_to_read(Place& container, nb::handle given) {
  if (container.is_list()) return step_in(container, given);
  const nb::object key = key_of(given);
  if (!PyUnicode_Check(key.ptr())) {
    if (PyObject_Hash(key.ptr()) == -1) throw nb::python_error();
    return std::nullopt;
  }
  Py_ssize_t size = 0;
  const char* const bytes = PyUnicode_AsUTF8AndSize(key.ptr(), &size);
  if (bytes != nullptr) return std::string(bytes, static_cast<std::size_t>(size));
  PyErr_Clear();
  return std::nullopt;
}

[[noreturn]] void throw_key_error(nb::handle key) {
  PyErr_SetObject(PyExc_KeyError, nb::make_tuple(key).ptr());
  throw nb::python_error();
}

nb::object get_or(Place& place, nb::handle key, nb::handle fallback) {
  const Session::Entry entry(place.session());
  std::optional<Step> step = step_to_read(place, key);
  nb::object found = step ? place.get(*std::move(step)) : nb::object();
  return found.is_valid() ? std::move(found) : nb::borrow(fallback);
}

nb::object get_item(Place& place, nb::handle key) {
  nb::object found = get_or(place, key, {});
  if (!found.is_valid()) throw_key_error(key);
  return found;
}

bool contains(Place& place, nb::handle key) {
  const Session::Entry entry(place.session());
  std::optional<Step> step = step_to_read(place, key);
  return step && place.has(*std::move(step));
}

/// Returns a plain copy of a member or element, which is about to be popped.
nb::object copy_item(Place& place, nb::handle key) {
  const Session::Entry entry(place.session());
  const std::optional<Step> step = step_to_read(place, key);
  const std::optional<Value> found = step ? place.copy(*step) : std::nullopt;
  if (!found) throw_key_error(key);
  nb::object copy = to_python(*found);
  if (found->is_object() || found->is_array())
    if (content::SharedSource source = place.source(*step)) note_popped(copy, std::move(source));
  return copy;
}

nb::list all_values(Place& place) {
  const Session::Entry entry(place.session());
  nb::list values;
  const auto add = [&](Step step) {
    if (const nb::object value = place.get(std::move(step)); value.is_valid()) values.append(value);
  };
  if (place.is_list()) {
    for (std::size_t i = 0, size = place.size(); i < size; ++i) add(i);
  } else {
    for (std::string& key : place.keys()) add(std::move(key));
  }
  return values;
}

/// Returns plain copies of the elements in [start, stop), as far as the list has them.
nb::list copy_range(Place& list, std::size_t start, std::size_t stop) {
  const Session::Entry entry(list.session());
  nb::list copies;
  for (std::size_t i = start; i < stop; ++i) {
    const std::optional<Value> element = list.copy(i);
    if (!element) break;
    copies.append(to_python(*element));
  }
  return copies;
}

void delete_item(Place& place, nb::handle key) {
  place.session().write([&] {
    if (place.is_list()) return erase(place, std::get<std::size_t>(step_in(place, key)), 1);
    if (!contains(place, key)) throw_key_error(key);
    const std::string name(text_of(key_of(key), "a key"));
    remove(place, {&name, 1});
  });
}

void clear(Place& place) {
  place.session().write(
      [&] { place.is_list() ? erase(place, 0, place.size()) : remove(place, place.keys()); });
}

Registration observe(Place& place, std::uint64_t receiver) {
  const Session::Entry entry(place.session());
  const detail::Target& target = place.target();
  const bool is_rich = *target.root != object::kDataRoot;
  return {place.document()->session(),
          object::observe_at(
              target, {.callback = posting_changes(place.session(), receiver), .rich = is_rich})};
}

/// Returns `read(place)` as a method that gives Python a plain copy.
template <typename Read>
auto reading_place(Read read) {
  return [read](Place& place) {
    const Session::Entry entry(place.session());
    return to_python(std::invoke(read, place));
  };
}

/// Returns `edit` as a method that runs as a write.
template <typename... Parameters>
auto editing(void (*edit)(Place&, Parameters...)) {
  return [edit](Place& place, Parameters... parameters) {
    place.session().write([&] { edit(place, parameters...); });
  };
}

void set_item(Place& place, nb::handle key, nb::handle value) {
  assign(place, step_in(place, key), value);
}

void replace_item(Place& place, nb::handle key, nb::handle value) {
  assign(place, step_in(place, key), value, true);
}

void remove_keys(Place& dict, const std::vector<std::string>& keys) { remove(dict, keys); }

void rearrange_list(Place& list, const std::vector<std::ptrdiff_t>& sources, nb::handle values) {
  rearrange(list, sources, values);
}

}  // namespace

void bind_places(nb::module_& module) {
  nb::class_<Place>(module, "Place")
      .def("size", reading_place(&Place::size))
      .def("keys", reading_place(&Place::keys))
      .def("to_py", reading_place(&Place::value))
      .def("is_attached", reading_place(&Place::is_attached))
      .def("values", all_values)
      .def("get", get_item, kAny)
      .def("get_or", get_or, kAny, kAny)
      .def("contains", contains, kAny)
      .def("copy", copy_item, kAny)
      .def("copy_range", copy_range)
      .def("set", editing(set_item), kAny, kAny)
      .def("replace", editing(replace_item), kAny, kAny)
      .def("update", editing(update))
      .def("insert", editing(insert))
      .def("erase", editing(erase))
      .def("rearrange", editing(rearrange_list))
      .def("remove", editing(remove_keys))
      .def("delete", delete_item, kAny)
      .def("clear", clear)
      .def("observe", observe);
}

}  // namespace syncline::python
