#include "adapters/sqlite/salvage.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "adapters/sqlite/names.hpp"
#include "adapters/sqlite/query_rows.hpp"
#include "adapters/sqlite/rows.hpp"
#include "adapters/sqlite/schema.hpp"
#include "adapters/sqlite/tuning.hpp"
#include "storage/attachment_keys.hpp"
#include "storage/contents.hpp"
#include "storage/copy_index_key.hpp"

namespace syncline::adapters {
namespace {

/// Above every row id that a writer can reach.
constexpr std::int64_t kRowIdEnd = std::int64_t{1} << 48;

/// Runs `select` from row id `from` and advances `from` past each row it visits. False: it stopped
/// at a damaged page.
Result<bool> scan_until_damage(Statement& select, std::int64_t& from,
                               const std::function<void(const Statement&)>& visit) {
  const StatementScope scope(select);
  select.bind(1, from);
  for (;;) {
    const Result<bool> row = select.step();
    if (!row.ok()) return is_corruption(row.error()) ? Result<bool>(false) : row.error();
    if (!*row) return true;
    const std::int64_t id = select.integer(0);
    if (id < from || id >= kRowIdEnd) return false;
    visit(select);
    from = id + 1;
  }
}

/// The first row id after `damaged` at which `select` can start, or kRowIdEnd. Row ids may be
/// sparse, so the steps grow with the distance; after a long step the search resumes just before
/// it.
Result<std::int64_t> skip_damage(Statement& select, std::int64_t damaged) {
  constexpr std::int64_t kSingleSteps = 512;
  std::int64_t origin = damaged;
  while (damaged < kRowIdEnd) {
    const std::int64_t next = damaged + 1 + ((damaged - origin) / kSingleSteps);
    const StatementScope scope(select);
    const Result<bool> row = select.bind(1, next).step();
    if (!row.ok() && !is_corruption(row.error())) return row.error();
    const bool readable =
        row.ok() && (!*row || (select.integer(0) >= next && select.integer(0) < kRowIdEnd));
    if (!readable)
      damaged = next;
    else if (next == damaged + 1)
      return next;
    else
      origin = damaged;
  }
  return kRowIdEnd;
}

/// Visits the readable rows of `table` as (id, column). Returns the id after the last unreadable
/// range, or 0 if every row was readable.
Result<std::int64_t> scan_table(Database& database, const std::string& table,
                                const std::string& column,
                                const std::function<void(const Statement&)>& visit) {
  SYNCLINE_TRY_ASSIGN(select, database.prepare("SELECT id, " + column + " FROM " + table +
                                               " NOT INDEXED WHERE id >= ?1 ORDER BY id"));
  std::int64_t lost_before = 0;
  for (std::int64_t from = 1; from < kRowIdEnd; lost_before = from) {
    SYNCLINE_TRY_ASSIGN(complete, scan_until_damage(select, from, visit));
    if (complete) break;
    SYNCLINE_TRY_ASSIGN(next, skip_damage(select, from));
    from = next;
  }
  return lost_before;
}

/// The URLs in `object` or `identity`. Each is stored twice: in the table and in its index.
struct UrlTable {
  /// One URL per id, or two if the copies differ.
  std::map<std::int64_t, std::vector<std::string>> by_id;
  bool complete = true;

  void add(const Statement& row) {
    std::vector<std::string>& urls = by_id[row.integer(0)];
    if (std::ranges::find(urls, row.text(1)) == urls.end()) urls.emplace_back(row.text(1));
  }
};

Result<UrlTable> read_urls(Database& database, const std::string& table) {
  UrlTable urls;
  SYNCLINE_TRY_ASSIGN(
      lost, scan_table(database, table, "url", [&](const Statement& row) { urls.add(row); }));
  // The index is read from both ends, up to the first damaged page.
  for (const char* order : {" ORDER BY url", " ORDER BY url DESC"}) {
    SYNCLINE_TRY_ASSIGN(select, database.prepare("SELECT id, url FROM " + table + order));
    Result<bool> row = select.step();
    for (; row.ok() && *row; row = select.step()) urls.add(select);
    if (row.ok()) return urls;
    if (!is_corruption(row.error())) return row.error();
  }
  urls.complete = lost == 0;
  return urls;
}

/// One pass over a database, inside one read transaction.
class Salvage {
 public:
  explicit Salvage(Database& database) : database_(database) {}

