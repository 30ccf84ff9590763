// Binds live lists.
#include "bindings.hpp"
#include "syncline/named_requests.hpp"

namespace syncline::python {

void bind_lists(nb::module_& module) {
  using List = Guarded<LiveList>;
  nb::class_<List>(module, "LiveList")
      .def("entries",
           [](const List& list) {
             const Session::Entry entry(*list.session());
             return to_python(named::entries_value(list->entries()));
           })
      .def("more",
           [](const List& list) {
             const Session::Entry entry(*list.session());
             return list->more();
           })
      .def("total",
           [](const List& list) {
             const Session::Entry entry(*list.session());
             const std::optional<std::uint64_t> total = list->total();
             return to_python(total ? Value(*total) : Value());
           })
      .def("confirmed",
           [](const List& list) {
             const Session::Entry entry(*list.session());
             return list->confirmed();
           })
      .def("kept",
           [](const List& list) {
             const Session::Entry entry(*list.session());
             return list->kept();
           })
      .def("error",
           [](const List& list) {
             const Session::Entry entry(*list.session());
             const std::optional<Error> error = list->error();
             return to_python(error ? to_value(*error) : Value());
           })
      .def("observe",
           [](const List& list, std::uint64_t receiver) -> Registration {
             Session& session = *list.session();
             const Session::Entry entry(session);
             return {list.session(),
                     list->observe([&session, receiver](const std::vector<ListEntry>& entries) {
                       session.post({receiver, named::entries_value(entries)});
                     })};
           })
      .def("close", [](const List& list) {
        const Session::Entry entry(*list.session());
        list->close();
      });
}

}  // namespace syncline::python
