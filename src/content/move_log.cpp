#include "content/move_log.hpp"

#include "content/writer.hpp"
#include "crdt/inspect.hpp"

namespace syncline::content {
namespace {

bool is_removed(const Doc& doc, ID unit) {
  const std::optional<crdt::UnitView> found = crdt::unit_at(doc, unit);
  return found && (found->deleted || found->is_gc());
}

}  // namespace

MoveLog::Replacing::Replacing(MoveLog& log, const Doc& doc)
    : log_(log), doc_(doc), since_(crdt::clock_of(doc, doc.client())) {
  log_.is_replacing_ = true;
}

MoveLog::Replacing::~Replacing() {
  log_.is_replacing_ = false;
  const crdt::Clock end = crdt::clock_of(doc_, doc_.client());
  if (!log_.spans_writes_ || end == since_) return;
  log_.is_used_ = true;
  log_.replacements_.add(doc_.client(), since_, end - since_);
}

void MoveLog::forget() {
  replacements_ = {};
  is_used_ = false;
  entries_.clear();
  taken_ = 0;
  sources_.clear();
  copies_.clear();
  waiting_.clear();
  removed_.clear();
}

void MoveLog::add(Entry entry) {
  if (!sources_.insert(entry.move.from).second) return;
  copies_.insert(entry.move.to);
  entries_.push_back(std::move(entry));
}

void MoveLog::note_copy(const Source& source, Doc& doc, ID made, bool is_exact, bool is_equal) {
  if (source.log != this || source.edit != edit_ || is_replacing_) return;
  is_used_ = true;
  Entry entry{{*source.element, made}, is_equal};
  SharedType* const type = is_exact ? crdt::live_type_at(doc, made) : nullptr;
  const std::vector<ID> parts = type != nullptr ? parts_of(*type) : std::vector<ID>();
  for (std::size_t i = 0; i < parts.size() && parts.size() == source.parts.size(); ++i)
    entry.parts.push_back({source.parts[i], parts[i]});
  if (is_removed(doc, entry.move.from)) return add(std::move(entry));
  waiting_.emplace(entry.move.from, std::move(entry));
}

void MoveLog::note_removal(Array list, std::size_t index, std::size_t count) {
  for (std::size_t i = index; i < index + count && (spans_writes_ || !waiting_.empty()); ++i) {
    if (!waiting_.empty()) {
      if (auto copied = waiting_.extract(element_id(list.type(), i))) {
        add(std::move(copied.mapped()));
        continue;
      }
    }
    if (!spans_writes_ || is_replacing_) continue;
    const Element element = list.get(i);
    std::optional<RecordKey> key = RecordKey::of(element);
    SharedSource source = key ? read_source(element, element_id(list.type(), i), this) : nullptr;
    if (!source) continue;
    is_used_ = true;
    removed_.erase_if(*key, [this](const auto& old) { return sources_.contains(*old->element); });
    removed_.add(*std::move(key), std::move(source));
  }
}

SharedSource MoveLog::removed_record(const RecordKey& key) const {
  const SharedSource* const found = removed_.find(key);
  return found != nullptr ? *found : nullptr;
}

void MoveLog::find_remaining(Doc& doc) {
  // A source may have gone with its list.
  for (auto& [source, entry] : std::exchange(waiting_, {}))
    if (is_removed(doc, source)) add(std::move(entry));
  if (removed_.empty()) return;
  // A record may have been inserted before it was removed.
  std::vector<ID> made;
  const crdt::IdRange units{since_.client, since_.clock,
                            crdt::clock_of(doc, since_.client) - since_.clock};
  crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange&) {
    if (unit != nullptr && !unit->deleted && unit->kind == crdt::StructKind::kType && !unit->key &&
        !copies_.contains(unit->id) && !replacements_.contains(unit->id))
      made.push_back(unit->id);
    return true;
  });
  for (const ID copy : made)
    if (const std::optional<RecordKey> key = RecordKey::of(Element(crdt::live_type_at(doc, copy))))
      if (const SharedSource source = removed_record(*key)) add({{*source->element, copy}});
  removed_.clear();
}

std::vector<crdt::Move> moves_of(std::span<const MoveLog::Entry> entries) {
  std::vector<crdt::Move> moves;
  for (const MoveLog::Entry& entry : entries) moves.push_back(entry.move);
  return crdt::join_chains(moves);
}

}  // namespace syncline::content
