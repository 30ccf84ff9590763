#include "convert.hpp"

#include <algorithm>
#include <cmath>
#include <string>

#include "classes.hpp"
#include "encoding/tuning.hpp"
#include "place.hpp"
#include "popped.hpp"
#include "tuning.hpp"

namespace syncline::python {
namespace {

/// Doubles hold every integer up to this.
constexpr long long kExactMax = 1LL << 53;

nb::object number_to_python(double number) {
  const bool is_whole = std::abs(number) <= static_cast<double>(kExactMax) &&
                        std::trunc(number) == number && !(number == 0 && std::signbit(number));
  return owned(is_whole ? PyLong_FromLongLong(static_cast<long long>(number))
                        : PyFloat_FromDouble(number));
}

bool is_dict_with_str_keys(PyObject* object) {
  if (!PyDict_CheckExact(object)) return false;
  PyObject* key = nullptr;
  for (Py_ssize_t position = 0; PyDict_Next(object, &position, &key, nullptr) != 0;)
    if (!PyUnicode_Check(key)) return false;
  return true;
}

/// Copies one Python object, and knows where in it it is.
class Reader {
 public:
  Reader(std::vector<Occurrence>* views, std::vector<content::SourceAt>* sources)
      : views_(views), sources_(sources) {}

  /// Overwrites `value`.
  void read(nb::handle handle, Value& value) {
    PyObject* const object = handle.ptr();
    if (++count_ > tuning::kValuesMax)
      throw Error(Code::kTooLarge, "the value has more than " + std::to_string(tuning::kValuesMax) +
                                       " parts: write it in several steps");
    if (PyUnicode_Check(object)) {
      const std::string_view text = text_of(handle, "a value");
      if (!value.is_string() || value.string() != text) value = text;
    } else if (object == Py_None) {
      if (!value.is_null()) value = nullptr;
    } else if (PyBool_Check(object)) {
      if (!value.is_bool() || value.boolean() != (object == Py_True)) value = object == Py_True;
    } else if (PyLong_Check(object)) {
      read_int(object, value);
    } else if (PyList_Check(object) || PyTuple_Check(object) || is_dict_with_str_keys(object)) {
      read_container(handle, handle, value);
    } else if (PyFloat_Check(object)) {
      read_float(PyFloat_AS_DOUBLE(object), value);
    } else {
      read_other(handle, value);
    }
  }

 private:
  struct Level {
    PyObject* container = nullptr;
    /// Null in a list.
    PyObject* key = nullptr;
    std::size_t index = 0;
  };

  Path path() const {
    Path steps;
    for (const Level& level : levels_) {
      if (level.key == nullptr) {
        steps.emplace_back(level.index);
      } else {
        steps.emplace_back(std::string(text_of(level.key, "a key")));
      }
    }
    return steps;
  }
  std::string where() const { return levels_.empty() ? "" : " at " + to_pointer(path()); }

  static void set_number(Value& value, double number) {
    if (!value.is_number() || value.number() != number ||
        std::signbit(value.number()) != std::signbit(number))
      value = number;
  }

  void read_other(nb::handle handle, Value& value) {
    PyObject* const object = handle.ptr();
    if (PyBytes_Check(object)) {
      const char* const bytes = PyBytes_AS_STRING(object);
      value = Value::Binary(bytes, bytes + PyBytes_GET_SIZE(object));
    } else if (PyObject_TypeCheck(object, reinterpret_cast<PyTypeObject*>(classes.view.ptr()))) {
      value = read_view(handle);
    } else {
      const nb::object builtin = call_python(classes.as_builtin, handle, string_to_python(where()));
      PyDict_CheckExact(builtin.ptr()) ? read_container(builtin, handle, value)
                                       : read(builtin, value);
    }
  }

  void read_int(PyObject* object, Value& value) const {
    int overflow = 0;
    const long long number = PyLong_AsLongLongAndOverflow(object, &overflow);
    if (overflow == 0 && number > -kExactMax && number < kExactMax)
      return set_number(value, static_cast<double>(number));
    const bool is_in_list = !levels_.empty() && levels_.back().key == nullptr;
    if (overflow != 0 || (is_in_list && (number > kExactMax || number < -kExactMax)))
      throw std::overflow_error(
          "the int is too large: a dict holds 64 bits and a list up to 2**53;"
          " store it as a str");
    value = number;
  }

  void read_float(double number, Value& value) const {
    if (!std::isfinite(number))
      throw nb::value_error(("cannot store " +
                             std::string(std::isnan(number) ? "NaN" : "infinity") + where() +
                             ", which JSON lacks: use None or a str")
                                .c_str());
    set_number(value, number);
  }

  void add_source(content::SharedSource source) const {
    if (source) sources_->push_back({path(), std::move(source)});
  }

  Value read_view(nb::handle view) const {
    const std::shared_ptr<Place> place = Place::of(view);
    if (views_ != nullptr) views_->push_back({path(), place});
    const Session::Entry entry(place->session());
    if (sources_ != nullptr) add_source(place->source());
    return place->value();
  }

