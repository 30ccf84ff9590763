#include "sync/lists/stored_lists.hpp"

#include <algorithm>
#include <utility>

#include "encoding/lib0.hpp"
#include "sync/lists/list_messages.hpp"
#include "sync/offline/row_fields.hpp"

namespace syncline::sync {
namespace {

/// The key is not encrypted, so it has only a number.
std::string key_of_table(const Value& head) {
  return "syncline:list/" + std::to_string(number_in(head, "number"));
}

}  // namespace

std::string StoredLists::key_of(const std::string& glob, const WatchListOptions& options) {
  encoding::Writer writer;
  writer.any(Value::array({glob, options.after, limit_of(options), options.only,
                           query_options(options), options.keep}));
  return std::string(text_of(writer.bytes()));
}

std::vector<std::string> StoredLists::keys(std::optional<bool> keeps) const {
  std::multimap<std::int64_t, std::string, std::greater<>> by_time;
  for (const auto& [key, bytes] : heads_.rows())
    if (const Value head = heads_.get(key); !keeps || flag_in(head, "keep") == *keeps)
      by_time.emplace(number_in(head, "time_ms"), key);
  std::vector<std::string> sorted;
  for (auto& [time, key] : by_time) sorted.push_back(std::move(key));
  return sorted;
}

void StoredLists::open(const std::string& key, bool keeps,
                       std::function<void(Result<Table>)> done) {
  if (!heads_.rows().contains(key)) {
    const std::vector<std::string> others = keys(keeps);
    for (std::size_t at = tuning::kStoredListsMax - 1; at < others.size(); ++at) erase(others[at]);
    std::int64_t last = 0;
    for (const auto& [other, bytes] : heads_.rows())
      last = std::max(last, number_in(heads_.get(other), "number"));
    heads_.set(key, Value::object({{"number", last + 1}, {"keep", keeps}}));
    heads_.commit();
  }
  load(key, std::move(done));
}

void StoredLists::load(const std::string& key, std::function<void(Result<Table>)> done) {
  if (loading_.contains(key)) return loading_.at(key).waiting.push_back(std::move(done));
  if (Table known = tables_[key].lock())
    return ports_.executor.post(scope_.bind([known, done = std::move(done)] { done(known); }));
  const Table table = std::make_shared<RecordTable>(ports_, key_of_table(heads_.get(key)));
  tables_[key] = table;
  loading_[key] = {table, {std::move(done)}};
  table->read([this, key](const Result<void>& read) {
    const Loading loaded = std::move(loading_.extract(key).mapped());
    for (const auto& waiting : loaded.waiting)
      waiting(read.ok() ? Result<Table>(loaded.table) : read.error());
  });
}

std::optional<std::int64_t> StoredLists::restore(const std::string& key, const RecordTable& table,
                                                 HubPage& page) const {
  const Value head = heads_.get(key);
  if (head.find("time_ms") == nullptr) return std::nullopt;
  for (const auto& [url, bytes] : table.rows()) {
    encoding::Reader reader(bytes);
    HubPage::Row row{entry_from({url, reader.any()}), std::nullopt};
    if (const ByteView hash = reader.var_bytes(); hash.size() == sizeof(bus::EntryHash))
      std::ranges::copy(hash, row.hash.emplace().begin());
    if (!reader.failed()) page.rows[url] = std::make_shared<const HubPage::Row>(std::move(row));
  }
  page.more = flag_in(head, "more");
  if (field_in(head, "total").is_number()) page.total = number_in(head, "total");
  return number_in(head, "time_ms");
}

void StoredLists::write(const std::string& key, RecordTable& table, const HubPage& page,
                        const std::vector<std::string>& urls) {
  for (const std::string& url : urls) {
    const auto found = page.rows.find(url);
    if (found == page.rows.end()) {
      table.erase(url);
      continue;
    }
    const auto& [entry, hash] = *found->second;
    encoding::Writer writer;
    writer.any(listed_form(entry));
    writer.var_bytes(hash ? ByteView(*hash) : ByteView());
    table.set_bytes(url, writer.take());
  }
  table.commit();
  Value head = heads_.get(key);
  head.set("time_ms", ports_.clock.wall_ms());
  head.set("more", page.more);
  head.set("total", page.total ? Value(*page.total) : Value());
  heads_.set(key, head);
}

void StoredLists::erase(const std::string& key) {
  if (!heads_.rows().contains(key) || !tables_[key].expired()) return;
  RecordTable(ports_, key_of_table(heads_.get(key))).clear();
  tables_.erase(key);
  heads_.erase(key);
}

void StoredLists::remove(const std::string& key, Finished done) {
  erase(key);
  heads_.save(std::move(done));
}

void StoredLists::visit(bool only_kept, std::function<void(const RecordTable&)> visit,
                        Finished done) {
  std::vector<std::string> left = keys(only_kept ? std::optional(true) : std::nullopt);
  std::ranges::reverse(left);
  visit_rest(std::move(left), std::move(visit), std::move(done));
}

void StoredLists::visit_rest(std::vector<std::string> left,
                             std::function<void(const RecordTable&)> visit, Finished done) {
  while (!left.empty() && !heads_.rows().contains(left.back())) left.pop_back();
  if (left.empty()) return done({});
  const std::string key = std::move(left.back());
  left.pop_back();
  load(key, [this, left = std::move(left), visit = std::move(visit),
             done = std::move(done)](const Result<Table>& table) {
    if (!table.ok()) return done(table.error());
    visit(**table);
    visit_rest(left, visit, done);
  });
}

}  // namespace syncline::sync
