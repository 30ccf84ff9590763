// What the tests of editors' documents share.
#pragma once

#include <gtest/gtest.h>

#include <random>

#include "content/assign.hpp"
#include "content/budget.hpp"
#include "content/typed_form.hpp"
#include "editors/document.hpp"

namespace syncline::editors::test {

/// Tiptap with an extension for each of Markdown's nodes, and any marks on code.
inline constexpr const char* kFullTiptap = R"({"extends": "tiptap", "excludes": {"code": []},
    "nodes": {"image": true, "table": true, "taskList": true}, "nestedTasks": true})";

inline content::Budget unlimited() { return {tuning::kLocalConversionBytes, content::kWriteCosts}; }

/// A document as a room has it, with the root "doc".
struct Replica {
  explicit Replica(crdt::ClientId client = 1) : doc({.client = client, .cleanup = false}) {}

  /// The size of the update that `edit` makes; 0 if it makes none.
  std::size_t bytes_written(const std::function<void()>& edit) {
    std::size_t bytes = 0;
    const Handle listening =
        doc.on_update([&](const Bytes& update, crdt::Transaction&) { bytes += update.size(); });
    edit();
    return bytes;
  }
  std::size_t write(Format format, const Value& content) {
    return bytes_written([&] { write_document(doc, {format, "doc"}, content).take_or_throw(); });
  }
  Value read(Format format) const { return read_document(doc, {format, "doc"}).take_or_throw(); }

  std::string write_error(Format format, const Value& content) {
    const Bytes before = doc.encode_state_as_update_v1();
    const auto written = write_document(doc, {format, "doc"}, content);
    EXPECT_EQ(doc.encode_state_as_update_v1(), before);
    return written.ok() ? "accepted" : written.error().message();
  }
  std::string read_error(const DocumentPlace& place) const {
    const Result<Value> value = read_document(doc, place);
    return value.ok() ? "accepted" : value.error().message();
  }

  void receive(const Replica& other) {
    doc.apply_update_v1(other.doc.encode_state_as_update_v1(doc.state_vector())).value();
  }
  /// Stores a delta exactly, as no binding would normalize it.
  void store(const std::string& root, std::string_view delta) {
    crdt::SharedType& type = *doc.root(root, crdt::TypeKind::kUntyped).value();
    content::assign_children(content::read_content(type).value(),
                             content::from_delta(Value::parse(delta)).take_or_throw(),
                             content::Likeness::kExact)
        .or_throw();
  }
  /// The type at these child indexes.
  crdt::SharedType& at(std::initializer_list<std::size_t> indexes) const {
    crdt::SharedType* type = doc.find_root("doc");
    for (const std::size_t index : indexes)
      type = std::get<crdt::SharedType*>(crdt::Array(*type).get(index));
    return *type;
  }

  crdt::Doc doc;
};

class Chance {
 public:
  explicit Chance(std::uint64_t seed) : random_(seed) {}

  std::size_t below(std::size_t limit) { return random_() % limit; }
  bool one_in(std::size_t cases) { return below(cases) == 0; }
  template <typename T>
  T pick(std::initializer_list<T> choices) {
    return choices.begin()[below(choices.size())];
  }
  std::string text() {
    std::string text;
    for (std::size_t words = 1 + below(4); words > 0; --words)
      text += pick({"a", "plan", "plant", " ", " ", "\n", "\r\n", "\t", "é", "è", "😀", "😁",
                    "<&>\"'", "]]>"});
    return text;
  }
  Value value() {
    return Value::parse(pick({"1", "2.5", "true", "false", R"("1")", R"("null")", R"("a\n<b>")",
                              R"("")", "[1,null]", R"({"a":{"b":1}})", R"("[1, 2]")"}));
  }

 private:
  std::mt19937_64 random_;
};

#define EXPECT_CONTAINS(text, part) EXPECT_PRED_FORMAT2(::testing::IsSubstring, part, text)

}  // namespace syncline::editors::test
