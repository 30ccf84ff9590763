// The C++ side of cpp_editors.mjs. It uses only the public API.
//
//     cpp_editor HUB ROOM STEP ARGUMENT
//
// It opens the room, runs the step with the JSON argument, and prints the result once the hub has
// the edits.
#include <iostream>
#include <map>
#include <syncline/doc.hpp>
#include <syncline/syncline.hpp>

namespace {

using syncline::DataObject;
using syncline::Value;

/// `argument` is the cursor from Quill's awareness.
Value edit_quill(const DataObject& page, const Value& argument) {
  const syncline::LiveText text = page.root("quill").text();
  const Value before = syncline::delta_to_value(text.delta());
  const syncline::UndoHistory history(page);
  text.format(text.find("world").value(), 5, {{"italic", true}});
  text.insert_embed(0, {{"image", "https://example.org/b.png"}});
  text.apply_delta({{.retain = text.size()},
                    {.insert = "Next"},
                    {.insert = "\n", .attributes = {{"header", 2}}}});
  std::string assigned = text.string();
  assigned.replace(assigned.find("Hello"), 1, "J");
  assigned.replace(assigned.find("Next"), 4, "Last");
  text.assign(assigned);
  history.end_step();
  text.erase(0, 7);
  history.undo();
  const auto cursor = text.index_of(syncline::RelativePosition::from_value(argument));
  return {{"roots", page.roots()},
          {"before", before},
          {"their_cursor", cursor.value()},
          {"our_cursor", text.cursor(text.size() - 5).to_value()}};
}

Value edit_prosemirror(const DataObject& page, const Value&) {
  const syncline::LiveXml body = page.root("prosemirror").xml();
  const Value before = {{"name", body[0].name()},
                        {"attributes", body[0].attributes()},
                        {"text", syncline::delta_to_value(body[0][0].text().delta())}};
  page.transact([&] {
    body[0].set_attribute("level", 3);
    body[0][0].text().insert(0, "The ", {{"em", Value::object()}});
    body.insert_element(body.size(), "bullet_list")
        .insert_element(0, "list_item")
        .insert_element(0, "paragraph")
        .insert_text(0, "from C++");
  });
  return before;
}

Value edit_cards(const DataObject& page, const Value&) {
  const syncline::OrderedList cards(page["cards"]);
  const Value before = cards.values();
  cards.move(2, 0);
  cards.insert(2, "cpp");
  return before;
}

/// `argument` has a v2 update and an awareness update of Yjs, as arrays of bytes.
Value edit_with_engine(const Value& argument) {
  namespace y = syncline::doc;
  const auto bytes = [](const Value& list) {
    const auto numbers = list.as<std::vector<int>>();
    return y::Bytes(numbers.begin(), numbers.end());
  };
  const auto list = [](const y::Bytes& from) { return Value::Array(from.begin(), from.end()); };
  y::Doc doc;
  doc.apply_update(bytes(argument["update"]), {.format = y::Format::kV2});
  const y::Bytes theirs = doc.state_vector();
  const y::Snapshot snapshot = doc.snapshot();
  doc.text("t").insert(0, "C++ and ", {{"bold", true}});
  y::Awareness awareness(doc.client_id());
  awareness.apply_update(bytes(argument["awareness"]));
  awareness.set_local_state({{"others", awareness.states().size() - 1}});
  return {{"client", doc.client_id()},
          {"update", list(doc.encode_state_as_update(theirs))},
          {"snapshot", list(snapshot.bytes)},
          {"position", list(doc.text("t").position(9).encode())},
          {"awareness", list(awareness.encode_update())}};
}

}  // namespace

int main(int count, char** arguments) try {
  if (count != 5) throw std::invalid_argument("usage: cpp_editor HUB ROOM STEP ARGUMENT");
  const std::string step = arguments[3];
  const Value argument = Value::parse(arguments[4]);
  if (step == "engine") {
    std::cout << edit_with_engine(argument) << '\n';
    return 0;
  }
  const std::map<std::string, Value (*)(const DataObject&, const Value&)> steps{
      {"quill", edit_quill}, {"prosemirror", edit_prosemirror}, {"cards", edit_cards}};
  syncline::Syncer syncer({.identity = "hyperty://example.org/cpp", .hub = arguments[1]});
  const DataObject page = syncer
                              .open(syncline::room_url(arguments[2]),
                                    step == "open" ? argument : Value(), {.access = "open"})
                              .get();
  const Value result = steps.contains(step) ? steps.at(step)(page, argument) : page.get();
  syncer.flush().get();
  std::cout << result << '\n';
} catch (const std::exception& error) {
  std::cerr << "cpp_editor: " << error.what() << '\n';
  return 1;
}
