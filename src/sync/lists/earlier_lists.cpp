#include "sync/lists/earlier_lists.hpp"

#include <utility>

#include "encoding/lib0.hpp"
#include "query/tuning.hpp"
#include "sync/lists/list_messages.hpp"
#include "sync/offline/row_fields.hpp"

namespace syncline::sync {
namespace {

/// 0.7 has stored the default limit of a kept list as 10,000, which now stands for itself.
Result<ListSelector> earlier_selector(Value key) {
  if (key.is_array() && key.items().size() == 6 && key[5] == Value(true) &&
      key[2] == Value(query::kLimitMax))
    key[2] = 0;
  return ListSelector::from_key(key);
}

/// The row gets no hash, since the hub's entries now have stamps.
void add_earlier_entry(Row& row, const HubEntry& entry, ListId list, const Paths& paths) {
  row.url = entry.url;
  for (const auto& [name, member] : entry.about.members())
    if (name != "version") row.about.set(name, member);
  if (!entry.stamp.empty()) row.stamp = entry.stamp;
  row.lists.push_back({list});
  if (entry.error) return;
  row.value = paths.replace(row.value, entry.value);
  row.paths = row.paths.with(paths);
}

void add_note(Row& row, const Value& note) {
  row.is_cache = flag_in(note, "cache");
  for (const char* const time : {"created_ms", "changed_ms"})
    if (number_in(note, time) > 0 && row.about.find(time) == nullptr)
      row.about.set(time, number_in(note, time));
  if (!flag_in(note, "gone")) return;
  row.hidden = Row::Hidden::kGone;
  row.value = Value::object();
  row.paths = {};
}

}  // namespace

ListHead head_from(ListSelector selector, const Value& stored) {
  ListHead head{.selector = std::move(selector),
                .size = static_cast<std::uint64_t>(number_in(stored, "size")),
                .more = flag_in(stored, "more"),
                .time_ms = number_in(stored, "time_ms")};
  if (field_in(stored, "total").is_number()) head.total = number_in(stored, "total");
  return head;
}

EarlierLists::Page::Page(const JournalPorts& ports, Value its_query, Value its_head)
    : query(std::move(its_query)),
      head(std::move(its_head)),
      entries(ports, "syncline:list/" + std::to_string(number_in(head, "number"))) {}

EarlierLists::EarlierLists(const JournalPorts& ports, const RecordTable& heads)
    : notes_(ports, "syncline:notes") {
  for (const auto& [key, bytes] : heads.rows())
    pages_.emplace_back(ports, encoding::Reader(view_of(key)).any(), heads.get(key));
  pages_.sort([](const Page& a, const Page& b) {
    return number_in(a.head, "time_ms") < number_in(b.head, "time_ms");
  });
}

void EarlierLists::read_from(std::list<Page>::iterator page, Finished done) {
  if (page == pages_.end()) return notes_.read(std::move(done));
  page->entries.read([this, page, done = std::move(done)](const Result<void>& read) {
    read.ok() ? read_from(std::next(page), done) : done(read);
  });
}

RowTable EarlierLists::convert() const {
  RowTable table;
  for (const Page& page : pages_) {
    Result<ListSelector> selector = earlier_selector(page.query);
    if (!selector.ok() || page.head.find("time_ms") == nullptr) continue;
    const auto id = static_cast<ListId>(number_in(page.head, "number"));
    for (const auto& [url, bytes] : page.entries.rows())
      add_earlier_entry(table.rows[url], entry_from({url, page.entries.get(url)}), id,
                        selector->paths);
    ListHead head = head_from(*std::move(selector), page.head);
    head.size = page.entries.rows().size();
    head.more |= page.entries.was_damaged();
    table.heads.emplace(id, std::move(head));
  }
  if (pages_.empty()) return table;
  for (const auto& [url, bytes] : notes_.rows()) {
    const Value note = notes_.get(url);
    if (flag_in(note, "gone") && !table.rows.contains(url)) continue;
    add_note(table.rows.try_emplace(url, Row{.url = url}).first->second, note);
  }
  return table;
}

Value::Array EarlierLists::keys() const {
  Value::Array all;
  for (const Page& page : pages_) all.emplace_back(page.entries.key());
  if (!notes_.rows().empty()) all.emplace_back(notes_.key());
  return all;
}

}  // namespace syncline::sync
