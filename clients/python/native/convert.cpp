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

  Value read(nb::handle handle) {
    PyObject* const object = handle.ptr();
    if (++count_ > tuning::kValuesMax)
      throw Error(Code::kTooLarge, "the value has more than " + std::to_string(tuning::kValuesMax) +
                                       " parts: write it in several steps");
    if (PyUnicode_Check(object)) return text_of(handle, "a value");
    if (object == Py_None) return nullptr;
    if (PyBool_Check(object)) return object == Py_True;
    if (PyLong_Check(object)) return read_int(object);
    if (PyFloat_Check(object)) return read_float(PyFloat_AS_DOUBLE(object));
    if (is_dict_with_str_keys(object) || PyList_Check(object) || PyTuple_Check(object))
      return read_container(handle, handle);
    if (PyBytes_Check(object)) {
      const char* const bytes = PyBytes_AS_STRING(object);
      return Value::Binary(bytes, bytes + PyBytes_GET_SIZE(object));
    }
    if (PyObject_TypeCheck(object, reinterpret_cast<PyTypeObject*>(classes.view.ptr())))
      return read_view(handle);
    const nb::object builtin = call_python(classes.as_builtin, handle, string_to_python(where()));
    return PyDict_CheckExact(builtin.ptr()) ? read_container(builtin, handle) : read(builtin);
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

  Value read_int(PyObject* object) const {
    int overflow = 0;
    const long long number = PyLong_AsLongLongAndOverflow(object, &overflow);
    const bool is_in_list = !levels_.empty() && levels_.back().key == nullptr;
    if (overflow != 0 || (is_in_list && (number > kExactMax || number < -kExactMax)))
      throw std::overflow_error(
          "the int is too large: a dict holds 64 bits and a list up to 2**53;"
          " store it as a str");
    return number;
  }

  Value read_float(double number) const {
    if (!std::isfinite(number))
      throw nb::value_error(("cannot store " +
                             std::string(std::isnan(number) ? "NaN" : "infinity") + where() +
                             ", which JSON lacks: use None or a str")
                                .c_str());
    return number;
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
  Value read_container(nb::handle container, nb::handle original) {
    if (std::ranges::find(levels_, original.ptr(), &Level::container) != levels_.end())
      throw nb::value_error(("the value contains itself" + where()).c_str());
    if (levels_.size() >= std::size_t{encoding::kMaxDepth})
      throw Error(Code::kTooLarge,
                  "the value nests deeper than " + std::to_string(encoding::kMaxDepth) + " levels");
    if (sources_ != nullptr) add_source(source_of_popped(original));
    levels_.push_back({original.ptr()});
    Value value =
        PyDict_Check(container.ptr()) ? read_dict(container.ptr()) : read_sequence(container.ptr());
    levels_.pop_back();
    return value;
  }

  // Reading an item may run Python code that changes its container. So these two own each item,
  // and check the size again.

  Value read_dict(PyObject* dict) {
    Value::Object members;
    const Py_ssize_t size = PyDict_GET_SIZE(dict);
    members.reserve(static_cast<std::size_t>(size));
    PyObject* key = nullptr;
    PyObject* member = nullptr;
    for (Py_ssize_t position = 0; PyDict_Next(dict, &position, &key, &member) != 0;) {
      const nb::object held_key = nb::borrow(key);
      const std::string_view name = text_of(key, "a key");
      levels_.back().key = key;
      members.emplace_back(name, read(nb::borrow(member)));
      if (PyDict_GET_SIZE(dict) != size || std::ssize(members) > size)
        throw std::runtime_error("a dict changed while it was being copied");
    }
    return members;
  }

  Value read_sequence(PyObject* sequence) {
    Value::Array items;
    items.reserve(static_cast<std::size_t>(PySequence_Fast_GET_SIZE(sequence)));
    for (Py_ssize_t i = 0; i < PySequence_Fast_GET_SIZE(sequence); ++i) {
      levels_.back().index = items.size();
      items.push_back(read(nb::borrow(PySequence_Fast_GET_ITEM(sequence, i))));
    }
    return items;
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
                  std::vector<content::SourceAt>* sources) {
  return Reader(views, sources).read(object);
}

nb::object key_of(nb::handle key) {
  return PyUnicode_Check(key.ptr()) ? nb::borrow(key) : call_python(classes.as_key, key);
}

std::string_view text_of(nb::handle object, const char* name) {
  if (!PyUnicode_Check(object.ptr()))
    throw nb::type_error(
        (std::string(name) + " must be a str, not " + Py_TYPE(object.ptr())->tp_name).c_str());
  Py_ssize_t size = 0;
  const char* const bytes = PyUnicode_AsUTF8AndSize(object.ptr(), &size);
  if (bytes == nullptr) throw nb::python_error();
  return {bytes, static_cast<std::size_t>(size)};
}

}  // namespace syncline::python
