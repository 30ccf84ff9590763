// MoveLog: finds the moves of one edit, from the copies and removals that its writes report.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "content/source.hpp"
#include "crdt/moves.hpp"

namespace syncline::content {

/// Identity. Thread: the document's.
class MoveLog {
 public:
  struct Entry {
    crdt::Move move;
    /// Whether it stays in its list, and the write has left its content as it was.
    bool is_equal = false;
    /// The members and elements of the source, each with its copy. Empty if those differ.
    std::vector<crdt::Move> parts = {};
    /// Whether pinned nodes go along.
    bool is_followed = true;
  };

  /// While it lives, the writes to `doc` store new values: what they insert or remove is no move.
  class Replacing {
   public:
    Replacing(MoveLog& log, const Doc& doc);
    ~Replacing();
    Replacing(const Replacing&) = delete;
    Replacing& operator=(const Replacing&) = delete;

   private:
    MoveLog& log_;
    const Doc& doc_;
    const crdt::Clock since_;
  };

  bool is_replacing() const { return is_replacing_; }
  /// Counts the edits.
  std::uint64_t edit() const { return edit_; }
  /// Forgets the edit, and starts the next.
  void clear() {
    ++edit_;
    spans_writes_ = false;
    if (is_used_) forget();
  }
  /// Notes that the edit may have several writes. `since` is the first unit that it makes.
  void span_writes(ID since) {
    spans_writes_ = true;
    since_ = since;
  }

  /// Notes that `made` is a copy of `source`. `is_exact`: it has the source's content.
  /// `is_equal`: as in an Entry.
  void note_copy(const Source& source, Doc& doc, ID made, bool is_exact, bool is_equal);
  /// Notes a move that the edit has made by other means.
  void note_move(crdt::Move move) {
    is_used_ = true;
    add({.move = move, .is_followed = false});
  }
  /// Notes that elements of `list` are about to be removed.
  void note_removal(Array list, std::size_t index, std::size_t count);
  bool has_removed_records() const { return !removed_.empty(); }
  /// Returns the record with this key that an earlier write of the edit has removed, or null.
  SharedSource removed_record(const RecordKey& key) const;

  /// Returns the moves that were found so far.
  std::span<const Entry> entries() const { return entries_; }
  bool has_new() const { return taken_ < entries_.size(); }
  /// Returns the moves that were found since the last call.
  std::span<const Entry> take_new() {
    return std::span<const Entry>(entries_).subspan(std::exchange(taken_, entries_.size()));
  }
  /// Returns all moves. REQUIRES: the edit has made its last write.
  std::span<const Entry> finish(Doc& doc) {
    if (is_used_) find_remaining(doc);
    return entries_;
  }

 private:
  void forget();
  void add(Entry entry);
  void find_remaining(Doc& doc);

  std::uint64_t edit_ = 0;
  bool is_used_ = false;
  bool spans_writes_ = false;
  ID since_;
  bool is_replacing_ = false;
  crdt::IdSet replacements_;
  std::vector<Entry> entries_;
  std::size_t taken_ = 0;
  /// The sources and copies of `entries_`.
  std::set<ID> sources_;
  std::set<ID> copies_;
  /// By their sources, which are still live.
  std::map<ID, Entry> waiting_;
  RecordsByKey<SharedSource> removed_;
};

/// Returns the declarations for `entries`.
std::vector<crdt::Move> moves_of(std::span<const MoveLog::Entry> entries);

}  // namespace syncline::content
