// Binds what concerns a data object as a whole: its state, roots, transactions and editors'
// formats.
#include "bindings.hpp"
#include "classes.hpp"
#include "editors/document.hpp"

namespace syncline::python {
namespace {

/// The context manager of a transaction. Thread: the one that enters it.
class OpenTransaction {
 public:
  explicit OpenTransaction(Place& place) : document_(place.document()) {}
  OpenTransaction(const OpenTransaction&) = delete;
  OpenTransaction& operator=(const OpenTransaction&) = delete;
  /// Rolls back one that was entered and never left.
  ~OpenTransaction() {
    if (!is_open_ || owner_ != std::this_thread::get_id()) return;
    document_->session()->transaction_task = outer_task_;
    document_->end(true);
    document_->session()->leave();
  }

  void enter() {
    if (is_open_) throw std::runtime_error("this transaction is already open");
    Session& session = *document_->session();
    const nb::object task = call_python(classes.current_task);
    const Session::Entry entry(session);
    session.require_transaction_task();
    session.enter();
    document_->begin();
    outer_task_ = std::exchange(session.transaction_task, task.is_none() ? nullptr : task.ptr());
    owner_ = std::this_thread::get_id();
    is_open_ = true;
  }

  void exit(const nb::args& exception) {
    if (!is_open_ || owner_ != std::this_thread::get_id())
      throw std::runtime_error("a transaction must end on the thread that began it");
    is_open_ = false;
    Session& session = *document_->session();
    session.transaction_task = outer_task_;
    try {
      document_->end(!exception[0].is_none());
    } catch (...) {
      session.leave();
      throw;
    }
    session.leave_and_deliver();
  }

 private:
  const std::shared_ptr<Document> document_;
  std::thread::id owner_;
  const void* outer_task_ = nullptr;
  bool is_open_ = false;
};

nb::object local_object(const std::shared_ptr<Session>& session, nb::handle initial) {
  const Value value = from_python(initial);
  if (!value.is_null() && !value.is_object()) throw nb::type_error("initial must be a dict");
  const Session::Entry entry(*session);
  return view_of(session, DataObject::local(value));
}

nb::object object_from_update(const std::shared_ptr<Session>& session, const nb::bytes& update) {
  const ByteView bytes(static_cast<const std::uint8_t*>(update.data()), update.size());
  auto doc = std::make_unique<crdt::Doc>(crdt::DocOptions{.client = 1, .cleanup = false});
  without_gil([&] { doc->apply_update_v1(bytes).take_or_throw(); });
  if (doc->has_pending())
    throw Error(Code::kMalformed, "the update depends on earlier ones: pass a whole document");
  const Session::Entry entry(*session);
  return view_of(session, DataObject(std::make_shared<object::LiveObject>("", "", std::move(doc),
                                                                          nullptr, nullptr)));
}

editors::DocumentPlace document_place(nb::handle format, nb::handle root, nb::handle pointer,
                                      nb::handle editor) {
  const std::string_view name = text_of(format, "format");
  const std::optional<editors::Format> known = editors::format_named(name);
  if (!known)
    throw nb::value_error(
        ("invalid format " + Value(name).to_json() + ": expected " + editors::kFormatList).c_str());
  return {*known, std::string(root.is_none() ? "" : text_of(root, "root")),
          parse_pointer(text_of(pointer, "pointer")), std::string(text_of(editor, "editor"))};
}

nb::object read_as(Place& top, nb::handle format, nb::handle root, nb::handle pointer,
                   nb::handle editor) {
  const editors::DocumentPlace where = document_place(format, root, pointer, editor);
  const Session::Entry entry(top.session());
  return to_python(editors::read_document(top.document()->live().doc(), where).take_or_throw());
}

nb::object write_as(Place& top, nb::handle format, nb::handle content, nb::handle root,
                    nb::handle pointer, nb::handle editor) {
  const editors::DocumentPlace where = document_place(format, root, pointer, editor);
  const Value value = from_python(content);
  std::vector<std::string> warnings;
  top.session().write([&] {
    object::LiveObject& live = top.document()->live();
    if (live.in_transaction())
      throw Error(Code::kConflict, "inside", "write_as() cannot be part of a transaction");
    live.write_directly(
        [&] { warnings = editors::write_document(live.doc(), where, value).take_or_throw(); });
  });
  return to_python(Value(warnings));
}

Value state_of(const DataObject& object) {
  const std::optional<Error> ended = object.ended();
  return {{"url", object.url()},
          {"owner", object.owner()},
          {"may_write", object.may_write()},
          {"unacknowledged", object.unacknowledged()},
          {"ended", ended ? to_value(*ended) : Value()}};
}

/// Returns `read(object)` as a function of the object's top place.
template <typename Read>
auto reading_object(Read read) {
  return [read](Place& top) {
    const Session::Entry entry(top.session());
    return to_python(std::invoke(read, top.document()->object()));
  };
}

Registration on_end(Place& place, std::uint64_t receiver) {
  Session& session = place.session();
  Handle handle;
  session.write([&] {
    handle = place.document()->object().on_end(
        [&session, receiver](const Error& why) { session.post({receiver, to_value(why)}); });
  });
  return {place.document()->session(), std::move(handle)};
}

}  // namespace

void bind_objects(nb::module_& module) {
  nb::class_<OpenTransaction>(module, "Transaction")
      .def(nb::init<Place&>())
      .def("__enter__", &OpenTransaction::enter)
      .def("__exit__", &OpenTransaction::exit);
  module.def("local_object", local_object, kGiven, kAny);
  module.def("object_from_update", object_from_update);
  module.def("object_state", reading_object(state_of));
  module.def("object_schema", reading_object(&DataObject::schema));
  module.def("object_roots", reading_object(&DataObject::roots));
  module.def(
      "object_root",
      [](Place& top, nb::handle name, bool is_list) {
        const Session::Entry entry(top.session());
        return Place::root(top.document(), text_of(name, "name"), is_list)->view();
      },
      kGiven, kAny, kGiven);
  module.def("on_end", on_end);
  module.def("read_as", read_as, kGiven, kAny, kAny, kAny, kAny);
  module.def("write_as", write_as, kGiven, kAny, kAny, kAny, kAny, kAny);
}

}  // namespace syncline::python
