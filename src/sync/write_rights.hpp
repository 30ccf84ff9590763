// WriteRights: what a client knows about its right to write one object. The hub has the last word.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "access/authorship.hpp"
#include "access/foresight.hpp"
#include "access/view_mark.hpp"
#include "bus/message.hpp"
#include "crdt/inspect.hpp"
#include "sync/queue/outbox.hpp"

namespace syncline::sync {

/// Thread: its syncer's executor.
class WriteRights {
 public:
  explicit WriteRights(std::string identity) : identity_(std::move(identity)) {}

  /// Takes the object's rules and the hub's verdict: "all", "paths" or "none".
  void learn(const Value& access, const std::string& may_write, const std::string& owner,
             access::Role role);
  /// Records the authors of `parts`, which `doc` has not applied yet.
  void note_authors(const crdt::Doc& doc, const std::vector<bus::Part>& parts);
  /// Records this client as the author of what it wrote in `doc`, which is being replaced.
  void note_own(const crdt::Doc& doc);
  void forget_authors() { authors_ = {}; }
  /// Takes the verdict of an earlier run, or a lost grant, as a hint until the next learn().
  void restore(bool was_read_only) { was_read_only_ = was_read_only; }

  /// Null until the hub has named them, or the program for a new object.
  const Value& rules() const { return access_; }
  bool is_read_only() const { return is_read_only_; }
  bool was_read_only() const { return was_read_only_; }
  bool has_path_rules() const { return foresight_.has_value(); }
  /// Whether path rules apply to this writer, also those that only the hub can evaluate.
  bool may_deny_edits() const { return may_deny_edits_; }
  /// As Foresight::judge(). `own` is the replica's document.
  Result<void> check(const content::TreeTouch& touch, crdt::ID since, const crdt::Doc& own,
                     const std::string& url) const;
  /// As Foresight::denies(). REQUIRES: has_path_rules().
  bool denies(const std::string& rule, const crdt::Update& update, const crdt::Doc& doc,
              const crdt::Doc& own) const;
  /// As mark_foreseen_denials(), for the rules that check() and denies() cannot apply.
  void foresee_denials(Queue& queue, const crdt::Doc& hub, const std::string& url) const;
  /// Returns a test of whether the partial `view` certainly shows a unit of a document. A masked
  /// unit looks like a deleted one, so only the rules and the selection `only` can tell.
  std::function<bool(const crdt::Doc&, const crdt::UnitView&)> shown_in(access::ViewMark view,
                                                                        const Value& only) const;

 private:
  const std::string identity_;
  Value access_;
  bool owns_ = false;
  bool is_judged_by_path_ = false;
  bool is_read_only_ = false;
  bool was_read_only_ = false;
  bool may_deny_edits_ = false;
  std::optional<access::Foresight> foresight_;
  access::Authorship authors_;
};

}  // namespace syncline::sync