  /// `original` is the program's object, which `container` may be a copy of.
  void read_container(nb::handle container, nb::handle original, Value& value) {
    if (std::ranges::find(levels_, original.ptr(), &Level::container) != levels_.end())
      throw nb::value_error(("the value contains itself" + where()).c_str());
    if (levels_.size() >= std::size_t{encoding::kMaxDepth})
      throw Error(Code::kTooLarge,
                  "the value nests deeper than " + std::to_string(encoding::kMaxDepth) + " levels");
    if (sources_ != nullptr) add_source(source_of_popped(original));
    levels_.push_back({original.ptr()});
    if (PyDict_Check(container.ptr())) {
      if (!value.is_object()) value = Value::Object();
      read_dict(container.ptr(), value.members());
    } else {
      if (!value.is_array()) value = Value::Array();
      read_sequence(container.ptr(), value.items());
    }
    levels_.pop_back();
  }

  // Reading an item may run Python code that changes its container. So these two own each item,
  // and check the size again.

  void read_dict(PyObject* dict, Value::Object& members) {
    const Py_ssize_t size = PyDict_GET_SIZE(dict);
    members.resize(static_cast<std::size_t>(size));
    auto next = members.begin();
    PyObject* key = nullptr;
    PyObject* member = nullptr;
    for (Py_ssize_t position = 0; PyDict_Next(dict, &position, &key, &member) != 0;) {
      if (next == members.end()) throw_changed();
      const nb::object held_key = nb::borrow(key);
      const std::string_view name = text_of(key, "a key");
      levels_.back().key = key;
      if (next->first != name) next->first = name;
      read(nb::borrow(member), next++->second);
      if (PyDict_GET_SIZE(dict) != size) throw_changed();
    }
    members.erase(next, members.end());
  }

  [[noreturn]] static void throw_changed() {
    throw std::runtime_error("a dict changed while it was being copied");
  }

  void read_sequence(PyObject* sequence, Value::Array& items) {
    items.reserve(static_cast<std::size_t>(PySequence_Fast_GET_SIZE(sequence)));
    std::size_t size = 0;
    for (Py_ssize_t i = 0; i < PySequence_Fast_GET_SIZE(sequence); ++i, ++size) {
      levels_.back().index = size;
      if (size == items.size()) items.emplace_back();
      read(nb::borrow(PySequence_Fast_GET_ITEM(sequence, i)), items[size]);
    }
    items.resize(size);
  }

  std::vector<Occurrence>* const views_;
  std::vector<content::SourceAt>* const sources_;
  std::vector<Level> levels_;
  std::size_t count_ = 0;
};

}  // namespace

nb::object string_to_python(std::string_view text) {
  return owned(PyUnicode_DecodeUTF8(text.data(), std::ssize(text), "replace"));
}

nb::object to_python(const Value& value) {
  switch (value.kind()) {
    case Value::Kind::kNull:
    case Value::Kind::kUndefined:
      break;
    case Value::Kind::kBool:
      return nb::bool_(value.boolean());
    case Value::Kind::kNumber:
      return number_to_python(value.number());
    case Value::Kind::kBigInt:
      return owned(PyLong_FromLongLong(value.bigint().value));
    case Value::Kind::kString:
      return string_to_python(value.string());
    case Value::Kind::kBinary:
      return nb::bytes(value.binary().data(), value.binary().size());
    case Value::Kind::kArray: {
      nb::list list;
      for (const Value& item : value.items()) list.append(to_python(item));
      return list;
    }
    case Value::Kind::kObject: {
      nb::dict dict;
      for (const auto& [name, member] : value.members())
        dict[string_to_python(name)] = to_python(member);
      return dict;
    }
  }
  return nb::none();
}

Value from_python(nb::handle object, std::vector<Occurrence>* views,
                  std::vector<content::SourceAt>* sources, Value spare) {
  Reader(views, sources).read(object, spare);
  return spare;
}

nb::object key_of(nb::handle key) {
  return PyUnicode_Check(key.ptr()) ? nb::borrow(key) : call_python(classes.as_key, key);
}

std::string_view text_of(nb::handle object, const char* name) {
  if (!PyUnicode_Check(object.ptr()))
    throw nb::type_error(
        (std::string(name) + " must be a str, not " + Py_TYPE(object.ptr())->tp_name).c_str());
  if (PyUnicode_IS_COMPACT_ASCII(object.ptr()))
    return {static_cast<const char*>(PyUnicode_DATA(object.ptr())),
            static_cast<std::size_t>(PyUnicode_GET_LENGTH(object.ptr()))};
  Py_ssize_t size = 0;
  const char* const bytes = PyUnicode_AsUTF8AndSize(object.ptr(), &size);
  if (bytes == nullptr) throw nb::python_error();
  return {bytes, static_cast<std::size_t>(size)};
}

}  // namespace syncline::python
