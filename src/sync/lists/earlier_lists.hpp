// EarlierLists: converts the stored pages and the notes of a data file of 0.7 to rows.
#pragma once

#include <functional>
#include <list>

#include "sync/lists/row.hpp"
#include "sync/offline/record_table.hpp"

namespace syncline::sync {

/// Reads the members that a stored head has had since 0.7.
ListHead head_from(ListSelector selector, const Value& stored);

/// Identity. Thread: the executor.
class EarlierLists {
 public:
  /// `heads` has been read.
  EarlierLists(const JournalPorts& ports, const RecordTable& heads);

  /// Reads the other tables. Errors: as RecordTable::read().
  void read(Finished done) { read_from(pages_.begin(), std::move(done)); }
  /// Returns what they amount to. Without a list, no copy needs a row.
  RowTable convert() const;
  /// The keys of those that have content.
  Value::Array keys() const;

 private:
  struct Page {
    Page(const JournalPorts& ports, Value its_query, Value its_head);

    Value query;
    Value head;
    RecordTable entries;
  };

  void read_from(std::list<Page>::iterator page, Finished done);

  /// The oldest first.
  std::list<Page> pages_;
  RecordTable notes_;
};

}  // namespace syncline::sync
