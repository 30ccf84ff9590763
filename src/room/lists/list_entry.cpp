#include "room/lists/list_entry.hpp"

#include <utility>
#include <vector>

#include "access/decide.hpp"
#include "bus/stamp.hpp"
#include "room/request_copy.hpp"
#include "room/services.hpp"
#include "room/write/edits.hpp"
#include "room/write/precondition.hpp"

namespace syncline::room {

Result<void> check_entry_size(const std::string& url, const Result<Value>& value) {
  if (!value.ok() && value.error().code() != Code::kTooLarge) return value.error();
  if (value.ok()) {
    // The entry around the value is one level deeper, and must stay readable.
    encoding::Writer encoded;
    encoded.any(Value::array({*value}));
    encoding::Reader reader(encoded.bytes());
    if (encoded.bytes().size() <= kListValueBytes && reader.any().is_array() && !reader.failed())
      return {};
  }
  return Error(Code::kTooLarge, "the selected paths of " + url + " exceed " +
                                    std::to_string(kListValueBytes) +
                                    " bytes, or are nested too deeply: select less, or subscribe");
}

void add_entry(const stored::Head& head, const std::string& identity, const access::Token* token,
               const Ports& ports, std::vector<bus::Entry>& entries) {
  if (head.deleted_ms) return;
  const access::Subject subject = head.subject(identity, token, ports.policy);
  if (!access::decide(head.rules, subject, access::Action::kRead, {},
                      head.circumstances(ports.clock.wall_ms(), ports.policy))
           .allow)
    return;
  entries.push_back({head.url, Value::object({{"owner", head.owner},
                                              {"access", head.rules.print()},
                                              {"durable", head.durable},
                                              {"created_ms", head.created_ms}})});
}

void set_entry_error(Value& about, const Error& error) {
  about.set("value", Value::object());
  about.set("error", Value::object({{"code", static_cast<int>(error.code())},
                                    {"reason", error.reason()},
                                    {"message", error.message()}}));
}

Result<Value> about_for_list(const RoomServices& room, const bus::Message& message) {
  // A list judges a subdocument by its stored head, which lacks the rights of its parent.
  const stored::Head& head = room.state.head;
  std::vector<bus::Entry> listed;
  add_entry(head.parent ? stored::Head::decode(head.encode()).value() : head, message.identity,
            message.token.get(), room.ports, listed);
  if (listed.empty()) return missing(room.url());
  return std::move(listed.front().about);
}

void add_stamp(Value& about, const stored::ObjectState& state, const access::Sight* whole) {
  about.set("stamp", bus::stamp_of(version_of(state), access::view_number(access::mark_of(whole))));
  about.set("changed_ms", state.changed_ms > 0 ? Value(state.changed_ms) : Value());
}

void answer_list_entry(const RoomServices& room, const bus::Message& message, const Value& only) {
  Result<access::Selection> selection =
      access::parse_selection(only.is_null() ? Value::array() : only);
  if (!selection.ok()) return room.refuse(message, selection.error());
  Result<Value> listed = about_for_list(room, message);
  if (!listed.ok()) return room.refuse(message, listed.error());
  add_stamp(*listed, room.state, room.gate.sight(message.identity, message.token.get(), {}).get());
  const bool selects = !(*selection)->empty();
  room.jobs.run(
      selects && room.jobs.is_large(), message,
      [&state = room.state, selects,
       sight = room.gate.sight(message.identity, message.token.get(), *std::move(selection))](
          const bus::Message&) -> Result<Value> {
        if (!selects) return Value::object();
        Result<Value> value = read_value(*visible_copy(state, *sight), {}, kQuickReadBytes);
        SYNCLINE_TRY(check_entry_size(state.head.url, value));
        return value;
      },
      [&room, about = *std::move(listed)](const bus::Message& request,
                                          Result<Value> value) mutable {
        if (value.ok())
          about.set("value", *std::move(value));
        else
          set_entry_error(about, value.error());
        room.send(request.from, bus::ValueReply{.request = bus::request_of(request.body),
                                                .value = std::move(about)});
      });
}

}  // namespace syncline::room
