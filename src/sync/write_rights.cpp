#include "sync/write_rights.hpp"

#include "access/sight.hpp"
#include "sync/recovery/foreseen_denials.hpp"

namespace syncline::sync {
namespace {

/// Who made what: recorded where it came from others, and one's own.
class KnownAuthors final : public access::Authors {
 public:
  KnownAuthors(const access::Authorship& recorded, const crdt::Doc& own, std::string_view identity)
      : recorded_(recorded), own_(own), identity_(identity) {}
  std::optional<std::string_view> author_of(crdt::ID unit) const override {
    if (own_.writes_under(unit.client)) return identity_;
    return recorded_.author_of(unit);
  }

 private:
  const access::Authorship& recorded_;
  const crdt::Doc& own_;
  const std::string_view identity_;
};

/// Whether `update` may remove a list element. `doc` may lack the updates before it.
bool removes_element(const crdt::Update& update, const crdt::Doc& doc) {
  return !crdt::all_parts(doc, update.deletes, [](const crdt::UnitView* unit, const auto&) {
    return unit != nullptr && (unit->is_gc() || unit->parent.kind != crdt::TypeKind::kArray);
  });
}

access::Place place_of(const crdt::Doc& doc, crdt::UnitView unit) {
  access::Place place;
  for (;; unit = *crdt::unit_at(doc, *unit.parent.holder)) {
    place.steps.insert(place.steps.begin(),
                       {.key = std::string(unit.key.value_or("*")), .element = !unit.key});
    if (!unit.parent.holder) break;
  }
  place.root = unit.parent.root;
  return place;
}

}  // namespace

void WriteRights::learn(const Value& access, const std::string& may_write, const std::string& owner,
                        access::Role role) {
  is_read_only_ = may_write == "none";
  was_read_only_ = false;
  foresight_.reset();
  may_deny_edits_ = false;
  access_ = access;
  // As Head::subject has it: without tokens, what nobody owns is everybody's.
  owns_ = identity_ == owner || role == access::Role::kOwner ||
          (role == access::Role::kNone && access::is_anonymous(owner));
  is_judged_by_path_ = may_write == "paths" && role != access::Role::kAdmin;
  if (!is_judged_by_path_ || access.is_null()) return;
  foresight_ = access::Foresight::of(access, identity_, owns_);
  const Result<access::Rules> rules = access::Rules::parse_printed(access);
  may_deny_edits_ = !rules.ok() || rules->needs_paths();
}

void WriteRights::note_authors(const crdt::Doc& doc, const std::vector<bus::Part>& parts) {
  if (!foresight_) return;
  crdt::StateVector before = doc.state_vector();
  for (const bus::Part& part : parts) {
    if (part.by.empty()) continue;
    // The elements that an update has moved keep their creators, whom only the hub knows.
    if (const auto update = crdt::decode_update_v1(*part.update);
        update.ok() && !removes_element(*update, doc))
      authors_.record(*update, before, part.by);
  }
}

void WriteRights::note_own(const crdt::Doc& doc) {
  if (foresight_) authors_.record(doc.client(), 0, doc.state_vector().get(doc.client()), identity_);
}

Result<void> WriteRights::check(const content::TreeTouch& touch, crdt::ID since,
                                const crdt::Doc& own, const std::string& url) const {
  if (!foresight_) return {};
  return foresight_->judge(touch, since, KnownAuthors(authors_, own, identity_), url);
}

bool WriteRights::denies(const std::string& rule, const crdt::Update& update, const crdt::Doc& doc,
                         const crdt::Doc& own) const {
  return foresight_->denies(rule, update, doc, KnownAuthors(authors_, own, identity_));
}

void WriteRights::foresee_denials(Queue& queue, const crdt::Doc& hub,
                                  const std::string& url) const {
  if (!is_judged_by_path_ || foresight_) return;
  // Under such rules no authors are recorded, so a verdict that needs one is left to the hub.
  if (const auto rules = access::Foresight::with_values(access_, identity_, owns_))
    mark_foreseen_denials(queue, hub, *rules, access::Authorship(), url);
}

std::function<bool(const crdt::Doc&, const crdt::UnitView&)> WriteRights::shown_in(
    access::ViewMark view, const Value& only) const {
  const Result<access::Rules> rules = access::Rules::parse_printed(access_);
  const Result<access::Selection> selection = access::parse_selection(only);
  access::Subject subject;
  subject.identity = identity_;
  subject.owner = owns_;
  const auto sight =
      rules.ok() && selection.ok() ? access::Sight::of(*rules, subject, {}, *selection) : nullptr;
  // Another mark means that the hub has applied facts or rules that only it knows.
  const bool is_known = sight && sight->mark() == view && !sight->asks_creators();
  return [=, this](const crdt::Doc& doc, const crdt::UnitView& unit) {
    return is_known && sight->way_to(place_of(doc, unit), authors_).shown() >= access::Shown::kSome;
  };
}

}  // namespace syncline::sync