  Result<void> prepare() {
    SYNCLINE_TRY(rows_.prepare(database_));
    SYNCLINE_TRY_ASSIGN(has_rows, has_query_rows(database_));
    has_query_rows_ = has_rows;
    SYNCLINE_TRY_ASSIGN(objects, read_urls(database_, "object"));
    findings_.urls_lost = !objects.complete;
    if (findings_.urls_lost)
      findings_.problems.emplace_back(
          "the URLs of some objects are unreadable, so these objects are lost and not listed");
    SYNCLINE_TRY_ASSIGN(identities, read_urls(database_, "identity"));
    for (const auto& [id, urls] : identities.by_id) authors_.emplace(id, urls.front());
    SYNCLINE_TRY(find_heads());
    SYNCLINE_TRY(find_updates());

    // An object that a damaged index hid may have been created again; the newer one counts.
    objects_ = std::move(objects);
    for (const auto& [id, urls] : objects_.by_id)
      for (const std::string& url : urls) newest_[url] = id;
    return {};
  }

  /// REQUIRES: prepare().
  Result<storage::Stored> read_key(const std::string& key) {
    const auto found = newest_.find(key);
    if (found == newest_.end()) return storage::damage_error(key + " is missing");
    SYNCLINE_TRY_ASSIGN(object, read({found->second, key}));
    if (!object.damage.problem.empty()) return storage::damage_error(object.damage.problem);
    return std::move(object.stored);
  }

  Result<Findings> run(const SalvageVisitor& visit, const KeySelection& select) {
    SYNCLINE_TRY(prepare());
    if (select) keep_only(select);
    for (const auto& [id, urls] : objects_.by_id) {
      std::optional<Salvaged> best;
      for (const std::string& url : urls) {
        if (newest_.at(url) != id || (best && best->damage.problem.empty())) continue;
        SYNCLINE_TRY_ASSIGN(object, read({id, url}));
        if (!best || object.damage.problem.empty()) best = std::move(object);
      }
      if (!best || best->damage.url == storage::kCopyIndexKey) continue;
      SYNCLINE_TRY(visit(*best));
      const bool damaged = !best->damage.problem.empty();
      if (damaged || !storage::is_attachment_key(best->damage.url)) ++findings_.objects;
      if (damaged) findings_.damaged.push_back(std::move(best->damage));
    }
    std::ranges::sort(findings_.damaged, {}, &DamagedObject::url);
    return std::move(findings_);
  }

 private:
  void keep_only(const KeySelection& select) {
    std::vector<storage::ListEntry> all;
    for (const auto& [url, id] : newest_) {
      Result<Bytes> head = read_head({id, url});
      all.push_back({url, head.ok() ? *std::move(head) : Bytes()});
    }
    UrlTable kept;
    for (const storage::ListEntry& entry : select(std::move(all)))
      kept.by_id.insert(*objects_.by_id.find(newest_.at(entry.object)));
    objects_ = std::move(kept);
  }

  Result<Bytes> read_head(ObjectKey key) {
    const auto fresh = heads_.find(key.id);
    return rows_.head(key, fresh == heads_.end() ? 0 : fresh->second);
  }

  Result<void> find_heads() {
    SYNCLINE_TRY_ASSIGN(lost, scan_table(database_, "fresh_head", "object", [&](const auto& row) {
                          heads_[row.integer(1)] = row.integer(0);
                        }));
    heads_lost_ = lost != 0;
    if (heads_lost_)
      findings_.problems.emplace_back(
          "recent metadata is unreadable, so some objects may have an earlier owner or earlier "
          "access rules; review them");
    return {};
  }

