// SpareValue: the copy of the last large value that was assigned. A program that assigns a whole
// drawing at each frame would otherwise spend most of its time allocating and freeing that copy.
#pragma once

#include <utility>

#include "gil.hpp"
#include "syncline/value.hpp"
#include "tuning.hpp"

namespace syncline::python {

/// Thread: any, with the GIL.
class SpareValue {
 public:
  /// Returns the value for from_python() to overwrite with `object`.
  Value take_for(nb::handle object) {
    PyObject* const given = object.ptr();
    const Py_ssize_t size = PyList_Check(given)   ? PyList_GET_SIZE(given)
                            : PyDict_Check(given) ? PyDict_GET_SIZE(given)
                                                  : 0;
    return std::cmp_less(size, tuning::kSparePartsMin) ? Value() : std::exchange(value_, {});
  }

  /// The first large value is not kept, since it is often the only one.
  void keep(Value value) {
    const std::size_t size = value.is_array()    ? value.items().size()
                             : value.is_object() ? value.members().size()
                                                 : 0;
    if (size >= tuning::kSparePartsMin && std::exchange(has_had_one_, true))
      value_ = std::move(value);
  }

 private:
  Value value_;
  bool has_had_one_ = false;
};

}  // namespace syncline::python
