#include "table/queries/row_cache.hpp"

#include <algorithm>
#include <utility>

#include "stored/read_head.hpp"

namespace syncline::table {
namespace {

/// What the allocator and a container add to one allocation.
constexpr std::uint64_t kNodeBytes = 32;

std::uint64_t heap_bytes(const Value& value) {
  std::uint64_t bytes = kNodeBytes;
  if (value.is_string()) return bytes + value.string().capacity();
  if (value.kind() == Value::Kind::kBinary) return bytes + value.binary().capacity();
  if (value.is_array()) {
    bytes += value.items().capacity() * sizeof(Value);
    for (const Value& item : value.items()) bytes += heap_bytes(item);
  } else if (value.is_object()) {
    bytes += value.members().capacity() * sizeof(Value::Member);
    for (const auto& [key, member] : value.members()) bytes += key.size() + heap_bytes(member);
  }
  return bytes;
}

/// A cell itself has 64 bytes, and a vector may have room for twice as many.
std::uint64_t cell_bytes(const SightKey& sight, const Value& value) {
  return 96 + (sight ? sight->size() : 0) + heap_bytes(value);
}

/// Decoded rules and members take several times their encoding.
std::uint64_t rights_bytes(const std::string& encoded) {
  return sizeof(stored::Head) + 2 * kNodeBytes + 8 * encoded.size();
}

std::string_view text_of_key(const SightKey& sight) {
  return sight ? text_of(*sight) : std::string_view();
}

}  // namespace

std::vector<RowCache::Row::Cell>::const_iterator RowCache::Row::place_of(
    ColumnId column, const SightKey& sight) const {
  return std::ranges::partition_point(cells_, [&](const Cell& one) {
    return one.column != column ? one.column < column : text_of_key(one.sight) < text_of_key(sight);
  });
}

const Value* RowCache::Row::cell(ColumnId column, const SightKey& sight) const {
  const auto at = place_of(column, sight);
  const bool is_there =
      at != cells_.end() && at->column == column && text_of_key(at->sight) == text_of_key(sight);
  return is_there ? &at->value : nullptr;
}

RowCache::~RowCache() {
  for (const auto& [url, row] : rows_) release(*row);
  for (const auto& [encoded, rights] : rights_)
    space_.give_back(*rights.account, rights_bytes(encoded));
}

std::shared_ptr<RowCache::Row> RowCache::row(std::string_view url) {
  if (next_ != rows_.end() && next_->first == url) return (next_++)->second;
  next_ = rows_.lower_bound(url);
  if (next_ != rows_.end() && next_->first == url) return (next_++)->second;
  auto added = std::make_shared<Row>(std::string(url));
  const std::uint64_t bytes = sizeof(Row) + url.size() + 5 * kNodeBytes;
  if (auto account = space_.account_of(url); space_.try_take(*account, bytes)) {
    added->bytes_ = bytes;
    added->account_ = std::move(account);
    rows_.emplace_hint(next_, added->url, added);
  }
  return added;
}

void RowCache::set_rights(Row& row, ByteView stored) {
  row.head_hash = room::hash_of_head(stored);
  Result<stored::Head> head = stored::read_head(row.url, stored);
  if (!head.ok() || head->deleted_ms) return;
  stored::Head rights = room::rights_of(*std::move(head));
  std::string encoded(text_of(rights.encode()));
  if (!use_known_rights(row, encoded)) add_rights(row, std::move(encoded), std::move(rights));
}

bool RowCache::set_rights(Row& row, const room::StoredRow& stored) {
  row.head_hash = stored.head_hash;
  std::string encoded(text_of(stored.rights));
  if (use_known_rights(row, encoded)) return true;
  Result<stored::Head> rights = stored::Head::decode(stored.rights);
  if (rights.ok()) add_rights(row, std::move(encoded), *std::move(rights));
  return row.rights != nullptr;
}

bool RowCache::use_known_rights(Row& row, const std::string& encoded) const {
  const auto known = rights_.find(encoded);
  if (known != rights_.end()) row.rights = known->second.head;
  return known != rights_.end();
}

void RowCache::add_rights(Row& row, std::string encoded, stored::Head rights) {
  row.rights = std::make_shared<stored::Head>(std::move(rights));
  if (row.bytes_ == 0) return;
  if (space_.try_take(*row.account_, rights_bytes(encoded)))
    rights_.emplace(std::move(encoded), Rights{row.rights, row.account_});
  else
    drop(row.url);
}

void RowCache::put(Row& row, ColumnId column, const SightKey& sight, Value value) {
  if (row.bytes_ == 0 || row.cell(column, sight) != nullptr) return;
  const std::uint64_t bytes = cell_bytes(sight, value);
  if (!space_.try_take(*row.account_, bytes)) return;
  row.bytes_ += bytes;
  row.cells_.insert(row.place_of(column, sight), {column, sight, std::move(value)});
}

void RowCache::release(Row& row) {
  row.cells_ = std::vector<Row::Cell>();
  space_.give_back(*std::exchange(row.account_, nullptr), std::exchange(row.bytes_, 0));
}

void RowCache::drop(const std::string& url) {
  ++drops_;
  if (const auto dropped = rows_.extract(url)) release(*dropped.mapped());
  next_ = rows_.end();
}

void RowCache::drop_if(std::string_view prefix, FunctionRef<bool(const Row&)> is_dropped) {
  ++drops_;
  const std::size_t before = rows_.size();
  for (auto at = rows_.lower_bound(prefix); at != rows_.end() && at->first.starts_with(prefix);)
    if (const auto row = at++; is_dropped(*row->second)) release(*rows_.extract(row).mapped());
  if (rows_.size() == before) return;
  next_ = rows_.end();
  sweep();
}

void RowCache::erase_column(ColumnId column) {
  for (const auto& [url, row] : rows_) {
    const auto first = row->place_of(column, nullptr);
    const auto end = row->place_of(column + 1, nullptr);
    if (first == end) continue;
    std::uint64_t bytes = 0;
    for (auto at = first; at != end; ++at) bytes += cell_bytes(at->sight, at->value);
    row->cells_.erase(first, end);
    row->cells_.shrink_to_fit();
    row->bytes_ -= bytes;
    space_.give_back(*row->account_, bytes);
  }
}

void RowCache::sweep() {
  std::erase_if(rights_, [this](const auto& known) {
    if (known.second.head.use_count() > 1) return false;
    space_.give_back(*known.second.account, rights_bytes(known.first));
    return true;
  });
}

}  // namespace syncline::table
