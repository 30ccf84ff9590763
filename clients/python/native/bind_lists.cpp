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
      .def("complete",
           [](const List& list) {
             const Session::Entry entry(*list.session());
             return list->complete();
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
      // The receiver gets the steps of each change, and then None.
      .def("observe",
           [](const List& list, std::uint64_t receiver) -> Registration {
             Session& session = *list.session();
             const Session::Entry entry(session);
             const auto both = std::make_shared<std::pair<Handle, Handle>>(
                 list->observe_diff([&session, receiver](const std::vector<EntryChange>& steps) {
                   session.post({receiver, named::steps_value(steps)});
                 }),
                 list->observe([&session, receiver](const auto&) { session.post({receiver}); }));
             return {list.session(), Handle([both] { *both = {}; })};
           })
      .def("close", [](const List& list) {
        const Session::Entry entry(*list.session());
        list->close();
      });
}

}  // namespace syncline::python
