// Each job runs at a usual size and at ten times that.
#include <map>
#include <syncline/described.hpp>
#include <syncline/doc.hpp>
#include <syncline/syncline.hpp>

#include "jobs.hpp"

namespace bench {
namespace {

using namespace syncline;

/// The limits for ten times the elements: of one call on a part, and of a job on all of them.
constexpr double kFlat = 2;
constexpr double kLinear = 12;
constexpr int kKeys = 5000;

struct Card {
  int id = 0;
  std::string title;
};
BOOST_DESCRIBE_STRUCT(Card, (), (id, title))

std::string key_of(int number) { return "item" + std::to_string(1'000'000 + number); }

/// Returns the CPU time of `call(0)` to `call(count - 1)`.
template <typename Call>
double repeated(int count, const Call& call) {
  return cpu_ns([&] {
    for (int i = 0; i < count; ++i) call(i);
  });
}

std::size_t unsigned_of(int number) { return static_cast<std::size_t>(number); }

// ---- texts

TextDelta formatted_runs(int count) {
  TextDelta content;
  for (int i = 0; i < count; ++i) {
    content.push_back({.insert = "plain words here "});
    content.push_back({.insert = "bold", .attributes = {{"bold", true}}});
  }
  return content;
}

template <typename Text>
double key_in_runs(const Text& text, int runs) {
  text.apply_delta(formatted_runs(runs));
  const std::size_t caret = text.size() - 100;
  // The first key indexes the text.
  text.insert(caret, "x");
  return repeated(kKeys, [&](int i) { text.insert(caret + unsigned_of(i), "x"); }) / kKeys;
}

double key_in_doc(int runs) {
  doc::Doc page;
  return key_in_runs(page.text("quill"), runs);
}

double observed_key(int runs) {
  const LiveText text = DataObject::local().root("quill").text();
  const Handle watching = text.observe([](const Changes&) {});
  return key_in_runs(text, runs);
}

double key_from_another_client(int runs) {
  doc::Doc ours;
  doc::Doc theirs;
  const Handle watching = ours.text("quill").observe([](const doc::Event&) {});
  const Handle sending =
      theirs.on_update([&](const doc::UpdateEvent& event) { ours.apply_update(event.update); });
  return key_in_runs(theirs.text("quill"), runs);
}

double bold_word(int runs) {
  const LiveText text = DataObject::local().root("quill").text();
  text.apply_delta(formatted_runs(runs));
  text.format(text.size() - 10, 1, {{"bold", true}});
  const auto bold = [&](int i) {
    text.format(text.size() - 21 * unsigned_of(i + 2), 5, {{"bold", true}});
  };
  return repeated(1000, bold) / 1000;
}

double backspace(int megabytes, const std::string& word) {
  std::string pasted;
  while (pasted.size() < unsigned_of(megabytes) * 1'000'000) pasted += word;
  const LiveText text = DataObject::local()["notes"].text();
  text.insert(0, pasted);
  return repeated(kKeys, [&](int) { text.erase(text.size() - 1, 1); }) / kKeys;
}

// ---- maps and lists

std::map<std::string, int> stock_of(int size) {
  std::map<std::string, int> stock;
  for (int i = 0; i < size; ++i) stock[key_of(i)] = i;
  return stock;
}

std::vector<Card> cards_of(int size) {
  std::vector<Card> cards;
  for (int i = 0; i < size; ++i) cards.push_back({i, key_of(i)});
  return cards;
}

Node list_of_cards(int size) {
  return DataObject::local(Value::object({{"cards", to_value(cards_of(size))}}))["cards"];
}

double assign_map(int size) {
  std::map<std::string, int> stock = stock_of(size);
  const DataObject shop = DataObject::local({{"stock", stock}});
  stock.begin()->second = -1;
  return cpu_ns([&] { shop["stock"] = stock; });
}

double assign_structs(int size) {
  const auto list = view<std::vector<Card>>(list_of_cards(size));
  std::vector<Card> cards = list.get();
  std::ranges::rotate(cards, cards.begin() + 1);
  return cpu_ns([&] { list = cards; });
}

double fill_map(int size) {
  const Node stock = DataObject::local({{"stock", Value::object()}})["stock"];
  return repeated(size, [&](int i) { stock[key_of(i)] = i; });
}

double fill_list(int size, bool at_front) {
  const Node cards = DataObject::local()["cards"];
  return repeated(size,
                  [&](int i) { cards.insert(at_front ? 0 : unsigned_of(i), Card{i, "new"}); });
}

double empty_list(int size) {
  const Node cards = list_of_cards(size);
  return repeated(size, [&](int) { cards.erase(0); });
}

double iterate_list(int size) {
  const Node cards = list_of_cards(size);
  return cpu_ns([&] {
    for (const Node& card : cards) use(card["id"].as<int>());
  });
}

double count_map(int size) {
  const Node stock = DataObject::local({{"stock", stock_of(size)}})["stock"];
  return repeated(kKeys, [&](int) { use(stock.size()); }) / kKeys;
}

/// Stored as a Yjs client's `map.set("plain", value)` does.
Node plain(const Value& value) {
  return DataObject::local({{"plain", {{"$type", "value"}, {"value", value}}}})["plain"];
}

double iterate_plain_array(int size) {
  const Node cards = plain(to_value(cards_of(size)));
  return cpu_ns([&] {
    for (const Node& card : cards) use(card["id"].as<int>());
  });
}

double iterate_plain_object(int size) {
  const Node stock = plain(stock_of(size));
  return cpu_ns([&] {
    for (const auto& [key, count] : stock.items()) use(count.as<int>());
  });
}

// ---- collections, references, observers and undo

double fill_ordered(int size) {
  const OrderedList cards(DataObject::local()["cards"]);
  return repeated(size,
                  [&](int i) { cards.at(cards.push_back(Card{i, "new"}))["title"] = "edited"; });
}

double reorder(int size) {
  const OrderedList cards(DataObject::local()["cards"]);
  for (int i = 0; i < size; ++i) cards.push_back(i);
  return repeated(size, [&](int i) {
    cards.move(unsigned_of(i), unsigned_of(i) * 7919 % unsigned_of(size));
    use(cards.at(unsigned_of(i)).as<int>());
  });
}

double fill_set(int size) {
  const Set tags(DataObject::local()["tags"]);
  return repeated(size, [&](int i) {
    tags.add(i);
    use(tags.contains(i));
  });
}

double pin_all(int size) {
  const Node cards = list_of_cards(size);
  std::vector<Node> pinned;
  return repeated(size, [&](int i) { pinned.emplace_back(cards[i].pin())["title"] = "edited"; });
}

double observe_all(int size) {
  const Node cards = list_of_cards(size);
  return cpu_ns([&] {
    std::vector<Handle> handles;
    for (int i = 0; i < size; ++i) handles.push_back(cards[i].observe([](const Changes&) {}));
    for (int i = 0; i < size; ++i) cards[i]["title"] = "edited";
  });
}

double append_while_observed(int size) {
  const Node cards = DataObject::local()["cards"];
  std::vector<Handle> handles;
  return repeated(size, [&](int i) {
    cards.push_back(Card{i, "new"});
    handles.push_back(cards[i].pin().observe([](const Changes&) {}));
  });
}

double observe_one_often(int size) {
  const DataObject board = DataObject::local();
  return cpu_ns([&] {
    std::vector<Handle> handles;
    for (int i = 0; i < size; ++i) handles.push_back(board.observe([](const Changes&) {}));
  });
}

double undo_all(int size) {
  const Node cards = list_of_cards(size);
  const UndoHistory history(cards.object(), {.capture_timeout = {}});
  return repeated(size, [&](int i) { cards[i]["title"] = "edited"; }) +
         repeated(size, [&](int) { history.undo(); });
}

double all_or_nothing(int size) {
  const Node cards = list_of_cards(size);
  const auto write = [&](int i) { cards.object().transact([&] { cards[0]["id"] = i; }); };
  return repeated(kKeys, write) / kKeys;
}

double fill_xml(int size) {
  const LiveXml body = DataObject::local().root("body").xml();
  return repeated(size,
                  [&](int i) { body.insert_element(unsigned_of(i), "p").insert_text(0, "line"); });
}

}  // namespace

std::vector<Job> growth_jobs() {
  std::vector<Job> jobs;
  const auto add = [&](const std::string& title, double target, int size,
                       const std::function<double(int)>& job) {
    jobs.push_back({title + ": " + std::to_string(10 * size) + " against " + std::to_string(size),
                    target, [=] { return job(10 * size); }, [=] { return job(size); }});
  };
  add("a key among formatted runs", kFlat, 2000, key_in_doc);
  add("the same in an observed LiveText", kFlat, 2000, observed_key);
  add("the same from another client", kFlat, 2000, key_from_another_client);
  add("make a word bold among formatted runs", kFlat, 2000, bold_word);
  add("backspace after a paste, in MB", kFlat, 1,
      [](int size) { return backspace(size, "word "); });
  add("the same in Greek", kFlat, 1, [](int size) { return backspace(size, "λέξη "); });
  add("assign a map", kLinear, 3000, assign_map);
  add("fill an OrderedList", kLinear, 2000, fill_ordered);
  add("iterate a plain array", kLinear, 2000, iterate_plain_array);
  add("iterate a plain object", kLinear, 2000, iterate_plain_object);
  add("iterate a list", kLinear, 2000, iterate_list);
  add("assign a vector of structs", kLinear, 2000, assign_structs);
  add("fill a map", kLinear, 2000, fill_map);
  add("count a map", kFlat, 2000, count_map);
  add("fill a list at its end", kLinear, 2000, [](int size) { return fill_list(size, false); });
  add("fill a list at its front", kLinear, 2000, [](int size) { return fill_list(size, true); });
  add("empty a list from its front", kLinear, 2000, empty_list);
  add("move each element of an OrderedList", kLinear, 2000, reorder);
  add("fill a Set", kLinear, 2000, fill_set);
  add("pin and edit each element", kLinear, 2000, pin_all);
  add("observe and edit each element", kLinear, 2000, observe_all);
  add("append elements, and observe each", kLinear, 2000, append_while_observed);
  add("add and remove observers of one node", kLinear, 2000, observe_one_often);
  add("edit each element, and undo it", kLinear, 2000, undo_all);
  add("transact on one element", kFlat, 2000, all_or_nothing);
  add("fill an XML fragment", kLinear, 2000, fill_xml);
  return jobs;
}

}  // namespace bench
