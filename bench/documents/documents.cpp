// documents JOB VARIANT HUB ABSENT_HUB FILE: runs one job, and prints its two figures.
#include <ctime>
#include <fstream>
#include <iostream>
#include <random>
#include <stdexcept>
#include <string>
#include <syncline/syncline.hpp>
#include <vector>

namespace {

using syncline::DataObject;
using syncline::Syncer;
using syncline::Value;

constexpr const char* kUrl = "comm://bench/drawing0";

struct Setup {
  std::string variant;
  std::string hub;
  std::string absent_hub;
  std::string file;

  /// Polled syncers work only inside their own calls, so each figure has one side's work.
  Syncer owner() const {
    // One job moves records between plain lists.
    return Syncer(
        {.identity = "hyperty://bench/ann", .hub = hub, .poll = true, .strict_lists = false});
  }
  Syncer editor(const std::string& address) const {
    return Syncer({.identity = "hyperty://bench/bob",
                   .hub = address,
                   .data = file,
                   .poll = true,
                   .load_on_demand = true});
  }
};

double cpu_ms(const auto& body) {
  const std::clock_t start = std::clock();
  body();
  return 1000.0 * static_cast<double>(std::clock() - start) / CLOCKS_PER_SEC;
}

/// Returns the number after `label` in a file of /proc.
double figure(const char* path, const std::string& label) {
  std::ifstream file(path);
  for (std::string word; file >> word && word != label;) continue;
  double number = 0;
  file >> number;
  return number;
}

double resident_mib() { return figure("/proc/self/status", "VmRSS:") / 1024; }
double read_kib() { return figure("/proc/self/io", "rchar:") / 1024; }

void expect(const char* what, std::size_t count, std::size_t wanted) {
  if (count != wanted) throw std::runtime_error(std::string(what) + ": " + std::to_string(count));
}

Value shape(int id) {
  return {{"id", id}, {"name", "shape " + std::to_string(id)}, {"x", id}, {"y", id}};
}

/// Adds a record to a map, an ordered list or a plain list.
void add(const DataObject& drawing, const std::string& holder, const Value& record) {
  if (holder == "map") drawing["shapes"][record["id"].to_json()] = record;
  if (holder == "ordered") syncline::OrderedList(drawing["shapes"]).push_back(record);
  if (holder == "list") drawing["shapes"].push_back(record);
}

DataObject create(Syncer& syncer, const std::string& url, const std::string& holder, int size) {
  const Value initial = {{"shapes", holder == "list" ? Value::array() : Value::object()},
                         {"done", Value::array()}};
  DataObject drawing = syncer.create(url, initial, {.access = "open"}).get();
  drawing.transact([&] {
    for (int id = 0; id < size; ++id) add(drawing, holder, shape(id));
  });
  syncer.flush().get();
  return drawing;
}

void forbid_colour(Syncer& owner, const std::string& holder) {
  Value record = Value::parse(R"({"properties": {"colour": false}})");
  if (holder == "ordered") record = {{"properties", {{"value", record}}}};
  const char* const keyword = holder == "list" ? "items" : "additionalProperties";
  owner.set_schema(kUrl, {{"properties", {{"shapes", {{keyword, record}}}}}}).get();
}

/// The CPU time of a first subscription, until the copy is stored.
double open_first(const Setup& setup) {
  return cpu_ms([&] { setup.editor(setup.hub).subscribe(kUrl).get()["shapes"].size(); });
}

void edit_offline(const Setup& setup, const auto& edit) {
  Syncer editor = setup.editor(setup.absent_hub);
  edit(editor.subscribe(kUrl).get());
}

void store(const Setup& setup) {
  Syncer editor = setup.editor(setup.hub);
  for (int number = 0; number < std::stoi(setup.variant); ++number) {
    const std::string url = "comm://bench/drawing" + std::to_string(number);
    create(editor, url, "map", 3000);
    editor.unsubscribe(url, {.keep = true}).get();
  }
  // Waits for the compression of the drawing to show, so that it is the same in both files.
  editor.subscribe(kUrl).get();
  editor.save().get();
}

/// Prints the memory and the CPU time of a start that shows one drawing.
void show(const Setup& setup) {
  const double before = resident_mib();
  double after = 0;
  const double cpu = cpu_ms([&] {
    Syncer editor = setup.editor(setup.hub);
    expect("shapes", editor.subscribe(kUrl).get()["shapes"].size(), 3000);
    editor.catch_up(kUrl).get();
    after = resident_mib();
  });
  std::cout << after - before << ' ' << cpu;
}

/// The names are random, so that they do not compress.
std::string report_url(int number) {
  std::mt19937_64 random(static_cast<std::uint64_t>(number));
  return "comm://bench/reports/" + std::to_string(random());
}

/// The variant is the number of reports, a space, and the bytes of each one's thumbnails.
void store_reports(const Setup& setup) {
  Syncer editor = setup.editor(setup.hub);
  std::independent_bits_engine<std::mt19937, 8, unsigned> random(std::random_device{}());
  Value::Binary thumbnails(std::stoul(setup.variant.substr(setup.variant.find(' '))));
  for (int number = 0; number < std::stoi(setup.variant); ++number) {
    for (auto& byte : thumbnails) byte = static_cast<std::uint8_t>(random());
    Value findings = Value::object();
    for (int id = 0; id < 20; ++id) findings.set(std::to_string(id), shape(id));
    editor.create(report_url(number), {{"findings", findings}, {"thumbnails", thumbnails}}).get();
    editor.unsubscribe(report_url(number), {.keep = true}).get();
  }
}

/// Prints the bytes that a run reads to show one report, and its CPU time.
void show_report(const Setup& setup) {
  const double before = read_kib();
  const double cpu = cpu_ms([&] {
    Syncer editor = setup.editor(setup.hub);
    expect("findings", editor.subscribe(report_url(0)).get()["findings"].size(), 20);
    editor.catch_up(report_url(0)).get();
  });
  std::cout << read_kib() - before << ' ' << cpu;
}

/// Every second of 200 new rows has a member that a new schema forbids.
void reject(const Setup& setup) {
  Syncer owner = setup.owner();
  create(owner, kUrl, setup.variant, 4000);
  owner.unsubscribe(kUrl).get();
  const double opening = open_first(setup);
  edit_offline(setup, [&](const DataObject& drawing) {
    for (int id = 4000; id < 4200; ++id) {
      Value record = shape(id);
      if (id % 2 == 0) record.set("colour", "red");
      add(drawing, setup.variant, record);
    }
  });
  forbid_colour(owner, setup.variant);
  Syncer editor = setup.editor(setup.hub);
  const syncline::Handle quiet = editor.on_rejected([](const auto&, const auto&) {});
  const DataObject drawing = editor.subscribe(kUrl).get();
  std::cout << cpu_ms([&] { editor.flush().get(); }) << ' ' << opening;
  expect("reports", editor.rejected().size(), 100);
  expect("rows", drawing["shapes"].size(), 4100);
}

/// The edits write in records or add some. A schema has rejected them, or their records have moved
/// to another list.
void resume(const Setup& setup) {
  const bool is_moved = setup.variant == "moved";
  Syncer owner = setup.owner();
  const DataObject original = create(owner, kUrl, "list", 20'000);
  const double opening = open_first(setup);
  edit_offline(setup, [&](const DataObject& drawing) {
    for (int n = 0; n < 250; ++n) {
      if (is_moved || n % 2 == 0) {
        drawing["shapes"][n * 80]["colour"] = "red";
      } else {
        drawing["shapes"].push_back({{"id", -n}, {"colour", "red"}});
      }
    }
  });
  for (int n = 249; n >= 0 && is_moved; --n)
    original.transact([&] {
      const Value record = original["shapes"][n * 80].get();
      original["shapes"].erase(static_cast<std::size_t>(n) * 80);
      original["done"].push_back(record);
    });
  owner.unsubscribe(kUrl).get();
  if (!is_moved) forbid_colour(owner, "list");
  Syncer editor = setup.editor(setup.hub);
  const syncline::Handle quiet = editor.on_rejected([](const auto&, const auto&) {});
  editor.subscribe(kUrl).get();
  editor.flush().get();
  owner.set_schema(kUrl, {}).get();
  if (setup.variant == "compacted") owner.compact(kUrl).get();
  editor.catch_up(kUrl).get();
  expect("reports", editor.rejected().size(), 250);
  const double resuming = cpu_ms([&] {
    for (const syncline::RejectedEdit& edit : editor.rejected()) editor.resume(edit).get();
    editor.flush().get();
  });
  expect("reports left", editor.rejected().size(), 0);
  std::cout << resuming << ' ' << opening;
}

/// Takes a move back and lists the group: by undo, and by another move.
void undo(const Setup& setup) {
  Syncer owner = setup.owner();
  const DataObject drawing = owner.create(kUrl, {{"nodes", Value::object()}}).get();
  const syncline::Tree tree(drawing["nodes"]);
  std::string group;
  std::string last;
  drawing.transact([&] {
    for (int id = 0; id < 10'000; ++id) {
      last = tree.push_back(id % 20 == 0 ? syncline::Tree::Parent() : group, shape(id));
      if (id % 20 == 0) group = last;
    }
  });
  const syncline::UndoHistory history(drawing, {.capture_timeout = {}});
  double undone = 0;
  double moved = 0;
  for (int round = 0; round < 400; ++round) {
    tree.move(last, group, 0);
    owner.flush().get();
    (round % 2 == 0 ? undone : moved) += cpu_ms([&] {
      if (round % 2 == 0) history.undo();
      if (round % 2 != 0) tree.move(last, group, 18);
      expect("restored shapes", tree.children(group).back() == last ? 1 : 0, 1);
    });
  }
  std::cout << undone / 200 << ' ' << moved / 200;
}

}  // namespace

int main(int count, char** values) try {
  const std::vector<std::string> arguments(values, values + count);
  const std::string& job = arguments.at(1);
  const Setup setup{arguments.at(2), arguments.at(3), arguments.at(4), arguments.at(5)};
  if (job == "store") store(setup);
  if (job == "show") show(setup);
  if (job == "store_reports") store_reports(setup);
  if (job == "show_report") show_report(setup);
  if (job == "reject") reject(setup);
  if (job == "resume") resume(setup);
  if (job == "undo") undo(setup);
} catch (const std::exception& error) {
  std::cerr << error.what() << '\n';
  return 1;
}
