// Change records out of Yjs's deltas and key changes.
#include "object/net_changes.hpp"

#include <algorithm>
#include <utility>

#include "content/rich_values.hpp"
#include "content/typed_form.hpp"
#include "encoding/utf16.hpp"
#include "object/records.hpp"

namespace syncline::object {
namespace {

using crdt::Event;
using crdt::TypeKind;

void append_key_changes(const Event& event, const Authors& authors, Changes& changes) {
  const crdt::Map map(*event.target);
  for (const auto& [key, what] : event.keys) {
    Change change = change_at(below(event.path, key), Change::Type::kUpdate);
    change.rich = event.target->kind() != TypeKind::kMap;
    if (what.old_content) {
      change.old_value = what.old_content;
    } else if (what.old_value) {
      change.old_value = to_json(*what.old_value);
    }
    if (what.action != crdt::KeyAction::kDelete)
      if (const auto now = map.get(key)) change.new_value = to_json(*now);
    if (change.old_value == change.new_value) continue;
    if (!change.old_value) change.type = Change::Type::kAdd;
    if (!change.new_value) change.type = Change::Type::kDelete;
    if (const auto id = event.key_ids.find(key); id != event.key_ids.end()) {
      const crdt::IdRange unit{id->second.client, id->second.clock, 1};
      const Authors::Rank deleter = change.new_value ? std::nullopt : authors.deleter(unit);
      change.by = authors.by(deleter ? deleter : authors.maker(unit));
    }
    changes.push_back(std::move(change));
  }
}

/// Gathers what a delta does between two retains into splices. `Content`: how lists and texts
/// differ.
template <typename Content>
class Splices {
 public:
  Splices(const Event& event, const Authors& authors, Changes& changes)
      : event_(event), authors_(authors), changes_(changes) {}

  void run() {
    for (const crdt::DeltaOp& op : event_.delta)
      std::visit([this](const auto& one) { this->take(one); }, op);
    flush();
  }

 private:
  void take(const crdt::Retain& retain) {
    flush();
    if (!retain.attributes.is_null()) {
      Change change = change_at(event_.path, Change::Type::kFormat);
      change.index = index_;
      change.delta = {{.retain = retain.length, .attributes = retain.attributes}};
      change.rich = true;
      changes_.push_back(std::move(change));
    }
    index_ += retain.length;
  }
  void take(const crdt::Insert& insert) {
    inserted_.append(insert);
    for (const crdt::IdRange& ids : insert.ids) last_ = std::max(last_, authors_.maker(ids));
  }
  void take(const crdt::Delete& removal) {
    removed_.append(removal);
    for (const crdt::IdRange& ids : removal.ids) last_ = std::max(last_, authors_.deleter(ids));
  }

  void flush() {
    const std::size_t after = index_ + inserted_.size();
    // Equal text may have been inserted with other formats or embeds.
    const bool restyled =
        after > index_ && (inserted_.rich || removed_.rich || content::has_formats(*event_.target));
    TextDelta delta = inserted_.rich ? std::move(inserted_.delta) : TextDelta();
    Value removed = std::exchange(removed_, {}).value();
    Value inserted = std::exchange(inserted_, {}).value();
    const Authors::Rank last = std::exchange(last_, std::nullopt);
    if (removed != inserted || restyled) {
      Change change = change_at(event_.path, Change::Type::kSplice);
      change.rich = removed == inserted || is_xml(event_.target->kind());
      change.delta = std::move(delta);
      change.index = index_;
      change.removed = std::move(removed);
      change.inserted = std::move(inserted);
      change.by = authors_.by(last);
      changes_.push_back(std::move(change));
    }
    index_ = after;
  }

  const Event& event_;
  const Authors& authors_;
  Changes& changes_;
  std::size_t index_ = 0;
  Content removed_;
  Content inserted_;
  Authors::Rank last_;
};

/// The elements of a list in JSON form, or the children of an XML node in typed form.
template <Value (*Convert)(const crdt::Element&)>
struct Elements {
  Value::Array items;
  TextDelta delta;
  static constexpr bool rich = false;

  void append(const crdt::Insert& insert) { append(insert.elements); }
  void append(const crdt::Delete& removal) { append(removal.removed); }
  void append(const std::vector<crdt::Element>& elements) {
    for (const crdt::Element& element : elements) items.push_back(Convert(element));
  }
  std::size_t size() const { return items.size(); }
  Value value() && { return std::move(items); }
};

/// An embed of rich text is U+FFFC, so that indexes count every unit.
struct Characters {
  std::string text;
  /// All inserts, once one of them has a format or an embed.
  TextDelta delta;
  bool rich = false;

  void append(const crdt::Insert& insert) {
    if (!rich && (!insert.attributes.is_null() || !insert.elements.empty())) {
      rich = true;
      if (!text.empty()) delta.push_back({.insert = text});
    }
    if (rich && !insert.text.empty())
      delta.push_back({.insert = insert.text, .attributes = insert.attributes});
    text += insert.text;
    for (const crdt::Element& embed : insert.elements) {
      delta.push_back({.insert = content::to_typed(embed), .attributes = insert.attributes});
      text += content::kEmbedCharacter;
    }
  }
  void append(const crdt::Delete& removal) {
    rich = rich || !removal.removed.empty();
    text += removal.removed_text;
  }
  std::size_t size() const { return encoding::utf16_length(text); }
  Value value() && { return std::move(text); }
};

}  // namespace

Changes net_changes(std::span<const Event> events, const Authors& authors) {
  std::vector<const Event*> sorted;
  for (const Event& event : events) sorted.push_back(&event);
  // Any order of siblings would do; this one makes runs repeatable.
  std::ranges::stable_sort(sorted, [](const Event* a, const Event* b) {
    return a->path.size() != b->path.size() ? a->path.size() < b->path.size() : a->path < b->path;
  });
  Changes changes;
  for (const Event* event : sorted) {
    const TypeKind kind = event->target->kind();
    if (kind == TypeKind::kMap || is_xml(kind)) append_key_changes(*event, authors, changes);
    if (kind == TypeKind::kArray) Splices<Elements<crdt::to_json>>(*event, authors, changes).run();
    if (content::has_xml_children(kind))
      Splices<Elements<content::to_typed>>(*event, authors, changes).run();
    if (content::is_text(kind)) Splices<Characters>(*event, authors, changes).run();
  }
  return changes;
}

}  // namespace syncline::object
