#include "sync/write_rights.hpp"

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

}  // namespace

void WriteRights::learn(const Value& access, const std::string& may_write, const std::string& owner,
                        access::Role role) {
  is_read_only_ = may_write == "none";
  foresight_.reset();
  forbids_fine_edits_ = false;
  if (may_write != "paths") return;
  if (role == access::Role::kAdmin) return;
  // As Head::subject has it: without tokens, what nobody owns is everybody's.
  const bool owns = identity_ == owner || role == access::Role::kOwner ||
                    (role == access::Role::kNone && access::is_anonymous(owner));
  foresight_ = access::Foresight::of(access, identity_, owns);
  forbids_fine_edits_ = !foresight_ && access::tells_change_from_removal(access);
}

void WriteRights::note_authors(const crdt::Doc& doc, const std::vector<bus::Part>& parts) {
  if (!foresight_) return;
  crdt::StateVector before = doc.state_vector();
  for (const bus::Part& part : parts) {
    if (part.by.empty()) continue;
    if (const auto update = crdt::decode_update_v1(*part.update); update.ok())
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

bool WriteRights::denies(const crdt::Update& update, const crdt::Doc& doc,
                         const crdt::Doc& own) const {
  return foresight_->denies(update, doc, KnownAuthors(authors_, own, identity_));
}

}  // namespace syncline::sync
