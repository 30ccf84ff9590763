// Tables of small maps, and updates that overwrite many keys at once.
//
// bench/yjs_hub.mjs and bench/peers/src/table.rs build the same rows.
#include <string>
#include <vector>

#include "base/check.hpp"
#include "bench/jobs.hpp"

namespace syncline::bench {
namespace {

constexpr std::size_t kTableRows = 40'000;

Value::Object table_row(std::size_t i) {
  return {{"id", i},
          {"name", "name " + std::to_string(i)},
          {"price", static_cast<double>(i) + 0.25},
          {"done", i % 2 == 0},
          {"owner", "user" + std::to_string(i % 97)}};
}

struct Table {
  explicit Table(crdt::ClientId client = kFirstClient + 1)
      : doc({.client = client, .cleanup = false}),
        rows(*doc.root("rows", crdt::TypeKind::kArray).value()) {}

  void fill(std::size_t count) {
    std::vector<crdt::Input> maps;
    maps.reserve(count);
    for (std::size_t i = 0; i < count; ++i) maps.push_back(crdt::shared(table_row(i)));
    SYNCLINE_CHECK(rows.push(std::move(maps)).ok(), "maps fit in lists");
  }
  bool has_rows(std::size_t count) const {
    return rows.size() == count &&
           crdt::to_json(rows.get(count - 1)) == Value(table_row(count - 1));
  }

  crdt::Doc doc;
  crdt::Array rows;
};

/// Returns the state of a table in update format 1, and sets `stored` to its stored form.
Bytes table_state(Run& run, std::size_t rows, Bytes* stored = nullptr) {
  Table author(kFirstClient);
  author.fill(rows);
  if (stored != nullptr) *stored = author.doc.encode_stored_state();
  Bytes state = author.doc.encode_state_as_update_v1();
  run.measured.edits = rows;
  run.measured.bytes = state.size();
  return state;
}

void table_build(Run& run, std::size_t rows) {
  Table table(kFirstClient);
  run.timed([&] { table.fill(rows); });
  run.measured.edits = rows;
  run.check(table.has_rows(rows));
}

/// What a room does with an import: decode, check for gaps, integrate, and encode for the others.
void table_apply(Run& run, std::size_t rows) {
  const Bytes state = table_state(run, rows);
  Table table;
  run.timed([&] {
    crdt::Update update = crdt::decode_update_v1(state).value();
    run.check(table.doc.unmet(update).empty());
    run.check(table.doc.apply(std::move(update), {}, crdt::Relay::kYes).update == state);
  });
  run.check(table.has_rows(rows));
}

void table_load(Run& run, std::size_t rows) {
  const Bytes state = table_state(run, rows);
  const std::size_t before = allocated();
  Table table;
  run.timed([&] { run.check(table.doc.apply_update_v1(state).ok()); });
  run.measured.allocated = allocated() - before;
  run.check(table.has_rows(rows));
}

/// Loads the stored form and builds its structs.
void table_wake(Run& run, std::size_t rows) {
  Bytes stored;
  table_state(run, rows, &stored);
  Table table;
  run.timed(
      [&] { run.check(table.doc.load_stored_state(stored).ok() && !table.doc.has_pending()); });
  run.check(table.has_rows(rows));
}

/// What a hub does for the first client of a stored table.
void table_join(Run& run, std::size_t rows) {
  Bytes stored;
  const Bytes state = table_state(run, rows, &stored);
  Table table;
  Bytes sent;
  run.timed([&] {
    run.check(table.doc.load_stored_state(stored).ok());
    sent = table.doc.encode_state_as_update_v1();
  });
  run.check(sent == state);
}

void table_encode(Run& run, std::size_t rows) {
  const Bytes state = table_state(run, rows);
  Table table;
  run.check(table.doc.apply_update_v1(state).ok());
  Bytes encoded;
  run.timed([&] { encoded = table.doc.encode_state_as_update_v1(); });
  run.check(encoded == state);
}

void table_json(Run& run, std::size_t rows) {
  Table table;
  run.check(table.doc.apply_update_v1(table_state(run, rows)).ok());
  Value json;
  run.timed([&] { json = table.rows.type().to_json(); });
  run.check(json.items().size() == rows && json.items().back() == Value(table_row(rows - 1)));
}

/// One update that sets each of `keys` keys under a client ID of its own, for the `clock`th time.
Bytes frame_update(std::size_t keys, crdt::Clock clock) {
  crdt::Update update;
  for (std::size_t key = keys; key-- > 0;) {
    const crdt::ClientId client = kFirstClient + (key + 1) * kClientStep;
    crdt::Struct item{
        .id = {client, clock}, .length = 1, .kind = crdt::StructKind::kAny, .has_key = true};
    item.set_values({0.1 * static_cast<double>(clock + key)});
    if (clock == 0) {
      item.set_root("data");
      item.set_key("k" + std::to_string(key));
    } else {
      item.origin = crdt::ID{client, clock - 1};
      update.deletes.add(client, clock - 1, 1);
    }
    update.structs[client].push_back(std::move(item));
  }
  return crdt::encode_update_v1(update);
}

/// The frames of a game, applied as a room does.
void frames(Run& run) {
  constexpr std::size_t kKeys = 600;
  constexpr crdt::Clock kFrames = 500;
  std::vector<Bytes> updates;
  for (crdt::Clock clock = 0; clock < kFrames; ++clock)
    updates.push_back(frame_update(kKeys, clock));
  crdt::Doc doc({.client = kFirstClient, .cleanup = false});
  run.timed([&] {
    for (const Bytes& bytes : updates) {
      crdt::Update update = crdt::decode_update_v1(bytes).value();
      run.check(doc.unmet(update).empty());
      run.check(doc.apply(std::move(update), {}, crdt::Relay::kYes).update == bytes);
    }
  });
  run.measured.edits = kKeys * kFrames;
  run.measured.bytes = doc.encode_state_as_update_v1().size();
}

template <void (*kJob)(Run&, std::size_t), std::size_t kTimes = 1>
void on_table(Run& run) {
  kJob(run, kTimes * kTableRows);
}

constexpr Job kTableJobs[] = {
    {"table_build", on_table<table_build>},
    {"table_apply", on_table<table_apply>},
    {"table_load", on_table<table_load>},
    {"table_wake", on_table<table_wake>},
    {"table_join", on_table<table_join>},
    {"table_encode", on_table<table_encode>},
    {"table_json", on_table<table_json>},
    {"table_build_x10", on_table<table_build, 10>},
    {"table_apply_x10", on_table<table_apply, 10>},
    {"table_load_x10", on_table<table_load, 10>},
    {"table_wake_x10", on_table<table_wake, 10>},
    {"table_join_x10", on_table<table_join, 10>},
    {"table_encode_x10", on_table<table_encode, 10>},
    {"table_json_x10", on_table<table_json, 10>},
    {"frames", frames},
};

}  // namespace

std::span<const Job> table_jobs() { return kTableJobs; }

}  // namespace syncline::bench
