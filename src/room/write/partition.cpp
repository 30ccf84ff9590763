#include "room/write/partition.hpp"

#include <algorithm>
#include <utility>

#include "access/blind_writes.hpp"
#include "access/denials.hpp"
#include "room/subdocuments.hpp"
#include "room/tuning.hpp"

namespace syncline::room {
namespace {

/// Whether a struct names no subdocument whose room the writer may not take. Those of a public room
/// are public, too.
Result<void> may_take_room(const crdt::Struct& one, const stored::Head& head,
                           const Writer& writer) {
  if (one.kind != crdt::StructKind::kDoc || head.is_public()) return {};
  return check_room_of(one, head.url, writer.token);
}

}  // namespace

std::string writer_name(std::string_view identity) {
  return access::is_anonymous(identity) ? "an anonymous session" : std::string(identity);
}

bool may_take_rooms(const crdt::Update& update, const stored::Head& head, const Writer& writer) {
  return std::ranges::all_of(update.structs, [&](const auto& of) {
    return std::ranges::all_of(
        of.second, [&](const crdt::Struct& one) { return may_take_room(one, head, writer).ok(); });
  });
}

Partition::Partition(const crdt::Update& update, const crdt::Doc& doc, const stored::Head& head,
                     const access::Authors& authors, const Writer& writer, const Declared& declared)
    : head_(head),
      authors_(authors),
      writer_(writer),
      touches_(access::trace(update, doc, authors)) {
  std::vector<bool> refuse(touches_.touches.size());
  if (writer.sight != nullptr || declared.earlier_view != access::kWholeView) {
    // A comparison with hidden content would let the writer test guesses, so it comes last.
    refuse_denied(update, doc, declared, false, refuse);
    refuse_blind_writes(update, doc, declared, refuse);
  }
  refuse_denied(update, doc, declared, true, refuse);
  for (const access::NewStruct& added : touches_.structs) {
    if (added.touch == access::kNoTouch) continue;
    const Result<void> taken = may_take_room(*added.from, head, writer);
    if (taken.ok()) continue;
    refuse[added.touch] = true;
    if (!rule_.empty()) continue;
    rule_ = "grant";
    message_ = taken.error().message();
  }
  rest_ = access::without(update, touches_, std::move(refuse), head.refused);
}

bus::UpdateRefused Partition::refusal() const {
  bus::UpdateRefused out;
  out.paths = paths_;
  if (rule_.empty()) {
    out.code = Code::kConflict;
    out.reason = "depends_on_refused";
    out.message = "it depends on changes of " + head_.url + " that were refused";
  } else {
    out.code = Code::kDenied;
    out.reason = is_blind_ ? "hidden" : "denied";
    out.message = message_;
    out.rule = rule_;
  }
  out.correction = rest_.correctable ? bus::Correction::kDeletes : bus::Correction::kRebuild;
  return out;
}

std::string Partition::path_of(access::Place place, std::size_t known) const {
  if (writer_.sight != nullptr)
    place = writer_.sight->visible_part(std::move(place), known, authors_);
  return place.print();
}

std::string Partition::path_of(const crdt::Doc& doc, const access::Node& node) const {
  const access::Place place = access::place_of(doc, node);
  return path_of(place, place.steps.size());
}

void Partition::refuse_blind_writes(const crdt::Update& update, const crdt::Doc& doc,
                                    const Declared& declared, std::vector<bool>& refuse) {
  access::Mask mask(writer_.sight != nullptr ? *writer_.sight : access::Sight::everything(), doc,
                    authors_);
  const std::vector<access::Blindness> found = access::find_blind_writes(
      {update, doc, authors_, mask, writer_.verdict, declared.earlier_view, &declared.marks},
      touches_);
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (found[i] == access::Blindness::kNone || refuse[i]) continue;
    refuse[i] = true;
    const std::string path = path_of(doc, touches_.touches[i].node);
    if (paths_.size() < kRefusedPaths && std::ranges::count(paths_, path) == 0)
      paths_.push_back(path);
    has_blind_writes_ = true;
    if (!rule_.empty()) continue;
    is_blind_ = true;
    rule_ = access::kHiddenParts;
    message_ =
        writer_name(writer_.identity) + " may not " +
        (found[i] == access::Blindness::kAbsentValue
             ? "overwrite " + path + " of " + head_.url + ": its value is"
             : "replace, move or remove " + path + " of " + head_.url + ": a part of it is") +
        " hidden or not subscribed";
  }
}

void Partition::refuse_denied(const crdt::Update& update, const crdt::Doc& doc,
                              const Declared& declared, bool compares, std::vector<bool>& refuse) {
  if (writer_.verdict.verdict != access::Verdict::kByPath) return;
  const access::PathVerdict& verdict = *writer_.verdict.by_path;
  const std::vector<std::optional<access::DeniedTouch>> found = access::find_denials(
      {update, doc, authors_, verdict, declared.reordered, compares}, touches_);
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (!found[i] || refuse[i]) continue;
    refuse[i] = true;
    if (found[i]->has_allowed_insertions) rejects_allowed_insertions_ = true;
    const access::Node& node = touches_.touches[i].node;
    if (paths_.size() < kRefusedPaths) paths_.push_back(path_of(doc, node));
    if (!rule_.empty()) continue;
    rule_ = verdict.name_of(found[i]->ruling);
    // The writer knows the keys that it adds.
    const bool adds = found[i]->action == access::Action::kAdd;
    const std::string path = path_of(
        found[i]->place, (adds ? found[i]->place : access::place_of(doc, node)).steps.size());
    message_ = access::explain(
        {false, rule_}, head_.subject(writer_.identity, writer_.token, nullptr),
        access::name(found[i]->action), (path.empty() ? "the root" : path) + " of " + head_.url);
  }
}

}  // namespace syncline::room
