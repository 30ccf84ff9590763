#include "adapters/sqlite/reader.hpp"

#include <algorithm>
#include <chrono>
#include <span>
#include <utility>

#include "adapters/sqlite/tuning.hpp"
#include "base/glob.hpp"
#include "base/log.hpp"
#include "storage/contents.hpp"

namespace syncline::adapters {

using storage::ListEntry;
using storage::Stored;

/// A read transaction: every statement in it sees one state.
class Reader::Transaction {
 public:
  static Result<Transaction> begin(Database& database) {
    SYNCLINE_TRY(database.execute("BEGIN"));
    return Transaction(database);
  }
  Transaction(Transaction&& other) noexcept : database_(std::exchange(other.database_, nullptr)) {}
  Transaction& operator=(Transaction&&) = delete;
  ~Transaction() {
    if (database_ != nullptr) static_cast<void>(database_->execute("ROLLBACK"));
  }

 private:
  explicit Transaction(Database& database) : database_(&database) {}

  Database* database_;
};

Result<std::unique_ptr<Reader>> Reader::start(Database database, Fresh& fresh, Progress& progress,
                                              Writer& writer, CheckSnapshot check_snapshot) {
  std::unique_ptr<Reader> reader(new Reader(std::move(database), fresh, progress, writer));
  reader->check_snapshot_ = std::move(check_snapshot);
  SYNCLINE_TRY(reader->prepare());
  reader->thread_ = std::thread([self = reader.get()] { self->run(); });
  return reader;
}

Reader::~Reader() {
  calls_.stop();
  if (thread_.joinable()) thread_.join();
}

Result<void> Reader::prepare() {
  // 1 MB holds the indexes of 30,000 objects. A snapshot is read once, and each commit empties this
  // cache anyway.
  SYNCLINE_TRY(database_.execute("PRAGMA cache_size=-1024"));
  SYNCLINE_TRY(rows_.prepare(database_));
  SYNCLINE_TRY(sizes_.prepare(database_));
  return database_.prepare(
      {{statements_.object, "SELECT id FROM object WHERE url = ?1"},
       {statements_.objects, "SELECT url, id FROM object WHERE url >= ?1 ORDER BY url"}});
}

template <typename Read>
auto Reader::with_repair(Read read) -> decltype(read()) {
  const int repairs = fresh_.repairs;
  auto result = read();
  if (result.ok() || !is_corruption(result.error())) return result;
  if (writer_.repair_for_reader(repairs)) result = read();
  if (!result.ok()) return port_error(result.error());
  return result;
}

template <typename Urls, typename Visit>
Result<void> Reader::look_up(const Urls& urls, Visit visit) {
  std::vector<std::pair<ObjectKey, Fresh::Object>> objects;
  std::unique_lock begin(fresh_.mutex);
  SYNCLINE_TRY_ASSIGN(transaction, Transaction::begin(database_));
  static_cast<void>(transaction);
  for (const std::string_view url : urls) {
    const StatementScope scope(statements_.object);
    SYNCLINE_TRY_ASSIGN(exists, statements_.object.bind(1, url).step());
    if (!exists) continue;
    const ObjectKey object{statements_.object.integer(0), url};
    const auto fresh = fresh_.objects.find(object.id);
    objects.emplace_back(object, fresh == fresh_.objects.end() ? Fresh::Object() : fresh->second);
  }
  begin.unlock();
  for (const auto& [object, fresh] : objects) SYNCLINE_TRY(visit(object, fresh));
  return {};
}

void Reader::run() {
  std::deque<ListCall> lists;
  while (!calls_.stopped()) {
    for (ReadCall& call : lists.empty() ? calls_.take() : calls_.take_now()) {
      if (const auto* const load = std::get_if<LoadCall>(&call))
        answer(*load);
      else if (const auto* const small = std::get_if<SmallCall>(&call))
        answer(*small);
      else if (const auto* const rows = std::get_if<RowsCall>(&call))
        answer(*rows);
      else
        lists.push_back(std::get<ListCall>(std::move(call)));
    }
    if (lists.empty()) continue;
    ListCall list = std::move(lists.front());
    lists.pop_front();
    if (!go_on(list)) lists.push_back(std::move(list));
  }
}

void Reader::answer(const LoadCall& call) {
  progress_.wait_for(call.after);
  call.caller->report(
      [number = call.call, result = with_repair([&] { return load(call.object); })](
          Callbacks& callbacks) mutable { callbacks.loads.answer(number, std::move(result)); });
}

void Reader::answer(const SmallCall& call) {
  progress_.wait_for(call.after);
  call.caller->report(
      [number = call.call, result = with_repair([&] { return read_small(call); })](
          Callbacks& callbacks) mutable { callbacks.pages.answer(number, std::move(result)); });
}

void Reader::answer(const RowsCall& call) {
  progress_.wait_for(call.after);
  const auto read = [&]() -> Result<std::vector<Bytes>> {
    if (!fresh_.has_query_rows) return std::vector<Bytes>(call.urls.size());
    return query_rows_.read(call.urls);
  };
  call.caller->report(
      [number = call.call, result = with_repair(read)](Callbacks& callbacks) mutable {
        callbacks.rows.answer(number, std::move(result));
      });
}

/// Gives a list its turn. True: it is answered.
bool Reader::go_on(ListCall& list) {
  progress_.wait_for(list.after);
  const Result<bool> done = with_repair([&] { return look_on(list); });
  if (done.ok() && !*done) return false;
  Result<std::vector<ListEntry>> result = std::move(list.found);
  if (!done.ok()) result = done.error();
  list.caller->report([number = list.call, result = std::move(result)](Callbacks& callbacks) {
    callbacks.lists.answer(number, result);
  });
  return true;
}

Result<std::optional<Stored>> Reader::load(const std::string& object) {
  std::unique_lock begin(fresh_.mutex);
  SYNCLINE_TRY_ASSIGN(transaction, Transaction::begin(database_));
  static_cast<void>(transaction);
  const StatementScope scope(statements_.object);
  SYNCLINE_TRY_ASSIGN(exists, statements_.object.bind(1, object).step());
  if (!exists) return std::optional<Stored>();
  const std::int64_t id = statements_.object.integer(0);
  const auto found = fresh_.objects.find(id);
  const Fresh::Object fresh = found == fresh_.objects.end() ? Fresh::Object{} : found->second;
  begin.unlock();

  if (const std::uint64_t bytes = check_snapshot_ ? rows_.snapshots().size({id, object}) : 0)
    SYNCLINE_TRY(check_snapshot_(bytes));
  Result<Stored> stored = load_parts({id, object}, fresh);
  if (!stored.ok()) return explained(object, stored.error());
  return std::optional(*std::move(stored));
}

Result<Stored> Reader::load_parts(ObjectKey object, const Fresh::Object& fresh) {
  Stored stored;
  SYNCLINE_TRY(rows_.snapshots().read(object, stored));
  SYNCLINE_TRY_ASSIGN(head, rows_.head(object, fresh.head));
  stored.head = std::move(head);
  SYNCLINE_TRY_ASSIGN(rows, rows_.indexed(object));
  rows.insert(rows.end(), fresh.rows.begin(), fresh.rows.end());
  stored.tail.reserve(rows.size());
  Rows::Authors authors;
  for (const std::int64_t row : rows) {
    SYNCLINE_TRY_ASSIGN(record, rows_.update(object, row, authors));
    if (!record) return storage::damage_error("an update is missing");
    stored.tail.push_back(*std::move(record));
  }
  return stored;
}

Result<storage::SmallPage> Reader::read_small(const SmallCall& call) {
  storage::SmallPage page{.objects = {}, .as_of = call.after};
  std::size_t room = storage::kSmallPageBytes;
  const auto add = [&](ObjectKey object, const Fresh::Object& fresh) -> Result<void> {
    if (room == 0) return {};
    const Result<std::size_t> added = add_small(page, object, fresh);
    // A load says what is wrong with it.
    if (!added.ok() && is_corruption(added.error())) return added.error();
    if (added.ok()) room -= std::min(room, *added);
    return {};
  };
  for (std::span<const std::string> left = call.urls; !left.empty();) {
    const std::size_t count = std::min(left.size(), kLookUpsAtOnce);
    SYNCLINE_TRY(look_up(left.first(count), add));
    left = left.subspan(count);
  }
  return page;
}

Result<std::size_t> Reader::add_small(storage::SmallPage& page, ObjectKey object,
                                      const Fresh::Object& fresh) {
  const auto sizes = sizes_.measure(object, rows_.snapshots(), fresh.rows);
  const std::uint64_t bytes = sizes ? sizes->snapshot + sizes->log + sizes->folded : 0;
  if (!sizes || bytes > storage::kSmallStoredBytes) return std::size_t{0};
  SYNCLINE_TRY_ASSIGN(stored, load_parts(object, fresh));
  page.objects.push_back({std::string(object.url), std::move(stored), {}, object.id});
  return static_cast<std::size_t>(bytes) + page.objects.back().stored.head.size();
}

/// Looks at some more objects, in a transaction of its own. True: that was all.
Result<bool> Reader::look_on(ListCall& call) {
  if (call.limit == 0) return true;
  if (call.among) return look_among(call);
  // What the glob says before its first wildcard bounds the range of the index that is looked at.
  const std::string prefix = call.glob.substr(0, std::min(call.glob.find('*'), call.glob.size()));
  Statement& select = statements_.objects;
  const StatementScope scope(select);
  // The first string after `after` in byte order is itself with a zero byte.
  const std::string from = std::max(prefix, call.after_object + '\0');
  select.bind(1, from);

  std::unordered_map<std::int64_t, std::int64_t> heads;
  std::unordered_map<std::int64_t, std::vector<std::int64_t>> fresh_rows;
  std::unique_lock begin(fresh_.mutex);
  SYNCLINE_TRY_ASSIGN(transaction, Transaction::begin(database_));
  static_cast<void>(transaction);
  SYNCLINE_TRY_ASSIGN(first, select.step());
  for (const auto& [id, fresh] : fresh_.objects) {
    if (fresh.head != 0) heads.emplace(id, fresh.head);
    if (call.measures) fresh_rows.emplace(id, fresh.rows);
  }
  begin.unlock();
  const auto end = std::chrono::steady_clock::now() + kListTurn;

  bool more = first;
  while (more && call.found.size() < call.limit) {
    const std::string_view url = select.text(0);
    if (!url.starts_with(prefix)) break;
    if (call.glob.empty() || glob_match(call.glob, url)) {
      const ObjectKey object{select.integer(1), url};
      const auto fresh = heads.find(object.id);
      SYNCLINE_TRY(add_head(call, object, fresh == heads.end() ? 0 : fresh->second));
      if (call.measures) {
        const auto rows = fresh_rows.find(object.id);
        call.found.back().sizes =
            sizes_.measure(object, rows_.snapshots(),
                           rows == fresh_rows.end() ? std::span<std::int64_t>() : rows->second);
      }
    }
    if (std::chrono::steady_clock::now() >= end) {
      call.after_object = url;
      return false;
    }
    SYNCLINE_TRY_ASSIGN(next, select.step());
    more = next;
  }
  return true;
}

/// The same for a list of named objects.
Result<bool> Reader::look_among(ListCall& call) {
  const auto end = std::chrono::steady_clock::now() + kListTurn;
  auto next = std::ranges::upper_bound(*call.among, call.after_object);
  for (bool has_time = true; next != call.among->end() && call.found.size() < call.limit;) {
    if (!has_time) return false;
    const std::size_t wanted = std::min(kLookUpsAtOnce, call.limit - call.found.size());
    std::vector<std::string_view> urls;
    for (; next != call.among->end() && urls.size() < wanted && has_time; ++next) {
      if (glob_match(call.glob, *next)) urls.emplace_back(*next);
      has_time = std::chrono::steady_clock::now() < end;
    }
    SYNCLINE_TRY(look_up(urls, [&](ObjectKey object, const Fresh::Object& fresh) {
      return add_head(call, object, fresh.head);
    }));
    call.after_object = *std::prev(next);
  }
  return true;
}

Result<void> Reader::add_head(ListCall& call, ObjectKey object, std::int64_t fresh_head) {
  Result<Bytes> head = rows_.head(object, fresh_head);
  if (!head.ok() && head.error().reason() != storage::kDamaged) return head.error();
  // One damaged object must not hide the others; loading it says what is wrong.
  if (!head.ok()) log::error("storage", explained(object.url, head.error()).message());
  call.after_object = object.url;
  call.found.push_back({std::string(object.url), head.ok() ? *std::move(head) : Bytes()});
  return {};
}

Error Reader::explained(std::string_view object, const Error& error) const {
  if (error.reason() != storage::kDamaged) return error;
  return storage::damage_error("storage: " + database_.path() + ": " + std::string(object) +
                               " is damaged: " + error.message() + "; see `syncline check FILE`");
}

}  // namespace syncline::adapters
