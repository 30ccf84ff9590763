#include "sync/lists/stored_rows.hpp"

#include <ranges>
#include <utility>

#include "base/fnv.hpp"
#include "encoding/lib0.hpp"
#include "sync/offline/row_fields.hpp"

namespace syncline::sync {
namespace {

/// 0.7 would change copies without their rows. It refuses a table of this format.
constexpr std::uint8_t kRowsFormat = kLocalFormat + 1;
constexpr std::size_t kShards = 64;
/// Two rows among the heads: the numbers of the shards, and the keys of the tables of 0.7 that are
/// yet to be erased.
constexpr const char* kShardsRow = "shards";
constexpr const char* kEarlierRow = "earlier";

enum RowFlag : std::uint8_t {
  kHiddenBits = 3,
  kIsCache = 4,
  kHasCopy = 8,
  kIsWhole = 16,
  kHasUnsent = 32,
  kIsPlain = 64,
};

std::size_t shard_of(const std::string& url) { return mix_bits(fnv1a_64(url)) % kShards; }

void write_paths(encoding::Writer& writer, const Paths& paths) {
  writer.var_uint(paths.texts().size());
  for (const std::string& text : paths.texts()) writer.var_bytes(view_of(text));
}

/// Neighbouring rows have the same paths, and share them through `last`.
Paths read_paths(encoding::Reader& reader, Paths& last) {
  std::vector<std::string> texts;
  for (std::uint64_t left = reader.var_uint(); left > 0 && !reader.failed(); --left)
    texts.emplace_back(text_of(reader.var_bytes()));
  if (texts != last.texts()) last = Paths(std::move(texts));
  return last;
}

Bytes encode_row(const Row& row, const std::map<ListId, ListHead>& heads) {
  const Row::Copy copy = row.copy.value_or(Row::Copy());
  const auto flag = [](bool is_set, RowFlag bit) { return is_set ? bit : 0; };
  encoding::Writer writer;
  writer.u8(static_cast<std::uint8_t>(
      static_cast<int>(row.hidden) | flag(row.is_cache, kIsCache) |
      flag(row.copy.has_value(), kHasCopy) | flag(copy.is_whole, kIsWhole) |
      flag(copy.has_unsent, kHasUnsent) | flag(copy.is_plain, kIsPlain)));
  writer.any(row.about);
  writer.any(row.value);
  write_paths(writer, row.paths);
  writer.var_bytes(view_of(row.stamp));
  writer.var_bytes(view_of(row.wanted));
  if (row.copy) {
    writer.var_uint(copy.seq);
    write_paths(writer, copy.held);
  }
  for (const auto& [list, hash] : row.lists) {
    if (!heads.contains(list)) continue;
    writer.var_uint(list);
    writer.var_bytes(hash ? ByteView(*hash) : ByteView());
  }
  return writer.take();
}

std::optional<Row> decode_row(std::string_view url, ByteView bytes, Paths& last_paths) {
  encoding::Reader reader(bytes);
  const std::uint8_t flags = reader.u8();
  Row row{.url = std::string(url), .about = reader.any(), .value = reader.any()};
  row.hidden = std::min(static_cast<Row::Hidden>(flags & kHiddenBits), Row::Hidden::kGone);
  row.is_cache = (flags & kIsCache) != 0;
  row.paths = read_paths(reader, last_paths);
  row.stamp = text_of(reader.var_bytes());
  row.wanted = text_of(reader.var_bytes());
  if ((flags & kHasCopy) != 0) {
    const std::uint64_t seq = reader.var_uint();
    row.copy = {.held = read_paths(reader, last_paths),
                .is_whole = (flags & kIsWhole) != 0,
                .has_unsent = (flags & kHasUnsent) != 0,
                .is_plain = (flags & kIsPlain) != 0,
                .seq = seq,
                .is_current = seq != 0};
  }
  while (!reader.at_end() && !reader.failed()) {
    Row::Listing& listing = row.lists.emplace_back(Row::Listing{reader.var_uint()});
    if (const ByteView hash = reader.var_bytes(); hash.size() == sizeof(bus::EntryHash))
      std::ranges::copy(hash, listing.hash.emplace().begin());
  }
  if (reader.failed() || !row.about.is_object() || !row.value.is_object()) return std::nullopt;
  return row;
}

/// Returns the elements of a row or a member that is a list.
Value::Array items_of(Value list) {
  return list.is_array() ? std::move(list).items() : Value::Array();
}

}  // namespace

StoredRows::StoredRows(const JournalPorts& ports, RowTable& table)
    : ports_(ports), table_(table), heads_(ports, "syncline:lists", kRowsFormat) {}

RecordTable& StoredRows::shard(std::size_t number) {
  if (const auto found = shards_.find(number); found != shards_.end()) return found->second;
  return shards_.try_emplace(number, ports_, "syncline:rows/" + std::to_string(number), kRowsFormat)
      .first->second;
}

// ---- reading ----

void StoredRows::read(Finished done) {
  heads_.read([this, done = std::move(done)](const Result<void>& read) {
    if (!read.ok()) return done(read);
    if (heads_.stored_format() != kRowsFormat) return migrate(done);
    read_heads();
    erase_earlier_tables();
    const Value::Array listed = items_of(heads_.get(kShardsRow));
    std::vector<std::size_t> numbers;
    for (std::size_t number = 0; number < kShards; ++number)
      if (std::ranges::count(listed, Value(number)) > 0) numbers.push_back(number);
    read_shards(std::move(numbers), done);
  });
}

void StoredRows::read_heads() {
  for (const auto& [key, bytes] : heads_.rows()) {
    const Value stored = heads_.get(key);
    if (!stored.is_object()) continue;
    Result<ListSelector> selector = ListSelector::from_key(encoding::Reader(view_of(key)).any());
    if (!selector.ok()) continue;
    ListHead head = head_from(*std::move(selector), stored);
    for (const Value& start : items_of(field_in(stored, "starts")))
      if (start.is_string()) head.starts.push_back(start.string());
    table_.heads.emplace(number_in(stored, "number"), std::move(head));
  }
}

void StoredRows::read_shards(std::vector<std::size_t> numbers, Finished done) {
  if (numbers.empty()) {
    decode_rows();
    return done({});
  }
  RecordTable& next = shard(numbers.back());
  numbers.pop_back();
  next.read([this, numbers = std::move(numbers), done = std::move(done)](const Result<void>& read) {
    read.ok() ? read_shards(numbers, done) : done(read);
  });
}

/// In the order of their URLs, so that a scan reads memory in order.
void StoredRows::decode_rows() {
  std::vector<std::pair<std::string_view, ByteView>> all;
  for (const RecordTable& table : shards_ | std::views::values)
    all.insert(all.end(), table.rows().begin(), table.rows().end());
  std::ranges::stable_sort(all, {}, &decltype(all)::value_type::first);
  Paths last_paths = Paths::all();
  for (const auto& [url, bytes] : all)
    if (std::optional<Row> row = decode_row(url, bytes, last_paths))
      table_.rows.emplace_hint(table_.rows.end(), url, *std::move(row));
}

void StoredRows::migrate(Finished done) {
  earlier_ = std::make_unique<EarlierLists>(ports_, heads_);
  earlier_->read([this, done = std::move(done)](const Result<void>& read) {
    if (!read.ok()) return done(read);
    const Value::Array keys = earlier_->keys();
    table_ = earlier_->convert();
    ports_.executor.post(scope_.bind([this] { earlier_.reset(); }));
    if (heads_.rows().empty()) {
      erase_tables(keys);
      return done({});
    }
    heads_.clear();
    for (const auto& [url, row] : table_.rows) write(row);
    for (const auto& [id, head] : table_.heads) write(id, head);
    heads_.set(kEarlierRow, keys);
    // Until the heads are replaced, a start converts the same tables again.
    commit();
    heads_.save([this](const Result<void>& saved) {
      if (saved.ok()) erase_earlier_tables();
    });
    done({});
  });
}

void StoredRows::erase_earlier_tables() {
  erase_tables(items_of(heads_.get(kEarlierRow)));
  heads_.erase(kEarlierRow);
}

void StoredRows::erase_tables(const Value::Array& keys) const {
  for (const Value& key : keys)
    if (key.is_string() && is_own_key(key.string())) RecordTable(ports_, key.string()).clear();
}

// ---- writing ----

void StoredRows::write(const Row& row) {
  const std::size_t before = shards_.size();
  shard(shard_of(row.url)).set_bytes(row.url, encode_row(row, table_.heads));
  if (shards_.size() == before) return;
  Value::Array numbers;
  for (const std::size_t number : shards_ | std::views::keys) numbers.emplace_back(number);
  heads_.set(kShardsRow, std::move(numbers));
}

void StoredRows::erase_row(const std::string& url) {
  if (const auto found = shards_.find(shard_of(url)); found != shards_.end())
    found->second.erase(url);
}

void StoredRows::write(ListId id, const ListHead& head) {
  heads_.set(head.selector.key, Value::object({{"number", id},
                                               {"time_ms", head.time_ms},
                                               {"more", head.more},
                                               {"total", head.total ? Value(*head.total) : Value()},
                                               {"size", head.size},
                                               {"starts", head.starts}}));
}

void StoredRows::commit() {
  for (auto& [number, table] : shards_) table.commit();
  heads_.commit();
}

void StoredRows::await_writes(std::function<void()> done) {
  if (heads_.is_saved() &&
      std::ranges::all_of(shards_ | std::views::values, &RecordTable::is_saved))
    return done();
  commit();
  // A storage answers in order.
  ports_.storage.list({}, {}, 0, scope_.bind([done = std::move(done)](const auto&) { done(); }));
}

}  // namespace syncline::sync
