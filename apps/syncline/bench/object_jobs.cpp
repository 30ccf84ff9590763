// Many small documents, and changes that somebody observes.
#include <memory>
#include <string>
#include <vector>

#include "base/check.hpp"
#include "bench/jobs.hpp"
#include "content/tree.hpp"
#include "object/live_object.hpp"
#include "syncline/data_object.hpp"

namespace syncline::bench {
namespace {

/// A task of a board, as a data object.
Bytes small_object() {
  crdt::Doc doc({.client = kFirstClient});
  content::Tree tree(*doc.root(object::kDataRoot, crdt::TypeKind::kMap).value());
  const Value task = Value::object({{"title", "Paint the fence"},
                                    {"done", false},
                                    {"effort", 3},
                                    {"owner", "hyperty://example.org/tom"},
                                    {"tags", Value::Array{"garden", "white"}}});
  SYNCLINE_CHECK(tree.set({}, task).ok(), "a tree takes any JSON");
  return doc.encode_state_as_update_v1();
}

/// Each a document of its own, as a hub holds them; the memory is that of one.
void small_objects(Run& run) {
  constexpr std::size_t kObjects = 100'000;
  const Bytes state = small_object();
  std::vector<std::unique_ptr<crdt::Doc>> objects;
  objects.reserve(kObjects);
  const std::size_t before = allocated();
  run.timed([&] {
    for (std::size_t i = 0; i < kObjects; ++i) {
      objects.push_back(std::make_unique<crdt::Doc>(
          crdt::DocOptions{.client = kFirstClient + 1 + i, .cleanup = false}));
      (void)objects.back()->apply_update_v1(state).value();
    }
  });
  run.measured.edits = kObjects;
  run.measured.bytes = state.size();
  run.measured.allocated = (allocated() - before) / kObjects;
  run.check(objects.back()->encode_state_as_update_v1() == state);
}

constexpr std::size_t kChanges = 100'000;

/// A member set in a map that has an observer, in the engine alone.
void observed(Run& run) {
  crdt::Doc doc({.client = kFirstClient});
  crdt::Map map(*doc.root("map", crdt::TypeKind::kMap).value());
  std::size_t heard = 0;
  const Handle observing =
      map.type().observe([&](const crdt::Event&, crdt::Transaction&) { ++heard; });
  run.timed([&] {
    for (std::size_t i = 0; i < kChanges; ++i) map.set("temperature", Value(i));
  });
  run.measured.edits = kChanges;
  run.check(heard == kChanges);
}

void set_field(Run& run, const DataObject& board) {
  const Node temperature = board["temperature"];
  run.timed([&] {
    for (std::size_t i = 1; i <= kChanges; ++i) temperature = Value(i);
  });
  run.measured.edits = kChanges;
  run.check(temperature.as<std::size_t>() == kChanges);
}

/// A member set through a data object that nobody observes: what a change takes before delivery.
void field(Run& run) { set_field(run, DataObject::local({{"temperature", 0}})); }

/// The same with an observer, which gets change records.
void observed_field(Run& run) {
  const DataObject board = DataObject::local({{"temperature", 0}});
  std::size_t heard = 0;
  const Handle observing = board.observe([&](const Changes&) { ++heard; });
  set_field(run, board);
  run.check(heard == kChanges);
}

/// Members further down that take turns, so that each change is a struct of its own.
void observed_fields(Run& run) {
  const DataObject robot = DataObject::local({{"pose", {{"x", 0}, {"y", 0}}}});
  const Node fields[] = {robot["pose"]["x"], robot["pose"]["y"]};
  std::size_t heard = 0;
  const Handle observing = robot.observe([&](const Changes&) { ++heard; });
  run.timed([&] {
    for (std::size_t i = 1; i <= kChanges; ++i) fields[i % 2] = Value(i);
  });
  run.measured.edits = kChanges;
  run.check(heard == kChanges && fields[0].as<std::size_t>() == kChanges);
}

/// One of very many observed objects changes; the memory is that of one of those that do not.
void observed_among_many(Run& run) {
  constexpr std::size_t kObjects = 100'000;
  const Bytes state = small_object();
  std::size_t heard = 0;
  std::vector<std::pair<DataObject, Handle>> objects;
  objects.reserve(kObjects);
  const std::size_t before = allocated();
  for (std::size_t i = 0; i < kObjects; ++i) {
    auto doc = std::make_unique<crdt::Doc>(
        crdt::DocOptions{.client = kFirstClient + 1 + i, .cleanup = false});
    (void)doc->apply_update_v1(state).value();
    const DataObject object(
        std::make_shared<object::LiveObject>("", "", std::move(doc), nullptr, nullptr));
    objects.emplace_back(object, object.observe([&](const Changes&) { ++heard; }));
  }
  run.measured.allocated = (allocated() - before) / kObjects;
  const Node effort = objects[kObjects / 2].first["effort"];
  run.timed([&] {
    for (std::size_t i = 1; i <= kChanges; ++i) effort = Value(i + 3);
  });
  run.measured.edits = kChanges;
  run.check(heard == kChanges);
}

constexpr Job kObjectJobs[] = {
    {"small_objects", small_objects},
    {"observed", observed},
    {"field", field},
    {"observed_field", observed_field},
    {"observed_fields", observed_fields},
    {"observed_among_many", observed_among_many},
};

}  // namespace

std::span<const Job> object_jobs() { return kObjectJobs; }

}  // namespace syncline::bench
