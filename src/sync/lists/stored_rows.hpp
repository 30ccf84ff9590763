// StoredRows: the rows and the heads of lists in a data file (docs/internals/formats.md#rows).
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "sync/lists/earlier_lists.hpp"

namespace syncline::sync {

/// The changes of one turn are written together. Identity. Thread: the executor.
class StoredRows {
 public:
  /// `table` must outlive it.
  StoredRows(const JournalPorts& ports, RowTable& table);

  /// Fills the table, and converts the lists of 0.7. Errors: as RecordTable::read().
  void read(Finished done);

  void write(const Row& row);
  void erase_row(const std::string& url);
  void write(ListId id, const ListHead& head);
  void erase_head(const ListHead& head) { heads_.erase(head.selector.key); }
  /// Appends the changes now, ahead of what the caller appends next.
  void commit();
  /// Calls back when the storage has answered for the changes so far. It may do so at once.
  void await_writes(std::function<void()> done);

 private:
  RecordTable& shard(std::size_t number);
  /// Reads the last of `numbers`, and then the rest.
  void read_shards(std::vector<std::size_t> numbers, Finished done);
  void decode_rows();
  void read_heads();
  void migrate(Finished done);
  void erase_earlier_tables();
  void erase_tables(const Value::Array& keys) const;

  const JournalPorts ports_;
  RowTable& table_;
  RecordTable heads_;
  std::map<std::size_t, RecordTable> shards_;
  std::unique_ptr<EarlierLists> earlier_;
  CallbackScope scope_;
};

}  // namespace syncline::sync
