// Replica: a document that is edited at random, in all the ways there are: texts with formats and
// embeds, lists, maps, XML, types within types, subdocuments, halves of surrogate pairs.
#pragma once

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <string_view>

#include "crdt/doc.hpp"

namespace syncline::crdt {

class Chance {
 public:
  explicit Chance(std::uint64_t seed) : random_(seed) {}
  std::size_t pick(std::size_t below) { return random_() % below; }
  bool one_in(std::size_t count) { return pick(count) == 0; }

 private:
  std::mt19937_64 random_;
};

inline constexpr const char* kWords[] = {
    "a", "word", "é", "longer words", "日本", "😀", "\xED\xA0\xBD", "\xED\xB8\x80"};

inline SharedType& open(Doc& doc, std::string_view name, TypeKind kind) {
  return *doc.root(name, kind).value();
}

inline Input some_input(Chance& chance) {
  switch (chance.pick(9)) {
    case 0:
      return NewType{.kind = TypeKind::kText, .text = kWords[chance.pick(6)]};
    case 1:
      return NewType{.kind = TypeKind::kMap, .entries = {{"n", Value(1)}}};
    case 2:
      return NewType{.kind = TypeKind::kArray, .values = {Value(1), Value("two")}};
    case 3:
      return Value(Bytes{1, 2, 3});
    case 4:
      return Subdoc{.guid = "sub" + std::to_string(chance.pick(3))};
    case 5:
      return Value::parse("{\"n\":[1,null]}");
    default:
      return Value(chance.pick(100));
  }
}

inline void edit_text(Text text, Chance& chance, bool with_halves) {
  const std::size_t words = std::size(kWords) - (with_halves ? 0 : 2);
  const Value bold = Value::object({{"b", chance.one_in(2) ? Value(true) : Value()}});
  switch (chance.pick(8)) {
    case 0:
    case 1:
    case 2:
      return text.insert(chance.pick(text.size() + 1), kWords[chance.pick(words)]);
    case 3:
      // Where somebody goes on typing.
      return text.insert(text.size(), "and on");
    case 4:
    case 5:
      return text.remove(chance.pick(text.size() + 1), 1 + chance.pick(6));
    case 6:
      if (text.size() > 0) {
        const std::size_t at = chance.pick(text.size());
        EXPECT_TRUE(text.format(at, 1 + chance.pick(text.size() - at), bold).ok());
      }
      return;
    default:
      EXPECT_TRUE(text.insert_embed(chance.pick(text.size() + 1), Value::parse("{\"e\":1}")).ok());
  }
}

/// One of several documents of the same session.
struct Replica {
  Replica(ClientId client, bool gc) : doc({.client = client, .gc = gc}) {}

  void edit(Chance& chance) {
    Array list(open(doc, "l", TypeKind::kArray));
    Map map(open(doc, "m", TypeKind::kMap));
    XmlFragment xml(open(doc, "x", TypeKind::kXmlFragment));
    const std::string key = "k" + std::to_string(chance.pick(4));
    switch (chance.pick(9)) {
      case 0:
        EXPECT_TRUE(list.insert(chance.pick(list.size() + 1), {some_input(chance)}).ok());
        return;
      case 1:
        if (list.size() == 0) return;
        EXPECT_TRUE(list.remove(chance.pick(list.size()), 1).ok());
        return;
      case 2:
        map.set(key, some_input(chance));
        return;
      case 3:
        map.remove(key);
        return;
      case 4: {
        const auto element = map.get(key);
        if (!element || !std::holds_alternative<SharedType*>(*element)) return;
        SharedType& type = *std::get<SharedType*>(*element);
        if (type.kind() == TypeKind::kText) edit_text(Text(type), chance, writes_halves);
        if (type.kind() == TypeKind::kMap) Map(type).set(key, some_input(chance));
        return;
      }
      case 5:
        EXPECT_TRUE(xml.push({NewType{.kind = TypeKind::kXmlElement, .name = "p"}}).ok());
        return;
      default:
        edit_text(Text(open(doc, "t", TypeKind::kText)), chance, writes_halves);
    }
  }

  Doc doc;
  /// Whether it inserts lone halves of surrogate pairs.
  bool writes_halves = true;
};

}  // namespace syncline::crdt