  Result<void> find_updates() {
    SYNCLINE_TRY_ASSIGN(lost, scan_table(database_, "log", "object", [&](const auto& row) {
                          updates_[row.integer(1)].push_back(row.integer(0));
                        }));
    if (lost == 0) return {};
    // Only `entry` can tell which objects the unreadable rows belonged to.
    const auto indexed = database_.query_integer("SELECT indexed FROM state");
    const auto entries = database_.query_integer("SELECT count(*) FROM entry");
    updates_lost_ = !indexed.ok() || !entries.ok() || lost - 1 > *indexed;
    if (updates_lost_)
      findings_.problems.emplace_back(
          "recent updates are unreadable, so some objects may lack their latest changes until "
          "clients that have them reconnect");
    return {};
  }

  /// Records damage in `object`; passes other errors on.
  static Result<void> note(Salvaged& object, const Error& error, const std::string& part) {
    const bool corrupt = is_corruption(error);
    if (!corrupt && error.reason() != storage::kDamaged) return error;
    if (object.damage.problem.empty())
      object.damage.problem = corrupt ? part + " is on a damaged page" : error.message();
    return {};
  }

  Result<Salvaged> read(ObjectKey key) {
    Salvaged object;
    object.damage.url = key.url;
    if (const Result<void> read = rows_.snapshots().read(key, object.stored); !read.ok()) {
      SYNCLINE_TRY(note(object, read.error(), "the snapshot"));
      const Result<bool> marked = rows_.snapshots().is_marked(key);
      object.damage.as_written = marked.ok() && *marked;
    }
    Result<Bytes> head = read_head(key);
    if (head.ok() && head->empty() && heads_lost_)
      head = storage::damage_error("the metadata is on a damaged page");
    if (!head.ok()) SYNCLINE_TRY(note(object, head.error(), "the metadata"));
    if (object.damage.problem.empty())
      if (const Result<void> read = read_updates(key, object.stored); !read.ok())
        SYNCLINE_TRY(note(object, read.error(), "an update"));
    if (!object.damage.problem.empty()) object.stored = {};
    if (head.ok()) object.stored.head = *std::move(head);
    if (!has_query_rows_) return object;
    if (auto rows = query_rows_.read({&object.damage.url, 1}); rows.ok())
      object.query_row = std::move(rows->front());
    return object;
  }

  Result<void> read_updates(ObjectKey key, storage::Stored& stored) {
    std::vector<std::int64_t> rows = updates_[key.id];
    const auto indexed = rows_.indexed(key);
    if (!indexed.ok() && !is_corruption(indexed.error())) return indexed.error();
    if (indexed.ok()) rows.insert(rows.end(), indexed->begin(), indexed->end());
    std::ranges::sort(rows);
    rows.erase(std::unique(rows.begin(), rows.end()), rows.end());

    bool missing = false;
    for (const std::int64_t row : rows) {
      Result<std::optional<storage::Record>> read = rows_.update(key, row, authors_);
      if (!read.ok() && !is_corruption(read.error())) return read.error();
      std::optional<storage::Record> record;
      if (read.ok()) record = *std::move(read);
      if (!record) {
        missing = true;
        continue;
      }
      // If the snapshot covers a later update, it covers the missing one. Clients must not resume
      // from before the hole.
      if (missing && record->seq > stored.upto) break;
      if (std::exchange(missing, false)) stored.tail.clear();
      stored.tail.push_back(*std::move(record));
    }
    if (missing) return storage::damage_error("an update is missing or on a damaged page");
    return updates_lost_ ? check_for_holes(key, stored) : Result<void>();
  }

  /// Looks for signs that some of the unattributed lost updates belonged to this object.
  static Result<void> check_for_holes(ObjectKey key, storage::Stored& stored) {
    std::erase_if(stored.tail, [&](const auto& record) { return record.seq <= stored.upto; });
    // Names without an authority are internal records, which never have updates.
    bool hole = stored.upto == 0 && stored.tail.empty() && key.url.find("://") != key.url.npos;
    std::uint64_t previous = stored.upto;
    for (const storage::Record& record : stored.tail) {
      // Sequence numbers also skip after each load, but almost always by far more.
      const std::uint64_t step = record.seq - std::exchange(previous, record.seq);
      hole = hole || (step > 1 && step <= kFreshRowsMax);
    }
    if (hole) return storage::damage_error("an update is missing or on a damaged page");
    return {};
  }

