// Binds live lists.
#include "bindings.hpp"

namespace syncline::python {
namespace {

Value entries_of(const std::vector<ListEntry>& listed) {
  Value::Array entries;
  for (const ListEntry& entry : listed)
    entries.push_back({{"url", entry.url},
                       {"about", entry.about},
                       {"value", entry.value},
                       {"error", entry.error ? to_value(*entry.error) : Value()}});
  return entries;
}

}  // namespace

void bind_lists(nb::module_& module) {
  using List = Guarded<LiveList>;
  nb::class_<List>(module, "LiveList")
      .def("entries",
           [](const List& list) {
             const Session::Entry entry(*list.session());
             return to_python(entries_of(list->entries()));
           })
      .def("more",
           [](const List& list) {
             const Session::Entry entry(*list.session());
             return list->more();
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
                       session.post({receiver, entries_of(entries)});
                     })};
           })
      .def("close", [](const List& list) {
        const Session::Entry entry(*list.session());
        list->close();
      });
}

}  // namespace syncline::python
