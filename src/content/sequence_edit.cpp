#include "content/sequence_edit.hpp"

#include <span>

#include "crdt/engine.hpp"
#include "crdt/rich_edit.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

/// Walks a sequence from its start to its end. The sequence may span several types.
class SequenceCursor {
 public:
  SequenceCursor(crdt::RunningTransaction& transaction, std::span<SharedType* const> types)
      : transaction_(transaction), types_(types) {
    enter_next_type();
  }

  /// Passes units, and applies `changes` to their formats.
  void keep(std::uint64_t units, const Value& changes) {
    consume(units, [&](std::uint64_t count) {
      const Result<void> done = edit_->format(count, crdt::Attributes(changes));
      SYNCLINE_CHECK(done.ok(), "the formatted units exist");
    });
  }

  void remove(std::uint64_t units) {
    consume(units, [this](std::uint64_t count) { edit_->remove_elements(count); });
  }

  /// Of a run of characters, inserts only `characters`.
  void insert(const ContentNode& child, const Value& characters) {
    // Only a faulty client writes embeds that a text rejects.
    const bool embeds = child.kind == ContentNode::Kind::kEmbed &&
                        (child.value.is_object() || child.value.is_array() ||
                         child.value.is_number() || child.value.is_bool());
    const crdt::Attributes formats(child.formats);
    if (!embeds && child.kind != ContentNode::Kind::kCharacters)
      return fill(edit_->insert_element(input_of(child), formats), child);
    const Result<void> done = edit_->insert(embeds ? child.value : characters, formats);
    SYNCLINE_CHECK(done.ok(), "a text takes characters and embeds");
  }

 private:
  void enter_next_type() {
    crdt::TypeState& state = crdt::state_of(*types_.front());
    types_ = types_.subspan(1);
    edit_.emplace(state.engine, transaction_, state);
    units_left_ = state.length;
  }

  void consume(std::uint64_t units, FunctionRef<void(std::uint64_t)> edit) {
    while (units > 0) {
      while (units_left_ == 0) enter_next_type();
      const std::uint64_t count = std::min(units, units_left_);
      edit(count);
      units -= count;
      units_left_ -= count;
    }
  }

  crdt::RunningTransaction& transaction_;
  std::span<SharedType* const> types_;
  std::optional<crdt::RichEdit> edit_;
  /// Of the original content of the current type.
  std::uint64_t units_left_ = 0;
};

/// The units that `bytes` bytes of one child take in the document.
std::uint64_t units_of(const FlatSequence& flat, std::size_t offset, std::size_t bytes) {
  const ContentNode& child = flat.child_at(offset);
  if (child.kind == ContentNode::Kind::kCharacters)
    return encoding::utf16_length(flat.bytes().substr(offset, bytes));
  return std::max<std::size_t>(child.sources.size(), 1);
}

}  // namespace

SequenceEdit::SequenceEdit(const ContentNode& from, const ContentNode& to, Likeness likeness)
    : types_(from.sources) {
  const FlatSequence before(from);
  const FlatSequence after(to);
  std::vector<CommonSpan> spans = align(before, after, likeness);
  spans.push_back({before.bytes().size(), after.bytes().size(), 0});
  CommonSpan done;
  for (const CommonSpan span : spans) {
    remove(before, done.from + done.bytes, span.from, likeness);
    insert(after, done.to + done.bytes, span.to);
    keep(before, after, span, likeness);
    done = span;
  }
  if (!empty() && operations_.back().kind == Operation::Kind::kKeep &&
      operations_.back().value.is_null())
    operations_.pop_back();
}

void SequenceEdit::pass(Operation::Kind kind, std::uint64_t units, Value format_changes) {
  if (!empty() && operations_.back().kind == kind && operations_.back().value == format_changes) {
    operations_.back().units += units;
  } else {
    operations_.push_back({kind, units, std::move(format_changes)});
  }
}

void SequenceEdit::remove(const FlatSequence& flat, std::size_t at, std::size_t end,
                          Likeness likeness) {
  while (at < end) {
    const std::size_t bytes = std::min(flat.end_of_child_at(at), end) - at;
    const bool is_blank = is_blank_child(flat.child_at(at), likeness);
    pass(is_blank ? Operation::Kind::kKeep : Operation::Kind::kRemove, units_of(flat, at, bytes));
    at += bytes;
  }
}

void SequenceEdit::insert(const FlatSequence& flat, std::size_t at, std::size_t end) {
  while (at < end) {
    const std::size_t bytes = std::min(flat.end_of_child_at(at), end) - at;
    operations_.push_back(
        {Operation::Kind::kInsert, 0, flat.bytes().substr(at, bytes), &flat.child_at(at)});
    at += bytes;
  }
}

void SequenceEdit::keep(const FlatSequence& before, const FlatSequence& after, CommonSpan span,
                        Likeness likeness) {
  while (span.bytes > 0) {
    const ContentNode& from = before.child_at(span.from);
    const ContentNode& to = after.child_at(span.to);
    const std::size_t bytes = std::min({span.bytes, before.end_of_child_at(span.from) - span.from,
                                        after.end_of_child_at(span.to) - span.to});
    pass(Operation::Kind::kKeep, units_of(before, span.from, bytes),
         format_changes(from.formats, to.formats, likeness));
    if (from.kind == ContentNode::Kind::kType) kept_.emplace_back(&from, &to);
    span = {span.from + bytes, span.to + bytes, span.bytes - bytes};
  }
}

void SequenceEdit::apply() const {
  crdt::state_of(*types_.front()).engine.change([this](crdt::RunningTransaction& transaction) {
    SequenceCursor cursor(transaction, types_);
    for (const Operation& operation : operations_) {
      if (operation.kind == Operation::Kind::kKeep) cursor.keep(operation.units, operation.value);
      if (operation.kind == Operation::Kind::kRemove) cursor.remove(operation.units);
      if (operation.kind == Operation::Kind::kInsert)
        cursor.insert(*operation.inserted, operation.value);
    }
  });
}

Input input_of(const ContentNode& node) {
  if (node.kind == ContentNode::Kind::kSubdoc)
    return Subdoc{.guid = node.text, .options = node.value};
  if (node.kind != ContentNode::Kind::kType) return node.value;
  NewType made;
  made.kind = node.type;
  made.name = node.text;
  return made;
}

void fill(SharedType* made, const ContentNode& node) {
  if (made == nullptr) return;
  if (!node.children.empty()) SequenceEdit({.sources = {made}}, node, Likeness::kExact).apply();
  for (const ContentNode& entry : node.entries)
    fill(Map(*made).set(entry.key, input_of(entry)), entry);
}

}  // namespace syncline::content