  Database& database_;
  Rows rows_;
  QueryRowReader query_rows_{database_};
  bool has_query_rows_ = false;
  Rows::Authors authors_;
  UrlTable objects_;
  /// The object id of each URL.
  std::unordered_map<std::string, std::int64_t> newest_;
  /// By object id: the newest row of `fresh_head`, and the readable rows of `log`.
  std::unordered_map<std::int64_t, std::int64_t> heads_;
  std::unordered_map<std::int64_t, std::vector<std::int64_t>> updates_;
  /// Rows of unknown objects are unreadable.
  bool heads_lost_ = false;
  bool updates_lost_ = false;
  Findings findings_;
};

/// Fills a new database, with every row indexed.
class Importer {
 public:
  Importer(Database& database, Names identities)
      : database_(database), identities_(std::move(identities)) {}

  Result<void> begin() {
    SYNCLINE_TRY(snapshots_.prepare(database_));
    SYNCLINE_TRY(database_.prepare({{object_, "INSERT INTO object VALUES(?1,?2,?3,?4)"},
                                    {log_, "INSERT INTO log VALUES(?1,?2,?3,?4,?5,?6,?7)"},
                                    {entry_, "INSERT INTO entry VALUES(?1,?2)"}}));
    return database_.execute("BEGIN");
  }

  Result<void> add(const Salvaged& object) {
    const ObjectKey key{++last_object_, object.damage.url};
    const storage::Stored& stored = object.stored;
    object_.bind(1, key.id).bind(2, key.url).bind(3, stored.head);
    SYNCLINE_TRY(object_.bind(4, std::int64_t{head_checksum(key.url, stored.head)}).run());
    const bool has_content = stored.upto != 0 || !stored.snapshot.empty() || !stored.tail.empty();
    if (!object.damage.problem.empty() && !has_content)
      return snapshots_.mark_damaged(key, object.damage.problem);
    if (stored.upto != 0 || !stored.snapshot.empty())
      SYNCLINE_TRY(snapshots_.write(key, stored.upto, stored.snapshot));
    for (const storage::Record& record : stored.tail) {
      SYNCLINE_TRY_ASSIGN(author, identities_.intern(record.author));
      SYNCLINE_TRY(
          insert_update(log_, {.row = ++last_row_, .object = key.id, .author = author}, record));
      SYNCLINE_TRY(entry_.bind(1, key.id).bind(2, last_row_).run());
    }
    return {};
  }

  Result<void> commit() {
    return database_.execute("UPDATE state SET indexed=" + std::to_string(last_row_) + ";COMMIT");
  }

 private:
  Database& database_;
  Names identities_;
  Snapshots snapshots_;
  Statement object_, log_, entry_;
  std::int64_t last_object_ = 0;
  std::int64_t last_row_ = 0;
};

}  // namespace

Result<Findings> salvage(Database& database, const SalvageVisitor& visit,
                         const KeySelection& select) {
  SYNCLINE_TRY(database.execute("BEGIN"));
  Result<Findings> findings = Salvage(database).run(visit, select);
  static_cast<void>(database.execute("ROLLBACK"));
  return findings;
}

Result<void> salvage_keys(Database& database, const std::function<void(const KeyReader&)>& use) {
  SYNCLINE_TRY(database.execute("BEGIN"));
  Salvage pass(database);
  Result<void> prepared = pass.prepare();
  if (prepared.ok()) use([&pass](const std::string& key) { return pass.read_key(key); });
  static_cast<void>(database.execute("ROLLBACK"));
  return prepared;
}

Result<Findings> salvage_into(Database& source, const std::string& path,
                              const SalvageVisitor& inspect, const KeySelection& select) {
  SYNCLINE_TRY_ASSIGN(target, create_database(path));
  SYNCLINE_TRY_ASSIGN(identities, Names::open(target, "identity"));
  Importer importer(target, std::move(identities));
  SYNCLINE_TRY(importer.begin());
  const auto copy = [&](Salvaged& object) -> Result<void> {
    if (inspect) SYNCLINE_TRY(inspect(object));
    return importer.add(object);
  };
  SYNCLINE_TRY_ASSIGN(findings, salvage(source, copy, select));
  SYNCLINE_TRY(importer.commit());
  return std::move(findings);
}

}  // namespace syncline::adapters
