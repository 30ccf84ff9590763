#include "syncline/draft_base.hpp"

#include "object/located.hpp"

namespace syncline::detail {

using content::Baseline;

DraftBase::DraftBase(const Target& place, const Value& missing) {
  const object::Located at(place);
  place_ = at.pinned();
  const content::PathReader::Sighting found = at.look();
  adopt(found.type != nullptr ? Baseline::of(*found.type)
                              : Baseline{found ? *found.plain : missing, {}});
}

void DraftBase::adopt(Baseline baseline) {
  const auto shared = std::make_shared<Baseline>(std::move(baseline));
  place_.object->copies().track(shared);
  baseline_ = shared;
}

bool DraftBase::equals(const Value& value, const Shape& shape) const {
  return content::project(baseline_->json, shape) == value;
}

DraftBase DraftBase::write(const Value* value, const Shape& shape) const {
  const Executor::Guard guard = place_.object->enter();
  DraftBase next = *this;
  Baseline written{value != nullptr ? content::wire_value(*value) : Value(), {}};
  const content::AssignOptions options{
      .shape = &shape, .baseline = baseline_.get(), .is_draft = true, .is_same_record = true};
  object::write_at(
      place_, object::root_kind_for(place_.path, written.json),
      [&](content::Tree& tree, const Path& at) -> Result<void> {
        if (value == nullptr) return tree.remove(at);
        SYNCLINE_TRY(place_.object->assign(tree, place_, at, *value, options, nullptr));
        if (crdt::SharedType* const type = tree.find(at).type())
          written = Baseline::of(*type, std::move(written.json));
        return {};
      });
  next.adopt(std::move(written));
  return next;
}

}  // namespace syncline::detail
