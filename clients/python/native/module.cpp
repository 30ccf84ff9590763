// The module `syncline._native`: its process-wide functions, and what its parts share.
#include "adapters/cmark/markdown_parser.hpp"
#include "adapters/openssl/tls.hpp"
#include "bindings.hpp"
#include "classes.hpp"
#include "log_queue.hpp"

namespace syncline::python {
namespace {

void raise_in_python(const std::exception_ptr& thrown, void*) {
  try {
    std::rethrow_exception(thrown);
  } catch (const Error& error) {
    const nb::object exception =
        call_python(classes.make_error, nb::int_(static_cast<int>(error.code())),
                    string_to_python(error.reason()), string_to_python(error.message()));
    PyErr_SetObject(exception.type().ptr(), exception.ptr());
  }
}

void register_classes(nb::handle view, nb::handle shared_dict, nb::handle shared_list,
                      nb::handle data_object, nb::handle make_error, nb::handle as_builtin,
                      nb::handle as_key, nb::handle current_task) {
  classes = {.view = view.inc_ref(),
             .shared_dict = shared_dict.inc_ref(),
             .shared_list = shared_list.inc_ref(),
             .data_object = data_object.inc_ref(),
             .make_error = make_error.inc_ref(),
             .as_builtin = as_builtin.inc_ref(),
             .as_key = as_key.inc_ref(),
             .current_task = current_task.inc_ref(),
             .place_slot = PyUnicode_InternFromString("_place"),
             .dispatcher_slot = PyUnicode_InternFromString("_dispatcher")};
}

void bind_module(nb::module_& module) {
  // A daemon thread may still hold objects when the interpreter exits.
  nb::set_leak_warnings(false);
  nb::register_exception_translator(raise_in_python);
  editors::install_markdown_parser(adapters::parse_markdown);
  collect_log_records();

  module.attr("VERSION") = SYNCLINE_PYTHON_VERSION;
  module.def("register_classes", register_classes);
  module.def("stored_form", [](nb::handle value) { return to_python(from_python(value)); });
  module.def("note_fork", Session::note_fork);
  module.def("set_system_certificates", [](const nb::bytes& file, const nb::bytes& directory) {
    adapters::set_system_certificates(file.c_str(), directory.c_str());
  });
  module.def("take_log_records", [] { return to_python(take_log_records()); });
  for (const auto bind : {bind_session, bind_requests, bind_notices, bind_lists, bind_places,
                          bind_objects, bind_texts, bind_collections})
    bind(module);
}

}  // namespace

Step step_in(Place& container, nb::handle key) {
  if (!container.is_list()) return std::string(text_of(key_of(key), "a key"));
  if (!PyIndex_Check(key.ptr()))
    throw nb::type_error(
        (std::string("list indices must be integers or slices, not ") + Py_TYPE(key.ptr())->tp_name)
            .c_str());
  const Py_ssize_t index = PyNumber_AsSsize_t(key.ptr(), PyExc_IndexError);
  if (index == -1 && PyErr_Occurred() != nullptr) throw nb::python_error();
  const auto size = static_cast<Py_ssize_t>(container.size());
  if (index < -size || index >= size) throw nb::index_error("list index out of range");
  return static_cast<std::size_t>(index < 0 ? index + size : index);
}

nb::object view_of(const std::shared_ptr<Session>& session, DataObject object) {
  return Place::root(Document::of(session, std::move(object)), object::kDataRoot, false)->view();
}

}  // namespace syncline::python

NB_MODULE(_native, module) { syncline::python::bind_module(module); }
